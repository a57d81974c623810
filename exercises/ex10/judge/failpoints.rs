//! Checks of how failpoints are registered and changed, and of hits by several tasks.

use ex10_protocol::{Action, Condition, Op, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::calls::{POINT, error, errors_in, register_error, slow_error};
use crate::judge::comparison::{check_each, compare, same_delays};
use crate::judge::generators::named;

/// The failpoints of generated scripts.
pub const DISK: &str = "disk::write";
pub const NET: &str = "net::send";

const MINUTE_MS: u32 = 60_000;
const HOUR_MS: u32 = 60 * MINUTE_MS;

pub fn any_point() -> impl Strategy<Value = String> {
    named(&[DISK, NET])
}

/// Generates a call of `check` or `maybe_fail`.
pub fn any_hit() -> impl Strategy<Value = Step> {
    prop_oneof![any_point().prop_map(check), any_point().prop_map(maybe_fail)]
}

/// Generates an action that contains no other action, and does not sleep.
pub fn simple_action() -> impl Strategy<Value = Action> {
    prop_oneof![
        1 => Just(Action::Off),
        3 => named(&["e1", "e2"]).prop_map(Action::Return),
        1 => named(&["p1", "p2"]).prop_map(Action::Panic),
        1 => (0..3_u8).prop_map(Action::Callback),
    ]
}

/// R1: `register` replaces a failpoint, `set` replaces only its action, and `disable` turns it off.
pub fn failpoint_follows_register_set_and_disable(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (any_point(), simple_action()).prop_map(|(name, action)| register(name, action, None, None)),
        1 => (any_point(), simple_action()).prop_map(|(name, action)| set(name, action)),
        1 => any_point().prop_map(disable),
        6 => any_hit(),
        1 => Just(callback_calls()),
    ];
    let fixed = [replacements(), names_are_compared_inexactly()].concat();

    let verdict = property.cases(96).forall(vec(step, 1..16), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// Returns scripts that change a failpoint, which must keep or lose its condition and count.
fn replacements() -> Vec<Vec<Step>> {
    // The message shows whether it is trimmed or recoded.
    let set_action = || set(POINT.into(), Action::Return(" Échec: ".into()));
    let unlimited = || register_error(None, None);
    let with_count = |count| register_error(None, Some(count));

    let set_removes_the_count = vec![with_count(2), set_action(), check(POINT.into()), errors_in(4)];
    let set_removes_the_condition = vec![
        register_error(Some(Condition::AfterCount(2)), None),
        set_action(),
        errors_in(5),
    ];
    let register_keeps_the_limits = vec![
        register_error(Some(Condition::BeforeCount(0)), Some(1)),
        unlimited(),
        errors_in(3),
    ];
    let register_keeps_the_spent_count = vec![with_count(1), errors_in(2), with_count(2), errors_in(3)];
    let reset_enables = vec![unlimited(), disable(POINT.into()), reset_counts(), errors_in(1)];
    let set_does_not_enable = vec![unlimited(), disable(POINT.into()), set_action(), errors_in(2)];
    let empty_message_is_no_error = vec![set(POINT.into(), Action::Return(String::new())), check(POINT.into())];

    vec![
        set_removes_the_count,
        set_removes_the_condition,
        register_keeps_the_limits,
        register_keeps_the_spent_count,
        reset_enables,
        set_does_not_enable,
        empty_message_is_no_error,
    ]
}

/// Returns scripts that hit, set and disable two failpoints with similar names.
fn names_are_compared_inexactly() -> Vec<Vec<Step>> {
    let mut similar_names = related_names(POINT);
    similar_names.retain(|name| name != POINT);
    similar_names.extend([DISK.to_owned(), String::new()]);

    let mut scripts = Vec::new();
    for similar in similar_names {
        scripts.push(vec![
            register_error(None, None),
            check(similar.clone()),
            disable(similar.clone()),
            errors_in(1),
            set(similar.clone(), error()),
            disable(POINT.into()),
            check(similar),
        ]);
    }
    scripts
}

/// R13, R1: a sleeping failpoint delays its caller by the given time, and no other task.
pub fn sleep_action_delays_only_its_caller(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (1..100_u32).prop_map(|hundredths| {
        vec![
            register("sleeper".into(), Action::Sleep(hundredths * 10), None, None),
            time_check("sleeper".into(), MINUTE_MS),
            set("sleeper".into(), Action::Sleep(HOUR_MS)),
            register("other".into(), error(), None, None),
            check_beside("sleeper".into(), "other".into()),
        ]
    });

    let long_sleep_is_shortened = Action::Sleep(90_500);
    let sequence_sleeps_wrongly = Action::Sequence(vec![
        Action::Sleep(100),
        Action::Sleep(200),
        error(),
        Action::Sleep(400),
    ]);
    let fixed = [long_sleep_is_shortened, sequence_sleeps_wrongly].map(|action| {
        vec![
            set(POINT.into(), action),
            time_check(POINT.into(), 2 * MINUTE_MS),
            check_together(POINT.into(), 4),
        ]
    });

    let verdict = property.cases(8).forall(generated, same_delays);
    verdict.and_then(|| check_each(property, &fixed, same_delays))
}

/// R13: concurrent hits are all counted, and each sees its own number.
pub fn concurrent_hits_are_all_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let two_racing_hits = |condition| {
        vec![
            register_error(condition, None),
            race(Op::Check, Op::Check, Schedule::default()),
            hit_count(POINT.into()),
        ]
    };
    let hit_is_lost = two_racing_hits(None);
    let hits_share_a_number = two_racing_hits(Some(Condition::AfterCount(1)));

    let hit_is_lost_during_a_sleep = vec![
        register(POINT.into(), slow_error(), None, Some(2)),
        check_together(POINT.into(), 5),
        hit_count(POINT.into()),
    ];

    let verdict = compare(property, &[hit_is_lost_during_a_sleep]);
    verdict.and_then(|| property.atomic(vec![hit_is_lost, hits_share_a_number]))
}
