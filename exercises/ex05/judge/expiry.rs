//! Checks of lease expiry.

use ex05_protocol::{Script, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, OTHER, SHORT, each, expired, with_ticks};
use crate::judge::{Aspect, LOCKS, after, client, lock, long, predicate, script, slot, some_expired, waiting};

/// R6: an expired lock is granted to any client, even without a cleanup.
pub fn an_expired_lock_is_free(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking =
        (slot(), lock(), client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    waiting(property, after(some_expired(), script(asking, 10)), &[Aspect::Grant]).and_then(|| {
        each(
            property,
            [expired(&[NEXT.acquire(SHORT), wait(), AGAIN.acquire(LONG)])],
            &[Aspect::Grant],
        )
    })
}

/// R6, R5: the token of an expired lease is not valid.
pub fn an_expired_token_is_not_valid(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = (0..3_u8).prop_map(|t| is_valid(LOCKS[usize::from(t)].to_owned(), Token::Of(t)));
    waiting(property, after(some_expired(), script(asking, 8)), &[Aspect::Invalid]).and_then(|| {
        // Validating must neither extend the lease nor cache the answer.
        let polled = with_ticks(
            &[FIRST.acquire(SHORT)],
            || FIRST.validate(),
            16,
            &[AGAIN.acquire(LONG), FIRST.validate()],
        );
        each(property, [polled], &[Aspect::Invalid])
    })
}

/// R6, R7: `get_lock_info` returns `None` for an expired lock, and then describes its next lease.
pub fn get_lock_info_returns_none_after_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    waiting(
        property,
        after(some_expired(), script(lock().prop_map(info), 8)),
        &[Aspect::Info],
    )
    .and_then(|| {
        each(
            property,
            [AGAIN, NEXT].map(|next| expired(&[FIRST.info(), next.acquire(LONG), next.info()])),
            &[Aspect::Info],
        )
    })
}

/// R6, R7: an expired lock appears in no list.
pub fn an_expired_lock_is_not_listed(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![1 => Just(list()), 2 => client().prop_map(list_client)];
    let wanted = &[Aspect::List, Aspect::ClientList];
    waiting(property, after(some_expired(), script(asking, 8)), wanted).and_then(|| {
        let script = vec![
            FIRST.acquire(SHORT),
            OTHER.acquire(LONG),
            wait(),
            list_client(FIRST.client.into()),
            list(),
        ];
        let [again, next] =
            [AGAIN, NEXT].map(|next| expired(&[next.acquire(LONG), list_client(FIRST.client.into()), list()]));
        each(property, [script, again, next], wanted)
    })
}

/// R4, R6: an expired lease cannot be renewed, even by its last holder.
pub fn an_expired_lock_cannot_be_renewed(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewing = (0..3_u8, client(), long())
        .prop_map(|(t, client, term)| renew(LOCKS[usize::from(t)].to_owned(), client, Token::Of(t), term));
    waiting(
        property,
        after(some_expired(), script(renewing, 16)),
        &[Aspect::RenewOver],
    )
    .and_then(|| {
        let scripts = [LONG, Term::Default]
            .map(|term| expired(&[FIRST.renew(term), FIRST.validate(), cleanup(), FIRST.renew(term)]));
        each(property, scripts, &[Aspect::RenewOver, Aspect::Invalid])
    })
}

/// R4, R6: a renewed lease stays held past its original end, even after a cleanup.
pub fn renewed_lease_is_held_past_its_original_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = |t: u8| LOCKS[usize::from(t)].to_owned();
    let query = (0..3_u8, 0..3_u8).prop_map(move |(t, kind)| match kind {
        0 => is_valid(name(t), Token::Of(t)),
        1 => cleanup(),
        _ => try_acquire(9, name(t), "B".to_owned(), Term::Hours(1)),
    });
    let scripts = (vec((16..22_u8, long()), LOCKS.len()), script(query, 8)).prop_map(move |(leases, rest)| {
        let mut script = Vec::new();
        for ((millis, term), t) in leases.into_iter().zip(0..) {
            script.push(try_acquire(t, name(t), "A".to_owned(), Term::Millis(millis)));
            script.push(renew(name(t), "A".to_owned(), Token::Of(t), term));
        }
        script.push(wait());
        [script, rest].concat()
    });
    let wanted = &[Aspect::Renew, Aspect::Valid, Aspect::CleanupOther, Aspect::Grant];
    property.cases(3).forall(scripts, predicate(wanted)).and_then(|| {
        let start = [FIRST.acquire(Term::Millis(30)), FIRST.renew(SHORT), FIRST.renew(LONG)];
        each(
            property,
            [[&start[..], &[wait(), cleanup(), FIRST.validate(), FIRST.contend()]].concat()],
            wanted,
        )
    })
}

/// R4, R8, R9: a renewed lease expires at its new end, and that expiry is reported once.
pub fn a_renewed_lease_expires_at_its_new_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = [
        FIRST.acquire(SHORT),
        OTHER.acquire(SHORT),
        FIRST.renew(Term::Millis(24)),
        OTHER.by(NEXT).renew(LONG),
    ];
    let scripts = [cleanup, tick_expired].map(|sweep| {
        [
            &start[..],
            &[pause(16), sweep(), wait(), sweep(), sweep(), FIRST.contend()],
        ]
        .concat()
    });
    each(property, scripts, &[Aspect::Cleanup, Aspect::Expiry, Aspect::Grant])
}
