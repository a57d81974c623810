//! Splits an upload into attempts.
//!
//! One upload can have several files: two Canvas downloads may have been put in one folder, or a
//! student may have handed in several archives at once. Some such files are parts of one attempt,
//! and other files replace earlier files.

use std::collections::BTreeMap;

use super::{Found, Loaded, Part};
use crate::uploads::work;
use crate::{Platform, Remark, RemarkKind};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_submission::archive;
use moulinette_submission::load::Versions;

/// The difference in [`Found::sequence`] between one Canvas file ID and the next. The gap leaves
/// room for several attempts within one file.
const SEQUENCE_STEP: u64 = 100;

/// The numbers of digits in the groups of a UUID, from the last group to the first.
const UUID_GROUPS: [usize; 5] = [12, 4, 4, 4, 8];

/// Splits a Canvas upload, which holds every file that a student ever handed in, into attempts.
/// Each attempt is a snapshot of the files. One snapshot is taken just before a file is replaced by
/// a newer one of the same name, and one at the end. An upload from another LMS is returned as it
/// is.
///
/// For example, `Cargo.toml`, `lib.rs` and then `lib-1.rs` give two snapshots, which both have
/// `Cargo.toml`. Archives with different names stay in one snapshot, since their names do not tell
/// whether one replaces the other.
///
/// `is_used` says whether the upload's code mentions the name of a file.
pub(super) fn snapshots(upload: &Found, is_used: impl Fn(&str) -> bool) -> Vec<Found> {
    if upload.platform != Platform::Canvas || upload.parts.is_empty() {
        return vec![upload.clone()];
    }

    // Each part is one file. Canvas's file IDs grow with time.
    let mut oldest_first = upload.parts.clone();
    oldest_first.sort_by_key(|part| (part.file_id, part.late));

    let mut snapshots = Vec::new();
    let mut latest_by_name = BTreeMap::new();
    let mut since_last_snapshot: Vec<Part> = Vec::new();
    for mut part in oldest_first {
        // Canvas renames a second `lib.rs` to `lib-1.rs`. Undo that.
        if let Some(name) = original_name(&part.file)
            && !has_own_number(&part, &name, upload, &is_used)
        {
            part.file = name;
        }

        let starts_new_attempt = since_last_snapshot
            .iter()
            .any(|other| other.file == part.file);
        if starts_new_attempt {
            // A snapshot has the latest version of every file, and is named after its first new
            // file.
            snapshots.push(snapshot(upload, &latest_by_name, &since_last_snapshot[0]));
            since_last_snapshot.clear();
        }
        latest_by_name.insert(part.file.clone(), part.clone());
        since_last_snapshot.push(part);
    }
    snapshots.push(snapshot(upload, &latest_by_name, &since_last_snapshot[0]));
    snapshots
}

/// Returns a copy of `upload` that has only these `files`, and so stands for one attempt.
/// `first_new` is the first file that the previous attempt lacks. Its name in the download becomes
/// the copy's `version`.
fn snapshot(upload: &Found, files: &BTreeMap<String, Part>, first_new: &Part) -> Found {
    let parts: Vec<Part> = files.values().cloned().collect();
    Found {
        late: parts.iter().any(|part| part.late),
        sequence: sequence(&parts),
        version: first_new.entry.clone(),
        parts,
        ..upload.clone()
    }
}

/// Returns the [`Found::sequence`], the number by which attempts are ordered, of an attempt that
/// consists of the Canvas files `parts`. The number is derived from the highest Canvas file ID.
fn sequence(parts: &[Part]) -> u64 {
    let latest_file_id = parts.iter().filter_map(|part| part.file_id).max();
    latest_file_id.unwrap_or(0).saturating_mul(SEQUENCE_STEP)
}

/// Returns `lib.rs` for `lib-1.rs`, or `None` if `file` is an archive or has no such suffix.
///
/// Canvas appends `-1` to `-7` to the stem of a name that the user has used before, and then a UUID
/// (`make_unique_filename` in `app/models/attachment.rb`). No compiler would find such a file.
fn original_name(file: &str) -> Option<String> {
    if archive::strip_archive_extension(file).is_some() {
        return None;
    }

    let (mut stem, extensions) = file.split_at(file.find('.').unwrap_or(file.len()));
    // A student may hand in the renamed file again.
    while let Some(shorter) = strip_copy_suffix(stem) {
        stem = shorter;
    }

    let name = format!("{stem}{extensions}");
    (name != file).then_some(name)
}

fn strip_copy_suffix(stem: &str) -> Option<&str> {
    // The groups of a UUID come last first.
    let parts = Vec::from_iter(stem.rsplitn(UUID_GROUPS.len() + 1, '-'));
    let is_group = |(part, length): (&&str, usize)| {
        part.len() == length && part.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    if parts.len() > UUID_GROUPS.len() && parts.iter().zip(UUID_GROUPS).all(is_group) {
        return parts.last().copied();
    }

    let (shorter, number) = stem.rsplit_once('-')?;
    number.parse::<u8>().is_ok().then_some(shorter)
}

/// Returns whether the number in the name of `part`, a file of `upload`, is the student's own, as in
/// `figure-1.png` beside `figure-2.png`. `original` is the name without the number.
fn has_own_number(
    part: &Part,
    original: &str,
    upload: &Found,
    is_used: impl Fn(&str) -> bool,
) -> bool {
    let is_source = original.ends_with(".rs") || original.ends_with(".toml");
    if is_source {
        return false;
    }

    let others = || upload.parts.iter().filter(|other| other.file != part.file);
    let has_original = others().any(|other| other.file == original);
    let is_in_series =
        others().any(|other| original_name(&other.file).as_deref() == Some(original));
    (is_in_series && !has_original) || is_used(&part.file)
}

/// Returns one attempt for each copy of the work that `upload` holds, with remarks for the
/// instructor. `all` has these copies, oldest first, such as the contents of `hw.zip` and of
/// `hw-fixed.zip`.
pub(super) fn from_versions(upload: &Found, all: Versions) -> Vec<Loaded> {
    let remarks = remarks_on_versions(&all);
    let count = all.versions.len();

    let mut attempts = Vec::new();
    for (index, version) in all.versions.into_iter().enumerate() {
        let mut attempt = upload.clone();
        attempt.notes.extend_from_slice(&remarks);
        if count > 1 {
            attempt.version = version.folders.join(", ");
        }

        // An earlier version is dated by its own files, and not by those that replaced them.
        let is_latest = index + 1 == count;
        attempt.files_time = upload.files_time.filter(|_| is_latest);
        if !is_latest && upload.platform == Platform::Canvas {
            let own_parts = parts_with_folders(&upload.parts, &version.folders);
            attempt.late = own_parts.iter().any(|part| part.late);
            attempt.sequence = sequence(&own_parts);
        }
        attempts.push((attempt, Ok(version.submission)));
    }
    attempts
}

/// Returns the files of an upload that hold any of `folders`, as `hw.zip` holds `hw.zip/ex00`.
fn parts_with_folders(parts: &[Part], folders: &[String]) -> Vec<Part> {
    let mut holders = Vec::new();
    for part in parts {
        if folders
            .iter()
            .any(|folder| folder.split('/').next() == Some(&part.file))
        {
            holders.push(part.clone());
        }
    }
    holders
}

/// Returns remarks for the instructor if an upload has several copies of the work whose order is
/// unknown, or has sources that belong to none of these copies.
fn remarks_on_versions(all: &Versions) -> Vec<Remark> {
    let mut remarks = Vec::new();
    if !all.is_ordered {
        let mut folders = Vec::new();
        for version in &all.versions {
            folders.extend_from_slice(&version.folders);
        }
        let text = msg!("remark-several-versions", text = quote_all(&folders));
        remarks.push(Remark::new(RemarkKind::Conflict, text));
    }

    if !all.passed_over.is_empty() {
        let text = msg!("remark-other-sources", text = quote_all(&all.passed_over));
        remarks.push(Remark::new(RemarkKind::Attempts, text));
    }

    for (id, folders) in &all.rivals {
        let text = msg!(
            "remark-rival-sources",
            id = id.as_str(),
            text = quote_all(folders)
        );
        remarks.push(Remark::new(RemarkKind::Attempts, text));
    }
    remarks
}

/// Sets `sequence`, the number by which attempts are ordered, in the `attempts` that one entry of a
/// download contains. The attempts come oldest first. Each element is the description of an
/// attempt, with its files or the error from reading them for `exercises`.
///
/// An attempt with the same work as the previous attempt is dropped. If several attempts remain,
/// each gets a higher `sequence` than the previous attempt, and a note for the instructor.
pub(super) fn number(attempts: &mut Vec<Loaded>, exercises: &[ExerciseId]) {
    // Handing in the same files again makes no new attempt.
    attempts.dedup_by(|(_, later), (_, earlier)| match (later, earlier) {
        (Ok(later), Ok(earlier)) => work::is_same(later, earlier, exercises),
        _ => false,
    });

    // The places of the files in the download are not needed once the files have been read.
    for (attempt, _) in attempts.iter_mut() {
        attempt.parts.clear();
    }

    // A single attempt needs no label.
    if let [(only, _)] = &mut attempts[..] {
        only.version.clear();
        return;
    }

    let versions: Vec<String> = attempts
        .iter()
        .map(|(attempt, _)| attempt.version.clone())
        .collect();
    let text = msg!("remark-several-attempts", text = quote_all(&versions));
    let remark = Remark::new(RemarkKind::Attempts, text);

    let mut previous_sequence = 0_u64;
    for (attempt, _) in attempts {
        // If the order of attempts is unknown, none may count as the latest. The instructor must
        // then choose an attempt, unless their marks agree.
        let is_unordered = attempt
            .notes
            .iter()
            .any(|note| note.concern == RemarkKind::Conflict);
        if is_unordered {
            continue;
        }
        attempt.sequence = attempt.sequence.max(previous_sequence.saturating_add(1));
        previous_sequence = attempt.sequence;
        attempt.notes.push(remark.clone());
    }
}

/// Puts each name in backticks, with commas between them.
fn quote_all(names: &[String]) -> String {
    format!("`{}`", names.join("`, `"))
}
