//! Statistics and simulations over unusual and repeated keys.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, node, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, generators::related_names, shrink};

use crate::judge::{ONE_COPY, RING, ring};

/// Returns keys that trimming, case folding, truncation or parsing would alter.
pub fn unusual_keys() -> Vec<String> {
    let mut keys = related_names("key");
    keys.extend(["", " a\n", "a\0b", "{a}b", "a/b/", "42", "é", "🦀"].map(String::from));
    keys.push(format!("{:x>70}", 1));
    keys
}

/// Checks the steps that `queries` builds from a sample, on a ring of nodes 0 and 3.
pub fn check(property: &mut PropertyRunner<Script>, queries: impl Fn(Vec<String>) -> Vec<Step>) -> Verdict {
    let repeated = "aabcdaeffgghbbb".chars().map(String::from).collect();
    [repeated, unusual_keys()]
        .into_iter()
        .fold(Verdict::Passed, |verdict, keys| {
            let mut script = ring(RING, 16, ONE_COPY, &[0, 3]);
            script.extend(keys.iter().map(|key| owner(RING, key.clone())));
            script.extend(queries(keys));
            verdict.and_then(|| property.every(shrink::never([&script]), agrees_with_lookups))
        })
}

fn agrees_with_lookups(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut owners = BTreeMap::new();
    let mut counts = BTreeMap::<String, u64>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::owner { key, .. }, Response::owner(Some(id))) => {
                owners.insert(key, id);
                *counts.entry(id.clone()).or_default() += 1;
            }
            (_, Response::count_sample(actual)) if *actual != counts => {
                return Err(Violation::new(
                    at,
                    format!("{counts:?}, as `lookup` finds"),
                    format!("{actual:?}"),
                ));
            }
            (Step::simulate_add_sample { n, keys, .. }, Response::simulate_add_sample(actual))
            | (Step::simulate_remove_sample { n, keys, .. }, Response::simulate_remove_sample(actual)) => {
                let id = node(*n).id;
                let moved = counts.get(&id).copied().unwrap_or(0);
                let distinct = owners.values().filter(|owner| ***owner == id).count();
                // A repeated key may count each time or only once.
                let allowed = [moved as f64 / keys.len() as f64, distinct as f64 / owners.len() as f64];
                if !allowed.iter().any(|fraction| (fraction - actual).abs() <= 1e-9) {
                    let expected = format!("{}, because {moved} of {} keys move", allowed[0], keys.len());
                    return Err(Violation::new(at, expected, actual));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
