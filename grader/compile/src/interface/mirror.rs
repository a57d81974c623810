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

/// The mirror of one module of a crate, or of the crate's root.
#[derive(Debug, Default)]
pub(super) struct Mirror {
    /// The module's imports and type aliases, as Rust code.
    pub(super) scope: Vec<String>,
    /// The public items that the module itself declares.
    pub(super) own_items: Vec<Item>,
    /// The mirrors of the submodules, by name.
    pub(super) modules: BTreeMap<String, Mirror>,
}

/// The parsed items of each module, by the module's path.
type Parsed = BTreeMap<String, Vec<syn::Item>>;

impl Mirror {
    /// Reads the library in `sources`. An item with a syntax error is left out.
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

    /// Returns the mirror of the module at `path`. `public_path` is the module from which other
    /// crates import its items. Both paths are empty or end with `::`.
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

/// Returns the line of a mirror that defines the same names as `item`, or `None` if signatures
/// cannot need those names.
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

/// Removes the contents of each function body and each inline module in `tokens`. The items of an
/// inline module are read separately.
fn empty_bodies(tokens: TokenStream) -> TokenStream {
    let mut kept = Vec::new();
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
