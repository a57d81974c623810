//! The input of a property.

use std::cell::{Cell, OnceCell, RefCell};

use runner::Protocol;
use runner::wire::Answer;

use super::violation::Violation;
use crate::subject::Transcript;

/// Runs a script on the reference.
pub(crate) type Ask<'a, L> =
    &'a mut dyn FnMut(&[<L as Protocol>::Step]) -> Transcript<<L as Protocol>::Response>;

/// A script and the responses to it. Every step has returned.
pub struct Case<'a, L: Protocol> {
    script: &'a [L::Step],
    response: Vec<&'a L::Response>,
    reference: RefCell<Ask<'a, L>>,
    expected: OnceCell<Vec<L::Response>>,
    asked: Cell<bool>,
}

impl<'a, L: Protocol> Case<'a, L> {
    /// Creates a case from a transcript in which every step returned.
    pub(crate) fn new(
        script: &'a [L::Step],
        transcript: &'a Transcript<L::Response>,
        reference: Ask<'a, L>,
    ) -> Self {
        let returned = |answer: &'a Answer<L::Response>| match answer {
            Answer::Returned(response) => Some(response),
            Answer::Panicked(_) | Answer::Unavailable(_) => None,
        };
        let response = transcript.answers.iter().filter_map(returned).collect();
        Self {
            script,
            response,
            reference: RefCell::new(reference),
            expected: OnceCell::new(),
            asked: Cell::new(false),
        }
    }

    /// Iterates over `(index, step, response)`.
    pub fn steps(
        &self,
    ) -> impl DoubleEndedIterator<Item = (usize, &'a L::Step, &'a L::Response)> + use<'_, 'a, L>
    {
        self.script
            .iter()
            .zip(&self.response)
            .enumerate()
            .map(|(at, (step, response))| (at, step, *response))
    }

    /// Returns the reference's responses to the same script, computed on first use.
    ///
    /// # Panics
    ///
    /// Panics if the reference fails a step, which is a bug in the exercise.
    pub fn expected(&self) -> &[L::Response] {
        self.asked.set(true);
        self.expected.get_or_init(|| {
            let transcript = (self.reference.borrow_mut())(self.script);
            if let Some(termination) = transcript.termination {
                panic!("the reference did not finish: {termination}");
            }
            let answers = transcript.answers.into_iter().map(|answer| match answer {
                Answer::Returned(response) => response,
                Answer::Panicked(message) => panic!("the reference panicked: {message}"),
                Answer::Unavailable(message) => panic!("the reference lacks a step: {message}"),
            });
            answers.collect()
        })
    }

    /// Returns the violation that the step at the index `at` did not return the reference's value.
    pub fn wrong_response(&self, at: usize) -> Violation {
        let (expected, actual) = (L::show(&self.expected()[at]), L::show(self.response[at]));
        Violation::wrong_value(at, format_args!("{expected}"), format_args!("{actual}"))
    }

    /// Returns whether [`Self::expected`] was called.
    pub(crate) fn compared(&self) -> bool {
        self.asked.get()
    }
}

/// The property that each step returns the same value as in the reference.
pub fn matches_reference<L: Protocol>(case: &Case<'_, L>) -> Result<(), Violation> {
    let expected = case.expected();
    // NaN differs from itself, so compare the encodings too.
    let differ = |response: &L::Response, other: &L::Response| {
        response != other && postcard::to_stdvec(response) != postcard::to_stdvec(other)
    };
    match case
        .steps()
        .find(|(at, _, response)| differ(response, &expected[*at]))
    {
        Some((at, ..)) => Err(case.wrong_response(at)),
        None => Ok(()),
    }
}

/// Applies `property` only to the scripts that `is_valid` accepts. Use it if shrinking can produce
/// scripts for which the statement promises nothing.
pub fn assuming<L: Protocol>(
    is_valid: impl Fn(&[&L::Step]) -> bool,
    property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
) -> impl Fn(&Case<'_, L>) -> Result<(), Violation> {
    move |case| {
        let steps: Vec<&L::Step> = case.steps().map(|(_, step, _)| step).collect();
        if is_valid(&steps) {
            property(case)
        } else {
            Ok(())
        }
    }
}
