//! The model of a cluster's voters, and of the nodes that are cut off.

use std::collections::BTreeSet;

use ex13_protocol::{Reply, Response, Script, Step};
use judge::{Case, Violation, ensure};

/// Requires that each `change_exactly` sets the voters, and that a write reaches exactly the voters
/// that are not cut off.
pub fn reaches_the_connected_voters(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut listed_ids: &[u64] = &[];
    let mut voters = BTreeSet::new();
    let mut cut = BTreeSet::new();

    for (at, step, response) in case.steps() {
        let id_of = move |node: u8| listed_ids.get(usize::from(node) - 1).copied().unwrap_or(node.into());

        match (step, response) {
            (Step::use_ids { ids }, _) => listed_ids = ids,
            (Step::start_cluster { size }, _) => voters = (1..=*size).map(id_of).collect(),
            (Step::cut_off { node }, _) => {
                cut.insert(id_of(*node));
            }
            (Step::restore { node }, _) => {
                cut.remove(&id_of(*node));
            }
            (Step::change_exactly { nodes }, Response::change_exactly(reply)) => {
                ensure!(*reply == Reply::Ok, Violation::wrong_value(at, Reply::Ok, reply));
                voters = nodes.iter().copied().map(id_of).collect();
            }
            (_, Response::reported_voters(reported)) => {
                let expected = Vec::from_iter(voters.iter().copied());
                ensure!(*reported == expected, Violation::wrong_value(at, expected, reported));
            }
            (_, Response::receivers(receivers)) => {
                let expected = Vec::from_iter(voters.difference(&cut).copied());
                ensure!(*receivers == expected, Violation::wrong_value(at, expected, receivers));
            }
            _ => {}
        }
    }
    Ok(())
}
