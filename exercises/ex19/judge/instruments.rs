//! Checks and scripts that concern both counters and histograms: their names, and races.

use crate::judge::ends_with;
use crate::judge::histogram_steps::{record_in_a, values_of_a};
use ex19_protocol::{Response, Script, Step, steps::*};
use judge::{Case, Epilogue, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;
use runner::schedule::Schedule;

/// After each history, all handles are dropped, and each instrument that was read is read again.
pub const HANDLES_ARE_DROPPED: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![drop_handles()],
    is_query: |step| matches!(step, Step::count { .. } | Step::values { .. }),
};

/// Generates a meter and an instrument name from small sets, so that steps often reuse them.
pub fn instrument() -> impl Strategy<Value = (u8, String)> {
    (0..2_u8, "[ab]")
}

/// Adds to the counter that fixed scripts and races use.
pub fn add_to_a(value: i64) -> Step {
    add(0, "a".into(), value)
}

/// Reads the counter of [`add_to_a`].
pub fn count_of_a() -> Step {
    count(0, "a".into())
}

/// Returns a script in which a counter and a histogram have the same name, and which ends with
/// `read`.
pub fn one_kind_replaces_the_other(read: Step) -> Vec<Step> {
    let updates = vec![add_to_a(1), record_in_a(5.0)];
    let reads = vec![drop_handles(), read];
    [updates.clone(), updates, reads].concat()
}

/// R9: concurrent calls of `counter`, `add` and `get` lose no addition.
pub fn concurrent_additions_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let counter_races = vec![
        vec![race_additions(1, 2, Schedule::default()), count_of_a()],
        vec![add_to_a(1), race_count(2, Schedule::default()), count_of_a()],
    ];
    property.races(counter_races, |case| {
        racing_read_is_one_or_three(case)?;
        ends_with(Response::count(3))(case)
    })
}

/// R10: concurrent calls of `histogram`, `record` and `values` lose no value.
pub fn concurrent_records_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let histogram_races = vec![
        vec![race_records(1.0, 2.0, Schedule::default()), values_of_a()],
        vec![record_in_a(1.0), race_values(2.0, Schedule::default()), values_of_a()],
    ];
    property.races(histogram_races, ends_with(Response::values(vec![1.0, 2.0])))
}

/// Checks a read that races with the addition of 2 to a counter of 1.
fn racing_read_is_one_or_three(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::race_count(raced) = response
            && let [_, Some(sum)] = raced.results
        {
            ensure!(sum == 1 || sum == 3, Violation::new(at, "`get` returns 1 or 3", sum));
        }
    }
    Ok(())
}
