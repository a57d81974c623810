//! The hidden checks of EX05.
//!
//! Results depend on the clock, so they are compared with a model rather than with the reference.
//! Each step records the time before and after the call. A lease that ends between the two may
//! count as held or expired, so load can hide a bug but cannot fail a correct submission.
//!
//! Each check reports only violations of its own aspects. `notes.md` lists the designs that must
//! pass.

mod acquisition;
mod cleanup;
mod concurrency;
mod expiry;
mod guards;
mod histories;
mod model;
mod progress;
mod queries;
mod renewal;
mod safety;
mod safety_model;
mod scenarios;

use ex05_protocol::{Script, Slot, Step, Term, Token, steps::*};
use judge::{PropertyRunner, Verdict};
use model::{Aspect, predicate};
use progress::check_aspects;
use proptest::{collection::vec, prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// A duration that does not fit in 16 bits and is not a whole number of seconds.
const PAST_U16_MS: u64 = 65_999;

/// A duration that becomes a quarter of a second in 32 bits.
const PAST_U32_MS: u64 = (1 << 32) + 250;

/// The number of random scripts in a check that sleeps.
const WAITING: u32 = 4;
/// The number of random scripts in a check that also has long fixed scripts.
const FEWER: u32 = 96;

/// More locks or calls than one byte can count.
const PAST_U8: usize = 257;
/// More locks or calls than a buffer of 1024 holds.
const MANY: usize = 1025;

/// Few locks, so that clients often contend.
const LOCKS: [&str; 3] = ["orders", "users", "été"];
/// The client names of most scripts.
const CLIENTS: [&str; 3] = ["A", "B", "C"];

fn lock() -> impl Strategy<Value = String> {
    select(LOCKS.to_vec()).prop_map(str::to_owned)
}

fn client() -> impl Strategy<Value = String> {
    select(CLIENTS.to_vec()).prop_map(str::to_owned)
}

fn slot() -> impl Strategy<Value = Slot> {
    0..4_u8
}

/// Generates leases that outlast any script.
fn long() -> impl Strategy<Value = Term> {
    (1..9_u8).prop_map(Term::Hours)
}

/// Generates leases that expire during `wait`.
fn short() -> impl Strategy<Value = Term> {
    (4..6_u8).prop_map(Term::Millis)
}

/// Generates a request for a lease of several hours.
fn acquiring() -> impl Strategy<Value = Step> {
    (slot(), lock(), client(), long()).prop_map(|(t, lock, client, term)| try_acquire(t, lock, client, term))
}

/// Generates a release, usually with a token that was granted.
fn releasing() -> impl Strategy<Value = Step> {
    (lock(), client(), slot()).prop_map(|(lock, client, t)| release(lock, client, Token::Of(t)))
}

/// Generates the token of a slot, or one just above or below it.
fn token() -> impl Strategy<Value = Token> {
    prop_oneof![
        2 => slot().prop_map(Token::Of),
        1 => slot().prop_map(Token::Above),
        1 => slot().prop_map(Token::Below),
    ]
}

/// Generates scripts of fewer than `longest` steps.
fn script(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest)
}

/// Concatenates two generated scripts.
fn after(
    beginning: impl Strategy<Value = Vec<Step>>,
    rest: impl Strategy<Value = Vec<Step>>,
) -> impl Strategy<Value = Vec<Step>> {
    (beginning, rest).prop_map(|(beginning, rest)| [beginning, rest].concat())
}

/// Generates one acquisition of each lock. The token of lock `i` goes into slot `i`.
fn everything_held(term: impl Strategy<Value = Term> + Clone) -> impl Strategy<Value = Vec<Step>> {
    vec((client(), term), LOCKS.len()).prop_map(|held| {
        let numbered = LOCKS.iter().zip(0..);
        held.into_iter()
            .zip(numbered)
            .map(|((client, term), (lock, t))| try_acquire(t, (*lock).to_owned(), client, term))
            .collect()
    })
}

/// Acquires locks with long and short leases, then waits until the short ones expire.
fn some_expired() -> impl Strategy<Value = Vec<Step>> {
    let term = prop_oneof![2 => short(), 1 => long()];
    everything_held(term.boxed()).prop_map(|mut script| {
        script.push(wait());
        script
    })
}

/// Checks scripts that sleep, using few cases.
fn waiting(
    property: &mut PropertyRunner<Script>,
    scripts: impl Strategy<Value = Vec<Step>>,
    wanted: &'static [Aspect],
) -> Verdict {
    check_aspects(property.cases(WAITING), scripts, wanted)
}
