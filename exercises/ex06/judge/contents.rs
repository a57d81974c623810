//! The critical check of the contents of messages.

use ex06_protocol::{Contents, Response, Script, Step, steps::*};
use judge::generators::{Alphabet, texts};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::prelude::*;

use crate::judge::generators::{after, any_contents};
use crate::judge::progress::require_eventual_delivery;
use crate::judge::scenarios::{configured, empty_topic, large_contents, plain_contents, subscribe, unusual_contents};
use crate::judge::{ALICE, ALICE_IN_B, ALICE_IN_C, BRIEF_MS, Case, MANY, SLEEPING_CASES, TOPIC};

/// A payload size that becomes 1 in 16 bits.
const PAST_U16_BYTES: usize = (1 << 16) + 1;

/// R4: `poll` delivers a message with the key, payload and headers that were published.
pub fn deliveries_keep_the_contents_of_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_unusual_contents(property, Alphabet::Unicode, polls_begin_with_the_contents).and_then(|| {
        property.corners(|property| {
            property
                .cases(SLEEPING_CASES)
                .forall(histories_with_contents(), delivers_only_published_contents)
        })
    });
    require_eventual_delivery(property, verdict)
}

/// Helper: checks `holds` on messages with unusual bytes, with a header for each text of `alphabet`,
/// and with large parts.
pub fn check_unusual_contents(
    property: &mut PropertyRunner<Script>,
    alphabet: Alphabet,
    holds: fn(&Case<'_>) -> Result<(), Violation>,
) -> Verdict {
    let with_header = |name: &str, value: &str| Contents {
        headers: [(name.to_owned(), value.to_owned())].into(),
        ..plain_contents()
    };
    let binary = Contents {
        headers: plain_contents().headers,
        ..unusual_contents()
    };

    let mut contents = vec![
        plain_contents(),
        binary,
        large_contents(1, 0, 0),
        with_header("name", ""),
    ];
    contents.extend(texts(alphabet, MANY).iter().map(|text| with_header(text, text)));
    contents.extend([
        large_contents(MANY, 1, 0),
        large_contents(1, PAST_U16_BYTES, 0),
        large_contents(1, 1, MANY),
    ]);

    let contents_are_changed = contents.into_iter().map(read_two_copies);
    property.corners(|property| property.every(shrink::never(contents_are_changed), holds))
}

/// Helper: requires that a message keeps two headers whose names differ only in case.
pub fn check_similar_headers(property: &mut PropertyRunner<Script>) -> Verdict {
    let headers_are_merged = shrink::never([read_two_copies(unusual_contents())]);
    property.corners(|property| property.every(headers_are_merged, accepts_and_delivers_the_contents))
}

/// Requires that each message is accepted, and delivered with its contents.
pub fn accepts_and_delivers_the_contents(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        ensure!(
            *response != Response::publish_contents(false),
            Violation::wrong_value(at, true, false)
        );
        ensure!(
            *response != Response::poll_contents(Vec::new()),
            case.wrong_response(at)
        );
    }
    polls_begin_with_the_contents(case)
}

/// Returns a script that publishes `contents` twice. A third message in their partition shows
/// whether a copy was skipped.
fn read_two_copies(contents: Contents) -> Vec<Step> {
    let third = Contents {
        key: contents.key.clone(),
        payload: b"third".to_vec(),
        headers: [].into(),
    };

    let mut script = empty_topic();
    script.extend([
        subscribe(ALICE_IN_B, &[TOPIC]),
        subscribe(ALICE_IN_C, &[TOPIC]),
        publish_contents(TOPIC, contents.clone()),
        consume(ALICE_IN_C, 1),
        publish_contents(TOPIC, contents),
        publish_contents(TOPIC, third),
    ]);
    script.extend([ALICE, ALICE_IN_B, ALICE_IN_C].map(|client| poll_contents(client, 1)));
    script
}

/// Requires that the first message of a poll, if any, has the contents that were published first.
fn polls_begin_with_the_contents(case: &Case<'_>) -> Result<(), Violation> {
    let mut published: Option<&Contents> = None;
    for (at, step, response) in case.steps() {
        match (step, response) {
            // Refusing a message does no harm.
            (_, Response::publish_contents(false)) => break,
            (Step::publish_contents { contents, .. }, _) => published = published.or(Some(contents)),
            (_, Response::poll_contents(delivered)) => {
                let pair = delivered.first().zip(published);
                let is_right = pair.is_none_or(|(first, original)| preserves(first, original));
                ensure!(
                    is_right,
                    Violation::new(at, format!("{:?}", published.as_slice()), format!("{delivered:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates histories in which two groups read messages with various contents, and receive them
/// again after timeouts and departures.
fn histories_with_contents() -> impl Strategy<Value = Vec<Step>> {
    let mut setup = configured(ack_timeout(BRIEF_MS), empty_topic());
    setup.push(subscribe(ALICE_IN_B, &[TOPIC]));

    let steps = prop_oneof![
        4 => any_contents().prop_map(|contents| publish_contents(TOPIC, contents)),
        4 => (1..4_usize).prop_map(|max| poll_contents(ALICE, max)),
        1 => Just(poll_contents(ALICE_IN_B, 2)),
        1 => Just(wait()),
        1 => Just(rejoin(ALICE)),
    ];
    after(setup, steps, 32)
}

/// Requires that each delivered message has the key, the payload and the headers of a published
/// message. It may have more headers, because a broker may annotate a redelivery.
fn delivers_only_published_contents(case: &Case<'_>) -> Result<(), Violation> {
    let mut published = Vec::new();
    for (at, step, response) in case.steps() {
        if let Step::publish_contents { contents, .. } = step {
            published.push(contents);
        }
        let Response::poll_contents(deliveries) = response else {
            continue;
        };

        for delivered in deliveries {
            let is_intact = published.iter().any(|original| preserves(delivered, original));
            ensure!(
                is_intact,
                Violation::new(at, format!("one of {published:?}"), format!("{delivered:?}"))
            );
        }
    }
    Ok(())
}

/// Returns whether `delivered` has the key, the payload and at least the headers of `original`.
fn preserves(delivered: &Contents, original: &Contents) -> bool {
    let has_headers = original
        .headers
        .iter()
        .all(|(name, value)| delivered.headers.get(name) == Some(value));
    has_headers && delivered.key == original.key && delivered.payload == original.payload
}
