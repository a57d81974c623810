//! Checks of `simulate_add` and `simulate_remove`.

use std::collections::BTreeMap;

use ex01_protocol::{HEAVY, NodeNumber, Response, SIMILAR, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::generators::small_rings;
use crate::judge::model::{Query, Ring, queries};
use crate::judge::progress::{require_an_owner, require_result};
use crate::judge::sample_keys::check_samples;
use crate::judge::{
    ABSENT_NODE, EQUAL_NODES, FEW_CASES, MANY_POINTS, ONE_COPY, OTHER_RING, RING, ROUNDING_ERROR, ring,
};

/// The usual number of keys in a sample.
const KEYS: u16 = 40;
const NO_KEYS: u16 = 0;

/// One virtual node per unit of weight.
const ONE_POINT: u16 = 1;

/// Makes the step that simulates a change, from the slot, the node and the number of keys.
type Simulate = fn(Slot, NodeNumber, u16) -> Step;

/// R7: `simulate_add` returns the fraction of keys whose primary changes when the node joins.
pub fn simulate_add_returns_the_fraction_of_moved_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (small_rings(Just(ONE_COPY)), 1..=KEYS).prop_map(|(full_ring, keys)| {
        let (first_node, joining) = full_ring.nodes.split_at(1);

        let mut script = ring(RING, full_ring.virtual_nodes, ONE_COPY, first_node);
        for &number in joining {
            script.extend([simulate_add(RING, number, keys), owners(RING, keys)]);
            script.extend([add_node(RING, number), owners(RING, keys)]);
        }
        script
    });

    let [_, member] = EQUAL_NODES;
    let simulate_rejoin = |keys| vec![remove_node(RING, member), simulate_add_sample(RING, member, keys)];

    let verdict = property.cases(FEW_CASES).forall(scripts, predictions_match);
    let verdict = require_an_owner(property, verdict);
    let verdict = verdict.and_then(|| property.every(fixed_scripts(simulate_add), predictions_match));
    verdict.and_then(|| check_samples(property, simulate_rejoin))
}

/// R7: `simulate_remove` returns the fraction of keys whose primary changes when the node leaves.
pub fn simulate_remove_returns_the_fraction_of_moved_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (small_rings(Just(ONE_COPY)), 1..=KEYS, any::<bool>()).prop_map(|(ring, keys, tries_absent_node)| {
        let mut script = ring.then([owners(RING, keys)]);
        if tries_absent_node {
            script.push(simulate_remove(RING, ABSENT_NODE, keys));
        }

        for &number in &ring.nodes[1..] {
            script.push(simulate_remove(RING, number, keys));
            script.extend([remove_node(RING, number), owners(RING, keys)]);
        }
        script
    });

    let [_, member] = EQUAL_NODES;
    let simulate_departure = |keys| vec![simulate_remove_sample(RING, member, keys)];

    let verdict = property.cases(FEW_CASES).forall(scripts, predictions_match);
    let verdict = require_an_owner(property, verdict);
    let verdict = verdict.and_then(|| property.every(fixed_scripts(simulate_remove), predictions_match));
    verdict.and_then(|| check_samples(property, simulate_departure))
}

/// Returns the fixed scripts for `simulate`, each named after the mistake that it catches.
fn fixed_scripts(simulate: Simulate) -> Vec<Vec<Step>> {
    const FEW_KEYS: u16 = 24;
    const PAST_1024_KEYS: u16 = 1031;
    const PAST_64_NODES: NodeNumber = 70;

    let ids_match_by_prefix = join_and_leave(simulate, &[], &[10, 1, 11], KEYS);
    let ids_are_normalised = join_and_leave(simulate, &[], &Vec::from_iter(SIMILAR), FEW_KEYS);
    let sample_is_truncated = join_and_leave(simulate, &[1], &[2], PAST_1024_KEYS);
    let weight_is_truncated = join_and_leave(simulate, &Vec::from_iter(0..PAST_64_NODES), &[HEAVY], KEYS);

    vec![
        ids_match_by_prefix,
        ids_are_normalised,
        sample_is_truncated,
        weight_is_truncated,
    ]
}

/// Returns a script in which the `visitors` join a ring of `members`, and then leave. The script
/// calls `simulate` before each change, and looks up the sample after each change.
fn join_and_leave(simulate: Simulate, members: &[NodeNumber], visitors: &[NodeNumber], keys: u16) -> Vec<Step> {
    let mut script = ring(RING, ONE_POINT, ONE_COPY, members);
    script.push(owners(RING, keys));

    for change in [add_node, remove_node] {
        for &number in visitors {
            script.extend([simulate(RING, number, keys), change(RING, number), owners(RING, keys)]);
        }
    }

    script.push(simulate(RING, visitors[0], keys));
    script
}

/// The result of a simulation, and the change that it describes.
struct Prediction {
    before: Ring,
    after: Ring,
    keys: u16,
    fraction: f64,
}

impl Prediction {
    /// Returns the prediction that `query` makes, if the step is a simulation.
    fn of(query: &Query<'_>) -> Option<Self> {
        let (Response::simulate_add(fraction) | Response::simulate_remove(fraction)) = *query.response else {
            return None;
        };
        let (after, keys) = match *query.step {
            Step::simulate_add { number, keys, .. } => (query.ring.with(number), keys),
            Step::simulate_remove { number, keys, .. } => (query.ring.without(number), keys),
            _ => return None,
        };

        Some(Self {
            before: query.ring.clone(),
            after,
            keys,
            fraction,
        })
    }

    /// Returns whether the lookups decide the fraction. The statement leaves open whether a first
    /// primary or a replica counts as a move, and another check covers empty samples.
    fn is_checkable(&self) -> bool {
        let ignores_first_primary = self.before.members.is_empty() && self.fraction == 0.0;
        let has_replicas = self.before.config.replication_factor > 1;
        self.keys > 0 && !ignores_first_primary && !has_replicas
    }
}

/// Compares each simulation with the primaries before and after the change, if the script has both.
fn predictions_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    let queries = queries(case);

    let mut primaries = BTreeMap::new();
    for query in &queries {
        if let (Step::owners { keys, .. }, Response::owners(owners)) = (query.step, query.response) {
            primaries.entry((query.ring.clone(), *keys)).or_insert(owners);
        }
    }

    for query in &queries {
        let Some(prediction) = Prediction::of(query).filter(Prediction::is_checkable) else {
            continue;
        };
        let keys = prediction.keys;
        let Some(before) = primaries.get(&(prediction.before, keys)) else {
            continue;
        };
        let Some(after) = primaries.get(&(prediction.after, keys)) else {
            continue;
        };

        let moved = before.iter().zip(*after).filter(|(old, new)| old != new).count();
        let true_fraction = moved as f64 / f64::from(keys);

        // This comparison also rejects NaN.
        let is_right = (prediction.fraction - true_fraction).abs() <= ROUNDING_ERROR;
        if !is_right {
            let expected = format!("{true_fraction}, because {moved} of {keys} keys change primary");
            return Err(Violation::new(query.at, expected, prediction.fraction));
        }
    }
    Ok(())
}

/// R7: simulating a change with an empty sample returns 0.0.
pub fn simulating_without_keys_is_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = small_rings(Just(ONE_COPY)).prop_map(|ring| {
        let member = ring.nodes[0];
        ring.then([
            create(OTHER_RING, ONE_POINT, ONE_COPY),
            simulate_add(OTHER_RING, member, NO_KEYS),
            simulate_remove(OTHER_RING, member, NO_KEYS),
            simulate_add(RING, ABSENT_NODE, NO_KEYS),
            simulate_remove(RING, member, NO_KEYS),
        ])
    });
    let verdict = property.cases(FEW_CASES).forall(scripts, empty_samples_give_zero);

    // Wherever a submission puts its keys, one of the two members holds some.
    let mut keys_move = ring(RING, MANY_POINTS, ONE_COPY, &EQUAL_NODES);
    keys_move.push(simulate_add(RING, ABSENT_NODE, KEYS));
    keys_move.extend(EQUAL_NODES.map(|member| simulate_remove(RING, member, KEYS)));
    require_result(property, verdict, &keys_move, "every simulation returns 0.0")
}

/// Requires that each simulation without keys returns 0.0.
fn empty_samples_give_zero(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        if let Some(Prediction {
            keys: NO_KEYS,
            fraction,
            ..
        }) = Prediction::of(&query)
        {
            ensure!(fraction == 0.0, Violation::new(query.at, "0.0", fraction));
        }
    }
    Ok(())
}
