//! One exercise of a submission, from sources to evidence: the middle of the pipeline.

use std::path::{Path, PathBuf};
use std::{io, thread};

use crate::build::kit::{Kit, KitError};
use crate::build::rustc::BuildError;
use crate::course::Course;
use crate::course::catalog::Package;
use crate::host::isolation;
use crate::host::job_slots::JobSlots;
use crate::host::toolchain::Toolchain;
use crate::host::workdir::Workdir;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::run_results::{CheckRecord, RunResults};
use crate::progress::{Event, Observer};
use crate::run::JudgeError;
use crate::run::result_cache::{Key, ResultCache};
use crate::submission::load::Sources;
use crate::submission::policy::{self, Admission};
use sandbox::{Sandbox, SandboxError};

mod assembly;
mod exam;
mod lanes;

pub use assembly::{Assembly, VERSION};
use exam::{Bench, Exam, Functional};

/// Why no mark can be given: our fault or the machine's.
#[derive(Debug, thiserror::Error)]
pub enum ExamineError {
    /// The kit.
    #[error(transparent)]
    Kit(#[from] KitError),
    /// The build.
    #[error(transparent)]
    Build(#[from] BuildError),
    /// The sandbox.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// A judge.
    #[error(transparent)]
    Judge(#[from] JudgeError),
    /// The working directory.
    #[error("cannot prepare a working directory below `{path}`: {source}; free some space or set TMPDIR")]
    Workdir {
        /// Below which directory.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
}

/// Which checks to run. Grading runs all; proving a mutant caught needs only those that must see it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Scope {
    /// All of them.
    All,
    /// All but budgets: nothing is measured.
    Unmeasured,
    /// These.
    Only(Vec<CheckId>),
    /// These, until one of them is lost: enough to tell a wrong version from a right one.
    UntilLost(Vec<CheckId>),
}

impl Scope {
    fn has(&self, id: &CheckId) -> bool {
        match self {
            Self::All => true,
            Self::Unmeasured => id.kind() != CheckKind::Budget,
            Self::Only(ids) | Self::UntilLost(ids) => ids.contains(id),
        }
    }

    /// Whether these outcomes are all that is asked for.
    fn is_done(&self, checks: &[CheckRecord]) -> bool {
        matches!(self, Self::UntilLost(_)) && checks.iter().any(|check| !check.verdict.earns())
    }
}

/// What examining needs besides the submission.
#[derive(Clone, Copy)]
pub struct Examiner<'a> {
    /// The course.
    pub course: &'a Course,
    /// The kit.
    pub kit: &'a Kit,
    /// The compiler.
    pub toolchain: &'a Toolchain,
    /// Where untrusted processes run.
    pub sandbox: &'a dyn Sandbox,
    /// Where working directories are made.
    pub scratch: &'a Path,
    /// The seed of generated scripts.
    pub seed: u64,
    /// Whether failing scripts are shrunk, for who reads their stories. Where only verdicts count that is most of the work.
    pub shrinks: bool,
    /// Whether a second process may run beside the first, if a core is free for it.
    pub parallel: bool,
    /// The machine's cores, shared with other graders.
    pub cores: &'a JobSlots,
    /// Who watches.
    pub observer: &'a dyn Observer,
}

impl Examiner<'_> {
    /// Why an exercise cannot be examined on this machine, if so.
    pub fn obstacle(&self, package: &Package) -> Option<&'static str> {
        isolation::unsupported(self.sandbox, package.exercise.network)
    }

    /// The names of the sandbox's layers in force.
    pub fn layers(&self) -> Vec<String> {
        isolation::active_layers(self.sandbox)
    }

    /// Examines the sources of one exercise, unless a memory knows what came of it; whether it did.
    pub fn examine_or_recall(
        &self,
        memory: Option<&ResultCache>,
        package: &Package,
        sources: Sources,
        scope: &Scope,
    ) -> Result<(RunResults, bool), ExamineError> {
        let digest = sources.digest();
        if let Some(evidence) = self.recall(memory, package, digest, scope) {
            return Ok((evidence, true));
        }
        let evidence = self.examine(package, sources, scope)?;
        self.keep(memory, package, digest, scope, &evidence);
        Ok((evidence, false))
    }

    /// What a memory knows of sources with this digest.
    pub fn recall(
        &self,
        memory: Option<&ResultCache>,
        package: &Package,
        sources: blake3::Hash,
        scope: &Scope,
    ) -> Option<RunResults> {
        self.with_key(package, sources, scope, |key| memory?.recall(key))
    }

    /// Has a memory keep what came of sources with this digest.
    pub fn keep(
        &self,
        memory: Option<&ResultCache>,
        package: &Package,
        sources: blake3::Hash,
        scope: &Scope,
        evidence: &RunResults,
    ) {
        if let Some(memory) = memory {
            self.with_key(package, sources, scope, |key| memory.keep(key, evidence));
        }
    }

    fn with_key<T>(
        &self,
        package: &Package,
        sources: blake3::Hash,
        scope: &Scope,
        work: impl FnOnce(&Key<'_>) -> T,
    ) -> T {
        work(&Key {
            sources,
            exercise: &package.key,
            kit: self.kit.key(),
            seed: self.seed,
            sandbox: &self.layers().join(" "),
            scope: &format!("{scope:?}, shrinks: {}", self.shrinks),
        })
    }

    /// Examines the sources of one exercise.
    pub fn examine(&self, package: &Package, sources: Sources, scope: &Scope) -> Result<RunResults, ExamineError> {
        let admitted = match policy::scan(sources, &package.exercise) {
            Admission::Admitted(admitted) => admitted,
            Admission::Refused(findings) => return Ok(RunResults::Refused { findings }),
        };
        if let Some(reason) = self.obstacle(package) {
            let reason = reason.to_owned();
            return Ok(RunResults::Unfinished { reason });
        }
        let kit = self
            .kit
            .prepare(self.course, &package.exercise, self.toolchain, self.observer)?;
        let workdir = self.workdir()?;
        let _core = self.cores.take();
        let beside = if self.parallel { self.cores.try_take() } else { None };
        let examiner = Examiner {
            parallel: beside.is_some(),
            ..*self
        };
        let exam = Exam {
            examiner: &examiner,
            package,
            kit: &kit,
            workdir: &workdir,
            scope,
            env: None,
        };
        if examiner.parallel && exam.measures() {
            thread::scope(|scope| {
                let bench = scope.spawn(|| exam.bench(&admitted));
                let functional = exam.functional(&admitted);
                let bench = bench.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
                exam.conclude(functional?, bench?)
            })
        } else {
            let functional = exam.functional(&admitted)?;
            let bench = if matches!(functional, Functional::Checked { .. }) {
                exam.bench(&admitted)?
            } else {
                Bench::NotWanted
            };
            exam.conclude(functional, bench)
        }
    }

    fn workdir(&self) -> Result<Workdir, ExamineError> {
        Workdir::create(self.scratch).map_err(|source| ExamineError::Workdir {
            path: self.scratch.to_owned(),
            source,
        })
    }

    fn enter(&self, package: &Package, stage: &'static str) {
        self.observer.on(Event::Entered {
            exercise: package.exercise.id.clone(),
            stage,
        });
    }
}
