//! The results of `find_node`.

use ex14_protocol::{FIRST_SIMILAR, Found, Id, K, Response, Script, Step, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::lookup_scripts::{
    RING_NODES, approaching_ring, lookup_stops_at_the_target, lookups_among_the_dead, random_lookups, receding_ring,
    ring,
};
use crate::judge::metric::{any_id, sort_by_distance};
use crate::judge::network::{Model, SIZE, require_ids};

/// A call of `find_node` in a script.
pub struct Lookup<'a> {
    /// The index of the step.
    pub at: usize,
    pub caller: u16,
    pub target: &'a Id,
    pub found: &'a Found,
    /// The state of the network during the call.
    pub network: &'a Model,
}

/// Applies `check` to each lookup in the script, and returns the first violation.
pub fn check_each_lookup(
    case: &Case<'_, Script>,
    check: impl Fn(&Lookup<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut network = Model::default();
    for (at, step, response) in case.steps() {
        network.apply(step, response);
        if let (Step::find { node, target }, Response::find(found)) = (step, response) {
            check(&Lookup {
                at,
                caller: *node,
                target,
                found,
                network: &network,
            })?;
        }
    }
    Ok(())
}

/// Checks that lookups return the closest live nodes and no dead node.
pub fn finds_the_closest(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, returns_no_dead_node)?;
    misses_no_close_node(case)
}

fn returns_no_dead_node(lookup: &Lookup<'_>) -> Result<(), Violation> {
    let returned = &lookup.found.nodes;
    for &dead in &lookup.network.dead {
        ensure!(
            !returned.contains(&node_id(dead)),
            Violation::new(
                lookup.at,
                format!("a result without the dead node n{dead}"),
                format!("{returned:?}")
            )
        );
    }
    Ok(())
}

/// Checks that lookups return the closest live nodes. In a hand-built network, the reference
/// determines which nodes can be reached.
fn misses_no_close_node(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let expected = match lookup.network.size {
            Some(size) if lookup.caller < size => lookup.network.must_find(lookup.caller, lookup.target),
            // Shrinking has left the caller outside the network.
            Some(_) => Vec::new(),
            None => match &case.expected()[lookup.at] {
                Response::find(found_by_reference) => found_by_reference.nodes.clone(),
                _ => Vec::new(),
            },
        };
        require_ids(lookup.at, &expected, &lookup.found.nodes)
    })
}

/// R7: `find_node` returns the 20 live nodes of the network that are closest to the target.
pub fn find_node_returns_the_closest_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    const SHORT_RING: u16 = 8;

    let scripts = prop_oneof![random_lookups(SIZE), random_lookups(128), random_lookups(15)];

    let lookup_stops_without_progress = receding_ring(SHORT_RING);
    let lookup_stops_after_few_rounds = approaching_ring(SHORT_RING);
    let fixed = [
        lookup_stops_at_the_target(2),
        lookup_stops_at_the_target(SIZE),
        lookup_stops_without_progress,
        lookup_stops_after_few_rounds,
    ];

    property
        .cases(8)
        .forall(scripts, finds_the_closest)
        .and_then(|| property.every(shrink::if_short(fixed), finds_the_closest))
        .and_then(|| property.every(shrink::if_short(lookups_among_the_dead()), misses_no_close_node))
}

/// R7: `find_node` returns the 20 closest other nodes that have answered, or all if there are
/// fewer, sorted by increasing distance.
pub fn find_node_returns_responding_nodes_by_distance(property: &mut PropertyRunner<Script>) -> Verdict {
    let shuffled_nodes = [0, 3, 1, 4, 2].map(|offset| FIRST_SIMILAR + offset);
    let result_is_in_order_of_discovery = ring(&shuffled_nodes, node_id(FIRST_SIMILAR));

    let mut fixed = [4, K as u16 + 1, SIZE].map(lookup_stops_at_the_target).to_vec();
    fixed.push(result_is_in_order_of_discovery);

    // A limit on the number of rounds fails only on such a long path, so it is not critical.
    let rounds_are_limited = approaching_ring(RING_NODES);

    property
        .every(shrink::if_short(fixed), |case| {
            check_each_lookup(case, has_a_well_formed_result)
        })
        .and_then(|| property.every(shrink::never([rounds_are_limited]), finds_the_closest))
}

/// Checks that a lookup returns the right number of other nodes, sorted by distance, each once, and
/// that it has sent a request to each of these nodes.
fn has_a_well_formed_result(lookup: &Lookup<'_>) -> Result<(), Violation> {
    let Lookup {
        at,
        caller,
        target,
        found,
        network,
    } = *lookup;
    let wrong_result = |expected: String| Violation::new(at, expected, format!("{:?}", found.nodes));

    ensure!(
        !found.nodes.contains(&node_id(caller)),
        wrong_result(format!("a result without the local node n{caller}"))
    );

    let mut sorted = found.nodes.clone();
    sort_by_distance(&mut sorted, target);
    sorted.dedup();
    ensure!(found.nodes == sorted, wrong_result(format!("the order {sorted:?}")));

    if let Some(size) = network.size {
        let count = usize::from(size).saturating_sub(1).min(K);
        ensure!(found.nodes.len() == count, wrong_result(format!("{count} nodes")));
    }

    if let Some(unasked) = found.nodes.iter().find(|id| !found.asked.contains(id)) {
        let expected = format!("a request to {unasked:?} before it is returned");
        return Err(Violation::new(at, expected, format!("requests to {:?}", found.asked)));
    }
    Ok(())
}

/// R9: `find_node` leaves out nodes that do not answer and returns the next closest instead.
pub fn find_node_skips_unresponsive_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let dead_nodes = vec(0..SIZE, 1..9);
    let callers_and_targets = vec((0..SIZE, any_id()), 2..6);

    let scripts = (dead_nodes, callers_and_targets).prop_map(|(dead_nodes, callers_and_targets)| {
        let mut script = vec![network(SIZE)];
        script.extend(dead_nodes.iter().copied().map(kill));
        for (caller, target) in callers_and_targets {
            if !dead_nodes.contains(&caller) {
                script.push(find(caller, target));
            }
        }
        script
    });

    property
        .cases(8)
        .forall(scripts, finds_the_closest)
        .and_then(|| property.every(shrink::if_short(lookups_among_the_dead()), finds_the_closest))
}
