//! RabbitMQ: queues, those who compete for them, and acknowledgements.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::after;

fn worker() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// Each queue with a consumer of its own, to see what is in it.
fn q_and_worker() -> impl Iterator<Item = (u8, u8)> {
    (0..3).map(|q| (q, q + 3))
}

fn taking() -> impl Strategy<Value = Step> {
    worker().prop_map(take)
}

/// R11, R12: a queue gives its messages in the order in which they were published, and no others.
pub fn queues_are_first_in_first_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => (0..2_u8).prop_map(put), 2 => (0..2_u8).prop_map(take)];
    let beginning = vec![declare(0), declare(1), compete(0, 0), compete(1, 1)];
    property
        .cases(96)
        .forall(after(beginning, steps, 20), matches_reference)
}

/// R11: a message carries its routing key and its payload.
pub fn messages_say_what_was_put(property: &mut PropertyRunner<Script>) -> Verdict {
    let letter = vec(any::<u8>(), 0..6).prop_map(|payload| take_letter(0, 0, payload));
    property
        .cases(32)
        .forall(after(vec![declare(0), compete(0, 0)], letter, 4), matches_reference)
}

/// R12: consumers compete: each message goes to the one that asks first, and nothing is set aside for the others.
pub fn each_message_goes_to_one_consumer(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = || vec(prop_oneof![1 => Just(put(0)), 1 => taking()], 1..14);
    let script = (steps(), steps()).prop_map(|(before, afterwards)| {
        let beginning = vec![declare(0), compete(0, 0), compete(1, 0)];
        // The third comes later, and there is something left for it.
        [beginning, before, vec![compete(2, 0)], afterwards].concat()
    });
    property.cases(96).forall(script, matches_reference)
}

/// R11: declaring a queue once more is allowed, and empties nothing.
pub fn declaring_again_keeps_the_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(put(0)), 2 => Just(declare(0)), 2 => Just(take(0))];
    let beginning = vec![declare(0), compete(0, 0)];
    property
        .cases(64)
        .forall_then(after(beginning, steps, 12), &[take_all(0)], matches_reference)
}

/// R11: all channels of a connection see the same queues.
pub fn channels_share_the_queues(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => Just(put(0)), 2 => Just(another_channel()), 2 => taking()];
    let consumers = (0..3).flat_map(|w| [compete(w, 0), another_channel()]);
    let beginning = [declare(0)].into_iter().chain(consumers).collect();
    property
        .cases(64)
        .forall(after(beginning, steps, 14), matches_reference)
}

/// R11: a queue that was not declared can neither be published to nor consumed from, and is not made by trying.
pub fn unknown_queues_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let q = || 0..3_u8;
    let steps = prop_oneof![
        2 => q().prop_map(put),
        2 => (worker(), q()).prop_map(|(w, q)| compete(w, q)),
        1 => q().prop_map(declare),
    ];
    let ending: Vec<Step> = q_and_worker().flat_map(|(q, w)| [compete(w, q), take_all(w)]).collect();
    property
        .cases(96)
        .forall_then(vec(steps, 1..14), &ending, matches_reference)
}

/// R11: only the default exchange `""` exists; publishing on another is refused and reaches no queue.
pub fn unknown_exchanges_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => Just(put(0)), 2 => Just(put_nowhere(0)), 1 => Just(take(0))];
    let beginning = vec![declare(0), compete(0, 0)];
    property
        .cases(48)
        .forall_then(after(beginning, steps, 10), &[take_all(0)], matches_reference)
}

/// R12: a consumer that found nothing gets what comes later.
pub fn a_consumer_notices_new_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (1..100_u8).prop_map(|after| take_meanwhile(0, 0, after)),
        1 => Just(take(0)),
        1 => Just(put(0)),
    ];
    let beginning = vec![declare(0), compete(0, 0)];
    property.cases(32).forall(after(beginning, steps, 6), matches_reference)
}

/// R12: of two consumers that wait, each gets one of two messages.
pub fn waiting_consumers_share_what_comes(property: &mut PropertyRunner<Script>) -> Verdict {
    let together = Just(take_together(0, 1, 0));
    let beginning = vec![declare(0), compete(0, 0), compete(1, 0)];
    property
        .cases(8)
        .forall(after(beginning, together, 4), matches_reference)
}

/// R13: what a consumer held when it was dropped is ready again, in front of what was published after it.
pub fn what_a_consumer_held_comes_again_in_its_place(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(put(0)),
        1 => worker().prop_map(|w| compete(w, 0)),
        2 => worker().prop_map(retire),
        4 => taking(),
    ];
    let beginning = vec![declare(0), compete(0, 0), compete(1, 0)];
    let ending = [retire(0), retire(1), retire(2), compete(0, 0), take_all(0)];
    property
        .cases(128)
        .forall_then(after(beginning, steps, 24), &ending, matches_reference)
}

/// R13: what was acknowledged does not come again; what was not, does.
pub fn acknowledged_messages_do_not_come_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(put(0)),
        4 => (0..2_u8).prop_map(take),
        3 => (0..2_u8, any::<u8>()).prop_map(|(w, number)| ack(w, number)),
        1 => (0..2_u8).prop_map(|w| compete(w, 0)),
    ];
    let beginning = vec![declare(0), compete(0, 0), compete(1, 0)];
    let ending = [retire(0), retire(1), compete(0, 0), take_all(0)];
    property
        .cases(128)
        .forall_then(after(beginning, steps, 24), &ending, matches_reference)
}

/// R13: a message is acknowledged once, by who holds it; all else is refused and changes nothing.
pub fn only_the_holder_acknowledges(property: &mut PropertyRunner<Script>) -> Verdict {
    let w = || 0..2_u8;
    let steps = prop_oneof![
        3 => Just(put(0)),
        3 => w().prop_map(take),
        1 => w().prop_map(|w| ack(w, 0)),
        2 => w().prop_map(|w| ack_for(w, 1 - w)),
        2 => w().prop_map(ack_again),
    ];
    let beginning = vec![declare(0), compete(0, 0), compete(1, 0)];
    let ending = [retire(0), retire(1), compete(0, 0), take_all(0)];
    property
        .cases(128)
        .forall_then(after(beginning, steps, 20), &ending, matches_reference)
}
