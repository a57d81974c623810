//! Adds a download and a roster to a class, as [facts](super::facts).
//!
//! Uploads are copied into the class directory, and grading reads only these copies. A later run
//! therefore needs no earlier download, and other machines need nothing but the class directory.

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::facts::{DownloadFact, Fact};
use super::stated_times::Occasion;
use crate::uploads::input::UploadError;
use crate::uploads::work;
use crate::{Class, ClassState, CohortError, Found, Input, Platform, Roster, RosterFiles, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;
use moulinette_model::rules::CourseRules;
use moulinette_submission::load::Submission;

/// The smallest seed that is too long to guess. A student who knows the inputs of one check can try
/// seeds until one gives those inputs.
pub const MIN_PRIVATE_SEED: u64 = 10_u64.pow(17);

/// The uploads of one download, whose contents are stored in the class directory.
#[derive(Debug, Clone, Default)]
pub struct Download {
    /// The uploads, including those that could not be read.
    pub(crate) uploads: Vec<Upload>,
    /// The names of the files and folders that belong to no upload.
    pub(crate) ignored: Vec<String>,
    /// The time at which the download was made, if known.
    pub(crate) made_at: Option<Timestamp>,
}

/// Returns a random seed of 64 bits, which is at least [`MIN_PRIVATE_SEED`].
pub fn random_seed() -> io::Result<u64> {
    let mut source = fs_err::File::open("/dev/urandom")?;
    loop {
        let mut bytes = [0; 8];
        source.read_exact(&mut bytes)?;

        let seed = u64::from_le_bytes(bytes);
        if seed >= MIN_PRIVATE_SEED {
            return Ok(seed);
        }
    }
}

impl Class {
    /// Reads each upload of `input`, the opened download, and stores a copy in the class directory.
    /// Only the exercises of `catalog` are read. An upload that cannot be read is still part of the
    /// result, with its error.
    pub fn copy_in(&self, input: &Input, catalog: &Catalog) -> io::Result<Download> {
        let exercises = catalog.exercises();

        let mut uploads = Vec::new();
        for entry in &input.uploads {
            signals::check()?;

            // A panic fails only this upload, whereas a fault of the host ends the run.
            let load = AssertUnwindSafe(|| input.load(entry, &exercises, &catalog.rules.exercises));
            let versions = match catch_unwind(load) {
                Ok(loaded) => loaded?,
                Err(_panic) => vec![(entry.clone(), Err(UploadError::Panicked))],
            };

            for (version, submission) in versions {
                uploads.push(match submission {
                    Ok(submission) => self.store_upload(version, &submission)?,
                    Err(reason) => Upload {
                        error: Some(reason.describe()),
                        ..describe_upload(version)
                    },
                });
            }
        }

        Ok(Download {
            made_at: input.made_at,
            uploads,
            ignored: input.ignored.clone(),
        })
    }

    /// Stores `submission`, the files that were read for the upload `found`, and returns the
    /// description of the stored upload.
    pub(crate) fn store_upload(&self, found: Found, submission: &Submission) -> io::Result<Upload> {
        Ok(Upload {
            key: self.store_submission(submission)?,
            other_files: self.store_other_files(&submission.other_files)?,
            work: work::digest_sources(submission, &self.exercises()),
            other_work: work::digest_other_work(&submission.other_files, &self.exercises()),
            ..describe_upload(found)
        })
    }

    /// Updates the roster from a Moodle worksheet that is given without a download, for example to
    /// export marks. Does nothing unless the class was graded with an earlier worksheet.
    ///
    /// The stored submission times stay. A later time in the worksheet belongs to an upload that
    /// the class lacks, and is not a correction.
    pub fn follow_worksheet(
        &mut self,
        files: RosterFiles<'_>,
        rules: &CourseRules,
    ) -> Result<(), CohortError> {
        let has_worksheet = self
            .state
            .roster
            .as_ref()
            .is_some_and(Roster::has_worksheet);
        if !has_worksheet {
            return Ok(());
        }

        if let Some(roster) = files.read(&self.state, rules, &self.exercises())? {
            self.state.add_facts(None, Some(roster), false);
        }
        Ok(())
    }
}

/// Returns the upload that `found` describes, without contents yet. The positions of its files in
/// the download are dropped, because the download may be gone in a later run.
fn describe_upload(found: Found) -> Upload {
    Upload {
        name: found.name.clone(),
        found: Found {
            parts: Vec::new(),
            ..found
        },
        ..Upload::default()
    }
}

impl ClassState {
    /// Adds a download and a roster to the class, and derives the students again.
    ///
    /// If the roster comes without a download, a changed time corrects that of the student's latest
    /// upload.
    pub fn take_in(&mut self, download: Option<Download>, roster: Option<Roster>) {
        let is_correction = download.is_none() && roster.is_some();
        self.add_facts(download, roster, is_correction);
    }

    fn add_facts(
        &mut self,
        download: Option<Download>,
        roster: Option<Roster>,
        is_correction: bool,
    ) {
        let earlier_zone = self.roster_zone();
        let has_input = download.is_some() || roster.is_some();
        let mut worksheet_time = None;
        if let Some(mut roster) = roster {
            worksheet_time = roster.worksheet_time.take();
            self.add_roster(roster);
        }

        // If the earlier times needed no zone, only a zone that the instructor named counts.
        let is_zone_given = self.roster.as_ref().and_then(Roster::time_zone).is_some();
        let zone = self.roster_zone();
        let has_other_zone =
            zone.is_some() && zone != earlier_zone && (earlier_zone.is_some() || is_zone_given);

        let mut occasion = Occasion {
            is_correction: is_correction || has_other_zone,
            download_time: download.as_ref().and_then(|download| download.made_at),
            worksheet_time,
            ..Occasion::default()
        };
        if let Some(download) = download {
            self.add_download(download, &mut occasion);
        }
        if has_input && self.roster.is_some() {
            self.record_times(&occasion);
        }
        self.derive();
    }

    /// Returns the name of the time zone in which the roster was read, if its times depend on a
    /// zone.
    fn roster_zone(&self) -> Option<String> {
        self.roster.as_ref()?.zone_name().map(str::to_owned)
    }

    /// Returns the number that the next download gets. Downloads are numbered from 1.
    pub(crate) fn next_download(&self) -> u32 {
        let last = self
            .uploads
            .iter()
            .map(|upload| upload.download_number)
            .max();
        last.unwrap_or(0) + 1
    }

    /// Records `download`, and adds the uploads that the class does not have yet. Notes the
    /// download's uploads in `occasion`.
    fn add_download(&mut self, download: Download, occasion: &mut Occasion) {
        let number = self.next_download();
        let mut fact = DownloadFact {
            made_at: download.made_at,
            ignored: download.ignored,
            ..DownloadFact::default()
        };
        for upload in download.uploads {
            let index = self.add_upload(upload, number, occasion);
            fact.uploads.insert(index);
        }
        self.update_authors(&fact);

        let is_resubmission_possible = number > 1 && self.roster.is_some();
        if is_resubmission_possible {
            self.repeat_returned_uploads(&mut fact, number);
        }
        occasion.uploads.clone_from(&fact.uploads);

        if self.is_news(&fact) {
            self.facts.add(Fact::Download(fact));
        }
    }

    /// Returns whether `download` says anything that the latest download has not. A later download
    /// with the same contents shows that the absentees have still handed in nothing.
    fn is_news(&self, download: &DownloadFact) -> bool {
        let Some(latest) = self.facts.latest_download() else {
            return true;
        };
        let has_other_contents =
            latest.uploads != download.uploads || latest.ignored != download.ignored;
        let is_later = download.made_at > self.facts.time_of_newest_download();
        let has_absentee = self.students.iter().any(|it| it.attempts.is_empty());
        has_other_contents || (is_later && has_absentee)
    }

    /// Adds `upload`, which is from the download `number`, unless the class has it. Returns its index.
    fn add_upload(&mut self, upload: Upload, number: u32, occasion: &mut Occasion) -> usize {
        if upload.found.platform.is_lms() {
            self.platform = upload.found.platform;
        }
        let oldest_possible_download = self.passed_over.remove(&upload.name);

        // An unknown upload becomes a new attempt. So does a known upload in which the student
        // may have changed an exercise that the class has gained since.
        let is_known =
            |old: &Upload| old.is_same(&upload) && !old.may_differ_in_added_exercise(&upload);
        let Some(index) = self.uploads.iter().rposition(is_known) else {
            self.uploads.push(Upload {
                download_number: number,
                oldest_possible_download,
                team: self.find_team(&upload),
                ..upload
            });
            return self.uploads.len() - 1;
        };

        // A known upload stays the same attempt, but may now have been read for more exercises.
        let known = &mut self.uploads[index];
        if known.lacks_work_of(&upload) {
            occasion.extended.insert(index);
        }

        let first_time = known.found.files_time;
        if let Some((first, time)) = first_time.zip(upload.found.files_time)
            && time > first
            && let Ok(time) = TimeZone::UTC.to_timestamp(time)
        {
            occasion.saved_again.insert(index, time);
        }
        known.read_again(upload);
        known.found.files_time = first_time;
        index
    }

    /// Returns the name of the team that the authors of `upload` formed in an earlier upload.
    /// Returns `None` for a single author, and for authors who have not handed in together before.
    fn find_team(&self, upload: &Upload) -> Option<String> {
        if upload.found.authors.len() <= 1 {
            return None;
        }
        let mut newest_first = self.uploads.iter().rev();
        let earlier = newest_first.find(|old| old.found.has_authors_of(&upload.found))?;
        Some(earlier.team_name().to_owned())
    }

    /// Copies the authors of each upload in `download` to the earlier uploads of the same name. The
    /// members of a Gradescope submission or of a repository can change between downloads.
    fn update_authors(&mut self, download: &DownloadFact) {
        let mut authors_by_name = BTreeMap::new();
        for &index in &download.uploads {
            let Upload { name, found, .. } = &self.uploads[index];
            authors_by_name.insert(name.clone(), (found.platform, found.authors.clone()));
        }

        for (index, upload) in self.uploads.iter_mut().enumerate() {
            if !download.uploads.contains(&index)
                && let Some((platform, authors)) = authors_by_name.get(&upload.name)
                && *platform == upload.found.platform
            {
                upload.found.authors.clone_from(authors);
            }
        }
    }
}

impl Upload {
    /// Returns whether `newest`, the same upload as read from the latest download, has files of an
    /// exercise that the class did not grade yet when this upload was stored.
    fn lacks_work_of(&self, newest: &Self) -> bool {
        let submitted = newest.work.iter().filter(|(_, files)| files.is_some());
        self.unread(submitted.map(|(id, _)| id)).is_some()
    }

    /// Returns whether `newest` is a later attempt than this upload, although both have the same
    /// files for the exercises that this upload was read for.
    ///
    /// That can happen after an exercise is added to the class: the student may have changed the
    /// added exercise since this upload, and that work must not get this upload's time.
    fn may_differ_in_added_exercise(&self, newest: &Self) -> bool {
        // If the LMS gives each upload a time or a number, those have shown that it is the same.
        let found = &self.found;
        if found.submitted_at.is_some() || found.platform == Platform::Canvas {
            return false;
        }

        self.has_other_code(newest) && self.lacks_work_of(newest)
    }

    /// Returns whether the fingerprints of the two uploads differ. A fingerprint covers all code of an
    /// upload, including exercises that were not read.
    fn has_other_code(&self, other: &Self) -> bool {
        let own_fingerprint = &self.found.fingerprint;
        let other_fingerprint = &other.found.fingerprint;
        let are_both_known = !own_fingerprint.is_empty() && !other_fingerprint.is_empty();
        are_both_known && own_fingerprint != other_fingerprint
    }

    /// Replaces the contents and the description of this upload with `newest`, the same upload as
    /// read from the latest download. The upload stays the same attempt, and keeps its times.
    pub(crate) fn read_again(&mut self, mut newest: Self) {
        // Keep the first fingerprint, because the upload's time belongs to the code it had then.
        if !self.found.fingerprint.is_empty() {
            newest.found.fingerprint.clone_from(&self.found.fingerprint);
        }
        let version = self.version();
        if version != newest.version() && !self.earlier_versions.contains(&version) {
            self.earlier_versions.push(version);
        }
        self.name = newest.name;
        self.key = newest.key;
        self.other_files = newest.other_files;
        self.work = newest.work;
        self.other_work = newest.other_work;
        self.found = newest.found;
        self.error = newest.error;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Author;

    fn download_from_moodle(name: &str, error: Option<&str>) -> Download {
        let author = Author {
            name: name.to_owned(),
            lms_id: "12".to_owned(),
            ..Author::default()
        };
        let found = Found {
            platform: Platform::Moodle,
            name: format!("{name}_12_assignsubmission_file"),
            authors: vec![author],
            ..Found::default()
        };
        let upload = Upload {
            error: error.map(|text| text.to_owned().into()),
            ..describe_upload(found)
        };
        Download {
            uploads: vec![upload],
            ..Download::default()
        }
    }

    #[test]
    fn an_unreadable_upload_is_replaced_although_its_author_is_spelled_differently() {
        let mut state = ClassState::default();
        let unreadable = download_from_moodle("Ren\u{fffd} Example", Some("cannot read it"));
        state.take_in(Some(unreadable), None);
        state.take_in(Some(download_from_moodle("René Example", None)), None);

        let ids = Vec::from_iter(state.students.iter().map(|it| it.id.as_str()));
        assert_eq!(ids, ["12"]);
        assert_eq!(state.students[0].upload.as_ref().unwrap().error, None);
        assert_eq!(state.students[0].attention, []);
    }
}
