//! Notices that another command has changed a class which is open for marking.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::SystemTime;

use crate::disk::layout::{ADJUSTMENTS, ANSWERS, LEDGER, STATE_FILE};

/// The files whose change concerns the marking page. An update writes the ledger last, after the
/// scorecards from which the page takes the automatic results.
const WATCHED: [&str; 4] = [STATE_FILE, ADJUSTMENTS, ANSWERS, LEDGER];

/// The modification time of each watched file of a class. The inode number tells apart two files
/// that were written within one tick of the clock.
#[derive(Debug, PartialEq, Eq)]
pub struct FileTimes([Option<(SystemTime, u64)>; WATCHED.len()]);

impl FileTimes {
    /// Reads the times of the class in `dir`. Call this before reading the class, so that a change
    /// in between is noticed later.
    pub fn read(dir: &Path) -> Self {
        Self(WATCHED.map(|name| {
            let metadata = dir.join(name).metadata().ok()?;
            Some((metadata.modified().ok()?, metadata.ino()))
        }))
    }
}
