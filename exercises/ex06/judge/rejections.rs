//! The critical check of repeated rejections: a message may become a dead letter, but is never
//! lost.

use ex06_protocol::{Contents, DEAD_LETTERS, Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::contents::delivers_only_published_contents;
use crate::judge::generators::any_contents;
use crate::judge::histories::{TIME_GOES_ON, histories_with_dead_letters};
use crate::judge::optional_calls::non_member_filter;
use crate::judge::progress::require_delivery;
use crate::judge::requirements::rejections_are_safe;
use crate::judge::safety::PAIR_CASES;
use crate::judge::scenarios::{empty_topic, published, repeated, subscribe, unusual_contents};
use crate::judge::{ALICE, ALICE_IN_B, BOB, Case, GROUP, GROUP_B, MAX_REJECTIONS, TOPIC};

/// Enough rejections to make a dead letter, even if the broker's threshold is a little too high.
const AMPLE_REJECTIONS: u8 = MAX_REJECTIONS + 3;

/// The number of generated contents whose messages are rejected.
const CONTENTS_CASES: u32 = 16;

/// R11: a message that is rejected many times is still delivered or is a dead letter, with its
/// contents. Other groups still receive it, and no other message is lost with it.
pub fn rejected_messages_are_never_dropped(property: &mut PropertyRunner<Script>) -> Verdict {
    let dead_letter_is_lost = shrink::never([reject_and_look_everywhere()]);
    let earlier_message_is_lost = shrink::never([reject_the_second_of_two()]);

    let verdict = property.every(dead_letter_is_lost, keeps_the_rejected_message);
    require_delivery(property, Semantics::AtLeastOnce, verdict)
        .and_then(|| property.every(earlier_message_is_lost, keeps_both_messages))
        .and_then(|| check_rejected_contents(property))
        .and_then(|| check_dead_letter_histories(property))
}

/// Returns a script in which Alice rejects `m1` many times. The script then looks for `m1` in her
/// group, among the dead letters and in another group.
fn reject_and_look_everywhere() -> Vec<Step> {
    let calls = [
        create_dead_letters(TOPIC),
        subscribe(ALICE_IN_B, &[TOPIC]),
        poll_and_nack(ALICE, AMPLE_REJECTIONS),
        poll(ALICE, 1),
        dead_letters(TOPIC),
        drain(GROUP_B),
    ];
    published(1, &calls)
}

/// Requires of [`reject_and_look_everywhere`] that `m1` is delivered again or is a dead letter, and
/// that the other group receives it.
fn keeps_the_rejected_message(case: &Case<'_>) -> Result<(), Violation> {
    let mut is_redelivered = false;
    for (at, _, response) in case.steps() {
        match response {
            Response::poll(Ok(records)) => is_redelivered = !records.is_empty(),
            Response::dead_letters(ids) if ids.is_empty() && !is_redelivered => {
                return Err(Violation::new(at, "m1, which is no longer delivered", "no dead letter"));
            }
            Response::drain(drained) if drained.batches.is_empty() => {
                return Err(Violation::new(
                    at,
                    "m1, which this group has not rejected",
                    "no message",
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the steps in which Alice rejects `m2` five times, while she never acknowledges `m1`.
pub fn reject_behind_a_held_message() -> Vec<Step> {
    let offset_of_m2 = 1;
    let rejection = [poll(ALICE, 2), nack_offsets(ALICE, vec![(TOPIC, offset_of_m2)])];

    let mut script = published(2, &[create_dead_letters(TOPIC)]);
    script.extend(repeated(&rejection, MAX_REJECTIONS.into()));
    script
}

/// Returns [`reject_behind_a_held_message`], after which Bob reads the group's remaining messages,
/// and the script reads the dead letters.
fn reject_the_second_of_two() -> Vec<Step> {
    let mut script = reject_behind_a_held_message();
    script.extend([
        leave(ALICE),
        subscribe(BOB, &[TOPIC]),
        drain(GROUP),
        dead_letters(TOPIC),
    ]);
    script
}

/// Requires that `m1` and `m2` are each in a drain or among the dead letters that are read after
/// the drain.
fn keeps_both_messages(case: &Case<'_>) -> Result<(), Violation> {
    let mut drained_ids = Vec::new();
    for (at, _, response) in case.steps() {
        if let Response::drain(drained) = response {
            drained_ids.extend(drained.records().map(|record| record.id.clone()));
        }
        let Response::dead_letters(dead_ids) = response else {
            continue;
        };

        for id in ["m1", "m2"].map(String::from) {
            let is_kept = drained_ids.contains(&id) || dead_ids.contains(&id);
            let expected = format!("{id} is delivered again or is a dead letter");
            ensure!(is_kept, Violation::new(at, expected, format!("{id} is lost")));
        }
    }
    Ok(())
}

/// Helper: requires that a redelivery and a dead letter keep their contents. They may gain headers.
fn check_rejected_contents(property: &mut PropertyRunner<Script>) -> Verdict {
    let redelivery_is_changed = reject_and_read_contents(unusual_contents(), 1);
    let dead_letter_is_changed = reject_and_read_contents(unusual_contents(), AMPLE_REJECTIONS);
    let fixed = shrink::never([redelivery_is_changed, dead_letter_is_changed]);

    let arguments = (any_contents(), 1..=AMPLE_REJECTIONS);
    let generated = arguments.prop_map(|(contents, rejections)| reject_and_read_contents(contents, rejections));

    property.every(fixed, delivers_only_published_contents).and_then(|| {
        property
            .cases(CONTENTS_CASES)
            .forall(generated, delivers_only_published_contents)
    })
}

/// Returns a script in which Alice rejects a message with these `contents` the given number of
/// times. Then she polls again, and another group polls the dead letter topic.
fn reject_and_read_contents(contents: Contents, rejections: u8) -> Vec<Step> {
    let mut script = empty_topic();
    script.extend([
        create(DEAD_LETTERS, 1),
        subscribe(ALICE_IN_B, &[DEAD_LETTERS]),
        publish_contents(TOPIC, contents),
        poll_and_nack(ALICE, rejections),
        poll_contents(ALICE, 1),
        poll_contents(ALICE_IN_B, 1),
    ]);
    script
}

/// Helper: requires that no message is lost among dead letters, even if their topic refuses them.
fn check_dead_letter_histories(property: &mut PropertyRunner<Script>) -> Verdict {
    let below_any_payload = Some(1);
    let histories = prop_oneof![
        2 => histories_with_dead_letters(None),
        1 => histories_with_dead_letters(below_any_payload),
    ];
    let histories = histories.prop_map(non_member_filter(property));

    // The model must learn which messages have become dead letters.
    let ending = [dead_letters(TOPIC)];
    property
        .epilogue(TIME_GOES_ON)
        .cases(PAIR_CASES)
        .forall(with_suffix(histories, &ending), rejections_are_safe)
}
