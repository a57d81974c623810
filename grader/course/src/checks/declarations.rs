//! Finds the enums, structs and aliases that the signatures of checks may name.

use std::collections::BTreeMap;

use syn::{Item, Visibility};
use toml::Table;

use crate::Tree;
use crate::manifest::Manifest;
use crate::module_tree::Module;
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
        let manifest_bytes = files.get(&format!("reference/{id}/Cargo.toml"));
        let library = manifest_bytes
            .and_then(|bytes| Manifest::parse_or_empty(bytes).library_name())
            .unwrap_or_else(|| id.as_str().replace('-', "_"));

        let read_crate = |folder: &str| {
            let root = format!("{folder}/{id}/{}", entry.unwrap_or("src/lib.rs"));
            let mut reader = Reader {
                files,
                found: ByName::new(),
            };
            if let Some(module) = Module::root(&root, &|path| reader.parse(path)) {
                reader.read_module(&module, &format!("{library}::"));
            }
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
    /// Collects the public types of `module` and of its submodules. Other crates reach the items of
    /// `module` by paths that start with `prefix`.
    fn read_module(&mut self, module: &Module, prefix: &str) {
        for item in &module.items {
            if let Item::Mod(declaration) = item {
                // The types of a private module are reachable only if its parent exports them.
                let inner_prefix = match declaration.vis {
                    Visibility::Public(_) => format!("{prefix}{}::", declaration.ident),
                    _ => prefix.to_owned(),
                };
                for submodule in module.open(declaration, &|path| self.parse(path)) {
                    self.read_module(&submodule, &inner_prefix);
                }
            } else if let Some((name, Visibility::Public(_))) = declared_type(item) {
                add(&mut self.found, name, prefix, item.clone());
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
