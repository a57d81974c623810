//! The workload of the budget: replication of a growing log.

use ex27::{AppendEntries, LogEntry, RaftLog};
use runner::Work;

runner::workloads! { replication }

/// Appends `size` commands and replicates each in its own request. Returns the number of successes.
fn replication(size: usize) -> Work {
    runner::work(move || {
        let mut leader = RaftLog::new();
        let mut follower = RaftLog::new();

        let mut successes = 0;
        for prev in 0..size as u64 {
            let index = leader.append(1, vec![1]);
            let request = AppendEntries {
                term: 1,
                leader_id: 1,
                prev_log_index: prev,
                prev_log_term: prev.min(1),
                entries: vec![LogEntry {
                    term: 1,
                    index,
                    command: vec![1],
                }],
                leader_commit: prev,
            };
            successes += u64::from(follower.handle_append_entries(&request, 1).success);
        }
        successes
    })
}
