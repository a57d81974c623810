//! Lists the functions of the solution, and finds those that a piece of code mentions.

use std::collections::BTreeSet;

use quote::ToTokens;
use syn::{Block, ImplItem, Item, Signature, TraitItem, Type};

use super::definitions::is_test_code;
use super::mentions::Mentions;
use crate::module_tree::{Module, ParseFile};

/// The functions of a library, without its tests.
#[derive(Default)]
pub(super) struct Library {
    functions: Vec<Function>,
    /// The names of the library's structs and enums.
    types: BTreeSet<String>,
    /// Each type alias, with the names in its definition.
    aliases: Vec<(String, BTreeSet<String>)>,
    /// The types that implement `Iterator`.
    iterators: BTreeSet<String>,
}

struct Function {
    /// The last name in the path of the function's module. Empty for the root.
    module: String,
    /// The type or the trait of a method. `None` for a free function.
    owner: Option<String>,
    name: String,
    /// The names in the return type.
    results: BTreeSet<String>,
    body: Block,
    /// Whether the starter has the same body, so that students do not write the function.
    is_provided: bool,
}

impl Library {
    /// Reads the library whose root module is `root`.
    pub(super) fn read(root: Option<Module>, parse_file: ParseFile<'_>) -> Self {
        let mut library = Self::default();
        let mut pending = Vec::from_iter(root);
        while let Some(module) = pending.pop() {
            for item in module.items.iter().filter(|item| !is_test_code(item)) {
                match item {
                    Item::Mod(declaration) => pending.extend(module.open(declaration, parse_file)),
                    _ => library.add_item(&module.path, item),
                }
            }
        }
        library
    }

    /// Marks the functions that have the same body in the `starter`.
    pub(super) fn mark_provided(&mut self, starter: &Self) {
        let describe = |function: &Function| {
            let body = function.body.to_token_stream();
            (function.path(), body.to_string())
        };

        let provided = BTreeSet::from_iter(starter.functions.iter().map(describe));
        for function in &mut self.functions {
            function.is_provided = provided.contains(&describe(function));
        }
    }

    fn add_item(&mut self, module: &str, item: &Item) {
        match item {
            Item::Fn(function) => self.add_function(module, None, &function.sig, &function.block),
            Item::Impl(block) => {
                if let Some((implemented, _)) = &block.trait_
                    && names_in(implemented).contains("Iterator")
                {
                    self.iterators.insert(type_name(&block.self_ty));
                }

                for member in &block.items {
                    if let ImplItem::Fn(method) = member {
                        let owner = type_name(&block.self_ty);
                        self.add_function(module, Some(owner), &method.sig, &method.block);
                    }
                }
            }
            Item::Trait(definition) => {
                for member in &definition.items {
                    if let TraitItem::Fn(method) = member
                        && let Some(body) = &method.default
                    {
                        let owner = definition.ident.to_string();
                        self.add_function(module, Some(owner), &method.sig, body);
                    }
                }
            }
            Item::Type(alias) => {
                let names = names_in(&alias.ty);
                self.aliases.push((alias.ident.to_string(), names));
            }
            Item::Struct(definition) => self.types.extend([definition.ident.to_string()]),
            Item::Enum(definition) => self.types.extend([definition.ident.to_string()]),
            _ => {}
        }
    }

    fn add_function(
        &mut self,
        module: &str,
        owner: Option<String>,
        signature: &Signature,
        body: &Block,
    ) {
        self.functions.push(Function {
            module: module.rsplit("::").next().unwrap_or_default().to_owned(),
            owner,
            name: signature.ident.to_string(),
            results: names_in(&signature.output),
            body: body.clone(),
            is_provided: false,
        });
    }

    /// Returns the students' functions that code with these `mentions` calls, such as
    /// `Stack::push`.
    pub(super) fn resolve(&self, mentions: &Mentions) -> BTreeSet<String> {
        let mut mentions = mentions.clone();
        let mut reached_types = BTreeSet::new();
        let mut called = BTreeSet::new();

        // A call may return a type whose methods are then called too.
        loop {
            let known_types = reached_types.len();
            let known_mentions = mentions.clone();
            reached_types.extend(mentions.items.iter().cloned());
            for (alias, names) in &self.aliases {
                if reached_types.contains(alias) {
                    reached_types.extend(names.iter().cloned());
                }
            }

            for function in &self.functions {
                if !self.is_called(function, &mentions, &reached_types) {
                    continue;
                }

                reached_types.extend(function.results.iter().cloned());
                if function.is_provided {
                    mentions.add(function.body.to_token_stream());
                } else {
                    called.insert(self.name_uniquely(function));
                }
            }

            if reached_types.len() == known_types && mentions == known_mentions {
                return called;
            }
        }
    }

    fn is_called(
        &self,
        function: &Function,
        mentions: &Mentions,
        reached_types: &BTreeSet<String>,
    ) -> bool {
        let name = &function.name;
        let Some(owner) = &function.owner else {
            return mentions.items.contains(name) && !self.means_namesake(function, mentions);
        };

        // Adapters such as `take` and `count` call `next`.
        if name == "next" && self.iterators.contains(owner) && reached_types.contains(owner) {
            return true;
        }

        // Code rarely names a trait, or a type such as `[u8]`, when it calls their methods.
        let is_reached = reached_types.contains(owner) || !self.types.contains(owner);
        let is_called_with_dot = is_reached && mentions.methods.contains(name);

        let mut paths = mentions.associated.iter();
        let names_owner = |ty: &str| self.is_name_of(ty, owner) || (ty == "Self" && is_reached);
        is_called_with_dot || paths.any(|(ty, last)| last == name && names_owner(ty))
    }

    /// Returns whether the paths and imports among `mentions` lead only to functions that have the
    /// name of the free `function`, but are in other modules.
    fn means_namesake(&self, function: &Function, mentions: &Mentions) -> bool {
        let other_modules = self.list_modules_of_namesakes(function);

        let mut names_other_module = false;
        for (module, item) in &mentions.qualified {
            let is_other_module = other_modules.contains(module.as_str());
            if *item == function.name || item == "*" {
                names_other_module |= is_other_module;
            }

            let is_own_glob = item == "*" && *module == function.module;
            if is_own_glob || (*item == function.name && !is_other_module) {
                return false;
            }
        }
        names_other_module
    }

    /// Returns the other modules that have a free function with the name of `function`.
    fn list_modules_of_namesakes(&self, function: &Function) -> BTreeSet<&str> {
        let mut modules = BTreeSet::new();
        for other in &self.functions {
            let is_namesake = other.owner.is_none() && other.name == function.name;
            if is_namesake && other.module != function.module {
                modules.insert(other.module.as_str());
            }
        }
        modules
    }

    /// Returns the path of `function`. A free function with a namesake is written as `words/count`.
    fn name_uniquely(&self, function: &Function) -> String {
        if function.owner.is_some() || self.list_modules_of_namesakes(function).is_empty() {
            return function.path();
        }
        format!("{}/{}", function.module, function.name)
    }

    /// Returns whether `name` is the type `owner`, or an alias of that type.
    fn is_name_of(&self, name: &str, owner: &str) -> bool {
        let mut aliases = self.aliases.iter();
        name == owner || aliases.any(|(alias, names)| alias == name && names.contains(owner))
    }
}

impl Function {
    fn path(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}::{}", self.name),
            None => self.name.clone(),
        }
    }
}

/// Returns the name of a type without its module and its arguments: `Stack` for `&list::Stack<T>`.
fn type_name(ty: &Type) -> String {
    if let Type::Reference(reference) = ty {
        return type_name(&reference.elem);
    }
    if let Type::Path(path) = ty
        && let Some(last) = path.path.segments.last()
    {
        return last.ident.to_string();
    }
    ty.to_token_stream().to_string()
}

fn names_in(code: &impl ToTokens) -> BTreeSet<String> {
    let mut mentions = Mentions::default();
    mentions.add(code.to_token_stream());
    mentions.items
}
