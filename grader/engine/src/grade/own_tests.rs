//! Builds and runs the tests that a student has written. No mark depends on them.

use std::cell::RefCell;

use super::BuildPhase;
use crate::run::streaming::Streaming;
use crate::run::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::own_tests::{self, OwnTarget, OwnTests};
use moulinette_host::scheduler::Phase;
use moulinette_model::own_tests::OwnTestResults;
use moulinette_submission::policy::Admitted;

impl BuildPhase<'_> {
    /// Runs the student's own tests in the `targets` of `admitted`, each in the sandbox and with
    /// generous limits.
    ///
    /// # Errors
    ///
    /// Fails only on a fault of the host.
    pub async fn run_own_tests(
        &self,
        admitted: &Admitted,
        targets: &[OwnTarget],
        options: &RunOptions,
    ) -> Result<OwnTestResults, RunError> {
        let own = self.compile_own_tests(admitted, targets).await?;
        let tests = &own.context.package.suite.tests;
        let ids = Vec::from_iter(tests.iter().map(|test| test.id.clone()));

        let records = RefCell::new(Vec::new());
        let streaming = Streaming {
            context: &own.context,
            programs: &own.programs,
            options,
            report: &|record| records.borrow_mut().push(record),
        };
        streaming.public(&ids).await?;

        let mut records = records.into_inner();
        records.sort_by_cached_key(|record| ids.iter().position(|id| *id == record.id));
        Ok(OwnTestResults {
            records,
            errors: own.errors,
        })
    }

    /// Builds the `targets`, and builds them again if their errors show that they use a general crate.
    async fn compile_own_tests(
        &self,
        admitted: &Admitted,
        targets: &[OwnTarget],
    ) -> Result<OwnTests, RunError> {
        let plain = self.context().await?;
        let mut crates = plain.choose_crates(admitted, &[]);
        loop {
            let context = plain.with_crates(&crates).await?;
            let context = context.with_added_crates(admitted);

            let sources = admitted.clone();
            let targets = targets.to_vec();
            let job = move |context: &Context| own_tests::compile(context, &sources, &targets);
            let own = context.job(Phase::Build, job).await?;

            let needed = plain.choose_crates(admitted, &own.errors);
            if needed.is_subset(&crates) {
                return Ok(own);
            }
            crates.extend(needed);
        }
    }
}
