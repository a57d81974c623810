//! One run of watch mode, and the state that an exercise keeps between runs.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Instant;

use tokio::sync::Notify;

use super::saved::Saved;
use moulinette_compile::incremental::Incremental;
use moulinette_compile::programs::Built;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase, Grader};
use moulinette_engine::run::streaming::Streaming;
use moulinette_engine::run::{self, RunError, replay};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::{self, Translator, tr};
use moulinette_model::run_results::{CheckRecord, RunResults, StoredScript};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_report::replay::translate_record;
use moulinette_report::watch::{Change, Update};
use moulinette_submission::load::{LoadOutcome, Sources};
use moulinette_submission::policy::Admitted;

/// A run stops after this many timeouts, since an endless loop uses the whole limit of each check.
const MAX_TIMEOUTS: usize = 3;

/// An exercise that is being watched.
pub(super) struct Watched<'a> {
    grader: &'a Grader,
    package: &'a Package,
    show: &'a dyn Fn(Update<'_>),
    phase: BuildPhase<'a>,
    incremental: Incremental,
    /// The last conclusive result of each check, even from a run that was cancelled later.
    history: RefCell<BTreeMap<CheckId, CheckRecord>>,
    /// The results of the current run.
    current_results: RefCell<Vec<CheckRecord>>,
}

impl<'a> Watched<'a> {
    /// Starts to watch an exercise.
    pub(super) fn new(
        grader: &'a Grader,
        package: &'a Package,
        show: &'a dyn Fn(Update<'_>),
    ) -> Self {
        Self {
            grader,
            package,
            show,
            phase: BuildPhase::new(grader, package),
            incremental: Incremental::default(),
            history: RefCell::default(),
            current_results: RefCell::default(),
        }
    }

    /// Runs all checks on the exercise's files as they were `loaded` after a save. `None` means
    /// that the submission lacks the exercise. Dropping the future cancels the run.
    ///
    /// If a test or a hidden check fails, `show_failure` gets the results before the budgets are built.
    pub(super) async fn run(
        &mut self,
        loaded: Option<LoadOutcome>,
        show_failure: &dyn Fn(RunResults),
    ) -> Result<RunResults, RunError> {
        let started = Instant::now();
        self.current_results.get_mut().clear();

        let sources = match loaded {
            Some(LoadOutcome::Received(sources)) => sources,
            Some(LoadOutcome::Malformed(findings)) => return Ok(RunResults::Refused { findings }),
            None => return Ok(RunResults::Missing),
        };
        self.grader.check_reference(self.package).await?;

        self.build_and_check(sources, started, show_failure).await
    }

    /// Runs the student's own tests in the `saved` files and shows their results, if there are such
    /// tests. Returns whether all of them compile and pass.
    pub(super) async fn run_own_tests(&self, saved: &Saved) -> Result<bool, RunError> {
        let Some((admitted, targets)) = saved.find_own_tests(self.package) else {
            return Ok(true);
        };

        (self.show)(Update::OwnTestsStarted);
        let options = &self.grader.options;
        let results = self
            .phase
            .run_own_tests(&admitted, &targets, options)
            .await?;
        (self.show)(Update::OwnTests(&results));
        Ok(results.all_pass())
    }

    /// Builds `sources` incrementally and runs all checks, the budgets last.
    ///
    /// Sources that break the course's policy or do not compile give results that say so, not an
    /// error. `started` is the time at which this run began.
    async fn build_and_check(
        &self,
        sources: Sources,
        started: Instant,
        show_failure: &dyn Fn(RunResults),
    ) -> Result<RunResults, RunError> {
        let admitted = match self.phase.admit(sources).await {
            Ok(admitted) => admitted,
            Err(refused) => return Ok(refused),
        };
        let mode = BuildMode::Incremental(&self.incremental);
        let mut build = match self.phase.compile(admitted.clone(), mode).await? {
            Ok(build) => build,
            Err(rejected) => return Ok(rejected),
        };

        let too_slow = Notify::new();
        let finished = tokio::select! {
            biased;
            finished = self.run_functional(&mut build, started, &too_slow) => finished?,
            () = too_slow.notified() => Ok(()),
        };
        if let Err(rejected) = finished {
            return Ok(rejected);
        }
        self.add_panic_lines(admitted.clone()).await?;

        if self.must_stop_early() {
            self.skip_remaining_checks();
        } else {
            let has_failure = self.current_results.borrow().iter().any(fails);
            self.run_lints(&build, admitted.clone()).await?;

            if has_failure && !self.package.exercise.budgets.is_empty() {
                show_failure(self.assume_budgets_pass(&build));
            }
            self.run_budgets(admitted).await?;
        }

        Ok(self.to_results(&build, self.current_results.take()))
    }

    /// Adds the student's line to each result of the current run whose panic lacks that line.
    async fn add_panic_lines(&self, admitted: Admitted) -> Result<(), RunError> {
        let options = &self.grader.options;
        let mut records = self.current_results.take();
        self.phase
            .add_panic_lines(admitted, &mut records, options)
            .await?;

        self.current_results.replace(records);
        Ok(())
    }

    /// Returns the results so far, with a pass for each budget.
    fn assume_budgets_pass(&self, build: &Build) -> RunResults {
        let mut checks = self.current_results.borrow().clone();
        for budget in &self.package.exercise.budgets {
            checks.push(run::checks::record(budget.check_id(), Verdict::Passed, ""));
        }
        self.to_results(build, checks)
    }

    /// Returns the results of `build`, given the record of each check.
    fn to_results(&self, build: &Build, mut checks: Vec<CheckRecord>) -> RunResults {
        // Partial compilation may have disabled test code that no test runs. If all public checks
        // passed in spite of that, fail one check, because `cargo test` would not compile.
        run::public::charge_uncompiled(self.package, &build.programs, &mut checks);

        // The new message of that check may quote a secret test.
        for record in checks.iter_mut().filter(|record| record.is_stand_in) {
            self.hide_secret(record);
        }

        // The results arrived in any order. Restore the order in which the exercise lists them.
        let listed = &self.package.checks;
        checks.sort_by_cached_key(|record| listed.iter().position(|check| check.id == record.id));
        build.programs.to_results(checks)
    }

    /// Returns whether too many checks have timed out. The tests of the stages run regardless,
    /// because the report needs their results to find the current stage.
    fn must_stop_early(&self) -> bool {
        let current = self.current_results.borrow();
        let timeouts = current.iter().filter(|it| it.verdict == Verdict::TimedOut);
        if timeouts.count() < MAX_TIMEOUTS {
            return false;
        }

        let stages = &self.package.exercise.stages;
        let is_stage_test = |id| stages.iter().any(|stage| stage.has_test(id));
        let mut awaited = self.list_checks_without_result();
        !awaited.any(is_stage_test)
    }

    /// Returns the checks that have no result in the current run.
    fn list_checks_without_result(&self) -> impl Iterator<Item = &CheckId> {
        let ids = self.package.checks.iter().map(|check| &check.id);
        ids.filter(|id| !self.current_results.borrow().iter().any(|it| it.id == **id))
    }

    /// Makes each check without a result inconclusive, so that the mark is shown as a range.
    fn skip_remaining_checks(&self) {
        let detail = tr!("watch-skipped");
        let skip = |id: &CheckId| run::checks::record(id.clone(), Verdict::Inconclusive, &detail);
        let skipped = Vec::from_iter(self.list_checks_without_result().map(skip));

        if !skipped.is_empty() {
            (self.show)(Update::StoppedEarly(skipped.len()));
        }
        self.current_results.borrow_mut().extend(skipped);
    }

    /// Runs the lints, and adds their results to the current run.
    async fn run_lints(&self, build: &Build, admitted: Admitted) -> Result<(), RunError> {
        let mut records =
            run::lints::run(&build.context, admitted, &build.programs, &Scope::All).await?;
        let others = self.current_results.borrow().clone();
        self.grader
            .require_progress(self.package, &mut records, &others)
            .await?;

        for record in records {
            self.record(record);
        }
        Ok(())
    }

    /// Measures the budgets on a separate build that is not incremental, as grading does.
    async fn run_budgets(&self, admitted: Admitted) -> Result<(), RunError> {
        let budgets = Scope::Only(self.failures_first(CheckKind::Budget));
        let Ok(build) = self
            .phase
            .compile(admitted, BuildMode::Clean(&budgets))
            .await?
        else {
            return Ok(());
        };

        let options = &self.grader.options;
        let results = build.run_checks(&budgets, options).await?;
        if let RunResults::Graded { checks, .. } = results {
            for record in checks {
                self.record(record);
            }
        }
        Ok(())
    }

    /// Runs the checks of correctness on `build`: the public checks, the stored counterexamples, and
    /// then the hidden checks. `started` is the time at which this run of watch mode began.
    ///
    /// The stored counterexamples are the scripts on which hidden checks failed in earlier runs.
    /// Results are added to `self.current_results` as they arrive. `too_slow` is notified once the
    /// run [must stop early](Self::must_stop_early).
    ///
    /// The runner is added to `build` only after the public checks, which give the first feedback.
    /// The inner error is the final result of sources with which the runner cannot be built.
    async fn run_functional(
        &self,
        build: &mut Build,
        started: Instant,
        too_slow: &Notify,
    ) -> Result<Built<()>, RunError> {
        let Build { context, programs } = build;
        let options = &self.grader.options;
        let report = &|record| {
            self.record(record);
            if self.must_stop_early() {
                too_slow.notify_one();
            }
        };

        let mut public_ids = self.failures_first(CheckKind::Spec);
        public_ids.extend(self.failures_first(CheckKind::Case));
        let streaming = Streaming {
            context,
            programs,
            options,
            report,
        };
        streaming.public(&public_ids).await?;
        let public_records = self.current_results.borrow().clone();
        (self.show)(Update::PublicResults(&public_records, started.elapsed()));

        match self
            .incremental
            .add_runner(context, programs.clone())
            .await?
        {
            Ok(with_runner) => *programs = with_runner,
            Err(rejected) => return Ok(Err(rejected)),
        }

        let scripts = self.stored_scripts();
        let replayed = replay::counterexamples(context, programs, scripts, options).await?;
        for record in &replayed {
            // A script that still fails proves that its check fails. A script that passes now
            // proves nothing, because the check may fail on another script.
            if fails(record) {
                self.record(record.clone());
            }
        }
        (self.show)(Update::Replayed(&replayed));

        let streaming = Streaming {
            context,
            programs,
            options,
            report,
        };
        streaming
            .hidden(&self.failures_first(CheckKind::Hidden))
            .await?;
        Ok(Ok(()))
    }

    /// Returns the script of each counterexample that an earlier run has found, with the ID of its
    /// check. Scripts that timed out are left out, because they would delay the first results.
    fn stored_scripts(&self) -> Vec<(CheckId, StoredScript)> {
        let mut scripts = Vec::new();
        for record in self.history.borrow().values() {
            if let Some(counterexample) = &record.counterexample
                && let Some(script) = &counterexample.script
                && record.verdict != Verdict::TimedOut
            {
                scripts.push((record.id.clone(), script.clone()));
            }
        }
        scripts
    }

    /// Returns the checks of `kind`. The checks that failed last time come first.
    fn failures_first(&self, kind: CheckKind) -> Vec<CheckId> {
        let all_ids = self.package.checks.iter().map(|check| check.id.clone());
        let mut ids: Vec<_> = all_ids.filter(|id| id.kind() == kind).collect();
        ids.sort_by_key(|id| !self.history.borrow().get(id).is_some_and(fails));
        ids
    }

    /// Reduces the `record` of a secret check to its verdict, since watch mode is for students.
    fn hide_secret(&self, record: &mut CheckRecord) {
        let test = self.package.suite.test(&record.id);
        if test.is_some_and(|test| test.is_secret) {
            *record = record.to_secret();
        }
    }

    /// Adds a result to the current run, and shows the result. A check whose stored counterexample
    /// failed already has a result, and is not shown twice.
    fn record(&self, mut record: CheckRecord) {
        self.hide_secret(&mut record);

        let mut current = self.current_results.borrow_mut();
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
                let translator = Translator::new(&self.package.exercise.phrases, locale::current());
                (self.show)(Update::Checked(
                    &translate_record(&record, &translator),
                    change,
                ));
                current.push(record);
            }
        }
    }

    /// Stores `record` as the latest result of its check, and returns the check's previous verdict.
    /// An inconclusive result is not stored, and gives `None`.
    fn remember(&self, record: &CheckRecord) -> Option<Verdict> {
        if record.verdict == Verdict::Inconclusive {
            return None;
        }

        let mut history = self.history.borrow_mut();
        let previous = history.insert(record.id.clone(), record.clone())?;
        Some(previous.verdict)
    }
}

fn fails(record: &CheckRecord) -> bool {
    !matches!(record.verdict, Verdict::Passed | Verdict::Inconclusive)
}
