//! Checks that a service makes progress. A service that never grants a lock breaks no other rule.

use ex05_protocol::{Answer, At, Response, Script, Step, Term, Timed, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use runner::Protocol;

use crate::judge::scenarios::{FIRST, LONG, Lease, NEXT, OTHER, SHORT, TICK_MS, expired};

/// Fails a vacuous pass: a new service must grant at least one of three different requests.
pub fn require_grant(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let third = Lease { lock: "stock", ..NEXT };
    let script = [
        FIRST.acquire(LONG),
        OTHER.by(NEXT).acquire(Term::Default),
        third.acquire(SHORT),
    ];

    let text = "`try_acquire` grants no lock, although all are free";
    let progress = Progress::new(&script, text, |response| match response {
        Response::try_acquire(answer) => matches!(answer.value, Answer::Acquired { .. }),
        _ => false,
    });
    property.require_progress(verdict, progress)
}

/// Fails a vacuous pass: a released lock must be granted again.
pub fn require_release(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let script = [FIRST.acquire(LONG), FIRST.release(), NEXT.acquire(LONG)];
    property.require_progress(verdict, Progress::checked_by(&script, every_call_succeeds))
}

/// R1, R3, R6: `try_acquire` grants a free, released or expired lock, with a token that
/// `is_valid` accepts.
pub fn locks_are_granted_and_become_free_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let reuse = [tick_expired(), cleanup(), NEXT.acquire(LONG), NEXT.validate()];
    let whole_lease = [FIRST.acquire(LONG), FIRST.validate(), FIRST.release(), pause(TICK_MS)];

    let release_keeps_the_lock = [&whole_lease[..], &reuse].concat();
    let second_lock_is_refused = vec![FIRST.acquire(LONG), OTHER.acquire(LONG), OTHER.validate()];
    let expiry_keeps_the_lock = expired(&reuse);

    let scripts = [release_keeps_the_lock, second_lock_is_refused, expiry_keeps_the_lock];
    property.every(shrink::never(scripts), every_call_succeeds)
}

fn every_call_succeeds(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut grant_rule = "R1: a free lock is granted.";
    for (at, step, response) in case.steps() {
        grant_rule = rule_of_next_grant(step).unwrap_or(grant_rule);
        let violation = |expected| Violation::new(at, expected, Script::show(response));

        match response {
            // That delays the next grant, which is harmless.
            Response::try_acquire(answer) if is_made_much_longer(step, answer) => return Ok(()),
            // A service may have a shortest lease. The lock then stays free.
            Response::try_acquire(answer) if is_short(step) && matches!(answer.value, Answer::Error(_)) => {}
            Response::try_acquire(answer) if !matches!(answer.value, Answer::Acquired { .. }) => {
                return Err(violation("Acquired, because the lock is free").rule(grant_rule));
            }
            // Either the grant or `is_valid` may be at fault, so no rule is named.
            Response::is_valid(answer) if !answer.value => {
                return Err(violation("true, because this lease was just granted"));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the rule that is broken if the lock is refused after `step`.
fn rule_of_next_grant(step: &Step) -> Option<&'static str> {
    match step {
        Step::release { .. } => Some("R3: a released lock is granted again."),
        Step::wait { .. } => Some("R6: an expired lock is granted again."),
        _ => None,
    }
}

/// Returns whether `step` has asked for a short lease, and got a lease that outlasts `wait`.
fn is_made_much_longer(step: &Step, answer: &Timed<Answer>) -> bool {
    let Answer::Acquired { expires_at, .. } = answer.value else {
        return false;
    };
    is_short(step) && answer.to.plus(At::SLACK).is_well_before(expires_at)
}

/// Returns whether `step` asks for a lease of a few milliseconds.
fn is_short(step: &Step) -> bool {
    matches!(
        step,
        Step::try_acquire {
            term: Term::Millis(_),
            ..
        }
    )
}
