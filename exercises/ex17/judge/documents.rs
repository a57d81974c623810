//! Checks of `AutoCommit` and `Automerge`.

use std::ops::Range;

use ex17_protocol::{Datum, Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, plays_by_the_rules, some, some_meetings};
use judge::replicas::{self, Replicas, Writes};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::{collection::btree_map, collection::vec, prelude::*, sample::select};

use crate::judge::bursts::{check_commit_keys, check_document_keys};
use crate::judge::document_cases::{
    check_committed_overwrites, check_merged_overwrites, check_overwrites, close_values, exchange, long_log,
    similar_keys,
};
use crate::judge::{HISTORIES, MANY, READER, THIRD, WRITER};

const KEYS: [&str; 2] = ["x", "y"];
const DOCUMENT: Replicas<Script> = Replicas {
    copy: document_copy,
    merge: document_merge,
    look: |c| KEYS.map(|key| document_get(c, key.to_owned())).to_vec(),
};

fn key() -> impl Strategy<Value = String> {
    select(KEYS.to_vec()).prop_map(str::to_owned)
}

fn commits() -> impl Strategy<Value = Step> {
    (0..3_u8, key(), -9..10_i64).prop_map(|(c, key, value)| commit_put(c, key, value))
}

/// R16: `put` succeeds, and `get` returns the last value written under the key.
pub fn auto_commit_get_returns_the_last_put(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..3_u8, key()).prop_map(|(c, key)| commit_get(c, key));
    property
        .cases(96)
        .forall(some(prop_oneof![commits(), read]), matches_reference)
        .and_then(|| {
            let keys = similar_keys(|key, value| commit_put(1, key, value.into()), |key| commit_get(1, key));
            property.every(
                vec![
                    keys,
                    long_log(commit_get(0, "x".into())),
                    long_log(commit_get(0, "1".into())),
                ],
                matches_reference,
            )
        })
}

/// R16: once `put` has succeeded, `get` returns that value until the key is written again.
pub fn accepted_puts_are_read_back(property: &mut PropertyRunner<Script>) -> Verdict {
    let put = (key(), -9..10_i64).prop_map(|(key, value)| commit_put(0, key, value));
    let script = some(prop_oneof![put, key().prop_map(|key| commit_get(0, key))]);
    let keys = similar_keys(|key, value| commit_put(0, key, value.into()), |key| commit_get(0, key));
    let predicate = |case: &Case<'_, Script>| {
        let is_refusal =
            |response: &Response| matches!(response, Response::commit_put(false) | Response::commit_put_many(false));
        if case.steps().any(|(_, _, response)| is_refusal(response)) {
            return Ok(());
        }
        matches_reference(case)
    };
    let verdict = property
        .cases(32)
        .forall(script, predicate)
        .and_then(|| property.every(vec![keys, long_log(commit_get(WRITER, "x".into()))], predicate))
        .and_then(|| check_committed_overwrites(property))
        .and_then(|| check_commit_keys(property, predicate));
    let progress = Progress::new(&[commit_put(0, "x".into(), 1)], "`put` fails", |response| {
        *response == Response::commit_put(true)
    });
    property.require_progress(verdict, progress)
}

/// R16: `keys` gives the keys that were put, each once.
pub fn an_auto_commit_lists_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (0..3_u8).prop_map(commit_keys);
    property
        .cases(64)
        .forall(some(prop_oneof![commits(), read]), matches_reference)
        .and_then(|| {
            let keys = similar_keys(|key, value| commit_put(1, key, value.into()), |_| commit_keys(1));
            property.every(vec![keys, long_log(commit_keys(0))], matches_reference)
        })
}

/// Generates a scalar value.
fn leaf() -> BoxedStrategy<Datum> {
    prop_oneof![
        Just(Datum::Null),
        any::<bool>().prop_map(Datum::Bool),
        any::<i64>().prop_map(Datum::Int),
        any::<i32>().prop_map(|number| Datum::Float(f64::from(number) / 8.0)),
        select(vec!["", "x", "é\n\""]).prop_map(|text| Datum::String(text.to_owned())),
    ]
    .boxed()
}

fn list(values: BoxedStrategy<Datum>) -> impl Strategy<Value = Datum> {
    vec(values, 0..3).prop_map(Datum::List)
}

fn map(values: BoxedStrategy<Datum>) -> impl Strategy<Value = Datum> {
    btree_map(key(), values, 0..3).prop_map(Datum::Map)
}

fn datum() -> impl Strategy<Value = Datum> {
    leaf().prop_recursive(3, 12, 3, |inner| prop_oneof![list(inner.clone()), map(inner)])
}

/// R16, R17: `get` returns every kind of value unchanged, also after a merge.
pub fn documents_hold_every_kind_of_value(property: &mut PropertyRunner<Script>) -> Verdict {
    // The recursive strategy rarely yields a scalar.
    let value = prop_oneof![datum(), leaf()];
    let script = (0..2_u8, key(), value, any::<bool>()).prop_map(|(c, key, value, is_sent)| {
        if is_sent {
            vec![
                document_hold(0, key.clone(), value),
                document_merge(1, 0),
                document_held(1, key),
            ]
        } else {
            vec![commit_hold(c, key, value)]
        }
    });
    property
        .cases(128)
        .forall(script, matches_reference)
        .and_then(|| check_overwrites(property))
}

fn writing(documents: Range<Slot>) -> impl Strategy<Value = Step> {
    (documents, key()).prop_map(|(c, key)| document_put(c, key, 0))
}

fn reading(documents: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (documents, key()).prop_map(|(c, key)| document_get(c, key))
}

/// Gives each write a unique value. Values fall in half of the scripts, so they do not reveal age.
fn numbered(script: impl Strategy<Value = Vec<Step>>) -> impl Strategy<Value = Vec<Step>> {
    (script, any::<bool>()).prop_map(|(mut script, is_rising)| {
        for (step, number) in script.iter_mut().zip(1..) {
            if let Step::document_put { value, .. } = step {
                *value = if is_rising { number } else { 1000 - number };
            }
        }
        script
    })
}

fn updates(documents: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    numbered(some(DOCUMENT.among(documents.clone(), writing(documents))))
}

/// R17: `get` returns the last value written under the key, or `None` if there is none.
pub fn document_get_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = numbered(some(prop_oneof![writing(0..2), reading(0..2_u8)]));
    property.cases(96).forall(script, matches_reference).and_then(|| {
        let keys = similar_keys(|key, value| document_put(0, key, value), |key| document_get(0, key));
        property.every(vec![keys], matches_reference)
    })
}

/// R17: a write overrides the writes that its document has observed, and all replicas pick the same
/// winner.
pub fn documents_agree_on_one_causal_order_of_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => DOCUMENT.among(REPLICAS, writing(REPLICAS)),
        1 => reading(prop_oneof![3 => REPLICAS, 1 => MESSAGES]),
    ];
    let look = |c| document_get(c, KEYS[0].to_owned());
    let script = numbered(some_meetings(step, DOCUMENT.meeting(REPLICAS, look)));
    property
        .cases(160)
        .forall(script, illustrated(DOCUMENT, explained_by_one_order))
        .and_then(|| {
            HISTORIES.check(
                property,
                DOCUMENT,
                [
                    |c, key, value| document_put(c, KEYS[key].into(), value),
                    |c, key, value| document_put(c, KEYS[key].into(), value),
                ],
                explained_by_one_order,
            )
        })
        .and_then(|| check_merged_overwrites(property))
        .and_then(|| {
            let mut script = similar_keys(|key, value| document_put(0, key, value), |key| document_get(1, key));
            // The last third of the script reads every key.
            script.insert(script.len() / 3 * 2, document_merge(1, 0));
            property.every(vec![script], illustrated(DOCUMENT, matches_reference))
        })
        .and_then(|| check_document_keys(property))
}

fn explained_by_one_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let written = |step: &Step| match step {
        Step::document_put { c, .. } => Some((*c, false)),
        Step::document_copy { copy, .. } => Some((*copy, true)),
        _ => None,
    };
    if !plays_by_the_rules(written, case.steps().map(|(_, step, _)| step)) {
        return Ok(());
    }
    let mut writes = Writes::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::document_put { c, key, value }, _) => {
                let is_unique = writes.value(at, *c, key, *value);
                if !is_unique {
                    return Ok(());
                }
            }
            (Step::document_merge { c, other }, _) => writes.merge(*c, *other),
            (Step::document_copy { c, copy }, _) => writes.copy(*c, *copy),
            (Step::document_get { c, key }, Response::document_get(shown)) => writes.read(at, *c, key, *shown)?,
            _ => {}
        }
    }
    Ok(())
}

/// R17: both documents keep the same one of two concurrent writes, for every kind of value.
pub fn concurrent_values_of_every_kind_have_one_winner(property: &mut PropertyRunner<Script>) -> Verdict {
    // Two lists or two maps are seldom drawn by chance.
    let script = prop_oneof![
        4 => (datum(), datum()),
        2 => (leaf(), leaf()),
        1 => (list(leaf()), list(leaf())),
        1 => (map(leaf()), map(leaf())),
    ];
    let writes = |(one, other)| {
        vec![
            document_hold(WRITER, "x".into(), one),
            document_hold(READER, "x".into(), other),
        ]
    };
    let ending = exchange();
    let close = close_values()
        .into_iter()
        .map(|pair| [writes(pair), ending.to_vec()].concat());

    property
        .cases(160)
        .forall(with_suffix(script.prop_map(writes), &ending), has_one_winner)
        .and_then(|| property.every(shrink::never(close), has_one_winner))
}

/// Checks that all reads show the same one of the written values. A `Null` may read as absent.
fn has_one_winner(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Values are compared as text, because NaN differs from itself.
    let mut written = Vec::new();
    let mut winner = None;

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::document_hold { value, .. }, _) => written.push(format!("{value:?}")),
            (_, Response::document_held(value)) if !written.is_empty() => {
                let shown = format!("{:?}", value.as_ref().unwrap_or(&Datum::Null));
                let first = winner.get_or_insert_with(|| shown.clone());
                ensure!(
                    *first == shown,
                    Violation::new(at, "the same value as on the other document", "a different value")
                );
                ensure!(
                    written.contains(&shown),
                    Violation::new(at, format!("one of {}", written.join(", ")), format!("{value:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R17: a later write wins even if writes come faster than the clock advances.
pub fn later_write_wins_within_one_clock_tick(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..400_u16).prop_map(|rounds| vec![document_relay(rounds)]);
    property
        .cases(24)
        .forall(script, |case| {
            for (at, step, response) in case.steps() {
                if let (Step::document_relay { rounds }, Response::document_relay(response)) = (step, response)
                    && response < rounds
                {
                    return Err(Violation::new(
                        at,
                        format!("the latest write wins in all {rounds} rounds"),
                        "an earlier value remains in some rounds",
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| {
            // A single write must replace thousands of observed ones.
            let script = [
                document_put_many(WRITER, MANY, MANY),
                document_put_many(WRITER, 3 * MANY, 1),
                document_merge(THIRD, WRITER),
                document_merge(READER, THIRD),
                document_count(READER, MANY),
                document_get(READER, "0".into()),
                document_put(READER, "0".into(), 0),
                document_merge(WRITER, READER),
                document_get(WRITER, "0".into()),
            ];
            property.every(shrink::never([&script]), illustrated(DOCUMENT, matches_reference))
        })
}

/// R18: the merge of two `Automerge` is commutative, associative and idempotent.
pub fn document_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(32), &DOCUMENT, updates(REPLICAS))
}

/// R18: `Automerge` replicas that have observed each other's writes have the same values.
pub fn documents_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(32), &DOCUMENT, |count| updates(0..count))
}

/// R17: documents created by `default` keep the same one of two concurrent writes.
pub fn default_documents_agree(property: &mut PropertyRunner<Script>) -> Verdict {
    let x = || "x".to_owned();
    let script = vec![
        document_default(WRITER),
        document_default(READER),
        document_put(WRITER, x(), 1),
        document_put(READER, x(), 2),
        document_copy(WRITER, OLD),
        document_merge(WRITER, READER),
        document_merge(READER, OLD),
        document_get(WRITER, x()),
        document_get(READER, x()),
    ];
    // Repeated, because the wall clock may advance between the writes and avoid the tie.
    property.every(vec![script; 16], illustrated(DOCUMENT, explained_by_one_order))
}
