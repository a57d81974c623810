//! Runs clippy and rustfmt in the sandbox, for the [lints](crate::lints).

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::PathBuf;

use sandbox::{Job, Outcome, Profile, Termination};

use super::{BuildError, Builder, Crates, Emit, failed_call, flag, flags, write};
use crate::diagnostics::{self, Message};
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
    /// The `rust-version` that clippy should assume. May be empty.
    pub(crate) rust_version: String,
}

/// The result of type-checking all crates of a submission.
#[derive(Debug, Default)]
pub(crate) struct Checked {
    /// The messages about all crates.
    pub(crate) messages: Vec<Message>,
    /// The submitted files that the compiler read.
    pub(crate) files: BTreeSet<String>,
    /// The outcome of the compiler call that failed, if any. The other fields are then incomplete.
    pub(crate) failure: Option<Outcome>,
}

impl Builder<'_> {
    /// Returns the conditions that `#[cfg]` sees when the lints check the submission.
    pub(crate) fn cfg_of(&self, admitted: &Admitted) -> Cfg {
        let manifest = admitted.manifest();
        self.cfg(manifest, &self.features(manifest))
    }

    /// Type-checks the submission's library and programs, which must have been written to the
    /// folder [`CRATE`], and stops at the first crate that fails. Returns the messages and the
    /// submitted files that were read.
    ///
    /// With `options`, this function runs clippy. Without `options`, it runs rustc, which reports
    /// every use of a deprecated item. The caller has then deprecated the functions whose calls it
    /// wants to find.
    pub(crate) fn check_crates(
        &self,
        admitted: &Admitted,
        options: Option<&ClippyOptions>,
    ) -> Result<Checked, BuildError> {
        let root = self.directory.join(CRATE);
        let mut crates = Crates::default();
        let mut checked = Checked::default();

        for mut unit in self.units(admitted, &root, Emit::Metadata) {
            // A unit is one crate. `units` asks for machine code if the student has added a
            // library, but lints only need metadata.
            unit.emit = Emit::Metadata;
            let mut job = self.unit_job(admitted, unit, &crates);
            self.configure_lints(&mut job, options)?;

            // Findings would be lost if the messages are too many or too long to read.
            let mut outcome = self.run(&job, &self.output(unit))?;
            if diagnostics::exceeds_limits(&outcome.stderr) {
                outcome.termination = Termination::Exhausted(sandbox::Resource::Output);
            }

            // The tool may read the submission and its own settings. If it has read a file outside
            // the working directory, its messages could quote that file, and are dropped.
            let Some(files) = self.files_read(&outcome, self.directory) else {
                checked.failure = Some(Outcome::silent(Termination::Exited(1)));
                break;
            };
            for file in files {
                let submitted = file.strip_prefix(&format!("{CRATE}/"));
                checked.files.extend(submitted.map(str::to_owned));
            }

            checked.messages.extend(diagnostics::read(&outcome.stderr));
            if !outcome.termination.success() {
                checked.failure = Some(outcome);
                break;
            }
            // The programs that follow may import the library.
            if unit.program.is_none() {
                crates.library = Some(self.output(unit));
            }
        }
        Ok(checked)
    }

    /// Makes a compiler job report clippy's lints if there are `options`, and otherwise the uses of
    /// deprecated items.
    fn configure_lints(
        &self,
        job: &mut Job,
        options: Option<&ClippyOptions>,
    ) -> Result<(), BuildError> {
        // The build stage has already reported the compiler's own warnings.
        job.args.retain(|argument| argument != flags::MISSING_DOCS);
        job.args
            .extend(["--cap-lints=warn", "--allow=unused"].map(OsString::from));

        match options {
            Some(options) => self.use_clippy(job, options)?,
            None => job.args.push("--force-warn=deprecated".into()),
        }
        Ok(())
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
        for library in &self.kit.allowed {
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
        Err(BuildError::Lints {
            exercise: self.exercise.clone(),
            problems: vec![format!(
                "clippy fails on an empty crate: {}",
                failed_call::describe(&outcome)
            )],
        })
    }

    /// Changes a compiler job to run clippy, with only the lints and settings in `options`.
    fn use_clippy(&self, job: &mut Job, options: &ClippyOptions) -> Result<(), BuildError> {
        self.write_settings(Tool::Clippy, &options.settings)?;
        let folder = self.directory.join(SETTINGS);

        job.program = self.toolchain.tool(Tool::Clippy);
        job.args.push("--allow=clippy::all".into());
        job.args.extend(options.flags.iter().map(OsString::from));

        // Replace the variables by which a manifest or a cargo configuration could affect clippy.
        job.env.retain(|(name, _)| {
            name != RUST_VERSION && !name.as_encoded_bytes().starts_with(b"CLIPPY_")
        });
        job.env
            .push((RUST_VERSION.into(), (&options.rust_version).into()));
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
            // `skip_children` ignores `mod` items, since a module may be missing from the upload.
            // `Auto` accepts any style of line endings, since the grader has already converted them
            // to `\n`.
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
