//! Compiles known-good code, such as the reference solution, the same way as a submission.

use std::collections::BTreeMap;
use std::fmt::Display;

use super::context::Context;
use super::program_stand_in;
use super::rustc::{BuildError, Builder, Crates, Emit};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::exercise::Exercise;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::Sources;
use moulinette_submission::policy::{self, Admission, Admitted};
use moulinette_submission::student_manifest;

/// The top-level files and folders of a course's crate that are left out when the crate is treated
/// as a submission.
const SKIPPED_ENTRIES: [&str; 4] = ["Cargo.lock", "benches", "build.rs", "examples"];

/// Returns the files of the reference solution in the form of a submission. The result has no files
/// if the course omits references.
pub fn sources(course: &Course, package: &Package) -> Sources {
    let mut sources = sources_below(course, package, "reference");

    // Leave out the files in `tests/` that the exercise lists as secret. Unit tests are compiled
    // next to the remaining files, and must not depend on a secret file.
    let suite = &package.suite;
    let observed = &suite.listing.files.secret;
    sources.assets.retain(|path, _| {
        let is_listed = suite.secret.contains(path) && !observed.contains(path);
        !(is_listed && path.starts_with("tests/"))
    });
    sources
}

/// Returns the files of the starter crate in the form of a submission.
pub fn starter(course: &Course, package: &Package) -> Sources {
    sources_below(course, package, "templates")
}

/// Returns the starter as a student meets it: with the solutions of the crates that it builds on.
pub fn starter_on_solved_labs(course: &Course, package: &Package) -> Sources {
    Sources {
        path_crates: earlier(course, &package.exercise, "reference"),
        ..starter(course, package)
    }
}

/// Returns the files of the course's crate in the folder `PART/ID` in the form of a submission.
/// `part` is `reference` or `templates`, and `ID` is the exercise of `package`. The files in
/// `tests/` count as data (`assets`) and not as code, so that the crate can still include them.
/// Only the files there in which students write code count as code.
fn sources_below(course: &Course, package: &Package, part: &str) -> Sources {
    let root = format!("{part}/{}/", package.exercise.id);
    let mut sources = Sources {
        path_crates: earlier(course, &package.exercise, part),
        ..Sources::default()
    };
    for (full_path, bytes) in course.below(&root) {
        let path = &full_path[root.len()..];
        let top_level = path.split('/').next().unwrap_or(path);

        // Skip the lockfile, the build script, benchmarks and examples, except for files that
        // students are meant to edit.
        if SKIPPED_ENTRIES.contains(&top_level) && !package.suite.work.contains(path) {
            continue;
        }

        let suite = &package.suite;
        let is_work = suite.work_files.contains(path) || suite.test_work.files.contains_key(path);
        if path == student_manifest::FILE {
            sources.manifest = Some(to_text(bytes));
        } else if path.ends_with(".rs") && (top_level != "tests" || is_work) {
            sources.files.insert(path.to_owned(), to_text(bytes));
        } else {
            sources.assets.insert(path.to_owned(), bytes.to_vec());
        }
    }

    // A manifest with `workspace = true` entries needs the course's root manifest to resolve them.
    let may_inherit = sources
        .manifest
        .as_ref()
        .is_some_and(|text| text.contains("workspace"));
    if may_inherit {
        sources.workspace = course.text("Cargo.toml").map(Into::into);
    }
    sources
}

/// Returns the crates that `exercise` builds on. `part` is `reference` or `templates`.
pub fn earlier(course: &Course, exercise: &Exercise, part: &str) -> BTreeMap<String, Sources> {
    let mut crates = BTreeMap::new();
    for Exercise { id, .. } in &exercise.earlier {
        crates.insert(
            id.to_string(),
            Sources::of_path_crate(course, &format!("{part}/{id}")),
        );
    }
    crates
}

fn to_text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace("\r\n", "\n")
}

/// Applies the policy to known-good `sources`, such as the reference. A refusal is returned as an
/// error of the course.
pub(super) fn admit(exercise: &Exercise, sources: Sources) -> Result<Admitted, BuildError> {
    match policy::scan(sources, exercise) {
        Admission::Admitted(admitted) => Ok(admitted),
        Admission::Refused(findings) => Err(rejection(exercise, &RunResults::Refused { findings })),
    }
}

/// Compiles the crates of known-good `sources`.
///
/// # Errors
///
/// Returns [`BuildError::Checks`] if the policy refuses the sources or they do not compile.
pub(super) fn crates(
    builder: &Builder<'_>,
    exercise: &Exercise,
    sources: Sources,
) -> Result<(Admitted, Crates), BuildError> {
    let admitted = admit(exercise, sources)?;
    let (crates, findings) = builder
        .crates(&admitted, Emit::Code)?
        .map_err(|rejected| rejection(exercise, &rejected))?;

    let errors = program_stand_in::list_errors(&crates.unavailable);
    if !errors.is_empty() {
        return Err(rejection(
            exercise,
            &RunResults::BuildFailed { errors, findings },
        ));
    }
    Ok((admitted, crates))
}

/// Returns the error for known-good sources that were refused or do not compile. `rejected` holds
/// the findings or the compiler's errors.
pub(super) fn rejection(exercise: &Exercise, rejected: &RunResults) -> BuildError {
    let refusals = match rejected {
        RunResults::Refused { findings } => findings.clone(),
        _ => Vec::new(),
    };
    BuildError::Checks {
        exercise: exercise.id.clone(),
        text: describe_rejection(rejected).join("\n  "),
        errors: Vec::new(),
        refusals,
    }
}

/// Returns the lines of a message about sources that were refused or do not compile: a heading,
/// then a line for each cause. Returns no lines if `rejected` is another kind of result.
pub fn describe_rejection(rejected: &RunResults) -> Vec<String> {
    let mut lines = Vec::new();
    match rejected {
        RunResults::BuildFailed { errors, .. } => {
            lines.push("it does not compile".to_owned());
            for error in errors.iter().take(crate::diagnostics::MAX_SHOWN_ERRORS) {
                // An error about the whole crate has no place.
                lines.push(match error.file.as_str() {
                    "" => error.message.clone(),
                    file => format!("{file}:{}: {}", error.line, error.message),
                });
            }
        }
        RunResults::Refused { findings } => {
            lines.push("the policy refuses it".to_owned());
            for finding in findings {
                lines.push(format!(
                    "{}:{}: {}",
                    finding.file, finding.line, finding.message
                ));
            }
        }
        _ => {}
    }
    lines
}

/// Returns the error for a `problem` of the course's own code.
pub(super) fn invalid(exercise: &Exercise, problem: impl Display) -> BuildError {
    BuildError::Checks {
        exercise: exercise.id.clone(),
        text: problem.to_string(),
        errors: Vec::new(),
        refusals: Vec::new(),
    }
}

/// Returns whether the submission has the reference's code.
pub fn is_reference(context: &Context, admitted: &Admitted) -> bool {
    let reference = sources(&context.env.course, &context.package);
    let submitted = admitted.sources().with_path_crates().map(|it| &it.files);
    submitted.eq(reference.with_path_crates().map(|it| &it.files))
}
