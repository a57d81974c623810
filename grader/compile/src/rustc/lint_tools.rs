//! Runs clippy and rustfmt in the sandbox, for the [lints](crate::lints).

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Profile, Termination};

use super::{BuildError, Builder, Crates, Emit, failed_call, flag, flags, write};
use crate::diagnostics::{self, Message};
use moulinette_course::suite::Target;
use moulinette_model::lint::Tool;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::policy::Admitted;

/// The folder of a working directory that holds the submission.
pub(crate) const CRATE: &str = "crate";

/// The folder of a working directory that holds the course's `clippy.toml` and `rustfmt.toml`. The
/// tools ignore the submission's own settings.
const SETTINGS: &str = "settings";

/// The environment variable by which cargo tells clippy the manifest's `rust-version`. Clippy
/// suggests nothing that needs a newer Rust.
const RUST_VERSION: &str = "CARGO_PKG_RUST_VERSION";

/// The settings of one run of clippy.
#[derive(Debug, Default)]
pub(crate) struct ClippyOptions {
    /// The text of clippy.toml.
    pub(crate) settings: String,
    /// The flags that enable clippy's lints, such as `--warn=clippy::len_zero`.
    pub(crate) flags: Vec<String>,
    /// The `rust-version` that clippy should assume, in place of the submission's. May be empty.
    pub(crate) rust_version: Option<String>,
}

/// The result of type-checking all crates of a submission.
#[derive(Debug, Default)]
pub(crate) struct Checked {
    /// The messages about all crates.
    pub(crate) messages: Vec<Message>,
    /// The outcome of the compiler call that failed, if any. The messages are then incomplete.
    pub(crate) failure: Option<Outcome>,
}

impl Checked {
    /// Adds the result for one more crate.
    fn add(&mut self, other: Self) {
        self.messages.extend(other.messages);
        self.failure = other.failure;
    }
}

impl Builder<'_> {
    /// Returns the conditions that `#[cfg]` sees when the lints check the submission.
    pub(crate) fn cfg_of(&self, admitted: &Admitted) -> Cfg {
        let manifest = admitted.manifest();
        self.cfg(manifest, &self.features(manifest))
    }

    /// Type-checks the submission's library, its programs and its code in test files, which must
    /// have been written to the folder [`CRATE`], and stops at the first crate that fails. Returns
    /// the messages of clippy, which runs with `options`.
    pub(crate) fn check_crates(
        &self,
        admitted: &Admitted,
        options: &ClippyOptions,
    ) -> Result<Checked, BuildError> {
        let root = self.directory.join(CRATE);
        let mut crates = Crates::default();
        let mut checked = Checked::default();

        for mut unit in self.units(admitted, &root, Emit::Metadata) {
            // Lints only need metadata, even if the student has added a library.
            unit.emit = Emit::Metadata;
            let job = self.unit_job(admitted, unit, &crates);
            checked.add(self.check_crate(job, &self.output(unit), options)?);
            if checked.failure.is_some() {
                return Ok(checked);
            }

            // The programs that follow may import the library.
            if unit.program.is_none() {
                crates.library = Some(self.output(unit));
            }
        }

        for target in &self.suite.targets {
            if self.suite.work_roots.contains(&target.path) && checked.failure.is_none() {
                checked.add(self.check_work_files(admitted, &crates, target, options)?);
            }
        }
        Ok(checked)
    }

    /// Type-checks the student's code in the files of the integration test `target`, without the
    /// tests. The result is empty if that code fails to compile, since it then earns no test.
    fn check_work_files(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
        options: &ClippyOptions,
    ) -> Result<Checked, BuildError> {
        let root = self.directory.join(CRATE);
        let submitted = &admitted.sources().files;

        // The program may consist of the course's files too.
        let mut of_course = BTreeSet::new();
        for (path, bytes) in self.suite.public_files() {
            let is_submitted = admitted.sources().assets.contains_key(path);
            let is_work = self.suite.work_files.contains(path);
            if !is_work && !is_submitted && path.starts_with("tests/") {
                write(&root.join(path), bytes)?;
                of_course.insert(path);
            }
        }
        if !submitted.contains_key(&target.path) && !of_course.contains(target.path.as_str()) {
            return Ok(Checked::default());
        }

        let (job, output) = self.work_check_job(admitted, crates, target);
        let mut checked = self.check_crate(job, &output, options)?;

        // The student's copy of one of the course's files is not compiled.
        checked.messages.retain(|message| {
            let mut files = message.spans.iter().map(|span| span.file.as_str());
            message.is_error() || !files.any(|file| of_course.contains(file))
        });

        // Code that compiles only with the tests can earn them, so it must not escape the lints.
        let has_errors = checked.messages.iter().any(Message::is_error);
        if has_errors && !self.work_compiles(admitted, target)? {
            return Ok(Checked::default());
        }
        Ok(checked)
    }

    /// Returns the job that type-checks the integration test `target` without its tests, and the
    /// job's output file. The sources must have been written.
    pub(super) fn work_check_job(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
    ) -> (Job, PathBuf) {
        let root = self.directory.join(CRATE);
        let output = self.out().join(format!("work-{}.rmeta", target.name));

        let mut job = self.job(&target.crate_name(), &root);
        self.add_cargo_variables(&mut job, admitted.manifest(), &root);
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);
        for name in &self.suite.features {
            job.args.push(format!("--cfg=feature=\"{name}\"").into());
        }
        job.args.extend([
            "--crate-type=lib".into(),
            format!("--edition={}", target.edition).into(),
            flag("--emit=dep-info=-,metadata=", &output),
            flag("--out-dir=", &self.out()),
            root.join(&target.path).into(),
        ]);
        (job, output)
    }

    /// Returns whether the integration test `target` compiles with the student's code, as it is
    /// built for grading.
    fn work_compiles(&self, admitted: &Admitted, target: &Target) -> Result<bool, BuildError> {
        let directory = self.directory.join("graded");
        let builder = Builder {
            directory: &directory,
            ..*self
        };
        write(&builder.out().join(".keep"), "")?;

        let Ok((crates, _)) = builder.crates(admitted, Emit::Code)? else {
            return Ok(false);
        };
        match builder.work_test_program(admitted, &crates, target, false) {
            Ok(_) => Ok(true),
            Err(BuildError::Checks { .. } | BuildError::Refused(_)) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Runs a compiler `job` that type-checks one crate into `output`, with the lints in `options`.
    fn check_crate(
        &self,
        mut job: Job,
        output: &Path,
        options: &ClippyOptions,
    ) -> Result<Checked, BuildError> {
        // The build phase has already reported the compiler's own warnings.
        job.args.retain(|argument| argument != flags::MISSING_DOCS);
        job.args
            .extend(["--cap-lints=warn", "--allow=unused"].map(OsString::from));
        self.use_clippy(&mut job, options)?;

        // Findings would be lost if the messages are too many or too long to read.
        let mut outcome = self.run(&job, output)?;
        if diagnostics::exceeds_limits(&outcome.stderr) {
            outcome.termination = Termination::Exhausted(sandbox::Resource::Output);
        }

        // The tool may read the submission and its own settings. If it has read a file outside the
        // working directory, its messages could quote that file, and are dropped.
        let mut checked = Checked::default();
        if self.files_read(&outcome, self.directory).is_none() {
            checked.failure = Some(Outcome::silent(Termination::Exited(1)));
            return Ok(checked);
        }

        checked.messages = diagnostics::read(&outcome.stderr);
        if !outcome.termination.success() {
            checked.failure = Some(outcome);
        }
        Ok(checked)
    }

    /// Runs clippy on an empty crate called `name` that loads all allowed crates, and returns
    /// clippy's messages. The messages can only be about the settings in `options`, so this
    /// validates the settings.
    pub(crate) fn check_empty_crate(
        &self,
        name: &str,
        options: &ClippyOptions,
    ) -> Result<Vec<Message>, BuildError> {
        let mut source = "extern crate alloc as _;\n".to_owned();
        for library in self.kit.allowed.iter().filter(|it| !it.is_rebuilt) {
            source += &format!("extern crate {} as _;\n", library.name);
        }
        let root = self.directory.join("empty");
        let entry = root.join("lib.rs");
        write(&entry, source)?;

        let output = self.out().join("empty.rmeta");
        let mut job = self.job(name, &root);
        job.args.extend([
            "--crate-type=lib".into(),
            "--edition=2024".into(),
            flag("--emit=metadata=", &output),
            entry.into(),
        ]);
        job.reads.push(root);
        self.link_crates(&mut job, &Crates::default(), &[&self.kit.allowed]);
        self.use_clippy(&mut job, options)?;

        let outcome = self.run(&job, &output)?;

        // A failure with error messages means invalid settings, which the caller reports. A failure
        // without any is a fault of clippy.
        if outcome.termination.success() || !failed_call::error_messages(&outcome).is_empty() {
            return Ok(diagnostics::read(&outcome.stderr));
        }
        let failure = failed_call::describe(&outcome);
        Err(BuildError::LintTools(format!(
            "clippy fails on an empty crate: {failure}"
        )))
    }

    /// Changes a compiler job to run clippy, with only the lints and settings in `options`.
    pub(crate) fn use_clippy(
        &self,
        job: &mut Job,
        options: &ClippyOptions,
    ) -> Result<(), BuildError> {
        self.write_settings(Tool::Clippy, &options.settings)?;
        let folder = self.directory.join(SETTINGS);

        job.program = self.toolchain.tool(Tool::Clippy);
        job.args.push("--allow=clippy::all".into());
        job.args.extend(options.flags.iter().map(OsString::from));

        // Replace the variables by which a manifest or a cargo configuration could affect clippy.
        job.env
            .retain(|(name, _)| !name.as_encoded_bytes().starts_with(b"CLIPPY_"));
        if let Some(version) = &options.rust_version {
            job.env.retain(|(name, _)| name != RUST_VERSION);
            job.env.push((RUST_VERSION.into(), version.into()));
        }
        job.env.push(("CLIPPY_CONF_DIR".into(), (&folder).into()));
        job.reads.push(folder);
        Ok(())
    }

    /// Runs `rustfmt --check` in the sandbox on `files`, which are paths in the folder [`CRATE`],
    /// and returns how rustfmt ended and what it printed. rustfmt does not follow the `mod` items
    /// of these files. `settings` is the text of the course's `rustfmt.toml`.
    pub(crate) fn check_format(
        &self,
        admitted: &Admitted,
        files: &BTreeSet<String>,
        settings: &str,
    ) -> Result<Outcome, BuildError> {
        let root = self.directory.join(CRATE);
        let settings_file = self.write_settings(Tool::Rustfmt, settings)?;
        let edition = self.edition(admitted.manifest(), None);

        let program = self.toolchain.tool(Tool::Rustfmt);
        let mut job = Job::new(program, self.out(), self.limits, Profile::Compile);
        job.args = vec![
            "--check".into(),
            "--color=never".into(),
            format!("--edition={edition}").into(),
            flag("--config-path=", &settings_file),
            // Ignore `mod` items, since a module may be missing from the upload. Accept any style
            // of line endings, since the grader has already converted them to `\n`.
            "--config=skip_children=true,newline_style=Auto".into(),
        ];
        job.args
            .extend(files.iter().map(|file| OsString::from(root.join(file))));
        job.reads = vec![root, self.directory.join(SETTINGS)];
        job.reads.extend(self.toolchain.readable());

        // The run is repeated unless its outcome is final: rustfmt succeeded, or it exited with
        // status 1 and printed only differences. Warnings are ignored, such as that about a setting
        // that needs a nightly release.
        let is_final = |outcome: &Outcome| {
            let printed = String::from_utf8_lossy(&outcome.stderr);
            let has_complaint = printed.lines().any(|line| !line.starts_with("Warning"));
            let has_only_differences = !outcome.stdout.is_empty() && !has_complaint;
            match outcome.termination {
                Termination::Exited(1) => has_only_differences,
                termination => termination.success(),
            }
        };
        self.with_retries(|| Ok(self.sandbox.run(&job)?), is_final)
    }

    /// Writes `text` as the settings file of `tool`, such as `clippy.toml`, and returns the file's
    /// path.
    fn write_settings(&self, tool: Tool, text: &str) -> Result<PathBuf, BuildError> {
        let path = self.directory.join(SETTINGS).join(tool.settings_file());
        write(&path, text)?;
        Ok(path)
    }
}
