//! Reads a failed compiler call: its errors, and whether they show that the code is at fault.

use std::iter;
use std::path::Path;

use sandbox::{Clock, Job, Outcome, Resource, Sandbox, Termination};

use crate::diagnostics::{self, Message, Span};
use moulinette_host::{isolation, retry};
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::run_results::CompileError;

/// The exit status of a compiler that has panicked.
const PANIC_STATUS: i32 = 101;

/// The number of characters of a line of plain output that a description quotes.
const MAX_QUOTED_CHARS: usize = 400;

/// The crates that come with the toolchain.
const BUILT_IN_CRATES: [&str; 5] = ["std", "core", "alloc", "test", "proc_macro"];

/// One run of the compiler or of another tool of the build, and whether its failure is in doubt.
pub(super) struct Call {
    pub(super) outcome: Outcome,
    doubt: Option<RepetitionCause>,
}

impl Call {
    /// Wraps the `outcome` of a compiler call. Unless `is_final` is set, the host may have caused
    /// the outcome, so the call is in doubt.
    pub(super) fn new(outcome: Outcome, is_final: bool) -> Self {
        let doubt = (!is_final).then(|| retry::cause_of_failure(&outcome, false));
        Self { outcome, doubt }
    }
}

impl retry::Run for Call {
    fn doubt(&self) -> Option<RepetitionCause> {
        self.doubt
    }

    fn agrees_with(&self, other: &Self) -> bool {
        self.outcome.termination == other.outcome.termination
    }
}

/// Returns whether the `outcome` of a failed compiler call shows that the code is at fault, and not
/// the host. This is the case if all errors point into the code, or if the call has reached one of
/// the limits of its `job`.
pub(super) fn has_evidence(outcome: &Outcome, job: &Job, sandbox: &dyn Sandbox) -> bool {
    match outcome.termination {
        Termination::Exited(1) => {
            let errors = error_messages(outcome);
            !errors.is_empty() && errors.iter().all(|error| is_in_code(error, job))
        }
        Termination::TimedOut(Clock::Cpu) => isolation::has_exact_cpu_clock(sandbox),
        Termination::Exhausted(Resource::Output) => true,
        // The host may have run out of memory before the job reached its limit.
        Termination::Exhausted(Resource::Memory) => outcome.max_rss >= job.limits.memory / 4 * 3,
        _ => false,
    }
}

/// Returns whether an error points into the code, and is not about loading a file or a crate.
fn is_in_code(error: &Message, job: &Job) -> bool {
    // The standard library is loaded for the empty range before the first byte.
    let has_place = error.spans.iter().any(|span| span.bytes.end > 0);
    if !has_place || may_be_load_error(error, job) {
        return false;
    }

    // Unreadable files and procedural macros are reported at the line that needs them.
    let mut texts = iter::once(&error.text).chain(&error.notes);
    let is_system_error =
        texts.any(|text| runner::os_error::mentions_shortage(text) || text.contains(".so: "));
    let is_own_text = error.rendered.contains("compile_error!");
    !is_system_error || is_own_text
}

/// Returns whether an error may be about a crate that rustc could not load. A wrong `true` costs
/// only a run of the control.
///
/// rustc reports such a crate where the code first names it. If a macro wrote that name, the place
/// is the macro's call, and only the message tells.
fn may_be_load_error(error: &Message, job: &Job) -> bool {
    let mut quoted = error.text.split('`').skip(1).step_by(2);
    let quotes_crate = quoted.any(|name| is_given_crate(name, job));
    let is_about_crate = |span: &Span| {
        let is_from_macro = !span.expanded_at.is_empty();
        is_given_crate(crate_name(&span.code), job) || (is_from_macro && quotes_crate)
    };

    let mut primary_spans = error.spans.iter().filter(|span| span.primary);
    primary_spans.any(is_about_crate) || error.text.contains(" metadata ")
}

/// Returns the name in `code` if that is an `extern crate` item, and otherwise all of `code`.
fn crate_name(code: &str) -> &str {
    match code.split_once("extern crate ") {
        Some((_, rest)) => rest.split([' ', ';']).next().unwrap_or(rest),
        None => code,
    }
}

/// Returns whether `job` should be able to load the crate `name`.
fn is_given_crate(name: &str, job: &Job) -> bool {
    let flag = format!("--extern={name}=");
    let mut arguments = job.args.iter();
    let is_argument = arguments.any(|argument| argument.to_string_lossy().starts_with(&flag));
    is_argument || BUILT_IN_CRATES.contains(&name)
}

/// Returns the diagnostics of a call that are errors.
pub(super) fn error_messages(outcome: &Outcome) -> Vec<Message> {
    let mut messages = diagnostics::read(&outcome.stderr);
    messages.retain(Message::is_error);
    messages
}

/// Returns the errors among the compiler's `messages`, in the form that students see. If there are
/// none, returns one error in the file `entry` that says how the compiler ended.
pub(super) fn errors(
    messages: &[Message],
    outcome: &Outcome,
    root: &Path,
    entry: &str,
) -> Vec<CompileError> {
    let mut errors = diagnostics::errors(messages, root);
    if errors.is_empty() {
        errors.push(CompileError {
            file: entry.to_owned(),
            line: 0,
            code: String::new(),
            message: format!("the compiler did not finish: {}", describe(outcome)),
            rendered: String::new(),
            ..CompileError::default()
        });
    }
    errors
}

/// Describes how the compiler ended. If the compiler printed a cause outside its JSON diagnostics,
/// the cause is quoted.
///
/// The text starts with the word "it", which stands for the compiler, and is meant to continue the
/// caller's sentence.
pub(super) fn describe(outcome: &Outcome) -> String {
    let termination = outcome.termination;
    let is_crash = match termination {
        Termination::Exited(status) => status == PANIC_STATUS,
        _ => true,
    };

    let stderr = String::from_utf8_lossy(&outcome.stderr);
    // Diagnostics are lines of JSON.
    let mut plain_lines = stderr
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('{'));
    let cause = if is_crash {
        // Quote only an error of the operating system. The rest of a crash's text has paths and
        // thread IDs, which would make the results differ between runs.
        plain_lines.find(|line| runner::os_error::is_mentioned(line))
    } else {
        plain_lines.next()
    };

    match cause {
        Some(line) => format!(
            "it {termination}: {}",
            diagnostics::plain(line, MAX_QUOTED_CHARS)
        ),
        None => format!("it {termination}"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Returns rustc's JSON for an error at `code`, which starts at the byte `start` of the file.
    fn error_at(text: &str, start: usize, code: &str, note: &str) -> String {
        let indent = " ".repeat(start);
        let end = start + code.len();
        let span = json!({
            "file_name": "src/lib.rs", "byte_start": start, "byte_end": end,
            "line_start": 1, "column_start": start + 1, "is_primary": true,
            "text": [{
                "text": format!("{indent}{code}::rest"),
                "highlight_start": start + 1, "highlight_end": end + 1,
            }],
        });
        let children = [json!({ "message": note, "level": "note" })];
        let error =
            json!({ "message": text, "level": "error", "spans": [span], "children": children });
        format!("{error}\n")
    }

    fn error(text: &str, code: &str) -> String {
        error_at(text, 4, code, "")
    }

    /// Returns rustc's JSON for an error in the code that a derive macro wrote.
    fn error_in_macro(text: &str) -> String {
        let mut error: Value = serde_json::from_str(&error(text, "Serialize")).unwrap();
        let call = error["spans"][0].clone();
        error["spans"][0]["expansion"] = json!({ "span": call });
        error.to_string()
    }

    fn is_evidence(termination: Termination, stderr: &str) -> bool {
        let outcome = Outcome {
            stderr: stderr.into(),
            ..Outcome::silent(termination)
        };
        let sandbox = sandbox::ScriptedSandbox::new(|_| Err(sandbox::SandboxError::Interrupted));
        let limits = sandbox::Limits::compile();
        let mut job = Job::new("rustc", "out", limits, sandbox::Profile::Compile);
        job.args.push("--extern=rand=librand.rlib".into());
        has_evidence(&outcome, &job, &sandbox)
    }

    #[test]
    fn only_errors_in_the_code_are_evidence() {
        let syntax = error("expected `;`", "");
        let linker = json!({ "message": "linking with `cc` failed", "level": "error" });
        let stub = "only metadata stub found for `rlib` dependency `core`";
        let shortage = "failed to mmap file: Cannot allocate memory (os error 12)";

        for stderr in [
            &syntax,
            &error("can't find crate for `absent`", "extern crate absent;"),
            &error("unresolved import `rand::absent`", "rand::absent"),
            &error("cannot find function `absent` in crate `rand`", "absent"),
            &error("couldn't read `a.txt`: No such file (os error 2)", "a"),
            &error_at("expected item", 0, "x", ""),
            &error_in_macro("`Clock` doesn't implement `Debug`"),
        ] {
            assert!(is_evidence(Termination::Exited(1), stderr), "{stderr}");
        }
        for stderr in [
            String::new(),
            format!("{syntax}{linker}"),
            linker.to_string(),
            error_at(stub, 0, "", "") + &error("cannot find macro `println`", "println"),
            error(stub, "rand"),
            error_in_macro(&stub.replace("core", "indirect")),
            error_in_macro("can't find crate for `a` which `rand` depends on"),
            error(
                "can't find crate for `alloc`",
                "pub extern crate alloc as a;",
            ),
            error(
                "can't find crate for `a` which `rand` needs",
                "extern crate rand;",
            ),
            error_at("cannot load a file", 4, "Serialize", shortage),
            error("couldn't read `a.rs`: Input/output error (os error 5)", "a"),
        ] {
            assert!(!is_evidence(Termination::Exited(1), &stderr), "{stderr}");
        }
    }

    #[test]
    fn only_the_limits_of_the_job_are_evidence() {
        assert!(is_evidence(Termination::TimedOut(Clock::Cpu), ""));
        for termination in [
            Termination::Exited(101),
            Termination::Signalled(9),
            Termination::Suspended,
            Termination::TimedOut(Clock::Wall),
            Termination::Exhausted(Resource::Memory),
            Termination::Exhausted(Resource::Processes),
            Termination::Exhausted(Resource::Disk),
        ] {
            assert!(!is_evidence(termination, ""), "{termination}");
        }
    }
}
