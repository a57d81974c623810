//! Checks of scenarios, events and invariants.

use crate::judge::network::network_fault;
use crate::judge::plans::{action, action_or_wait, any_action, plan_of, run_of, run_plan};
use crate::judge::violations::violating_runs;
use crate::judge::{CERTAIN, ODD_NANOS, PAST_F64, PAST_U16, SEEDS, SMALL_BURST, check_each, compare, named, same_view};
use ex10_protocol::{Event, EventKind, Fault, Plan, Report, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*};
use runner::Protocol;
use std::collections::{BTreeMap, BTreeSet};

/// More iterations than a table of 1,024 events holds.
const LONG_LOOP: u32 = 1025;
/// More events than a bounded log is likely to keep.
const BURST: u32 = 20_000;
/// So many draws at one half that two runs never agree by chance.
const COIN_FLIPS: u32 = 40;
/// The depth of the most deeply nested loop.
const DEPTH: usize = 17;

/// R9, R10: steps run in order, loops repeat, waits advance the clock, and the report records it.
pub fn steps_run_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => run_of(plan_of(action_or_wait())), 1 => Just(now())];
    property
        .cases(64)
        .forall(vec(steps, 1..4), matches_reference)
        .and_then(|| {
            let mut scripts = Vec::from(SEEDS.map(|seed| vec![run_seeded(seed, vec![])]));
            scripts.extend(
                [0, ODD_NANOS, PAST_F64]
                    .map(|nanos| vec![advance(7), run_plan(&[Plan::WaitNanos(nanos), action(1)]), now()]),
            );
            scripts.push(vec![run_plan(&[Plan::Loop(LONG_LOOP, vec![action(1), Plan::Wait(1)])])]);
            scripts.push(vec![run_plan(&[
                (0..DEPTH).fold(action(1), |inner, _| Plan::Loop(1, vec![inner]))
            ])]);
            scripts.push(vec![configure(false, false), run_plan(&[action(1)])]);
            compare(property, &scripts)
        })
}

/// Iterates over the index, plan and report of each run.
pub fn reports<'a>(case: &Case<'a, Script>) -> impl Iterator<Item = (usize, &'a [Plan], &'a Option<Report>)> {
    case.steps().filter_map(|(at, step, seen)| match (step, seen) {
        (Step::run { plan, .. }, Response::run(report)) | (Step::run_built { plan }, Response::run_built(report)) => {
            Some((at, plan.as_slice(), report))
        }
        _ => None,
    })
}

fn executed_actions(events: &[Event]) -> Vec<&str> {
    let acts = events.iter().filter(|(kind, ..)| *kind == EventKind::StepExecuted);
    acts.map(|(_, name, _)| name.as_str()).collect()
}

/// R9: each branch of a `Parallel` runs in order, and all finish before the next step.
pub fn parallel_step_runs_every_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    // No two branches share an action, so each branch can be picked out of the events.
    let slow = |number, millis| vec![action(number), Plan::Wait(millis), action(number + 1)];
    let layouts = [
        vec![],
        vec![vec![], vec![action(1)]],
        vec![
            (1..4).map(action).collect(),
            vec![action(4)],
            vec![action(5), action(5)],
        ],
        vec![slow(1, 300), slow(3, 100), slow(5, 100)],
        vec![slow(1, 100), slow(3, 300)],
        vec![
            vec![Plan::Parallel(vec![slow(1, 200), slow(3, 100)]), action(5)],
            vec![Plan::Loop(2, slow(6, 50))],
        ],
        (1..=65).map(|number| vec![action(number)]).collect(),
        vec![vec![Plan::Loop(0, vec![action(1)]), action(2)], vec![Plan::Wait(5)]],
    ];
    let scripts = layouts.map(|branches| {
        let plan = vec![Plan::Loop(2, vec![action(0), Plan::Parallel(branches)]), action(99)];
        [vec![run_plan(&plan)], vec![run_built(plan)]]
    });
    check_each(property, &scripts.concat(), |case| {
        for (at, plan, report) in reports(case) {
            let Some(report) = report else {
                return Err(Violation::new(at, "a report", "an error"));
            };
            let actual = executed_actions(&report.events);
            if !is_interleaving(plan, &actual) {
                return Err(Violation::new(
                    at,
                    format!("{:?}, or another interleaving of the branches", actions_of(plan)),
                    format!("{actual:?}"),
                ));
            }
        }
        Ok(())
    })
}

/// Returns the actions that `plan` runs if its branches run one after another.
fn actions_of(plan: &[Plan]) -> Vec<&str> {
    plan.iter()
        .flat_map(|step| match step {
            Plan::Action(name) => vec![name.as_str()],
            Plan::Loop(count, steps) => actions_of(steps).repeat(*count as usize),
            Plan::Parallel(branches) => branches.iter().flat_map(|branch| actions_of(branch)).collect(),
            _ => Vec::new(),
        })
        .collect()
}

/// Returns whether `actual` is a valid order of the actions of `plan`.
fn is_interleaving(plan: &[Plan], mut actual: &[&str]) -> bool {
    actual.len() == actions_of(plan).len()
        && plan.iter().all(|step| {
            let expected = actions_of(std::slice::from_ref(step));
            let (own, rest) = actual.split_at(expected.len());
            actual = rest;
            match step {
                Plan::Loop(count, steps) => is_interleaving(&vec![steps.clone(); *count as usize].concat(), own),
                Plan::Parallel(branches) => branches.iter().all(|branch| {
                    let names = actions_of(branch);
                    is_interleaving(
                        branch,
                        &own.iter()
                            .copied()
                            .filter(|name| names.contains(name))
                            .collect::<Vec<_>>(),
                    )
                }),
                _ => own == expected,
            }
        })
}

/// R9: `If` runs `then` if its invariant is registered and holds, else `else_`, without a
/// violation.
pub fn if_step_branches_on_its_invariant(property: &mut PropertyRunner<Script>) -> Verdict {
    let actions = || vec(any_action(), 0..3);
    let plan = (named(&["holds", "fails", "nobody"]), actions(), actions())
        .prop_map(|(name, then, other)| Plan::If(name, then, other));
    let script = plan_of(prop_oneof![2 => plan, 1 => any_action()]).prop_map(|plan| {
        vec![
            invariant("holds".to_owned(), vec![true]),
            invariant("fails".to_owned(), vec![false]),
            run("scenario".to_owned(), plan),
        ]
    });
    let branch = || Plan::If("one".into(), vec![action(1)], vec![action(2)]);
    let changing = |checks| {
        vec![
            configure(true, checks),
            invariant("one".into(), vec![true, false]),
            run_plan(&[Plan::Loop(2, vec![branch()])]),
        ]
    };
    let blocking = vec![blocking_invariant("one".into(), true), run_plan(&[branch()])];
    property
        .cases(48)
        .forall(script, same_branches)
        .and_then(|| check_each(property, &[changing(true), changing(false), blocking], same_branches))
}

/// Compares actions and violations. Evaluating a condition may or may not log `InvariantChecked`.
fn same_branches(case: &Case<'_, Script>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::run(Some(report)) => {
            let violated = !report.success
                || !report.violations.is_empty()
                || report
                    .events
                    .iter()
                    .any(|event| event.0 == EventKind::InvariantViolated);
            format!(
                "actions {:?}, with {} violation",
                executed_actions(&report.events),
                if violated { "a" } else { "no" }
            )
        }
        _ => Script::show(response),
    })
}

fn answers() -> impl Strategy<Value = Vec<bool>> {
    vec(any::<bool>(), 1..4)
}

/// R11: if `check_invariants` is set, a report has the events of each check of that run, and each
/// violation as the invariant gave it.
pub fn report_records_each_invariant_check(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = prop_oneof![2 => named(&["one", "two"]).prop_map(Plan::CheckInvariant), 1 => any_action()];
    let script = (answers(), answers(), plan_of(queries)).prop_map(|(one, two, plan)| {
        vec![
            invariant("one".to_owned(), one),
            invariant("two".to_owned(), two),
            run("scenario".to_owned(), plan),
        ]
    });
    property
        .cases(32)
        .forall(script, matches_for_known_invariants)
        .and_then(|| {
            let checks = |count| run_plan(&[Plan::Loop(count, vec![Plan::CheckInvariant("one".into())])]);
            let mut scripts = violating_runs();
            scripts.extend([
                vec![invariant("one".into(), vec![false, true]), checks(1), checks(1), log()],
                vec![
                    configure(true, false),
                    invariant("one".into(), vec![false]),
                    checks(1),
                    check_all(),
                ],
                vec![invariant("one".into(), vec![false]), checks(130)],
            ]);
            compare(property, &scripts)
        })
}

/// Compares with the reference, unless shrinking has removed an invariant's registration.
fn matches_for_known_invariants(case: &Case<'_, Script>) -> Result<(), Violation> {
    let count = case
        .steps()
        .filter(|(_, step, _)| matches!(step, Step::invariant { .. }))
        .count();
    if count < 2 { Ok(()) } else { matches_reference(case) }
}

/// R11: `check_all_invariants` returns a violation exactly if some invariant does not hold.
pub fn check_all_invariants_finds_any_violation(property: &mut PropertyRunner<Script>) -> Verdict {
    let names = named(&["a", "ab", "A"]);
    let steps = prop_oneof![
        2 => (names, any::<bool>()).prop_map(|(name, holds)| invariant(name, vec![holds])),
        2 => Just(check_all()),
    ];
    // Registering a name twice is unspecified.
    let script = vec(steps, 1..8).prop_map(|mut steps| {
        let mut known = BTreeSet::new();
        steps.retain(|step| match step {
            Step::invariant { name, .. } => known.insert(name.clone()),
            _ => true,
        });
        steps
    });
    property
        .cases(48)
        .forall(script, |case: &Case<'_, Script>| {
            let mut holding = BTreeMap::new();
            for (at, step, seen) in case.steps() {
                if let Step::invariant { name, answers } = step {
                    holding.insert(name, !answers.contains(&false));
                }
                let Response::check_all(violated) = seen else { continue };
                match (holding.iter().find(|(_, holds)| !**holds), violated) {
                    (Some((name, _)), None) => {
                        return Err(Violation::new(
                            at,
                            format!("a violation, because {name:?} does not hold"),
                            "Ok(())",
                        ));
                    }
                    (None, Some(violation)) => return Err(Violation::new(at, "Ok(())", format!("Err({violation:?})"))),
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| {
            let script = |failing| {
                (0..20)
                    .map(|number| invariant(format!("rule{number:02}"), vec![true, number != failing]))
                    .chain([check_all(), check_all()])
                    .collect()
            };
            check_each(property, &[0, 19].map(script), finds_the_same_violations)
        })
        .and_then(|| property.burst(&many_invariants(0), finds_the_same_violations))
        .and_then(|| property.burst(&many_invariants(SMALL_BURST - 1), finds_the_same_violations))
}

/// Compares with the reference whether `check_all_invariants` returns a violation.
fn finds_the_same_violations(case: &Case<'_, Script>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::check_all(Some(_)) => "a violation".into(),
        _ => "Ok(())".into(),
    })
}

/// Returns a script that checks many invariants, of which only number `failing` does not hold.
fn many_invariants(failing: u16) -> Vec<Step> {
    let invariants = (0..SMALL_BURST).map(|number| invariant(format!("rule{number:04}"), vec![number != failing]));
    invariants.chain([check_all()]).collect()
}

/// R11: an invariant may block its thread.
pub fn invariants_may_block(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any::<bool>(), 0..3_u32).prop_map(|(holds, times)| {
        vec![
            blocking_invariant("locked".to_owned(), holds),
            run(
                "scenario".to_owned(),
                vec![Plan::Loop(times, vec![Plan::CheckInvariant("locked".to_owned())])],
            ),
            check_all(),
        ]
    });
    let predicate = |case: &Case<'_, Script>| {
        let known = case
            .steps()
            .any(|(_, step, _)| matches!(step, Step::blocking_invariant { .. }));
        if known { matches_reference(case) } else { Ok(()) }
    };
    property.cases(12).forall(script, predicate).and_then(|| {
        compare(
            property,
            &[vec![
                blocking_invariant("one".into(), false),
                run_plan(&[Plan::Loop(2, vec![Plan::CheckInvariant("one".into())])]),
                check_all(),
            ]],
        )
    })
}

/// R9: in `Simulated` mode, `Wait` does not sleep.
pub fn simulated_waits_take_no_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let waits = vec((1_000..100_000_u32).prop_map(Plan::Wait), 1..4);
    property
        .cases(16)
        .forall(waits.prop_map(|plan| vec![time_run(plan)]), |case| {
            for (at, _, seen) in case.steps() {
                if let Response::time_run(Some(waited)) = seen
                    && *waited > 0
                {
                    return Err(Violation::new(at, "no sleep", format!("a sleep of {waited} ms")));
                }
            }
            Ok(())
        })
}

/// Returns steps that run a scenario on a new network and runner, and then send messages.
fn seeded_run(seed: u64) -> Vec<Step> {
    // Nothing is removed, because a panic at a fault that was not injected does no harm.
    let flips = |prefix: &str| {
        let inject = |number| Plan::InjectFault(format!("{prefix}{number}"), Fault::ProcessCrash, None, 50);
        Vec::from_iter((0..COIN_FLIPS).map(inject))
    };
    let mut plan = flips("f");
    plan.push(Plan::Parallel(vec![flips("left"), flips("right")]));

    // With different rates, the order of the draws decides which messages are lost.
    for percent in [10, 20, 30, 40] {
        let loss = Fault::NetworkDrop(percent, vec![0]);
        plan.push(Plan::InjectFault(format!("loss{percent}"), loss, None, CERTAIN));
    }

    vec![network(seed, 0, 0, 0), run_seeded(seed, plan), traffic(0, 1, 100)]
}

/// Returns the IDs of the faults that a run has injected.
fn injected_faults(report: &Report) -> BTreeSet<&str> {
    let injections = report
        .events
        .iter()
        .filter(|(kind, ..)| *kind == EventKind::FaultInjected);
    injections.map(|(_, id, _)| id.as_str()).collect()
}

/// R7: two runners with the same seed inject the same faults, which lose the same messages.
pub fn same_seed_injects_the_same_faults(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = SEEDS.map(|seed| [seeded_run(seed), seeded_run(seed)].concat());
    let verdict = check_each(property, &scripts, |case| {
        let half = case.steps().count() / 2;
        for ((_, _, first), (at, _, second)) in case.steps().zip(case.steps().skip(half)) {
            match (first, second) {
                (Response::run_seeded(first), Response::run_seeded(second)) => ensure!(
                    first.as_ref().map(injected_faults) == second.as_ref().map(injected_faults),
                    Violation::new(at, "the same injected faults as in the first run", "different faults")
                ),
                _ => ensure!(
                    first == second,
                    Violation::new(at, "the same losses as after the first run", "different losses")
                ),
            }
        }
        Ok(())
    });

    let progress = Progress::new(
        &scripts[1],
        "the run has no events",
        |response| matches!(response, Response::run_seeded(Some(report)) if !report.events.is_empty()),
    );
    property.require_progress(verdict, progress)
}

/// R10: `event_log` has the events of all runs, in order of time.
pub fn event_log_holds_the_events_of_all_runs(property: &mut PropertyRunner<Script>) -> Verdict {
    let plan = plan_of(prop_oneof![
        2 => action_or_wait(),
        1 => Just(Plan::InjectFault("f0".to_owned(), Fault::DiskFull, None, 100)),
    ]);
    // The events of injecting an active fault again are unspecified.
    let once = plan.prop_map(|plan| {
        let mut plan: Vec<Plan> = plan
            .into_iter()
            .filter(|step| !matches!(step, Plan::InjectFault(..)))
            .collect();
        plan.push(Plan::InjectFault("f0".to_owned(), Fault::DiskFull, None, 100));
        plan.push(Plan::RemoveFault("f0".to_owned()));
        plan
    });
    let steps = prop_oneof![2 => run_of(once), 1 => Just(log()), 1 => (0..5_000_000_000_u64).prop_map(advance)];
    property
        .cases(64)
        .forall(vec(steps, 1..6), |case: &Case<'_, Script>| {
            let mut all: Vec<Event> = Vec::new();
            for (at, _, seen) in case.steps() {
                match seen {
                    Response::run(Some(report)) => all.extend(report.events.iter().cloned()),
                    Response::log(log) if *log != all => {
                        let index = log.iter().zip(&all).take_while(|(a, b)| a == b).count();
                        return Err(Violation::new(
                            at,
                            format!("event {index} as in the reports: {:?}", all.get(index)),
                            format!("{:?}", log.get(index)),
                        ));
                    }
                    Response::log(log) if !log.is_sorted_by_key(|(_, _, time)| *time) => {
                        return Err(Violation::new(at, "timestamps that never decrease", format!("{log:?}")));
                    }
                    _ => {}
                }
            }
            Ok(())
        })
        .and_then(|| {
            compare(
                property,
                &[vec![
                    run_plan(&[Plan::Loop(LONG_LOOP, vec![action(1)])]),
                    log(),
                    run_plan(&[]),
                    log(),
                ]],
            )
        })
        .and_then(|| {
            property.every(shrink::never([[count_actions(BURST)]]), |case| {
                let all = Some((BURST as usize, BURST as usize));
                for (at, _, response) in case.steps() {
                    if let Response::count_actions(counts) = response {
                        ensure!(*counts == all, Violation::wrong_value(at, all, counts));
                    }
                }
                Ok(())
            })
        })
}

/// R9: `ScenarioBuilder` adds one step per call, in order.
pub fn scenario_builder_adds_steps_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let leaf = prop_oneof![
        action_or_wait(),
        named(&["one", "two"]).prop_map(Plan::CheckInvariant),
        named(&["f0", "f1"]).prop_map(Plan::RemoveFault),
        (network_fault(), option::of(0..5000_u32)).prop_map(|(fault, life)| Plan::InjectFault(
            "f0".to_owned(),
            fault,
            life,
            100
        )),
        vec(vec(any_action(), 1..3), 1..3).prop_map(Plan::Parallel),
    ];
    property
        .cases(64)
        .forall(plan_of(leaf).prop_map(|plan| vec![build(plan)]), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[vec![build(vec![
                    Plan::Wait(0),
                    Plan::WaitNanos(1),
                    Plan::Loop(PAST_U16, vec![action(1)]),
                    Plan::Parallel(vec![]),
                ])]],
            )
        })
}
