//! Checks of acquisition, release and fencing tokens.

use ex05_protocol::{HOUR_MS, Script, Settings, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, OTHER, SHORT, each, expired, many, related, wrong_tokens};
use crate::judge::{
    Aspect, FEWER, MANY, PAST_U8, PAST_U16_MS, PAST_U32_MS, acquiring, after, check_aspects, client, everything_held,
    lock, long, predicate, releasing, script, slot, token,
};

/// R1: a free lock is granted, and a held lock is refused to other clients.
pub fn one_client_at_a_time_holds_a_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEWER)
        .forall(script(acquiring(), 16), predicate(&[Aspect::Grant]))
        .and_then(|| {
            let names = related(|a, b| vec![a.by(b).acquire(LONG), b.acquire(LONG), a.contend()]);
            let large = many(
                MANY,
                &[FIRST.acquire(LONG)],
                |lease| vec![lease.acquire(LONG)],
                &[FIRST.contend()],
            );
            each(property, [names, large].concat(), &[Aspect::Grant])
        })
}

/// R1: `AlreadyHeld` gives the holder and the end of its lease.
pub fn already_held_returns_the_holder_and_expiry(property: &mut PropertyRunner<Script>) -> Verdict {
    check_aspects(property.cases(FEWER), script(acquiring(), 16), &[Aspect::Refused]).and_then(|| {
        let mut scripts = related(|a, _| vec![a.contend()]);
        scripts.push(expired(&[NEXT.acquire(LONG), AGAIN.acquire(LONG)]));
        each(property, scripts, &[Aspect::Refused])
    })
}

/// R1: a lease lasts for the requested duration, or for the default if none is given.
pub fn a_lease_lasts_as_long_as_asked(property: &mut PropertyRunner<Script>) -> Verdict {
    let term = prop_oneof![2 => long(), 1 => Just(Term::Default)];
    let asking =
        (slot(), lock(), client(), term).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    check_aspects(
        property.cases(FEWER),
        after(configuring(), script(asking, 8)),
        &[Aspect::Lease],
    )
    .and_then(|| {
        let mut scripts = Vec::from(
            [1, 50, 999, 1500, PAST_U16_MS, PAST_U32_MS].map(|millis| vec![FIRST.acquire(Term::Exact(millis))]),
        );
        scripts.extend([AGAIN, NEXT].map(|next| expired(&[next.acquire(Term::Default)])));
        scripts.push(vec![
            FIRST.acquire(LONG),
            FIRST.release(),
            pause(6),
            AGAIN.acquire(SHORT),
        ]);
        each(property, scripts, &[Aspect::Lease])
    })
}

fn configuring() -> impl Strategy<Value = Vec<Step>> {
    (1..100_u64).prop_map(|hours| {
        vec![configure(Settings {
            default_ms: hours * HOUR_MS + 750,
            ..Settings::default()
        })]
    })
}

/// R1: a lease longer than the maximum is refused and grants nothing; the maximum itself is
/// allowed.
pub fn a_lease_beyond_the_maximum_is_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for max_ms in [900, 1500, 300_000, (1 << 32) + 500] {
        let start = configure(Settings {
            default_ms: 800,
            max_ms,
            ..Settings::default()
        });
        for millis in [max_ms - 1, max_ms, max_ms + 1, 2 * max_ms, (1 << 33) + 1, (1 << 53) + 1] {
            let request = try_acquire_for(FIRST.lock.into(), FIRST.client.into(), millis);
            scripts.push(vec![start.clone(), request, NEXT.acquire(Term::Default)]);
        }
    }
    each(property, scripts, &[Aspect::Maximum, Aspect::Grant])
}

/// R1, R5: a client that requests a lock that it already holds still holds it afterwards.
pub fn repeated_acquire_by_the_holder_keeps_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = |client| {
        (slot(), client, long())
            .prop_map(|(t, client, term): (u8, String, Term)| try_acquire(t, "orders".to_owned(), client, term))
    };
    let steps = prop_oneof![
        3 => asking(Just("A".to_owned()).boxed()),
        1 => asking(client().boxed()),
        2 => slot().prop_map(|t| is_valid("orders".to_owned(), Token::Of(t))),
    ];
    property
        .cases(FEWER)
        .forall(
            script(steps, 14),
            predicate(&[Aspect::Grant, Aspect::Valid, Aspect::Invalid]),
        )
        .and_then(|| {
            each(
                property,
                [vec![FIRST.acquire(LONG), too_long(), FIRST.contend()]],
                &[Aspect::Exclusion],
            )
        })
}

/// R2: each grant has a greater token than all earlier grants, across all locks.
pub fn tokens_increase_across_all_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking =
        (slot(), "[a-z]{1,4}", client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term));
    check_aspects(property.cases(FEWER), script(asking, 16), &[Aspect::Order]).and_then(|| {
        each(
            property,
            many(PAST_U8, &[], |lease| vec![lease.acquire(LONG)], &[]),
            &[Aspect::Order],
        )
    })
}

/// R2, R3: tokens keep increasing after a release.
pub fn tokens_increase_after_a_release(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => acquiring(), 1 => releasing()];
    check_aspects(property.cases(FEWER), script(steps, 24), &[Aspect::Order]).and_then(|| {
        each(
            property,
            many(MANY, &[], |_| vec![FIRST.acquire(LONG), FIRST.release()], &[]),
            &[Aspect::Order],
        )
    })
}

/// Generates operations of two clients on one lock. Each releases with its own latest token.
fn two_clients() -> impl Strategy<Value = Step> {
    let who = prop_oneof![Just((0, "A")), Just((1, "B"))];
    (who, any::<bool>(), long()).prop_map(|((t, client), acquires, term)| {
        if acquires {
            try_acquire(t, "orders".to_owned(), client.to_owned(), term)
        } else {
            release("orders".to_owned(), client.to_owned(), Token::Of(t))
        }
    })
}

/// R3: a lock is free as soon as its holder releases it.
pub fn a_released_lock_is_free_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEWER)
        .forall(script(two_clients(), 16), predicate(&[Aspect::Release, Aspect::Grant]))
        .and_then(|| {
            let scripts = related(|a, b| vec![b.by(a).acquire(LONG), a.release(), b.contend(), a.contend()]);
            each(property, scripts, &[Aspect::Release, Aspect::Grant])
        })
}

/// R3: only the holder can release a lock, even if another client has the right token.
pub fn another_client_cannot_release(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => acquiring(), 3 => releasing()];
    property
        .cases(FEWER)
        .forall(script(steps, 16), predicate(&[Aspect::ReleaseClient, Aspect::Grant]))
        .and_then(|| {
            each(
                property,
                related(|a, b| vec![a.by(b).release(), a.contend()]),
                &[Aspect::ReleaseClient, Aspect::Exclusion],
            )
        })
}

/// R3: a lock cannot be released with any token but that of its current lease.
pub fn release_with_a_wrong_token_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = everything_held(long().boxed());
    let releasing = (lock(), client(), token()).prop_map(|(lock, client, token)| release(lock, client, token));
    let steps = prop_oneof![1 => acquiring(), 3 => releasing];
    property
        .cases(FEWER)
        .forall(
            after(beginning, script(steps, 12)),
            predicate(&[Aspect::ReleaseToken, Aspect::Grant]),
        )
        .and_then(|| {
            let mut scripts = wrong_tokens(release, &FIRST.contend());
            scripts.extend([AGAIN, NEXT].map(|next| {
                vec![
                    FIRST.acquire(LONG),
                    FIRST.release(),
                    next.acquire(LONG),
                    FIRST.release(),
                    next.contend(),
                ]
            }));
            each(property, scripts, &[Aspect::ReleaseToken, Aspect::Exclusion])
        })
}

/// R3: repeating a release succeeds as long as no client has acquired the lock since.
pub fn repeated_release_succeeds(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(FEWER)
        .forall(
            script(two_clients(), 20),
            predicate(&[Aspect::ReleaseAgain, Aspect::Grant]),
        )
        .and_then(|| {
            let start = [FIRST.acquire(LONG), FIRST.release()];
            let mut scripts = many(
                MANY,
                &start,
                |lease| vec![lease.acquire(LONG), lease.release()],
                &[FIRST.release()],
            );
            scripts.extend(related(|a, b| {
                vec![a.release(), b.acquire(LONG), b.release(), a.release()]
            }));
            scripts.push(vec![
                FIRST.acquire(SHORT),
                FIRST.release(),
                too_long(),
                wait(),
                cleanup(),
                FIRST.release(),
            ]);
            each(property, scripts, &[Aspect::ReleaseAgain])
        })
}

/// R5: only the token of the lock's current lease is valid.
pub fn only_the_token_of_the_holder_is_valid(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => acquiring(),
        1 => releasing(),
        3 => (lock(), token()).prop_map(|(lock, token)| is_valid(lock, token)),
    ];
    check_aspects(
        property.cases(FEWER),
        script(steps, 20),
        &[Aspect::Valid, Aspect::Invalid],
    )
    .and_then(|| {
        let names = related(|a, b| {
            vec![
                is_valid(b.lock.into(), Token::Of(a.slot)),
                b.acquire(LONG),
                a.validate(),
                a.release(),
                a.validate(),
            ]
        });
        let tokens = wrong_tokens(|lock, _, token| is_valid(lock, token), &FIRST.validate());
        let large = many(
            PAST_U8,
            &[FIRST.acquire(LONG)],
            |lease| vec![lease.acquire(LONG), lease.validate()],
            &[FIRST.validate()],
        );
        each(
            property,
            [names, tokens, large].concat(),
            &[Aspect::Valid, Aspect::Invalid],
        )
    })
}

/// Requests [`FIRST`] for longer than the default maximum.
fn too_long() -> Step {
    try_acquire_for(FIRST.lock.into(), FIRST.client.into(), 2 * Settings::default().max_ms)
}

/// R2: the first token of each service is 1, even after a refused request.
pub fn the_first_token_is_one(property: &mut PropertyRunner<Script>) -> Verdict {
    each(
        property,
        [vec![FIRST.acquire(LONG)], vec![too_long(), OTHER.acquire(LONG)]],
        &[Aspect::FirstToken, Aspect::Grant],
    )
}

/// R3: `release` returns `NotHolder` to another client, and `InvalidFencingToken` with both tokens
/// for a wrong token.
pub fn failed_release_returns_the_specified_error(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = (lock(), client(), token()).prop_map(|(lock, client, token)| release(lock, client, token));
    check_aspects(
        property.cases(FEWER),
        after(everything_held(long().boxed()), script(steps, 8)),
        &[Aspect::ErrorDetails],
    )
    .and_then(|| {
        each(
            property,
            wrong_tokens(release, &FIRST.by(NEXT).release()),
            &[Aspect::ErrorDetails],
        )
    })
}
