//! Checks of polling: order and batch size.

use ex06_protocol::{Client, Script, Semantics, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{after, one_of_two_topics, polling_by, publishing, publishing_to};
use crate::judge::model::{IN_ORDER, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::subscribe;
use crate::judge::{ALICE, ALICE_IN_B, ALICE_IN_C, FEW_CASES, TOPIC, TOPIC_B};

/// R5, R4: `poll` gives every group every message in order, at the group's own pace.
pub fn groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    const ONE_OF_EACH_GROUP: [Client; 3] = [ALICE, ALICE_IN_B, ALICE_IN_C];

    let mut setup = vec![create(TOPIC, 2)];
    setup.extend(ONE_OF_EACH_GROUP.map(|client| subscribe(client, &[TOPIC])));
    let steps = prop_oneof![
        4 => publishing(),
        1 => select(&ONE_OF_EACH_GROUP).prop_map(acknowledge),
        3 => polling_by(select(&ONE_OF_EACH_GROUP)),
    ];

    let verdict = property
        .cases(FEW_CASES)
        .forall(after(setup, steps, 24), obeys(IN_ORDER));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R4: `poll` returns the next messages if there are any, and at most `max_messages`.
pub fn poll_returns_available_messages_up_to_max_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 3),
        create(TOPIC_B, 1),
        subscribe(ALICE, &[TOPIC, TOPIC_B]),
    ];
    let steps = prop_oneof![
        2 => publishing_to(one_of_two_topics()),
        1 => (1..6_usize).prop_map(|max| poll(ALICE, max)),
    ];

    let verdict = property.cases(FEW_CASES).forall(
        after(setup, steps, 24),
        obeys(&[Rule::Position, Rule::Progress, Rule::BatchSize]),
    );
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
