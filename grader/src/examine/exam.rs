//! One examination: what is built from a submission, and the checks that run on it.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::PathBuf;

use super::lanes::{FEW, LANES, in_lanes, lanes};
use super::{ExamineError, Examiner, Scope};
use crate::build::kit::ExerciseKit;
use crate::build::reference::{self, baseline};
use crate::build::rustc::{BuildError, BuildProfile, Builder, Compiled, Program};
use crate::build::scaffold::{self, Scaffold};
use crate::course::catalog::Package;
use crate::host::workdir::Workdir;
use crate::model::exercise::Budget;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::run_results::{CheckRecord, CompileError, RunResults};
use crate::model::verdict::{Finding, Verdict};
use crate::run::budgets::Measuring;
use crate::run::checks::{Checking, record};
use crate::submission::policy::Admitted;

/// What came of the build for checks, and of them.
pub(super) enum Functional {
    Rejected(RunResults),
    Checked {
        checks: Vec<CheckRecord>,
        findings: Vec<Finding>,
    },
}

/// What came of the build for budgets.
pub(super) enum Bench {
    /// There is nothing to measure.
    NotWanted,
    /// The submission, or the program made of it, does not compile; the compiler's first error.
    Unbuildable(String),
    /// There is a program to be measured.
    Built(Program),
}

impl Bench {
    fn unbuildable(errors: Vec<CompileError>) -> Self {
        let first = errors.into_iter().next().map(|error| error.message);
        Self::Unbuildable(first.unwrap_or_else(|| "the submission does not compile with optimisation".to_owned()))
    }
}

/// What came of building the runner.
pub(super) enum Runner {
    /// The submission does not compile, or not with the checks.
    Rejected(RunResults),
    /// No check in scope needs one.
    NotWanted,
    /// There is one.
    Built(Program, Vec<Finding>),
}

/// What an examination works with.
pub(super) struct Exam<'a> {
    pub examiner: &'a Examiner<'a>,
    pub package: &'a Package,
    pub kit: &'a ExerciseKit,
    pub workdir: &'a Workdir,
    pub scope: &'a Scope,
    /// What the runner finds in its environment.
    pub env: Option<(OsString, OsString)>,
}

impl Exam<'_> {
    /// Whether a budget is in scope.
    pub fn measures(&self) -> bool {
        self.package
            .exercise
            .budgets
            .iter()
            .any(|budget| self.scope.has(&CheckId::new(CheckKind::Budget, budget.id.clone())))
    }

    fn scratch(&self, name: &str) -> Result<PathBuf, ExamineError> {
        self.workdir.scratch(name).map_err(|source| ExamineError::Workdir {
            path: self.workdir.path().to_owned(),
            source,
        })
    }

    fn builder(&self) -> Builder<'_> {
        Builder {
            exercise: &self.package.exercise.id,
            toolchain: self.examiner.toolchain,
            kit: self.kit,
            sandbox: self.examiner.sandbox,
            directory: self.workdir.path(),
            limits: self.package.exercise.limits.compiling(),
            parallel: self.examiner.parallel,
        }
    }

    /// Builds the runner and runs public and hidden checks.
    pub fn functional(&self, admitted: &Admitted) -> Result<Functional, ExamineError> {
        Ok(match self.runner(admitted)? {
            Runner::Rejected(evidence) => Functional::Rejected(evidence),
            Runner::NotWanted => Functional::Checked {
                checks: Vec::new(),
                findings: admitted.findings().to_vec(),
            },
            Runner::Built(program, findings) => Functional::Checked {
                checks: self.checked(&program)?,
                findings,
            },
        })
    }

    /// The public and hidden checks that are in scope.
    fn wanted(&self) -> impl Iterator<Item = &CheckId> {
        let checks = self.package.checks.iter().map(|check| &check.id);
        checks.filter(|id| id.kind() != CheckKind::Budget && self.scope.has(id))
    }

    /// Compiles the submission for checks, and says what was found on the way. The evidence instead if it does not compile.
    pub fn library(
        &self,
        admitted: &Admitted,
        profile: BuildProfile,
    ) -> Result<Result<(PathBuf, Vec<Finding>), RunResults>, ExamineError> {
        self.scratch(profile.directory())?;
        let mut findings = admitted.findings().to_vec();
        let entry = &self.package.exercise.entry;
        Ok(match self.builder().submission(admitted, entry, profile)? {
            Compiled::Refused(findings) => Err(RunResults::Refused { findings }),
            Compiled::Rejected(errors) => Err(RunResults::Unbuildable { errors, findings }),
            Compiled::Library { path, findings: more } => {
                findings.extend(more);
                Ok((path, findings))
            }
        })
    }

    /// Builds the runner. What no check in scope needs is not compiled.
    pub fn runner(&self, admitted: &Admitted) -> Result<Runner, ExamineError> {
        let exercise = &self.package.exercise;
        let has_public = self.wanted().any(|id| id.kind() == CheckKind::Spec);
        if self.wanted().next().is_none() {
            return Ok(Runner::NotWanted);
        }
        self.examiner.enter(self.package, "build");
        let (library, findings) = match self.library(admitted, BuildProfile::of_checks(exercise))? {
            Ok(library) => library,
            Err(evidence) => return Ok(Runner::Rejected(evidence)),
        };
        let public = has_public.then_some(&self.package.specs);
        let plan = scaffold::runner(&exercise.id, &self.package.driver, public);
        match self.builder().program(&plan, &library, BuildProfile::Checked) {
            Err(BuildError::Checks { errors, .. }) if self.reference_compiles(&plan, BuildProfile::Checked)? => {
                Ok(Runner::Rejected(RunResults::Unbuildable { errors, findings }))
            }
            built => Ok(Runner::Built(built?, findings)),
        }
    }

    /// Runs the public and hidden checks in scope.
    pub fn checked(&self, program: &Program) -> Result<Vec<CheckRecord>, ExamineError> {
        let exercise = &self.package.exercise;
        let used = lanes(exercise.network, self.examiner.parallel);
        let scratches = |name: &str| {
            LANES[..used]
                .iter()
                .map(|lane| self.scratch(&format!("{name}{lane}")))
                .collect::<Result<Vec<_>, _>>()
        };
        let (runs, judges) = (scratches("run")?, scratches("judge")?);
        let lane = |(scratch, judge_scratch)| Checking {
            program,
            kit: self.kit,
            sandbox: self.examiner.sandbox,
            scratch,
            judge_scratch,
            limits: exercise.limits.limits(),
            network: exercise.network,
            env: self.env.as_slice(),
            seed: self.examiner.seed,
            shrinks: self.examiner.shrinks,
        };
        let checking: Vec<Checking<'_>> = runs
            .iter()
            .map(PathBuf::as_path)
            .zip(judges.iter().map(PathBuf::as_path))
            .map(lane)
            .collect();
        self.examiner.enter(self.package, "checks");
        let ids: Vec<&CheckId> = self.wanted().collect();
        let share = if matches!(self.scope, Scope::UntilLost(_)) {
            FEW
        } else {
            ids.len()
        };
        let mut checks = Vec::new();
        for some in ids.chunks(share.max(1)) {
            checks.extend(in_lanes(&checking, some)?);
            if self.scope.is_done(&checks) {
                break;
            }
        }
        Ok(checks)
    }

    /// Code that is generated only where the checks use it, and symbols that only the linker sees, can break a program although the
    /// submission compiles and has all that the checks need.
    fn reference_compiles(&self, checks: &Scaffold, profile: BuildProfile) -> Result<bool, ExamineError> {
        reference::compiles(self.examiner, self.package, self.kit, checks, profile)
    }

    /// Builds the bench, if the exercise has budgets.
    pub fn bench(&self, admitted: &Admitted) -> Result<Bench, ExamineError> {
        let workload = self.package.workload.as_ref();
        let Some(workload) = workload.filter(|_| self.measures()) else {
            return Ok(Bench::NotWanted);
        };
        // The reference's own bench is the twin: the same sources, checks, flags and compiler.
        if admitted.sources().files == reference::sources(self.examiner, self.package).files {
            let path = baseline::prepare(self.examiner, self.package, self.kit)?;
            let lost = BTreeMap::new();
            return Ok(Bench::Built(Program { path, lost }));
        }
        let profile = BuildProfile::of_budgets(&self.package.exercise);
        self.scratch(profile.directory())?;
        let builder = self.builder();
        let library = match builder.submission(admitted, &self.package.exercise.entry, profile)? {
            Compiled::Refused(_) => return Ok(Bench::unbuildable(Vec::new())),
            Compiled::Rejected(errors) => return Ok(Bench::unbuildable(errors)),
            Compiled::Library { path, .. } => path,
        };
        let plan = scaffold::bench(&self.package.exercise.id, workload);
        match builder.program(&plan, &library, profile) {
            Err(BuildError::Checks { errors, .. }) if self.reference_compiles(&plan, profile)? => {
                Ok(Bench::unbuildable(errors))
            }
            built => Ok(Bench::Built(built?)),
        }
    }

    /// The budgets in scope.
    fn budgets(&self) -> Vec<Budget> {
        let budgets = self.package.exercise.budgets.iter();
        budgets
            .filter(|budget| self.scope.has(&CheckId::new(CheckKind::Budget, budget.id.clone())))
            .cloned()
            .collect()
    }

    pub fn conclude(&self, functional: Functional, bench: Bench) -> Result<RunResults, ExamineError> {
        let (mut checks, findings) = match functional {
            Functional::Rejected(evidence) => return Ok(evidence),
            Functional::Checked { checks, findings } => (checks, findings),
        };
        match bench {
            Bench::NotWanted => {}
            Bench::Unbuildable(message) => {
                let lost = |budget: Budget| {
                    let id = CheckId::new(CheckKind::Budget, budget.id);
                    record(id, Verdict::NotCompiled, &message)
                };
                checks.extend(self.budgets().into_iter().map(lost));
            }
            Bench::Built(bench) => checks.extend(self.measured(&bench)?),
        }
        Ok(RunResults::Examined { checks, findings })
    }

    /// Measures the budgets in scope.
    fn measured(&self, bench: &Program) -> Result<Vec<CheckRecord>, ExamineError> {
        self.examiner.enter(self.package, "budgets");
        let twin = baseline::prepare(self.examiner, self.package, self.kit)?;
        let (own, other, judge) = (
            self.scratch("measure")?,
            self.scratch("measure-twin")?,
            self.scratch("measure-judge")?,
        );
        let measuring = Measuring {
            candidate: bench,
            twin: &twin,
            judge: &self.kit.judge,
            sandbox: self.examiner.sandbox,
            scratch: [&own, &other, &judge],
            limits: self.package.exercise.limits.limits(),
            network: self.package.exercise.network,
        };
        Ok(measuring.measure(&self.budgets())?)
    }
}
