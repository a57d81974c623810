//! Decides whether a failed build is the fault of an adopted crate or of the host.
//!
//! A crate's fault leaves out one exercise, while the host's fault ends the adoption. Cargo reports
//! both with the same exit status, so only its log tells them apart.

use super::AdoptError;
use super::error::TrialError;
use moulinette_compile::context::PrepareError;
use moulinette_compile::kit::KitError;
use moulinette_compile::rustc::BuildError;
use moulinette_engine::run::RunError;
use moulinette_model::verdict::Finding;

/// The phrases with which cargo reports a failure of the host.
const HOST_FAULTS: [&str; 6] = [
    "(signal:",
    "No space left",
    "os error",
    "offline",
    "linking with",
    "update registry",
];

/// The phrases with which cargo reports a failure of a crate. A failure of the host may cause them
/// too.
const CRATE_FAULTS: [&str; 6] = [
    "could not compile",
    "failed to run custom build command",
    "failed to select a version",
    "no matching package",
    "failed to parse",
    "requires rustc",
];

/// Returns the solution's own error in place of a failed control.
///
/// A compiler call that fails without evidence, as when the linker misses a symbol, is compared
/// with a build of the reference. During a trial, the reference is not yet known to be good.
pub(super) fn without_control(error: AdoptError) -> AdoptError {
    match error {
        AdoptError::Run(RunError::Prepare(PrepareError::Build(BuildError::Control {
            of_reference: Some(cause),
            ..
        }))) => RunError::from(*cause).into(),
        other => other,
    }
}

/// Turns an error of the grader into [`TrialError::NotBuilt`] if the exercise's own files caused
/// the error. Returns any other error unchanged.
pub(super) fn attribute_to_exercise(error: AdoptError) -> AdoptError {
    if let AdoptError::Run(cause) = &error
        && let Some(log) = log_of_crate_fault(cause)
    {
        let log = skip_progress(&log).trim().to_owned();
        return TrialError::NotBuilt { log }.into();
    }
    error
}

/// Returns the findings for which the policy has refused a reference, if that caused the `error`.
pub(super) fn refusals(error: &AdoptError) -> &[Finding] {
    match error {
        AdoptError::Run(
            RunError::Reference { refusals, .. }
            | RunError::Prepare(PrepareError::Build(BuildError::Checks { refusals, .. })),
        ) => refusals,
        _ => &[],
    }
}

/// Returns the log of a failed build, if the exercise's own files are at fault.
fn log_of_crate_fault(error: &RunError) -> Option<String> {
    match error {
        RunError::Reference { problems, .. } => Some(problems.join("\n")),
        RunError::Prepare(PrepareError::Build(BuildError::Checks { text, .. })) => {
            Some(text.clone())
        }
        RunError::Kit(kit) | RunError::Prepare(PrepareError::Kit(kit)) => match kit {
            KitError::Exercise { log, .. } | KitError::Build { log, .. }
                if is_fault_of_crate(log) =>
            {
                Some(log.clone())
            }
            KitError::NeedsStudentsCode { .. } => Some(kit.to_string()),
            _ => None,
        },
        _ => None,
    }
}

/// Returns cargo's `log` from the first error on, without the progress lines before that error.
fn skip_progress(log: &str) -> &str {
    if log.starts_with("error") {
        return log;
    }
    match log.find("\nerror") {
        Some(start) => &log[start..],
        None => log,
    }
}

/// Returns whether cargo's `log` reports a failure that would recur in another run, or on another
/// host.
fn is_fault_of_crate(log: &str) -> bool {
    // If a git dependency cannot be fetched while the registry can, its repository is likely gone.
    let is_git_fault = log.contains("/git/db/") && !log.contains("registry `");
    let is_crate_fault = CRATE_FAULTS.iter().any(|phrase| log.contains(phrase));
    let is_host_fault = HOST_FAULTS.iter().any(|phrase| log.contains(phrase));

    // The log quotes a failed build script, whose own errors may sound like the host's.
    let is_script_fault = log.contains("custom build command") && log.contains("(exit status:");
    is_script_fault || ((is_git_fault || is_crate_fault) && !is_host_fault)
}
