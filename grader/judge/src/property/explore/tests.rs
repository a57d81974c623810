//! Searches over a counter whose only state is its sum.

use super::*;
use crate::InProcess;
use counter::{Response, Script, Step, steps::add};

#[allow(
    dead_code,
    reason = "the macro also generates the entry point of a runner"
)]
mod counter {
    runner::protocol! {
        /// A counter.
        pub trait Counter {
            /// Adds to the counter and returns the sum.
            fn add(amount: u32) -> u32 => "add({amount})";
        }
    }

    impl Counter for u32 {
        fn add(&mut self, amount: u32) -> u32 {
            *self += amount;
            *self
        }
    }

    /// A faulty counter that never exceeds 7.
    pub struct Saturating(pub u32);

    impl Counter for Saturating {
        fn add(&mut self, amount: u32) -> u32 {
            self.0 = (self.0 + amount).min(7);
            self.0
        }
    }
}

fn sum(case: &Case<'_, Script>) -> u32 {
    case.steps()
        .next_back()
        .map_or(0, |(_, _, Response::add(sum))| *sum)
}

/// Searches for the sum `bad` by adding 1 or 2. Returns the verdict and the sum of each script run.
fn run(prefixes: Vec<Vec<Step>>, depth: u32, scripts: u32, bad: u32) -> (Verdict, Vec<u32>) {
    let mut subject = InProcess::<Script>::new(|| Box::new(0_u32));
    let mut reference = InProcess::<Script>::new(|| Box::new(0_u32));
    let mut runner = PropertyRunner::new(&mut subject, &mut reference, 1, "check");
    let search = Search {
        prefixes,
        depth,
        scripts,
    };

    let sums = RefCell::new(Vec::new());
    let verdict = runner.explore(
        search,
        |case| State::new(sum(case), vec![vec![add(1)], vec![add(2)]]),
        |case| {
            sums.borrow_mut().push(sum(case));
            if sum(case) == bad {
                let last_step = case.steps().count() - 1;
                return Err(Violation::new(last_step, "another sum", bad));
            }
            Ok(())
        },
    );
    (verdict, sums.into_inner())
}

#[test]
fn each_state_is_expanded_once_up_to_the_depth() {
    let sums = vec![0, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6];
    assert_eq!(run(vec![vec![add(0)]], 3, 1000, 7), (Verdict::Passed, sums));
}

#[test]
fn pruning_reaches_a_failure_twenty_moves_deep() {
    let (verdict, _) = run(vec![vec![add(0)]], 20, 80, 40);

    assert!(matches!(verdict, Verdict::Failed(_)));
}

#[test]
fn the_last_level_is_sampled_deterministically_from_all_prefixes() {
    let prefixes: Vec<_> = (0..40).map(|index| vec![add(index * 10)]).collect();

    let (_, sums) = run(prefixes.clone(), 9, 60, 999);
    let (_, repeated_sums) = run(prefixes, 9, 60, 999);

    assert_eq!(sums.len(), 60);
    assert!(sums[40..].iter().any(|sum| *sum > 300));
    assert_eq!(sums, repeated_sums);
}

#[test]
fn shrinking_includes_the_prefix() {
    let (Verdict::Failed(counterexample), _) = run(vec![vec![add(0), add(50), add(0)]], 2, 100, 54)
    else {
        panic!("54 is two moves away");
    };
    assert_eq!(counterexample.lines.len(), 3);
}

#[test]
fn shrinking_keeps_to_scripts_that_the_reference_passes() {
    let mut subject = InProcess::<Script>::new(|| Box::new(counter::Saturating(0)));
    let mut reference = InProcess::<Script>::new(|| Box::new(0_u32));
    let scripts = Just(vec![add(5); 3]);

    let verdict =
        PropertyRunner::new(&mut subject, &mut reference, 1, "check").forall(scripts, |case| {
            if sum(case) < 10 {
                return Err(Violation::new(0, "at least 10", sum(case)));
            }
            Ok(())
        });

    let Verdict::Failed(counterexample) = verdict else {
        panic!("{verdict:?}")
    };
    assert_eq!(counterexample.lines.len(), 2, "{counterexample}");
}
