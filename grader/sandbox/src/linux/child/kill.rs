//! Kills all processes of a job's user.

use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};
use std::{fs, thread};

use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, Uid, setresuid};

use super::error::{ChildError, Result};
use super::sys;
use crate::linux::users;

/// Kills every process of a job's user. Requires root.
///
/// `kill(-1)` locks the kernel's process list, so a job cannot escape by forking. This process
/// takes the job's user as its effective ID, which selects the targets. Its real ID is set to an
/// unused ID, so that the job cannot signal this process. Its saved ID stays root, to switch back.
pub(super) fn kill_by_uid(uid: u32) -> Result<()> {
    let guard = users::guard(uid).ok_or(ChildError::NotJobUser(uid))?;
    let root = Uid::from_raw(0);

    setresuid(Uid::from_raw(guard), Uid::from_raw(uid), root)?;
    let killed = kill(Pid::from_raw(-1), Signal::SIGKILL);
    setresuid(root, root, root)?;

    match killed {
        Ok(()) | Err(Errno::ESRCH) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Kills every process of a job's user and waits up to `timeout` until they are reaped, because
/// zombies count towards the next job's task limit. A timeout is not an error.
pub(super) fn kill_by_uid_and_wait(uid: u32, timeout: Duration) -> Result<()> {
    if sys::is_user_unused(uid) {
        return Ok(());
    }
    kill_by_uid(uid)?;

    let started = Instant::now();
    while has_processes(uid) && started.elapsed() < timeout {
        thread::sleep(Duration::from_millis(1));
    }
    Ok(())
}

fn has_processes(uid: u32) -> bool {
    let Ok(entries) = fs::read_dir("/proc") else {
        return false;
    };

    for entry in entries.flatten() {
        let name = entry.file_name();
        let is_process = name
            .as_encoded_bytes()
            .first()
            .is_some_and(u8::is_ascii_digit);
        if is_process && entry.metadata().is_ok_and(|metadata| metadata.uid() == uid) {
            return true;
        }
    }
    false
}
