//! Reads the files that the catalog requires, and reports those that are missing or malformed.

use std::collections::BTreeSet;

use crate::Course;
use crate::checks::discovery::Problem;
use crate::diagnostic::{Diagnostic, Location};
use crate::manifest::Manifest;

/// Returns the text of a file that the course must have.
pub(super) fn required_text(course: &Course, path: &str) -> Result<String, Vec<Diagnostic>> {
    match course.text(path) {
        Some(text) => Ok(text.into_owned()),
        None => Err(vec![Diagnostic::about(
            course.label(path),
            "the file is missing",
            "see \"The files of an exercise\" in the manual",
        )]),
    }
}

/// Converts the mistakes that [`crate::checks::discovery`] found in Rust files.
pub(super) fn to_diagnostics(course: &Course, problems: Vec<Problem>) -> Vec<Diagnostic> {
    let remedy =
        "the grader finds checks by reading this file; see \"Declaring a check\" in the manual";

    let mut diagnostics = Vec::new();
    for problem in problems {
        let message = match problem.line {
            0 => problem.message,
            line => format!("line {line}: {}", problem.message),
        };
        diagnostics.push(Diagnostic::about(
            course.label(&problem.file),
            message,
            remedy,
        ));
    }
    diagnostics
}

/// Returns the names of the workspace dependencies, which exercises may allow.
pub(super) fn workspace_crates(course: &Course) -> Result<BTreeSet<String>, Vec<Diagnostic>> {
    let text = required_text(course, "Cargo.toml")?;
    let manifest = match Manifest::parse(&text) {
        Ok(manifest) => manifest,
        Err(error) => {
            return Err(vec![Diagnostic {
                file: course.label("Cargo.toml"),
                location: error.span().map(|span| Location::of(&text, span)),
                message: error.message().to_owned(),
                remedy: "correct the TOML".to_owned(),
            }]);
        }
    };

    let mut names = BTreeSet::new();
    for dependency in manifest.workspace_dependencies() {
        names.insert(dependency.name.to_owned());
    }
    Ok(names)
}
