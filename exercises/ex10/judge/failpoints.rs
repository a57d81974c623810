//! Checks of `FailpointRegistry`.

use crate::judge::{PAST_U8, PAST_U16, check_each, check_rate, compare, named, same_delays};
use ex10_protocol::{Action, Condition, Op, Response, Script, Step, Window, steps::*};
use judge::generators::related_names;
use judge::{Case, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::schedule::Schedule;
use std::collections::BTreeSet;

fn point() -> impl Strategy<Value = String> {
    named(&["disk::write", "net::send"])
}

/// The failpoint of fixed scripts.
const POINT: &str = "disk";
/// Enough hits to use up a count of [`PAST_U8`].
const LONG_RUN: u16 = 260;
/// Enough hits to detect a rate that is off by 0.1.
const DRAWS: u16 = 3000;
/// The depth of the most deeply nested action.
const DEPTH: usize = 17;
const MINUTE_MS: u32 = 60_000;
const HOUR_MS: u32 = 60 * MINUTE_MS;

fn error() -> Action {
    Action::Return("e".into())
}

/// Registers [`POINT`] to return an error.
fn failing(condition: Option<Condition>, count: Option<u32>) -> Step {
    register(POINT.into(), error(), condition, count)
}

/// Counts the errors of [`POINT`] in `times` hits.
fn errors(times: u16) -> Step {
    failures(POINT.into(), times)
}

fn simple() -> impl Strategy<Value = Action> {
    prop_oneof![
        1 => Just(Action::Off),
        3 => named(&["e1", "e2"]).prop_map(Action::Return),
        1 => named(&["p1", "p2"]).prop_map(Action::Panic),
        1 => (0..3_u8).prop_map(Action::Callback),
    ]
}

/// Generates nested, deterministic actions.
fn composed() -> impl Strategy<Value = Action> {
    simple().prop_recursive(3, 8, 3, |inner| {
        prop_oneof![
            (select(vec![0, 100_u8]), inner.clone())
                .prop_map(|(percent, one)| Action::Probability(percent, Box::new(one))),
            (0..4_u32, inner.clone()).prop_map(|(times, one)| Action::CountedAction(times, Box::new(one))),
            vec(inner, 0..4).prop_map(Action::Sequence),
        ]
    })
}

fn hit() -> impl Strategy<Value = Step> {
    prop_oneof![point().prop_map(check), point().prop_map(maybe_fail)]
}

/// R1: `register` replaces a failpoint, `set` replaces only its action, and `disable` turns it off.
pub fn failpoint_follows_register_set_and_disable(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (point(), simple()).prop_map(|(name, action)| register(name, action, None, None)),
        1 => (point(), simple()).prop_map(|(name, action)| set(name, action)),
        1 => point().prop_map(disable),
        6 => hit(),
        1 => Just(calls()),
    ];
    property
        .cases(96)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| {
            let replace = || set(POINT.into(), Action::Return(" Échec: ".into()));
            let mut scripts = vec![
                vec![failing(None, Some(2)), replace(), check(POINT.into()), errors(4)],
                vec![failing(Some(Condition::AfterCount(2)), None), replace(), errors(5)],
                vec![
                    failing(Some(Condition::BeforeCount(0)), Some(1)),
                    failing(None, None),
                    errors(3),
                ],
                vec![failing(None, Some(1)), errors(2), failing(None, Some(2)), errors(3)],
                vec![failing(None, None), disable(POINT.into()), reset(), errors(1)],
                vec![failing(None, None), disable(POINT.into()), replace(), errors(2)],
                vec![set(POINT.into(), Action::Return(String::new())), check(POINT.into())],
            ];
            for other in related_names(POINT)
                .into_iter()
                .skip(1)
                .chain(["disk::write".into(), String::new()])
            {
                scripts.push(vec![
                    failing(None, None),
                    check(other.clone()),
                    disable(other.clone()),
                    errors(1),
                    set(other.clone(), error()),
                    disable(POINT.into()),
                    check(other),
                ]);
            }
            compare(property, &scripts)
        })
}

/// R2: `Probability` at 0 or 100 percent, `CountedAction` and `Sequence` work alone and nested.
pub fn failpoint_actions_can_be_nested(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (point(), composed()).prop_map(|(name, action)| register(name, action, None, None)),
        5 => hit(),
        1 => Just(calls()),
    ];
    property
        .cases(128)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| {
            let counted = |times, action| Action::CountedAction(times, Box::new(action));
            let pair = || Action::Sequence(vec![Action::Callback(0), error()]);
            let long = || Action::Sequence(vec![Action::Callback(0); PAST_U8 as usize]);
            let actions = [
                counted(0, error()),
                counted(PAST_U8, error()),
                counted(PAST_U16, error()),
                counted(3, counted(2, pair())),
                counted(1, long()),
                Action::Sequence(vec![
                    counted(1, pair()),
                    Action::Off,
                    counted(2, pair()),
                    Action::Callback(0),
                ]),
                Action::Sequence(vec![
                    Action::Probability(0, Box::new(pair())),
                    counted(1, Action::Off),
                    Action::Callback(1),
                    counted(1, error()),
                ]),
                Action::Probability(50, Box::new(counted(20, error()))),
                (0..DEPTH).fold(error(), |inner, _| counted(2, inner)),
            ];
            // Setting the action again restarts its counters, but resetting the hits does not.
            compare(
                property,
                &actions.map(|action| {
                    vec![
                        set(POINT.into(), action.clone()),
                        errors(LONG_RUN),
                        calls(),
                        reset(),
                        errors(2),
                        set(POINT.into(), action),
                        errors(LONG_RUN),
                    ]
                }),
            )
        })
}

fn condition() -> impl Strategy<Value = Condition> {
    prop_oneof![
        Just(Condition::Always),
        Just(Condition::OnThread("other".into())),
        select(vec![0, 100_u8]).prop_map(Condition::Probability),
        (0..5_u32).prop_map(Condition::AfterCount),
        (0..5_u32).prop_map(Condition::BeforeCount),
        select(vec![Window::Past, Window::Present, Window::Future]).prop_map(Condition::Window),
    ]
}

/// R3: a failpoint runs its action exactly when its condition holds.
pub fn failpoint_fires_when_its_condition_holds(property: &mut PropertyRunner<Script>) -> Verdict {
    // Each name is registered once: whether a second registration resets the hits is unspecified.
    let script = (condition(), condition(), vec(hit(), 1..14)).prop_map(|(first, second, hits)| {
        let points = [("disk::write", first), ("net::send", second)];
        [
            points
                .map(|(name, when)| register(name.into(), error(), Some(when), None))
                .to_vec(),
            hits,
        ]
        .concat()
    });
    property.cases(96).forall(script, matches_reference).and_then(|| {
        let mut scripts = Vec::new();
        for count in [0, 2, PAST_U8, PAST_U16, u32::MAX] {
            for when in [Condition::AfterCount(count), Condition::BeforeCount(count)] {
                scripts.push(vec![failing(Some(when), None), errors(LONG_RUN), reset(), errors(3)]);
            }
        }
        for window in [Window::StartsIn3Ms, Window::EndsIn3Ms] {
            scripts.push(vec![failing(Some(Condition::Window(window)), None), pause(), errors(1)]);
        }
        let threads = related_names("worker")
            .into_iter()
            .chain(["work".into()])
            .map(Some)
            .chain([None]);
        let start = failing(Some(Condition::OnThread("worker".into())), None);
        scripts.push(
            [start]
                .into_iter()
                .chain(threads.map(|thread| check_on(thread, POINT.into())))
                .collect(),
        );
        compare(property, &scripts)
    })
}

/// R3: with `count: Some(n)`, the action runs the first `n` times that the condition holds.
pub fn failpoint_fires_only_count_times(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (option::of(0..6_u32), vec(hit(), 1..12)).prop_map(|(count, hits)| {
        let mut script = vec![register(
            "disk::write".to_owned(),
            Action::Return("e".to_owned()),
            None,
            count,
        )];
        script.extend(hits);
        script
    });
    property.cases(64).forall(script, matches_reference).and_then(|| {
        let mut scripts = Vec::from([0, 2, PAST_U8, PAST_U16].map(|count| {
            vec![
                failing(Some(Condition::AfterCount(2)), Some(count)),
                errors(LONG_RUN + 2),
                reset(),
                errors(5),
            ]
        }));
        scripts.push(vec![
            register(POINT.into(), Action::Callback(0), None, Some(2)),
            errors(4),
            calls(),
        ]);
        compare(property, &scripts)
    })
}

/// R3: every call on a registered failpoint is a hit, whether it acts or not, until the counts are
/// reset.
pub fn hit_count_includes_every_call(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => hit(), 2 => point().prop_map(hits), 1 => Just(reset())];
    let script = (condition(), vec(steps, 1..16)).prop_map(|(when, steps)| {
        let mut script = vec![
            register(
                "disk::write".to_owned(),
                Action::Return("e".to_owned()),
                Some(when),
                None,
            ),
            register("net::send".to_owned(), Action::Return("e".to_owned()), None, Some(2)),
        ];
        script.extend(steps);
        script
    });
    // The hit count of an unknown failpoint is unspecified, and shrinking can remove a
    // registration.
    let predicate = |case: &Case<'_, Script>| {
        let mut known = BTreeSet::new();
        let mut is_determined = |step: &Step| match step {
            Step::register { name, .. } => known.insert(name.clone()),
            Step::hits { name } => known.contains(name),
            _ => true,
        };
        if case.steps().all(|(_, step, _)| is_determined(step)) {
            matches_reference(case)
        } else {
            Ok(())
        }
    };
    property.cases(96).forall(script, predicate).and_then(|| {
        compare(
            property,
            &[
                vec![
                    register(POINT.into(), Action::Off, None, None),
                    errors(2),
                    hits(POINT.into()),
                ],
                vec![
                    failing(None, None),
                    errors(DRAWS),
                    set(POINT.into(), Action::Sequence(vec![Action::Off, error()])),
                    errors(1),
                    hits(POINT.into()),
                ],
            ],
        )
    })
}

/// R2, R3: `Probability` and `WithProbability` draw independently at each hit, at the given rate.
pub fn failpoint_fires_with_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let chance = |percent, action| Action::Probability(percent, Box::new(action));
    let mut cases = vec![
        (Action::Sequence(vec![chance(50, Action::Off), error()]), None, 100),
        (chance(50, chance(50, error())), None, 25),
        (chance(50, error()), Some(Condition::Probability(50)), 25),
        (Action::Sequence(vec![chance(50, error()); 2]), None, 75),
    ];
    for percent in [0, 1, 30, 99, 100] {
        cases.extend([
            (chance(percent, error()), None, percent),
            (error(), Some(Condition::Probability(percent)), percent),
        ]);
    }
    cases
        .into_iter()
        .fold(Verdict::Passed, |verdict, (action, condition, percent)| {
            let script = [register(POINT.into(), action, condition, None), errors(DRAWS)];
            verdict.and_then(|| {
                property.every(shrink::never([&script]), |case| {
                    case.steps().try_for_each(|(at, _, response)| match response {
                        Response::failures(count) => check_rate(
                            at,
                            "calls fail",
                            *count as usize,
                            DRAWS.into(),
                            f64::from(percent) / 100.0,
                        ),
                        _ => Ok(()),
                    })
                })
            })
        })
}

/// R13, R1: a sleeping failpoint delays its caller by the given time, and no other task.
pub fn sleep_action_delays_only_its_caller(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..100_u32).prop_map(|tens| {
        vec![
            register("sleeper".to_owned(), Action::Sleep(tens * 10), None, None),
            time_check("sleeper".to_owned(), MINUTE_MS),
            set("sleeper".to_owned(), Action::Sleep(HOUR_MS)),
            register("other".to_owned(), Action::Return("e".to_owned()), None, None),
            check_beside("sleeper".to_owned(), "other".to_owned()),
        ]
    });
    property.cases(8).forall(script, same_delays).and_then(|| {
        let actions = [
            Action::Sleep(90_500),
            Action::Sequence(vec![
                Action::Sleep(100),
                Action::Sleep(200),
                error(),
                Action::Sleep(400),
            ]),
        ];
        check_each(
            property,
            &actions.map(|action| {
                vec![
                    set(POINT.into(), action),
                    time_check(POINT.into(), 2 * MINUTE_MS),
                    check_together(POINT.into(), 4),
                ]
            }),
            same_delays,
        )
    })
}

/// R13: concurrent hits are all counted, and each sees its own number.
pub fn concurrent_hits_are_all_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |condition| {
        vec![
            failing(condition, None),
            race(Op::Check, Op::Check, Schedule::default()),
            hits(POINT.into()),
        ]
    };
    let slow = Action::Sequence(vec![Action::Sleep(10), error()]);
    let sleepers = vec![
        register(POINT.into(), slow, None, Some(2)),
        check_together(POINT.into(), 5),
        hits(POINT.into()),
    ];
    compare(property, &[sleepers])
        .and_then(|| property.atomic(vec![script(None), script(Some(Condition::AfterCount(1)))]))
}
