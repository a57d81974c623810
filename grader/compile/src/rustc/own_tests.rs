//! Compiles a target of a submission with the tests that the student has written in it.

use super::failed_call::{error_messages, errors};
use super::restrictions::{outside_file, write_sources};
use super::unit_tests::Subject;
use super::{BuildError, Builder, Crates, TestProgram, flag, write};
use crate::harness;
use crate::own_tests::OwnTarget;
use crate::partial::Losses;
use moulinette_course::suite::Target;
use moulinette_submission::policy::Admitted;

impl Builder<'_> {
    /// Compiles the submission's `target` with libtest. Returns the program, and its tests without
    /// `#[ignore]`. As under cargo, one error costs the whole program.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if the target does not compile, and [`BuildError::Refused`] if
    /// it has forbidden unsafe code or includes a file from outside the crate.
    pub(crate) fn own_test_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &OwnTarget,
    ) -> Result<(TestProgram, Vec<String>), BuildError> {
        let OwnTarget { kind, name, entry } = target;
        let mut sources = admitted.sources().clone();
        if let Some(reason) = sources.skipped.get(entry) {
            let problem = format!("`{entry}` cannot be read: {}", reason.text);
            return Err(self.checks_error(&problem, Vec::new()));
        }

        let import = format!("\nextern crate {};\n", harness::alias(&sources));
        *sources.files.entry(entry.clone()).or_default() += &import;

        let file_name = format!("own-{kind:?}-{name}");
        let root = self.directory.join(&file_name);
        for (path, bytes) in self.suite.public_files() {
            write(&root.join(path), bytes)?;
        }
        write_sources(&root, &sources, admitted)?;

        let as_course_target = Target {
            kind: *kind,
            name: name.clone(),
            path: entry.clone(),
            edition: self.edition(admitted.manifest(), None),
            has_tests: true,
            has_doctests: false,
        };
        let subject = Subject {
            admitted,
            crates,
            target: &as_course_target,
            entry,
            is_secret: false,
        };
        let output = self.out().join(file_name);
        let mut job = self.unit_test_job(subject, &root);
        job.args.extend([
            flag("--emit=dep-info=-,link=", &output),
            flag("--out-dir=", &self.out()),
            root.join(entry).into(),
        ]);

        let outcome = self.run(&job, &output)?;
        if self.files_read(&outcome, &root).is_none() {
            return Err(BuildError::Refused(vec![outside_file(entry)]));
        }
        self.check_submitted_part(&outcome, &root, |_| false)?;
        if !outcome.termination.success() {
            let errors = errors(&error_messages(&outcome), &outcome, &root, entry);
            return Err(self.checks_error("the tests do not compile", errors));
        }

        let program = self.finish_test_program(&output, root, Losses::default())?;
        let ignored = self.list_tests(&program.path, &["--ignored"])?;
        let mut names = Vec::from_iter(program.listed.iter().cloned());
        names.retain(|name| !ignored.contains(name));
        Ok((program, names))
    }
}
