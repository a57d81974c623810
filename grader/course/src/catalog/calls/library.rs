//! Lists the functions of the solution, and finds those that a piece of code mentions.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use quote::ToTokens;

use super::Code;
use super::mentions::Mentions;
use crate::rust::items::Item;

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
    body: TokenStream,
    /// Whether the starter has the same body, so that students do not write the function.
    is_provided: bool,
}

impl Library {
    pub(super) fn read(code: &Code) -> Self {
        let mut library = Self::default();
        for module in code.modules.iter().filter(|module| !module.is_test) {
            for item in module.items.iter().filter(|item| !item.is_test) {
                library.add_item(&module.path, item, None, &code.texts[&module.file]);
            }
        }
        library
    }

    /// Marks the functions that have the same body in the `starter`.
    pub(super) fn mark_provided(&mut self, starter: &Self) {
        let describe = |function: &Function| (function.path(), function.body.to_string());

        let provided = BTreeSet::from_iter(starter.functions.iter().map(describe));
        for function in &mut self.functions {
            function.is_provided = provided.contains(&describe(function));
        }
    }

    /// Adds an `item` of the file `text`. `owner` is the type or the trait of a member.
    fn add_item(&mut self, module: &str, item: &Item, owner: Option<&str>, text: &str) {
        let name = item.name.clone();
        match (item.keyword.as_str(), item.body.clone()) {
            ("fn", Some(body)) => {
                let signature =
                    syn::parse_str::<syn::Signature>(&text[item.keyword_start..body.start]);
                self.functions.push(Function {
                    module: module.rsplit("::").next().unwrap_or_default().to_owned(),
                    owner: owner.map(str::to_owned),
                    name,
                    results: signature
                        .map(|it| names_in(it.output.to_token_stream()))
                        .unwrap_or_default(),
                    body: text[body].parse().unwrap_or_default(),
                    is_provided: false,
                });
            }
            ("impl" | "trait", _) => {
                if item.trait_name.as_deref() == Some("Iterator") {
                    self.iterators.extend(item.type_name.clone());
                }
                for member in &item.children {
                    self.add_item(module, member, item.owner_name(), text);
                }
            }
            ("type", _) if owner.is_none() => {
                let meaning = text[item.name_bytes.end..item.bytes.end].parse();
                self.aliases
                    .push((name, names_in(meaning.unwrap_or_default())));
            }
            ("struct" | "enum", _) => self.types.extend([name]),
            _ => {}
        }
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
                    mentions.add(function.body.clone());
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

fn names_in(code: TokenStream) -> BTreeSet<String> {
    let mut mentions = Mentions::default();
    mentions.add(code);
    mentions.items
}
