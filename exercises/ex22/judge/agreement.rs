//! Checks of clusters: without message loss, the member tables end up agreeing.

use crate::judge::updates::{state_at, update};
use crate::judge::{MODES, NEXT_PORT, PORT};
use ex22_protocol::{DEFAULT_FANOUT, Mode, Node, Response, SETTLING_ROUNDS, Script, State, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

/// The number of nodes in a generated cluster.
const SIZE: Node = 4;
/// The first member that is no node of any cluster. Only `tell` brings updates about such members.
const FIRST_OUTSIDER: Node = 100;

/// R8: without message loss, rounds bring every member's latest entry and new heartbeats to all
/// nodes.
pub fn member_tables_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(20)
        .forall(with_suffix(histories(), &[settle()]), check_agreement)
        .and_then(|| property.every(shrink::never(fixed_scripts()), check_agreement))
}

/// R2: after a second `announce`, rounds bring the new address to all nodes, even in an old
/// cluster.
pub fn new_address_reaches_all_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let address_change = (0..2_u16, PORT..=NEXT_PORT).prop_map(|(node, port)| change_address(node, port));

    // In so old a cluster, a heartbeat that restarts does not catch up merely by counting.
    let scripts = (select(&MODES), vec(address_change, 3..7)).prop_map(|(mode, changes)| {
        let start = vec![cluster(2, mode, DEFAULT_FANOUT), run_rounds(2 * SETTLING_ROUNDS)];
        [start, changes].concat()
    });
    property.cases(6).forall(scripts, matches_reference)
}

/// Generates a cluster, and then events that make its tables differ.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let connected = select(&MODES).prop_map(|mode| cluster(SIZE, mode, 2));
    let with_one_seed = select(&[Mode::Push, Mode::PushPull]).prop_map(|mode| seeded(SIZE, mode));
    let any_cluster = prop_oneof![3 => connected, 1 => with_one_seed];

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
fn fixed_scripts() -> Vec<Vec<Step>> {
    let new_members_are_not_peers = [Mode::Push, Mode::PushPull].map(|mode| vec![seeded(5, mode), settle()]);

    let outsiders = FIRST_OUTSIDER..FIRST_OUTSIDER + 130;
    let many_dead: Vec<Update> = outsiders.map(|node| update(node, 1, State::Dead)).collect();
    let messages_omit_members =
        MODES.map(|mode| vec![cluster(3, mode, DEFAULT_FANOUT), tell(0, many_dead.clone()), settle()]);

    // Nodes that always choose the same two peers are unlikely to reach all others four times.
    let modes = [Mode::Push, Mode::Pull, Mode::Push, Mode::Pull];
    let peers_are_always_the_same = modes.map(|mode| vec![cluster(16, mode, 2), settle()]);

    let mut scripts = new_members_are_not_peers.to_vec();
    scripts.extend(messages_omit_members);
    scripts.extend(peers_are_always_the_same);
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
