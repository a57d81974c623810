//! Reads the submission's Cargo.toml and derives the compiler settings that cargo would use.
//!
//! A missing or invalid manifest is not fatal: the crate is then built with the course's defaults.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::ops::Range;
use std::path::Path;

use cargo_toml::{AbstractFilesystem, Dependency, Edition, Inheritable};
use toml::de::{DeTable, DeValue};
use wildmatch::WildMatch;

use super::cfg::Cfg;
use super::sources::{Sources, normalize, note};
use moulinette_model::locale::msg;
use moulinette_model::text::plain;
use moulinette_model::verdict::Finding;

/// File name of a manifest.
pub const FILE: &str = "Cargo.toml";

const DEFAULT_ENTRY: &str = "src/lib.rs";

/// Maximum length in bytes of a name or value passed to the compiler. With [`MAX_ITEMS`], it keeps
/// the command line within the kernel's limit.
const MAX_NAME: usize = 100;

/// Maximum number of features, and of dependencies, that are used.
const MAX_ITEMS: usize = 100;

/// Maximum length of an environment variable, in characters.
const MAX_VARIABLE: usize = 1000;

/// A submission's manifest, with workspace inheritance applied.
#[derive(Debug, Clone)]
pub struct Manifest {
    text: String,
    parsed: Option<Box<cargo_toml::Manifest>>,
    /// Why the manifest was ignored, if it is invalid.
    pub error: Option<Finding>,
}

/// A dependency of the library on this platform, with the default features enabled.
#[derive(Debug)]
pub struct ActiveDependency<'a> {
    /// The name that the code imports it by.
    pub name: String,
    /// The package name, with `_` in place of `-`.
    pub package: String,
    /// The manifest entry.
    pub entry: &'a Dependency,
    /// The features asked for, in the entry or through `[features]`.
    pub features: BTreeSet<&'a str>,
    /// The TOML keys that lead to the entry, for [`Manifest::line`].
    pub keys: Vec<&'a str>,
}

/// Returns whether a manifest inherits from a workspace in a parent folder.
pub(super) fn inherits(text: &str) -> bool {
    cargo_toml::Manifest::from_str(text)
        .is_ok_and(|parsed| parsed.workspace.is_none() && parsed.needs_workspace_inheritance())
}

/// Returns whether a manifest has a `[workspace]` table.
pub(super) fn is_workspace(text: &str) -> bool {
    cargo_toml::Manifest::from_str(text).is_ok_and(|parsed| parsed.workspace.is_some())
}

/// Returns whether the manifest of a workspace sets profiles for the crate in its folder `member`.
pub(super) fn sets_profile_of(workspace: &str, member: &Path) -> bool {
    let parsed = cargo_toml::Manifest::from_str(workspace).ok();
    let listed = parsed.and_then(|root| {
        root.workspace
            .filter(|_| root.profile != cargo_toml::Profiles::default())
    });
    let matches = |pattern: &String| {
        let parts = pattern.split('/').filter(|part| !matches!(*part, "" | "."));
        parts.clone().count() == member.iter().count()
            && parts
                .zip(member)
                .all(|(part, name)| WildMatch::new(part).matches(&name.to_string_lossy()))
    };
    listed.is_some_and(|it| {
        it.members.iter().any(matches) && !it.exclude.iter().any(|path| member.starts_with(path))
    })
}

/// Keeps `cargo_toml` from reading the disk.
struct NoFiles;

impl AbstractFilesystem for NoFiles {
    fn file_names_in(&self, _: &str) -> io::Result<HashSet<Box<str>>> {
        Ok(HashSet::new())
    }
}

impl Manifest {
    /// Parses the manifest of `sources`.
    pub fn read(sources: &Sources) -> Self {
        let text = sources.manifest.clone().unwrap_or_default();
        let (parsed, error) = match toml::from_str::<cargo_toml::Manifest>(&text) {
            Ok(mut parsed) => {
                let root = sources
                    .workspace
                    .as_deref()
                    .and_then(|text| cargo_toml::Manifest::from_str(text).ok());
                // An exercise may be uploaded without its workspace. Inherited values then get
                // defaults.
                let _ = parsed.complete_from_abstract_filesystem(
                    NoFiles,
                    root.as_ref().map(|root| (root, Path::new(".."))),
                );
                if let Some(root) = root {
                    parsed.profile = root.profile;
                }
                (Some(Box::new(parsed)), None)
            }
            Err(error) => {
                let message = msg!(
                    "files-invalid-manifest",
                    reason = plain(error.message(), 200)
                );
                let line = line_of(&text, error.span());
                (
                    None,
                    Some(Finding {
                        line,
                        ..note("manifest-invalid", FILE, message)
                    }),
                )
            }
        };
        Self {
            text,
            parsed,
            error,
        }
    }

    fn package(&self) -> Option<&cargo_toml::Package> {
        self.parsed.as_ref()?.package.as_ref()
    }

    /// Returns whether there is a valid manifest.
    pub fn has_package(&self) -> bool {
        self.package().is_some()
    }

    fn library(&self) -> Option<&cargo_toml::Product> {
        self.parsed.as_ref()?.lib.as_ref()
    }

    fn library_path(&self) -> Option<String> {
        normalize(self.library()?.path.as_ref()?)
            .filter(|path| path.len() <= MAX_NAME && !path.contains(char::is_control))
    }

    /// Returns the possible crate roots in order of preference. `expected` is the exercise's entry
    /// file.
    pub(super) fn entry_candidates(&self, expected: &str) -> Vec<String> {
        // Uploads of loose files have no `src` folder.
        let loose = expected.trim_start_matches("src/");
        let defaults = [expected, DEFAULT_ENTRY, loose, "lib.rs"].map(str::to_owned);
        self.library_path().into_iter().chain(defaults).collect()
    }

    /// Returns the crate root, if `sources` has one. `expected` is the exercise's entry file.
    pub fn entry(&self, sources: &Sources, expected: &str) -> Option<String> {
        // A `src/lib.rs` that re-exports the expected file is the root, as it is for cargo.
        let import = format!("{}::", Path::new(expected).file_stem()?.display());
        if self.library_path().is_none()
            && sources
                .files
                .get(DEFAULT_ENTRY)
                .is_some_and(|text| text.contains(&import))
        {
            return Some(DEFAULT_ENTRY.to_owned());
        }
        self.entry_candidates(expected)
            .into_iter()
            .find(|path| sources.files.contains_key(path))
    }

    /// Returns the edition: 2015 if `[package]` names none, as in cargo, and 2024 if it is unknown.
    pub fn edition(&self) -> Edition {
        let of_package = || self.package()?.edition.get().ok().copied();
        self.library()
            .and_then(|library| library.edition)
            .or_else(of_package)
            .unwrap_or(Edition::E2024)
    }

    /// Returns whether the edition is inherited from a workspace that was not found.
    pub fn lacks_workspace(&self) -> bool {
        self.package()
            .is_some_and(|package| package.edition.get().is_err())
    }

    /// Returns whether the library is a procedural macro.
    pub fn is_proc_macro(&self) -> bool {
        self.library().is_some_and(|library| library.proc_macro)
    }

    /// Returns whether `[package]` names a build script.
    pub fn has_build_script(&self) -> bool {
        self.package()
            .and_then(|package| package.build.as_ref())
            .is_some_and(|build| build.is_some())
    }

    /// Returns a setting of the profile that `cargo test` uses, if the manifest changes it.
    pub fn test_setting(&self, get: impl Fn(&cargo_toml::Profile) -> Option<bool>) -> Option<bool> {
        let profiles = &self.parsed.as_ref()?.profile;
        let general = || profiles.test.iter().chain(&profiles.dev);
        let own = |profile: &cargo_toml::Profile| {
            get(&profile
                .package
                .get(&self.package()?.name)?
                .clone()
                .try_into()
                .ok()?)
        };
        general().find_map(own).or_else(|| general().find_map(&get))
    }

    /// Returns every value reachable from the `default` feature, `dep:x` and `x/y` included.
    fn enabled(&self) -> BTreeSet<&str> {
        let mut enabled = BTreeSet::new();
        let Some(parsed) = &self.parsed else {
            return enabled;
        };
        let mut pending =
            Vec::from_iter(parsed.features.contains_key("default").then_some("default"));
        while let Some(value) = pending.pop() {
            if enabled.insert(value) {
                pending.extend(
                    parsed
                        .features
                        .get(value)
                        .into_iter()
                        .flatten()
                        .map(String::as_str),
                );
                // `x/y` also enables the optional dependency `x`; `x?/y` does not.
                let is_optional = |name: &&str| {
                    parsed
                        .dependencies
                        .get(*name)
                        .is_none_or(Dependency::optional)
                };
                pending.extend(
                    value
                        .split_once('/')
                        .map(|(name, _)| name)
                        .filter(is_optional),
                );
            }
        }
        enabled
    }

    /// Returns the features of the crate that are enabled by default.
    pub fn features(&self) -> Vec<&str> {
        let is_name = |name: &&str| {
            name.len() <= MAX_NAME
                && name
                    .chars()
                    .all(|c| c.is_alphanumeric() || "_-+.".contains(c))
        };
        self.enabled()
            .into_iter()
            .filter(is_name)
            .take(MAX_ITEMS)
            .collect()
    }

    /// Returns the dependencies that cargo would link to the library on the target `triple`.
    pub fn dependencies(&self, triple: &str) -> Vec<ActiveDependency<'_>> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };
        let (enabled, cfg) = (self.enabled(), Cfg::new(triple, &[], true));
        let mut tables = vec![(vec!["dependencies"], &parsed.dependencies)];
        for (key, target) in parsed.target.iter().take(MAX_ITEMS) {
            if key == triple || cfg.matches_target(key) {
                tables.push((vec!["target", key, "dependencies"], &target.dependencies));
            }
        }
        let entries = tables.iter().flat_map(|(keys, table)| {
            table
                .iter()
                .map(move |(key, entry)| (keys, key.as_str(), entry))
        });
        let is_enabled =
            |key: &str| enabled.contains(key) || enabled.contains(&*format!("dep:{key}"));
        entries
            .filter(|(_, key, entry)| is_crate_name(key) && (!entry.optional() || is_enabled(key)))
            .take(MAX_ITEMS)
            .map(|(keys, key, entry)| {
                let forwarded = enabled.iter().filter_map(|value| {
                    value
                        .strip_prefix(key)?
                        .trim_start_matches('?')
                        .strip_prefix('/')
                });
                ActiveDependency {
                    name: key.replace('-', "_"),
                    package: entry.package().unwrap_or(key).replace('-', "_"),
                    entry,
                    features: entry
                        .req_features()
                        .iter()
                        .map(String::as_str)
                        .chain(forwarded)
                        .collect(),
                    keys: [keys.as_slice(), &[key]].concat(),
                }
            })
            .collect()
    }

    /// Returns the variables that cargo derives from the manifest, for `env!`.
    pub fn environment(&self, default_name: &str) -> Vec<(&'static str, String)> {
        let default_version = semver::Version::new(0, 0, 0);
        let default = cargo_toml::Package::new(default_name, default_version.clone());
        let package = self.package().unwrap_or(&default);
        let version = package.version.get().unwrap_or(&default_version);
        let text = |field: &Option<Inheritable<String>>| {
            field
                .as_ref()
                .and_then(|field| field.get().ok().cloned())
                .unwrap_or_default()
        };
        let path = |path: Option<&Path>| {
            path.map(|path| path.display().to_string())
                .unwrap_or_default()
        };
        let library = self.library().and_then(|library| library.name.as_ref());
        let license_file = package
            .license_file
            .as_ref()
            .and_then(|file| file.get().ok());
        let variables = [
            (
                "CARGO_CRATE_NAME",
                library.unwrap_or(&package.name).replace('-', "_"),
            ),
            ("CARGO_PKG_NAME", package.name.clone()),
            ("CARGO_PKG_VERSION", version.to_string()),
            ("CARGO_PKG_VERSION_MAJOR", version.major.to_string()),
            ("CARGO_PKG_VERSION_MINOR", version.minor.to_string()),
            ("CARGO_PKG_VERSION_PATCH", version.patch.to_string()),
            ("CARGO_PKG_VERSION_PRE", version.pre.to_string()),
            (
                "CARGO_PKG_AUTHORS",
                package
                    .authors
                    .get()
                    .map(|authors| authors.join(":"))
                    .unwrap_or_default(),
            ),
            ("CARGO_PKG_DESCRIPTION", text(&package.description)),
            ("CARGO_PKG_HOMEPAGE", text(&package.homepage)),
            ("CARGO_PKG_REPOSITORY", text(&package.repository)),
            ("CARGO_PKG_LICENSE", text(&package.license)),
            (
                "CARGO_PKG_LICENSE_FILE",
                path(license_file.map(AsRef::as_ref)),
            ),
            ("CARGO_PKG_RUST_VERSION", text(&package.rust_version)),
            (
                "CARGO_PKG_README",
                path(package.readme.get().ok().and_then(|file| file.as_path())),
            ),
            ("CARGO_PRIMARY_PACKAGE", "1".to_owned()),
            ("CARGO", "cargo".to_owned()),
        ];
        variables
            .map(|(name, value)| (name, plain(&value, MAX_VARIABLE)))
            .into()
    }

    /// Returns the 1-based line of a nested key, or 0 if the manifest does not have it.
    pub fn line(&self, keys: &[&str]) -> u32 {
        let root = DeTable::parse(&self.text)
            .ok()
            .map(|root| DeValue::Table(root.into_inner()));
        let found = root.as_ref().and_then(|root| {
            keys.iter().try_fold((root, 0..0), |(table, _), key| {
                table.get(*key).map(|value| (value.get_ref(), value.span()))
            })
        });
        line_of(&self.text, found.map(|(_, span)| span))
    }
}

fn is_crate_name(name: &str) -> bool {
    name.len() <= MAX_NAME
        && name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
}

fn line_of(text: &str, span: Option<Range<usize>>) -> u32 {
    span.map_or(0, |span| {
        let newlines = text
            .bytes()
            .take(span.start)
            .filter(|byte| *byte == b'\n')
            .count();
        u32::try_from(newlines + 1).unwrap_or(u32::MAX)
    })
}

#[cfg(test)]
mod tests;
