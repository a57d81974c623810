//! The part of the policy that is enforced around the compiler: no unsafe code, and no files from
//! outside the submission.

use std::path::Path;

use sandbox::{Job, Outcome};

use super::{BuildError, Builder, write};
use crate::diagnostics::{self, Message};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::verdict::Finding;
use moulinette_submission::policy::Admitted;
use moulinette_submission::policy::rules;
use moulinette_submission::rewrite;
use moulinette_submission::sources::{Sources, relative_to};

/// The compiler's lints that report unsafe code. The second lint covers `extern` blocks in editions
/// before 2024.
pub(super) const UNSAFE_LINTS: [&str; 2] = ["unsafe_code", "missing_unsafe_on_extern"];

/// The most uses of unsafe code that are reported for one crate.
const MAX_REFUSALS: usize = 20;

/// Writes a submission's files below `root`, with lint attributes such as `#[allow]` disabled.
/// Inline assembly is disabled too, unless the exercise allows unsafe code.
pub(super) fn write_sources(
    root: &Path,
    sources: &Sources,
    admitted: &Admitted,
) -> Result<(), BuildError> {
    let exercise = admitted.exercise();
    for (path, text) in &sources.files {
        let mut text = to_compiled_text(text, exercise);

        // The checks expect the items of `exercise.entry` at the crate root. A student's own root
        // may declare that file as a module.
        let is_own_root =
            admitted.targets().graded_root.as_ref() == Some(path) && *path != exercise.entry;
        let module = exercise.entry_module();
        if is_own_root && rewrite::declares_module(&text, module) {
            text += &format!("\n#[allow(warnings)] pub use self::{module}::*;\n");
        }
        write(&root.join(path), text)?;
    }
    for (path, bytes) in &sources.assets {
        // `include!` and `#[path]` can turn any text file into code.
        match str::from_utf8(bytes) {
            Ok(text) => write(&root.join(path), restrict_assembly(text, exercise))?,
            Err(_) => write(&root.join(path), bytes)?,
        }
    }
    Ok(())
}

/// Returns the text that the compiler reads in place of a submitted Rust file.
pub(crate) fn to_compiled_text(text: &str, exercise: &Exercise) -> String {
    restrict_assembly(&rewrite::neutralize_attributes(text), exercise)
}

fn restrict_assembly(text: &str, exercise: &Exercise) -> String {
    if exercise.may_use(Module::Unsafe) {
        return text.to_owned();
    }
    rewrite::disable_assembly(text)
}

/// Makes unsafe code a warning in a compiler `job` that has both the student's code and the course's
/// tests, unless the exercise allows such code. `--forbid` would reject it in the tests too. The
/// caller refuses a submission whose own files get this warning.
pub(super) fn warn_of_unsafe_code(job: &mut Job, exercise: &Exercise) {
    if !exercise.may_use(Module::Unsafe) {
        for lint in UNSAFE_LINTS {
            job.args.push(format!("--force-warn={lint}").into());
        }
    }
}

impl Builder<'_> {
    /// Returns the paths, relative to `root`, of the submitted files that a compiler call has read.
    /// The paths come from the dep-info that the call, `outcome`, printed to standard output.
    ///
    /// Returns `None` if the compiler read a file that is neither submitted nor generated.
    pub(super) fn files_read(&self, outcome: &Outcome, root: &Path) -> Option<Vec<String>> {
        let mut submitted = Vec::new();
        // Dep-info is a Makefile, with a rule `PATH:` for each file and with escaped spaces.
        for line in String::from_utf8_lossy(&outcome.stdout).lines() {
            if line.starts_with('#') {
                continue;
            }
            let Some(escaped) = line.strip_suffix(':') else {
                continue;
            };
            let path = escaped.replace("\\ ", " ");

            let is_generated = match &self.kit.generated {
                Some(folder) => relative_to(folder, &path).is_some(),
                None => false,
            };
            if !is_generated {
                submitted.push(relative_to(root, &path)?);
            }
        }
        Some(submitted)
    }
}

/// Returns the finding for a crate that reads a file outside its folder.
pub(super) fn outside_file(entry: &str) -> Finding {
    rules::INCLUSION.finding(entry, (0, 0), msg!("policy-outside-file"))
}

/// Returns a finding for each use of unsafe code in the compiler's `messages`, up to a limit.
pub(super) fn unsafe_code(messages: &[Message], root: &Path) -> Vec<Finding> {
    let uses = messages
        .iter()
        .filter(|message| UNSAFE_LINTS.contains(&message.code.as_str()));

    let mut findings = Vec::new();
    for message in uses.take(MAX_REFUSALS) {
        let (file, line, column) = diagnostics::own_location(message, root).unwrap_or_default();
        let subject = if message.code == "unsafe_code" {
            message.text.as_str()
        } else {
            "an `extern` block"
        };
        findings.push(rules::UNSAFE.finding(&file, (line, column), subject.into()));
    }
    findings
}
