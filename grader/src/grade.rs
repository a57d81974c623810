//! Composes the stages, in order: the only place that knows it.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Instant;

use jiff::Timestamp;

use crate::course::catalog::{Catalog, Package};
use crate::examine::{ExamineError, Examiner, Scope};
use crate::host::isolation;
use crate::host::signals;
use crate::model::ids::ExerciseId;
use crate::model::result::{ExerciseResult, Session};
use crate::model::run_results::RunResults;
use crate::model::scorecard::{Digests, ExerciseDigests, Scorecard};
use crate::progress::Event;
use crate::run::result_cache::ResultCache;
use crate::score;
use crate::submission::load::{Intake, Submission};

/// Grades submissions of a course.
pub struct Grader<'a> {
    /// Examines single exercises.
    pub examiner: Examiner<'a>,
    /// The exercises to grade.
    pub catalog: &'a Catalog,
    /// Earlier evidence, unless every exercise is to be examined anew.
    pub memory: Option<ResultCache>,
    /// How many exercises at once.
    pub jobs: usize,
    /// How the sandbox was asked for, `auto`.
    pub sandbox_mode: &'a str,
    /// When the submission was handed in, if that is known.
    pub submitted_at: Option<Timestamp>,
}

/// RunResults of one exercise and how it came about.
struct Examined {
    evidence: RunResults,
    digest: String,
    wall_ms: f64,
    cached: bool,
}

impl Examined {
    /// Of an exercise that was not examined before the signal came.
    fn unfinished() -> Self {
        Self {
            evidence: RunResults::Unfinished {
                reason: "grading was interrupted before this exercise".to_owned(),
            },
            digest: String::new(),
            wall_ms: 0.0,
            cached: false,
        }
    }
}

impl Grader<'_> {
    /// Grades a submission: every exercise of the catalogue has its place on the card, handed in or not. A signal ends it early, and the
    /// card then says which exercises were not examined.
    pub fn grade(&self, submission: &Submission) -> Result<Scorecard, ExamineError> {
        let (started_at, started) = (Timestamp::now(), Instant::now());
        let examined = self.examine_all(submission)?;
        let mut results = Vec::new();
        let mut digest = blake3::Hasher::new();
        for (package, examined) in self.catalog.packages.values().zip(examined) {
            digest.update(examined.digest.as_bytes());
            results.push(ExerciseResult {
                exercise: &package.exercise,
                rubric: &package.rubric,
                checks: &package.checks,
                folder: submission
                    .folders
                    .get(&package.exercise.id)
                    .cloned()
                    .unwrap_or_default(),
                evidence: examined.evidence,
                digests: ExerciseDigests {
                    submission: examined.digest,
                    checks: package.key.clone(),
                    rubric: package.rubric_digest.clone(),
                },
                wall_ms: examined.wall_ms,
                cached: examined.cached,
            });
        }
        let session = Session {
            digests: Digests {
                submission: short(&digest.finalize()),
                course: short(&self.examiner.course.digest(&[
                    "exercises",
                    "reference",
                    "rubrics",
                    "grader",
                    "Cargo.lock",
                    "Cargo.toml",
                ])),
            },
            toolchain: self
                .examiner
                .toolchain
                .version()
                .lines()
                .next()
                .unwrap_or_default()
                .to_owned(),
            seed: self.examiner.seed,
            sandbox: isolation::report(self.examiner.sandbox, self.sandbox_mode),
            submitted_at: self.submitted_at,
            notes: submission.notes.clone(),
            ignored: submission.ignored.clone(),
            started_at,
            wall_ms: started.elapsed().as_secs_f64() * 1e3,
            jobs: u32::try_from(self.jobs).unwrap_or(u32::MAX),
            stages_ms: BTreeMap::new(),
        };
        Ok(score::score(&results, &self.catalog.rules, &session))
    }

    /// Examines the exercises, some at once, and gives them in the catalogue's order.
    fn examine_all(&self, submission: &Submission) -> Result<Vec<Examined>, ExamineError> {
        let packages: Vec<(&ExerciseId, &Package)> = self.catalog.packages.iter().collect();
        let order = longest_first(&packages);
        let next = AtomicUsize::new(0);
        let done = Mutex::new(BTreeMap::new());
        let work = || {
            loop {
                if signals::signal().is_some() {
                    return;
                }
                let Some(&at) = order.get(next.fetch_add(1, Ordering::Relaxed)) else {
                    return;
                };
                let (id, package) = packages[at];
                let examined = self.examine(package, submission.exercises.get(id));
                let failed = examined.is_err();
                if signals::signal().is_some() && failed {
                    // Whatever went wrong, it was ended by the signal. What was examined before that counts.
                    return;
                }
                done.lock().unwrap_or_else(PoisonError::into_inner).insert(at, examined);
                if failed {
                    // No mark can be given any more: the others need not begin.
                    next.store(packages.len(), Ordering::Relaxed);
                    return;
                }
            }
        };
        thread::scope(|scope| {
            // The kit's locks and the jail want long-lived threads; with one job this is still one.
            for _ in 0..self.jobs.clamp(1, packages.len().max(1)) {
                scope.spawn(work);
            }
        });
        let mut done = done.into_inner().unwrap_or_else(PoisonError::into_inner);
        if signals::signal().is_some() {
            for at in 0..packages.len() {
                done.entry(at).or_insert_with(|| Ok(Examined::unfinished()));
            }
        }
        done.into_values().collect()
    }

    fn examine(&self, package: &Package, intake: Option<&Intake>) -> Result<Examined, ExamineError> {
        let started = Instant::now();
        let known = |evidence, digest| Examined {
            evidence,
            digest,
            wall_ms: 0.0,
            cached: false,
        };
        let sources = match intake {
            None => return Ok(known(RunResults::Missing, String::new())),
            Some(Intake::Malformed(findings)) => {
                return Ok(known(
                    RunResults::Refused {
                        findings: findings.clone(),
                    },
                    String::new(),
                ));
            }
            Some(Intake::Received(sources)) => sources,
        };
        let digest = sources.digest();
        let examiner = Examiner {
            parallel: self.jobs > 1 && self.catalog.packages.len() == 1,
            ..self.examiner
        };
        let (evidence, cached) =
            examiner.examine_or_recall(self.memory.as_ref(), package, sources.clone(), &Scope::All)?;
        if !matches!(evidence, RunResults::Unfinished { .. }) {
            self.examiner.observer.on(Event::Graded {
                exercise: package.exercise.id.clone(),
                cached,
            });
        }
        Ok(Examined {
            evidence,
            digest: short(&digest),
            wall_ms: started.elapsed().as_secs_f64() * 1e3,
            cached,
        })
    }
}

/// The places of exercises in the order in which to begin them: those with most checks first, which take longest. What begins
/// last should be short, since nothing runs beside it when it is all that is left.
fn longest_first(packages: &[(&ExerciseId, &Package)]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..packages.len()).collect();
    order.sort_by_key(|at| Reverse(packages[*at].1.checks.len()));
    order
}

/// A digest as cards show it.
fn short(digest: &blake3::Hash) -> String {
    digest.to_hex()[..32].to_owned()
}
