//! Statistics and simulations over unusual and repeated keys.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, generators::related_names, shrink};

use crate::judge::{EQUAL_NODES, ONE_COPY, RING, ROUNDING_ERROR, ring};

/// Returns keys that trimming, case folding, truncation or parsing would alter.
pub fn unusual_keys() -> Vec<String> {
    let mut keys = related_names("key");
    keys.extend(["", " a\n", "a\0b", "{a}b", "a/b/", "42", "é", "🦀"].map(String::from));
    keys.push(format!("{:x>70}", 1));
    keys
}

/// Helper: looks up a sample on a ring of [`EQUAL_NODES`], and compares the results with the steps
/// that `calls` makes from the sample. One sample has repeated keys, and another unusual keys.
pub fn check_samples(property: &mut PropertyRunner<Script>, calls: impl Fn(Vec<String>) -> Vec<Step>) -> Verdict {
    const VIRTUAL_NODES: u16 = 16;

    let repeated_keys = "aabcdaeffgghbbb".chars().map(String::from).collect();

    let mut scripts = Vec::new();
    for keys in [repeated_keys, unusual_keys()] {
        let mut script = ring(RING, VIRTUAL_NODES, ONE_COPY, &EQUAL_NODES);
        script.extend(keys.iter().map(|key| owner(RING, key.clone())));
        script.extend(calls(keys));
        scripts.push(script);
    }
    property.every(shrink::never(scripts), agrees_with_lookups)
}

/// The results of looking up each key of a sample.
#[derive(Default)]
struct Lookups {
    primary_of_key: BTreeMap<String, String>,
    /// The number of lookups that found each node. A repeated key counts each time.
    keys_per_node: BTreeMap<String, u64>,
}

impl Lookups {
    /// Fails at step `at` unless `actual` is the fraction of the sample whose primary is `id`. A
    /// repeated key may count each time or only once.
    fn check_fraction(&self, at: usize, id: &str, sample_size: usize, actual: f64) -> Result<(), Violation> {
        let moved = self.keys_per_node.get(id).copied().unwrap_or(0);
        let with_repeats = moved as f64 / sample_size as f64;

        let distinct_moved = self.primary_of_key.values().filter(|primary| *primary == id).count();
        let without_repeats = distinct_moved as f64 / self.primary_of_key.len() as f64;

        let is_close = |allowed: f64| (allowed - actual).abs() <= ROUNDING_ERROR;
        if is_close(with_repeats) || is_close(without_repeats) {
            return Ok(());
        }

        let expected = format!("{with_repeats}, because {moved} of {sample_size} keys move");
        Err(Violation::new(at, expected, actual))
    }
}

/// Requires that the statistics and simulations of a sample agree with the earlier lookups.
fn agrees_with_lookups(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut lookups = Lookups::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::owner { key, .. }, Response::owner(Some(id))) => {
                lookups.primary_of_key.insert(key.clone(), id.clone());
                *lookups.keys_per_node.entry(id.clone()).or_default() += 1;
            }
            (_, Response::count_sample(counts)) if *counts != lookups.keys_per_node => {
                let expected = format!("{:?}, as `lookup` finds", lookups.keys_per_node);
                return Err(Violation::new(at, expected, format!("{counts:?}")));
            }
            (Step::simulate_add_sample { number, keys, .. }, Response::simulate_add_sample(fraction))
            | (Step::simulate_remove_sample { number, keys, .. }, Response::simulate_remove_sample(fraction)) => {
                lookups.check_fraction(at, &node_id(*number), keys.len(), *fraction)?;
            }
            _ => {}
        }
    }
    Ok(())
}
