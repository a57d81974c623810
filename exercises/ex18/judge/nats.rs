//! NATS: who hears what.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::after;

fn listener() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// R9: everybody who subscribes to a subject hears each message that is published from then on, in order.
pub fn every_subscriber_hears_everything(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => listener().prop_map(|l| listen(l, 0)),
        3 => (1..3_u16).prop_map(|messages| publish(0, messages)),
        3 => listener().prop_map(hear_all),
    ];
    let beginning = vec![listen(0, 0), listen(1, 0)];
    property.cases(128).forall_then(
        after(beginning, steps, 14),
        &[hear_all(0), hear_all(1)],
        matches_reference,
    )
}

/// R9: a subscription that was dropped disturbs nobody, and what was published before is not heard.
pub fn subscribers_come_and_go(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => listener().prop_map(|l| listen(l, 0)),
        1 => listener().prop_map(stop_listening),
        3 => Just(publish(0, 1)),
        3 => listener().prop_map(hear),
    ];
    let ending: Vec<Step> = (0..3).map(hear_all).collect();
    property
        .cases(128)
        .forall_then(vec(steps, 1..20), &ending, matches_reference)
}

/// R9: a subscription hears its subject and no other; a subject nobody hears is accepted too.
pub fn subjects_do_not_mix(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => (0..3_u8).prop_map(|s| publish(s, 1)),
        2 => (0..2_u8).prop_map(hear),
    ];
    let beginning = vec![listen(0, 0), listen(1, 1)];
    property
        .cases(64)
        .forall(after(beginning, steps, 16), matches_reference)
}

/// R9: a message carries its subject and its payload.
pub fn messages_say_what_was_published(property: &mut PropertyRunner<Script>) -> Verdict {
    let letter = vec(any::<u8>(), 0..6).prop_map(|payload| publish_letter(0, payload));
    let steps = prop_oneof![1 => letter, 1 => Just(hear_letter(0))];
    property
        .cases(64)
        .forall(after(vec![listen(0, 0)], steps, 12), matches_reference)
}

/// R10: whoever does not read for a while loses nothing, and does not hold up others.
pub fn a_slow_subscriber_loses_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..1500_u16, 1..5_u16).prop_map(|(many, more)| {
        let heard = || vec![hear_all(0)];
        let begin = vec![listen(0, 0), listen(1, 0), publish(0, many)];
        [begin, heard(), vec![publish(0, more)], heard(), vec![hear_all(1)]].concat()
    });
    property.cases(5).forall(script, matches_reference)
}

/// R10: `next` of a subscription waits as long as nothing comes and the client is there, and then hears what comes.
pub fn a_subscription_waits_for_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (1..100_u8).prop_map(|after| hear_meanwhile(0, 0, after)),
        2 => Just(hear(0)),
        1 => Just(publish(0, 1)),
    ];
    property
        .cases(48)
        .forall(after(vec![listen(0, 0)], steps, 8), matches_reference)
}

/// R10: when the client is gone a subscription gives what is left, and then ends.
pub fn the_end_comes_with_the_client(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..4_u16, 0..3_usize).prop_map(|(messages, heard)| {
        let read = vec![hear(0); heard];
        [
            vec![listen(0, 0), listen(1, 1), publish(0, messages)],
            read,
            vec![hang_up()],
        ]
        .concat()
    });
    let ending = [hear_all(0), hear_all(1), hear(0)];
    property.cases(24).forall_then(script, &ending, matches_reference)
}
