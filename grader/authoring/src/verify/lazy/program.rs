//! Compiles all lazy bodies into one program, a [metamutant](crate::verify::metamutant), and runs
//! single checks on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::bodies::MAX_BODIES;
use super::functions::Function;
use super::solution::Solution;
use crate::verify::metamutant::{self, Change, Metamutant};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Built;
use moulinette_course::catalog::Package;
use moulinette_course::rust::essence;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase, Grader};
use moulinette_engine::run::result_cache::Key;
use moulinette_engine::run::trace::Trace;
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The shortest limit on CPU time, in milliseconds.
const SHORTEST_MS: u64 = 100;
/// Each limit is this many times as long as the next shorter limit.
const LIMIT_FACTOR: u64 = 4;
/// A limit must be this many times as long as the CPU time that was measured.
const CPU_MARGIN: f64 = 10.0;

/// The CPU time that a check may use, in milliseconds. Lazy bodies often make their caller loop for
/// ever, and would use up the exercise's own limit again and again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Limit(u64);

impl Limit {
    /// The exercise's own limit.
    pub(super) const FULL: Self = Self(u64::MAX);
}

/// The result of one check on a lazy solution.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Run {
    pub(super) verdict: Verdict,
    /// The indices of the student's functions that were called.
    pub(super) calls: BTreeSet<usize>,
    /// The texts that bodies have written into stamps, by the index of the function.
    pub(super) answers: BTreeMap<usize, String>,
    /// The lowest limit that leaves this run a wide margin.
    pub(super) ample_limit: Limit,
}

/// The reference, with all lazy bodies that compile.
pub(super) struct Program {
    /// The same programs, once for each limit.
    builds: BTreeMap<Limit, Build>,
    /// The indices of the bodies that the program has, by the index of their function. A function
    /// without such bodies has no entry.
    pub(super) bodies: BTreeMap<usize, Vec<usize>>,
    /// The code of each of those bodies without its comments, by the number of its version.
    texts: BTreeMap<usize, String>,
    /// For each check, a key for its runs on the reference with these traced functions.
    keys: BTreeMap<CheckId, Key>,
}

impl Program {
    /// Compiles the bodies of `functions` into the `reference`. If that fails, the inner error has
    /// the results of the failed build.
    pub(super) async fn build(
        grader: &Grader,
        package: &Package,
        reference: &Sources,
        functions: &[Function],
    ) -> Result<Built<Self>, RunError> {
        let phase = BuildPhase::new(grader, package);

        // Drop the bodies that do not compile. Repeat, since some errors hide others.
        let mut versions = Metamutant::traced(reference, changes(functions));
        loop {
            let errors = phase.locate_errors(versions.sources()).await?;
            if errors.is_empty() || !versions.leave_out(&errors) {
                break;
            }
        }

        let mode = BuildMode::Clean(&Scope::WithoutBudgets);
        let build = match phase.build(versions.sources(), mode).await? {
            Ok(build) => build,
            Err(failure) => return Ok(Err(failure)),
        };

        let mut bodies: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut texts = BTreeMap::new();
        for (index, function) in functions.iter().enumerate() {
            for (body, text) in function.bodies.iter().enumerate() {
                if versions.has(version(index, body)) {
                    bodies.entry(index).or_default().push(body);
                    texts.insert(version(index, body), essence::of(text));
                }
            }
        }

        let traced = Vec::from_iter(bodies.keys().map(|&index| (index, &functions[index].name)));
        let label = format!("lazy run {} {traced:?}", env!("CARGO_PKG_VERSION"));
        let mut keys = BTreeMap::new();
        for check in &package.checks {
            let scope = Scope::Only(vec![check.id.clone()]);
            let key = grader.verdict_key(package, reference, &scope);
            keys.insert(check.id.clone(), key.with(&label));
        }

        Ok(Ok(Self {
            builds: with_each_limit(build),
            bodies,
            texts,
            keys,
        }))
    }

    /// Runs a test, a case or a hidden check on `solution`, unless the result is cached.
    pub(super) async fn run(
        &self,
        check: &CheckId,
        solution: &Solution,
        limit: Limit,
        grader: &Grader,
    ) -> Result<Run, RunError> {
        let Some(cache) = &grader.cache else {
            return self.execute(check, solution, limit, &grader.options).await;
        };

        let mut label = format!("{limit:?}");
        for (&index, &body) in solution {
            label += &format!(" {index} {:?}", self.texts.get(&version(index, body)));
        }
        let key = self.keys[check].with(&label);
        if let Some(run) = cache.get_value(key) {
            return Ok(run);
        }

        let run = self
            .execute(check, solution, limit, &grader.options)
            .await?;
        // Code that does not compile may belong to another test, or to another body.
        if run.verdict == Verdict::Inconclusive || run.verdict.lacks_code() {
            cache.remove(key);
        } else {
            cache.insert_value(key, &run);
        }
        Ok(run)
    }

    /// Like [`Self::run`], without the cache.
    async fn execute(
        &self,
        check: &CheckId,
        solution: &Solution,
        limit: Limit,
        options: &RunOptions,
    ) -> Result<Run, RunError> {
        let versions = solution.iter().map(|(&index, &body)| version(index, body));
        let trace = Trace::default();
        let options = RunOptions {
            env: metamutant::select(versions),
            trace: Some(trace.clone()),
            ..options.clone()
        };
        let scope = Scope::Only(vec![check.clone()]);
        let results = self.builds[&limit].run_checks(&scope, &options).await?;

        let stamps = trace.stamps();
        let mut run = Run {
            verdict: Verdict::NotRun,
            calls: stamps.keys().map(|version| version / MAX_BODIES).collect(),
            answers: BTreeMap::new(),
            ample_limit: Limit::FULL,
        };
        for (version, text) in stamps {
            if !text.is_empty() {
                run.answers.insert(version / MAX_BODIES, text);
            }
        }
        if let RunResults::Graded { checks, .. } = results
            && let [record] = checks.as_slice()
        {
            run.verdict = record.verdict;

            // The limit on elapsed time is a multiple of the limit on CPU time.
            let needed_ms = record.wall_ms.max(record.cpu_ms * CPU_MARGIN);
            let mut limits = self.builds.keys().copied();
            let ample = limits.find(|limit| limit.0 as f64 >= needed_ms);
            run.ample_limit = ample.unwrap_or(Limit::FULL);
        }
        Ok(run)
    }
}

/// Returns the number of the metamutant's version that gives a function one of its bodies.
pub(super) fn version(function: usize, body: usize) -> usize {
    function * MAX_BODIES + body
}

/// Returns a version for each body that can be selected at run time.
fn changes(functions: &[Function]) -> BTreeMap<usize, Vec<Change>> {
    let mut changes = BTreeMap::new();
    for (index, function) in functions.iter().enumerate() {
        let Some(location) = &function.location else {
            continue;
        };
        for (body, text) in function.bodies.iter().enumerate() {
            let change = Change {
                file: function.file.clone(),
                location: location.clone(),
                body: text.clone(),
            };
            changes.insert(version(index, body), vec![change]);
        }
    }
    changes
}

/// Returns `build` with its full limit, and a copy of `build` for each shorter limit.
fn with_each_limit(build: Build) -> BTreeMap<Limit, Build> {
    let mut builds = BTreeMap::new();

    let mut cpu_ms = SHORTEST_MS;
    while cpu_ms < build.context.package.exercise.limits.cpu_ms {
        let mut package = (*build.context.package).clone();
        package.exercise.limits.cpu_ms = cpu_ms;
        let limited = Build {
            context: Context {
                package: Arc::new(package),
                ..build.context.clone()
            },
            programs: build.programs.clone(),
        };

        builds.insert(Limit(cpu_ms), limited);
        cpu_ms *= LIMIT_FACTOR;
    }

    builds.insert(Limit::FULL, build);
    builds
}
