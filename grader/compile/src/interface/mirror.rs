//! Reads the public items of the starter or the reference, with the names that their types use.
//!
//! A *mirror* has the modules, imports and type aliases of that crate. In place of each public
//! type, the mirror imports the submission's type of the same name. A signature therefore means in
//! the mirror what it should mean in the submission, and a student's own `Option` or `String` is
//! not taken for the standard type.

use std::collections::BTreeMap;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use quote::ToTokens as _;
use syn::Visibility;

use super::SUBMISSION;
use super::declarations::{self, Item};
use moulinette_course::suite::Suite;
use moulinette_submission::cfg::Cfg;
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

/// The parsed items of each module, by the module's path.
type Parsed = BTreeMap<String, Vec<syn::Item>>;

impl Mirror {
    /// Reads the public items of the library in `sources`, which are the starter's or the
    /// reference's, so that a submission's types can be compared with them. An item with a syntax
    /// error is left out.
    pub(super) fn read(sources: &Sources, suite: &Suite) -> Self {
        let Some(library) = suite.library() else {
            return Self::default();
        };
        let features: Vec<&str> = suite.features.iter().map(String::as_str).collect();
        let cfg = Cfg::new("", &features, true).with_options(&suite.cargo.cfg);
        let tree = modules::read(&sources.files, &library.path, &cfg);

        with_lexer(|| {
            let mut parsed = Parsed::new();
            for module in tree.iter().filter(|module| !module.is_test) {
                let text = &sources.files[&module.file];
                let items = parsed.entry(module.path.clone()).or_default();
                for item in module.items.iter().filter(|item| !item.is_test) {
                    items.extend(parse_item(&text[item.bytes.clone()]));
                }
            }
            Self::of_module(&parsed, "", "")
        })
    }

    /// Collects the public items of the module at `path` and of its submodules, with the imports
    /// and aliases that their signatures need. Such a description of a module is a `Mirror`.
    /// `parsed` has the Rust items of each module of the starter or the reference.
    ///
    /// `public_path` is the module from which other crates import this module's items. Both paths
    /// are empty or end with `::`.
    fn of_module(parsed: &Parsed, path: &str, public_path: &str) -> Self {
        let mut mirror = Self::default();
        let items = parsed.get(path.trim_end_matches("::"));

        for item in items.into_iter().flatten() {
            if let syn::Item::Mod(module) = item {
                let name = module.ident.to_string();
                // The items of a private module are public only as re-exports, nearly always by its
                // parent.
                let inner_public_path = match module.vis {
                    Visibility::Public(_) => format!("{public_path}{name}::"),
                    _ => public_path.to_owned(),
                };
                let inner_path = format!("{path}{}::", name.trim_start_matches("r#"));
                let inner = Self::of_module(parsed, &inner_path, &inner_public_path);
                mirror.modules.insert(name, inner);
            }

            // Add the line of code that brings the item's name into scope, if signatures may need
            // the name. Then add the functions, constants and fields whose types are compared.
            mirror.scope.extend(scope_entry(item, public_path));
            mirror
                .own_items
                .extend(declarations::read(item, public_path));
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

/// Parses an item without the bodies of its functions, which in a starter may have syntax errors.
fn parse_item(text: &str) -> Option<syn::Item> {
    let tokens = text.parse().ok()?;
    syn::parse2(empty_bodies(tokens)).ok()
}

/// Returns `tokens` without the contents of each function body and each inline module. A starter's
/// function bodies may have syntax errors, and the items of an inline module are read separately.
fn empty_bodies(tokens: TokenStream) -> TokenStream {
    let mut kept = Vec::new();

    // True from the keyword `fn` or `mod` until the next braces or semicolon.
    let mut awaits_body = false;

    for token in tokens {
        match &token {
            TokenTree::Ident(word) if word == "fn" || word == "mod" => awaits_body = true,
            TokenTree::Punct(punct) if punct.as_char() == ';' => awaits_body = false,
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                let inner = if awaits_body {
                    TokenStream::new()
                } else {
                    empty_bodies(group.stream())
                };
                kept.push(Group::new(Delimiter::Brace, inner).into());
                awaits_body = false;
                continue;
            }
            _ => {}
        }
        kept.push(token);
    }
    kept.into_iter().collect()
}
