//! Checkers for state-based replicated data types.
//!
//! [`laws`] and [`converges`] need no reference: they merge states in different orders and compare
//! the results (Shapiro et al. 2011, "Conflict-free Replicated Data Types", section 2).
//! [`Knowledge`] tracks causal history. [`Writes`] and [`Presence`] use it to model
//! last-writer-wins maps and observed-remove sets. [`traffic`] and [`histories`] generate scripts.

use runner::Protocol;

mod convergence;
mod diagram;
pub mod histories;
mod knowledge;
mod presence;
pub mod traffic;
mod writes;

pub use convergence::{converges, laws};
pub use knowledge::Knowledge;
pub use presence::Presence;
pub use writes::Writes;

/// The number of a *slot*: a place in a script that holds a replica, or a copy of a replica's
/// state.
pub type Slot = u8;

/// The first slot number that is reserved for the copies of replicas that checkers make. Scripts
/// must use lower numbers.
pub const COPIES: Slot = 100;

/// Functions that build the script steps that copy, merge and read replicas. A *replica* is one
/// instance of the student's replicated data type, such as one node's counter.
pub struct Replicas<L: Protocol> {
    /// Builds the step that copies the replica in the first slot into the second slot.
    pub copy: fn(Slot, Slot) -> L::Step,
    /// Builds the step that merges the replica in the second slot into the replica in the first
    /// slot.
    pub merge: fn(Slot, Slot) -> L::Step,
    /// Builds the steps that read all observable state of the replica in a slot.
    pub look: fn(Slot) -> Vec<L::Step>,
}

#[cfg(test)]
mod tests;
