//! Adds a download and a roster to a class, and decides whose uploads are whose.
//!
//! Uploads are copied into the class directory, and grading reads only these copies. A later run
//! therefore needs no earlier download, and other machines need nothing but the class directory.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::uploads::attempts::{self, Arrival};
use crate::uploads::input::UploadError;
use crate::uploads::roster::Line;
use crate::uploads::{matching, work};
use crate::{Class, ClassState, CohortError, Found, Input, Platform, Roster, RosterFiles};
use crate::{StudentId, Upload};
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
    /// The value of [`Upload::oldest_possible_download`] for the uploads that are new.
    pub(crate) oldest_possible_number: Option<u32>,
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
            oldest_possible_number: self.find_oldest_possible_download(&uploads),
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
            other_texts: work::digest_other_texts(&submission.other_files, &self.exercises()),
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
        let earlier = self.state.latest_roster().filter(Roster::has_worksheet);
        if earlier.is_none() {
            return Ok(());
        }

        if let Some(roster) = files.read(earlier.as_ref(), rules, &self.exercises())? {
            self.state.match_again(None, Some(roster), false);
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
    /// Adds a download and a roster to the class, and matches all uploads with students again.
    ///
    /// A roster that is given without a download corrects the time of each student's latest upload.
    pub fn add_and_match(&mut self, download: Option<Download>, roster: Option<Roster>) {
        let corrects_times = download.is_none() && roster.is_some();
        self.match_again(download, roster, corrects_times);
    }

    /// Adds `download` and `roster`, if given. Then works out again which uploads belong to which
    /// student, and when each attempt was submitted.
    ///
    /// `corrects_times` says that the instructor gave a roster without a download. The roster's
    /// times then replace the stored times of the students' latest uploads.
    fn match_again(
        &mut self,
        download: Option<Download>,
        roster: Option<Roster>,
        corrects_times: bool,
    ) {
        let earlier_zone = self.roster_zone();
        if let Some(roster) = roster {
            self.add_roster(roster);
        }
        let zone = self.roster_zone();

        // The instructor means to change the stored times if a roster is given alone, or is now
        // read in another time zone. If the earlier times needed no zone, only a zone that the
        // instructor named counts.
        let is_zone_given = self.roster.as_ref().and_then(Roster::time_zone).is_some();
        let has_other_zone = zone != earlier_zone && (earlier_zone.is_some() || is_zone_given);
        let are_times_meant_to_change = corrects_times || has_other_zone;

        // Otherwise, list the students whose time comes from Moodle's worksheet, so that their
        // stored times are kept. The worksheet may be newer than the download. A later time in it
        // then belongs to an upload that the class lacks.
        let dated_by_lms = if are_times_meant_to_change {
            BTreeSet::new()
        } else {
            self.select_students(Line::is_dated_by_worksheet)
        };

        let mut arrival = Arrival {
            download: self.next_download(),
            corrects_times,
            are_times_meant_to_change,
            dated_by_lms,
            with_added_exercise: BTreeSet::new(),
            drafts: self.select_students(Line::is_draft),
            late_in_lms: self.select_students(Line::is_late_in_moodle),
            has_download: download.is_some(),
        };

        // Add the uploads that the class does not have yet.
        if let Some(download) = download {
            self.add_uploads(download, &mut arrival);
        }

        // The members of a team can change between downloads. So give each earlier upload the
        // authors of the current upload with the same name.
        self.update_authors();

        // Match the uploads to students, give each attempt its time, and select those that count.
        let mut students = matching::students(&self.uploads, self.roster.as_ref());
        attempts::set_submission_times(&mut students, &mut self.uploads, &arrival);
        attempts::note_returned(&students, &mut self.uploads);
        self.replace_students(students);
        self.select_attempts();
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

    /// Returns the students whose line in the roster `matches`.
    fn select_students(&self, matches: impl Fn(&Line) -> bool) -> BTreeSet<StudentId> {
        let lines = self.roster.iter().flat_map(|roster| &roster.lines);
        let selected = lines.filter(|line| matches(line));
        selected.map(|line| line.student.id.clone()).collect()
    }

    /// Records `download` as the latest download, and adds the uploads that the class does not have
    /// yet. Afterwards, exactly its uploads are marked `is_in_latest_download`.
    ///
    /// `arrival.download` is the number of this download. `arrival.with_added_exercise` receives
    /// the indices of the known uploads that gain the files of an exercise which was added to the
    /// class.
    fn add_uploads(&mut self, download: Download, arrival: &mut Arrival) {
        self.forget_passed_over(&download);
        let uploads = download.uploads;
        self.ignored_paths = download.ignored;

        // An upload that is read again no longer shows which version read it first.
        self.inherited_downloads = self.count_inherited_downloads();

        // Forget an earlier upload that could not be read, if this download has one of the same
        // name, or from the same participant in Moodle, whose name may now be spelled differently.
        let is_brought_again = |old: &Upload| {
            let mut uploads = uploads.iter();
            uploads.any(|new| new.name == old.name || new.found.has_participant_of(&old.found))
        };
        self.uploads
            .retain(|old| old.error.is_none() || !is_brought_again(old));
        for old in &mut self.uploads {
            old.is_in_latest_download = false;
        }

        for upload in uploads {
            if upload.found.platform.is_lms() {
                self.platform = upload.found.platform;
            }

            // An unknown upload becomes a new attempt. So does a known upload in which the student
            // may have changed an exercise that the class has gained since.
            let is_known =
                |old: &Upload| old.is_same(&upload) && !old.may_differ_in_added_exercise(&upload);
            let Some(index) = self.uploads.iter().rposition(is_known) else {
                self.uploads.push(Upload {
                    download_number: arrival.download,
                    oldest_possible_download: download.oldest_possible_number,
                    is_in_latest_download: true,
                    roster_times: BTreeMap::new(),
                    team: self.find_team(&upload),
                    ..upload
                });
                continue;
            };

            // A known upload stays the same attempt, but may now have been read for more exercises.
            let known = &mut self.uploads[index];
            if known.lacks_work_of(&upload) {
                arrival.with_added_exercise.insert(index);
            }
            let first_time = known.found.files_time;
            known.read_again(upload);
            known.found.files_time = first_time;
        }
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

    /// Copies the authors of each current upload to the earlier uploads of the same name. The
    /// members of a Gradescope submission or of a repository can change between downloads.
    fn update_authors(&mut self) {
        let mut authors_by_name = BTreeMap::new();
        for upload in self
            .uploads
            .iter()
            .filter(|upload| upload.is_in_latest_download)
        {
            let found = &upload.found;
            authors_by_name.insert(upload.name.clone(), (found.platform, found.authors.clone()));
        }

        for upload in self
            .uploads
            .iter_mut()
            .filter(|upload| !upload.is_in_latest_download)
        {
            if let Some((platform, authors)) = authors_by_name.get(&upload.name)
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
    pub(super) fn has_other_code(&self, other: &Self) -> bool {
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
        self.other_texts = newest.other_texts;
        self.other_work = newest.other_work;
        self.found = newest.found;
        self.is_in_latest_download = true;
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
        state.add_and_match(Some(unreadable), None);
        state.add_and_match(Some(download_from_moodle("René Example", None)), None);

        let ids = Vec::from_iter(state.students.iter().map(|it| it.id.as_str()));
        assert_eq!(ids, ["12"]);
        assert_eq!(state.uploads.len(), 1);
        assert_eq!(state.uploads[0].error, None);
    }
}
