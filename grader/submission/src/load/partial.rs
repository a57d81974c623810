//! Reads an upload that has only the student's own files, and is not a crate.
//!
//! Each file gets its path in the crate here. The starter's files are added when the sources are
//! built, by [`crate::completion`], so a stored upload does not change when the starter does.

use std::collections::BTreeMap;

use super::is_untouched_starter;
use super::read::{LoadLimits, LoadOutcome, note_build_script, report_unreadable_manifest};
use crate::completion::is_outside_build;
use crate::file::{decode, decode_manifest, normalize_code};
use crate::locate::{self, Folder, LoadError};
use crate::sources::{Sources, file_name, note};
use crate::{student_manifest, targets};
use moulinette_course::manifest::{BUILD_SCRIPT, CargoManifest};
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::text::list_first;
use moulinette_model::verdict::{AMBIGUOUS_FILE, Finding, MISPLACED_ENTRY, UNPLACED_FILE};

mod files;
mod placement;
#[cfg(test)]
mod tests;

use files::File;
use placement::Place;

/// The maximum number of files or paths that one message names, and of findings about such files.
const MAX_NAMED: usize = 10;

/// The rule ID of the finding about an upload in which no Rust file matches a path of the starter
/// crate.
const NO_KNOWN_FILE: &str = "no-known-file";

/// The folders of an upload that hold the files of one exercise.
pub(super) struct Upload<'a> {
    /// The name of the upload itself, such as `week2.zip`.
    pub(super) name: &'a str,
    /// The folders that hold the exercise's files. No folder is inside another.
    pub(super) folders: &'a [&'a Folder],
}

/// Reads `upload` as a partial upload: a set of files that replace or extend the starter's. Each
/// file is *placed*, which means that its path in the crate is worked out. `as_crate` is the result
/// of reading the same upload as a whole crate.
///
/// Returns `None` if `as_crate` should be used: the upload is a whole crate, or none of its Rust
/// files has a place in the starter and `as_crate` explains the problem better.
///
/// # Errors
///
/// Fails if the host cannot read one of the upload's files.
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

    // Do not complete the upload if its library has another root file than the starter's, which
    // would then be graded in place of the student's work. Nor complete an upload that is meant as
    // a whole crate, with its own manifest.
    if has_other_root(&files, exercise) || is_meant_as_crate(&files, exercise) {
        return Ok(None);
    }

    let places = placement::place(&files, exercise);
    if !has_placed_code(&files, &places, exercise) {
        let finding = explain_unknown(&files, as_crate, exercise);
        return Ok(finding.map(|finding| LoadOutcome::Malformed(vec![finding])));
    }

    // Map each path in the crate to its file. Conflicting or ambiguous Rust files make the upload
    // malformed.
    let placed = match collect(&files, &places, exercise) {
        Ok(placed) => placed,
        Err(findings) => return Ok(Some(LoadOutcome::Malformed(findings))),
    };

    let mut sources = initial_sources(as_crate, &files);
    for (path, file) in placed {
        add(&mut sources, path, file);
    }
    if let Some(script) = find_build_script(&files, &places) {
        note_build_script(&mut sources, script, exercise);
    }

    // If the student moved a program into `src/bin`, the starter must not supply its own copy.
    replace_moved_programs(&mut sources, exercise);

    // Refuse the upload if its manifest or root file is unreadable, or if it is unclear which
    // program to grade.
    let refusal = find_unreadable(&sources, exercise)
        .or_else(|| find_ambiguous_program(&sources, &files, exercise));
    if let Some(finding) = refusal {
        return Ok(Some(LoadOutcome::Malformed(vec![finding])));
    }

    // Tell the student about the files that could not be placed, and so are not graded.
    report_unknown(&mut sources, &files, &places, exercise);
    Ok(Some(LoadOutcome::Received(sources)))
}

/// Returns the contents of the build script among `files`. By its place in `places`, a loose
/// `build.rs` may be a module instead.
fn find_build_script<'f>(files: &'f [File], places: &[Place]) -> Option<&'f [u8]> {
    let (script, _) = files.iter().zip(places).find(|(file, place)| match place {
        Place::At(path) => path == BUILD_SCRIPT,
        Place::AnyOf(_) | Place::Unknown => file.path.eq_ignore_ascii_case(BUILD_SCRIPT),
    })?;
    script.contents.as_deref().ok()
}

/// Returns whether any of the uploaded `files` is Rust code that may belong to the library or a
/// program. `places` has each file's possible path in the crate.
fn has_placed_code(files: &[File], places: &[Place], exercise: &Exercise) -> bool {
    files.iter().zip(places).any(|(file, place)| match place {
        Place::At(path) => file.is_rust() && !is_outside_build(path, exercise),
        Place::AnyOf(_) => file.is_rust(),
        Place::Unknown => false,
    })
}

/// Returns the sources to which the files of a partial upload are added. `as_crate` is the result
/// of reading the upload as a whole crate.
///
/// If all `files` were uploaded at their paths in the crate, the result is the sources of
/// `as_crate`, which also have the files that only macros name. Otherwise the result is empty.
fn initial_sources(as_crate: &LoadOutcome, files: &[File]) -> Sources {
    let LoadOutcome::Received(sources) = as_crate else {
        return Sources::default();
    };
    if !files.iter().all(|file| file.is_at_crate_path) {
        return Sources::default();
    }

    let mut sources = sources.clone();
    for path in sources.files.keys().chain(sources.assets.keys()) {
        sources.uploaded_as.insert(path.clone(), path.clone());
    }
    sources
}

/// Returns the finding for an upload in which none of the Rust `files` matches a path of the
/// starter crate. The finding lists the starter's files. `as_crate` is the result of reading the
/// upload as a whole crate.
///
/// Returns `None` unless the upload has no manifest, was refused as a whole crate, and the starter
/// has several Rust files. Only then could the usual advice, to put the code into the crate's root
/// file, be wrong.
fn explain_unknown(files: &[File], as_crate: &LoadOutcome, exercise: &Exercise) -> Option<Finding> {
    let is_code = |path: &str| path.ends_with(".rs") && !is_outside_build(path, exercise);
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

/// If `outcome` refuses an upload because none of its Rust files matches a path of the starter
/// crate, returns the message that says so.
pub(super) fn unknown_files_reason(outcome: &LoadOutcome) -> Option<&Message> {
    let LoadOutcome::Malformed(findings) = outcome else {
        return None;
    };
    let finding = findings
        .iter()
        .find(|finding| finding.rule == NO_KNOWN_FILE)?;
    Some(&finding.message)
}

/// For each program that the student has moved into `src/bin`, records that the upload also
/// supplies the program's path in the starter, such as `src/main.rs`. Otherwise the starter's copy
/// of the program would be added and graded.
fn replace_moved_programs(sources: &mut Sources, exercise: &Exercise) {
    for (path, name) in sources.uploaded_as.clone() {
        if let Some(program) = files::moved_program(&path, exercise) {
            let original = sources.uploaded_as.entry(program.path.clone());
            original.or_insert(name);
        }
    }
}

/// Returns a finding if the manifest or the crate's root file was uploaded and cannot be read.
fn find_unreadable(sources: &Sources, exercise: &Exercise) -> Option<Finding> {
    if let Some(reason) = sources.skipped.get(student_manifest::FILE) {
        return Some(report_unreadable_manifest(reason.clone()));
    }

    let is_entry = |path: &str| match files::moved_program(path, exercise) {
        Some(program) => program.path == exercise.entry,
        None => path == exercise.entry,
    };
    let (path, reason) = sources.skipped.iter().find(|(path, _)| is_entry(path))?;
    let message = msg!("files-unreadable-entry", reason = reason.clone());
    Some(note("unreadable", path, message))
}

/// Returns a finding if the exercise is a single program, and the upload lacks that program but has
/// a program of another name. The other program may be the student's solution or a scratch file, so
/// choosing between it and the starter's program would be a guess.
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

/// Returns whether `outcome`, the result of reading an upload, shows that some uploaded files match
/// files of the starter, even if a match is ambiguous.
pub(super) fn is_recognised(outcome: &LoadOutcome) -> bool {
    match outcome {
        LoadOutcome::Received(sources) => sources.is_partial(),
        LoadOutcome::Malformed(findings) => findings
            .iter()
            .any(|finding| finding.rule == AMBIGUOUS_FILE),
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
    has_usual_layout || has_declared_root(sources)
}

/// Returns whether the manifest of `sources` gives the path of a library or a program, and
/// `sources` have that file.
fn has_declared_root(sources: &Sources) -> bool {
    let text = sources.manifest.as_deref().unwrap_or_default();
    let Ok(manifest) = CargoManifest::parse(text) else {
        return false;
    };

    for target in manifest.lib.iter().chain(&manifest.bin) {
        if let Some(path) = &target.path
            && sources.files.contains_key(path.trim_start_matches("./"))
        {
            return true;
        }
    }
    false
}

/// Returns whether the upload's library has its root in a `lib.rs` other than the starter's root
/// file, `exercise.entry`. The starter's files must not be added to such an upload, because the
/// starter's root file would be graded in place of the student's work.
fn has_other_root(files: &[File], exercise: &Exercise) -> bool {
    let is_library = targets::entry_program(exercise).is_none();
    if !is_library {
        return false;
    }

    // The starter's root file is `src/crdt.rs`, for example, and the student has a `lib.rs`
    // anywhere.
    let has_lib_rs = files.iter().any(|file| file_name(&file.path) == "lib.rs");
    let is_renamed = has_lib_rs && file_name(&exercise.entry) != "lib.rs";

    // The student lacks the starter's root file, but has a `lib.rs` beside the folder `src`.
    let has_entry = files.iter().any(|file| file.path == exercise.entry);
    let is_at_top = |file: &File| file.is_at_crate_path && file.path == "lib.rs";
    let is_moved = !has_entry && files.iter().any(is_at_top);

    is_renamed || is_moved
}

/// Returns whether the uploaded `files` are meant as a whole crate: they include a manifest, a
/// `src/`, and either the crate's root file or every other Rust file of the starter.
fn is_meant_as_crate(files: &[File], exercise: &Exercise) -> bool {
    let has = |path: &str| files.iter().any(|file| file.path == path);
    let mut modules = exercise.starter.files.keys().filter(|path| {
        path.ends_with(".rs") && !is_outside_build(path, exercise) && **path != exercise.entry
    });

    let has_source_folder = files.iter().any(|file| file.path.starts_with("src/"));
    let is_whole = has(&exercise.entry) || modules.all(|path| has(path));
    has(student_manifest::FILE) && has_source_folder && is_whole
}

/// Returns the `files` of a partial upload by their path in the crate. `places` says, for each
/// file, whether one path fits (`At`), several paths fit (`AnyOf`) or none fits. Files without a
/// single path are left out.
///
/// Fails with findings if a Rust file fits several paths, or if two files with different contents
/// fit the same path.
fn collect<'a>(
    files: &'a [File],
    places: &'a [Place],
    exercise: &Exercise,
) -> Result<BTreeMap<&'a str, &'a File>, Vec<Finding>> {
    // Tests normally see the course's copy of a file. For the paths in `own_files`, such as data
    // that students edit, tests see the submission's copy.
    let own_files = &exercise.tests.own_files;
    let is_of_course = |path: &String| {
        // Code in a test file may declare modules of the student's own.
        let is_new = !exercise.starter.files.contains_key(path);
        let may_be_work = is_new && !exercise.tests.work_files.is_empty();
        is_outside_build(path, exercise) && !own_files.contains(path) && !may_be_work
    };

    let mut placed = BTreeMap::new();
    let mut findings = Vec::new();
    for (file, place) in files.iter().zip(places) {
        let name = file.name.as_str();
        let message = match place {
            // Ignore an uploaded test or example that is not in `own_files`, since the course's
            // copy is used.
            Place::At(path) if is_of_course(path) => continue,
            Place::At(path) => {
                // The first file takes the path. A second file is harmless only if its contents are
                // equal, or if one of the two is the starter's.
                let first: &File = placed.entry(path.as_str()).or_insert(file);
                if first.contents == file.contents || replaces(first, file, path, exercise) {
                    continue;
                }
                if replaces(file, first, path, exercise) {
                    placed.insert(path.as_str(), file);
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

/// Returns whether `file` is the student's work at `path`, and `other` only the starter's file.
fn replaces(file: &File, other: &File, path: &str, exercise: &Exercise) -> bool {
    let is_starter = |file: &File| {
        let as_crate = [(path.to_owned(), file.text().to_owned())].into();
        is_untouched_starter(&as_crate, exercise)
    };
    is_starter(other) && !is_starter(file) && !locate::is_spare_copy(&file.name)
}

/// Returns the message that the uploaded file `name` fits each of the `paths`.
fn describe_ambiguity(name: &str, paths: &[String]) -> Message {
    let quoted = paths.iter().map(|path| format!("`{path}`")).collect();
    let paths = list_first(quoted, MAX_NAMED);
    msg!("files-ambiguous-file", name = name, paths = paths)
}

/// Adds the uploaded `file` to `sources` at `path` in the crate, unless that path is taken. The
/// file becomes the manifest, Rust code or an asset (a data file). If the file is unreadable, the
/// reason is recorded in `sources.skipped`.
fn add(sources: &mut Sources, path: &str, file: &File) {
    if sources.uploaded_as.contains_key(path) {
        return;
    }

    let name = if file.is_at_crate_path {
        path
    } else {
        &file.name
    };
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
        match decode_manifest(bytes) {
            Ok(text) => sources.manifest = Some(text),
            Err(error) => {
                sources.skipped.insert(path, error.into_message());
            }
        }
    } else if !file.is_rust() {
        sources.assets.insert(path, bytes.clone());
    } else {
        match decode(bytes) {
            Ok(text) => {
                sources.files.insert(path, normalize_code(text));
            }
            Err(error) => {
                sources.skipped.insert(path, error.into_message());
            }
        }
    }
}

/// Adds a finding to `sources` for each file of a partial upload that is not graded because its
/// path in the crate is unknown or ambiguous. `places` has the result of the search for that path,
/// for each of the `files`.
fn report_unknown(sources: &mut Sources, files: &[File], places: &[Place], exercise: &Exercise) {
    // Before the upload was recognised as partial, it was read as a whole crate. That reading could
    // not see the modules that the starter's files declare. It may therefore have reported a
    // module's file as an ungraded copy of another file. Withdraw that finding
    // if the file has a path in the crate after all.
    let is_placed = |name: &String| places.contains(&Place::At(name.clone()));
    sources
        .findings
        .retain(|finding| finding.rule != MISPLACED_ENTRY || !is_placed(&finding.file));

    let mut new_findings = Vec::new();
    for (file, place) in files.iter().zip(places) {
        let name = if file.is_at_crate_path {
            &file.path
        } else {
            &file.name
        };

        // Skip files that are graded after all, and files such as tests, examples and extra
        // programs.
        let is_loaded = file.is_at_crate_path && sources.uploaded_as.contains_key(name);
        let is_other_target =
            is_outside_build(&file.path, exercise) || file.path.starts_with("src/bin/");

        // An upload of the folder `tests` has the course's other tests beside the student's work.
        let is_beside_work = !exercise.tests.work_files.is_empty()
            && file.surroundings.iter().any(|folder| folder == "tests");
        if is_loaded || is_other_target || is_beside_work {
            continue;
        }

        let message = match place {
            Place::Unknown if file.is_rust() => msg!("files-unknown-file", name = name.as_str()),
            Place::AnyOf(paths) => describe_ambiguity(name, paths),
            Place::At(_) | Place::Unknown => continue,
        };

        // A file gets no second finding. An earlier message is kept, because it may name the graded
        // file of which this file is a copy. If the earlier finding is a `MISPLACED_ENTRY`, only
        // its rule ID changes.
        let mut earlier = sources.findings.iter_mut();
        match earlier.find(|finding| finding.file == *name) {
            Some(finding) if finding.rule == MISPLACED_ENTRY => finding.rule = UNPLACED_FILE.into(),
            Some(_) => {}
            None => new_findings.push(note(UNPLACED_FILE, name, message)),
        }
    }

    new_findings.truncate(MAX_NAMED);
    sources.findings.extend(new_findings);
}
