//! Tests of the order of runs and controls.

use std::cell::Cell;

use super::*;

/// A run that passed, or that failed with this doubt.
struct FakeRun(Option<Cause>);

impl Run for FakeRun {
    fn doubt(&self) -> Option<Cause> {
        self.0
    }

    fn agrees_with(&self, _: &Self) -> bool {
        true
    }
}

/// The course of one step.
#[derive(Debug, PartialEq)]
struct Summary {
    /// Whether the last run passed, or `None` without a result.
    passed: Option<bool>,
    causes: Vec<Cause>,
    /// The number of runs and controls, and of those that ran alone.
    runs: (usize, usize),
}

/// Runs runs and controls in turn, each failing if `fails` accepts its position.
fn run(cause: Cause, is_crowded: bool, fails: impl Fn(usize) -> bool) -> Summary {
    let runs = Cell::new(0);
    let alone = Cell::new(0);
    let next_fails = || {
        alone.set(alone.get() + usize::from(exclusion::is_alone()));
        fails(runs.replace(runs.get() + 1))
    };

    let run_steps = |_: &[usize]| Ok(vec![FakeRun(next_fails().then_some(cause))]);
    let control = || if next_fails() { Err(()) } else { Ok(()) };
    let settled = settle(1, run_steps, control, || is_crowded).unwrap_or_default();

    let earlier = settled.iter().flat_map(|step| &step.earlier);
    Summary {
        passed: settled.first().map(|step| step.last.0.is_none()),
        causes: earlier.map(|discarded| discarded.cause).collect(),
        runs: (runs.get(), alone.get()),
    }
}

#[test]
fn a_result_without_doubt_needs_no_control() {
    assert_eq!(run(Cause::Unknown, false, |_| false).runs, (1, 0));
}

#[test]
fn one_period_of_trouble_never_counts_as_a_failure() {
    for cause in [Cause::Unknown, Cause::Signal] {
        for start in 0..6 {
            for end in start..8 {
                let summary = run(cause, false, |at| (start..=end).contains(&at));
                assert_ne!(summary.passed, Some(false), "{cause:?} {start}..={end}");
            }
        }
        assert_eq!(run(cause, false, |_| true).passed, None);
    }
}

#[test]
fn a_failure_of_unknown_cause_counts_if_it_recurs_and_stops_no_other_job() {
    let expected = Summary {
        passed: Some(false),
        causes: vec![Cause::Unknown],
        runs: (3, 0),
    };
    assert_eq!(run(Cause::Unknown, false, |at| at % 2 == 0), expected);
}

#[test]
fn a_crowded_host_repeats_alone_but_excuses_nothing() {
    let summary = run(Cause::Unknown, true, |at| at == 0);
    assert_eq!(
        (summary.causes, summary.runs),
        (vec![Cause::Unknown], (3, 2))
    );
}

#[test]
fn only_a_failed_control_explains_a_failure_of_unknown_cause() {
    assert_eq!(
        run(Cause::Unknown, false, |at| at == 0).causes,
        [Cause::Unknown]
    );
    assert_eq!(
        run(Cause::Unknown, false, |at| at < 2).causes,
        [Cause::ControlFailed]
    );
}

#[test]
fn observed_trouble_is_repeated_alone() {
    let expected = Summary {
        passed: Some(true),
        causes: vec![Cause::Signal],
        runs: (3, 2),
    };
    assert_eq!(run(Cause::Signal, false, |at| at == 0), expected);
}

#[test]
fn only_the_steps_in_doubt_are_repeated() {
    let mut calls = Vec::new();
    let run_steps = |positions: &[usize]| {
        calls.push(positions.to_vec());
        let fake_run = |position: &usize| FakeRun((*position == 1).then_some(Cause::Unknown));
        Ok::<_, ()>(positions.iter().map(fake_run).collect())
    };

    assert!(settle(3, run_steps, || Ok(()), || false).is_ok());
    assert_eq!(calls, [vec![0, 1, 2], vec![1]]);
}

#[test]
fn a_control_may_itself_retry_and_start_processes() {
    let killed =
        |_: &[usize]| exclusion::run_shared(|| Ok::<_, ()>(vec![FakeRun(Some(Cause::Signal))]));
    let control = || settle(1, killed, || Ok(()), || false).map(drop);
    assert!(settle(1, killed, control, || false).is_ok());
}
