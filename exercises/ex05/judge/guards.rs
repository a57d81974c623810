//! Checks of lock guards. Scripts use few guards, because each may own a thread that is slow to
//! end.

use ex05_protocol::{Script, Slot, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{acquiring, after, client, lock, long, script};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, OTHER, SHORT, SHORT_MS, TICK_MS, expired, with_ticks};
use crate::judge::{NOTICEABLE_MS, Rule, SLEEPING_CASES, check};

/// The number of generated scripts in a check that does not sleep.
const CASES: u32 = 20;

/// The lease of a guard that is renewed during a script.
const RENEWED: Term = Term::Exact(RENEWED_MS as u64);
const RENEWED_MS: u8 = 40;
/// The time after which that guard is within its renewal margin, in milliseconds.
const WITHIN_MARGIN_MS: u8 = RENEWED_MS / 2 + 2 * TICK_MS;
/// The time after which its first lease is over, in milliseconds.
const PAST_RENEWED_MS: u8 = RENEWED_MS + 2 * TICK_MS;

/// Generates a slot that no plain lease uses.
fn guard_slot() -> impl Strategy<Value = Slot> {
    10..12_u8
}

/// Generates one or two guards, followed by `steps`.
fn guarded(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    let guards =
        (guard_slot(), lock(), client(), long()).prop_map(|(g, lock, client, term)| guard(g, lock, client, term));
    after(script(guards, 3), script(steps, longest))
}

/// R10: a guard is granted only for a free lock, gets a new token, and excludes other clients.
pub fn a_guard_holds_its_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(script(acquiring(), 4), guarded(acquiring(), 8));
    let guards_have_a_table_of_their_own = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        AGAIN.guard(LONG),
        guard_token(AGAIN.slot),
        NEXT.guard(LONG),
        FIRST.contend(),
        OTHER.acquire(LONG),
    ];

    let rules = &[Rule::Guard, Rule::Grant, Rule::Order];
    check(
        property.cases(CASES),
        rules,
        generated,
        &[vec![guards_have_a_table_of_their_own]],
    )
}

/// R10, R2, R5: a guard acquires a free lock, and reports that lock and its own token.
pub fn guard_returns_its_lock_id_and_token(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => guard_slot().prop_map(guard_token),
        1 => guard_slot().prop_map(guard_lock),
        2 => (lock(), guard_slot()).prop_map(|(lock, g)| is_valid(lock, Token::Of(g))),
        1 => acquiring(),
        1 => lock().prop_map(info),
    ];
    let generated = after(script(acquiring(), 3), guarded(steps, 12));

    let token_is_looked_up = vec![
        FIRST.guard(LONG),
        guard_token(FIRST.slot),
        FIRST.release(),
        AGAIN.acquire(LONG),
        guard_token(FIRST.slot),
        FIRST.validate(),
    ];
    let start = [FIRST.guard(RENEWED), guard_token(FIRST.slot)];
    let renewal_changes_the_token = with_ticks(&start, tick_expired, WITHIN_MARGIN_MS, &[FIRST.info()]);
    let expired_token_is_inherited = [AGAIN, NEXT].map(|next| expired(&[next.guard(LONG), guard_token(next.slot)]));

    let fixed = [
        vec![token_is_looked_up, renewal_changes_the_token],
        expired_token_is_inherited.into(),
    ];
    let rules = &[Rule::Guard, Rule::GuardIdentity, Rule::Valid, Rule::Invalid, Rule::Info];
    check(property.cases(CASES), rules, generated, &fixed)
}

/// R10: `time_remaining` is the time left until the lock's current `expires_at`.
pub fn guard_time_remaining_matches_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    const ALMOST_TWO_SECONDS: Term = Term::Exact(1900);

    let query = || vec![FIRST.info(), remaining(FIRST.slot), FIRST.info()];
    let start =
        (long(), NOTICEABLE_MS..2 * NOTICEABLE_MS).prop_map(|(term, millis)| vec![FIRST.guard(term), pause(millis)]);
    let generated = after(start, Just(query()));

    let renewals_are_ignored = with_ticks(&[FIRST.guard(RENEWED)], tick_expired, PAST_RENEWED_MS, &query());
    let time_is_rounded = vec![FIRST.guard(ALMOST_TWO_SECONDS), remaining(FIRST.slot)];

    let fixed = [vec![renewals_are_ignored, time_is_rounded]];
    check(property.cases(SLEEPING_CASES), &[Rule::Remaining], generated, &fixed)
}

/// R10: once a guard is dropped or its lock released, the lock is free by the next tick and the
/// guard renews nothing.
pub fn a_dropped_guard_frees_its_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => guard_slot().prop_map(drop_guard),
        2 => Just(tick_expired()),
        3 => acquiring(),
    ];

    let tick_frees_only_one_lock = vec![
        FIRST.guard(LONG),
        OTHER.guard(LONG),
        drop_guard(FIRST.slot),
        drop_guard(OTHER.slot),
        tick_expired(),
        FIRST.contend(),
        OTHER.contend(),
    ];
    let end = [drop_guard(FIRST.slot), tick_expired(), FIRST.contend()];
    let renewed_lease_is_not_freed = with_ticks(&[FIRST.guard(RENEWED)], tick_expired, PAST_RENEWED_MS, &end);

    let start = [
        FIRST.guard(SHORT),
        drop_guard(FIRST.slot),
        tick_expired(),
        AGAIN.acquire(SHORT),
    ];
    let dropped_guard_renews = with_ticks(&start, tick_expired, 2 * SHORT_MS, &[FIRST.contend()]);

    let fixed = [
        vec![
            tick_frees_only_one_lock,
            renewed_lease_is_not_freed,
            dropped_guard_renews,
        ],
        guard_of_a_released_lease_renews(),
    ];
    check(property.cases(CASES), &[Rule::Grant], guarded(steps, 12), &fixed)
}

/// Returns scripts in which a guard outlives its release, with or without a later lease of its lock.
fn guard_of_a_released_lease_renews() -> Vec<Vec<Step>> {
    const GUARD: Term = Term::Exact(RENEWED_MS as u64 / 2);

    let mut scripts = Vec::new();
    for later_request in [None, Some(AGAIN.acquire(RENEWED)), Some(NEXT.acquire(RENEWED))] {
        let mut start = vec![FIRST.guard(GUARD), guard_token(FIRST.slot), FIRST.release()];
        start.extend(later_request);
        scripts.push(with_ticks(&start, tick_expired, PAST_RENEWED_MS, &[FIRST.contend()]));
    }
    scripts
}
