//! Checks of a single node: its creation, its configuration and its shutdown.

use ex13_protocol::{InvalidConfig, Reply, Response, Role, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::generators::{any_write, binary_value};
use crate::judge::{LONG_KEY, LONG_VALUE, check_each_response};

const INVALID_CONFIGS: [InvalidConfig; 4] = [
    InvalidConfig::MinElectionTimeoutAboveMax,
    InvalidConfig::EqualElectionTimeouts,
    InvalidConfig::HeartbeatAboveElectionTimeout,
    InvalidConfig::ZeroMaxPayloadEntries,
];

/// R1: `new` makes a cluster of one node, which becomes its leader.
pub fn single_node_becomes_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids_of_every_size = [1, 0, 7, 256, 1 << 32, u64::MAX];
    let scripts = ids_of_every_size.map(|id| vec![lone(id)]);
    property.every(scripts, leads_alone)
}

/// Requires that each node made by `new` reports itself as the leader and the only voter.
fn leads_alone(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (&Step::lone { id }, Response::lone(metrics)) = (step, response) else {
            continue;
        };

        let leads = metrics.is_leader && metrics.role == Role::Leader && metrics.term > 0;
        let names_itself = metrics.id == id && metrics.leader == Some(id) && metrics.current_leader == Some(id);
        let is_only_voter = metrics.voters == [id];

        if !(leads && names_itself && is_only_voter) {
            let expected = format!("node {id} is the leader and only voter, in a term above 0");
            return Err(Violation::new(at, expected, format!("{metrics:?}")));
        }
    }
    Ok(())
}

/// R1, R2, R3: a node created by `new` serves writes and reads, and shares no data with other
/// nodes.
pub fn single_node_serves_writes_and_reads(property: &mut PropertyRunner<Script>) -> Verdict {
    let one_write = proptest::collection::vec(any_write(lone_write), 1);

    let empty_write_is_refused = vec![lone_write(String::new(), Vec::new())];
    let write_is_treated_as_text = vec![lone_write(" É/a ".into(), binary_value(1))];
    let long_write_is_cut = [lone_write("k".repeat(LONG_KEY), vec![7; LONG_VALUE])];

    property
        .cases(6)
        .forall(one_write, matches_reference)
        .and_then(|| property.every([empty_write_is_refused, write_is_treated_as_text], matches_reference))
        .and_then(|| property.every(shrink::never([long_write_is_cut]), matches_reference))
}

/// R1, R14: `start` validates the configuration and creates a follower that knows no leader.
pub fn start_creates_a_follower_without_a_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let new_nodes = [0, 1, 5].map(|id| vec![uninitialized(id)]);
    let expected = "a follower in term 0 with no log, leader or voters, which answers NotLeader(None)";
    let only_new_validates = INVALID_CONFIGS.map(start_misconfigured).to_vec();

    property
        .every(new_nodes, |case| check_each_response(case, expected, is_idle_follower))
        .and_then(|| property.every(shrink::by_steps([only_new_validates]), matches_reference))
}

/// Returns false if `response` shows an uninitialized node that is anything but an empty follower.
fn is_idle_follower(response: &Response) -> bool {
    let Response::uninitialized(node) = response else {
        return true;
    };
    let metrics = &node.metrics;

    let follows = !metrics.is_leader && metrics.role == Role::Follower;
    let has_no_cluster = metrics.leader.is_none() && metrics.current_leader.is_none() && metrics.voters.is_empty();
    let has_no_log = metrics.term == 0 && metrics.last_log == 0 && metrics.last_applied == 0;
    let refuses_requests = node.write == Reply::NotLeaderWithoutId && node.read == Reply::NotLeaderWithoutId;
    follows && has_no_cluster && has_no_log && refuses_requests
}

/// R1: a configuration that the library's own validation refuses is an error, and the default
/// configuration is not.
pub fn invalid_config_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    let validation_is_incomplete = INVALID_CONFIGS.map(|config| vec![misconfigure(config)]);
    let validation_refuses_everything = vec![configure()];

    property
        .every(validation_is_incomplete, matches_reference)
        .and_then(|| property.every([validation_refuses_everything], matches_reference))
}

/// R13: a node that was shut down answers with errors, and without delay.
pub fn requests_fail_after_shutdown(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![ask_stopped()]], |case| {
        check_each_response(case, "two errors, without waiting", refuses_at_once)
    })
}

/// Returns false if `response` shows a stopped node that serves a request or is slow to refuse.
fn refuses_at_once(response: &Response) -> bool {
    let Response::ask_stopped(replies) = response else {
        return true;
    };
    !replies.iter().any(Reply::is_success) && !replies.contains(&Reply::TimedOut)
}
