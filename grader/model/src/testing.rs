//! Decides how many cases the tests of the crates above this one run.
//!
//! A plain `cargo test` runs only some cases. With `MOULINETTE_TESTS_FULL=1`, which `.ci/run` sets,
//! all cases run.

use std::env;
use std::ops::Range;

/// The distance between the listed cases that a plain `cargo test` runs. It is prime, so that the
/// cases of nested loops still differ in each dimension.
const QUICK_STEP: usize = 7;

fn is_full_run() -> bool {
    env::var_os("MOULINETTE_TESTS_FULL").is_some_and(|value| value == "1")
}

/// Returns the number of random cases to run: `full` in a full run, and otherwise a fiftieth.
pub fn case_count(full: u32) -> u32 {
    if is_full_run() {
        full
    } else {
        full.div_ceil(50)
    }
}

/// Returns the first [`case_count`] seeds, or the range in `MOULINETTE_TESTS_SEEDS`.
pub fn seeds(full: u32) -> Range<u64> {
    let Ok(range) = env::var("MOULINETTE_TESTS_SEEDS") else {
        return 0..case_count(full).into();
    };

    let usage = "MOULINETTE_TESTS_SEEDS must be a range such as 0..1000";
    let (start, end) = range.split_once("..").expect(usage);
    start.parse().expect(usage)..end.parse().expect(usage)
}

/// Returns every seventh of a list of slow `cases`. A full run gets all of them, and so does a run
/// with `MOULINETTE_TESTS_SEEDS`.
pub fn select_cases<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let wants_all = is_full_run() || env::var_os("MOULINETTE_TESTS_SEEDS").is_some();
    let step = if wants_all { 1 } else { QUICK_STEP };
    cases.into_iter().step_by(step)
}
