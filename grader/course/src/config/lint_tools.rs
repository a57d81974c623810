//! The lints of an exercise, and the course's settings for the tools that run them.

use std::collections::BTreeSet;
use std::ops::Range;

use serde::Deserialize;
use toml::{Table, Value};

use crate::diagnostic::{Diagnostic, Location};
use crate::{Course, config};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::lint::{Lint, Tool};
use moulinette_model::locale;

/// The settings files of clippy and rustfmt that the root of a course may have. Each tool accepts
/// its file with or without a leading dot.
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

/// The table `[[lint]]` that declares one lint of an exercise, for problems that only the tools can
/// find.
pub struct Setting {
    id: String,
    /// The label and the text of exercise.toml, then those of course.toml.
    files: [(String, String); 2],
}

impl Setting {
    /// Returns the table of `lint`, which is a lint of `exercise`.
    pub fn new(course: &Course, exercise: &ExerciseId, lint: &Lint) -> Self {
        let own = format!("exercises/{exercise}/exercise.toml");
        let read = |path: &str| {
            (
                course.label(path),
                course.text(path).unwrap_or_default().into(),
            )
        };
        Self {
            id: lint.id.clone(),
            files: [read(&own), read("rubrics/course.toml")],
        }
    }

    /// Returns a problem at `key` of the table, such as `forbid.0`.
    pub fn problem(&self, key: &str, message: &str, remedy: &str) -> Diagnostic {
        let located = self.files.iter().find_map(|(label, text)| {
            config::report_in_lint((label, text), &self.id, key, (message, remedy))
        });
        located.unwrap_or_else(|| Diagnostic::about(&self.files[0].0, message, remedy))
    }
}

/// Returns a problem at these `bytes` of the settings file of `tool` for the exercise `id`.
pub fn problem_in_settings(
    course: &Course,
    id: &ExerciseId,
    tool: Tool,
    bytes: Option<Range<usize>>,
    message: String,
) -> Diagnostic {
    let path = settings_path(course, id, tool).unwrap_or_default();
    Diagnostic {
        file: course.label(&path),
        location: bytes.map(|bytes| Location::of(&settings(course, id, tool), bytes)),
        message,
        remedy: "correct or remove the setting".to_owned(),
    }
}

/// Returns the path among `forbidden` whose use a message of clippy reports. `code` is the
/// message's lint, with the prefix `clippy::`, and `text` is its first line.
///
/// Returns `None` for any other message, including one about a path that only the course's
/// `clippy.toml` disallows.
pub fn disallowed_path<'p>(code: &str, text: &str, forbidden: &'p [String]) -> Option<&'p str> {
    if !DISALLOWING_LINTS.contains(&code.strip_prefix("clippy::")?) {
        return None;
    }
    let mut paths = forbidden.iter().map(String::as_str);
    paths.find(|path| text.contains(&format!("`{path}`")))
}

/// Returns all lints of an exercise: the course-wide lints `of_course`, followed by the exercise's
/// `own` lints. A lint of the exercise replaces a course-wide lint with the same ID.
pub(crate) fn combine(of_course: &[Lint], own: &[Lint]) -> Vec<Lint> {
    let mut lints = of_course.to_vec();
    lints.retain(|lint| own.iter().all(|other| other.id != lint.id));
    lints.extend_from_slice(own);
    lints
}

/// Returns the description of the check that runs `lint`. The check's summary is in English.
pub(crate) fn to_check(lint: &Lint) -> CheckInfo {
    let summary = locale::with(Language::English, || lint.describe());
    let requirements = Vec::from_iter(lint.requirement.clone());
    CheckInfo::new(lint.check_id(), requirements, summary)
}

/// Returns the tools, such as clippy, that any lint of the course needs. Invalid files are skipped,
/// so this also works on a course whose catalog cannot be read.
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

/// Returns the path of the settings file of `tool`, such as `clippy.toml`, that applies to the
/// exercise `id`. A file in the exercise's folders wins over a file in the root of the course.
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

/// Returns the text of the settings file of `tool` for the exercise `id`. The text is empty if the
/// course has no such file.
pub fn settings(course: &Course, id: &ExerciseId, tool: Tool) -> String {
    let text = settings_path(course, id, tool).and_then(|path| course.text(&path));
    text.unwrap_or_default().into_owned()
}

/// Fails if a tool that one of the `lints` needs has a settings file that is not valid TOML.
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

/// Returns the text of a clippy.toml that extends the course's `settings`, so that clippy reports
/// every use of the forbidden `paths`.
///
/// A path does not tell which kind of item it names, so each path goes into the lists of all three
/// [`DISALLOWING_LINTS`].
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

/// An entry of a list of disallowed items in clippy.toml.
pub struct ListedPath {
    /// The path of the item, such as `std::mem::swap`.
    pub path: String,
    /// Whether the entry has `allow-invalid = true`, which says that the item need not exist.
    pub may_be_invalid: bool,
}

/// Returns the entries that the clippy.toml `settings` lists for `name`, which is one of the
/// [`DISALLOWING_LINTS`].
pub fn listed_paths(settings: &str, name: &str) -> Vec<ListedPath> {
    let table: Table = settings.parse().unwrap_or_default();
    let list = table.get(&name.replace('_', "-")).and_then(Value::as_array);

    let mut paths = Vec::new();
    for entry in list.into_iter().flatten() {
        if let Some(path) = entry.get("path").unwrap_or(entry).as_str() {
            paths.push(ListedPath {
                path: path.to_owned(),
                may_be_invalid: entry.get("allow-invalid").and_then(Value::as_bool) == Some(true),
            });
        }
    }
    paths
}

/// Replaces a leading `crate::` in a forbidden `path` with `crate_name`, since clippy needs the
/// name.
pub fn absolute_path(path: &str, crate_name: &str) -> String {
    match path.strip_prefix("crate::") {
        Some(rest) => format!("{crate_name}::{rest}"),
        None => path.to_owned(),
    }
}

/// Normalises the name of a clippy lint or group: `clippy::needless-return` becomes
/// `needless_return`.
pub fn clippy_name(written: &str) -> String {
    written.trim_start_matches("clippy::").replace('-', "_")
}
