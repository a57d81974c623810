//! Checks of the order of writes to `Automerge` documents. Each write has a unique integer, so a
//! read tells which write has won.

use std::mem;
use std::ops::Range;

use ex17_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, some, some_meetings};
use judge::replicas::{self, Replicas, Writes};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::bursts::check_document_keys;
use crate::judge::document_cases::{KEYS, confuses_similar_keys, key};
use crate::judge::document_values::check_merged_overwrites;
use crate::judge::{HISTORIES, MANY, READER, THIRD, TWO_REPLICAS, WRITER, keeps_messages_apart};

const DOCUMENT: Replicas<Script> = Replicas {
    copy: document_copy,
    merge: document_merge,
    look: |slot| KEYS.map(|key| document_get(slot, key.to_owned())).to_vec(),
};

/// Generates a write to one of the documents in `slots`. [`with_unique_values`] sets its value.
fn write(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key()).prop_map(|(slot, key)| document_put(slot, key, 0))
}

/// Generates a read of one of the documents in `slots`.
fn read(slots: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (slots, key()).prop_map(|(slot, key)| document_get(slot, key))
}

fn get_x(slot: Slot) -> Step {
    document_get(slot, "x".into())
}

fn put_into_writer(key: String, value: u32) -> Step {
    document_put(WRITER, key, value)
}

/// Gives each write of the generated `scripts` a unique value. The values rise in half of the
/// scripts and fall in the others, so a value does not reveal the age of its write.
fn with_unique_values(scripts: impl Strategy<Value = Vec<Step>>) -> impl Strategy<Value = Vec<Step>> {
    const HIGHEST_VALUE: u32 = 1000;

    (scripts, any::<bool>()).prop_map(|(mut script, is_rising)| {
        for (step, number) in script.iter_mut().zip(1..) {
            if let Step::document_put { value, .. } = step {
                *value = if is_rising { number } else { HIGHEST_VALUE - number };
            }
        }
        script
    })
}

/// Generates a script of writes, merges and messages among the documents in `slots`, without reads.
fn changes(slots: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    with_unique_values(some(DOCUMENT.among(slots.clone(), write(slots))))
}

/// Generates a script of writes, merges, messages and reads among three documents.
fn observed_changes() -> impl Strategy<Value = Vec<Step>> {
    let change = DOCUMENT.among(REPLICAS, write(REPLICAS));
    let replica_or_message = prop_oneof![3 => REPLICAS, 1 => MESSAGES];

    let step = prop_oneof![3 => change, 1 => read(replica_or_message)];
    with_unique_values(some_meetings(step, DOCUMENT.meeting(REPLICAS, get_x)))
}

/// R17: `get` returns the last value written under the key, or `None` if there is none.
pub fn document_get_returns_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = with_unique_values(some(prop_oneof![write(TWO_REPLICAS), read(TWO_REPLICAS)]));
    let fixed = [confuses_similar_keys(
        put_into_writer,
        |key| document_get(WRITER, key),
        &[],
    )];

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R17: a write overrides the writes that its document has observed, and all replicas pick the same
/// winner.
pub fn documents_agree_on_one_causal_order_of_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    // A document has no removals, so both kinds of write in a history are `put`.
    let put = |slot, key_index: usize, value| document_put(slot, KEYS[key_index].into(), value);
    let merge = [document_merge(READER, WRITER)];
    let fixed = [confuses_similar_keys(
        put_into_writer,
        |key| document_get(READER, key),
        &merge,
    )];

    let predicate = illustrated(DOCUMENT, follows_one_order);
    let verdict = property.cases(160).forall(observed_changes(), predicate);
    verdict
        .and_then(|| HISTORIES.check(property, DOCUMENT, [put, put], follows_one_order))
        .and_then(|| check_merged_overwrites(property))
        .and_then(|| property.every(fixed, illustrated(DOCUMENT, matches_reference)))
        .and_then(|| check_document_keys(property))
}

/// Checks that one order of the writes, consistent with causality, explains all reads. Stops
/// without a violation where shrinking has given two writes the same value.
fn follows_one_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    if !keeps_messages_apart(case) {
        return Ok(());
    }

    let mut model = Writes::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::document_put { slot, key, value }, _) => {
                let is_unique = model.value(at, *slot, key, *value);
                if !is_unique {
                    return Ok(());
                }
            }
            (Step::document_merge { slot, other }, _) => model.merge(*slot, *other),
            (Step::document_copy { slot, copy }, _) => model.copy(*slot, *copy),
            (Step::document_get { slot, key }, Response::document_get(shown)) => model.read(at, *slot, key, *shown)?,
            _ => {}
        }
    }
    Ok(())
}

/// R17: a later write wins even if writes come faster than the clock advances.
pub fn later_write_wins_within_one_clock_tick(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = with_unique_values((2..24_usize).prop_map(alternating_writes));
    let fixed = shrink::never([timestamp_falls_behind_observed_writes()]);

    let predicate = illustrated(DOCUMENT, follows_one_order);
    let verdict = property.cases(12).forall(scripts, predicate);
    verdict.and_then(|| property.every(fixed, illustrated(DOCUMENT, matches_reference)))
}

/// Returns a script in which two documents take turns to write. After each write, the other
/// document merges and reads. [`with_unique_values`] sets the values.
fn alternating_writes(rounds: usize) -> Vec<Step> {
    let mut writer = WRITER;
    let mut reader = READER;

    let mut script = Vec::new();
    for _ in 0..rounds {
        script.push(document_put(writer, "x".into(), 0));
        script.push(document_merge(reader, writer));
        script.push(get_x(reader));
        mem::swap(&mut writer, &mut reader);
    }
    script
}

/// Returns a script in which a document's first write must replace thousands of writes of the same
/// key, which the document has observed through a third document.
fn timestamp_falls_behind_observed_writes() -> Vec<Step> {
    /// The key that `document_put_many` writes if it has only one key.
    const KEY: &str = "0";
    const OVERWRITES: u32 = 3 * MANY;

    vec![
        document_put_many(WRITER, MANY, MANY),
        document_put_many(WRITER, OVERWRITES, 1),
        document_merge(THIRD, WRITER),
        document_merge(READER, THIRD),
        document_count(READER, MANY),
        document_get(READER, KEY.into()),
        document_put(READER, KEY.into(), 0),
        document_merge(WRITER, READER),
        document_get(WRITER, KEY.into()),
    ]
}

/// R18: the merge of two `Automerge` is commutative, associative and idempotent.
pub fn document_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(32), &DOCUMENT, changes(REPLICAS))
}

/// R18: `Automerge` replicas that have observed each other's writes have the same values.
pub fn documents_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(32), &DOCUMENT, |count| changes(0..count))
}

/// R17: documents created by `default` keep the same one of two concurrent writes.
pub fn default_documents_agree(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The wall clock may advance between the two writes, and so avoid the tie in a single run.
    const RUNS: usize = 16;

    let documents_share_an_id = vec![
        document_default(WRITER),
        document_default(READER),
        document_put(WRITER, "x".into(), 1),
        document_put(READER, "x".into(), 2),
        document_copy(WRITER, OLD),
        document_merge(WRITER, READER),
        document_merge(READER, OLD),
        get_x(WRITER),
        get_x(READER),
    ];
    let scripts = observed_changes().prop_map(create_by_default);
    let predicate = illustrated(DOCUMENT, follows_one_order);

    let verdict = property.every(vec![documents_share_an_id; RUNS], &predicate);
    verdict.and_then(|| property.cases(24).forall(scripts, &predicate))
}

/// Returns `script`, preceded by the steps that create its replicas through `Default`.
fn create_by_default(script: Vec<Step>) -> Vec<Step> {
    REPLICAS.map(document_default).chain(script).collect()
}
