//! Decides which exercises a command works on: those named, an assignment, or all released ones.

use std::cell::LazyCell;
use std::path::Path;

use clap::Args;
use jiff::Timestamp;

use super::exercise_names::Names;
use super::{CliError, Common, Program, output, session};
use moulinette_compile::kit::Kit;
use moulinette_course::catalog::{Catalog, read_rules};
use moulinette_course::suite::listing::Listing;
use moulinette_course::{Course, Origin};
use moulinette_engine::grade::listing;
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::message::Message;

/// The selection that stands for every exercise of the course.
pub(crate) const ALL_EXERCISES: &[ExerciseId] = &[];

/// The exercises of a command that takes them as arguments. `-e` works too, as in other commands.
#[derive(Debug, Args)]
pub struct Named {
    /// The exercises, by ID, number or title [default: all]
    #[arg(value_name = "EXERCISES")]
    pub(super) positional: Vec<String>,
    /// Another way to name an exercise; can be repeated
    #[arg(long = "exercise", short = 'e', value_name = "ID")]
    options: Vec<String>,
}

impl Named {
    /// Returns the names in the positional arguments, followed by the names in the options.
    pub(super) fn names(&self) -> Vec<String> {
        [self.positional.as_slice(), self.options.as_slice()].concat()
    }

    /// Returns the exercises of `course` that were named; see [`resolve`].
    pub(super) fn ids(&self, course: &Course) -> Result<Vec<ExerciseId>, CliError> {
        resolve(course, &self.names())
    }
}

/// Returns the exercises of `course` that have these `names`, each exercise once. Fails if a name
/// is not the ID, the number or the title of exactly one exercise.
pub(super) fn resolve(course: &Course, names: &[String]) -> Result<Vec<ExerciseId>, CliError> {
    // Titles take time to read, and an ID needs none.
    let folders = course.entries("exercises");
    let known = LazyCell::new(|| Names::of_course(course));

    let mut ids = Vec::new();
    let mut unknown = Vec::new();
    for name in names {
        let found = if folders.contains(name) {
            name.parse().ok()
        } else {
            known.find(name)?
        };
        match found {
            Some(id) if ids.contains(&id) => {}
            Some(id) => ids.push(id),
            None => unknown.push(name.as_str()),
        }
    }

    refuse_unknown(course, &unknown)?;
    Ok(ids)
}

/// Fails with the exercises that `course` has, if there are `unknown` names.
fn refuse_unknown(course: &Course, unknown: &[&str]) -> Result<(), CliError> {
    if unknown.is_empty() {
        return Ok(());
    }

    let message = match course.origin() {
        _ if course.handout().is_some() => "exercise-not-in-handout",
        Origin::Embedded => "exercise-not-built-in",
        Origin::Directory(_) | Origin::Handout(_) => "exercise-not-in-course",
    };
    let known = course.entries("exercises").join(", ");
    Err(CliError::Usage(tr!(
        message,
        names = unknown.join(", "),
        known = known
    )))
}

/// Fails if `dir`, the first argument of `command`, names an exercise where the work is expected:
/// there is no such folder, or the work is among the `others`. The error gives the right command.
pub(super) fn refuse_exercise_as_folder(
    command: CommandLine,
    dir: &Path,
    others: &Named,
    course: &Course,
) -> Result<(), CliError> {
    let known = LazyCell::new(|| Names::of_course(course));
    let folders = course.entries("exercises");
    let is_work = |name: &&String| {
        let is_path = Path::new(name).exists() || name.ends_with(".rs");
        is_path && !folders.contains(name) && !matches!(known.find(name), Ok(Some(_)))
    };

    let work = others.positional.iter().find(is_work);
    if dir.exists() && work.is_none() {
        return Ok(());
    }
    let Ok(Some(id)) = known.find(&dir.to_string_lossy()) else {
        return Ok(());
    };

    let mut advice = command.value(work.map_or(".", String::as_str)).value(id);
    for name in others.names() {
        if Some(&name) != work {
            advice = advice.value(name);
        }
    }

    let message = match work {
        Some(_) => tr!("exercise-before-work", command = advice),
        None => tr!(
            "exercise-is-no-folder",
            name = dir.display(),
            command = advice
        ),
    };
    Err(CliError::Usage(message))
}

/// Fails if the folder of one exercise is followed by another exercise. `grade ex00 ex01` reads like
/// a list of exercises, but would mark the code of ex00 as ex01. `-e` still allows that, for a folder
/// with the wrong name.
pub(super) fn refuse_folder_of_other_exercise(
    command: CommandLine,
    dir: &Path,
    named: &Named,
    course: &Course,
) -> Result<(), CliError> {
    let folder = dir.canonicalize().unwrap_or_default();
    let known = course.entries("exercises");
    let Some(own) = known.iter().find(|id| folder.ends_with(id.as_str())) else {
        return Ok(());
    };

    for id in resolve(course, &named.positional)? {
        let is_in_folder = id.as_str() == own.as_str() || folder.join(id.as_str()).is_dir();
        if !is_in_folder {
            let parent = folder.parent().unwrap_or(&folder);
            return Err(CliError::Usage(tr!(
                "exercise-has-other-folder",
                path = dir.display(),
                own = own,
                id = id,
                command = command.value(parent.display()).value(own).value(&id)
            )));
        }
    }
    Ok(())
}

/// Returns the IDs of the exercises that a command works on: the exercises `named` on the command
/// line, or the exercises of `--assignment` if none is named. An empty result stands for all
/// exercises.
///
/// Fails if a named exercise is unknown or is not in the assignment.
pub(super) fn exercises(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Vec<ExerciseId>, CliError> {
    let known = course.entries("exercises");
    refuse_unknown(course, &unknown_ids(named, &known))?;

    let Some(name) = &common.assignment else {
        return Ok(named.to_vec());
    };
    let assigned = assigned_exercises(course, name, &known)?;
    if named.is_empty() {
        return Ok(assigned);
    }

    if let Some(id) = named.iter().find(|id| !assigned.contains(id)) {
        return Err(CliError::Usage(tr!(
            "exercise-not-assigned",
            id = id,
            name = name,
            command = advise!("list")
        )));
    }
    Ok(named.to_vec())
}

/// Returns the exercises of the assignment `name`. Fails if there is no such assignment, or if one
/// of its exercises is not among `known`, the IDs of the exercises that the course has.
fn assigned_exercises(
    course: &Course,
    name: &str,
    known: &[String],
) -> Result<Vec<ExerciseId>, CliError> {
    let rules = read_rules(course)?;
    let file = course.label("rubrics/course.toml");

    let Some(assignment) = rules.assignment(name) else {
        let names: Vec<&str> = rules
            .assignments
            .iter()
            .map(|assignment| assignment.name.as_str())
            .collect();
        // Students get this message too, and have no file of rubrics to look at.
        let message = if names.is_empty() {
            tr!("assignment-undefined", name = name, file = file)
        } else {
            tr!("assignment-unknown", name = name, known = names.join(", "))
        };
        return Err(CliError::Usage(message));
    };

    // A handout may have only some of the exercises. In a whole course, a missing one is a mistake.
    match unknown_ids(&assignment.exercises, known).first() {
        None => Ok(assignment.exercises.clone()),
        Some(id) if course.handout().is_some() => Err(CliError::Usage(tr!(
            "assignment-not-in-handout",
            id = id,
            name = name
        ))),
        Some(id) => Err(CliError::Invalid(format!(
            "assignment `{name}` lists the unknown exercise {id}; correct `{file}`"
        ))),
    }
}

/// Returns the `ids` that are not among the `known` ones.
fn unknown_ids<'a>(ids: &'a [ExerciseId], known: &[String]) -> Vec<&'a str> {
    ids.iter()
        .map(ExerciseId::as_str)
        .filter(|id| !known.iter().any(|name| name == id))
        .collect()
}

/// Returns the catalog of the `named` exercises, or of those that [`exercises`] selects. With
/// `--assignment`, each exercise has only the checks that count in that assignment.
pub(super) fn catalog(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Catalog, CliError> {
    let mut catalog = with_all_tests(course, named, common)?;
    if let Some(name) = &common.assignment {
        catalog.select_assignment(name).map_err(CliError::usage)?;
    }
    Ok(catalog)
}

/// Like [`catalog`], but each exercise keeps all its checks, whichever assignment is selected.
fn with_all_tests(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Catalog, CliError> {
    let wanted = exercises(course, named, common)?;
    if let Ok(catalog) = Catalog::read(course, &wanted) {
        return Ok(catalog);
    }

    // Reading fails if a `tests.lock` is out of date, so list the tests again and retry. Any other
    // error then occurs again, and is returned.
    let (listed_course, _) = with_listings(course, &wanted, common)?;
    Ok(Catalog::read(&listed_course, &wanted)?)
}

/// Returns the catalog of the exercises that `init` and `handout` give to students. Without
/// `assignments`, this is the same as [`named_or_released`].
///
/// Students may work on one crate over several assignments. So the catalog has the tests of the
/// `assignments`, and also the tests of earlier assignments.
pub(super) fn to_publish(
    course: &Course,
    named: &[ExerciseId],
    assignments: &[&str],
    common: &Common,
) -> Result<Catalog, CliError> {
    if assignments.is_empty() {
        return named_or_released(course, named, common);
    }

    let mut catalog = with_all_tests(course, named, common)?;
    catalog
        .retain_assignments_up_to(assignments, Timestamp::now())
        .map_err(CliError::usage)?;
    Ok(catalog)
}

/// Removes from `catalog` the tests that are not released at `time`, and returns a note for the
/// user if any were removed. Does nothing if the user has `named` exercises or given
/// `--assignment`.
pub(super) fn retain_released_tests(
    catalog: &mut Catalog,
    time: Timestamp,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Option<Message>, CliError> {
    if !named.is_empty() || common.assignment.is_some() {
        return Ok(None);
    }
    catalog.retain_released_tests(time).map_err(CliError::usage)
}

/// Returns a copy of `course` in which each `wanted` exercise has a current listing, which is the
/// list of its tests in `tests.lock`. An empty `wanted` stands for all exercises. Also returns the
/// exercises whose listing was out of date.
///
/// A new listing is made by compiling the exercise's reference solution, unless it is cached.
pub(super) fn with_listings(
    course: &Course,
    wanted: &[ExerciseId],
    common: &Common,
) -> Result<(Course, Vec<ExerciseId>), CliError> {
    let stale = listing::stale(course, wanted);
    let stale_ids = stale
        .iter()
        .map(|package| package.exercise.id.clone())
        .collect();
    let mut course = course.clone();
    if stale.is_empty() {
        return Ok((course, stale_ids));
    }

    // The kit (the cache of precompiled files) may have kept a list from an earlier run. Look there
    // before creating a grader, which takes time to probe the sandbox.
    let (cache, toolchain) = session::cache_and_toolchain(common)?;
    let kit = Kit::locate(&cache, &course, &toolchain);
    let mut to_compile = Vec::new();
    for package in stale {
        // A cached listing is valid only for the same grader code.
        match listing::read_kept(&kit, &course, &package, Program::current().engine_digest) {
            Some(text) => course.insert(Listing::path(&package.exercise.id), text),
            None => to_compile.push(package),
        }
    }

    if !to_compile.is_empty() {
        let grader = session::default_grader(course.clone(), common)?;
        let work = listing::complete(&grader, &mut course, &to_compile);
        session::run_interruptible(&grader, work)??;
    }
    Ok((course, stale_ids))
}

/// Reads the selected exercises like [`catalog`]. If the user names neither exercises nor an
/// assignment, selects only the exercises and tests whose release date has passed.
pub(super) fn named_or_released(
    course: &Course,
    named: &[ExerciseId],
    common: &Common,
) -> Result<Catalog, CliError> {
    let mut catalog = catalog(course, named, common)?;
    if named.is_empty() && common.assignment.is_none() {
        let note = catalog
            .retain_released(Timestamp::now())
            .map_err(CliError::usage)?;
        if let Some(note) = note {
            output::warn(&translate_stored(&note), common);
        }
    }
    if let Some(note) = retain_released_tests(&mut catalog, Timestamp::now(), named, common)? {
        output::warn(&translate_stored(&note), common);
    }
    Ok(catalog)
}
