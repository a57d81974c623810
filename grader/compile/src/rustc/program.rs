//! Compiles the checks against a submission's library.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sandbox::{Outcome, Termination};

use super::{BuildError, Builder, Crates, describe, errors, flag, write};
use crate::diagnostics;
use crate::partial::{Editable, Editors, Losses, Role};
use crate::scaffold::Scaffold;
use moulinette_host::workdir::{Workdir, take_over};
use moulinette_model::run_results::CompileError;

/// Editing rounds before all remaining checks are removed. One missing item takes two or three.
const MAX_ROUNDS: usize = 12;

/// A program built from a submission.
#[derive(Debug)]
pub struct Program {
    /// The executable.
    pub path: PathBuf,
    /// The functions removed because they did not compile.
    pub lost: Losses,
}

/// A compiled program.
#[derive(Debug)]
pub struct Executable {
    /// The program.
    pub program: Program,
    /// The directory that it was built in.
    pub workdir: Arc<Workdir>,
}

impl Builder<'_> {
    /// Compiles a scaffold against a submission, removing the checks that need items it lacks.
    pub fn program(&self, scaffold: &Scaffold, crates: &Crates) -> Result<Program, BuildError> {
        let folder = self.directory.join(scaffold.name);
        write(&folder.join("main.rs"), &scaffold.main)?;
        let output = self.out().join(scaffold.name);
        let mut job = self.job(scaffold.name, self.directory);
        self.instrument(&mut job);
        job.args.extend(
            ["--crate-type=bin", "--edition=2024", "--cap-lints=allow"].map(OsString::from),
        );
        let runtime = self
            .kit
            .judged
            .iter()
            .flat_map(|it| [it.runner.clone(), it.protocol.clone()]);
        self.link_crates(
            &mut job,
            crates,
            &[&runtime.collect::<Vec<_>>(), &self.kit.allowed],
        );
        job.args
            .extend([flag("-o", &output), folder.join("main.rs").into()]);
        job.reads.push(folder);
        let sources = Editable {
            root: self.directory,
            folder: scaffold.name,
            files: &scaffold.checks,
            entry: None,
            stub: "runner::unavailable",
            role: Role::Driver,
        };
        let lost = self.compile_editing(&sources, || self.run(&job, &output))?;
        let path = self.keep(&output, "bin")?;
        Ok(Program { path, lost })
    }

    /// Writes `sources` and calls `compile` until it succeeds, disabling the parts that its errors
    /// point to. Returns those parts.
    pub(super) fn compile_editing(
        &self,
        sources: &Editable<'_>,
        compile: impl Fn() -> Result<Outcome, BuildError>,
    ) -> Result<Losses, BuildError> {
        let folder = sources.root.join(sources.folder);
        for (name, text) in sources.files {
            write(&folder.join(name), text)?;
        }
        let mut editors = Editors::new(*sources);
        for round in 0..=MAX_ROUNDS + 1 {
            let outcome = compile()?;
            if outcome.termination == Termination::Exited(0) {
                return Ok(editors.finish());
            }
            let messages = diagnostics::read(&outcome.stderr);
            let all_errors = || messages.iter().filter(|message| message.is_error());
            // A linker error or a crash points to no part, so nothing changes. Neither does a file
            // that only an old edition can parse.
            let changed = editors.apply(&messages, round == MAX_ROUNDS);
            for (name, text) in &changed {
                write(&folder.join(name), text)?;
            }
            if changed.is_empty() {
                let text: Vec<_> = all_errors()
                    .map(|message| message.rendered.clone())
                    .take(3)
                    .collect();
                let text = if text.is_empty() {
                    describe(&outcome)
                } else {
                    text.join("\n")
                };
                return Err(self.checks_error(
                    &text,
                    errors(&messages, &outcome, sources.root, "src/lib.rs"),
                ));
            }
        }
        Err(self.checks_error(
            "too many rounds of removing checks that do not compile",
            Vec::new(),
        ))
    }

    /// Returns the rules for editing this exercise's tests.
    pub(super) fn test_role(&self) -> Role {
        if self.suite.optional_fields {
            Role::LenientTests
        } else {
            Role::Tests
        }
    }

    /// Moves a program to `folder`, which no sandboxed job can write to.
    pub(super) fn keep(&self, program: &Path, folder: &str) -> Result<PathBuf, BuildError> {
        let kept = self
            .directory
            .join(folder)
            .join(program.file_name().unwrap_or_default());
        let copied = take_over(program, &kept);
        copied.map(|()| kept).map_err(|source| BuildError::Keep {
            path: program.to_owned(),
            source,
        })
    }

    /// Returns the error for checks that do not compile, even in part.
    pub fn checks_error(&self, text: &str, errors: Vec<CompileError>) -> BuildError {
        BuildError::Checks {
            exercise: self.exercise.clone(),
            text: text.to_owned(),
            errors,
        }
    }
}
