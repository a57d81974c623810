//! Resolves the default features of a manifest, and the dependencies that they enable.

use std::collections::BTreeSet;

use cargo_toml::Dependency;

use super::{MAX_NAME, Manifest};
use crate::cfg::Cfg;

/// Maximum number of features, and of dependencies, that are used. With [`MAX_NAME`], it keeps the
/// command line within the kernel's limit.
const MAX_ITEMS: usize = 100;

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

impl Manifest {
    /// Returns the `default` feature and everything that it enables, directly or indirectly: other
    /// features, optional dependencies (`dep:x`) and features of dependencies (`x/y`).
    fn enabled(&self) -> BTreeSet<&str> {
        let mut enabled = BTreeSet::new();
        let Some(parsed) = &self.parsed else {
            return enabled;
        };
        if !parsed.features.contains_key("default") {
            return enabled;
        }

        let mut pending = vec!["default"];
        while let Some(value) = pending.pop() {
            let is_new = enabled.insert(value);
            if !is_new {
                continue;
            }

            if let Some(implied) = parsed.features.get(value) {
                pending.extend(implied.iter().map(String::as_str));
            }

            // `x/y` also enables `x` itself, unless `[dependencies]` lists `x` as a required
            // dependency, which is no feature. For `x?/y`, this adds `x?`, which matches nothing.
            if let Some((dependency, _)) = value.split_once('/')
                && parsed
                    .dependencies
                    .get(dependency)
                    .is_none_or(Dependency::optional)
            {
                pending.push(dependency);
            }
        }
        enabled
    }

    /// Returns the features of the crate that are enabled by default.
    pub fn features(&self) -> Vec<&str> {
        self.enabled()
            .into_iter()
            .filter(|value| is_feature_name(value))
            .take(MAX_ITEMS)
            .collect()
    }

    /// Returns the dependencies that cargo would link to the library on the target `triple`, with
    /// these further `options` for `cfg`.
    pub fn dependencies(&self, triple: &str, options: &[String]) -> Vec<ActiveDependency<'_>> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };

        // `cfg` evaluates the conditions of tables such as `[target.'cfg(unix)'.dependencies]`.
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

        let enabled = self.enabled();
        let mut active = Vec::new();
        for (table_keys, table) in tables {
            for (key, entry) in table {
                // Skip a key that is not a valid crate name, and an optional dependency that no
                // default feature enables.
                if !is_crate_name(key) || !is_linked(key, entry, &enabled) {
                    continue;
                }

                active.push(ActiveDependency {
                    name: key.replace('-', "_"),
                    package: entry.package().unwrap_or(key).replace('-', "_"),
                    entry,
                    features: requested_features(key, entry, &enabled),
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

/// Returns whether the dependency `key` is mandatory, or one of the `enabled` values names it.
fn is_linked(key: &str, entry: &Dependency, enabled: &BTreeSet<&str>) -> bool {
    !entry.optional() || enabled.contains(key) || enabled.contains(format!("dep:{key}").as_str())
}

/// Returns the features of the dependency `key`: those in its `entry`, and those that `enabled` has
/// as `key/feature` or `key?/feature`.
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

fn is_feature_name(name: &str) -> bool {
    name.len() <= MAX_NAME
        && name
            .chars()
            .all(|c| c.is_alphanumeric() || "_-+.".contains(c))
}

pub(super) fn is_crate_name(name: &str) -> bool {
    name.len() <= MAX_NAME
        && name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "_-".contains(c))
}
