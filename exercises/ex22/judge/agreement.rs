//! Checks of clusters: without message loss, the member tables end up agreeing.

use crate::judge::corners::FEW;
use crate::judge::updates::{state_at, update};
use crate::judge::{MODES, NEXT_PORT, PORT};
use ex22_protocol::{Mode, Node, Response, SETTLING_ROUNDS, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

/// The number of nodes in a generated cluster.
const SIZE: Node = 4;
/// The fan-out of a cluster whose nodes know each other.
const FANOUT: u16 = 2;
/// The first member that is no node of any cluster. Only `tell` brings updates about such members.
const FIRST_OUTSIDER: Node = 100;

/// R8: in `Push` mode, rounds bring every member's latest entry and new heartbeats to all nodes.
pub fn member_tables_converge_in_push_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    check_mode(property, Mode::Push)
}

/// R8: in `Pull` mode, rounds bring every member's latest entry and new heartbeats to all nodes.
pub fn member_tables_converge_in_pull_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    check_mode(property, Mode::Pull)
}

/// R8: in `PushPull` mode, rounds bring every member's latest entry and new heartbeats to all
/// nodes.
pub fn member_tables_converge_in_push_pull_mode(property: &mut PropertyRunner<Script>) -> Verdict {
    check_mode(property, Mode::PushPull)
}

/// R8: rounds bring every member to all nodes, even if each node starts with only one seed.
pub fn member_tables_converge_from_one_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    const SEEDED_MODES: [Mode; 2] = [Mode::Push, Mode::PushPull];

    let generated = histories(select(&SEEDED_MODES).prop_map(|mode| seeded(SIZE, mode)));
    let new_members_are_not_peers = SEEDED_MODES.map(|mode| vec![seeded(5, mode), settle()]);

    property
        .cases(5)
        .forall(with_suffix(generated, &[settle()]), check_agreement)
        .and_then(|| property.every(shrink::never(new_members_are_not_peers), check_agreement))
}

/// R8: in each mode, rounds bring a table of more than 100 members to all nodes.
pub fn large_member_tables_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    const NODE_COUNT: Node = 2;

    let script = |mode, dead_count| {
        let outsiders = FIRST_OUTSIDER..FIRST_OUTSIDER + dead_count;
        let many_dead = outsiders.map(|node| update(node, 1, State::Dead)).collect();
        // The fan-out covers the table, so that a draw which includes dead members still finds peers.
        let fanout = NODE_COUNT + dead_count;
        vec![cluster(NODE_COUNT, mode, fanout), tell(0, many_dead), settle()]
    };

    // At a corner, a constructor that panics is dropped, and a cluster without nodes agrees.
    let small_cluster = vec![cluster(3, Mode::Push, FANOUT), settle()];
    let mut verdict = property.every(shrink::never([small_cluster]), check_agreement);

    for mode in MODES {
        verdict = verdict.and_then(|| property.sizes(FEW, |dead_count| script(mode, dead_count), check_agreement));
    }
    verdict
}

/// Checks that clusters in `mode` end up agreeing. Each node knows at least `fanout` others.
fn check_mode(property: &mut PropertyRunner<Script>, mode: Mode) -> Verdict {
    let generated = histories(Just(cluster(SIZE, mode, FANOUT)));

    property
        .cases(5)
        .forall(with_suffix(generated, &[settle()]), check_agreement)
        .and_then(|| property.every(shrink::never(fixed_scripts(mode)), check_agreement))
}

/// R2: after a second `announce`, rounds bring the new address to all nodes, even in an old
/// cluster.
pub fn new_address_reaches_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let address_change = (0..2_u16, PORT..=NEXT_PORT).prop_map(|(node, port)| change_address(node, port));

    // In so old a cluster, a heartbeat that restarts does not catch up merely by counting.
    let scripts = vec(address_change, 3..7).prop_map(|changes| {
        let start = vec![cluster(2, Mode::Push, 1), run_rounds(2 * SETTLING_ROUNDS)];
        [start, changes].concat()
    });
    property.cases(4).forall(scripts, matches_reference)
}

/// Generates a cluster, and then events that make its tables differ.
fn histories(any_cluster: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    (any_cluster, vec(event(), 1..7)).prop_map(|(start, events)| [vec![start], events].concat())
}

/// Generates updates about outsiders for one node, or rounds of gossip.
fn event() -> impl Strategy<Value = Step> {
    let outsider = (FIRST_OUTSIDER..FIRST_OUTSIDER + 3, 1..5_u64)
        .prop_map(|(node, heartbeat)| update(node, heartbeat, state_at(heartbeat)));
    prop_oneof![
        3 => (0..SIZE, vec(outsider, 1..3)).prop_map(|(node, updates)| tell(node, updates)),
        1 => Just(settle()),
    ]
}

/// Returns clusters that the generator does not produce, or not on every seed.
fn fixed_scripts(mode: Mode) -> Vec<Vec<Step>> {
    let mut newer_entry_is_not_spread = vec![cluster(3, mode, FANOUT)];
    for heartbeat in 1..=4 {
        let newer = update(FIRST_OUTSIDER, heartbeat, state_at(heartbeat));
        newer_entry_is_not_spread.extend([tell(0, vec![newer]), settle()]);
    }

    let mut scripts = vec![newer_entry_is_not_spread];
    if mode == Mode::Push {
        // Nodes that always choose the same peer are unlikely to form one cycle three times.
        let peer_is_always_the_same = vec![cluster(8, mode, 1), settle()];
        scripts.extend(vec![peer_is_always_the_same; 3]);
    }
    scripts
}

/// Checks that the tables agree after each step that runs rounds until they do.
fn check_agreement(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::settle(Some(member)) = response {
            let expected = if member.0 < FIRST_OUTSIDER {
                format!("all nodes list {member:?} as Alive, with its address and a new heartbeat")
            } else {
                format!("all nodes have the same entry for {member:?}")
            };
            let actual = format!("a node lacks {member:?}, or has another entry");
            return Err(Violation::new(at, expected, actual));
        }
    }
    Ok(())
}
