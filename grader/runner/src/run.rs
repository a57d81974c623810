//! The entry point of a runner.

use std::io;
use std::process::ExitCode;

use crate::caught::install_panic_hook;
use crate::work::Table;
use crate::{debugging, work};

/// The scripts and workloads that a runner can execute. Each is optional.
#[derive(Debug, Clone, Copy)]
pub struct Runner {
    /// Answers scripts: calls the protocol's `serve`.
    pub scripts: Option<fn() -> io::Result<()>>,
    /// The workloads by name.
    pub works: Table,
}

/// Runs the mode given on the command line: `scripts`, `trace` or `work`.
pub fn run(runner: &Runner) -> ExitCode {
    debugging::init();
    install_panic_hook();
    #[cfg(feature = "tokio")]
    let _fallback = crate::aio::enter_fallback();
    let mut arguments = std::env::args().skip(1);
    let done = match (
        arguments.next().as_deref(),
        arguments.next(),
        runner.scripts,
    ) {
        (Some("scripts"), None, Some(scripts)) => scripts(),
        (Some("trace"), None, Some(scripts)) => {
            crate::trace::start();
            scripts()
        }
        (Some("work"), None, _) => work::serve(runner.works),
        _ => return ExitCode::from(2),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("runner: {error}");
            ExitCode::from(3)
        }
    }
}
