//! One runner for many versions of the same sources: built once, examined as often as there are versions.

use super::exam::{Exam, Runner};
use super::{ExamineError, Examiner, Scope};
use crate::build::kit::ExerciseKit;
use crate::build::rustc::{BuildProfile, Program};
use crate::course::catalog::Package;
use crate::host::workdir::Workdir;
use crate::model::run_results::{CheckRecord, CompileError, RunResults};
use crate::model::verdict::Finding;
use crate::submission::load::Sources;
use crate::submission::policy::{self, Admission};

/// Names the version that a runner is to be, by its number.
pub const VERSION: &str = "MOULINETTE_VERSION";

/// A runner that is one version or another, as [`VERSION`] says when it starts.
#[derive(Debug)]
pub struct Assembly {
    /// Holds the program until this is dropped.
    _workdir: Workdir,
    kit: ExerciseKit,
    program: Program,
}

impl Examiner<'_> {
    /// Builds the runner of sources that hold several versions. What checks lack in one version they lack in all. The compiler's errors instead if
    /// there are any, none if something else is in the way.
    pub fn assemble(
        &self,
        package: &Package,
        sources: Sources,
        scope: &Scope,
    ) -> Result<Result<Assembly, Vec<CompileError>>, ExamineError> {
        let Admission::Admitted(admitted) = policy::scan(sources, &package.exercise) else {
            return Ok(Err(Vec::new()));
        };
        let kit = self
            .kit
            .prepare(self.course, &package.exercise, self.toolchain, self.observer)?;
        let workdir = self.workdir()?;
        let _core = self.cores.take();
        let exam = Exam {
            examiner: self,
            package,
            kit: &kit,
            workdir: &workdir,
            scope,
            env: None,
        };
        match exam.runner(&admitted)? {
            Runner::Built(program, _) => Ok(Ok(Assembly {
                _workdir: workdir,
                kit,
                program,
            })),
            Runner::Rejected(RunResults::Unbuildable { errors, .. }) => Ok(Err(errors)),
            _ => Ok(Err(Vec::new())),
        }
    }

    /// What is found in sources without running them, as [`examine`](Self::examine) finds it. The evidence instead if they are refused or do not
    /// compile.
    pub fn inspect(
        &self,
        package: &Package,
        sources: Sources,
    ) -> Result<Result<Vec<Finding>, RunResults>, ExamineError> {
        let admitted = match policy::scan(sources, &package.exercise) {
            Admission::Admitted(admitted) => admitted,
            Admission::Refused(findings) => return Ok(Err(RunResults::Refused { findings })),
        };
        let kit = self
            .kit
            .prepare(self.course, &package.exercise, self.toolchain, self.observer)?;
        let workdir = self.workdir()?;
        let _core = self.cores.take();
        let exam = Exam {
            examiner: self,
            package,
            kit: &kit,
            workdir: &workdir,
            scope: &Scope::Unmeasured,
            env: None,
        };
        Ok(exam
            .library(&admitted, BuildProfile::CheckOnly)?
            .map(|(_, findings)| findings))
    }

    /// Runs the checks in scope on one version. Budgets are never in scope: the runner is not optimised.
    pub fn examine_version(
        &self,
        package: &Package,
        assembly: &Assembly,
        version: usize,
        scope: &Scope,
    ) -> Result<Vec<CheckRecord>, ExamineError> {
        let workdir = self.workdir()?;
        let _core = self.cores.take();
        let exam = Exam {
            examiner: self,
            package,
            kit: &assembly.kit,
            workdir: &workdir,
            scope,
            env: Some((VERSION.into(), version.to_string().into())),
        };
        exam.checked(&assembly.program)
    }
}
