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

/// The number of a replica, or of a copy of one.
pub type Slot = u8;

/// First slot reserved for the checkers' copies. Scripts must use lower slots.
pub const COPIES: Slot = 100;

/// Constructors for the steps that operate on replicas.
pub struct Replicas<L: Protocol> {
    /// Copies the first slot into the second.
    pub copy: fn(Slot, Slot) -> L::Step,
    /// Merges the second slot into the first.
    pub merge: fn(Slot, Slot) -> L::Step,
    /// Reads all observable state of a slot.
    pub look: fn(Slot) -> Vec<L::Step>,
}

#[cfg(test)]
mod tests;
