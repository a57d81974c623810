//! The moves from which histories are built. A *move* is a short run of steps.

use ex06_protocol::{Client, Slot, Step, steps::*};
use proptest::{collection::vec, prelude::*, sample::select, strategy::Union};

use crate::judge::generators::{CONSUMERS, polling_by, publishing_to};
use crate::judge::scenarios::subscribe;
use crate::judge::{ALICE, ALL, TOPIC, TOPIC_B, TOPIC_C};

/// A generator of a part of a script.
pub type Part = BoxedStrategy<Vec<Step>>;

/// Generators of moves, each with a weight.
#[derive(Default)]
pub struct Moves(Vec<(u32, Part)>);

impl Moves {
    /// Adds a generator of single steps.
    pub fn add(&mut self, weight: u32, steps: impl Strategy<Value = Step> + 'static) {
        self.add_runs(weight, steps.prop_map(|step| vec![step]));
    }

    /// Adds a generator of runs of steps.
    pub fn add_runs(&mut self, weight: u32, runs: impl Strategy<Value = Vec<Step>> + 'static) {
        self.0.push((weight, runs.boxed()));
    }

    /// Generates the steps of 8 to 31 moves, each chosen by weight.
    pub fn sequence(&self) -> Part {
        let one_move = Union::new_weighted(self.0.clone());
        vec(one_move, 8..32).prop_map(|moves| moves.concat()).boxed()
    }
}

/// Generates which of its held messages a consumer names.
pub fn nth_held() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// Returns the moves that publish to two topics, and in which generated `clients` poll and
/// acknowledge. These moves give no message back.
pub fn reading_moves(clients: &BoxedStrategy<Client>) -> Moves {
    let topics = prop_oneof![3 => Just(TOPIC), 1 => Just(TOPIC_B)];

    let mut moves = Moves::default();
    moves.add(10, publishing_to(topics));
    moves.add(10, polling_by(clients.clone()));
    moves.add(3, clients.clone().prop_map(acknowledge));
    moves.add(
        2,
        (clients.clone(), nth_held()).prop_map(|(client, nth)| acknowledge_up_to(client, nth)),
    );
    moves
}

/// Returns [`reading_moves`], and moves in which `clients` reject messages.
pub fn rejecting_moves(clients: &BoxedStrategy<Client>) -> Moves {
    let client = || clients.clone();

    let mut moves = reading_moves(clients);
    moves.add_runs(2, client().prop_map(|client| vec![poll(client, 1), nack(client)]));
    moves.add(
        2,
        (client(), nth_held()).prop_map(|(client, nth)| nack_nth(client, nth)),
    );
    moves.add_runs(1, client().prop_map(reject_in_two_topics));
    moves
}

/// Returns a move in which `client` rejects messages of both topics in one call. Its next poll
/// finds later messages in the same partitions.
pub fn reject_in_two_topics(client: Client) -> Vec<Step> {
    let publish_to_both = [publish(TOPIC, Some(0)), publish(TOPIC_B, Some(0))];

    let mut steps = vec![acknowledge(client)];
    steps.extend(publish_to_both.clone());
    steps.extend([poll(client, ALL), nack_in_each_partition(client)]);
    steps.extend(publish_to_both);
    steps.push(poll(client, ALL));
    steps
}

/// Returns the moves of the first `group_count` groups while their members stay and reject nothing:
/// reading and cleaning up.
pub fn steady_moves(group_count: Slot) -> Moves {
    let mut moves = reading_moves(&client_of_groups(group_count));
    moves.add(1, Just(cleanup_at_once()));
    moves
}

/// Returns the moves of the first `group_count` groups while no member leaves: reading, rejecting,
/// joining and cleaning up.
pub fn moves_with_joins(group_count: Slot) -> Moves {
    let clients = client_of_groups(group_count);
    let subscriptions = select(vec![
        vec![TOPIC],
        vec![TOPIC, TOPIC_B],
        vec![TOPIC, TOPIC_B, TOPIC_C],
        vec![TOPIC_B],
    ]);

    let mut moves = rejecting_moves(&clients);
    let joining = (clients, subscriptions);
    moves.add(3, joining.prop_map(|(client, topics)| subscribe(client, &topics)));
    moves.add(1, Just(cleanup_at_once()));
    moves
}

/// Returns [`moves_with_joins`], and moves in which members leave or a group is rebalanced.
pub fn moves_with_departures(group_count: Slot) -> Moves {
    let mut moves = moves_with_joins(group_count);
    moves.add(2, client_of_groups(group_count).prop_map(leave));
    moves.add(1, client_of_groups(group_count).prop_map(rejoin));
    moves.add(1, (0..group_count).prop_map(rebalance));
    moves
}

/// Generates a consumer of one of the first `group_count` groups. Most often it has the ID of
/// Alice, who is a member from the start.
fn client_of_groups(group_count: Slot) -> BoxedStrategy<Client> {
    let namesakes = prop_oneof![2 => Just(ALICE), 3 => select(&CONSUMERS)];
    let clients = (0..group_count, namesakes).prop_map(|(group, namesake)| Client { group, ..namesake });
    clients.boxed()
}
