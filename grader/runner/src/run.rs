//! The entry point of a runner.

use std::io::{self, Write};
use std::process::ExitCode;

use crate::caught::install_panic_hook;
use crate::work::Table;
use crate::{debugging, repeats, std_hooks, work};

/// The exit status for a command line that names no available mode.
const USAGE_ERROR: u8 = 2;
/// The exit status after reading from or writing to the judge has failed.
const CHANNEL_ERROR: u8 = 3;

/// The argument, before the mode, that selects the steps of a `checks.rs` beside a hand-written
/// judge.
pub const CHECKS_RS: &str = "checks-rs";

/// The scripts and workloads that a runner can execute. Each is optional.
#[derive(Debug, Clone, Copy)]
pub struct Runner {
    /// The function that executes the judge's scripts, by calling the protocol's `serve`.
    pub scripts: Option<fn() -> io::Result<()>>,
    /// The same for the protocol of a `checks.rs` beside a hand-written judge.
    pub checks_rs: Option<fn() -> io::Result<()>>,
    /// The workloads by name.
    pub works: Table,
}

/// Runs the mode given on the command line: `scripts`, `trace` or `work`.
///
/// A runner is the program that contains the submission. In `scripts` mode, it executes the judge's
/// scripts. `trace` does the same and also records events. `work` runs the workloads that
/// performance budgets measure. The name of a stream of random numbers may follow the mode.
pub fn run(runner: &Runner) -> ExitCode {
    debugging::init();
    install_panic_hook();
    // Enter a fallback tokio runtime. The submission's values are created and dropped outside the
    // driver's own runtime, and a constructor or `Drop` may spawn a task.
    #[cfg(feature = "tokio")]
    let _fallback = crate::aio::enter_fallback();

    let mut arguments = std::env::args().skip(1).peekable();
    let scripts = match arguments.next_if_eq(CHECKS_RS) {
        Some(_) => runner.checks_rs,
        None => runner.scripts,
    };
    let mode = arguments.next();
    // The generated `main` has used this argument to select a stream of random numbers.
    let _stream = arguments.next();
    if arguments.next().is_some() {
        return ExitCode::from(USAGE_ERROR);
    }

    // Only a replay shows what a script prints.
    std_hooks::set_prints_discarded(!debugging::is_on());

    let result = match (mode.as_deref(), scripts) {
        (Some("scripts"), Some(serve_scripts)) => {
            if !debugging::is_on() {
                repeats::start_counting();
            }
            serve_scripts()
        }
        (Some("trace"), Some(serve_scripts)) => {
            crate::trace::start();
            serve_scripts()
        }
        (Some("work"), _) => work::serve(runner.works),
        _ => return ExitCode::from(USAGE_ERROR),
    };

    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            let _ = writeln!(io::stderr(), "runner: {error}");
            ExitCode::from(CHANNEL_ERROR)
        }
    }
}
