//! Reads and edits a `Cargo.toml`. No other module knows the layout of that file.
//!
//! - [`Manifest`] gives the facts that the file states, and can be edited. It accepts any valid
//!   TOML, and treats a value of the wrong type as missing.
//! - [`CargoManifest`] gives the package that cargo derives from the file, with inherited values,
//!   discovered targets and default features. It rejects invalid values, as cargo does.

use std::path::Path;

use toml::{Table, Value};

mod cargo;
mod dependencies;
mod edit;
mod inherit;
#[cfg(test)]
mod tests;

pub use cargo::{CargoManifest, MAX_NAME_BYTES, types};
pub use dependencies::{Dependency, DependencyKind};
pub use edit::table_at;

/// The file name of a manifest.
pub const FILE: &str = "Cargo.toml";

/// The name of the build script that cargo runs by default.
pub const BUILD_SCRIPT: &str = "build.rs";

/// The tables that only the root manifest of a workspace may have.
const ROOT_TABLES: [&str; 3] = ["workspace", "profile", "patch"];

/// The contents of a `Cargo.toml`, as they are written. The default is an empty file.
#[derive(Debug, Clone, Default)]
pub struct Manifest {
    /// The text that was parsed. Editing the manifest does not change this text.
    original_text: String,
    /// The contents, with all edits so far.
    table: Table,
}

/// A kind of target that a manifest can declare any number of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TargetList {
    /// The `[[bin]]` tables.
    Programs,
    /// The `[[test]]` tables.
    Tests,
    /// The `[[example]]` tables.
    Examples,
    /// The `[[bench]]` tables.
    Benchmarks,
}

impl TargetList {
    /// Returns the key of the list in a manifest.
    fn key(self) -> &'static str {
        match self {
            Self::Programs => "bin",
            Self::Tests => "test",
            Self::Examples => "example",
            Self::Benchmarks => "bench",
        }
    }
}

/// One table of a [`TargetList`]. A field is `None` if the table lacks that key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeclaredTarget<'m> {
    /// The name of the target.
    pub name: Option<&'m str>,
    /// The path of the target's root file, relative to the Cargo package.
    pub path: Option<&'m str>,
    /// Whether `cargo test` runs the target's tests.
    pub(crate) test: Option<bool>,
    /// Whether libtest provides the `main` function for the target's tests.
    pub harness: Option<bool>,
}

impl<'m> DeclaredTarget<'m> {
    fn read(table: &'m Value) -> Self {
        Self {
            name: table.get("name").and_then(Value::as_str),
            path: table.get("path").and_then(Value::as_str),
            test: table.get("test").and_then(Value::as_bool),
            harness: table.get("harness").and_then(Value::as_bool),
        }
    }
}

impl Manifest {
    /// Parses the text of a manifest.
    ///
    /// # Errors
    ///
    /// Fails if the text is not valid TOML.
    pub fn parse(text: &str) -> Result<Self, toml::de::Error> {
        Ok(Self {
            original_text: text.to_owned(),
            table: text.parse()?,
        })
    }

    /// Parses the bytes of a manifest, and treats a file that is not valid TOML as empty. This is
    /// for callers that leave the error to the catalog, to `verify` or to cargo.
    pub fn parse_or_empty(bytes: &[u8]) -> Self {
        let text = String::from_utf8_lossy(bytes);
        match Self::parse(&text) {
            Ok(manifest) => manifest,
            Err(_) => Self {
                original_text: text.into_owned(),
                table: Table::new(),
            },
        }
    }

    /// Reads the manifest in `folder` from the disk. Returns `None` if the file is missing,
    /// unreadable or not valid TOML.
    pub fn read(folder: &Path) -> Option<Self> {
        let text = fs_err::read_to_string(folder.join(FILE)).ok()?;
        Self::parse(&text).ok()
    }

    /// Returns whether the manifest has a `[package]`.
    pub fn has_package(&self) -> bool {
        self.table.contains_key("package")
    }

    /// Returns the name of the Cargo package.
    pub fn package_name(&self) -> Option<&str> {
        self.get(&["package", "name"])?.as_str()
    }

    /// Returns the `name` in `[lib]`.
    pub fn declared_library_name(&self) -> Option<&str> {
        self.get(&["lib", "name"])?.as_str()
    }

    /// Returns the root file that the library has, if there is a library.
    pub fn library_path(&self) -> &str {
        let declared = self.get(&["lib", "path"]).and_then(Value::as_str);
        declared.unwrap_or("src/lib.rs").trim_start_matches("./")
    }

    /// Returns the name by which code imports the library: the `name` in `[lib]`, or by default the
    /// name of the package. Each `-` becomes `_`.
    pub fn library_name(&self) -> Option<String> {
        let name = self.declared_library_name().or(self.package_name())?;
        Some(name.replace('-', "_"))
    }

    /// Returns the name of the program that `cargo run` starts, if `default-run` sets it.
    pub fn default_program(&self) -> Option<&str> {
        self.get(&["package", "default-run"])?.as_str()
    }

    /// Returns whether cargo looks in `tests/` for tests that the manifest does not declare.
    pub(crate) fn discovers_tests(&self) -> bool {
        let setting = self.get(&["package", "autotests"]);
        setting.and_then(Value::as_bool).unwrap_or(true)
    }

    /// Returns the targets that the manifest declares in `list`.
    pub fn targets(&self, list: TargetList) -> Vec<DeclaredTarget<'_>> {
        match self.table.get(list.key()) {
            Some(Value::Array(tables)) => tables.iter().map(DeclaredTarget::read).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns whether the manifest has a `[workspace]`.
    pub fn is_workspace(&self) -> bool {
        self.table.contains_key("workspace")
    }

    /// Returns whether the manifest has a table that a member of a workspace cannot have:
    /// `[workspace]`, `[profile]` or `[patch]`.
    pub fn has_root_tables(&self) -> bool {
        ROOT_TABLES.iter().any(|key| self.table.contains_key(*key))
    }

    /// Returns the value of a flag such as `overflow-checks` for `cargo test`, if the manifest sets
    /// the flag in the profile `test` or in the profile `dev`, from which `test` inherits.
    pub fn test_profile_flag(&self, flag: &str) -> Option<bool> {
        let in_test = self.get(&["profile", "test", flag]);
        let in_dev = self.get(&["profile", "dev", flag]);
        in_test.or(in_dev)?.as_bool()
    }

    /// Returns a copy of the table that `keys` lead to, such as `["workspace", "lints"]`, to be
    /// written into another manifest. Returns `None` if there is no such table.
    pub fn copy_table(&self, keys: &[&str]) -> Option<Table> {
        self.get(keys)?.as_table().cloned()
    }

    /// Returns the value that `keys` lead to from the top of the file.
    fn get(&self, keys: &[&str]) -> Option<&Value> {
        let (first, nested) = keys.split_first()?;

        let mut value = self.table.get(*first)?;
        for key in nested {
            value = value.get(key)?;
        }
        Some(value)
    }
}
