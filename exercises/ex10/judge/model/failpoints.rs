//! The failpoints that a script registers without a condition, and the limits on how often they fire.

use std::collections::BTreeMap;

use ex10_protocol::{Action, Op, Step};
use judge::{Violation, ensure};

use crate::judge::calls::POINT;

/// The number of errors of an action without a limit.
const UNLIMITED: u32 = u32::MAX;

const OFF_RULE: &str = "R1: `maybe_fail` gives `Ok` for an unknown failpoint, and after `disable`.";
const FIRING_RULE: &str =
    "R1: without a limit, each `maybe_fail` gives the error of the action from the last `register` or `set`.";
const ACTION_RULE: &str =
    "R2: `maybe_fail` gives only the errors of the current action, at most `remaining` for a `CountedAction`.";
const COUNT_RULE: &str = "R3: `maybe_fail` runs a failpoint's action at most `count` times.";

/// One failpoint. The default is an unknown failpoint.
#[derive(Default)]
struct Point {
    /// The number of errors that the failpoint may still give.
    errors_left: u32,
    /// Whether each hit must give an error.
    must_fire: bool,
    /// The rule that limits `errors_left`. `None` if the failpoint is unknown or disabled.
    limit_rule: Option<&'static str>,
}

#[derive(Default)]
pub struct Failpoints {
    points: BTreeMap<String, Point>,
}

impl Failpoints {
    /// Records the change that `step` makes to the registry, if any.
    pub fn apply(&mut self, step: &Step) {
        match step {
            Step::register {
                name, action, count, ..
            } => self.register(name, action, count.unwrap_or(UNLIMITED)),
            Step::disable { name } => self.disable(name),
            Step::race { b: Op::Disable, .. } => self.disable(POINT),
            _ => {}
        }
    }

    fn point(&mut self, name: &str) -> &mut Point {
        self.points.entry(name.to_owned()).or_default()
    }

    /// Replaces a failpoint's action, which may then run `count` times.
    fn register(&mut self, name: &str, action: &Action, count: u32) {
        let point = self.point(name);
        let action_limit = most_errors(action);

        point.errors_left = action_limit.min(count);
        // A hit may run only one action of a sequence.
        let is_sequence = matches!(action, Action::Sequence(_));
        point.must_fire = point.errors_left == UNLIMITED && !is_sequence;
        point.limit_rule = Some(if count < action_limit { COUNT_RULE } else { ACTION_RULE });
    }

    fn disable(&mut self, name: &str) {
        self.points.remove(name);
    }

    /// Checks and records that a number of `hits` of the failpoint `name` gave a number of
    /// `errors`.
    pub fn check_hits(&mut self, at: usize, name: &str, hits: u32, errors: u32) -> Result<(), Violation> {
        let point = self.point(name);

        let allowed = point.errors_left;
        if errors > allowed {
            let violation = if hits == 1 {
                Violation::new(at, "Ok(())", "Err(_)")
            } else {
                Violation::new(at, format!("at most {allowed}"), errors)
            };
            let rule = point.limit_rule.unwrap_or(OFF_RULE);
            return Err(violation.rule(rule));
        }
        point.errors_left -= errors;

        let has_missed_a_hit = point.must_fire && errors < hits;
        ensure!(
            !has_missed_a_hit,
            Violation::new(at, "Err(Triggered(_))", "Ok(())").rule(FIRING_RULE)
        );
        Ok(())
    }
}

/// Returns the number of errors that `action` can give in all its runs.
fn most_errors(action: &Action) -> u32 {
    match action {
        Action::Off | Action::Sleep(_) => 0,
        Action::Return(_) => UNLIMITED,
        Action::Callback(failures) => u32::from(*failures),
        Action::CountedAction(remaining, inner) => most_errors(inner).min(*remaining),
        Action::Probability(_, inner) => most_errors(inner),
        Action::Sequence(actions) => actions.iter().map(most_errors).fold(0, u32::saturating_add),
    }
}
