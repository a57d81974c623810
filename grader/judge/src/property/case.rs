//! The input of a property.

use std::cell::{Cell, OnceCell, RefCell};

use runner::Protocol;
use runner::wire::Answer;

use crate::subject::Transcript;
use crate::violation::Violation;

/// A callback that runs a script on the reference, and returns the reference's answers.
type Ask<'a, L> =
    &'a mut dyn FnMut(&[<L as Protocol>::Step]) -> Transcript<<L as Protocol>::Response>;

/// The input of a property: a script and the responses to it. Every step has returned.
pub struct Case<'a, L: Protocol> {
    script: &'a [L::Step],
    responses: Vec<&'a L::Response>,
    reference: RefCell<Ask<'a, L>>,
    /// The reference's responses, once the property has asked for them.
    expected: OnceCell<Vec<L::Response>>,
    /// Whether the property has asked for the reference's responses, even if the reference then
    /// failed.
    asked: Cell<bool>,
}

impl<'a, L: Protocol> Case<'a, L> {
    /// Creates the input of a property from a transcript in which every step returned. `reference`
    /// runs a script on the reference, if the property asks for the expected responses.
    pub(super) fn new(
        script: &'a [L::Step],
        transcript: &'a Transcript<L::Response>,
        reference: Ask<'a, L>,
    ) -> Self {
        let mut responses = Vec::with_capacity(transcript.answers.len());
        for answer in &transcript.answers {
            if let Answer::Returned(response) = answer {
                responses.push(response);
            }
        }

        Self {
            script,
            responses,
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
            .zip(&self.responses)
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
        self.expected.get_or_init(|| self.run_reference())
    }

    /// Returns the reference's responses to the script, and panics if a step does not return.
    fn run_reference(&self) -> Vec<L::Response> {
        let transcript = (self.reference.borrow_mut())(self.script);
        if let Some(termination) = transcript.termination {
            panic!("the reference did not finish: {termination}");
        }

        let mut responses = Vec::with_capacity(transcript.answers.len());
        for answer in transcript.answers {
            match answer {
                Answer::Returned(response) => responses.push(response),
                Answer::Panicked(message) => panic!("the reference panicked: {message}"),
                Answer::Unavailable(message) => panic!("the reference lacks a step: {message}"),
            }
        }
        responses
    }

    /// Returns the violation that the step at the index `at` did not return the reference's value.
    pub fn wrong_response(&self, at: usize) -> Violation {
        let expected = L::show(&self.expected()[at]);
        let actual = L::show(self.responses[at]);
        // The `Debug` form of `format_args!` is its text, without the quotes of a string.
        Violation::wrong_value(at, format_args!("{expected}"), format_args!("{actual}"))
    }

    /// Returns whether [`Self::expected`] was called.
    pub(super) fn compared(&self) -> bool {
        self.asked.get()
    }

    /// Returns whether [`Self::expected`] has panicked.
    pub(super) fn has_reference_failed(&self) -> bool {
        self.asked.get() && self.expected.get().is_none()
    }
}

/// The property that each step returns the same value as in the reference.
pub fn matches_reference<L: Protocol>(case: &Case<'_, L>) -> Result<(), Violation> {
    let expected = case.expected();
    for (at, _, response) in case.steps() {
        // NaN differs from itself, so compare the encodings too.
        let is_equal = *response == expected[at]
            || postcard::to_stdvec(response) == postcard::to_stdvec(&expected[at]);
        if !is_equal {
            return Err(case.wrong_response(at));
        }
    }
    Ok(())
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
