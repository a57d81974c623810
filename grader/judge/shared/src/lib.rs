//! The messages between the grader and a judge, and the limits that both enforce on a process.
//!
//! The grader depends on this crate in place of `judge`, so that it compiles neither the checking
//! code nor proptest. Exercises use these items through `judge`.

mod contrast;
mod counterexample;
pub mod diagram;
pub mod disk;
pub mod launcher;
pub mod monitor;
pub mod reason;
pub mod replay;
pub mod sanitize;
mod termination;
pub mod timeouts;
pub mod wire;

pub use contrast::contrast;
pub use counterexample::{Counterexample, Line};
pub use launcher::Launcher;
pub use reason::Reason;
pub use replay::{ReplayedCall, StoredScript};
pub use termination::Termination;
pub use timeouts::{Hang, HangReport, PeakTime, Timeouts};
