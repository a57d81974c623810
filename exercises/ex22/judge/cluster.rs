//! The bounds of R8 on whole clusters. `notes.md` gives their error probabilities.

use crate::judge::MODES;
use ex22_protocol::{DEFAULT_FANOUT, Mode, Node, Response, Script, Step, spreading_rounds, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{prelude::*, sample::Index, sample::select};

/// The cluster sizes in the checks of spreading.
const SIZES: &[u16] = &[2, 5, 8, 16];

/// Returns the number of nodes in the script's cluster, or `None` if R8 promises nothing for the
/// script. Shrinking can produce such scripts.
fn size_if_bound_applies(case: &Case<'_, Script>) -> Option<u64> {
    let mut size = None;
    let mut highest_named_node = 0;
    for (_, step, _) in case.steps() {
        match *step {
            Step::cluster { nodes, fanout, .. } => {
                let is_enough_fanout = fanout >= DEFAULT_FANOUT;
                size = is_enough_fanout.then_some(nodes);
            }
            Step::seeded { nodes, mode } => size = (mode != Mode::Pull).then_some(nodes),
            Step::spread { node } => highest_named_node = highest_named_node.max(node),
            _ => {}
        }
    }

    let size = size?;
    let has_all_named_nodes = highest_named_node < size;
    (size > 1 && has_all_named_nodes).then_some(size.into())
}

/// Generates one of these cluster sizes, and a node of that cluster.
fn size_and_node(sizes: &'static [u16]) -> impl Strategy<Value = (u16, Node)> {
    (select(sizes), any::<Index>()).prop_map(|(size, choice)| (size, choice.index(size.into()) as Node))
}

/// Checks that each wait ended within the bound of R8.
fn ends_within_bound(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = size_if_bound_applies(case) else {
        return Ok(());
    };

    for (at, _, response) in case.steps() {
        if let Response::spread(None) | Response::until_met(None) = response {
            let expected = format!("all {size} nodes are informed within {} rounds", spreading_rounds(size));
            return Err(Violation::new(at, expected, "at least one node is not informed"));
        }
    }
    Ok(())
}

/// R8: with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4 rounds.
pub fn heartbeat_reaches_all_nodes_in_logarithmic_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (size_and_node(SIZES), select(&MODES))
        .prop_map(|((size, source), mode)| vec![cluster(size, mode, DEFAULT_FANOUT), spread(source)]);
    property.cases(12).forall(scripts, ends_within_bound)
}

/// R8: n nodes that know one seed all know each other within 4 log2 n + 4 rounds.
pub fn nodes_discover_all_members_from_one_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    let modes = select(&[Mode::Push, Mode::PushPull]);
    let scripts = (select(SIZES), modes).prop_map(|(size, mode)| vec![seeded(size, mode), until_met()]);
    property.cases(8).forall(scripts, ends_within_bound)
}
