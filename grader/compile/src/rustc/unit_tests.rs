//! Compiles a library or program of a submission with the course's unit tests.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;

use sandbox::{Job, Outcome};

use super::failed_call::errors;
use super::manifest_settings::add_program_variables;
use super::restrictions::{outside_file, unsafe_code, warn_of_unsafe_code, write_sources};
use super::test_program::is_test_data;
use super::{BuildError, Builder, Compilation, Crates, Purpose, TestProgram, flag, write};
use crate::diagnostics::{self, Message};
use crate::macros::Macros;
use crate::partial::Editable;
use crate::units::{self, Merge, Merged};
use moulinette_course::suite::Target;
use moulinette_course::suite::extracted::UnitTests;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::Sources;

/// The code of the error for a name that is defined twice.
const DUPLICATE_DEFINITION: &str = "E0428";

/// A crate of a submission that the course's unit tests are compiled into.
#[derive(Clone, Copy)]
pub(super) struct Subject<'a> {
    pub admitted: &'a Admitted,
    /// The submission's compiled crates.
    pub crates: &'a Crates,
    /// The course's crate that the tests come from.
    pub target: &'a Target,
    /// The root file of the submission's crate.
    pub entry: &'a str,
    /// Whether the tests are secret, and so get the secret files.
    pub is_secret: bool,
}

impl Builder<'_> {
    /// Returns the unit tests of `target` in the `reference`.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if they cannot be copied into a submission.
    pub(crate) fn extract_unit_tests(
        &self,
        reference: &Admitted,
        target: &Target,
    ) -> Result<UnitTests, BuildError> {
        let secret = &self.suite.secret;
        let mut sources = reference.sources().clone();
        let work = &self.suite.test_work;
        sources.files.extend(work.without_helpers.clone());
        sources.files.retain(|path, _| !secret.contains(path));

        let is_provided = |path: &str| secret.contains(path) || is_test_data(reference, path);
        let mut tests = units::extract(
            &sources,
            &target.path,
            &self.unit_cfg(reference),
            work.shared.get(&target.path).cloned().unwrap_or_default(),
            is_provided,
        )
        .map_err(|problem| self.checks_error(&problem.to_string(), Vec::new()))?;

        let of_students = Macros::of(work.helpers.values().map(|file| &file.code)).defined;
        tests
            .tested_macros
            .extend(&of_students & &units::macros_of(&tests).called);
        Ok(tests)
    }

    /// Compiles the `merged` sources into a test program, and disables the course's tests that do
    /// not compile.
    ///
    /// `merged` is the result of applying `merge`. It has the submission's files, which now
    /// `include!` the course's tests, and the files with those tests.
    ///
    /// After each compiler call, the submission is refused if it has included a file from outside
    /// its folder, or if its own files have forbidden unsafe code.
    pub(super) fn compile_merged(
        &self,
        subject: Subject<'_>,
        merge: &Merge<'_>,
        merged: &Merged,
        output: &Path,
    ) -> Result<TestProgram, BuildError> {
        let admitted = subject.admitted;
        let Merge {
            root, entry, alias, ..
        } = *merge;
        let submitted = Sources {
            files: merged.submitted.clone(),
            ..admitted.sources().clone()
        };
        write_sources(root, &submitted, admitted)?;
        let mut data_files = self.course_data(admitted, &submitted, subject.is_secret);
        for (path, text) in &merge.tests.included {
            data_files.insert(path, text.as_bytes());
        }
        for (path, bytes) in &data_files {
            write(&root.join(path), bytes)?;
        }

        let mut job = self.unit_test_job(subject, root);
        job.args.extend([
            flag("--emit=dep-info=-,link=", output),
            flag("--out-dir=", &self.out()),
            root.join(entry).into(),
        ]);

        let is_from_course =
            |file: &str| merged.course.contains_key(file) || data_files.contains_key(file);
        let files_read = RefCell::new(Vec::new());
        let compile = || {
            let outcome = self.run(&job, output)?;
            let Some(paths) = self.files_read(&outcome, root) else {
                return Err(BuildError::Refused(vec![outside_file(entry)]));
            };
            files_read.replace(paths);
            self.check_submitted_part(&outcome, root, is_from_course)?;
            Ok(outcome)
        };

        // Only the course's files are edited.
        let (folder, files) = editable_files(merged);
        let editable = Editable {
            root,
            folder,
            files: &files,
            entry: None,
            stub_function: &format!("::{alias}::unavailable"),
            role: self.test_role(),
        };
        let disabled_parts = self.compile_editing(&editable, compile);

        let own_paths = files_read
            .take()
            .into_iter()
            .filter(|it| !is_from_course(it));
        let own_files = own_paths.map(|path| (path.clone(), path)).collect();
        let purpose = Purpose::Tests {
            is_secret: subject.is_secret,
        };
        let compilation = Compilation::record(admitted, &job, (root, entry), purpose, own_files);

        self.remove_secret_sources(root, subject.is_secret)?;
        Ok(TestProgram {
            compilation: compilation?,
            ..self.finish_test_program(output, root.to_owned(), disabled_parts?)?
        })
    }

    /// Returns the course's files that are written next to the `submitted` ones: test data, and
    /// files that the submission lacks. Secret files are included if `is_secret` is set.
    pub(super) fn course_data(
        &self,
        admitted: &Admitted,
        submitted: &Sources,
        is_secret: bool,
    ) -> BTreeMap<&str, &[u8]> {
        let mut data = BTreeMap::new();
        for (path, bytes) in self.suite.files_for(is_secret) {
            let is_submitted =
                submitted.files.contains_key(path) || submitted.assets.contains_key(path);
            if is_test_data(admitted, path) || !is_submitted {
                data.insert(path, bytes);
            }
        }
        data
    }

    /// Returns the job for the unit tests in `subject`. The caller adds the input and output.
    pub(super) fn unit_test_job(&self, subject: Subject<'_>, root: &Path) -> Job {
        let Subject {
            admitted,
            crates,
            target,
            entry,
            ..
        } = subject;
        let mut job = self.test_job(admitted, crates, &target.crate_name(), root);

        let is_library = admitted.targets().library.as_deref() == Some(entry);
        let edition = self.edition(admitted.manifest(), (!is_library).then_some(entry));
        job.args.push(format!("--edition={edition}").into());
        if !is_library {
            add_program_variables(&mut job, &target.name);
        }

        // Link the dependencies and the submission's library, which cannot import itself.
        let no_own_crates = Crates::default();
        let own_crates = if is_library { &no_own_crates } else { crates };
        self.add_manifest_settings(&mut job, admitted.manifest(), own_crates);

        // Link the prebuilt dev-dependencies, and nothing more from the submission. A name can
        // stand for only one version of a crate.
        let imported = self.importable_libraries(admitted.manifest());
        let mut dev = self.find_libraries(admitted.manifest().dev_dependencies());
        dev.retain(|library| imported.iter().all(|it| it.name != library.name));
        dev.extend(self.kit.dev.clone());
        dev.retain(|library| {
            let mut namesakes = imported.iter().filter(|it| it.name == library.name);
            !namesakes.any(|it| it.package == library.package)
        });
        self.link_crates(&mut job, &no_own_crates, &[&dev]);

        warn_of_unsafe_code(&mut job, admitted.exercise());
        job.args.push("--cap-lints=allow".into());
        job
    }

    /// Fails if the compiler reports unsafe code in the submission's files, or a name that is
    /// defined twice.
    ///
    /// A duplicate name is fatal because the usual remedy, disabling the course's item, would let
    /// the submission's item of that name take its place.
    pub(super) fn check_submitted_part(
        &self,
        outcome: &Outcome,
        root: &Path,
        is_from_course: impl Fn(&str) -> bool,
    ) -> Result<(), BuildError> {
        let messages = diagnostics::read(&outcome.stderr);

        let is_about_course = |message: &Message| {
            let mut spans = message.spans.iter();
            spans.any(|span| span.primary && is_from_course(&span.file))
        };
        let mut about_submission = messages.clone();
        about_submission.retain(|message| !is_about_course(message));
        let findings = unsafe_code(&about_submission, root);
        if !findings.is_empty() {
            return Err(BuildError::Refused(findings));
        }

        // Unsafe code is only a warning in this build. If some messages could not be read, such a
        // warning may be among them, so the build cannot be accepted.
        if outcome.termination.success() && has_unread_messages(outcome) {
            let problem = "the compiler's messages are too long to be checked";
            return Err(self.checks_error(problem, Vec::new()));
        }

        let mut clashes = messages;
        clashes.retain(|message| message.code == DUPLICATE_DEFINITION);
        if let Some(first) = clashes.first() {
            return Err(self.checks_error(&first.rendered, errors(&clashes, outcome, root, "")));
        }
        Ok(())
    }

    /// Returns the configuration of a build of unit tests, without `test`.
    pub(super) fn unit_cfg(&self, admitted: &Admitted) -> Cfg {
        let manifest = admitted.manifest();
        let mut features = manifest.features();
        features.extend(self.suite.features.iter().map(String::as_str));
        self.cfg(manifest, &features)
    }
}

/// Returns the folder that holds all the course's test code, which is `src` or the root, and the
/// files of that code by path relative to the folder.
fn editable_files(merged: &Merged) -> (&'static str, Vec<(String, String)>) {
    let is_all_in_src = merged.course.keys().all(|path| path.starts_with("src/"));
    let prefix = if is_all_in_src { "src/" } else { "" };

    let mut files = Vec::new();
    for (path, text) in &merged.course {
        files.push((path[prefix.len()..].to_owned(), text.clone()));
    }
    (prefix.trim_end_matches('/'), files)
}

/// Returns whether the compiler's output was cut off, or has a diagnostic that is too long to read.
fn has_unread_messages(outcome: &Outcome) -> bool {
    let mut lines = outcome.stderr.split(|byte| *byte == b'\n');
    outcome.truncated
        || lines.any(|line| line.starts_with(b"{") && line.len() > diagnostics::MAX_LINE_BYTES)
}
