//! The bounds of R8 on whole clusters. `notes.md` gives their error probabilities.

use ex22_protocol::{DEFAULT_FANOUT, Mode, Response, Script, Step, spreading_rounds, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

/// Returns the number of nodes in the script's cluster, or `None` if R8 promises nothing for the
/// script.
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

/// Checks that each wait ended within the bound of R8.
pub fn ends_within_bound(case: &Case<'_, Script>) -> Result<(), Violation> {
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

/// R8: in `Push` mode with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4
/// rounds.
pub fn heartbeat_spreads_in_logarithmic_push_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    check_spreading(property, Mode::Push)
}

/// R8: in `Pull` mode with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4
/// rounds.
pub fn heartbeat_spreads_in_logarithmic_pull_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    check_spreading(property, Mode::Pull)
}

/// R8: in `PushPull` mode with a fan-out of 3, a heartbeat reaches all nodes within 4 log2 n + 4
/// rounds.
pub fn heartbeat_spreads_in_logarithmic_push_pull_rounds(property: &mut PropertyRunner<Script>) -> Verdict {
    check_spreading(property, Mode::PushPull)
}

/// R8: in `Push` mode, n nodes that know one seed all know each other within 4 log2 n + 4 rounds.
pub fn nodes_discover_each_other_in_push_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    check_discovery(property, Mode::Push)
}

/// R8: in `PushPull` mode, n nodes that know one seed all know each other within 4 log2 n + 4
/// rounds.
pub fn nodes_discover_each_other_in_push_pull_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    check_discovery(property, Mode::PushPull)
}

/// Checks the spreading of a heartbeat in clusters whose nodes know at least `fanout` others.
fn check_spreading(property: &mut PropertyRunner<Script>, mode: Mode) -> Verdict {
    let sizes_and_sources = [(5, 0), (8, 7), (16, 0), (16, 15)];
    let scripts = sizes_and_sources.map(|(size, source)| vec![cluster(size, mode, DEFAULT_FANOUT), spread(source)]);
    property.every(shrink::never(scripts), ends_within_bound)
}

/// Checks that the nodes of clusters with one seed discover each other.
fn check_discovery(property: &mut PropertyRunner<Script>, mode: Mode) -> Verdict {
    let scripts = [2, 5, 8, 16].map(|size| vec![seeded(size, mode), until_met()]);
    property.every(shrink::never(scripts), ends_within_bound)
}
