//! The scripts of one check, in order: first those with edge values, which are the same for every
//! seed, and then random ones.

use std::collections::{HashSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::boundaries;
use super::generator::Draw;
use super::repeats;
use super::script::{Call, Reference, Signatures};
use super::seed::Dice;

/// The number of ends of each argument that are combined with the ends of the other arguments.
const COMBINED_ENDS: usize = 5;
/// The most combinations of the ends of all arguments. Beyond that, only all pairs are tried.
const MAX_COMBINATIONS: usize = 128;
/// The number of calls in which one argument is equal or next to another.
const RELATED_CALLS: usize = 12;
/// The number of repeated scripts in a row after which the generators count as exhausted.
const MAX_DUPLICATES: usize = 1500;
/// The number of calls of each function that show whether lists of equal floats are usual.
const FLOAT_SAMPLES: usize = 24;

pub(crate) struct Scripts<'a> {
    signatures: &'a Signatures<'a>,
    /// The calls with edge values that are still to come.
    edge_calls: VecDeque<Call>,
    /// The number of scripts that are needed to try each end of each argument.
    pub(crate) minimum: usize,
    /// Completes the calls with edge values to scripts.
    fixed_dice: Dice,
    dice: Dice,
    /// The hashes of the scripts so far, or `None` if scripts may repeat.
    seen: Option<HashSet<u64>>,
    /// Whether lists of equal floats are left out, since valid formulas disagree on such lists.
    skips_equal_floats: bool,
}

impl<'a> Scripts<'a> {
    /// Plans about `cases` scripts. At most half of them have edge values, unless the ends alone
    /// need more. Unless `may_repeat` is set, no script is given twice.
    pub(crate) fn new(
        signatures: &'a Signatures<'a>,
        cases: usize,
        may_repeat: bool,
        dice: Dice,
        reference: Reference<'_>,
    ) -> Self {
        let mut planner = Planner {
            signatures,
            dice: Dice::fixed(),
            calls: Vec::new(),
        };
        let functions = 0..signatures.functions.len();

        for function in functions.clone() {
            planner.add_ends(function);
        }
        let minimum = planner.calls.len();

        for function in functions.clone() {
            planner.add_combinations(function);
            planner.add_related_calls(function);
        }

        // If several answers are right, the reference's answer may vary between runs. Inputs that
        // follow that answer would then vary too.
        let has_room = planner.calls.len() < cases / 2;
        if has_room && !signatures.has_operations() && !may_repeat {
            let found = boundaries::find(signatures, &planner.calls, reference);
            planner.calls.extend(found);
        }
        for function in functions {
            planner.add_other_edges(function);
        }

        planner.calls.truncate(minimum.max(cases / 2));
        Self {
            signatures,
            edge_calls: planner.calls.into(),
            minimum,
            fixed_dice: planner.dice,
            dice,
            seen: (!may_repeat).then(HashSet::new),
            skips_equal_floats: !asks_for_equal_floats(signatures),
        }
    }

    /// Returns the next script, or `None` if the generators seem to have no further ones.
    pub(crate) fn draw(&mut self, reference: Reference<'_>) -> Option<Vec<Call>> {
        let signatures = self.signatures;
        while let Some(call) = self.edge_calls.pop_front() {
            let script = signatures.draw_script(Some(call), &mut self.fixed_dice, reference);
            if self.admit(&script) {
                return Some(script);
            }
        }

        for _ in 0..MAX_DUPLICATES {
            let script = signatures.draw_script(None, &mut self.dice, reference);
            if self.admit(&script) {
                return Some(script);
            }
        }
        None
    }

    /// Records `script`, and returns whether it is worth running.
    fn admit(&mut self, script: &[Call]) -> bool {
        if self.skips_equal_floats && script.iter().any(has_equal_floats) {
            return false;
        }

        let Some(seen) = &mut self.seen else {
            return true;
        };

        let mut hasher = DefaultHasher::new();
        for call in script {
            call.function.hash(&mut hasher);
            for argument in &call.arguments {
                argument.value().hash(&mut hasher);
            }
        }
        seen.insert(hasher.finish())
    }
}

/// Returns whether the generators of some function give lists of equal floats so often that the
/// author must want such lists.
fn asks_for_equal_floats(signatures: &Signatures<'_>) -> bool {
    let mut dice = Dice::fixed();
    (0..signatures.functions.len()).any(|function| {
        let calls = (0..FLOAT_SAMPLES).map(|_| signatures.draw_call(function, &mut dice));
        calls.filter(has_equal_floats).count() * 2 >= FLOAT_SAMPLES
    })
}

fn has_equal_floats(call: &Call) -> bool {
    let mut arguments = call.arguments.iter();
    arguments.any(|draw| draw.value().has_equal_rounded_floats())
}

/// Lists the calls with edge values. Arguments that are not at an edge are random.
struct Planner<'a> {
    signatures: &'a Signatures<'a>,
    dice: Dice,
    calls: Vec<Call>,
}

impl Planner<'_> {
    /// Adds a call of `function` that has the `given` arguments, each with its index.
    fn add(&mut self, function: usize, given: &[(usize, &Draw)]) {
        let mut call = self.signatures.draw_call(function, &mut self.dice);
        for (index, draw) in given {
            call.arguments[*index] = (*draw).clone();
        }
        self.calls.push(call);
    }

    fn add_ends(&mut self, function: usize) {
        for (index, domain) in self.signatures.domains[function].iter().enumerate() {
            for end in &domain.edges.ends {
                self.add(function, &[(index, end)]);
            }
        }
    }

    fn add_other_edges(&mut self, function: usize) {
        for (index, domain) in self.signatures.domains[function].iter().enumerate() {
            for edge in &domain.edges.others {
                self.add(function, &[(index, edge)]);
            }
        }
    }

    /// Adds all combinations of the arguments' ends, or all pairs if there are too many.
    fn add_combinations(&mut self, function: usize) {
        let mut ends: Vec<Vec<(usize, &Draw)>> = Vec::new();
        for (index, domain) in self.signatures.domains[function].iter().enumerate() {
            let first_ends = domain.edges.ends.iter().take(COMBINED_ENDS);
            ends.push(first_ends.map(|end| (index, end)).collect());
        }
        if ends.len() < 2 {
            return;
        }

        let count = ends.iter().map(Vec::len).fold(1, usize::saturating_mul);
        let mut combinations = Vec::new();
        if count <= MAX_COMBINATIONS {
            combinations = combine(&ends);
        } else {
            for (index, first) in ends.iter().enumerate() {
                for second in &ends[index + 1..] {
                    combinations.extend(combine(&[first.clone(), second.clone()]));
                }
            }
        }

        for combination in combinations {
            self.add(function, &combination);
        }
    }

    /// Adds calls in which an argument is equal or next to another.
    fn add_related_calls(&mut self, function: usize) {
        let domains = &self.signatures.domains[function];
        if domains.len() < 2 {
            return;
        }

        for (index, domain) in domains.iter().enumerate().cycle().take(RELATED_CALLS) {
            let mut call = self.signatures.draw_call(function, &mut self.dice);
            repeats::relate(&mut call.arguments, index, domain, &mut self.dice);
            self.calls.push(call);
        }
    }
}

/// Returns every way to choose one element from each of `lists`.
fn combine<T: Copy>(lists: &[Vec<T>]) -> Vec<Vec<T>> {
    let mut combinations = vec![Vec::new()];
    for list in lists {
        let mut longer = Vec::new();
        for combination in &combinations {
            for element in list {
                longer.push([combination.as_slice(), &[*element]].concat());
            }
        }
        combinations = longer;
    }
    combinations
}
