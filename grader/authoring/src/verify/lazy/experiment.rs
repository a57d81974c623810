//! Grades the lazy solutions of one exercise, in the combined program or in a build of their own.

use std::cell::{Cell, RefCell};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join_all;

use super::functions::Function;
use super::program::{Limit, Program, Run};
use super::solution::{self, Solution};
use crate::verify::results::score_results;
use moulinette_compile::programs::Built;
use moulinette_course::catalog::{Package, Precision};
use moulinette_engine::grade::{BuildPhase, Grader};
use moulinette_engine::run::checks::record;
use moulinette_engine::run::{JudgeError, RunError};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The most bodies that are graded for a function whose bodies each need a build of their own.
const MAX_SEPARATE_BODIES: usize = 4;

/// The IDs of the checks that a solution passes.
pub(in crate::verify) type Passes = BTreeSet<CheckId>;

/// Pairs of results, each with the sign of the first mark minus the second.
pub(super) type Comparisons = BTreeSet<(Passes, Passes, i8)>;

/// An exercise, and the student's functions in its reference.
pub(super) struct Subject<'a> {
    pub(super) grader: &'a Grader,
    pub(super) package: &'a Package,
    pub(super) rules: &'a CourseRules,
    pub(super) reference: Sources,
    /// The root file of each target.
    pub(super) roots: Vec<&'a str>,
    pub(super) functions: Vec<Function>,
    /// The answers of [`Self::compare`] so far.
    pub(super) comparisons: RefCell<Comparisons>,
}

impl Subject<'_> {
    /// Compares the marks of two solutions. A search must consult the rubric only in this way, so
    /// that its cached result holds for every rubric that gives the same answers.
    pub(super) fn compare(&self, first: &Passes, second: &Passes) -> Ordering {
        let order = self.mark(first).cmp(&self.mark(second));
        let comparison = (first.clone(), second.clone(), order as i8);
        self.comparisons.borrow_mut().insert(comparison);
        order
    }

    /// Returns whether the current rubric would answer the `earlier` comparisons in the same way.
    pub(super) fn agrees_with(&self, earlier: &Comparisons) -> bool {
        let mut comparisons = earlier.iter();
        comparisons
            .all(|(first, second, sign)| self.mark(first).cmp(&self.mark(second)) as i8 == *sign)
    }

    /// Returns the percentage of work that `passes` these checks and has no penalties.
    pub(super) fn mark(&self, passes: &Passes) -> Points {
        mark(self.package, self.rules, passes)
    }

    /// Returns the lints that the grader would count for tidy work that `passes` these checks.
    pub(super) async fn list_earned_lints(&self, passes: &Passes) -> Result<Passes, RunError> {
        let (mut lints, others): (Vec<_>, Vec<_>) = list_records(self.package, passes)
            .into_iter()
            .partition(|record| record.id.kind() == CheckKind::Lint);
        for lint in &mut lints {
            lint.verdict = Verdict::Passed;
        }
        self.grader
            .require_progress(self.package, &mut lints, &others)
            .await?;
        Ok(passes_among(&lints))
    }

    /// Returns the checks that lazy solutions run: all but the lints, whatever their points.
    pub(super) fn counted_checks(&self) -> Vec<CheckId> {
        let ids = self.package.checks.iter().map(|check| check.id.clone());
        ids.filter(|id| id.kind() != CheckKind::Lint).collect()
    }

    pub(super) fn paste(&self, solution: &Solution) -> Sources {
        solution::paste(&self.reference, &self.functions, solution)
    }
}

/// The compiled lazy solutions of an exercise.
pub(super) struct Experiment<'a> {
    pub(super) subject: &'a Subject<'a>,
    program: Program,
    /// The indices of the bodies that compile, for each function that the program cannot switch,
    /// such as a `const fn`. Each of these bodies needs a build of its own.
    pub(super) separate: BTreeMap<usize, Vec<usize>>,
    /// All checks except the lints.
    pub(super) counted: Vec<CheckId>,
    /// The run of each counted check on the reference's bodies in the combined program. Budgets are
    /// not run.
    pub(super) baseline: BTreeMap<CheckId, Run>,
    /// The errors and inconclusive verdicts of judges, by the name of the check. These leave a
    /// student without a final mark.
    pub(super) faults: RefCell<BTreeMap<String, String>>,
    /// Whether a check was inconclusive, so that another run might find something else.
    pub(super) is_undecided: Cell<bool>,
}

impl<'a> Experiment<'a> {
    /// Compiles the lazy bodies of `subject`. If they do not compile together, the inner error has
    /// the results of the failed build.
    pub(super) async fn prepare(subject: &'a Subject<'a>) -> Result<Built<Self>, RunError> {
        let phase = BuildPhase::new(subject.grader, subject.package);
        let built = Program::build(
            subject.grader,
            subject.package,
            &subject.reference,
            &subject.functions,
        )
        .await?;
        let program = match built {
            Ok(program) => program,
            Err(failure) => return Ok(Err(failure)),
        };

        let mut separate = BTreeMap::new();
        for index in 0..subject.functions.len() {
            if !program.bodies.contains_key(&index) {
                separate.insert(index, compiling_bodies(subject, &phase, index).await?);
            }
        }

        let mut experiment = Self {
            subject,
            program,
            separate,
            counted: subject.counted_checks(),
            baseline: BTreeMap::new(),
            faults: RefCell::default(),
            is_undecided: Cell::new(false),
        };
        experiment.baseline = experiment.run_reference().await?;
        Ok(Ok(experiment))
    }

    async fn run_reference(&self) -> Result<BTreeMap<CheckId, Run>, RunError> {
        let no_bodies = Solution::new();
        let runs = self.runnable().map(|check| self.run(check, &no_bodies));
        let runs = try_join_all(runs).await?;
        Ok(self.runnable().cloned().zip(runs).collect())
    }

    /// Returns the indices of the bodies in the combined program, by the index of their function.
    pub(super) fn combined(&self) -> &BTreeMap<usize, Vec<usize>> {
        &self.program.bodies
    }

    /// Returns whether the starter has the function `index`, and no check is seen to call it.
    pub(super) fn is_untested(&self, index: usize) -> bool {
        let is_observed = self.combined().contains_key(&index);
        let is_called = self.baseline.values().any(|run| run.calls.contains(&index));
        self.subject.functions[index].is_in_starter && is_observed && !is_called
    }

    /// Returns the tests that are seen to call none of the student's functions.
    pub(super) fn list_idle_tests(&self) -> Passes {
        let runs = self.baseline.iter();
        let idle = runs.filter(|(check, run)| check.kind().is_test() && run.calls.is_empty());
        idle.map(|(check, _)| check.clone()).collect()
    }

    /// Returns the counted checks that the combined program can run, which are all but the budgets.
    pub(super) fn runnable(&self) -> impl Iterator<Item = &CheckId> {
        let counted = self.counted.iter();
        counted.filter(|check| check.kind() != CheckKind::Budget)
    }

    /// Runs one check on `solution`, in the combined program. The time limit follows from the
    /// reference's time for that check.
    pub(super) async fn run(&self, check: &CheckId, solution: &Solution) -> Result<Run, RunError> {
        let limit = match self.baseline.get(check) {
            Some(baseline) if baseline.verdict.is_pass() => baseline.ample_limit,
            _ => Limit::FULL,
        };
        self.run_within(check, solution, limit).await
    }

    /// Runs one check on `solution`, in the combined program and within `limit`.
    pub(super) async fn run_within(
        &self,
        check: &CheckId,
        solution: &Solution,
        limit: Limit,
    ) -> Result<Run, RunError> {
        let grader = self.subject.grader;
        let run = match self.program.run(check, solution, limit, grader).await {
            Ok(run) => run,
            Err(error) => {
                self.record_fault(error)?;
                Run {
                    verdict: Verdict::Failed,
                    calls: solution.keys().copied().collect(),
                    answers: BTreeMap::new(),
                    ample_limit: Limit::FULL,
                }
            }
        };

        if run.verdict == Verdict::Inconclusive {
            self.is_undecided.set(true);

            let bodies = solution::describe(&self.subject.functions, solution);
            let mut faults = self.faults.borrow_mut();
            let fault = faults.entry(check.name().to_owned());
            fault.or_insert(format!("it is inconclusive with {bodies}"));
        }
        Ok(run)
    }

    /// Builds `solution` like a submission, and returns the checks in `scope` that it passes.
    pub(super) async fn grade(
        &self,
        solution: &Solution,
        scope: &Scope,
    ) -> Result<Passes, RunError> {
        let Subject {
            grader, package, ..
        } = self.subject;
        let sources = self.subject.paste(solution);

        let reuse = grader.recall(package, &sources, scope, Precision::Verdict);
        match grader.check_reusing(package, sources, scope, reuse).await {
            Ok(results) => {
                if !results.is_decided() {
                    self.is_undecided.set(true);
                }
                match results {
                    RunResults::Graded { checks, .. } => Ok(passes_among(&checks)),
                    _ => Ok(Passes::new()),
                }
            }
            Err(error) => {
                self.record_fault(error)?;
                Ok(Passes::new())
            }
        }
    }

    /// Remembers an `error` that is due to a mistake in a check. Returns any other error.
    fn record_fault(&self, error: RunError) -> Result<(), RunError> {
        match error {
            RunError::Check { name, reason, .. }
            | RunError::Judge(JudgeError::Faulty { name, reason }) => {
                self.faults.borrow_mut().entry(name).or_insert(reason);
                Ok(())
            }
            other => Err(other),
        }
    }
}

/// Returns the percentage of work that `passes` these checks of `package`, and has no penalties.
pub(super) fn mark(package: &Package, rules: &CourseRules, passes: &Passes) -> Points {
    let results = RunResults::graded(list_records(package, passes), Vec::new());
    score_results(package, rules, &results).percentage
}

fn list_records(package: &Package, passes: &Passes) -> Vec<CheckRecord> {
    let mut records = Vec::new();
    for check in &package.checks {
        let verdict = if passes.contains(&check.id) {
            Verdict::Passed
        } else {
            Verdict::Failed
        };
        records.push(record(check.id.clone(), verdict, ""));
    }
    records
}

fn passes_among(records: &[CheckRecord]) -> Passes {
    let passed = records.iter().filter(|record| record.verdict.is_pass());
    passed.map(|record| record.id.clone()).collect()
}

/// Returns the indices of the first few bodies of the function `index` that compile on their own.
async fn compiling_bodies(
    subject: &Subject<'_>,
    phase: &BuildPhase<'_>,
    index: usize,
) -> Result<Vec<usize>, RunError> {
    let mut bodies = Vec::new();
    for body in 0..subject.functions[index].bodies.len() {
        let sources = subject.paste(&Solution::from([(index, body)]));
        if phase.locate_errors(sources).await?.is_empty() {
            bodies.push(body);
        }
        if bodies.len() == MAX_SEPARATE_BODIES {
            break;
        }
    }
    Ok(bodies)
}
