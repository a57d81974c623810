//! Runs a check on the reference alone, with many more scripts than a grading has, and counts the
//! reference's answers.

use std::collections::HashMap;
use std::time::Duration;

use runner::Protocol;
use runner::wire::Answer;

use super::ValidScripts;
use crate::calls::Value;
use crate::in_process::process_cpu;
use crate::property::{Property, PropertyRunner, StudyFindings};
use crate::sanitize::sanitize;
use crate::wire::Answers;

/// The number of inputs of a single call. A panic on one input in 1,000 is then missed about once
/// in 10,000 studies.
const INPUTS: usize = 12_000;
/// The number of sequences, which have about 60,000 calls.
const SEQUENCES: usize = 4_000;
/// The CPU time after which half of those scripts are enough. A panic on one input in 1,000 is then
/// missed about once in 400 studies.
const USUAL_CPU: Duration = Duration::from_secs(10);
/// The CPU time after which a study is cut short, once it has run as many scripts as a grading.
const MAX_CPU: Duration = Duration::from_secs(60);
/// The most distinct answers of one function that are counted. An answer that is nearly always
/// given is among the first.
const MAX_COUNTED: usize = 256;

/// The answers of one function so far.
#[derive(Default)]
struct Tally {
    calls: u32,
    successes: Option<u32>,
    /// The number of times that each answer was given, and the text of that answer.
    counts: HashMap<Value, (u32, String)>,
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs many of the `valid` scripts on the reference, and returns the answers of each function.
    /// The check ends with an error if the reference panics or violates `property`.
    pub(super) fn study_reference(
        &mut self,
        valid: &mut ValidScripts<'_>,
        property: Property<'_, L>,
    ) -> StudyFindings {
        let signatures = valid.signatures;
        let graded_scripts = self.cases as usize;
        let usual_scripts = match signatures.has_operations() {
            true => SEQUENCES,
            false => INPUTS,
        };
        let started = process_cpu();

        let mut is_cut_short = false;
        let mut tallies: Vec<Tally> = Vec::new();
        tallies.resize_with(signatures.functions.len(), Tally::default);
        for index in 0..usual_scripts.max(graded_scripts) {
            let has_enough = index >= usual_scripts / 2;
            let allowance = if has_enough { USUAL_CPU } else { MAX_CPU };
            if index >= graded_scripts && process_cpu() > started + allowance {
                is_cut_short = !has_enough;
                break;
            }

            let Some(script) = self.draw_valid(valid) else {
                break;
            };
            let steps = signatures.to_steps(&script);
            let transcript = self.reference.run(&steps);

            for (call, answer) in script.iter().zip(&transcript.answers) {
                if let Answer::Returned(response) = answer {
                    let whole = Value::of(response);
                    let is_success = signatures.to_result(call, &whole).is_success();
                    tallies[call.function].add(whole, is_success, &|| L::show(response));
                }
            }
            self.require_reference_passes(&steps, transcript, property);
        }

        let mut answers = Vec::new();
        for (tally, function) in tallies.into_iter().zip(&signatures.functions) {
            answers.push(tally.finish(function.name, !function.generators.is_empty()));
        }
        StudyFindings {
            answers,
            is_cut_short,
        }
    }
}

impl Tally {
    /// Counts one `answer`, whose text `show` returns.
    fn add(&mut self, answer: Value, is_success: Option<bool>, show: &dyn Fn() -> String) {
        self.calls += 1;
        if let Some(is_success) = is_success {
            *self.successes.get_or_insert(0) += u32::from(is_success);
        }

        if let Some((count, _)) = self.counts.get_mut(&answer) {
            *count += 1;
        } else if self.counts.len() < MAX_COUNTED {
            self.counts.insert(answer, (1, show()));
        }
    }

    fn finish(self, function: &str, has_arguments: bool) -> Answers {
        let (commonest_count, commonest) = self.counts.into_values().max().unwrap_or_default();
        Answers {
            function: function.to_owned(),
            has_arguments,
            calls: self.calls,
            successes: self.successes,
            commonest: sanitize(&commonest),
            commonest_count,
        }
    }
}
