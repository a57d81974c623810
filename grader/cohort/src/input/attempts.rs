//! Splits an upload into attempts.
//!
//! Two Canvas downloads in one folder leave several files of one user, and students hand in
//! several archives or folders at once. Some are parts of one attempt, and some replace others.

use std::collections::BTreeMap;

use super::{Found, Loaded, Part};
use crate::{Attention, Concern, Platform};
use moulinette_submission::load::Versions;

/// Returns the states of an upload before each Canvas file that replaces another, and at the end.
///
/// Archives with different names stay together, since only their contents tell them apart.
pub(super) fn snapshots(found: &Found) -> Vec<Found> {
    if found.platform != Platform::Canvas || found.parts.is_empty() {
        return vec![found.clone()];
    }
    let mut parts = found.parts.clone();
    parts.sort_by_key(|part| (part.file_id, part.late));
    let snapshot = |files: &BTreeMap<String, Part>, first: &Part| Found {
        late: files.values().any(|part| part.late),
        sequence: sequence(files.values()),
        version: first.entry.clone(),
        parts: files.values().cloned().collect(),
        ..found.clone()
    };
    let (mut snapshots, mut files, mut current) = (Vec::new(), BTreeMap::new(), Vec::<Part>::new());
    for mut part in parts {
        part.file = original_name(&part.file);
        if current.iter().any(|other| other.file == part.file) {
            snapshots.push(snapshot(&files, &current[0]));
            current.clear();
        }
        files.insert(part.file.clone(), part.clone());
        current.push(part);
    }
    snapshots.push(snapshot(&files, &current[0]));
    snapshots
}

/// Returns the position of an attempt with these Canvas files, leaving room for versions in them.
fn sequence<'a>(parts: impl Iterator<Item = &'a Part>) -> u64 {
    parts
        .filter_map(|part| part.file_id)
        .max()
        .unwrap_or(0)
        .saturating_mul(100)
}

/// Canvas renames a user's second `lib.rs` to `lib-1.rs`, which no compiler would find.
fn original_name(file: &str) -> String {
    let original = || {
        let (stem, extension) = file.rsplit_once('.')?;
        let (stem, copy) = stem.rsplit_once('-')?;
        let is_source = ["rs", "toml"].contains(&extension);
        (is_source && copy.parse::<u16>().is_ok()).then(|| format!("{stem}.{extension}"))
    };
    original().unwrap_or_else(|| file.to_owned())
}

/// Returns one attempt for each version, with the remarks that the instructor needs.
pub(super) fn describe(found: &Found, all: Versions) -> Vec<Loaded> {
    let list = |names: &[String]| format!("`{}`", names.join("`, `"));
    let mut notes = found.notes.clone();
    if !all.is_ordered {
        let names: Vec<String> = all
            .versions
            .iter()
            .flat_map(|version| version.folders.clone())
            .collect();
        let text = format!(
            "the upload has several versions of the work, and nothing says which is the latest: {}",
            list(&names)
        );
        notes.push(Attention::new(Concern::Conflict, text));
    }
    if !all.passed_over.is_empty() {
        let text = format!(
            "the upload has other sources in {}, which were not graded; check that they are not the work",
            list(&all.passed_over)
        );
        notes.push(Attention::new(Concern::Attempts, text));
    }
    let last = all.versions.len() - 1;
    let attempts = all
        .versions
        .into_iter()
        .enumerate()
        .map(|(index, version)| {
            let mut attempt = Found {
                notes: notes.clone(),
                ..found.clone()
            };
            if last > 0 {
                attempt.version = version.folders.join(", ");
            }
            if index < last && found.platform == Platform::Canvas {
                let is_used = |part: &&Part| {
                    version
                        .folders
                        .iter()
                        .any(|name| name.split('/').next() == Some(&part.file))
                };
                attempt.late = found.parts.iter().filter(is_used).any(|part| part.late);
                attempt.sequence = sequence(found.parts.iter().filter(is_used));
            }
            (attempt, Ok(version.submission))
        });
    attempts.collect()
}

/// Numbers the attempts of one upload, and tells the instructor if there are several.
pub(super) fn number(attempts: &mut Vec<Loaded>) {
    // Replacing a file that is not graded makes no new attempt.
    attempts.dedup_by(|later, earlier| matches!((&later.1, &earlier.1), (Ok(a), Ok(b)) if a.exercises == b.exercises));
    if let [(only, _)] = &mut attempts[..] {
        only.version.clear();
    }
    let versions: Vec<String> = attempts
        .iter()
        .map(|(found, _)| format!("`{}`", found.version))
        .collect();
    let mut previous = 0_u64;
    for (found, _) in attempts {
        found.parts.clear();
        // Versions without an order tie, so the instructor chooses unless their marks agree.
        let is_ordered = found
            .notes
            .iter()
            .all(|note| note.concern != Concern::Conflict);
        if versions.len() > 1 && is_ordered {
            found.sequence = found.sequence.max(previous.saturating_add(1));
            previous = found.sequence;
            let text = format!(
                "the upload has several attempts, oldest first: {}",
                versions.join(", ")
            );
            found.notes.push(Attention::new(Concern::Attempts, text));
        }
    }
}
