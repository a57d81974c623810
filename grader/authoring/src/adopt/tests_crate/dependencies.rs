//! Carries the dependencies of a crate of tests over to the reference.

use cargo_metadata::{Dependency, DependencyKind};
use semver::VersionReq;
use toml::{Table, Value};

use crate::adopt::crates::{Crate, Pair};
use crate::adopt::standalone_manifest::Manifest;
use crate::adopt::{Files, rename};

/// Returns the dependency of `tests` on the exercise. Its path may be that of a student's work.
pub(super) fn tested_dependency<'c>(tests: &'c Crate, pair: &Pair) -> Option<&'c Dependency> {
    let names = [
        pair.solution.package.name.as_str(),
        &pair.starter.package.name,
    ];
    let mut dependencies = tests.package.dependencies.iter();
    dependencies.find(|dependency| names.contains(&dependency.name.as_str()))
}

/// Returns the dependencies in the tests' `manifest`, apart from the exercise. One that the
/// exercise has in another version gets a new name, also in the tests' `files`.
pub(super) fn for_reference(
    tests: &Crate,
    manifest: &Manifest,
    pair: &Pair,
    files: &mut Files,
) -> Table {
    let tested = tested_dependency(tests, pair);
    let mut entries = Table::new();
    for dependency in &tests.package.dependencies {
        let key = dependency.rename.as_ref().unwrap_or(&dependency.name);
        let is_tested = tested.is_some_and(|tested| tested.name == dependency.name);
        let Some(entry) = find_entry(&manifest.table, key).filter(|_| !is_tested) else {
            continue;
        };

        let mut entry = match entry.clone() {
            Value::Table(table) => table,
            version => Table::from_iter([("version".to_owned(), version)]),
        };
        // Cargo allows no optional dev-dependency.
        entry.remove("optional");

        let mut name = key.clone();
        if conflicts(dependency, &pair.solution) || conflicts(dependency, &pair.starter) {
            let imported = key.replace('-', "_");
            name = format!("{imported}_for_tests");
            entry.insert("package".to_owned(), dependency.name.as_str().into());
            rename::rename_imports(files, &imported, &name);
        }
        entries.insert(name, entry.into());
    }
    entries
}

/// Returns the entry of a dependency or dev-dependency, on any platform.
fn find_entry<'m>(manifest: &'m Table, name: &str) -> Option<&'m Value> {
    let platforms = manifest.get("target").and_then(Value::as_table);
    let of_platforms = platforms
        .into_iter()
        .flat_map(Table::values)
        .filter_map(Value::as_table);

    std::iter::once(manifest)
        .chain(of_platforms)
        .flat_map(|table| [table.get("dev-dependencies"), table.get("dependencies")])
        .find_map(|entries| entries?.get(name))
}

/// Returns whether `exercise` has a dependency of the same name in an incompatible version.
fn conflicts(dependency: &Dependency, exercise: &Crate) -> bool {
    exercise.package.dependencies.iter().any(|own| {
        let has_same_name = own.name == dependency.name && own.rename == dependency.rename;
        let is_compatible = match (release_series(&own.req), release_series(&dependency.req)) {
            (Some(first), Some(second)) => first == second,
            _ => true,
        };
        own.kind == DependencyKind::Normal && has_same_name && !is_compatible
    })
}

/// Returns the numbers that compatible versions share: 1 for `1.4`, and 0 and 8 for `0.8.5`.
fn release_series(requirement: &VersionReq) -> Option<(u64, Option<u64>)> {
    let lowest = requirement.comparators.first()?;
    Some((lowest.major, lowest.minor.filter(|_| lowest.major == 0)))
}

/// Adds the `features` that the tests ask for to the default ones.
pub(super) fn enable_features(manifest: &mut Manifest, features: &[String]) {
    for feature in features {
        let declared = manifest.section("features");
        declared.entry(feature).or_insert(Value::Array(Vec::new()));
        if let Value::Array(default) = declared
            .entry("default")
            .or_insert(Value::Array(Vec::new()))
        {
            default.push(feature.as_str().into());
        }
    }
}
