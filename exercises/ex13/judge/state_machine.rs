//! The state machine and its snapshots, as the library uses them.

use ex13_protocol::{Contents, Op, Reply, Response, Script, Slot, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;
use std::collections::BTreeMap;

use crate::judge::invariants::keeps_state;
use crate::judge::{
    LONG_VALUE, MANY, binary_value, each_response, key, matches_where, related_keys, script, set_op, value, with_rule,
};

const CASES: u32 = 48;
/// The distance between the keys that are read back after a burst.
const SAMPLING_INTERVAL: usize = 47;

fn machine() -> impl Strategy<Value = Slot> {
    0..2_u8
}

fn op() -> impl Strategy<Value = Op> {
    prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| Op::Set(key, value)),
        2 => key().prop_map(Op::Delete),
    ]
}

pub(super) fn any_op() -> impl Strategy<Value = Op> {
    let voters = vec(1..6_u64, 1..4).prop_map(|mut voters| {
        voters.sort_unstable();
        voters.dedup();
        Op::Voters(voters)
    });
    prop_oneof![3 => op(), 1 => Just(Op::Blank), 1 => voters]
}

fn apply_requests(machine: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (machine, vec(op(), 0..5)).prop_map(|(m, ops)| apply(m, ops))
}

fn apply_any() -> impl Strategy<Value = Step> {
    (machine(), vec(any_op(), 0..5)).prop_map(|(m, ops)| apply(m, ops))
}

fn read_value() -> impl Strategy<Value = Step> {
    (machine(), key()).prop_map(|(m, key)| value_of(m, key))
}

fn value_of(m: Slot, key: String) -> Step {
    ex13_protocol::steps::value(m, key)
}

/// Reads every key on both machines.
fn read_both_machines() -> Vec<Step> {
    let keys = ["a", "b", "c"];
    (0..2)
        .flat_map(|m| keys.map(|key| value_of(m, key.to_owned())))
        .collect()
}

/// Writes related keys on machine 0, runs `between`, and reads the keys on machine `m`.
fn with_related_keys(between: &[Step], m: Slot) -> Vec<Step> {
    let writes = related_keys()
        .into_iter()
        .zip(0..)
        .map(|(key, n)| Op::Set(key, binary_value(n)));
    let reads: Vec<_> = related_keys().into_iter().map(|key| value_of(m, key)).collect();
    [&[apply(0, writes.collect())], between, &reads].concat()
}

/// Returns successive memberships, some of which differ only in their learners or log ID.
fn memberships() -> [Op; 5] {
    [
        Op::Voters(vec![1, 2]),
        Op::Voters(vec![1, 2]),
        Op::Joint(vec![1, 2], vec![2, 3], vec![]),
        Op::Joint(vec![1, 2], vec![2, 3], vec![u64::MAX]),
        Op::Voters(vec![2, 3]),
    ]
}

/// Transfers a snapshot from machine 0 to machine 1.
fn transfer() -> [Step; 2] {
    [build_snapshot(0, 0), install_snapshot(1, 0)]
}

/// Transfers a snapshot after each of several changes, and runs `query` on both machines. The
/// changes keep the size of the map, change only the metadata, and empty the map.
fn repeated_transfers(query: fn(Slot) -> Step) -> Vec<Step> {
    let changes = [
        Op::Set("a".into(), binary_value(1)),
        set_op("a", 2),
        set_op("a", 3),
        Op::Blank,
        Op::Delete("a".into()),
    ];
    let round = |op| [&[apply(0, vec![op])][..], &transfer(), &[query(0), query(1)]].concat();
    changes.into_iter().chain(memberships()).flat_map(round).collect()
}

/// R6: `Set` and `Delete` take effect in the order of the log, on the machine that applies them.
pub fn apply_executes_entries_in_log_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => apply_requests(machine()), 2 => read_value()];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 16, vec![]), keeps_state)
        .and_then(|| {
            property.every(
                shrink::by_steps([with_related_keys(&[apply(0, vec![Op::Delete("a".into())])], 0)]),
                keeps_state,
            )
        })
}

/// Checks the responses to requests. Responses to other entries are unspecified.
fn responds_to_each_entry(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut states: BTreeMap<Slot, BTreeMap<String, Vec<u8>>> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        let (Step::apply { m, ops }, Response::apply(replies)) = (step, seen) else {
            continue;
        };
        if replies.len() != ops.len() {
            return Err(Violation::new(
                at,
                format!("{} responses", ops.len()),
                format!("{} responses", replies.len()),
            ));
        }
        let state = states.entry(*m).or_default();
        for (op, reply) in ops.iter().zip(replies) {
            let expected = match op {
                Op::Set(key, value) => {
                    state.insert(key.clone(), value.clone());
                    Reply::Ok
                }
                Op::Delete(key) => Reply::Value(state.remove(key)),
                _ => continue,
            };
            ensure!(
                *reply == expected,
                Violation::new(at, format!("{expected:?} for {op:?}"), format!("{reply:?}"))
            );
        }
    }
    Ok(())
}

/// R6: there is one response for each entry, in order: `Ok` for `Set`, and for `Delete` the value
/// that it removed.
pub fn apply_returns_one_response_per_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(script(vec![], apply_any(), 12, vec![]), responds_to_each_entry)
        .and_then(|| {
            property.every(
                shrink::never([[apply(0, vec![Op::Delete("a".into()); MANY])]]),
                responds_to_each_entry,
            )
        })
}

/// Compares the responses of all steps but `apply` with the reference's.
fn matches_except_apply(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_where(case, |seen| !matches!(seen, Response::apply(_)))
}

/// R6: `applied_state` returns the last applied entry of any kind and the latest membership.
pub fn applied_state_returns_last_entry_and_membership(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => apply_any(), 1 => machine().prop_map(applied_state)];
    property
        .cases(CASES)
        .forall(script(vec![], steps, 12, vec![]), matches_except_apply)
        .and_then(|| {
            let ops = memberships().into_iter().chain([Op::Blank, Op::Delete("a".into())]);
            property.every(
                shrink::by_steps([ops.flat_map(|op| [apply(0, vec![op]), applied_state(0)]).collect()]),
                matches_except_apply,
            )
        })
}

/// R7: a snapshot carries the whole map, the last entry and the voters to an empty machine.
pub fn snapshot_holds_data_last_entry_and_voters(property: &mut PropertyRunner<Script>) -> Verdict {
    let growth = vec(any_op(), 1..12);
    let scripts = growth.prop_map(|ops| {
        let transferred = [
            apply(0, ops),
            build_snapshot(0, 0),
            install_snapshot(1, 0),
            applied_state(1),
        ];
        [transferred.to_vec(), read_both_machines()].concat()
    });
    property
        .cases(CASES)
        .forall(scripts, keeps_state)
        .and_then(|| {
            // A stored snapshot can be sent on, twice, and does not follow later changes.
            let relay = |m| {
                let later = [
                    apply(m, vec![set_op("a", 9)]),
                    fetch_snapshot(m, 1),
                    fetch_snapshot(m, 1),
                    install_snapshot(2, 1),
                    applied_state(2),
                ];
                with_related_keys(&[&transfer()[..], &later].concat(), 2)
            };
            property.every(
                vec![
                    repeated_transfers(applied_state),
                    repeated_transfers(|m| fetch_snapshot(m, 1)),
                    relay(0),
                    relay(1),
                ],
                keeps_state,
            )
        })
        .and_then(|| {
            let keys = || (0..BURST).map(|n| format!("k{n}"));
            let mut script = vec![apply(0, keys().map(|key| set_op(&key, 1)).collect())];
            script.extend(transfer());
            script.extend(keys().step_by(SAMPLING_INTERVAL).map(|key| value_of(1, key)));
            property.burst(&script, keeps_state)
        })
        .and_then(|| {
            let write = apply(0, vec![Op::Set("a".into(), vec![7; LONG_VALUE])]);
            property.every(
                shrink::never([[&[write][..], &transfer(), &[value_of(1, "a".into())]].concat()]),
                keeps_state,
            )
        })
}

/// Generates scripts in which two machines apply entries and exchange snapshots, between queries.
fn snapshot_exchanges(query: impl Strategy<Value = Step>, ending: Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let transferred = (machine(), vec(any_op(), 1..6), any::<bool>()).prop_map(|(m, ops, is_building)| {
        let install = if is_building {
            install_during_build
        } else {
            install_snapshot
        };
        // A snapshot is sent only to a machine that is behind, so `m` applies more entries first.
        vec![
            apply(m, ops.clone()),
            apply(m, ops),
            build_snapshot(m, m),
            install(1 - m, m),
        ]
    });
    let round = prop_oneof![
        2 => apply_any().prop_map(|step| vec![step]),
        1 => machine().prop_map(|m| vec![build_snapshot(m, m)]),
        2 => transferred,
        1 => machine().prop_map(|m| vec![abandon_transfer(m)]),
        1 => machine().prop_map(|m| vec![fetch_snapshot(m, 2), install_snapshot(1 - m, 2)]),
        3 => query.prop_map(|step| vec![step]),
    ];
    vec(round, 1..10).prop_map(move |rounds| [rounds.concat(), ending.clone()].concat())
}

/// R7: installing a snapshot replaces the whole state of the machine.
pub fn install_snapshot_replaces_the_whole_state(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = snapshot_exchanges(machine().prop_map(applied_state), read_both_machines());
    property.cases(CASES).forall(scripts, keeps_state).and_then(|| {
        let read = |m| value_of(m, "a".into());
        let abandoned = vec![
            apply(0, vec![set_op("a", 1)]),
            abandon_transfer(0),
            read(0),
            applied_state(0),
        ];
        property.every(shrink::by_steps([repeated_transfers(read), abandoned]), keeps_state)
    })
}

/// R7: the snapshot that was built or installed last is the current one.
pub fn current_snapshot_is_the_last_built_or_installed(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = snapshot_exchanges(machine().prop_map(current_snapshot), vec![]);
    property
        .cases(CASES)
        .forall(scripts, matches_except_apply)
        .and_then(|| {
            let twice = [reopen(1), reopen(1), current_snapshot(1)];
            let scripts = vec![
                [repeated_transfers(current_snapshot), twice.to_vec()].concat(),
                repeated_transfers(applied_state),
            ];
            property.every(scripts, matches_except_apply)
        })
}

/// R8, R7: `KvStateMachine::open` resumes at least from the last snapshot in the storage.
pub fn open_resumes_from_the_last_snapshot(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = snapshot_exchanges(machine().prop_map(reopen), read_both_machines());
    let resumes = with_rule(
        "R8: `open` resumes from the newest snapshot, built or installed.",
        keeps_state,
    );
    property.cases(CASES).forall(scripts, resumes).and_then(|| {
        let twice = [reopen(1), reopen(1)];
        let late_build = vec![
            apply(1, vec![set_op("a", 1)]),
            apply(0, vec![set_op("a", 1), set_op("a", 2)]),
            build_snapshot(0, 0),
            install_during_build(1, 0),
            fetch_snapshot(1, 1),
            reopen(1),
            value_of(1, "a".into()),
        ];
        let scripts = vec![
            late_build,
            repeated_transfers(reopen),
            with_related_keys(&[&transfer()[..], &twice].concat(), 1),
        ];
        property.every(scripts, resumes)
    })
}

/// R7: a snapshot holds the data of the entry that it names, even if another entry is applied
/// before or while it is built.
pub fn snapshot_is_consistent_with_a_concurrent_apply(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_right = |found: &Contents| (1..=2_u8).any(|n| *found == (Some(n.into()), Some(vec![n])));
    let is_consistent = |seen: &Response| match seen {
        Response::build_after_apply(found) => is_right(found),
        Response::build_during_apply(raced) => raced.results.iter().flatten().all(is_right),
        _ => true,
    };
    let consistent = each_response(is_consistent, "index 1 with a = [1], or index 2 with a = [2]");
    property
        .every(shrink::never([[build_after_apply()]]), &consistent)
        .and_then(|| property.races(vec![vec![build_during_apply(Schedule::default())]], &consistent))
}
