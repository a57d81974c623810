//! The checks that guards keep their locks.
//!
//! Only these checks need timely work of the submission, so they repeat a failed scenario
//! with longer leases.

use ex05_protocol::{Answer, Response, Script, Step, Term, Token, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::corners::{configure_leases, unusual_names};
use crate::judge::guards::contender_gets_each_lock;
use crate::judge::scenarios::{AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SELDOM, TICK_MS, configure_ticks};
use crate::judge::{Rule, obeys};

/// The largest number of guards, each of which may own a thread.
const MANY_GUARDS: u8 = 65;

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

/// R10: guards work with any names, in large numbers, and for many times the maximum lease.
pub fn guards_handle_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let names_are_changed = unusual_names().into_iter().map(|name| {
        let lease = FIRST.named(&name);
        let reads = [guard_lock(lease.slot), guard_token(lease.slot), lease.validate()];
        [&[lease.guard(LONG), lease.contend()][..], &reads].concat()
    });
    let rules = &[Rule::Guard, Rule::GuardIdentity, Rule::AlreadyHeld, Rule::Valid];

    property.corners(|property| {
        property
            .every(names_are_changed, obeys(rules))
            .and_then(|| property.retry([32, 96, 320].map(renewals_run_out), keeps_the_lock))
            .and_then(|| property.retry(LEASES_MS.map(some_guards_are_left_out), keeps_the_lock))
            .and_then(|| {
                property.retry(
                    [TICK_MS, 50, 250].map(some_drops_are_left_out),
                    contender_gets_each_lock,
                )
            })
    })
}

/// Returns a script in which a guard lives for nine maximal leases, which takes at least 17 renewals
/// at the default margin.
fn renewals_run_out(lease_ms: u64) -> Vec<Step> {
    vec![
        configure_leases(lease_ms),
        FIRST.guard(Term::Exact(lease_ms)),
        guard_token(FIRST.slot),
        tick_while_valid(FIRST.lock.into(), 9 * lease_ms),
    ]
}

/// Returns the step of `each_guard` for [`MANY_GUARDS`] numbered locks.
fn for_each_guard(each_guard: impl Fn(Lease<'_>) -> Step) -> Vec<Step> {
    let step = |slot| {
        let lock = format!("lock-{slot}");
        each_guard(Lease {
            slot,
            lock: &lock,
            ..FIRST
        })
    };
    (0..MANY_GUARDS).map(step).collect()
}

/// Returns a script in which many guards must outlast their first lease.
fn some_guards_are_left_out(lease_ms: u64) -> Vec<Step> {
    let mut script = for_each_guard(|lease| lease.guard(Term::Exact(lease_ms)));
    script.extend([guard_token(0), tick_while_valid("lock-0".into(), lease_ms * 5 / 4)]);
    script.extend(for_each_guard(|lease| lease.contend()));
    script
}

/// Returns a script in which many guards are dropped before one tick.
fn some_drops_are_left_out(pause_ms: u8) -> Vec<Step> {
    let mut script = for_each_guard(|lease| lease.guard(LONG));
    script.extend(for_each_guard(|lease| drop_guard(lease.slot)));
    script.extend([pause(pause_ms), tick_expired()]);
    script.extend(for_each_guard(|lease| lease.contend()));
    script
}
