//! Simplifies the arguments of steps, in their JSON form.

use std::collections::BTreeSet;

use serde_json::{Map, Number, Value};

use super::domain::{ArgumentDomain, field_of, item_of};

/// The longest list whose items shrinking edits one by one. A longer list is only halved, since
/// editing each item in turn takes quadratic time.
const MAX_EDITED_ITEMS: usize = 48;

/// Returns simpler versions of `value`, simplest first. `path` is the place of `value` in a step,
/// such as `.put.key`. The caller filters out the versions that are invalid.
pub(super) fn simplify(domain: &ArgumentDomain, path: &str, value: &Value) -> Vec<Value> {
    match value {
        Value::Number(number) => match number.as_u64() {
            Some(unsigned) => simplify_unsigned(domain, path, unsigned),
            None => simplify_as_float(number),
        },
        Value::String(text) => simplify_text(text),
        Value::Array(items) => simplify_list(domain, path, items),
        Value::Object(fields) => simplify_fields(domain, path, fields),
        Value::Bool(true) => vec![Value::Bool(false)],
        Value::Bool(false) | Value::Null => Vec::new(),
    }
}

/// Returns candidates below `number` for the shrinker to try. Each candidate is rounded up to a
/// value that `domain` allows at `path`, the number's place within a step.
fn simplify_unsigned(domain: &ArgumentDomain, path: &str, number: u64) -> Vec<Value> {
    let mut numbers = Vec::new();
    for wanted in numbers_below(number) {
        if let Some(valid) = domain.number_at_least(path, wanted)
            && valid < number
        {
            numbers.push(valid);
        }
    }

    numbers.dedup();
    numbers.into_iter().map(Value::from).collect()
}

/// Returns simpler values for the shrinker to try in place of `number`, which is a float or a
/// negative integer. They are 0, its integer part and its absolute value, without any that equal
/// `number`.
fn simplify_as_float(number: &Number) -> Vec<Value> {
    let Some(float) = number.as_f64() else {
        return Vec::new();
    };

    let mut simpler = Vec::new();
    for candidate in [0.0, float.trunc(), float.abs()] {
        if candidate != float {
            simpler.push(Value::from(candidate));
        }
    }
    simpler
}

/// Returns non-empty prefixes of `text`.
fn simplify_text(text: &str) -> Vec<Value> {
    let mut prefixes = Vec::new();
    for length in numbers_below(text.chars().count() as u64) {
        if length > 0 {
            let prefix: String = text.chars().take(length as usize).collect();
            prefixes.push(Value::from(prefix));
        }
    }
    prefixes
}

/// Returns simpler versions of the list `items`, in the order in which to try them: the empty list
/// and the two halves, the list without each item, and the list with each item simplified. A long
/// list gets only the first three.
///
/// `path` is the list's place within a step, such as `.merge.clocks`. `domain` holds the valid
/// values for each such path.
fn simplify_list(domain: &ArgumentDomain, path: &str, items: &[Value]) -> Vec<Value> {
    let mut lists = Vec::new();
    if items.len() > 1 {
        let (first_half, second_half) = items.split_at(items.len() / 2);
        lists.push(Value::Array(Vec::new()));
        lists.push(Value::from(first_half));
        lists.push(Value::from(second_half));
    }
    if items.len() > MAX_EDITED_ITEMS {
        return lists;
    }

    for index in 0..items.len() {
        let mut shorter = items.to_vec();
        shorter.remove(index);
        lists.push(Value::Array(shorter));
    }

    let item_path = item_of(path);
    for (index, item) in items.iter().enumerate() {
        for simpler_item in simplify(domain, &item_path, item) {
            let mut changed = items.to_vec();
            changed[index] = simpler_item;
            lists.push(Value::Array(changed));
        }
    }
    lists
}

/// Returns copies of an object, each with one field simplified.
fn simplify_fields(domain: &ArgumentDomain, path: &str, fields: &Map<String, Value>) -> Vec<Value> {
    let mut objects = Vec::new();
    for (name, field) in fields {
        for simpler_field in simplify(domain, &field_of(path, name), field) {
            let mut changed = fields.clone();
            changed.insert(name.clone(), simpler_field);
            objects.push(Value::Object(changed));
        }
    }
    objects
}

/// Returns 0, 1 and then numbers that approach `number` as in a binary search, all below it.
///
/// For 64, they are 0, 1, 32, 48, 56, 60, 62 and 63.
fn numbers_below(number: u64) -> Vec<u64> {
    let mut numbers: Vec<u64> = (0..number.min(2)).collect();

    let mut gap = number / 2;
    while gap > 0 {
        let closer = number - gap;
        if closer > 1 {
            numbers.push(closer);
        }
        gap /= 2;
    }
    numbers
}

/// Adds the unsigned integers in `value` to `numbers`.
pub(super) fn collect_numbers(value: &Value, numbers: &mut BTreeSet<u64>) {
    match value {
        Value::Array(items) => {
            for item in items {
                collect_numbers(item, numbers);
            }
        }
        Value::Object(fields) => {
            for field in fields.values() {
                collect_numbers(field, numbers);
            }
        }
        leaf => {
            if let Some(number) = leaf.as_u64() {
                numbers.insert(number);
            }
        }
    }
}

/// Replaces each occurrence of the integer `old` in `value` by `new`.
pub(super) fn replace_number(value: &mut Value, old: u64, new: u64) {
    match value {
        Value::Array(items) => {
            for item in items {
                replace_number(item, old, new);
            }
        }
        Value::Object(fields) => {
            for field in fields.values_mut() {
                replace_number(field, old, new);
            }
        }
        leaf => {
            if leaf.as_u64() == Some(old) {
                *leaf = Value::from(new);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_is_only_emptied_or_halved() {
        let lists = simplify(&ArgumentDomain::default(), "", &Value::from_iter(0..1000));

        let lengths = lists.iter().map(|list| list.as_array().unwrap().len());
        assert!(lengths.eq([0, 500, 500]));
    }

    #[test]
    fn shrink_candidates_approach_the_original_number() {
        assert_eq!(numbers_below(64), [0, 1, 32, 48, 56, 60, 62, 63]);
        assert_eq!(numbers_below(3), [0, 1, 2]);
        assert_eq!(numbers_below(2), [0, 1]);
        assert_eq!(numbers_below(1), [0]);
        assert!(numbers_below(0).is_empty());
    }
}
