//! The modules of a crate, with the names that each defines and imports.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use syn::{Attribute, Item, ItemMod, Visibility};

use super::mentions::{self, Import, Mention};

/// The names of the modules from the crate root down to a module. The root's path is empty.
pub type ModulePath = Vec<String>;

/// Returns the text of a file, or `None` if there is no such file.
pub type ReadFile<'a> = &'a dyn Fn(&Path) -> Option<String>;

/// The modules of a crate, without those under `#[cfg(test)]`.
#[derive(Default)]
pub struct Tree {
    /// Each module by its path.
    pub modules: BTreeMap<ModulePath, Module>,
}

/// One module, in a file of its own or inline.
#[derive(Default)]
pub struct Module {
    /// The file that holds the module's items.
    pub file: PathBuf,
    /// The names that the module defines or imports.
    pub bindings: Vec<Binding>,
    /// The paths in the module's own items, without those in its submodules.
    pub mentions: Vec<Mention>,
}

/// A name in a module.
pub struct Binding {
    /// The name, or [`mentions::GLOB`] for a glob import.
    pub name: String,
    /// Whether only the module and its descendants can use the name.
    pub is_private: bool,
    /// The thing that the name stands for.
    pub meaning: Meaning,
}

/// The thing that a name stands for.
pub enum Meaning {
    /// A submodule.
    Submodule,
    /// Any other item, with the module that defines it.
    Item(ModulePath),
    /// The path in a `use` item.
    Import(Vec<String>),
}

/// The position of a module in the crate and on disk.
struct Place {
    path: ModulePath,
    file: PathBuf,
    /// The folder that holds the files of the submodules.
    folder: PathBuf,
    /// The folder to which a submodule's `#[path]` is relative.
    attribute_folder: PathBuf,
}

impl Tree {
    /// Reads the crate whose root file is `root`. Panics if a file is missing or does not parse.
    pub fn read(root: &Path, read_file: ReadFile) -> Self {
        let mut tree = Self::default();
        tree.add_file(Vec::new(), root, folder_of(root), read_file);
        tree
    }

    fn add_file(&mut self, path: ModulePath, file: &Path, folder: PathBuf, read_file: ReadFile) {
        let text = read_file(file).unwrap_or_else(|| panic!("{} is missing", file.display()));
        let parsed =
            syn::parse_file(&text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));

        let place = Place {
            path,
            file: file.to_owned(),
            folder,
            attribute_folder: folder_of(file),
        };
        self.add_module(&place, &parsed.items, read_file);
    }

    fn add_module(&mut self, place: &Place, items: &[Item], read_file: ReadFile) {
        self.module(&place.path).file = place.file.clone();

        for item in items {
            if mentions::is_test_item(item) {
                continue;
            }

            self.add_bindings(&place.path, item);
            if let Item::Mod(submodule) = item {
                self.add_submodule(place, submodule, read_file);
            } else {
                let mentions = mentions::in_item(item);
                self.module(&place.path).mentions.extend(mentions);
            }
        }
    }

    fn add_submodule(&mut self, parent: &Place, submodule: &ItemMod, read_file: ReadFile) {
        let name = submodule.ident.to_string();
        let path = child(&parent.path, &name);
        let default_folder = parent.folder.join(&name);
        let explicit = path_attribute(&submodule.attrs).map(|to| parent.attribute_folder.join(to));

        match (&submodule.content, explicit) {
            (Some((_, items)), explicit) => {
                let folder = explicit.unwrap_or(default_folder);
                let place = Place {
                    path,
                    file: parent.file.clone(),
                    attribute_folder: folder.clone(),
                    folder,
                };
                self.add_module(&place, items, read_file);
            }
            (None, Some(file)) => self.add_file(path, &file, folder_of(&file), read_file),
            (None, None) => {
                let mut file = default_folder.with_extension("rs");
                if read_file(&file).is_none() {
                    file = default_folder.join("mod.rs");
                }
                self.add_file(path, &file, default_folder, read_file);
            }
        }
    }

    /// Records the names that `item` adds to the module at `path`.
    fn add_bindings(&mut self, path: &ModulePath, item: &Item) {
        let defined_here = || Meaning::Item(path.clone());

        match item {
            Item::Use(item) => {
                for Import { name, mention } in mentions::imports(item) {
                    self.bind(path, name, &item.vis, Meaning::Import(mention.path));
                }
            }
            Item::Mod(item) => {
                self.bind(path, item.ident.to_string(), &item.vis, Meaning::Submodule);
            }
            Item::Macro(item) => {
                let Some(name) = &item.ident else { return };
                let private = Visibility::Inherited;
                self.bind(path, name.to_string(), &private, defined_here());

                // An exported macro has its path at the crate root, wherever it is defined.
                let is_export = |attribute: &Attribute| attribute.path().is_ident("macro_export");
                if item.attrs.iter().any(is_export) {
                    self.bind(&Vec::new(), name.to_string(), &private, defined_here());
                }
            }
            _ => {
                if let Some((name, visibility)) = definition(item) {
                    self.bind(path, name.to_string(), visibility, defined_here());
                }
            }
        }
    }

    fn bind(&mut self, path: &ModulePath, name: String, visibility: &Visibility, meaning: Meaning) {
        self.module(path).bindings.push(Binding {
            name,
            is_private: matches!(visibility, Visibility::Inherited),
            meaning,
        });
    }

    fn module(&mut self, path: &ModulePath) -> &mut Module {
        self.modules.entry(path.clone()).or_default()
    }
}

/// Returns the path of the submodule `name` of `parent`.
pub fn child(parent: &[String], name: &str) -> ModulePath {
    let mut path = parent.to_vec();
    path.push(name.to_owned());
    path
}

/// Returns the name and the visibility of a type, trait, function or constant.
fn definition(item: &Item) -> Option<(&syn::Ident, &Visibility)> {
    match item {
        Item::Const(item) => Some((&item.ident, &item.vis)),
        Item::Enum(item) => Some((&item.ident, &item.vis)),
        Item::Fn(item) => Some((&item.sig.ident, &item.vis)),
        Item::Static(item) => Some((&item.ident, &item.vis)),
        Item::Struct(item) => Some((&item.ident, &item.vis)),
        Item::Trait(item) => Some((&item.ident, &item.vis)),
        Item::Type(item) => Some((&item.ident, &item.vis)),
        Item::Union(item) => Some((&item.ident, &item.vis)),
        _ => None,
    }
}

/// Returns the value of `#[path = ".."]`.
fn path_attribute(attributes: &[Attribute]) -> Option<String> {
    for attribute in attributes {
        if let syn::Meta::NameValue(pair) = &attribute.meta
            && pair.path.is_ident("path")
            && let syn::Expr::Lit(value) = &pair.value
            && let syn::Lit::Str(text) = &value.lit
        {
            return Some(text.value());
        }
    }
    None
}

fn folder_of(file: &Path) -> PathBuf {
    file.parent().expect("a file is in a folder").to_owned()
}
