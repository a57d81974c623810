//! One run of watch mode, and the state that an exercise keeps between runs.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Instant;

use crate::grade::Grader;
use crate::run::streaming::Streaming;
use crate::run::{self, RunError, replay};
use moulinette_compile::context::Context;
use moulinette_compile::incremental::Incremental;
use moulinette_compile::programs::{self, Programs};
use moulinette_course::catalog::Package;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_model::watch::{Change, Update};
use moulinette_submission::load::LoadOutcome;

/// An exercise that is being watched.
pub(super) struct Watched<'a> {
    grader: &'a Grader,
    package: &'a Package,
    show: &'a dyn Fn(Update<'_>),
    context: Option<Context>,
    build: Incremental,
    /// The last conclusive result of each check, even from a run that was cancelled later.
    history: RefCell<BTreeMap<CheckId, CheckRecord>>,
    /// The results of the current run.
    current: RefCell<Vec<CheckRecord>>,
}

impl<'a> Watched<'a> {
    /// If `grade` has cached results for the `initial` sources, they count as the previous run.
    pub fn new(
        grader: &'a Grader,
        package: &'a Package,
        initial: Option<&LoadOutcome>,
        show: &'a dyn Fn(Update<'_>),
    ) -> Self {
        let watched = Self {
            grader,
            package,
            show,
            context: None,
            build: Incremental::default(),
            history: RefCell::default(),
            current: RefCell::default(),
        };
        if let (Some(LoadOutcome::Received(sources)), Some(cache)) = (initial, &grader.cache)
            && let Some(RunResults::Graded { checks, .. }) =
                cache.get(grader.cache_key(package, sources, &Scope::All))
        {
            let is_listed =
                |record: &&CheckRecord| package.checks.iter().any(|check| check.id == record.id);
            for record in checks.iter().filter(is_listed) {
                watched.remember(record);
            }
        }
        watched
    }

    /// Runs all checks on a version of the exercise. Dropping the future cancels the run.
    pub async fn run(&mut self, loaded: Option<LoadOutcome>) -> Result<RunResults, RunError> {
        let (grader, started) = (self.grader, Instant::now());
        self.current.get_mut().clear();
        let sources = match loaded {
            Some(LoadOutcome::Received(sources)) => sources,
            Some(LoadOutcome::Malformed(findings)) => return Ok(RunResults::Refused { findings }),
            None => return Ok(RunResults::Missing),
        };
        grader.check_reference(self.package).await?;
        let queue = grader.env.scheduler.queue();
        let admitted = match grader.admit(self.package, sources, &queue).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(refused),
        };
        let context = match &self.context {
            Some(context) => context.clone(),
            None => self
                .context
                .insert(Context::prepare(&grader.env, self.package, &queue).await?)
                .clone(),
        };
        let results = match self.build.checks(&context, admitted.clone()).await? {
            Ok(built) => {
                self.run_functional(&context, &built, started).await?;
                let budgets = Scope::Only(self.failures_first(CheckKind::Budget));
                if let Ok(programs) = programs::compile(&context, admitted, &budgets).await?
                    && let RunResults::Graded { checks, .. } =
                        run::run_checks(&context, &programs, &budgets, &grader.options).await?
                {
                    checks.into_iter().for_each(|record| self.record(record));
                }
                let mut checks = self.current.take();
                run::public::charge_uncompiled(&self.package.suite, &built, &mut checks);
                checks.sort_by_cached_key(|record| {
                    self.package
                        .checks
                        .iter()
                        .position(|check| check.id == record.id)
                });
                RunResults::Graded {
                    checks,
                    findings: built.findings,
                }
            }
            Err(rejected) => rejected,
        };
        if let RunResults::BuildFailed { errors, .. } = &results {
            (self.show)(Update::Errors(errors));
        }
        Ok(results)
    }

    /// Runs the public checks and the stored counterexamples, and then the hidden checks.
    async fn run_functional(
        &self,
        context: &Context,
        programs: &Programs,
        started: Instant,
    ) -> Result<(), RunError> {
        let options = &self.grader.options;
        let streaming = Streaming {
            context,
            programs,
            options,
            report: &|record| self.record(record),
        };
        let stored = |record: &CheckRecord| {
            Some((
                record.id.clone(),
                record.counterexample.as_ref()?.script.clone()?,
            ))
        };
        let cases: Vec<_> = self.history.borrow().values().filter_map(stored).collect();
        let replay = replay::counterexamples(context, programs, cases, options);
        let public = self.failures_first(CheckKind::Spec);
        let (replayed, hangs) = tokio::try_join!(biased; replay, streaming.public(&public))?;

        let public = self.current.borrow().clone();
        for record in replayed.iter().filter(|record| fails(record)) {
            self.record(record.clone());
        }
        (self.show)(Update::FirstResults {
            public: &public,
            replayed: &replayed,
            elapsed: started.elapsed(),
        });
        streaming
            .hidden(&self.failures_first(CheckKind::Hidden), hangs)
            .await
    }

    fn failures_first(&self, kind: CheckKind) -> Vec<CheckId> {
        let ids = self.package.checks.iter().map(|check| check.id.clone());
        let mut ids: Vec<_> = ids.filter(|id| id.kind() == kind).collect();
        ids.sort_by_key(|id| !self.history.borrow().get(id).is_some_and(fails));
        ids
    }

    /// Adds a result to the current run, and shows it unless the check already has one.
    fn record(&self, record: CheckRecord) {
        let mut current = self.current.borrow_mut();
        match current.iter_mut().find(|replayed| replayed.id == record.id) {
            // The new counterexample is shrunk for the current sources.
            Some(replayed) if fails(&record) => {
                self.remember(&record);
                *replayed = record;
            }
            // The stored counterexample still fails, although the search did not find it again.
            Some(_) => {}
            None => {
                let change = Change::between(self.remember(&record), record.verdict);
                (self.show)(Update::Checked(&record, change));
                current.push(record);
            }
        }
    }

    /// Stores a conclusive result, and returns the verdict that it replaces.
    fn remember(&self, record: &CheckRecord) -> Option<Verdict> {
        if record.verdict == Verdict::Inconclusive {
            return None;
        }
        let before = self
            .history
            .borrow_mut()
            .insert(record.id.clone(), record.clone());
        before.map(|before| before.verdict)
    }
}

fn fails(record: &CheckRecord) -> bool {
    !matches!(record.verdict, Verdict::Passed | Verdict::Inconclusive)
}
