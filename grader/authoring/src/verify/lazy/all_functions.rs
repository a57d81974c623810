//! Searches for the wholly lazy solution with the highest mark.
//!
//! There are too many combinations of bodies to try them all. The search starts with the emptiest
//! body in each function, changes one function at a time, and keeps each change that helps (hill
//! climbing). A check runs again only if it has called a function that has changed since.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join_all;

use super::experiment::{Experiment, Passes, Subject};
use super::solution::Solution;
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// Each climb may run `BASE_RUNS + RUNS_PER_CHECK * checks` checks in all.
const RUNS_PER_CHECK: usize = 2;
const BASE_RUNS: usize = 100;
/// A sample of checks is sized to include about this many checks that the best solution passes.
const PASSES_PER_SAMPLE: usize = 3;

/// The best wholly lazy solution that was found.
pub(super) struct Findings {
    /// The bodies that earn the points, without the functions that no passed check has called.
    pub(super) bodies: Solution,
    /// The checks that the solution passes.
    pub(super) passes: Passes,
    /// The checks that some wholly lazy solution passes although they call lazy bodies, each with
    /// those bodies.
    pub(super) fooled: BTreeMap<CheckId, Solution>,
}

/// Returns the best wholly lazy solution, or `None` if a function has no lazy body that compiles.
pub(super) async fn find(experiment: &Experiment<'_>) -> Result<Option<Findings>, RunError> {
    if experiment.separate.values().any(Vec::is_empty) {
        return Ok(None);
    }

    let mut search = Search::new(experiment);
    let plain = search.find_without_answers().await?;
    // A check that only an answer of the reference passes has the warning `same-answer`.
    let fooled = search.fooled();
    let best = search.improve_with_answers(plain).await?;
    let mut findings = Findings {
        bodies: best.earning.clone(),
        passes: best.passes.clone(),
        fooled,
    };
    if !needs_ordinary_build(experiment, &best) {
        return Ok(Some(findings));
    }

    let (solution, passes) = grade_ordinarily(experiment, best.solution).await?;

    // In the combined program, the functions that need a build of their own were not lazy.
    let has_separate = !experiment.separate.is_empty();
    if has_separate {
        findings.fooled.clear();
    }
    let rubric = &experiment.subject.package.rubric;
    for check in &passes {
        let has_failed_need = || {
            rubric
                .needed_by(check)
                .iter()
                .any(|&id| !passes.contains(id))
        };
        if check.kind() == CheckKind::Budget && has_failed_need() {
            continue;
        }

        let seen = search.recall(check, &solution);
        let called = seen.map(|seen| seen.called.clone()).unwrap_or_default();
        let is_unobserved = has_separate || check.kind() == CheckKind::Budget;
        if is_unobserved {
            findings.fooled.insert(check.clone(), solution.clone());
            findings.bodies = solution.clone();
        } else if search.is_lazy(&called) {
            findings.bodies.extend(&called);
            findings.fooled.entry(check.clone()).or_insert(called);
        }
    }
    findings.passes = passes;
    Ok(Some(findings))
}

/// Returns whether a submission could get another mark than `best` got in the combined program.
fn needs_ordinary_build(experiment: &Experiment<'_>, best: &Attempt) -> bool {
    let has_budgets = experiment.runnable().count() < experiment.counted.len();
    // A test may start a program without the variable that selects the bodies.
    let starts_programs = experiment.subject.package.exercise.starts_programs();
    // Full marks make the exercise invalid, so they deserve the best evidence.
    let passes_all = best.passes.len() == experiment.counted.len();

    has_budgets
        || starts_programs
        || passes_all
        || !best.is_exact
        || !experiment.separate.is_empty()
}

/// Completes `solution` with the functions that need a build of their own, and grades it like a
/// submission. Returns the completion with the highest mark, and the checks that it passes.
async fn grade_ordinarily(
    experiment: &Experiment<'_>,
    mut solution: Solution,
) -> Result<(Solution, Passes), RunError> {
    for (&function, bodies) in &experiment.separate {
        solution.insert(function, bodies[0]);
    }
    let scope = Scope::Only(experiment.counted.clone());
    let mut passes = experiment.grade(&solution, &scope).await?;

    let subject = experiment.subject;
    for (&function, bodies) in &experiment.separate {
        for &body in &bodies[1..] {
            let mut changed = solution.clone();
            changed.insert(function, body);
            let changed_passes = experiment.grade(&changed, &scope).await?;
            if subject.compare(&changed_passes, &passes).is_gt() {
                solution = changed;
                passes = changed_passes;
            }
        }
    }
    Ok((solution, passes))
}

/// One run of a check. Every solution that has the same bodies in the functions that were `called`
/// gets the same verdict.
struct Observation {
    called: Solution,
    verdict: Verdict,
}

/// The results of one wholly lazy solution in the combined program.
#[derive(Default, Clone)]
struct Attempt {
    solution: Solution,
    passes: Passes,
    /// The bodies that the passed checks have called.
    earning: Solution,
    /// The functions that the failed checks have called. Only a change of these can help.
    suspects: BTreeSet<usize>,
    /// The number of functions called, summed over the checks.
    calls: usize,
    /// Whether no verdict may be due to a shortened limit or to the combined program.
    is_exact: bool,
}

impl Attempt {
    /// Returns whether this attempt is better than `other`. More calls mean that the checks got
    /// further before they failed, so that the next change may make them pass.
    fn beats(&self, other: &Self, subject: &Subject<'_>) -> bool {
        let by_mark = subject.compare(&self.passes, &other.passes);
        let by_progress = (self.passes.len(), self.calls).cmp(&(other.passes.len(), other.calls));
        by_mark.then(by_progress).is_gt()
    }
}

struct Search<'e> {
    experiment: &'e Experiment<'e>,
    observations: BTreeMap<&'e CheckId, Vec<Observation>>,
    runs_left: usize,
}

impl<'e> Search<'e> {
    fn new(experiment: &'e Experiment<'e>) -> Self {
        Self {
            experiment,
            observations: BTreeMap::new(),
            runs_left: 0,
        }
    }

    /// Returns the best attempt that repeats no answer of the reference.
    async fn find_without_answers(&mut self) -> Result<Attempt, RunError> {
        let functions = &self.experiment.subject.functions;
        let combined = self.experiment.combined();
        let emptiest = combined.iter().map(|(&index, bodies)| (index, bodies[0]));
        let start = self.attempt(emptiest.collect()).await?;
        self.climb(start, |index, body| !functions[index].is_answer(body))
            .await
    }

    /// Returns an attempt with answers of the reference if that earns more, and otherwise `plain`.
    async fn improve_with_answers(&mut self, plain: Attempt) -> Result<Attempt, RunError> {
        let functions = &self.experiment.subject.functions;
        let combined = self.experiment.combined();

        // A check may need the answers of several functions at once.
        let mut answers = plain.solution.clone();
        for (&index, bodies) in combined {
            if let Some(&body) = bodies.iter().find(|it| functions[index].is_answer(**it)) {
                answers.insert(index, body);
            }
        }
        if answers == plain.solution {
            return Ok(plain);
        }

        let mut start = self.attempt(answers).await?;
        if plain.beats(&start, self.experiment.subject) {
            start = plain.clone();
        }

        // An answer of one function can change which body is best for another function.
        let best = self.climb(start, |_, _| true).await?;
        let by_mark = self.experiment.subject.compare(&best.passes, &plain.passes);
        Ok(if by_mark.is_gt() { best } else { plain })
    }

    /// Returns the best attempt that changes of single functions in `best` lead to. `is_tried`
    /// selects the changes by the indices of a function and of a body.
    async fn climb(
        &mut self,
        mut best: Attempt,
        is_tried: impl Fn(usize, usize) -> bool,
    ) -> Result<Attempt, RunError> {
        let combined = self.experiment.combined();
        self.runs_left = BASE_RUNS + RUNS_PER_CHECK * self.experiment.counted.len();

        // Every function gets its second body before any gets its third, in case the runs end.
        let mut changes = Vec::new();
        for (&function, bodies) in combined {
            for (position, &body) in bodies.iter().enumerate() {
                changes.push((position, function, body));
            }
        }
        changes.retain(|&(_, function, body)| is_tried(function, body));
        changes.sort_unstable();

        loop {
            let mut has_improved = false;
            for &(_, function, body) in &changes {
                if self.runs_left == 0 || !best.suspects.contains(&function) {
                    continue;
                }

                let mut changed = best.solution.clone();
                changed.insert(function, body);
                if !self.is_promising(&changed, &best).await? {
                    continue;
                }

                let attempt = self.attempt(changed).await?;
                if attempt.beats(&best, self.experiment.subject) {
                    has_improved = true;
                    best = attempt;
                }
            }
            if !has_improved {
                return Ok(best);
            }
        }
    }

    /// Runs a sample of the checks on which `solution` may differ from `best`, and returns whether
    /// any of them passes. If none does, `solution` is very unlikely to pass as many as `best`.
    async fn is_promising(
        &mut self,
        solution: &Solution,
        best: &Attempt,
    ) -> Result<bool, RunError> {
        let unknown = self.unknown_checks(solution);
        let at_stake = unknown.iter().filter(|check| best.passes.contains(check));
        let step = at_stake.count() / PASSES_PER_SAMPLE;

        // Every hidden check and case must run, to learn whether lazy work can pass it.
        let has_only_tests = unknown.iter().all(|it| it.kind() == CheckKind::Spec);
        if step < 2 || !has_only_tests {
            return Ok(true);
        }

        // The step is odd, because tests often alternate between two answers.
        let sample: Vec<&CheckId> = unknown.into_iter().step_by(step | 1).collect();
        self.observe(&sample, solution).await?;
        let mut observations = sample.iter().filter_map(|it| self.recall(it, solution));
        Ok(observations.any(|observation| observation.verdict.is_pass()))
    }

    /// Finds the verdicts of `solution`, and runs only the checks for which they are not known.
    async fn attempt(&mut self, solution: Solution) -> Result<Attempt, RunError> {
        let unknown = self.unknown_checks(&solution);
        self.observe(&unknown, &solution).await?;
        Ok(self.summarize(solution))
    }

    fn unknown_checks(&self, solution: &Solution) -> Vec<&'e CheckId> {
        let mut unknown: Vec<&CheckId> = self.experiment.runnable().collect();
        unknown.retain(|check| self.recall(check, solution).is_none());
        unknown
    }

    /// Runs the `checks` on `solution`, and remembers the results.
    async fn observe(
        &mut self,
        checks: &[&'e CheckId],
        solution: &Solution,
    ) -> Result<(), RunError> {
        let experiment = self.experiment;
        self.runs_left = self.runs_left.saturating_sub(checks.len());

        let runs = checks.iter().map(|check| experiment.run(check, solution));
        for (check, run) in checks.iter().zip(try_join_all(runs).await?) {
            let mut called = solution.clone();
            called.retain(|function, _| run.calls.contains(function));
            let verdict = run.verdict;
            let observations = self.observations.entry(check).or_default();
            observations.push(Observation { called, verdict });
        }
        Ok(())
    }

    /// Sums up the observations of a `solution` whose checks have all run.
    fn summarize(&self, solution: Solution) -> Attempt {
        let mut attempt = Attempt {
            is_exact: true,
            ..Attempt::default()
        };
        for check in self.experiment.runnable() {
            let Some(Observation { called, verdict }) = self.recall(check, &solution) else {
                continue;
            };

            attempt.calls += called.len();
            if verdict.is_pass() {
                attempt.passes.insert(check.clone());
                attempt.earning.extend(called);
            } else {
                attempt.suspects.extend(called.keys());
                // The reference passes, so only the combined program can fail without a lazy call.
                attempt.is_exact &= *verdict != Verdict::TimedOut && !called.is_empty();
            }
        }

        attempt.solution = solution;
        attempt
    }

    /// Returns an earlier run of `check` that holds for `solution` too.
    fn recall(&self, check: &CheckId, solution: &Solution) -> Option<&Observation> {
        self.observations.get(check)?.iter().find(|observation| {
            let mut called = observation.called.iter();
            called.all(|(function, body)| solution.get(function) == Some(body))
        })
    }

    /// Returns whether any of the `bodies` is not simply right.
    fn is_lazy(&self, bodies: &Solution) -> bool {
        let functions = &self.experiment.subject.functions;
        let mut bodies = bodies.iter();
        bodies.any(|(&function, &body)| !functions[function].is_solved_by(body))
    }

    /// Returns each check that has passed although it called lazy bodies, with those bodies.
    fn fooled(&self) -> BTreeMap<CheckId, Solution> {
        let mut fooled = BTreeMap::new();
        for (&check, observations) in &self.observations {
            let is_fooled = |it: &&Observation| it.verdict.is_pass() && self.is_lazy(&it.called);
            if let Some(observation) = observations.iter().find(is_fooled) {
                fooled.insert(check.clone(), observation.called.clone());
            }
        }
        fooled
    }
}
