//! Compiles an integration test in whose files students write code.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;

use super::restrictions::{outside_file, warn_of_unsafe_code, write_sources};
use super::{
    BuildError, Builder, Compilation, Crates, Purpose, TestProgram, flag, is_test_data, write,
};
use crate::harness;
use crate::partial::Editable;
use crate::units::{self, MergedWork, WorkMerge};
use moulinette_course::suite::Target;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::Sources;

impl Builder<'_> {
    /// Compiles the course's integration test `target` with the student's code in its work files.
    /// Tests that need an item which the submission lacks are disabled. The program gets the secret
    /// files if `is_secret` is set.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if the student's code in this program does not compile, and
    /// [`BuildError::Refused`] if that code is against the policy.
    pub(crate) fn work_test_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
        is_secret: bool,
    ) -> Result<TestProgram, BuildError> {
        if let Some(reason) = admitted.sources().skipped.get(&target.path) {
            let problem = format!("`{}` cannot be read: {}", target.path, reason.text);
            return Err(self.checks_error(&problem, Vec::new()));
        }

        let alias = harness::alias(admitted.sources());
        let access = if is_secret { "secret" } else { "public" };
        let name = format!("work-{access}-{}", target.crate_name());
        let root = self.directory.join(&name);

        let folder = target.path.split('/').next().unwrap_or_default();
        let merge = WorkMerge {
            course: &self.course_code(folder, is_secret),
            submitted: &admitted.sources().files,
            work_files: &self.suite.work_files,
            entry: &target.path,
            cfg: &self.unit_cfg(admitted),
            library_name: &self.suite.crate_name,
            alias: &alias,
            root: &root,
        };
        let mut merged = merge.apply();
        if let Some(text) = merged.course.get_mut(&merged.entry) {
            *text += &self.root_imports(text, &alias);
        }
        self.write_work_root(admitted, &merged, &root, is_secret)?;

        let output = self.out().join(name);
        let mut job = self.test_job(admitted, crates, &target.crate_name(), &root);
        warn_of_unsafe_code(&mut job, admitted.exercise());
        job.args.extend([
            format!("--edition={}", target.edition).into(),
            "--cap-lints=allow".into(),
            flag("--emit=dep-info=-,link=", &output),
            flag("--out-dir=", &self.out()),
            root.join(&merged.entry).into(),
        ]);
        let mut own = self.find_libraries(admitted.manifest().dev_dependencies());
        own.extend(self.importable_libraries(admitted.manifest()));
        self.link_crates(&mut job, crates, &[&own, &self.kit.allowed, &self.kit.dev]);

        let files_read = RefCell::new(Vec::new());
        let compile = || {
            let outcome = self.run(&job, &output)?;
            let Some(paths) = self.files_read(&outcome, &root) else {
                return Err(BuildError::Refused(vec![outside_file(&target.path)]));
            };
            files_read.replace(paths);
            self.check_submitted_part(&outcome, &root, |file| merged.course.contains_key(file))?;
            Ok(outcome)
        };

        // Only the course's files are edited.
        let below_folder = |path: &str| path[folder.len() + 1..].to_owned();
        let mut files = Vec::new();
        for (path, text) in &merged.course {
            files.push((below_folder(path), text.clone()));
        }
        let editable = Editable {
            root: &root,
            folder,
            files: &files,
            entry: Some(&below_folder(&merged.entry)),
            stub_function: &format!("::{alias}::unavailable"),
            role: self.test_role(),
        };
        let disabled_parts = self.compile_editing(&editable, compile);

        let mut own_files = BTreeMap::new();
        for path in files_read.take() {
            let is_submitted = merged.submitted.contains_key(&path)
                || admitted.sources().assets.contains_key(&path);
            let is_replaced = self.suite.files.contains_key(&path) && is_test_data(admitted, &path);
            if is_submitted && (!is_replaced || self.suite.work_files.contains(&path)) {
                own_files.insert(path.clone(), units::hide_grader_edits(&path, &alias));
            }
        }
        let source = (root.as_path(), merged.entry.as_str());
        let purpose = Purpose::Tests { is_secret };
        let compilation = Compilation::record(admitted, &job, source, purpose, own_files);
        self.remove_secret_sources(&root, is_secret)?;

        match disabled_parts {
            Ok(disabled_parts) => Ok(TestProgram {
                compilation: compilation?,
                ..self.finish_test_program(&output, root, disabled_parts)?
            }),
            // The student's code could include a secret test, which a finding would then quote.
            Err(BuildError::Refused(_)) if is_secret => {
                Err(self.checks_error("the policy refuses the code", Vec::new()))
            }
            Err(BuildError::Refused(mut findings)) => {
                for finding in &mut findings {
                    finding.file = units::hide_grader_edits(&finding.file, &alias);
                }
                Err(BuildError::Refused(findings))
            }
            Err(error) => Err(error),
        }
    }

    /// Returns the text of each of the course's Rust files in `folder`, by path in the crate.
    fn course_code(&self, folder: &str, is_secret: bool) -> BTreeMap<String, String> {
        let mut texts = BTreeMap::new();
        for (path, bytes) in self.suite.files_for(is_secret) {
            if Path::new(path).starts_with(folder)
                && path.ends_with(".rs")
                && let Ok(text) = str::from_utf8(bytes)
            {
                texts.insert(path.to_owned(), text.to_owned());
            }
        }
        texts
    }

    /// Writes the student's part of the `merged` sources into `root`, with the data of the tests.
    fn write_work_root(
        &self,
        admitted: &Admitted,
        merged: &MergedWork,
        root: &Path,
        is_secret: bool,
    ) -> Result<(), BuildError> {
        let submitted = Sources {
            files: merged.submitted.clone(),
            ..admitted.sources().clone()
        };
        write_sources(root, &submitted, admitted)?;

        for (path, bytes) in self.course_data(admitted, &submitted, is_secret) {
            if !self.suite.work_files.contains(path) {
                write(&root.join(path), bytes)?;
            }
        }
        Ok(())
    }
}
