//! The policy and build phases, which turn sources into programs that checks can run.
//!
//! Grading, watching, replaying and verifying all build through [`BuildPhase`].

use sandbox::Termination;
use tokio::sync::OnceCell;

use super::{Grader, crate_requests};
use crate::run::{self, RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::diagnostics::MAX_SHOWN_ERRORS;
use moulinette_compile::general_crates::unresolved_crate;
use moulinette_compile::incremental::Incremental;
use moulinette_compile::program_stand_in;
use moulinette_compile::programs::{self, Built, Programs};
use moulinette_compile::rustc::NotCompiled;
use moulinette_course::catalog::Package;
use moulinette_host::isolation;
use moulinette_host::scheduler::{Phase, Queue};
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::{Finding, UNUSED_VALUE};
use moulinette_submission::callers::CallGraph;
use moulinette_submission::load::Sources;
use moulinette_submission::policy::{self, Admission, Admitted};

/// The policy and build phases of one exercise, which can build any number of submissions.
///
/// The exercise's kit is prepared once, when it is first needed, so refused sources build no kit.
pub struct BuildPhase<'a> {
    grader: &'a Grader,
    pub(super) package: &'a Package,
    pub(super) queue: Queue,
    /// Whether functions that do not compile may be replaced by placeholders.
    pub(super) defers_errors: bool,
    context: OnceCell<Context>,
}

/// The choice of which programs to build, and in which way.
#[derive(Debug, Clone, Copy)]
pub enum BuildMode<'a> {
    /// Builds the programs for the checks in the scope from scratch. Marks come only from such
    /// builds.
    Clean(&'a Scope),
    /// Like `Clean`, but builds nothing for budgets, and adds line numbers to backtraces.
    Debug(&'a Scope),
    /// Builds the programs for all public and hidden checks, reusing the previous build's state.
    Incremental(&'a Incremental),
}

/// Sources that were compiled and are ready for their checks.
pub struct Build {
    /// The exercise, its kit and the queue for its jobs.
    pub context: Context,
    /// The compiled test programs, runner and bench.
    pub programs: Programs,
}

impl<'a> BuildPhase<'a> {
    /// Creates the build phase of an exercise. Its jobs have a lower priority than the jobs of all
    /// phases that were created earlier.
    pub fn new(grader: &'a Grader, package: &'a Package) -> Self {
        Self::with_queue(grader, package, grader.env.scheduler.queue())
    }

    /// Creates the build phase for work that gets a mark, whose jobs go through `queue`.
    pub(super) fn for_student(grader: &'a Grader, package: &'a Package, queue: Queue) -> Self {
        Self {
            defers_errors: package.penalty_for_compile_errors().is_some(),
            ..Self::with_queue(grader, package, queue)
        }
    }

    fn with_queue(grader: &'a Grader, package: &'a Package, queue: Queue) -> Self {
        Self {
            grader,
            package,
            queue,
            defers_errors: false,
            context: OnceCell::new(),
        }
    }

    /// Applies the policy to `sources`, and compiles them if the policy admits them. Unlike
    /// [`Self::compile`], this rejects the sources if any of their programs does not compile.
    ///
    /// # Errors
    ///
    /// The outer error is a fault of the host or the course. The inner error holds the final
    /// results of sources that were refused or do not compile.
    pub async fn build(
        &self,
        sources: Sources,
        mode: BuildMode<'_>,
    ) -> Result<Built<Build>, RunError> {
        let built = match self.admit(sources).await {
            Ok(admitted) => self.compile(admitted, mode).await?,
            Err(refused) => Err(refused),
        };

        let errors = list_errors(&built);
        Ok(match built {
            Ok(build) if !errors.is_empty() => {
                let findings = build.programs.findings;
                Err(RunResults::BuildFailed { errors, findings })
            }
            other => other,
        })
    }

    /// Returns the policy's findings and the compiler's warnings that [`Self::build`] would report,
    /// without generating code.
    pub async fn lint(&self, sources: Sources) -> Result<Built<Vec<Finding>>, RunError> {
        match self.admit(sources).await {
            Ok(admitted) => {
                Ok(programs::lint(&self.context_for(&admitted).await?, admitted).await?)
            }
            Err(refused) => Ok(Err(refused)),
        }
    }

    /// Type-checks `sources`, and returns the file and the line of every error. A failed build
    /// reports only the first few. Sources that the policy refuses have no errors.
    pub async fn locate_errors(&self, sources: Sources) -> Result<Vec<(String, u32)>, RunError> {
        match self.admit(sources).await {
            Ok(admitted) => {
                Ok(programs::locate_errors(&self.context_for(&admitted).await?, admitted).await?)
            }
            Err(_) => Ok(Vec::new()),
        }
    }

    /// Applies the policy to `sources`, and checks that this host can run the exercise. The error
    /// is the final result of an exercise that is refused or cannot run here.
    pub async fn admit(&self, sources: Sources) -> Built<Admitted> {
        let exercise = self.package.exercise.clone();
        let scan = move || policy::scan(sources, &exercise);
        let admitted = match self.queue.run(Phase::Policy, scan).await {
            Admission::Admitted(admitted) => admitted,
            Admission::Refused(findings) => return Err(RunResults::Refused { findings }),
        };

        // Where the network is optional, only work with sockets needs a host that has the network.
        let sandbox = &self.grader.env.sandbox;
        let missing_network = isolation::missing_network(sandbox, self.package.exercise.network)
            .filter(|_| admitted.names_sockets());

        match self.grader.unsupported(self.package).or(missing_network) {
            Some(reason) => Err(RunResults::Unfinished { reason }),
            None => Ok(admitted),
        }
    }

    /// Compiles sources that [`Self::admit`] has admitted.
    pub async fn compile(
        &self,
        admitted: Admitted,
        mode: BuildMode<'_>,
    ) -> Result<Built<Build>, RunError> {
        let mut built = self.compile_with_all_errors(admitted, mode).await?;
        shorten_errors(&mut built);
        Ok(built)
    }

    pub(super) async fn compile_with_all_errors(
        &self,
        admitted: Admitted,
        mode: BuildMode<'_>,
    ) -> Result<Built<Build>, RunError> {
        let plain = self.context().await?;
        let mut crates = plain.choose_crates(&admitted, &[]);
        loop {
            let context = plain.with_crates(&crates).await?;
            let context = context.with_added_crates(&admitted);
            let mut built = Self::compile_in(&context, admitted.clone(), mode).await?;
            let errors = list_errors(&built);

            let mut notes = crate_requests::note_extra_crates(&context, &crates);
            if errors.is_empty() {
                notes.extend(crate_requests::request_build_script(&context, &admitted));
                notes.extend(crate_requests::request_other_platform(&admitted));
            } else {
                // The errors may show that a macro uses a further general crate.
                let needed = plain.choose_crates(&admitted, &errors);
                if !needed.is_subset(&crates) {
                    crates.extend(needed);
                    continue;
                }

                notes.extend(crate_requests::find(&context, &admitted, &errors));
            }

            if let Some(findings) = findings_of(&mut built) {
                add_callers(findings, &admitted);
                findings.extend(notes);
            }
            return Ok(built);
        }
    }

    async fn compile_in(
        context: &Context,
        admitted: Admitted,
        mode: BuildMode<'_>,
    ) -> Result<Built<Build>, RunError> {
        let built = match mode {
            BuildMode::Clean(scope) => programs::compile(context, admitted, scope).await?,
            BuildMode::Debug(scope) => {
                programs::compile_for_debugging(context, admitted, scope.clone()).await?
            }
            BuildMode::Incremental(state) => state.checks(context, admitted).await?,
        };

        Ok(built.map(|programs| Build {
            context: context.clone(),
            programs,
        }))
    }

    /// Returns the context that the exercise's jobs run with, which includes the kit. The first
    /// call validates or builds the kit, and runs the self-test if the toolchain has not passed it
    /// yet.
    pub async fn context(&self) -> Result<&Context, RunError> {
        let prepare = || async {
            let context = Context::prepare(&self.grader.env, self.package, &self.queue).await?;
            run::self_test::require_pass(&context).await?;
            Ok(context)
        };
        self.context.get_or_try_init(prepare).await
    }

    /// Like [`Self::context`], with the general crates and the path crates that `admitted` uses.
    async fn context_for(&self, admitted: &Admitted) -> Result<Context, RunError> {
        let plain = self.context().await?;
        let crates = plain.choose_crates(admitted, &[]);
        let context = plain.with_crates(&crates).await?;
        Ok(context.with_added_crates(admitted))
    }

    /// Builds the general crates that `sources` name, even if this host cannot run the exercise.
    pub async fn build_crates(&self, sources: Sources) -> Result<(), RunError> {
        if let Admission::Admitted(admitted) = policy::scan(sources, &self.package.exercise) {
            self.context_for(&admitted).await?;
        }
        Ok(())
    }

    /// Returns the limits that have ended a compiler call of this phase so far.
    pub fn reached_compiler_limits(&self) -> Vec<Termination> {
        let Some(context) = self.context.get() else {
            return Vec::new();
        };
        let reached_limits = context.reached_compiler_limits.lock();
        reached_limits.expect("no holder panics").clone()
    }
}

/// Returns the findings of work that was compiled, with or without success.
pub(super) fn findings_of(built: &mut Built<Build>) -> Option<&mut Vec<Finding>> {
    match built {
        Ok(build) => Some(&mut build.programs.findings),
        Err(RunResults::BuildFailed { findings, .. }) => Some(findings),
        Err(_) => None,
    }
}

/// Sets [`Finding::reached_from`] in the warnings about unused values, so that a report can tell
/// which failures such a warning may explain.
fn add_callers(findings: &mut [Finding], admitted: &Admitted) {
    let mut graph = None;
    for warning in findings.iter_mut().filter(|it| it.rule == UNUSED_VALUE) {
        let graph = graph.get_or_insert_with(|| CallGraph::read(&admitted.sources().all_files()));
        warning.reached_from = graph.list_functions_reaching(&warning.file, warning.line);
    }
}

/// Keeps only the errors of a failed build that a report shows.
pub(super) fn shorten_errors(built: &mut Built<Build>) {
    if let Err(RunResults::BuildFailed { errors, .. }) = built {
        // The grader's own explanations have no rendered text, and do not count.
        let mut count = 0;
        errors.retain(|error| {
            count += usize::from(!error.rendered.is_empty());
            count <= MAX_SHOWN_ERRORS
        });
    }
}

/// Returns the compiler's errors in the library and the programs of a submission.
fn list_errors(built: &Built<Build>) -> Vec<CompileError> {
    match built {
        Ok(Build { programs, .. }) => {
            let mut errors = program_stand_in::list_errors(&programs.unavailable);

            // The student's test helpers and work files may need a crate too.
            for program in programs.tests.iter().flat_map(|it| it.programs.values()) {
                if let Err(NotCompiled::FirstError(error)) = program
                    && unresolved_crate(error).is_some()
                {
                    errors.push(error.clone());
                }
            }
            errors
        }
        Err(RunResults::BuildFailed { errors, .. }) => errors.clone(),
        Err(_) => Vec::new(),
    }
}

impl Build {
    /// Runs the checks in `scope`. The programs must have been built for these checks.
    pub async fn run_checks(
        &self,
        scope: &Scope,
        options: &RunOptions,
    ) -> Result<RunResults, RunError> {
        run::run_checks(&self.context, &self.programs, scope, options).await
    }
}
