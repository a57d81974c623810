//! The hidden checks of EX05 whose results depend on the clock. `checks.rs` has the others.
//!
//! Results are compared with a model rather than with the reference. Each step records the time
//! before and after the call. A lease that ends between the two may count as held or expired, so
//! load cannot fail a correct submission. A stall could hide a bug, so a stalled script is repeated.
//!
//! Each check reports only violations of its own rules, and each fixed script is named after the
//! mistake that it catches. `notes.md` lists the designs that must pass.

mod acquisition;
mod auto_renewal;
mod cleanup;
mod corners;
mod expiry;
mod generators;
mod guards;
mod histories;
mod model;
mod progress;
mod queries;
mod renewal;
mod safety;
mod scenarios;

use ex05_protocol::{Script, Step};
use judge::{PropertyRunner, Verdict};
use model::{Rule, obeys};
use proptest::prelude::*;

judge::main!(crate::driver::Driver);

/// A pause that every clock notices, despite the slack.
const NOTICEABLE_MS: u8 = 6;

/// The number of generated scripts in a check that does not sleep.
const CASES: u32 = 96;
/// The number of generated scripts in a check that sleeps.
const SLEEPING_CASES: u32 = 4;

/// Enforces `rules` on the `generated` scripts, and then on each group of `fixed` scripts.
fn check(
    property: &mut PropertyRunner<Script>,
    rules: &'static [Rule],
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: &[Vec<Vec<Step>>],
) -> Verdict {
    let verdict = property.forall(generated, obeys(rules));
    let verdict = verdict.and_then(|| property.every(fixed.concat(), obeys(rules)));
    progress::require_grant(property, verdict)
}
