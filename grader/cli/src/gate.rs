//! The options that make `grade` exit with status 1: thresholds, critical checks and a baseline.

use std::io::Read;
use std::path::PathBuf;

use clap::Args;
use clap::builder::{PathBufValueParser, TypedValueParser};

use super::output::{self, FileId};
use super::{Common, Exit};
use moulinette_course::catalog::Catalog;
use moulinette_model::gate::{GateOutcome, GateResult};
use moulinette_model::scorecard::Scorecard;
use moulinette_score::gates;

/// The conditions that a scorecard must meet. A repeated option replaces the earlier one, so that
/// the arguments of a generated script override its settings.
#[derive(Debug, Args)]
pub(super) struct GateArgs {
    /// Exit with status 1 if the mark is below this percentage, or below the course's `pass-mark`
    #[arg(long, value_name = "PCT|pass-mark", value_parser = parse_threshold, overrides_with = "fail_under")]
    fail_under: Option<Threshold>,
    /// Exit with status 1 if any single exercise is below this percentage
    #[arg(long, value_name = "PCT|pass-mark", value_parser = parse_threshold, overrides_with = "fail_under_each")]
    fail_under_each: Option<Threshold>,
    /// Exit with status 1 if a critical check does not pass, whatever the mark
    #[arg(long, overrides_with = "fail_on_critical")]
    fail_on_critical: bool,
    /// Exit with status 1 if a check that passed in this JSON scorecard now fails
    // Read during argument parsing, so that `--output` can replace the same file.
    #[arg(long, value_name = "CARD", value_parser = PathBufValueParser::new().try_map(read_baseline))]
    pub baseline: Option<Baseline>,
}

#[derive(Debug, Clone, Copy)]
enum Threshold {
    Percentage(f64),
    PassMark,
}

/// An earlier scorecard, and the file that it came from.
#[derive(Debug, Clone)]
pub(super) struct Baseline {
    pub path: PathBuf,
    pub file: FileId,
    card: Box<Scorecard>,
}

fn parse_threshold(text: &str) -> Result<Threshold, &'static str> {
    if text == "pass-mark" {
        return Ok(Threshold::PassMark);
    }
    let number = text
        .parse()
        .ok()
        .filter(|number| (0.0..=100.0).contains(number));
    number
        .map(Threshold::Percentage)
        .ok_or("give a number from 0 to 100, or `pass-mark`")
}

fn read_baseline(path: PathBuf) -> Result<Baseline, String> {
    let remedy = "give a file written by `moulinette grade --output`";
    let mut bytes = Vec::new();
    let metadata = fs_err::File::open(&path)
        .and_then(|mut file| file.read_to_end(&mut bytes).and(file.metadata()));
    let file = FileId::from(metadata.map_err(|error| format!("{error}; {remedy}"))?);
    let card = serde_json::from_slice(&bytes)
        .map_err(|error| format!("not a scorecard ({error}); {remedy}"))?;
    Ok(Baseline { path, file, card })
}

impl GateArgs {
    /// Applies the gates. An incomplete grading has no mark, so none apply to it.
    pub(super) fn apply(
        &self,
        card: &Scorecard,
        catalog: &Catalog,
        common: &Common,
    ) -> Vec<GateResult> {
        if card.incomplete {
            return Vec::new();
        }
        let baseline = self.baseline.as_ref().map(|baseline| &*baseline.card);
        if let Some(seed) = baseline
            .map(|baseline| baseline.seed)
            .filter(|seed| *seed != card.seed)
        {
            output::warn(
                &format!("the baseline ran other test cases; pass `--seed {seed}` to repeat them"),
                common,
            );
        }
        let percentage = |threshold| match threshold {
            Threshold::Percentage(number) => number,
            Threshold::PassMark => catalog.rules.pass_mark.number(),
        };
        let results = [
            self.fail_under
                .map(|least| gates::fail_under(card, percentage(least))),
            self.fail_under_each
                .map(|least| gates::fail_under_each(card, percentage(least))),
            self.fail_on_critical
                .then(|| gates::fail_on_critical(card, |id| &catalog.packages[id].rubric)),
            baseline.map(|baseline| gates::baseline(card, baseline)),
        ];
        results.into_iter().flatten().collect()
    }
}

impl Baseline {
    /// Returns the reason why `card` must not replace this baseline, if there is one.
    pub(super) fn reason_to_keep(&self, card: &Scorecard) -> Option<String> {
        if card.incomplete || card.unmet_gates().is_some() {
            return Some("this grading did not succeed".to_owned());
        }
        let known = self
            .card
            .exercises
            .iter()
            .filter(|exercise| exercise.passed() > 0);
        let left_out: Vec<&str> = known
            .filter(|exercise| card.exercise(&exercise.id).is_none())
            .map(|exercise| exercise.id.as_str())
            .collect();
        (!left_out.is_empty()).then(|| {
            format!(
                "this grading leaves out {}; grade once without `--baseline` to start a new one",
                left_out.join(", ")
            )
        })
    }
}

/// Returns the exit status for the gates of `card`. An undecided gate is not the student's fault.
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
