//! A single node of a bully election, compared with the reference.

use ex15_protocol::{Algorithm, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::messages::{coordinator_from, election_from, ok_from};
use crate::judge::specified::matches_if_specified;
use crate::judge::{check_fixed, distinct_ids};

/// A node's ID, and its peers. There is at least one lower and one higher peer.
struct Position {
    id: u64,
    lower: Vec<u64>,
    higher: Vec<u64>,
}

impl Position {
    fn new(lower: Vec<u64>, id: u64, higher: Vec<u64>) -> Self {
        Self { id, lower, higher }
    }

    /// Returns the step that creates the node with all its peers, which are not sorted.
    fn create(&self) -> Step {
        let peers = [self.higher.clone(), self.lower.clone()].concat();
        node(self.id, Algorithm::Bully, peers)
    }

    /// Returns the step that creates the node without its higher peers.
    fn create_as_highest(&self) -> Step {
        node(self.id, Algorithm::Bully, self.lower.clone())
    }
}

/// Returns the step that creates node 3 of the nodes 1 to 5.
pub fn middle_node() -> Step {
    node(3, Algorithm::Bully, vec![5, 1, 4, 2])
}

/// Returns the step that creates node 3 of the nodes 1 to 3.
fn highest_node() -> Step {
    node(3, Algorithm::Bully, vec![1, 2])
}

/// Compares with the reference on `script_for` of generated and of extreme positions, and then on
/// the `fixed` scripts.
fn check_node(
    property: &mut PropertyRunner<Script>,
    script_for: fn(Position) -> Vec<Step>,
    fixed: &[Vec<Step>],
) -> Verdict {
    let peers = (distinct_ids(1..20, 1..4), distinct_ids(21..40, 1..4));
    let scripts = peers.prop_map(|(lower, higher)| script_for(Position::new(lower, 20, higher)));

    let peer_ids_are_narrowed = Position::new(vec![0], 1, vec![u64::MAX, 1 << 32]);
    let own_id_is_narrowed = Position::new(vec![0, u32::MAX.into()], u64::MAX - 1, vec![u64::MAX]);
    let peers_are_bounded = Position::new((0..70).collect(), 70, (71..140).collect());
    let extreme_scripts = [peer_ids_are_narrowed, own_id_is_narrowed, peers_are_bounded].map(script_for);

    property
        .cases(16)
        .forall(scripts, matches_if_specified)
        .and_then(|| check_fixed(property, &extreme_scripts, matches_if_specified))
        .and_then(|| check_fixed(property, fixed, matches_reference))
}

/// R3, R15: `start_election` sends `Election` to each higher peer, and nothing to a lower one.
pub fn bully_sends_election_only_to_higher_peers(property: &mut PropertyRunner<Script>) -> Verdict {
    check_node(property, |position| vec![position.create(), start(), is_leader()], &[])
}

/// R3, R15: a node without a higher peer becomes leader at once and sends `Coordinator` to all.
pub fn highest_bully_node_sends_coordinator_to_all(property: &mut PropertyRunner<Script>) -> Verdict {
    let script_for = |position: Position| {
        let among_lower_peers = vec![position.create_as_highest(), start(), leader(), is_leader()];
        let alone = vec![node(position.id, Algorithm::Bully, Vec::new()), start(), leader()];
        [among_lower_peers, alone].concat()
    };
    check_node(property, script_for, &[])
}

/// R3, R15: a node answers an `Election` from a lower node with `Ok`, and starts its own election
/// unless one is in progress.
pub fn bully_answers_a_lower_election_with_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    let script_for = |position: Position| {
        let mut script = vec![position.create()];
        script.extend(position.lower.iter().copied().map(election_from));

        script.extend([position.create_as_highest(), election_from(position.lower[0]), leader()]);
        script
    };

    let candidate_stops_answering = vec![
        middle_node(),
        election_from(1),
        election_from(1),
        ok_from(4),
        election_from(2),
    ];
    let follower_holds_no_election = vec![middle_node(), election_from(1), coordinator_from(5), election_from(1)];
    let leader_stays_silent = vec![highest_node(), start(), election_from(1)];

    let fixed = [
        candidate_stops_answering,
        follower_holds_no_election,
        leader_stays_silent,
    ];
    check_node(property, script_for, &fixed)
}

/// R3, R15: after an `Ok`, a node waits for a `Coordinator`, and restarts the election on timeout.
pub fn bully_waits_for_a_coordinator_after_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More restarts than a plausible limit on retries.
    const RESTARTS: usize = 17;

    let script_for = |position: Position| {
        let higher = position.higher[0];
        let gets_an_ok = vec![position.create(), start(), ok_from(higher), is_leader()];
        let follows = vec![coordinator_from(higher), leader(), is_leader(), timeout(), leader()];
        let restarts = vec![timeout(), is_leader()];
        [gets_an_ok.clone(), follows, gets_an_ok, restarts].concat()
    };

    let mut fixed = Vec::new();
    for event in [ok_from(4), ok_from(5), election_from(1), set_peers(vec![5, 4, 1])] {
        let event_erases_the_ok = vec![middle_node(), start(), ok_from(4), event, timeout(), is_leader()];
        fixed.push(event_erases_the_ok);
    }

    let mut restarts_are_limited = vec![middle_node(), start()];
    for _ in 0..RESTARTS {
        restarts_are_limited.extend([ok_from(5), timeout()]);
    }
    fixed.push(restarts_are_limited);

    check_node(property, script_for, &fixed)
}

/// R3, R15: on timeout, a node wins if its current election got no `Ok`, and does nothing if no
/// election is in progress.
pub fn bully_wins_on_timeout_without_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    let script_for = |position: Position| {
        let stays_idle = vec![position.create(), timeout(), leader()];
        let wins = vec![start(), timeout(), leader(), is_leader()];
        [stays_idle, wins].concat()
    };

    let after_start = |steps: &[Step]| [&[middle_node(), start()], steps].concat();
    let ok_outlives_a_restart = after_start(&[ok_from(4), timeout(), timeout(), leader(), timeout()]);
    let ok_outlives_its_election = after_start(&[ok_from(4), coordinator_from(5), start(), timeout(), leader()]);
    let late_ok_reopens_the_election = after_start(&[coordinator_from(5), ok_from(4), timeout(), leader()]);
    let set_peers_ends_the_election = after_start(&[set_peers(vec![1, 5]), timeout(), leader()]);

    let fixed = [
        ok_outlives_a_restart,
        ok_outlives_its_election,
        late_ok_reopens_the_election,
        set_peers_ends_the_election,
    ];
    check_node(property, script_for, &fixed)
}

/// R3, R15: a `Coordinator` from a higher node is recognised, and one from a lower node starts an
/// election.
pub fn lower_coordinator_triggers_a_bully_election(property: &mut PropertyRunner<Script>) -> Verdict {
    let script_for = |position: Position| vec![position.create(), coordinator_from(position.lower[0]), leader()];

    let compares_with_the_old_leader = vec![
        middle_node(),
        coordinator_from(5),
        coordinator_from(4),
        leader(),
        coordinator_from(1),
    ];
    let leader_mishandles_a_coordinator = vec![
        highest_node(),
        start(),
        coordinator_from(2),
        leader(),
        set_peers(vec![1, 5]),
        coordinator_from(5),
        is_leader(),
        leader(),
    ];

    let fixed = [compares_with_the_old_leader, leader_mishandles_a_coordinator];
    check_node(property, script_for, &fixed)
}

/// R3, R15: `set_peers` forgets the leader exactly when it is neither a peer nor the local node.
pub fn set_peers_forgets_a_removed_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let script_for = |position: Position| {
        let mut script = vec![position.create(), coordinator_from(position.higher[0])];
        script.extend([set_peers(position.higher), leader()]);
        script.extend([set_peers(position.lower), leader()]);
        script
    };

    let leads = [node(3, Algorithm::Bully, vec![1]), start()];
    let follows = [middle_node(), coordinator_from(5)];

    let own_leadership_is_forgotten = with_peer_changes(&leads, &[&[2, 9], &[]]);
    let only_lengths_are_compared = with_peer_changes(&follows, &[&[9, 5, 1], &[9, 6, 1], &[5]]);
    let empty_list_is_ignored = with_peer_changes(&follows, &[&[]]);

    let fixed = [
        own_leadership_is_forgotten,
        only_lengths_are_compared,
        empty_list_is_ignored,
    ];
    check_node(property, script_for, &fixed)
}

/// Returns `beginning`, followed by `set_peers` and `leader` for each of the `peer_lists`.
fn with_peer_changes(beginning: &[Step], peer_lists: &[&[u64]]) -> Vec<Step> {
    let mut script = beginning.to_vec();
    for peers in peer_lists {
        script.extend([set_peers(peers.to_vec()), leader()]);
    }
    script
}
