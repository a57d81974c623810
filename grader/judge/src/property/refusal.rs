//! Decides whether the reference refuses a call, or answers the call with nothing.

use runner::Protocol;
use runner::wire::Answer;

use super::PropertyRunner;
use crate::calls::Value;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs `script` on the reference, and returns whether the reference refuses the last step or
    /// answers that step with nothing.
    pub(super) fn reference_refuses(&mut self, script: &[L::Step]) -> bool {
        let mut responses = Vec::new();
        for answer in self.reference.run(script).answers {
            if let Answer::Returned(response) = answer {
                responses.push(response);
            }
        }
        let Some(last) = responses.get(script.len() - 1) else {
            return false;
        };

        // A response is a variant around the step's return value.
        let is_empty = || Value::of(last).children().iter().any(is_nothing);
        L::is_refusal(script, &responses).unwrap_or_else(is_empty)
    }
}

/// Returns whether `value` is an error, `None`, `false` or an empty collection, possibly inside
/// `Ok`. For a race, either result counts. `()` does not count, since most updates return `()`.
fn is_nothing(value: &Value) -> bool {
    match value {
        Value::Record("Err" | "None" | "false", _) => true,
        Value::List(elements) => elements.is_empty(),
        Value::Record("Ok", content) => content.iter().any(is_nothing),
        Value::Record("Raced", fields) => {
            let results = fields[0].children();
            results.iter().any(is_nothing)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use runner::schedule::{Schedule, race};

    use super::*;

    #[test]
    fn only_errors_and_empty_answers_are_nothing() {
        let race_with = |second| race(Schedule::default(), || true, move || second);
        let table = [
            (Value::of(&Err::<u8, u8>(1)), true),
            (Value::of(&Ok::<_, u8>(None::<u8>)), true),
            (Value::of(&Vec::<u8>::new()), true),
            (Value::of(&race_with(false)), true),
            (Value::of(&race_with(true)), false),
            (Value::of(&Ok::<(), u8>(())), false),
            (Value::of(&Some(false)), false),
            (Value::of(&vec![None::<u8>]), false),
            (Value::of(&0), false),
        ];

        for (value, expected) in table {
            assert_eq!(is_nothing(&value), expected, "{value:?}");
        }
    }
}
