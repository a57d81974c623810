//! Checks of fault injection, removal and expiry.

use crate::judge::network::{check_losses, network_fault, separate};
use crate::judge::plans::{action, run_plan};
use crate::judge::scenarios::reports;
use crate::judge::{CERTAIN, SEED, check_each, check_rate, compare, named, node, same_delays, same_view};
use ex10_protocol::{Action, Delay, EventKind, Fault, Kind, Lifetime, Plan, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::Protocol;
use std::collections::BTreeSet;

/// The latency of a fault, and of the rule beside it.
const DELAY_MICROS: u32 = 1500;
/// A skew that is set directly, without a fault.
const SKEW_MS: i64 = 40;
/// Longer than any slow disk sleeps.
const TIMEOUT_MS: u32 = 10_000;

/// Generates injections and removals that use each ID at most once.
fn fault_plan(
    fault: impl Strategy<Value = Fault>,
    life: impl Strategy<Value = Option<u32>>,
) -> impl Strategy<Value = Vec<Plan>> {
    let ids = named(&["f1", "f10", "F1"]);
    (vec((any::<bool>(), ids, fault, life, 0..8000_u32), 1..7)).prop_map(|drawn| {
        let mut injected = Vec::new();
        let mut plan = Vec::new();
        for (removes, id, fault, life, wait) in drawn {
            if removes {
                plan.push(Plan::RemoveFault(id));
            } else if !injected.contains(&id) {
                injected.push(id.clone());
                plan.push(Plan::InjectFault(id, fault, life, CERTAIN));
            }
            if wait > 3000 {
                plan.push(Plan::Wait(wait));
            }
        }
        plan
    })
}

/// Returns steps that observe the network, the clocks and the failpoints.
fn queries() -> Vec<Step> {
    let mut queries = vec![blocked_links()];
    for node in 0..3 {
        queries.extend([latencies(node, node + 1, 1), traffic(node, node + 1, 2), now_of(node)]);
    }
    queries.extend(["f1", "f10", "F1"].map(|id| failures(id.to_owned(), 1)));
    queries
}

fn runs_with_queries(plan: impl Strategy<Value = Vec<Plan>>) -> impl Strategy<Value = Vec<Step>> {
    vec(plan, 1..3).prop_map(|plans| {
        let runs = plans.into_iter().enumerate().flat_map(|(at, plan)| {
            // The second run does not inject again what the first did.
            let fresh = |step: &Plan| at == 0 || !matches!(step, Plan::InjectFault(..));
            let plan = plan.into_iter().filter(fresh).collect();
            [vec![run("breaks".to_owned(), plan)], queries()].concat()
        });
        runs.collect()
    })
}

/// Applies `predicate` only if all faults have probability 1 and distinct IDs. Shrinking can break
/// that, which makes the results unspecified.
fn if_deterministic(
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case: &Case<'_, Script>| {
        let mut ids = BTreeSet::new();
        let mut certain = |step: &Plan| match step {
            Plan::InjectFault(id, _, _, percent) => *percent == CERTAIN && ids.insert(id.clone()),
            _ => true,
        };
        if reports(case).all(|(_, plan, _)| plan.iter().all(&mut certain)) {
            predicate(case)
        } else {
            Ok(())
        }
    }
}

/// R12: a network or clock fault affects its target from its injection until its own removal.
pub fn network_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let skew = (-9000..90_000_i64, node()).prop_map(|(time, node)| Fault::ClockSkew(time, vec![node]));
    // Simultaneous skews of one node are unspecified, so there is only one.
    let plan = (fault_plan(network_fault(), Just(None)), option::of(skew), any::<bool>()).prop_map(
        |(mut plan, skew, removed)| {
            plan.extend(skew.map(|skew| Plan::InjectFault("skew".to_owned(), skew, None, CERTAIN)));
            if removed {
                plan.push(Plan::RemoveFault("skew".to_owned()));
            }
            plan
        },
    );
    property
        .cases(40)
        .forall(runs_with_queries(plan), if_deterministic(matches_reference))
        .and_then(|| compare(property, &overlapping_faults()))
        .and_then(|| {
            let half = |id| inject(id, &Fault::NetworkDrop(50, vec![0]), None);
            check_losses(property, vec![run_plan(&[half("f1"), half("f2")])], 0.25, 1.0)
        })
}

/// R12: a process, disk or memory fault triggers the failpoint named by its ID until it is removed.
pub fn local_faults_take_effect(property: &mut PropertyRunner<Script>) -> Verdict {
    let local = select(vec![
        Fault::ProcessCrash,
        Fault::ProcessPause,
        Fault::DiskFull,
        Fault::MemoryPressure,
    ]);
    let slow = (1..50_u32).prop_map(|tens| {
        let inject = Plan::InjectFault("slow".to_owned(), Fault::DiskSlow(tens * 10), None, CERTAIN);
        vec![
            run("slows".to_owned(), vec![inject]),
            time_check("slow".to_owned(), TIMEOUT_MS),
        ]
    });
    let script =
        (runs_with_queries(fault_plan(local, Just(None))), slow).prop_map(|(script, slow)| [script, slow].concat());
    property
        .cases(32)
        .forall(script, if_deterministic(same_delays))
        .and_then(|| {
            let mut scripts = Vec::new();
            for fault in [
                Fault::ProcessCrash,
                Fault::ProcessPause,
                Fault::DiskFull,
                Fault::MemoryPressure,
                Fault::DiskSlow(1500),
            ] {
                let steps = [inject("f1", &fault, None), remove("f1"), inject("f1", &fault, None)];
                scripts.push(
                    steps
                        .map(|step| {
                            [
                                run_plan(&[step]),
                                failures("f1".into(), 3),
                                time_check("f1".into(), TIMEOUT_MS),
                            ]
                        })
                        .concat(),
                );
            }
            // Removing an absent fault, or a network fault, leaves a failpoint of that name alone.
            let plan = [
                remove("f1"),
                inject("f1", &Fault::NetworkDrop(CERTAIN, vec![0]), None),
                remove("f1"),
            ];
            scripts.push(vec![
                set("f1".into(), Action::Return("e".into())),
                run_plan(&plan),
                check("f1".into()),
            ]);
            check_each(property, &scripts, same_delays)
        })
}

/// R12: a fault is removed once simulated time reaches its duration, before the next step.
pub fn faults_expire(property: &mut PropertyRunner<Script>) -> Verdict {
    let life = option::of((1..6_u32).prop_map(|seconds| seconds * 1000 + 1));
    // Half of the plans end with active faults. The last step forces the removal of expired ones.
    let ended = (fault_plan(network_fault(), life), any::<bool>()).prop_map(|(mut plan, all)| {
        plan.extend(all.then_some(Plan::Wait(10_000)));
        plan.push(Plan::Action("last".to_owned()));
        plan
    });
    // The timestamps and order of removals within one wait are unspecified.
    let predicate = |case: &Case<'_, Script>| {
        same_view(case, |response| {
            let mut events = untimed(response);
            events.sort();
            events.join(", ")
        })
    };
    property
        .cases(40)
        .forall(runs_with_queries(ended), if_deterministic(predicate))
        .and_then(|| {
            check_each(property, &deadlines(), |case| {
                same_view(case, |response| untimed(response).join(", "))
            })
        })
        .and_then(|| {
            let mut plan: Vec<_> = (0..17)
                .map(|number| inject(&format!("f{number}"), &Fault::ProcessCrash, Some(100)))
                .collect();
            plan.extend([Plan::Wait(100), action(1)]);
            property.every(shrink::never([[run_plan(&plan)]]), predicate)
        })
}

/// R12: a fault is injected with its probability, and otherwise has no effect and no event.
pub fn injection_follows_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 30, 70, 100].map(|percent| {
        let inject = Plan::InjectFault("f0".to_owned(), Fault::ProcessCrash, None, percent);
        vec![run_seeded(
            SEED,
            vec![Plan::Loop(500, vec![inject, Plan::RemoveFault("f0".to_owned())])],
        )]
    });
    check_each(property, &scripts, |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            let (Step::run_seeded { plan, .. }, Response::run_seeded(Some(report))) = (step, seen) else {
                continue;
            };
            let [Plan::Loop(times, inner)] = plan.as_slice() else {
                continue;
            };
            let [Plan::InjectFault(_, _, _, percent), Plan::RemoveFault(_)] = inner.as_slice() else {
                continue;
            };
            let count = |wanted| report.events.iter().filter(|(kind, ..)| *kind == wanted).count();
            let share = f64::from(*percent) / 100.0;
            let (injected, removed) = (count(EventKind::FaultInjected), count(EventKind::FaultRemoved));
            check_rate(at, "faults are injected", injected, *times as usize, share)?;
            if removed != injected {
                return Err(Violation::new(
                    at,
                    format!("{injected} FaultRemoved events, one per injection"),
                    removed,
                ));
            }
        }
        Ok(())
    })
    .and_then(|| {
        compare(
            property,
            &sample_faults().map(|fault| observed(&[run_plan(&[Plan::InjectFault("f1".into(), fault, None, 0)])])),
        )
    })
}

fn inject(id: &str, fault: &Fault, millis: Option<u32>) -> Plan {
    Plan::InjectFault(id.into(), fault.clone(), millis, CERTAIN)
}

fn remove(id: &str) -> Plan {
    Plan::RemoveFault(id.into())
}

/// Returns one fault of each kind that [`observed`] can see, all with the same target.
fn sample_faults() -> [Fault; 5] {
    [
        Fault::NetworkPartition(Kind::Bidirectional, vec![1, 2]),
        Fault::NetworkLatency(DELAY_MICROS, vec![1, 2]),
        Fault::NetworkDrop(CERTAIN, vec![1, 2]),
        Fault::ClockSkew(1 << 32, vec![1, 2]),
        Fault::ProcessCrash,
    ]
}

/// Follows each step with queries about the effects of [`sample_faults`].
fn observed(steps: &[Step]) -> Vec<Step> {
    steps
        .iter()
        .flat_map(|step| {
            [
                step.clone(),
                blocked_links(),
                latencies(2, 0, 1),
                traffic(2, 0, 1),
                now_of(2),
                failures("f1".into(), 1),
            ]
        })
        .collect()
}

/// Returns scripts in which faults coexist with each other and with rules added directly.
fn overlapping_faults() -> Vec<Vec<Step>> {
    let faults = &sample_faults()[..4];
    let mut scripts = Vec::new();
    for first in faults {
        let (start, end) = (run_plan(&[inject("f1", first, None)]), run_plan(&[remove("f1")]));
        for second in faults
            .iter()
            .filter(|second| !matches!((first, second), (Fault::ClockSkew(..), Fault::ClockSkew(..))))
        {
            scripts.push(observed(&[
                run_plan(&[inject("f1", first, None), inject("f10", second, None)]),
                end.clone(),
            ]));
        }
        let rules = vec![
            separate(1, 2, Lifetime::Forever),
            delay(Some(2), None, Delay::Fixed(DELAY_MICROS), CERTAIN),
            lose(Some(2), None, CERTAIN, 0),
            skew(2, SKEW_MS),
        ];
        scripts.push([rules, observed(&[start.clone(), end.clone()])].concat());
        scripts.push(
            [
                vec![start.clone(), end.clone(), start.clone()],
                observed(&[heal_expired(), heal_all(), end]),
            ]
            .concat(),
        );
        scripts.push(vec![
            skew(3, SKEW_MS),
            start.clone(),
            run_plan(&[remove("f1")]),
            now_of(3),
        ]);
        scripts.push(vec![
            start,
            traffic(10, 2, 1),
            latencies(10, 2, 1),
            now_of(10),
            traffic(1, 2, 1),
            latencies(1, 2, 1),
        ]);
    }
    scripts
}

/// Returns scripts that observe faults just before and exactly at their deadlines.
fn deadlines() -> Vec<Vec<Step>> {
    let wait = |millis| Plan::Loop(1, vec![Plan::Wait(millis), action(1)]);
    let crash = |id, millis| inject(id, &Fault::ProcessCrash, millis);
    let start_ms = 700;
    let life_ms = 1500;
    let mut scripts = Vec::from(sample_faults().map(|fault| {
        observed(&[
            run_plan(&[wait(start_ms), inject("f1", &fault, Some(life_ms)), wait(life_ms - 1)]),
            run_plan(&[wait(1)]),
        ])
    }));
    for plan in [
        vec![crash("f1", Some(0)), action(1)],
        vec![
            crash("f2", None),
            crash("f1", Some(100)),
            Plan::Parallel(vec![vec![wait(100)]]),
            remove("f1"),
        ],
        vec![crash("f1", Some(900)), crash("f2", Some(100)), wait(100), wait(800)],
        vec![Plan::Loop(3, vec![crash("f1", Some(100)), wait(60), wait(60)])],
        // The deadline of a removed fault must not end its successor.
        vec![crash("f1", Some(100)), remove("f1"), crash("f1", None), wait(200)],
    ] {
        scripts.push(vec![run_plan(&plan), failures("f1".into(), 1)]);
    }
    scripts.push(vec![
        run_plan(&[crash("f1", Some(100))]),
        advance(200_000_000),
        run_plan(&[action(1)]),
        failures("f1".into(), 1),
    ]);
    scripts
}

/// Describes a run by its fault and action events without timestamps, and other responses in full.
fn untimed(response: &Response) -> Vec<String> {
    let Response::run(Some(report)) = response else {
        return vec![Script::show(response)];
    };
    let events = report
        .events
        .iter()
        .filter(|event| !matches!(event.0, EventKind::ScenarioStarted | EventKind::ScenarioCompleted));
    let events: Vec<_> = events.map(|(kind, details, _)| format!("{kind:?} {details}")).collect();
    if events.is_empty() {
        vec!["no fault or action events".into()]
    } else {
        events
    }
}
