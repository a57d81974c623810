//! Converts the values of documents between the protocol and the API.

use ex17::automerge::Value;
use ex17_protocol::Literal;

use super::sorted;

pub(super) fn to_value(literal: &Literal) -> Value {
    match literal {
        Literal::Null => Value::Null,
        Literal::Bool(value) => Value::Bool(*value),
        Literal::Int(value) => Value::Int(*value),
        Literal::Float(text) => Value::Float(text.parse().unwrap_or_default()),
        Literal::String(text) => Value::String(text.clone()),
        Literal::List(values) => Value::List(values.iter().map(to_value).collect()),
        Literal::Map(entries) => Value::Map(
            entries
                .iter()
                .map(|(key, value)| (key.clone(), to_value(value)))
                .collect(),
        ),
    }
}

pub(super) fn to_literal(value: &Value) -> Literal {
    match value {
        Value::Null => Literal::Null,
        Value::Bool(value) => Literal::Bool(*value),
        Value::Int(value) => Literal::Int(*value),
        Value::Float(value) => Literal::Float(format!("{value:?}")),
        Value::String(text) => Literal::String(text.clone()),
        Value::List(values) => Literal::List(values.iter().map(to_literal).collect()),
        Value::Map(entries) => {
            let keys = sorted(entries.keys().cloned()).into_iter();
            Literal::Map(keys.map(|key| (key.clone(), to_literal(&entries[&key]))).collect())
        }
        #[allow(unreachable_patterns, reason = "a submission may add kinds of value")]
        _ => Literal::String("/* another kind of value */".to_owned()),
    }
}

/// Returns the number of integers among `values`, and their sum.
pub(super) fn count_and_sum<'a>(values: impl Iterator<Item = &'a Value>) -> (usize, i64) {
    let (mut count, mut sum) = (0, 0_i64);
    for value in values {
        if let Value::Int(number) = value {
            count += 1;
            sum = sum.wrapping_add(*number);
        }
    }
    (count, sum)
}
