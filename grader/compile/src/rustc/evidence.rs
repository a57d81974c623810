//! Decides whether a failed compiler call shows that the code is at fault.

use sandbox::{Clock, Limits, Outcome, Resource, Sandbox, Termination};

use crate::diagnostics::{self, Message};
use moulinette_host::isolation;

/// Errors that rustc reports at a line of source when it cannot load a crate.
const LOAD_ERRORS: [&str; 7] = [
    "E0460", "E0461", "E0462", "E0463", "E0464", "E0514", "E0786",
];

/// Returns whether a failed compiler call shows that the code is at fault: by errors that point
/// into it, or by reaching one of the job's own `limits`.
pub(super) fn has_evidence(outcome: &Outcome, limits: &Limits, sandbox: &dyn Sandbox) -> bool {
    match outcome.termination {
        Termination::Exited(1) => {
            let messages = diagnostics::read(&outcome.stderr);
            let errors = || messages.iter().filter(|message| message.is_error());
            errors().next().is_some() && errors().all(is_in_code)
        }
        Termination::TimedOut(Clock::Cpu) => isolation::has_exact_cpu_clock(sandbox),
        Termination::Exhausted(Resource::Output) => true,
        // The host may have run out of memory before the job reached its limit.
        Termination::Exhausted(Resource::Memory) => outcome.max_rss >= limits.memory / 4 * 3,
        _ => false,
    }
}

fn is_in_code(error: &Message) -> bool {
    // Unreadable files and procedural macros are reported at the line that needs them.
    let is_system_error =
        runner::os_error::is_mentioned(&error.text) || error.text.contains(".so: ");
    !error.spans.is_empty() && !LOAD_ERRORS.contains(&error.code.as_str()) && !is_system_error
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPAN: &str = r#"{"file_name":"src/lib.rs","byte_start":0,"byte_end":1,"line_start":1,"column_start":1,"is_primary":true}"#;

    fn error(text: &str, code: &str, span: &str) -> String {
        format!(
            r#"{{"message":"{text}","level":"error","code":{{"code":"{code}"}},"spans":[{span}]}}"#
        ) + "\n"
    }

    fn is_evidence(termination: Termination, stderr: &str) -> bool {
        let outcome = Outcome {
            stderr: stderr.into(),
            ..Outcome::silent(termination)
        };
        let sandbox = sandbox::ScriptedSandbox::new(|_| Err(sandbox::SandboxError::Interrupted));
        has_evidence(&outcome, &Limits::compile(), &sandbox)
    }

    #[test]
    fn only_errors_in_the_code_are_evidence() {
        let (syntax, linker) = (
            error("expected `;`", "", SPAN),
            error("linking with `cc` failed", "", ""),
        );
        assert!(is_evidence(Termination::Exited(1), &syntax));
        for stderr in [
            String::new(),
            format!("{syntax}{linker}"),
            linker,
            error("can't find crate for `std`", "E0463", SPAN),
            error(
                "couldn't read `a.rs`: Input/output error (os error 5)",
                "",
                SPAN,
            ),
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
