//! The sandbox child for this crate's tests. In production, `moulinette` itself has this role.

use std::process::ExitCode;

fn main() -> ExitCode {
    sandbox::run_if_child().unwrap_or(ExitCode::from(2))
}
