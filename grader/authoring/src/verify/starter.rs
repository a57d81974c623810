//! Checks that a starter manifest asks for exactly the crates that the kit is built with.

use std::collections::BTreeSet;

use cargo_toml::{Dependency, Manifest};
use semver::Version;
use serde::Deserialize;

use moulinette_course::Course;
use moulinette_model::exercise::Exercise;

#[derive(Deserialize)]
struct Lockfile {
    package: Vec<Locked>,
}

#[derive(Deserialize)]
struct Locked {
    name: String,
    version: Version,
}

/// Returns a message for each difference between the `starter` manifest and the prebuilt crates.
pub(super) fn check(course: &Course, exercise: &Exercise, starter: &str) -> Vec<String> {
    compare(course, &exercise.crates, starter)
        .unwrap_or_else(|error| vec![format!("cannot be checked: {error}")])
}

fn compare(
    course: &Course,
    allowed: &[String],
    starter: &str,
) -> Result<Vec<String>, toml::de::Error> {
    let starter: Manifest = toml::from_str(starter)?;
    let root: Manifest = toml::from_str(&course.text("Cargo.toml").unwrap_or_default())?;
    let lockfile: Lockfile = toml::from_str(&course.text("Cargo.lock").unwrap_or_default())?;
    let prebuilt = root
        .workspace
        .map(|workspace| workspace.dependencies)
        .unwrap_or_default();
    let mut problems = Vec::new();
    if BTreeSet::from_iter(starter.dependencies.keys()) != BTreeSet::from_iter(allowed) {
        problems.push(format!(
            "`[dependencies]` must list exactly the `crates` of exercise.toml: {allowed:?}"
        ));
    }
    // Cargo adds the features of dev-dependencies to the library when it builds tests.
    for (name, given) in starter
        .dependencies
        .iter()
        .chain(&starter.dev_dependencies)
        .chain(&starter.build_dependencies)
    {
        let is_published =
            |expected: &&Dependency| expected.detail().is_none_or(|detail| detail.path.is_none());
        let Some(expected) = prebuilt.get(name).filter(is_published) else {
            continue;
        };
        let versions = lockfile
            .package
            .iter()
            .filter(|locked| locked.name == *name)
            .map(|locked| &locked.version);
        // A crate that the course adds to the built-in ones has an exact version in place of a
        // lock.
        let pinned = expected
            .try_req()
            .ok()
            .and_then(|req| req.to_string().strip_prefix('=')?.parse::<Version>().ok());
        let Some(version) = versions
            .chain(&pinned)
            .filter(|version| expected.try_req().is_ok_and(|req| req.matches(version)))
            .max()
        else {
            problems.push(format!(
                "`{name}` is not locked; give it an exact version, such as `=1.2.3`, in the course's Cargo.toml"
            ));
            continue;
        };
        let expected = render(&format!("={version}"), expected);
        if !given
            .try_req()
            .is_ok_and(|req| render(&req.to_string(), given) == expected)
        {
            problems.push(format!(
                "`{name}` differs from the prebuilt crate; write `{name} = {expected}`"
            ));
        }
    }
    Ok(problems)
}

/// Writes a dependency as a TOML value, with its features sorted.
fn render(version: &str, dependency: &Dependency) -> String {
    let mut features = dependency.req_features().to_vec();
    features.sort();
    match (
        dependency
            .detail()
            .is_none_or(|detail| detail.default_features),
        features.is_empty(),
    ) {
        (true, true) => format!("{version:?}"),
        (true, false) => format!("{{ version = {version:?}, features = {features:?} }}"),
        (false, _) => format!(
            "{{ version = {version:?}, default-features = false, features = {features:?} }}"
        ),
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
        let problems = |text: &str| {
            compare(
                &course,
                &["chrono", "tokio", "uuid"].map(String::from),
                text,
            )
            .expect("valid TOML")
        };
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
