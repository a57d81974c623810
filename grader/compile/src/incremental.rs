//! Incremental builds of the checks, for watch mode.
//!
//! The compiler's state is in a working directory that serves one exercise of one submission, and
//! is deleted with it. [`compile`](super::programs::compile), which produces marks, has no state.

use std::sync::{Arc, Mutex, PoisonError};
use std::{fs, io};

use judge_shared::disk::remove_tree;

use super::context::{Context, PrepareError};
use super::programs::{Built, DebugInfo, Programs, build_checks, build_in_new_dir, is_measured};
use super::runners::Runners;
use super::rustc::{BuildError, Builder, OUT};
use super::scaffold::Parts;
use super::signatures;
use super::suite::Tests;
use moulinette_host::scheduler::{self, Phase};
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::Admitted;

/// The name of the folder with the compiler's incremental state.
const STATE: &str = "incremental";

/// Builds one exercise again after each edit, reusing the compiler's incremental state.
#[derive(Debug, Default)]
pub struct Incremental {
    /// The working directory of the previous build. The mutex is locked during a build, because a
    /// cancelled compiler takes a moment to stop.
    workdir: Arc<Mutex<Option<Arc<Workdir>>>>,
}

impl Incremental {
    /// Builds the programs for the first results incrementally, for the command `watch`. `admitted`
    /// holds the submission's sources, which the policy has accepted. The result also has the
    /// findings about the sources. If there are public checks, the runner is left to
    /// [`Self::add_runner`].
    ///
    /// The next call deletes the programs, so the jobs that use the programs must be cancelled
    /// before that call.
    pub async fn checks(
        &self,
        context: &Context,
        admitted: Admitted,
    ) -> Result<Built<Programs>, PrepareError> {
        let shared = Arc::clone(&self.workdir);
        let job = move |context: &Context| {
            // Reuse the directory of the previous build, which has the compiler's incremental
            // state.
            let mut kept = shared.lock().unwrap_or_else(PoisonError::into_inner);
            let workdir = match kept.take() {
                Some(workdir) => workdir,
                None => Arc::new(context.build_dir()?),
            };
            let built = build(context, &workdir, &admitted);

            // Keep the directory if the build succeeded, failed with an error in the sources, or
            // was cancelled.
            if is_reliable(&built) || scheduler::is_cancelled() {
                *kept = Some(workdir);
                return Ok(built?);
            }

            // Any other failure may come from damaged incremental state. Delete it and build from
            // scratch.
            drop(workdir);
            build_in_new_dir(
                context,
                &admitted,
                &Scope::WithoutBudgets,
                DebugInfo::Without,
            )
        };
        context.job(Phase::Build, job).await
    }

    /// Returns `programs`, the last result of [`Self::checks`], with the runner of the hidden checks.
    pub async fn add_runner(
        &self,
        context: &Context,
        programs: Programs,
    ) -> Result<Built<Programs>, PrepareError> {
        let mut kinds = context.package.checks.iter().map(|check| check.id.kind());
        let lacks_runner = programs.runner.is_none() && kinds.any(|it| it == CheckKind::Hidden);
        let Some(tests) = programs.tests.clone().filter(|_| lacks_runner) else {
            return Ok(Ok(programs));
        };

        let shared = Arc::clone(&self.workdir);
        let job = move |context: &Context| {
            let mut kept = shared.lock().unwrap_or_else(PoisonError::into_inner);
            match build_runner(context, &tests, programs) {
                Ok(programs) => Ok(Ok(programs)),
                Err(error) if scheduler::is_cancelled() => Err(error.into()),
                // A build from scratch tells damaged state from a fault of the sources.
                Err(_) => {
                    *kept = None;
                    let scope = Scope::WithoutBudgets;
                    build_in_new_dir(context, &tests.admitted, &scope, DebugInfo::Without)
                }
            }
        };
        context.job(Phase::Build, job).await
    }
}

/// Builds the runner in the directory of the `tests`, and adds the runner to `programs`.
fn build_runner(
    context: &Context,
    tests: &Tests,
    programs: Programs,
) -> Result<Programs, BuildError> {
    let state = tests.workdir.path().join(OUT).join(STATE);
    let builder = Builder {
        incremental: Some(&state),
        is_measured: is_measured(context, &tests.admitted),
        ..context.builder(&tests.workdir)
    };
    let runners = Runners {
        context,
        builder: &builder,
        workdir: &tests.workdir,
        crates: &tests.crates,
    };
    let runner = runners.build(Parts::Driver)?;

    let wrong = signatures::find_in(context, &tests.admitted, Some(&runner), &tests.programs);
    Ok(Programs {
        runner: Some(runner),
        wrong_signatures: Arc::new(wrong),
        ..programs
    })
}

/// Returns whether the result `built` cannot be due to damaged incremental state. That is so if the
/// build succeeded, or if an error points to a line of the sources.
fn is_reliable(built: &Result<Built<Programs>, BuildError>) -> bool {
    match built {
        Ok(Err(RunResults::BuildFailed { errors, .. })) => {
            errors.iter().any(|error| error.line > 0)
        }
        Ok(Ok(programs)) => {
            let mut errors = programs.unavailable.values().flatten();
            errors.all(|error| error.line > 0)
        }
        Ok(_) => true,
        Err(_) => false,
    }
}

/// Builds the checks in `workdir`, with the state that the previous build left there.
fn build(
    context: &Context,
    workdir: &Arc<Workdir>,
    admitted: &Admitted,
) -> Result<Built<Programs>, BuildError> {
    clean(workdir).map_err(|source| BuildError::Write {
        path: workdir.path().to_owned(),
        source,
    })?;

    let state = workdir.path().join(OUT).join(STATE);
    let builder = Builder {
        incremental: Some(&state),
        ..context.builder(workdir)
    };
    build_checks(context, &builder, workdir, admitted, &Scope::WithoutBudgets)
}

/// Removes the previous build's sources and outputs from `workdir`, since the student may have
/// deleted some files. The compiler's incremental state stays.
fn clean(workdir: &Workdir) -> io::Result<()> {
    // The only file outside the output directory is the working directory's lock, which must stay.
    for entry in fs::read_dir(workdir.path())? {
        let entry = entry?;
        if entry.file_type()?.is_dir() && entry.file_name() != OUT {
            remove_tree(&entry.path())?;
        }
    }

    for entry in fs::read_dir(workdir.path().join(OUT))? {
        let entry = entry?;
        if !entry.file_type()?.is_dir() {
            fs::remove_file(entry.path())?;
        } else if entry.file_name() != STATE {
            remove_tree(&entry.path())?;
        }
    }
    Ok(())
}
