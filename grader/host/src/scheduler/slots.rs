//! Job slots shared by all graders on a host: one per CPU.
//!
//! A slot is an advisory lock on the CPU's directory in sysfs. Every user can open that directory,
//! nobody has to create it, and it is never shared between hosts. Graders with disjoint CPU sets
//! therefore never wait for each other. The kernel releases the lock when its holder exits.
//!
//! Slots affect only speed and memory use, so a slot that cannot be locked counts as free.

use std::env;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

use nix::sched::{CpuSet, sched_getaffinity};
use nix::unistd::Pid;

use crate::{permissions, waiting};

const SYSFS_CPUS: &str = "/sys/devices/system/cpu";

/// The job slots of the CPUs that this process may run on.
#[derive(Debug, Clone)]
pub struct HostSlots {
    paths: Vec<PathBuf>,
}

/// One of the host's job slots, which is held until this value is dropped.
#[derive(Debug)]
pub(super) struct HostSlot(Option<File>);

impl HostSlots {
    /// Returns the host's slots, or those in the directory that `MOULINETTE_SLOTS` names.
    pub fn from_env() -> Self {
        let directory = match env::var_os("MOULINETTE_SLOTS") {
            Some(directory) if !directory.is_empty() => PathBuf::from(directory),
            _ => PathBuf::from(SYSFS_CPUS),
        };

        let allowed = sched_getaffinity(Pid::from_raw(0)).unwrap_or_default();
        let cpus = (0..CpuSet::count()).filter(|cpu| allowed.is_set(*cpu) == Ok(true));
        Self::new(&directory, cpus)
    }

    pub(super) fn new(directory: &Path, cpus: impl IntoIterator<Item = usize>) -> Self {
        let mut paths = Vec::new();
        for cpu in cpus {
            let path = directory.join(format!("cpu{cpu}"));
            if let Err(error) = permissions::create_dir_all(&path) {
                tracing::debug!("a job slot is not shared with other graders: {error}");
            }
            paths.push(path);
        }
        Self { paths }
    }

    /// Returns the number of slots whose holders are suspended, and so leave their CPUs unused.
    pub(super) fn count_suspended(&self) -> usize {
        let holders = self.paths.iter().filter_map(|path| waiting::holder(path));
        holders.filter(|holder| holder.is_suspended).count()
    }

    /// Returns a slot if one is free.
    pub(super) fn try_acquire(&self) -> Option<HostSlot> {
        let mut is_contended = false;
        for path in &self.paths {
            let Ok(file) = File::open(path) else { continue };
            match file.try_lock() {
                Ok(()) => return Some(HostSlot(Some(file))),
                Err(TryLockError::WouldBlock) => is_contended = true,
                Err(TryLockError::Error(_)) => {}
            }
        }

        if is_contended {
            return None;
        }
        // Locks do not work here, so the job runs without one.
        Some(HostSlot(None))
    }
}

impl Drop for HostSlot {
    fn drop(&mut self) {
        // Closing is not enough while a child that has not yet called exec shares the descriptor.
        if let Some(file) = &self.0 {
            let _ = file.unlock();
        }
    }
}
