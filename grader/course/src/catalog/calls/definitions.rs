//! Finds the code of a test or a budget, and follows that code into its helpers.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::TokenStream;

use super::Code;
use super::mentions::Mentions;
use crate::rust::item_path::join;
use crate::rust::items::{self, Item};
use crate::rust::tokens::words;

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
    /// Returns the definitions in `code`, whose tests have the paths `tests`. Unless the program
    /// `is_all_test_code`, only the items that exist for tests are kept.
    pub(super) fn read(code: &Code, is_all_test_code: bool, tests: BTreeSet<String>) -> Self {
        let mut definitions = Self {
            tests,
            ..Self::default()
        };
        for module in &code.modules {
            for item in &module.items {
                if is_all_test_code || module.is_test || item.is_test {
                    definitions.add_item(&module.path, item, &code.texts[&module.file]);
                }
            }
        }
        definitions
    }

    /// Adds an `item` of the file `text`, and the functions in its body.
    fn add_item(&mut self, module: &str, item: &Item, text: &str) {
        let code = &text[item.bytes.clone()];
        if item.is_macro_call() {
            self.macro_calls
                .push((module.to_owned(), code.parse().unwrap_or_default()));
        } else if item.has_name() && !matches!(item.keyword.as_str(), "enum" | "mod" | "trait") {
            self.add(module, &item.name, false, code);
        }

        for import in &item.imports {
            let mut segments = import.path.rsplit("::").map(str::to_owned);
            let last = segments.next().unwrap_or_default();
            if import.is_renamed {
                self.add(module, &import.name, false, &last);
            }
            let imports = self.imports.entry(module.to_owned()).or_default();
            imports.push((segments.next().unwrap_or_default(), last));
        }

        for (inner, _) in items::walk(&item.children) {
            if inner.keyword == "fn" && inner.body.is_some() {
                let code = &text[inner.keyword_start..inner.bytes.end];
                self.add(module, &inner.name, !item.is_macro_call(), code);
            }
        }
    }

    fn add(&mut self, module: &str, name: &str, is_method: bool, code: &str) {
        self.all.push(Definition {
            module: module.to_owned(),
            name: name.to_owned(),
            is_method,
            code: code.parse().unwrap_or_default(),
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
        let call = calls
            .find(|(path, code)| path == module && words(&code.to_string()).any(|it| it == name));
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
