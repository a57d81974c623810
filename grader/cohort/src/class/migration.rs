//! Turns a state of the format `moulinette.class/4`, which versions 4.0 to 5.2 wrote, into facts.
//!
//! The marks, the holds, the numbers of attempts and the decisions stay as they were stored. Nothing
//! is reconstructed: the facts say only what the old state knew. No other module knows this format.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::Value;

use super::collected::Selected;
use super::facts::{Basis, DownloadFact, Fact, StatedTime};
use super::{history, state_numbers};
use crate::uploads::input::parse_name;
use crate::uploads::work;
use crate::{Attempt, Class, ClassState, Platform, Remark, RemarkKind, Status, StudentId};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::NO_ENTRY_FILE;
use moulinette_submission::load::LoadOutcome;

const OLD_FORMAT: &str = "moulinette.class/4";
const NEW_FORMAT: &str = "moulinette.class/5";

/// The fields of an old state that have become facts.
#[derive(Default, Deserialize)]
#[serde(default)]
struct OldState {
    uploads: Vec<OldUpload>,
    /// The entries of the latest download that belong to no upload.
    ignored: Vec<String>,
    /// The entries that 5.2 has found to be passed over, each with its download.
    passed_over: BTreeSet<(String, u32)>,
    /// Is set once 5.2 has added a download to a class of an earlier version.
    inherited_downloads: Option<u32>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct OldUpload {
    download: u32,
    /// Whether the latest download had the upload.
    is_current: bool,
    /// Whether a download had the upload in place of a later attempt.
    has_returned: bool,
    roster_times: BTreeMap<StudentId, Timestamp>,
    /// The times that the same files had before those in `roster_times`.
    first_times: BTreeMap<StudentId, Timestamp>,
    draft_times: BTreeSet<StudentId>,
    found: OldFound,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct OldFound {
    commit: Option<OldCommit>,
    /// For each exercise that has newer work on another branch, that branch and its commit.
    newer_branches: BTreeMap<String, String>,
}

#[derive(Deserialize)]
struct OldCommit {
    /// The place of the commit among all that the default branch has had.
    position: usize,
    time: Timestamp,
    found_at: Timestamp,
}

/// Returns whether `json`, a stored state, has the old format.
pub(super) fn is_needed(json: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Heading {
        format: String,
    }
    serde_json::from_slice::<Heading>(json).is_ok_and(|heading| heading.format == OLD_FORMAT)
}

/// Converts `json`, a state of the class in `dir` in the old format. Nothing is written.
///
/// # Errors
///
/// Fails if the state is damaged.
pub(super) fn migrate(dir: &Path, json: &[u8]) -> serde_json::Result<ClassState> {
    let old: OldState = serde_json::from_slice(json)?;

    let mut value: Value = serde_json::from_slice(json)?;
    value["format"] = NEW_FORMAT.into();
    value["passed_over"] = Value::Object(Default::default());
    convert_plain_texts(&mut value)?;

    let mut class = Class {
        dir: dir.to_owned(),
        state: serde_json::from_value(value)?,
    };
    add_downloads(&mut class.state, &old);
    add_times(&mut class.state, &old);
    select_commits(&mut class.state, &old);
    note_branches(&mut class.state, &old);
    note_passed_over(&mut class, &old);
    complete_old_uploads(&mut class);

    // The rules of scoring have changed with the format, so the marks are another version's.
    let state = &mut class.state;
    state.scored_by = Vec::from_iter(state.scored_by.split('.').take(2)).join(".");
    Ok(class.state)
}

/// Converts each remark, warning and error below `value` that versions before 5.2 stored as a text.
fn convert_plain_texts(value: &mut Value) -> serde_json::Result<()> {
    let convert = |value: &mut Value| -> serde_json::Result<()> {
        if let Value::String(text) = value {
            *value = serde_json::to_value(Message::from(text.clone()))?;
        }
        Ok(())
    };

    match value {
        Value::Array(items) => items.iter_mut().try_for_each(convert_plain_texts),
        Value::Object(fields) => {
            let is_remark = fields.contains_key("concern");
            let is_upload = fields.contains_key("found");
            for (name, field) in fields {
                match (name.as_str(), field) {
                    ("text", text) if is_remark => convert(text)?,
                    ("error", error) if is_upload => convert(error)?,
                    ("warnings", Value::Array(list)) => list.iter_mut().try_for_each(convert)?,
                    (_, field) => convert_plain_texts(field)?,
                }
            }
            Ok(())
        }
        _ => Ok(()),
    }
}

/// Selects all commits that a student has as attempts, with their stored times.
fn select_commits(state: &mut ClassState, old: &OldState) {
    for student in state.students.iter().chain(&state.removed) {
        let Some(collected) = state.collected.get_mut(&student.id) else {
            continue;
        };
        for &Attempt { upload, .. } in &student.attempts {
            let commit = old
                .uploads
                .get(upload)
                .and_then(|it| it.found.commit.as_ref());
            collected.selected.extend(commit.map(|commit| Selected {
                upload,
                rank: (commit.position, 0),
                time: commit.time,
                found_at: commit.found_at,
            }));
        }
    }
}

/// Keeps the doubts about work on other branches. Those branches are graded once they are read again.
fn note_branches(state: &mut ClassState, old: &OldState) {
    for (upload, old) in state.uploads.iter_mut().zip(&old.uploads) {
        for (id, branch) in &old.found.newer_branches {
            let (id, branch) = (id.as_str(), branch.as_str());
            let text = match old.found.commit {
                Some(_) => msg!("remark-unmerged-branch", id = id, branch = branch),
                None => msg!("remark-branch", id = id, branch = branch),
            };
            upload
                .found
                .notes
                .push(Remark::new(RemarkKind::Unread, text));
        }
    }
}

/// Records the downloads that first brought the uploads, and then the latest download.
fn add_downloads(state: &mut ClassState, old: &OldState) {
    let select = |is_selected: &dyn Fn(&OldUpload) -> bool| -> BTreeSet<usize> {
        let indices = (0..old.uploads.len()).filter(|&index| is_selected(&old.uploads[index]));
        indices
            .filter(|&index| state.uploads[index].commit().is_none())
            .collect()
    };

    // Only the time of the last change is known. It is when work without a time was first seen at
    // the latest, which was a doubt only after a download with times.
    let last_change = Some(state.revision.time).filter(|_| state.revision.number > 0);
    let dated = old.uploads.iter().filter(|it| !it.roster_times.is_empty());
    let first_dated = dated.map(|upload| upload.download).min();

    let mut downloads = Vec::new();
    for number in BTreeSet::from_iter(old.uploads.iter().map(|upload| upload.download)) {
        downloads.push(DownloadFact {
            made_at: last_change.filter(|_| first_dated.is_some_and(|first| first < number)),
            uploads: select(&|upload| upload.download == number),
            ignored: Vec::new(),
        });
    }
    downloads.push(DownloadFact {
        uploads: select(&|upload| upload.has_returned),
        ..DownloadFact::default()
    });
    downloads.retain(|download| !download.uploads.is_empty());

    downloads.push(DownloadFact {
        made_at: last_change,
        uploads: select(&|upload| upload.is_current),
        ignored: old.ignored.clone(),
    });
    for download in downloads {
        state.facts.add(Fact::Download(download));
    }
}

/// Records the time of each attempt, and the times that were the reason for a hold.
fn add_times(state: &mut ClassState, old: &OldState) {
    for (index, upload) in old.uploads.iter().enumerate() {
        for (id, &time) in &upload.roster_times {
            let stated = |time, basis| {
                Fact::Time(StatedTime {
                    student: id.clone(),
                    upload: index,
                    time,
                    basis,
                    is_draft: upload.draft_times.contains(id),
                })
            };

            let outcome = state.marks.get(id);
            let is_held = outcome.is_some_and(|it| it.status == Status::Held);
            if let Some(&first) = upload.first_times.get(id).filter(|_| is_held) {
                state.facts.add(stated(first, Basis::Correction));
                state.facts.add(stated(time, Basis::RosterWithFiles));
            } else {
                state.facts.add(stated(time, Basis::Correction));
            }
        }
    }

    // The roster may have a time that no upload has taken.
    if state.roster.is_some() {
        state.record_times(&Default::default());
    }
}

/// Records the entries that a version before 5.2 ignored, and that this version takes as uploads.
fn note_passed_over(class: &mut Class, old: &OldState) {
    let state = &class.state;
    let mut entries = Vec::from_iter(old.passed_over.iter().cloned());

    let is_before_5_2 = old.inherited_downloads.is_none()
        && state
            .uploads
            .iter()
            .any(|it| !it.key.is_empty() && it.other_work.is_empty());
    if is_before_5_2 && state.platform == Platform::Folders {
        // Each state lists only the entries of its own latest download. A damaged history must not
        // keep the class from opening.
        let mut numbers = state_numbers(&class.dir).unwrap_or_default();
        numbers.retain(|&number| number < state.revision.number);
        for number in numbers {
            let json = history::read_json(&class.dir, number).unwrap_or_default();
            let earlier: OldState = serde_json::from_slice(&json).unwrap_or_default();
            entries.extend(earlier.list_passed_over());
        }
        entries.extend(old.list_passed_over());
    }

    for (entry, number) in entries {
        let first = class.state.passed_over.entry(entry).or_insert(number);
        *first = number.min(*first);
    }
}

impl OldState {
    /// Returns the ignored entries that this version takes as uploads, each with its download.
    fn list_passed_over(&self) -> Vec<(String, u32)> {
        let numbers = self.uploads.iter().map(|upload| upload.download);
        let number = numbers.max().unwrap_or_default();

        let mut entries = self.ignored.clone();
        entries.retain(|entry| parse_name(Platform::Folders, entry, false).is_some());
        entries.into_iter().map(|entry| (entry, number)).collect()
    }
}

/// Completes the uploads that a version before 5.2 has read. They lack the digest of their other
/// files, and may have work in a file that only this version reads.
fn complete_old_uploads(class: &mut Class) {
    for index in 0..class.state.uploads.len() {
        let mut upload = class.state.uploads[index].clone();
        if upload.key.is_empty() || !upload.other_work.is_empty() {
            continue;
        }

        // Scoring reports a stored file that is lost.
        let exercises = Vec::from_iter(upload.work.keys().cloned());
        if let Ok(other_files) = class.other_files(&upload.other_files) {
            upload.other_work = work::digest_other_work(&other_files, &exercises);
        }
        let submission = class.submission(&upload.key).unwrap_or_default();

        // An archive that could not be opened has left a note.
        let mut is_incomplete = !submission.notes.is_empty();
        for (id, outcome) in &submission.exercises {
            if let LoadOutcome::Malformed(findings) = outcome
                && findings.iter().any(|it| it.rule == NO_ENTRY_FILE)
            {
                let text = msg!("remark-read-earlier", id = id.as_str());
                upload
                    .found
                    .notes
                    .push(Remark::new(RemarkKind::Unread, text));
                is_incomplete = true;
            }
        }

        if is_incomplete {
            let passed_over = class.state.passed_over.entry(upload.name.clone());
            passed_over.or_insert(upload.download_number);
        }
        class.state.uploads[index] = upload;
    }
}
