//! Tests of the network simulator.

use std::collections::BTreeSet;
use std::iter::from_fn;

use runner::network::{Network, RandomOrder};

fn network() -> Network<u8, char> {
    Network::new(|node| format!("n{node}"), char::to_string)
}

fn drain(network: &mut Network<u8, char>) -> String {
    from_fn(|| network.deliver_next())
        .map(|envelope| envelope.message)
        .collect()
}

#[test]
fn messages_can_be_reordered_lost_and_held() {
    let mut network = network();
    let a = network.send(0, 1, 'a');
    let b = network.send(0, 1, 'b');
    let c = network.send(0, 1, 'c');
    let d = network.send(0, 1, 'd');
    network.send(0, 1, 'e');

    assert_eq!(
        network.deliver(c).map(|envelope| envelope.message),
        Some('c')
    );
    assert!(network.deliver(c).is_none());
    network.lose(b);
    network.hold(a);
    assert_eq!(network.in_flight(0, 1, |message| *message != 'e'), [a, d]);
    network.release(1, 0);
    assert_eq!(drain(&mut network), "de");
    network.release(0, 1);
    assert_eq!(drain(&mut network), "a");
    network.send(0, 1, 'f');
    network.lose_all();
    assert_eq!(drain(&mut network), "");
}

#[test]
fn only_recorded_messages_can_be_duplicated() {
    let mut network = network();
    let plain = network.send(0, 1, 'a');
    let recorded = network.send_recorded(0, 1, 'b');
    assert_eq!(network.recorded(0, 1), [recorded]);
    let arrived = [recorded, plain, recorded, plain]
        .map(|id| network.redeliver(id).map(|envelope| envelope.message));
    assert_eq!(arrived, [Some('b'), Some('a'), Some('b'), None]);
    assert!(network.peek().is_none());
}

#[test]
fn crashes_and_partitions_apply_at_delivery() {
    let mut network = network();
    network.send(0, 1, 'a');
    network.send(0, 2, 'b');
    network.send(1, 0, 'c');
    network.crash(1);
    network.partition(vec![vec![0, 1], vec![2]]);
    assert_eq!(drain(&mut network), "c");
    assert_eq!(network.transmit(2, 0, 'd'), None);
    network.send(2, 1, 'e');
    network.restart(1);
    network.heal();
    assert_eq!(drain(&mut network), "e");
}

#[test]
fn a_node_can_crash_between_any_two_of_its_messages() {
    // Node 1 receives a request, and then broadcasts two messages.
    let delivered_with = |messages| {
        let mut network = network();
        network.crash_after(1, messages);
        network.send(0, 1, 'a');
        let request = drain(&mut network);
        network.send(1, 0, 'b');
        network.send(1, 2, 'c');
        (request + &drain(&mut network), network.is_up(1))
    };

    let expected = [
        ("", false),
        ("a", false),
        ("ab", false),
        ("abc", false),
        ("abc", true),
    ];
    for (messages, (delivered, is_up)) in expected.into_iter().enumerate() {
        assert_eq!(delivered_with(messages), (delivered.to_owned(), is_up));
    }
}

#[test]
fn random_orders_cover_exactly_the_fifo_interleavings() {
    let run = |seed| {
        let mut network = network();
        let mut order = RandomOrder::new(seed);
        for (from, message) in [(0, 'a'), (0, 'b'), (1, 'x')] {
            network.send(from, 2, message);
        }
        from_fn(|| order.deliver(&mut network))
            .map(|envelope| envelope.message)
            .collect()
    };
    let orders: BTreeSet<String> = (0..32).map(run).collect();
    assert_eq!(Vec::from_iter(orders), ["abx", "axb", "xab"]);
}
