//! Selects where a class is graded, and implements the command that Slurm tasks run.

use std::ffi::OsString;
use std::path::{self, Path, PathBuf};
use std::sync::Arc;
use std::{env, io};

use clap::{Args, ValueEnum, value_parser};

use super::display::Progress;
use crate::applied_course::AppliedCourse;
use crate::{CliError, Common, Exit, SandboxArg, isolation, kit, output, selection, session};
use moulinette_cohort::{Class, ClassState, CohortError, Completion, Settings, Slurm, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunOptions;
use moulinette_host::cache;
use moulinette_model::advise;
use moulinette_report::count;

/// The default of `--jobs` in a Slurm task.
const DEFAULT_CPUS_PER_TASK: u16 = 2;

#[derive(Debug, Args)]
pub(super) struct EngineArgs {
    #[command(flatten)]
    host: HostArgs,
    /// Grade on Slurm, as a job array of at most N tasks; nodes must share this program, the
    /// toolchain, the cache and DIR [default: grade on this machine]
    #[arg(long, value_name = "N", value_parser = value_parser!(u16).range(1..=1000))]
    tasks: Option<u16>,
    /// Pass an option to sbatch, as in `--sbatch=--time=30`; can be repeated
    #[arg(
        long,
        value_name = "OPTION",
        allow_hyphen_values = true,
        requires = "tasks"
    )]
    sbatch: Vec<String>,
}

#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct HostArgs {
    /// Number of parallel jobs [default: the number of CPUs, or 2 per Slurm task]
    #[arg(long, short, value_name = "N", value_parser = value_parser!(u16).range(1..))]
    pub(crate) jobs: Option<u16>,
    /// How to isolate submissions [default: the class's last choice; else auto, but not on a host
    /// that cannot isolate them]
    #[arg(long, value_name = "MODE")]
    pub(crate) sandbox: Option<SandboxArg>,
}

/// The arguments of the hidden `moulinette cohort-task`.
#[derive(Debug, Args)]
pub struct TaskArgs {
    /// The class directory
    dir: PathBuf,
    /// The index in the job array
    #[arg(long)]
    task: usize,
    #[command(flatten)]
    host: HostArgs,
}

impl EngineArgs {
    /// Creates the grader of this process. With Slurm, each task creates a grader of its own.
    pub(super) fn grader(
        &self,
        class: &Class,
        course: Course,
        seed: u64,
        common: &Common,
    ) -> Result<Grader, CliError> {
        let mut host = self.host.for_class(&class.state);

        // A login node runs no submissions, so it need not meet `strict`.
        if self.tasks.is_some() && host.sandbox == Some(SandboxArg::Strict) {
            host.sandbox = Some(SandboxArg::Auto);
        }
        host.grader(course, seed, common)
    }

    /// Records the choice of `--sandbox` in `class`. Fails if the uploads would run on this host,
    /// and the host must not run them. `input` is the path of the new uploads.
    pub(super) fn settle_isolation(
        &self,
        class: &mut Class,
        grader: &Grader,
        input: Option<&Path>,
    ) -> Result<(), CliError> {
        self.host.remember(&mut class.state);
        if self.tasks.is_some() {
            return Ok(());
        }
        self.host.require_isolation(class, grader, input)
    }

    /// Returns the mode that later runs use after this `--sandbox`, if that option is given.
    pub(super) fn name_remembered_sandbox(&self) -> Option<String> {
        self.host.name_remembered_sandbox()
    }

    /// Fails if `--tasks` is given. Slurm tasks read the saved class, and a preview saves nothing.
    pub(super) fn refuse_slurm_for_preview(&self) -> Result<(), CliError> {
        if self.tasks.is_none() {
            return Ok(());
        }
        Err(CliError::usage(
            "an edit needs graded uploads to be graded again; preview the new marks without \
             `--tasks`, or add `--confirm` to use the new marks unseen",
        ))
    }

    /// Grades `uploads` on this machine, or with Slurm if `--tasks` is given. First builds the kit
    /// (the precompiled libraries and programs) of each exercise that the uploads contain.
    pub(super) fn grade(
        &self,
        class: &Class,
        uploads: &[&Upload],
        grader: &mut Grader,
        catalog: &Arc<Catalog>,
        common: &Common,
    ) -> Result<(), CliError> {
        if uploads.is_empty() {
            return Ok(());
        }

        // The kits are built here, because compute nodes may have no network, and because a failed
        // build should not be repeated for each student.
        let gradings = |id: &_| Upload::count_with_exercise(uploads, id);
        let mut needed = Catalog::clone(catalog);
        needed.packages.retain(|id, _| gradings(id) > 0);
        kit::build(grader.env.course.clone(), &needed, gradings, common)?;

        let Some(tasks) = self.tasks else {
            return grade_here(class, uploads, grader, catalog, common);
        };

        let crates = class.build_crates(uploads, grader, &needed);
        session::run_interruptible(grader, crates)??;

        let progress = Progress::start(uploads.len(), common);
        let slurm = Slurm {
            command: self
                .task_command(class, common)
                .map_err(CohortError::Host)?,
            tasks: tasks.into(),
            cpus: self.host.jobs.unwrap_or(DEFAULT_CPUS_PER_TASK),
            options: &self.sbatch,
            progress: &|done| progress.set(done),
            notify: &|message| progress.print(message),
        };
        Ok(slurm.grade(class, uploads).map_err(CohortError::Host)?)
    }

    /// Returns the command that each Slurm task runs, with absolute paths and this run's options.
    fn task_command(&self, class: &Class, common: &Common) -> io::Result<Vec<OsString>> {
        let mut command = vec![
            env::current_exe()?.into(),
            "cohort-task".into(),
            path::absolute(&class.dir)?.into(),
        ];
        let cache = cache::root(common.cache_dir.as_deref()).map_err(io::Error::other)?;

        if let Some(course) = &common.course {
            command.extend(["--course".into(), path::absolute(course)?.into()]);
        }
        command.extend(["--cache-dir".into(), path::absolute(cache)?.into()]);
        if let Some(mode) = self.host.sandbox {
            command.push(format!("--sandbox={}", mode.name()).into());
        }
        for layer in common
            .sandbox_without
            .iter()
            .filter_map(ValueEnum::to_possible_value)
        {
            command.push(format!("--sandbox-without={}", layer.get_name()).into());
        }
        if common.allow_host_loopback {
            command.push("--allow-host-loopback".into());
        }
        if common.verbose {
            command.push("--verbose".into());
        }
        Ok(command)
    }
}

impl HostArgs {
    /// Fills in `--sandbox`, if it is not given, for the class with this `state`.
    fn for_class(self, state: &ClassState) -> Self {
        if state.is_synced() {
            return self.for_synced_class();
        }

        // A class may come from someone else, and must not be able to switch the sandbox off.
        let mut modes = [SandboxArg::Auto, SandboxArg::Strict].into_iter();
        let remembered = modes.find(|mode| state.sandbox.as_deref() == Some(mode.name()));
        Self {
            sandbox: self.sandbox.or(remembered),
            ..self
        }
    }

    /// Fills in `--sandbox` for a synced class, to which anybody in the course can upload.
    pub(crate) fn for_synced_class(self) -> Self {
        Self {
            sandbox: self.sandbox.or(Some(SandboxArg::Strict)),
            ..self
        }
    }

    /// Records `--sandbox`, if it is given, for later runs. After `off`, they use `auto`.
    pub(crate) fn remember(self, state: &mut ClassState) {
        if let Some(mode) = self
            .name_remembered_sandbox()
            .filter(|_| !state.is_synced())
        {
            state.sandbox = Some(mode);
        }
    }

    /// Returns the mode that later runs use after this `--sandbox`, if that option is given.
    fn name_remembered_sandbox(self) -> Option<String> {
        let mode = match self.sandbox? {
            SandboxArg::Strict => SandboxArg::Strict,
            SandboxArg::Auto | SandboxArg::Off => SandboxArg::Auto,
        };
        Some(mode.name().to_owned())
    }

    /// Fails if `class` has uploads left to grade, and the host of `grader` must not run them.
    fn require_isolation(
        self,
        class: &Class,
        grader: &Grader,
        input: Option<&Path>,
    ) -> Result<(), CliError> {
        let choice = self.for_class(&class.state).sandbox;
        let mut uploads = class.uploads();
        uploads.retain(|upload| class.completion(upload) < Completion::Final);
        if uploads.is_empty() {
            return Ok(());
        }

        isolation::require(grader, choice, input, || {
            let mut work = Vec::new();
            for upload in uploads {
                // An upload that cannot be read gets no mark, and runs no code.
                if let Ok(submission) = class.submission(&upload.key) {
                    work.extend(isolation::sources_of(submission));
                }
            }
            Ok(work)
        })
    }

    /// Grades the uploads of `class` that an edit of a rubric has left without results. Fails if
    /// this host would grade them with other settings than the rest of the class.
    pub(crate) fn grade_again(
        self,
        class: &Class,
        course: Course,
        catalog: &Catalog,
        common: &Common,
    ) -> Result<(), CliError> {
        let mut uploads = class.uploads();
        uploads.retain(|upload| class.completion(upload) < Completion::Provisional);
        if uploads.is_empty() {
            return Ok(());
        }

        let recorded = &class.state.settings;
        let host = self.for_class(&class.state);
        let mut grader = host.grader(course, recorded.seed, common)?;
        host.require_isolation(class, &grader, None)?;
        if let Some(setting) = recorded.difference(&Settings::of(&grader, catalog)) {
            return Err(CliError::Usage(format!(
                "the edit needs another grading, but {setting} has changed; grade the class again with `{}`",
                advise!("cohort --output {}", class.dir.display())
            )));
        }

        output::print(&format!(
            "Grading {}, because a budget's limit or needs, a weight of 0 or the commit that counts has changed.",
            count(uploads.len(), "upload")
        ))?;
        let engine = EngineArgs {
            host: self,
            tasks: None,
            sbatch: Vec::new(),
        };
        engine.grade(
            class,
            &uploads,
            &mut grader,
            &Arc::new(catalog.clone()),
            common,
        )
    }

    /// Creates a grader for a class, and warns if this host isolates submissions only weakly.
    pub(crate) fn grader(
        &self,
        course: Course,
        seed: u64,
        common: &Common,
    ) -> Result<Grader, CliError> {
        let machine = session::Machine::new(common, SandboxArg::mode(self.sandbox))?;
        let options = RunOptions {
            seed,
            shrink: true,
            ..RunOptions::default()
        };
        // Progress is shown per upload, not per exercise.
        let quiet = Common {
            quiet: true,
            ..common.clone()
        };
        let grader = machine.into_grader(course, &quiet, self.jobs, options, false);
        session::warn_of_weak_isolation(&grader, common);
        Ok(grader)
    }
}

/// Grades the uploads of one Slurm task.
pub(crate) fn run_task(args: &TaskArgs, common: &Common) -> Result<Exit, CliError> {
    let class = Class::open(&args.dir)?;

    // The submitting run has recorded its rubrics, and later edits must not reach a waiting task.
    let course = if class.state.is_synced() {
        AppliedCourse::read(&class, common)?.course
    } else {
        class.with_recorded_rubrics(session::course(common)?)
    };
    let catalog = Arc::new(selection::catalog(&course, &class.exercises(), common)?);

    // A node with another compiler or course could give other marks than the rest of the class.
    let recorded = &class.state.settings;
    let host = args.host.for_class(&class.state);
    let mut grader = host.grader(course, recorded.seed, common)?;
    host.require_isolation(&class, &grader, None)?;
    if let Some(difference) = recorded.difference(&Settings::of(&grader, &catalog)) {
        return Err(CliError::Failed(format!(
            "this node and the submitting one differ in {difference}; use one shared installation"
        )));
    }

    let mut uploads = class.task_uploads(args.task).map_err(CohortError::Host)?;
    uploads.retain(|upload| class.completion(upload) < Completion::Final);
    grade_here(&class, &uploads, &mut grader, &catalog, common)?;
    require_marks(&class, &uploads)?;
    Ok(Exit::Done)
}

/// Grades `uploads` on this machine. The uploads that `--regrade` selected come last, because they
/// must bypass the result cache.
pub(crate) fn grade_here(
    class: &Class,
    uploads: &[&Upload],
    grader: &mut Grader,
    catalog: &Arc<Catalog>,
    common: &Common,
) -> Result<(), CliError> {
    let progress = Progress::start(uploads.len(), common);
    let (regraded, new): (Vec<_>, Vec<_>) =
        uploads.iter().partition(|upload| class.is_regraded(upload));

    for (batch, done_before) in [(&new, 0), (&regraded, new.len())] {
        let show_progress = |done| progress.set(done_before + done);
        let work = class.grade(batch, grader, catalog, show_progress);
        session::run_interruptible(grader, work)?.map_err(CohortError::Host)?;

        // From now on, replace cached results instead of reading them.
        if let Some(cache) = &mut grader.cache {
            cache.refresh();
        }
    }
    Ok(())
}

/// Fails with the reasons if some of `uploads` could not be graded.
fn require_marks(class: &Class, uploads: &[&Upload]) -> Result<(), CliError> {
    let mut failures = Vec::new();
    for upload in uploads {
        if let Ok(Some(record)) = class.read_results(upload)
            && let Some(reason) = record.failure()
        {
            failures.push(format!("cannot grade `{}`: {reason}", upload.name));
        }
    }

    if failures.is_empty() {
        Ok(())
    } else {
        Err(CliError::Failed(failures.join("\n")))
    }
}
