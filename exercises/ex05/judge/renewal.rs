//! Checks of lease renewal.

use ex05_protocol::{HOUR_MS, Script, Settings, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, each, many, related, wrong_tokens};
use crate::judge::{
    Aspect, FEWER, PAST_U8, PAST_U16_MS, PAST_U32_MS, after, check_aspects, client, everything_held, lock, long,
    releasing, script, slot, token,
};

fn held_for_hours() -> impl Strategy<Value = Vec<Step>> {
    everything_held(long().boxed())
}

/// Generates renewals with tokens that were granted.
fn renewing(client: impl Strategy<Value = String>, term: impl Strategy<Value = Term>) -> impl Strategy<Value = Step> {
    (lock(), client, slot(), term).prop_map(|(lock, client, t, term)| renew(lock, client, Token::Of(t), term))
}

/// Generates renewals by the holder of [`own_acquisitions`].
fn own_locks(term: impl Strategy<Value = Term>) -> impl Strategy<Value = Step> {
    let own = prop_oneof![Just((0, "orders")), Just((1, "users")), Just((2, "été"))];
    (own, term).prop_map(|((t, lock), term)| renew(lock.to_owned(), "A".to_owned(), Token::Of(t), term))
}

fn own_acquisitions() -> Vec<Step> {
    let own = [(0, "orders", 1), (1, "users", 3), (2, "été", 8)];
    own.map(|(t, lock, hours)| try_acquire(t, lock.to_owned(), "A".to_owned(), Term::Hours(hours)))
        .to_vec()
}

/// R4: a renewal extends the lease, from now or from its old end, and changes nothing else.
pub fn a_renewal_prolongs_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let term = prop_oneof![3 => long(), 1 => Just(Term::Default)];
    let steps = prop_oneof![
        3 => own_locks(term),
        2 => lock().prop_map(info),
        1 => lock().prop_map(|lock| try_acquire(3, lock, "B".to_owned(), Term::Default)),
    ];
    check_aspects(
        property.cases(FEWER),
        after(Just(own_acquisitions()), script(steps, 12)),
        &[Aspect::Renew, Aspect::Extension, Aspect::Info, Aspect::Refused],
    )
    .and_then(|| {
        let mut scripts = many(
            PAST_U8,
            &[FIRST.acquire(LONG)],
            |_| vec![FIRST.renew(LONG)],
            &[FIRST.info()],
        );
        for millis in [999, 1999, PAST_U16_MS, PAST_U32_MS] {
            scripts.push(vec![
                FIRST.acquire(Term::Exact(200)),
                pause(6),
                FIRST.renew(Term::Exact(millis)),
                FIRST.info(),
            ]);
        }
        scripts.push(vec![
            FIRST.acquire_with("pid"),
            FIRST.renew(LONG),
            metadata(FIRST.lock.into()),
            FIRST.release(),
            FIRST.info(),
        ]);
        // The maximum limits each extension, not the total time held.
        let settings = Settings {
            max_ms: HOUR_MS,
            ..Settings::default()
        };
        scripts.push(vec![
            configure(settings),
            FIRST.acquire(LONG),
            pause(6),
            FIRST.renew(LONG),
            FIRST.renew(Term::Default),
            FIRST.renew(Term::Default),
        ]);
        each(
            property,
            scripts,
            &[
                Aspect::Renew,
                Aspect::Extension,
                Aspect::Info,
                Aspect::Metadata,
                Aspect::Release,
            ],
        )
    })
}

/// R4: only the holder can renew a lease, even if another client has the right token.
pub fn another_client_cannot_renew(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => renewing(client(), long()), 1 => lock().prop_map(info)];
    check_aspects(
        property.cases(FEWER),
        after(held_for_hours(), script(steps, 12)),
        &[Aspect::RenewClient, Aspect::End],
    )
    .and_then(|| {
        each(
            property,
            related(|a, b| vec![a.by(b).renew(Term::Hours(2)), a.info()]),
            &[Aspect::RenewClient, Aspect::End],
        )
    })
}

/// R4: a lease cannot be renewed with any token but its own.
pub fn renew_with_a_wrong_token_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewing = (lock(), token(), long()).prop_map(|(lock, token, term)| renew(lock, "A".to_owned(), token, term));
    let steps = prop_oneof![3 => renewing, 1 => lock().prop_map(info)];
    check_aspects(
        property.cases(FEWER),
        after(Just(own_acquisitions()), script(steps, 12)),
        &[Aspect::RenewToken, Aspect::End],
    )
    .and_then(|| {
        let mut scripts = wrong_tokens(renew_with, &FIRST.info());
        scripts.push(vec![
            FIRST.acquire(LONG),
            FIRST.release(),
            AGAIN.acquire(LONG),
            FIRST.renew(LONG),
        ]);
        each(property, scripts, &[Aspect::RenewToken, Aspect::End])
    })
}

/// R4: an extension longer than the maximum is refused; the maximum itself is allowed.
pub fn an_extension_beyond_the_maximum_is_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (9..60_u64).prop_flat_map(|hours| {
        let max_ms = hours * HOUR_MS + 500;
        let settings = Settings {
            max_ms,
            ..Settings::default()
        };
        let beyond = (0..3_u8, prop_oneof![Just(max_ms + 1), Just((1 << 32) + 1)]).prop_map(|(t, millis)| {
            let lock = crate::judge::LOCKS[usize::from(t)].to_owned();
            renew_for(lock, "A".to_owned(), Token::Of(t), millis)
        });
        let steps = prop_oneof![3 => beyond, 1 => lock().prop_map(info)];
        let most = renew_for("orders".to_owned(), "A".to_owned(), Token::Of(0), max_ms);
        let acquired = [vec![configure(settings)], own_acquisitions()].concat();
        after(Just(acquired), script(steps, 8)).prop_map(move |script| [script, vec![most.clone()]].concat())
    });
    check_aspects(property.cases(FEWER), scripts, &[Aspect::Maximum, Aspect::Info])
}

/// R4: a lock that was released has no lease to renew, and stays free.
pub fn a_released_lock_cannot_be_renewed(property: &mut PropertyRunner<Script>) -> Verdict {
    let own_release = (0..3_u8).prop_map(|t| {
        release(
            crate::judge::LOCKS[usize::from(t)].to_owned(),
            "A".to_owned(),
            Token::Of(t),
        )
    });
    let steps = prop_oneof![
        2 => own_release,
        1 => releasing(),
        3 => own_locks(long()),
        1 => (lock(), 0..3_u8).prop_map(|(lock, t)| is_valid(lock, Token::Of(t))),
    ];
    check_aspects(
        property.cases(FEWER),
        after(Just(own_acquisitions()), script(steps, 12)),
        &[Aspect::RenewOver, Aspect::Invalid],
    )
}

fn renew_with(lock: String, client: String, token: Token) -> Step {
    renew(lock, client, token, Term::Hours(2))
}

/// R4: `renew` returns `NotHolder` to another client, and `InvalidFencingToken` with both tokens
/// for a wrong token.
pub fn failed_renew_returns_the_specified_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = (lock(), client(), token()).prop_map(|(lock, client, token)| renew_with(lock, client, token));
    check_aspects(
        property.cases(FEWER),
        after(held_for_hours(), script(steps, 8)),
        &[Aspect::ErrorDetails],
    )
    .and_then(|| {
        each(
            property,
            wrong_tokens(renew_with, &FIRST.by(NEXT).renew(LONG)),
            &[Aspect::ErrorDetails],
        )
    })
}
