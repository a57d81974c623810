//! Asks an `accept` function of `checks.rs` whether the output of a program is right.
//!
//! The function runs in the acceptor, a trusted program that is built from `checks.rs`. The
//! acceptor reads the files `input`, `output` and `expected`, and writes the file `verdict`.

use std::path::PathBuf;
use std::time::Duration;

use sandbox::{Job, Limits, Outcome, Profile};

use super::output::{Difference, show_start};
use super::printed::{self, clip};
use crate::run::RunError;
use moulinette_compile::context::{Context, PrepareError};
use moulinette_compile::prebuilt;
use moulinette_compile::rustc::BuildError;
use moulinette_course::cases::Case;
use moulinette_course::checks;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::reason::Reason;

/// The CPU time after which an `accept` function is taken to hang.
const CPU_LIMIT: Duration = Duration::from_secs(60);

/// The path of the acceptor's source in the messages of the compiler and of panics. That source has
/// the line numbers of `checks.rs`.
const SOURCE_PATH: &str = "acceptor/main.rs";

/// A compiled `accept` function.
pub(super) struct Acceptor<'a> {
    context: &'a Context,
    function: &'a str,
    program: PathBuf,
}

impl<'a> Acceptor<'a> {
    /// Returns the exercise's `function`, and compiles the function if the kit lacks it.
    pub(super) fn prepare(context: &'a Context, function: &'a str) -> Result<Self, RunError> {
        match prebuilt::acceptor(context) {
            Ok(program) => Ok(Self {
                context,
                function,
                program,
            }),
            Err(PrepareError::Build(BuildError::Checks { text, .. })) => {
                let reason = format!(
                    "it does not compile as `fn(input: &str, output: &str, expected: &str)` that \
                     returns a `bool` or a `Result<(), String>`\n{text}"
                );
                Err(blame_function(context, function, &reason))
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Calls the function on the program's `output` for `case`. Returns the reason if the output is
    /// wrong.
    ///
    /// # Errors
    ///
    /// Fails if the function panics or hangs, since no verdict is known then.
    pub(super) fn find_difference(
        &self,
        case: &Case,
        output: &[u8],
        expected: &[u8],
    ) -> Result<Option<Difference>, RunError> {
        if str::from_utf8(output).is_err() {
            return Ok(Some(reject(output, "", msg!("case-not-text"))));
        }

        let workdir = self.context.workdir()?;
        let files = [
            ("input", case.input()),
            ("output", output),
            ("expected", expected),
        ];
        let folder = workdir.scratch_with("accept", || files)?;

        let limits = Limits {
            cpu: CPU_LIMIT,
            wall: CPU_LIMIT * 5,
            ..Limits::trusted()
        };
        let mut job = Job::new(&self.program, &folder, limits, Profile::Trusted);
        job.args = vec![self.function.into()];
        let outcome = self.context.sandbox().run(&job)?;

        let verdict = fs_err::read_to_string(folder.join("verdict")).unwrap_or_default();
        if outcome.termination.success() && verdict == "accepted" {
            return Ok(None);
        }
        match verdict.strip_prefix("rejected ") {
            Some(wanted) => Ok(Some(reject(output, wanted, msg!("case-other-output")))),
            None => Err(self.explain_missing_verdict(case, &outcome)),
        }
    }

    fn explain_missing_verdict(&self, case: &Case, outcome: &Outcome) -> RunError {
        let stderr = printed::without_thread_ids(&String::from_utf8_lossy(&outcome.stderr));

        // Students may see this error, and the message of a panic may quote the case.
        let shown = if case.is_secret {
            find_panic_place(&stderr).unwrap_or_default().to_owned()
        } else {
            printed::excerpt(&stderr)
        };

        let reason = format!(
            "it {} on a program's output for the case `{}`, and must return for any output\n{shown}",
            outcome.termination, case.name
        );
        blame_function(self.context, self.function, &reason)
    }
}

/// Returns the place of a panic in the acceptor's own source, as `PATH:LINE:COLUMN`.
fn find_panic_place(stderr: &str) -> Option<&str> {
    let start = stderr.find(SOURCE_PATH)?;
    let place = stderr[start..].split_whitespace().next()?;
    Some(place.trim_end_matches(':'))
}

/// Describes a wrong `output`. `wanted` is the function's own description of a right output, and
/// may be empty.
fn reject(output: &[u8], wanted: &str, found: Message) -> Difference {
    let mut detail = "the output is not accepted".to_owned();
    let wanted = match wanted.lines().next() {
        Some(line) => {
            detail += &format!("; expected: {}", clip(line));
            clip(line).into()
        }
        None => msg!("case-right-output"),
    };

    // The expected output is only one of the right outputs, so a diff against it would mislead.
    Difference {
        detail,
        reason: Some(Reason::new(wanted, found)),
        expected: String::new(),
        actual: show_start(output),
    }
}

fn blame_function(context: &Context, function: &str, reason: &str) -> RunError {
    let path = checks::path(&context.package.exercise.id);
    RunError::Check {
        file: context.env.course.label(&path),
        name: function.to_owned(),
        reason: reason.replace(SOURCE_PATH, &path),
    }
}
