//! Reads the kernel's counters of processes that were killed for lack of memory.
//!
//! The counters tell a job that reached its own memory limit, which is a verdict, from a host that
//! ran out of memory, which is an error.

use std::fs;

use crate::Profile;
use crate::linux::group::counter;
use crate::linux::protocol::Policy;

/// The kernel's out-of-memory counters at one moment. The counters of a control group include the
/// earlier jobs that used the same group, so only differences are meaningful.
#[derive(Clone, Copy, Default)]
pub(super) struct OomCounters {
    /// The number of processes killed in the job's control group.
    kills_in_group: u64,
    /// The number of times that the job's control group has reached its own memory limit.
    limit_hits: u64,
    /// The number of processes killed on the whole host. It is read only for a job without a
    /// control group.
    kills_on_host: u64,
}

impl OomCounters {
    pub(crate) fn read(policy: &Policy) -> Self {
        match &policy.group {
            Some(group) => Self {
                kills_in_group: group.killed_for_memory(),
                limit_hits: group.memory_limit_hits(),
                kills_on_host: 0,
            },
            // A judge's runners may have groups of their own, whose kills the host counts too.
            None if policy.profile == Profile::Trusted => Self::default(),
            None => {
                let statistics = fs::read_to_string("/proc/vmstat").unwrap_or_default();
                Self {
                    kills_on_host: counter(&statistics, "oom_kill"),
                    ..Self::default()
                }
            }
        }
    }

    /// Returns whether a process of the job's group was killed since `before`.
    pub(crate) fn has_killed_in_group(self, before: Self) -> bool {
        self.kills_in_group > before.kills_in_group
    }

    /// Returns whether the host ran out of memory since the counters `before` were read: the kernel
    /// killed a process, although the job stayed within its own memory limit.
    ///
    /// The host's counter includes the kills in other jobs' groups, which a submission can provoke.
    /// The host's counter is therefore used only if `may_have_lost_process` says that one of this
    /// job's processes may have been killed.
    pub(crate) fn has_host_run_out(self, before: Self, may_have_lost_process: bool) -> bool {
        let is_within_limit = self.limit_hits == before.limit_hits;
        let has_killed_on_host = self.kills_on_host > before.kills_on_host;
        (has_killed_on_host && may_have_lost_process)
            || (self.has_killed_in_group(before) && is_within_limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kill_elsewhere_on_the_host_does_not_concern_an_unharmed_job() {
        let before = OomCounters::default();
        let after = OomCounters {
            kills_on_host: 1,
            ..before
        };

        assert!(after.has_host_run_out(before, true));
        assert!(!after.has_host_run_out(before, false));
    }
}
