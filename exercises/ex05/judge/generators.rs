//! Generates the short scripts of the checks that are not critical.

use ex05_protocol::{Slot, Step, Term, Token, steps::*};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::scenarios::Lease;

/// Few locks, so that clients often contend.
const LOCKS: [&str; 3] = ["orders", "users", "stock"];
const CLIENTS: [&str; 3] = ["A", "B", "C"];

/// A lease of each lock, all by one client. [`everything_held`] uses the same slots.
pub const OWN_LEASES: [Lease<'_>; LOCKS.len()] = [own_lease_in(0), own_lease_in(1), own_lease_in(2)];

const fn own_lease_in(slot: Slot) -> Lease<'static> {
    Lease {
        slot,
        lock: LOCKS[slot as usize],
        client: CLIENTS[0],
    }
}

pub fn own_lease() -> impl Strategy<Value = Lease<'static>> {
    select(OWN_LEASES.to_vec())
}

pub fn lock() -> impl Strategy<Value = String> {
    select(LOCKS.to_vec()).prop_map(str::to_owned)
}

pub fn client() -> impl Strategy<Value = String> {
    select(CLIENTS.to_vec()).prop_map(str::to_owned)
}

/// Generates the slot of one of [`OWN_LEASES`], or the next one.
pub fn slot() -> impl Strategy<Value = Slot> {
    0..=LOCKS.len() as Slot
}

/// Generates leases that outlast any script.
pub fn long() -> impl Strategy<Value = Term> {
    (1..9_u8).prop_map(Term::Hours)
}

/// Generates leases of which most expire during `wait`.
pub fn mostly_short() -> impl Strategy<Value = Term> {
    prop_oneof![2 => (4..16_u8).prop_map(Term::Millis), 1 => long()]
}

/// Generates a request for a lease of several hours.
pub fn acquiring() -> impl Strategy<Value = Step> {
    (slot(), lock(), client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term))
}

/// Generates a release, usually with a token that was granted.
pub fn releasing() -> impl Strategy<Value = Step> {
    (lock(), client(), slot()).prop_map(|(lock, client, t)| release(lock, client, Token::Of(t)))
}

/// Generates scripts of fewer than `longest` steps.
pub fn script(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest)
}

/// Concatenates two generated scripts.
pub fn after(
    beginning: impl Strategy<Value = Vec<Step>>,
    rest: impl Strategy<Value = Vec<Step>>,
) -> impl Strategy<Value = Vec<Step>> {
    (beginning, rest).prop_map(|(beginning, rest)| [beginning, rest].concat())
}

/// Generates one acquisition of each lock, by any client.
pub fn everything_held(term: impl Strategy<Value = Term>) -> impl Strategy<Value = Vec<Step>> {
    vec((client(), term), LOCKS.len()).prop_map(|requests| {
        let mut script = Vec::new();
        for (lease, (client, term)) in OWN_LEASES.into_iter().zip(requests) {
            script.push(try_acquire(lease.slot, lease.lock.to_owned(), client, term));
        }
        script
    })
}

/// Acquires locks with long and short leases, then waits until the short ones expire.
pub fn some_expired() -> impl Strategy<Value = Vec<Step>> {
    after(everything_held(mostly_short()), Just(vec![wait()]))
}
