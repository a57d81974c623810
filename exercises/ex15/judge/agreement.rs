//! The critical checks of bully and ring clusters: an election ends with one leader. That leader
//! need not be the highest node, and the messages need not stop.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Crash, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::clusters::{Faults, successive_elections};
use crate::judge::elections::{Election, elections};
use crate::judge::ring::extreme_rings;
use crate::judge::{EXTREME_IDS, check_fixed, distinct_ids};

/// The rounds of timeouts after which a bully election must be over: one to restart the election
/// of a node that got an `Ok`, and one to win it.
const BULLY_TIMEOUT_ROUNDS: u32 = 2;

/// The property that an election has one winner, and that all running nodes then follow one leader.
fn agrees_on_one_leader(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rounds_needed = match case.steps().next() {
        Some((_, Step::cluster { algorithm, .. }, _)) if *algorithm == Algorithm::Ring => 0,
        _ => BULLY_TIMEOUT_ROUNDS,
    };

    // The winners of the current election and of its rounds of timeouts, unless they have crashed.
    let mut winners = BTreeSet::new();
    for election in elections(case) {
        let is_new_election = election.timeout_rounds == 0;
        if is_new_election {
            winners.clear();
        }
        winners.extend(&election.outcome.winners);
        winners.retain(|winner| Some(*winner) != election.victim);

        require_at_most_one(election.at, &winners)?;
        require_at_most_one(election.at, &own_leaders(&election))?;

        let is_over = !election.starters.is_empty() && election.timeout_rounds >= rounds_needed;
        if is_over {
            require_agreement(&election)?;
        }
    }
    Ok(())
}

/// Returns the running nodes that consider themselves the leader.
fn own_leaders(election: &Election) -> BTreeSet<u64> {
    let mut nodes = BTreeSet::new();
    for &(id, leader) in &election.outcome.leaders {
        if leader == Some(id) {
            nodes.insert(id);
        }
    }
    nodes
}

fn require_at_most_one(at: usize, leaders: &BTreeSet<u64>) -> Result<(), Violation> {
    let actual = format!("nodes {leaders:?} became leader");
    ensure!(leaders.len() <= 1, Violation::new(at, "at most one leader", actual));
    Ok(())
}

/// Requires that all running nodes follow the same running node.
fn require_agreement(election: &Election) -> Result<(), Violation> {
    let leaders = &election.outcome.leaders;

    // A victim that has announced itself has ended the election, and nothing reveals its crash.
    let follows_victim = election.victim.is_some() && leaders.iter().any(|(_, leader)| *leader == election.victim);

    let winner = own_leaders(election).first().copied();
    let is_agreed = winner.is_some() && leaders.iter().all(|(_, leader)| *leader == winner);

    let expected = "leader() is the same running node everywhere";
    let violation = Violation::new(election.at, expected, format!("by node: {leaders:?}"));
    ensure!(is_agreed || follows_victim, violation);
    Ok(())
}

/// Returns `steps` with exactly [`BULLY_TIMEOUT_ROUNDS`] rounds of timeouts after each election.
fn with_timeouts(steps: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in steps {
        match step {
            Step::elect { order, .. } | Step::elect_with_crash { order, .. } => {
                script.push(step);
                script.extend((0..BULLY_TIMEOUT_ROUNDS).map(|_| time_out_all(order)));
            }
            Step::time_out_all { .. } => {}
            _ => script.push(step),
        }
    }
    script
}

/// Generates a bully election in which a node crashes between two of its messages. The highest node
/// may have crashed before, so that the victim has answered but cannot announce itself yet.
fn interrupted_elections() -> impl Strategy<Value = Vec<Step>> {
    (distinct_ids(1..9, 3..7), any::<bool>()).prop_flat_map(|(ids, has_earlier_crash)| {
        let mut beginning = vec![cluster(Algorithm::Bully, ids.clone())];

        let mut live = ids;
        if has_earlier_crash && let Some(highest) = live.pop() {
            beginning.push(crash(highest, Crash::Silent));
        }

        election_with_crash(live).prop_map(move |election| [beginning.clone(), vec![election]].concat())
    })
}

/// Generates an election among the sorted nodes `live`, during which one node crashes. That node is
/// most often the highest.
fn election_with_crash(live: Vec<u64>) -> impl Strategy<Value = Step> {
    /// More messages than a node sends and receives in most elections.
    const MAX_MESSAGES: u8 = 8;

    let highest = live[live.len() - 1];
    let starters = subsequence(live.clone(), 1..=2);
    let victim = prop_oneof![Just(highest), select(live)];

    (starters, any::<u16>(), victim, 0..=MAX_MESSAGES)
        .prop_map(|(starters, order, victim, messages)| elect_with_crash(starters, order, victim, messages))
}

/// R4: a bully election ends with one leader that all running nodes follow, also after crashes and
/// restarts, and if a node crashes during the election.
pub fn bully_cluster_agrees_on_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let crashes_between_elections = select(vec![Faults::Announced, Faults::Silent, Faults::Mixed])
        .prop_flat_map(|faults| successive_elections(Algorithm::Bully, faults))
        .prop_map(with_timeouts);
    let crashes_during_elections = interrupted_elections().prop_map(with_timeouts);

    let ids = EXTREME_IDS.to_vec();
    let ids_are_narrowed = with_timeouts(vec![cluster(Algorithm::Bully, ids.clone()), elect(ids, 0)]);

    property
        .cases(144)
        .forall(crashes_between_elections, agrees_on_one_leader)
        .and_then(|| {
            property
                .cases(96)
                .forall(crashes_during_elections, agrees_on_one_leader)
        })
        .and_then(|| check_fixed(property, &[ids_are_narrowed], agrees_on_one_leader))
}

/// R5: a ring election ends with one leader that all running nodes follow, however many tokens
/// circulate.
pub fn ring_agrees_on_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = successive_elections(Algorithm::Ring, Faults::Announced);
    property
        .cases(64)
        .forall(scripts, agrees_on_one_leader)
        .and_then(|| check_fixed(property, &extreme_rings(), agrees_on_one_leader))
}
