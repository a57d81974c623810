//! Finds the exact compiler that a handout was built with. No other can read its libraries.

use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use super::{Toolchain, ToolchainError};

/// Returns the release in the output of `rustc -vV`, such as `1.95.0`.
pub fn release(version: &str) -> &str {
    field(version, "release: ")
}

/// Locates the compiler whose `rustc -vV` is `version`. That is `explicit` if given, otherwise the
/// default compiler or one that rustup has installed. Nothing is downloaded.
pub fn locate(version: &str, explicit: Option<&OsStr>, cache: &Path) -> Result<Toolchain, ToolchainError> {
    let matches = |toolchain: &Toolchain| identity(toolchain.version()) == identity(version);
    let found = match Toolchain::locate(explicit.unwrap_or("rustc".as_ref()), cache) {
        Ok(toolchain) if matches(&toolchain) => return Ok(toolchain),
        Ok(toolchain) => identity(toolchain.version()),
        Err(ToolchainError::NoRustc { .. } | ToolchainError::NotRustc { .. }) => "no working rustc".to_owned(),
        Err(error) => return Err(error),
    };
    if explicit.is_none()
        && let Some(rustc) = ask_rustup(release(version))
        && let Some(toolchain) = Some(Toolchain::locate(rustc.trim_end().as_ref(), cache)?).filter(matches)
    {
        return Ok(toolchain);
    }
    Err(ToolchainError::Mismatch {
        required: identity(version),
        release: release(version).to_owned(),
        found,
    })
}

fn ask_rustup(release: &str) -> Option<String> {
    let mut command = Command::new("rustup");
    command
        .args(["which", "--toolchain", release, "rustc"])
        .env("RUSTUP_AUTO_INSTALL", "0")
        .current_dir("/");
    tracing::debug!("running `{command:?}`");
    String::from_utf8(command.output().ok().filter(|output| output.status.success())?.stdout).ok()
}

/// Returns the version line and the platform, which decide whether libraries are compatible.
fn identity(version: &str) -> String {
    format!("rustc {} for {}", field(version, "rustc "), field(version, "host: "))
}

fn field<'v>(version: &'v str, prefix: &str) -> &'v str {
    version
        .lines()
        .find_map(|line| line.strip_prefix(prefix))
        .unwrap_or_default()
}
