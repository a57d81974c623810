//! Finds the third-party versions that kits depend on. Updating a crate that only the grader uses
//! must not rebuild every judge.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::de::DeserializeOwned;

use moulinette_course::Course;
use moulinette_course::config::crates;

#[derive(Default, Deserialize)]
struct Lockfile {
    package: Vec<Locked>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Locked {
    name: String,
    version: String,
    /// The registry or repository that the crate comes from. `None` for a member of the workspace.
    source: Option<String>,
    /// The crate's dependencies, each written as `NAME`, or as `NAME VERSION` if several versions
    /// are locked.
    dependencies: Vec<String>,
}

#[derive(Default, Deserialize)]
struct Allowed {
    crates: Vec<String>,
}

/// Returns a text that changes whenever the versions or features of the crates in a kit change. The
/// text tells when a kit must be rebuilt, and is not meant to be read.
///
/// The text covers the crates that the runner, the judge and the exercises use or allow, and the
/// workspace settings that these crates inherit.
pub(super) fn describe(course: &Course) -> String {
    let Lockfile { package: locked } = parse(course, "Cargo.lock");

    let roots = root_crates(course, &locked);
    let with_dependencies = reachable(&roots, &locked);

    // Collect the versions of the third-party crates, and the names of the direct dependencies.
    let mut direct: BTreeSet<&str> = roots.iter().map(String::as_str).collect();
    let mut third_party = BTreeSet::new();
    for package in with_dependencies {
        // Only the members of the workspace have no `source`.
        if package.source.is_some() {
            third_party.insert((&package.name, &package.version, &package.source));
        } else {
            for dependency in &package.dependencies {
                let (name, _version) = split(dependency);
                direct.insert(name);
            }
        }
    }

    let manifest = course.manifest_in("");
    let workspace_table = |key| manifest.copy_table(&["workspace", key]).unwrap_or_default();
    let package = workspace_table("package");
    let lints = workspace_table("lints");

    // No other entry of `[workspace.dependencies]` can affect a kit.
    let mut dependencies = workspace_table("dependencies");
    dependencies.retain(|name, _| direct.contains(name));

    let general = course.manifest_in(crates::GENERAL_FOLDER).into_table();

    format!("{package}{lints}{dependencies}{general}{third_party:?}")
}

/// Returns the names of the crates that a kit may build directly: the runner and the judge, each
/// exercise's checks and reference, and the crates that exercises allow. `locked` has the contents
/// of the course's Cargo.lock.
fn root_crates(course: &Course, locked: &[Locked]) -> Vec<String> {
    let mut roots = vec![
        "moulinette-runner".to_owned(),
        "moulinette-judge".to_owned(),
    ];
    for member in locked.iter().filter(|package| package.source.is_none()) {
        if let Some(reference) = member.name.strip_suffix("-checks") {
            roots.extend([member.name.clone(), reference.to_owned()]);
        }
    }

    for id in course.entries("exercises") {
        let allowed: Allowed = parse(course, &format!("exercises/{id}/exercise.toml"));
        roots.extend(allowed.crates);
    }

    // The catalog reports an invalid manifest.
    let general = crates::general(course).unwrap_or_default();
    roots.extend(general.into_iter().map(|general| general.package));
    roots
}

/// Returns the Cargo packages of the lockfile, `locked`, that `roots` names, together with their
/// transitive dependencies.
fn reachable<'a>(roots: &[String], locked: &'a [Locked]) -> Vec<&'a Locked> {
    let mut pending = roots.to_vec();
    let mut seen = BTreeSet::new();
    let mut reached = Vec::new();
    while let Some(dependency) = pending.pop() {
        let (name, version) = split(&dependency);
        for package in locked {
            let is_meant =
                package.name == name && version.is_none_or(|wanted| wanted == package.version);
            if is_meant && seen.insert((&package.name, &package.version, &package.source)) {
                pending.extend_from_slice(&package.dependencies);
                reached.push(package);
            }
        }
    }
    reached
}

/// Splits a lockfile's dependency, such as `syn 2.0.1` or `serde`, into its name and version.
fn split(dependency: &str) -> (&str, Option<&str>) {
    let mut words = dependency.split(' ');
    (words.next().unwrap_or_default(), words.next())
}

/// Parses a TOML file of the course. An invalid file gives the default value, because the catalog
/// or cargo reports the error.
fn parse<T: DeserializeOwned + Default>(course: &Course, path: &str) -> T {
    toml::from_str(&course.text(path).unwrap_or_default()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_crates_that_kits_use_are_described() {
        let versions = describe(&moulinette_course::testing::built_in_course());
        for used in [
            "\"proptest\"",
            "\"serde_derive\"",
            "\"openraft\"",
            "test-util",
            "\"hex\"",
            "small_rng",
        ] {
            assert!(versions.contains(used), "{used}: {versions}");
        }
        for unused in ["seccompiler", "indicatif", "-checks"] {
            assert!(!versions.contains(unused), "{unused}: {versions}");
        }
    }
}
