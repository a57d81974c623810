//! The lints of an exercise, and the course's settings for the tools that run them.

use std::collections::BTreeSet;

use serde::Deserialize;
use toml::{Table, Value};

use crate::Course;
use crate::diagnostic::{Diagnostic, Location};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::lint::{Lint, Tool};
use moulinette_model::locale;

/// The settings files that the root of a course may have. Each tool accepts two names.
pub(crate) const ROOT_FILES: [&str; 4] = [
    "clippy.toml",
    ".clippy.toml",
    "rustfmt.toml",
    ".rustfmt.toml",
];

/// The lints of clippy that report a forbidden path. Each has a list of paths in clippy.toml.
pub const DISALLOWING_LINTS: [&str; 3] = [
    "disallowed_methods",
    "disallowed_types",
    "disallowed_macros",
];

/// Returns the lints of an exercise: those of the course that it does not replace, then its `own`.
pub(crate) fn combine(of_course: &[Lint], own: &[Lint]) -> Vec<Lint> {
    let mut lints = of_course.to_vec();
    lints.retain(|lint| own.iter().all(|other| other.id != lint.id));
    lints.extend_from_slice(own);
    lints
}

/// Returns the check of a lint.
pub(crate) fn to_check(lint: &Lint) -> CheckInfo {
    let summary = locale::with(Language::English, || lint.describe());
    let requirements = Vec::from_iter(lint.requirement.clone());
    CheckInfo::new(lint.check_id(), requirements, summary)
}

/// Returns the tools that any exercise needs. Invalid files are skipped, so this works on a course
/// that has no catalog yet.
pub fn needed_tools(course: &Course) -> BTreeSet<Tool> {
    #[derive(Deserialize)]
    struct File {
        lint: Vec<Lint>,
    }

    let mut paths = vec!["rubrics/course.toml".to_owned()];
    for id in course.entries("exercises") {
        paths.push(format!("exercises/{id}/exercise.toml"));
    }

    let mut tools = BTreeSet::new();
    for path in paths {
        if let Some(text) = course.text(&path)
            && let Ok(file) = toml::from_str::<File>(&text)
        {
            tools.extend(Tool::needed_by(&file.lint));
        }
    }
    tools
}

/// Returns the path of the settings of `tool` for an exercise, if the course has any.
pub fn settings_path(course: &Course, id: &ExerciseId, tool: Tool) -> Option<String> {
    let name = tool.settings_file();
    let candidates = [
        format!("exercises/{id}/{name}"),
        format!("templates/{id}/{name}"),
        format!("reference/{id}/{name}"),
        format!(".{name}"),
        name.to_owned(),
    ];
    candidates
        .into_iter()
        .find(|path| course.bytes(path).is_some())
}

/// Returns the text of those settings, which is empty if there are none.
pub fn settings(course: &Course, id: &ExerciseId, tool: Tool) -> String {
    let text = settings_path(course, id, tool).and_then(|path| course.text(&path));
    text.unwrap_or_default().into_owned()
}

/// Requires the settings of the tools that `lints` need to be TOML.
pub(crate) fn validate_settings(
    course: &Course,
    id: &ExerciseId,
    lints: &[Lint],
) -> Result<(), Diagnostic> {
    for tool in Tool::needed_by(lints) {
        let text = settings(course, id, tool);
        if let Some(path) = settings_path(course, id, tool)
            && let Err(error) = text.parse::<Table>()
        {
            return Err(Diagnostic {
                file: course.label(&path),
                location: error.span().map(|span| Location::of(&text, span)),
                message: error.message().to_owned(),
                remedy: "correct the TOML".to_owned(),
            });
        }
    }
    Ok(())
}

/// Returns a clippy.toml that has the course's `settings` and disallows the `paths`.
///
/// A path does not tell which kind of item it names, so each goes into all three lists.
pub fn disallow(settings: &str, paths: &[String]) -> String {
    if paths.is_empty() {
        return settings.to_owned();
    }

    let mut table: Table = settings.parse().unwrap_or_default();
    for lint in DISALLOWING_LINTS {
        let list = table.entry(lint.replace('_', "-"));
        // Clippy reports a value that is not a list.
        let Value::Array(entries) = list.or_insert(Value::Array(Vec::new())) else {
            continue;
        };

        for path in paths.iter().map(String::as_str) {
            entries.push(toml::toml! { path = path allow-invalid = true }.into());
        }
    }
    table.to_string()
}

/// Returns a forbidden `path` as clippy wants it, with the name of the exercise's crate for `crate`.
pub fn absolute_path(path: &str, crate_name: &str) -> String {
    match path.strip_prefix("crate::") {
        Some(rest) => format!("{crate_name}::{rest}"),
        None => path.to_owned(),
    }
}

/// Returns the name of a lint or group of clippy without `clippy::`, and with `_` for `-`.
pub fn clippy_name(written: &str) -> String {
    written.trim_start_matches("clippy::").replace('-', "_")
}
