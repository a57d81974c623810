//! Gives a test the script that [stands in for cargo](cargo_stand_in), and reports its refusals.

use sandbox::Job;

use super::Testing;
use crate::run::RunError;
use moulinette_compile::cargo_stand_in;
use moulinette_compile::rustc::TestProgram;
use moulinette_course::suite::Test;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

impl Testing<'_> {
    /// Puts the script that stands in for cargo on the `PATH` of the `job` that runs a test of
    /// `program`. Also lets the job read the `target` folders above its two copies of the package.
    pub(super) fn offer_cargo(&self, job: &mut Job, program: &TestProgram) {
        let cargo = &self.tests.crates.cargo;
        let tools = cargo.parent().unwrap_or(cargo).display();
        let search_path = format!("{tools}:/usr/local/bin:/usr/bin:/bin");
        job.env.push(("PATH".into(), search_path.into()));
        job.reads.push(cargo.clone());

        let shared_targets = [&job.dir, &program.root].map(|copy| copy.with_file_name("target"));
        job.reads
            .extend(shared_targets.into_iter().filter(|target| target.exists()));
    }

    /// If the failed `test` has run a cargo command that the grader does not support, says so in
    /// the first line of the test's `record`.
    pub(super) fn explain_refused_cargo(
        &self,
        test: &Test,
        record: &mut CheckRecord,
    ) -> Result<(), RunError> {
        if !self.context.package.exercise.starts_programs() {
            return Ok(());
        }

        let refused = cargo_stand_in::take_refused_command(&self.folder(test)?);
        if let Some(command) = refused
            && record.verdict != Verdict::Passed
        {
            // The test's own assertion would hide the cause, so reports show only the `detail`.
            record.reason = None;
            record.detail = format!(
                "the test runs `cargo {command}`, but tests can only build and run their own package\n{}",
                record.detail
            );
        }
        Ok(())
    }
}
