//! Checks of lease renewal.

use ex05_protocol::{HOUR_MS, Script, Settings, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{
    OWN_LEASES, after, client, everything_held, lock, long, own_lease, releasing, script, slot, token,
};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, Lease, NEXT, many, related, wrong_tokens};
use crate::judge::{CASES, NOTICEABLE_MS, PAST_U8, PAST_U16_MS, PAST_U32_MS, Rule, check};

/// A renewal that moves the end of a [`LONG`] lease, wherever it is counted from.
const LONGER: Term = Term::Hours(2);

/// Acquires [`OWN_LEASES`] for different durations, and then generates `steps`.
fn after_own_leases(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let terms = [1, 3, 8].map(Term::Hours);
    let acquisitions = OWN_LEASES
        .into_iter()
        .zip(terms)
        .map(|(lease, term)| lease.acquire(term));
    after(Just(Vec::from_iter(acquisitions)), script(steps, 12))
}

/// Generates renewals of [`OWN_LEASES`] by their holder.
fn renewing_own_lease(term: impl Strategy<Value = Term>) -> impl Strategy<Value = Step> {
    (own_lease(), term).prop_map(|(lease, term)| lease.renew(term))
}

fn renew_for_longer(lock: String, client: String, token: Token) -> Step {
    renew(lock, client, token, LONGER)
}

/// R4: a renewal extends the lease, from now or from its old end, and changes nothing else.
pub fn a_renewal_prolongs_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    const FIRST_TERM: Term = Term::Exact(200);

    let term = prop_oneof![3 => long(), 1 => Just(Term::Default)];
    let steps = prop_oneof![
        3 => renewing_own_lease(term),
        2 => own_lease().prop_map(Lease::info),
        1 => own_lease().prop_map(Lease::contend),
    ];

    let renewals_are_limited = many(
        PAST_U8,
        &[FIRST.acquire(LONG)],
        |_| vec![FIRST.renew(LONG)],
        &[FIRST.info()],
    );
    let extension_is_rounded = [999, 1999, PAST_U16_MS, PAST_U32_MS].map(|millis| {
        vec![
            FIRST.acquire(FIRST_TERM),
            pause(NOTICEABLE_MS),
            FIRST.renew(Term::Exact(millis)),
            FIRST.info(),
        ]
    });
    let metadata_or_token_changes = vec![
        FIRST.acquire_with("pid"),
        FIRST.renew(LONG),
        metadata(FIRST.lock.into()),
        FIRST.release(),
        FIRST.info(),
    ];

    let fixed = [
        renewals_are_limited,
        extension_is_rounded.into(),
        vec![metadata_or_token_changes, maximum_limits_the_total_time()],
    ];
    let rules = &[
        Rule::Renew,
        Rule::Extension,
        Rule::Info,
        Rule::AlreadyHeld,
        Rule::Metadata,
        Rule::Release,
    ];
    check(property.cases(CASES), rules, after_own_leases(steps), &fixed)
}

/// Returns a script that keeps a lock for longer than the maximum, which limits only each extension.
fn maximum_limits_the_total_time() -> Vec<Step> {
    let settings = Settings {
        max_ms: HOUR_MS,
        ..Settings::default()
    };
    vec![
        configure(settings),
        FIRST.acquire(LONG),
        pause(NOTICEABLE_MS),
        FIRST.renew(LONG),
        FIRST.renew(Term::Default),
        FIRST.renew(Term::Default),
    ]
}

/// R4: only the holder can renew a lease, even if another client has the right token.
pub fn another_client_cannot_renew(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewing =
        (lock(), client(), slot(), long()).prop_map(|(lock, client, t, term)| renew(lock, client, Token::Of(t), term));
    let steps = prop_oneof![3 => renewing, 1 => lock().prop_map(info)];
    let generated = after(everything_held(long()), script(steps, 12));

    let inexact_name_comparison = related(|held, similar| vec![held.by(similar).renew(LONGER), held.info()]);
    check(
        property.cases(CASES),
        &[Rule::RenewClient, Rule::End],
        generated,
        &[inexact_name_comparison],
    )
}

/// R4: a lease cannot be renewed with any token but its own.
pub fn renew_with_a_wrong_token_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewing = (own_lease(), token(), long())
        .prop_map(|(lease, token, term)| renew(lease.lock.into(), lease.client.into(), token, term));
    let steps = prop_oneof![3 => renewing, 1 => lock().prop_map(info)];

    let inexact_token_comparison = wrong_tokens(renew_for_longer, &FIRST.info());
    let old_token_renews_the_next_lease = vec![
        FIRST.acquire(LONG),
        FIRST.release(),
        AGAIN.acquire(LONG),
        FIRST.renew(LONG),
    ];

    let fixed = [inexact_token_comparison, vec![old_token_renews_the_next_lease]];
    check(
        property.cases(CASES),
        &[Rule::RenewToken, Rule::End],
        after_own_leases(steps),
        &fixed,
    )
}

/// R4: a lock that was released has no lease to renew, and stays free.
pub fn a_released_lock_cannot_be_renewed(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => own_lease().prop_map(Lease::release),
        1 => releasing(),
        3 => renewing_own_lease(long()),
        1 => own_lease().prop_map(Lease::validate),
    ];
    check(
        property.cases(CASES),
        &[Rule::RenewFree, Rule::Invalid],
        after_own_leases(steps),
        &[],
    )
}

/// R4: `renew` returns `NotHolder` to another client, and `InvalidFencingToken` with both tokens
/// for a wrong token.
pub fn failed_renew_returns_the_specified_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = (lock(), client(), token()).prop_map(|(lock, client, token)| renew_for_longer(lock, client, token));
    let generated = after(everything_held(long()), script(steps, 8));

    let extreme_token_is_misreported = wrong_tokens(renew_for_longer, &FIRST.by(NEXT).renew(LONG));
    check(
        property.cases(CASES),
        &[Rule::ErrorDetails],
        generated,
        &[extreme_token_is_misreported],
    )
}
