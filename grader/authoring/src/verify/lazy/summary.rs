//! Decides what `verify` says about the lazy work of an exercise, under the present rubric.

use std::collections::BTreeMap;

use super::experiment::mark;
use super::{Best, Study};
use crate::verify::Problem;
use crate::verify::starter_result::StarterResult;
use crate::verify::warnings::{self, FULL_MARKS, Warning};
use crate::verify::weaknesses::Regressions;
use moulinette_course::catalog::Package;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;

/// The findings about lazy work, which includes the untouched starter.
#[derive(Default)]
pub(in crate::verify) struct Summary {
    /// The highest percentage of wholly lazy work, if lazy solutions were graded.
    pub(in crate::verify) mark: Option<Points>,
    /// The line that gives that percentage.
    pub(in crate::verify) line: Option<String>,
    pub(in crate::verify) problem: Option<Problem>,
    pub(in crate::verify) warnings: Vec<Warning>,
}

impl Study {
    /// Sums up this study, the result of the `starter`, and the `regressions` of both.
    pub(in crate::verify) fn summarize(
        &self,
        package: &Package,
        rules: &CourseRules,
        starter: &StarterResult,
        regressions: &Regressions,
    ) -> Summary {
        let mut summary = Summary {
            warnings: self.warnings.clone(),
            ..Summary::default()
        };

        let best = self.best.as_ref();
        let of_starter = mark(package, rules, &starter.passes);
        let of_bodies = best.map(|best| mark(package, rules, &(&best.passes | &best.lints)));
        let highest = of_starter.max(of_bodies.unwrap_or(Points::ZERO));
        summary.mark = best.map(|_| highest);
        summary.line = best
            .zip(of_bodies)
            .map(|(best, of_bodies)| describe(best, of_bodies, of_starter));

        let exercise = &package.exercise;
        let accepts_full_marks = exercise.accepted_warnings.contains_key(FULL_MARKS);
        let has_full_marks = starter.passes_all
            || best.is_some_and(|best| best.passes_every_check)
            || highest >= Points::FULL;
        let reaches_pass_mark = rules.passes(&highest.into()) && highest > Points::ZERO;

        if has_full_marks && accepts_full_marks {
            let warning = Warning::new("lazy-work", "full-marks", "lazy work gets full marks");
            summary.warnings.push(warning);
        } else if starter.passes_all {
            // This is reported with the other faults of starters.
        } else if best.is_some_and(Best::is_invalidating) {
            let advice = warnings::describe_acceptance(FULL_MARKS, exercise);
            let message = format!(
                "lazy work gets full marks; strengthen the checks (after editing adopted crates, \
                 repeat `new course`), or {advice}"
            );
            summary.problem = Some(Problem::new(format!("exercises/{}", exercise.id), message));
        } else if reaches_pass_mark {
            let message = format!(
                "lazy work gets {highest} %, and the pass mark is {} %; give more points to checks \
                 that need other answers",
                rules.pass_mark
            );
            let warning = Warning::new("lazy-work", "pass-mark", message).blocking();
            let causes = self.list_causes(starter, regressions, of_bodies > Some(of_starter));
            summary.warnings.push(warning.with_causes(causes));
        } else {
            // At the pass mark, these weak spots are among the causes of that warning.
            for (function, weakness) in self.list_weak_functions(regressions) {
                let name = format!("lazy/{function}");
                summary.warnings.retain(|warning| warning.name() != name);

                let message = format!("{weakness}; add a test to reference/{}", exercise.id);
                let warning = Warning::new("lazy", function, message);
                summary.warnings.push(warning.blocking());
            }
            for test in &regressions.tests {
                let message = format!(
                    "the untouched starter now passes this test; let the test in reference/{id} \
                     check the student's work, or take the solution out of templates/{id}",
                    id = exercise.id
                );
                summary
                    .warnings
                    .push(Warning::new("starter", test, message).blocking());
            }
        }
        summary
    }

    /// Returns the functions whose tests are too weak for a valid exercise, each with the weakness.
    fn list_weak_functions<'a>(
        &'a self,
        regressions: &'a Regressions,
    ) -> BTreeMap<&'a String, &'static str> {
        let mut functions = BTreeMap::new();
        for function in &regressions.functions {
            functions.insert(
                function,
                "a lazy body of this function used to lose points, and now loses none",
            );
        }
        for function in &self.untested {
            functions.insert(function, "no check calls this function of the starter");
        }
        functions
    }

    /// Returns the reasons for which lazy work reaches the pass mark, by name. `bodies_gain` says
    /// whether lazy bodies earn more than the `starter`.
    fn list_causes(
        &self,
        starter: &StarterResult,
        regressions: &Regressions,
        bodies_gain: bool,
    ) -> BTreeMap<String, String> {
        let mut causes = BTreeMap::new();
        if bodies_gain {
            let description = "bodies that do no work, such as a constant, pass checks";
            causes.insert("lazy-work/bodies".to_owned(), description.to_owned());
        }
        for (function, description) in self.list_weak_functions(regressions) {
            causes.insert(format!("lazy/{function}"), description.to_owned());
        }
        for check in &starter.passes {
            let description = "the untouched starter passes this check";
            causes.insert(format!("starter/{check}"), description.to_owned());
        }
        causes
    }
}

/// Returns the line that gives the higher of two marks: that of `best`, and that of the starter.
fn describe(best: &Best, mark: Points, starter_mark: Points) -> String {
    let bodies = &best.bodies;
    if starter_mark > mark {
        format!("lazy work gets {starter_mark} %, with the untouched starter")
    } else if mark == Points::ZERO {
        "lazy work gets 0 %".to_owned()
    } else if bodies.is_empty() {
        format!(
            "lazy work gets {mark} %, from checks that need only given code, or the reference's types, constants and macros"
        )
    } else {
        format!("lazy work gets {mark} %, with {bodies}")
    }
}
