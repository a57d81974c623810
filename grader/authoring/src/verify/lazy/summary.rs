//! Decides what `verify` says about the lazy solutions of an exercise.

use super::{Best, Study};
use crate::verify::Problem;
use crate::verify::reference_and_template::passes_all;
use crate::verify::results::score_results;
use crate::verify::warnings::{self, FULL_MARKS, Warning};
use moulinette_course::catalog::Package;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};

/// The findings about lazy work, which includes the untouched starter.
#[derive(Default)]
pub(in crate::verify) struct Summary {
    /// The line with the highest mark of wholly lazy work.
    pub(in crate::verify) line: Option<String>,
    pub(in crate::verify) problem: Option<Problem>,
    pub(in crate::verify) warnings: Vec<Warning>,
}

impl Study {
    /// Sums up this study. `starter` has the starter's results, and is empty if there are none.
    pub(in crate::verify) fn summarize(
        self,
        package: &Package,
        rules: &CourseRules,
        starter: &[CheckRecord],
    ) -> Summary {
        let mut summary = Summary {
            warnings: self.warnings,
            ..Summary::default()
        };
        let mut mark = mark_of_starter(package, rules, starter);
        if let Some(best) = &self.best {
            summary.line = Some(describe(best, mark));
            mark = mark.max(best.mark);
        }

        // A starter that passes everything is reported with the other faults of starters.
        let exercise = &package.exercise;
        let is_accepted = exercise.accepted_warnings.contains_key(FULL_MARKS);
        if passes_all(starter) && !is_accepted {
            return summary;
        }

        let best = self.best.as_ref();
        let passes_every_check =
            passes_all(starter) || best.is_some_and(|it| it.passes_every_check);
        if best.is_some_and(Best::is_invalidating) && !is_accepted {
            let advice = warnings::describe_acceptance(FULL_MARKS, exercise);
            let message = format!(
                "lazy work gets full marks; strengthen the checks (after editing adopted crates, \
                 repeat `new course`), or {advice}"
            );
            summary.problem = Some(Problem::new(format!("exercises/{}", exercise.id), message));
        } else if passes_every_check || mark >= Points::FULL {
            let message =
                "lazy work gets full marks; give points to checks that need other answers";
            summary
                .warnings
                .push(Warning::new("lazy-work", "full-marks", message));
        } else if rules.passes(&mark.into()) && mark > Points::ZERO {
            let message = format!(
                "lazy work gets {mark} %, and the pass mark is {} %; give more points to checks \
                 that need other answers",
                rules.pass_mark
            );
            summary
                .warnings
                .push(Warning::new("lazy-work", "pass-mark", message));
        }
        summary
    }
}

/// Returns the percentage that the starter's results earn, without penalties.
fn mark_of_starter(package: &Package, rules: &CourseRules, starter: &[CheckRecord]) -> Points {
    let results = RunResults::graded(starter.to_vec(), Vec::new());
    score_results(package, rules, &results).percentage
}

/// Returns the line that gives the higher of the marks of `best` and of the starter.
fn describe(best: &Best, starter_mark: Points) -> String {
    let Best { mark, bodies, .. } = best;
    if starter_mark > *mark {
        format!("lazy work gets {starter_mark} %, with the untouched starter")
    } else if *mark == Points::ZERO {
        "lazy work gets 0 %".to_owned()
    } else if bodies.is_empty() {
        format!(
            "lazy work gets {mark} %, from checks that need only given code, or the reference's types, constants and macros"
        )
    } else {
        format!("lazy work gets {mark} %, with {bodies}")
    }
}
