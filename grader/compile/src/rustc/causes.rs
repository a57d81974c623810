//! Explains why a crate that builds with cargo has failed to build in the grader.
//!
//! A *cause* is a difference from cargo, such as a build script that is not run. A cause is
//! reported before a compiler error only if the error is about it. Another version of a crate can
//! cause errors that never name the crate, so that difference is always mentioned, after the first
//! error.

use super::manifest_settings::find_prebuilt;
use crate::diagnostics::Message;
use crate::kit::Library;
use moulinette_course::manifest::BUILD_SCRIPT;
use moulinette_model::run_results::CompileError;
use moulinette_model::text::plain;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::{Sources, words};
use moulinette_submission::student_manifest::{ActiveDependency, FILE};

/// Maximum length of a message, in characters.
const MAX_MESSAGE: usize = 600;

/// The errors for an import, a path or an `extern crate` that cannot be resolved.
const UNRESOLVED: [&str; 3] = ["E0432", "E0433", "E0463"];

/// Returns the `shown` compile errors of a submission, with explanations inserted where an error
/// results from a difference between the grader and cargo. Such a *cause* is, for example, a build
/// script that is not run. Each cause has the form of an error, and is inserted once, before the
/// first error that it explains.
///
/// `shown` are the first errors among the compiler's `messages`, in the same order. `allowed` are
/// the prebuilt crates that the submission may use, and the target `triple` selects its
/// platform-specific dependencies.
pub(super) fn insert(
    shown: Vec<CompileError>,
    messages: &[Message],
    admitted: &Admitted,
    allowed: &[Library],
    triple: &str,
) -> Vec<CompileError> {
    let course_cfgs = &admitted.exercise().cargo.cfg;
    let dependencies = admitted.manifest().dependencies(triple, course_cfgs);
    let mut errors = messages.iter().filter(|message| message.is_error());

    let mut explained = Vec::new();
    for shown_error in shown {
        if let Some(error) = errors.next() {
            let found = skipped_file(admitted, error)
                .or_else(|| build_script(admitted, error))
                .or_else(|| mismatched_dependency(admitted, &dependencies, allowed, error))
                .or_else(|| missing_workspace(admitted, error));
            if let Some(cause) = found
                && !explained.contains(&cause)
            {
                explained.push(cause);
            }
        }
        explained.push(shown_error);
    }

    for dependency in &dependencies {
        let line = admitted.manifest().line(&dependency.keys);
        let is_reported = |error: &CompileError| error.file == FILE && error.line == line;
        if !explained.iter().any(is_reported)
            && let Some(message) = other_version(dependency, allowed, admitted.sources())
        {
            explained.insert(explained.len().min(1), cause(FILE, line, &message));
        }
    }
    explained
}

/// Names both versions of a `dependency` that the code in `sources` uses, if the requested version
/// is not that of the prebuilt crate among `allowed`.
fn other_version(
    dependency: &ActiveDependency<'_>,
    allowed: &[Library],
    sources: &Sources,
) -> Option<String> {
    let version = &find_prebuilt(dependency, allowed)?.version;
    let wanted = dependency.entry.try_req().ok()?;

    let mut code = sources.files.values().flat_map(|text| words(text));
    if wanted.matches(version) || !code.any(|word| word == &*dependency.name) {
        return None;
    }

    let package = &dependency.package;
    Some(format!(
        "`{package}` {wanted} is requested, but the grader has {version}; if cargo builds your code, write the version \"={version}\" and adapt the code"
    ))
}

/// Returns an error that tells the student to set an edition: the manifest names none, although the
/// code needs the course's `edition`.
pub(super) fn unset_edition(admitted: &Admitted, edition: &str) -> CompileError {
    let message =
        format!("no edition is set, which means Rust 2015; add `edition = \"{edition}\"`");
    cause(FILE, admitted.manifest().line(&["package"]), &message)
}

/// Returns the compiler's own words about an error, without the code that it quotes.
fn statements(error: &Message) -> impl Iterator<Item = &String> {
    let labels = error.spans.iter().map(|span| &span.label);
    [&error.text].into_iter().chain(labels).chain(&error.help)
}

/// Returns an explanation if the compiler's `error` mentions a file that was submitted, but that
/// the grader did not load.
fn skipped_file(admitted: &Admitted, error: &Message) -> Option<CompileError> {
    for (path, reason) in &admitted.sources().skipped {
        if path != BUILD_SCRIPT && statements(error).any(|text| text.contains(path)) {
            let message = format!("this file was not loaded: {reason}");
            return Some(cause(path, 0, &message));
        }
    }
    None
}

/// Returns the explanation that build scripts are not run, if the submission has a build script and
/// `error` is about an environment variable that the script could have set.
fn build_script(admitted: &Admitted, error: &Message) -> Option<CompileError> {
    if admitted.exercise().generated || !error.text.contains("environment variable") {
        return None;
    }

    let manifest = admitted.manifest();
    if manifest.has_build_script() {
        let message =
            "build scripts are not run; remove this line and put the generated code in `src/`";
        return Some(cause(FILE, manifest.line(&["package", "build"]), message));
    }

    // Cargo runs `build.rs` even if the manifest does not name it.
    let reason = admitted.sources().skipped.get(BUILD_SCRIPT)?;
    Some(cause(BUILD_SCRIPT, 0, &reason.text))
}

/// Returns an explanation if `error` is about one of the submission's `dependencies` that is not
/// among the prebuilt `allowed` crates, or that differs from the prebuilt crate.
fn mismatched_dependency(
    admitted: &Admitted,
    dependencies: &[ActiveDependency<'_>],
    allowed: &[Library],
    error: &Message,
) -> Option<CompileError> {
    dependencies.iter().find_map(|dependency| {
        let message = match find_prebuilt(dependency, allowed) {
            None if is_unresolved(error, &dependency.name) => {
                describe_unavailable(&dependency.package, allowed)
            }
            Some(library) if concerns(error, &dependency.name, library, admitted.sources()) => {
                mismatch(dependency, library)?
            }
            _ => return None,
        };
        let line = admitted.manifest().line(&dependency.keys);
        Some(cause(FILE, line, &message))
    })
}

/// Returns the pieces of code that `text` has between backticks.
fn quoted(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// Returns whether `code` is a path that starts at the crate `name`.
fn starts_at(code: &str, name: &str) -> bool {
    code.split("::").find(|segment| !segment.is_empty()) == Some(name)
}

/// Returns whether the error is that the crate `name` cannot be found.
fn is_unresolved(error: &Message, name: &str) -> bool {
    UNRESOLVED.contains(&error.code.as_str())
        && quoted(&error.text).any(|code| starts_at(code, name))
}

/// Returns whether the error is about an item of `library`, which the submission imports as `name`.
///
/// This is the case if the error names the crate, points into the crate's source, or has a note on
/// a line that imports from the crate.
fn concerns(error: &Message, name: &str, library: &Library, sources: &Sources) -> bool {
    let prefix = format!("{name}::");
    let mut code = statements(error).flat_map(|text| quoted(text));
    let is_named = code.any(|code| code == name || code.contains(&prefix));

    let folder = format!("/{}_{}/", library.package, library.version).replace('-', "_");
    let mut spans = error.spans.iter().chain(&error.related);
    let points_into_crate = spans.any(|span| span.file.replace('-', "_").contains(&folder));

    let has_note_on_import = error.related.iter().any(|span| {
        let text = sources.files.get(&span.file).map_or("", String::as_str);
        let line = text.lines().nth(span.line.saturating_sub(1) as usize);
        line.is_some_and(|line| line.contains(&format!("use {prefix}")))
    });
    is_named || points_into_crate || has_note_on_import
}

/// Returns an explanation if `error` is about editions, and the submission inherits its edition
/// from a workspace whose manifest is missing.
fn missing_workspace(admitted: &Admitted, error: &Message) -> Option<CompileError> {
    let manifest = admitted.manifest();
    let mut own_words = statements(error).flat_map(|text| words(text));
    if !manifest.lacks_workspace() || !own_words.any(|word| word == "edition") {
        return None;
    }

    let message = "the workspace manifest was not found, so the course's edition was used; write the edition here";
    Some(cause(FILE, manifest.line(&["package", "edition"]), message))
}

/// Returns an error at a line of `file`, or about the whole file if `line` is 0.
fn cause(file: &str, line: u32, message: &str) -> CompileError {
    CompileError {
        file: plain(file, MAX_MESSAGE),
        line,
        code: String::new(),
        message: plain(message, MAX_MESSAGE),
        rendered: String::new(),
    }
}

/// Describes how a `dependency` in the student's manifest differs from the grader's prebuilt
/// `library` in version, source or features, and what to write instead. Returns `None` if there is
/// no such difference.
fn mismatch(dependency: &ActiveDependency<'_>, library: &Library) -> Option<String> {
    let ActiveDependency { package, entry, .. } = dependency;
    let version = &library.version;
    if let Ok(wanted) = entry.try_req()
        && !wanted.matches(version)
    {
        return Some(format!(
            "`{package}` {wanted} is requested, but the grader has {version}; write the version \"={version}\" and adapt the code"
        ));
    }

    // The dependency is a table that names another source, such as `git` or `path`.
    let has_own_source = entry.detail().is_some() && !entry.is_crates_io();
    if has_own_source && !library.has_own_source {
        return Some(format!(
            "the grader uses `{package}` from crates.io; replace this source with `version = \"={version}\"`"
        ));
    }

    let features = missing_features(dependency, library)?;
    Some(format!(
        "the grader's `{package}` {version} is built without {features}"
    ))
}

fn describe_unavailable(package: &str, allowed: &[Library]) -> String {
    let mut names = vec!["std"];
    names.extend(allowed.iter().map(|library| library.name.as_str()));
    format!(
        "`{package}` is not available in this exercise; remove it and use only: {}",
        names.join(", ")
    )
}

/// Returns the end of a message about the features that `dependency` asks for and `library` lacks:
/// their names, and what to write instead. Returns `None` if no feature is missing.
fn missing_features(dependency: &ActiveDependency<'_>, library: &Library) -> Option<String> {
    let is_disabled = |feature: &str| library.disabled_features.iter().any(|name| name == feature);

    let requested = dependency.features.iter().copied();
    let missing: Vec<_> = requested.filter(|feature| is_disabled(feature)).collect();
    if !missing.is_empty() {
        return Some(format!("the features {missing:?}; remove them"));
    }

    let wants_defaults = dependency
        .entry
        .detail()
        .is_none_or(|detail| detail.default_features);
    if wants_defaults && is_disabled("default") {
        return Some("its default features; write `default-features = false`".to_owned());
    }
    None
}
