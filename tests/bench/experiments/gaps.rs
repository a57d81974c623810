//! Checks that hiding a gap does not pay: an empty body earns little more than `todo!()`.
//!
//! If an empty body earns much more, either a check calls a function that the check does not need,
//! or a check passes because nothing happens. A function that the solution itself calls is exempt,
//! because its `todo!()` also stops its callers.

use clap::Args;
use moulinette_authoring::samples;
use moulinette_authoring::verify::gaps::{self, Gap};
use moulinette_authoring::verify::mutants::graded_checks;
use moulinette_authoring::verify::samples::to_sources;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_course::suite::test_work::TestWork;
use moulinette_model::ids::CheckKind;
use moulinette_submission::load::Sources;

use super::marks::{self, Failures, Work};
use super::{Options, Report, Setup};
use crate::Result;

/// The most points that an empty body may gain.
const MAX_GAIN: f64 = 10.0;
/// The functions with a lower limit, by exercise and name.
const LOWER_LIMITS: [(&str, &str, f64); 1] = [("ex04", "GossipProtocol::handle_timer", 5.0)];

#[derive(Args)]
pub struct Gaps {
    /// Try only the functions whose name contains TEXT, and list their failures; can be repeated
    #[arg(long = "function", value_name = "TEXT")]
    patterns: Vec<String>,
    /// Leave the gaps in this correct sample, such as `from-the-text` [default: the reference]
    #[arg(long, value_name = "NAME")]
    sample: Option<String>,
    #[command(flatten)]
    options: Options,
}

/// A gap, and the failures of its two forms as far as they are known.
struct Trial {
    gap: Gap,
    max_gain: f64,
    unwritten: Failures,
    empty: Failures,
}

impl Gaps {
    /// Runs the experiment on the named exercises, or else on all.
    pub fn run(&self) -> Result<()> {
        let setup = Setup::for_marks(&self.options)?;
        setup.run(2, async |package| self.check(&setup, package).await)
    }

    async fn check(&self, setup: &Setup, package: &Package) -> Result<Report> {
        let gaps = self.find_gaps(setup, package).await?;
        let mut trials = grade_unwritten(setup, package, gaps).await?;

        let mut report = Report {
            summary: format!("{} functions", trials.len()),
            ..Report::default()
        };
        for trial in &trials {
            let mark = marks::score(setup, package, &trial.unwritten);
            let function = &trial.gap.function;
            let line = format!("`{function}` as `todo!()`: {}", mark.losses);
            report.details.push(line);
            if !self.patterns.is_empty() {
                let line = format!("  fails {}", marks::join(&trial.unwritten));
                report.details.push(line);
            }
        }

        // To save time, each round runs more checks only for the gains that may still be too high.
        trials.retain(|trial| trial.may_gain_too_much(setup, package));
        grade_empty(setup, package, &mut trials).await?;
        trials.retain(|trial| trial.may_gain_too_much(setup, package));
        grade_remaining_checks(setup, package, &mut trials).await?;

        for trial in trials {
            let unwritten = marks::score(setup, package, &trial.unwritten).percentage;
            let empty = marks::score(setup, package, &trial.empty).percentage;
            if empty - unwritten <= trial.max_gain {
                continue;
            }

            let gap = &trial.gap;
            let message = format!(
                "`{}` gets {unwritten} as `todo!()`, and {empty} as `{}`",
                gap.function, gap.empty_body
            );
            if gap.is_called_by_solution(&setup.grader, package).await? {
                let line = format!("exempt: {message}; the solution calls the function");
                report.details.push(line);
            } else {
                let passed = marks::join(trial.unwritten.difference(&trial.empty));
                let line = format!("wrong: {message}, which also passes {passed}");
                report.problems.push(line);
            }
        }
        Ok(report)
    }

    /// Returns the gaps of the selected functions.
    async fn find_gaps(&self, setup: &Setup, package: &Package) -> Result<Vec<Gap>> {
        let solution = self.read_solution(setup, package)?;
        let found = gaps::find(&setup.grader, package, &setup.catalog.rules, solution).await?;
        let mut gaps = match found {
            Ok(gaps) => gaps,
            Err(failure) => {
                graded_checks(&failure)?;
                return Err("the solution was not built".into());
            }
        };

        if !self.patterns.is_empty() {
            gaps.retain(|gap| self.patterns.iter().any(|it| gap.function.contains(it)));
        }
        Ok(gaps)
    }

    fn read_solution(&self, setup: &Setup, package: &Package) -> Result<Sources> {
        let course = &setup.grader.env.course;
        let Some(sample) = &self.sample else {
            return Ok(reference::sources(course, package));
        };

        let files = samples::files(course, &format!("{}/{sample}", package.exercise.id))?;
        Ok(to_sources(files, &TestWork::default()))
    }
}

impl Trial {
    /// Returns whether the gain is too high in the worst case: `todo!()` fails every budget, and the
    /// empty body passes every check that has not run yet.
    fn may_gain_too_much(&self, setup: &Setup, package: &Package) -> bool {
        let mut unwritten = self.unwritten.clone();
        unwritten.extend(marks::list_checks(package, |it| it == CheckKind::Budget));

        let lowest = marks::score(setup, package, &unwritten).percentage;
        let highest = marks::score(setup, package, &self.empty).percentage;
        highest - lowest > self.max_gain
    }
}

/// Runs the checks that call each function on the form with `todo!()`.
async fn grade_unwritten(setup: &Setup, package: &Package, gaps: Vec<Gap>) -> Result<Vec<Trial>> {
    let mut works = Vec::new();
    for gap in &gaps {
        works.push(Work {
            name: gap.function.clone(),
            sources: gap.unwritten.clone(),
            checks: gap.callers.clone(),
        });
    }
    let failures = marks::grade(setup, package, works).await?;

    let mut trials = Vec::new();
    for (gap, unwritten) in gaps.into_iter().zip(failures) {
        trials.push(Trial {
            max_gain: find_limit(package, &gap.function),
            gap,
            unwritten,
            empty: Failures::new(),
        });
    }
    Ok(trials)
}

/// Runs the checks that `todo!()` fails on the form with the empty body.
async fn grade_empty(setup: &Setup, package: &Package, trials: &mut [Trial]) -> Result<()> {
    let mut works = Vec::new();
    for trial in trials.iter() {
        works.push(Work {
            name: trial.gap.function.clone(),
            sources: trial.gap.empty.clone(),
            checks: trial.unwritten.iter().cloned().collect(),
        });
    }

    let failures = marks::grade(setup, package, works).await?;
    for (trial, empty) in trials.iter_mut().zip(failures) {
        trial.empty = empty;
    }
    Ok(())
}

/// Runs the budgets on both forms, and the remaining callers on the form with the empty body.
async fn grade_remaining_checks(
    setup: &Setup,
    package: &Package,
    trials: &mut [Trial],
) -> Result<()> {
    let budgets = marks::list_checks(package, |kind| kind == CheckKind::Budget);

    let mut works = Vec::new();
    for Trial { gap, unwritten, .. } in trials.iter() {
        let mut remaining = gap.callers.clone();
        remaining.retain(|check| !unwritten.contains(check));
        remaining.extend(budgets.clone());

        for (sources, checks) in [(&gap.unwritten, budgets.clone()), (&gap.empty, remaining)] {
            works.push(Work {
                name: gap.function.clone(),
                sources: sources.clone(),
                checks,
            });
        }
    }

    let failures = marks::grade(setup, package, works).await?;
    for (trial, of_both) in trials.iter_mut().zip(failures.chunks(2)) {
        trial.unwritten.extend(of_both[0].clone());
        trial.empty.extend(of_both[1].clone());
    }
    Ok(())
}

/// Returns the most points that an empty body of `function` may gain.
fn find_limit(package: &Package, function: &str) -> f64 {
    let key = (package.exercise.id.as_str(), function);
    let lower = LOWER_LIMITS.iter().find(|it| (it.0, it.1) == key);
    lower.map_or(MAX_GAIN, |it| it.2)
}
