//! Copies the dependencies of a separate crate of tests into the manifest of the reference.

use cargo_metadata::{Dependency, DependencyKind};
use semver::VersionReq;
use toml::{Table, Value};

use crate::adopt::crates::{Crate, Pair};
use crate::adopt::{Files, rename};
use moulinette_course::manifest::{self, Manifest};

/// Returns the dependency by which the crate `tests` imports the exercise.
///
/// The dependency is recognised by its name, because its path may lead to a student's work.
pub(super) fn tested_dependency<'c>(tests: &'c Crate, pair: &Pair) -> Option<&'c Dependency> {
    let exercise_names = [
        pair.solution.package.name.as_str(),
        pair.starter.package.name.as_str(),
    ];
    let mut dependencies = tests.package.dependencies.iter();
    dependencies.find(|dependency| exercise_names.contains(&dependency.name.as_str()))
}

/// Returns the table `[dev-dependencies]` that the reference needs in order to run the tests of the
/// separate crate `tests`. The table has every dependency in that crate's `manifest`, except the
/// dependency on the exercise `pair` itself.
///
/// If the exercise uses an incompatible release of the same crate, the dependency is renamed to
/// `NAME_for_tests`, both in the table and in the `files` of the tests.
pub(super) fn for_reference(
    tests: &Crate,
    manifest: &Manifest,
    pair: &Pair,
    files: &mut Files,
) -> Table {
    let tested = tested_dependency(tests, pair);

    let mut entries = Table::new();
    for dependency in &tests.package.dependencies {
        let is_exercise = tested.is_some_and(|tested| tested.name == dependency.name);
        if is_exercise {
            continue;
        }

        let key = dependency.rename.as_ref().unwrap_or(&dependency.name);
        let Some(mut entry) = find_entry(manifest, key) else {
            continue;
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

/// Returns the settings of the dependency or dev-dependency `name`. An entry for all platforms is
/// preferred to an entry for one platform, and a dev-dependency to a normal dependency.
fn find_entry(manifest: &Manifest, name: &str) -> Option<Table> {
    let mut candidates = manifest.dependencies_of(manifest::DependencyKind::Dev);
    candidates.extend(manifest.dependencies_of(manifest::DependencyKind::Normal));
    candidates.retain(|dependency| dependency.name == name);

    let preferred = candidates
        .iter()
        .min_by_key(|dependency| dependency.platform())?;
    Some(preferred.to_table())
}

/// Returns whether the crate `exercise` has a normal dependency with the same name as `dependency`,
/// but in an incompatible version.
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

/// Returns the major version of a requirement, and the minor version if the major version is 0.
/// Compatible versions share both: `(1, None)` for `1.4`, and `(0, Some(8))` for `0.8.5`.
fn release_series(requirement: &VersionReq) -> Option<(u64, Option<u64>)> {
    let lowest = requirement.comparators.first()?;
    Some((lowest.major, lowest.minor.filter(|_| lowest.major == 0)))
}

/// Adds `features`, which a crate of tests enables, to the default features of `manifest`. A
/// feature that the manifest lacks is declared.
pub(super) fn enable_features(manifest: &mut Manifest, features: &[String]) {
    let empty_list = || Value::Array(Vec::new());

    for feature in features {
        let declared = manifest.section("features");
        declared.entry(feature).or_insert_with(empty_list);

        if let Value::Array(default) = declared.entry("default").or_insert_with(empty_list) {
            default.push(feature.as_str().into());
        }
    }
}
