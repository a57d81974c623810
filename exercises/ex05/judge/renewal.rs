//! Checks of lease renewal.

use ex05_protocol::{Script, Step, Term, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::generators::{OWN_LEASES, after, long, own_lease, script};
use crate::judge::progress::require_grant;
use crate::judge::scenarios::{FIRST, LONG, Lease};
use crate::judge::{CASES, NOTICEABLE_MS, Rule, check, obeys};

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

/// R4: `renew` extends the holder's lease, from now or from its old end, and returns the new end.
pub fn a_renewal_prolongs_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    const FIRST_TERM: Term = Term::Exact(200);

    let term = prop_oneof![3 => long(), 1 => Just(Term::Default)];
    let steps = prop_oneof![
        3 => renewing_own_lease(term),
        2 => own_lease().prop_map(Lease::info),
    ];

    let extension_counts_from_the_grant = vec![
        FIRST.acquire(FIRST_TERM),
        pause(NOTICEABLE_MS),
        FIRST.renew(LONG),
        FIRST.info(),
    ];

    let fixed = [vec![extension_counts_from_the_grant]];
    let rules = &[Rule::Renew, Rule::Extension, Rule::End];
    check(property.cases(CASES), rules, after_own_leases(steps), &fixed)
}

/// R4: `renew` returns an error for an unknown lock, and succeeds once the caller holds the lock.
pub fn renewal_of_an_unknown_lock_is_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [FIRST.renew(LONG), FIRST.acquire(LONG), FIRST.renew(LONG)];
    let verdict = property.every(shrink::never([script]), obeys(&[Rule::Fencing, Rule::Renew]));
    require_grant(property, verdict)
}
