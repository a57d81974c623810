//! Tests of checks on a counter whose `add` and `read` may be unwritten.

use proptest::strategy::Just;
use runner::wire::Answer;

use super::*;
use crate::subject::{Subject, Transcript};
use crate::{Case, InProcess, Progress, Violation, matches_reference};
use steps::{add, increment, read};

runner::protocol! {
    /// A counter.
    pub trait Counter {
        /// Adds 1.
        fn increment() => "increment();";
        /// Adds `amount`, if there is one.
        fn add(amount: Option<u8>) => "add({amount:?});";
        /// Returns the count.
        fn read() -> u8 => "read()";
    }
}

/// A counter whose `increment` adds `stride`.
struct Driver {
    count: u8,
    stride: u8,
}

impl Counter for Driver {
    fn increment(&mut self) {
        self.count += self.stride;
    }

    fn add(&mut self, amount: Option<u8>) {
        self.count += amount.unwrap_or(0);
    }

    fn read(&mut self) -> u8 {
        self.count
    }
}

fn counter<const STRIDE: u8>() -> InProcess<Script> {
    InProcess::<Script>::new(|| {
        Box::new(Driver {
            count: 0,
            stride: STRIDE,
        })
    })
}

/// The ways in which a function can fail to return.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Gap {
    Placeholder,
    Absent,
}

const UNWRITTEN: [Gap; 2] = [Gap::Placeholder, Gap::Absent];

/// A counter in which the side function of the steps that match `pattern` does not return.
struct Unfinished {
    counter: InProcess<Script>,
    pattern: &'static str,
    gap: Gap,
    is_needed: bool,
}

impl Subject<Script> for Unfinished {
    fn run_all(&mut self, scripts: &[Vec<Step>]) -> Vec<Transcript<Response>> {
        let mut transcript = self.counter.run(&scripts[0]);

        let mut steps = scripts[0].iter();
        if let Some(index) = steps.position(|step| is_match::<Script>(self.pattern, step)) {
            transcript.answers.truncate(index);
            transcript.answers.push(match self.gap {
                Gap::Absent => Answer::Unavailable("no such method".to_owned()),
                Gap::Placeholder => Answer::Panicked(runner::panics::Panic {
                    message: "not yet implemented".to_owned(),
                    place: String::new(),
                }),
            });
        }
        vec![transcript]
    }
}

impl Unfinished {
    fn new(pattern: &'static str, gap: Gap) -> Self {
        Self {
            counter: counter::<1>(),
            pattern,
            gap,
            is_needed: false,
        }
    }

    fn judge(mut self, check: impl Fn(&mut PropertyRunner<'_, Script>) -> Verdict) -> Verdict {
        let function = Operation {
            name: "Counter::side".to_owned(),
            steps: vec![self.pattern.to_owned()],
            is_needed: self.is_needed,
            is_placeholder: self.gap == Gap::Placeholder,
        };
        let mut reference = counter::<1>();
        let mut runner = PropertyRunner::new(&mut self, &mut reference, 0, "counter");
        let needs = CheckNeeds {
            timeouts: None,
            operations: vec![function],
            tests_invariant: false,
        };
        runner.run_with_needs(check, needs)
    }
}

fn script() -> Vec<Step> {
    vec![add(Some(3)), add(None), increment(), read()]
}

fn counts(property: &mut PropertyRunner<'_, Script>) -> Verdict {
    property
        .every([script()], matches_reference)
        .and_then(|| property.cases(2).forall(Just(script()), matches_reference))
}

fn ends_at_four(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().last() {
        Some((_, _, Response::read(4))) => Ok(()),
        _ => Err(Violation::new(0, "4", "another count")),
    }
}

#[test]
fn unwritten_function_is_left_out() {
    for gap in UNWRITTEN {
        for pattern in ["add", "ad*", "add:Some"] {
            assert_eq!(Unfinished::new(pattern, gap).judge(counts), Verdict::Passed);
        }
    }
}

#[test]
fn bug_in_the_remaining_steps_is_found() {
    for gap in UNWRITTEN {
        let mut work = Unfinished::new("add", gap);
        work.counter = counter::<2>();

        let Verdict::Failed(counterexample) = work.judge(counts) else {
            panic!("the bug is missed with {gap:?}");
        };
        assert!(!counterexample.to_string().contains("add("));
    }
}

#[test]
fn check_that_needs_the_function_is_unwritten() {
    for gap in UNWRITTEN {
        let mut work = Unfinished::new("add", gap);
        work.is_needed = true;

        assert!(matches!(work.judge(counts), Verdict::Unwritten(_)));
    }
}

#[test]
fn check_does_not_pass_with_nothing_to_observe() {
    for gap in UNWRITTEN {
        let without_values = Unfinished::new("read", gap).judge(counts);
        let without_scripts =
            Unfinished::new("add", gap).judge(|property| property.every([script()], ends_at_four));
        let without_progress = Unfinished::new("add", gap).judge(|property| {
            let verdict = counts(property);
            property.require_progress(verdict, Progress::checked_by(&script(), ends_at_four))
        });

        for verdict in [without_values, without_scripts, without_progress] {
            assert!(matches!(verdict, Verdict::Unwritten(_)), "{verdict:?}");
        }
    }
}

#[test]
fn script_that_relies_on_an_omitted_step_is_skipped() {
    for gap in UNWRITTEN {
        let verdict = Unfinished::new("add", gap).judge(|property| {
            counts(property).and_then(|| property.every([script()], ends_at_four))
        });

        assert_eq!(verdict, Verdict::Passed);
    }
}
