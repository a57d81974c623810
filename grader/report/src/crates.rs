//! Wording about the crates that a submission lacks or was allowed. Callers escape the text.

use std::collections::BTreeMap;

use moulinette_model::crates::{CrateRequest, RequestKind};
use moulinette_model::locale::tr;
use moulinette_score::scorecard::ExerciseScore;

use super::page::{Page, WARNING};

/// Requests, each with the IDs of the exercises that make it.
type Requests<'a> = BTreeMap<CrateRequest, Vec<&'a str>>;

/// Returns the lines that a report starts with if its mark waits for a crate or a folder: what is
/// lacking, and the next step for a student and for an instructor.
pub(crate) fn describe_lacking<'a>(
    exercises: impl IntoIterator<Item = &'a ExerciseScore>,
) -> Vec<String> {
    let mut by_kind: BTreeMap<RequestKind, Requests<'_>> = BTreeMap::new();
    for exercise in exercises {
        for request in exercise.crate_requests() {
            let of_kind = by_kind.entry(request.kind()).or_default();
            of_kind
                .entry(request)
                .or_default()
                .push(exercise.id.as_str());
        }
    }

    let mut lines = Vec::new();
    for (kind, requests) in by_kind {
        let (problem, for_student, for_instructor) = match kind {
            RequestKind::Crate => (
                "lacks-crate",
                "lacks-crate-student",
                "lacks-crate-instructor",
            ),
            RequestKind::Folder => (
                "lacks-folder",
                "lacks-folder-student",
                "lacks-upload-instructor",
            ),
            RequestKind::OtherSource => (
                "lacks-source",
                "lacks-source-student",
                "lacks-upload-instructor",
            ),
            RequestKind::Excluded => (
                "lacks-excluded",
                "lacks-excluded-student",
                "lacks-excluded-instructor",
            ),
            RequestKind::Edition => (
                "lacks-edition",
                "lacks-edition-student",
                "lacks-upload-instructor",
            ),
            RequestKind::BuildScript => (
                "lacks-script",
                "lacks-script-student",
                "lacks-upload-instructor",
            ),
            RequestKind::LaterRust => (
                "lacks-rust",
                "lacks-rust-student",
                "lacks-upload-instructor",
            ),
            RequestKind::OtherPlatform => (
                "lacks-platform",
                "lacks-platform-student",
                "lacks-upload-instructor",
            ),
            RequestKind::LaterRelease => continue,
        };

        let allow = repeat_option(
            "--allow-crate",
            requests.keys().map(CrateRequest::name_to_allow),
        );
        let refuse = repeat_option("--refuse-crate", requests.keys().map(ToString::to_string));
        lines.push(tr!(problem, names = list_names(&requests)));
        lines.push(tr!(for_student));
        lines.push(tr!(for_instructor, allow = allow, refuse = refuse));
    }
    lines
}

/// Writes the lines of [`describe_lacking`] to a terminal.
pub(crate) fn write_lacking<'a>(
    page: &mut Page,
    exercises: impl IntoIterator<Item = &'a ExerciseScore>,
) {
    let lines = describe_lacking(exercises);
    for line in &lines {
        page.text(0, WARNING, line);
    }
    if !lines.is_empty() {
        page.blank();
    }
}

/// Returns a line on the extra crates of `exercise`, if there are any.
pub(crate) fn describe_extra_crates(exercise: &ExerciseScore) -> Option<String> {
    if exercise.extra_crates.is_empty() {
        return None;
    }

    let names = exercise.extra_crates.join(", ");
    Some(tr!(
        "extra-crates-notice",
        exercise = exercise.id,
        names = names
    ))
}

/// Returns a list such as "`uuid@1` (ex01, ex02), `common` (ex03)".
fn list_names(requests: &Requests<'_>) -> String {
    let mut names = Vec::new();
    for (request, exercises) in requests {
        let name = if request.is_from_registry() {
            request.to_string()
        } else {
            request.package.clone()
        };
        names.push(format!("`{name}` ({})", exercises.join(", ")));
    }
    names.join(", ")
}

fn repeat_option(option: &str, values: impl Iterator<Item = String>) -> String {
    Vec::from_iter(values.map(|value| format!("{option} {value}"))).join(" ")
}
