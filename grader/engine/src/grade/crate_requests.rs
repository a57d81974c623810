//! Finds what a submission that fails to compile has asked for, and has not got.
//!
//! Scoring turns these requests into a provisional mark, for every command.

use std::collections::BTreeSet;

use moulinette_compile::context::Context;
use moulinette_compile::general_crates::{find_library, unresolved_crate, used_dependencies};
use moulinette_compile::kit::{Library, StudentsCrate};
use moulinette_course::manifest::BUILD_SCRIPT;
use moulinette_model::crates::{CrateRequest, GeneralCrate, RequestKind, Series, note_extra_crate};
use moulinette_model::exercise::Exercise;
use moulinette_model::run_results::CompileError;
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;
use moulinette_submission::student_manifest::{ActiveDependency, FILE, StudentManifest};

/// The codes of rustc's errors for an unstable feature, and for `#![feature]` on a stable release.
const UNSTABLE_CODES: [&str; 2] = ["E0658", "E0554"];

/// The words of those errors that have no code, such as for a function that is not yet `const`.
const UNSTABLE_WORDS: [&str; 3] = ["is not yet stable", "is unstable", "is experimental"];

/// The pieces of code with which work depends on a platform other than the grader's.
const PLATFORM_CODE: [&str; 8] = [
    "(windows)",
    "arch::aarch64",
    "os::darwin",
    "os::macos",
    "os::windows",
    "target_arch",
    "target_family",
    "target_os",
];

/// Returns a note with the version of each extra crate that `context` has. `chosen` are the crates
/// that were asked of the kit, which may have brought a later release of another crate along.
pub(super) fn note_extra_crates(
    context: &Context,
    chosen: &BTreeSet<GeneralCrate>,
) -> Vec<Finding> {
    let offered = context.package.exercise.general_crates.iter();

    let mut notes = Vec::new();
    for extra in offered.filter(|it| it.is_extra) {
        let mut libraries = context.kit.general.iter().chain(&context.kit.allowed);
        let Some(library) = libraries.find(|it| it.is_build_of(extra)) else {
            continue;
        };

        let has_later_release = extra
            .later_release
            .as_ref()
            .is_some_and(|it| library.version >= *it);
        if has_later_release || chosen.contains(extra) {
            notes.push(note_extra_crate(&extra.package, &library.version));
        }
    }
    notes
}

/// Returns a finding for each request of `admitted`, whose build in `context` has these `errors`.
///
/// Only the first errors are known. If they show that any crate is missing, all missing crates
/// that the code names are returned, so that the instructor is asked once. Later releases are
/// always returned.
pub(super) fn find(
    context: &Context,
    admitted: &Admitted,
    errors: &[CompileError],
) -> Vec<Finding> {
    let host = context.env.toolchain.host();

    let mut missing = Vec::new();
    let mut later_releases = Vec::new();
    let mut do_errors_show_lack = errors.iter().any(|it| unresolved_crate(it).is_some());
    for StudentsCrate {
        prefix,
        code,
        supplied,
    } in context.kit.students_crates(admitted)
    {
        let file = format!("{prefix}{FILE}");
        let has_error_at = |line| errors.iter().any(|it| it.file == file && it.line == line);
        let in_manifest = |finding| Finding {
            file: file.clone(),
            ..finding
        };

        if let Some(finding) = check_package(context, code.manifest(), has_error_at) {
            do_errors_show_lack = true;
            missing.push(in_manifest(finding));
        }

        for dependency in used_dependencies(code, host, errors) {
            let linked = find_library(&dependency, supplied, &context.kit.general);
            let Some(mut request) = find_request(&dependency, linked, supplied) else {
                continue;
            };

            // A shared crate may need an excluded crate for another exercise.
            let is_shared = !prefix.is_empty();
            if is_shared
                && request.kind() == RequestKind::Crate
                && code.exercise().excludes_crate(&request.package)
            {
                request = CrateRequest::new(&request.package, CrateRequest::EXCLUDED);
            }

            // No decision can help work that also needs a forbidden crate.
            let line = code.manifest().line(&dependency.keys);
            let exercise = code.exercise();
            let is_forbidden = is_forbidden(&request, exercise);
            if is_forbidden && linked.is_none() && has_error_at(line) {
                return Vec::new();
            }
            if is_forbidden
                || !request.has_plain_names()
                || request.is_served_by(&exercise.general_crates)
            {
                continue;
            }

            let finding = in_manifest(request.to_finding(line));
            if request.kind() == RequestKind::LaterRelease {
                later_releases.push(finding);
            } else {
                // Another version, or a missing feature, can cause errors that never name the crate.
                do_errors_show_lack |= has_error_at(line) || linked.is_some();
                missing.push(finding);
            }
        }
    }

    if !do_errors_show_lack {
        missing.clear();
    }
    missing.extend(request_build_script(context, admitted));
    missing.extend(request_later_rust(errors));
    missing.extend(request_other_platform(admitted));
    [missing, later_releases].concat()
}

/// Returns a request if a crate of `admitted` has a build script that is not the course's. Such a
/// script can write any source file, so any failed check may be due to it.
pub(super) fn request_build_script(context: &Context, admitted: &Admitted) -> Option<Finding> {
    let request = CrateRequest::new(BUILD_SCRIPT, CrateRequest::SCRIPT);
    for StudentsCrate { prefix, code, .. } in context.kit.students_crates(admitted) {
        let names_own_script = code.manifest().has_build_script() && !code.exercise().generated;
        let (file, line) = if code.sources().skipped.contains_key(BUILD_SCRIPT) {
            (BUILD_SCRIPT, 0)
        } else if names_own_script {
            (FILE, code.manifest().line(&["package", "build"]))
        } else {
            continue;
        };

        return Some(Finding {
            file: format!("{prefix}{file}"),
            ..request.to_finding(line)
        });
    }
    None
}

/// Returns a request at the first of `errors` in which rustc calls a feature unstable.
fn request_later_rust(errors: &[CompileError]) -> Option<Finding> {
    let error = errors.iter().find(|error| {
        UNSTABLE_CODES.contains(&error.code.as_str())
            || UNSTABLE_WORDS.iter().any(|it| error.message.contains(it))
    })?;

    let request = CrateRequest::new("rust", CrateRequest::UNSTABLE);
    Some(Finding {
        file: error.file.clone(),
        ..request.to_finding(error.line)
    })
}

/// Returns a request at the first line of the student's own that has [`PLATFORM_CODE`]. Such code may
/// hide any function from the grader, so any failed check may be due to it.
pub(super) fn request_other_platform(admitted: &Admitted) -> Option<Finding> {
    let starter = &admitted.exercise().starter.files;
    for (file, text) in admitted.sources().all_files() {
        let original = starter.get(&file).map(|it| String::from_utf8_lossy(it));
        let original = original.unwrap_or_default();
        let needs_platform = |line: &str| {
            let code = line.split("//").next().unwrap_or(line);
            PLATFORM_CODE.iter().any(|it| code.contains(it)) && !original.contains(code.trim())
        };

        if let Some((line, _)) = (1..).zip(text.lines()).find(|(_, it)| needs_platform(it)) {
            let request = CrateRequest::new("platform", CrateRequest::OTHER_PLATFORM);
            return Some(Finding {
                file,
                ..request.to_finding(line)
            });
        }
    }
    None
}

/// Returns a request if the `[package]` of `manifest` needs a missing workspace or a later compiler.
/// `has_error_at` tells whether an error points at a line of the manifest.
fn check_package(
    context: &Context,
    manifest: &StudentManifest,
    has_error_at: impl Fn(u32) -> bool,
) -> Option<Finding> {
    let edition_line = manifest.line(&["package", "edition"]);
    if manifest.lacks_workspace() && has_error_at(edition_line) {
        return Some(request_workspace().to_finding(edition_line));
    }

    // The compiler's version starts like `rustc 1.95.0`.
    let wanted = manifest.rust_version()?;
    let installed = context.env.toolchain.version().split(' ').nth(1)?;
    if wanted <= installed.parse().ok()? {
        return None;
    }

    let request = CrateRequest::new(&format!("rust-{wanted}"), CrateRequest::OTHER_SOURCE);
    Some(request.to_finding(manifest.line(&["package", "rust-version"])))
}

fn request_workspace() -> CrateRequest {
    CrateRequest::new("workspace", CrateRequest::FOLDER)
}

/// Returns a request unless the `linked` library is what `dependency` asks for. `supplied` are the
/// exercise's own crates.
fn find_request(
    dependency: &ActiveDependency<'_>,
    linked: Option<&Library>,
    supplied: &[Library],
) -> Option<CrateRequest> {
    // Without the workspace, neither the version nor the source of the dependency is known.
    let lacks_workspace = dependency.entry.try_req().is_err();
    if lacks_workspace && !linked.is_some_and(|it| supplied.contains(it)) {
        return Some(request_workspace());
    }

    let Some(library) = linked.filter(|it| it.serves(dependency)) else {
        return Some(to_request(dependency));
    };
    let release = library.find_later_release(dependency)?;
    Some(CrateRequest {
        version: release.to_string(),
        ..to_request(dependency)
    })
}

/// Returns whether `exercise` excludes the requested crate, or its completion fixes the version.
fn is_forbidden(request: &CrateRequest, exercise: &Exercise) -> bool {
    if matches!(
        request.kind(),
        RequestKind::Folder | RequestKind::LaterRelease | RequestKind::Excluded
    ) {
        return false;
    }

    let mut of_completion = exercise.completion.iter().flat_map(|it| &it.crates);
    exercise.excludes_crate(&request.package) || of_completion.any(|it| *it == request.package)
}

fn to_request(dependency: &ActiveDependency<'_>) -> CrateRequest {
    // The registry tells `-` from `_`, so the name is taken as it is written.
    let key = dependency.keys.last().copied().unwrap_or_default();
    let package = dependency.entry.package().unwrap_or(key);
    if dependency.has_path() {
        return CrateRequest::new(package, CrateRequest::FOLDER);
    }
    if dependency.has_own_source() {
        return CrateRequest::new(package, CrateRequest::OTHER_SOURCE);
    }

    // Like `*`, the requirement `0` names no series.
    let series = dependency.entry.try_req().ok().and_then(Series::lowest);
    let version = series.map(|it| it.to_string()).filter(|it| it != "0.0.0");
    CrateRequest {
        package: package.to_owned(),
        version: version.unwrap_or_default(),
        features: dependency
            .features
            .iter()
            .map(|it| (*it).to_owned())
            .collect(),
    }
}
