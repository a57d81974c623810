//! Support for the judges that the grader generates from an exercise's `checks.rs`.
//!
//! Such a check makes one call, or calls a constructor and then random operations. See
//! [`PropertyRunner::calls`](crate::PropertyRunner::calls).
//!
//! An author's generator is any proptest strategy, so nothing is known about its structure. The
//! modules work as follows:
//!
//! - `generator` wraps a strategy, which `seed` and `samples` steer to its extremes.
//! - `edges` picks the edge values from those samples.
//! - `domain` searches a generator for a given value, so that `repeats` can reuse earlier values.
//! - `boundaries` finds the inputs at which the reference's answer changes.
//! - `script` draws one script, and `scripts` orders them: edges, boundaries, then random scripts.

use std::any::type_name;
use std::fmt::Display;

use runner::Protocol;

use crate::violation::Violation;

mod author_error;
mod boundaries;
mod domain;
mod edges;
mod generator;
mod lists;
mod repeats;
mod samples;
mod script;
mod scripts;
mod seed;
mod value;

pub use author_error::Place;
pub(crate) use author_error::{AuthorError, record_panic};
pub use generator::{Generator, Input};
pub use lists::Lists;
pub use script::Function;
pub(crate) use script::{Call, Signatures};
pub(crate) use scripts::Scripts;
pub(crate) use seed::Dice;
pub(crate) use value::Value;

/// The generators that `checks.rs` can use without importing them.
pub mod prelude {
    pub use proptest::collection::*;
    pub use proptest::option;
    pub use proptest::prelude::*;
    pub use proptest::sample::{select, subsequence};

    pub use super::lists::vec;
}

/// Describes how to generate the scripts of a check: either one call, or a call of a constructor
/// followed by random operations.
pub struct Calls {
    /// The check's own function, followed by the operations of the object that it constructs.
    pub functions: Vec<Function>,
    /// Whether calls on which the reference panics are left out of the scripts. If not, such a
    /// panic is an error of the course.
    pub skips_panics: bool,
    /// Whether a script may run more than once, because a right answer may depend on chance.
    pub may_repeat: bool,
}

/// Converts a generated integer to the type of the parameter that it is for, so that the ranges in
/// a check need no type suffix.
///
/// # Panics
///
/// Panics if the value does not fit, which is a mistake in the check.
pub fn integer<T: TryFrom<S>, S: Copy + Display>(value: &S) -> T {
    match T::try_from(*value) {
        Ok(converted) => converted,
        Err(_) => panic!(
            "a generator gave {value}, which is no `{}`",
            type_name::<T>()
        ),
    }
}

/// A type that may be returned by an `accept` function, with which a check decides whether the
/// submission's answer is right: `bool` or `Result<(), E>`.
pub trait Acceptance {
    /// Returns `None` if the submission's answer was accepted. Otherwise returns a description of
    /// the answers that would have been accepted.
    fn objection(self) -> Option<String>;
}

impl Acceptance for bool {
    fn objection(self) -> Option<String> {
        (!self).then(|| "an answer that meets the requirement".to_owned())
    }
}

impl<E: Display> Acceptance for Result<(), E> {
    fn objection(self) -> Option<String> {
        self.err().map(|expected| expected.to_string())
    }
}

/// Calls `accept`, the author's function at `place` that decides whether an answer is right, and
/// returns the result of a property. `response` is the submission's answer to `step`, the only step
/// of the script.
///
/// If `accept` panics, the check ends with an error.
pub fn require_accepted<L: Protocol, A: Acceptance>(
    place: Place,
    step: &L::Step,
    response: &L::Response,
    accept: impl FnOnce() -> A,
) -> Result<(), Violation> {
    match place.catch(|| accept().objection()) {
        Ok(None) => Ok(()),
        Ok(Some(expected)) => Err(Violation::new(0, expected, L::show(response))),
        Err(panic) => AuthorError::AcceptPanics {
            line: panic.line,
            message: panic.message,
            call: step.to_string(),
            answer: L::show(response),
        }
        .raise(),
    }
}

#[cfg(test)]
mod tests;
