//! Derives the same facts from a manifest as cargo does: inherited values, targets and default
//! features.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::mem;
use std::ops::Deref;
use std::path::Path;

use cargo_toml::{AbstractFilesystem, Dependency, Error, Product};

use crate::file_path::join;

/// The types in the fields of a [`CargoManifest`].
pub mod types {
    pub use cargo_toml::{
        Dependency, Edition, Error, Inheritable, LintLevel, Package, Product, Profile, Profiles,
    };
}

/// The maximum length of a name or a path that is passed from a manifest to the compiler, in bytes.
pub const MAX_NAME_BYTES: usize = 100;

/// A manifest whose values all have the types that cargo requires. Its fields are those of
/// [`cargo_toml::Manifest`].
#[derive(Debug, Clone)]
pub struct CargoManifest {
    fields: Box<cargo_toml::Manifest>,
}

impl Deref for CargoManifest {
    type Target = cargo_toml::Manifest;

    fn deref(&self) -> &Self::Target {
        &self.fields
    }
}

/// The spellings with `_` that cargo accepts before edition 2024, and that `cargo_toml` 1.0.1
/// ignores, each with the type of its value.
const OLD_KEYS: [(&str, &str); 3] = [
    ("build_dependencies", "table"),
    ("default_features", "boolean"),
    ("dev_dependencies", "table"),
];

/// Parses a manifest that cargo reads differently from `cargo_toml`, because it has [`OLD_KEYS`],
/// or spaces around the package's version.
fn parse_leniently(text: &str) -> Option<Box<cargo_toml::Manifest>> {
    let mut table: toml::Table = text.parse().ok()?;
    rename_old_keys(&mut table);

    if let Some(package) = table.get_mut("package")
        && let Some(toml::Value::String(version)) = package.get_mut("version")
    {
        *version = version.trim().to_owned();
    }

    // `try_into` would compile a second deserializer of manifests.
    toml::from_str(&table.to_string()).ok()
}

/// Respells the [`OLD_KEYS`] at any depth, which the parser limits. As in cargo, the spelling with
/// `-` wins if a table has both.
fn rename_old_keys(table: &mut toml::Table) {
    for (key, kind) in OLD_KEYS {
        let has_key = table.get(key).is_some_and(|it| it.type_str() == kind);
        if has_key && let Some(value) = table.remove(key) {
            table.entry(key.replace('_', "-")).or_insert(value);
        }
    }

    for (_, value) in table.iter_mut() {
        if let Some(inner) = value.as_table_mut() {
            rename_old_keys(inner);
        }
    }
}

impl CargoManifest {
    /// Parses the text of a manifest. Nothing is inherited or discovered yet.
    ///
    /// # Errors
    ///
    /// Fails if the text is not valid TOML, or if a key that cargo knows has an invalid value.
    pub fn parse(text: &str) -> Result<Self, toml::de::Error> {
        let has_old_keys = OLD_KEYS.iter().any(|(key, _)| text.contains(key));
        let fields = match toml::from_str(text) {
            Ok(fields) if !has_old_keys => fields,
            // Only an error in the text as it is written has the right place.
            as_written => parse_leniently(text).map_or(as_written, Ok)?,
        };
        Ok(Self { fields })
    }

    /// Fills in the values that the package inherits from the manifest of its `workspace`, and
    /// replaces the package's profiles with the workspace's.
    ///
    /// A package may be uploaded without its workspace, so a value that cannot be inherited is no
    /// error. The value stays unresolved.
    pub fn inherit(&mut self, workspace: Option<&Self>) {
        self.inherit_from(workspace, Path::new(".."));
    }

    /// Like [`Self::inherit`], for a workspace in `folder`. Inherited paths start with `folder`.
    pub fn inherit_from(&mut self, workspace: Option<&Self>, folder: &Path) {
        let root = workspace.map(|root| (&*root.fields, folder));
        let _ = self
            .fields
            .complete_from_abstract_filesystem(InMemory(&[]), root);

        if let Some(root) = workspace {
            self.fields.profile = root.profile.clone();
        }
    }

    /// Fills in the values that the Cargo package inherits from the manifest of its `workspace`,
    /// which is two folders above the package. Also adds the targets that cargo would discover
    /// among `files`, the paths of the package's files.
    ///
    /// # Errors
    ///
    /// Fails if the package inherits a value that the workspace lacks.
    pub(crate) fn complete(
        &mut self,
        workspace: Option<&Self>,
        files: &[&str],
    ) -> Result<(), Error> {
        let root = workspace
            .filter(|_| self.needs_workspace_inheritance())
            .map(|root| (&*root.fields, Path::new("../..")));
        let fields = &mut *self.fields;

        // `cargo_toml` combines declared and discovered targets differently from cargo. So let it
        // discover all programs and tests as if none were declared, and combine the lists here.
        let declared_programs = mem::take(&mut fields.bin);
        let declared_tests = mem::take(&mut fields.test);
        let mut discovers_programs = true;
        let mut discovers_tests = true;
        if let Some(package) = &mut fields.package {
            discovers_programs = mem::replace(&mut package.autobins, true);
            discovers_tests = mem::replace(&mut package.autotests, true);
        }

        // This call resolves inheritance and discovers targets. It searches `files` in place of the
        // disk.
        fields.complete_from_abstract_filesystem(InMemory(files), root)?;

        fields.bin = combine_targets(declared_programs, &fields.bin, discovers_programs);
        fields.test = combine_targets(declared_tests, &fields.test, discovers_tests);
        if let Some(package) = &mut fields.package {
            package.autobins = discovers_programs;
            package.autotests = discovers_tests;
        }
        Ok(())
    }

    /// Returns the features of the package that are enabled by default, in alphabetical order. They
    /// include `default` itself, and the features that are named after optional dependencies.
    pub fn default_features(&self) -> Vec<&str> {
        let mut features = Vec::from_iter(self.enabled_by_default());
        features.retain(|value| is_feature_name(value));
        features
    }

    /// Returns the list of the feature `default`, for editing.
    pub fn defaults_mut(&mut self) -> &mut Vec<String> {
        self.fields
            .features
            .entry("default".to_owned())
            .or_default()
    }

    /// Returns the library's dependencies for all platforms, with their keys, for editing.
    pub fn dependencies_mut(&mut self) -> impl Iterator<Item = (&String, &mut Dependency)> {
        let fields = &mut *self.fields;
        let of_platforms = fields
            .target
            .values_mut()
            .flat_map(|it| &mut it.dependencies);
        fields.dependencies.iter_mut().chain(of_platforms)
    }

    /// Returns the Cargo feature `default` and everything that it enables, directly or indirectly:
    /// other features, optional dependencies (`dep:x`) and features of dependencies (`x/y`).
    pub fn enabled_by_default(&self) -> BTreeSet<&str> {
        let mut enabled = BTreeSet::new();
        if !self.features.contains_key("default") {
            return enabled;
        }

        let mut pending = vec!["default"];
        while let Some(value) = pending.pop() {
            let is_new = enabled.insert(value);
            if !is_new {
                continue;
            }

            if let Some(implied) = self.features.get(value) {
                pending.extend(implied.iter().map(String::as_str));
            }

            // `x/y` also enables `x` itself, unless `[dependencies]` lists `x` as a required
            // dependency, which is no feature. For `x?/y`, this adds `x?`, which matches nothing.
            if let Some((dependency, _feature)) = value.split_once('/') {
                let entry = self.dependencies.get(dependency);
                if entry.is_none_or(Dependency::optional) {
                    pending.push(dependency);
                }
            }
        }
        enabled
    }
}

/// Returns the targets of one kind, such as programs, that cargo builds. `declared` are the targets
/// in the manifest, and `discovered` are those found from the layout of the files.
///
/// If `is_automatic` is true (cargo's `autobins` or `autotests`), a discovered target is built too,
/// unless it shares its name or its file with a declared target.
///
/// A declared target without a path gets the file of the discovered target with the same name. It
/// is left out if there is no such file.
fn combine_targets(
    declared: Vec<Product>,
    discovered: &[Product],
    is_automatic: bool,
) -> Vec<Product> {
    let mut targets = Vec::new();
    for mut target in declared {
        let namesake = discovered.iter().find(|other| other.name == target.name);
        target.path = match (&target.path, namesake) {
            // Joining with the empty folder normalises the path: `./src/a.rs` becomes `src/a.rs`.
            (Some(path), _) => Some(join("", path)),
            (None, Some(namesake)) => namesake.path.clone(),
            (None, None) => continue,
        };
        targets.push(target);
    }

    if is_automatic {
        let mut undeclared = discovered.to_vec();
        undeclared.retain(|found| {
            let is_same = |target: &Product| target.name == found.name || target.path == found.path;
            !targets.iter().any(is_same)
        });
        targets.extend(undeclared);
    }
    targets
}

/// Returns whether `name` can be the name of a feature, and is safe to pass to the compiler.
fn is_feature_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_alphanumeric() || "_-+.".contains(c);
    name.len() <= MAX_NAME_BYTES && name.chars().all(is_allowed)
}

/// The paths of a Cargo package's files. The crate `cargo_toml` searches this list in place of the
/// disk.
struct InMemory<'a>(&'a [&'a str]);

impl AbstractFilesystem for InMemory<'_> {
    fn file_names_in(&self, folder: &str) -> io::Result<HashSet<Box<str>>> {
        let Self(paths) = self;
        let prefix = match folder {
            "" | "." => String::new(),
            _ => format!("{folder}/"),
        };

        let mut names = HashSet::new();
        for path in *paths {
            let Some(below) = path.strip_prefix(&prefix) else {
                continue;
            };
            let name = below.split('/').next().unwrap_or(below);

            // Cargo takes no hidden file for a target.
            if !name.starts_with('.') {
                names.insert(name.into());
            }
        }
        Ok(names)
    }
}
