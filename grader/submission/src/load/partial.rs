//! Reads an upload that has only the student's own files, and is not a crate.
//!
//! Each file gets its path in the crate here. The starter's files are added when the sources are
//! built, by [`crate::completion`], so a stored upload does not change when the starter does.

use std::collections::BTreeMap;

use super::file::{decode, normalize_text};
use super::read::{LoadLimits, LoadOutcome, report_unreadable_manifest};
use crate::completion::is_outside_build;
use crate::locate::{Folder, LoadError};
use crate::sources::{Sources, file_name, note};
use crate::{student_manifest, targets};
use moulinette_course::manifest::CargoManifest;
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::text::list_first;
use moulinette_model::verdict::{Finding, MISPLACED_ENTRY, UNPLACED_FILE};

mod files;
mod placement;
#[cfg(test)]
mod tests;

use files::File;
use placement::Place;

/// The most files that are named as not graded, or as the candidates for one file.
const MAX_NAMED: usize = 10;

/// The rule of the findings about files whose place is not certain.
const AMBIGUOUS_FILE: &str = "ambiguous-file";

/// The rule of the finding about an upload in which no Rust file has a place.
const NO_KNOWN_FILE: &str = "no-known-file";

/// The folders of an upload that hold the files of one exercise.
pub(super) struct Upload<'a> {
    /// The name of the upload itself, such as `week2.zip`.
    pub name: &'a str,
    /// No folder is inside another.
    pub folders: &'a [&'a Folder],
}

/// Reads `upload` as a part of the starter. `as_crate` is the result of reading it as a crate.
///
/// Returns `None` if it is a crate, or has no Rust file of the starter and is best explained as one.
///
/// # Errors
///
/// Fails if the host cannot read one of its files.
pub(super) fn read(
    upload: &Upload<'_>,
    as_crate: &LoadOutcome,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<Option<LoadOutcome>, LoadError> {
    if exercise.starter.files.is_empty() || is_crate(upload, as_crate) {
        return Ok(None);
    }
    let files = files::read(upload, exercise, limits)?;
    if has_other_root(&files, exercise) || lacks_only_root(&files, exercise) {
        return Ok(None);
    }

    let places = placement::place(&files, exercise);
    let has_work = files.iter().zip(&places).any(|(file, place)| match place {
        Place::At(path) => file.is_rust() && !is_outside_build(path),
        Place::AnyOf(_) => file.is_rust(),
        Place::Unknown => false,
    });
    if !has_work {
        let finding = explain_unknown(&files, as_crate, exercise);
        return Ok(finding.map(|finding| LoadOutcome::Malformed(vec![finding])));
    }

    let placed = match collect(&files, &places, exercise) {
        Ok(placed) => placed,
        Err(findings) => return Ok(Some(LoadOutcome::Malformed(findings))),
    };

    // If the files have their own paths, the first read has also found those that macros name.
    let mut sources = match as_crate {
        LoadOutcome::Received(sources) if files.iter().all(|it| it.has_full_path) => {
            sources.clone()
        }
        _ => Sources::default(),
    };
    for path in sources.files.keys().chain(sources.assets.keys()) {
        sources.uploaded_as.insert(path.clone(), path.clone());
    }
    for (path, file) in placed {
        add(&mut sources, path, file);
    }
    replace_moved_programs(&mut sources, exercise);

    let refusal = find_unreadable(&sources, exercise)
        .or_else(|| find_ambiguous_program(&sources, &files, exercise));
    if let Some(finding) = refusal {
        return Ok(Some(LoadOutcome::Malformed(vec![finding])));
    }
    report_unknown(&mut sources, &files, &places);
    Ok(Some(LoadOutcome::Received(sources)))
}

/// Returns the finding for loose Rust `files` without a place, if the starter has several modules.
/// The advice to put them into the crate's root could then be wrong.
fn explain_unknown(files: &[File], as_crate: &LoadOutcome, exercise: &Exercise) -> Option<Finding> {
    let is_code = |path: &str| path.ends_with(".rs") && !is_outside_build(path);
    let mut names = Vec::new();
    for file in files.iter().filter(|file| is_code(&file.path)) {
        names.push(format!("`{}`", file.name));
    }
    let mut paths = Vec::new();
    for path in exercise.starter.files.keys().filter(|path| is_code(path)) {
        paths.push(format!("`{path}`"));
    }

    let is_refused = matches!(as_crate, LoadOutcome::Malformed(_));
    let has_manifest = files.iter().any(|file| file.path == student_manifest::FILE);
    if !is_refused || has_manifest || names.is_empty() || paths.len() < 2 {
        return None;
    }

    let message = msg!(
        "files-no-known-file",
        names = list_first(names, MAX_NAMED),
        paths = list_first(paths, MAX_NAMED)
    );
    Some(note(NO_KNOWN_FILE, "", message))
}

/// Returns the reason for `outcome` if it is that no file has a place.
pub(super) fn unknown_files_reason(outcome: &LoadOutcome) -> Option<&Message> {
    let LoadOutcome::Malformed(findings) = outcome else {
        return None;
    };
    let finding = findings.iter().find(|it| it.rule == NO_KNOWN_FILE)?;
    Some(&finding.message)
}

/// Makes each program that the student has moved count as their version of the starter's, which
/// would otherwise be added and graded.
fn replace_moved_programs(sources: &mut Sources, exercise: &Exercise) {
    for (path, name) in sources.uploaded_as.clone() {
        if let Some(program) = files::moved_program(&path, exercise) {
            let original = sources.uploaded_as.entry(program.path.clone());
            original.or_insert(name);
        }
    }
}

/// Returns a finding if the manifest or the entry file was uploaded and cannot be read.
fn find_unreadable(sources: &Sources, exercise: &Exercise) -> Option<Finding> {
    if let Some(reason) = sources.skipped.get(student_manifest::FILE) {
        return Some(report_unreadable_manifest(reason.clone()));
    }

    let (path, reason) = sources.skipped.iter().find(|(path, _)| {
        let program = files::moved_program(path, exercise);
        *program.map_or(*path, |program| &program.path) == exercise.entry
    })?;
    let message = msg!("files-unreadable-entry", reason = reason.clone());
    Some(note("unreadable", path, message))
}

/// Returns a finding if the upload lacks the exercise's only program, and has one of another name.
/// That may be the work, or a scratch file beside the starter's program.
fn find_ambiguous_program(
    sources: &Sources,
    files: &[File],
    exercise: &Exercise,
) -> Option<Finding> {
    let entry = exercise.entry.as_str();
    if !targets::is_single_program(exercise) || sources.uploaded_as.contains_key(entry) {
        return None;
    }

    let other = files.iter().find(|file| {
        let is_new = !exercise.starter.files.contains_key(&file.path);
        is_new && file.is_rust() && targets::is_discovered_program(&file.path)
    })?;
    let name = other.name.as_str();
    let message = msg!("files-ambiguous-program", name = name, path = entry);
    Some(note(AMBIGUOUS_FILE, name, message))
}

/// Returns whether `outcome` is that of a partial upload.
pub(super) fn is_recognised(outcome: &LoadOutcome) -> bool {
    match outcome {
        LoadOutcome::Received(sources) => sources.is_partial(),
        LoadOutcome::Malformed(findings) => findings.iter().any(|it| it.rule == AMBIGUOUS_FILE),
    }
}

/// Returns whether the upload has a manifest, and a crate root where cargo would find it.
fn is_crate(upload: &Upload<'_>, as_crate: &LoadOutcome) -> bool {
    let LoadOutcome::Received(sources) = as_crate else {
        return false;
    };

    let has_usual_layout = upload.folders.iter().any(|folder| {
        let has = |name: &str| folder.path.join(name).symlink_metadata().is_ok();
        has(student_manifest::FILE) && has("src")
    });
    let text = sources.manifest.as_deref().unwrap_or_default();
    let has_declared_root = CargoManifest::parse(text).is_ok_and(|manifest| {
        let mut paths = manifest
            .lib
            .iter()
            .chain(&manifest.bin)
            .flat_map(|it| &it.path);
        paths.any(|path| sources.files.contains_key(path.trim_start_matches("./")))
    });
    has_usual_layout || has_declared_root
}

/// Returns whether the student's library starts at `lib.rs`, and the starter's at another file,
/// which would be graded in its place.
fn has_other_root(files: &[File], exercise: &Exercise) -> bool {
    let is_library = targets::entry_program(exercise).is_none();
    let has_usual_root = files.iter().any(|file| file.path == exercise.entry);
    let has_own_root = files.iter().any(|file| {
        let is_elsewhere = file.has_full_path && file.path == "lib.rs" && !has_usual_root;
        let has_other_name = file_name(&exercise.entry) != "lib.rs";
        is_elsewhere || (has_other_name && file_name(&file.path) == "lib.rs")
    });
    is_library && has_own_root
}

/// Returns whether the files are a crate with its manifest, from which at most the root is missing.
fn lacks_only_root(files: &[File], exercise: &Exercise) -> bool {
    let has = |path: &str| files.iter().any(|file| file.path == path);
    let mut modules = exercise.starter.files.keys().filter(|path| {
        path.ends_with(".rs") && !is_outside_build(path) && **path != exercise.entry
    });

    let has_source_folder = files.iter().any(|file| file.path.starts_with("src/"));
    let is_whole = has(&exercise.entry) || modules.all(|path| has(path));
    has(student_manifest::FILE) && has_source_folder && is_whole
}

/// Returns the files that have a place, by that path. Fails if a Rust file has several places, or
/// if files with different contents have the same.
fn collect<'a>(
    files: &'a [File],
    places: &'a [Place],
    exercise: &Exercise,
) -> Result<BTreeMap<&'a str, &'a File>, Vec<Finding>> {
    let own_files = &exercise.tests.own_files;
    let mut placed = BTreeMap::new();
    let mut findings = Vec::new();
    for (file, place) in files.iter().zip(places) {
        let name = file.name.as_str();
        let message = match place {
            // The course's own tests are graded, so it does not matter which one this is.
            Place::At(path) if is_outside_build(path) && !own_files.contains(path) => continue,
            Place::At(path) => {
                let first: &File = placed.entry(path.as_str()).or_insert(file);
                if first.contents == file.contents {
                    continue;
                }
                let other = first.name.as_str();
                msg!(
                    "files-repeated-file",
                    name = name,
                    other = other,
                    path = path.as_str()
                )
            }
            Place::AnyOf(paths) if file.is_rust() => describe_ambiguity(name, paths),
            Place::AnyOf(_) | Place::Unknown => continue,
        };
        findings.push(note(AMBIGUOUS_FILE, name, message));
    }

    findings.truncate(MAX_NAMED);
    if findings.is_empty() {
        Ok(placed)
    } else {
        Err(findings)
    }
}

fn describe_ambiguity(name: &str, paths: &[String]) -> Message {
    let quoted = paths.iter().map(|path| format!("`{path}`")).collect();
    let paths = list_first(quoted, MAX_NAMED);
    msg!("files-ambiguous-file", name = name, paths = paths)
}

/// Adds `file` to `sources` as `path`, unless they have it. If it is unreadable, adds the reason.
fn add(sources: &mut Sources, path: &str, file: &File) {
    if sources.uploaded_as.contains_key(path) {
        return;
    }
    let name = if file.has_full_path { path } else { &file.name };
    let path = path.to_owned();
    sources.uploaded_as.insert(path.clone(), name.to_owned());

    let bytes = match &file.contents {
        Ok(bytes) => bytes,
        Err(reason) => {
            sources.skipped.insert(path, reason.clone());
            return;
        }
    };
    if path == student_manifest::FILE {
        sources.manifest = Some(String::from_utf8_lossy(bytes).into_owned());
    } else if !file.is_rust() {
        sources.assets.insert(path, bytes.clone());
    } else {
        match decode(bytes) {
            Ok(text) => {
                sources.files.insert(path, normalize_text(text));
            }
            Err(error) => {
                sources.skipped.insert(path, error.into_message());
            }
        }
    }
}

/// Adds a finding for each file that may hold work and is not among `sources`.
fn report_unknown(sources: &mut Sources, files: &[File], places: &[Place]) {
    // The first read could not see the modules that the starter's files declare.
    let is_placed = |name: &String| places.contains(&Place::At(name.clone()));
    sources
        .findings
        .retain(|finding| finding.rule != MISPLACED_ENTRY || !is_placed(&finding.file));

    let mut findings = Vec::new();
    for (file, place) in files.iter().zip(places) {
        let name = if file.has_full_path {
            &file.path
        } else {
            &file.name
        };
        let is_loaded = file.has_full_path && sources.uploaded_as.contains_key(name);
        let is_other_target = is_outside_build(&file.path) || file.path.starts_with("src/bin/");
        if is_loaded || is_other_target {
            continue;
        }

        let message = match place {
            Place::Unknown if file.is_rust() => msg!("files-unknown-file", name = name.as_str()),
            Place::AnyOf(paths) => describe_ambiguity(name, paths),
            Place::At(_) | Place::Unknown => continue,
        };
        // The first read may have found the file of which this is a version, which says more.
        let mut earlier = sources.findings.iter_mut();
        match earlier.find(|finding| finding.file == *name) {
            Some(finding) if finding.rule == MISPLACED_ENTRY => finding.rule = UNPLACED_FILE.into(),
            Some(_) => {}
            None => findings.push(note(UNPLACED_FILE, name, message)),
        }
    }
    sources
        .findings
        .extend(findings.into_iter().take(MAX_NAMED));
}
