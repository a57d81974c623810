//! Checks of lease expiry.

use ex05_protocol::{Script, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{OWN_LEASES, acquiring, after, client, lock, long, own_lease, script, some_expired};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SHORT, SHORT_MS, TICK_MS, expired, with_ticks};
use crate::judge::{Rule, SLEEPING_CASES, check, obeys};

/// A lease that outlasts a [`SHORT`] one, and still expires during `wait`.
const TWICE_SHORT: Term = Term::Millis(2 * SHORT_MS);
/// The time after which a [`SHORT`] lease has certainly expired, in milliseconds.
const PAST_SHORT_MS: u8 = SHORT_MS + TICK_MS;

/// R6: an expired lock is granted to any client, even without a cleanup.
pub fn an_expired_lock_is_free(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(some_expired(), script(acquiring(), 10));
    let successor_never_expires = expired(&[NEXT.acquire(SHORT), wait(), AGAIN.acquire(LONG)]);
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Grant],
        generated,
        &[vec![successor_never_expires]],
    )
}

/// R6, R5: the token of an expired lease is not valid.
pub fn an_expired_token_is_not_valid(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(some_expired(), script(own_lease().prop_map(Lease::validate), 8));

    let end = [AGAIN.acquire(LONG), FIRST.validate()];
    let validation_is_cached = with_ticks(&[FIRST.acquire(SHORT)], || FIRST.validate(), PAST_SHORT_MS, &end);
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Invalid],
        generated,
        &[vec![validation_is_cached]],
    )
}

/// R6, R7: `get_lock_info` returns `None` for an expired lock, and then describes its next lease.
pub fn get_lock_info_returns_none_after_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(some_expired(), script(lock().prop_map(info), 8));
    let expired_fields_stay = [AGAIN, NEXT].map(|next| expired(&[FIRST.info(), next.acquire(LONG), next.info()]));
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Info],
        generated,
        &[expired_fields_stay.into()],
    )
}

/// R6, R7: an expired lock appears in no list.
pub fn an_expired_lock_is_not_listed(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = prop_oneof![1 => Just(list()), 2 => client().prop_map(list_client)];
    let generated = after(some_expired(), script(queries, 8));

    let own_list = || list_client(FIRST.client.into());
    let one_list_ignores_expiry = vec![FIRST.acquire(SHORT), OTHER.acquire(LONG), wait(), own_list(), list()];
    let old_holder_stays_indexed = [AGAIN, NEXT].map(|next| expired(&[next.acquire(LONG), own_list(), list()]));

    let fixed = [vec![one_list_ignores_expiry], old_holder_stays_indexed.into()];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::List, Rule::ClientList],
        generated,
        &fixed,
    )
}

/// R4, R6: an expired lease cannot be renewed, even by its last holder.
pub fn an_expired_lock_cannot_be_renewed(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewing = (own_lease(), client(), long())
        .prop_map(|(lease, client, term)| renew(lease.lock.into(), client, Token::Of(lease.slot), term));
    let generated = after(some_expired(), script(renewing, 16));

    let renewal_revives_the_lease =
        [LONG, Term::Default].map(|term| expired(&[FIRST.renew(term), FIRST.validate(), cleanup(), FIRST.renew(term)]));

    let rules = &[Rule::RenewFree, Rule::Invalid];
    check(
        property.cases(SLEEPING_CASES),
        rules,
        generated,
        &[renewal_revives_the_lease.into()],
    )
}

/// R4, R6: a renewed lease stays held past its original end, even after a cleanup.
pub fn renewed_lease_is_held_past_its_original_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = prop_oneof![
        own_lease().prop_map(Lease::validate),
        own_lease().prop_map(Lease::contend),
        Just(cleanup()),
    ];
    let generated = after(renewed_past_their_ends(), script(queries, 8));

    let deadline_of_an_earlier_renewal_stays = vec![
        FIRST.acquire(TWICE_SHORT),
        FIRST.renew(SHORT),
        FIRST.renew(LONG),
        wait(),
        cleanup(),
        FIRST.validate(),
        FIRST.contend(),
    ];

    let rules = &[Rule::Renew, Rule::Valid, Rule::CleanupOther, Rule::Grant];
    check(
        property.cases(SLEEPING_CASES),
        rules,
        generated,
        &[vec![deadline_of_an_earlier_renewal_stays]],
    )
}

/// Generates short leases that are renewed for hours, and waits until their original ends.
fn renewed_past_their_ends() -> impl Strategy<Value = Vec<Step>> {
    let terms = (PAST_SHORT_MS..2 * SHORT_MS, long());
    vec(terms, OWN_LEASES.len()).prop_map(|terms| {
        let mut script = Vec::new();
        for (lease, (millis, extension)) in OWN_LEASES.into_iter().zip(terms) {
            script.extend([lease.acquire(Term::Millis(millis)), lease.renew(extension)]);
        }
        script.push(wait());
        script
    })
}

/// R4, R8, R9: a renewed lease expires at its new end, and that expiry is reported once.
pub fn a_renewed_lease_expires_at_its_new_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewal_cancels_the_deadline = [cleanup, tick_expired].map(|sweep| {
        vec![
            FIRST.acquire(SHORT),
            OTHER.acquire(SHORT),
            FIRST.renew(TWICE_SHORT),
            OTHER.by(NEXT).renew(LONG),
            pause(PAST_SHORT_MS),
            sweep(),
            wait(),
            sweep(),
            sweep(),
            FIRST.contend(),
        ]
    });
    property.every(
        Vec::from(renewal_cancels_the_deadline),
        obeys(&[Rule::Cleanup, Rule::Expiry, Rule::Grant]),
    )
}
