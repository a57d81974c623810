//! Compiles again when only the grader's own settings keep a submission from building.

use std::collections::BTreeSet;
use std::path::Path;

use sandbox::{Job, Outcome};

use super::restrictions::UNSAFE_LINTS;
use super::{BuildError, Builder, flags};
use crate::diagnostics::{self, Message};
use moulinette_submission::sources::{Sources, words};

/// The most times that a crate is compiled again with denied lints turned into warnings. Several
/// builds may be needed, because rustc lints in several passes.
const MAX_RETRIES: usize = 3;

/// The error codes that can come from code generation. The empty string stands for an error without
/// a code. `E0080` is a constant whose evaluation failed, and `E0275` is an overflow while
/// evaluating a trait bound.
const CODEGEN_ERRORS: [&str; 3] = ["", "E0080", "E0275"];

impl Builder<'_> {
    /// Runs the compiler `job`, which builds a crate of the submission `sources` into the file
    /// `output`. Returns the last outcome and its diagnostics.
    ///
    /// The grader ignores a submission's lint attributes and the `[lints]` of its manifest. Code
    /// that allows a deny-by-default lint with `#[allow(..)]` therefore builds with cargo, but at
    /// first fails here.
    ///
    /// So if every error is a lint of rustc whose name occurs in the submission, the crate is
    /// compiled again with these lints as warnings. Beside other errors, such lints are left out.
    pub(super) fn run_lowering_lints(
        &self,
        mut job: Job,
        sources: &Sources,
        output: &Path,
    ) -> Result<(Outcome, Vec<Message>), BuildError> {
        let mut retries = 0;
        loop {
            let outcome = self.run(&job, output)?;
            let mut messages = diagnostics::read(&outcome.stderr);
            let errors = messages.iter().filter(|message| message.is_error());
            let error_codes: BTreeSet<&str> = errors.map(|error| error.code.as_str()).collect();

            // Cargo would not generate unused code. If the errors may come from generating code,
            // try again without the flag that asks for unused code.
            let failed_in_codegen = !outcome.termination.success()
                && error_codes.iter().all(|code| CODEGEN_ERRORS.contains(code));
            let eager_flag_position = job
                .args
                .iter()
                .position(|flag| flag == flags::EAGER_CODEGEN);
            if failed_in_codegen && let Some(index) = eager_flag_position {
                job.args.remove(index);
                continue;
            }

            // The code of a lint's error is the name of the lint.
            let (allowed, real): (BTreeSet<String>, BTreeSet<String>) = error_codes
                .into_iter()
                .map(str::to_owned)
                .partition(|code| may_lower(code, sources));
            if !real.is_empty() {
                messages.retain(|message| !allowed.contains(&message.code));
                return Ok((outcome, messages));
            }
            if allowed.is_empty() || retries == MAX_RETRIES {
                return Ok((outcome, messages));
            }

            for lint in allowed {
                job.args.push(format!("--force-warn={lint}").into());
            }
            retries += 1;
        }
    }
}

/// Returns whether the error `code` may be turned into a warning. The code must be a lint of rustc
/// that the submission names in its sources or manifests, and that the policy does not rely on.
fn may_lower(code: &str, sources: &Sources) -> bool {
    // Other errors have a code such as `E0308`, or none.
    let is_lint = code.starts_with(char::is_lowercase);
    if !is_lint || UNSAFE_LINTS.contains(&code) {
        return false;
    }

    let mut texts = sources
        .files
        .values()
        .chain(&sources.manifest)
        .chain(&sources.workspace);
    // A manifest may spell a lint with hyphens.
    texts.any(|text| words(&text.replace('-', "_")).any(|word| word == code))
}
