//! Derives the students of a class, with their attempts and times, from its [facts](super::facts).
//!
//! The times follow three rules:
//!
//! 1. A time belongs to the upload that came with it.
//! 2. A changed time without a download is a correction. An unchanged line says nothing.
//! 3. A second, later time for the same upload replaces nothing. It becomes a doubt.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::facts::{Basis, DownloadFact, StatedTime};
use crate::uploads::attempts;
use crate::{Attempt, ClassState, Remark, RemarkKind, Student, Upload};
use moulinette_model::locale::msg;

/// The first and the last download that have an upload, as indices into the list of downloads.
#[derive(Clone, Copy)]
struct Presence {
    first: usize,
    last: usize,
}

impl ClassState {
    /// Computes all students again from the facts, the uploads and the roster.
    pub(crate) fn derive(&mut self) {
        let mut students = self.match_uploads();
        self.give_times(&mut students);
        for student in &mut students {
            self.apply_selection(student);
        }
        self.replace_students(students);
        self.select_attempts();
    }

    /// Like [`Self::derive`], if the stored students may differ from the result: another version has
    /// derived them, or a `[[choice]]` has changed a time.
    pub(crate) fn derive_if_outdated(&mut self) {
        let has_chosen_time =
            |student: &Student| student.attempts.iter().any(|it| it.has_chosen_time);
        if self.is_of_other_version() || self.everyone().any(has_chosen_time) {
            self.derive();
        }
    }

    /// Returns the students with their readable uploads as attempts, in order of arrival. The times
    /// in the result are still those that the present roster gives.
    pub(super) fn match_uploads(&self) -> Vec<Student> {
        let downloads = Vec::from_iter(self.facts.downloads());
        let presence = find_presence(&downloads);
        let late_uploads = self.facts.list_late_uploads();

        let mut students = self.match_live_uploads(&downloads, &presence);
        for student in &mut students {
            set_aside_unreadable(student, &self.uploads);

            let last_download = |attempt: &Attempt| presence.get(&attempt.upload).map(|it| it.last);
            let newest = student.attempts.iter().filter_map(last_download).max();
            for attempt in &mut student.attempts {
                let first_download = presence.get(&attempt.upload).map(|it| downloads[it.first]);
                attempt.first_seen = first_download.and_then(|download| download.made_at);

                let upload = &self.uploads[attempt.upload];
                attempt.is_withdrawn = upload.commit().is_none() && last_download(attempt) < newest;
                attempt.is_late_in_lms =
                    upload.found.late || late_uploads.contains(&attempt.upload);
            }
        }
        students
    }

    /// Matches the uploads with the roster, except each unreadable upload that a later download has
    /// replaced.
    fn match_live_uploads(
        &self,
        downloads: &[&DownloadFact],
        presence: &BTreeMap<usize, Presence>,
    ) -> Vec<Student> {
        let is_replaced = |index: usize| {
            let upload = &self.uploads[index];
            let Some(own) = presence.get(&index).filter(|_| upload.error.is_some()) else {
                return false;
            };
            let mut later = downloads[own.last + 1..].iter().flat_map(|it| &it.uploads);
            !self.is_synced() && later.any(|&other| self.uploads[other].has_author_of(upload))
        };

        let live = Vec::from_iter((0..self.uploads.len()).filter(|&index| !is_replaced(index)));
        if live.len() == self.uploads.len() {
            return self.match_with_choices(&self.uploads);
        }

        let uploads = Vec::from_iter(live.iter().map(|&index| self.uploads[index].clone()));
        let mut students = self.match_with_choices(&uploads);
        for attempt in students.iter_mut().flat_map(|it| &mut it.attempts) {
            attempt.upload = live[attempt.upload];
        }
        students
    }

    /// Replaces the roster's times in the attempts of `students` with the times that the facts give.
    pub(super) fn give_times(&self, students: &mut [Student]) {
        let times = self.facts.times_by_student();

        let mut team_times: BTreeMap<(String, usize), Timestamp> = BTreeMap::new();
        for student in students.iter_mut() {
            let stated = times.get(&student.id).map_or(&[][..], Vec::as_slice);

            let mut missing = None;
            for attempt in &mut student.attempts {
                attempt.submitted_at = None;
                missing = missing.max(follow_times(attempt, stated));

                if let Some(time) = attempt.submitted_at.filter(|_| !student.team.is_empty()) {
                    let key = (student.team.clone(), attempt.upload);
                    let latest = team_times.entry(key).or_insert(time);
                    *latest = time.max(*latest);
                }
            }
            student.later_submission = missing;
        }

        // A student who has joined a team has no times of their own for its earlier uploads.
        for student in students {
            for attempt in &mut student.attempts {
                let of_team = team_times.get(&(student.team.clone(), attempt.upload));
                let of_download = self.uploads[attempt.upload].found.submitted_at;
                attempt.submitted_at = attempt.submitted_at.or(of_team.copied()).or(of_download);
            }

            let latest = student
                .attempts
                .iter()
                .filter_map(|it| it.submitted_at)
                .max();
            student.later_submission = student.later_submission.filter(|&it| Some(it) > latest);
        }
    }
}

fn find_presence(downloads: &[&DownloadFact]) -> BTreeMap<usize, Presence> {
    let mut presence = BTreeMap::new();
    for (place, download) in downloads.iter().enumerate() {
        for &upload in &download.uploads {
            let first = Presence {
                first: place,
                last: place,
            };
            presence.entry(upload).or_insert(first).last = place;
        }
    }
    presence
}

/// Gives `attempt` its time from the `stated` times of its student. Returns the time of a later
/// submission whose files the class may lack.
fn follow_times(attempt: &mut Attempt, stated: &[&StatedTime]) -> Option<Timestamp> {
    let mut missing = None;
    let upload = attempt.upload;
    for fact in stated.iter().filter(|fact| fact.upload == upload) {
        let is_later = attempt.submitted_at.is_some_and(|known| fact.time > known);
        match fact.basis {
            Basis::RosterWithFiles if is_later => attempt.second_time = Some(fact.time),
            Basis::RosterWithoutFiles | Basis::Worksheet if is_later => {
                missing = missing.max(Some(fact.time));
            }
            Basis::AfterDownload => missing = missing.max(Some(fact.time)),
            Basis::SavedAgain if is_later || missing == Some(fact.time) => missing = None,
            basis => {
                if basis == Basis::Correction {
                    attempt.corrected_time = attempt.corrected_time.max(attempt.submitted_at);
                }
                attempt.submitted_at = Some(fact.time);
                attempt.is_draft = fact.is_draft;

                // An old download and its roster do not take back what newer ones have shown.
                if matches!(basis, Basis::Correction | Basis::Completion) {
                    attempt.second_time = None;
                    missing = None;
                }
            }
        }
    }
    missing
}

/// Sorts the student's attempts by arrival, and removes the attempts whose upload could not be
/// read. Adds a remark on each unreadable upload, unless a later download brought a readable
/// upload.
fn set_aside_unreadable(student: &mut Student, uploads: &[Upload]) {
    // Uploads are stored in order of arrival.
    student.attempts.sort_by_key(|attempt| attempt.upload);
    let unreadable: BTreeSet<usize> = student
        .attempts
        .extract_if(.., |attempt| uploads[attempt.upload].error.is_some())
        .map(|attempt| attempt.upload)
        .collect();

    for index in unreadable {
        let upload = &uploads[index];
        let readable = student.attempts.iter().map(|it| &uploads[it.upload]);
        let orders = readable.map(|other| attempts::order_by_download(other, upload));
        let Some(newest) = orders.max() else {
            // The student has no other work, so this error becomes the reason for having no mark.
            student.upload = Some(upload.clone());
            continue;
        };

        // An unreadable upload from an earlier download is obsolete. One from the same download is
        // only an ignored extra. One from a later download may be the work that should count.
        let concern = match newest {
            Some(Ordering::Greater) => continue,
            Some(Ordering::Equal) => RemarkKind::Ignored,
            Some(Ordering::Less) | None => RemarkKind::Failed,
        };
        let reason = upload.error.clone().unwrap_or_default();
        let text = msg!(
            "remark-no-attempt",
            name = upload.name.as_str(),
            text = reason
        );
        student.attention.push(Remark::new(concern, text));
    }
}
