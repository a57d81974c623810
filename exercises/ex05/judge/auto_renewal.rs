//! The check that a guard keeps its lock.
//!
//! This is the only check that needs timely work of the submission, so it repeats a failed scenario
//! with longer leases.

use ex05_protocol::{Answer, Response, Script, Step, Term, Token, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::scenarios::{AGAIN, FIRST, Lease, NEXT, OTHER, SELDOM, configure_ticks};

/// The leases of successive attempts, in milliseconds.
const LEASES_MS: [u64; 4] = [80, 160, 320, 640];

/// The time for which `tick` alone must renew the lease, in halves of the lease. Other calls may
/// renew leases too.
const HALVES_WITH_TICKS_ALONE: u64 = 5;
/// The time for which cleanups and another client's requests then come too.
const HALVES_WITH_A_RIVAL: u64 = 4;

/// Returns the steps that take a guard with the given lease on the lock of [`FIRST`], and read its
/// token last.
type Scenario = fn(Term) -> Vec<Step>;

/// R10: a guard gets a free lock, and its lease is renewed while the guard lives and `tick` is
/// called.
pub fn guard_renews_its_lease_automatically(property: &mut PropertyRunner<Script>) -> Verdict {
    let scenarios: [Scenario; 3] = [
        rare_cleanups_or_other_guards_stop_the_renewals,
        other_calls_stop_the_renewals,
        drop_of_a_stale_guard_stops_the_renewals,
    ];

    let mut verdict = Verdict::Passed;
    for scenario in scenarios {
        let attempts = LEASES_MS.map(|lease_ms| attempt(scenario, lease_ms));
        verdict = verdict.and_then(|| property.retry(attempts, keeps_the_lock));
    }
    verdict
}

fn rare_cleanups_or_other_guards_stop_the_renewals(term: Term) -> Vec<Step> {
    let later = Lease { lock: "stock", ..AGAIN };
    let dropped = Lease { lock: "mail", ..NEXT }.by(FIRST);
    vec![
        configure_ticks(SELDOM),
        OTHER.guard(term),
        FIRST.guard(term),
        guard_token(FIRST.slot),
        later.guard(term),
        dropped.guard(term),
        drop_guard(dropped.slot),
    ]
}

fn other_calls_stop_the_renewals(term: Term) -> Vec<Step> {
    vec![
        FIRST.guard(term),
        guard_token(FIRST.slot),
        FIRST.by(NEXT).release(),
        release(FIRST.lock.into(), FIRST.client.into(), Token::Above(FIRST.slot)),
        FIRST.by(NEXT).renew(term),
        FIRST.renew(term),
    ]
}

fn drop_of_a_stale_guard_stops_the_renewals(term: Term) -> Vec<Step> {
    vec![
        FIRST.guard(term),
        guard_token(FIRST.slot),
        FIRST.release(),
        AGAIN.guard(term),
        guard_token(AGAIN.slot),
        drop_guard(FIRST.slot),
    ]
}

/// Returns a script that runs `scenario`, and then ticks for several leases.
fn attempt(scenario: Scenario, lease_ms: u64) -> Vec<Step> {
    let term = Term::Exact(lease_ms);
    let tick_for = |halves| tick_while_valid(FIRST.lock.into(), halves * lease_ms / 2);

    let mut script = scenario(term);
    script.push(tick_for(HALVES_WITH_TICKS_ALONE));
    for _ in 0..HALVES_WITH_A_RIVAL {
        script.extend([cleanup(), NEXT.acquire(term), tick_for(1)]);
    }
    script
}

/// Requires that the guard whose token was read last keeps its lock.
fn keeps_the_lock(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut watched_guard = None;
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::guard { g, .. }, Response::guard(answer)) if *g == FIRST.slot => {
                ensure!(
                    answer.value.is_ok(),
                    Violation::new(at, "a guard, because the lock is free", format!("{answer:?}"))
                );
            }
            (Step::guard_token { g }, Response::guard_token(answer)) if answer.value.0.is_some() => {
                watched_guard = Some(*g);
            }
            // The service has refused a successor, which other checks report.
            (Step::drop_guard { g }, _) if watched_guard == Some(*g) => return Ok(()),
            (_, Response::tick_while_valid(has_stayed_valid)) => {
                let expected = "true, because the guard lives and `tick` is called";
                ensure!(has_stayed_valid, Violation::new(at, expected, false));
            }
            (_, Response::try_acquire(answer)) => {
                let is_granted = matches!(answer.value, Answer::Acquired { .. });
                let expected = "a refusal, because a guard holds the lock";
                ensure!(!is_granted, Violation::new(at, expected, format!("{answer:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}
