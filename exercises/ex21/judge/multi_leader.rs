//! Multi-leader writes and replication.

use ex21_protocol::{Resolver, Response, Script, Step, WriteResult};
use judge::{BURST, Progress, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::scripts::*;
use crate::judge::{Case, WRAPS_U8, after};

const REPLICATED: &str =
    "R11: after `replicate`, each leader has the last write of a key, or what the resolver makes of a conflict.";

fn writing(leaders: u16) -> impl Strategy<Value = Step> {
    (0..leaders, 0..2_u16).prop_map(|(l, key)| put_at(l, key))
}

/// Returns steps that replicate and read every leader.
fn replicate_and_read() -> [Step; 3] {
    [replicate(), views(KEY), views(OTHER_KEY)]
}

/// Checks the leaders' data right after each `replicate`, which the accepted writes determine.
fn replicates_like_reference(case: &Case<'_>) -> Result<(), Violation> {
    let is_accepted = |answer: &Option<WriteResult>| *answer == Some(WriteResult::Accepted);
    let mut is_replicated = false;
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        match (actual, expected) {
            (Response::put_at(actual), Response::put_at(expected)) if is_accepted(actual) != is_accepted(expected) => {
                if is_accepted(expected) {
                    // The reference's data says nothing about a history without this write.
                    return Ok(());
                }
                return Err(
                    Violation::new(at, "an error, because there is no such leader", "Ok(())")
                        .rule("R10: a write is accepted only if a leader stores it."),
                );
            }
            (Response::views(actual), Response::views(expected)) if is_replicated && actual != expected => {
                return Err(Violation::wrong_value(at, expected, actual).rule(REPLICATED));
            }
            (Response::leader_sizes(actual), Response::leader_sizes(expected))
                if is_replicated && actual != expected =>
            {
                return Err(Violation::wrong_value(at, expected, actual).rule(REPLICATED));
            }
            (Response::views(_) | Response::leader_sizes(_), _) => {}
            _ => is_replicated = matches!(step, Step::replicate {}),
        }
    }
    Ok(())
}

/// Helper: checks that a write to one leader reaches another.
fn require_replication(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        regions(Resolver::LastWrite, 2),
        with(put_at(0, KEY), "v1"),
        replicate(),
        views(KEY),
    ];
    let progress = Progress::new(
        &script,
        "the write is not on both leaders",
        |response| matches!(response, Response::views(views) if views.len() == 2),
    );
    property.require_progress(Verdict::Passed, progress)
}

/// Returns a write that must be refused, because its leader does not exist.
fn unknown_leader() -> [Step; 2] {
    [regions(Resolver::LastWrite, 1), with(put_at(1, KEY), "v1")]
}

/// R10: the leaders are those that were added, each in its region.
pub fn leaders_are_listed_with_their_regions(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![(0..5_u16).prop_map(join_region), Just(map())];
    let beginning = vec![regions(Resolver::LastWrite, 1)];
    property
        .cases(16)
        .forall(numbered(after(beginning, steps, 6)), matches_reference)
}

/// R10: until `replicate`, only the named leader has a write, and an unknown leader gives
/// `NoLeader`.
pub fn write_stays_on_its_leader_until_replicate(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed: Vec<_> = related_pairs()
        .map(|(one, other)| {
            vec![
                regions(Resolver::LastWrite, 0),
                join_region(one),
                put_at(other, KEY),
                join_region(other),
                views(KEY),
                put_at(other, KEY),
                join_region(2),
                views(KEY),
            ]
        })
        .collect();
    fixed.push(vec![
        regions(Resolver::Union, 5),
        put_at(0, KEY),
        put_at(0, KEY),
        put_at(4, KEY),
        views(KEY),
        put_keys_at(WRAPS_U8),
        leader_sizes(),
    ]);
    let steps = prop_oneof![1 => writing(4), 1 => (0..2_u16).prop_map(views)];
    let beginning = vec![regions(Resolver::LastWrite, 3)];
    property
        .cases(64)
        .forall(numbered(after(beginning, steps, 12)), matches_reference)
        .and_then(|| property.every(numbered_list(fixed), matches_reference))
}

/// R11, R12: after `replicate`, all leaders, including new ones, hold the last write of every key.
pub fn leaders_agree_on_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = || regions(Resolver::LastWrite, 2);
    let mut fixed = unusual_writes(&[start()], |key| put_at(1, key), &[replicate()], views);
    for (one, other) in [(0, 1), (1, 0)] {
        for step in [replicate(), views(KEY)] {
            fixed.push(vec![
                start(),
                with(put_at(one, KEY), "a"),
                step,
                put_at(other, KEY),
                put_at(other, KEY),
                with(put_at(one, KEY), "a"),
                views(KEY),
                replicate(),
                views(KEY),
            ]);
        }
    }
    fixed.push(vec![
        regions(Resolver::LastWrite, 1),
        put_keys_at(MANY_KEYS),
        replicate(),
        join_region(1),
        replicate(),
        leader_sizes(),
    ]);
    let steps = prop_oneof![
        4 => writing(3), 2 => writing(5), 4 => repeating(),
        2 => Just(replicate()),
        1 => (3..5_u16).prop_map(join_region),
    ];
    let beginning = vec![regions(Resolver::LastWrite, 3)];
    let verdict = property.tolerating_panics(&[unknown_leader()], |property| {
        property
            .cases(64)
            .forall(
                with_suffix(numbered(after(beginning, steps, 12)), &replicate_and_read()),
                replicates_like_reference,
            )
            .and_then(|| property.every(numbered_list(fixed), replicates_like_reference))
    });
    let burst = [start(), put_keys_at(BURST), join_region(2), replicate(), leader_sizes()];
    verdict
        .and_then(|| require_replication(property))
        .and_then(|| property.burst(&burst, replicates_like_reference))
}

/// R11, R13: after `replicate`, all leaders hold the merge of each leader's last write of a key.
pub fn conflicting_writes_are_merged(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![
        [regions(Resolver::Union, MANY_NODES)]
            .into_iter()
            .chain((0..MANY_NODES).map(|leader| put_at(leader, KEY)))
            .chain(replicate_and_read())
            .collect(),
    ];
    let beginning = vec![regions(Resolver::Union, 3)];
    property
        .cases(64)
        .forall(
            with_suffix(numbered(after(beginning, writing(3), 8)), &replicate_and_read()),
            replicates_like_reference,
        )
        .and_then(|| property.every(numbered_list(fixed), replicates_like_reference))
        .and_then(|| require_replication(property))
}

/// R11: `replicate` merges only the writes made since the previous replication, one per leader.
pub fn replicate_merges_only_concurrent_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![vec![
        regions(Resolver::Sum, 1),
        put_at(0, KEY),
        replicate(),
        join_region(1),
        put_at(1, KEY),
        replicate(),
        views(KEY),
    ]];
    let operations = prop_oneof![3 => writing(4), 3 => repeating(), 2 => Just(replicate()), 1 => Just(join_region(3))];
    let rounds = after(vec![regions(Resolver::Sum, 3)], operations, 20);
    let script = vec(writing(3), 2..6).prop_map(|writes| {
        let rounds = writes.into_iter().flat_map(|write| [write, replicate()]);
        [vec![regions(Resolver::Union, 3)], rounds.collect()].concat()
    });
    let verdict = property.tolerating_panics(&[unknown_leader()], |property| {
        property
            .cases(48)
            .forall(
                with_suffix(numbered(script), &replicate_and_read()),
                replicates_like_reference,
            )
            .and_then(|| {
                property.forall(
                    with_suffix(numbered(rounds), &replicate_and_read()),
                    replicates_like_reference,
                )
            })
            .and_then(|| property.every(numbered_list(fixed), replicates_like_reference))
    });
    verdict.and_then(|| require_replication(property))
}

/// Generates writes that often repeat a value.
fn repeating() -> impl Strategy<Value = Step> {
    (0..3_u16, prop::sample::select(vec!["a", "b"])).prop_map(|(leader, value)| with(put_at(leader, KEY), value))
}
