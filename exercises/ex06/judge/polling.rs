//! Checks of polling: contents, order and batch size.

use ex06_protocol::{Contents, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{
    collection::{btree_map, vec},
    option,
    prelude::*,
};

use crate::judge::consumer_model::{delivers_in_order, matches_logs};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, unusual_contents};
use crate::judge::{
    ALICE, CASES, GROUP, GROUP_B, PAST_A_BATCH, TOPIC, TOPIC_B, after, joining, poll_size, publishing_to,
};

/// R4: a message arrives with the key, the payload and the headers with which it was published.
pub fn messages_arrive_as_they_were_published(property: &mut PropertyRunner<Script>) -> Verdict {
    let bytes = || vec(any::<u8>(), 0..6);
    let letter = (
        option::of(bytes()),
        bytes(),
        btree_map("[a-z]{1,3}", "[a-zé ]{0,4}", 0..3),
    );
    let letter = letter.prop_map(|(key, payload, headers)| Contents { key, payload, headers });
    let steps = prop_oneof![
        2 => letter.prop_map(|letter| publish_contents(TOPIC, letter)),
        1 => poll_size().prop_map(|max| poll_contents(GROUP, ALICE, max)),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])], steps, 16),
            matches_reference,
        )
        .and_then(|| {
            let large = Contents {
                key: Some(vec![1; 300]),
                payload: vec![2; 5000],
                headers: (0..65).map(|number| (number.to_string(), String::new())).collect(),
            };
            compare(
                property,
                &[unusual_contents(), large].map(|contents| {
                    vec![
                        create(TOPIC, 1),
                        joining(GROUP, ALICE, &[TOPIC]),
                        joining(GROUP_B, ALICE, &[TOPIC]),
                        publish_contents(TOPIC, contents),
                        poll_contents(GROUP, ALICE, 1),
                        poll_contents(GROUP_B, ALICE, 1),
                    ]
                }),
            )
        })
}

/// R5, R4: every group receives every message at its own pace, even if it joins later.
pub fn groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..3_u8;
    let steps = prop_oneof![
        4 => publishing_to(0..1_u8),
        1 => g().prop_map(|g| joining(g, ALICE, &[TOPIC])),
        3 => (g(), poll_size()).prop_map(|(g, max)| poll(g, ALICE, max)),
    ];
    let beginning: Vec<Step> = vec![create(TOPIC, 2), joining(GROUP, ALICE, &[TOPIC])];
    let verdict = property
        .cases(CASES)
        .forall(after(beginning, steps, 24), delivers_in_order)
        .and_then(|| {
            // Acknowledging deletes nothing, and a late group receives the whole backlog.
            let script = |count| {
                one_topic(
                    count,
                    &[
                        consume(GROUP, ALICE, 600),
                        joining(GROUP_B, ALICE, &[TOPIC]),
                        leave(GROUP, ALICE),
                        consume(GROUP_B, ALICE, 512),
                        consume(GROUP_B, ALICE, 512),
                        consume(GROUP_B, ALICE, 1),
                    ],
                )
            };
            property.every([2, PAST_A_BATCH].map(script), delivers_in_order)
        });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R4: `poll` returns as many messages as there are to read, up to `max_messages`.
pub fn poll_returns_available_messages_up_to_max_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => publishing_to(0..2_u8), 1 => (0..6_usize).prop_map(|max| poll(GROUP, ALICE, max))];
    let beginning = vec![
        create(TOPIC, 3),
        create(TOPIC_B, 1),
        joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
    ];
    let unlimited = || join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce);
    let scripts = vec![
        vec![
            create(TOPIC, 2),
            unlimited(),
            fill(TOPIC, 5),
            poll(GROUP, ALICE, 0),
            poll(GROUP, ALICE, 2),
            poll(GROUP, ALICE, 1 << 16),
        ],
        vec![
            create(TOPIC, 300),
            joining(GROUP, ALICE, &[TOPIC]),
            fill(TOPIC, 600),
            poll(GROUP, ALICE, 601),
        ],
        one_topic(600, &[poll(GROUP, ALICE, 599), poll(GROUP, ALICE, 2)]),
    ];
    let verdict = property
        .cases(64)
        .forall(after(beginning, steps, 24), matches_logs)
        .and_then(|| property.every(scripts, matches_logs));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
