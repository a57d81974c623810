//! The options that make `grade` exit with status 1: thresholds and a baseline.

use std::path::PathBuf;

use clap::Args;
use clap::builder::{PathBufValueParser, TypedValueParser};

use super::{Common, Exit, output};
use crate::model::scorecard::Scorecard;
use crate::score::regressions;

/// The conditions that a scorecard must meet.
#[derive(Debug, Args)]
pub(super) struct Gate {
    /// Exit with status 1 if the mark is below this percentage
    #[arg(long, value_name = "PCT", value_parser = parse_percentage)]
    fail_under: Option<f64>,
    /// Exit with status 1 if any single exercise is below this percentage
    #[arg(long, value_name = "PCT", value_parser = parse_percentage)]
    fail_under_each: Option<f64>,
    /// Exit with status 1 if a check that passed in this JSON scorecard now fails
    // Read during argument parsing, so that `--output` can replace the same file.
    #[arg(long, value_name = "CARD", value_parser = PathBufValueParser::new().try_map(read_scorecard))]
    baseline: Option<Box<Scorecard>>,
}

fn parse_percentage(text: &str) -> Result<f64, &'static str> {
    let number = text.parse().ok().filter(|number| (0.0..=100.0).contains(number));
    number.ok_or("give a number from 0 to 100")
}

fn read_scorecard(path: PathBuf) -> Result<Box<Scorecard>, String> {
    let remedy = "give a file written by `moulinette grade --output`";
    let bytes = fs_err::read(path).map_err(|error| format!("{error}; {remedy}"))?;
    serde_json::from_slice(&bytes).map_err(|error| format!("not a scorecard ({error}); {remedy}"))
}

impl Gate {
    /// Returns the exit status, and lists failing exercises and regressions on standard error.
    pub(super) fn check(&self, scorecard: &Scorecard, common: &Common) -> Exit {
        let mut failures = Vec::new();
        if let Some(threshold) = self.fail_under_each {
            for exercise in scorecard
                .exercises
                .iter()
                .filter(|exercise| exercise.percentage.number() < threshold)
            {
                failures.push(format!(
                    "{} scored {}, below the threshold of {threshold}",
                    exercise.id, exercise.percentage
                ));
            }
        }
        if let Some(baseline) = &self.baseline {
            if baseline.seed != scorecard.seed {
                output::warn(
                    &format!(
                        "the baseline ran other test cases; pass `--seed {}` to repeat them",
                        baseline.seed
                    ),
                    common,
                );
            }
            if baseline
                .exercises
                .iter()
                .all(|exercise| scorecard.exercise(&exercise.id).is_none())
            {
                output::warn(
                    "the baseline has none of the graded exercises, so nothing was compared",
                    common,
                );
            }
            for (exercise, check) in regressions(baseline, scorecard) {
                failures.push(format!("{exercise} {check} passed in the baseline and now fails"));
            }
        }
        for failure in &failures {
            output::complain(failure);
        }
        let is_below = scorecard
            .mark
            .zip(self.fail_under)
            .is_some_and(|(mark, threshold)| mark.number() < threshold);
        if is_below || !failures.is_empty() {
            Exit::Below
        } else {
            Exit::Done
        }
    }
}
