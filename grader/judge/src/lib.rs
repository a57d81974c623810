//! The runtime of judge programs. A judge generates scripts, runs them on a submission, checks
//! properties of the responses, and shrinks a failing script to a counterexample.
//!
//! # Writing hidden checks
//!
//! A hidden check is a function that takes a [`PropertyRunner`]. Its doc comment starts with the ID
//! of the requirement that it checks, which is how [`main!`] finds it. If a function with the same
//! signature is only a part of other checks, start its doc comment with `Helper:`.
//!
//! ```ignore
//! use ex00_protocol::{Script, Response, Slot, Step, steps::*};
//! use judge::{Case, Violation, PropertyRunner, Verdict, ensure, matches_reference};
//!
//! judge::main!(crate::driver::Driver);
//!
//! /// R2: `merge` takes the larger counters.
//! fn merge_takes_the_maximum(property: &mut PropertyRunner<Script>) -> Verdict {
//!     property.forall(scripts(), matches_reference)
//! }
//!
//! /// R4: a counter never becomes smaller.
//! fn counters_grow(property: &mut PropertyRunner<Script>) -> Verdict {
//!     property.cases(64).forall(scripts(), |case: &Case<'_, Script>| {
//!         let mut before = 0;
//!         for (at, _, response) in case.steps() {
//!             if let Response::get(count) = response {
//!                 ensure!(*count >= before, Violation::new(at, format!("at least {before}"), count));
//!                 before = *count;
//!             }
//!         }
//!         Ok(())
//!     })
//! }
//! ```
//!
//! - [`PropertyRunner::forall`] checks a property on generated scripts. The property receives a
//!   [`Case`] and may return a [`Violation`]. [`with_suffix`] gives the scripts a fixed ending.
//! - [`PropertyRunner::epilogue`] lets time pass after each script, and repeats its queries.
//! - [`PropertyRunner::every`] checks it on listed scripts. The options in [`shrink`] limit how
//!   they are shrunk.
//! - [`PropertyRunner::explore`] searches breadth first from given or generated states.
//! - [`PropertyRunner::atomic`] and [`PropertyRunner::races`] search the thread schedules of two
//!   concurrent operations.
//! - Most checks use [`matches_reference`]. The reference's responses are shown to the student only
//!   if the property called [`Case::expected`].
//! - Every step must return: a panic, exit, signal, hang or invalid reply fails the check at that
//!   step, unless the check can drop that call. A panic of a property makes the check inconclusive.
//! - [`PropertyRunner::corners`] marks scripts with unusual inputs, in which a panic costs points
//!   but breaks no invariant. [`PropertyRunner::sizes`] and [`PropertyRunner::burst`] check one
//!   script at growing sizes.
//! - Shrinking removes steps, so the driver and the property must accept every subsequence of a
//!   script. Only a script's own strategy simplifies its arguments. A shrunk script on which the
//!   reference violates the property is discarded.
//! - [`generators`] has the corners: sizes, boundary values, texts, orders and faults.
//!   [`Verdict::and_then`] combines generated and explicit scripts in one check.
//! - [`history`] checks linearizability, [`replicas`] replicated data types and [`randomness`]
//!   random identifiers. [`invariants`] has the safety properties of consensus.
//! - `cargo test` runs the checks on the reference ([`InProcess`]); the grader runs them on a
//!   sandboxed process ([`Remote`]). Scripts depend only on the seed and the check's name.
//!
//! # Interface to the grader
//!
//! A judge reads one [`wire::Request`] from standard input and prints one [`wire::Event`] per line,
//! ending with [`wire::Event::Done`]. Without that line the results are invalid and standard error
//! gives the reason. Judges also measure budgets; see [`timing`].

pub mod calls;
mod checkers;
mod counterexample;
pub mod diagram;
pub mod generators;
mod in_process;
mod process;
mod program;
mod property;
mod subject;
mod test_case;
pub mod timing;
mod violation;

use judge_shared::{launcher, reason, replay, sanitize, timeouts};

pub use checkers::{history, invariants, randomness, replicas};
pub use counterexample::{Counterexample, Line};
pub use in_process::InProcess;
pub use judge_shared::{contrast, disk, monitor, wire};
pub use launcher::Launcher;
pub use process::error::StartError;
pub use process::remote::Remote;
pub use program::{Check, main, main_with_checks_rs, test};
pub use property::{
    BURST, Case, Epilogue, Generated, Listed, Progress, PropertyRunner, Search, State, Verdict,
    Violation, assuming, matches_reference, pairs, shrink, with_suffix,
};
pub use reason::Reason;
pub use replay::{ReplayedCall, StoredScript};
pub use subject::{Limits, Subject, Termination, Traced, Transcript};
pub use timeouts::{Hang, HangReport, Timeouts};
pub use timing::BenchError;

#[doc(hidden)]
pub use judge_macros::{list_checks, main_function};

/// Makes the `main` of the judge program, and under `cargo test` a test that judges the reference.
///
/// Invoke the macro in the exercise's `judge.rs`, with the protocol's `Script` in scope:
/// `judge::main!(crate::driver::Driver);`. The macro finds the hidden checks by their doc comments,
/// in `judge.rs` and in each `judge/NAME.rs` that `judge.rs` declares with `mod NAME;`.
#[macro_export]
macro_rules! main {
    ($driver:path) => {
        const CHECKS: &[$crate::Check<Script>] = {
            use $crate::Check;
            &$crate::list_checks!()
        };

        pub(crate) fn main() -> ::std::process::ExitCode {
            let run_judge = $crate::main_function!();
            run_judge(CHECKS, || Box::new(<$driver as Default>::default()))
        }

        #[cfg(test)]
        #[test]
        fn the_reference_passes_every_hidden_check() {
            $crate::test(CHECKS, || Box::new(<$driver as Default>::default()));
        }
    };
}
