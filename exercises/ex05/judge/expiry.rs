//! Checks of lease expiry.

use ex05_protocol::{Script, Term, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{acquiring, after, script, some_expired};
use crate::judge::scenarios::{AGAIN, FIRST, LONG, NEXT, OTHER, SHORT, SHORT_MS, TICK_MS, expired};
use crate::judge::{Rule, SLEEPING_CASES, check, obeys};

/// A lease that outlasts a [`SHORT`] one, and still expires during `wait`.
const TWICE_SHORT: Term = Term::Millis(2 * SHORT_MS);
/// The time after which a [`SHORT`] lease has certainly expired, in milliseconds.
const PAST_SHORT_MS: u8 = SHORT_MS + TICK_MS;

/// R6: an expired lock is granted to any client, even without a cleanup.
pub fn an_expired_lock_is_free(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(some_expired(), script(acquiring(), 10));
    let successor_never_expires = expired(&[NEXT.acquire(SHORT), wait(), AGAIN.acquire(LONG), AGAIN.contend()]);
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::Grant],
        generated,
        &[vec![successor_never_expires]],
    )
}

/// R7: `list_locks` describes the held locks, and leaves out expired locks.
pub fn an_expired_lock_is_not_listed(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = after(some_expired(), Just(vec![list()]));
    let list_ignores_expiry = vec![FIRST.acquire(SHORT), OTHER.acquire(LONG), wait(), list()];
    check(
        property.cases(SLEEPING_CASES),
        &[Rule::List],
        generated,
        &[vec![list_ignores_expiry]],
    )
}

/// R4: a renewed lease expires at its new end, and a cleanup then removes the lock.
pub fn a_renewed_lease_expires_at_its_new_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let renewal_cancels_the_deadline = vec![
        FIRST.acquire(SHORT),
        FIRST.renew(TWICE_SHORT),
        pause(PAST_SHORT_MS),
        cleanup(),
        FIRST.validate(),
        wait(),
        cleanup(),
        FIRST.contend(),
    ];
    property.every(
        [renewal_cancels_the_deadline],
        obeys(&[Rule::Valid, Rule::Cleanup, Rule::Grant]),
    )
}
