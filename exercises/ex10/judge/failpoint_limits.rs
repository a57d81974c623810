//! Critical checks: a failpoint fires while it is armed, and keeps to its limits.

use std::collections::BTreeMap;

use ex10_protocol::{Action, Condition, Op, Outcome, Response, Script, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::schedule::Schedule;

use crate::judge::{CERTAIN, check_each, named};

/// The failpoint of fixed scripts and races.
const POINT: &str = "disk";
/// The number of errors of an action without a limit.
const UNLIMITED: u32 = u32::MAX;

const OFF_RULE: &str = "R1: a failpoint that is unknown or disabled never fires.";
const FIRING_RULE: &str = "R1: a failpoint without a limit fires at every hit.";
const ACTION_RULE: &str = "R2: a `CountedAction` runs at most `remaining` times.";
const COUNT_RULE: &str = "R3: a failpoint fires at most `count` times.";
const CONCURRENCY_RULE: &str = "R13: concurrent calls lose no hit or change, and exceed no count.";

fn error() -> Action {
    Action::Return("e".into())
}

fn counted(times: u32, action: Action) -> Action {
    Action::CountedAction(times, Box::new(action))
}

/// Returns the number of errors that `action` can give.
fn limit(action: &Action) -> u32 {
    match action {
        Action::Off | Action::Sleep(_) => 0,
        Action::Return(_) | Action::Panic(_) | Action::Callback(_) => UNLIMITED,
        Action::CountedAction(times, inner) => limit(inner).min(*times),
        Action::Probability(_, inner) => limit(inner),
        Action::Sequence(actions) => actions.iter().map(limit).fold(0, u32::saturating_add),
    }
}

/// The model of a failpoint. The default is an unknown one.
#[derive(Default)]
struct Point {
    /// Whether it was registered with a condition or a count.
    is_restricted: bool,
    count: Option<u32>,
    /// The number of errors that it may still give.
    left: u32,
    /// Whether each hit must give an error.
    must_fire: bool,
    /// The rule that sets `left`. `None` if the failpoint is unknown or disabled.
    limit_rule: Option<&'static str>,
}

impl Point {
    /// Replaces the action. The count may start again, but it still applies.
    fn set(&mut self, action: &Action) {
        self.left = limit(action).min(self.count.unwrap_or(UNLIMITED));
        self.must_fire = self.left == UNLIMITED && !self.is_restricted;

        let is_limited_by_count = self.left < limit(action);
        self.limit_rule = Some(if is_limited_by_count { COUNT_RULE } else { ACTION_RULE });
    }

    /// Turns the failpoint off. It may keep or forget its condition and count.
    fn disable(&mut self) {
        *self = Self {
            is_restricted: self.is_restricted,
            ..Self::default()
        };
    }

    /// Records that `hits` calls gave `errors` errors.
    fn record(&mut self, at: usize, hits: u32, errors: u32) -> Result<(), Violation> {
        let Some(left) = self.left.checked_sub(errors) else {
            let expected = format!(
                "at most {} errors, because the failpoint is off or its count runs out",
                self.left
            );
            return Err(Violation::new(at, expected, errors).rule(self.limit_rule.unwrap_or(OFF_RULE)));
        };
        self.left = left;

        if self.must_fire && errors < hits {
            return Err(Violation::new(at, "an error, because the failpoint has no limit", "Ok").rule(FIRING_RULE));
        }
        Ok(())
    }
}

fn respects_limits(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut points: BTreeMap<&str, Point> = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (
                Step::register {
                    name,
                    action,
                    condition,
                    count,
                },
                _,
            ) => {
                let point = points.entry(name).or_default();
                point.is_restricted = condition.is_some() || count.is_some();
                point.count = *count;
                point.set(action);
            }
            (Step::set { name, action }, _) => points.entry(name).or_default().set(action),
            (Step::disable { name }, _) => points.entry(name).or_default().disable(),
            (Step::check { name }, Response::check(outcome))
            | (Step::maybe_fail { name }, Response::maybe_fail(outcome)) => {
                let errors = u32::from(*outcome != Outcome::Passed);
                points.entry(name).or_default().record(at, 1, errors)?;
            }
            (Step::check_together { name, tasks }, Response::check_together((errors, _))) => {
                points.entry(name).or_default().record(at, u32::from(*tasks), *errors)?;
            }
            (Step::race { b: Op::Disable, .. }, _) => points.entry(POINT).or_default().disable(),
            (_, Response::race(raced)) => {
                let errors = raced.results.into_iter().map(u32::from).sum();
                points.entry(POINT).or_default().record(at, 2, errors)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates actions that give an error, with or without a limit.
fn failing_action() -> impl Strategy<Value = Action> {
    let unlimited = vec![
        Action::Panic("p".into()),
        Action::Callback(u8::MAX),
        Action::Sequence(vec![error(), Action::Off]),
        Action::Sequence(vec![Action::Sleep(1), error()]),
    ];
    prop_oneof![
        3 => Just(error()),
        4 => select(unlimited),
        3 => (0..3_u32).prop_map(|times| counted(times, error())),
        1 => (0..3_u32).prop_map(|times| counted(times + 1, counted(times, error()))),
        1 => (0..3_u32).prop_map(|times| Action::Sequence(vec![counted(times, error())])),
        1 => (0..3_u32).prop_map(|times| Action::Probability(CERTAIN, Box::new(counted(times, error())))),
    ]
}

/// Returns the registrations of [`POINT`] with a count of 1, with a `remaining` of 1, and with no
/// limit.
fn registrations(action: &Action) -> [Step; 3] {
    [
        register(POINT.into(), action.clone(), None, Some(1)),
        register(POINT.into(), counted(1, action.clone()), None, None),
        register(POINT.into(), action.clone(), None, None),
    ]
}

/// Returns scripts that hit each kind of failpoint before and after each change to the registry.
fn hits_around_changes() -> Vec<Vec<Step>> {
    let changes = [
        vec![reset()],
        vec![set(POINT.into(), error())],
        vec![disable(POINT.into())],
        vec![disable(POINT.into()), reset()],
        vec![disable(POINT.into()), set(POINT.into(), error())],
    ];

    let mut scripts = Vec::new();
    for hit in [check(POINT.into()), maybe_fail(POINT.into())] {
        for registration in registrations(&error()) {
            for change in &changes {
                let mut script = vec![registration.clone(), hit.clone(), hit.clone()];
                script.extend_from_slice(change);
                script.extend([hit.clone(), hit.clone()]);
                scripts.push(script);
            }
        }
    }
    scripts
}

/// R1, R2, R3: a failpoint without a limit fires at every hit. One that is unknown or disabled, or
/// whose count has run out, never does.
pub fn failpoint_fires_only_while_armed(property: &mut PropertyRunner<Script>) -> Verdict {
    let point = || named(&[POINT, POINT, "disk::write"]);
    let condition = option::weighted(0.25, select(vec![Condition::Always, Condition::AfterCount(1)]));
    let step = prop_oneof![
        3 => (point(), failing_action(), condition, option::of(0..3_u32))
            .prop_map(|(name, action, condition, count)| register(name, action, condition, count)),
        1 => (point(), failing_action()).prop_map(|(name, action)| set(name, action)),
        1 => point().prop_map(disable),
        10 => point().prop_map(check),
    ];
    let harmless_panics = [
        vec![disable("unknown".into())],
        vec![register(POINT.into(), counted(0, error()), None, Some(0))],
        vec![set(POINT.into(), Action::Panic("p".into())), check(POINT.into())],
    ];
    let burst = [
        set("first".into(), error()),
        set_others(BURST),
        set("last".into(), error()),
        check("first".into()),
        check("last".into()),
    ];

    let verdict = property
        .tolerating_panics(&harmless_panics, |property| {
            property.cases(192).forall(vec(step, 2..20), respects_limits)
        })
        .and_then(|| property.every_unless_panic(hits_around_changes(), respects_limits))
        .and_then(|| property.burst(&burst, respects_limits));

    let firing = [set(POINT.into(), error()), check(POINT.into())];
    property.require_progress(verdict, Progress::checked_by(&firing, respects_limits))
}

/// R13: concurrent hits never exceed a `count` or the `remaining` of a `CountedAction`, and undo no
/// `disable`.
pub fn concurrent_hits_never_exceed_a_count(property: &mut PropertyRunner<Script>) -> Verdict {
    // The sleep lets every task pass the limit's test before the first action finishes.
    let slow = Action::Sequence(vec![Action::Sleep(10), error()]);
    let sleeping = registrations(&slow).map(|registration| vec![registration, check_together(POINT.into(), 5)]);

    let with_check = |other| race(Op::Check, other, Schedule::default());
    let mut racing = Vec::from(registrations(&error()).map(|registration| vec![registration, with_check(Op::Check)]));
    racing.push(vec![
        register(POINT.into(), error(), None, Some(2)),
        with_check(Op::Disable),
        check(POINT.into()),
    ]);

    check_each(property, &sleeping, respects_limits_concurrently)
        .and_then(|| property.races(racing, respects_limits_concurrently))
}

fn respects_limits_concurrently(case: &Case<'_, Script>) -> Result<(), Violation> {
    respects_limits(case).map_err(|violation| violation.rule(CONCURRENCY_RULE))
}
