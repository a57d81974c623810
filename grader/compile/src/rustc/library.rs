//! Compiles the library and the programs of a submission, with the settings of its manifest.
//!
//! The *policy* is the set of rules on what a submission may use. A *finding* is a remark about its
//! files, such as a violation of the policy or a compiler warning.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use sandbox::{Job, Termination};

use super::failed_call::errors;
use super::manifest_settings::add_program_variables;
use super::restrictions::{UNSAFE_LINTS, outside_file, unsafe_code, write_sources};
use super::{BuildError, Builder, Compilation, Crates, Purpose, causes, dead_code, flag, flags};
use crate::diagnostics::{self, Message};
use crate::{program_stand_in, shims};
use moulinette_model::exercise::Module;
use moulinette_model::locale::msg;
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::verdict::{BROKEN_PROGRAM, Finding, FindingKind};
use moulinette_submission::fragments::find_stub_lines;
use moulinette_submission::modules;
use moulinette_submission::policy::{Admitted, rules};
use moulinette_submission::sources::Sources;

/// The result of compiling a submission.
#[derive(Debug)]
pub enum Compiled {
    /// The submission compiles.
    Built {
        /// The compiled files.
        crates: Crates,
        /// The policy violations, compiler warnings and missing documentation that were found.
        findings: Vec<Finding>,
    },
    /// The submission does not compile.
    Rejected(Vec<CompileError>),
    /// The policy forbids running the submission.
    Refused(Vec<Finding>),
}

/// The kind of output that compiling a submission should produce.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Emit {
    /// The compiler generates libraries and executables.
    Code,
    /// The compiler produces only diagnostics and metadata, like `cargo check`.
    Metadata,
}

/// One crate of a submission that is to be compiled: the library or a program.
#[derive(Clone, Copy)]
pub(super) struct Unit<'a> {
    /// The name of the program, or `None` for the library.
    pub(super) program: Option<&'a str>,
    /// The root file, relative to `root`.
    entry: &'a str,
    root: &'a Path,
    pub(super) emit: Emit,
    /// An edition to use in place of the manifest's.
    edition: Option<&'a str>,
}

impl Builder<'_> {
    /// Compiles the library and the programs of the submission `admitted`, and applies the policy
    /// to the files that the compiler read. `emit` says whether to generate code or only to
    /// type-check.
    ///
    /// A program that is missing or does not compile gets a [stand-in](program_stand_in). The
    /// submission is rejected only if its library does not compile, or if no crate compiles.
    ///
    /// # Errors
    /// Fails only on a fault of the host or the sandbox.
    pub fn submission(&self, admitted: &Admitted, emit: Emit) -> Result<Compiled, BuildError> {
        if let Some(error) = &admitted.manifest().error {
            return Ok(Compiled::Rejected(vec![error.clone()]));
        }

        // A folder of its own, so that submitted paths cannot collide with the grader's.
        let root = self.directory.join("crate");
        write_sources(&root, admitted.sources(), admitted)?;

        let units = self.units(admitted, &root, emit);

        let mut crates = Crates::in_directory(self.directory);
        let mut findings = match self.compile_path_crates(admitted)? {
            Ok(findings) => findings,
            Err(failure) => return Ok(failure),
        };
        for &unit in &units {
            let mut unit_findings = match self.compile_unit(admitted, unit, &mut crates)? {
                Ok(unit_findings) => unit_findings,
                Err(failure) => return Ok(failure),
            };
            // A module may be part of several crates.
            unit_findings.retain(|finding| !findings.contains(finding));
            findings.extend(unit_findings);

            let is_broken = unit
                .program
                .is_some_and(|name| crates.unavailable.contains_key(name));
            if !is_broken {
                self.add_output(unit, &mut crates)?;
            }
        }
        if crates.unavailable.len() == units.len() {
            return Ok(Compiled::Rejected(program_stand_in::list_errors(
                &crates.unavailable,
            )));
        }

        for program in &admitted.exercise().programs {
            if admitted.targets().program(&program.name).is_none() {
                crates.unavailable.insert(program.name.clone(), Vec::new());
            }
        }
        for name in crates.unavailable.keys() {
            let path = self.directory.join("debug").join(name);
            crates.programs.insert(name.clone(), path.clone());
            program_stand_in::write(name, &path)
                .map_err(|source| BuildError::Write { path, source })?;
        }

        findings.extend(self.scan_work_files(admitted));

        // Compile the library again with the exercise's shims, which give the checks access to
        // private fields. The library is always the first unit.
        if crates.library.is_some() {
            self.rebuild_with_shims(admitted, units[0])?;
        }
        Ok(Compiled::Built { crates, findings })
    }

    /// Returns the policy's findings in the code that the student has written in test files.
    fn scan_work_files(&self, admitted: &Admitted) -> Vec<Finding> {
        let cfg = self.unit_cfg(admitted);
        let files = &admitted.sources().files;

        let mut paths = BTreeSet::new();
        for entry in &self.suite.work_files {
            let modules = modules::read(files, entry, &cfg).into_iter();
            paths.extend(modules.filter(|it| !it.is_test).map(|module| module.file));
        }

        // Files that are also modules of the library have been scanned already.
        paths.retain(|path| {
            let is_course_file = self.suite.files.contains_key(path);
            self.suite.work_files.contains(path) || !(is_course_file || path.starts_with("src/"))
        });
        if paths.is_empty() {
            return Vec::new();
        }
        admitted.scan_code(&Vec::from_iter(paths), &cfg)
    }

    /// Lists the crates of the submission `admitted` to compile: the library, and then the
    /// programs, which may import the library. `root` is the folder with the sources, and `emit`
    /// says whether to generate code or only to type-check.
    pub(super) fn units<'u>(
        &self,
        admitted: &'u Admitted,
        root: &'u Path,
        emit: Emit,
    ) -> Vec<Unit<'u>> {
        let targets = admitted.targets();
        let unit = |program, entry| Unit {
            program,
            entry,
            root,
            emit,
            edition: None,
        };

        let mut units = Vec::new();
        if let Some(entry) = &targets.library {
            let mut library = unit(None, entry.as_str());
            // If the reference has no library, the student has added this one. The unit tests of a
            // program are then linked with it, so generate its code even if the caller asked only
            // for metadata.
            if self.suite.library().is_none() {
                library.emit = Emit::Code;
            }
            units.push(library);
        }
        for program in &targets.programs {
            units.push(unit(Some(program.name.as_str()), program.path.as_str()));
        }

        // The submission has no root file at all. Compile the path that the exercise expects, so
        // that the compiler reports that file as missing.
        if targets.graded_root.is_none() {
            units = vec![unit(None, admitted.exercise().entry.as_str())];
        }
        units
    }

    /// Adds the file that compiling `unit` has produced to `crates`.
    pub(super) fn add_output(&self, unit: Unit<'_>, crates: &mut Crates) -> Result<(), BuildError> {
        match unit.program {
            None => crates.library = Some(self.output(unit)),
            // There is no executable to keep.
            Some(_) if unit.emit == Emit::Metadata => {}
            Some(name) => {
                let executable = self.keep(&self.output(unit), "debug")?;
                crates.programs.insert(name.to_owned(), executable);
            }
        }
        Ok(())
    }

    /// Like [`Self::submission`], but returns the compiled crates with all findings, including the
    /// findings of the policy phase. The inner error is the final result of a submission that is
    /// refused or does not compile.
    pub(crate) fn crates(
        &self,
        admitted: &Admitted,
        emit: Emit,
    ) -> Result<Result<(Crates, Vec<Finding>), RunResults>, BuildError> {
        let findings = admitted.findings().to_vec();
        Ok(match self.submission(admitted, emit)? {
            Compiled::Refused(findings) => Err(RunResults::Refused { findings }),
            Compiled::Rejected(errors) => Err(RunResults::BuildFailed { errors, findings }),
            Compiled::Built {
                crates,
                findings: more,
            } => Ok((crates, [findings, more].concat())),
        })
    }

    /// Compiles `unit`, the library or one program of the submission `admitted`, and returns the
    /// policy's findings and the compiler's warnings. `crates` has the submission's library if that
    /// is already compiled, and receives the record of the compiler call.
    ///
    /// The inner error is [`Compiled::Refused`] if the crate reads a file outside the submission or
    /// has forbidden unsafe code, and [`Compiled::Rejected`] if the library does not compile. The
    /// errors of a program are added to `crates`.
    pub(super) fn compile_unit(
        &self,
        admitted: &Admitted,
        unit: Unit<'_>,
        crates: &mut Crates,
    ) -> Result<Result<Vec<Finding>, Compiled>, BuildError> {
        let Unit { entry, root, .. } = unit;
        let output = self.output(unit);
        let job = self.unit_job(admitted, unit, crates);

        // If only lints that the student has allowed make the build fail, this compiles again with
        // these lints as warnings.
        let (outcome, mut messages) =
            self.run_lowering_lints(job.clone(), admitted.sources(), &output)?;

        // Drop the warnings that the exercise tolerates.
        let allowed_lints = &admitted.exercise().allowed_lints;
        messages.retain(|message| message.is_error() || !allowed_lints.contains(&message.code));

        // The policy applies whether or not the crate compiles.
        let Some(files_read) = self.files_read(&outcome, root) else {
            // The compiler read a file outside the submission. Its messages are dropped, because
            // they could quote that file.
            return Ok(Err(Compiled::Refused(vec![outside_file(entry)])));
        };
        let mut findings = self.policy_findings(admitted, &files_read, &messages, root);
        let has_forbidden_unsafe = findings
            .iter()
            .any(|finding| finding.rule == rules::UNSAFE.id);
        if has_forbidden_unsafe {
            return Ok(Err(Compiled::Refused(findings)));
        }

        if outcome.termination == Termination::Exited(0) && output.is_file() {
            let own_files = files_read.into_iter().map(|it| (it.clone(), it)).collect();
            let record =
                Compilation::record(admitted, &job, (root, entry), Purpose::Code, own_files)?;
            crates.compilations.extend(record);

            dead_code::remove_unavoidable(&mut messages, admitted, root);
            self.remove_messages_about_stubs(&mut messages, admitted, root);
            findings.extend(diagnostics::findings(&messages, root));
            return Ok(Ok(findings));
        }

        // The crate does not compile. Explain the errors that are due to a missing edition, or to a
        // difference from cargo such as a build script that is not run.
        let mut reasons = errors(&messages, &outcome, root, entry);
        if self.is_due_to_edition(admitted, unit, crates, &messages)? {
            reasons.insert(0, causes::unset_edition(admitted, self.course_edition()));
        } else {
            let host = self.toolchain.host();
            reasons = causes::insert(reasons, &messages, admitted, self.kit, host, root);
        }
        let Some(name) = unit.program else {
            return Ok(Err(Compiled::Rejected(reasons)));
        };

        findings.extend(
            reasons
                .first()
                .map(|error| note_broken_program(name, error)),
        );
        crates.unavailable.insert(name.to_owned(), reasons);
        Ok(Ok(findings))
    }

    /// Returns whether the submission fails to compile because its manifest names no edition, which
    /// means Rust 2015. To find out, this type-checks the crate `unit` again with the course's
    /// edition, and tests whether the first error among the compiler's `messages` goes away.
    fn is_due_to_edition(
        &self,
        admitted: &Admitted,
        unit: Unit<'_>,
        crates: &Crates,
        messages: &[Message],
    ) -> Result<bool, BuildError> {
        let manifest = admitted.manifest();

        // A key that the manifest lacks has the line number 0.
        let is_unset = manifest.has_package() && manifest.line(&["package", "edition"]) == 0;
        if !is_unset {
            return Ok(false);
        }
        let Some(first_error) = messages.iter().find(|message| message.is_error()) else {
            return Ok(false);
        };

        let with_course_edition = Unit {
            emit: Emit::Metadata,
            edition: Some(self.course_edition()),
            ..unit
        };
        let job = self.unit_job(admitted, with_course_edition, crates);
        let (_, remaining) =
            self.run_lowering_lints(job, admitted.sources(), &self.output(with_course_edition))?;

        // Editions word the same error differently, so compare the lines.
        let line_of = |error: &Message| {
            diagnostics::own_location(error, unit.root).map(|(file, line, _)| (file, line))
        };
        let mut errors = remaining.iter().filter(|message| message.is_error());
        Ok(!errors.any(|error| line_of(error) == line_of(first_error)))
    }

    /// Removes the `messages` about functions that are only `todo!()`. Their penalties would reward
    /// a student for deleting such a function. `root` is the folder with the submission's files.
    fn remove_messages_about_stubs(
        &self,
        messages: &mut Vec<Message>,
        admitted: &Admitted,
        root: &Path,
    ) {
        let cfg = self.cfg_of(admitted);
        let mut lines_by_file: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();

        messages.retain(|message| {
            let Some((file, line, _)) = diagnostics::own_location(message, root) else {
                return true;
            };
            // The messages about a path crate name that crate first.
            let prefix = self.kit.subject.as_ref().map(|it| format!("{}/", it.name));
            let path = file
                .strip_prefix(&prefix.unwrap_or_default())
                .unwrap_or(&file);
            let Some(text) = admitted.sources().files.get(path) else {
                return true;
            };

            let stub_lines = lines_by_file
                .entry(file)
                .or_insert_with(|| find_stub_lines(text, &cfg));
            !stub_lines.contains(&(line as usize))
        });
    }

    /// Returns the policy's findings for one compiled crate. If the compiler's `messages` report
    /// unsafe code, returns only the findings about unsafe code. Otherwise scans `files_read`, the
    /// files that the compiler read.
    fn policy_findings(
        &self,
        admitted: &Admitted,
        files_read: &[String],
        messages: &[Message],
        root: &Path,
    ) -> Vec<Finding> {
        let unsafe_uses = unsafe_code(messages, root);
        if !unsafe_uses.is_empty() {
            return unsafe_uses;
        }

        let manifest = admitted.manifest();
        let cfg = self.cfg(manifest, &self.features(manifest));
        admitted.scan_code(files_read, &cfg)
    }

    /// Compiles the submission's library, `unit`, again with the [`shims`] that the submission
    /// lacks, if there are any. A shim is a `pub` or an accessor that lets the checks read a
    /// private field.
    ///
    /// A failed compiler call writes no library, so the library without shims then stays in place.
    fn rebuild_with_shims(&self, admitted: &Admitted, unit: Unit<'_>) -> Result<(), BuildError> {
        // Use a separate folder for rustc's incremental state. In a shared folder, the builds with
        // and without shims would invalidate each other.
        let incremental_folder = self.incremental.map(|folder| folder.join("shims"));
        let builder = Builder {
            incremental: incremental_folder.as_deref(),
            ..*self
        };

        let files = admitted.sources().all_files();
        let mut is_stale = false;
        let compile = |with_shims: shims::Files| {
            let mut edited = admitted.clone();
            for (path, text) in with_shims
                .iter()
                .filter(|(path, text)| files[*path] != **text)
            {
                edited.edit(path, text);
            }

            let is_built = builder.rebuild(&edited, unit)?;
            is_stale = !is_built && !self.kit.rebuilt.is_empty();
            Ok::<_, BuildError>(is_built.then_some(()))
        };
        shims::apply(&admitted.exercise().shims, &files, compile)?;

        // A failed attempt may have replaced a path crate that the library depends on.
        if is_stale {
            builder.rebuild(admitted, unit)?;
        }
        Ok(())
    }

    /// Compiles the path crates and the library `unit` again. Returns whether all of them compile.
    fn rebuild(&self, admitted: &Admitted, unit: Unit<'_>) -> Result<bool, BuildError> {
        if self.compile_path_crates(admitted)?.is_err() {
            return Ok(false);
        }

        write_sources(unit.root, admitted.sources(), admitted)?;
        let job = self.unit_job(admitted, unit, &Crates::default());
        let (outcome, _) = self.run_lowering_lints(job, admitted.sources(), &self.output(unit))?;
        Ok(outcome.termination.success())
    }

    /// Returns the path at which the submission's compiled library is written in this working
    /// directory.
    pub fn library(&self) -> PathBuf {
        self.out()
            .join(format!("lib{}.rlib", self.suite.crate_name))
    }

    /// Returns the file that compiling `unit` writes.
    pub(super) fn output(&self, unit: Unit<'_>) -> PathBuf {
        let path = match unit.program {
            None => self.library(),
            Some(name) => self.out().join(name),
        };
        match unit.emit {
            Emit::Code => path,
            Emit::Metadata => path.with_extension("rmeta"),
        }
    }

    /// Returns the sandboxed call of rustc that compiles `unit`, the library or one program of the
    /// submission `admitted`. A program may import the submission's library, which is in `crates`.
    pub(super) fn unit_job(&self, admitted: &Admitted, unit: Unit<'_>, crates: &Crates) -> Job {
        let exercise = admitted.exercise();
        let is_library = unit.program.is_none();
        let crate_name = match unit.program {
            None => self.suite.crate_name.clone(),
            Some(name) => name.replace('-', "_"),
        };
        let mut job = self.job(&crate_name, unit.root);

        // If the exercise has race checks, let the runner preempt threads in this code.
        self.instrument(&mut job);

        // Optimise if the exercise asks for it, except in a build for debugging.
        let is_optimised = exercise.optimised && !self.has_debug_info;
        // An exercise with hidden checks or budgets has a runner, a program that calls the library.
        let has_runner = self.kit.judged.is_some();
        if is_optimised {
            job.args.push(flags::OPTIMISED.into());
        } else if is_library && has_runner && is_async(admitted.sources()) {
            // Generate the code of each `async fn` once, in the library. Otherwise, the runner and
            // every other program that calls such a function would generate the code again.
            job.args.push(flags::EAGER_CODEGEN.into());
        }

        // Link each program with the object file that reports when the program reaches the memory
        // or process limit.
        if !is_library {
            job.args
                .extend(crate::child_limits::flags(&self.kit.dependencies));
        }

        let crate_type = if is_library { "lib" } else { "bin" };
        let output_kind = match unit.emit {
            Emit::Code => "link",
            Emit::Metadata => "metadata",
        };
        job.args.extend([
            format!("--crate-type={crate_type}").into(),
            // The list of files that the compiler read goes to standard output, for the policy.
            flag(
                &format!("--emit=dep-info=-,{output_kind}="),
                &self.output(unit),
            ),
            // Missing documentation is reported as a finding.
            flags::MISSING_DOCS.into(),
        ]);
        if !exercise.may_use(Module::Unsafe) {
            for lint in UNSAFE_LINTS {
                job.args.push(format!("--forbid={lint}").into());
            }
        }

        // A program may have an edition of its own.
        let manifest = admitted.manifest();
        let program_root = unit.program.and(Some(unit.entry));
        let own_edition = self.edition(manifest, program_root);
        let edition = unit.edition.unwrap_or(&own_edition);
        job.args.push(format!("--edition={edition}").into());

        self.add_manifest_settings(&mut job, manifest, crates);
        self.add_cargo_variables(&mut job, manifest, unit.root);

        // These flags override the manifest's profile.
        if is_optimised && self.suite.has_cases {
            job.args.extend(flags::RELEASE.iter().map(Into::into));
        }
        if let Some(name) = unit.program {
            add_program_variables(&mut job, name);
        }
        job.args.push(flag("--out-dir=", &self.out()));
        job.args.push(unit.root.join(unit.entry).into());
        job
    }
}

/// Returns a finding that shows the `error` of the program `name`, which perhaps no check needs.
fn note_broken_program(name: &str, error: &CompileError) -> Finding {
    Finding {
        kind: FindingKind::Files,
        rule: BROKEN_PROGRAM.to_owned(),
        file: error.file.clone(),
        line: error.line,
        column: 0,
        message: msg!(
            "files-broken-program",
            program = name,
            error = error.message.as_str()
        ),
        reached_from: Vec::new(),
    }
}

fn is_async(sources: &Sources) -> bool {
    sources.files.values().any(|text| text.contains("async fn"))
}
