//! Compiles known-good code, such as the reference solution, the same way as a submission.

use super::context::Context;
use super::rustc::{BuildError, Builder, Crates, Emit};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::exercise::Exercise;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::Sources;
use moulinette_submission::policy::{self, Admission, Admitted};
use moulinette_submission::student_manifest as manifest;

/// Returns the reference solution as a submission. It has no files if the course omits references.
pub fn sources(course: &Course, package: &Package) -> Sources {
    sources_below(course, &format!("reference/{}/", package.exercise.id))
}

/// Returns the starter crate as a submission.
pub fn starter(course: &Course, package: &Package) -> Sources {
    sources_below(course, &format!("templates/{}/", package.exercise.id))
}

fn sources_below(course: &Course, root: &str) -> Sources {
    const UNUSED: [&str; 5] = ["Cargo.lock", "benches", "build.rs", "examples", "tests"];
    let mut sources = Sources::default();
    for (path, bytes) in course.below(root) {
        let (path, text) = (&path[root.len()..], || {
            String::from_utf8_lossy(bytes).replace("\r\n", "\n")
        });
        match path {
            manifest::FILE => sources.manifest = Some(text()),
            _ if UNUSED.contains(&path.split('/').next().unwrap_or(path)) => {}
            _ if path.ends_with(".rs") => _ = sources.files.insert(path.to_owned(), text()),
            _ => _ = sources.assets.insert(path.to_owned(), bytes.to_vec()),
        }
    }
    if sources
        .manifest
        .as_ref()
        .is_some_and(|text| text.contains("workspace"))
    {
        sources.workspace = course.text("Cargo.toml").map(Into::into);
    }
    sources
}

/// Applies the policy to known-good `sources`.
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
/// Returns [`BuildError::Checks`] if they are refused or do not compile.
pub(super) fn crates(
    builder: &Builder<'_>,
    exercise: &Exercise,
    sources: Sources,
) -> Result<(Admitted, Crates), BuildError> {
    let admitted = admit(exercise, sources)?;
    let (crates, _) = builder
        .crates(&admitted, Emit::Code)?
        .map_err(|rejected| rejection(exercise, &rejected))?;
    Ok((admitted, crates))
}

/// Returns the error for known-good sources that got these results instead of being built.
pub(super) fn rejection(exercise: &Exercise, rejected: &RunResults) -> BuildError {
    let mut lines = Vec::new();
    match rejected {
        RunResults::BuildFailed { errors, .. } => {
            lines.push("it does not compile".to_owned());
            lines.extend(
                errors
                    .iter()
                    .map(|it| format!("{}:{}: {}", it.file, it.line, it.message)),
            );
        }
        RunResults::Refused { findings } => {
            lines.push("the policy refuses it".to_owned());
            lines.extend(
                findings
                    .iter()
                    .map(|it| format!("{}:{}: {}", it.file, it.line, it.message)),
            );
        }
        _ => {}
    }
    invalid(exercise, lines.join("\n  "))
}

pub(super) fn invalid(exercise: &Exercise, text: String) -> BuildError {
    BuildError::Checks {
        exercise: exercise.id.clone(),
        text,
        errors: Vec::new(),
    }
}

/// Returns whether the submission has the reference's code.
pub(super) fn is_reference(context: &Context, admitted: &Admitted) -> bool {
    admitted.sources().files == sources(&context.env.course, &context.package).files
}
