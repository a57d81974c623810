//! A critical check: a run is a success exactly if the invariants that it checks hold.

use ex10_protocol::{Fault, Plan, Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::plans::{action, action_or_wait, plan_of, run_of, run_plan};
use crate::judge::{CERTAIN, SMALL_BURST, check_each, named};

/// More branches than a mask of 64 bits holds.
const MANY_BRANCHES: usize = 70;

fn checking(name: &str) -> Plan {
    Plan::CheckInvariant(name.into())
}

/// R11: a run in which a checked invariant does not hold is never a success. A later run in which
/// it holds is one.
pub fn violations_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let leaf = prop_oneof![1 => named(&["one", "two"]).prop_map(Plan::CheckInvariant), 1 => action_or_wait()];
    let scripts = (any::<bool>(), vec(run_of(plan_of(leaf)), 1..3)).prop_map(|(recovers, runs)| {
        let invariants = vec![
            invariant("one".into(), vec![true]),
            invariant("two".into(), vec![false, recovers]),
        ];
        [invariants, runs].concat()
    });
    let fixed = [violating_runs(), violating_branches()].concat();
    let harmless_panics = [
        [run_plan(&[])],
        [run_plan(&[Plan::Loop(0, vec![action(1)]), Plan::Loop(1, Vec::new())])],
    ];
    let blocking = vec![blocking_invariant("one".into(), false), run_plan(&[checking("one")])];

    let mut verdict = property
        .tolerating_panics(&harmless_panics, |property| {
            check_each(property, &fixed, hides_no_violation)
                .and_then(|| property.cases(16).forall(scripts, hides_no_violation))
        })
        .and_then(|| property.every_unless_panic([blocking], hides_no_violation));
    for script in long_violating_runs() {
        verdict = verdict.and_then(|| property.burst(&script, hides_no_violation));
    }

    let recovering = [
        invariant("one".into(), vec![false, true]),
        run_plan(&[checking("one")]),
        run_plan(&[checking("one")]),
    ];
    property.require_progress(verdict, Progress::checked_by(&recovering, ends_in_success))
}

fn is_success(response: &Response) -> bool {
    matches!(response, Response::run(Some(report)) if report.success)
}

fn ends_in_success(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, response)) if !is_success(response) => Err(Violation::new(
            at,
            "success: true, because the invariant holds in this run",
            "an error, or success: false",
        )),
        _ => Ok(()),
    }
}

/// An error from `run` also reports the violation.
fn hides_no_violation(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut runs = case.steps().zip(case.expected());
    match runs.find(|((_, _, actual), expected)| is_success(actual) && !is_success(expected)) {
        Some(((at, ..), _)) => Err(Violation::new(
            at,
            "success: false, because an invariant does not hold",
            "success: true",
        )),
        None => Ok(()),
    }
}

/// Returns scripts with violations in each position, in nested steps and under similar names.
pub fn violating_runs() -> Vec<Vec<Step>> {
    let check = || Plan::CheckInvariant("one".into());
    let mut scripts = Vec::new();
    for answers in [vec![true], vec![false], vec![false, true], vec![true, false]] {
        for plan in [
            vec![check(), check(), action(1)],
            vec![Plan::Loop(2, vec![check()])],
            vec![Plan::Parallel(vec![vec![check(), check()], vec![]])],
        ] {
            scripts.push(vec![invariant("one".into(), answers.clone()), run_plan(&plan)]);
        }
    }
    for later in ["one", "two"] {
        scripts.push(vec![
            invariant("one".into(), vec![true]),
            invariant("two".into(), vec![false, true]),
            run_plan(&["two", later].map(|name| Plan::CheckInvariant(name.into()))),
        ]);
    }
    for other in related_names("one").into_iter().skip(1) {
        scripts.push(vec![
            invariant(other.clone(), vec![false]),
            invariant("one".into(), vec![true]),
            run_plan(&[check()]),
            run_plan(&[Plan::CheckInvariant(other)]),
        ]);
    }
    scripts.push(vec![
        configure(false, true),
        invariant("one".into(), vec![false]),
        run_plan(&[check()]),
    ]);
    scripts
}

/// Returns scripts whose only violation is in one branch, or during a fault. The order of their
/// events is unspecified.
fn violating_branches() -> Vec<Vec<Step>> {
    let fails = || vec![checking("fails")];
    let holds = || vec![checking("holds")];
    let crash = Plan::InjectFault("f1".into(), Fault::ProcessCrash, None, CERTAIN);

    let mut many_branches = vec![vec![action(1)]; MANY_BRANCHES];
    many_branches.push(fails());

    let steps = [
        Plan::Parallel(vec![fails(), holds()]),
        Plan::Parallel(vec![holds(), fails()]),
        Plan::Parallel(vec![holds(), vec![Plan::Wait(1), Plan::Parallel(vec![fails()])]]),
        Plan::Parallel(many_branches),
        Plan::If("holds".into(), fails(), fails()),
        Plan::If("fails".into(), fails(), fails()),
        Plan::Loop(1, vec![crash, checking("fails")]),
    ];

    let script = |step| {
        vec![
            invariant("holds".into(), vec![true]),
            invariant("fails".into(), vec![false]),
            run_plan(&[step]),
        ]
    };
    steps.map(script).to_vec()
}

/// Returns scripts whose only violation is before or after many events, or in the last of many
/// iterations.
fn long_violating_runs() -> [Vec<Step>; 3] {
    let actions = || Plan::Loop(BURST.into(), vec![action(1)]);
    let failing = || invariant("one".into(), vec![false]);

    let mut answers = vec![true; usize::from(SMALL_BURST) - 1];
    answers.push(false);
    let checks = Plan::Loop(SMALL_BURST.into(), vec![checking("one")]);

    [
        vec![failing(), run_plan(&[checking("one"), actions()])],
        vec![failing(), run_plan(&[actions(), checking("one")])],
        vec![invariant("one".into(), answers), run_plan(&[checks])],
    ]
}
