//! Builds the runner of a submission, which serves its hidden checks and usually its budgets.

use std::fs;
use std::sync::Arc;

use super::context::Context;
use super::rustc::{BuildError, Builder, Crates, Executable, write};
use super::scaffold::{self, Parts};
use moulinette_host::scheduler;
use moulinette_host::workdir::Workdir;

/// Builds runners against the compiled crates of one submission.
pub(super) struct Runners<'a> {
    pub(super) context: &'a Context,
    pub(super) builder: &'a Builder<'a>,
    /// The directory of `builder`.
    pub(super) workdir: &'a Arc<Workdir>,
    pub(super) crates: &'a Crates,
}

/// The runner of the hidden checks and the bench, each of which may be absent.
pub(super) struct BuiltRunners {
    pub(super) runner: Option<Arc<Executable>>,
    pub(super) bench: Option<Arc<Executable>>,
}

impl Runners<'_> {
    /// Builds the programs for the hidden checks and the budgets, as far as they are selected, and
    /// calls `build_tests`. If a CPU is idle, both builds run at the same time.
    pub(super) fn build_beside<T: Send>(
        &self,
        has_hidden_checks: bool,
        has_budgets: bool,
        build_tests: impl FnOnce() -> Result<T, BuildError> + Send,
    ) -> Result<(BuiltRunners, T), BuildError> {
        // An incremental build must stay in the directory that has its state.
        let has_runner = has_hidden_checks || has_budgets;
        if !has_runner || self.builder.incremental.is_some() {
            let built = self.build_for(has_hidden_checks, has_budgets)?;
            return Ok((built, build_tests()?));
        }

        // A separate directory keeps each compiler from the other's output, which may be secret.
        self.in_new_dir(|separate| {
            let build_runners = || separate.build_for(has_hidden_checks, has_budgets);
            scheduler::try_join(build_runners, build_tests)
        })
    }

    /// Calls `build` with a copy of `self` that has a new directory, and the same compiled library.
    fn in_new_dir<T>(
        &self,
        build: impl FnOnce(&Runners<'_>) -> Result<T, BuildError>,
    ) -> Result<T, BuildError> {
        let workdir = Arc::new(self.context.build_dir()?);
        let builder = Builder {
            directory: workdir.path(),
            ..*self.builder
        };

        build(&Runners {
            context: self.context,
            builder: &builder,
            workdir: &workdir,
            crates: &copy_library(self.crates, &builder)?,
        })
    }

    /// Builds the runner and the bench, as far as they are selected, and if possible as one program.
    /// The result has no bench if the workloads do not compile.
    fn build_for(
        &self,
        has_hidden_checks: bool,
        has_budgets: bool,
    ) -> Result<BuiltRunners, BuildError> {
        // The allocator's counters are atomic, so a race would preempt threads at every allocation.
        // The bench must then be a program of its own.
        let counts_allocations = scaffold::counts_allocations(&self.context.package);
        let disturbs_races = self.context.kit.has_races && counts_allocations;
        let is_shared = has_hidden_checks && !disturbs_races;

        let bench = if !has_budgets {
            None
        } else if is_shared {
            self.try_bench(Parts::Both)?
        } else {
            self.in_new_dir(|separate| separate.try_bench(Parts::Workloads))?
        };

        let runner = match &bench {
            _ if !has_hidden_checks => None,
            Some(shared) if is_shared => Some(Arc::clone(shared)),
            _ => Some(self.build(Parts::Driver)?),
        };
        Ok(BuiltRunners { runner, bench })
    }

    /// Builds a runner with the driver, the workloads or both.
    pub(super) fn build(&self, parts: Parts) -> Result<Arc<Executable>, BuildError> {
        let sources = scaffold::runner(&self.context.package, parts);
        Ok(Arc::new(Executable {
            program: self.builder.program(&sources, self.crates)?,
            workdir: Arc::clone(self.workdir),
        }))
    }

    /// Tries to build a runner with the workloads, and with the driver too if `parts` says so.
    /// Returns `None` if the code of the checks does not compile.
    fn try_bench(&self, parts: Parts) -> Result<Option<Arc<Executable>>, BuildError> {
        match self.build(parts) {
            Ok(bench) => Ok(Some(bench)),
            // An error that only the workloads cause must cost only the budgets.
            Err(BuildError::Checks { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// Copies the compiled library of `crates` to the directory of `builder`, and returns the copy.
fn copy_library(crates: &Crates, builder: &Builder<'_>) -> Result<Crates, BuildError> {
    let mut copy = Crates::default();
    let Some(library) = &crates.library else {
        return Ok(copy);
    };

    let path_crates = builder
        .kit
        .rebuilt
        .iter()
        .map(|it| it.library.path.as_os_str());
    for name in path_crates.chain(library.file_name()) {
        let bytes = fs::read(library.with_file_name(name)).map_err(|source| BuildError::Read {
            path: library.with_file_name(""),
            source,
        })?;
        write(&builder.library().with_file_name(name), bytes)?;
    }

    copy.library = Some(builder.library());
    Ok(copy)
}
