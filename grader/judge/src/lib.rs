//! The runtime of judges: makes scripts, has a subject run them, judges what was seen, and cuts a failing script down to a short
//! story.
//!
//! # For the author of an exercise
//!
//! A hidden check is a function over a [`PropertyRunner`]; its doc comment begins with the requirement that it checks.
//!
//! ```ignore
//! use ex00_protocol::{Script, Response, Slot, Step, steps::*};
//! use judge::{Case, Violation, PropertyRunner, Verdict, same};
//!
//! judge::checks! { driver::Driver; merge_takes_the_maximum, order::compare_is_transitive }
//!
//! /// R2: `merge` takes the larger counters.
//! fn merge_takes_the_maximum(trial: &mut PropertyRunner<Script>) -> Verdict {
//!     trial.forall(scripts(), same)
//! }
//!
//! /// R4: a counter never becomes smaller.
//! fn counters_grow(trial: &mut PropertyRunner<Script>) -> Verdict {
//!     trial.cases(64).forall(scripts(), |case: &Case<'_, Script>| {
//!         let mut before = 0;
//!         for (at, _, seen) in case.steps() {
//!             if let Response::get(count) = seen {
//!                 if *count < before {
//!                     return Err(Violation::at(at, format!("it was {before} before")));
//!                 }
//!                 before = *count;
//!             }
//!         }
//!         Ok(())
//!     })
//! }
//! ```
//!
//! - [`PropertyRunner::forall`] runs scripts that a strategy makes, 256 of them or as many as [`PropertyRunner::cases`] says; the law gets a [`Case`]
//!   and may object. [`PropertyRunner::forall_then`] adds an ending that shrinking keeps. [`PropertyRunner::once`] runs one script, [`PropertyRunner::every`] a list of them.
//!   [`PropertyRunner::tries`] runs each several times, for scripts in which something happens at the same time.
//! - [`matches_reference`] is the law of most checks: each step returns what the reference returns. Other laws may ask for
//!   [`Case::expected`]; what the reference answered is shown to the student only if a law asked for it.
//! - Every law implies that each step returns: panics, exits, signals, hangs and nonsense are violations at their step. A law that
//!   panics over a submission's answers, but not over the reference's, is a violation too.
//! - A failing script is cut behind the violation, steps are taken out, then arguments made simpler, as long as it fails in the same
//!   way: any part of a script must be a script, and a law must not object to the reference on any of them. Arguments stay what the
//!   check's scripts have at their place; what depends on other steps is for the law to see.
//! - [`history`] judges whether a recorded concurrent history is linearizable; [`replicas`] whether merging replicated states obeys its laws.
//! - Under `cargo test` the subject is the driver linked with the reference ([`InProcess`]); under the grader it is a sandboxed
//!   process ([`Remote`]). Seeds derive from the run's seed and the check's name: the same input gives the same story.
//!
//! # For the grader
//!
//! A judge program reads one [`wire::Request`] from standard input and says [`wire::Event`]s on standard output, a line each, the last
//! of which is [`wire::Event::Done`]. A program that ends in another way has judged nothing; standard error says why. Budgets are
//! measured by any judge program, see [`timing`].

mod affinity;
mod bench;
mod case;
mod counterexample;
mod frames;
pub mod history;
mod in_process;
mod process;
mod program;
mod property;
mod remote;
pub mod replicas;
mod sampling;
mod scene;
mod shrink;
pub mod stats;
mod subject;
pub mod timing;
mod vocabulary;
mod warmth;
mod watch;
pub mod wire;

pub use bench::BenchError;
pub use case::{Case, Violation, matches_reference};
pub use counterexample::{Counterexample, Line};
pub use in_process::InProcess;
pub use program::{Check, main, test};
pub use property::{PropertyRunner, Verdict};
pub use remote::{Remote, Timeouts};
pub use subject::{Subject, Termination, Transcript};

/// Lists the hidden checks of an exercise: `checks! { driver::Driver; first, module::second }`.
///
/// Makes the `main` of the judge program, and under `cargo test` a test that judges the reference.
#[macro_export]
macro_rules! checks {
    ($world:path; $($($part:ident)::+),+ $(,)?) => {
        const CHECKS: &[$crate::Check<Script>] = &[$($crate::Check { path: stringify!($($part)::+), run: $($part)::+ }),+];

        pub(crate) fn main() -> ::std::process::ExitCode {
            $crate::main(CHECKS, || Box::new(<$world as Default>::default()))
        }

        #[cfg(test)]
        #[test]
        fn the_reference_passes_every_hidden_check() {
            $crate::test(CHECKS, || Box::new(<$world as Default>::default()));
        }
    };
}
