//! Runs the experiments of `bench` that test the budgets.

mod support;

use std::process::Command;

use support::{Outcome, cache, finish};

/// Runs an experiment of `bench` on the course of the repository.
fn bench(arguments: &[&str]) -> Outcome {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command
        .args(arguments)
        .env("MOULINETTE_CACHE", cache())
        .env_remove("RUSTC");
    finish(command)
}

#[test]
fn slowing_the_reference_down_never_raises_its_mark() {
    let answer = bench(&["slowdown", "--exercise", "ex26"]);
    // The command fails unless the verdicts go from passing to failing and never improve.
    assert_eq!(answer.code, 0, "{}{}", answer.stdout, answer.stderr);
    assert!(answer.stdout.contains("; marks 100, "), "{}", answer.stdout);
}

#[test]
fn budgets_pass_correct_samples_in_every_run() {
    let answer = bench(&["budgets", "--exercise", "ex26", "--runs", "3"]).expect(0);
    assert!(
        answer
            .stdout
            .contains("ex26/perfect: budget/vector-growth: "),
        "{}",
        answer.stdout
    );
}
