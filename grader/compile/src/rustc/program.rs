//! Compiles the checks against a submission's library.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sandbox::{Outcome, Termination};

use super::failed_call::{describe, errors};
use super::{BuildError, Builder, Crates, flag, write};
use crate::diagnostics::{self, Message};
use crate::partial::{Editable, Editors, Losses, Role};
use crate::scaffold::Scaffold;
use crate::std_hooks;
use moulinette_host::workdir::{Workdir, take_over};
use moulinette_model::run_results::CompileError;

/// The number of rounds of editing after which all remaining checks in a file with errors are
/// disabled. One missing item takes two or three rounds.
const MAX_ROUNDS: usize = 12;

/// The most rounds that apply the compiler's fixes. A removed borrow may need a clone in the next round.
const MAX_FIXING_ROUNDS: usize = 4;

/// The number of errors that are quoted for checks that do not compile.
const MAX_QUOTED_ERRORS: usize = 3;

/// A program built from a submission.
#[derive(Debug)]
pub struct Program {
    /// The path of the executable.
    pub path: PathBuf,
    /// The code of the checks that was disabled because it did not compile with the submission.
    pub lost: Losses,
}

/// A compiled program with the working directory that holds it. The directory is deleted when the
/// last reference to the directory is dropped.
#[derive(Debug)]
pub struct Executable {
    /// The compiled program.
    pub program: Program,
    /// The directory that the program was built in.
    pub workdir: Arc<Workdir>,
}

impl Builder<'_> {
    /// Compiles a `scaffold`, which is a generated `main.rs` with the source files of the checks,
    /// against a submission's `crates`. Checks that need items which the submission lacks are
    /// disabled.
    pub fn program(&self, scaffold: &Scaffold, crates: &Crates) -> Result<Program, BuildError> {
        let folder = self.directory.join(scaffold.name);
        write(&folder.join("main.rs"), &scaffold.main)?;

        let output = self.out().join(scaffold.name);
        let mut job = self.job(scaffold.name, self.directory);

        // If the exercise has race checks, let the runner preempt threads in this code.
        self.instrument(&mut job);
        job.args.extend(
            ["--crate-type=bin", "--edition=2024", "--cap-lints=allow"].map(OsString::from),
        );

        if scaffold.is_runner() {
            std_hooks::redirect(&mut job, self.toolchain).map_err(|source| BuildError::Read {
                path: self.toolchain.root().to_owned(),
                source,
            })?;
        }

        // If the exercise has hidden checks or budgets, the scaffold imports two more prebuilt
        // crates: the runner's library, and the protocol that defines the steps of the checks.
        let runtime = match &self.kit.judged {
            Some(judged) => vec![judged.runner.clone(), judged.protocol.clone()],
            None => Vec::new(),
        };
        self.link_crates(&mut job, crates, &[&runtime, &self.kit.allowed]);
        job.args
            .extend([flag("-o", &output), folder.join("main.rs").into()]);
        job.reads.push(folder);

        // Compile, and disable the parts of the checks that have errors.
        let sources = Editable {
            root: self.directory,
            folder: scaffold.name,
            files: &scaffold.checks,
            entry: None,
            stub_function: "runner::unavailable",
            role: Role::Driver,
        };
        let lost = self.compile_editing(&sources, || self.run(&job, &output))?;

        // Move the program to a folder that no sandboxed job can write to.
        let path = self.keep(&output, "bin")?;
        Ok(Program { path, lost })
    }

    /// Runs partial compilation: writes the files of the checks, `sources`, and calls `compile`
    /// until it succeeds. After each failed round, the items that the compiler's errors point to
    /// are disabled in the files. Returns the disabled items with the reasons.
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
        let mut first_error = None;
        let mut fixing_rounds = 0;

        // Round `MAX_ROUNDS` gives up on small edits, and disables everything in the files that
        // still have errors. One more round compiles the result.
        let mut round = 0;
        while round <= MAX_ROUNDS + 1 {
            let outcome = compile()?;
            if outcome.termination == Termination::Exited(0) {
                return Ok(editors.finish());
            }

            let messages = diagnostics::read(&outcome.stderr);
            if fixing_rounds < MAX_FIXING_ROUNDS {
                let fixed_files = editors.apply_fixes(&messages);
                for (name, text) in &fixed_files {
                    write(&folder.join(name), text)?;
                }
                if !fixed_files.is_empty() {
                    fixing_rounds += 1;
                    continue;
                }
            }

            let disable_everything = round == MAX_ROUNDS;
            let changed_files = editors.apply(&messages, disable_everything);
            // No edit is possible after a linker error or a crash, which point to no source code,
            // or in a file whose syntax is valid only in an old edition.
            let error = self.unfixable(&messages, &outcome, sources.root);
            if changed_files.is_empty() {
                // If our edits have left a program that cannot be linked, the cause is the error
                // that led to those edits.
                let is_in_code =
                    |message: &Message| message.is_error() && !message.spans.is_empty();
                let has_own_cause = messages.iter().any(is_in_code);
                let earlier = first_error.filter(|_| !has_own_cause);
                return Err(earlier.unwrap_or(error));
            }
            first_error.get_or_insert(error);

            for (name, text) in &changed_files {
                write(&folder.join(name), text)?;
            }
            round += 1;
        }

        let problem = "too many rounds of removing checks that do not compile";
        Err(self.checks_error(problem, Vec::new()))
    }

    /// Returns the error for a failed call whose errors no edit of the checks can remove.
    fn unfixable(&self, messages: &[Message], outcome: &Outcome, root: &Path) -> BuildError {
        let quoted: Vec<&str> = messages
            .iter()
            .filter(|message| message.is_error())
            .map(|error| error.rendered.as_str())
            .take(MAX_QUOTED_ERRORS)
            .collect();
        let text = if quoted.is_empty() {
            describe(outcome)
        } else {
            quoted.join("\n")
        };
        self.checks_error(&text, errors(messages, outcome, root, "src/lib.rs"))
    }

    /// Returns the role that partial compilation gives this exercise's tests, which decides the
    /// edits that are allowed.
    pub(super) fn test_role(&self) -> Role {
        if self.suite.optional_fields {
            Role::LenientTests
        } else {
            Role::Tests
        }
    }

    /// Moves a compiled `program` to the subfolder `folder` of the working directory, which no
    /// sandboxed job can write to. Returns the new path.
    pub(super) fn keep(&self, program: &Path, folder: &str) -> Result<PathBuf, BuildError> {
        let name = program.file_name().unwrap_or_default();
        let kept = self.directory.join(folder).join(name);
        take_over(program, &kept).map_err(|source| BuildError::Keep {
            path: program.to_owned(),
            source,
        })?;
        Ok(kept)
    }

    /// Returns the error for checks that do not compile, even in part.
    pub(crate) fn checks_error(&self, text: &str, errors: Vec<CompileError>) -> BuildError {
        BuildError::Checks {
            exercise: self.exercise.clone(),
            text: text.to_owned(),
            errors,
            refusals: Vec::new(),
        }
    }
}
