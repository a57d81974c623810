//! Public tests: examples of the requirements that you can read and run.

use std::collections::HashSet;

use ex27::{
    AppendEntries, ConfigChange, LogEntry, MembershipManager, RaftElection, RaftLog, RaftState, RaftVsPaxos,
    RequestVote, RequestVoteResponse, SnapshotManager,
};

/// A candidate with an empty log asks for a vote.
fn request(term: u64, candidate_id: u64) -> RequestVote {
    RequestVote {
        term,
        candidate_id,
        last_log_index: 0,
        last_log_term: 0,
    }
}

/// The leader of a term sends entries of its own term.
fn append(term: u64, prev: (u64, u64), commands: &[u8], leader_commit: u64) -> AppendEntries {
    let entry = |(index, command): (u64, &u8)| LogEntry {
        term,
        index,
        command: vec![*command],
    };
    AppendEntries {
        term,
        leader_id: 1,
        prev_log_index: prev.0,
        prev_log_term: prev.1,
        entries: (prev.0 + 1..).zip(commands).map(entry).collect(),
        leader_commit,
    }
}

/// R1: `start_election` makes the node a candidate in the next term.
#[test]
fn test_leader_election() {
    let mut node = RaftElection::new(1, 3);
    let request = node.start_election();
    assert_eq!((request.term, request.candidate_id), (1, 1));
    assert!(matches!(node.state(), RaftState::Candidate));
}

/// R2: a new node gives its vote to the first candidate that asks.
#[test]
fn test_request_vote_rpc() {
    let mut voter = RaftElection::new(2, 3);
    let response = voter.handle_request_vote(&request(1, 1));
    assert!(response.vote_granted);
}

/// R2: `handle_request_vote` refuses a candidate of a stale term.
#[test]
fn test_vote_rules() {
    let mut voter = RaftElection::new(2, 3);
    // This request brings the voter to term 5.
    voter.handle_request_vote(&request(5, 1));
    let response = voter.handle_request_vote(&request(3, 1));
    assert!(!response.vote_granted);
}

/// R3: three votes of five make a leader, the candidate's own included.
#[test]
fn test_majority_wins() {
    let mut candidate = RaftElection::new(1, 5);
    candidate.start_election();
    let grant = RequestVoteResponse {
        term: 1,
        vote_granted: true,
    };
    assert!(!candidate.handle_vote_response(2, &grant));
    assert!(candidate.handle_vote_response(3, &grant));
    assert!(matches!(candidate.state(), RaftState::Leader));
}

/// R6: `handle_append_entries` stores the entries of a leader.
#[test]
fn test_append_entries_rpc() {
    let mut log = RaftLog::new();
    let response = log.handle_append_entries(&append(1, (0, 0), &[7], 1), 1);
    assert!(response.success);
    assert_eq!(log.entries().len(), 1);
}

/// R5: `append` gives the first entry index 1 and the given term.
#[test]
fn test_log_entry() {
    let mut log = RaftLog::new();
    assert_eq!(log.append(1, vec![1, 2, 3]), 1);
    assert_eq!(log.entries()[0].term, 1);
}

/// R7: `handle_append_entries` refuses a wrong `prev_log_term`, with a `match_index` from which to
/// retry.
#[test]
fn test_log_repair() {
    let mut log = RaftLog::new();
    log.append(1, vec![1]);
    let response = log.handle_append_entries(&append(2, (1, 2), &[], 0), 2);
    assert!(!response.success);
    assert!(response.match_index.is_some());
}

/// R11: a change goes through a joint phase, and takes effect when it is committed.
#[test]
fn test_membership_changes() {
    let mut members = MembershipManager::new(HashSet::from([1, 2, 3]));
    assert!(members.start_change(ConfigChange::AddServer(4)));
    assert!(members.joint_consensus());
    members.commit_change();
    assert!(members.current_config().contains(&4));
}

/// R9: with enough entries, `create_snapshot` replaces the whole log, whatever `commit_index` says.
#[test]
fn test_log_compaction() {
    let mut log = RaftLog::new();
    for command in 0..100 {
        log.append(1, vec![command]);
    }
    let mut snapshots = SnapshotManager::new(50);
    snapshots.create_snapshot(&mut log, vec![42]);
    assert!(snapshots.snapshot().is_some());
    assert!(log.entries().is_empty());
}

/// R12: a topic of `differences` contains `Understandability`, and a recommendation contains
/// `Raft`.
#[test]
fn test_raft_vs_paxos() {
    let differences = RaftVsPaxos::differences();
    assert!(
        differences
            .iter()
            .any(|(topic, _, _)| topic.contains("Understandability"))
    );
    assert!(RaftVsPaxos::recommendations().iter().any(|text| text.contains("Raft")));
}

/// R4: a candidate that is asked in a higher term follows in that term.
#[test]
fn test_candidate_adopts_a_higher_term() {
    let mut node = RaftElection::new(1, 3);
    node.start_election();
    node.handle_request_vote(&request(4, 2));
    assert_eq!(node.current_term(), 4);
    assert!(matches!(node.state(), RaftState::Follower));
}

/// R8: a follower commits only as far as a request has compared the logs.
#[test]
fn test_follower_commits_only_compared_entries() {
    let mut log = RaftLog::new();
    log.handle_append_entries(&append(1, (0, 0), &[7, 8], 0), 1);
    log.handle_append_entries(&append(2, (1, 1), &[], 2), 2);
    assert_eq!(log.commit_index(), 1, "the leader of term 2 may have another entry 2");
}
