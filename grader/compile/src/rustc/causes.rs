//! Explains why a crate that builds with cargo may have failed to build here.

use std::collections::HashSet;

use crate::diagnostics::Message;
use crate::kit::Library;
use moulinette_model::run_results::CompileError;
use moulinette_model::text::plain;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::words;
use moulinette_submission::student_manifest::{ActiveDependency, FILE};

/// Maximum number of skipped files, and of dependencies, that are reported.
const MAX_CAUSES: usize = 5;

/// Maximum length of a message, in characters.
const MAX_MESSAGE: usize = 600;

/// Returns the skipped files and the manifest lines that may have caused the errors in `messages`.
///
/// A skipped file is one that was submitted but not loaded. `allowed` are the prebuilt crates that
/// the submission may use, and the target `triple` selects its platform-specific dependencies.
pub(super) fn find(
    admitted: &Admitted,
    allowed: &[Library],
    triple: &str,
    messages: &[Message],
) -> Vec<CompileError> {
    let errors: Vec<&Message> = messages
        .iter()
        .filter(|message| message.is_error())
        .collect();
    let error_words: HashSet<&str> = errors
        .iter()
        .flat_map(|error| words(&error.rendered))
        .collect();

    let mut causes = skipped_files(admitted, &errors);
    causes.extend(mismatched_dependencies(
        admitted,
        allowed,
        triple,
        &error_words,
    ));
    causes.extend(build_script(admitted, &errors));
    causes.extend(edition(admitted, &error_words));
    causes
}

/// Reports the files that were not loaded and that an error names.
fn skipped_files(admitted: &Admitted, errors: &[&Message]) -> Vec<CompileError> {
    let mut causes = Vec::new();
    for (path, reason) in &admitted.sources().skipped {
        if errors.iter().any(|error| error.rendered.contains(path)) {
            causes.push(cause(
                path,
                0,
                &format!("this file was not loaded: {reason}"),
            ));
        }
        if causes.len() == MAX_CAUSES {
            break;
        }
    }
    causes
}

/// Reports the dependencies that the code names and that differ from the prebuilt crates.
fn mismatched_dependencies(
    admitted: &Admitted,
    allowed: &[Library],
    triple: &str,
    error_words: &HashSet<&str>,
) -> Vec<CompileError> {
    let manifest = admitted.manifest();
    let code = admitted.sources().files.values();
    let code_words: HashSet<&str> = code.flat_map(|text| words(text)).collect();

    let mut causes = Vec::new();
    for dependency in manifest.dependencies(triple, &admitted.exercise().cargo.cfg) {
        let is_used = code_words.contains(&*dependency.name);
        let is_in_errors = error_words.contains(&*dependency.name);
        if is_used && let Some(message) = mismatch(&dependency, allowed, is_in_errors) {
            causes.push(cause(FILE, manifest.line(&dependency.keys), &message));
        }
        if causes.len() == MAX_CAUSES {
            break;
        }
    }
    causes
}

/// Reports a build script whose output the crate may need.
fn build_script(admitted: &Admitted, errors: &[&Message]) -> Option<CompileError> {
    let manifest = admitted.manifest();
    if manifest.has_build_script() && !admitted.exercise().generated {
        let message =
            "build scripts are not run; remove this line and put the generated code in `src/`";
        return Some(cause(FILE, manifest.line(&["package", "build"]), message));
    }

    // Cargo runs `build.rs` even if the manifest does not name it.
    let findings = &admitted.sources().findings;
    let has_script_file = findings
        .iter()
        .any(|finding| finding.rule == "build-script");
    let lacks_variable = errors
        .iter()
        .any(|error| error.text.contains("environment variable"));
    if has_script_file && lacks_variable {
        let message =
            "build scripts are not run; put the code or values that `build.rs` generates in `src/`";
        return Some(cause("build.rs", 0, message));
    }
    None
}

/// Reports an edition that the student probably did not intend.
fn edition(admitted: &Admitted, error_words: &HashSet<&str>) -> Option<CompileError> {
    let manifest = admitted.manifest();
    let edition_line = manifest.line(&["package", "edition"]);
    if manifest.lacks_workspace() && error_words.contains("edition") {
        let message = "the workspace manifest was not found, so edition 2024 was used; write the edition here";
        return Some(cause(FILE, edition_line, message));
    }

    let is_unset = edition_line == 0;
    if is_unset && manifest.edition() == cargo_toml::Edition::E2015 {
        let message = "no edition is set, which means Rust 2015; add `edition = \"2024\"`";
        return Some(cause(FILE, manifest.line(&["package"]), message));
    }
    None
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

/// Describes how a dependency differs from the prebuilt crate, and what to write instead.
///
/// Returns `None` if no difference matters. A dependency that is not among the `allowed` crates
/// matters only if a compiler error names it.
///
/// `is_in_errors` says whether a compiler error names the dependency.
fn mismatch(
    dependency: &ActiveDependency<'_>,
    allowed: &[Library],
    is_in_errors: bool,
) -> Option<String> {
    let ActiveDependency { package, entry, .. } = dependency;
    let Some(library) = allowed.iter().find(|library| library.name == *package) else {
        return is_in_errors.then(|| describe_unavailable(package, allowed));
    };

    let version = &library.version;
    if let Ok(wanted) = entry.try_req()
        && !wanted.matches(version)
    {
        return Some(format!(
            "`{package}` {wanted} is requested, but the grader has {version}; write the version \"={version}\" and adapt the code"
        ));
    }

    // The entry is a table that names another source, such as `git` or `path`.
    if entry.detail().is_some() && !entry.is_crates_io() {
        return Some(format!(
            "the grader uses `{package}` from crates.io; replace this source with `version = \"={version}\"`"
        ));
    }

    let features = missing_features(dependency, library, is_in_errors)?;
    Some(format!(
        "the grader's `{package}` {version} is built without {features}, as in the starter Cargo.toml"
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

/// Names the features that `dependency` asks for and `library` lacks, with advice. Default features
/// count only if a compiler error names the dependency.
fn missing_features(
    dependency: &ActiveDependency<'_>,
    library: &Library,
    is_in_errors: bool,
) -> Option<String> {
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
    if is_in_errors && wants_defaults && is_disabled("default") {
        return Some("its default features; write `default-features = false`".to_owned());
    }
    None
}
