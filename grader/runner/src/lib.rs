//! The runtime linked with a submission. It executes calls and reports their results; the expected
//! values of hidden checks stay in the judge.
//!
//! # Writing an exercise
//!
//! **protocol.rs** declares the steps of scripts. Argument and return types implement `Serialize`,
//! `DeserializeOwned`, `Clone`, `Debug` and `PartialEq`, and never come from the submission.
//!
//! ```
//! use serde::{Deserialize, Serialize};
//!
//! #[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
//! pub enum Refusal { Full }
//!
//! runner::protocol! {
//!     /// Counters by number.
//!     pub trait Counters {
//!         /// Adds to a counter.
//!         fn add(c: u8, amount: u64) -> Result<(), Refusal> => "c{c}.add({amount})?;";
//!         /// Empties it.
//!         fn reset(c: u8) => { format!("c{c}.reset();") };
//!     }
//! }
//!
//! /// The driver.
//! #[derive(Default)]
//! struct Driver { counts: std::collections::BTreeMap<u8, u64> }
//!
//! impl Counters for Driver {
//!     fn add(&mut self, c: u8, amount: u64) -> Result<(), Refusal> {
//!         *self.counts.entry(c).or_default() += amount;
//!         Ok(())
//!     }
//!     fn reset(&mut self, c: u8) {
//!         self.counts.remove(&c);
//!     }
//! }
//!
//! fn main() {
//!     assert_eq!(steps::add(0, 7).to_string(), "c0.add(7)?;");
//!     assert_eq!(STEPS, ["add", "reset"]);
//! }
//! ```
//!
//! The text after `=>` renders the step as Rust code for counterexamples. See [`protocol!`] for the
//! generated items.
//!
//! The **driver** implements the trait by calling the submission. With the `tokio` feature,
//! `aio::Runtime` runs async code and records concurrent histories. Use [`polling`] to wait for
//! background work, [`real_time`] to sleep before a deadline, and [`trace`] to record events for
//! diagrams.
//!
//! [`network`] simulates the messages between nodes, and [`schedule`] runs two operations under a
//! controlled thread schedule.
//!
//! A driver is compiled for every submission. [`collections`], [`sorting`] and `task` replace the
//! generic code that would take most of that time.
//!
//! **workload.rs** lists the operations that budgets measure:
//!
//! ```
//! runner::workloads! { sum }
//!
//! /// Adds `size` numbers. Setup outside `work` is not measured.
//! fn sum(size: usize) -> runner::Work {
//!     let numbers: Vec<u64> = (0..size as u64).collect();
//!     runner::work(move || numbers.iter().sum())
//! }
//! assert_eq!(WORKLOADS[0].1(4)(), 6);
//! ```
//!
//! # Interface to the grader
//!
//! The grader generates a `main` that calls [`run`]. The program reads requests from descriptor 3
//! and replies on descriptor 4; see [`wire`]. Code that does not compile with the submission is
//! replaced by a call to [`unavailable`].

// The macros write `runner::..`, also in this crate's own tests.
#[cfg(test)]
extern crate self as runner;

#[cfg(feature = "tokio")]
pub mod aio;
mod alloc;
#[cfg(feature = "tokio")]
pub mod busy_wait;
mod caught;
mod channel;
pub mod collections;
mod debugging;
pub mod errors;
pub mod network;
pub mod os_error;
pub mod panics;
pub mod polling;
mod protocol;
pub mod raft;
pub mod real_time;
pub mod repeats;
mod run;
pub mod schedule;
mod scripts;
mod serving;
pub mod sorting;
#[doc(hidden)]
pub mod std_hooks;
#[cfg(feature = "tokio")]
pub mod task;
pub mod trace;
pub mod wire;
mod work;

#[cfg(feature = "tokio")]
pub use aio::block_on;
pub use alloc::Counting;
pub use caught::unavailable;
pub use protocol::default_setup;
pub use run::{CHECKS_RS, Runner, run};
pub use scripts::{Driver, Protocol, perform};
pub use serving::serve;
pub use work::{SLOWDOWN, Table, Work, shared_input, work, work_on};

#[doc(hidden)]
pub mod macros {
    //! Items for macro expansions.
    use std::any::Any;

    pub use serde;

    use crate::schedule::{Log, Schedule};

    /// Returns the thread schedule among the `arguments` of a step, if there is one.
    pub fn find_schedule(arguments: Vec<&mut dyn Any>) -> Option<&mut Schedule> {
        arguments
            .into_iter()
            .find_map(|argument| argument.downcast_mut())
    }

    /// Gives every response a method `race_log` that returns `None`. The response `Raced` has an
    /// inherent method of that name, which takes precedence.
    pub trait NotRaced {
        /// Returns `None`, because this response does not come from a race.
        fn race_log(&self) -> Option<&Log> {
            None
        }
    }

    impl<T> NotRaced for T {}
}
