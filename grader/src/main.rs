//! The entry point of the `moulinette` program.

use std::process::ExitCode;

fn main() -> ExitCode {
    moulinette::main(moulinette::embedded())
}
