//! The options that make `grade` exit with status 1: thresholds, critical checks and a baseline.

use std::io;
use std::path::PathBuf;

use clap::Args;
use clap::builder::{PathBufValueParser, TypedValueParser};

use super::output::{self, FileId};
use super::{CliError, Common, Exit};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::suite::COMPILES;
use moulinette_host::input;
use moulinette_model::gate::{Gate, GateOutcome, GateResult};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::percentage::Percentage;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_score::gates;
use moulinette_score::scorecard::Scorecard;

/// The conditions that a scorecard must meet. A repeated option replaces the earlier one, so that
/// the arguments of a generated script override its settings.
#[derive(Debug, Args)]
pub(super) struct GateArgs {
    /// Exit with status 1 if the mark is below this threshold: 60%, 12/20 or `pass-mark`
    #[arg(long, value_name = "PCT|pass-mark", value_parser = parse_threshold, overrides_with = "fail_under")]
    fail_under: Option<Threshold>,
    /// Exit with status 1 if a critical check caps an exercise, whatever the mark
    #[arg(long, overrides_with = "fail_on_critical")]
    fail_on_critical: bool,
    /// Exit with status 1 if a check that passed in this JSON scorecard now fails
    // Read during argument parsing, so that `--output` can replace the same file.
    #[arg(long, value_name = "CARD", value_parser = PathBufValueParser::new().try_map(read_baseline))]
    pub(crate) baseline: Option<Baseline>,
}

#[derive(Debug, Clone, Copy)]
enum Threshold {
    Percentage(Percentage),
    PassMark,
}

/// The earlier scorecard that `--baseline` names, and the identity of its file.
#[derive(Debug, Clone)]
pub(super) struct Baseline {
    pub(crate) path: PathBuf,
    pub(crate) file: FileId,
    card: Box<Scorecard>,
}

fn parse_threshold(text: &str) -> Result<Threshold, String> {
    if text == "pass-mark" {
        return Ok(Threshold::PassMark);
    }
    match text.parse() {
        Ok(percentage) => Ok(Threshold::Percentage(percentage)),
        Err(_) => Err(tr!("value-threshold")),
    }
}

/// The file given as `--baseline` cannot be used.
#[derive(Debug, thiserror::Error)]
enum BaselineError {
    #[error("{}", tr!("baseline-unreadable", reason = .0))]
    Unreadable(#[from] io::Error),
    #[error("{}", tr!("baseline-malformed", reason = .0))]
    Malformed(#[from] serde_json::Error),
    #[error("{}", tr!("baseline-no-mark"))]
    NoMark,
}

fn read_baseline(path: PathBuf) -> Result<Baseline, BaselineError> {
    let bytes = input::read(&path, input::SCORECARD_MIB)?;
    let file = FileId::from(fs_err::metadata(&path)?);
    let card: Box<Scorecard> = serde_json::from_slice(&bytes)?;
    if card.mark.is_none() {
        return Err(BaselineError::NoMark);
    }
    Ok(Baseline { path, file, card })
}

impl GateArgs {
    /// Returns the threshold of `--fail-under` in percent, if the option is given.
    ///
    /// # Errors
    ///
    /// Fails if the threshold is out of range, or ambiguous on the course's scale. Also fails if
    /// every mark reaches the threshold, unless the user has written 0.
    pub(super) fn read_threshold(&self, rules: &CourseRules) -> Result<Option<Points>, CliError> {
        let refuse = |problem| CliError::Usage(format!("`--fail-under`: {problem}"));
        let threshold = match self.fail_under {
            None => return Ok(None),
            Some(Threshold::PassMark) => rules.pass_mark,
            Some(Threshold::Percentage(percentage)) if percentage.is_zero() => {
                return Ok(Some(Points::ZERO));
            }
            Some(Threshold::Percentage(percentage)) => percentage
                .to_gate_threshold(rules.scale)
                .map_err(|error| refuse(error.to_string()))?,
        };

        let scale = rules.scale;
        if scale.threshold(threshold) == Points::ZERO {
            return Err(refuse(format!(
                "the threshold is 0 out of {scale}, which every mark reaches; give a higher \
                 threshold, such as `50%`"
            )));
        }
        Ok(Some(threshold))
    }

    /// Returns the result of each gate that the options ask for. A gate is a condition that an
    /// option such as `--fail-under` puts on the scorecard. `threshold` comes from
    /// [`Self::read_threshold`].
    pub(super) fn apply(
        &self,
        card: &Scorecard,
        threshold: Option<Points>,
        course: &Course,
        catalog: &Catalog,
        common: &Common,
    ) -> Vec<GateResult> {
        let mut results = Vec::new();
        if let Some(threshold) = threshold {
            let mut result = gates::fail_under(card, threshold.number(), &catalog.rules);
            if threshold > Points::ZERO {
                gates::require_tests(&list_untested(card, course, catalog), &mut result);
            }
            results.push(result);
        }
        if self.fail_on_critical {
            // The rubric of each exercise says which of its checks are critical.
            results.push(gates::fail_on_critical(card, |id| {
                &catalog.packages[id].rubric
            }));
        }

        // A baseline with another seed was graded on other generated cases.
        if let Some(baseline) = &self.baseline {
            if let Some(seed) = baseline.card.seed
                && Some(seed) != card.seed
            {
                let warning = format!(
                    "the baseline ran other test cases; pass `--seed {seed}` to repeat them"
                );
                output::warn(&warning, common);
            }
            results.push(gates::baseline(card, &baseline.card));
        }

        for result in &mut results {
            gates::require_compilation(card, result);
        }
        gates::require_evidence(card, &mut results);
        results
    }
}

/// Returns the exercises of `card` for which a handout only checks that the work compiles, although
/// the course has other checks.
fn list_untested(card: &Scorecard, course: &Course, catalog: &Catalog) -> Vec<ExerciseId> {
    let Some(handout) = course.handout() else {
        return Vec::new();
    };

    let mut untested = Vec::new();
    for (id, published) in &handout.index.exercises {
        let lacks_checks = published.omitted_tests > 0 || published.is_judged;
        if lacks_checks && card.exercise(id).is_some() {
            let checks = &catalog.packages[id].checks;
            if checks.iter().all(|check| check.id.name() == COMPILES) {
                untested.push(id.clone());
            }
        }
    }
    untested
}

impl Baseline {
    /// Returns the reason why the new scorecard `card` must not overwrite this baseline, the
    /// earlier scorecard of `--baseline`. Returns `None` if overwriting is safe.
    pub(super) fn reason_to_keep(&self, card: &Scorecard) -> Option<String> {
        // A baseline in which nothing passed is never met, and has nothing to lose.
        let has_passed_checks = self.card.exercises.iter().any(|it| it.passed() > 0);

        // Progress below a threshold is worth keeping too, so the other gates do not matter.
        let is_met = |it: &GateResult| it.gate == Gate::Baseline && it.outcome == GateOutcome::Met;
        if card.incomplete || (has_passed_checks && !card.gates.iter().any(is_met)) {
            return Some("this grading does not meet it".to_owned());
        }

        let mut left_out = Vec::new();
        for exercise in &self.card.exercises {
            if exercise.passed() > 0 && card.exercise(&exercise.id).is_none() {
                left_out.push(exercise.id.as_str());
            }
        }
        if left_out.is_empty() {
            return None;
        }

        Some(format!(
            "this grading leaves out {}; grade once without `--baseline` to start a new one",
            left_out.join(", ")
        ))
    }
}

/// Returns the exit status for the gates of `card`: 0 if all are met, and 1 if one failed. An
/// undecided gate is not the student's fault, so it gives 70.
pub(super) fn exit(card: &Scorecard) -> Exit {
    exit_for(card.unmet_gates())
}

fn exit_for(unmet: Option<GateOutcome>) -> Exit {
    match unmet {
        None => Exit::Done,
        Some(GateOutcome::Failed) => Exit::Below,
        Some(_) => Exit::Failed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecided_gate_exits_as_a_failure_of_the_grader() {
        let outcomes = [
            None,
            Some(GateOutcome::Failed),
            Some(GateOutcome::Undecided),
        ];
        assert_eq!(outcomes.map(|unmet| exit_for(unmet).code()), [0, 1, 70]);
    }
}
