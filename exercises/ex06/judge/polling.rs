//! Checks of polling: contents, order and batch size.

use ex06_protocol::{Contents, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{
    collection::{btree_map, vec},
    option,
    prelude::*,
};

use crate::judge::consumer_model::{delivers_in_order, matches_logs};
use crate::judge::scenarios::{compare, fill, one_topic, unusual_contents};
use crate::judge::{CASES, after, joining, poll_size, publishing_to};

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
        2 => letter.prop_map(|letter| publish_contents(0, letter)),
        1 => poll_size().prop_map(|max| poll_contents(0, 0, max)),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(0, 1), joining(0, 0, &[0])], steps, 16),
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
                        create(0, 1),
                        joining(0, 0, &[0]),
                        joining(1, 0, &[0]),
                        publish_contents(0, contents),
                        poll_contents(0, 0, 1),
                        poll_contents(1, 0, 1),
                    ]
                }),
            )
        })
}

/// R4, R5: every group receives every message at its own pace, even if it joins later.
pub fn groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..3_u8;
    let steps = prop_oneof![
        4 => publishing_to(0..1_u8),
        1 => g().prop_map(|g| joining(g, 0, &[0])),
        3 => (g(), poll_size()).prop_map(|(g, max)| poll(g, 0, max)),
    ];
    let beginning: Vec<Step> = vec![create(0, 2), joining(0, 0, &[0])];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 24), delivers_in_order)
        .and_then(|| {
            // Acknowledging deletes nothing, and a late group receives the whole backlog.
            let script = |count| {
                one_topic(
                    count,
                    &[
                        consume(0, 0, 600),
                        joining(1, 0, &[0]),
                        leave(0, 0),
                        consume(1, 0, 512),
                        consume(1, 0, 512),
                        consume(1, 0, 1),
                    ],
                )
            };
            property.every([2, 1025].map(script), delivers_in_order)
        })
}

/// R4: `poll` returns as many messages as there are to read, up to `max_messages`.
pub fn poll_returns_available_messages_up_to_max_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => publishing_to(0..2_u8), 1 => (0..6_usize).prop_map(|max| poll(0, 0, max))];
    let beginning = vec![create(0, 3), create(1, 1), joining(0, 0, &[0, 1])];
    let unlimited = || join(0, 0, vec![0], Semantics::AtMostOnce);
    let scripts = vec![
        vec![
            create(0, 2),
            unlimited(),
            fill(0, 5),
            poll(0, 0, 0),
            poll(0, 0, 2),
            poll(0, 0, 1 << 16),
        ],
        vec![create(0, 300), joining(0, 0, &[0]), fill(0, 600), poll(0, 0, 601)],
        one_topic(600, &[poll(0, 0, 599), poll(0, 0, 2)]),
    ];
    property
        .cases(64)
        .forall(after(beginning, steps, 24), matches_logs)
        .and_then(|| property.every(scripts, matches_logs))
}
