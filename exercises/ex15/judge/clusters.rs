//! Elections in simulated clusters, with crashes and varying message orders.

use ex15_protocol::{Algorithm, Crash, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::distinct_ids;
use crate::judge::elections::elections;

/// The kind of faults between two elections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Faults {
    None,
    /// Crashes and restarts, of which all nodes learn through `set_peers`.
    Announced,
    /// Crashes that only timeouts reveal.
    Silent,
    /// Both kinds of crash, and restarts.
    Mixed,
}

/// The ID of a node that is absent at first, and higher than all other nodes.
const LATECOMER: u64 = 9;

/// Generates one or two faults of this kind in a cluster of the nodes `ids`.
fn faults(kind: Faults, ids: Vec<u64>) -> BoxedStrategy<Vec<Step>> {
    let announced_crash = select(ids.clone()).prop_map(|id| crash(id, Crash::Announced));
    let silent_crash = select(ids.clone()).prop_map(|id| crash(id, Crash::Silent));
    let restart = prop_oneof![select(ids), Just(LATECOMER)].prop_map(revive);

    let fault = match kind {
        Faults::None => return Just(Vec::new()).boxed(),
        Faults::Announced => prop_oneof![2 => announced_crash, 1 => restart].boxed(),
        Faults::Silent => silent_crash.boxed(),
        Faults::Mixed => prop_oneof![announced_crash, silent_crash, restart].boxed(),
    };
    vec(fault, 1..=2).boxed()
}

/// Generates faults, and an election that any of the nodes `ids` start. If the faults are silent
/// crashes, the nodes then time out once.
fn election_after_faults(kind: Faults, ids: Vec<u64>) -> impl Strategy<Value = Vec<Step>> {
    let starters = subsequence(ids.clone(), 1..=ids.len()).prop_shuffle();

    (faults(kind, ids), starters, any::<u16>()).prop_map(move |(mut steps, starters, order)| {
        steps.push(elect(starters, order));
        if kind == Faults::Silent {
            steps.push(time_out_all(order));
        }
        steps
    })
}

/// Generates a cluster and several elections, with faults of this `kind` in between.
pub fn successive_elections(algorithm: Algorithm, kind: Faults) -> impl Strategy<Value = Vec<Step>> {
    let parts = distinct_ids(1..LATECOMER, 2..7).prop_flat_map(move |ids| {
        let first_starter = select(ids.clone());
        let later_elections = vec(election_after_faults(kind, ids.clone()), 1..4);
        (Just(ids), first_starter, any::<u16>(), later_elections)
    });

    parts.prop_map(move |(ids, first_starter, order, later_elections)| {
        let mut script = vec![cluster(algorithm, ids), elect(vec![first_starter], order)];
        script.extend(later_elections.concat());
        script
    })
}

/// The property that all nodes recognise the highest running node, that no other node becomes
/// leader meanwhile, and that the messages stop.
pub fn elects_the_highest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for election in elections(case) {
        let Some(&highest) = election.live.last() else { continue };
        if election.starters.is_empty() {
            continue;
        }

        election.require_quiet()?;

        for &winner in &election.outcome.winners {
            if winner != highest {
                let expected = format!("only node {highest} becomes leader");
                return Err(Violation::new(
                    election.at,
                    expected,
                    format!("node {winner} became leader"),
                ));
            }
        }

        if election.is_final {
            election.require_leader_everywhere(Some(highest))?;
        }
    }
    Ok(())
}

/// Checks that successive elections, with these `faults` in between, elect the highest node.
pub fn check_elections(property: &mut PropertyRunner<Script>, algorithm: Algorithm, faults: Faults) -> Verdict {
    let scripts = successive_elections(algorithm, faults);
    property.cases(80).forall(scripts, elects_the_highest)
}

/// R4: a bully election chooses the highest node, however many nodes start it.
pub fn bully_elects_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, Algorithm::Bully, Faults::None)
}

/// R4: a bully election chooses the highest live node after announced crashes and restarts.
pub fn bully_elects_a_new_leader_after_a_known_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, Algorithm::Bully, Faults::Announced)
}

/// R4: after unannounced crashes, the highest live node is leader once the timeouts have elapsed.
pub fn bully_elects_a_new_leader_after_a_silent_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, Algorithm::Bully, Faults::Silent)
}
