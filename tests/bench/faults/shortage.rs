//! Limits the memory, tasks or disk of a whole grading, as a container or a busy host does.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Duration;

use nix::fcntl::posix_fallocate;
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sys::statvfs::statvfs;
use rand::Rng;
use rand::rngs::StdRng;

use crate::Result;

const CGROUPS: &str = "/sys/fs/cgroup";
/// The file that takes up the disk's free space.
const FILLER: &str = "filler";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Resource {
    Memory,
    Tasks,
    Disk,
}

impl Resource {
    /// Chooses a limit, in bytes or tasks, between far too little and about enough.
    pub fn choose_amount(self, random: &mut StdRng) -> u64 {
        match self {
            Self::Memory => random.gen_range(20..260) << 20,
            Self::Tasks => random.gen_range(4..28),
            Self::Disk => random.gen_range(0..3400_u64).pow(2),
        }
    }
}

/// A control group or a mounted disk, which is removed on drop.
pub struct Shortage {
    directory: PathBuf,
    /// The control group's file with the limit, and the value that lifts it. `None` for a disk.
    limit: Option<(&'static str, &'static str)>,
}

impl Shortage {
    /// Creates the group or the disk, without a limit. `scratch` must have a unique name.
    pub fn prepare(resource: Resource, scratch: &Path) -> Result<Self> {
        let (controller, limits) = match resource {
            Resource::Memory => (
                "memory",
                [("memory.limit_in_bytes", "-1"), ("memory.max", "max")],
            ),
            Resource::Tasks => ("pids", [("pids.max", "max"); 2]),
            Resource::Disk => {
                let directory = scratch.join("disk");
                fs::create_dir(&directory)?;
                mount(
                    Some("none"),
                    &directory,
                    Some("tmpfs"),
                    MsFlags::empty(),
                    Some("size=128m,mode=1777"),
                )?;
                return Ok(Self {
                    directory,
                    limit: None,
                });
            }
        };
        let groups = fs::read_to_string("/proc/self/cgroup")?;
        let own = groups
            .lines()
            .find_map(|line| line.split_once(&format!(":{controller}:")));
        let (parent, limit) = match own {
            Some((_, own)) => (format!("{CGROUPS}/{controller}{own}"), limits[0]),
            None => (CGROUPS.to_owned(), limits[1]),
        };
        let directory = Path::new(&parent).join(format!(
            "faults{}",
            scratch.file_name().unwrap_or_default().display()
        ));
        fs::create_dir(&directory)
            .map_err(|error| format!("cannot create `{}`: {error}", directory.display()))?;
        Ok(Self {
            directory,
            limit: Some(limit),
        })
    }

    /// Returns the arguments of `env` that make a command subject to the limit.
    pub fn wrapper(&self) -> Vec<String> {
        let directory = self.directory.display().to_string();
        match self.limit {
            None => vec![format!("TMPDIR={directory}")],
            Some(_) => [
                "sh",
                "-c",
                "echo 0 > \"$0/cgroup.procs\" && exec \"$@\"",
                &directory,
            ]
            .map(String::from)
            .into(),
        }
    }

    /// Sets the limit, or the free disk space. Returns false if more than that is in use.
    pub fn limit(&self, amount: u64) -> bool {
        let fill = || -> Result<()> {
            let disk = statvfs(&self.directory)?;
            let surplus = (disk.blocks_available() * disk.fragment_size()).saturating_sub(amount);
            Ok(posix_fallocate(
                File::create(self.directory.join(FILLER))?,
                0,
                surplus.try_into()?,
            )?)
        };
        match self.limit {
            Some((file, _)) => fs::write(self.directory.join(file), amount.to_string()).is_ok(),
            None => fill().is_ok(),
        }
    }

    pub fn lift(&self) -> Result<()> {
        match self.limit {
            Some((file, unlimited)) => fs::write(self.directory.join(file), unlimited)?,
            None => fs::write(self.directory.join(FILLER), "")?,
        }
        Ok(())
    }
}

impl Drop for Shortage {
    fn drop(&mut self) {
        if self.limit.is_none() {
            let _ = umount2(&self.directory, MntFlags::MNT_DETACH);
            return;
        }
        // A killed grader leaves groups, whose processes take a moment to end.
        for _ in 0..100 {
            let entries = walkdir::WalkDir::new(&self.directory)
                .contents_first(true)
                .into_iter()
                .flatten();
            entries
                .filter(|entry| entry.file_type().is_dir())
                .for_each(|group| drop(fs::remove_dir(group.path())));
            if !self.directory.exists() {
                return;
            }
            sleep(Duration::from_millis(50));
        }
    }
}
