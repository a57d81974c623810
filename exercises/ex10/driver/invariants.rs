//! The invariants that scripts register with the runner.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};

use ex10::{Invariant, InvariantViolation};

use super::Driver;

/// An invariant with a fixed sequence of results.
struct Scripted {
    name: String,
    /// Whether the invariant holds at each check. The last answer repeats.
    answers: Vec<bool>,
    checks: AtomicUsize,
}

impl Invariant for Scripted {
    fn check(&self) -> Result<(), InvariantViolation> {
        let earlier_checks = self.checks.fetch_add(1, Ordering::SeqCst);
        let answer = self.answers.get(earlier_checks).or(self.answers.last());

        match answer {
            Some(false) => Err(violation(&self.name, earlier_checks.to_string())),
            Some(true) | None => Ok(()),
        }
    }

    fn name(&self) -> &str {
        &self.name
    }
}

/// Returns the violation that the invariant `name` reports.
fn violation(name: &str, message: String) -> InvariantViolation {
    InvariantViolation {
        invariant: name.to_owned(),
        message,
        context: HashMap::from([("node".to_owned(), "n1".to_owned())]),
    }
}

/// Surfaces a missing field of `InvariantViolation` here, rather than on a thread of the submission
/// that might swallow the panic.
fn require_violation_type() {
    let _ = violation("", String::new());
}

/// Registers an invariant that gives `answers` in order, and then repeats the last answer.
pub(super) fn register_scripted(driver: &Driver, name: String, answers: Vec<bool>) {
    require_violation_type();
    let scripted = Scripted {
        name: name.clone(),
        answers,
        checks: AtomicUsize::new(0),
    };
    driver
        .runtime
        .block_on(driver.runner().register_invariant(&name, scripted));
}
