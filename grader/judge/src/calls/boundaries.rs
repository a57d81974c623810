//! Finds neighbouring inputs to which the reference gives different answers, such as the scores 89
//! and 90 of a function that assigns grades. A mistake such as `<` for `<=` shows only there.
//!
//! Simplifying an argument while the answer stays the same is a binary search for such a boundary.

use std::collections::HashSet;

use super::domain::Domain;
use super::generator::Draw;
use super::script::{Call, Reference, Signatures};
use super::seed::Dice;
use super::value::Value;

/// The number of random inputs among which different answers are looked for.
const SAMPLES: usize = 48;
/// The most answers whose boundaries are searched for. If the samples have more answers, only the
/// variants of the answers count, such as `Ok` and `Err`.
const MAX_ANSWERS: usize = 16;
/// The most steps of one search. A 64-bit integer takes 64 steps.
const MAX_STEPS: usize = 96;

/// An answer of the reference, or only its variant. `None` stands for a panic, or for any answer
/// that has no variant.
type Class = Option<Value>;

/// Returns calls of the check's function on both sides of boundaries. `edge_calls` are searched
/// from too, since an edge may have an answer that no random input has.
pub(super) fn find(
    signatures: &Signatures<'_>,
    edge_calls: &[Call],
    reference: Reference<'_>,
) -> Vec<Call> {
    let domains = &signatures.domains[0];
    let mut starts = draw_starts(domains);

    // Correct solutions may round differently right at a boundary between floats.
    let mut arguments = starts.iter().flat_map(|call| &call.arguments);
    if arguments.any(|draw| draw.value().has_float(&|_| true)) {
        return Vec::new();
    }

    let mut answer_to = |call: &Call| reference(std::slice::from_ref(call)).pop();
    let answers: HashSet<_> = starts.iter().map(&mut answer_to).collect();
    let has_few_answers = answers.len() <= MAX_ANSWERS;
    let mut classify = |call: &Call| match answer_to(call) {
        answer if has_few_answers => answer,
        Some(Value::Record(variant, _)) => Some(Value::Record(variant, Vec::new())),
        _ => None,
    };
    starts.extend(edge_calls.iter().take(SAMPLES).cloned());

    let mut found = Vec::new();
    for (index, domain) in domains.iter().enumerate() {
        let mut search = Search {
            index,
            domain,
            classify: &mut classify,
            searched: HashSet::new(),
            found: &mut found,
        };
        for start in &starts {
            search.descend_from(start);
        }
    }
    found
}

/// Returns calls with random arguments that have not been simplified.
fn draw_starts(domains: &[Domain<'_>]) -> Vec<Call> {
    let mut dice = Dice::fixed();
    let mut starts = Vec::new();
    for _ in 0..SAMPLES {
        let draw = |domain: &Domain<'_>| domain.generator.draw(dice.seed());
        starts.push(Call {
            function: 0,
            arguments: domains.iter().map(draw).collect(),
        });
    }
    starts
}

/// The search for boundaries along one argument.
struct Search<'a> {
    /// The index of the argument.
    index: usize,
    domain: &'a Domain<'a>,
    classify: &'a mut dyn FnMut(&Call) -> Class,
    /// The classes whose lower boundary has been searched for.
    searched: HashSet<Class>,
    found: &'a mut Vec<Call>,
}

impl Search<'_> {
    /// Finds the boundary below the class of `start`, then the boundary below the class on the
    /// other side, and so on.
    fn descend_from(&mut self, start: &Call) {
        let mut passed_classes = Vec::new();
        let mut class = (self.classify)(start);

        while class.is_some()
            && self.searched.len() < MAX_ANSWERS
            && self.searched.insert(class.clone())
        {
            passed_classes.push(class);
            let Some([inside, outside]) = self.find_boundary(start, &passed_classes) else {
                return;
            };
            class = (self.classify)(&outside);
            self.found.extend([inside, outside]);
        }
    }

    /// Simplifies the argument of `start` while the answer is among `classes`. Returns the simplest
    /// call with such an answer, and the last call that had another answer.
    fn find_boundary(&mut self, start: &Call, classes: &[Class]) -> Option<[Call; 2]> {
        let mut outside = None;
        let mut is_inside = |draw: &Draw| {
            let call = start.with_argument(self.index, draw);
            let is_inside = classes.contains(&(self.classify)(&call));
            if !is_inside {
                outside = Some(call);
            }
            is_inside
        };

        let argument = &start.arguments[self.index];
        let generator = self.domain.generator;
        let inside = generator.simplify_while(argument, MAX_STEPS, &mut is_inside);
        Some([start.with_argument(self.index, &inside), outside?])
    }
}
