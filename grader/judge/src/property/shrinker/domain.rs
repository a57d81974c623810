//! Infers the valid arguments of steps from a sample of generated scripts.
//!
//! Strategies encode preconditions, such as non-empty lists. The shrinker sees only steps, so it
//! uses the inferred domain to avoid arguments that the check would never generate.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::ops::RangeInclusive;

use serde_json::Value;

/// The average number of repetitions from which a sample counts as complete. If each distinct step
/// of one kind occurs this often on average in the sample scripts, the check is assumed to generate
/// no other steps of that kind.
const EXHAUSTIVE_REPEATS: usize = 8;

/// The steps and arguments observed in a sample of generated scripts. Shrinking takes them as a
/// guide to which arguments are valid.
#[derive(Default)]
pub(super) struct ArgumentDomain {
    /// The complete steps that the sample has, grouped by the step's name, such as `put`.
    steps: HashMap<String, Observed>,
    /// The values that were observed inside steps, by their path in the step. For example,
    /// `.put.key` is the field `key` of the step `put`. `.merge.clocks[]` stands for the items of
    /// the list `clocks`, and `.merge.clocks#` for its length.
    paths: HashMap<String, Observed>,
}

/// The values that the sample scripts have in one place, such as one argument of one kind of step.
#[derive(Default)]
struct Observed {
    /// The number of observations.
    count: usize,
    /// The distinct values, as JSON.
    distinct: HashSet<String>,
    /// The observed values that are unsigned integers, and the lengths of the observed strings.
    numbers: BTreeSet<u64>,
}

impl ArgumentDomain {
    /// Records that the check's sample scripts contain `step` `count` times, and so which argument
    /// values the check generates.
    pub(super) fn learn(&mut self, step: &Value, count: usize) {
        let whole_steps = self.steps.entry(kind(step).to_owned()).or_default();
        whole_steps.add(step, count);

        visit_leaves("", step, &mut |path, value| {
            let observed = self.paths.entry(path.to_owned()).or_default();
            observed.add(value, count);
            true
        });
    }

    /// Returns whether the check could have generated `step`, judging by a sample of generated
    /// steps.
    ///
    /// Usually each argument is judged separately. But if the sample seems to hold every possible
    /// step of this kind, `step` itself must be in the sample, because its arguments may depend on
    /// each other.
    pub(super) fn allows(&self, step: &Value) -> bool {
        if let Some(whole_steps) = self.steps.get(kind(step))
            && whole_steps.is_exhaustive()
        {
            return whole_steps.contains(step);
        }

        visit_leaves("", step, &mut |path, value| match self.paths.get(path) {
            Some(observed) => observed.allows(value),
            None => false,
        })
    }

    /// Returns the smallest valid number that is at least `wanted`, for the argument at `path`,
    /// such as `.put.key`.
    pub(super) fn number_at_least(&self, path: &str, wanted: u64) -> Option<u64> {
        let observed = self.paths.get(path)?;
        if observed.is_range() {
            let range = observed.estimate_range()?;
            return Some(wanted.max(*range.start()));
        }
        observed.numbers.range(wanted..).next().copied()
    }
}

impl Observed {
    fn add(&mut self, value: &Value, count: usize) {
        self.count += count;
        self.distinct.insert(value.to_string());
        if let Some(size) = size(value) {
            self.numbers.insert(size);
        }
    }

    fn contains(&self, value: &Value) -> bool {
        self.distinct.contains(&value.to_string())
    }

    /// Returns whether shrinking may use `value`. That is so if `value` was observed in generated
    /// scripts, or if the observed values seem to come from a range that contains `value`.
    fn allows(&self, value: &Value) -> bool {
        if self.contains(value) {
            return true;
        }
        if !self.is_range() {
            return false;
        }

        match (self.estimate_range(), size(value)) {
            (Some(range), Some(size)) => range.contains(&size),
            _ => false,
        }
    }

    /// Returns whether the values repeat so often that there are probably no others.
    fn is_exhaustive(&self) -> bool {
        self.count >= self.distinct.len() * EXHAUSTIVE_REPEATS
    }

    /// Returns whether most of the observed values are distinct. That suggests that they were drawn
    /// from a large range, and not from a few fixed choices.
    fn is_range(&self) -> bool {
        self.distinct.len() * 2 > self.count
    }

    /// Estimates the range from which the observed numbers were drawn. The range ends at the
    /// largest number. It starts below the smallest number, by the mean distance between
    /// neighbouring numbers.
    fn estimate_range(&self) -> Option<RangeInclusive<u64>> {
        let min = *self.numbers.first()?;
        let max = *self.numbers.last()?;
        let mean_gap = (max - min) / self.count as u64;
        Some(min.saturating_sub(mean_gap)..=max)
    }
}

/// Returns the name of a step: `put` for `{"put": {"key": 1}}`.
fn kind(step: &Value) -> &str {
    let Some(variant) = step.as_object() else {
        return "";
    };
    variant.keys().next().map_or("", String::as_str)
}

/// Returns the value of an unsigned integer or the length of a string.
fn size(value: &Value) -> Option<u64> {
    match value {
        Value::String(text) => Some(text.chars().count() as u64),
        value => value.as_u64(),
    }
}

/// Calls `visit` with the path and the value of each leaf and each list length in the JSON `value`,
/// until `visit` returns `false`. Returns whether every call returned `true`.
///
/// For `{"to": [7]}`, it visits `(".to#", 1)` and `(".to[]", 7)`.
fn visit_leaves(path: &str, value: &Value, visit: &mut impl FnMut(&str, &Value) -> bool) -> bool {
    match value {
        Value::Array(items) => {
            if !visit(&length_of(path), &items.len().into()) {
                return false;
            }
            let item_path = item_of(path);
            items
                .iter()
                .all(|item| visit_leaves(&item_path, item, visit))
        }
        Value::Object(fields) => fields
            .iter()
            .all(|(name, field)| visit_leaves(&field_of(path, name), field, visit)),
        leaf => visit(path, leaf),
    }
}

/// Returns the path that stands for the length of the list at `path`: `.to#` for `.to`.
fn length_of(path: &str) -> String {
    format!("{path}#")
}

/// Returns the path that stands for the items of the list at `path`: `.to[]` for `.to`.
pub(super) fn item_of(path: &str) -> String {
    format!("{path}[]")
}

/// Returns the path of the field `name` of the object at `path`, such as `.put.key`.
pub(super) fn field_of(path: &str, name: &str) -> String {
    format!("{path}.{name}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{ArgumentDomain, Value};

    fn of(steps: impl IntoIterator<Item = Value>) -> ArgumentDomain {
        let mut domain = ArgumentDomain::default();
        for step in steps {
            domain.learn(&step, 1);
        }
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
        assert_eq!(known.number_at_least(".lose.percent", 1), Some(100));
        assert_eq!(known.number_at_least(".lose.seed", 1), Some(1));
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
        let known = of((0..26_u8).map(|at| {
            let letter = char::from(b'a' + at).to_string();
            json!({ "put": { "key": letter.repeat(1 + usize::from(at) % 4) } })
        }));

        assert!(known.allows(&json!({ "put": { "key": "d" } })));
        assert!(!known.allows(&json!({ "put": { "key": "" } })));
    }
}
