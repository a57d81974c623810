//! Reads which crates a submission may use: the exercise's own crates, the course's general
//! crates, and the extra crates that students have asked for.

use std::collections::{BTreeMap, BTreeSet};

use crate::Course;
use crate::diagnostic::Diagnostic;
use crate::manifest::CargoManifest;
use crate::manifest::types::Dependency;
use moulinette_model::crates::{GeneralCrate, Series, named_release};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

/// The folder of the Cargo package whose dependencies are the general crates.
pub const GENERAL_FOLDER: &str = "templates/general-crates";

/// The manifest in [`GENERAL_FOLDER`].
pub const GENERAL_MANIFEST: &str = "templates/general-crates/Cargo.toml";

/// The folder of the extra crates of all exercises.
pub const EXTRA_FOLDER: &str = "templates/extra-crates";

/// Returns the folder with the manifest and the lockfile of the extra crates of an exercise.
pub fn extra_folder(id: &ExerciseId) -> String {
    format!("{EXTRA_FOLDER}/{id}")
}

/// Returns the general crates of `course`.
///
/// # Errors
///
/// Fails if their manifest is invalid, or if a crate is not a version from crates.io.
pub fn general(course: &Course) -> Result<Vec<GeneralCrate>, Diagnostic> {
    read(course, GENERAL_MANIFEST)
}

fn read(course: &Course, path: &str) -> Result<Vec<GeneralCrate>, Diagnostic> {
    let invalid = |message, remedy| Diagnostic::about(course.label(path), message, remedy);

    let text = course.text(path).unwrap_or_default();
    let manifest = CargoManifest::parse(&text)
        .map_err(|error| invalid(error.message().to_owned(), "correct the manifest"))?;

    let mut crates = Vec::new();
    for (key, entry) in &manifest.dependencies {
        // `is_crates_io` panics on an inherited dependency, which has no series.
        let Some(series) = series(entry).filter(|_| entry.is_crates_io()) else {
            let message = format!("`{key}` is not a plain dependency on a version from crates.io");
            let remedy = "write a version such as \"0.8\", without `path` or `git`";
            return Err(invalid(message, remedy));
        };

        let is_extra = path != GENERAL_MANIFEST;
        let release = entry.try_req().ok().and_then(named_release);
        crates.push(GeneralCrate {
            key: key.clone(),
            package: entry.package().unwrap_or(key).to_owned(),
            series,
            features: entry.req_features().iter().cloned().collect(),
            is_extra,
            later_release: release.filter(|_| is_extra),
            only_for: entry
                .optional()
                .then(|| features_that_enable(&manifest, key)),
        });
    }
    Ok(crates)
}

/// Returns the names of the features of `manifest` that list the optional dependency `key`.
fn features_that_enable(manifest: &CargoManifest, key: &str) -> Vec<String> {
    let mut names = Vec::new();
    for (name, enabled) in &manifest.features {
        if enabled
            .iter()
            .any(|it| it.trim_start_matches("dep:") == key)
        {
            names.push(name.clone());
        }
    }
    names
}

/// Returns the general and extra crates that are offered to `exercise`, and that it does not exclude.
pub(crate) fn general_for(
    course: &Course,
    exercise: &Exercise,
) -> Result<Vec<GeneralCrate>, Diagnostic> {
    let extra_manifest = format!("{}/Cargo.toml", extra_folder(&exercise.id));
    let mut offered = general(course)?;
    let id = exercise.id.to_string();
    offered.retain(|general| {
        general
            .only_for
            .as_ref()
            .is_none_or(|ids| ids.contains(&id))
    });

    for mut extra in read(course, &extra_manifest)? {
        // An extra crate may add features or a later release to a general crate. Otherwise the
        // course has adopted the crate since, which is then no longer extra.
        if let Some(general) = offered.iter().find(|it| it.has_series_of(&extra)) {
            if extra.features.is_subset(&general.features) && extra.later_release.is_none() {
                continue;
            }
            extra.features.extend(general.features.clone());
        }
        offered.push(extra);
    }

    offered.retain(|it| {
        let updates_own_crate = it.later_release.is_some() && exercise.supplies_crate(&it.package);
        updates_own_crate || !exercise.excludes_crate(&it.package)
    });
    Ok(offered)
}

/// Returns the Cargo packages that a submission may use on every platform, with their versions. A
/// crate from a path may have no version.
pub fn allowed(course: &Course, exercise: &Exercise) -> BTreeMap<String, BTreeSet<Series>> {
    let read = |path: &str| CargoManifest::parse(&course.text(path)?).ok();
    let root = read("Cargo.toml");
    let workspace = root.as_ref().and_then(|root| root.workspace.as_ref());

    // As in the kit, the reference overrides the setting `crates`, which overrides the starter.
    let dependencies_in = |part: &str| {
        let mut manifest = read(&format!("{part}/{}/Cargo.toml", exercise.id))?;
        manifest.inherit(root.as_ref());
        Some(manifest.dependencies.clone())
    };
    let mut own = dependencies_in("templates").unwrap_or_default();
    for name in &exercise.crates {
        if let Some(entry) = workspace.and_then(|it| it.dependencies.get(name)) {
            own.insert(name.clone(), entry.clone());
        }
    }
    own.extend(dependencies_in("reference").unwrap_or_default());

    let mut allowed: BTreeMap<String, BTreeSet<Series>> = BTreeMap::new();
    for (key, entry) in &own {
        let package = entry.package().unwrap_or(key).to_owned();
        allowed.entry(package).or_default().extend(series(entry));
    }
    for general in &exercise.general_crates {
        let package = general.package.clone();
        allowed.entry(package).or_default().insert(general.series);
    }
    allowed
}

fn series(entry: &Dependency) -> Option<Series> {
    Series::lowest(entry.try_req().ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::Package;
    use crate::testing::built_in_course;

    fn first_exercise(course: &Course) -> Exercise {
        let id = "ex00".parse().unwrap();
        Package::unlisted(course, &id).unwrap().exercise
    }

    #[test]
    fn an_optional_crate_is_offered_to_the_exercises_that_name_it() {
        let course = built_in_course();
        for (id, is_offered) in [("ex16", true), ("ex17", false)] {
            let package = Package::unlisted(&course, &id.parse().unwrap()).unwrap();
            let crates = allowed(&course, &package.exercise);
            assert_eq!(crates.contains_key("tonic"), is_offered, "{id}");
        }
    }

    #[test]
    fn the_first_exercise_allows_only_the_crates_of_its_text() {
        let course = built_in_course();
        let names = Vec::from_iter(allowed(&course, &first_exercise(&course)).into_keys());

        assert_eq!(names, ["serde", "serde_json", "thiserror"]);
    }

    #[test]
    fn an_exclusion_names_a_package_and_removes_all_its_versions() {
        let course = built_in_course();
        let mut exercise = first_exercise(&course);

        exercise.excluded_crates = vec!["rand".to_owned()];
        let offered = general_for(&course, &exercise).unwrap();
        assert!(offered.iter().all(|it| it.package != "rand"));
        assert!(offered.iter().any(|it| it.package == "tokio"));
    }

    #[test]
    fn a_general_crate_needs_a_version_from_the_registry() {
        let mut course = built_in_course();
        for entry in [
            "'*'",
            "{ path = 'a', version = '1' }",
            "{ workspace = true }",
        ] {
            let manifest = format!("dependencies.a = {entry}");
            course.insert(GENERAL_MANIFEST.to_owned(), manifest);

            assert!(general(&course).unwrap_err().message.contains("`a`"));
        }
    }
}
