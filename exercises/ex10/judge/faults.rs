//! Checks of the exact effects of injecting and removing faults.

use std::collections::BTreeSet;

use ex10_protocol::{EventKind, Fault, Kind, Lifetime, NODES, Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::calls::{delay_all, drop_all, error, latency_of, send_one, separate};
use crate::judge::comparison::{check_each, compare, same_delays};
use crate::judge::generators::{named, network_fault};
use crate::judge::losses::{Odds, check_losses};
use crate::judge::plans::{LOCAL_FAULTS, details_of, inject, inject_by_chance, remove, run_plan};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, DELAY_MICROS, HALF, PAST_U32, SEED};

/// IDs that an inexact comparison confuses.
const FAULT_IDS: [&str; 3] = ["f1", "f10", "F1"];
/// A skew that is set directly, without a fault.
const SKEW_MS: i64 = 40;
/// Longer than any slow disk sleeps.
const TIMEOUT_MS: u32 = 10_000;

/// Generates injections and removals, most of them followed by a wait. No ID is injected twice.
pub fn fault_plan(
    fault: impl Strategy<Value = Fault>,
    duration_ms: impl Strategy<Value = Option<u32>>,
) -> impl Strategy<Value = Vec<Plan>> {
    let injection =
        (named(&FAULT_IDS), fault, duration_ms).prop_map(|(id, fault, duration_ms)| inject(&id, &fault, duration_ms));
    let change = prop_oneof![named(&FAULT_IDS).prop_map(Plan::RemoveFault), injection];
    let wait = option::weighted(0.6, (3000..8000_u32).prop_map(Plan::Wait));

    vec((change, wait), 1..7).prop_map(|changes| {
        let mut used_ids = BTreeSet::new();
        let mut plan = Vec::new();
        for (change, wait) in changes {
            if !reuses_an_id(&change, &mut used_ids) {
                plan.push(change);
            }
            plan.extend(wait);
        }
        plan
    })
}

/// Returns whether `step` injects one of the `used_ids`. Adds the ID of any other injection.
fn reuses_an_id(step: &Plan, used_ids: &mut BTreeSet<String>) -> bool {
    match step {
        Plan::InjectFault(injection) => !used_ids.insert(injection.id.clone()),
        _ => false,
    }
}

/// Returns whether the runs among `steps` inject no ID twice, which is unspecified.
pub fn has_distinct_ids(steps: &[&Step]) -> bool {
    let mut used_ids = BTreeSet::new();
    for step in steps {
        if let Step::run { plan, .. } = step
            && plan.iter().any(|step| reuses_an_id(step, &mut used_ids))
        {
            return false;
        }
    }
    true
}

/// Generates one or two runs of `plans`, and observes the network, the clocks and the failpoints
/// after each run. Only the first run injects faults, so that no ID is used twice.
pub fn observed_runs(plans: impl Strategy<Value = Vec<Plan>>) -> impl Strategy<Value = Vec<Step>> {
    vec(plans, 1..3).prop_map(|plans| {
        let mut script = Vec::new();
        for (index, mut plan) in plans.into_iter().enumerate() {
            if index > 0 {
                plan.retain(|step| !matches!(step, Plan::InjectFault(_)));
            }
            script.extend([run_plan(&plan), blocked_links()]);

            for node in 0..3 {
                script.extend([latency_of(node, node + 1), send(node, node + 1, 2), now_for_node(node)]);
            }
            script.extend(FAULT_IDS.map(|id| count_errors(id.into(), 1)));
        }
        script
    })
}

/// Returns one fault of each kind that targets nodes. All target the nodes 1 and 2.
fn targeted_faults() -> Vec<Fault> {
    vec![
        Fault::NetworkPartition(Kind::Bidirectional, vec![1, 2]),
        Fault::NetworkLatency(DELAY_MICROS, vec![1, 2]),
        Fault::NetworkDrop(CERTAIN, vec![1, 2]),
        Fault::ClockSkew(PAST_U32 as i64, vec![1, 2]),
    ]
}

/// Returns one fault of each kind that [`observe_each`] can see.
pub fn sample_faults() -> Vec<Fault> {
    [targeted_faults(), vec![Fault::ProcessCrash]].concat()
}

/// Follows each step with queries about the effects of the [`sample_faults`] with the ID `f1`.
pub fn observe_each(steps: &[Step]) -> Vec<Step> {
    let mut script = Vec::new();
    for step in steps {
        script.extend([
            step.clone(),
            blocked_links(),
            latency_of(2, 0),
            send_one(2, 0),
            now_for_node(2),
            count_errors("f1".into(), 1),
        ]);
    }
    script
}

/// R12: a network or clock fault affects its target from its injection until its own removal.
pub fn network_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    // Simultaneous skews of one node are unspecified, so a plan has at most one skew.
    let skew = (-9000..90_000_i64, 0..NODES)
        .prop_map(|(millis, node)| inject("skew", &Fault::ClockSkew(millis, vec![node]), None));
    let network_plans = fault_plan(network_fault(NODES), Just(None));
    let plans = (network_plans, option::of(skew), option::of(Just(remove("skew")))).prop_map(
        |(mut plan, skew, removal_of_skew)| {
            plan.extend(skew);
            plan.extend(removal_of_skew);
            plan
        },
    );

    let mut fixed = Vec::new();
    for fault in targeted_faults() {
        fixed.extend(removal_changes_another_fault(&fault));
        fixed.extend(fault_among_direct_changes(&fault));
    }

    let half_loss = Fault::NetworkDrop(HALF, vec![0]);
    let losses_share_a_draw = vec![run_plan(&[
        inject("f1", &half_loss, None),
        inject("f2", &half_loss, None),
    ])];
    let odds = Odds {
        kept: 0.25,
        intact: 1.0,
    };

    property
        .cases(40)
        .forall(observed_runs(plans), assuming(has_distinct_ids, matches_reference))
        .and_then(|| compare(property, &fixed))
        .and_then(|| check_losses(property, losses_share_a_draw, &odds))
}

/// Returns scripts that remove `fault` while a second fault has the same target.
fn removal_changes_another_fault(fault: &Fault) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for other in targeted_faults() {
        let are_both_skews = matches!((fault, &other), (Fault::ClockSkew(..), Fault::ClockSkew(..)));
        if !are_both_skews {
            let injections = run_plan(&[inject("f1", fault, None), inject("f10", &other, None)]);
            scripts.push(observe_each(&[injections, run_plan(&[remove("f1")])]));
        }
    }
    scripts
}

/// Returns scripts in which `fault` meets direct calls to the network and the clock, and other
/// nodes.
fn fault_among_direct_changes(fault: &Fault) -> [Vec<Step>; 4] {
    let start = || run_plan(&[inject("f1", fault, None)]);
    let end = || run_plan(&[remove("f1")]);

    let mut removal_undoes_direct_rules = vec![
        separate(1, 2, Lifetime::Forever),
        delay_all(Some(2), None, DELAY_MICROS),
        drop_all(Some(2), None),
        set_skew(2, SKEW_MS),
    ];
    removal_undoes_direct_rules.extend(observe_each(&[start(), end()]));

    let mut healing_mishandles_the_fault = vec![start(), end(), start()];
    healing_mishandles_the_fault.extend(observe_each(&[heal_expired(), heal_all(), end()]));

    let removal_clears_every_skew = vec![set_skew(3, SKEW_MS), start(), end(), now_for_node(3)];
    let target_matches_by_prefix = vec![
        start(),
        send_one(10, 2),
        latency_of(10, 2),
        now_for_node(10),
        send_one(1, 2),
        latency_of(1, 2),
    ];

    [
        removal_undoes_direct_rules,
        healing_mishandles_the_fault,
        removal_clears_every_skew,
        target_matches_by_prefix,
    ]
}

/// R12: a process, disk or memory fault triggers the failpoint named by its ID until it is removed.
pub fn local_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let runs = observed_runs(fault_plan(select(LOCAL_FAULTS.to_vec()), Just(None)));
    let generated = (runs, 1..50_u32).prop_map(|(mut script, hundredths)| {
        let slow_disk = inject("slow", &Fault::DiskSlow(hundredths * 10), None);
        script.extend([run_plan(&[slow_disk]), time_check("slow".into(), TIMEOUT_MS)]);
        script
    });

    let mut fixed = Vec::from(LOCAL_FAULTS.map(second_injection_has_no_effect));
    fixed.push(second_injection_has_no_effect(Fault::DiskSlow(1500)));

    let loss = Fault::NetworkDrop(CERTAIN, vec![0]);
    let any_removal_disables_the_failpoint = vec![
        set("f1".into(), error()),
        run_plan(&[remove("f1"), inject("f1", &loss, None), remove("f1")]),
        check("f1".into()),
    ];
    fixed.push(any_removal_disables_the_failpoint);

    let verdict = property
        .cases(32)
        .forall(generated, assuming(has_distinct_ids, same_delays));
    verdict.and_then(|| check_each(property, &fixed, same_delays))
}

/// Returns a script that injects, removes and injects `fault`, and hits its failpoint each time.
fn second_injection_has_no_effect(fault: Fault) -> Vec<Step> {
    let mut script = Vec::new();
    for step in [inject("f1", &fault, None), remove("f1"), inject("f1", &fault, None)] {
        script.extend([
            run_plan(&[step]),
            count_errors("f1".into(), 3),
            time_check("f1".into(), TIMEOUT_MS),
        ]);
    }
    script
}

/// R12: a fault is injected with its probability, and otherwise has no effect and no event.
pub fn injection_follows_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for percent in [0, 30, 70, CERTAIN] {
        verdict = verdict.and_then(|| check_injection_rate(property, percent));
    }

    let mut skipped_fault_has_an_effect = Vec::new();
    for fault in sample_faults() {
        let never_injected = run_plan(&[inject_by_chance("f1", &fault, 0)]);
        skipped_fault_has_an_effect.push(observe_each(&[never_injected]));
    }
    verdict.and_then(|| compare(property, &skipped_fault_has_an_effect))
}

/// Injects a fault by chance and removes it, many times. Requires that about `percent` of the
/// attempts are logged as injections, and that each injection has its removal.
fn check_injection_rate(property: &mut PropertyRunner<Script>, percent: u8) -> Verdict {
    const ATTEMPTS: u32 = 500;

    let attempt = vec![inject_by_chance("f0", &Fault::ProcessCrash, percent), remove("f0")];
    let script = [run_seeded(SEED, vec![Plan::Loop(ATTEMPTS, attempt)])];

    property.every(shrink::never([script]), |case| {
        for (at, _, response) in case.steps() {
            let Response::run_seeded(Some(report)) = response else {
                continue;
            };
            let injected = details_of(&report.events, EventKind::FaultInjected).len();
            let removed = details_of(&report.events, EventKind::FaultRemoved).len();

            let tally = Tally {
                count: injected,
                draws: ATTEMPTS as usize,
            };
            tally.check(at, "faults are injected", probability(percent))?;

            let expected = format!("{injected} FaultRemoved events, one per injection");
            ensure!(removed == injected, Violation::new(at, expected, removed));
        }
        Ok(())
    })
}
