//! Finds the code of a test or a budget, and follows that code into its helpers.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use syn::visit::Visit;
use syn::{Attribute, Item, UseRename, UseTree};

use super::mentions::Mentions;
use super::operators::text_of;
use crate::item_path::join;
use crate::module_tree::{Module, ParseFile};
use crate::rust::cfg::is_for_tests;

/// The named items of a test program, a `checks.rs` or a `workload.rs`.
#[derive(Default)]
pub(super) struct Definitions {
    all: Vec<Definition>,
    /// Each macro call among the items, with the path of its module.
    macro_calls: Vec<(String, TokenStream)>,
    /// The paths of the tests. No code calls a test, even if it mentions the same name.
    tests: BTreeSet<String>,
    /// The imports of each module, in the form of [`Mentions::qualified`].
    imports: BTreeMap<String, Vec<(String, String)>>,
}

struct Definition {
    /// The path of the module, which is empty for the root.
    module: String,
    name: String,
    is_method: bool,
    code: TokenStream,
}

impl Definitions {
    /// Returns the definitions of a single file.
    pub(super) fn of_items(items: &[Item]) -> Self {
        let mut definitions = Self::default();
        for item in items {
            definitions.add_item("", item);
        }
        definitions
    }

    /// Returns the definitions of the test program with the module `root` and the paths `tests`.
    /// Unless the program `is_all_test_code`, only the items that exist for tests are kept.
    pub(super) fn of_tests(
        root: Option<Module>,
        parse_file: ParseFile<'_>,
        is_all_test_code: bool,
        tests: BTreeSet<String>,
    ) -> Self {
        let mut definitions = Self {
            tests,
            ..Self::default()
        };

        let mut pending = Vec::from_iter(root.map(|root| (root, is_all_test_code)));
        while let Some((module, is_test_module)) = pending.pop() {
            for item in &module.items {
                let is_for_tests = is_test_module || is_test_code(item);
                if let Item::Mod(declaration) = item {
                    let submodules = module.open(declaration, parse_file).into_iter();
                    pending.extend(submodules.map(|submodule| (submodule, is_for_tests)));
                } else if is_for_tests {
                    definitions.add_item(&module.path, item);
                }
            }
        }
        definitions
    }

    fn add_item(&mut self, module: &str, item: &Item) {
        let code = item.to_token_stream();
        match item {
            Item::Fn(function) => self.add(module, &function.sig.ident, false, code),
            Item::Const(constant) => self.add(module, &constant.ident, false, code),
            Item::Static(variable) => self.add(module, &variable.ident, false, code),
            Item::Struct(definition) => self.add(module, &definition.ident, false, code),
            Item::Type(alias) => self.add(module, &alias.ident, false, code),
            Item::Use(import) => {
                let imports = self.imports.entry(module.to_owned()).or_default();
                imports.extend(list_imports("", &import.tree));

                let mut renames = Renames::default();
                renames.visit_item_use(import);
                for UseRename { ident, rename, .. } in renames.0 {
                    self.add(module, rename, false, ident.to_token_stream());
                }
            }
            Item::Macro(call) => match &call.ident {
                Some(name) => self.add(module, name, false, code),
                None => {
                    self.add_inner_functions(module, code.clone(), false);
                    self.macro_calls.push((module.to_owned(), code));
                }
            },
            Item::Impl(_) | Item::Trait(_) => self.add_inner_functions(module, code, true),
            _ => self.add_inner_functions(module, code, false),
        }
    }

    /// Adds each function with a body that is written somewhere in `code`.
    fn add_inner_functions(&mut self, module: &str, code: TokenStream, is_method: bool) {
        let tokens = Vec::from_iter(code);
        let texts = Vec::from_iter(tokens.iter().map(text_of));

        for (index, token) in tokens.iter().enumerate() {
            if let TokenTree::Group(group) = token {
                self.add_inner_functions(module, group.stream(), is_method);
            }

            let end = (index..texts.len()).find(|&at| texts[at] == "{" || texts[at] == ";");
            if texts[index] == "fn"
                && let Some(end) = end
                && texts[end] == "{"
            {
                let function = tokens[index..=end].iter().cloned().collect();
                self.add(module, &texts[index + 1], is_method, function);
            }
        }
    }

    fn add(&mut self, module: &str, name: &impl ToString, is_method: bool, code: TokenStream) {
        self.all.push(Definition {
            module: module.to_owned(),
            name: name.to_string(),
            is_method,
            code,
        });
    }

    /// Returns the names that the function at `path` and its helpers mention.
    ///
    /// A macro may generate the function. `sum::case_1` then leads to the function `sum`, or to a
    /// macro call that has one of these names.
    pub(super) fn follow_function(&self, path: &str) -> Mentions {
        let mut rest = path;
        while !rest.is_empty() {
            let (module, name) = rest.rsplit_once("::").unwrap_or(("", rest));
            if let Some(code) = self.find_function(module, name) {
                return self.follow(module, code.clone());
            }
            rest = module;
        }
        Mentions::default()
    }

    fn find_function(&self, module: &str, name: &str) -> Option<&TokenStream> {
        for definition in &self.all {
            if definition.module == module && definition.name == name && !definition.is_method {
                return Some(&definition.code);
            }
        }

        let mut calls = self.macro_calls.iter();
        let call = calls.find(|(path, code)| path == module && contains(code.clone(), name));
        call.map(|(_, code)| code)
    }

    /// Returns the names that `code` mentions, directly or in its helpers. The code is in `module`.
    pub(super) fn follow(&self, module: &str, code: TokenStream) -> Mentions {
        let mut mentions = Mentions::default();
        mentions.add(code);
        self.add_imports(module, &mut mentions);

        let mut unused = self.list_helpers(module);
        while let Some(index) = unused.iter().position(|helper| helper.is_used(&mentions)) {
            let helper = unused.remove(index);
            mentions.add(helper.code.clone());
            self.add_imports(&helper.module, &mut mentions);
        }
        mentions
    }

    fn add_imports(&self, module: &str, mentions: &mut Mentions) {
        let imports = self.imports.get(module).into_iter().flatten();
        mentions.qualified.extend(imports.cloned());
    }

    /// Returns the helpers that code in `module` may use. A helper of `module` hides the helpers of
    /// the same name in other modules.
    fn list_helpers(&self, module: &str) -> Vec<&Definition> {
        let mut helpers = Vec::from_iter(&self.all);
        helpers.retain(|helper| !self.tests.contains(&join(&helper.module, &helper.name)));

        let own = helpers.iter().filter(|helper| helper.module == module);
        let own_names = BTreeSet::from_iter(own.map(|helper| helper.name.clone()));
        helpers.retain(|helper| helper.module == module || !own_names.contains(&helper.name));
        helpers
    }
}

impl Definition {
    fn is_used(&self, mentions: &Mentions) -> bool {
        if !self.is_method {
            return mentions.items.contains(&self.name);
        }
        let mut paths = mentions.associated.iter();
        mentions.methods.contains(&self.name) || paths.any(|(_, name)| *name == self.name)
    }
}

/// Returns the last module and the item of each import in `tree`, which follows the module `parent`.
fn list_imports(parent: &str, tree: &UseTree) -> Vec<(String, String)> {
    let item = match tree {
        UseTree::Path(path) => return list_imports(&path.ident.to_string(), &path.tree),
        UseTree::Group(group) => {
            let trees = group.items.iter();
            return trees.flat_map(|tree| list_imports(parent, tree)).collect();
        }
        UseTree::Name(name) => name.ident.to_string(),
        UseTree::Rename(rename) => rename.ident.to_string(),
        UseTree::Glob(_) => "*".to_owned(),
    };
    vec![(parent.to_owned(), item)]
}

/// The `name as other` parts of an import.
#[derive(Default)]
struct Renames<'a>(Vec<&'a UseRename>);

impl<'a> Visit<'a> for Renames<'a> {
    fn visit_use_rename(&mut self, rename: &'a UseRename) {
        self.0.push(rename);
    }
}

/// Returns whether `item` has an attribute such as `#[cfg(test)]` or `#[test]`.
pub(super) fn is_test_code(item: &Item) -> bool {
    let attributes: &[Attribute] = match item {
        Item::Fn(item) => &item.attrs,
        Item::Impl(item) => &item.attrs,
        Item::Macro(item) => &item.attrs,
        Item::Mod(item) => &item.attrs,
        _ => &[],
    };
    is_for_tests(attributes)
}

fn contains(code: TokenStream, name: &str) -> bool {
    code.into_iter().any(|token| match token {
        TokenTree::Group(group) => contains(group.stream(), name),
        TokenTree::Ident(ident) => ident == name,
        _ => false,
    })
}
