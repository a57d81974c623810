//! Adds a download and a roster to a class, and decides whose uploads are whose.
//!
//! Uploads are copied into the class directory, and grading reads only these copies. A later run
//! therefore needs no earlier download, and other machines need nothing but the class directory.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::attempts::{self, Arrival};
use super::input::UploadError;
use super::{Class, Found, Input, Manifest, Platform, Roster, StudentId, Upload, matching};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;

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
                let mut upload = describe_upload(version);
                match submission {
                    Ok(submission) => upload.key = self.store_submission(&submission)?,
                    Err(reason) => upload.error = Some(reason.to_string()),
                }
                uploads.push(upload);
            }
        }

        Ok(Download {
            uploads,
            ignored: input.ignored.clone(),
        })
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

impl Manifest {
    /// Adds a download and a roster to the earlier ones, and matches all uploads again.
    ///
    /// A roster without a download corrects the times of the uploads that arrived last.
    pub fn take_in(&mut self, download: Option<Download>, roster: Option<Roster>) {
        let corrects_times = download.is_none() && roster.is_some();

        let earlier_zone = self.roster.as_ref().and_then(Roster::time_zone);
        if let Some(roster) = roster {
            self.add_roster(roster);
        }
        let zone = self.roster.as_ref().and_then(Roster::time_zone);

        // A roster can be Moodle's grading worksheet, which may be newer than the download. A later
        // time in it then belongs to an upload that the class lacks. `dated_by_lms` lists the
        // students whose stored time must therefore not be replaced by a later one.
        //
        // It is empty if the instructor means to change times: by giving a roster alone, or by
        // giving it another time zone.
        let are_times_meant_to_change = corrects_times || zone != earlier_zone;
        let dated_by_lms = if are_times_meant_to_change {
            BTreeSet::new()
        } else {
            self.students_dated_by_worksheet()
        };
        let arrival = Arrival {
            download: self.next_download(),
            corrects_times,
            dated_by_lms,
        };

        if let Some(download) = download {
            self.add_uploads(download.uploads, arrival.download);
            self.ignored = download.ignored;
        }

        // Match the uploads to students, give each attempt its time, and select those that count.
        let mut students = matching::students(&self.uploads, self.roster.as_ref());
        attempts::date(&mut students, &mut self.uploads, &arrival);
        self.replace_students(students);
        self.select_attempts();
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
    /// `is_current`. Those that the class does not have yet are added, with `number` as the number
    /// of their download.
    fn add_uploads(&mut self, uploads: Vec<Upload>, number: u32) {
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

            if let Some(known) = self.uploads.iter_mut().rfind(|old| old.is_same(&upload)) {
                known.found = upload.found;
                known.is_current = true;
            } else {
                self.uploads.push(Upload {
                    download: number,
                    is_current: true,
                    roster_times: BTreeMap::new(),
                    ..upload
                });
            }
        }
    }
}
