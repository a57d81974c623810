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
pub(super) fn find(
    admitted: &Admitted,
    allowed: &[Library],
    triple: &str,
    messages: &[Message],
) -> Vec<CompileError> {
    let (sources, manifest) = (admitted.sources(), admitted.manifest());
    let errors = || messages.iter().filter(|message| message.is_error());
    let mut causes = Vec::new();
    let mut add = |file: &str, line, message: &str| {
        causes.push(CompileError {
            file: plain(file, MAX_MESSAGE),
            line,
            code: String::new(),
            message: plain(message, MAX_MESSAGE),
            rendered: String::new(),
        });
    };
    let is_needed = |path: &str| errors().any(|error| error.rendered.contains(path));
    for (path, reason) in sources
        .skipped
        .iter()
        .filter(|(path, _)| is_needed(path))
        .take(MAX_CAUSES)
    {
        add(path, 0, &format!("this file was not loaded: {reason}"));
    }

    let in_code: HashSet<_> = sources
        .files
        .values()
        .flat_map(|text| words(text))
        .collect();
    let in_errors: HashSet<_> = errors().flat_map(|error| words(&error.rendered)).collect();
    let dependencies = manifest.dependencies(triple);
    let used = dependencies
        .iter()
        .filter(|dependency| in_code.contains(&*dependency.name));
    let mismatches =
        used.filter_map(|one| Some((one, mismatch(one, allowed, in_errors.contains(&*one.name))?)));
    for (dependency, message) in mismatches.take(MAX_CAUSES) {
        add(FILE, manifest.line(&dependency.keys), &message);
    }

    if manifest.has_build_script() && !admitted.exercise().generated {
        let message =
            "build scripts are not run; remove this line and put the generated code in `src/`";
        add(FILE, manifest.line(&["package", "build"]), message);
    } else if sources
        .findings
        .iter()
        .any(|finding| finding.rule == "build-script")
        && errors().any(|error| error.text.contains("environment variable"))
    {
        // Cargo runs `build.rs` even if the manifest does not name it.
        let message =
            "build scripts are not run; put the code or values that `build.rs` generates in `src/`";
        add("build.rs", 0, message);
    }
    let edition_line = manifest.line(&["package", "edition"]);
    if manifest.lacks_workspace() && in_errors.contains("edition") {
        let message = "the workspace manifest was not found, so edition 2024 was used; write the edition here";
        add(FILE, edition_line, message);
    } else if edition_line == 0 && manifest.edition() == cargo_toml::Edition::E2015 {
        let message = "no edition is set, which means Rust 2015; add `edition = \"2024\"`";
        add(FILE, manifest.line(&["package"]), message);
    }
    causes
}

/// Describes how a dependency differs from the prebuilt crate, and what to write instead.
fn mismatch(
    dependency: &ActiveDependency<'_>,
    allowed: &[Library],
    in_errors: bool,
) -> Option<String> {
    let ActiveDependency { package, entry, .. } = dependency;
    let Some(library) = allowed.iter().find(|library| library.name == *package) else {
        let names: Vec<_> = ["std"]
            .into_iter()
            .chain(allowed.iter().map(|library| &*library.name))
            .collect();
        return in_errors.then(|| {
            format!(
                "`{package}` is not available in this exercise; remove it and use only: {}",
                names.join(", ")
            )
        });
    };
    let version = &library.version;
    if let Some(wanted) = entry
        .try_req()
        .ok()
        .filter(|wanted| !wanted.matches(version))
    {
        return Some(format!(
            "`{package}` {wanted} is requested, but the grader has {version}; write the version \"={version}\" and adapt the code"
        ));
    }
    if entry.detail().is_some() && !entry.is_crates_io() {
        return Some(format!(
            "the grader uses `{package}` from crates.io; replace this source with `version = \"={version}\"`"
        ));
    }
    let is_missing = |feature: &&str| {
        library
            .disabled_features
            .iter()
            .any(|disabled| disabled == feature)
    };
    let missing: Vec<_> = dependency
        .features
        .iter()
        .copied()
        .filter(is_missing)
        .collect();
    let lacks = if !missing.is_empty() {
        format!("the features {missing:?}; remove them")
    } else if in_errors
        && is_missing(&"default")
        && entry.detail().is_none_or(|detail| detail.default_features)
    {
        "its default features; write `default-features = false`".to_owned()
    } else {
        return None;
    };
    Some(format!(
        "the grader's `{package}` {version} is built without {lacks}, as in the starter Cargo.toml"
    ))
}
