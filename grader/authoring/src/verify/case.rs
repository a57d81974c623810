//! Runs the cases of `verify` (references, templates, mutants and samples) and compares their
//! results with the expected ones.

use std::cell::Cell;

use futures_util::future::{OptionFuture, try_join_all};

use super::batch::{Batch, Member, Version};
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::progress::Event;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

/// Returns one message for each way in which results differ from the expected ones.
pub type Expectation<'p> = Box<dyn Fn(&RunResults) -> Vec<String> + Send + Sync + 'p>;

/// Sources to grade, and the results that they must get.
pub struct VerifyCase<'p> {
    /// The location of the case in the course, for diagnostics.
    pub location: String,
    /// The crate to grade.
    pub sources: Sources,
    /// The checks to run.
    pub scope: Scope,
    /// Whether the sources are expected to compile. If not, they are never batched.
    pub compiles: bool,
    /// Compares the results with the expected ones.
    pub judge: Expectation<'p>,
}

/// The outcome of one case.
pub struct Outcome {
    /// The differences from the expected results.
    pub found: Vec<String>,
    /// Whether the results came from the cache.
    pub(super) cached: bool,
    /// The batch binary that ran the case, if any.
    pub(super) version: Option<Version>,
}

/// A scope split in two, because budgets cannot be measured on a batch binary.
struct Parts {
    functional: Option<Scope>,
    budgets: Option<Scope>,
}

impl Parts {
    fn of(scope: &Scope, package: &Package) -> Self {
        let selected = package
            .checks
            .iter()
            .map(|check| check.id.clone())
            .filter(|id| scope.contains(id));
        let (budgets, others): (Vec<_>, Vec<_>) =
            selected.partition(|id| id.kind() == CheckKind::Budget);
        Self {
            functional: match scope {
                Scope::All | Scope::Unmeasured => Some(Scope::Unmeasured),
                _ if others.is_empty() && !budgets.is_empty() => None,
                Scope::Only(_) => Some(Scope::Only(others)),
                Scope::FailFast(_) => Some(Scope::FailFast(others)),
            },
            budgets: (!budgets.is_empty()).then_some(Scope::Only(budgets)),
        }
    }

    /// Returns the public and hidden checks, unless all of them are selected.
    fn listed_checks(&self) -> Option<&[CheckId]> {
        match &self.functional {
            Some(Scope::Only(ids) | Scope::FailFast(ids)) => Some(ids),
            _ => None,
        }
    }
}

/// Runs all cases and returns their outcomes in order. Cached results are compared again, because
/// rubrics and expectations may have changed.
pub async fn run(
    grader: &Grader,
    package: &Package,
    cases: &[VerifyCase<'_>],
) -> Result<Vec<Outcome>, RunError> {
    let key = |case: &VerifyCase<'_>| grader.cache_key(package, &case.sources, &case.scope);
    let cached: Vec<_> = cases
        .iter()
        .map(|case| grader.cache.as_ref()?.get(key(case)))
        .collect();
    let parts: Vec<_> = cases
        .iter()
        .map(|case| Parts::of(&case.scope, package))
        .collect();
    let members = (0..cases.len())
        // A batch rewrites the library, which would hide its unit tests and programs.
        .filter(|_| package.suite.is_library_with_integration_tests())
        .filter(|&number| {
            cached[number].is_none() && cases[number].compiles && parts[number].functional.is_some()
        })
        .map(|number| Member {
            number,
            sources: &cases[number].sources,
            checks: parts[number].listed_checks(),
        });
    let reference = reference::sources(&grader.env.course, package);
    let batches = Batch::group(grader, package, &reference, members.collect());

    let done = Cell::new(0);
    let outcome = async |number: usize| {
        let case = &cases[number];
        let found = if let Some(results) = &cached[number] {
            (case.judge)(results)
        } else {
            let results = run_case(
                grader,
                package,
                &batches,
                number,
                &case.sources,
                &parts[number],
            )
            .await?;
            if let Some(cache) = &grader.cache {
                cache.insert(key(case), &results);
            }
            (case.judge)(&results)
        };
        done.set(done.get() + 1);
        grader.env.observer.on(Event::Verified {
            exercise: package.exercise.id.clone(),
            done: done.get(),
            total: cases.len(),
        });
        Ok(Outcome {
            found,
            cached: cached[number].is_some(),
            version: batches.iter().find_map(|batch| batch.version(number)),
        })
    };
    try_join_all((0..cases.len()).map(&outcome)).await
}

async fn run_case(
    grader: &Grader,
    package: &Package,
    batches: &[Batch<'_>],
    number: usize,
    sources: &Sources,
    parts: &Parts,
) -> Result<RunResults, RunError> {
    let functional = parts.functional.as_ref().map(|scope| async move {
        for batch in batches {
            if let Some(results) = batch.check(number, scope, grader.options.seed).await? {
                return Ok(results);
            }
        }
        grader.check(package, sources.clone(), scope).await
    });
    let budgets = parts
        .budgets
        .as_ref()
        .map(|scope| grader.check(package, sources.clone(), scope));
    let (functional, budgets) =
        tokio::join!(biased; OptionFuture::from(functional), OptionFuture::from(budgets));
    Ok(match (functional.transpose()?, budgets.transpose()?) {
        (
            Some(RunResults::Graded { checks, findings }),
            Some(RunResults::Graded {
                checks: budgets, ..
            }),
        ) => RunResults::Graded {
            checks: [checks, budgets].concat(),
            findings,
        },
        (functional, budgets) => functional
            .or(budgets)
            .expect("every scope has at least one part"),
    })
}
