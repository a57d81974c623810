//! Asks rustdoc for the doctests of the reference.

use std::ffi::OsStr;
use std::fmt::Display;
use std::path::Path;

use crate::doctests::{self, file, is_unresolved, offset_in};
use crate::rustc::failed_call::error_messages;
use crate::rustc::{BuildError, Builder, Crates, write};
use moulinette_course::suite::Target;
use moulinette_course::suite::extracted::Expectation;
use moulinette_course::suite::listing::Listed;
use moulinette_submission::policy::Admitted;

impl Builder<'_> {
    /// Returns the doctests of the `reference` solution, whose library is `target`. Each entry
    /// lists the examples that are compiled into one test program.
    ///
    /// rustdoc runs outside the sandbox.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if rustdoc fails, or lists an example that cannot be graded.
    pub(crate) fn list_doctests(
        &self,
        reference: &Admitted,
        crates: &Crates,
        target: &Target,
    ) -> Result<Vec<Listed>, BuildError> {
        let sources = reference.sources();
        if !sources
            .files
            .values()
            .any(|text| doctests::may_have_examples(text))
        {
            return Ok(Vec::new());
        }

        // Write a copy of the reference for rustdoc to read.
        let package_copy = self.directory.join("documented");
        for (path, text) in &sources.files {
            write(&package_copy.join(path), text)?;
        }
        for (path, bytes) in &sources.assets {
            write(&package_copy.join(path), bytes)?;
        }
        let json = self.run_rustdoc(reference, crates, target, &package_copy)?;
        let mut programs = doctests::parse(&json, target, self.toolchain.host())
            .map_err(|problem| self.listing_error(problem))?;

        // rustdoc has compiled nothing. Find out how the `compile_fail` and `ignore` examples
        // behave with the reference, in the folder in which public tests are built.
        let is_secret = false;
        let root = self.write_test_root(reference, is_secret)?;
        for listed in &mut programs {
            self.try_compile_fail_and_ignored(reference, crates, listed, &root)?;
        }
        Ok(programs)
    }

    /// Returns rustdoc's list of the examples of `target`, whose package is in `root`, as JSON.
    fn run_rustdoc(
        &self,
        reference: &Admitted,
        crates: &Crates,
        target: &Target,
        root: &Path,
    ) -> Result<Vec<u8>, BuildError> {
        // This compiler job is never run. It only supplies the flags and variables for rustdoc.
        let job = self.example_job(reference, crates, root);
        let mut command = doctests::listing_command(self.toolchain, target, root);
        let rustdoc = command.get_program().to_owned();
        let output = command
            .args(job.args.iter().filter(|flag| applies_to_rustdoc(flag)))
            .envs(job.env)
            .output()
            .map_err(|error| {
                self.listing_error(format!("cannot run `{}`: {error}", rustdoc.display()))
            })?;

        if !output.status.success() {
            let log = String::from_utf8_lossy(&output.stderr);
            return Err(self.listing_error(format!("rustdoc failed:\n{}", log.trim_end())));
        }
        Ok(output.stdout)
    }

    /// Compiles each `compile_fail` or `ignore` example of `listed` with the `reference`.
    ///
    /// For a `compile_fail` example, records the offsets of its unresolved names. Those errors are
    /// intended, whereas any other unresolved name will mean that a submission lacks an item.
    ///
    /// An ignored example that does not compile is removed from the list of tests.
    fn try_compile_fail_and_ignored(
        &self,
        reference: &Admitted,
        crates: &Crates,
        listed: &mut Listed,
        root: &Path,
    ) -> Result<(), BuildError> {
        for example in &mut listed.examples {
            if example.expects == Expectation::CompileFail {
                let outcome = self.compile_alone(reference, crates, example, root)?;
                let path = file(example);
                example.unresolved = error_messages(&outcome)
                    .into_iter()
                    .filter(is_unresolved)
                    .filter_map(|error| offset_in(&error, &path))
                    .collect();
            } else if listed.ignored.contains(&example.test) {
                // `ignore` also marks fragments that were never meant to compile.
                let outcome = self.compile_alone(reference, crates, example, root)?;
                if !outcome.termination.success() {
                    listed.tests.retain(|test| *test != example.test);
                }
            }
        }
        Ok(())
    }

    /// Returns the error for a `problem` that keeps the examples from being listed.
    fn listing_error(&self, problem: impl Display) -> BuildError {
        let text = format!("{problem}\nto grade no doctests, set `kinds` under `[tests]`");
        self.checks_error(&text, Vec::new())
    }
}

/// Returns whether a compiler flag names a crate, a configuration option or a search path.
fn applies_to_rustdoc(flag: &OsStr) -> bool {
    let bytes = flag.as_encoded_bytes();
    ["--extern=", "--cfg=", "-L"]
        .iter()
        .any(|prefix| bytes.starts_with(prefix.as_bytes()))
}
