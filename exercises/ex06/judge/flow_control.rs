//! Checks of the limit on unacknowledged messages.

use ex06_protocol::{Client, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{after, after_any, polling, publishing};
use crate::judge::model::{IN_ORDER, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, repeated, subscribe};
use crate::judge::{ALICE, ALICE_IN_B, BOB, CASES, FEW_CASES, TOPIC, TOPIC_B};

/// The `max_unacked_messages` of most fixed scripts. Each of their polls either fits in the limit
/// or finds no room at all, so its result is determined.
const LIMIT: usize = 2;

/// R10: `poll` lets each consumer hold up to `max_unacked_messages` unacknowledged messages, and no
/// more.
pub fn unacknowledged_messages_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let setups =
        (1..7_usize).prop_map(|limit| vec![limit_unacked(limit), create(TOPIC, 2), subscribe(ALICE, &[TOPIC])]);
    let steps = prop_oneof![
        3 => publishing(),
        3 => (1..5_usize).prop_map(|max| poll(ALICE, max)),
        1 => Just(acknowledge(ALICE)),
        1 => (0..3_u8).prop_map(|nth| acknowledge_up_to(ALICE, nth)),
    ];

    let fixed = [BOB, ALICE_IN_B].map(|other| consumers_share_the_limit(ALICE, other));

    property
        .cases(CASES)
        .forall(after_any(setups, steps, 30), obeys(&[Rule::Limit]))
        .and_then(|| compare(property, &fixed))
}

/// Returns a script in which the consumer `full` reaches its limit. The consumer `other` must still
/// read another topic, and its acknowledgement must free no room for `full`.
fn consumers_share_the_limit(full: Client, other: Client) -> Vec<Step> {
    let mut script = vec![
        limit_unacked(LIMIT),
        create(TOPIC, 1),
        create(TOPIC_B, 1),
        subscribe(full, &[TOPIC]),
        subscribe(other, &[TOPIC_B]),
    ];
    script.extend(repeated(&[publish(TOPIC, None), publish(TOPIC_B, None)], 4));
    script.extend([poll(full, LIMIT), consume(other, LIMIT), poll(full, 1)]);
    script
}

/// R10: with `AtMostOnce`, `poll` delivers each message in order, whatever `max_unacked_messages`
/// is.
pub fn at_most_once_ignores_max_unacked_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let join_at_most_once = join(ALICE, vec![TOPIC], Semantics::AtMostOnce);
    let setup = vec![limit_unacked(LIMIT), create(TOPIC, 2), join_at_most_once];
    let steps = prop_oneof![3 => publishing(), 1 => polling()];

    let verdict = property
        .cases(FEW_CASES)
        .forall(after(setup, steps, 20), obeys(IN_ORDER));
    require_delivery(property, Semantics::AtMostOnce, verdict)
}
