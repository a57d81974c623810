//! Turns the times in the present roster into [facts](super::facts).
//!
//! A roster has one time per student, and does not say which upload that time is for. This module
//! names the upload, and records the time if it is news.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::facts::{Basis, DownloadFact, Fact, StatedTime};
use crate::disk::time::MAX_ZONE_DIFFERENCE;
use crate::uploads::roster::Line;
use crate::{Attempt, ClassState, Student, StudentId, Upload};

/// The circumstances in which a run brings the roster's lines.
#[derive(Default)]
pub(super) struct Occasion {
    /// Whether the instructor means to change the times that the class has.
    pub(super) is_correction: bool,
    /// The uploads in the run's download.
    pub(super) uploads: BTreeSet<usize>,
    /// The time at which the run's download was made.
    pub(super) download_time: Option<Timestamp>,
    /// The time at which the run's worksheet was saved.
    pub(super) worksheet_time: Option<Timestamp>,
    /// The known uploads that have gained the files of an exercise which was added to the class.
    pub(super) extended: BTreeSet<usize>,
    /// The known uploads whose files have a later date in Moodle's zip than they had before, with
    /// that date as if it were in UTC.
    pub(super) saved_again: BTreeMap<usize, Timestamp>,
}

/// One student, as the present roster and as the facts describe them.
struct Comparison<'a> {
    state: &'a ClassState,
    /// The student with the roster's times.
    listed: &'a Student,
    /// The same attempts, with the times that the facts give.
    known: &'a [Attempt],
}

impl ClassState {
    /// Adds a fact for each time in the roster that is news.
    pub(super) fn record_times(&mut self, occasion: &Occasion) {
        let (listed, known) = self.list_with_and_without_roster();
        let lines = self.roster.iter().flat_map(|roster| &roster.lines);
        let lines: BTreeMap<&StudentId, &Line> = lines.map(|it| (&it.student.id, it)).collect();
        let times = self.facts.times_by_student();

        let mut news = Vec::new();
        for (listed, known) in listed.iter().zip(&known) {
            let Some(line) = lines.get(&listed.id) else {
                continue;
            };
            let comparison = Comparison {
                state: self,
                listed,
                known: &known.attempts,
            };
            let earlier = times.get(&listed.id).map_or(&[][..], Vec::as_slice);
            for index in 0..listed.attempts.len() {
                news.extend(comparison.find_news(index, line, earlier, occasion));
            }
        }

        for stated in news {
            self.facts.add(Fact::Time(stated));
        }
    }

    /// Copies each earlier upload in `download` that a student has handed in a second time, and puts
    /// the copy in its place. A student who hands in A, then B, then A again has three attempts.
    pub(super) fn repeat_returned_uploads(&mut self, download: &mut DownloadFact, number: u32) {
        let (listed, known) = self.list_with_and_without_roster();

        let mut repeated = BTreeSet::new();
        for (listed, known) in listed.iter().zip(&known) {
            let comparison = Comparison {
                state: self,
                listed,
                known: &known.attempts,
            };
            for (index, attempt) in known.attempts.iter().enumerate() {
                if comparison.is_handed_in_again(index, &download.uploads) {
                    repeated.insert(attempt.upload);
                }
            }
        }

        for original in repeated {
            download.uploads.remove(&original);
            download.uploads.insert(self.uploads.len());
            self.uploads.push(Upload {
                download_number: number,
                ..self.uploads[original].clone()
            });
        }
    }

    /// Returns the students with the times of the present roster, and with those of the facts.
    fn list_with_and_without_roster(&self) -> (Vec<Student>, Vec<Student>) {
        let listed = self.match_uploads();
        let mut known = listed.clone();
        self.give_times(&mut known);
        (listed, known)
    }
}

impl Comparison<'_> {
    /// Returns the time that the roster gives for the attempt at `index`.
    fn listed_time(&self, index: usize) -> Option<Timestamp> {
        let of_attempt = self.listed.attempts[index].submitted_at;
        of_attempt.or(self.listed.submitted_at)
    }

    /// Returns the fact that `line` states about the attempt at `index`, unless the student's
    /// `earlier` facts say the same.
    fn find_news(
        &self,
        index: usize,
        line: &Line,
        earlier: &[&StatedTime],
        occasion: &Occasion,
    ) -> Option<StatedTime> {
        let attempt = &self.known[index];
        let of_resubmission = self.find_time_of_resubmission(index, line, earlier);
        let time = of_resubmission.or(self.listed_time(index))?;
        if !self.is_about(attempt, time) {
            return None;
        }

        let is_by_worksheet = line.is_dated_by_worksheet() || of_resubmission.is_some();
        let basis = self.find_basis(attempt, time, is_by_worksheet, occasion);
        let is_draft = line.is_draft();
        let last = earlier.iter().rfind(|fact| fact.upload == attempt.upload);
        if let Some(last) = last.filter(|it| it.time == time && it.is_draft == is_draft) {
            // A download can explain a time that an earlier line gave without files.
            let has_newer_download =
                last.basis == Basis::AfterDownload && occasion.uploads.contains(&attempt.upload);
            let is_explained =
                has_newer_download || matches!(basis, Basis::Completion | Basis::SavedAgain);
            if !is_explained || last.basis == basis || attempt.submitted_at == Some(time) {
                return None;
            }
        }

        Some(StatedTime {
            student: self.listed.id.clone(),
            upload: attempt.upload,
            time,
            basis,
            is_draft,
        })
    }

    /// Returns Moodle's time for the attempt at `index`, if the instructor's own time in `line` was
    /// for an earlier upload. `earlier` has the student's facts.
    fn find_time_of_resubmission(
        &self,
        index: usize,
        line: &Line,
        earlier: &[&StatedTime],
    ) -> Option<Timestamp> {
        let own_time = line.student.submitted_at?;
        let moodle_time = line.moodle.as_ref()?.submitted_at?;

        let upload = self.known[index].upload;
        let is_of_earlier_upload = |time| {
            let mut facts = earlier.iter();
            facts.any(|fact| fact.upload < upload && fact.time == time)
        };
        let is_resubmitted = is_of_earlier_upload(own_time) && !is_of_earlier_upload(moodle_time);
        is_resubmitted.then_some(moodle_time)
    }

    /// Returns the circumstances in which a line gives this `time` to `attempt`.
    fn find_basis(
        &self,
        attempt: &Attempt,
        time: Timestamp,
        is_by_worksheet: bool,
        occasion: &Occasion,
    ) -> Basis {
        let has_files = occasion.uploads.contains(&attempt.upload);
        let saved_at = occasion.saved_again.get(&attempt.upload);
        let is_saved_again = saved_at.is_some_and(|&date| is_date_of_files(date, time));

        if occasion.is_correction || (is_by_worksheet && self.replaces_estimate(attempt, time)) {
            Basis::Correction
        } else if is_by_worksheet && has_files && occasion.is_after_download(time) {
            Basis::AfterDownload
        } else if occasion.extended.contains(&attempt.upload) || (has_files && attempt.is_draft) {
            Basis::Completion
        } else if is_saved_again {
            Basis::SavedAgain
        } else if is_by_worksheet {
            Basis::Worksheet
        } else if has_files {
            Basis::RosterWithFiles
        } else {
            Basis::RosterWithoutFiles
        }
    }

    /// Returns whether `attempt` has its time from an outdated worksheet, and `time` fits its files.
    fn replaces_estimate(&self, attempt: &Attempt, time: Timestamp) -> bool {
        let Some(estimate) = attempt.submitted_at.filter(|&known| known < time) else {
            return false;
        };
        let files_time = self.state.upload_of(attempt).found.files_time;
        let date = files_time.and_then(|it| TimeZone::UTC.to_timestamp(it).ok());

        let mut older = self.known.iter().filter(|it| it.upload < attempt.upload);
        let is_inherited = older.any(|other| other.submitted_at == Some(estimate));
        let precedes_files = date.is_some_and(|date| !is_date_of_files(date, estimate));

        let fits_files = date.is_none_or(|date| is_date_of_files(date, time));
        let fits_download = Some(time) <= attempt.first_seen;
        (is_inherited || precedes_files) && fits_files && fits_download
    }

    /// Returns whether `time`, which the roster gives, can be that of `attempt`.
    fn is_about(&self, attempt: &Attempt, time: Timestamp) -> bool {
        let upload = self.state.upload_of(attempt);
        let is_replaced = self.known.iter().any(|other| self.replaces(other, attempt));
        if is_replaced || upload.commit().is_some() {
            return false;
        }

        // An outdated roster repeats the time of another download's upload. For a new upload, that
        // time is still the best estimate, unless the upload may be the older of the two.
        let is_outdated_by = |other: &Attempt| {
            let other_upload = self.state.upload_of(other);
            let has_better_estimate = match attempt.submitted_at {
                Some(_) => other_upload.download_number != upload.download_number,
                None => upload.may_precede(other_upload),
            };
            has_better_estimate && other.submitted_at == Some(time)
        };
        !self.known.iter().any(is_outdated_by)
    }

    /// Returns whether `newer` takes the place of `older` as the student's work.
    fn replaces(&self, newer: &Attempt, older: &Attempt) -> bool {
        let [new, old] = [newer, older].map(|attempt| self.state.upload_of(attempt));
        if new.found.branch.is_some() {
            return false;
        }

        let has_same_name = new.name == old.name;
        match new.download_number.cmp(&old.download_number) {
            Ordering::Greater => has_same_name || (older.is_withdrawn && !newer.is_withdrawn),
            Ordering::Equal => has_same_name && new.found.late && !old.found.late,
            Ordering::Less => false,
        }
    }

    /// Returns whether the student has handed in the attempt at `index` a second time: a download
    /// with these `uploads` has it in place of a later attempt, with a time that is later than all.
    fn is_handed_in_again(&self, index: usize, uploads: &BTreeSet<usize>) -> bool {
        let attempt = &self.known[index];
        let later_attempts = &self.known[index + 1..];

        let number = self.state.upload_of(attempt).download_number;
        let was_replaced = later_attempts.iter().any(|later| {
            self.state.upload_of(later).download_number > number && !uploads.contains(&later.upload)
        });
        if !uploads.contains(&attempt.upload) || !was_replaced {
            return false;
        }

        let time = self.listed_time(index);
        let is_earlier =
            |other: &Attempt| other.submitted_at.is_some() && other.submitted_at < time;
        attempt.submitted_at < time && later_attempts.iter().all(is_earlier)
    }
}

impl Occasion {
    /// Returns whether `time` lies between the making of the download and that of the worksheet.
    fn is_after_download(&self, time: Timestamp) -> bool {
        let period = self.download_time.zip(self.worksheet_time);
        period.is_some_and(|(start, end)| start < time && time <= end)
    }
}

/// Returns whether `time` is the date of a file in Moodle's zip, which was read as if it were in UTC.
fn is_date_of_files(date: Timestamp, time: Timestamp) -> bool {
    date.duration_since(time).abs() <= MAX_ZONE_DIFFERENCE
}
