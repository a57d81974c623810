//! Checks of the log in stable storage, through the course's methods and openraft's traits.

use ex13_protocol::{Op, Response, Script, Step, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_op, binary_value, ending_with, joint, query_after_each, set_op};
use crate::judge::model::keeps_entries;
use crate::judge::{LARGE_TERM, MANY, QUICK_CASES};

/// A distance between two indices that does not fit in 32 bits.
const HUGE_GAP: u64 = 1 << 32;

/// Returns four entries, one of each kind.
pub fn each_kind() -> Vec<Op> {
    vec![
        Op::Voters(vec![0, 3, u64::MAX]),
        Op::Blank,
        Op::Set("É a".into(), binary_value(1)),
        Op::Delete("a".into()),
    ]
}

/// Generates an append or a deletion through the course's methods.
fn course_write() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (1..5_u64, vec(any_op(), 0..5)).prop_map(|(term, ops)| append_to_log(term, ops)),
        1 => (0..4_u8).prop_map(delete_conflict_logs),
    ]
}

/// Generates a query through the course's methods, with any kind of bounds.
fn course_read() -> impl Strategy<Value = Step> {
    prop_oneof![
        Just(get_log_state()),
        (0..12_u64).prop_map(entries_after),
        (0..12_u64).prop_map(entries_through),
        (0..12_u64, 0..16_u64).prop_map(|(from, to)| try_get_log_entries(from, to)),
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

/// Compares the submission with the reference on sequences of `step`, and then on `fixed_script`.
fn compare_with_reference(
    property: &mut PropertyRunner<Script>,
    step: impl Strategy<Value = Step>,
    fixed_script: Vec<Step>,
) -> Verdict {
    property
        .cases(QUICK_CASES)
        .forall(vec(step, 1..16), matches_reference)
        .and_then(|| property.every(shrink::by_steps([fixed_script]), matches_reference))
}

/// R4: the clone of an `Entry` has the same log ID and payload.
pub fn entry_clone_keeps_its_id_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = each_kind().into_iter().map(|op| vec![clone_entry(3, 7, op)]);
    property.every(scripts, matches_reference)
}

/// R4: the course's methods return the entries that were appended and not deleted.
pub fn storage_methods_return_the_appended_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![course_write(), course_read()];
    let extreme_bound_or_term_overflows = vec![
        append_to_log(LARGE_TERM, each_kind()),
        entries_through(u64::MAX),
        entries_after(1),
        entries_through(2),
        delete_conflict_logs(4),
        get_log_state(),
        append_to_log(LARGE_TERM + 1, vec![set_op("a", 1)]),
        get_log_state(),
        entries_through(u64::MAX),
    ];
    let long_batch_is_cut = [
        append_to_log(1, vec![Op::Blank; MANY]),
        get_log_state(),
        entries_after(0),
        delete_conflict_logs(u8::MAX),
        get_log_state(),
    ];

    compare_with_reference(property, step, extreme_bound_or_term_overflows)
        .and_then(|| property.every(shrink::never([long_batch_is_cut]), matches_reference))
}

/// R4: openraft's traits return the entries that were appended and not truncated.
pub fn openraft_traits_return_the_appended_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![openraft_write(), openraft_read()];
    let index_zero_or_joint_config_is_lost = vec![
        start_at_zero(),
        append(1, 1, vec![joint(&[1, 2], &[2, 3], &[4])]),
        ends(),
        append(LARGE_TERM, u64::MAX, each_kind()),
        read_with_reader(0),
        truncate(1),
        ends(),
        truncate(4),
        ends(),
        append(2, 2, each_kind()),
        read(0, 9),
    ];
    compare_with_reference(property, step, index_zero_or_joint_config_is_lost)
}

/// R4: the course's methods and the library's traits are two views of one log.
pub fn storage_methods_and_openraft_traits_share_one_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![course_write(), openraft_write(), course_read(), openraft_read()];
    let learner_is_listed_as_a_voter = vec![
        start_at_zero(),
        append(1, 3, vec![joint(&[1, 2], &[1, 2], &[4])]),
        get_log_state(),
        append_to_log(LARGE_TERM, each_kind()),
        entries_through(9),
        read_with_reader(0),
        delete_conflict_logs(5),
        ends(),
    ];
    compare_with_reference(property, step, learner_is_listed_as_a_voter)
}

/// R4: `purge` removes entries up to the given ID, which stays known as `last_purged_log_id`.
pub fn purge_records_the_last_purged_log_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => openraft_write(), 3 => any_purge(), 2 => openraft_read(), 1 => course_read()];

    let mut changes = vec![start_at_zero()];
    changes.extend(empty_the_log_in_every_way(&append(1, 1, each_kind())));
    changes.push(delete_conflict_logs(3));
    let empty_log_loses_its_offset = query_after_each(&changes, &[ends(), get_log_state(), read_with_reader(0)]);

    compare_with_reference(property, step, empty_log_loses_its_offset)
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
        purge_beyond(HUGE_GAP),
        append_four.clone(),
        purge(1),
    ]
}

/// R4: openraft reads back every entry that was appended and neither truncated nor purged, and
/// finds where the log begins and ends.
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
        append(1, 1, vec![Op::Blank; BURST.into()]),
        ends(),
        read(1, BURST.into()),
        truncate(u8::MAX),
        purge(u8::MAX),
        read_with_reader(first_after_purge),
    ];
    verdict.and_then(|| property.burst(&long_range_is_cut, keeps_entries))
}

/// Helper: reads the log between appends, truncations and purges.
fn check_log_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [ends(), read_with_reader(0)];

    let step = prop_oneof![6 => openraft_write(), 2 => course_write(), 3 => any_purge(), 6 => openraft_read()];
    let history = ending_with(vec(step, 1..20), queries.to_vec());
    let generated = (any::<bool>(), history).prop_map(|(starts_at_zero, mut script)| {
        if starts_at_zero {
            script.insert(0, start_at_zero());
        }
        script
    });

    let joint_config = joint(&[1, 2], &[2, 3], &[4]);
    let mut changes = vec![start_at_zero(), append(1, 1, vec![joint_config]), truncate(1)];
    changes.extend(empty_the_log_in_every_way(&append(LARGE_TERM, u64::MAX, each_kind())));
    changes.push(delete_conflict_logs(2));
    let extreme_id_is_lost = query_after_each(&changes, &queries);

    property
        .cases(2 * QUICK_CASES)
        .forall(generated, keeps_entries)
        .and_then(|| property.every(shrink::by_steps([extreme_id_is_lost]), keeps_entries))
}
