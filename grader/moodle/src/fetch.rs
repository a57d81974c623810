//! Downloads the uploads of one student or group into the class.
//!
//! A new upload replaces the old one under the same address. So the attempt is read again after the
//! download, and the files count only if it has not changed. Otherwise late work could get the time
//! of an earlier upload.

use std::collections::BTreeMap;
use std::path::{Component, Path};
use std::time::Duration;

use jiff::Timestamp;

use crate::answers::{self, Submission};
use crate::client::MAX_BYTES;
use crate::record::Record;
use crate::snapshot::{ClosedAttempts, Snapshot};
use crate::{Connection, Host, SyncError};
use moulinette_cohort::{Class, Stamp, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_host::owned;
use moulinette_model::locale::msg;

/// Downloads uploads from one assignment into one class.
pub(crate) struct Fetcher<'a> {
    pub(crate) moodle: &'a Connection,
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) class: &'a Class,
    pub(crate) catalog: &'a Catalog,
}

impl Fetcher<'_> {
    /// Downloads and stores the submitted attempts of `owner` that are not among the `stored`
    /// stamps. Returns their uploads, oldest first.
    ///
    /// Also returns the owner's closed attempts, or `None` if a change of group kept an attempt
    /// from being read.
    pub(crate) fn fetch(
        &self,
        owner: &str,
        stored: &[&Stamp],
        host: &dyn Host,
    ) -> Result<(Vec<Upload>, Option<ClosedAttempts>), SyncError> {
        let member = self.snapshot.members[owner][0];
        let read_record = || Record::read_status(self.moodle, &self.snapshot.grades, member);

        // An attempt may have been submitted and reopened since the last poll.
        let latest = &self.snapshot.submissions[owner];
        let submissions = match latest.attemptnumber {
            0 => vec![latest.clone()],
            _ => read_record()?.submissions().into_iter().cloned().collect(),
        };

        let mut closed = ClosedAttempts::before(latest, &submissions);

        let mut uploads = Vec::new();
        for submission in &submissions {
            let Some(stamp) = submission.stamp() else {
                continue;
            };
            if stamp.owner != owner || stored.contains(&&stamp) {
                continue;
            }

            // Two uploads within one second can have the same stamp, so let that second end.
            if submission.timemodified >= self.moodle.client.time() {
                host.sleep(Duration::from_secs(1))?;
            }

            // A file is missing if a new upload has just replaced it, which is no fault.
            let downloaded = match self.download(submission, &stamp) {
                result @ (Ok(_) | Err(SyncError::Answer(_))) => result,
                Err(error) => return Err(error),
            };
            if read_record()?.has_upload(&stamp) {
                uploads.extend(downloaded?);
            } else if stamp.attempt < latest.attemptnumber {
                closed = None;
            }
        }
        Ok((uploads, closed))
    }

    /// Downloads the files of `submission`, and stores a copy in the class.
    fn download(&self, submission: &Submission, stamp: &Stamp) -> Result<Vec<Upload>, SyncError> {
        let time = Timestamp::from_second(submission.timemodified).unwrap_or_default();
        let empty = |reason| Ok(vec![self.class.store_empty(stamp, time, reason)?]);

        let files = Vec::from_iter(answers::files_of(&submission.plugins));
        if files.is_empty() {
            return empty(msg!("note-no-files"));
        }
        if files.iter().map(|file| file.filesize).sum::<u64>() >= MAX_BYTES {
            let limit = (MAX_BYTES >> 20).to_string();
            return empty(msg!("note-upload-too-large", limit = limit));
        }

        // No submission that runs meanwhile can enter the class directory.
        let scratch = owned::create_scratch(&self.class.dir)?;
        let folder = scratch.path().join("upload");

        let mut times: BTreeMap<String, u64> = BTreeMap::new();
        for file in files {
            let path = format!("{}{}", file.filepath, file.filename);
            let path = Path::new(path.trim_start_matches('/'));
            let Some(top) = find_top_name(path) else {
                return empty(msg!("note-invalid-file-name"));
            };

            let contents = self.moodle.client.download(&file.fileurl, file.filesize)?;
            match write_file(&folder.join(path), &contents) {
                Err(error) if is_about_name(&error) => {
                    return empty(msg!("note-invalid-file-name"));
                }
                result => result?,
            }

            let newest = times.entry(top).or_default();
            *newest = file.timemodified.unsigned_abs().max(*newest);
        }

        let class = self.class;
        match class.store_submitted(&folder, stamp, time, times, self.catalog) {
            Err(error) if error.kind() != std::io::ErrorKind::StorageFull => {
                Err(SyncError::Answer(error.to_string()))
            }
            result => Ok(result?),
        }
    }
}

/// Returns the first name in `path`, or `None` if `path` is empty or could lead out of its folder.
fn find_top_name(path: &Path) -> Option<String> {
    let is_name = |part| matches!(part, Component::Normal(_));
    if !path.components().all(is_name) {
        return None;
    }

    let top = path.iter().next()?;
    Some(top.to_string_lossy().into_owned())
}

fn write_file(path: &Path, contents: &[u8]) -> std::io::Result<()> {
    if let Some(parent) = path.parent() {
        fs_err::create_dir_all(parent)?;
    }
    fs_err::write(path, contents)
}

/// Returns whether `error` comes from a name that the student chose, and not from the host.
fn is_about_name(error: &std::io::Error) -> bool {
    use std::io::ErrorKind::{
        AlreadyExists, InvalidFilename, InvalidInput, IsADirectory, NotADirectory,
    };
    matches!(
        error.kind(),
        AlreadyExists | InvalidFilename | InvalidInput | IsADirectory | NotADirectory
    )
}
