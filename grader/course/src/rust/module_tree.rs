//! Finds the files of a crate's modules, as rustc does.
//!
//! [`ModuleFolders`] holds the rules of the Rust Reference, "Module source filenames" and "The
//! `path` attribute". [`Module`] applies the rules to the syntax trees of a course's code. A
//! student's code may be nested too deeply to parse, so [`crate::rust::modules`] applies the same
//! rules to a flat list of tokens.

use syn::punctuated::Punctuated;
use syn::{Expr, Item, ItemMod, Lit, Meta, Token};

use super::item_path;

mod folders;
#[cfg(test)]
mod tests;

pub use folders::{ModuleFile, ModuleFolders, other_module_file};

/// A function that returns the items of the file with a given path, or `None` if the file is
/// missing or invalid.
pub type ParseFile<'a> = &'a dyn Fn(&str) -> Option<Vec<Item>>;

/// One module of a crate, with its items.
///
/// Macros are not expanded, and no `cfg` is evaluated: the tree has the modules of every
/// configuration.
#[derive(Debug)]
pub struct Module {
    /// The path from the crate root, such as `list::iter`. Empty for the root.
    pub path: String,
    /// The file that holds the items.
    pub file: String,
    /// Whether the module is written as `mod name { .. }`, in the file of its parent.
    pub is_inline: bool,
    /// The items, including the `mod` items that declare submodules.
    pub items: Vec<Item>,
    folders: ModuleFolders,
    /// The files of this module and of the modules around it. No submodule can be in one of these
    /// files, because the crate would be infinite.
    enclosing_files: Vec<String>,
}

impl Module {
    /// Reads the root module of a crate from `file`. Returns `None` if the file is missing or
    /// invalid.
    pub fn root(file: &str, parse_file: ParseFile<'_>) -> Option<Self> {
        Some(Self {
            path: String::new(),
            file: file.to_owned(),
            is_inline: false,
            items: parse_file(file)?,
            folders: ModuleFolders::beside(file),
            enclosing_files: vec![file.to_owned()],
        })
    }

    /// Reads the direct submodules, in the order of their declarations.
    pub fn submodules(&self, parse_file: ParseFile<'_>) -> Vec<Self> {
        let mut submodules = Vec::new();
        for item in &self.items {
            if let Item::Mod(declaration) = item {
                submodules.extend(self.open(declaration, parse_file));
            }
        }
        submodules
    }

    /// Reads the submodule that `declaration`, one of this module's items, declares.
    ///
    /// The result is empty if the submodule's file is missing or invalid. A declaration with
    /// `#[cfg_attr(.., path = "..")]` yields one version of the submodule for each possible path.
    pub fn open(&self, declaration: &ItemMod, parse_file: ParseFile<'_>) -> Vec<Self> {
        let name = declaration.ident.to_string();

        let mut versions = Vec::new();
        for path_attribute in possible_path_attributes(declaration) {
            let path_attribute = path_attribute.as_deref();
            match &declaration.content {
                Some((_, items)) => versions.push(self.open_inline(&name, path_attribute, items)),
                None => versions.extend(self.open_file(&name, path_attribute, parse_file)),
            }
        }
        versions
    }

    /// Returns the submodule `mod name { items }`.
    fn open_inline(&self, name: &str, path_attribute: Option<&str>, items: &[Item]) -> Self {
        Self {
            path: item_path::join(&self.path, name),
            file: self.file.clone(),
            is_inline: true,
            items: items.to_vec(),
            folders: self.folders.of_inline_module(name, path_attribute),
            enclosing_files: self.enclosing_files.clone(),
        }
    }

    /// Reads the submodule `mod name;` from the first of its possible files, such as `name.rs` and
    /// `name/mod.rs`, that `parse_file` can parse. `path_attribute` is the value of the
    /// declaration's `#[path]`, if any.
    fn open_file(
        &self,
        name: &str,
        path_attribute: Option<&str>,
        parse_file: ParseFile<'_>,
    ) -> Option<Self> {
        for ModuleFile { path, folders } in self.folders.files_of(name, path_attribute) {
            // A module in the file of one of its own ancestors would nest without end.
            if self.enclosing_files.contains(&path) {
                continue;
            }
            let Some(items) = parse_file(&path) else {
                continue;
            };

            let mut enclosing_files = self.enclosing_files.clone();
            enclosing_files.push(path.clone());
            return Some(Self {
                path: item_path::join(&self.path, name),
                file: path,
                is_inline: false,
                items,
                folders,
                enclosing_files,
            });
        }
        None
    }
}

/// Returns each value that the `#[path]` of a module has in some configuration. `None` stands for
/// the configurations in which the module has no `#[path]`.
fn possible_path_attributes(declaration: &ItemMod) -> Vec<Option<String>> {
    let mut paths = Vec::new();
    for attribute in &declaration.attrs {
        // rustc uses only the first `#[path]`, so an unconditional `#[path]` ends the search.
        if let Some(path) = path_value(&attribute.meta) {
            paths.push(Some(path));
            return paths;
        }
        paths.extend(conditional_paths(&attribute.meta).into_iter().map(Some));
    }

    paths.push(None);
    paths
}

/// Returns the text in an attribute `path = ".."`, or `None` for any other attribute.
fn path_value(attribute: &Meta) -> Option<String> {
    if let Meta::NameValue(pair) = attribute
        && pair.path.is_ident("path")
        && let Expr::Lit(value) = &pair.value
        && let Lit::Str(text) = &value.lit
    {
        return Some(text.value());
    }
    None
}

/// Returns the text of each `path = ".."` inside a `cfg_attr(..)`. Other attributes have none.
fn conditional_paths(attribute: &Meta) -> Vec<String> {
    let Meta::List(list) = attribute else {
        return Vec::new();
    };
    if !list.path.is_ident("cfg_attr") {
        return Vec::new();
    }
    let Ok(arguments) = list.parse_args_with(Punctuated::<Meta, Token![,]>::parse_terminated)
    else {
        return Vec::new();
    };

    // The first argument is the condition, and the others are attributes.
    let mut paths = Vec::new();
    for applied in arguments.iter().skip(1) {
        paths.extend(path_value(applied));
        paths.extend(conditional_paths(applied));
    }
    paths
}
