//! Reads the public items of the starter or the reference, with the names that their types use.
//!
//! A *mirror* has the modules, imports and type aliases of that crate. In place of each public
//! type, the mirror imports the submission's type of the same name. A signature therefore means in
//! the mirror what it should mean in the submission, and a student's own `Option` or `String` is
//! not taken for the standard type.

use std::collections::BTreeMap;

use quote::ToTokens as _;
use syn::Visibility;

use super::SUBMISSION;
use super::declarations::{self, Item};
use moulinette_course::rust::item_path::join;
use moulinette_course::suite::Suite;
use moulinette_submission::modules;
use moulinette_submission::sources::Sources;
use moulinette_submission::tokens::with_lexer;

/// The public items of one module of the starter or the reference, with the imports and aliases
/// that their signatures need.
#[derive(Debug, Default)]
pub(super) struct Mirror {
    /// The module's imports and type aliases, as Rust code.
    pub(super) scope: Vec<String>,
    /// The public items that the module itself declares.
    pub(super) own_items: Vec<Item>,
    /// The same information for each submodule, by name.
    pub(super) modules: BTreeMap<String, Mirror>,
}

impl Mirror {
    /// Reads the public items of the library in `sources`, which are the starter's or the
    /// reference's, so that a submission's types can be compared with them. An item with a syntax
    /// error is left out.
    pub(super) fn read(sources: &Sources, suite: &Suite) -> Self {
        let Some(library) = suite.library() else {
            return Self::default();
        };
        let tree = modules::read(&sources.files, &library.path, &suite.cfg());
        with_lexer(|| Self::of_module(sources, &tree, ""))
    }

    /// Returns the mirror of the module at `path` in `tree`, the modules of `sources`.
    fn of_module(sources: &Sources, tree: &[modules::Module], path: &str) -> Self {
        let mut mirror = Self::default();
        let Some(module) = tree.iter().find(|module| module.path == path) else {
            return mirror;
        };

        let text = &sources.files[&module.file];
        let prefix = &module.public_prefix;
        for item in module.items.iter().filter(|item| !item.is_test) {
            match item.parse(text) {
                Some(syn::Item::Mod(declaration)) => {
                    let inner = Self::of_module(sources, tree, &join(path, &item.name));
                    mirror.modules.insert(declaration.ident.to_string(), inner);
                }
                Some(parsed) => {
                    mirror.scope.extend(scope_entry(&parsed, prefix));
                    mirror.own_items.extend(declarations::read(&parsed, prefix));
                }
                None => {}
            }
        }
        mirror
    }

    /// Returns the public items of this module and of all its submodules.
    pub(super) fn items(&self) -> Box<dyn Iterator<Item = &Item> + '_> {
        let below = self.modules.values().flat_map(Self::items);
        Box::new(self.own_items.iter().chain(below))
    }

    /// Returns whether one of the [`Self::items`] has this name.
    pub(super) fn declares(&self, name: &str) -> bool {
        self.items().any(|item| item.name == name)
    }
}

/// Returns a line of Rust code that defines the same names as `item` of the starter or the
/// reference, for use in the generated crate that compares a submission's types. Returns `None` if
/// signatures cannot need those names.
///
/// An import or a type alias is copied. A public type, trait or constant is imported from the
/// submission's module `public_path`.
fn scope_entry(item: &syn::Item, public_path: &str) -> Option<String> {
    let (visibility, name) = match item {
        syn::Item::Use(import) => {
            let visibility = import.vis.to_token_stream();
            let root = import.leading_colon.to_token_stream();
            let tree = import.tree.to_token_stream();
            return Some(format!("{visibility} use {root}{tree};"));
        }
        syn::Item::Type(alias) => {
            let generics = alias.generics.to_token_stream();
            let meaning = alias.ty.to_token_stream();
            return Some(format!("pub type {}{generics} = {meaning};", alias.ident));
        }
        syn::Item::Struct(item) => (&item.vis, &item.ident),
        syn::Item::Enum(item) => (&item.vis, &item.ident),
        syn::Item::Trait(item) => (&item.vis, &item.ident),
        // The length of an array may be a constant.
        syn::Item::Const(item) => (&item.vis, &item.ident),
        _ => return None,
    };

    let is_public = matches!(visibility, Visibility::Public(_));
    is_public.then(|| format!("pub use crate::{SUBMISSION}::{public_path}{name};"))
}
