//! The limit on the files that an untrusted program keeps in its folder.
//!
//! The kernel limits only the size of each file. Quotas and private file systems need privileges
//! that many hosts lack, so a [`Meter`] adds the files up: every few milliseconds while the program
//! runs, and again when it is done. The sum depends neither on the file system nor on its free
//! space, so an excess is never the host's fault.

use std::fmt;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use nix::sys::resource::{Resource, getrlimit};
use nix::sys::statvfs::statvfs;
use serde::{Deserialize, Serialize};

mod removal;
#[cfg(test)]
mod tests;
mod usage;

pub use removal::{remove_contents, remove_tree};
pub use usage::usage;
use usage::{BLOCK_BYTES, Locked, MAX_DEPTH, Tally};

/// The shortest time between two samples.
const MIN_INTERVAL: Duration = Duration::from_millis(4);
/// While the disk keeps its free space, the pause after a sample is this many times its duration.
const PAUSE_FACTOR: u32 = 10;

/// The folder that a program may write to, and how much it may add there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskLimit {
    /// The folder.
    pub folder: PathBuf,
    /// The limit in bytes, counted as by [`usage`]. A program must stay below it.
    pub bytes: u64,
}

/// A program has reached its [`DiskLimit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutOfDisk {
    /// The limit in bytes.
    pub limit: u64,
}

impl fmt::Display for OutOfDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "too much was written to disk: the limit is {} MiB, or {} files and folders, nested at most {MAX_DEPTH} deep",
            self.limit >> 20,
            self.limit / BLOCK_BYTES,
        )
    }
}

/// Measures the files that one program adds to its folder.
#[derive(Debug)]
pub struct Meter {
    limit: DiskLimit,
    /// The usage at which the limit is reached, given the files that were there before.
    ceiling: u64,
    /// The usage at the last measurement. It is not measured again once it has reached `ceiling`.
    used: u64,
    /// The disk's free space before the program started.
    initial_room: u64,
    /// The disk's free space at the last sample.
    sampled_room: u64,
    /// The last time that a sample was considered.
    polled: Instant,
    /// The time of the next sample, unless the disk fills up sooner.
    next_sample: Instant,
}

impl Meter {
    /// Measures the folder before the program starts. The files that are there do not count.
    pub fn start(limit: DiskLimit) -> Self {
        let used = usage(&limit.folder);
        let room = room(&limit);
        Self {
            ceiling: used.saturating_add(limit.bytes),
            used,
            initial_room: room,
            sampled_room: room,
            polled: Instant::now(),
            next_sample: Instant::now(),
            limit,
        }
    }

    /// Takes a sample of the running processes `pids`, if one is due.
    ///
    /// # Errors
    ///
    /// Fails if they have reached the limit, now or earlier.
    pub fn poll(&mut self, pids: &[u32]) -> Result<(), OutOfDisk> {
        self.result()?;
        if self.polled.elapsed() < MIN_INTERVAL {
            return Ok(());
        }
        self.polled = Instant::now();

        // Adding up many files is slow. The free space is quick to read, but other programs change
        // it too, so it only decides when to look.
        let room = room(&self.limit);
        let may_be_reached = self.sampled_room.saturating_sub(room) >= self.ceiling - self.used;
        if !may_be_reached && self.polled < self.next_sample {
            return Ok(());
        }

        // A test may lock a folder to provoke an error, so it is opened only if it could matter.
        let has_lost_room = self.initial_room.saturating_sub(room) >= self.limit.bytes;
        let locked = if has_lost_room {
            Locked::Open
        } else {
            Locked::Skip
        };

        self.used = self.measure(pids, locked);
        // The files change while they are counted, so some may never have existed together.
        if self.used >= self.ceiling {
            self.used = self.measure(pids, locked);
        }

        self.sampled_room = room;
        self.next_sample = Instant::now() + self.polled.elapsed() * PAUSE_FACTOR;
        self.result()
    }

    /// Measures the folder of a program that has ended, or that waits for more work.
    ///
    /// # Errors
    ///
    /// Fails if it has reached the limit, now or earlier.
    pub fn check(&mut self) -> Result<(), OutOfDisk> {
        self.result()?;
        self.used = self.measure(&[], Locked::Open);
        self.result()
    }

    /// Returns whether the program has added to a folder that now holds half of the limit or more.
    pub fn has_left_much(&self) -> bool {
        let before = self.ceiling - self.limit.bytes;
        self.used > before && self.used >= self.limit.bytes / 2
    }

    /// Returns the excess for a program that the kernel has ended for the size of one file, unless
    /// the host has a lower limit of its own.
    pub(crate) fn oversized_file(&self) -> Option<OutOfDisk> {
        let (_, host_limit) = getrlimit(Resource::RLIMIT_FSIZE).ok()?;
        let limit = self.limit.bytes;
        (host_limit >= limit).then_some(OutOfDisk { limit })
    }

    fn measure(&self, pids: &[u32], locked: Locked) -> u64 {
        let mut tally = Tally::new(self.ceiling, locked);
        tally.add_folder(&self.limit.folder);
        for &pid in pids {
            tally.add_deleted_files(pid);
        }
        tally.bytes()
    }

    fn result(&self) -> Result<(), OutOfDisk> {
        if self.used < self.ceiling {
            return Ok(());
        }
        Err(OutOfDisk {
            limit: self.limit.bytes,
        })
    }
}

/// Returns the free space of the folder's disk in bytes, plus a block for each free inode. It falls
/// at least as fast as a program's real usage grows.
fn room(limit: &DiskLimit) -> u64 {
    let Ok(disk) = statvfs(&limit.folder) else {
        return 0;
    };
    let bytes = disk.blocks_free().saturating_mul(disk.fragment_size());
    bytes.saturating_add(disk.files_free().saturating_mul(BLOCK_BYTES))
}
