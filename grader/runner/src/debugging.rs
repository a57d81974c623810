//! Makes a submission's output and panics visible, for the command `replay`.

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::channel;
use crate::wire::{DEBUG_VARIABLE, STEP_DELIMITER};

static ON: AtomicBool = AtomicBool::new(false);

/// Turns on debugging mode if `DEBUG_VARIABLE` is set. The mode makes the submission's output and
/// panics visible.
pub(crate) fn init() {
    if std::env::var_os(DEBUG_VARIABLE).is_some() {
        ON.store(true, Relaxed);
        channel::merge_output();
    }
}

pub(crate) fn is_on() -> bool {
    ON.load(Relaxed)
}

/// Writes out an unfinished line of standard output.
pub(crate) fn flush() {
    if is_on() {
        let _ = io::stdout().flush();
    }
}

/// In debugging mode, prints a delimiter which tells the judge that the following output belongs to
/// the step `index`.
pub(crate) fn print_step_delimiter(index: usize) {
    if is_on() {
        flush();
        // A single write, so that other threads cannot split the delimiter.
        let _ = io::stderr().write_all(format!("{STEP_DELIMITER}{index}\n").as_bytes());
    }
}
