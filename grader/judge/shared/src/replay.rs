//! Stored scripts, and the record of running one again.

use runner::Protocol;
use runner::wire::STEP_DELIMITER;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The largest size of a stored script, in bytes of JSON. A larger script is not stored.
const MAX_BYTES: usize = 64 << 10;

/// A failing script. It can be run again without the seed that generated it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredScript {
    /// The zero-based index of the failed property within its check. Each call of `forall` or
    /// `every` counts as one property. If the scripts are given through an option of
    /// `judge::shrink`, each script counts as one property instead.
    pub part: u32,
    /// The steps, as a JSON array.
    pub steps: String,
}

impl StoredScript {
    /// Encodes a script for storage. `part` is the index of the script's property within its check.
    /// Returns `None` if the script is too large or JSON cannot represent it.
    pub fn encode<L: Protocol>(part: u32, script: &[L::Step]) -> Option<Self> {
        let mut steps = Vec::new();
        for step in script {
            steps.push(serde_json::to_value(step).ok()?);
        }
        let stored = Self {
            part,
            steps: Value::Array(steps).to_string(),
        };
        // Decoding also fails if the script is too large.
        let is_lossless = stored.decode::<L>()? == script;
        is_lossless.then_some(stored)
    }

    /// Decodes the stored steps. Returns `None` if they are not steps of the protocol `L`.
    pub fn decode<L: Protocol>(&self) -> Option<Vec<L::Step>> {
        let mut script = Vec::new();
        for step in self.values()? {
            script.push(serde_json::from_value(step).ok()?);
        }
        Some(script)
    }

    /// Parses the steps as JSON values, unless they are too large.
    fn values(&self) -> Option<Vec<Value>> {
        if self.steps.len() > MAX_BYTES {
            return None;
        }
        serde_json::from_str(&self.steps).ok()
    }
}

/// One step of a replayed script.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplayedCall {
    /// The step as Rust code.
    pub call: String,
    /// The submission's response; empty if the step returns nothing.
    pub result: String,
    /// The submission's standard output and error during the step. Not escaped.
    pub output: String,
}

/// Adds to each of the `calls` the text that the submission printed during that call. `output` is
/// the end of everything that the runner printed; the beginning may have been cut off.
///
/// Before each step, the runner prints a line with [`STEP_DELIMITER`] and the step's index.
pub fn attach_output(calls: &mut [ReplayedCall], output: &[u8]) {
    let output = String::from_utf8_lossy(output);
    // After a crash, the script is run a second time to locate the step. Only the last run is used,
    // which starts at the last delimiter of step 0.
    let last_run_start = output.rfind(&format!("{STEP_DELIMITER}0\n")).unwrap_or(0);

    let mut sections = output[last_run_start..].split(STEP_DELIMITER);
    let leading = sections.next().unwrap_or_default();
    let delimited: Vec<(usize, &str)> = sections.filter_map(parse_section).collect();

    // Text before the first delimiter belongs to a step whose own delimiter was cut off: the step
    // before that first delimiter, or the last step if no delimiter is left.
    if !leading.is_empty() {
        let step = match delimited.first() {
            Some((next_step, _)) => next_step.saturating_sub(1),
            None => calls.len().saturating_sub(1),
        };
        append_output(calls, step, &format!("[...]\n{leading}"));
    }

    for (step, text) in delimited {
        append_output(calls, step, text);
    }
}

/// Splits the text after a delimiter into the step's index and its output.
fn parse_section(section: &str) -> Option<(usize, &str)> {
    let (index, text) = section.split_once('\n')?;
    Some((index.parse().ok()?, text))
}

/// Appends `text` to the call with index `step`, or to the last call if there are fewer.
fn append_output(calls: &mut [ReplayedCall], step: usize, text: &str) {
    let last_step = calls.len().saturating_sub(1);
    if let Some(call) = calls.get_mut(step.min(last_step)) {
        call.output.push_str(text);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outputs(text: &str) -> [String; 2] {
        let mut calls = <[ReplayedCall; 2]>::default();
        attach_output(&mut calls, text.replace('@', STEP_DELIMITER).as_bytes());
        calls.map(|call| call.output)
    }

    #[test]
    fn output_belongs_to_the_steps_of_the_last_run() {
        assert_eq!(outputs("@0\nold@0\na\n@1\nb@2\nc"), ["a\n", "bc"]);
        assert_eq!(outputs("a@1\nb"), ["[...]\na", "b"]);
    }
}
