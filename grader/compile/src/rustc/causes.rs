//! Explains why a crate that builds with cargo has failed to build in the grader.
//!
//! A *cause* is a difference from cargo, such as a build script that is not run. A cause is
//! reported before a compiler error only if the error is about it. An incompatible version of a
//! crate can cause errors that never name the crate, so that difference is always mentioned, after
//! the first error.

use std::path::Path;

use crate::diagnostics::{MAX_SHOWN_ERRORS, Message, own_location};
use crate::general_crates::{UNRESOLVED, find_library};
use crate::kit::{ExerciseKit, Library};
use moulinette_course::manifest::BUILD_SCRIPT;
use moulinette_course::rust::{cfg::Cfg, items};
use moulinette_model::crates::{Series, may_be_imported_as};
use moulinette_model::run_results::CompileError;
use moulinette_model::text::plain;
use moulinette_submission::policy::{Admitted, rules};
use moulinette_submission::sources::{Sources, relative_to, words};
use moulinette_submission::student_manifest::{ActiveDependency, FILE};

/// Maximum length of a message, in characters.
const MAX_MESSAGE: usize = 600;

/// Returns the `shown` compile errors of a submission, with explanations inserted where an error
/// results from a difference between the grader and cargo. Such a *cause* is, for example, a build
/// script that is not run. Each cause has the form of an error, and is inserted once, before the
/// first error that it explains.
///
/// `shown` are the first errors among the compiler's `messages`, in the same order. `kit` has
/// the prebuilt crates that the submission may use, and the target `triple` selects its
/// platform-specific dependencies. `root` is the folder that the sources were compiled in.
pub(super) fn insert(
    shown: Vec<CompileError>,
    messages: &[Message],
    admitted: &Admitted,
    kit: &ExerciseKit,
    triple: &str,
    root: &Path,
) -> Vec<CompileError> {
    let course_cfgs = &admitted.exercise().cargo.cfg;
    let dependencies = admitted.manifest().dependencies(triple, course_cfgs);
    let mut errors = messages.iter().filter(|message| message.is_error());

    let mut explained = Vec::new();
    for (index, mut shown_error) in shown.into_iter().enumerate() {
        if let Some(error) = errors.next().filter(|_| index < MAX_SHOWN_ERRORS) {
            shown_error.release = find_release(admitted, &dependencies, kit, error);

            let found = skipped_file(admitted, error)
                .or_else(|| outside_file(error, root))
                .or_else(|| build_script(admitted, error))
                .or_else(|| mismatched_dependency(admitted, &dependencies, kit, error))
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
        let mut code = admitted
            .sources()
            .files
            .values()
            .flat_map(|text| words(text));
        if !explained.iter().any(is_reported)
            && let Some(cause) = incompatible_version(admitted, dependency, kit)
            && code.any(|word| word == &*dependency.name)
        {
            insert_after_first(&mut explained, cause);
        }
    }

    if let Some(cause) = edited_proto_file(admitted) {
        insert_after_first(&mut explained, cause);
    }
    explained
}

fn insert_after_first(errors: &mut Vec<CompileError>, cause: CompileError) {
    let position = errors.len().min(1);
    errors.insert(position, cause);
}

/// Returns an explanation if a `.proto` file of the starter is missing, or differs in more than its
/// comments and layout.
fn edited_proto_file(admitted: &Admitted) -> Option<CompileError> {
    for (path, original) in admitted.exercise().fixed_proto_files() {
        let submitted = admitted.sources().assets.get(path);
        if submitted.is_none_or(|file| proto_words(file) != proto_words(original)) {
            let message = "the grader generates code from the course's version of this file, which your work lacks; use the starter's file";
            return Some(cause(path, 0, message));
        }
    }
    None
}

/// Returns the words of a `.proto` file outside its line comments.
fn proto_words(file: &[u8]) -> Vec<String> {
    let mut found = Vec::new();
    for line in String::from_utf8_lossy(file).lines() {
        let code = line.split("//").next().unwrap_or_default();
        found.extend(words(code).map(str::to_owned));
    }
    found
}

/// Returns an explanation if the version that `dependency` asks for is incompatible with every
/// version that the exercise offers.
fn incompatible_version(
    admitted: &Admitted,
    dependency: &ActiveDependency<'_>,
    kit: &ExerciseKit,
) -> Option<CompileError> {
    let package = &dependency.package;
    let library =
        find_library(dependency, &kit.allowed, &kit.general).filter(|it| !it.is_rebuilt)?;
    let version = &library.version;
    let wanted = dependency.entry.try_req().ok()?;

    // The kit lacks the general crates that the code does not use.
    let mut general = admitted.exercise().general_crates.iter();
    let is_offered = general.any(|it| it.is_version_of(package) && it.series.is_compatible(wanted));
    if is_offered || Series::of(version).is_compatible(wanted) {
        return None;
    }

    let message = format!(
        "`{package}` {wanted} is requested, but the grader has {version}; if cargo builds your code, write the version \"={version}\" and adapt the code"
    );
    let line = admitted.manifest().line(&dependency.keys);
    Some(CompileError {
        incompatible_crate: Some(plain(package, MAX_MESSAGE)),
        ..cause(FILE, line, &message)
    })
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

/// Returns the policy's rule if `error` is about a file outside `root`, the folder of the crate.
fn outside_file(error: &Message, root: &Path) -> Option<CompileError> {
    let path = quoted(error.text.strip_prefix("couldn't read ")?).next()?;
    if relative_to(root, root.join(path).to_str()?).is_some() {
        return None;
    }

    let (file, line, _) = own_location(error, root)?;
    let rule = rules::INCLUSION.id;
    let message = format!(
        "the rule `{rule}` forbids a file outside the crate's folder; move the file, or share it as a crate"
    );
    Some(cause(&file, line, &message))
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
/// among the crates of `kit`, or that differs from the prebuilt crate.
fn mismatched_dependency(
    admitted: &Admitted,
    dependencies: &[ActiveDependency<'_>],
    kit: &ExerciseKit,
    error: &Message,
) -> Option<CompileError> {
    dependencies.iter().find_map(|dependency| {
        let message = match find_library(dependency, &kit.allowed, &kit.general) {
            None if is_unresolved(error, &dependency.name) => {
                describe_unavailable(dependency, admitted)
            }
            Some(library) if concerns(error, &dependency.name, library, admitted.sources()) => {
                if let Some(cause) = incompatible_version(admitted, dependency, kit) {
                    return Some(cause);
                }
                mismatch(dependency, library)?
            }
            _ => return None,
        };
        let line = admitted.manifest().line(&dependency.keys);
        Some(cause(FILE, line, &message))
    })
}

/// Returns the value of [`CompileError::release`] for `error`.
fn find_release(
    admitted: &Admitted,
    dependencies: &[ActiveDependency<'_>],
    kit: &ExerciseKit,
    error: &Message,
) -> Option<String> {
    let sources = admitted.sources();
    dependencies.iter().find_map(|dependency| {
        let library = find_library(dependency, &kit.allowed, &kit.general)?;
        let name = &dependency.name;
        let is_concerned =
            concerns(error, name, library, sources) || names_import(error, name, sources);
        (is_concerned && !library.has_own_source)
            .then(|| format!("{}@{}", library.package, library.version))
    })
}

/// Returns whether the first line of `error` quotes a name that its file imports from the crate `name`.
fn names_import(error: &Message, name: &str, sources: &Sources) -> bool {
    let Some(text) = error
        .spans
        .iter()
        .find_map(|span| sources.files.get(&span.file))
    else {
        return false;
    };

    let quoted_words = Vec::from_iter(quoted(&error.text).flat_map(words));
    let items = items::read(text, Cfg::host());
    let mut imports = items::walk(&items).flat_map(|(item, _)| &item.imports);
    imports.any(|it| it.root() == name && quoted_words.contains(&it.name.as_str()))
}

/// Returns the pieces of code that `text` has between backticks.
fn quoted(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// Returns whether `code` is a path that starts at the crate `name`.
fn starts_at(code: &str, name: &str) -> bool {
    code.split("::")
        .find(|segment| !segment.is_empty())
        .is_some_and(|first| may_be_imported_as(name, first))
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
        ..CompileError::default()
    }
}

/// Describes how a `dependency` in the student's manifest differs from the grader's prebuilt
/// `library` in source or features, and what to write instead. Returns `None` if there is
/// no such difference.
fn mismatch(dependency: &ActiveDependency<'_>, library: &Library) -> Option<String> {
    let package = &dependency.package;
    let version = &library.version;

    if dependency.has_own_source() && !library.has_own_source {
        return Some(format!(
            "the grader uses `{package}` from crates.io; replace this source with `version = \"={version}\"`"
        ));
    }

    let features = missing_features(dependency, library)?;
    Some(format!(
        "the grader's `{package}` {version} is built without {features}"
    ))
}

fn describe_unavailable(dependency: &ActiveDependency<'_>, admitted: &Admitted) -> String {
    let package = &dependency.package;
    if dependency.is_students_crate {
        format!("`{package}` depends on this crate in turn; remove the cycle")
    } else if dependency.has_path() {
        format!("`{package}` could not be read from a folder inside the submission")
    } else if admitted.exercise().excludes_crate(package) {
        format!(
            "the rule `excluded_crates` of this exercise forbids `{package}`; use the crates that the statement lists"
        )
    } else {
        format!("`{package}` is not available in this exercise")
    }
}

/// Returns the end of a message about the features that `dependency` asks for and `library` lacks:
/// their names, and what to write instead. Returns `None` if no feature is missing.
fn missing_features(dependency: &ActiveDependency<'_>, library: &Library) -> Option<String> {
    match library.missing_features(dependency).as_slice() {
        [] => None,
        ["default"] => Some("its default features; write `default-features = false`".to_owned()),
        [named @ .., "default"] | named => Some(format!("the features {named:?}; remove them")),
    }
}
