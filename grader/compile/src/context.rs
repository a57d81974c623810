//! The shared state that build and run jobs work with.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use tokio::sync::{Mutex, MutexGuard};

use super::general_crates;
use super::kit::{ExerciseKit, GeneralRequest, JudgeBuild, Kit, KitError};
use super::rustc::{BuildError, Builder, Executable, OUT};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_host::permissions;
use moulinette_host::scheduler::{Phase, Queue, ScheduledSandbox, Scheduler};
use moulinette_host::toolchain::Toolchain;
use moulinette_host::workdir::{Workdir, WorkdirError};
use moulinette_model::crates::GeneralCrate;
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::{Event, Observer};
use moulinette_model::run_results::CompileError;
use moulinette_submission::policy::Admitted;
use sandbox::{Sandbox, Termination};

/// A course and the host that it is graded on. Shared by all submissions.
pub struct Environment {
    /// The course's files.
    pub course: Course,
    /// The prebuilt crates and judges.
    pub kit: Kit,
    /// A digest of the parts of the grader's code that can change a result. Stored results are
    /// reused only with the same digest.
    pub engine_digest: &'static str,
    /// The compiler.
    pub toolchain: Toolchain,
    /// The sandbox that runs untrusted processes.
    pub sandbox: ScheduledSandbox,
    /// The requested sandbox mode, as scorecards name it.
    pub sandbox_mode: &'static str,
    /// The parent of all working directories.
    pub scratch: PathBuf,
    /// The scheduler that runs the jobs.
    pub scheduler: Scheduler,
    /// The receiver of progress events.
    pub observer: Box<dyn Observer>,
}

/// A failure of the host or the course while preparing or compiling an exercise.
#[derive(Debug, thiserror::Error)]
pub enum PrepareError {
    /// The kit could not be built or read.
    #[error(transparent)]
    Kit(#[from] KitError),
    /// The compiler could not be run, or the course's own code does not compile.
    #[error(transparent)]
    Build(#[from] BuildError),
    /// A working directory could not be created.
    #[error(transparent)]
    Workdir(#[from] WorkdirError),
}

/// An exercise whose kit is ready, and the queue for its jobs. Cheap to clone.
#[derive(Clone)]
pub struct Context {
    /// The course and the host.
    pub env: Arc<Environment>,
    /// The exercise.
    pub package: Arc<Package>,
    /// The exercise's part of the kit.
    pub kit: Arc<ExerciseKit>,
    /// The same kit before general crates were added.
    pub plain_kit: Arc<ExerciseKit>,
    /// The queue that jobs are submitted to.
    pub queue: Queue,
    /// The control program for checks. It is set when a control is first needed.
    pub control: Arc<OnceLock<Executable>>,
    /// The time or resource limits that have ended compiler calls for this exercise so far.
    pub reached_compiler_limits: Arc<std::sync::Mutex<Vec<Termination>>>,
}

impl Context {
    /// Returns the context for the jobs of the exercise `package`, which will run in `queue`. First
    /// validates the exercise's kit, the files that are compiled once for all submissions, and
    /// builds the kit if it is missing or damaged.
    pub async fn prepare(
        env: &Arc<Environment>,
        package: &Package,
        queue: &Queue,
    ) -> Result<Self, KitError> {
        Self::prepare_with(env, package, queue, JudgeBuild::Unoptimised).await
    }

    /// Like [`Self::prepare`], with a judge that is at least as optimised as `judge_build`.
    async fn prepare_with(
        env: &Arc<Environment>,
        package: &Package,
        queue: &Queue,
        judge_build: JudgeBuild,
    ) -> Result<Self, KitError> {
        let mut package = package.clone();
        if package.exercise.network_optional && !env.sandbox.has_loopback() {
            package.exercise.network = sandbox::Network::None;
        }
        let package = Arc::new(package);
        let validate_or_build = {
            let env = Arc::clone(env);
            let package = Arc::clone(&package);
            move || env.prepare_kit(&package, judge_build)
        };
        let existing = env.kit.find(&env.course, &package.exercise.id);
        let is_built = existing.is_some_and(|kit| kit.serves(judge_build));

        // Validating a built kit waits for a job slot like any other job. A build takes no slot,
        // because cargo schedules its own jobs.
        let kit = if is_built {
            queue.run(Phase::Kit, validate_or_build).await?
        } else {
            let exercise = package.exercise.id.clone();
            // Only kits with a judge take long enough to be worth a progress event.
            if env.course.has_judge(&exercise) {
                env.observer.on(Event::KitQueued { exercise });
            }
            let _building = env.wait_for_builds(&package.exercise.id).await;
            queue.run_now(Phase::Kit, validate_or_build).await?
        };

        Ok(Self {
            env: Arc::clone(env),
            package,
            plain_kit: Arc::new(kit.clone()),
            kit: Arc::new(kit),
            queue: queue.clone(),
            control: Arc::default(),
            reached_compiler_limits: Arc::default(),
        })
    }

    /// Returns the general crates that `admitted` uses. `errors` are the errors of its earlier
    /// builds, which can reveal further uses.
    pub fn choose_crates(
        &self,
        admitted: &Admitted,
        errors: &[CompileError],
    ) -> BTreeSet<GeneralCrate> {
        let host = self.env.toolchain.host();
        let kit = self.with_added_crates(admitted).kit;
        let crates = kit.students_crates(admitted).into_iter();
        crates
            .flat_map(|it| general_crates::choose(it.code, it.supplied, host, errors))
            .collect()
    }

    /// Returns a copy of this context that also compiles the path crates which the student has added.
    #[must_use]
    pub fn with_added_crates(&self, admitted: &Admitted) -> Self {
        let kit = self
            .kit
            .with_added_crates(admitted, &self.package.suite.crate_name);
        Self {
            kit: Arc::new(kit),
            ..self.clone()
        }
    }

    /// Like [`Self::with_crates`], for all the general crates of the exercise.
    pub async fn with_all_crates(&self) -> Result<Self, KitError> {
        let all = self.package.exercise.general_crates.iter().cloned();
        self.with_crates(&all.collect()).await
    }

    /// Returns a copy of this context whose kit has exactly the `wanted` general crates. Builds the
    /// crates if necessary.
    pub async fn with_crates(&self, wanted: &BTreeSet<GeneralCrate>) -> Result<Self, KitError> {
        // The kit of a handout has all general crates.
        let mut kit = if wanted.iter().all(|it| self.kit.has_general(it)) {
            ExerciseKit::clone(&self.kit)
        } else {
            self.find_or_build(wanted.clone()).await?
        };

        // A verdict must not depend on the crates that other submissions have needed.
        kit.general
            .retain(|library| wanted.iter().any(|it| library.is_build_of(it)));
        Ok(Self {
            kit: Arc::new(kit),
            ..self.clone()
        })
    }

    /// Returns a copy of this context for compiling the reference, which the macros of extra crates
    /// must not see.
    pub(crate) fn for_reference(&self) -> Self {
        Self {
            kit: Arc::clone(&self.plain_kit),
            ..self.clone()
        }
    }

    /// Returns a kit that has at least the `wanted` general crates.
    async fn find_or_build(&self, wanted: BTreeSet<GeneralCrate>) -> Result<ExerciseKit, KitError> {
        let find = {
            let wanted = wanted.clone();
            move |context: &Self| {
                let kit = context.env.kit.find_general(&context.request(&wanted));
                kit.inspect(|kit| context.env.share(kit))
            }
        };
        if let Some(kit) = self.job(Phase::Kit, find).await {
            return Ok(kit);
        }

        let names = wanted
            .iter()
            .map(|it| format!("`{}` {}", it.package, it.series));
        let crates = Vec::from_iter(names).join(", ");
        let exercise = self.package.exercise.id.clone();

        let context = self.clone();
        let build = move || {
            let env = &context.env;
            let request = context.request(&wanted);
            let kit = env
                .kit
                .prepare_general(&request, &env.toolchain, &*env.observer);
            kit.inspect(|kit| env.share(kit))
        };
        let _building = self.env.wait_for_builds(&exercise).await;
        let built = self.queue.run_now(Phase::Kit, build).await;
        built.map_err(|error| KitError::General {
            exercise,
            crates,
            source: Box::new(error),
        })
    }

    fn request<'a>(&'a self, wanted: &'a BTreeSet<GeneralCrate>) -> GeneralRequest<'a> {
        GeneralRequest {
            course: &self.env.course,
            exercise: &self.package.exercise,
            plain: &self.kit,
            sandbox: self.sandbox(),
            scratch: &self.env.scratch,
            wanted,
        }
    }

    /// Runs blocking `work` as a job of this exercise.
    pub async fn job<T: Send + 'static>(
        &self,
        phase: Phase,
        work: impl FnOnce(&Self) -> T + Send + 'static,
    ) -> T {
        let context = self.clone();
        let job = move || {
            let exercise = context.package.exercise.id.clone();
            let _span = tracing::debug_span!("job", %exercise, phase = %phase.name()).entered();
            context.env.observer.on(Event::Entered {
                exercise,
                phase: phase.name(),
            });
            work(&context)
        };
        self.queue.run(phase, job).await
    }

    /// Returns the sandbox for the current job's processes.
    pub fn sandbox(&self) -> &dyn Sandbox {
        &self.env.sandbox
    }

    /// Creates an empty working directory.
    pub fn workdir(&self) -> Result<Workdir, WorkdirError> {
        Workdir::create(&self.env.scratch)
    }

    /// Creates a working directory with the compiler's output folder.
    pub fn build_dir(&self) -> Result<Workdir, WorkdirError> {
        let workdir = self.workdir()?;
        workdir.scratch(OUT)?;
        Ok(workdir)
    }

    /// Returns a `Builder`, which calls the compiler for this exercise, with `workdir` as its
    /// working directory.
    pub fn builder<'a>(&'a self, workdir: &'a Workdir) -> Builder<'a> {
        Builder {
            exercise: &self.package.exercise.id,
            suite: &self.package.suite,
            toolchain: &self.env.toolchain,
            kit: &self.kit,
            sandbox: self.sandbox(),
            directory: workdir.path(),
            limits: self.package.exercise.limits.compiling(),
            incremental: None,
            is_measured: false,
            has_debug_info: false,
            control: Some(self),
            exhausted: None,
            reached_limits: &self.reached_compiler_limits,
        }
    }
}

impl Environment {
    /// Builds the kit of `package` with an optimised judge, if that pays off over this number of
    /// `gradings`. All later gradings with this cache use that judge.
    ///
    /// # Errors
    ///
    /// Fails if the build fails and the exercise has no kit. An existing kit gives the same
    /// verdicts, so a read-only cache or a host without cargo is no error.
    pub async fn optimise_judge_for(
        self: &Arc<Self>,
        package: &Package,
        gradings: usize,
    ) -> Result<(), KitError> {
        let id = &package.exercise.id;
        let judge_build = JudgeBuild::for_gradings(gradings);
        if judge_build == JudgeBuild::Unoptimised || !self.course.has_judge(id) {
            return Ok(());
        }

        let queue = self.scheduler.queue();
        match Context::prepare_with(self, package, &queue, judge_build).await {
            Ok(_) => Ok(()),
            Err(error) if self.kit.find(&self.course, id).is_some() => {
                tracing::debug!("the judge of {id} stays unoptimised: {error}");
                Ok(())
            }
            Err(error) => Err(error),
        }
    }

    /// Validates or builds the exercise's kit, and sets the kit's permissions so that sandboxed
    /// jobs can read it.
    fn prepare_kit(
        &self,
        package: &Package,
        judge_build: JudgeBuild,
    ) -> Result<ExerciseKit, KitError> {
        let kit = self.kit.prepare(
            &self.course,
            &package.exercise,
            judge_build,
            &self.toolchain,
            &*self.observer,
        )?;
        self.share(&kit);
        Ok(kit)
    }

    /// Waits for this process's earlier builds in the target directory of `exercise`.
    async fn wait_for_builds(&self, exercise: &ExerciseId) -> MutexGuard<'static, ()> {
        // The kits with a judge share one target directory, and the other kits another. Waiting for
        // these asynchronous locks keeps the builds in order, and blocks no thread.
        static BUILDING_JUDGED: Mutex<()> = Mutex::const_new(());
        static BUILDING_UNJUDGED: Mutex<()> = Mutex::const_new(());

        if self.course.has_judge(exercise) {
            BUILDING_JUDGED.lock().await
        } else {
            BUILDING_UNJUDGED.lock().await
        }
    }

    /// Lets sandboxed jobs read the libraries and the generated code of `kit`.
    fn share(&self, kit: &ExerciseKit) {
        // The modes of cargo's output follow the umask of whoever built the kit.
        let directory = self.kit.directory();
        let top = directory.parent().unwrap_or(directory);
        for tree in kit.generated.iter().chain([&kit.dependencies]) {
            // The kit may be read-only. If jobs really cannot read it, the control program fails.
            if let Err(error) = permissions::share(tree, top) {
                tracing::debug!("cannot make the kit readable for jobs: {error}");
            }
        }
    }
}
