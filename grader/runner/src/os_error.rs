//! Tells the grader that the operating system refused a request, such as for a thread or a socket.
//!
//! If a background thread panics for that reason, the check only sees a wrong answer or a deadlock.
//! A line on standard error therefore marks the run, and the grader repeats its failed checks. A
//! submission that prints the line itself gains nothing but that repetition.

use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::sync::Once;

/// The line that marks a run.
pub const MARKER: &str = "note: the operating system refused a request\n";

/// Returns whether `text` contains an [`io::Error`] of the system, as `Display` or `Debug` shows
/// it.
pub fn is_mentioned(text: &str) -> bool {
    text.contains("(os error ") || text.contains("Os { code: ")
}

/// Calls [`report`] if the message of a panic mentions an OS error.
pub fn report_panic(info: &PanicHookInfo<'_>) {
    if info.payload_as_str().is_some_and(is_mentioned) {
        report();
    }
}

/// Marks this process's standard error, once.
pub fn report() {
    static REPORTED: Once = Once::new();
    REPORTED.call_once(|| drop(io::stderr().write_all(MARKER.as_bytes())));
}

/// Returns whether `stderr` comes from a process that called [`report`].
pub fn is_reported(stderr: &[u8]) -> bool {
    String::from_utf8_lossy(stderr).contains(MARKER)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_errors_of_the_system_are_recognised() {
        let error = io::Error::from_raw_os_error(11);
        assert!(is_mentioned(&format!("{error}")) && is_mentioned(&format!("{error:?}")));
        assert!(!is_mentioned(&format!(
            "{:?}",
            io::Error::other("no leader")
        )));
    }
}
