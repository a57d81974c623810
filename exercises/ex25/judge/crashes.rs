//! Crashes a two-phase coordinator during a transaction, and applies a rule to the recovery.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{Crash, Received, Response, Script, Step, steps::recover};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::behaviors::{SLOW, reachable_behavior};
use crate::judge::lists::lists_up_to;
use crate::judge::scenarios::MAX_PARTICIPANTS;

/// A number of requests that is never reached, so that the crash comes after `execute` has
/// returned.
const AFTER_THE_END: u8 = u8::MAX;

/// A transaction whose coordinator has crashed, and which another coordinator has recovered.
pub struct CrashedTransaction<'a> {
    /// The index of the step in its script.
    pub at: usize,
    /// The behaviour of each participant.
    pub behaviors: &'a [Behavior],
    pub crash: &'a Crash,
}

impl CrashedTransaction<'_> {
    /// Returns the requests of both coordinators, in order of arrival.
    pub fn all_requests(&self) -> Vec<Received> {
        [self.crash.before.as_slice(), &self.crash.recovery.received].concat()
    }
}

/// A property of a crash and the following recovery.
pub type CrashRule = fn(&CrashedTransaction<'_>) -> Result<(), Violation>;

/// Checks `rule` on small groups, with a crash after each possible number of requests.
pub fn check_every_crash(property: &mut PropertyRunner<Script>, rule: CrashRule) -> Verdict {
    let mut groups = lists_up_to(&[Yes, SLOW, No, YesNeverAcks], 2);
    groups.extend([
        vec![Yes, SLOW, Yes],
        vec![Yes, Silent, No],
        vec![Yes, Silent],
        vec![DropsReply, Yes],
    ]);

    let scripts = groups.into_iter().map(crash_at_every_point);
    property.every(scripts, |case| check_crashes(case, rule))
}

/// Generates a script that crashes the coordinator of a random group at every point.
pub fn crashes_of_any_group() -> impl Strategy<Value = Vec<Step>> {
    vec(reachable_behavior(), 1..=MAX_PARTICIPANTS).prop_map(crash_at_every_point)
}

/// Returns a step for each number of requests after which the coordinator of `group` can crash, and
/// a step in which the coordinator crashes after `execute` has returned.
fn crash_at_every_point(group: Vec<Behavior>) -> Vec<Step> {
    // Each participant receives a request to vote and a decision.
    let all_requests = 2 * group.len() as u8;

    let crash_points = (0..=all_requests).chain([AFTER_THE_END]);
    crash_points.map(|requests| recover(group.clone(), requests)).collect()
}

/// Checks `rule` on each crash of a script, and that a coordinator which ran did something.
pub fn check_crashes(case: &Case<'_, Script>, rule: CrashRule) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::recover { behaviors, messages }, Response::recover(crash)) = (step, response) else {
            continue;
        };
        // Shrinking can remove all participants.
        if behaviors.is_empty() {
            continue;
        }

        let has_run = *messages > 0;
        if has_run && crash.before.is_empty() && crash.log.is_empty() {
            let violation = Violation::new(at, "Prepare is logged and sent", "nothing is logged or sent");
            return Err(violation.rule("`execute` asks the participants to vote."));
        }
        rule(&CrashedTransaction { at, behaviors, crash })?;
    }
    Ok(())
}
