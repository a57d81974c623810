//! Tests the checkers on sets with correct and incorrect merge functions.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;

use super::*;
use crate::in_process::InProcess;
use crate::property::{PropertyRunner, Verdict};
use crate::wire::{CheckNeeds, Operation};

runner::protocol! {
    /// Sets of numbers.
    pub trait Sets {
        /// Writes.
        fn put(c: u8, number: u8) => "c{c}.put({number});";
        /// Copies.
        fn copy(c: u8, copy: u8) => "let mut c{copy} = c{c}.clone();";
        /// Merges.
        fn merge(c: u8, other: u8) => "c{c}.merge(&c{other});";
        /// Reads the set.
        fn numbers(c: u8) -> Vec<u8> => "c{c}.numbers()";
    }
}

/// A merge function.
type Join = fn(&mut Vec<u8>, &[u8]);

struct Driver {
    slots: BTreeMap<u8, Vec<u8>>,
    join: Join,
}

impl Sets for Driver {
    fn put(&mut self, c: u8, number: u8) {
        let numbers = self.slots.entry(c).or_default();
        union(numbers, &[number]);
    }
    fn copy(&mut self, c: u8, copy: u8) {
        let numbers = self.numbers(c);
        self.slots.insert(copy, numbers);
    }
    fn merge(&mut self, c: u8, other: u8) {
        let numbers = self.numbers(other);
        (self.join)(self.slots.entry(c).or_default(), &numbers);
    }
    fn numbers(&mut self, c: u8) -> Vec<u8> {
        self.slots.get(&c).cloned().unwrap_or_default()
    }
}

fn union(numbers: &mut Vec<u8>, others: &[u8]) {
    numbers.extend(others);
    numbers.sort_unstable();
    numbers.dedup();
}

fn add_up(numbers: &mut Vec<u8>, others: &[u8]) {
    let sum = numbers
        .iter()
        .chain(others)
        .fold(0, |sum: u8, number| sum.wrapping_add(*number));
    *numbers = vec![sum];
}

/// Keeps the local set on a tie.
fn keep_the_larger(numbers: &mut Vec<u8>, others: &[u8]) {
    if numbers.len() < others.len() {
        *numbers = others.to_vec();
    }
}

/// Evicts an element when the set grows large.
fn forget_one(numbers: &mut Vec<u8>, others: &[u8]) {
    let before = numbers.clone();
    union(numbers, others);
    if numbers.len() > 2 && before != *numbers && others != *numbers {
        numbers.remove(0);
    }
}

fn driver(join: Join) -> Box<dyn Sets> {
    let slots = BTreeMap::new();
    Box::new(Driver { slots, join })
}

const REPLICAS: Replicas<Script> = Replicas {
    copy: steps::copy,
    merge: steps::merge,
    look: |slot| vec![steps::numbers(slot)],
};

fn writes(slots: u8) -> impl Strategy<Value = Vec<Step>> {
    vec(
        (0..slots, 0..5_u8).prop_map(|(c, number)| steps::put(c, number)),
        0..8,
    )
}

/// Returns the violations found by `laws` and `converges`.
fn judged(make: runner::Driver<Script>) -> [Option<String>; 2] {
    let violation_of = |check: fn(&mut PropertyRunner<'_, Script>) -> Verdict| {
        let mut subject = InProcess::new(make);
        let mut reference = InProcess::new(make);
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 7, "replicas");
        match check(&mut runner) {
            Verdict::Passed => None,
            Verdict::Failed(counterexample) => Some(counterexample.violation),
            other => panic!("{other:?}"),
        }
    };
    [
        violation_of(|runner| laws(runner, &REPLICAS, writes(3))),
        violation_of(|runner| converges(runner, &REPLICAS, writes)),
    ]
}

#[test]
fn a_union_obeys_all_laws() {
    assert_eq!(judged(|| driver(union)), [None, None]);
}

#[test]
fn overwriting_is_not_a_valid_merge() {
    let [property, converged] = judged(|| driver(|numbers, others| *numbers = others.to_vec()));
    assert!(property.is_some_and(|says| says.contains("commutative")));
    assert!(converged.is_some());
}

#[test]
fn merging_by_addition_is_not_idempotent() {
    let [property, _] = judged(|| driver(add_up));
    assert!(property.is_some_and(|says| says.contains("idempotent")));
}

#[test]
fn subtle_merge_bugs_are_detected() {
    assert!(judged(|| driver(keep_the_larger))[0].is_some());
    assert!(judged(|| driver(forget_one))[0].is_some());
}

#[test]
fn laws_compare_only_the_reads_that_have_run() {
    // The extra `put` stands for a read whose function is unwritten.
    let replicas = Replicas {
        look: |slot| vec![steps::numbers(slot), steps::put(slot, 0)],
        ..REPLICAS
    };
    let needs = CheckNeeds {
        timeouts: None,
        operations: vec![Operation {
            name: "put".to_owned(),
            steps: vec!["put".to_owned()],
            is_needed: false,
            is_placeholder: true,
        }],
        tests_invariant: true,
    };
    let mut subject = InProcess::<Script>::new(|| driver(union));
    let mut reference = InProcess::<Script>::new(|| driver(union));
    let mut runner = PropertyRunner::new(&mut subject, &mut reference, 7, "replicas");

    let verdict = runner.run_with_needs(|runner| laws(runner, &replicas, writes(3)), needs);

    assert_eq!(verdict, Verdict::Passed);
}

#[test]
fn knowledge_tells_what_was_concurrent() {
    let mut knowledge = Knowledge::default();
    knowledge.write(0, 10);
    knowledge.merge(1, 0);
    knowledge.write(1, 11);
    knowledge.write(0, 12);
    knowledge.copy(0, 9);
    knowledge.write(0, 13);
    knowledge.merge(1, 9);
    assert_eq!(knowledge.heard_by(1), [10, 11, 12].into());
    assert!(knowledge.precedes(10, 11) && knowledge.precedes(10, 12));
    assert!(!knowledge.precedes(11, 12) && !knowledge.precedes(12, 11));
    assert_eq!(knowledge.latest(&knowledge.heard_by(1)), [11, 12].into());
    assert!(knowledge.latest(&BTreeSet::new()).is_empty());
}

#[test]
fn histories_find_a_merge_that_loses_concurrent_writes() {
    let passes = |make: runner::Driver<Script>| {
        let mut reference = InProcess::<Script>::new(|| driver(union));
        let mut subject = InProcess::new(make);
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 7, "histories");
        let put: histories::Writer<Script> = |c, key, _| steps::put(c, 2 * c + key as u8);
        let histories = histories::Histories { similar: 30..32 };
        histories.check(&mut runner, REPLICAS, [put, put], crate::matches_reference)
            == Verdict::Passed
    };
    assert!(passes(|| driver(union)));
    assert!(!passes(|| driver(keep_the_larger)));
}
