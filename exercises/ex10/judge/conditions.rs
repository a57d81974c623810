//! Checks of the conditions, counts and hits of failpoints.

use std::collections::BTreeSet;

use ex10_protocol::{Action, Condition, Script, Step, Window, steps::*};
use judge::generators::related_names;
use judge::{PropertyRunner, Verdict, assuming, matches_reference};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::calls::{LONG_RUN, POINT, QUIET_CALLBACK, error, errors_in, register_error};
use crate::judge::comparison::compare;
use crate::judge::failpoints::{DISK, NET, any_hit, any_point};
use crate::judge::{CERTAIN, PAST_U8, PAST_U16};

/// Generates a condition that depends neither on chance nor on the host's speed.
fn any_condition() -> impl Strategy<Value = Condition> {
    prop_oneof![
        Just(Condition::Always),
        Just(Condition::OnThread("other".into())),
        select(&[0, CERTAIN]).prop_map(Condition::Probability),
        (0..5_u32).prop_map(Condition::AfterCount),
        (0..5_u32).prop_map(Condition::BeforeCount),
        select(&[Window::Past, Window::Present, Window::Future]).prop_map(Condition::Window),
    ]
}

/// R3: a failpoint runs its action exactly when its condition holds.
pub fn failpoint_fires_when_its_condition_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    // Each name is registered once: whether a second registration resets the hits is unspecified.
    let generated = (any_condition(), any_condition(), vec(any_hit(), 1..14)).prop_map(|(on_disk, on_net, hits)| {
        let registrations = vec![
            register(DISK.into(), error(), Some(on_disk), None),
            register(NET.into(), error(), Some(on_net), None),
        ];
        [registrations, hits].concat()
    });

    let mut fixed = Vec::new();
    for threshold in [0, 2, PAST_U8, PAST_U16, u32::MAX] {
        for condition in [Condition::AfterCount(threshold), Condition::BeforeCount(threshold)] {
            let threshold_wraps_or_ignores_a_reset = vec![
                register_error(Some(condition), None),
                errors_in(LONG_RUN),
                reset_counts(),
                errors_in(3),
            ];
            fixed.push(threshold_wraps_or_ignores_a_reset);
        }
    }
    for window in [Window::StartsIn3Ms, Window::EndsIn3Ms] {
        let registration = register_error(Some(Condition::Window(window)), None);
        let window_is_tested_at_registration = vec![registration, pause(), errors_in(1)];
        fixed.push(window_is_tested_at_registration);
    }
    fixed.push(thread_names_are_compared_inexactly());

    let verdict = property.cases(96).forall(generated, matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// Returns a script that hits an `OnThread` failpoint from the right thread, from threads with
/// similar names, and from a thread without a name.
fn thread_names_are_compared_inexactly() -> Vec<Step> {
    let mut thread_names = related_names("worker");
    thread_names.push("work".into());

    let mut script = vec![register_error(Some(Condition::OnThread("worker".into())), None)];
    for name in thread_names {
        script.push(check_on(Some(name), POINT.into()));
    }
    script.push(check_on(None, POINT.into()));
    script
}

/// R3: with `count: Some(n)`, the action runs the first `n` times that the condition holds.
pub fn failpoint_fires_only_count_times(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (option::of(0..6_u32), vec(any_hit(), 1..12)).prop_map(|(count, hits)| {
        let registration = register(DISK.into(), error(), None, count);
        [vec![registration], hits].concat()
    });

    let mut fixed = Vec::new();
    for count in [0, 2, PAST_U8, PAST_U16] {
        let skipped_hit_or_reset_changes_the_count = vec![
            register_error(Some(Condition::AfterCount(2)), Some(count)),
            errors_in(LONG_RUN + 2),
            reset_counts(),
            errors_in(5),
        ];
        fixed.push(skipped_hit_or_reset_changes_the_count);
    }
    let only_errors_spend_the_count = vec![
        register(POINT.into(), QUIET_CALLBACK, None, Some(2)),
        errors_in(4),
        callback_calls(),
    ];
    fixed.push(only_errors_spend_the_count);

    let verdict = property.cases(64).forall(generated, matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// R3: every call on a registered failpoint is a hit, whether it acts or not, until the counts are
/// reset.
pub fn hit_count_includes_every_call(property: &mut PropertyRunner<Script>) -> Verdict {
    const MANY_HITS: u16 = 3000;

    let step = prop_oneof![4 => any_hit(), 2 => any_point().prop_map(hit_count), 1 => Just(reset_counts())];
    let generated = (any_condition(), vec(step, 1..16)).prop_map(|(condition, steps)| {
        let registrations = vec![
            register(DISK.into(), error(), Some(condition), None),
            register(NET.into(), error(), None, Some(2)),
        ];
        [registrations, steps].concat()
    });

    let action_off_is_no_hit = vec![
        register(POINT.into(), Action::Off, None, None),
        errors_in(2),
        hit_count(POINT.into()),
    ];
    let set_or_nesting_changes_the_hits = vec![
        register_error(None, None),
        errors_in(MANY_HITS),
        set(POINT.into(), Action::Sequence(vec![Action::Off, error()])),
        errors_in(1),
        hit_count(POINT.into()),
    ];

    property
        .cases(96)
        .forall(generated, assuming(has_specified_hit_counts, matches_reference))
        .and_then(|| compare(property, &[action_off_is_no_hit, set_or_nesting_changes_the_hits]))
}

/// Returns whether `steps` read only the hit counts of failpoints that were registered exactly
/// once. Shrinking can remove a registration.
fn has_specified_hit_counts(steps: &[&Step]) -> bool {
    let mut registered = BTreeSet::new();
    steps.iter().all(|step| match step {
        Step::register { name, .. } => registered.insert(name),
        Step::hit_count { name } => registered.contains(name),
        _ => true,
    })
}
