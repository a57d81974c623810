//! Public tests: examples of the requirements that you can read and run.

use ex02::{
    AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftConfig, RaftCore, RaftOutput, RaftState,
    RequestVoteRequest, RequestVoteResponse,
};

fn config(id: u64) -> RaftConfig {
    RaftConfig {
        node_id: id,
        cluster: vec![1, 2, 3],
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    }
}

fn granted(term: u64) -> RequestVoteResponse {
    RequestVoteResponse {
        term,
        vote_granted: true,
    }
}

fn stored(term: u64) -> AppendEntriesResponse {
    AppendEntriesResponse {
        term,
        success: true,
        conflict_index: None,
        conflict_term: None,
    }
}

fn entry(term: u64, index: u64, command: &str) -> LogEntry<String> {
    LogEntry {
        term,
        index,
        command: command.to_owned(),
    }
}

/// Returns a request from node 2 as the leader of `term`.
fn append(term: u64, prev: (u64, u64), entries: Vec<LogEntry<String>>, commit: u64) -> AppendEntriesRequest<String> {
    AppendEntriesRequest {
        term,
        leader_id: 2,
        prev_log_index: prev.0,
        prev_log_term: prev.1,
        entries,
        leader_commit: commit,
    }
}

/// The commands of all entries to apply, in order.
fn applied(outputs: &[RaftOutput<String>]) -> Vec<&str> {
    let mut commands = Vec::new();
    for output in outputs {
        if let RaftOutput::ApplyCommands(entries) = output {
            commands.extend(entries.iter().map(|entry| entry.command.as_str()));
        }
    }
    commands
}

/// R1: a new node is a follower of term 0 that knows no leader.
#[test]
fn test_initial_state() {
    let raft = RaftCore::<String>::new(config(1));
    assert!(matches!(raft.state(), RaftState::Follower));
    assert_eq!(raft.current_term(), 0);
    assert_eq!(raft.leader_id(), None);
}

/// R2: a timeout makes a candidate of the next term, which asks each other node once.
#[test]
fn test_election_timeout_starts_election() {
    let mut raft = RaftCore::<String>::new(config(1));
    let outputs = raft.on_election_timeout();

    assert!(matches!(raft.state(), RaftState::Candidate));
    assert_eq!(raft.current_term(), 1);

    let is_request = |output: &&RaftOutput<String>| matches!(output, RaftOutput::SendRequestVote { .. });
    assert_eq!(outputs.iter().filter(is_request).count(), 2);
}

/// R4: one vote more than its own makes a leader out of three nodes, which sends heartbeats at
/// once.
#[test]
fn test_win_election_with_majority() {
    let mut raft = RaftCore::<String>::new(config(1));
    raft.on_election_timeout();
    let outputs = raft.handle_request_vote_response(2, granted(1));

    assert!(matches!(raft.state(), RaftState::Leader));
    let is_heartbeat = |output: &RaftOutput<String>| matches!(output, RaftOutput::SendAppendEntries { .. });
    assert!(outputs.iter().any(is_heartbeat));
}

/// R4: votes of an older election do not count, nor does a second answer of the same node.
#[test]
fn test_only_voters_of_this_term_count() {
    let mut config = config(1);
    config.cluster = vec![1, 2, 3, 4, 5];
    let mut raft = RaftCore::<String>::new(config);
    raft.on_election_timeout();
    raft.on_election_timeout();
    assert_eq!(raft.current_term(), 2);

    raft.handle_request_vote_response(3, granted(1));
    raft.handle_request_vote_response(2, granted(2));
    raft.handle_request_vote_response(2, granted(2));
    assert!(matches!(raft.state(), RaftState::Candidate));
    raft.handle_request_vote_response(4, granted(2));
    assert!(matches!(raft.state(), RaftState::Leader));
}

/// R1: an append of a higher term makes a follower of its sender.
#[test]
fn test_step_down_on_higher_term() {
    let mut raft = RaftCore::<String>::new(config(1));
    raft.on_election_timeout();
    raft.handle_append_entries(append(5, (0, 0), vec![], 0));

    assert!(matches!(raft.state(), RaftState::Follower));
    assert_eq!(raft.current_term(), 5);
    assert_eq!(raft.leader_id(), Some(2));
}

/// R8: an entry that a majority holds is committed and applied.
#[test]
fn test_log_replication() {
    let mut leader = RaftCore::<String>::new(config(1));
    leader.on_election_timeout();
    leader.handle_request_vote_response(2, granted(1));

    assert_eq!(leader.propose("cmd1".to_owned()), Some(1));
    // The response covers the current log, whatever was sent before.
    let outputs = leader.handle_append_entries_response(2, stored(1));

    assert!(leader.is_committed(1));
    let applies = |output: &RaftOutput<String>| matches!(output, RaftOutput::ApplyCommands(_));
    assert!(outputs.iter().any(applies));
}

/// R7: only a leader takes commands, and its heartbeat goes to each other node.
#[test]
fn test_propose_and_heartbeat() {
    let mut raft = RaftCore::<String>::new(config(1));
    assert_eq!(raft.propose("early".to_owned()), None);
    raft.on_election_timeout();
    assert_eq!(raft.propose("early".to_owned()), None);
    raft.handle_request_vote_response(2, granted(1));
    assert_eq!(raft.propose("cmd1".to_owned()), Some(1));
    assert_eq!(raft.propose("cmd2".to_owned()), Some(2));

    let outputs = raft.on_heartbeat_timeout();
    for node in [2, 3] {
        let is_heartbeat = |output: &RaftOutput<String>| match output {
            RaftOutput::SendAppendEntries { target, .. } => *target == node,
            _ => false,
        };
        assert!(outputs.iter().any(is_heartbeat), "node {node} is sent no heartbeat");
    }
}

/// R3: a request of an old term is refused, with the current term.
#[test]
fn test_reject_old_term_request_vote() {
    let mut raft = RaftCore::<String>::new(config(1));
    raft.on_election_timeout();
    let request = RequestVoteRequest {
        term: 0,
        candidate_id: 2,
        last_log_index: 0,
        last_log_term: 0,
    };
    let (response, _) = raft.handle_request_vote(request);

    assert!(!response.vote_granted);
    assert_eq!(response.term, 1);
}

/// R3: one vote a term, and none for a log that is behind.
#[test]
fn test_vote_rules() {
    let ask = |raft: &mut RaftCore<String>, term, candidate_id, last_log_term, last_log_index| {
        let request = RequestVoteRequest {
            term,
            candidate_id,
            last_log_index,
            last_log_term,
        };
        raft.handle_request_vote(request).0.vote_granted
    };
    let mut raft = RaftCore::<String>::new(config(1));
    assert!(ask(&mut raft, 1, 2, 0, 0));
    assert!(!ask(&mut raft, 1, 3, 0, 0), "the node has already voted in term 1");
    assert!(ask(&mut raft, 1, 2, 0, 0), "the same candidate must get the vote again");

    raft.handle_append_entries(append(2, (0, 0), vec![entry(1, 1, "a"), entry(2, 2, "b")], 0));
    assert!(
        !ask(&mut raft, 3, 3, 1, 9),
        "a later term counts more than a longer log"
    );
    assert!(
        !ask(&mut raft, 4, 3, 2, 1),
        "a shorter log with the same last term must be refused"
    );
    assert!(ask(&mut raft, 5, 3, 2, 2));
}

/// R5: an append whose `prev_log` entry is missing is refused.
#[test]
fn test_log_matching_rejection() {
    let mut follower = RaftCore::<String>::new(config(2));
    let mut request = append(1, (5, 1), vec![entry(1, 6, "cmd")], 0);
    request.leader_id = 1;
    let (response, _) = follower.handle_append_entries(request);

    assert!(!response.success);
}

/// R5: a conflicting entry is replaced, and a delayed request removes nothing.
#[test]
fn test_conflicts_are_overwritten() {
    let mut follower = RaftCore::<String>::new(config(1));
    let first = vec![entry(1, 1, "a"), entry(1, 2, "b"), entry(1, 3, "c")];
    follower.handle_append_entries(append(1, (0, 0), first, 0));
    let (response, _) = follower.handle_append_entries(append(1, (0, 0), vec![entry(1, 1, "a")], 0));
    assert!(response.success);
    assert_eq!(follower.log().len(), 3, "entries after a matching one must stay");

    let (response, _) = follower.handle_append_entries(append(2, (1, 1), vec![entry(2, 2, "d")], 0));
    assert!(response.success);
    let log: Vec<(u64, u64, &str)> = follower
        .log()
        .iter()
        .map(|entry| (entry.term, entry.index, entry.command.as_str()))
        .collect();
    assert_eq!(log, [(1, 1, "a"), (2, 2, "d")]);

    let (response, _) = follower.handle_append_entries(append(1, (0, 0), vec![], 0));
    assert!(!response.success, "a stale term must be refused");
}

/// R6: a follower commits what its leader has committed, as far as the append compared the logs.
#[test]
fn test_follower_applies_committed_entries() {
    let mut follower = RaftCore::<String>::new(config(1));
    let entries = vec![entry(1, 1, "a"), entry(1, 2, "b"), entry(1, 3, "c")];
    let (_, outputs) = follower.handle_append_entries(append(1, (0, 0), entries, 1));
    assert_eq!(applied(&outputs), ["a"]);

    let (_, outputs) = follower.handle_append_entries(append(2, (2, 1), vec![], 3));
    assert_eq!(applied(&outputs), ["b"], "entry 3 was not compared");
    assert_eq!(follower.commit_index(), 2);
    assert!(follower.is_committed(2) && !follower.is_committed(3));
}

/// R8: an entry of an older term is committed only with one of the current term.
#[test]
fn test_older_entries_are_not_committed_alone() {
    let mut raft = RaftCore::<String>::new(config(1));
    raft.handle_append_entries(append(1, (0, 0), vec![entry(1, 1, "old")], 0));
    raft.on_election_timeout();
    raft.handle_request_vote_response(2, granted(2));

    raft.handle_append_entries_response(2, stored(2));
    assert_eq!(raft.commit_index(), 0);
    assert_eq!(raft.propose("new".to_owned()), Some(2));
    raft.on_heartbeat_timeout();
    let outputs = raft.handle_append_entries_response(2, stored(2));
    assert_eq!(applied(&outputs), ["old", "new"]);
}
