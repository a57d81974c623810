//! Checks of documents whose values are of every kind, and may repeat.

use std::collections::{BTreeMap, BTreeSet};

use ex17_protocol::{Datum, Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs};
use judge::replicas::{Knowledge, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::document_cases::{
    any_value, close_values, extreme_values, key, list_of, map_of, nested_value, scalar, successive_values,
};
use crate::judge::{READER, THIRD, TWO_REPLICAS, WRITER, keeps_messages_apart};

/// The key that most scripts of this module write and read.
const KEY: &str = "x";

const DOCUMENT: Replicas<Script> = Replicas {
    copy: document_copy,
    merge: document_merge,
    look: |slot| vec![read(slot)],
};

fn write(slot: Slot, value: &Datum) -> Step {
    document_hold(slot, KEY.into(), value.clone())
}

fn read(slot: Slot) -> Step {
    document_held(slot, KEY.into())
}

/// Returns whether two responses have the same text. Unlike `==`, the text distinguishes `0.0` from
/// `-0.0`, and makes NaN equal to itself.
pub fn prints_the_same(response: &Response, other: &Response) -> bool {
    Script::show(response) == Script::show(other)
}

/// R16, R17: `get` returns every kind of value unchanged, also after a merge.
pub fn documents_hold_every_kind_of_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let committed =
        (TWO_REPLICAS, key(), any_value()).prop_map(|(slot, key, value)| vec![commit_hold(slot, key, value)]);
    let merged =
        any_value().prop_map(|value| vec![write(WRITER, &value), document_merge(READER, WRITER), read(READER)]);
    let values = extreme_values();
    let extreme_value_is_altered = values.windows(2).map(overwrite_in_both_types);

    let verdict = property
        .cases(128)
        .forall(prop_oneof![committed, merged], matches_reference);
    verdict.and_then(|| property.every(shrink::never(extreme_value_is_altered), prints_like_reference))
}

/// Returns a script that writes two `values` in turn under one key, both to an `AutoCommit` and to
/// an `Automerge`. After each write, a new document merges the `Automerge`, and all are read.
fn overwrite_in_both_types(values: &[Datum]) -> Vec<Step> {
    let mut script = Vec::new();
    for (value, receiver) in values.iter().zip([READER, THIRD]) {
        script.extend([
            commit_hold(WRITER, KEY.into(), value.clone()),
            commit_keys(WRITER),
            write(WRITER, value),
            read(WRITER),
            document_merge(receiver, WRITER),
            read(receiver),
        ]);
    }
    script
}

/// Checks that each response has the same text as the reference's response.
fn prints_like_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        ensure!(prints_the_same(response, &case.expected()[at]), case.wrong_response(at));
    }
    Ok(())
}

/// Helper: checks that a write replaces the observed values whole, whatever their kinds, and even
/// if different writes have the same value.
pub fn check_merged_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = illustrated(DOCUMENT, shows_a_latest_value);
    let values = successive_values();
    // With three writes, a value also comes back after it was replaced.
    let merge_combines_or_skips_values = values.windows(3).map(write_and_exchange);

    let verdict = property.cases(64).forall(histories_of_two_values(), &predicate);
    verdict.and_then(|| property.every(shrink::never(merge_combines_or_skips_values), &predicate))
}

/// Generates a history of one key, all of whose writes have one of two values. A read follows each
/// merge.
fn histories_of_two_values() -> impl Strategy<Value = Vec<Step>> {
    let two_values = prop_oneof![[any_value(), any_value()], select(close_values())];
    two_values.prop_flat_map(|values| {
        let rounds = vec(reordered_states(&values), 4).prop_map(|rounds| rounds.concat());
        prop_oneof![history_of(values), rounds]
    })
}

/// Generates a round in which one document writes three times, each time one of the two `values`,
/// and sends its state after each write. Two other documents merge these states in random orders.
fn reordered_states(values: &[Datum; 2]) -> impl Strategy<Value = Vec<Step>> + use<> {
    let written_values = vec(select(values.to_vec()), MESSAGES.len());
    let delivery_order = || Just(Vec::from_iter(MESSAGES)).prop_shuffle();

    (written_values, [delivery_order(), delivery_order()]).prop_map(|(written_values, orders)| {
        let mut round = Vec::new();
        for (value, message) in written_values.iter().zip(MESSAGES) {
            round.extend([write(WRITER, value), document_copy(WRITER, message)]);
        }

        for (receiver, order) in [READER, THIRD].into_iter().zip(orders) {
            for message in order {
                round.extend([document_merge(receiver, message), read(receiver)]);
            }
        }
        round
    })
}

/// Generates writes of the two `values`, merges and messages. A read follows each merge.
fn history_of(values: [Datum; 2]) -> impl Strategy<Value = Vec<Step>> {
    let write = (REPLICAS, select(values.to_vec())).prop_map(|(slot, value)| vec![write(slot, &value)]);
    let send = (REPLICAS, MESSAGES).prop_map(|(slot, message)| vec![document_copy(slot, message)]);

    let receiver_and_sender = prop_oneof![pairs(REPLICAS), (REPLICAS, MESSAGES)];
    let merge =
        receiver_and_sender.prop_map(|(receiver, sender)| vec![document_merge(receiver, sender), read(receiver)]);

    let groups = vec(prop_oneof![3 => write, 1 => send, 4 => merge], 16..40);
    groups.prop_map(|groups| groups.concat())
}

/// Returns a script in which one document writes each of the `values`. After each write, that
/// document and a second document merge each other, and the second document is read.
fn write_and_exchange(values: &[Datum]) -> Vec<Step> {
    let mut script = Vec::new();
    for value in values {
        script.extend([
            write(WRITER, value),
            document_merge(WRITER, READER),
            document_merge(READER, WRITER),
            read(READER),
        ]);
    }
    script
}

/// Returns the text by which a value is compared, because NaN differs from itself. An absent value
/// counts as `Null`.
fn text_of(value: Option<&Datum>) -> String {
    format!("{:?}", value.unwrap_or(&Datum::Null))
}

/// Checks that each read of [`KEY`] shows the value of a write that the document has received, and
/// that no other received write has observed.
fn shows_a_latest_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !keeps_messages_apart(case) {
        return Ok(());
    }

    let mut knowledge = Knowledge::default();
    let mut value_by_step = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::document_hold { slot, key, value }, _) if key == KEY => {
                knowledge.write(*slot, at);
                value_by_step.insert(at, text_of(Some(value)));
            }
            (Step::document_merge { slot, other }, _) => knowledge.merge(*slot, *other),
            (Step::document_copy { slot, copy }, _) => knowledge.copy(*slot, *copy),
            (Step::document_held { slot, key }, Response::document_held(shown)) if key == KEY => {
                let latest_writes = knowledge.latest(&knowledge.heard_by(*slot));
                let allowed = latest_writes.iter().map(|write| value_by_step[write].clone());
                check_is_among(at, shown.as_ref(), &allowed.collect())?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks that the value `shown` in the step `at` has one of the `allowed` texts. If no text is
/// allowed, nothing was written, and there is nothing to check.
fn check_is_among(at: usize, shown: Option<&Datum>, allowed: &BTreeSet<String>) -> Result<(), Violation> {
    if allowed.is_empty() || allowed.contains(&text_of(shown)) {
        return Ok(());
    }

    let alternatives: Vec<&str> = allowed.iter().map(String::as_str).collect();
    let expected = format!("a value that no observed write replaces: {}", alternatives.join(" or "));
    Err(Violation::new(at, expected, format!("{shown:?}")))
}

/// R17: both documents keep the same one of two concurrent writes, for every kind of value.
pub fn concurrent_values_of_every_kind_have_one_winner(property: &mut PropertyRunner<Script>) -> Verdict {
    // Two lists or two maps are seldom drawn by chance.
    let two_values = prop_oneof![
        4 => [nested_value(), nested_value()],
        2 => [scalar(), scalar()],
        1 => [list_of(scalar()), list_of(scalar())],
        1 => [map_of(scalar()), map_of(scalar())],
    ];
    let exchange = [
        document_copy(WRITER, OLD),
        document_merge(WRITER, READER),
        document_merge(READER, OLD),
        read(WRITER),
        read(READER),
    ];
    let scripts = with_suffix(two_values.prop_map(write_concurrently), &exchange);

    let mut tie_break_compares_inexactly = Vec::new();
    for values in close_values() {
        tie_break_compares_inexactly.push([write_concurrently(values), exchange.to_vec()].concat());
    }

    let verdict = property.cases(160).forall(scripts, has_one_winner);
    verdict.and_then(|| property.every(shrink::never(tie_break_compares_inexactly), has_one_winner))
}

/// Returns the steps by which two documents each write one of two values under the same key.
fn write_concurrently([first, second]: [Datum; 2]) -> Vec<Step> {
    vec![write(WRITER, &first), write(READER, &second)]
}

/// Checks that all reads show the same one of the written values. A `Null` may read as absent.
fn has_one_winner(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut written = BTreeSet::new();
    let mut first_shown = None;

    for (at, step, response) in case.steps() {
        if let Step::document_hold { value, .. } = step {
            written.insert(text_of(Some(value)));
        }

        if let Response::document_held(value) = response
            && !written.is_empty()
        {
            let shown = text_of(value.as_ref());
            let winner = first_shown.get_or_insert_with(|| shown.clone());
            if *winner != shown {
                return Err(Violation::new(
                    at,
                    "the same value as on the other document",
                    "a different value",
                ));
            }
            check_is_among(at, value.as_ref(), &written)?;
        }
    }
    Ok(())
}
