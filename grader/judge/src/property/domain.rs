//! Infers the valid arguments of steps from a sample of generated scripts.
//!
//! Strategies encode preconditions, such as non-empty lists. The shrinker sees only steps, so it
//! uses the inferred domain to avoid arguments that the check would never generate.

use std::collections::{BTreeSet, HashMap, HashSet};

use serde_json::Value;

/// Mean occurrences per distinct step above which the sample counts as exhaustive for that kind.
const COVERED: usize = 8;

/// The steps and arguments observed in a sample of scripts.
#[derive(Default)]
pub(crate) struct ArgumentDomain {
    /// Whole steps, for each kind.
    steps: HashMap<String, Observed>,
    /// Values by path, such as `put.key`, `merge.clocks[]` (items) or `merge.clocks#` (length).
    paths: HashMap<String, Observed>,
}

/// The values observed at one path.
#[derive(Default)]
struct Observed {
    /// The number of observations.
    count: usize,
    /// The distinct values, as JSON.
    distinct: HashSet<String>,
    /// The unsigned integers and string lengths among them.
    numbers: BTreeSet<u64>,
}

impl ArgumentDomain {
    /// Adds `count` occurrences of a step to the sample.
    pub(crate) fn learn(&mut self, step: &Value, count: usize) {
        self.steps
            .entry(kind(step).to_owned())
            .or_default()
            .add(step, count);
        walk("", step, &mut |path, value| {
            self.paths
                .entry(path.to_owned())
                .or_default()
                .add(value, count);
            true
        });
    }

    /// Returns whether `step` is in the domain. If the sample is exhaustive for its kind, the whole
    /// step must match, because arguments may depend on each other.
    pub(crate) fn allows(&self, step: &Value) -> bool {
        let whole = self.steps.get(kind(step));
        if let Some(known) = whole.filter(|known| known.count >= known.distinct.len() * COVERED) {
            return known.distinct.contains(&step.to_string());
        }
        walk("", step, &mut |path, value| {
            self.paths
                .get(path)
                .is_some_and(|observed| observed.allow(value))
        })
    }

    /// Returns the smallest valid number at a path that is at least `wanted`.
    pub(crate) fn number(&self, path: &str, wanted: u64) -> Option<u64> {
        let observed = self.paths.get(path)?;
        if observed.is_range() {
            return observed.least().map(|least| wanted.max(least));
        }
        observed.numbers.range(wanted..).next().copied()
    }
}

impl Observed {
    fn add(&mut self, value: &Value, count: usize) {
        self.count += count;
        self.distinct.insert(value.to_string());
        self.numbers.extend(size(value));
    }

    fn allow(&self, value: &Value) -> bool {
        let is_between = |size| {
            self.least().is_some_and(|least| least <= size) && self.numbers.last() >= Some(&size)
        };
        self.distinct.contains(&value.to_string())
            || (self.is_range() && size(value).is_some_and(is_between))
    }

    /// Returns whether most values are distinct, which suggests a sample from a larger range.
    fn is_range(&self) -> bool {
        self.distinct.len() * 2 > self.count
    }

    /// Estimates the start of the range as the minimum less the mean gap.
    fn least(&self) -> Option<u64> {
        let (first, last) = (self.numbers.first()?, self.numbers.last()?);
        Some(first.saturating_sub((last - first) / self.count as u64))
    }
}

fn kind(step: &Value) -> &str {
    let name = step.as_object().and_then(|step| step.keys().next());
    name.map_or("", String::as_str)
}

/// Returns the value of an unsigned integer or the length of a string.
fn size(value: &Value) -> Option<u64> {
    match value {
        Value::String(text) => Some(text.chars().count() as u64),
        value => value.as_u64(),
    }
}

/// Returns whether `accepts` accepts every leaf and list length in `value`.
fn walk(path: &str, value: &Value, accepts: &mut impl FnMut(&str, &Value) -> bool) -> bool {
    match value {
        Value::Array(items) => {
            accepts(&length(path), &items.len().into())
                && items.iter().all(|item| walk(&item_of(path), item, accepts))
        }
        Value::Object(fields) => fields
            .iter()
            .all(|(name, field)| walk(&field_of(path, name), field, accepts)),
        value => accepts(path, value),
    }
}

/// Returns the path of a list's length.
fn length(path: &str) -> String {
    format!("{path}#")
}

/// Returns the path of a list's items.
pub(crate) fn item_of(path: &str) -> String {
    format!("{path}[]")
}

/// Returns the path of a field.
pub(crate) fn field_of(path: &str, name: &str) -> String {
    format!("{path}.{name}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{ArgumentDomain, Value};

    fn of(steps: impl IntoIterator<Item = Value>) -> ArgumentDomain {
        let mut domain = ArgumentDomain::default();
        steps.into_iter().for_each(|step| domain.learn(&step, 1));
        domain
    }

    #[test]
    fn repeated_values_form_a_closed_set() {
        let known =
            of((0..64_u64)
                .map(|at| json!({ "lose": { "percent": at % 2 * 100, "seed": at * 7 } })));
        let lose = |percent: u64, seed: u64| {
            known.allows(&json!({ "lose": { "percent": percent, "seed": seed } }))
        };
        assert!(lose(0, 3) && lose(100, 0));
        assert!(!lose(50, 7) && !lose(0, 1000));
        assert_eq!(known.number(".lose.percent", 1), Some(100));
        assert_eq!(known.number(".lose.seed", 1), Some(1));
    }

    #[test]
    fn a_count_stands_for_repeated_steps() {
        let allows_gap = |count| {
            let mut known = ArgumentDomain::default();
            for ms in [10, 20] {
                known.learn(&json!({ "wait": { "ms": ms } }), count);
            }
            known.allows(&json!({ "wait": { "ms": 15 } }))
        };
        assert!(allows_gap(1) && !allows_gap(2));
    }

    #[test]
    fn list_lengths_stay_within_the_generated_range() {
        let known =
            of((1..64_usize).map(|at| json!({ "send": { "to": vec![at % 5; 1 + at % 3] } })));
        assert!(known.allows(&json!({ "send": { "to": [0, 4] } })));
        assert!(!known.allows(&json!({ "send": { "to": [] } })));
        assert!(!known.allows(&json!({ "send": { "to": [5] } })));
    }

    #[test]
    fn arguments_that_belong_together_stay_together() {
        let known =
            of((0..64_u64).map(|at| json!({ "quorum": { "n": 3 + at % 3, "w": 2 + at % 3 } })));
        assert!(known.allows(&json!({ "quorum": { "n": 3, "w": 2 } })));
        assert!(!known.allows(&json!({ "quorum": { "n": 5, "w": 2 } })));
    }

    #[test]
    fn texts_may_be_shorter_where_there_are_many() {
        let known = of((0..26_u8)
            .map(|at| json!({ "put": { "key": char::from(b'a' + at).to_string().repeat(1 + usize::from(at) % 4) } })));
        assert!(known.allows(&json!({ "put": { "key": "d" } })));
        assert!(!known.allows(&json!({ "put": { "key": "" } })));
    }
}
