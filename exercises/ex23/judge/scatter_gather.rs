//! Scatter-gather with responses in any order.

use ex23_protocol::{Response, Script, Step, distinct, steps::*};
use judge::generators::long_lengths;
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

/// Generates a `scatter` step.
fn query() -> impl Strategy<Value = Step> {
    vec((prop_oneof![4 => 0..9_u32, 1 => Just(65_536)], 0..5_u32), 0..6).prop_map(|asked| {
        let (partitions, ranks) = asked.into_iter().unzip();
        scatter(partitions, ranks)
    })
}

/// Returns a query of `count` partitions that respond in reverse order.
fn wide_query(count: usize) -> Step {
    scatter((0..count as u32).collect(), (1..=count as u32).rev().collect())
}

fn never_ends(at: usize) -> Violation {
    Violation::new(at, "`scatter` finishes after the last response", "it is still pending")
}

/// R12: `scatter` starts every query before it waits for a response.
pub fn scatter_queries_all_partitions_concurrently(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = query().prop_map(|query| vec![query]);
    let predicate = |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            let (Step::scatter { partitions, .. }, Response::scatter(asked)) = (step, seen) else {
                continue;
            };
            let partitions = distinct(partitions).len();
            match asked {
                None => return Err(never_ends(at)),
                Some(asked) if *asked as usize != partitions => {
                    return Err(Violation::new(
                        at,
                        format!("{partitions} queries started"),
                        format!("{asked} started"),
                    ));
                }
                Some(_) => {}
            }
        }
        Ok(())
    };
    let verdict = property.cases(48).forall(script, predicate);
    let wide = long_lengths(257).map(|count| vec![wide_query(count)]);
    verdict.and_then(|| property.every(wide, predicate))
}

/// R12: `gather` returns the responses in the order in which the partitions were given, over all
/// calls to `scatter`.
pub fn gather_returns_responses_in_request_order(property: &mut PropertyRunner<Script>) -> Verdict {
    check_responses(property, <[u32]>::to_vec)
}

/// R12: `scatter` finishes, and `gather` returns every response once, in any order.
pub fn gather_returns_each_response_once(property: &mut PropertyRunner<Script>) -> Verdict {
    // All respond at once, because polling every query after each response is quadratic.
    let burst = [scatter((0..BURST.into()).collect(), vec![0; BURST.into()]), gather()];
    let without_partitions = [scatter(Vec::new(), Vec::new()), gather()];
    property
        .tolerating_panics(&[without_partitions], |property| check_responses(property, sorted))
        .and_then(|| property.burst(&burst, |case| has_the_responses(case, sorted)))
}

fn sorted(responses: &[u32]) -> Vec<u32> {
    let mut sorted = responses.to_vec();
    sorted.sort_unstable();
    sorted
}

/// Compares the `view` of the gathered responses with that of the queried partitions.
fn check_responses(property: &mut PropertyRunner<Script>, view: fn(&[u32]) -> Vec<u32>) -> Verdict {
    let script = vec(query(), 1..5).prop_map(|mut script| {
        script.push(gather());
        script
    });
    let predicate = |case: &Case<'_, Script>| has_the_responses(case, view);
    let verdict = property.cases(48).forall(script, predicate);
    let wide = long_lengths(257).map(|count| vec![wide_query(count), gather()]);
    verdict.and_then(|| property.every(wide, predicate))
}

/// The property that `gather` returns the responses, as far as `view` shows them.
fn has_the_responses(case: &Case<'_, Script>, view: fn(&[u32]) -> Vec<u32>) -> Result<(), Violation> {
    let mut answers = Vec::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (_, Response::scatter(None)) => return Err(never_ends(at)),
            (Step::scatter { partitions, .. }, _) => answers.extend(distinct(partitions)),
            (_, Response::gather(found)) if view(found) != view(&answers) => {
                return Err(Violation::wrong_value(at, &answers, found));
            }
            (_, Response::gather(_)) => answers.clear(),
            _ => {}
        }
    }
    Ok(())
}
