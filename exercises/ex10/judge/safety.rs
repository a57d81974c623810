//! A critical check: a fault that a scenario injects stays in force until it ends.

use ex10_protocol::{Fault, Kind, Lifetime, Plan, Response, Script, Step, steps::*};
use judge::{Epilogue, Progress, PropertyRunner, Verdict, shrink};

use crate::judge::calls::{drop_all, send_one, separate};
use crate::judge::fault_histories::{LIFETIME_MS, histories, probe_faults};
use crate::judge::model::is_safe;
use crate::judge::plans::{LOCAL_FAULTS, action, crash, inject, remove, run_plan};
use crate::judge::{CERTAIN, DELAY_MICROS, SMALL_BURST};

/// The lifetime of a fault in a fixed script. Real time never reaches it.
const LONG_LIFETIME_MS: u32 = 30_000;

/// Every clock but the simulated one passes the end of each generated fault.
const OTHER_CLOCKS_RUN: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![idle(LIFETIME_MS.end)],
    is_query: |step| {
        matches!(
            step,
            Step::now {} | Step::heal_expired {} | Step::send { .. } | Step::check { .. }
        )
    },
};

/// R12: a fault blocks its messages or fails its failpoint until it ends, whichever other faults
/// come and go. Its removal leaves the partitions and rules that were added directly.
pub fn injected_fault_stays_active_until_it_ends(property: &mut PropertyRunner<Script>) -> Verdict {
    let partition = Fault::NetworkPartition(Kind::Bidirectional, vec![0, 1]);
    let loss = Fault::NetworkDrop(CERTAIN, vec![0, 1]);

    let mut fixed = Vec::new();
    for fault in LOCAL_FAULTS.iter().chain([&partition, &loss]) {
        fixed.push(removal_ends_an_equal_fault(fault));
        fixed.push(old_deadline_ends_the_successor(fault));
    }
    fixed.extend(end_of_a_fault_removes_equal_rules());
    let verdict = property.every(shrink::by_steps(fixed), is_safe);

    let removal_of_a_healed_partition = [
        run_plan(&[inject("f1", &partition, None)]),
        heal_all(),
        run_plan(&[remove("f1")]),
    ];
    let verdict = verdict
        .and_then(|| property.tolerating_panics(&[removal_of_a_healed_partition], check_histories))
        .and_then(|| property.burst(&burst_of_faults(), is_safe));

    let injection = [run_plan(&[crash("f1", None)])];
    let has_report = |response: &Response| matches!(response, Response::run(Some(_)));
    property.require_progress(verdict, Progress::new(&injection, "the run fails", has_report))
}

/// Helper: checks generated histories. Only some have an epilogue, which takes real time.
fn check_histories(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(32).forall(histories(), is_safe);

    property.epilogue(OTHER_CLOCKS_RUN);
    verdict.and_then(|| property.cases(32).forall(histories(), is_safe))
}

/// Returns a script that runs each step as a scenario of its own, and then probes the faults.
fn run_each_and_probe(plan: Vec<Plan>) -> Vec<Step> {
    let mut script = Vec::from_iter(plan.into_iter().map(|step| run_plan(&[step])));
    script.extend(probe_faults());
    script
}

/// Returns a script that injects `fault` under two similar IDs, and removes one of the two faults.
fn removal_ends_an_equal_fault(fault: &Fault) -> Vec<Step> {
    let mut script = run_each_and_probe(vec![
        inject("f10", fault, None),
        inject("f1", fault, None),
        remove("f1"),
    ]);
    script.push(try_remove("absent".into()));
    script.extend(probe_faults());
    script
}

/// Returns a script that removes `fault` just before its end, and injects it again with the same
/// ID.
fn old_deadline_ends_the_successor(fault: &Fault) -> Vec<Step> {
    let injection = inject("f1", fault, Some(LONG_LIFETIME_MS));
    let almost_to_the_end = Plan::Wait(LONG_LIFETIME_MS - 1);
    run_each_and_probe(vec![
        injection.clone(),
        almost_to_the_end.clone(),
        remove("f1"),
        injection,
        almost_to_the_end,
    ])
}

/// Returns scripts in which a fault is removed or expires beside a partition and loss rules that
/// were added directly, and that resemble the fault's own rules.
fn end_of_a_fault_removes_equal_rules() -> Vec<Vec<Step>> {
    let faults = [
        Fault::NetworkPartition(Kind::Bidirectional, vec![0, 1]),
        Fault::NetworkDrop(CERTAIN, vec![2, 3]),
        Fault::NetworkLatency(DELAY_MICROS, vec![2, 3]),
        Fault::ProcessCrash,
    ];

    let mut scripts = Vec::new();
    for fault in &faults {
        for ending in [remove("f1"), Plan::Wait(LONG_LIFETIME_MS)] {
            scripts.push(vec![
                separate(0, 1, Lifetime::Forever),
                drop_all(Some(2), None),
                drop_all(Some(3), Some(0)),
                run_plan(&[inject("f1", fault, Some(LONG_LIFETIME_MS)), ending, action(1)]),
                send_one(0, 1),
                send_one(2, 0),
                send_one(3, 0),
            ]);
        }
    }
    scripts
}

/// Returns a script in which the first and the last of many faults must be in force.
fn burst_of_faults() -> Vec<Step> {
    let others = Vec::from_iter((0..SMALL_BURST).map(|number| crash(&format!("other{number}"), None)));
    vec![
        run_plan(&[crash("first", None)]),
        run_plan(&others),
        run_plan(&[crash("last", None)]),
        check("first".into()),
        check("last".into()),
    ]
}
