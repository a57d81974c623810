//! The modules of a crate, with the names that each defines and imports.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use moulinette_course::rust::module_tree::{self, ParseFile};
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
        let parse_file = |file: &str| {
            let text = read_file(Path::new(file))?;
            let parsed = syn::parse_file(&text).unwrap_or_else(|error| panic!("{file}: {error}"));
            Some(parsed.items)
        };
        let root = root.to_string_lossy();
        let module = module_tree::Module::root(&root, &parse_file)
            .unwrap_or_else(|| panic!("{root} is missing"));

        let mut tree = Self::default();
        tree.add_module(&Vec::new(), &module, &parse_file);
        tree
    }

    /// Records `module`, which is at `path`, and its submodules.
    fn add_module(
        &mut self,
        path: &ModulePath,
        module: &module_tree::Module,
        parse_file: ParseFile,
    ) {
        self.module(path).file = PathBuf::from(&module.file);

        for item in &module.items {
            if mentions::is_test_item(item) {
                continue;
            }

            self.add_bindings(path, item);
            let Item::Mod(declaration) = item else {
                self.module(path).mentions.extend(mentions::in_item(item));
                continue;
            };

            let name = declaration.ident.to_string();
            let versions = module.open(declaration, parse_file);
            assert!(
                !versions.is_empty(),
                "{}: `mod {name}` has no file",
                module.file
            );
            for submodule in &versions {
                self.add_module(&child(path, &name), submodule, parse_file);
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
