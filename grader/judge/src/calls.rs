//! Support for the judges that the grader generates from an exercise's `checks.rs`.
//!
//! Such a check makes one call, or calls a constructor and then random operations. See
//! [`PropertyRunner::calls`](crate::PropertyRunner::calls).

use std::any::type_name;
use std::fmt::{Debug, Display};

use proptest::strategy::{BoxedStrategy, Strategy};
use runner::Protocol;

use crate::violation::Violation;

/// The generators that `checks.rs` can use without importing them.
pub mod prelude {
    pub use proptest::collection::*;
    pub use proptest::option;
    pub use proptest::prelude::*;
    pub use proptest::sample::{select, subsequence};
}

/// Describes how to generate the scripts of a check: either one call, or a call of a constructor
/// followed by random operations.
pub struct Calls<L: Protocol> {
    /// Generates the first step of a script: the only call, or the call of the constructor.
    pub first: BoxedStrategy<L::Step>,
    /// One generator for each operation that may follow the constructor.
    pub operations: Vec<BoxedStrategy<L::Step>>,
    /// The maximum number of operations after the constructor.
    pub length: usize,
    /// Returns whether a response shows that the constructor made no object, such as an `Err`.
    pub is_refusal: fn(&L::Response) -> bool,
    /// Whether calls on which the reference panics are left out of the scripts. If not, such a
    /// panic is an error of the course.
    pub skips_panics: bool,
}

/// Returns a proptest strategy that generates a value with `strategy`, and then applies `convert`
/// to the value.
pub fn generate<S: Strategy + 'static, T: Debug + 'static>(
    strategy: S,
    convert: impl Fn(S::Value) -> T + 'static,
) -> BoxedStrategy<T> {
    strategy.prop_map(convert).boxed()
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

/// Turns the result of a check's `accept` function, which decides whether an answer is right, into
/// the result of a property. `response` is the submission's answer to the script's only step, which
/// the violation quotes.
pub fn require_accepted<L: Protocol>(
    acceptance: impl Acceptance,
    response: &L::Response,
) -> Result<(), Violation> {
    match acceptance.objection() {
        Some(expected) => Err(Violation::new(0, expected, L::show(response))),
        None => Ok(()),
    }
}
