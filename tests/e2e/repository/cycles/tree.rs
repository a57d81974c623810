//! The modules of a crate, with the names that each defines and imports.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use moulinette_course::rust::module_files::ModuleFolders;
use syn::{Attribute, Item, Visibility};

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

impl Tree {
    /// Reads the crate whose root file is `root`. Panics if a file is missing or does not parse.
    pub fn read(root: &Path, read_file: ReadFile) -> Self {
        let root = root.to_string_lossy();
        let items = parse(&root, read_file).unwrap_or_else(|| panic!("{root} is missing"));

        let mut tree = Self::default();
        tree.add_module(
            &Vec::new(),
            &root,
            &items,
            &ModuleFolders::beside(&root),
            read_file,
        );
        tree
    }

    /// Records the module at `path`, whose `items` are in `file`, and its submodules.
    fn add_module(
        &mut self,
        path: &ModulePath,
        file: &str,
        items: &[Item],
        folders: &ModuleFolders,
        read_file: ReadFile,
    ) {
        self.module(path).file = PathBuf::from(file);

        for item in items {
            if mentions::is_test_item(item) {
                continue;
            }

            self.add_bindings(path, item);
            let Item::Mod(declaration) = item else {
                self.module(path).mentions.extend(mentions::in_item(item));
                continue;
            };

            let name = declaration.ident.to_string();
            let path = child(path, &name);
            let written_path = declaration.attrs.iter().find_map(path_in);
            if let Some((_, items)) = &declaration.content {
                let folders = folders.of_inline_module(&name, written_path.as_deref());
                self.add_module(&path, file, items, &folders, read_file);
                continue;
            }

            let mut candidates = folders.files_of(&name, written_path.as_deref()).into_iter();
            let (items, found) = candidates
                .find_map(|it| Some((parse(&it.path, read_file)?, it)))
                .unwrap_or_else(|| panic!("{file}: `mod {name}` has no file"));
            self.add_module(&path, &found.path, &items, &found.folders, read_file);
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

/// Returns the items of `file`, or `None` if the file is missing.
fn parse(file: &str, read_file: ReadFile) -> Option<Vec<Item>> {
    let text = read_file(Path::new(file))?;
    let parsed = syn::parse_file(&text).unwrap_or_else(|error| panic!("{file}: {error}"));
    Some(parsed.items)
}

/// Returns the value of `attribute`, if it is a `#[path]`.
fn path_in(attribute: &Attribute) -> Option<String> {
    let pair = attribute.meta.require_name_value().ok()?;
    let syn::Expr::Lit(value) = &pair.value else {
        return None;
    };
    match &value.lit {
        syn::Lit::Str(text) if pair.path.is_ident("path") => Some(text.value()),
        _ => None,
    }
}
