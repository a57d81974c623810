//! The twin: the reference's bench, built with a submission's flags.

use std::path::PathBuf;

use super::{broken, builder, library, once, place, read};
use crate::build::kit::ExerciseKit;
use crate::build::rustc::BuildProfile;
use crate::build::scaffold;
use crate::course::catalog::Package;
use crate::examine::{ExamineError, Examiner};

/// The twin's program, built if it is not there.
pub(crate) fn prepare(examiner: &Examiner<'_>, package: &Package, kit: &ExerciseKit) -> Result<PathBuf, ExamineError> {
    let exercise = &package.exercise;
    let profile = BuildProfile::of_budgets(exercise);
    let name = format!(
        "{}-{}-{}-{}",
        exercise.id,
        package.key,
        examiner.kit.key(),
        profile.key()
    );
    let program = examiner.kit.directory().join("twins").join(name);
    once(&program, || {
        let directory = place(examiner, profile)?;
        let builder = builder(examiner, package, kit, directory.path());
        let library = library(&builder, examiner, package, profile)?;
        let workload = package.workload.as_deref().unwrap_or_default();
        let built = builder.program(&scaffold::bench(&exercise.id, workload), &library, profile)?;
        match built.lost.first_key_value() {
            None => read(&built.path),
            Some(((_, name), loss)) => {
                let text = format!(
                    "the workload `{name}` does not compile with the reference: {}",
                    loss.message
                );
                Err(broken(package, text).into())
            }
        }
    })?;
    Ok(program)
}
