//! Loads and cross-checks the exercises and rules of a course, before anything is graded.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::thread;

use crate::diagnostic::Diagnostic;
use crate::{Course, config};
use moulinette_host::scheduler;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Text;
use moulinette_model::rules::CourseRules;

mod assignments;
mod check_inputs;
mod inputs;
mod key;
mod package;
mod practice;
mod release;
mod snapshot;

pub use crate::exercise_key::{Role, exercise_key, kit_key};
pub use crate::files::assignment_part::{Part, Parts};
pub use assignments::PartError;
pub use check_inputs::{CheckInputs, Precision, can_read_comments};
use inputs::{required_text, workspace_crates};
pub use package::Package;
pub use release::NothingReleased;
pub use snapshot::{RubricFile, Snapshot};

/// All exercises, and the rules of the course.
#[derive(Debug, Clone)]
pub struct Catalog {
    /// The exercises by ID.
    pub packages: BTreeMap<ExerciseId, Package>,
    /// The settings of course.toml, such as the pass mark, the letter grades and the late policy.
    pub rules: CourseRules,
}

/// Everything that is wrong with a course's files.
///
/// `Display` writes no `error:` before the first problem, because the command line adds that label
/// to every error. Each further problem starts with its own `error:`.
#[derive(Debug, thiserror::Error)]
#[error("{}", .0.iter().map(Diagnostic::render_without_label).collect::<Vec<_>>().join("\n\nerror: "))]
pub struct Invalid(pub Vec<Diagnostic>);

impl Catalog {
    /// Reads the course's rules and the `wanted` exercises, or all exercises if `wanted` is empty.
    /// Unless course.toml has `extensions = true`, the checks of extension requirements are removed.
    ///
    /// # Errors
    ///
    /// Returns the problems of all invalid files.
    pub fn read(course: &Course, wanted: &[ExerciseId]) -> Result<Self, Invalid> {
        let mut catalog = Self::read_with_extensions(course, wanted)?;
        if !catalog.rules.extensions {
            for package in catalog.packages.values_mut() {
                package.drop_extensions(course)?;
            }
        }
        Ok(catalog)
    }

    /// Reads the course's rules and the `wanted` exercises, or all exercises if `wanted` is empty.
    ///
    /// Unlike [`Catalog::read`], this keeps the checks of extensions (requirements that go beyond
    /// the course text) whatever course.toml says.
    pub fn read_with_extensions(course: &Course, wanted: &[ExerciseId]) -> Result<Self, Invalid> {
        let mut problems = Vec::new();
        // With default rules in place of invalid ones, the exercises can still be checked.
        let rules = match read_rules(course) {
            Ok(rules) => rules,
            Err(invalid) => {
                problems.extend(invalid.0);
                CourseRules::default()
            }
        };

        let mut ids = Vec::new();
        for folder in course.entries("exercises") {
            match parse_folder_name(course, &folder) {
                Ok(id) if wanted.is_empty() || wanted.contains(&id) => ids.push(id),
                Ok(_) => {}
                Err(problem) => problems.push(problem),
            }
        }

        let allowable_crates = workspace_crates(course).map_err(Invalid)?;
        let results = read_packages(course, &ids, &allowable_crates, &rules);
        let mut packages = BTreeMap::new();
        for (id, result) in ids.into_iter().zip(results) {
            match result {
                Ok(package) => {
                    packages.insert(id, package);
                }
                Err(diagnostics) => problems.extend(diagnostics),
            }
        }

        // Two exercises must not expect their work in the same folder of a submission.
        problems.extend(report_shared_folders(course, &packages));

        if problems.is_empty() {
            Ok(Self { packages, rules })
        } else {
            Err(Invalid(problems))
        }
    }

    /// Returns the settings of each exercise.
    pub fn exercises(&self) -> BTreeMap<ExerciseId, Exercise> {
        self.packages
            .iter()
            .map(|(id, package)| (id.clone(), package.exercise.clone()))
            .collect()
    }
}

/// Returns the exercise ID that the folder `name` in `exercises/` stands for. Fails unless the name
/// is exactly that ID.
fn parse_folder_name(course: &Course, name: &str) -> Result<ExerciseId, Diagnostic> {
    let message = match name.parse::<ExerciseId>() {
        Ok(id) if id.as_str() == name => return Ok(id),
        Ok(id) => format!("the folder must be named `{id}`"),
        Err(error) => error.to_string(),
    };

    let folder = course.label(&format!("exercises/{name}"));
    Err(Diagnostic::about(
        folder,
        message,
        "rename it, or move it elsewhere",
    ))
}

/// Reads exercises in parallel, because parsing the checks of a whole course takes half a second.
/// The results are in the order of `ids`.
fn read_packages(
    course: &Course,
    ids: &[ExerciseId],
    crates: &BTreeSet<String>,
    rules: &CourseRules,
) -> Vec<Result<Package, Vec<Diagnostic>>> {
    let batch_size = ids.len().div_ceil(scheduler::available_cpus()).max(1);
    let read = |id| Package::read(course, id, crates, rules);

    thread::scope(|scope| {
        let mut threads = Vec::new();
        for batch in ids.chunks(batch_size) {
            threads.push(scope.spawn(move || Vec::from_iter(batch.iter().map(read))));
        }
        threads
            .into_iter()
            .flat_map(|thread| thread.join().expect("reading does not panic"))
            .collect()
    })
}

/// Reports each exercise whose setting `folder` equals that of another exercise. The grader could
/// not tell which of the two exercises the work in that folder belongs to.
fn report_shared_folders(
    course: &Course,
    packages: &BTreeMap<ExerciseId, Package>,
) -> Vec<Diagnostic> {
    let mut owners = BTreeMap::new();
    let mut problems = Vec::new();
    for (id, package) in packages {
        let Some(folder) = &package.exercise.folder else {
            continue;
        };

        if let Some(other) = owners.insert(Path::new(folder), id) {
            problems.push(Diagnostic::about(
                course.label(&format!("exercises/{id}/exercise.toml")),
                format!("`{other}` also has the folder `{folder}`"),
                "give each its own `folder`, such as `week-1/lab` and `week-2/lab`",
            ));
        }
    }
    problems
}

/// Reads the ID and the title of each exercise, and nothing else. An exercise whose title cannot be
/// read has its ID as its title, and [`Catalog::read`] reports the fault.
pub fn read_titles(course: &Course) -> BTreeMap<ExerciseId, Text> {
    #[derive(serde::Deserialize)]
    struct Settings {
        title: Text,
    }

    let mut titles = BTreeMap::new();
    for folder in course.entries("exercises") {
        let Ok(id) = folder.parse() else {
            continue;
        };

        let text = course.text(&format!("exercises/{folder}/exercise.toml"));
        let settings = toml::from_str::<Settings>(&text.unwrap_or_default());
        titles.insert(id, settings.map_or(Text::Plain(folder), |it| it.title));
    }
    titles
}

/// Reads `course.toml` and the optional `concepts.toml`.
pub fn read_rules(course: &Course) -> Result<CourseRules, Invalid> {
    let concepts_path = "rubrics/concepts.toml";
    let concepts_text = course.text(concepts_path).unwrap_or_default();
    let parsed_concepts = config::concepts(&course.label(concepts_path), &concepts_text);

    let mut rules = match (read_course_file(course), parsed_concepts) {
        (Ok(rules), Ok(concepts)) => CourseRules { concepts, ..rules },
        (Err(first), Err(second)) => return Err(Invalid([first, second].concat())),
        (Err(problems), Ok(_)) | (Ok(_), Err(problems)) => return Err(Invalid(problems)),
    };

    if let Some((assignment, due)) = &course.moodle_due {
        rules.set_moodle_due(assignment, *due);
    }
    if let Some(handout) = course.handout() {
        rules.unpublished = rules.exercises.clone();
        rules
            .unpublished
            .retain(|id| !handout.index.exercises.contains_key(id));
    }
    Ok(rules)
}

/// Reads `course.toml`. In a handout, it may mention exercises that were not published.
fn read_course_file(course: &Course) -> Result<CourseRules, Vec<Diagnostic>> {
    let known = match course.handout() {
        Some(handout) => handout.index.course_exercises.clone(),
        None => [course.entries("exercises"), course.later_exercises.clone()].concat(),
    };

    let path = "rubrics/course.toml";
    let text = required_text(course, path)?;
    let label = course.label(path);
    config::parse_course(&label, &text, &known, course.has_recorded_rubrics)
}
