//! Checks of acquisition, release and fencing tokens.

use ex05_protocol::{HOUR_MS, Script, Settings, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{acquiring, after, client, everything_held, lock, long, releasing, script, slot, token};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, Lease, NEXT, SHORT, TOO_LONG, expired, many, related, wrong_tokens};
use crate::judge::{CASES, MANY, NOTICEABLE_MS, PAST_U8, PAST_U16_MS, PAST_U32_MS, Rule, check};

/// R1: a free lock is granted, and a held lock is refused to other clients.
pub fn one_client_at_a_time_holds_a_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let inexact_name_comparison =
        related(|held, similar| vec![held.by(similar).acquire(LONG), similar.acquire(LONG), held.contend()]);
    let table_is_bounded = many(
        MANY,
        &[FIRST.acquire(LONG)],
        |lease| vec![lease.acquire(LONG)],
        &[FIRST.contend()],
    );

    let fixed = [inexact_name_comparison, table_is_bounded];
    check(property.cases(CASES), &[Rule::Grant], script(acquiring(), 16), &fixed)
}

/// R1: `AlreadyHeld` gives the holder and the end of its lease.
pub fn already_held_returns_the_holder_and_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    let holder_is_normalised = related(|held, _| vec![held.contend()]);
    let expired_holder_is_named = expired(&[NEXT.acquire(LONG), AGAIN.acquire(LONG)]);

    let fixed = [holder_is_normalised, vec![expired_holder_is_named]];
    check(
        property.cases(CASES),
        &[Rule::AlreadyHeld],
        script(acquiring(), 16),
        &fixed,
    )
}

/// R1: a lease lasts for the requested duration, or for the default if none is given.
pub fn a_lease_lasts_as_long_as_asked(property: &mut PropertyRunner<Script>) -> Verdict {
    let term = prop_oneof![2 => long(), 1 => Just(Term::Default)];
    let requests =
        (slot(), lock(), client(), term).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    let generated = after(configuring_the_default(), script(requests, 8));

    let durations_ms = [1, 50, 999, 1500, PAST_U16_MS, PAST_U32_MS];
    let duration_is_rounded = durations_ms.map(|millis| vec![FIRST.acquire(Term::Exact(millis))]);
    let expired_duration_is_inherited = [AGAIN, NEXT].map(|next| expired(&[next.acquire(Term::Default)]));
    let released_start_is_inherited = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        pause(NOTICEABLE_MS),
        AGAIN.acquire(SHORT),
    ];

    let fixed = [
        duration_is_rounded.into(),
        expired_duration_is_inherited.into(),
        vec![released_start_is_inherited],
    ];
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

/// R1, R5: a client that requests a lock that it already holds still holds it afterwards.
pub fn repeated_acquire_by_the_holder_keeps_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let mostly_first = prop_oneof![5 => Just(FIRST), 1 => Just(NEXT)];
    let steps = prop_oneof![
        2 => (mostly_first, slot(), long()).prop_map(|(lease, slot, term)| Lease { slot, ..lease }.acquire(term)),
        1 => slot().prop_map(|slot| Lease { slot, ..FIRST }.validate()),
    ];

    // A refused request of the holder may shorten its lease, but not end it.
    let refused_request_frees_the_lock = vec![FIRST.acquire(LONG), FIRST.acquire(TOO_LONG), FIRST.contend()];

    let rules = &[Rule::Grant, Rule::Exclusion, Rule::Valid, Rule::Invalid];
    check(
        property.cases(CASES),
        rules,
        script(steps, 14),
        &[vec![refused_request_frees_the_lock]],
    )
}

/// R2: each grant has a greater token than all earlier grants, across all locks.
pub fn tokens_increase_across_all_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let requests = (slot(), "[a-z]{1,4}", client(), long());
    let steps = requests.prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    check(property.cases(CASES), &[Rule::Order], script(steps, 16), &[])
}

/// R2, R3: tokens keep increasing after a release.
pub fn tokens_increase_after_a_release(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => acquiring(), 1 => releasing()];
    check(property.cases(CASES), &[Rule::Order], script(steps, 24), &[])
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
    let similar_lock_is_released_too = related(|held, similar| {
        vec![
            similar.by(held).acquire(LONG),
            held.release(),
            similar.contend(),
            held.contend(),
        ]
    });

    let rules = &[Rule::Release, Rule::Grant];
    check(
        property.cases(CASES),
        rules,
        script(two_clients(), 16),
        &[similar_lock_is_released_too],
    )
}

/// R3: only the holder can release a lock, even if another client has the right token.
pub fn another_client_cannot_release(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => acquiring(), 3 => releasing()];
    let inexact_name_comparison = related(|held, similar| vec![held.by(similar).release(), held.contend()]);

    let rules = &[Rule::ReleaseClient, Rule::Grant];
    check(
        property.cases(CASES),
        rules,
        script(steps, 16),
        &[inexact_name_comparison],
    )
}

/// Generates a release with any token.
fn releasing_with_any_token() -> impl Strategy<Value = Step> {
    (lock(), client(), token()).prop_map(|(lock, client, token)| release(lock, client, token))
}

/// R3: a lock cannot be released with any token but that of its current lease.
pub fn release_with_a_wrong_token_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => acquiring(), 3 => releasing_with_any_token()];
    let generated = after(everything_held(long()), script(steps, 12));

    let inexact_token_comparison = wrong_tokens(release, &FIRST.contend());
    let old_token_frees_the_next_lease = [AGAIN, NEXT].map(|next| {
        vec![
            FIRST.acquire(LONG),
            FIRST.release(),
            next.acquire(LONG),
            FIRST.release(),
            next.contend(),
        ]
    });

    let fixed = [inexact_token_comparison, old_token_frees_the_next_lease.into()];
    check(
        property.cases(CASES),
        &[Rule::ReleaseToken, Rule::Grant],
        generated,
        &fixed,
    )
}

/// R3: repeating a release succeeds as long as no client has acquired the lock since.
pub fn repeated_release_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    let released = [FIRST.acquire(LONG), FIRST.release()];
    let old_releases_are_forgotten = many(
        MANY,
        &released,
        |lease| vec![lease.acquire(LONG), lease.release()],
        &[FIRST.release()],
    );
    let inexact_name_comparison =
        related(|held, similar| vec![held.release(), similar.acquire(LONG), similar.release(), held.release()]);
    let cleanup_or_refusal_forgets_the_release = vec![
        FIRST.acquire(SHORT),
        FIRST.release(),
        FIRST.acquire(TOO_LONG),
        wait(),
        cleanup(),
        FIRST.release(),
    ];

    let fixed = [
        old_releases_are_forgotten,
        inexact_name_comparison,
        vec![cleanup_or_refusal_forgets_the_release],
    ];
    check(
        property.cases(CASES),
        &[Rule::ReleaseAgain, Rule::Grant],
        script(two_clients(), 20),
        &fixed,
    )
}

/// R5: only the token of the lock's current lease is valid.
pub fn only_the_token_of_the_holder_is_valid(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => acquiring(),
        1 => releasing(),
        3 => (lock(), token()).prop_map(|(lock, token)| is_valid(lock, token)),
    ];

    let inexact_name_comparison = related(|held, similar| {
        let on_similar_lock = is_valid(similar.lock.into(), Token::Of(held.slot));
        vec![
            on_similar_lock,
            similar.acquire(LONG),
            held.validate(),
            held.release(),
            held.validate(),
        ]
    });
    let inexact_token_comparison = wrong_tokens(|lock, _, token| is_valid(lock, token), &FIRST.validate());
    let stored_token_is_truncated = many(
        PAST_U8,
        &[FIRST.acquire(LONG)],
        |lease| vec![lease.acquire(LONG), lease.validate()],
        &[FIRST.validate()],
    );

    let fixed = [
        inexact_name_comparison,
        inexact_token_comparison,
        stored_token_is_truncated,
    ];
    check(
        property.cases(CASES),
        &[Rule::Valid, Rule::Invalid],
        script(steps, 20),
        &fixed,
    )
}

/// R3: `release` returns `NotHolder` to another client, and `InvalidFencingToken` with both tokens
/// for a wrong token.
pub fn failed_release_returns_the_specified_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(everything_held(long()), script(releasing_with_any_token(), 8));
    let extreme_token_is_misreported = wrong_tokens(release, &FIRST.by(NEXT).release());
    check(
        property.cases(CASES),
        &[Rule::ErrorDetails],
        generated,
        &[extreme_token_is_misreported],
    )
}
