//! Checks that a starter asks for exactly the crates that the kit is built with, and that its
//! signatures fit the tests.

use std::collections::BTreeSet;

use semver::Version;

use super::samples;
use super::warnings::Warning;
use moulinette_compile::{reference, signatures};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::lockfile::Lockfile;
use moulinette_course::manifest::CargoManifest;
use moulinette_course::manifest::types::Dependency;
use moulinette_model::exercise::Exercise;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;
use moulinette_submission::sources::{Sources, words};

/// Returns the manifest and the Rust sources of an exercise's starter.
pub(super) fn sources(course: &Course, package: &Package) -> Sources {
    let folder = format!("templates/{}/", package.exercise.id);
    samples::to_sources(course.texts(&folder), &package.suite.test_work)
}

/// Returns a warning for each function or field that the tests use, and whose signature in the
/// starter is not that of the reference. `results` are those of the starter. If all checks compile
/// with the starter, such a difference does no harm.
pub(super) fn warn_of_signatures(
    course: &Course,
    package: &Package,
    results: &[CheckRecord],
) -> Vec<Warning> {
    if !results.iter().any(|it| it.verdict == Verdict::NotCompiled) {
        return Vec::new();
    }

    let with_secrets = true;
    let test_code = package.suite.test_code(with_secrets);
    let used = BTreeSet::from_iter(words(&test_code));

    let starter = sources(course, package).files;
    let solution = reference::sources(course, package).files;

    let mut warnings = Vec::new();
    for difference in signatures::compare(&starter, &solution) {
        let own_name = words(&difference.name).last();
        if !own_name.is_some_and(|name| used.contains(name)) {
            continue;
        }

        let message = "tests do not compile with the starter, which has another signature than the \
            reference; correct the starter, or accept this if the change is the task";
        let detail = format!(
            "templates/{id} has `{}`, and reference/{id} has `{}`",
            difference.of_starter,
            difference.of_solution,
            id = package.exercise.id
        );
        let warning = Warning::new("signature", &difference.name, message);
        warnings.push(warning.with_detail(detail).blocking());
    }
    warnings
}

/// Returns a message for each difference between the `starter` manifest and the prebuilt crates.
pub(super) fn check(course: &Course, exercise: &Exercise, starter: &str) -> Vec<String> {
    match compare(course, &exercise.crates, starter) {
        Ok(messages) => messages,
        Err(error) => vec![format!("cannot be checked: {error}")],
    }
}

/// Returns a message for each fault in the dependencies of the starter's manifest, `starter_text`.
///
/// The starter must depend on exactly the `allowed` crates. Each dependency must have the version
/// and the features that the course's own Cargo.toml gives under `[workspace.dependencies]`,
/// because submissions are graded with crates that were prebuilt from that table.
fn compare(
    course: &Course,
    allowed: &[String],
    starter_text: &str,
) -> Result<Vec<String>, toml::de::Error> {
    let starter = CargoManifest::parse(starter_text)?;
    let root = CargoManifest::parse(&course.text("Cargo.toml").unwrap_or_default())?;
    let lockfile: Lockfile = toml::from_str(&course.text("Cargo.lock").unwrap_or_default())?;

    let mut messages = Vec::new();
    if BTreeSet::from_iter(starter.dependencies.keys()) != BTreeSet::from_iter(allowed) {
        messages.push(format!(
            "`[dependencies]` must list exactly the `crates` of exercise.toml: {allowed:?}"
        ));
    }

    let Some(workspace) = &root.workspace else {
        return Ok(messages);
    };

    // All three tables are compared, because even a dev-dependency can add features to a crate that
    // the library uses.
    for table in [
        &starter.dependencies,
        &starter.dev_dependencies,
        &starter.build_dependencies,
    ] {
        for (name, given) in table {
            if let Some(prebuilt) = workspace.dependencies.get(name)
                && let Some(message) = compare_dependency(name, given, prebuilt, &lockfile)
            {
                messages.push(message);
            }
        }
    }
    Ok(messages)
}

/// Checks the starter's dependency on the crate `name`, and returns a message if the dependency is
/// wrong.
///
/// `given` is the dependency in the starter's manifest. `prebuilt` is the dependency in the
/// course's workspace, which submissions are compiled with. `given` must pin the exact version that
/// the course's `lockfile` has, and have the features of `prebuilt`. A dependency by path has no
/// version to pin, and is always accepted.
fn compare_dependency(
    name: &str,
    given: &Dependency,
    prebuilt: &Dependency,
    lockfile: &Lockfile,
) -> Option<String> {
    let is_path_crate = prebuilt
        .detail()
        .is_some_and(|detail| detail.path.is_some());
    if is_path_crate {
        return None;
    }
    let Some(version) = prebuilt_version(name, prebuilt, lockfile) else {
        return Some(format!(
            "`{name}` is not locked; give it an exact version, such as `=1.2.3`, in the course's Cargo.toml"
        ));
    };

    // Write both dependencies in the same TOML form, with their features, and compare the texts.
    let expected = render(&format!("={version}"), prebuilt);
    if let Ok(requirement) = given.try_req()
        && render(&requirement.to_string(), given) == expected
    {
        return None;
    }
    Some(format!(
        "`{name}` differs from the prebuilt crate; write `{name} = {expected}`"
    ))
}

/// Returns the newest version of the crate `name` in `lockfile` that satisfies `prebuilt`, the
/// course's dependency on that crate.
fn prebuilt_version(name: &str, prebuilt: &Dependency, lockfile: &Lockfile) -> Option<Version> {
    let requirement = prebuilt.try_req().ok()?;

    let mut versions = Vec::new();
    for locked in lockfile.resolve(name) {
        versions.extend(Version::parse(&locked.version).ok());
    }
    // A crate that the course adds to the built-in ones has an exact version in place of a lock.
    if let Some(exact) = requirement.to_string().strip_prefix('=')
        && let Ok(version) = exact.parse()
    {
        versions.push(version);
    }

    versions.retain(|version| requirement.matches(version));
    versions.into_iter().max()
}

/// Writes a dependency as a TOML value, with its features sorted.
fn render(version: &str, dependency: &Dependency) -> String {
    let has_default_features = dependency
        .detail()
        .is_none_or(|detail| detail.default_features);
    let mut features = dependency.req_features().to_vec();
    features.sort();

    if !has_default_features {
        format!("{{ version = {version:?}, default-features = false, features = {features:?} }}")
    } else if features.is_empty() {
        format!("{version:?}")
    } else {
        format!("{{ version = {version:?}, features = {features:?} }}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_versions_features_and_crates_are_reported() {
        let course = moulinette_course::testing::built_in_course();
        let starter = course
            .text("templates/ex21/Cargo.toml")
            .expect("starter manifest");
        let allowed = ["chrono", "tokio", "uuid"].map(String::from);
        let problems = |text: &str| compare(&course, &allowed, text).expect("valid TOML");

        assert_eq!(problems(&starter), [""; 0]);
        for (from, to) in [
            ("default-features = false, ", ""),
            ("\"=0.4", "\"0.4"),
            ("\"now\"", "\"clock\""),
            ("chrono =", "time ="),
        ] {
            assert_eq!(problems(&starter.replace(from, to)).len(), 1, "{from}");
        }
    }
}
