//! Decides which exercises a command works on: those named, an assignment, or all released ones.

use clap::Args;
use jiff::Timestamp;
use sandbox::SandboxMode;

use super::{CliError, Common, Program, output, session};
use moulinette_compile::kit::Kit;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Invalid, read_rules};
use moulinette_course::listing::Listing;
use moulinette_engine::grade::listing;
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::ExerciseId;

impl From<Invalid> for CliError {
    fn from(error: Invalid) -> Self {
        Self::Invalid(error.to_string())
    }
}

/// The exercises of a command that takes them as arguments. `-e` works too, as in other commands.
#[derive(Debug, Args)]
pub struct Named {
    /// The exercises [default: all]
    #[arg(value_name = "EXERCISES")]
    positional: Vec<ExerciseId>,
    /// Another way to name an exercise; can be repeated
    #[arg(long = "exercise", short = 'e', value_name = "ID")]
    options: Vec<ExerciseId>,
}

impl Named {
    /// Returns the exercises that were named in either way.
    pub(super) fn ids(&self) -> Vec<ExerciseId> {
        [self.positional.as_slice(), self.options.as_slice()].concat()
    }
}

/// Combines the exercises named on the command line with `--assignment`. Empty means all.
pub(super) fn exercises(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Vec<ExerciseId>, CliError> {
    let known = course.entries("exercises");
    let is_unknown = |id: &&ExerciseId| !known.iter().any(|name| name == id.as_str());
    let unknown: Vec<&str> = named
        .iter()
        .filter(is_unknown)
        .map(ExerciseId::as_str)
        .collect();
    if !unknown.is_empty() {
        let source = if course.handout().is_some() {
            "this handout"
        } else {
            "the course"
        };
        return Err(CliError::Usage(format!(
            "{source} has no exercise {}; it has {}",
            unknown.join(", "),
            known.join(", ")
        )));
    }
    let Some(name) = &common.assignment else {
        return Ok(named.to_vec());
    };
    let rules = read_rules(course)?;
    let file = course.label("rubrics/course.toml");
    let Some(assignment) = rules
        .assignments
        .iter()
        .find(|assignment| assignment.name == *name)
    else {
        let names: Vec<&str> = rules
            .assignments
            .iter()
            .map(|assignment| assignment.name.as_str())
            .collect();
        let names = if names.is_empty() {
            "none".to_owned()
        } else {
            names.join(", ")
        };
        return Err(CliError::Usage(format!(
            "unknown assignment `{name}`; `{file}` defines {names}"
        )));
    };
    if let Some(id) = assignment.exercises.iter().find(is_unknown) {
        if course.handout().is_some() {
            return Err(CliError::Usage(format!(
                "this handout lacks {id} of assignment `{name}`; download that assignment's handout"
            )));
        }
        return Err(CliError::Invalid(format!(
            "assignment `{name}` lists the unknown exercise {id}; correct `{file}`"
        )));
    }
    if let Some(id) = named.iter().find(|id| !assignment.exercises.contains(id)) {
        return Err(CliError::Usage(format!(
            "{id} is not part of assignment `{name}`; see `moulinette list`"
        )));
    }
    Ok(if named.is_empty() {
        assignment.exercises.clone()
    } else {
        named.to_vec()
    })
}

/// Reads the selected exercises as they are graded.
pub(super) fn catalog(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Catalog, CliError> {
    let wanted = exercises(course, named, common)?;
    let mut catalog = match Catalog::read(course, &wanted) {
        Ok(catalog) => catalog,
        Err(_) => Catalog::read(&with_listings(course, &wanted, common)?.0, &wanted)?,
    };
    catalog
        .rules
        .selected_assignment
        .clone_from(&common.assignment);
    Ok(catalog)
}

/// Returns `course` with current lists of tests for the `wanted` exercises, and the exercises whose
/// `tests.lock` was out of date. Their references are compiled, unless the kit has their lists.
pub(super) fn with_listings(
    course: &Course,
    wanted: &[ExerciseId],
    common: &Common,
) -> Result<(Course, Vec<ExerciseId>), CliError> {
    let (mut course, mut stale) = (course.clone(), listing::stale(course, wanted));
    let ids = stale
        .iter()
        .map(|package| package.exercise.id.clone())
        .collect();
    if !stale.is_empty() {
        // Kept lists need no sandbox, which takes time to probe.
        let (cache, toolchain) = session::cache_and_toolchain(common)?;
        let kit = Kit::locate(&cache, &course, &toolchain);
        stale.retain(|package| {
            let kept = listing::read_kept(&kit, &course, package, Program::current().engine_digest);
            kept.map(|text| course.insert(Listing::path(&package.exercise.id), text))
                .is_none()
        });
    }
    if !stale.is_empty() {
        let machine = session::Machine::new(common, SandboxMode::Auto)?;
        let grader =
            machine.into_grader(course.clone(), common, None, RunOptions::default(), false);
        session::run_interruptible(&grader, listing::complete(&grader, &mut course, &stale))??;
    }
    Ok((course, ids))
}

/// Removes the exercises that are not released at `time`, unless an assignment was selected.
pub(super) fn retain_released(
    catalog: &mut Catalog,
    time: Timestamp,
    common: &Common,
) -> Result<(), CliError> {
    if common.assignment.is_none()
        && let Some(note) = catalog
            .retain_released(time)
            .map_err(|error| CliError::Usage(error.to_string()))?
    {
        output::warn(&note.text, common);
    }
    Ok(())
}
