//! Reads the settings of an exercise, with those that follow from its starter, its crates and its tests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::catalog::inputs::{required_text, to_diagnostics};
use crate::checks::discovery;
use crate::config::crates::general_for;
use crate::diagnostic::Diagnostic;
use crate::starters::portable_manifest::{PortableManifest, starter_id};
use crate::suite::Suite;
use crate::{Course, checks, config};
use moulinette_model::exercise::{Exercise, Program};
use moulinette_model::ids::ExerciseId;
use moulinette_model::starter::Starter;

/// Reads exercise.toml, the budgets of checks.rs, shims.rs and the starter.
pub(super) fn read_settings(
    course: &Course,
    id: &ExerciseId,
    crates: &BTreeSet<String>,
) -> Result<Exercise, Vec<Diagnostic>> {
    let settings_path = format!("exercises/{id}/exercise.toml");
    let settings = required_text(course, &settings_path)?;
    let mut exercise = config::exercise(&course.label(&settings_path), &settings, id, crates)?;

    checks::add_budgets(course, &mut exercise).map_err(|problem| vec![problem])?;

    let shims_path = format!("exercises/{id}/shims.rs");
    if let Some(text) = course.text(&shims_path) {
        exercise.shims = discovery::shims(&shims_path, &text)
            .map_err(|problem| to_diagnostics(course, vec![problem]))?;
    }

    let path_crates = read_path_crates(course, &exercise);
    exercise.supplied_crates = list_supplied_crates(course, &exercise, &path_crates);
    exercise.general_crates = general_for(course, &exercise).map_err(|problem| vec![problem])?;
    exercise.starter = read_starter(course, id);
    exercise.earlier = read_earlier(course, &exercise, path_crates);
    Ok(exercise)
}

/// Returns the crates that `exercise` depends on by path, directly or not, by folder.
fn read_path_crates(course: &Course, exercise: &Exercise) -> BTreeMap<String, PortableManifest> {
    let mut crates = BTreeMap::new();
    if course.path_crates().next().is_some() {
        for part in ["reference", "templates"] {
            let manifest = PortableManifest::read(course, &format!("{part}/{}", exercise.id));
            crates.extend(manifest.path_crates(course));
        }
    }
    crates
}

/// Returns the value of [`Exercise::supplied_crates`].
fn list_supplied_crates(
    course: &Course,
    exercise: &Exercise,
    path_crates: &BTreeMap<String, PortableManifest>,
) -> Vec<String> {
    let mut names = exercise.crates.clone();
    for part in ["reference", "templates"] {
        let manifest = course.manifest_in(&format!("{part}/{}", exercise.id));
        names.extend(manifest.dependencies().iter().map(|it| it.name.to_owned()));
    }
    for manifest in path_crates.values() {
        names.extend(manifest.contents.package_name().map(str::to_owned));
    }
    names.iter().map(|name| name.replace('-', "_")).collect()
}

/// Returns the other starters among the `path_crates` of `exercise`.
fn read_earlier(
    course: &Course,
    exercise: &Exercise,
    path_crates: BTreeMap<String, PortableManifest>,
) -> Vec<Exercise> {
    let mut earlier = Vec::new();
    for (folder, manifest) in path_crates {
        if let Some(id) = starter_id(&folder).filter(|id| *id != exercise.id) {
            earlier.push(Exercise {
                starter: read_starter(course, &id),
                id,
                ..exercise.for_dependency(manifest.contents.library_path())
            });
        }
    }
    earlier
}

/// Adds to `exercise` the settings that follow from its tests: its programs, whether it has cases,
/// and the files that the tests and the solution use.
pub(super) fn add_facts_of_suite(exercise: &mut Exercise, suite: &Suite) {
    exercise.programs = list_programs(suite);
    exercise.tests.has_cases = suite.has_cases;

    let used = &suite.listing.files;
    exercise.tests.data.extend(used.of_tests());
    exercise.tests.own_files = used.solution.union(&suite.work).cloned().collect();
    exercise.tests.work_files = suite.work_files.iter().cloned().collect();
}

/// Returns the starter's files, from `templates/ID`. Includes the course's own Cargo.toml if the
/// starter's manifest may inherit settings from that workspace.
fn read_starter(course: &Course, id: &ExerciseId) -> Starter {
    let folder = format!("templates/{id}/");
    let mut files = BTreeMap::new();
    for (path, bytes) in course.below(&folder) {
        files.insert(path[folder.len()..].to_owned(), bytes.to_vec());
    }

    let manifest = course.text(&format!("{folder}Cargo.toml"));
    let may_inherit = manifest.is_some_and(|text| text.contains("workspace"));
    let workspace = course.text("Cargo.toml").filter(|_| may_inherit);
    Starter {
        files: Arc::new(files),
        workspace: workspace.map(String::from),
        assigned_folders: BTreeSet::new(),
    }
}

pub(super) fn list_programs(suite: &Suite) -> Vec<Program> {
    let mut programs = Vec::new();
    for target in suite.programs() {
        programs.push(Program {
            name: target.name.clone(),
            path: target.path.clone(),
        });
    }
    programs
}
