//! Checks of how failpoints are registered and changed, and of hits by several tasks.

use ex10_protocol::{Action, Op, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, assuming, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::calls::{POINT, error, errors_in, register_error};
use crate::judge::comparison::{compare, same_delays};
use crate::judge::generators::named;

/// The failpoints of generated scripts.
pub const DISK: &str = "disk::write";
pub const NET: &str = "net::send";

const MINUTE_MS: u32 = 60_000;
const HOUR_MS: u32 = 60 * MINUTE_MS;

pub fn any_point() -> impl Strategy<Value = String> {
    named(&[DISK, NET])
}

pub fn any_hit() -> impl Strategy<Value = Step> {
    any_point().prop_map(maybe_fail)
}

/// Generates an action that contains no other action, does not sleep and calls nothing.
pub fn simple_action() -> impl Strategy<Value = Action> {
    prop_oneof![
        1 => Just(Action::Off),
        3 => named(&["e1", "e2"]).prop_map(Action::Return),
    ]
}

/// R1: a hit runs the action from the last `register` or `set`, unless `disable` has followed.
pub fn failpoint_follows_register_set_and_disable(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
            1 => (any_point(), simple_action()).prop_map(|(name, action)| register(name, action, None, None)),
            2 => (any_point(), simple_action()).prop_map(|(name, action)| set(name, action)),
            1 => any_point().prop_map(disable),
            6 => any_hit(),
    ];
    let check_ignores_the_setting = vec![
        register_error(None, None),
        check(POINT.into()),
        disable(POINT.into()),
        disable("unknown".into()),
        reset_counts(),
        check(POINT.into()),
    ];

    let verdict = compare_after_registrations(property, step);
    verdict.and_then(|| compare(property, &[check_ignores_the_setting]))
}

/// Compares generated steps with the reference, once both failpoints are registered to give errors.
pub fn compare_after_registrations(
    property: &mut PropertyRunner<Script>,
    step: impl Strategy<Value = Step>,
) -> Verdict {
    let registrations = [DISK, NET].map(|name| register(name.into(), error(), None, None));
    let generated = vec(step, 1..16).prop_map(|steps| [registrations.to_vec(), steps].concat());

    // Shrinking can remove a registration.
    let knows_both = |steps: &[&Step]| steps.starts_with(&registrations.each_ref());
    property
        .cases(96)
        .forall(generated, assuming(knows_both, matches_reference))
}

/// R1: the action `Panic` panics, or gives the error `Panic`.
pub fn panic_action_signals_a_panic(property: &mut PropertyRunner<Script>) -> Verdict {
    // The first hit shows that not every action signals a panic.
    let script = vec![register_error(None, None), maybe_fail(POINT.into()), hit_panic()];
    compare(property, &[script])
}

/// R13, R1: `Sleep` delays the caller of `maybe_fail` by its duration, and no other task.
pub fn sleep_action_delays_only_its_caller(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (1..100_u32).prop_map(|hundredths| {
        vec![
            register("sleeper".into(), Action::Sleep(hundredths * 10), None, None),
            time_check("sleeper".into(), MINUTE_MS),
            register("slow".into(), Action::Sleep(HOUR_MS), None, None),
            register("other".into(), error(), None, None),
            check_beside("slow".into(), "other".into()),
        ]
    });

    property.cases(8).forall(generated, same_delays)
}

/// R13: concurrent calls of `maybe_fail` act as consecutive calls, and `hit_count` counts them all.
pub fn concurrent_hits_are_all_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let hit_is_lost = vec![
        register_error(None, None),
        race(Op::Check, Op::Check, Schedule::default()),
        hit_count(POINT.into()),
    ];
    let verdict = property.atomic(vec![hit_is_lost]);

    let script = [register_error(None, None), errors_in(3), hit_count(POINT.into())];
    let has_counted = |response: &Response| matches!(response, Response::hit_count(3..));
    property.require_progress(verdict, Progress::new(&script, "a hit is not counted", has_counted))
}
