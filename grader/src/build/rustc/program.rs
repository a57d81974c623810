//! Compiles the checks against a submission's library.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Outcome, Termination};

use super::{BuildError, BuildProfile, Builder, describe, errors, flag, write};
use crate::build::diagnostics::{self, Message};
use crate::build::partial::{Editor, Loss, Progress};
use crate::build::scaffold::Scaffold;
use crate::host::workdir::take_over;
use crate::model::run_results::CompileError;

/// Editing rounds before all remaining checks are removed. One missing item takes two or three.
const MAX_ROUNDS: usize = 12;

/// A program built from a submission.
#[derive(Debug)]
pub struct Program {
    /// The executable.
    pub path: PathBuf,
    /// The functions removed because they did not compile, by file and name.
    pub lost: BTreeMap<(String, String), Loss>,
}

impl Program {
    /// Returns why a function was removed, if it was.
    pub fn lost(&self, file: &str, function: &str) -> Option<&Loss> {
        self.lost.get(&(file.to_owned(), function.to_owned()))
    }
}

impl Builder<'_> {
    /// Compiles a scaffold against `library`, removing the checks that need items it lacks.
    pub fn program(&self, scaffold: &Scaffold, library: &Path, profile: BuildProfile) -> Result<Program, BuildError> {
        let folder = self.directory.join(scaffold.name);
        write(&folder.join("main.rs"), &scaffold.main)?;
        let mut editors: Vec<Editor> = Vec::new();
        for (name, text) in &scaffold.checks {
            write(&folder.join(name), text)?;
        }
        let out = self.out(profile);
        let program = out.join(scaffold.name);
        for round in 0..=MAX_ROUNDS + 1 {
            let outcome = self.compile_scaffold(scaffold, &folder, library, profile, &program)?;
            if outcome.ending == Termination::Exited(0) {
                let lost = editors
                    .iter()
                    .zip(&scaffold.checks)
                    .flat_map(|(editor, (file, _))| {
                        editor
                            .lost()
                            .iter()
                            .map(move |(name, loss)| ((file.clone(), name.clone()), loss.clone()))
                    })
                    .collect();
                let path = self.keep(&program)?;
                return Ok(Program { path, lost });
            }
            // Most submissions need no edits, so the checks are parsed only now.
            if round == 0 {
                let parsed = scaffold
                    .checks
                    .iter()
                    .map(|(name, text)| Editor::new(scaffold.name, name, text));
                editors = parsed
                    .collect::<Result<_, _>>()
                    .map_err(|error| self.checks_error(&error.to_string(), Vec::new()))?;
            }
            let messages = diagnostics::read(&outcome.stderr);
            // Removing checks cannot help a linker error or a crash, and would hide its message.
            let is_located = messages
                .iter()
                .any(|message| message.is_error() && !message.spans.is_empty());
            if !is_located || !self.edit(&mut editors, scaffold, &folder, &messages, round == MAX_ROUNDS)? {
                let text: Vec<_> = messages
                    .iter()
                    .filter(|message| message.is_error())
                    .map(|message| message.rendered.clone())
                    .take(3)
                    .collect();
                let text = if text.is_empty() {
                    describe(&outcome)
                } else {
                    text.join("\n")
                };
                return Err(self.checks_error(&text, errors(&messages, &outcome, self.directory, "src/lib.rs")));
            }
        }
        Err(self.checks_error("too many rounds of removing checks that do not compile", Vec::new()))
    }

    /// Passes the errors to each editor. Returns whether any file changed.
    fn edit(
        &self,
        editors: &mut [Editor],
        scaffold: &Scaffold,
        folder: &Path,
        messages: &[Message],
        everything: bool,
    ) -> Result<bool, BuildError> {
        let mut edited = false;
        for (editor, (name, _)) in editors.iter_mut().zip(&scaffold.checks) {
            let progress = match editor.apply(messages) {
                Progress::Stuck(_) => editor.take_out_everything(messages),
                _ if everything => editor.take_out_everything(messages),
                progress => progress,
            };
            if let Progress::Edited = progress {
                edited = true;
                write(&folder.join(name), editor.text())?;
            }
        }
        // An item removed from one driver module causes errors in its siblings in the next round.
        // Share the causes so that those errors name the original one.
        let module = |name: &str| name.split(['/', '.']).next().unwrap_or_default().to_owned();
        for at in 0..editors.len() {
            for other in (0..editors.len()).filter(|other| *other != at) {
                if module(&scaffold.checks[at].0) == module(&scaffold.checks[other].0) {
                    let causes = editors[other].causes().clone();
                    editors[at].learn(&causes);
                }
            }
        }
        Ok(edited)
    }

    fn compile_scaffold(
        &self,
        scaffold: &Scaffold,
        folder: &Path,
        library: &Path,
        profile: BuildProfile,
        program: &Path,
    ) -> Result<Outcome, BuildError> {
        let mut job = self.job(scaffold.name, self.directory, profile);
        job.args
            .extend(["--crate-type=bin", "--edition=2024", "--cap-lints=allow"].map(OsString::from));
        job.args
            .push(flag(&format!("--extern={}=", self.exercise.crate_name()), library));
        for prebuilt in [&self.kit.runner, &self.kit.protocol]
            .into_iter()
            .chain(&self.kit.allowed)
        {
            job.args
                .push(flag(&format!("--extern={}=", prebuilt.name), &prebuilt.path));
        }
        job.args
            .extend(["-o".into(), program.into(), folder.join("main.rs").into()]);
        job.reads
            .extend([folder, library.parent().unwrap_or(folder)].map(Path::to_owned));
        self.run(&job, program, profile)
    }

    /// Moves a program to a directory that no sandboxed job can write to.
    pub(super) fn keep(&self, program: &Path) -> Result<PathBuf, BuildError> {
        let kept = self.directory.join("bin").join(program.file_name().unwrap_or_default());
        let copied = take_over(program, &kept);
        copied.map(|()| kept).map_err(|source| BuildError::Keep {
            path: program.to_owned(),
            source,
        })
    }

    fn checks_error(&self, text: &str, errors: Vec<CompileError>) -> BuildError {
        BuildError::Checks {
            exercise: self.exercise.clone(),
            text: text.to_owned(),
            errors,
        }
    }
}
