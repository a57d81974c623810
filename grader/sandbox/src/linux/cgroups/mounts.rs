//! Finds the mounted control group hierarchies in `/proc/self/mountinfo`.

use std::path::{Path, PathBuf};

/// A mounted hierarchy of control groups.
pub(super) struct Mount<'a> {
    pub(crate) point: &'a Path,
    /// The group that is visible at the mount point.
    root: &'a Path,
    /// `cgroup` for version 1, and `cgroup2` for version 2.
    pub(crate) file_system: &'a str,
    /// The mount options, separated by commas. With version 1, the options include the controllers.
    pub(crate) options: &'a str,
}

impl<'a> Mount<'a> {
    /// Parses a line of `mountinfo`. Returns `None` for other file systems.
    ///
    /// ```text
    /// ID parent device root       mount point         ... - type   source options
    /// 39 31     0:36   /docker/ab /sys/fs/cgroup/pids rw  - cgroup cgroup rw,pids
    /// ```
    fn parse(line: &'a str) -> Option<Self> {
        let (before_dash, after_dash) = line.split_once(" - ")?;

        let mut fields = before_dash.split(' ');
        let root = Path::new(fields.nth(3)?);
        let point = Path::new(fields.next()?);

        let mut fields = after_dash.split(' ');
        let file_system = fields.next()?;
        let options = fields.nth(1)?;

        if !file_system.starts_with("cgroup") {
            return None;
        }
        Some(Self {
            point,
            root,
            file_system,
            options,
        })
    }

    /// Returns the directory of a group that is named as in `/proc/self/cgroup`.
    pub(crate) fn directory_of(&self, group: &str) -> PathBuf {
        match Path::new(group).strip_prefix(self.root) {
            Ok(below) => self.point.join(below),
            // In a cgroup namespace, paths are relative to the mount point.
            Err(_) => self.point.join(group.trim_start_matches('/')),
        }
    }
}

/// Returns the control group mounts that `mountinfo` lists.
pub(super) fn parse(mountinfo: &str) -> impl Iterator<Item = Mount<'_>> {
    mountinfo.lines().filter_map(Mount::parse)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOUNTS: &str = "24 23 0:28 / /sys/fs/cgroup rw - tmpfs tmpfs rw,mode=755
35 31 0:32 / /sys/fs/cgroup/memory rw,relatime - cgroup cgroup rw,memory
39 31 0:36 /docker/ab /sys/fs/cgroup/pids rw,relatime - cgroup cgroup rw,pids
41 31 0:38 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw
";

    #[test]
    fn mountinfo_is_parsed() {
        let all: Vec<_> = parse(MOUNTS).collect();

        assert_eq!(all.len(), 3);
        assert_eq!(
            (all[0].file_system, all[0].options),
            ("cgroup", "rw,memory")
        );
        assert_eq!(
            all[1].directory_of("/docker/ab/job"),
            Path::new("/sys/fs/cgroup/pids/job")
        );
        assert_eq!(
            all[2].directory_of("/user.slice"),
            Path::new("/sys/fs/cgroup/unified/user.slice")
        );
    }
}
