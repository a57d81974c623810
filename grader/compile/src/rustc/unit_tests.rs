//! Compiles a library or program of a submission with the course's unit tests.

use std::collections::BTreeMap;
use std::path::Path;

use sandbox::Outcome;

use super::library::{UNSAFE_LINTS, outside_file, unsafe_code, write_sources};
use super::{BuildError, Builder, Crates, TestProgram, errors, flag, write};
use crate::diagnostics::{self, Message};
use crate::harness;
use crate::partial::Editable;
use crate::units::{self, Merge, Merged};
use moulinette_course::extracted::UnitTests;
use moulinette_course::listing::{Listed, TargetKind};
use moulinette_course::suite::Target;
use moulinette_model::exercise::Module;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::Sources;

impl Builder<'_> {
    /// Returns the unit tests of `target` in the `reference`, or else a problem of the course.
    pub fn extract_unit_tests(
        &self,
        reference: &Admitted,
        target: &Target,
    ) -> Result<UnitTests, String> {
        let mut sources = reference.sources().clone();
        sources
            .files
            .retain(|path, _| !self.suite.secret.contains(path));
        let is_provided =
            |path: &str| self.suite.secret.contains(path) || is_test_data(reference, path);
        units::extract(
            &sources,
            &target.path,
            &self.unit_cfg(reference),
            is_provided,
        )
        .map_err(|error| error.to_string())
    }

    /// Compiles `target` with the unit tests of `listed` in place of the submission's own.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if no part of it compiles, and [`BuildError::Refused`] if code
    /// of the submission that only this build compiles is against the policy.
    pub fn unit_test_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        (target, listed): (&Target, &Listed),
    ) -> Result<TestProgram, BuildError> {
        let (sources, alias) = (admitted.sources(), harness::alias(admitted.sources()));
        let is_first = self.suite.targets.first() == Some(target);
        let moved = admitted
            .manifest()
            .entry(sources, &admitted.exercise().entry);
        let entry = moved
            .filter(|_| is_first)
            .unwrap_or_else(|| target.path.clone());
        if !sources.files.contains_key(&entry) {
            return Err(self.checks_error(&format!("the file `{entry}` is missing"), Vec::new()));
        }
        let merge = Merge {
            tests: &listed.unit_tests,
            files: &sources.files,
            entry: &entry,
            cfg: &self.unit_cfg(admitted),
            alias: &alias,
            root: &self
                .directory
                .join(format!("unit-{:?}-{}", target.kind, target.name)),
        };
        let compile =
            |merged: &Merged| self.compile_merged(admitted, crates, target, &merge, merged);
        let merged = merge.apply(false);
        let mut program = match compile(&merged) {
            // Such a crate has no `main` either, so only the linker complains.
            Err(BuildError::Checks { .. })
                if modules::is_configured_out(&sources.files[&entry], merge.cfg) =>
            {
                let text = format!(
                    "a `#![cfg]` attribute in `{entry}` removes the whole crate, with its tests"
                );
                Err(self.checks_error(&text, Vec::new()))
            }
            // The submission's `cfg(test)` fields or statements may need its other test items.
            Err(error @ BuildError::Checks { .. }) => match merge.apply(true) {
                with_helpers if with_helpers != merged => compile(&with_helpers),
                _ => Err(error),
            },
            program => program,
        }?;
        for test in &listed.tests {
            if let Some(module) = units::missing_module(merge.tests, test, &program.listed, &alias)
            {
                let reason = format!(
                    "the test belongs in the module `{module}`, which is missing or made by a macro"
                );
                program.absent.insert(test.clone(), reason);
            }
        }
        program
            .listed
            .retain(|test| !test.ends_with(&alias) && !program.absent.contains_key(test));
        Ok(program)
    }

    fn compile_merged(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
        merge: &Merge<'_>,
        merged: &Merged,
    ) -> Result<TestProgram, BuildError> {
        let Merge {
            root, entry, alias, ..
        } = *merge;
        let submitted = Sources {
            files: merged.submitted.clone(),
            ..admitted.sources().clone()
        };
        write_sources(root, &submitted, admitted.exercise())?;
        let is_submitted =
            |path| submitted.files.contains_key(path) || submitted.assets.contains_key(path);
        let given = self.suite.files_for(false);
        let mut data: BTreeMap<_, _> = given
            .filter(|(path, _)| is_test_data(admitted, path) || !is_submitted(*path))
            .collect();
        data.extend(
            merge
                .tests
                .included
                .iter()
                .map(|(path, text)| (&**path, text.as_bytes())),
        );
        for (path, bytes) in &data {
            write(&root.join(path), bytes)?;
        }

        let output = self.out().join(root.file_name().unwrap_or_default());
        let mut job = self.test_job(admitted, crates, &target.crate_name(), root);
        let none = Crates::default();
        let linked = if target.kind == TargetKind::Lib {
            &none
        } else {
            crates
        };
        self.add_manifest_settings(&mut job, admitted.manifest(), linked);
        self.link_crates(&mut job, &none, &[&self.kit.dev]);
        // `--forbid` would apply to the course's tests too.
        let forbids_unsafe = !admitted.exercise().may_use(Module::Unsafe);
        let lints = UNSAFE_LINTS.iter().filter(|_| forbids_unsafe);
        job.args
            .extend(lints.map(|lint| format!("--force-warn={lint}").into()));
        job.args.extend([
            "--cap-lints=allow".into(),
            flag("--emit=dep-info=-,link=", &output),
            flag("--out-dir=", &self.out()),
            root.join(entry).into(),
        ]);
        let compile = || {
            let outcome = self.run(&job, &output)?;
            if self.files_read(&outcome, root).is_none() {
                return Err(BuildError::Refused(vec![outside_file(entry)]));
            }
            let is_ours = |file: &str| merged.course.contains_key(file) || data.contains_key(file);
            self.check_submitted_part(&outcome, root, is_ours)
                .map(|()| outcome)
        };
        let in_src = merged.course.keys().all(|path| path.starts_with("src/"));
        let files = merged.course.iter();
        let files = files.map(|(path, text)| {
            (
                path[if in_src { "src/".len() } else { 0 }..].to_owned(),
                text.clone(),
            )
        });
        let editable = Editable {
            root,
            folder: if in_src { "src" } else { "" },
            files: &files.collect::<Vec<_>>(),
            entry: None,
            stub: &format!("::{alias}::unavailable"),
            role: self.test_role(),
        };
        let lost = self.compile_editing(&editable, compile)?;
        let path = self.keep(&output, "debug/deps")?;
        Ok(TestProgram {
            listed: self.list_tests(&path, &[])?.into_iter().collect(),
            path,
            root: root.to_owned(),
            lost,
            ..TestProgram::default()
        })
    }

    /// Fails if the compiler reports unsafe code outside the course's files, or a name that is
    /// defined twice. Disabling the course's item would let the submission's take its place.
    fn check_submitted_part(
        &self,
        outcome: &Outcome,
        root: &Path,
        is_ours: impl Fn(&str) -> bool,
    ) -> Result<(), BuildError> {
        let messages = diagnostics::read(&outcome.stderr);
        let is_in_tests = |message: &Message| {
            message
                .spans
                .iter()
                .any(|span| span.primary && is_ours(&span.file))
        };
        let submitted: Vec<_> = messages
            .iter()
            .filter(|it| !is_in_tests(it))
            .cloned()
            .collect();
        let findings = unsafe_code(&submitted, root);
        if !findings.is_empty() {
            return Err(BuildError::Refused(findings));
        }
        // A warning does not stop the build, so none may be overlooked.
        let printed = outcome.stderr.split(|byte| *byte == b'\n');
        let warnings = printed
            .filter(|line| line.starts_with(b"{") && line.len() > diagnostics::MAX_LINE_BYTES);
        if outcome.termination.success() && (outcome.truncated || warnings.count() > 0) {
            return Err(self.checks_error(
                "the compiler's messages are too long to be checked",
                Vec::new(),
            ));
        }
        let clashes: Vec<_> = messages
            .into_iter()
            .filter(|message| message.code == "E0428")
            .collect();
        match clashes.first() {
            Some(clash) => {
                Err(self.checks_error(&clash.rendered, errors(&clashes, outcome, root, "")))
            }
            None => Ok(()),
        }
    }

    /// Returns the configuration of a build of unit tests, without `test`.
    fn unit_cfg(&self, admitted: &Admitted) -> Cfg {
        let manifest = admitted.manifest();
        let mut features = manifest.features();
        features.extend(self.suite.features.iter().map(String::as_str));
        let assertions = manifest.test_setting(|profile| profile.debug_assertions);
        Cfg::new(self.toolchain.host(), &features, assertions.unwrap_or(true))
    }
}

/// Returns whether the course's file at `path` replaces a submitted one.
fn is_test_data(admitted: &Admitted, path: &str) -> bool {
    let data = admitted.exercise().tests.data.iter().map(String::as_str);
    data.chain(["tests"])
        .any(|place| Path::new(path).starts_with(place))
}
