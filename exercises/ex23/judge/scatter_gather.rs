//! Scatter-gather with responses in any order.

use ex23_protocol::{Response, Script, Started, Step, distinct, steps::*};
use judge::generators::long_lengths;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::{WRAPS_U8, ZERO_IN_U16, each_alone};

/// Generates a `scatter` of a few partitions, which respond in any order or at once.
fn any_scatter() -> impl Strategy<Value = Step> {
    let partition = prop_oneof![4 => 0..9_u32, 1 => Just(ZERO_IN_U16)];
    let rank = 0..5_u32;

    vec((partition, rank), 0..6).prop_map(|queries| {
        let (partitions, ranks) = queries.into_iter().unzip();
        scatter(partitions, ranks)
    })
}

/// Returns `scatter` steps with more partitions than common batches hold. The partitions respond in
/// reverse order.
fn wide_scatters() -> Vec<Step> {
    let mut steps = Vec::new();
    for count in long_lengths(WRAPS_U8 as usize) {
        let partitions = (0..count as u32).collect();
        let descending_ranks = (1..=count as u32).rev().collect();
        steps.push(scatter(partitions, descending_ranks));
    }
    steps
}

/// Returns the violation that the `scatter` of step `at` does not finish.
fn never_finishes(at: usize) -> Violation {
    Violation::new(
        at,
        "`scatter` finishes after the last response",
        "`scatter` is still pending",
    )
}

/// R15: `scatter` starts every query before it waits, and finishes after the last response.
pub fn scatter_queries_all_partitions_concurrently(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(any_scatter().prop_map(|step| vec![step]), starts_every_query)
        .and_then(|| property.every(each_alone(wide_scatters()), starts_every_query))
}

/// Requires that each `scatter` finishes, and has started all its queries when it first waits.
fn starts_every_query(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::scatter { partitions, .. }, Response::scatter(Started(started))) = (step, response) else {
            continue;
        };

        let started = started.ok_or_else(|| never_finishes(at))?;
        let count = distinct(partitions).len();
        ensure!(
            started as usize == count,
            Violation::new(at, format!("queries started before waiting: {count}"), started)
        );
    }
    Ok(())
}

/// R12: `scatter` finishes, and `gather` returns every response once, in any order.
pub fn gather_returns_each_response_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(any_scatter(), 1..5).prop_map(|scatters| [scatters, vec![gather()]].concat());
    let last_batch_is_lost = wide_scatters().into_iter().map(|step| vec![step, gather()]);

    property
        .cases(48)
        .forall(generated, gathers_the_responses)
        .and_then(|| property.every(last_batch_is_lost, gathers_the_responses))
}

/// Requires that each `scatter` finishes, and that `gather` returns one response for each partition
/// queried so far. A partition responds with its own number.
fn gathers_the_responses(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut queried = Vec::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::scatter(Started(None))) => return Err(never_finishes(at)),
            (Step::scatter { partitions, .. }, _) => queried.extend(distinct(partitions)),
            (_, Response::gather(found)) => {
                let is_right = sorted(found) == sorted(&queried);
                let expected = format!("{queried:?} in any order");
                ensure!(is_right, Violation::new(at, expected, format!("{found:?}")));
                queried.clear();
            }
            _ => {}
        }
    }
    Ok(())
}

fn sorted(responses: &[u32]) -> Vec<u32> {
    let mut sorted = responses.to_vec();
    sorted.sort_unstable();
    sorted
}
