//! Set-up shared by the commands: the course, its catalog, the host and the grader.

use std::env;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use super::{CliError, Common, Program, current_course, output, progress};
use moulinette_cohort::class::linked_folders;
use moulinette_compile::context::Environment;
use moulinette_compile::harness;
use moulinette_compile::kit::Kit;
use moulinette_course::catalog::Catalog;
use moulinette_course::files::handout::{Damaged, Handout, INDEX, INDEX_DIGEST};
use moulinette_course::starters::published_starters;
use moulinette_course::{Course, Origin};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunOptions;
use moulinette_engine::run::result_cache::ResultCache;
use moulinette_host::scheduler::{self, HostSlots, ScheduledSandbox, Scheduler};
use moulinette_host::signals;
use moulinette_host::toolchain::{Toolchain, pinned};
use moulinette_host::{advice, cache, isolation};
use moulinette_model::advise;
use moulinette_model::command_line;
use moulinette_model::language::Language;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::progress::Event;
use moulinette_score::scorecard::Scorecard;
use sandbox::{ProcessSandbox, SandboxMode};

/// Returns the root folder of the handout that contains this program, or `None` if the program is
/// not part of a handout. Does not check that the handout is intact.
pub(super) fn handout_root() -> Option<PathBuf> {
    // In a handout, the program is in `bin/`.
    let program = env::current_exe().unwrap_or_default();
    let root = program.ancestors().nth(2).unwrap_or(&program);

    // The command `handout` erases the built-in course from the program that it copies. A program
    // that never had a course is recognised by the handout's index file instead.
    let embedded = Program::current().embedded;
    let has_index = || root.join(INDEX).exists() || root.join(INDEX_DIGEST).exists();
    let is_in_handout = embedded.is_erased() || (!embedded.has_course() && has_index());
    is_in_handout.then(|| root.to_owned())
}

/// The handout that this program is part of.
static HANDOUT: LazyLock<Option<Result<Arc<Handout>, Damaged>>> =
    LazyLock::new(|| handout_root().map(|root| Handout::open(&root).map(Arc::new)));

/// Returns the handout that this program is part of, unless `--course` overrides it.
fn handout(common: &Common) -> Result<Option<Arc<Handout>>, Damaged> {
    if common.course.is_some() {
        return Ok(None);
    }
    HANDOUT.clone().transpose()
}

/// Returns the language in which this program's handout was made, or else English. A handout that
/// `--course` overrides has no language. Nor has a damaged handout, which is reported when its
/// course is loaded.
pub(super) fn default_language(has_course_option: bool) -> Language {
    if !has_course_option && let Some(Ok(handout)) = &*HANDOUT {
        return handout.index.language;
    }
    Language::English
}

/// Returns whether there is a course: `--course`, the built-in one or that of a handout.
pub(super) fn has_course(common: &Common) -> bool {
    common.course.is_some() || Program::current().embedded.has_course() || handout_root().is_some()
}

/// Returns whether the commands that a report on `card` advises would find the card's exercises. A
/// student may have a scorecard from a class, but no handout.
pub(super) fn has_course_of(card: &Scorecard, common: &Common) -> bool {
    // Advised commands repeat `--course`, also that of the last grading.
    if command_line::context().course.is_some() {
        return true;
    }

    let Ok(course) = course(common) else {
        return false;
    };
    let known = course.entries("exercises");
    card.exercises
        .iter()
        .all(|it| known.contains(&it.id.to_string()))
}

/// Loads the course that the options select: the folder of `--course`, or else the course of the
/// handout that this program is part of, or else the built-in course. The files of `--rubrics`
/// replace the course's rubrics.
pub(super) fn course(common: &Common) -> Result<Course, CliError> {
    if !has_course(common) {
        return Err(CliError::Usage(format!(
            "this program has no built-in course; pass `--course DIR`, or start one with `{}`. \
             If it came with a handout, keep it in that handout's `bin/` (a symbolic link to it works)",
            advise!("new course my-course")
        )));
    }

    let embedded = Program::current().embedded;
    let course = if let Some(directory) = &common.course {
        Course::read(directory, embedded.runtimes).map_err(CliError::usage)?
    } else if let Some(handout) = handout(common)? {
        Course::from_handout(handout)?
    } else if let Some(cache) = cache::locate(common.cache_dir.as_deref()) {
        let folder = cache::built_in_course(&cache);
        Course::embedded(embedded)
            .with_extra_crates(&folder)
            .map_err(CliError::failed)?
    } else {
        Course::embedded(embedded)
    };

    with_rubrics(course, common.rubrics.as_deref())
}

/// Returns `course` with the files in `folder`, if there is a folder, in place of its rubrics.
pub(super) fn with_rubrics(course: Course, folder: Option<&Path>) -> Result<Course, CliError> {
    match folder {
        Some(value) if value.as_os_str() == linked_folders::NONE => Ok(course),
        Some(directory) if !directory.is_dir() => Err(CliError::Usage(format!(
            "`{}` is not a directory; --rubrics needs a directory with ex00.toml, ...",
            directory.display()
        ))),
        Some(directory) => course.with_rubrics(directory).map_err(CliError::usage),
        None => Ok(course),
    }
}

/// Returns the cache directory, and creates the directory if need be.
pub(super) fn cache_root(common: &Common) -> Result<PathBuf, CliError> {
    cache::root(common.cache_dir.as_deref()).map_err(CliError::failed)
}

/// Returns the cache directory and the installed toolchain. If this program is part of a handout,
/// checks the handout for damage, and selects the Rust release that built the handout.
pub(super) fn cache_and_toolchain(common: &Common) -> Result<(PathBuf, Toolchain), CliError> {
    let cache = cache_root(common)?;
    let rustc = env::var_os("RUSTC");
    let toolchain = match handout(common)? {
        Some(handout) => {
            handout.verify(&cache)?;
            handout.require_no_work().map_err(CliError::usage)?;
            let library = handout.root.join("kit/lib").join(harness::LIBRARY);
            pinned::locate(&handout.index.toolchain, &library, rustc.as_deref(), &cache)
        }
        None => Toolchain::locate(rustc.as_deref().unwrap_or("rustc".as_ref()), &cache),
    };
    Ok((cache, toolchain.map_err(CliError::failed)?))
}

/// The host's resources for compiling and running.
pub(super) struct Machine {
    pub(crate) cache: PathBuf,
    pub(crate) toolchain: Toolchain,
    pub(crate) sandbox: ProcessSandbox,
    pub(crate) scratch: PathBuf,
    mode: SandboxMode,
}

impl Machine {
    /// Locates the cache and the toolchain, and sets up a sandbox with the layers that this host
    /// supports. `mode` is the level of isolation that `--sandbox` asks for.
    pub(crate) fn new(common: &Common, mode: SandboxMode) -> Result<Self, CliError> {
        current_course::require_trusted(common)?;

        let scratch = env::temp_dir();
        if advice::is_noexec(&scratch) {
            let path = scratch.display();
            return Err(CliError::Failed(tr!("host-noexec-scratch", path = path)));
        }
        let (cache, installed_toolchain) = cache_and_toolchain(common)?;

        // The sandbox starts its helper processes from this same executable.
        let executable = env::current_exe().map_err(|error| {
            CliError::Failed(format!("cannot find this program's own file: {error}"))
        })?;

        // `--sandbox-without` switches off single layers of the sandbox, for testing.
        let disabled_features = common.sandbox_without.iter().copied().collect();
        let mut sandbox = ProcessSandbox::without(executable, mode, &disabled_features)
            .map_err(CliError::failed)?;
        if common.allow_host_loopback {
            sandbox.allow_host_loopback().map_err(CliError::failed)?;
        }

        // Sandboxed jobs that run as other users may need a copy of the toolchain in the cache.
        let toolchain = installed_toolchain
            .for_jobs(&sandbox, &cache)
            .map_err(CliError::failed)?;
        Ok(Self {
            mode,
            cache,
            toolchain,
            sandbox,
            scratch,
        })
    }

    /// Returns the course's kit in the cache.
    pub(crate) fn kit(&self, course: &Course) -> Kit {
        Kit::locate(&self.cache, course, &self.toolchain)
    }

    /// Creates a grader for `course` on this machine. `jobs` is the number of parallel jobs, by
    /// default the number of CPUs. With `no_cache`, cached results are replaced instead of reused.
    pub(crate) fn into_grader(
        self,
        course: Course,
        common: &Common,
        jobs: Option<u16>,
        options: RunOptions,
        no_cache: bool,
    ) -> Grader {
        let env = Environment {
            kit: self.kit(&course),
            course,
            // A digest of the grader's own code. Cached results are valid only for the same digest.
            engine_digest: Program::current().engine_digest,
            toolchain: self.toolchain,
            sandbox: ScheduledSandbox(Arc::new(self.sandbox)),
            sandbox_mode: match self.mode {
                SandboxMode::Auto => "auto",
                SandboxMode::Strict => "strict",
                SandboxMode::Off => "off",
            },
            scratch: self.scratch,
            scheduler: Scheduler::new(jobs.map(usize::from), HostSlots::from_env()),
            observer: progress::observer(common),
        };
        Grader {
            env: Arc::new(env),
            options,
            cache: Some(ResultCache::new(&self.cache, no_cache)),
        }
    }
}

/// Creates a grader with the default sandbox and options, for work on the course itself.
pub(super) fn default_grader(course: Course, common: &Common) -> Result<Grader, CliError> {
    let machine = Machine::new(common, SandboxMode::Auto)?;
    Ok(machine.into_grader(course, common, None, RunOptions::default(), false))
}

/// Records in the course's directory that the starters of the exercises with lints in `catalog`
/// have been published. A failure is only a warning, since the directory may belong to someone
/// else.
pub(super) fn record_starters(course: &Course, catalog: &Catalog, common: &Common) {
    let Origin::Directory(root) = course.origin() else {
        return;
    };

    for (id, package) in &catalog.packages {
        let path = root.join(published_starters::path(id));
        if package.lints().next().is_some()
            && let Some(text) = published_starters::with_current(course, id, true)
            && let Err(error) = std::fs::write(&path, text)
        {
            let warning = format!(
                "cannot write `{}` ({error}), so lints will charge for this starter's code once it changes",
                path.display()
            );
            output::warn(&warning, common);
        }
    }
}

/// Prints a warning if the grader's sandbox lacks important layers on this host.
pub(super) fn warn_of_weak_isolation(grader: &Grader, common: &Common) {
    let report = isolation::report(&grader.env.sandbox, grader.env.sandbox_mode);
    if let Some(warning) = report.warning {
        output::warn(&translate_stored(&warning), common);
    }
}

/// Runs `work` to completion, then waits for cancelled jobs to clean up.
pub(super) fn run<T>(grader: &Grader, work: impl Future<Output = T>) -> T {
    let result = scheduler::block_on(work);
    scheduler::block_on(grader.env.scheduler.drain());
    grader.env.observer.on(Event::Idle);
    result
}

/// Like [`run`], but abandons `work` on SIGINT or SIGTERM.
pub(super) fn run_interruptible<T>(
    grader: &Grader,
    work: impl Future<Output = T>,
) -> Result<T, CliError> {
    run(grader, signals::token().run_until_cancelled(work))
        .ok_or_else(|| CliError::Failed("interrupted".to_owned()))
}
