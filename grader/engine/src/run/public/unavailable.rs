//! Fails the checks that need a program which is missing or does not compile.

use super::{Execution, Testing};
use crate::run::RunError;
use crate::run::check_run::CheckRun;
use crate::run::checks::record;
use moulinette_compile::program_stand_in;
use moulinette_course::suite::Test;
use moulinette_model::verdict::Verdict;

impl Testing<'_> {
    /// Returns the result of `test` if its `execution` has started the
    /// [stand-in for a program](program_stand_in). The test's own result does not count then.
    pub(super) fn blame_unavailable_program(
        &self,
        test: &Test,
        execution: &Execution,
    ) -> Result<Option<CheckRun>, RunError> {
        let unavailable = &self.tests.crates.unavailable;
        if unavailable.is_empty() {
            return Ok(None);
        }

        let started = program_stand_in::take_started_name(&self.folder(test)?);
        if let Some(name) = started.filter(|name| unavailable.contains_key(name)) {
            return Ok(Some(self.fail_for_program(test, &name)));
        }
        if execution.outcome.termination != program_stand_in::TERMINATION {
            return Ok(None);
        }

        // The test has cleared the environment, so the stand-in could not leave its name.
        let describe = |name: &String| self.tests.crates.describe_unavailable(name);
        let causes = Vec::from_iter(unavailable.keys().map(describe));
        Ok(Some(fail_uncompiled(test, &causes.join("\n"))))
    }

    /// Returns the result of `test`, which needs the unavailable program `name`.
    pub(super) fn fail_for_program(&self, test: &Test, name: &str) -> CheckRun {
        fail_uncompiled(test, &self.tests.crates.describe_unavailable(name))
    }
}

fn fail_uncompiled(test: &Test, detail: &str) -> CheckRun {
    CheckRun::settled(record(test.id.clone(), Verdict::NotCompiled, detail))
}
