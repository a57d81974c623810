//! Checks of how the runner calls invariants and records their results.

use std::collections::BTreeSet;

use ex10_protocol::{Plan, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::comparison::{check_each, compare, same_view};
use crate::judge::generators::{any_action, named, plan_of};
use crate::judge::plans::{answering, check_invariant, failing, run_plan, turn_checks_off};
use crate::judge::violations::violating_runs;
use crate::judge::{Case, SMALL_BURST};

/// Runs a scenario that checks the invariant `name` a number of `times`.
fn run_checks(name: &str, times: u32) -> Step {
    run_plan(&[Plan::Loop(times, vec![check_invariant(name)])])
}

/// Returns the number of invariants that `steps` register.
fn count_registrations(steps: &[&Step]) -> usize {
    let is_registration =
        |step: &Step| matches!(step, Step::register_invariant { .. } | Step::blocking_invariant { .. });
    steps.iter().filter(|step| is_registration(step)).count()
}

/// R11: if `check_invariants` is set, a report has the events of each check of that run, and each
/// violation as the invariant gave it.
pub fn report_records_each_invariant_check(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More violations than a list of 128 holds.
    const MANY_VIOLATIONS: u32 = 130;

    let answers = || vec(any::<bool>(), 1..4);
    let step = prop_oneof![2 => named(&["one", "two"]).prop_map(Plan::CheckInvariant), 1 => any_action()];
    let generated = (answers(), answers(), plan_of(step))
        .prop_map(|(first, second, plan)| vec![answering("one", &first), answering("two", &second), run_plan(&plan)]);

    let violations_outlive_their_run = vec![
        answering("one", &[false, true]),
        run_checks("one", 1),
        run_checks("one", 1),
        event_log(),
    ];
    let setting_is_ignored = vec![turn_checks_off(), failing("one"), run_checks("one", 1), check_all()];
    let violations_are_merged = vec![failing("one"), run_checks("one", MANY_VIOLATIONS)];

    let mut fixed = violating_runs();
    fixed.extend([violations_outlive_their_run, setting_is_ignored, violations_are_merged]);

    // Shrinking can remove a registration, and the check of an unknown invariant is unspecified.
    let knows_both = |steps: &[&Step]| count_registrations(steps) == 2;
    let verdict = property
        .cases(32)
        .forall(generated, assuming(knows_both, matches_reference));
    verdict.and_then(|| compare(property, &fixed))
}

/// R11: an invariant may block its thread.
pub fn invariants_may_block(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |name: &str, holds, times| {
        vec![
            blocking_invariant(name.into(), holds),
            run_checks(name, times),
            check_all(),
        ]
    };
    let generated = (any::<bool>(), 0..3_u32).prop_map(move |(holds, times)| script("locked", holds, times));
    let panic_passes_for_the_violation = script("one", false, 2);

    let is_registered = |steps: &[&Step]| count_registrations(steps) > 0;
    let verdict = property
        .cases(12)
        .forall(generated, assuming(is_registered, matches_reference));
    verdict.and_then(|| compare(property, &[panic_passes_for_the_violation]))
}

/// R11: `check_all_invariants` returns a violation exactly if some invariant does not hold.
pub fn check_all_invariants_finds_any_violation(property: &mut PropertyRunner<Script>) -> Verdict {
    let registration = (named(&["a", "ab", "A"]), any::<bool>()).prop_map(|(name, holds)| answering(&name, &[holds]));
    let generated = vec(prop_oneof![registration, Just(check_all())], 1..8).prop_map(register_each_name_once);

    let results_are_cached = [0, FEW_INVARIANTS - 1].map(one_fails_at_the_second_check);
    let panic_of_a_check_is_swallowed = vec![blocking_invariant("one".into(), false), check_all()];

    property
        .cases(48)
        .forall(generated, finds_the_same_violations)
        .and_then(|| check_each(property, &results_are_cached, finds_the_same_violations))
        .and_then(|| property.every_unless_panic([panic_of_a_check_is_swallowed], finds_the_same_violations))
        .and_then(|| property.burst(&one_of_many_fails(0), finds_the_same_violations))
        .and_then(|| property.burst(&one_of_many_fails(SMALL_BURST - 1), finds_the_same_violations))
}

/// Removes each second registration of a name, which is unspecified.
fn register_each_name_once(mut script: Vec<Step>) -> Vec<Step> {
    let mut known_names = BTreeSet::new();
    script.retain(|step| match step {
        Step::register_invariant { name, .. } => known_names.insert(name.clone()),
        _ => true,
    });
    script
}

/// Compares with the reference whether `check_all_invariants` returns a violation.
fn finds_the_same_violations(case: &Case<'_>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::check_all(Some(_)) => "a violation".into(),
        _ => "Ok(())".into(),
    })
}

/// The number of invariants in [`one_fails_at_the_second_check`].
const FEW_INVARIANTS: u16 = 20;

/// Returns a script that checks all invariants twice. All hold the first time, and only the
/// invariant with the number `culprit` fails the second time.
fn one_fails_at_the_second_check(culprit: u16) -> Vec<Step> {
    let mut script = Vec::new();
    for number in 0..FEW_INVARIANTS {
        script.push(answering(&format!("rule{number:02}"), &[true, number != culprit]));
    }
    script.extend([check_all(), check_all()]);
    script
}

/// Returns a script that checks many invariants, of which only the number `culprit` does not hold.
fn one_of_many_fails(culprit: u16) -> Vec<Step> {
    let mut script = Vec::new();
    for number in 0..SMALL_BURST {
        script.push(answering(&format!("rule{number:04}"), &[number != culprit]));
    }
    script.push(check_all());
    script
}
