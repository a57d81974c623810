//! The rules by which rustc finds the file of a module.
//!
//! See "Module source filenames" and "The `path` attribute" in the Rust Reference.

use crate::file_path::{folder_of, join};

/// The folders in which the submodules of one module have their files.
///
/// The two folders differ only at the top level of a file `name.rs` that `mod name;` has loaded. In
/// `src/list.rs`, `mod iter;` is `src/list/iter.rs`, but `#[path = "iter.rs"]` is `src/iter.rs`.
#[derive(Debug, Clone)]
pub struct ModuleFolders {
    /// The folder of the submodules that have no `#[path]`.
    for_names: String,
    /// The folder to which a `#[path]` is relative.
    for_paths: String,
}

/// A file that may hold the items of a module.
#[derive(Debug)]
pub struct ModuleFile {
    /// The path of the file. It starts with `..` or `/` if a `#[path]` leaves the top folder.
    pub path: String,
    /// The folders in which the module's own submodules are found, if the module is loaded from
    /// this file.
    pub folders: ModuleFolders,
}

impl ModuleFolders {
    /// Returns the folders of a module whose submodules are in the same folder as its `file`. Such
    /// a file is a crate root, a `mod.rs`, or a file that a `#[path]` names.
    pub fn beside(file: &str) -> Self {
        Self::both(folder_of(file).to_owned())
    }

    fn both(folder: String) -> Self {
        Self {
            for_names: folder.clone(),
            for_paths: folder,
        }
    }

    /// Returns the folders of the submodule `mod name { .. }`. On such a module, the value of a
    /// `#[path]` names a folder.
    pub(crate) fn of_inline_module(&self, name: &str, path_attribute: Option<&str>) -> Self {
        match path_attribute {
            Some(folder) => Self::both(join(&self.for_paths, folder)),
            None => Self::both(self.folder_named_after(name)),
        }
    }

    /// Returns the files that may hold the submodule `mod name;`: the file that its `#[path]`
    /// names, or without that attribute `name.rs` and `name/mod.rs`.
    pub fn files_of(&self, name: &str, path_attribute: Option<&str>) -> Vec<ModuleFile> {
        if let Some(relative) = path_attribute {
            let path = join(&self.for_paths, relative);
            let folders = Self::beside(&path);
            return vec![ModuleFile { path, folders }];
        }

        let own_folder = self.folder_named_after(name);
        let named_file = ModuleFile {
            path: format!("{own_folder}.rs"),
            folders: Self {
                for_names: own_folder.clone(),
                for_paths: self.for_names.clone(),
            },
        };
        let mod_file = ModuleFile {
            path: format!("{own_folder}/mod.rs"),
            folders: Self::both(own_folder),
        };
        vec![named_file, mod_file]
    }

    /// Returns the length in bytes of the longer of the two folder paths that this value holds.
    pub fn path_bytes(&self) -> usize {
        self.for_names.len().max(self.for_paths.len())
    }

    /// Returns the folder that has the name of a submodule. The folder of `r#type` is `type`.
    fn folder_named_after(&self, name: &str) -> String {
        join(&self.for_names, name.trim_start_matches("r#"))
    }
}

/// Returns the other file that could hold the same module as `file`: `list/mod.rs` for `list.rs`,
/// and the reverse. A crate with both files does not compile.
///
/// Returns `None` if `file` is not a Rust file.
pub fn other_module_file(file: &str) -> Option<String> {
    if let Some(folder) = file.strip_suffix("/mod.rs") {
        return Some(format!("{folder}.rs"));
    }

    let stem = file.strip_suffix(".rs")?;
    Some(format!("{stem}/mod.rs"))
}
