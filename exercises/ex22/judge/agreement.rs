//! The critical check of clusters: without message loss, the member tables end up agreeing.

use crate::judge::updates::{alive_members, any_update, update};
use crate::judge::{MODES, NEXT_PORT, PORT};
use ex22_protocol::{
    DEFAULT_FANOUT, Message, Mode, Node, Response, SETTLING_ROUNDS, Script, State, Step, Update, steps::*,
};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

/// The number of nodes in a generated cluster.
const SIZE: Node = 4;
/// The first member that is no node of any cluster. Only `tell` brings updates about such members.
const FIRST_OUTSIDER: Node = 100;
/// The only node that is falsely accused. Nodes that accuse each other might never talk again.
const ACCUSED: Node = 1;
/// A heartbeat that no node reaches by running rounds.
const HIGH_HEARTBEAT: u64 = 1 << 20;

/// R10: without message loss, all nodes end up with the same members, states and addresses, and
/// learn of each other's new heartbeats.
pub fn member_tables_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(20)
        .forall(with_suffix(histories(), &[settle()]), check_agreement)
        .and_then(|| property.every(shrink::never(fixed_scripts()), check_agreement))
        .and_then(|| property.burst(&large_table_is_truncated(), check_messages_omit_no_member))
}

/// Generates a cluster, and then events that make its tables differ.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let connected = select(&MODES).prop_map(|mode| cluster(SIZE, mode, 2));
    let with_one_seed = select(&[Mode::Push, Mode::PushPull]).prop_map(|mode| seeded(SIZE, mode));
    let any_cluster = prop_oneof![3 => connected, 1 => with_one_seed];

    // Nobody gossips to a dead node, so only the reply to a `PushPull` tells it what to refute.
    let accusation = any_update(ACCUSED..ACCUSED + 1, select(&[1, 3, HIGH_HEARTBEAT]));
    let accusation = (0..SIZE, accusation).prop_map(|(node, update)| tell(node, vec![update]));
    let event_or_accusation = prop_oneof![event(), accusation];

    let without_accusations = (any_cluster, vec(event(), 1..7));
    let with_accusations = (Just(cluster(SIZE, Mode::PushPull, 2)), vec(event_or_accusation, 1..7));
    prop_oneof![3 => without_accusations, 1 => with_accusations]
        .prop_map(|(start, events)| [vec![start], events].concat())
}

/// Generates updates about outsiders for one node, a change of address, or rounds of gossip.
fn event() -> impl Strategy<Value = Step> {
    let outsider = any_update(FIRST_OUTSIDER..FIRST_OUTSIDER + 3, 1..4_u64);
    prop_oneof![
        3 => (0..SIZE, vec(outsider, 1..3)).prop_map(|(node, updates)| tell(node, updates)),
        1 => (0..SIZE, NEXT_PORT..NEXT_PORT + 2).prop_map(|(node, port)| relocate(node, port)),
        1 => Just(settle()),
    ]
}

/// Returns clusters that the generator does not produce, or not on every seed.
fn fixed_scripts() -> Vec<Vec<Step>> {
    let accusation = tell(0, vec![update(ACCUSED, HIGH_HEARTBEAT, State::Dead)]);
    let reply_omits_the_dead = vec![cluster(2, Mode::PushPull, DEFAULT_FANOUT), accusation, settle()];

    let new_members_are_not_peers = [Mode::Push, Mode::PushPull].map(|mode| vec![seeded(5, mode), settle()]);

    let outsiders = FIRST_OUTSIDER..FIRST_OUTSIDER + 130;
    let many_dead: Vec<Update> = outsiders.map(|node| update(node, 1, State::Dead)).collect();
    let messages_omit_members =
        MODES.map(|mode| vec![cluster(3, mode, DEFAULT_FANOUT), tell(0, many_dead.clone()), settle()]);

    // Nodes that always choose the same two peers are unlikely to reach all others four times.
    let modes = [Mode::Push, Mode::Pull, Mode::Push, Mode::Pull];
    let peers_are_always_the_same = modes.map(|mode| vec![cluster(16, mode, 2), settle()]);

    let mut scripts = vec![reply_omits_the_dead];
    scripts.extend(new_members_are_not_peers);
    scripts.extend(messages_omit_members);
    scripts.extend(peers_are_always_the_same);
    scripts
}

/// Checks that the tables agree after each step that runs rounds until they do.
fn check_agreement(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::settle(Some(member)) = response {
            let expected = format!("all nodes have the latest entry of n{member} within {SETTLING_ROUNDS} rounds");
            return Err(Violation::new(at, expected, "a node lacks it, or has an older one"));
        }
    }
    Ok(())
}

/// Returns a script in which a node with a burst of members sends its table twice in each way.
fn large_table_is_truncated() -> Vec<Step> {
    let sends = [addressed_round(), pull(), push_pull(Vec::new())];

    let mut script = vec![node(Mode::Push, 1), announce(PORT), receive(alive_members(BURST))];
    script.extend(sends.clone());
    script.extend(sends);
    script
}

/// Returns the members in the reply, or in the first message of the round, that `response` holds.
fn sent_members(response: &Response) -> Option<&[Update]> {
    let message = match response {
        Response::pull(reply) | Response::push_pull(reply) => reply,
        Response::addressed_round(round) => {
            let (_recipient, message) = round.messages.first()?;
            message
        }
        _ => return None,
    };
    match message {
        Message::Push(members) | Message::PushPull(members) => Some(members),
        _ => None,
    }
}

/// Checks that a node does not send the same part of its table twice, since the others would never
/// learn the rest. Parts that change may still converge.
fn check_messages_omit_no_member(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_sends = Vec::new();
    for (at, step, response) in case.steps() {
        let Some(sent) = sent_members(response) else { continue };

        let is_truncated = !sent.is_empty() && sent.len() < usize::from(BURST);
        if is_truncated && earlier_sends.contains(&(step, sent)) {
            let expected = format!("a message with all {BURST} members");
            let actual = format!("the same {} members as the last time", sent.len());
            return Err(Violation::new(at, expected, actual));
        }
        earlier_sends.push((step, sent));
    }
    Ok(())
}
