//! Adds a download and a roster to a class, and decides whose uploads are whose.
//!
//! Uploads are copied into the class directory, and grading reads only these copies. A later run
//! therefore needs no earlier download, and other machines need nothing but the class directory.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::input::UploadError;
use super::roster::Line;
use super::{
    Class, CohortError, Found, Input, Manifest, Platform, Roster, Student, StudentId, Upload,
};
use super::{attempts, matching};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;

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
    Ok(u64::from_le_bytes(bytes) >> 11)
}

impl Class {
    /// Stores a copy of each upload of `input`.
    pub fn copy_in(&self, input: &Input, catalog: &Catalog) -> io::Result<Download> {
        let (exercises, mut uploads) = (catalog.exercises(), Vec::new());
        for found in &input.uploads {
            if signals::received().is_some() {
                return Err(io::ErrorKind::Interrupted.into());
            }
            let loaded = catch_unwind(AssertUnwindSafe(|| {
                input.load(found, &exercises, &catalog.rules.exercises)
            }));
            let panicked = |_| Ok(vec![(found.clone(), Err(UploadError::Panicked))]);
            for (found, submission) in loaded.unwrap_or_else(panicked)? {
                let mut upload = Upload {
                    name: found.name.clone(),
                    found: Found {
                        parts: Vec::new(),
                        ..found
                    },
                    ..Upload::default()
                };
                match submission {
                    Ok(submission) => upload.key = self.store_submission(&submission)?,
                    Err(reason) => upload.error = Some(reason.to_string()),
                }
                uploads.push(upload);
            }
        }
        let ignored = input.ignored.clone();
        Ok(Download { uploads, ignored })
    }
}

impl Manifest {
    /// Adds a download and a roster to the earlier ones, and matches all uploads again.
    ///
    /// A roster without a download corrects the times of the uploads that arrived last.
    pub fn take_in(&mut self, download: Option<Download>, roster: Option<Roster>) {
        let corrects_times = download.is_none() && roster.is_some();
        let zone = |manifest: &Self| manifest.roster.as_ref().and_then(Roster::time_zone);
        let earlier_zone = zone(self);
        if let Some(roster) = roster {
            self.add_roster(roster);
        }
        // A worksheet may be newer than its download. Reading it in another zone is a correction.
        let is_correction = corrects_times || zone(self) != earlier_zone;
        let lines = self.roster.iter().flat_map(|roster| &roster.lines);
        let from_lms = lines.filter(|line| {
            !is_correction && line.moodle.is_some() && line.student.submitted_at.is_none()
        });
        let from_lms = from_lms.map(|line| line.student.id.clone()).collect();
        let number = self.next_download();
        if let Some(download) = download {
            self.add_uploads(download.uploads, number);
            self.ignored = download.ignored;
        }
        let mut students = matching::students(&self.uploads, self.roster.as_ref());
        attempts::date(
            &mut students,
            &mut self.uploads,
            number,
            corrects_times,
            &from_lms,
        );
        let removed: BTreeSet<_> = self
            .removed
            .iter()
            .map(|student| student.id.clone())
            .collect();
        (self.removed, self.students) = students
            .into_iter()
            .partition(|student| removed.contains(&student.id));
        self.select_attempts();
    }

    /// Takes students out of the grades, and puts removed ones back. Their uploads are kept.
    pub fn enrol(&mut self, remove: &[String], reinstate: &[String]) -> Result<(), CohortError> {
        for id in remove {
            if self.removed.iter().any(|student| student.id.as_str() == id) {
                continue;
            }
            let student = self.students.remove(self.position(id, "--remove")?);
            if self.unlisted.contains(&student.id) && student.upload.is_none() {
                // Nothing of theirs is left, so the ID is free for somebody else.
                self.unlisted.remove(&student.id);
                if let Some(roster) = &mut self.roster {
                    roster.lines.retain(|line| line.student.id != student.id);
                }
            } else {
                self.removed.push(student);
            }
        }
        for id in reinstate {
            self.students.extend(
                self.removed
                    .extract_if(.., |student| student.id.as_str() == id),
            );
            self.position(id, "--reinstate")?;
        }
        for students in [&mut self.students, &mut self.removed] {
            students.sort_by(|a, b| a.id.cmp(&b.id));
        }
        Ok(())
    }

    /// Returns the roster without the lines that only earlier ones had.
    pub fn latest_roster(&self) -> Option<Roster> {
        let mut roster = self.roster.clone()?;
        roster
            .lines
            .retain(|line| !self.unlisted.contains(&line.student.id));
        Some(roster)
    }

    /// Finds the student whom `option` names.
    pub(super) fn position(&self, id: &str, option: &str) -> Result<usize, CohortError> {
        let position = self
            .students
            .iter()
            .position(|student| student.id.as_str() == id);
        position.ok_or_else(|| {
            CohortError::Input(format!(
                "the class has no student `{id}`; give `{option}` an `id` from grades.csv"
            ))
        })
    }

    /// Returns the number for the uploads that arrive next.
    pub(super) fn next_download(&self) -> u32 {
        self.uploads
            .iter()
            .map(|upload| upload.download)
            .max()
            .unwrap_or(0)
            + 1
    }

    fn add_uploads(&mut self, uploads: Vec<Upload>, number: u32) {
        // An upload that could not be read is no attempt. It stays only until the next try.
        let names: BTreeSet<&String> = uploads.iter().map(|upload| &upload.name).collect();
        self.uploads
            .retain(|old| old.error.is_none() || !names.contains(&old.name));
        self.uploads
            .iter_mut()
            .for_each(|old| old.is_current = false);
        for upload in uploads {
            if upload.found.platform != Platform::Folders {
                self.platform = upload.found.platform;
            }
            match self.uploads.iter_mut().rfind(|old| old.is_same(&upload)) {
                Some(old) => (old.found, old.is_current) = (upload.found, true),
                None => self.uploads.push(Upload {
                    download: number,
                    is_current: true,
                    roster_times: BTreeMap::new(),
                    ..upload
                }),
            }
        }
    }

    /// Replaces the roster, but keeps the lines of students whom the new one lacks.
    fn add_roster(&mut self, mut roster: Roster) {
        let listed: BTreeSet<StudentId> = roster
            .lines
            .iter()
            .map(|line| line.student.id.clone())
            .collect();
        let mut missing = self
            .roster
            .take()
            .map(|earlier| earlier.lines)
            .unwrap_or_default();
        let known: BTreeSet<StudentId> =
            missing.iter().map(|line| line.student.id.clone()).collect();
        missing.retain(|line| !listed.contains(&line.student.id));
        if !missing.is_empty() {
            let mut matched = matching::students(&self.uploads, Some(&roster));
            matched.retain(|student| !student.unmatched);
            missing.retain(|line| {
                let Some(heir) = self.find_heir(line, &matched, &known) else {
                    return true;
                };
                for upload in &mut self.uploads {
                    let time = upload.roster_times.remove(&line.student.id);
                    upload
                        .roster_times
                        .extend(time.map(|time| (heir.clone(), time)));
                }
                false
            });
        }
        self.unlisted = missing.iter().map(|line| line.student.id.clone()).collect();
        roster.lines.extend(missing);
        self.roster = Some(roster);
    }

    /// Returns the new ID of the student of `line`: that of a newcomer who has the same email
    /// address or LMS number, or who gets all the uploads that were this student's alone.
    fn find_heir(
        &self,
        line: &Line,
        matched: &[Student],
        known: &BTreeSet<StudentId>,
    ) -> Option<StudentId> {
        let old = &line.student;
        let holds = |student: &Student, upload| {
            student
                .attempts
                .iter()
                .any(|attempt| attempt.upload == upload)
        };
        let everyone = || self.students.iter().chain(&self.removed);
        let attempts = everyone().find(|student| student.id == old.id);
        let attempts = attempts.map_or(&[][..], |student| &student.attempts);
        let is_alone = |upload| everyone().all(|other| other.id == old.id || !holds(other, upload));
        let same = |a: &str, b: &str| !a.is_empty() && a.eq_ignore_ascii_case(b);
        let mut newcomers = matched.iter().filter(|new| !known.contains(&new.id));
        let heir = newcomers.find(|new| {
            let mut uploads = attempts.iter().map(|attempt| attempt.upload);
            let inherits = !attempts.is_empty()
                && uploads.all(|upload| holds(new, upload) && is_alone(upload));
            inherits
                || same(&old.email, &new.email)
                || (old.lms_platform == new.lms_platform && same(&old.lms_id, &new.lms_id))
        });
        heir.map(|heir| heir.id.clone())
    }
}
