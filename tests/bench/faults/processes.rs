//! Finds the processes of a grading, and tells their roles from their command lines.

use std::fs;
use std::path::Path;

use nix::unistd::Pid;

/// The part that a process plays in a grading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    Compiler,
    Linker,
    Runner,
    /// The submission's bench, or the baseline.
    Bench,
    Judge,
    Supervisor,
    Grader,
}

impl Role {
    pub const ALL: [Self; 7] = [
        Self::Compiler,
        Self::Linker,
        Self::Runner,
        Self::Bench,
        Self::Judge,
        Self::Supervisor,
        Self::Grader,
    ];

    fn of(pid: Pid) -> Option<Self> {
        let line = String::from_utf8(fs::read(format!("/proc/{pid}/cmdline")).ok()?).ok()?;
        let mut words = line.split('\0');
        let program = words.next()?;
        Some(
            match (Path::new(program).file_name()?.to_str()?, words.next()?) {
                (_, "__sandbox") if words.next()?.contains("\"stage\":\"supervise\"") => {
                    Self::Supervisor
                }
                ("rustc", "--crate-name") => Self::Compiler,
                ("cc" | "collect2" | "ld" | "ld.lld" | "rust-lld", _) => Self::Linker,
                (_, "--exact" | "--list" | "scripts" | "trace") => Self::Runner,
                (_, "work") => Self::Bench,
                (_, "grade") => Self::Grader,
                (_, "") if program.contains(".judge/") => Self::Judge,
                _ => return None,
            },
        )
    }
}

/// Returns `root` and those of its descendants that have a role.
pub fn below(root: Pid) -> Vec<(Pid, Role)> {
    let mut pending = vec![root];
    let mut found = Vec::new();
    while let Some(pid) = pending.pop() {
        // A child that has not executed its program yet still looks like the grader.
        let role = Role::of(pid).filter(|role| *role != Role::Grader || pid == root);
        found.extend(role.map(|role| (pid, role)));
        for thread in fs::read_dir(format!("/proc/{pid}/task"))
            .into_iter()
            .flatten()
            .flatten()
        {
            let children = fs::read_to_string(thread.path().join("children")).unwrap_or_default();
            pending.extend(
                children
                    .split(' ')
                    .filter_map(|child| child.parse().ok())
                    .map(Pid::from_raw),
            );
        }
    }
    found
}
