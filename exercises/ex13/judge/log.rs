//! The log and the vote in stable storage.

use std::collections::BTreeMap;

use ex13_protocol::{Op, Response, RpcOutcome, Script, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::invariants::keeps_entries;
use crate::judge::{MANY, binary_value, script, set_op};

const CASES: u32 = 48;

fn values() -> impl Strategy<Value = Vec<Op>> {
    vec(super::state_machine::any_op(), 0..5)
}

/// Returns one entry of each kind.
fn each_kind() -> Vec<Op> {
    vec![
        Op::Voters(vec![0, 3, u64::MAX]),
        Op::Blank,
        Op::Set("É a".into(), binary_value(1)),
        Op::Delete("a".into()),
    ]
}

/// A term that does not fit in 32 bits or in an `f64`.
const LARGE: u64 = (1 << 53) + 1;

/// Generates appends and deletions through the course's methods.
fn course_writes() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (1..5_u64, values()).prop_map(|(term, values)| append_to_log(term, values)),
        1 => (0..4_u8).prop_map(delete_conflict_logs),
    ]
}

fn course_reads() -> impl Strategy<Value = Step> {
    prop_oneof![
            1 => Just(get_log_state()),
    1 => (0..12_u64).prop_map(entries_after),
    1 => (0..12_u64).prop_map(entries_through),
            1 => (0..12_u64, 0..16_u64).prop_map(|(from, to)| try_get_log_entries(from, to)),
        ]
}

fn library_writes() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (1..5_u64, 0..3_u64, values()).prop_map(|(term, node, ops)| append(term, node, ops)),
        1 => (0..4_u8).prop_map(truncate),
    ]
}

fn library_reads() -> impl Strategy<Value = Step> {
    prop_oneof![
        1 => Just(ends()),
        1 => (0..12_u64, 0..16_u64).prop_map(|(from, to)| read(from, to)),
        1 => (0..12_u64).prop_map(read_with_reader),
    ]
}

/// R4: the clone of an `Entry` has the same log ID and payload.
pub fn entry_clone_keeps_its_id_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = each_kind().into_iter().map(|op| vec![clone_entry(3, 7, op)]);
    property.every(scripts, matches_reference)
}

/// R4: the course's methods return the entries that were appended and not deleted.
pub fn storage_methods_return_the_appended_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => course_writes(), 1 => course_reads()];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 16, vec![]), matches_reference)
        .and_then(|| {
            let all = || entries_through(u64::MAX);
            let script = vec![
                append_to_log(LARGE, each_kind()),
                all(),
                entries_after(1),
                entries_through(2),
                delete_conflict_logs(4),
                get_log_state(),
                append_to_log(LARGE + 1, vec![set_op("a", 1)]),
                get_log_state(),
                all(),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
        .and_then(|| {
            let script = [
                append_to_log(1, vec![Op::Blank; MANY]),
                get_log_state(),
                entries_after(0),
                delete_conflict_logs(u8::MAX),
                get_log_state(),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R4: openraft's traits return the entries that were appended and not truncated.
pub fn openraft_traits_return_the_appended_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => library_writes(), 1 => library_reads()];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 16, vec![]), matches_reference)
        .and_then(|| {
            let joint = Op::Joint(vec![1, 2], vec![2, 3], vec![4]);
            let script = vec![
                start_at_zero(),
                append(1, 1, vec![joint]),
                ends(),
                append(LARGE, u64::MAX, each_kind()),
                read_with_reader(0),
                truncate(1),
                ends(),
                truncate(4),
                ends(),
                append(2, 2, each_kind()),
                read(0, 9),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R4: the course's methods and the library's traits are two views of one log.
pub fn storage_methods_and_openraft_traits_share_one_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => course_writes(), 1 => library_writes(), 1 => course_reads(), 1 => library_reads()];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 16, vec![]), matches_reference)
        .and_then(|| {
            // A learner is not a voter in the course's view.
            let learner = Op::Joint(vec![1, 2], vec![1, 2], vec![4]);
            let script = vec![
                start_at_zero(),
                append(1, 3, vec![learner]),
                get_log_state(),
                append_to_log(LARGE, each_kind()),
                entries_through(9),
                read_with_reader(0),
                delete_conflict_logs(5),
                ends(),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R4: `purge` removes entries up to the given ID, which stays known as `last_purged_log_id`.
pub fn purge_records_the_last_purged_log_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
            2 => library_writes(),
            2 => (0..6_u8).prop_map(purge),
    1 => (1..4_u64).prop_map(purge_beyond),
            2 => library_reads(),
            1 => course_reads(),
        ];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 16, vec![]), matches_reference)
        .and_then(|| {
            let more = || append(1, 1, each_kind());
            let changes = [
                start_at_zero(),
                more(),
                purge(1),
                purge(3),
                more(),
                truncate(4),
                more(),
                purge_beyond(1 << 32),
                more(),
                purge(1),
                delete_conflict_logs(3),
            ];
            let script = changes
                .into_iter()
                .flat_map(|step| [step, ends(), get_log_state(), read_with_reader(0)]);
            property.every(shrink::by_steps([script.collect()]), matches_reference)
        })
}

/// R5: the vote that was saved last is read back whole.
pub fn read_vote_returns_the_last_saved_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (0..9_u64, 0..4_u64, any::<bool>()).prop_map(|(term, node, committed)| save_vote(term, node, committed)),
        1 => Just(read_vote()),
    ];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 8, vec![]), matches_reference)
        .and_then(|| {
            let changes = [
                save_vote(1, 1, false),
                save_vote(1, 2, false),
                save_vote(1, 2, true),
                append(1, 2, each_kind()),
                truncate(4),
                purge_beyond(3),
                save_vote(LARGE, u64::MAX, false),
            ];
            property.every(
                shrink::by_steps([changes.into_iter().flat_map(|step| [step, read_vote()]).collect()]),
                matches_reference,
            )
        })
}

/// R4: openraft reads back every entry that was appended and neither truncated nor purged, and
/// finds where the log begins and ends.
pub fn log_keeps_its_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic on a range that lies outside the log loses no entry.
    let two_entries = || append(1, 1, vec![Op::Blank; 2]);
    let reads_outside = [
        vec![read(1, 1)],
        vec![two_entries(), read(1, 9)],
        vec![two_entries(), read_with_reader(9)],
        vec![two_entries(), read_with_reader(0)],
        vec![two_entries(), purge(1), read(1, 2)],
    ];
    let verdict = property.tolerating_panics(&reads_outside, check_log_changes);

    let reads_inside = [two_entries(), read(1, 2)];
    let progress = Progress::new(
        &reads_inside,
        "no entry is read back",
        |seen| matches!(seen, Response::read(entries) if !entries.is_empty()),
    );
    property.require_progress(verdict, progress).and_then(|| {
        let (last, removed) = (u64::from(BURST), u64::from(u8::MAX));
        let script = [
            append(1, 1, vec![Op::Blank; BURST.into()]),
            ends(),
            read(1, last),
            truncate(u8::MAX),
            purge(u8::MAX),
            read_with_reader(removed + 1),
        ];
        property.burst(&script, keeps_entries)
    })
}

/// Helper: reads the log between appends, truncations and purges.
fn check_log_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        6 => library_writes(),
        2 => course_writes(),
        2 => (0..6_u8).prop_map(purge),
        1 => (1..4_u64).prop_map(purge_beyond),
        6 => library_reads(),
    ];
    let scripts = (
        any::<bool>(),
        script(vec![], steps, 20, vec![ends(), read_with_reader(0)]),
    );
    let scripts =
        scripts.prop_map(|(from_zero, steps)| from_zero.then(start_at_zero).into_iter().chain(steps).collect());
    property.cases(2 * CASES).forall(scripts, keeps_entries).and_then(|| {
        let more = || append(LARGE, u64::MAX, each_kind());
        let changes = [
            start_at_zero(),
            append(1, 1, vec![Op::Joint(vec![1, 2], vec![2, 3], vec![4])]),
            truncate(1),
            more(),
            purge(1),
            purge(3),
            more(),
            truncate(4),
            more(),
            purge_beyond(1 << 32),
            more(),
            purge(1),
            delete_conflict_logs(2),
        ];
        let script = changes.into_iter().flat_map(|step| [step, ends(), read_with_reader(0)]);
        property.every(shrink::by_steps([script.collect()]), keeps_entries)
    })
}

/// Requires that the last saved vote is read back. It may lose its `committed` flag, but not gain
/// it.
fn keeps_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut saved = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            // openraft never saves a lower vote.
            (Step::save_vote { term, node, committed }, _) if Some((*term, *node, *committed)) < saved => break,
            (Step::save_vote { term, node, committed }, _) => saved = Some((*term, *node, *committed)),
            (_, Response::read_vote(found)) => {
                if let Some((term, node, committed)) = saved
                    && ![Some((term, node, committed)), Some((term, node, false))].contains(found)
                {
                    return Err(Violation::new(
                        at,
                        format!("the last vote, {saved:?}"),
                        format!("{found:?}"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires that no node grants a vote below one that it has granted. openraft orders votes by
/// term, then by candidate.
fn grants_no_lower_vote(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut granted = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        if let (Step::call { from, to, term }, Response::call(RpcOutcome::Granted)) = (step, seen)
            && let Some(before) = granted.insert(to, (term, from))
            && before > (term, from)
        {
            let expected = format!(
                "Refused, because node {to} has voted for node {} in term {}",
                before.1, before.0
            );
            let violation = Violation::new(at, expected, "Granted");
            return Err(violation.rule("R5: the storage keeps the last vote, also after a restart."));
        }
    }
    Ok(())
}

/// R5: the term and the candidate of the last saved vote survive changes of the log.
pub fn saved_vote_survives_log_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![3 => library_writes(), 1 => (1..4_u64).prop_map(purge_beyond)];
    let vote = (prop_oneof![5 => 1..4_u64, 1 => Just(LARGE)], 0..4_u64, any::<bool>());
    let saves = (vec(vote, 1..6), vec(change, 6)).prop_map(|(mut votes, changes)| {
        votes.sort_unstable();
        let round = |((term, node, committed), change)| [save_vote(term, node, committed), change, read_vote()];
        votes.into_iter().zip(changes).flat_map(round).collect()
    });
    property.cases(CASES).forall(saves, keeps_vote)
}

/// R5, R8: a node never grants a vote below one that it has granted, even after a restart.
pub fn restarted_node_grants_no_lower_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = prop_oneof![3 => super::network::vote_request(), 1 => (1..4_u8).prop_map(restart_node)];
    let restart = vec![call(3, 2, 5), restart_node(2), call(1, 2, 5), call(3, 2, 4)];
    property
        .every(shrink::by_steps([restart]), grants_no_lower_vote)
        .and_then(|| {
            property
                .cases(8)
                .forall(script(vec![], calls, 16, vec![]), grants_no_lower_vote)
        })
}
