//! Lists the features and the dependencies that a submission's library is compiled with.

use std::collections::BTreeSet;

use super::StudentManifest;
use crate::cfg::{Cfg, host_triple};
use moulinette_course::manifest::MAX_NAME_BYTES;
use moulinette_course::manifest::types::Dependency;

/// The maximum number of features, and of dependencies, that are used. Together with
/// [`MAX_NAME_BYTES`], this keeps the compiler's command line within the kernel's limit.
const MAX_ITEMS: usize = 100;

/// A dependency that cargo would link to a submission's library, on this platform and with the
/// default features enabled.
#[derive(Debug)]
pub struct ActiveDependency<'a> {
    /// The name by which the submission's code imports the dependency.
    pub name: String,
    /// The name of the dependency's Cargo package, with `_` in place of `-`.
    pub package: String,
    /// The version and the other settings that the manifest gives.
    pub entry: &'a Dependency,
    /// The dependency's features that the manifest enables, in the dependency's own settings or in
    /// `[features]`.
    pub features: BTreeSet<&'a str>,
    /// The TOML keys that lead to the dependency in the manifest, for [`StudentManifest::line`].
    pub keys: Vec<&'a str>,
    /// Whether the dependency is a path crate of the student that was loaded with the exercise.
    pub is_students_crate: bool,
}

impl ActiveDependency<'_> {
    /// Returns whether the manifest names a path, a repository or another registry than crates.io.
    pub fn has_own_source(&self) -> bool {
        self.entry.detail().is_some() && !self.entry.is_crates_io()
    }

    /// Returns whether the manifest names a path.
    pub fn has_path(&self) -> bool {
        path_of(self.entry).is_some()
    }

    /// Returns whether the manifest asks for the dependency's default features.
    pub fn has_default_features(&self) -> bool {
        self.entry.detail().is_none_or(|it| it.default_features)
    }
}

fn path_of(entry: &Dependency) -> Option<&str> {
    entry.detail()?.path.as_deref()
}

impl StudentManifest {
    /// Applies this crate's dependency on `used`, another crate of the student, as cargo does: `used`
    /// gets the features that this crate asks for, and is imported by the name of its library.
    pub(crate) fn link(&mut self, used: &mut Self, options: &[String]) {
        let (Some(package), Some(library)) = (used.package_name().cloned(), used.library_name())
        else {
            return;
        };

        for dependency in self.dependencies(&host_triple(), options) {
            if dependency.package == package.replace('-', "_")
                && let Some(parsed) = &mut used.parsed
            {
                let enabled = parsed.defaults_mut();
                if dependency.has_default_features() {
                    enabled.append(&mut used.disabled_defaults);
                }

                let named = dependency.features.iter().take(MAX_ITEMS);
                enabled.extend(named.map(|it| (*it).to_owned()));
                enabled.sort();
                enabled.dedup();
            }
        }
        self.library_names.insert(package, library);
    }

    /// Disables the default features, until [`Self::link`] finds a user that asks for them.
    pub(crate) fn disable_defaults(&mut self) {
        if let Some(parsed) = &mut self.parsed {
            self.disabled_defaults = std::mem::take(parsed.defaults_mut());
        }
    }

    /// Returns the package and the path of each dependency with a path, even if the dependency is
    /// optional or for another platform.
    pub(crate) fn into_paths(self) -> Vec<(String, String)> {
        let Some(mut parsed) = self.parsed else {
            return Vec::new();
        };

        parsed
            .dependencies_mut()
            .filter_map(|(key, entry)| {
                let package = entry.package().unwrap_or(key);
                Some((package.to_owned(), path_of(entry)?.to_owned()))
            })
            .take(MAX_ITEMS)
            .collect()
    }

    /// Returns the features of the crate that are enabled by default.
    pub fn features(&self) -> Vec<&str> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };

        let mut features = parsed.default_features();
        features.truncate(MAX_ITEMS);
        features
    }

    /// Returns the crates in `[dev-dependencies]`, and in the like tables for this platform.
    pub fn dev_dependencies(&self) -> Vec<ActiveDependency<'_>> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };

        let triple = host_triple();
        let mut tables = vec![(vec!["dev-dependencies"], &parsed.dev_dependencies)];
        for (platform, target) in parsed.target.iter().take(MAX_ITEMS) {
            if *platform == triple || Cfg::host().matches_target(platform) {
                let table_keys = vec!["target", platform, "dev-dependencies"];
                tables.push((table_keys, &target.dev_dependencies));
            }
        }

        let mut active = Vec::new();
        for (table_keys, table) in tables {
            let valid = table.iter().filter(|(key, _)| is_crate_name(key));
            for (key, entry) in valid.take(MAX_ITEMS - active.len()) {
                active.push(ActiveDependency {
                    name: key.replace('-', "_"),
                    package: entry.package().unwrap_or(key).replace('-', "_"),
                    entry,
                    features: requested_features(key, entry, &BTreeSet::new()),
                    keys: [table_keys.as_slice(), &[key]].concat(),
                    is_students_crate: false,
                });
            }
        }
        active
    }

    /// Returns the dependencies that cargo would link to the library when it builds for the target
    /// `triple`. `options` are further `--cfg` options of the build, which can select a
    /// `[target.*]` table.
    pub fn dependencies(&self, triple: &str, options: &[String]) -> Vec<ActiveDependency<'_>> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };

        // Tables such as `[target.'cfg(unix)'.dependencies]` have conditions.
        let debug_assertions = true;
        let cfg = Cfg::new(triple, &[], debug_assertions).with_options(options);

        // Each table that applies to this platform, with the TOML keys that lead to it.
        let mut tables = vec![(vec!["dependencies"], &parsed.dependencies)];
        for (platform, target) in parsed.target.iter().take(MAX_ITEMS) {
            if platform == triple || cfg.matches_target(platform) {
                tables.push((
                    vec!["target", platform, "dependencies"],
                    &target.dependencies,
                ));
            }
        }

        let enabled_by_default = parsed.enabled_by_default();
        let mut active = Vec::new();
        for (table_keys, table) in tables {
            for (key, entry) in table {
                // Skip a key that is not a valid crate name, and an optional dependency that no
                // default feature enables.
                if !is_crate_name(key) || !is_linked(key, entry, &enabled_by_default) {
                    continue;
                }

                let library_name = self
                    .library_names
                    .get(key)
                    .filter(|_| entry.package().is_none());
                let is_loaded = self
                    .library_names
                    .contains_key(entry.package().unwrap_or(key));
                active.push(ActiveDependency {
                    is_students_crate: is_loaded && path_of(entry).is_some(),
                    name: library_name.unwrap_or(key).replace('-', "_"),
                    package: entry.package().unwrap_or(key).replace('-', "_"),
                    entry,
                    features: requested_features(key, entry, &enabled_by_default),
                    keys: [table_keys.as_slice(), &[key]].concat(),
                });
                // The manifest is untrusted, so the length of the list is limited.
                if active.len() == MAX_ITEMS {
                    return active;
                }
            }
        }
        active
    }
}

/// Returns whether cargo links the dependency `key`, whose settings are `entry`. An optional
/// dependency is linked only if it is in `enabled`, the set of everything that the default features
/// turn on.
fn is_linked(key: &str, entry: &Dependency, enabled: &BTreeSet<&str>) -> bool {
    !entry.optional() || enabled.contains(key) || enabled.contains(format!("dep:{key}").as_str())
}

/// Returns the features that a manifest enables for the dependency `key`: the features in the
/// dependency's settings, `entry`, and each feature that `enabled` has as `key/feature` or
/// `key?/feature`.
fn requested_features<'a>(
    key: &str,
    entry: &'a Dependency,
    enabled: &BTreeSet<&'a str>,
) -> BTreeSet<&'a str> {
    let mut features: BTreeSet<&str> = entry.req_features().iter().map(String::as_str).collect();
    for value in enabled {
        if let Some(rest) = value.strip_prefix(key)
            && let Some(feature) = rest.trim_start_matches('?').strip_prefix('/')
        {
            features.insert(feature);
        }
    }
    features
}

/// Returns whether `name` can be the name of a crate, and is safe to pass to the compiler.
pub(crate) fn is_crate_name(name: &str) -> bool {
    name.len() <= MAX_NAME_BYTES
        && name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
}
