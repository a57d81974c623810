//! Starts cargo, independently of the build settings in the grader's own environment.

use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};

use super::KitError;
use moulinette_host::toolchain::Toolchain;

/// The number of characters of cargo's output that an error shows.
const MAX_LOG_CHARS: usize = 4000;

/// Returns a cargo command that runs in `directory` with the grader's compiler. `flags` are passed
/// to the compiler, in place of the flags in any cargo configuration file.
pub(super) fn command(directory: &Path, toolchain: &Toolchain, flags: &[String]) -> Command {
    let mut command = Command::new(program());
    command.current_dir(directory).stdin(Stdio::null());

    // A cargo that started the grader passes its own settings on.
    for (name, _) in env::vars_os() {
        if affects_build(&name.to_string_lossy()) {
            command.env_remove(&name);
        }
    }

    // Build scripts must not see the token of `sync`.
    command.env_remove("MOULINETTE_MOODLE_TOKEN");

    command.env("RUSTC", toolchain.trusted_rustc());
    command.env("CARGO_TERM_COLOR", "never");
    command.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
    command
}

/// Makes cargo keep all its output in the directory `target`. Intermediate files need a separate
/// setting, `CARGO_BUILD_BUILD_DIR`.
pub(super) fn set_target_directory(command: &mut Command, target: &Path) {
    command.arg("--target-dir").arg(target);
    command.env("CARGO_BUILD_BUILD_DIR", target);
}

/// Returns whether an environment variable can change what cargo builds. Variables that only
/// configure downloads, such as `CARGO_NET_OFFLINE`, cannot.
fn affects_build(variable: &str) -> bool {
    match variable.strip_prefix("CARGO_") {
        Some("HOME") => false,
        Some(setting) => {
            let download_settings = ["NET", "REGISTR", "HTTP"];
            !download_settings
                .iter()
                .any(|prefix| setting.starts_with(prefix))
        }
        None => {
            variable.starts_with("RUSTC")
                || variable.starts_with("RUSTFLAGS")
                || variable == "RUST_BACKTRACE"
        }
    }
}

/// Returns the last [`MAX_LOG_CHARS`] characters of cargo's output, for an error message.
pub(super) fn end_of_log(log: &[u8]) -> String {
    let text = String::from_utf8_lossy(log);
    let first_shown = text.char_indices().rev().nth(MAX_LOG_CHARS);
    let start = first_shown.map_or(0, |(offset, _)| offset);
    text[start..].trim().to_owned()
}

/// Returns the cargo executable to run: the value of `$CARGO`, or else `cargo`.
fn program() -> OsString {
    env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

/// Returns the output of `cargo --version`.
pub fn version() -> Result<String, KitError> {
    let output = Command::new(program())
        .arg("--version")
        .current_dir("/")
        .output()
        .map_err(KitError::NoCargo)?;
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
