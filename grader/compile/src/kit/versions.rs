//! Finds the third-party versions that kits depend on. Updating a crate that only the grader uses
//! must not rebuild every judge.

use std::collections::BTreeSet;

use moulinette_course::Course;
use moulinette_course::config::{crates, top_level};
use moulinette_course::lockfile::{Locked, Lockfile};

/// Returns a text that changes whenever the versions or features of the crates in a kit change. The
/// text tells when a kit must be rebuilt, and is not meant to be read.
///
/// The text covers the crates that the runner, the judge and the exercises use or allow, and the
/// workspace settings that these crates inherit.
pub(super) fn describe(course: &Course) -> String {
    // The catalog or cargo reports an invalid file.
    let lockfile_text = course.text("Cargo.lock").unwrap_or_default();
    let lockfile: Lockfile = toml::from_str(&lockfile_text).unwrap_or_default();

    let mut roots = shared_crates(course);
    roots.extend(crates_of_exercises(course, &lockfile.package));
    let with_dependencies = lockfile.reachable(&roots);

    // Collect the versions of the third-party crates, and the names of the direct dependencies.
    let mut direct: BTreeSet<&str> = roots.iter().map(String::as_str).collect();
    let mut third_party = BTreeSet::new();
    for package in with_dependencies {
        // Only the members of the workspace have no `source`.
        if package.source.is_some() {
            third_party.insert((&package.name, &package.version, &package.source));
        } else {
            for dependency in &package.dependencies {
                direct.extend(lockfile.resolve(dependency).map(|it| it.name.as_str()));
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

/// Returns the names of the crates that any exercise may need: the runner, the judge and the
/// general crates.
fn shared_crates(course: &Course) -> Vec<String> {
    let mut roots = vec![
        "moulinette-runner".to_owned(),
        "moulinette-judge".to_owned(),
    ];

    // The catalog reports an invalid manifest.
    let general = crates::general(course).unwrap_or_default();
    roots.extend(general.into_iter().map(|general| general.package));
    roots
}

/// Returns the names of each exercise's checks and reference, and of the crates that exercises
/// allow. `locked` has the contents of the course's Cargo.lock.
fn crates_of_exercises(course: &Course, locked: &[Locked]) -> Vec<String> {
    let mut roots = Vec::new();
    for member in locked.iter().filter(|package| package.source.is_none()) {
        if let Some(reference) = member.name.strip_suffix("-checks") {
            roots.extend([member.name.clone(), reference.to_owned()]);
        }
    }

    for id in course.entries("exercises") {
        let file = course.bytes(&format!("exercises/{id}/exercise.toml"));
        let mut settings = top_level::parse(file.unwrap_or_default());
        if let Some(allowed) = settings.remove("crates") {
            roots.extend(allowed.try_into::<Vec<String>>().unwrap_or_default());
        }
    }
    roots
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
