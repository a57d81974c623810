//! The program that the tests run: moulinette, with the rubrics of `tests/rubrics` built in.

use std::process::ExitCode;

#[path = "support/embedded.rs"]
mod embedded;

fn main() -> ExitCode {
    moulinette::main(embedded::embedded())
}
