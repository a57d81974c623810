//! Checks and scripts that concern both counters and histograms: their names, and races.

use crate::judge::histogram_steps::{HISTOGRAM_RULE, percentile_of_a, record_in_a, values_of_a};
use crate::judge::percentiles::percentile_loses_no_value;
use crate::judge::{ends_with, naming};
use ex19_protocol::{Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{Case, Epilogue, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;
use runner::schedule::Schedule;

const COUNTER_RULE: &str = "R13: a counter is the sum of everything added under its name.";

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

/// Returns names that become equal if they are normalized or cut.
fn similar_names() -> Vec<String> {
    let mut names = related_names("a");
    names.extend(["a_id", "a-id", "é", "è"].map(str::to_owned));

    let long_prefix = format!("a{}", "0".repeat(299));
    names.extend([format!("{long_prefix}1"), format!("{long_prefix}2")]);
    names
}

/// Returns a script that updates an instrument of each similar name, and then reads them all.
fn with_similar_names(update: fn(String) -> Step, read: fn(String) -> Step) -> Vec<Step> {
    let mut script: Vec<Step> = similar_names().into_iter().map(update).collect();
    script.push(drop_handles());
    script.extend(similar_names().into_iter().map(read));
    script
}

pub fn similar_counters_are_merged() -> Vec<Step> {
    with_similar_names(|name| add(0, name, 1), |name| count(0, name))
}

pub fn similar_histograms_are_merged() -> Vec<Step> {
    with_similar_names(|name| record(0, name, 0.1), |name| values(0, name))
}

/// Returns a script in which a counter and a histogram have the same name.
pub fn one_kind_replaces_the_other() -> Vec<Step> {
    let updates = vec![add_to_a(1), record_in_a(5.0)];
    let reads = vec![drop_handles(), count_of_a(), values_of_a()];
    [updates.clone(), updates, reads].concat()
}

/// Checks a script with unusual names. Refusing a name with a panic loses no value.
pub fn check_unusual_names(property: &mut PropertyRunner<Script>, script: &[Step]) -> Verdict {
    property.tolerating_panics(&[script], |property| {
        property.every(shrink::by_steps([script.to_vec()]), matches_reference)
    })
}

/// R13, R14: any text is a valid name for a counter, a histogram or both.
pub fn instruments_accept_any_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let counters = shrink::by_steps([similar_counters_are_merged(), one_kind_replaces_the_other()]);
    let histograms = shrink::by_steps([similar_histograms_are_merged()]);
    property
        .every(counters, naming(COUNTER_RULE, matches_reference))
        .and_then(|| property.every(histograms, naming(HISTOGRAM_RULE, matches_reference)))
}

/// R13, R14: two threads that update the same new counter or histogram lose nothing. Nor does a
/// read or a `percentile` that runs during an update.
pub fn concurrent_updates_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let counter_races = vec![
        vec![race_additions(1, 2, Schedule::default()), count_of_a()],
        vec![add_to_a(1), race_count(2, Schedule::default()), count_of_a()],
    ];
    let adds_up_to_three = naming(COUNTER_RULE, |case| {
        racing_read_is_one_or_three(case)?;
        ends_with(Response::count(3))(case)
    });

    let histogram_races = vec![
        vec![race_records(1.0, 2.0, Schedule::default()), values_of_a()],
        vec![record_in_a(1.0), race_values(2.0, Schedule::default()), values_of_a()],
    ];
    let has_both_values = naming(HISTOGRAM_RULE, ends_with(Response::values(vec![1.0, 2.0])));

    property
        .races(counter_races, adds_up_to_three)
        .and_then(|| property.races(histogram_races, has_both_values))
        .and_then(|| check_percentile_if_it_returns(property))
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

/// Helper: checks that `percentile` loses no value. It is not a core operation, so a submission
/// passes if the call panics or is missing.
fn check_percentile_if_it_returns(property: &mut PropertyRunner<Script>) -> Verdict {
    let median = percentile_of_a(50.0);
    let probe = [record_many(2), median.clone(), record_in_a(3.0), median];

    if property.returns(&probe) {
        percentile_loses_no_value(property)
    } else {
        Verdict::Passed
    }
}
