//! Recognises errors that a host under strain gives, such as a refused thread or a full disk.
//!
//! If a background thread panics for that reason, the check only sees a wrong answer or a deadlock.
//! The runner therefore prints a notice on standard error, and the grader repeats the failed
//! checks. A submission can print the same text, so such a repetition never turns a failure into a
//! pass.

use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::sync::Once;

/// The line that a runner prints on standard error after the operating system refused a request.
pub const NOTICE: &str = "note: the operating system refused a request\n";

/// The operating system's errors that suggest an overloaded or failing host, such as `EAGAIN`. Each
/// pair is the text by which `Display` and `Debug` of an [`io::Error`] show one error.
pub const SHORTAGES: [[&str; 2]; 10] = [
    ["(os error 5)", "Os { code: 5,"],     // EIO
    ["(os error 11)", "Os { code: 11,"],   // EAGAIN
    ["(os error 12)", "Os { code: 12,"],   // ENOMEM
    ["(os error 23)", "Os { code: 23,"],   // ENFILE
    ["(os error 24)", "Os { code: 24,"],   // EMFILE
    ["(os error 28)", "Os { code: 28,"],   // ENOSPC
    ["(os error 98)", "Os { code: 98,"],   // EADDRINUSE
    ["(os error 105)", "Os { code: 105,"], // ENOBUFS
    ["(os error 116)", "Os { code: 116,"], // ESTALE
    ["(os error 122)", "Os { code: 122,"], // EDQUOT
];

/// Returns whether `text` contains one of the [`SHORTAGES`].
pub fn mentions_shortage(text: &str) -> bool {
    let mut errors = SHORTAGES.as_flattened().iter();
    errors.any(|error| text.contains(error))
}

/// Returns whether `text` contains any [`io::Error`] of the system, as `Display` or `Debug` shows
/// it.
pub fn is_mentioned(text: &str) -> bool {
    text.contains("(os error ") || text.contains("Os { code: ")
}

/// Calls [`report`] if the message of a panic contains an error of the operating system that the
/// host may have caused, such as a lack of memory or of disk space.
pub fn report_panic(info: &PanicHookInfo<'_>) {
    if info.payload_as_str().is_some_and(mentions_shortage) {
        report();
    }
}

/// Prints the notice that the operating system refused a request on standard error. Only the first
/// call in a process prints.
pub fn report() {
    static REPORTED: Once = Once::new();
    REPORTED.call_once(|| drop(io::stderr().write_all(NOTICE.as_bytes())));
}

/// Returns whether `stderr` comes from a process that called [`report`].
pub fn is_reported(stderr: &[u8]) -> bool {
    String::from_utf8_lossy(stderr).contains(NOTICE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_file_is_no_shortage() {
        for (code, is_shortage) in [(11, true), (28, true), (2, false), (110, false)] {
            let error = io::Error::from_raw_os_error(code);
            assert_eq!(mentions_shortage(&format!("{error}")), is_shortage);
            assert_eq!(mentions_shortage(&format!("{error:?}")), is_shortage);
        }
    }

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
