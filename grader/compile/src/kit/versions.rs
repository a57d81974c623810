//! Finds the third-party versions that kits depend on. Updating a crate that only the grader uses
//! must not rebuild every judge.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Table;

use moulinette_course::Course;

#[derive(Default, Deserialize)]
struct Manifest {
    workspace: Workspace,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Workspace {
    package: Table,
    lints: Table,
    dependencies: Table,
}

#[derive(Default, Deserialize)]
struct Lockfile {
    package: Vec<Locked>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Locked {
    name: String,
    version: String,
    /// `None` for workspace members.
    source: Option<String>,
    /// Each is `NAME`, or `NAME VERSION` if several versions are locked.
    dependencies: Vec<String>,
}

#[derive(Default, Deserialize)]
struct Allowed {
    crates: Vec<String>,
}

/// Describes the versions and features of the crates that the runtimes and exercises use or allow.
pub(super) fn describe(course: &Course) -> String {
    let Manifest { mut workspace } = parse(course, "Cargo.toml");
    let Lockfile { package: locked } = parse(course, "Cargo.lock");
    let mut pending = vec![
        "moulinette-runner".to_owned(),
        "moulinette-judge".to_owned(),
    ];
    for member in locked.iter().filter(|package| package.source.is_none()) {
        if let Some(reference) = member.name.strip_suffix("-checks") {
            pending.extend([member.name.clone(), reference.to_owned()]);
        }
    }
    for id in course.entries("exercises") {
        pending.extend(parse::<Allowed>(course, &format!("exercises/{id}/exercise.toml")).crates);
    }
    // Entries of `[workspace.dependencies]` only affect direct dependencies.
    let mut direct: BTreeSet<String> = pending.iter().cloned().collect();
    let mut used = BTreeSet::new();
    while let Some(dependency) = pending.pop() {
        let (name, version) = split(&dependency);
        let matches = |package: &&Locked| {
            package.name == name && version.is_none_or(|it| it == package.version)
        };
        for package in locked.iter().filter(matches) {
            if used.insert((&package.name, &package.version, &package.source)) {
                pending.extend_from_slice(&package.dependencies);
                if package.source.is_none() {
                    direct.extend(package.dependencies.iter().map(|it| split(it).0.to_owned()));
                }
            }
        }
    }
    used.retain(|(_, _, source)| source.is_some());
    workspace
        .dependencies
        .retain(|name, _| direct.contains(name));
    format!(
        "{}{}{}{used:?}",
        workspace.package, workspace.lints, workspace.dependencies
    )
}

fn split(dependency: &str) -> (&str, Option<&str>) {
    let mut words = dependency.split(' ');
    (words.next().unwrap_or_default(), words.next())
}

/// Treats an invalid file as empty: the catalog or cargo reports the error.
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
        ] {
            assert!(versions.contains(used), "{used}: {versions}");
        }
        for unused in ["seccompiler", "indicatif", "-checks"] {
            assert!(!versions.contains(unused), "{unused}: {versions}");
        }
    }
}
