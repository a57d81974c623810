//! Checks of acquisition, release and fencing tokens.

use ex05_protocol::{HOUR_MS, Script, Settings, Step, Term, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{acquiring, after, client, lock, long, own_lease, releasing, script, slot};
use crate::judge::progress::require_release;
use crate::judge::scenarios::{AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SHORT, expired};
use crate::judge::{CASES, NOTICEABLE_MS, Rule, check};

/// R1: for a held lock, `try_acquire` returns `AlreadyHeld` with the holder and the end of its
/// lease.
pub fn one_client_at_a_time_holds_a_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let rules = &[Rule::Grant, Rule::AlreadyHeld];
    check(property.cases(CASES), rules, script(acquiring(), 16), &[])
}

/// R1: `try_acquire` grants a lease from now, for the requested duration or else the default.
pub fn a_lease_lasts_as_long_as_asked(property: &mut PropertyRunner<Script>) -> Verdict {
    let term = prop_oneof![2 => long(), 1 => Just(Term::Default)];
    let requests =
        (slot(), lock(), client(), term).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    let generated = after(configuring_the_default(), script(requests, 8));

    let expired_duration_is_inherited = [AGAIN, NEXT].map(|next| expired(&[next.acquire(Term::Default)]));
    let released_start_is_inherited = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        pause(NOTICEABLE_MS),
        AGAIN.acquire(SHORT),
    ];

    let fixed = [expired_duration_is_inherited.into(), vec![released_start_is_inherited]];
    check(property.cases(CASES), &[Rule::Duration], generated, &fixed)
}

/// Generates a default lease of several hours that is not a whole number of seconds.
fn configuring_the_default() -> impl Strategy<Value = Vec<Step>> {
    const FRACTION_MS: u64 = 750;

    (1..100_u64).prop_map(|hours| {
        vec![configure(Settings {
            default_ms: hours * HOUR_MS + FRACTION_MS,
            ..Settings::default()
        })]
    })
}

/// Generates operations of two clients on one lock. Each releases with its own latest token.
fn two_clients() -> impl Strategy<Value = Step> {
    let lease = || select(vec![FIRST, NEXT]);
    prop_oneof![
        (lease(), long()).prop_map(|(lease, term)| lease.acquire(term)),
        lease().prop_map(Lease::release),
    ]
}

/// R3: a lock is free as soon as its holder releases it.
pub fn a_released_lock_is_free_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    // Only the holder releases, and only once. Other releases have checks of their own.
    let turn = (select(vec![FIRST, NEXT, OTHER]), long());
    let turn = turn.prop_map(|(lease, term)| [lease.acquire(term), lease.release()]);
    let generated = vec(turn, 2..8).prop_map(|turns| turns.concat());

    check(property.cases(CASES), &[Rule::Release, Rule::Grant], generated, &[])
}

/// R3: a repeated `release` succeeds as long as no client has acquired the lock since.
pub fn repeated_release_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    let only_the_last_release_is_remembered = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        OTHER.acquire(LONG),
        OTHER.release(),
        FIRST.release(),
    ];

    let fixed = [vec![only_the_last_release_is_remembered]];
    let generated = script(two_clients(), 20);
    let verdict = check(property.cases(CASES), &[Rule::ReleaseAgain], generated, &fixed);
    require_release(property, verdict)
}

/// R5: `is_valid` accepts the token of a lock's current lease until that lease ends.
pub fn the_token_of_the_holder_is_valid(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => own_lease().prop_map(|lease| lease.acquire(LONG)),
        1 => releasing(),
        3 => own_lease().prop_map(Lease::validate),
    ];
    check(property.cases(CASES), &[Rule::Valid], script(steps, 20), &[])
}
