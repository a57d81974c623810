//! Tries the lazy bodies one at a time, while all other functions keep the reference's code.
//!
//! A body can only fail a check that calls its function. So each check first runs on the reference,
//! to see which functions it calls. A body then meets only those checks, until one of them fails.
//!
//! A body that passes them all is a *survivor*. It is reported only after it has also passed every
//! check, including the budgets, in an ordinary build.

use futures_util::future::try_join_all;

use super::experiment::Experiment;
use super::solution::Solution;
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::scope::Scope;

/// If more hidden checks than this call a function, the function is probably only their set-up, and
/// gets no `unnoticed` warning.
const MAX_FOCUSED_CHECKS: usize = 3;

/// The functions that are weakly checked.
#[derive(Default)]
pub(super) struct Findings {
    /// The functions that lose no points with a lazy body, each with the first such body.
    pub(super) survivors: Solution,
    /// The other functions whose emptiest body only the tests notice.
    pub(super) unnoticed: Vec<Unnoticed>,
}

/// A lazy body that passes all hidden checks and cases that call its function.
pub(super) struct Unnoticed {
    pub(super) function: usize,
    pub(super) body: usize,
    pub(super) checks: Vec<CheckId>,
}

/// Grades each lazy body on its own.
pub(super) async fn find(experiment: &Experiment<'_>) -> Result<Findings, RunError> {
    let mut trials = Vec::new();
    for (&function, bodies) in experiment.combined() {
        trials.push(Trial::new(experiment, function, bodies));
    }
    let probes = trials.iter_mut().map(Trial::try_without_tests);
    let unnoticed = try_join_all(probes).await?;

    // If the ordinary build refutes a survivor, the function's next bodies get their turn.
    let mut findings = Findings::default();
    while !trials.is_empty() {
        let next = try_join_all(trials.iter_mut().map(Trial::next_survivor)).await?;
        let survivors: Vec<(usize, usize)> = next.into_iter().flatten().collect();
        findings
            .survivors
            .extend(confirm(experiment, &survivors).await?);

        trials.retain(|trial| {
            !trial.bodies.is_empty() && !findings.survivors.contains_key(&trial.function)
        });
    }

    let separate = experiment.separate.iter();
    let builds = separate.map(|(&function, bodies)| try_separately(experiment, function, bodies));
    let separate_survivors = try_join_all(builds).await?;
    findings
        .survivors
        .extend(separate_survivors.into_iter().flatten());

    for found in unnoticed.into_iter().flatten() {
        if !findings.survivors.contains_key(&found.function) {
            findings.unnoticed.push(found);
        }
    }
    Ok(findings)
}

/// The search for a survivor among the bodies of one function.
struct Trial<'e> {
    experiment: &'e Experiment<'e>,
    function: usize,
    /// The bodies that are still to be tried, with the next body last.
    bodies: Vec<usize>,
    /// The checks that call the function, with the likeliest to fail first.
    checks: Vec<&'e CheckId>,
}

impl<'e> Trial<'e> {
    fn new(experiment: &'e Experiment<'e>, function: usize, bodies: &[usize]) -> Self {
        let details = &experiment.subject.functions[function];
        let mut bodies: Vec<usize> = bodies.iter().rev().copied().collect();
        bodies.retain(|body| !details.is_solved_by(*body));
        // A helper of the reference may well be called with only one input.
        bodies.retain(|body| details.is_in_starter || !details.is_answer(*body));

        // If the combined program disturbs a check, only an ordinary build can decide that check.
        let mut callers: Vec<_> = experiment.baseline.iter().collect();
        callers.retain(|(_, run)| run.verdict.is_pass() && run.calls.contains(&function));

        // Hidden checks are slow. Of the others, a check is likely to be about the function if it
        // is named after the function, or calls little else.
        let short_name = details.name.rsplit(':').next().unwrap_or_default();
        callers.sort_by_key(|(check, run)| {
            let is_hidden = check.kind() == CheckKind::Hidden;
            let is_namesake = check.name().contains(short_name);
            (is_hidden, !is_namesake, run.calls.len())
        });

        let checks = callers.into_iter().map(|(check, _)| check);
        Self {
            experiment,
            function,
            bodies,
            checks: checks.collect(),
        }
    }

    /// Runs the emptiest body on only the hidden checks and cases, because a failed test would end
    /// the search before they run. Returns these checks if the body passes them all.
    async fn try_without_tests(&mut self) -> Result<Option<Unnoticed>, RunError> {
        let mut checks = self.checks.clone();
        checks.retain(|check| check.kind() != CheckKind::Spec);
        let hidden = checks.iter().filter(|it| it.kind() == CheckKind::Hidden);

        let is_in_starter = self.experiment.subject.functions[self.function].is_in_starter;
        let is_focus = is_in_starter && !checks.is_empty() && hidden.count() <= MAX_FOCUSED_CHECKS;
        let Some(&body) = self.bodies.last().filter(|_| is_focus) else {
            return Ok(None);
        };

        if self.find_failure(body, &checks).await?.is_some() {
            self.bodies.pop();
            return Ok(None);
        }
        Ok(Some(Unnoticed {
            function: self.function,
            body,
            checks: checks.into_iter().cloned().collect(),
        }))
    }

    /// Returns the function and the next of its bodies that passes all checks in the combined
    /// program.
    async fn next_survivor(&mut self) -> Result<Option<(usize, usize)>, RunError> {
        while let Some(body) = self.bodies.pop() {
            match self.find_failure(body, &self.checks).await? {
                // The same check is likely to catch the next body.
                Some(position) => self.checks[..=position].rotate_right(1),
                None => return Ok(Some((self.function, body))),
            }
        }
        Ok(None)
    }

    /// Returns the position of the first of the `checks` that `body` does not pass.
    async fn find_failure(
        &self,
        body: usize,
        checks: &[&CheckId],
    ) -> Result<Option<usize>, RunError> {
        let solution = Solution::from([(self.function, body)]);
        for (position, check) in checks.iter().enumerate() {
            let run = self.experiment.run(check, &solution).await?;
            if !run.verdict.is_pass() {
                return Ok(Some(position));
            }
        }
        Ok(None)
    }
}

/// Returns the `survivors`, each a function and a body, that lose no points in an ordinary build.
///
/// Nearly all do, so they share a build. A group is split in half only if the group loses points.
async fn confirm(
    experiment: &Experiment<'_>,
    survivors: &[(usize, usize)],
) -> Result<Solution, RunError> {
    let mut confirmed = Solution::new();
    let mut groups = vec![survivors];
    while let Some(group) = groups.pop() {
        if group.is_empty() {
            continue;
        }

        let solution: Solution = group.iter().copied().collect();
        if loses_no_points(experiment, &solution).await? {
            confirmed.extend(solution);
        } else if group.len() > 1 {
            let (first, second) = group.split_at(group.len() / 2);
            groups.extend([second, first]);
        }
    }
    Ok(confirmed)
}

/// Builds each of the `bodies` of `function` on its own, and returns the function with the first
/// body that loses no points.
async fn try_separately(
    experiment: &Experiment<'_>,
    function: usize,
    bodies: &[usize],
) -> Result<Option<(usize, usize)>, RunError> {
    for &body in bodies {
        let is_lazy = !experiment.subject.functions[function].is_solved_by(body);
        if is_lazy && loses_no_points(experiment, &Solution::from([(function, body)])).await? {
            return Ok(Some((function, body)));
        }
    }
    Ok(None)
}

async fn loses_no_points(
    experiment: &Experiment<'_>,
    solution: &Solution,
) -> Result<bool, RunError> {
    let counted = &experiment.counted;
    let scope = Scope::FailFast(counted.clone());
    let passes = experiment.grade(solution, &scope).await?;
    Ok(counted.iter().all(|check| passes.contains(check)))
}
