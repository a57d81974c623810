//! Checks of the log in stable storage, through openraft's traits.

use ex13_protocol::{Op, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_op, binary_value, ending_with, joint, query_after_each};
use crate::judge::model::keeps_entries;
use crate::judge::{MANY, QUICK_CASES};

/// Returns four entries, one of each kind.
fn each_kind() -> Vec<Op> {
    vec![
        Op::Voters(vec![0, 3, 42]),
        Op::Blank,
        Op::Set("É a".into(), binary_value(1)),
        Op::Delete("a".into()),
    ]
}

/// Generates an append or a truncation through openraft's traits.
pub fn openraft_write() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (1..5_u64, 0..3_u64, vec(any_op(), 0..5)).prop_map(|(term, node, ops)| append(term, node, ops)),
        1 => (0..4_u8).prop_map(truncate),
    ]
}

/// Generates a query through openraft's traits.
fn openraft_read() -> impl Strategy<Value = Step> {
    prop_oneof![
        Just(ends()),
        (0..12_u64, 0..16_u64).prop_map(|(from, to)| read(from, to)),
        (0..12_u64).prop_map(read_with_reader),
    ]
}

/// Generates a purge of the first few entries, or a purge beyond the last entry.
fn any_purge() -> impl Strategy<Value = Step> {
    prop_oneof![2 => (0..6_u8).prop_map(purge), 1 => (1..4_u64).prop_map(purge_beyond)]
}

/// R4: the log returns exactly the entries and ends that `append`, `truncate` and `purge` have
/// left.
pub fn openraft_traits_return_the_appended_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => openraft_write(), 2 => any_purge(), 3 => openraft_read()];
    let changes = empty_the_log_in_every_way(&append(1, 1, each_kind()));
    let range_is_not_clamped = query_after_each(&changes, &[read_with_reader(0), read(20, 30)]);

    property
        .cases(2 * QUICK_CASES)
        .forall(vec(step, 1..16), matches_reference)
        .and_then(|| property.every([range_is_not_clamped], matches_reference))
}

/// Returns changes that empty the log by purges, by a truncation and by a purge beyond the end.
/// `append_four` fills the log before each of these. Three entries are left at the end.
fn empty_the_log_in_every_way(append_four: &Step) -> Vec<Step> {
    vec![
        append_four.clone(),
        purge(1),
        purge(3),
        append_four.clone(),
        truncate(4),
        append_four.clone(),
        purge_beyond(1000),
        append_four.clone(),
        purge(1),
    ]
}

/// R4: `try_get_log_entries` returns the entries of its range that were appended and not removed.
pub fn log_keeps_its_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let append_two = || append(1, 1, vec![Op::Blank; 2]);

    // A panic on a range that lies outside the log loses no entry.
    let reads_outside = [
        vec![read(1, 1)],
        vec![append_two(), read(1, 9)],
        vec![append_two(), read_with_reader(9)],
        vec![append_two(), read_with_reader(0)],
        vec![append_two(), purge(1), read(1, 2)],
    ];
    let verdict = property.tolerating_panics(&reads_outside, check_log_changes);

    let read_inside = [append_two(), read(1, 2)];
    let has_entries = |response: &Response| matches!(response, Response::read(entries) if !entries.is_empty());
    let progress = Progress::new(&read_inside, "no entry is read back", has_entries);
    let verdict = property.require_progress(verdict, progress);

    let first_after_purge = u64::from(u8::MAX) + 1;
    let long_range_is_cut = [
        append(1, 1, vec![Op::Blank; MANY]),
        ends(),
        read(1, MANY as u64),
        truncate(u8::MAX),
        purge(u8::MAX),
        read_with_reader(first_after_purge),
    ];
    verdict.and_then(|| property.burst(&long_range_is_cut, keeps_entries))
}

/// Helper: reads the log between appends, truncations and purges.
fn check_log_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [ends(), read_with_reader(0)];

    let step = prop_oneof![8 => openraft_write(), 3 => any_purge(), 6 => openraft_read()];
    let history = ending_with(vec(step, 1..20), queries.to_vec());
    let generated = (any::<bool>(), history).prop_map(|(starts_at_zero, mut script)| {
        if starts_at_zero {
            script.insert(0, start_at_zero());
        }
        script
    });

    let joint_config = joint(&[1, 2], &[2, 3], &[4]);
    let mut changes = vec![start_at_zero(), append(1, 1, vec![joint_config]), truncate(1)];
    changes.extend(empty_the_log_in_every_way(&append(2, 2, each_kind())));
    changes.push(truncate(2));
    let empty_log_loses_its_offset = query_after_each(&changes, &queries);

    property
        .cases(2 * QUICK_CASES)
        .forall(generated, keeps_entries)
        .and_then(|| property.every([empty_log_loses_its_offset], keeps_entries))
}
