//! Shrinks a failing script by truncating it, removing steps and simplifying arguments.
//!
//! Every subsequence of a script is valid, so the generating strategy is not needed. Effort is
//! counted in runs rather than time, which keeps the result deterministic.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::mem::discriminant;

use runner::Protocol;
use serde_json::Value;

use super::domain::{ArgumentDomain, field_of, item_of};
use super::failure::{Failure, Fault};
use crate::subject::Termination;
use crate::timeouts::Hang;

/// Upper bound on the runs per counterexample.
const MAX_RUNS: u32 = 400;
/// The allowance grows with the number of cases, because checks with few cases have slow scripts.
const BASE_RUNS: u32 = 64;
const RUNS_PER_CASE: u32 = 4;
/// Allowance when each failing run restarts the process.
const CRASH_RUNS: u32 = 60;
/// Allowance when each failing run waits for a timeout.
const WAITING_RUNS: u32 = 4;
/// A long script counts as one more run for each of this many encoded bytes.
const BYTES_PER_RUN: usize = 1024;
/// Upper bound on the JSON bytes of all simplified steps. Rejected ones cost time but no run.
const MAX_CANDIDATE_BYTES: usize = 8 << 20;
/// Longer lists are only halved, since editing each item in turn takes quadratic time.
const MAX_EDITED_ITEMS: usize = 48;
/// Copies of a fixed script that suffice for its steps to count as the whole domain.
const MAX_EQUAL_SAMPLES: usize = 16;

/// Runs a script and returns its failure, if any.
type Attempt<'a, L> = &'a mut dyn FnMut(&[<L as Protocol>::Step]) -> Option<Failure<L>>;

/// Returns the smallest script found that fails in the same way. `suffix` is preserved, and
/// arguments stay within the domain inferred from `samples`. `attempt` runs a candidate, and
/// `cases` is the check's number of cases.
pub(crate) fn shrink<L: Protocol>(
    attempt: Attempt<'_, L>,
    found: Failure<L>,
    suffix: &[L::Step],
    cases: u32,
    samples: &dyn Fn() -> Vec<Vec<L::Step>>,
) -> Failure<L> {
    let runs = match found.fault {
        Fault::Ended {
            termination: Termination::Hung(_),
            ..
        } => WAITING_RUNS,
        Fault::Ended { .. } => CRASH_RUNS,
        _ if found.transcript.gave_up => WAITING_RUNS,
        _ => (BASE_RUNS + cases * RUNS_PER_CASE).min(MAX_RUNS),
    };
    let original = found.script.clone();
    let mut shrinker = Shrinker {
        attempt,
        best: found,
        suffix,
        domain: ArgumentDomain::default(),
        runs,
        tried: HashSet::new(),
    };
    shrinker.truncate_after_fault();
    shrinker.try_failing_step_alone();
    shrinker.remove_chunks();
    if shrinker.runs > 0 && shrinker.body() > 0 {
        shrinker.learn_domain(&samples(), &original);
    }
    shrinker.simplify_arguments();
    shrinker.remove_chunks();
    shrinker.rename_numbers();
    shrinker.best
}

struct Shrinker<'s, L: Protocol> {
    attempt: Attempt<'s, L>,
    best: Failure<L>,
    suffix: &'s [L::Step],
    domain: ArgumentDomain,
    runs: u32,
    /// The serialized candidates tried so far.
    tried: HashSet<Vec<u8>>,
}

impl<L: Protocol> Shrinker<'_, L> {
    /// Runs a candidate and keeps it if it fails in the same way.
    fn accept(&mut self, candidate: &[L::Step]) -> bool {
        let Ok(bytes) = postcard::to_stdvec(candidate) else {
            return false;
        };
        let cost = 1 + (bytes.len() / BYTES_PER_RUN) as u32;
        if self.runs == 0 || !self.tried.insert(bytes) {
            return false;
        }
        self.runs = self.runs.saturating_sub(cost);
        match (self.attempt)(candidate) {
            Some(found) if is_same_kind(&found.fault, &self.best.fault) => {
                // Each reproduction of a timeout costs a whole time limit, so stop after the first.
                if matches!(
                    found.transcript.termination,
                    Some(Termination::Hung(Hang::Busy | Hang::Idle))
                ) {
                    self.runs = 0;
                }
                self.best = found;
                self.drop_unreached_steps();
                true
            }
            _ => false,
        }
    }

    fn step_of_fault(&self) -> usize {
        match &self.best.fault {
            Fault::Violation(violation) => violation.step,
            Fault::Panicked { step, .. } | Fault::Ended { step, .. } => *step,
            Fault::Missing(_) | Fault::Internal(_) => self.best.script.len(),
        }
    }

    /// Returns the number of steps before the fixed suffix.
    fn body(&self) -> usize {
        self.best.script.len().saturating_sub(self.suffix.len())
    }

    /// Drops the steps after the failure. Needs a run, since the property may depend on them.
    fn truncate_after_fault(&mut self) {
        self.drop_unreached_steps();
        let keep = self.step_of_fault() + 1;
        if self.suffix.is_empty() && keep < self.best.script.len() {
            let candidate = self.best.script[..keep].to_vec();
            self.accept(&candidate);
        }
    }

    /// Drops steps that were never reached, which needs no run.
    fn drop_unreached_steps(&mut self) {
        if self.suffix.is_empty()
            && matches!(
                self.best.fault,
                Fault::Panicked { .. } | Fault::Ended { .. }
            )
        {
            let keep = self.step_of_fault() + 1;
            self.best.script.truncate(keep);
        }
    }

    /// Tries the failing step alone, since many failures do not depend on earlier steps.
    fn try_failing_step_alone(&mut self) {
        let at = self.step_of_fault();
        if at < self.body() && self.body() > 1 {
            let candidate = [&self.best.script[at..=at], self.suffix].concat();
            self.accept(&candidate);
        }
    }

    fn remove_chunks(&mut self) {
        let mut size = self.body().div_ceil(2);
        while size > 0 && self.runs > 0 {
            let mut at = self.body();
            let mut removed = false;
            while at > 0 && self.runs > 0 {
                let start = at.saturating_sub(size);
                let end = at.min(self.body());
                let mut candidate = self.best.script.clone();
                candidate.drain(start.min(end)..end);
                removed |= start < end && !candidate.is_empty() && self.accept(&candidate);
                at = start.min(self.body());
            }
            size = if size == 1 && removed { 1 } else { size / 2 };
        }
    }

    /// Infers the domain of the kinds of step that remain. Converting a step to JSON is slow, so
    /// each distinct one is converted once.
    fn learn_domain(&mut self, samples: &[Vec<L::Step>], original: &[L::Step]) {
        let kinds: HashSet<_> = self.best.script.iter().map(discriminant).collect();
        let samples = samples
            .chunk_by(|a, b| a == b)
            .flat_map(|equal| equal.iter().take(MAX_EQUAL_SAMPLES));
        let mut counts = HashMap::new();
        for step in samples.flatten().chain(original) {
            if kinds.contains(&discriminant(step))
                && let Ok(bytes) = postcard::to_stdvec(step)
            {
                counts.entry(bytes).or_insert((step, 0)).1 += 1;
            }
        }
        for (step, count) in counts.into_values() {
            if let Ok(step) = serde_json::to_value(step) {
                self.domain.learn(&step, count);
            }
        }
    }

    fn simplify_arguments(&mut self) {
        let (mut at, mut bytes) = (0, 0);
        while at < self.body() && self.runs > 0 && bytes < MAX_CANDIDATE_BYTES {
            let Ok(value) = serde_json::to_value(&self.best.script[at]) else {
                return;
            };
            let candidates = simpler(&self.domain, "", &value);
            bytes += candidates.len() * value.to_string().len();
            let steps = candidates
                .into_iter()
                .filter(|value| self.domain.allows(value))
                .filter_map(|value| serde_json::from_value::<L::Step>(value).ok())
                .collect::<Vec<_>>();
            let improved = steps.into_iter().any(|step| {
                let mut candidate = self.best.script.clone();
                candidate[at] = step;
                self.accept(&candidate)
            });
            if !improved {
                at += 1;
            }
        }
    }

    /// Renumbers integers consecutively from 0 where the script still fails.
    fn rename_numbers(&mut self) {
        let Ok(mut values) = serde_json::to_value(&self.best.script) else {
            return;
        };
        let mut used = BTreeSet::new();
        collect(&values, &mut used);
        for (small, number) in (0..).zip(used).take(MAX_EDITED_ITEMS) {
            if small == number || self.runs == 0 {
                continue;
            }
            let mut renamed = values.clone();
            replace(&mut renamed, number, small);
            let mut steps = renamed.as_array().into_iter().flatten().take(self.body());
            if !steps.all(|step| self.domain.allows(step)) {
                continue;
            }
            let Ok(candidate) = serde_json::from_value::<Vec<L::Step>>(renamed.clone()) else {
                continue;
            };
            if candidate.ends_with(self.suffix) && self.accept(&candidate) {
                values = renamed;
            }
        }
    }
}

/// Returns whether two faults are of the same kind. A different kind suggests a different bug.
fn is_same_kind(one: &Fault, other: &Fault) -> bool {
    match (one, other) {
        (Fault::Violation(_), Fault::Violation(_))
        | (Fault::Panicked { .. }, Fault::Panicked { .. }) => true,
        (
            Fault::Ended {
                termination: one, ..
            },
            Fault::Ended {
                termination: other, ..
            },
        ) => one == other,
        _ => false,
    }
}

/// Returns simplifications of `value`, simplest first. The caller filters out invalid ones.
fn simpler(known: &ArgumentDomain, path: &str, value: &Value) -> Vec<Value> {
    match value {
        Value::Number(number) => match (number.as_u64(), number.as_f64()) {
            (Some(number), _) => {
                let mut numbers: Vec<u64> = smaller(number)
                    .filter_map(|wanted| known.number(path, wanted))
                    .filter(|other| *other < number)
                    .collect();
                numbers.dedup();
                numbers.into_iter().map(Value::from).collect()
            }
            (None, Some(number)) => {
                let plainer = [0.0, number.trunc(), number.abs()];
                plainer
                    .into_iter()
                    .filter(|other| *other != number)
                    .map(Value::from)
                    .collect()
            }
            (None, None) => Vec::new(),
        },
        Value::String(text) => {
            let part = |count: usize| text.chars().take(count).collect::<String>();
            let shorter = smaller(text.chars().count() as u64).filter(|length| *length > 0);
            shorter
                .map(|length| Value::from(part(length as usize)))
                .collect()
        }
        Value::Array(items) => simpler_lists(known, &item_of(path), items),
        Value::Object(fields) => {
            let simpler_field = |(name, field): (&String, &Value)| {
                let changed = |value| {
                    let mut fields = fields.clone();
                    fields.insert(name.clone(), value);
                    Value::Object(fields)
                };
                let simpler = simpler(known, &field_of(path, name), field);
                simpler.into_iter().map(changed).collect::<Vec<_>>()
            };
            fields.iter().flat_map(simpler_field).collect()
        }
        Value::Bool(true) => vec![Value::Bool(false)],
        Value::Bool(false) | Value::Null => Vec::new(),
    }
}

/// Yields ascending numbers below `number`, halving the gap each time as in a binary search.
fn smaller(number: u64) -> impl Iterator<Item = u64> {
    let gaps =
        std::iter::successors(Some(number / 2), |gap| Some(gap / 2)).take_while(|gap| *gap > 0);
    let closer = gaps.map(move |gap| number - gap).filter(|other| *other > 1);
    [0, 1]
        .into_iter()
        .filter(move |other| *other < number)
        .chain(closer)
}

fn simpler_lists(known: &ArgumentDomain, path: &str, items: &[Value]) -> Vec<Value> {
    let mut lists = Vec::new();
    if items.len() > 1 {
        lists.push(Vec::new());
        lists.push(items[..items.len() / 2].to_vec());
        lists.push(items[items.len() / 2..].to_vec());
    }
    if items.len() > MAX_EDITED_ITEMS {
        return lists.into_iter().map(Value::Array).collect();
    }
    for at in 0..items.len() {
        lists.push([&items[..at], &items[at + 1..]].concat());
    }
    for (at, item) in items.iter().enumerate() {
        lists.extend(simpler(known, path, item).into_iter().map(|item| {
            let mut changed = items.to_vec();
            changed[at] = item;
            changed
        }));
    }
    lists.into_iter().map(Value::Array).collect()
}

/// Adds the unsigned integers in `value` to `numbers`.
fn collect(value: &Value, numbers: &mut BTreeSet<u64>) {
    match value {
        Value::Number(number) => numbers.extend(number.as_u64()),
        Value::Array(items) => items.iter().for_each(|item| collect(item, numbers)),
        Value::Object(fields) => fields.values().for_each(|field| collect(field, numbers)),
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}

fn replace(value: &mut Value, number: u64, by: u64) {
    match value {
        Value::Number(_) if value.as_u64() == Some(number) => *value = by.into(),
        Value::Array(items) => items.iter_mut().for_each(|item| replace(item, number, by)),
        Value::Object(fields) => fields
            .values_mut()
            .for_each(|field| replace(field, number, by)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_is_only_emptied_or_halved() {
        let lists = simpler(&ArgumentDomain::default(), "", &Value::from_iter(0..1000));
        assert!(
            lists
                .iter()
                .map(|list| list.as_array().unwrap().len())
                .eq([0, 500, 500])
        );
    }

    #[test]
    fn shrink_candidates_approach_the_original_number() {
        let all = |number| smaller(number).collect::<Vec<_>>();
        assert_eq!(all(64), [0, 1, 32, 48, 56, 60, 62, 63]);
        assert_eq!(all(3), [0, 1, 2]);
        assert_eq!(all(2), [0, 1]);
        assert_eq!(all(1), [0]);
        assert!(all(0).is_empty());
    }
}
