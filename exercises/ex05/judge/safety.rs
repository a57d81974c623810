//! The critical checks. They call only core operations and accept every refusal, provided that the
//! service makes some progress.

use ex05_protocol::{Answer, At, Response, Script, Settings, Step, Term, Token, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

use crate::judge::histories::{stale_handles, successions};
use crate::judge::progress::require_grant;
use crate::judge::safety_model::{Rule, holds};
use crate::judge::scenarios::{
    AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SHORT, configure_rare_cleanups, expired, many, refused_calls, related,
    with_ticks, wrong_tokens,
};
use crate::judge::{FEWER, MANY, PAST_U8};

/// The number of random scripts in which leases expire.
const SLEEPING: u32 = 16;

/// More locks than a bounded table is likely to hold.
const LARGE_TABLE: u32 = 17_000;

/// Checks `rule` on `scripts`, on stale handles with other settings, then on generated histories.
fn check(property: &mut PropertyRunner<Script>, rule: Rule, mut scripts: Vec<Vec<Step>>) -> Verdict {
    for script in stale_handles() {
        scripts.push([vec![configure_rare_cleanups()], script].concat());
    }

    let verdict = property.tolerating_panics(&[refused_calls()], |property| {
        property
            .every(scripts, holds(rule))
            .and_then(|| property.cases(FEWER).forall(successions(false), holds(rule)))
            .and_then(|| property.cases(SLEEPING).forall(successions(true), holds(rule)))
    });
    require_grant(property, verdict)
}

/// R1, R3, R6, R10: a lock is not granted to another client until its holder gives it up or its
/// lease expires, whatever is done with other tokens, guards and locks.
pub fn held_lock_is_not_granted_to_another_client(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = stale_handles();
    scripts.extend(wrong_tokens(release, &FIRST.contend()));
    scripts.extend(related(|a, b| {
        let own = b.by(a);
        vec![
            a.by(b).release(),
            a.by(b).acquire(LONG),
            own.acquire(LONG),
            own.release(),
            a.contend(),
        ]
    }));
    scripts.extend(many(
        MANY,
        &[FIRST.acquire(LONG)],
        |lease| vec![lease.acquire(LONG)],
        &[FIRST.contend()],
    ));
    // A refused call neither frees the lock nor shortens its lease.
    let brief = Term::Millis(1);
    let after_brief_lease = [wait(), pause(4), tick_expired(), cleanup(), FIRST.contend()];
    for refused in [
        FIRST.acquire_too_long(),
        NEXT.acquire_too_long(),
        FIRST.renew_too_long(),
        NEXT.acquire(brief),
        NEXT.guard(brief),
        FIRST.by(NEXT).renew(brief),
        AGAIN.renew(brief),
    ] {
        scripts.push([&[FIRST.acquire(LONG), refused][..], &after_brief_lease].concat());
    }
    // Without a duration too, a lease lasts until the end that was returned.
    scripts.push([&[FIRST.acquire(Term::Default)][..], &after_brief_lease].concat());
    scripts.push(
        [
            &[FIRST.acquire(SHORT), FIRST.renew(Term::Default)][..],
            &after_brief_lease,
        ]
        .concat(),
    );
    for next in [AGAIN, NEXT] {
        // An earlier deadline belongs to a released, expired, extended or unrelated lease.
        let end = [next.acquire(LONG), wait(), tick_expired(), cleanup(), next.contend()];
        for start in [
            vec![FIRST.acquire(SHORT), FIRST.release()],
            expired(&[]),
            vec![FIRST.acquire(SHORT)],
            vec![OTHER.acquire(SHORT)],
        ] {
            scripts.push([&start[..], &end].concat());
        }
        // While it lives, a stale guard must not apply its short lease to the successor.
        let end = [drop_guard(FIRST.slot), pause(24), tick_expired(), next.contend()];
        scripts.push(with_ticks(&after_stale_guard(next, LONG), tick_expired, 16, &end));
    }
    for millis in [30, 120] {
        scripts.push(vec![
            FIRST.acquire(Term::Millis(millis)),
            FIRST.renew(LONG),
            pause(millis + 4),
            tick_expired(),
            cleanup(),
            FIRST.contend(),
        ]);
    }
    // A lease outlasts the default one.
    let start = [configure_rare_cleanups(), FIRST.acquire(LONG)];
    scripts.push(with_ticks(&start, tick_expired, 12, &[cleanup(), FIRST.contend()]));
    scripts.push(heartbeats());
    for sweep in [cleanup, tick_expired] {
        let start = [FIRST.acquire(Term::Exact(40))];
        scripts.push(with_ticks(&start, sweep, 28, &[FIRST.contend()]));
    }
    check(property, Rule::Exclusion, scripts).and_then(|| check_large_table(property))
}

/// Returns a script in which short renewals keep a lock for twice the maximum lease.
fn heartbeats() -> Vec<Step> {
    const LEASE_MS: u8 = 80;
    const PERIOD_MS: u8 = 12;

    let term = Term::Exact(LEASE_MS.into());
    let settings = Settings {
        default_ms: LEASE_MS.into(),
        max_ms: u64::from(LEASE_MS) + 1,
        ..Settings::default()
    };

    let mut script = vec![configure(settings), FIRST.acquire(term)];
    for _ in 0..(2 * LEASE_MS).div_ceil(PERIOD_MS) {
        script.extend([
            pause(PERIOD_MS),
            FIRST.renew(term),
            tick_expired(),
            cleanup(),
            NEXT.acquire(term),
        ]);
    }
    script
}

/// Helper: requires that no lock is evicted from a large table. Code that is too slow for it loses
/// the points of the budgets instead.
fn check_large_table(property: &mut PropertyRunner<Script>) -> Verdict {
    property.burst(&[contend_for_many(LARGE_TABLE)], |case| {
        for (at, _, response) in case.steps() {
            if let Response::contend_for_many(shared) = response {
                let actual = "a held lock is granted to a second client";
                ensure!(*shared == 0, Violation::new(at, "a refusal of each held lock", actual));
            }
        }
        Ok(())
    })
}

/// Releases a guard's lock by hand, and grants it to `next` while the guard lives.
fn after_stale_guard(next: Lease<'_>, term: Term) -> [Step; 4] {
    [
        FIRST.guard(Term::Exact(20)),
        guard_token(FIRST.slot),
        FIRST.release(),
        next.acquire(term),
    ]
}

/// R2: each grant of a free lock has a greater token than all earlier grants, after any releases,
/// expiries and cleanups, with or without a guard.
pub fn tokens_increase_in_every_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = many(PAST_U8, &[], |lease| vec![lease.acquire(LONG)], &[]);
    scripts.extend(many(MANY, &[], |_| vec![FIRST.acquire(LONG), FIRST.release()], &[]));
    for next in [AGAIN, NEXT] {
        scripts.push(expired(&[next.acquire(LONG), OTHER.acquire(LONG)]));
        scripts.push(expired(&[
            next.guard(LONG),
            guard_token(next.slot),
            OTHER.acquire(LONG),
        ]));
        scripts.extend([cleanup, tick_expired].map(|sweep| expired(&[sweep(), next.acquire(LONG)])));
    }
    // A refused request takes no token back.
    scripts.push(vec![FIRST.acquire(LONG), NEXT.acquire_too_long(), OTHER.acquire(LONG)]);
    check(property, Rule::Order, scripts)
}

/// R5, R4, R6, R10: `is_valid` and `renew` accept only the token of the current lease, and a token
/// that was once invalid is never valid again.
pub fn stale_token_is_never_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = stale_handles();
    scripts.extend(wrong_tokens(
        |lock, client, token| renew(lock, client, token, LONG),
        &FIRST.validate(),
    ));
    scripts.extend(wrong_tokens(|lock, _, token| is_valid(lock, token), &FIRST.validate()));
    scripts.extend(related(|a, b| {
        vec![is_valid(b.lock.into(), Token::Of(a.slot)), a.by(b).renew(LONG)]
    }));
    // Neither validating, renewing nor a refused call extends a lease beyond the end it was given.
    scripts.push(with_ticks(&[FIRST.acquire(SHORT)], || FIRST.validate(), 20, &[]));
    let refused = [
        FIRST.acquire(SHORT),
        FIRST.by(NEXT).renew(LONG),
        AGAIN.renew(LONG),
        FIRST.contend(),
    ];
    scripts.push([&refused[..], &[wait(), FIRST.validate()]].concat());
    let renewed = [FIRST.acquire(Term::Exact(20)), FIRST.renew(Term::Exact(20))];
    scripts.push(with_ticks(&renewed, || FIRST.validate(), 48, &[]));
    scripts.push(expired(&[FIRST.renew(Term::Default), cleanup(), FIRST.renew(LONG)]));
    // A refused guard does not renew the holder's lease.
    let contested = [FIRST.acquire(Term::Exact(20)), NEXT.guard(Term::Exact(20))];
    scripts.push(with_ticks(&contested, tick_expired, 28, &[FIRST.validate()]));
    // A guard that has lost its lease neither revives it nor renews a later one.
    let lapsed = [
        FIRST.guard(SHORT),
        guard_token(FIRST.slot),
        wait(),
        FIRST.validate(),
        tick_expired(),
    ];
    scripts.push(with_ticks(&lapsed, || FIRST.validate(), 12, &[]));
    for next in [AGAIN, NEXT] {
        let start = after_stale_guard(next, Term::Exact(32));
        scripts.push(with_ticks(
            &start,
            tick_expired,
            40,
            &[next.validate(), FIRST.validate()],
        ));
    }
    check(property, Rule::Fencing, scripts)
}

/// R1, R3, R4, R6, R10: a free lock is granted with a valid token and can be renewed. After a
/// release, an expiry or the drop of its guard, then ticks and a cleanup, it is granted again.
pub fn locks_are_granted_and_become_free_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let reuse = [tick_expired(), cleanup(), NEXT.acquire(LONG), NEXT.validate()];
    let released = [
        FIRST.acquire(LONG),
        FIRST.validate(),
        FIRST.renew(LONG),
        FIRST.release(),
        pause(4),
    ];
    let both = [
        FIRST.acquire(LONG),
        OTHER.guard(LONG),
        guard_token(OTHER.slot),
        OTHER.validate(),
    ];
    // The lock may stay held until the guard's last lease expires.
    let dropped = [FIRST.guard(Term::Exact(100)), drop_guard(FIRST.slot)];
    let scripts = [
        [&released[..], &reuse].concat(),
        both.to_vec(),
        expired(&reuse),
        with_ticks(&dropped, tick_expired, 212, &reuse),
    ];
    property.every(shrink::never(scripts), every_call_succeeds)
}

fn every_call_succeeds(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut grant_rule = "R1: a free lock is granted.";
    for (at, step, response) in case.steps() {
        match step {
            Step::release { .. } => grant_rule = "R3: a released lock is granted again.",
            Step::wait { .. } => grant_rule = "R6: an expired lock is granted again.",
            Step::drop_guard { .. } => grant_rule = "R10: a lock is granted again after the drop of its guard.",
            _ => {}
        }

        let (succeeds, expected) = match response {
            Response::try_acquire(answer) => {
                // A short lease that was made much longer delays the next grant, which is harmless.
                if let (
                    Step::try_acquire {
                        term: Term::Millis(_), ..
                    },
                    Answer::Acquired { expires_at, .. },
                ) = (step, &answer.value)
                    && answer.to.plus(At::SLACK).is_well_before(*expires_at)
                {
                    return Ok(());
                }
                (
                    matches!(answer.value, Answer::Acquired { .. }),
                    "Acquired, because the lock is free",
                )
            }
            Response::guard(answer) => (answer.value, "a guard, because the lock is free"),
            Response::is_valid(answer) => (answer.value, "true, because this lease was just granted"),
            Response::renew(answer) => (answer.value.is_ok(), "Ok, because the caller holds the lock"),
            _ => continue,
        };
        if succeeds {
            continue;
        }

        let violation = Violation::new(at, expected, Script::show(response));
        return Err(match response {
            Response::try_acquire(_) => violation.rule(grant_rule),
            Response::guard(_) => violation.rule("R10: a guard acquires a free lock."),
            Response::renew(_) => violation.rule("R4: the holder can renew its lease."),
            // Either the grant or `is_valid` may be at fault.
            _ => violation,
        });
    }
    Ok(())
}
