//! Converts between the types of the submission and the types of the protocol.
//!
//! Each kind of output has a function of its own, so a missing variant disables only that function.

use std::time::Duration;

use ex02::{LogEntry, RaftConfig, RaftOutput, RaftState};
use ex02_protocol::{AppendRequest, AppendSent, Config, Entry, Position, Role, VoteSent};
use runner::sorting::{sort, sort_by_key};

pub(super) fn raft_config(config: Config) -> RaftConfig {
    RaftConfig {
        node_id: config.id,
        cluster: config.cluster,
        election_timeout_min: config.timers.min,
        election_timeout_max: config.timers.max,
        heartbeat_interval: config.timers.heartbeat,
    }
}

pub(super) fn role(state: RaftState) -> Role {
    match state {
        RaftState::Candidate => Role::Candidate,
        RaftState::Leader => Role::Leader,
        _ => Role::Follower,
    }
}

/// Converts the submission's entries to the protocol's entries.
pub(super) fn entries(entries: &[LogEntry<u32>]) -> Vec<Entry> {
    let convert = |entry: &LogEntry<u32>| Entry {
        index: entry.index,
        term: entry.term,
        value: entry.command,
    };
    entries.iter().map(convert).collect()
}

/// Converts the protocol's entries to the submission's entries.
pub(super) fn log_entries(entries: &[Entry]) -> Vec<LogEntry<u32>> {
    let convert = |entry: &Entry| LogEntry {
        term: entry.term,
        index: entry.index,
        command: entry.value,
    };
    entries.iter().map(convert).collect()
}

/// Returns the vote requests among `outputs`, sorted.
pub(super) fn votes_sent(outputs: &[RaftOutput<u32>]) -> Vec<VoteSent> {
    let mut sent = Vec::new();
    for output in outputs {
        if let RaftOutput::SendRequestVote { target, request } = output {
            sent.push(VoteSent {
                target: *target,
                term: request.term,
                candidate: request.candidate_id,
                last: Position {
                    index: request.last_log_index,
                    term: request.last_log_term,
                },
            });
        }
    }

    sort(&mut sent);
    sent
}

/// Returns the `AppendEntries` among `outputs`, sorted by target.
pub(super) fn appends_sent(outputs: &[RaftOutput<u32>]) -> Vec<AppendSent> {
    let mut sent = Vec::new();
    for output in outputs {
        if let &RaftOutput::SendAppendEntries { target, ref request } = output {
            let request = AppendRequest {
                term: request.term,
                leader: request.leader_id,
                prev: Position {
                    index: request.prev_log_index,
                    term: request.prev_log_term,
                },
                entries: entries(&request.entries),
                commit: request.leader_commit,
            };
            sent.push(AppendSent { target, request });
        }
    }

    sort_by_key(&mut sent, |append| append.target);
    sent
}

/// Returns the entries of all `ApplyCommands` among `outputs`, in order.
pub(super) fn applied_entries(outputs: &[RaftOutput<u32>]) -> Vec<Entry> {
    let mut applied = Vec::new();
    for output in outputs {
        if let RaftOutput::ApplyCommands(batch) = output {
            applied.extend(entries(batch));
        }
    }
    applied
}

/// Returns the election timeouts among `outputs`, in milliseconds, sorted.
pub(super) fn election_timers(outputs: &[RaftOutput<u32>]) -> Vec<u64> {
    let mut timers = Vec::new();
    for output in outputs {
        if let RaftOutput::ScheduleElectionTimeout(delay) = output {
            timers.push(millis(*delay));
        }
    }

    sort(&mut timers);
    timers
}

/// Returns the heartbeat delays among `outputs`, in milliseconds, sorted.
pub(super) fn heartbeat_timers(outputs: &[RaftOutput<u32>]) -> Vec<u64> {
    let mut timers = Vec::new();
    for output in outputs {
        if let RaftOutput::ScheduleHeartbeat(delay) = output {
            timers.push(millis(*delay));
        }
    }

    sort(&mut timers);
    timers
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
