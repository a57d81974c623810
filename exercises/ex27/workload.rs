//! What could be timed: entries that are replicated one by one. No budget rests on it; this exercise is about what nodes agree on.

use ex27::{AppendEntries, RaftLog};
use runner::Work;

runner::workloads! { replication }

/// A leader appends `size` commands, and a follower takes each with a message of its own. The last index that both have.
fn replication(size: usize) -> Work {
    runner::work(move || {
        let (mut leader, mut follower) = (RaftLog::new(), RaftLog::new());
        let mut matched = 0;
        for _ in 0..size {
            let index = leader.append(1, vec![1]);
            let request = AppendEntries {
                term: 1,
                leader_id: 1,
                prev_log_index: index - 1,
                prev_log_term: u64::from(index > 1),
                entries: leader.entries().last().cloned().into_iter().collect(),
                leader_commit: index,
            };
            matched = follower.handle_append_entries(&request, 1).match_index.unwrap_or(0);
        }
        matched
    })
}
