//! Adds a download and a roster to a class, and decides whose uploads are whose.
//!
//! Uploads are copied into the class directory, and grading reads only these copies. A later run
//! therefore needs no earlier download, and other machines need nothing but the class directory.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::attempts::{self, Arrival};
use super::input::UploadError;
use super::{Class, ClassState, CohortError, Found, Input, Platform, Roster, RosterFiles};
use super::{StudentId, Upload, matching, work};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;
use moulinette_model::rules::CourseRules;
use moulinette_submission::load::Submission;

const SEED_BITS: u32 = 53;

/// The uploads of one download, whose contents are stored in the class directory.
#[derive(Debug, Clone, Default)]
pub struct Download {
    /// The uploads.
    pub uploads: Vec<Upload>,
    /// The entries that are not uploads.
    pub ignored: Vec<String>,
}

/// Draws a seed. It has 53 bits, so that every JSON reader represents it exactly.
pub fn random_seed() -> io::Result<u64> {
    let mut bytes = [0; 8];
    fs_err::File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    Ok(u64::from_le_bytes(bytes) >> (u64::BITS - SEED_BITS))
}

impl Class {
    /// Stores a copy of each upload of `input`. One that cannot be read is listed with its error.
    pub fn copy_in(&self, input: &Input, catalog: &Catalog) -> io::Result<Download> {
        let exercises = catalog.exercises();

        let mut uploads = Vec::new();
        for entry in &input.uploads {
            if signals::received().is_some() {
                return Err(io::ErrorKind::Interrupted.into());
            }

            // Loading gives each attempt in the entry, with its files or the reason why they cannot
            // be read. A panic fails only this entry, whereas a fault of the host ends the run.
            let load = AssertUnwindSafe(|| input.load(entry, &exercises, &catalog.rules.exercises));
            let versions = match catch_unwind(load) {
                Ok(loaded) => loaded?,
                Err(_panic) => vec![(entry.clone(), Err(UploadError::Panicked))],
            };

            for (version, submission) in versions {
                uploads.push(match submission {
                    Ok(submission) => self.store_upload(version, &submission)?,
                    Err(reason) => Upload {
                        error: Some(reason.to_string()),
                        ..describe_upload(version)
                    },
                });
            }
        }

        Ok(Download {
            uploads,
            ignored: input.ignored.clone(),
        })
    }

    /// Stores the files of `found`, which were read for the exercises of the class.
    pub(super) fn store_upload(&self, found: Found, submission: &Submission) -> io::Result<Upload> {
        Ok(Upload {
            key: self.store_submission(submission)?,
            other_files: self.store_other_files(&submission.other_files)?,
            work: work::digest_sources(submission, &self.exercises()),
            other_texts: work::digest_other_texts(&submission.other_files, &self.exercises()),
            ..describe_upload(found)
        })
    }

    /// Updates the roster from the Moodle worksheet in `files`, which comes without a download. A
    /// later time in it belongs to an upload that the class lacks, and is no correction.
    ///
    /// Does nothing unless an earlier worksheet described the uploads.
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

/// Returns an upload without contents yet. It does not keep where its parts were in the download.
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
    /// Adds a download and a roster to the earlier ones, and matches all uploads again.
    ///
    /// A roster without a download corrects the times of the uploads that arrived last.
    pub fn take_in(&mut self, download: Option<Download>, roster: Option<Roster>) {
        let corrects_times = download.is_none() && roster.is_some();
        self.match_again(download, roster, corrects_times);
    }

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

        // A roster can be Moodle's grading worksheet, which may be newer than the download. A later
        // time in it then belongs to an upload that the class lacks. `dated_by_lms` lists the
        // students whose stored time must therefore not be replaced by a later one.
        //
        // It is empty if the instructor means to change times: by giving a roster alone, or by
        // giving it another time zone.
        let is_zone_given = self.roster.as_ref().and_then(Roster::time_zone).is_some();
        let has_other_zone = zone != earlier_zone && (earlier_zone.is_some() || is_zone_given);
        let are_times_meant_to_change = corrects_times || has_other_zone;
        let dated_by_lms = if are_times_meant_to_change {
            BTreeSet::new()
        } else {
            self.students_dated_by_worksheet()
        };
        let mut arrival = Arrival {
            download: self.next_download(),
            corrects_times,
            dated_by_lms,
            extended: BTreeSet::new(),
        };

        if let Some(download) = download {
            self.add_uploads(download.uploads, &mut arrival);
            self.ignored = download.ignored;
        }
        self.update_authors();

        // Match the uploads to students, give each attempt its time, and select those that count.
        let mut students = matching::students(&self.uploads, self.roster.as_ref());
        attempts::date(&mut students, &mut self.uploads, &arrival);
        self.replace_students(students);
        self.select_attempts();
    }

    fn roster_zone(&self) -> Option<String> {
        self.roster.as_ref()?.zone_name().map(str::to_owned)
    }

    /// Returns the number for the uploads that arrive next.
    pub(super) fn next_download(&self) -> u32 {
        let last = self.uploads.iter().map(|upload| upload.download).max();
        last.unwrap_or(0) + 1
    }

    /// Returns the students whose time comes from Moodle's worksheet, and not from the instructor.
    fn students_dated_by_worksheet(&self) -> BTreeSet<StudentId> {
        let mut ids = BTreeSet::new();
        if let Some(roster) = &self.roster {
            for line in &roster.lines {
                if line.moodle.is_some() && line.student.submitted_at.is_none() {
                    ids.insert(line.student.id.clone());
                }
            }
        }
        ids
    }

    /// Records `uploads` as the contents of the latest download, so that only they are
    /// `is_current`. Those that the class does not have yet are added.
    fn add_uploads(&mut self, uploads: Vec<Upload>, arrival: &mut Arrival) {
        // Forget an earlier upload that could not be read, if this download has one of the same
        // name.
        let names: BTreeSet<&String> = uploads.iter().map(|upload| &upload.name).collect();
        self.uploads
            .retain(|old| old.error.is_none() || !names.contains(&old.name));
        for old in &mut self.uploads {
            old.is_current = false;
        }

        for upload in uploads {
            // Remember the LMS that the class uses. `Folders` means that the upload came from none.
            if upload.found.platform != Platform::Folders {
                self.platform = upload.found.platform;
            }

            let is_known = |old: &Upload| old.is_same(&upload) && !old.may_predate(&upload);
            let Some(index) = self.uploads.iter().rposition(is_known) else {
                self.uploads.push(Upload {
                    download: arrival.download,
                    is_current: true,
                    roster_times: BTreeMap::new(),
                    team: self.find_team(&upload),
                    ..upload
                });
                continue;
            };

            let known = &mut self.uploads[index];
            if known.lacks_work_of(&upload) {
                arrival.extended.insert(index);
            }
            known.read_again(upload);
        }
    }

    /// Returns the name of the team in which the joint authors of `upload` handed in before.
    fn find_team(&self, upload: &Upload) -> Option<String> {
        if upload.found.authors.len() <= 1 {
            return None;
        }
        let mut newest_first = self.uploads.iter().rev();
        let earlier = newest_first.find(|old| old.found.has_authors_of(&upload.found))?;
        Some(earlier.team_name().to_owned())
    }

    /// Gives earlier uploads the authors of the current one with their name. The members of a
    /// Gradescope submission or of a repository can change.
    fn update_authors(&mut self) {
        let mut authors_by_name = BTreeMap::new();
        for upload in self.uploads.iter().filter(|upload| upload.is_current) {
            let found = &upload.found;
            authors_by_name.insert(upload.name.clone(), (found.platform, found.authors.clone()));
        }

        for upload in self.uploads.iter_mut().filter(|upload| !upload.is_current) {
            if let Some((platform, authors)) = authors_by_name.get(&upload.name)
                && *platform == upload.found.platform
            {
                upload.found.authors.clone_from(authors);
            }
        }
    }
}

impl Upload {
    /// Returns whether `newest` has files of an exercise that this upload was not read for.
    fn lacks_work_of(&self, newest: &Self) -> bool {
        let submitted = newest.work.iter().filter(|(_, files)| files.is_some());
        self.unread(submitted.map(|(id, _)| id)).is_some()
    }

    /// Returns whether `newest` may have later work on an added exercise than this upload had. It
    /// is then another attempt, with a time of its own.
    fn may_predate(&self, newest: &Self) -> bool {
        let found = &self.found;
        let is_identified_by_lms =
            found.submitted_at.is_some() || found.platform == Platform::Canvas;
        let fingerprints = [&found.fingerprint, &newest.found.fingerprint];
        let are_known = fingerprints.iter().all(|it| !it.is_empty());
        let has_other_code = are_known && fingerprints[0] != fingerprints[1];
        has_other_code && !is_identified_by_lms && self.lacks_work_of(newest)
    }

    /// Takes over the newest reading of this upload. It stays the same attempt.
    fn read_again(&mut self, mut newest: Self) {
        // The upload's time belongs to the code that it had first.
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
        self.found = newest.found;
        self.is_current = true;
    }
}
