//! Generates schedules of a cluster: timeouts and proposals amid losses, delays and crashes.

use ex02_protocol::{NodeIndex, NodeSet, Size, Step, steps::*};
use judge::Epilogue;
use proptest::{bool::weighted, collection::vec, option, prelude::*, sample::subsequence};

use crate::judge::{reaching, reaching_all};

/// The command of the proposal after all faults, which no schedule has.
pub const LAST_COMMAND: u32 = 1000;

/// The messages of a winning candidate for each other node: the vote request, the vote, and the
/// first `AppendEntries`.
const MESSAGES_PER_VOTER: u8 = 3;

/// After each schedule, the faults end and the timers fire until a new command is applied. Each
/// node then commits and applies whatever the schedule has left in its log.
pub const FAULTS_END: Epilogue<Step> = Epilogue {
    pass_time: |schedule| match schedule.first() {
        Some(Step::cluster { size }) => vec![heal(reaching_all(size.nodes()), LAST_COMMAND)],
        _ => Vec::new(),
    },
    // Each step already reports all changes.
    is_query: |_| false,
};

/// Generates a cluster size of three or five, and less often four.
pub fn any_cluster_size() -> impl Strategy<Value = Size> {
    prop_oneof![4 => Just(Size::Three), 1 => Just(Size::Four), 3 => Just(Size::Five)]
}

/// Generates a schedule: a new cluster, and a series of candidacies.
pub fn schedule(size: impl Strategy<Value = Size>) -> impl Strategy<Value = Vec<Step>> {
    let candidacies = size.prop_flat_map(|size| (Just(size), vec(candidacy(size.nodes()), 2..9)));
    candidacies.prop_map(|(size, candidacies)| [vec![cluster(size), watch_logs()], candidacies.concat()].concat())
}

/// Generates the election timeout of one of the `nodes`, and the events that follow. Sometimes the
/// candidate crashes in the middle of its election.
fn candidacy(nodes: u8) -> impl Strategy<Value = Vec<Step>> {
    let parts = (0..nodes).prop_flat_map(move |candidate| {
        let crash = option::weighted(0.1, any_crash(nodes, candidate));
        let election = any_reach(nodes).prop_map(move |reach| campaign(candidate, reach));
        let events = vec(any_event(nodes, candidate), 0..7);
        (crash, election, weighted(0.3), events)
    });

    parts.prop_map(|(crash, election, tries_twice, events)| {
        let mut steps = Vec::from_iter(crash);
        // The first attempt of a node that was cut off only reveals the current term.
        if tries_twice {
            steps.push(election.clone());
        }
        steps.push(election);
        steps.extend(events);
        steps
    })
}

/// Generates a set of reachable nodes among this many `nodes`. A bare majority is frequent, because
/// it lets a leader make progress while other nodes fall behind.
fn any_reach(nodes: u8) -> impl Strategy<Value = NodeSet> {
    let everyone = reaching_all(nodes);
    let majority = usize::from(nodes) / 2 + 1;
    let bare_majority = subsequence(Vec::from_iter(0..nodes), majority).prop_map(|chosen| reaching(&chosen));

    prop_oneof![1 => Just(everyone), 2 => bare_majority, 2 => 0..=everyone]
}

/// Generates a crash of `node` after any message of an election or a heartbeat.
fn any_crash(nodes: u8, node: NodeIndex) -> impl Strategy<Value = Step> {
    (1..MESSAGES_PER_VOTER * nodes).prop_map(move |messages| crash_after(node, messages))
}

/// Generates an event, which usually concerns `leader`, the latest candidate.
fn any_event(nodes: u8, leader: NodeIndex) -> impl Strategy<Value = Step> {
    let any_node = || 0..nodes;

    let delayed_request = any_node().prop_map(move |to| delay(leader, to));
    let delayed_response = any_node().prop_map(move |from| delay(from, leader));
    let late_response = any_node().prop_map(move |from| arrive_late(from, leader));
    let crash_before_responding = any_node().prop_map(|node| crash_after(node, 1));

    prop_oneof![
        7 => Just(propose(leader)),
        7 => any_reach(nodes).prop_map(move |reach| replicate(leader, reach)),
        2 => delayed_request,
        1 => delayed_response,
        1 => late_response,
        1 => prop_oneof![any_crash(nodes, leader), crash_before_responding],
        3 => (any_node(), any_node()).prop_map(|(from, to)| arrive_late(from, to)),
        2 => (any_node(), any_reach(nodes)).prop_map(|(node, reach)| replicate(node, reach)),
        1 => any_node().prop_map(propose),
        1 => (any_node(), any_node()).prop_map(|(from, to)| delay(from, to)),
        1 => (any_node(), any_reach(nodes)).prop_map(|(node, reach)| campaign(node, reach)),
    ]
}
