//! Finds the enums, structs and aliases that the signatures of checks may name.

use std::collections::BTreeMap;

use syn::Item;
use toml::Table;

use crate::Tree;
use crate::manifest::Manifest;
use crate::rust::modules;
use moulinette_model::ids::ExerciseId;

/// The types that are declared in `checks.rs` itself, in the starter and in the reference.
pub(super) struct Declarations {
    own: ByName,
    starter: ByName,
    reference: ByName,
}

type ByName = BTreeMap<String, Vec<Declaration>>;

/// The declaration of an enum, a struct or a type alias.
pub(super) struct Declaration {
    /// The path by which `checks.rs` can name the type, such as `lists::Error`.
    pub(super) path: String,
    pub(super) item: Item,
}

impl Declarations {
    /// Collects the types of the exercise `id` from the course's `files`. `items` are the top-level
    /// items of the exercise's `checks.rs`.
    pub(super) fn read(files: &Tree, id: &ExerciseId, items: &[Item]) -> Self {
        let mut own = ByName::new();
        for item in items {
            add(&mut own, "", item.clone());
        }

        let settings = read_table(files, &format!("exercises/{id}/exercise.toml"));
        let entry = settings.get("entry").and_then(toml::Value::as_str);
        let entry = entry.unwrap_or("src/lib.rs");
        let library = library_name(files, id);

        Self {
            own,
            starter: read_crate(files, &format!("templates/{id}/"), entry, &library),
            reference: read_crate(files, &format!("reference/{id}/"), entry, &library),
        }
    }

    /// Returns the declarations of the type `name`. There are several if modules reuse the name.
    ///
    /// `checks.rs` is searched first, then the starter, and then the reference. The starter comes
    /// before the reference because students get the starter's types.
    pub(super) fn find(&self, name: &str) -> &[Declaration] {
        if let Some(own) = self.own.get(name) {
            return own;
        }

        // An enum without variants leaves its variants to the student, so use the reference's enum.
        if let Some(in_starter) = self.starter.get(name)
            && !matches!(&in_starter[0].item, Item::Enum(item) if item.variants.is_empty())
        {
            return in_starter;
        }

        self.reference.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns whether `checks.rs` itself declares the type `name`.
    pub(super) fn is_own(&self, name: &str) -> bool {
        self.own.contains_key(name)
    }
}

/// Returns the name by which `checks.rs` imports the exercise's library.
fn library_name(files: &Tree, id: &ExerciseId) -> String {
    let manifest_bytes = files.get(&format!("reference/{id}/Cargo.toml"));
    manifest_bytes
        .and_then(|bytes| Manifest::parse_or_empty(bytes).library_name())
        .unwrap_or_else(|| id.as_str().replace('-', "_"))
}

/// Returns the public types of the crate in `folder`, whose root file is `entry`. Their paths start
/// with `library`.
fn read_crate(files: &Tree, folder: &str, entry: &str, library: &str) -> ByName {
    let mut texts = BTreeMap::new();
    for (path, bytes) in files {
        if let Some(path) = path.strip_prefix(folder) {
            texts.insert(path.to_owned(), String::from_utf8_lossy(bytes).into_owned());
        }
    }

    let mut found = ByName::new();
    for module in modules::read_with_disabled(&texts, entry) {
        let prefix = format!("{library}::{}", module.public_prefix);
        for item in module.items.iter().filter(|item| item.visibility == "pub") {
            if let Some(parsed) = item.parse(&texts[&module.file]) {
                add(&mut found, &prefix, parsed);
            }
        }
    }
    found
}

/// Adds `item` to `found`, if the item is an enum, a struct or a type alias.
fn add(found: &mut ByName, prefix: &str, item: Item) {
    let name = match &item {
        Item::Enum(item) => item.ident.to_string(),
        Item::Struct(item) => item.ident.to_string(),
        Item::Type(item) => item.ident.to_string(),
        _ => return,
    };

    let path = format!("{prefix}{name}");
    found
        .entry(name)
        .or_default()
        .push(Declaration { path, item });
}

/// Parses a TOML file of the course. A missing or invalid file counts as empty.
fn read_table(files: &Tree, path: &str) -> Table {
    let parsed = files
        .get(path)
        .and_then(|bytes| toml::from_slice(bytes).ok());
    parsed.unwrap_or_default()
}
