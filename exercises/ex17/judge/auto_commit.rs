//! Checks of `AutoCommit`, a document that does not merge.

use std::ops::Range;

use ex17_protocol::{Datum, Response, Script, Slot, Step, steps::*};
use judge::replicas::traffic::{REPLICAS, some};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::MANY;
use crate::judge::bursts::check_commit_keys;
use crate::judge::document_cases::{any_value, confuses_similar_keys, key, successive_values};
use crate::judge::document_values::prints_the_same;

/// A document that `new` creates.
const UNNAMED: Slot = 0;
/// A document that `with_actor` creates.
const NAMED: Slot = 1;
/// The only document of critical checks, because `with_actor` is not a core operation.
const ONLY_UNNAMED: Range<Slot> = UNNAMED..NAMED;

/// Generates a write of a small integer to one of the documents in `slots`.
fn put(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key(), -9..10_i64).prop_map(|(slot, key, number)| commit_put(slot, key, number))
}

/// Generates a read of one of the documents in `slots`.
fn get(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key()).prop_map(|(slot, key)| commit_get(slot, key))
}

fn put_into_named(key: String, number: u32) -> Step {
    commit_put(NAMED, key, number.into())
}

/// Returns a script that writes the key `x` twice, makes many writes of other keys, and ends with
/// `read`.
fn long_log_drops_writes(read: Step) -> Vec<Step> {
    /// More keys than a `u8` counts.
    const OTHER_KEYS: u32 = 260;

    vec![
        commit_put(UNNAMED, "x".into(), 1),
        commit_put(UNNAMED, "x".into(), 2),
        commit_put_many(UNNAMED, MANY, OTHER_KEYS),
        read,
    ]
}

/// R16: `put` succeeds, and `get` returns the last value written under the key.
pub fn auto_commit_get_returns_the_last_put(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![put(REPLICAS), get(REPLICAS)]);
    let fixed = [
        confuses_similar_keys(put_into_named, |key| commit_get(NAMED, key), &[]),
        long_log_drops_writes(commit_get(UNNAMED, "x".into())),
        long_log_drops_writes(commit_get(UNNAMED, "1".into())),
    ];

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R16: `keys` gives the keys that were put, each once.
pub fn an_auto_commit_lists_its_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![put(REPLICAS), REPLICAS.prop_map(commit_keys)]);
    let fixed = [
        confuses_similar_keys(put_into_named, |_key| commit_keys(NAMED), &[]),
        long_log_drops_writes(commit_keys(UNNAMED)),
    ];

    let verdict = property.cases(64).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// R16: once `put` has succeeded, `get` returns that value until the key is written again.
pub fn accepted_puts_are_read_back(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![put(ONLY_UNNAMED), get(ONLY_UNNAMED)]);
    let put_number = |key, number: u32| commit_put(UNNAMED, key, number.into());
    let fixed = [
        confuses_similar_keys(put_number, |key| commit_get(UNNAMED, key), &[]),
        long_log_drops_writes(commit_get(UNNAMED, "x".into())),
    ];

    let verdict = property.cases(32).forall(scripts, matches_reference_unless_refused);
    let verdict = verdict
        .and_then(|| property.every(fixed, matches_reference_unless_refused))
        .and_then(|| check_overwrites(property))
        .and_then(|| check_commit_keys(property, matches_reference_unless_refused));

    let one_write = [commit_put(UNNAMED, "x".into(), 1)];
    let accepts_a_write = Progress::new(&one_write, "`put` fails", |response| {
        *response == Response::commit_put(true)
    });
    property.require_progress(verdict, accepts_a_write)
}

/// Compares the responses with the reference, unless the document has refused a write.
fn matches_reference_unless_refused(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (_, _, response) in case.steps() {
        if let Response::commit_put(false) | Response::commit_put_many(false) = response {
            return Ok(());
        }
    }
    matches_reference(case)
}

/// Helper: checks that a write replaces the old value whole, whatever the kinds of both values.
fn check_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_value(), 2..6).prop_map(|values| write_in_turn(&values));
    let values = successive_values();
    let put_combines_or_skips_values = values.windows(2).map(write_in_turn);

    let verdict = property.cases(24).forall(scripts, shows_no_replaced_value);
    verdict.and_then(|| property.every(shrink::never(put_combines_or_skips_values), shows_no_replaced_value))
}

/// Returns a script that writes each of the `values` under the same key, and reads after each
/// write.
fn write_in_turn(values: &[Datum]) -> Vec<Step> {
    let write_and_read = |value: &Datum| commit_hold(UNNAMED, "x".into(), value.clone());
    values.iter().map(write_and_read).collect()
}

/// Checks that each write is read back as in the reference, unless the write was refused or reads
/// as absent.
fn shows_no_replaced_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let shows_nothing = *response == Response::commit_hold(None);
        let is_right = prints_the_same(response, &case.expected()[at]);
        ensure!(shows_nothing || is_right, case.wrong_response(at));
    }
    Ok(())
}
