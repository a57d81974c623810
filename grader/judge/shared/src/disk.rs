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

/// The shortest time between two measurements of a folder.
const MIN_INTERVAL: Duration = Duration::from_millis(4);
/// The pause after a measurement is this many times the measurement's duration, unless the disk's
/// free space falls quickly.
const PAUSE_FACTOR: u32 = 10;

/// The folder that a program may write to, and the number of bytes that the program may add there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskLimit {
    /// The folder.
    pub folder: PathBuf,
    /// The limit in bytes, counted as by [`usage`]. A program must stay below it.
    pub bytes: u64,
}

/// A program has reached its [`DiskLimit`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The usage in bytes at which the program reaches its limit: the limit plus the size of the
    /// files that were in the folder before the program started.
    ceiling: u64,
    /// The usage in bytes at the last measurement. Measuring stops once the usage has reached
    /// `ceiling`.
    used: u64,
    /// The disk's free space before the program started.
    initial_free_space: u64,
    /// The disk's free space at the last measurement, in bytes.
    sampled_free_space: u64,
    /// The last time that `poll` considered measuring the folder.
    polled: Instant,
    /// The time of the next measurement, unless the disk fills up sooner.
    next_sample: Instant,
}

impl Meter {
    /// Measures the folder before the program starts. The files that are there do not count.
    pub fn start(limit: DiskLimit) -> Self {
        let used = usage(&limit.folder);
        let free_space = read_free_space(&limit);
        Self {
            ceiling: used.saturating_add(limit.bytes),
            used,
            initial_free_space: free_space,
            sampled_free_space: free_space,
            polled: Instant::now(),
            next_sample: Instant::now(),
            limit,
        }
    }

    /// Measures the folder of a running program, unless the last measurement is recent enough.
    /// `pids` are the program's processes, whose deleted but open files count too.
    ///
    /// # Errors
    ///
    /// Fails if the program has reached the disk limit, now or earlier.
    pub fn poll(&mut self, pids: &[u32]) -> Result<(), OutOfDisk> {
        self.require_below_ceiling()?;
        if self.polled.elapsed() < MIN_INTERVAL {
            return Ok(());
        }
        self.polled = Instant::now();

        // Adding up many files is slow. The disk's free space is quick to read, but other programs
        // change it too, so the free space only decides when to add up the files.
        let free_space = read_free_space(&self.limit);
        let may_be_reached =
            self.sampled_free_space.saturating_sub(free_space) >= self.ceiling - self.used;
        if !may_be_reached && self.polled < self.next_sample {
            return Ok(());
        }

        // A test may remove a folder's permissions to provoke an error. To measure such a locked
        // folder, the meter must restore the permissions for a moment, which could disturb the
        // test. So locked folders are skipped until the disk's free space has dropped by as much as
        // the limit.
        let has_filled_disk =
            self.initial_free_space.saturating_sub(free_space) >= self.limit.bytes;
        let locked = if has_filled_disk {
            Locked::Open
        } else {
            Locked::Skip
        };

        self.used = self.measure(pids, locked);
        // The files change while they are counted, so the sum may include files that never existed
        // at the same time. A second measurement must confirm an excess.
        if self.used >= self.ceiling {
            self.used = self.measure(pids, locked);
        }

        // Pause in proportion to the time that measuring took, to bound the cost of measuring.
        self.sampled_free_space = free_space;
        self.next_sample = Instant::now() + self.polled.elapsed() * PAUSE_FACTOR;
        self.require_below_ceiling()
    }

    /// Measures the folder of a program that has ended, or that waits for more work.
    ///
    /// # Errors
    ///
    /// Fails if the program has reached the disk limit, now or earlier.
    pub fn check(&mut self) -> Result<(), OutOfDisk> {
        self.require_below_ceiling()?;
        self.used = self.measure(&[], Locked::Open);
        self.require_below_ceiling()
    }

    /// Returns the error for a program that the kernel ended because one file grew too large.
    /// Returns `None` if the host's own limit on file sizes is below the disk limit, because the
    /// program is then not at fault.
    pub fn oversized_file(&self) -> Option<OutOfDisk> {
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

    fn require_below_ceiling(&self) -> Result<(), OutOfDisk> {
        if self.used < self.ceiling {
            return Ok(());
        }
        Err(OutOfDisk {
            limit: self.limit.bytes,
        })
    }
}

/// Returns the free space of the folder's disk in bytes, plus the size of one block for each free
/// inode. Creating an empty file thus lowers the result too. When a program's files grow by some
/// amount, the result falls by at least that amount.
fn read_free_space(limit: &DiskLimit) -> u64 {
    let Ok(disk) = statvfs(&limit.folder) else {
        return 0;
    };
    let bytes = disk.blocks_free().saturating_mul(disk.fragment_size());
    bytes.saturating_add(disk.files_free().saturating_mul(BLOCK_BYTES))
}
