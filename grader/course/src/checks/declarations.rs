//! Finds the enums, structs and aliases that the signatures of checks may name.

use std::collections::BTreeMap;

use syn::{Item, Visibility};
use toml::Table;

use crate::Tree;
use moulinette_model::ids::ExerciseId;

/// The declarations of `checks.rs` itself, of the starter and of the reference.
pub(super) struct Declarations {
    own: ByName,
    starter: ByName,
    reference: ByName,
}

type ByName = BTreeMap<String, Vec<Declaration>>;

/// An enum, a struct or an alias.
pub(super) struct Declaration {
    /// The path by which `checks.rs` can name it.
    pub path: String,
    pub item: Item,
}

impl Declarations {
    /// Reads the exercise's crates. `items` are those of `checks.rs`.
    pub fn read(files: &Tree, id: &ExerciseId, items: &[Item]) -> Self {
        let settings = read_table(files, &format!("exercises/{id}/exercise.toml"));
        let entry = settings.get("entry").and_then(toml::Value::as_str);
        let manifest = read_table(files, &format!("reference/{id}/Cargo.toml"));
        let library = library_name(&manifest)
            .unwrap_or(id.as_str())
            .replace('-', "_");

        let read_crate = |folder: &str| {
            let root = format!("{folder}/{id}/{}", entry.unwrap_or("src/lib.rs"));
            let (source_folder, _) = root.rsplit_once('/').unwrap_or_default();
            let mut reader = Reader {
                files,
                found: ByName::new(),
            };
            let items = reader.parse(&root).unwrap_or_default();
            reader.read_module(items, source_folder, &format!("{library}::"));
            reader.found
        };

        let mut own = ByName::new();
        for item in items {
            if let Some((name, _)) = declared_type(item) {
                add(&mut own, name, "", item.clone());
            }
        }
        Self {
            own,
            starter: read_crate("templates"),
            reference: read_crate("reference"),
        }
    }

    /// Returns the declarations called `name`. Students are given the starter's, so that of the
    /// reference counts only if they are to write the type or its variants.
    pub fn find(&self, name: &str) -> &[Declaration] {
        let is_complete = |found: &&Vec<Declaration>| !matches!(&found[0].item, Item::Enum(item) if item.variants.is_empty());
        let found = self.own.get(name);
        let found = found.or_else(|| self.starter.get(name).filter(is_complete));
        let found = found.or_else(|| self.reference.get(name));
        found.map_or(&[], Vec::as_slice)
    }

    /// Returns whether `checks.rs` itself declares `name`.
    pub fn is_own(&self, name: &str) -> bool {
        self.own.contains_key(name)
    }
}

/// Collects the public declarations of one crate.
struct Reader<'a> {
    files: &'a Tree,
    found: ByName,
}

impl Reader<'_> {
    /// Reads a module whose submodules are in `folder`, and whose items' paths start with `prefix`.
    fn read_module(&mut self, items: Vec<Item>, folder: &str, prefix: &str) {
        for item in items {
            if let Item::Mod(module) = item {
                let folder = format!("{folder}/{}", module.ident);
                let items = match module.content {
                    Some((_, items)) => Some(items),
                    None => self.parse(&format!("{folder}.rs")),
                };
                let items = items.or_else(|| self.parse(&format!("{folder}/mod.rs")));

                // The types of a private module are reachable only if its parent exports them.
                let prefix = match module.vis {
                    Visibility::Public(_) => format!("{prefix}{}::", module.ident),
                    _ => prefix.to_owned(),
                };
                self.read_module(items.unwrap_or_default(), &folder, &prefix);
            } else if let Some((name, Visibility::Public(_))) = declared_type(&item) {
                add(&mut self.found, name, prefix, item);
            }
        }
    }

    /// Returns the items of a file, unless it is missing or invalid.
    fn parse(&self, path: &str) -> Option<Vec<Item>> {
        let text = String::from_utf8_lossy(self.files.get(path)?);
        Some(crate::discovery::parse(path, &text).ok()?.items)
    }
}

fn add(found: &mut ByName, name: String, prefix: &str, item: Item) {
    let path = format!("{prefix}{name}");
    found
        .entry(name)
        .or_default()
        .push(Declaration { path, item });
}

fn declared_type(item: &Item) -> Option<(String, &Visibility)> {
    match item {
        Item::Enum(item) => Some((item.ident.to_string(), &item.vis)),
        Item::Struct(item) => Some((item.ident.to_string(), &item.vis)),
        Item::Type(item) => Some((item.ident.to_string(), &item.vis)),
        _ => None,
    }
}

fn read_table(files: &Tree, path: &str) -> Table {
    let parsed = files
        .get(path)
        .and_then(|bytes| toml::from_slice(bytes).ok());
    parsed.unwrap_or_default()
}

fn library_name(manifest: &Table) -> Option<&str> {
    let name_in = |table: &str| manifest.get(table)?.get("name")?.as_str();
    name_in("lib").or_else(|| name_in("package"))
}
