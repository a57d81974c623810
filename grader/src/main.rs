//! The `moulinette` program: parse, run, exit.

use std::process::ExitCode;

use moulinette::cli;

fn main() -> ExitCode {
    sandbox::run_if_child().unwrap_or_else(cli::main)
}
