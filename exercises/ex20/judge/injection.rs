//! The check of the states that `inject` leaves behind.

use crate::judge::system_model::{
    MOSTLY_HEALTHY, NODES, SIMILAR_NAMES, UNKNOWN, any_failure, healthy, stops_of, system_of,
};
use ex20_protocol::{Behavior, Failure, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R11: `inject` gives the named nodes the state that the failure demands, and changes no other
/// node.
pub fn inject_changes_only_the_named_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => any_failure().prop_map(inject), 1 => Just(nodes())];
    let generated = (system_of(NODES, &MOSTLY_HEALTHY), vec(step, 1..8))
        .prop_map(|(creation, steps)| [vec![creation], steps, vec![nodes()]].concat());

    let verdict = property.forall(generated, matches_reference);
    verdict.and_then(|| property.every(names_are_mishandled(), matches_reference))
}

/// Returns scripts whose failure has a name that is easy to confuse, or an unusual list of names.
fn names_are_mishandled() -> Vec<Vec<Step>> {
    let mut failures = Vec::new();
    for node in 1..SIMILAR_NAMES {
        failures.extend(stops_of(node));
        failures.push(Failure::Byzantine(node, Behavior::SendWrongData));
    }

    let unknown_and_repeated = vec![UNKNOWN, 3, 3, 0];
    let all_in_reverse = (0..SIMILAR_NAMES).rev().collect();
    failures.extend([Vec::new(), unknown_and_repeated, all_in_reverse].map(Failure::Partial));

    let script_with = |failure| vec![healthy(SIMILAR_NAMES), inject(failure), nodes()];
    failures.into_iter().map(script_with).collect()
}
