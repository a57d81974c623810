//! Scripts whose arguments remember where they came from, and the drawing of random ones.

use std::any::Any;

use super::domain::Domain;
use super::generator::{Draw, Generator, Input};
use super::repeats::{self, Candidates};
use super::seed::Dice;
use super::value::Value;

/// The most random operations in a script. The final observations are not counted.
const MAX_OPERATIONS: usize = 30;
/// The possible weights of an operation. Each script gives every operation one of these weights at
/// random. Uneven weights let state build up, in scripts that seldom or never call the operations
/// that remove state.
const WEIGHTS: [usize; 4] = [0, 1, 1, 4];
/// The number of times that an observer with arguments is called at the end of a script.
const OBSERVATIONS: usize = 3;
/// The most operations that precede a given operation.
const MAX_PRELUDE: usize = 8;
/// The number of tries to construct an object for a given operation.
const CONSTRUCTOR_TRIES: usize = 32;

/// A function of `checks.rs` that scripts call: the check itself, or an operation.
pub struct Function {
    /// The name in `checks.rs`.
    pub name: &'static str,
    /// The generators of the arguments.
    pub generators: Vec<Generator>,
    /// Returns the protocol's `Step` for one value of each generator.
    pub make_step: fn(&[&Input]) -> Box<dyn Any>,
    /// Whether the function is an operation that takes `&self`.
    pub is_observer: bool,
    /// Whether the response holds the values left in `&mut` arguments, after the returned value.
    pub changes_arguments: bool,
}

/// One step of a script.
#[derive(Clone)]
pub(crate) struct Call {
    /// The index of the function. The check's own function has the index 0.
    pub(crate) function: usize,
    /// A value of each of the function's generators.
    pub(crate) arguments: Vec<Draw>,
}

/// Runs a script on the reference, and returns the results of the calls before the first panic.
pub(crate) type Reference<'a> = &'a mut dyn FnMut(&[Call]) -> Vec<Value>;

/// The functions of one check, with the domains of their arguments.
pub(crate) struct Signatures<'a> {
    pub(crate) functions: Vec<&'a Function>,
    /// For each function, the domain of each generator.
    pub(crate) domains: Vec<Vec<Domain<'a>>>,
}

impl<'a> Signatures<'a> {
    pub(crate) fn new(functions: impl IntoIterator<Item = &'a Function>) -> Self {
        let functions = Vec::from_iter(functions);
        let mut domains = Vec::new();
        for &function in &functions {
            domains.push(function.generators.iter().map(Domain::new).collect());
        }
        Self { functions, domains }
    }

    pub(crate) fn has_operations(&self) -> bool {
        self.functions.len() > 1
    }

    /// Converts `script` to steps of the protocol, whose type is `S`.
    pub(crate) fn to_steps<S: 'static>(&self, script: &[Call]) -> Vec<S> {
        let mut steps = Vec::new();
        for call in script {
            let inputs: Vec<&Input> = call.arguments.iter().map(|draw| &draw.input).collect();
            let step = (self.functions[call.function].make_step)(&inputs);
            steps.push(*step.downcast().expect("a step has the protocol's type"));
        }
        steps
    }

    /// Returns the value that `call` returned, given the protocol's whole `response`.
    pub(crate) fn to_result(&self, call: &Call, response: &Value) -> Value {
        // A response is a variant with one field.
        let mut result = &response.children()[0];
        if self.functions[call.function].changes_arguments {
            result = &result.children()[0];
        }
        result.clone()
    }

    /// Returns a random script, which includes the call `given` if there is one.
    pub(super) fn draw_script(
        &self,
        given: Option<Call>,
        dice: &mut Dice,
        reference: Reference<'_>,
    ) -> Vec<Call> {
        let (first, given_operation) = match given {
            Some(call) if call.function == 0 => (call, None),
            other => (self.draw_call(0, dice), other),
        };
        let mut script = vec![first];
        if !self.has_operations() {
            return script;
        }

        // No operation can follow a constructor that refuses its arguments.
        let mut tries = 1;
        while !constructs_object(&script, reference) {
            if given_operation.is_none() || tries == CONSTRUCTOR_TRIES {
                return script;
            }
            script[0] = self.draw_call(0, dice);
            tries += 1;
        }

        let operations = self.choose_operations(dice);
        let mut count = 1 + dice.below(MAX_OPERATIONS);
        if let Some(call) = given_operation {
            let prelude = dice.below(count.min(MAX_PRELUDE));
            self.add_operations(&mut script, &operations, prelude, dice, reference);
            script.push(call);
            count -= prelude + 1;
        }
        self.add_operations(&mut script, &operations, count, dice, reference);

        self.add_observations(&mut script, dice, reference);
        script
    }

    /// Returns a call with random arguments, which are sometimes equal or next to each other.
    pub(super) fn draw_call(&self, function: usize, dice: &mut Dice) -> Call {
        let domains = &self.domains[function];
        let mut arguments: Vec<Draw> = domains.iter().map(|domain| domain.draw(dice)).collect();

        for (index, domain) in domains.iter().enumerate() {
            if domains.len() > 1 && dice.one_in(5) {
                repeats::relate(&mut arguments, index, domain, dice);
            }
        }
        Call {
            function,
            arguments,
        }
    }

    /// Returns the indices of the operations of one script, each as often as its weight.
    fn choose_operations(&self, dice: &mut Dice) -> Vec<usize> {
        // All weights may be 0, so this may repeat.
        let mut weighted = Vec::new();
        while weighted.is_empty() {
            for operation in 1..self.functions.len() {
                let weight = WEIGHTS[dice.below(WEIGHTS.len())];
                weighted.extend(std::iter::repeat_n(operation, weight));
            }
        }
        weighted
    }

    /// Appends `count` calls of `operations` to `script`. About half of their arguments repeat
    /// earlier values.
    fn add_operations(
        &self,
        script: &mut Vec<Call>,
        operations: &[usize],
        count: usize,
        dice: &mut Dice,
        reference: Reference<'_>,
    ) {
        // The share, in quarters, differs between scripts, so that some have many distinct keys.
        let repeated_quarters = 1 + dice.below(3);
        for _ in 0..count {
            let operation = operations[dice.below(operations.len())];
            self.add_call(script, operation, repeated_quarters, dice, reference);
        }
    }

    /// Appends calls of every observer, so that the state that the last operations left is
    /// compared too.
    fn add_observations(&self, script: &mut Vec<Call>, dice: &mut Dice, reference: Reference<'_>) {
        for (index, function) in self.functions.iter().enumerate() {
            let count = match function.generators.len() {
                _ if !function.is_observer => 0,
                0 => 1,
                _ => OBSERVATIONS,
            };
            for _ in 0..count {
                self.add_call(script, index, 4, dice, reference);
            }
        }
    }

    /// Appends a call of `operation`. Each argument repeats an earlier value with a probability of
    /// `repeated_quarters` in 4.
    fn add_call(
        &self,
        script: &mut Vec<Call>,
        operation: usize,
        repeated_quarters: usize,
        dice: &mut Dice,
        reference: Reference<'_>,
    ) {
        let mut call = self.draw_call(operation, dice);
        for (argument, domain) in call.arguments.iter_mut().zip(&self.domains[operation]) {
            if dice.below(4) < repeated_quarters
                && let Some(repeated) = repeat_earlier_value(script, domain, dice, reference)
            {
                *argument = repeated;
            }
        }
        script.push(call);
    }
}

/// Returns whether the reference makes an object in `script`, which has only a constructor.
fn constructs_object(script: &[Call], reference: Reference<'_>) -> bool {
    let results = reference(script);
    let result = results.first();
    result.is_some_and(|result| result.is_success() != Some(false))
}

/// Returns an argument or a result of `script` that lies in `domain`.
fn repeat_earlier_value(
    script: &[Call],
    domain: &Domain<'_>,
    dice: &mut Dice,
    reference: Reference<'_>,
) -> Option<Draw> {
    if dice.one_in(3) {
        let results = reference(script);
        let mut candidates = Candidates::new(domain);
        for result in &results {
            candidates.add_value(result);
        }
        if let Some(repeated) = candidates.choose(dice) {
            return Some(repeated);
        }
    }

    let mut candidates = Candidates::new(domain);
    for argument in script.iter().flat_map(|call| &call.arguments) {
        candidates.add_argument(argument);
    }
    candidates.choose(dice)
}

impl Call {
    /// Returns this call with `draw` in place of the argument at `index`.
    pub(super) fn with_argument(&self, index: usize, draw: &Draw) -> Self {
        let mut call = self.clone();
        call.arguments[index] = draw.clone();
        call
    }
}
