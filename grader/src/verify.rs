//! Proves a course sound: references, templates, mutants and samples get what they must.
//!
//! Verification uses the same stages as grading. What it finds is a list of complaints, each naming a file and what to do; a course without
//! complaints is sound.

use std::collections::BTreeMap;
use std::fmt;

use jiff::Timestamp;

use crate::course::catalog::Package;
use crate::grade::Grader;
use crate::model::ids::{CheckId, ExerciseId};
use crate::model::result::{ExerciseResult, Session};
use crate::model::rules::CourseRules;
use crate::model::run_results::RunResults;
use crate::model::scope::Scope;
use crate::model::scorecard::{Digests, ExerciseDigests, SandboxReport};
use crate::model::verdict::Verdict;
use crate::run::RunError;
use crate::score;

mod api;
mod batch;
mod case;
pub mod concepts;
pub mod files;
pub mod generated;
mod metamutant;
pub mod mutants;
mod outline;
pub mod samples;
mod starter;

use case::{Outcome, VerifyCase};

/// Something that must change before a course is sound.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Complaint {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The file or folder, relative to the course.
    pub place: String,
    /// What is wrong and what to do.
    pub message: String,
}

impl fmt::Display for Complaint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.message)
    }
}

/// What verifying one exercise came to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Proof {
    /// What is wrong.
    pub complaints: Vec<Complaint>,
    /// Curated mutants: how many there are, how many were seen by what they name.
    pub mutants: (usize, usize),
    /// Samples: how many there are, how many got their verdicts.
    pub samples: (usize, usize),
    /// Of how many a memory knew what came of them.
    pub known: usize,
}

/// Verifies one exercise, with one in `share` of its curated mutants and samples.
pub async fn exercise(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    share: usize,
) -> Result<Proof, RunError> {
    let mut proof = Proof {
        complaints: files::complaints(&grader.env.course, package),
        ..Proof::default()
    };
    let complain = |place: &str, message: String| Complaint {
        exercise: package.exercise.id.clone(),
        place: place.to_owned(),
        message,
    };
    if let Some(reason) = grader.unsupported(package) {
        let place = format!("exercises/{}", package.exercise.id);
        proof
            .complaints
            .push(complain(&place, format!("nothing was proved: {reason}")));
        return Ok(proof);
    }
    let mut trials = vec![reference(grader, package, rules)];
    trials.extend(template(grader, package));
    let fixed = trials.len();
    match mutants::trials(
        &grader.env.course,
        package,
        &crate::build::reference::sources(&grader.env.course, package),
    ) {
        Ok(more) => trials.extend(one_in(share, more, &package.key)),
        Err(problems) => proof
            .complaints
            .extend(problems.into_iter().map(|(place, message)| complain(&place, message))),
    }
    let curated = trials.len() - fixed;
    match samples::trials(&grader.env.course, package, rules) {
        Ok(more) => trials.extend(one_in(share, more, &package.key)),
        Err(problems) => proof
            .complaints
            .extend(problems.into_iter().map(|(place, message)| complain(&place, message))),
    }
    let outcomes = case::run(grader, package, &trials).await?;
    let seen = |range: &[Outcome]| range.iter().filter(|outcome| outcome.found.is_empty()).count();
    proof.mutants = (curated, seen(&outcomes[fixed..fixed + curated]));
    proof.samples = (trials.len() - fixed - curated, seen(&outcomes[fixed + curated..]));
    proof.known = outcomes.iter().filter(|outcome| outcome.cached).count();
    for (trial, Outcome { found, .. }) in trials.iter().zip(outcomes) {
        proof
            .complaints
            .extend(found.into_iter().map(|message| complain(&trial.place, message)));
    }
    Ok(proof)
}

/// One in so many, beginning with one that the exercise's key decides: an exercise that did not change keeps its trials, and a change brings
/// others.
fn one_in<T>(share: usize, all: Vec<T>, key: &str) -> impl Iterator<Item = T> {
    let first = key.bytes().map(usize::from).sum::<usize>() % share.min(all.len()).max(1);
    all.into_iter().skip(first).step_by(share)
}

/// The reference earns everything.
fn reference<'p>(grader: &Grader, package: &'p Package, rules: &'p CourseRules) -> VerifyCase<'p> {
    let judge = |evidence: &RunResults| {
        let wanted = package
            .checks
            .iter()
            .map(|check| (check.id.clone(), Verdict::Passed))
            .collect();
        let mut found = differences(evidence, &wanted, "the reference must pass everything");
        let mark = mark(package, rules, evidence);
        if mark < 100.0 {
            found.push(format!(
                "the reference gets {mark} points; it must get all: look at its findings, and at the rubric"
            ));
        }
        found
    };
    VerifyCase {
        place: format!("reference/{}", package.exercise.id),
        sources: crate::build::reference::sources(&grader.env.course, package),
        scope: Scope::All,
        compiles: true,
        judge: Box::new(judge),
    }
}

/// The template compiles and earns next to nothing.
fn template<'p>(grader: &Grader, package: &'p Package) -> Option<VerifyCase<'p>> {
    let root = format!("templates/{}/", package.exercise.id);
    let sources = samples::sources(&grader.env.course, &root);
    if sources.files.is_empty() {
        return None;
    }
    let judge = move |evidence: &RunResults| match evidence {
        RunResults::Examined { checks, .. } => {
            let passed: Vec<_> = checks
                .iter()
                .filter(|check| check.verdict.earns())
                .map(|check| check.id.to_string())
                .collect();
            // What needs no work (a derived trait, a constant) may pass; a template that passes more has a solution in it, or a check that cannot fail.
            if passed.len() * 10 > checks.len() {
                vec![format!(
                    "the template passes {}: {}; leave the work to the student, or make the checks bite",
                    passed.len(),
                    passed.join(", ")
                )]
            } else {
                Vec::new()
            }
        }
        RunResults::Unbuildable { errors, .. } => {
            let first = errors
                .first()
                .map(|error| format!("{}:{}: {}", error.file, error.line, error.message))
                .unwrap_or_default();
            vec![format!("the template does not compile: {first}")]
        }
        RunResults::Refused { findings } => vec![format!("the template is refused: {findings:?}")],
        RunResults::Missing => vec!["the template is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.clone()],
    };
    Some(VerifyCase {
        place: root,
        sources,
        scope: Scope::Unmeasured,
        compiles: true,
        judge: Box::new(judge),
    })
}

/// The percentage that some evidence of an exercise is worth.
pub(crate) fn mark(package: &Package, rules: &CourseRules, evidence: &RunResults) -> f64 {
    let result = ExerciseResult {
        exercise: &package.exercise,
        rubric: &package.rubric,
        checks: &package.checks,
        folder: String::new(),
        evidence: evidence.clone(),
        digests: ExerciseDigests::default(),
        wall_ms: 0.0,
        cached: false,
    };
    let session = Session {
        digests: Digests::default(),
        toolchain: String::new(),
        seed: 0,
        sandbox: SandboxReport::default(),
        submitted_at: None,
        notes: Vec::new(),
        ignored: Vec::new(),
        started_at: Timestamp::UNIX_EPOCH,
        wall_ms: 0.0,
        jobs: 1,
        stages_ms: BTreeMap::new(),
    };
    let card = score::score(&[result], rules, &session);
    card.exercises
        .first()
        .map_or(0.0, |exercise| exercise.percentage.number())
}

/// Where the verdicts of some evidence differ from what was expected.
pub(crate) fn differences(evidence: &RunResults, wanted: &BTreeMap<CheckId, Verdict>, rule: &str) -> Vec<String> {
    let RunResults::Examined { checks, .. } = evidence else {
        return match evidence {
            RunResults::Unbuildable { errors, .. } => {
                if wanted.values().all(|verdict| *verdict == Verdict::NotCompiled) {
                    return Vec::new();
                }
                let first = errors
                    .first()
                    .map(|error| format!("{}:{}: {}", error.file, error.line, error.message))
                    .unwrap_or_default();
                vec![format!("{rule}, but it does not compile: {first}")]
            }
            other => vec![format!("{rule}, but nothing was checked: {other:?}")],
        };
    };
    let mut found = Vec::new();
    for check in checks {
        let expected = wanted.get(&check.id).copied().unwrap_or(Verdict::Passed);
        if check.verdict != expected {
            let story = check
                .story
                .iter()
                .flat_map(|story| &story.lines)
                .map(|line| format!("\n        {}  // {}", line.call, line.actual));
            found.push(format!(
                "{rule}: `{}` is {} instead of {expected}: {}{}",
                check.id,
                check.verdict,
                check.detail,
                story.collect::<String>()
            ));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everything_has_its_turn() {
        let tried = |share, key| one_in(share, (0..10).collect(), key).collect::<Vec<_>>();
        assert_eq!(tried(1, "any"), (0..10).collect::<Vec<_>>());
        let mut turns = [tried(4, "a"), tried(4, "b"), tried(4, "c"), tried(4, "d")].concat();
        turns.sort_unstable();
        assert_eq!(turns, (0..10).collect::<Vec<_>>());
        assert_eq!(tried(99, "a").len(), 1);
    }
}
