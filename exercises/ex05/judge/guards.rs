//! Checks of lock guards. Scripts use few guards, because each may own a thread that is slow to
//! end.

use ex05_protocol::{Outlived, Response, Script, Slot, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;

use crate::judge::scenarios::{
    AGAIN, FIRST, LONG, Lease, NEXT, OTHER, SHORT, each, expired, refused_calls, with_ticks,
};
use crate::judge::{Aspect, after, check_aspects, client, lock, long, predicate, script, slot};

/// The number of random scripts per check.
const CASES: u32 = 20;

/// Generates a slot that no plain lease uses.
fn guard_slot() -> impl Strategy<Value = Slot> {
    10..12_u8
}

fn guarding() -> impl Strategy<Value = Step> {
    (guard_slot(), lock(), client(), long()).prop_map(|(g, lock, client, term)| guard(g, lock, client, term))
}

fn acquiring() -> impl Strategy<Value = Step> {
    (slot(), lock(), client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term))
}

/// Generates one or two guards, followed by `steps`.
fn guarded(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    after(script(guarding(), 3), script(steps, longest))
}

/// R10: a guard is granted only for a free lock, gets a new token, and excludes other clients.
pub fn a_guard_holds_its_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = after(script(acquiring(), 4), guarded(acquiring(), 8));
    property
        .cases(CASES)
        .forall(scripts, predicate(&[Aspect::Guard, Aspect::Grant]))
        .and_then(|| {
            let script = vec![
                FIRST.acquire(LONG),
                FIRST.release(),
                AGAIN.guard(LONG),
                guard_token(AGAIN.slot),
                NEXT.guard(LONG),
                FIRST.contend(),
                OTHER.acquire(LONG),
            ];
            each(property, [script], &[Aspect::Guard, Aspect::Exclusion, Aspect::Order])
        })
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
    let wanted = &[Aspect::GuardIdentity, Aspect::Valid, Aspect::Invalid, Aspect::Info];
    let scripts = after(script(acquiring(), 3), guarded(steps, 12));
    check_aspects(property.cases(CASES), scripts, wanted)
        .and_then(|| {
            let script = vec![
                FIRST.guard(LONG),
                guard_token(FIRST.slot),
                FIRST.release(),
                AGAIN.acquire(LONG),
                guard_token(FIRST.slot),
                FIRST.validate(),
            ];
            let renewed = with_ticks(
                &[FIRST.guard(Term::Exact(40)), guard_token(FIRST.slot)],
                tick_expired,
                28,
                &[FIRST.info()],
            );
            each(property, [script, renewed], wanted)
        })
        .and_then(|| {
            let scripts = [AGAIN, NEXT].map(|next| expired(&[next.guard(LONG), guard_token(next.slot)]));
            each(property, scripts, &[Aspect::Guard, Aspect::GuardIdentity])
        })
}

/// R10: `time_remaining` is the time left until the lock's current `expires_at`.
pub fn guard_time_remaining_matches_the_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (lock(), client(), long(), 8..16_u8).prop_map(|(lock, client, term, millis)| {
        vec![
            guard(FIRST.slot, lock.clone(), client, term),
            pause(millis),
            info(lock.clone()),
            remaining(FIRST.slot),
            info(lock),
        ]
    });
    property
        .cases(4)
        .forall(scripts, predicate(&[Aspect::Remaining]))
        .and_then(|| {
            let query = [FIRST.info(), remaining(FIRST.slot), FIRST.info()];
            let renewed = with_ticks(&[FIRST.guard(Term::Exact(40))], tick_expired, 48, &query);
            each(
                property,
                [renewed, vec![FIRST.guard(Term::Exact(1900)), remaining(FIRST.slot)]],
                &[Aspect::Remaining],
            )
        })
}

/// R10: once a guard is dropped or its lock released, the lock is free by the next tick and the
/// guard renews nothing.
pub fn a_dropped_guard_frees_its_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => guard_slot().prop_map(drop_guard),
        2 => Just(tick_expired()),
        3 => acquiring(),
    ];
    property
        .cases(CASES)
        .forall(guarded(steps, 12), predicate(&[Aspect::Grant]))
        .and_then(|| {
            let start = [FIRST.guard(Term::Exact(40))];
            let renewed = with_ticks(
                &start,
                tick_expired,
                48,
                &[drop_guard(FIRST.slot), tick_expired(), FIRST.contend()],
            );
            let both = vec![
                FIRST.guard(LONG),
                OTHER.guard(LONG),
                drop_guard(FIRST.slot),
                drop_guard(OTHER.slot),
                tick_expired(),
                FIRST.contend(),
                OTHER.contend(),
            ];
            let start = [
                FIRST.guard(SHORT),
                drop_guard(FIRST.slot),
                tick_expired(),
                AGAIN.acquire(SHORT),
            ];
            let successor = with_ticks(&start, tick_expired, 20, &[FIRST.contend()]);
            each(property, [both, renewed, successor], &[Aspect::Grant])
        })
        .and_then(|| {
            // A live guard neither takes a released lock back nor renews a later lease.
            let released = [FIRST.guard(Term::Exact(20)), guard_token(FIRST.slot), FIRST.release()];
            let later = |next: Lease<'_>| vec![next.acquire(Term::Exact(32))];
            let scripts = [vec![], later(AGAIN), later(NEXT)]
                .map(|rest| with_ticks(&[&released[..], &rest].concat(), tick_expired, 36, &[FIRST.contend()]));
            each(property, scripts, &[Aspect::Grant])
        })
}

/// R10: a guard keeps its lock beyond the lease duration while `tick` is called.
pub fn guard_renews_its_lease_automatically(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic on a call that must be refused loses no lock.
    let is_contested = property.returns(&refused_calls());

    property.every(shrink::never([[outlive(is_contested)]]), |case| {
        let lost = case
            .steps()
            .find(|(_, _, seen)| matches!(seen, Response::outlive(Outlived::Lost)));
        match lost {
            Some((at, _, _)) => Err(Violation::new(
                at,
                "the token of each live guard stays valid, and its lock is refused to others",
                "a guard lost its lock, or was never granted",
            )),
            None => Ok(()),
        }
    })
}
