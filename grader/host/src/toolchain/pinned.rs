//! Finds a compiler that can read the libraries of a handout.
//!
//! That takes the same build of the compiler and of the standard library, whoever packaged them. The
//! version alone does not tell, since distributions rebuild a release under the same number.

use std::ffi::{OsStr, OsString};
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

use super::probe_cache::{Key, ProbeCache};
use super::{Toolchain, ToolchainError};

/// Returns the release in the output of `rustc -vV`, such as `1.95.0`.
pub fn release(version: &str) -> &str {
    field(version, "release: ")
}

/// Locates a compiler with the release and the platform of `version`, an output of `rustc -vV`, that
/// can read the handout's `library`. That is `explicit` if given, otherwise the default compiler or
/// one that rustup has installed. Nothing is downloaded.
pub fn locate(
    version: &str,
    library: &Path,
    explicit: Option<&OsStr>,
    cache: &Path,
) -> Result<Toolchain, ToolchainError> {
    let check = |toolchain: &Toolchain| {
        let found = identity(toolchain.version());
        if release(toolchain.version()) != release(version) || toolchain.host() != host(version) {
            return Err(found);
        }
        read_library(toolchain, library, cache)
            .map_err(|reason| format!("{found}, which cannot read its libraries ({reason})"))
    };
    let found = match Toolchain::locate(explicit.unwrap_or("rustc".as_ref()), cache) {
        Ok(toolchain) => match check(&toolchain) {
            Ok(()) => return Ok(toolchain),
            Err(found) => found,
        },
        Err(ToolchainError::NoRustc { .. } | ToolchainError::NotRustc { .. }) => {
            "no working rustc".to_owned()
        }
        Err(error) => return Err(error),
    };
    if explicit.is_none()
        && let Some(rustc) = ask_rustup(release(version))
        && let toolchain = Toolchain::locate(rustc.trim_end().as_ref(), cache)?
        && check(&toolchain).is_ok()
    {
        return Ok(toolchain);
    }
    Err(ToolchainError::Mismatch {
        required: identity(version),
        release: release(version).to_owned(),
        found,
    })
}

/// Has the compiler load `library` and the standard library that it was built with. Returns the
/// first line of the compiler's complaint if it cannot. Only a success is cached.
fn read_library(toolchain: &Toolchain, library: &Path, cache: &Path) -> Result<(), String> {
    let digest = crate::cache::digest(library).map_err(|error| error.to_string())?;
    let key = Key::of_compiler(&format!("reads {digest}"), toolchain.trusted_rustc());
    let compile = || -> io::Result<String> {
        let scratch = tempfile::tempdir()?;
        fs_err::write(scratch.path().join("probe.rs"), "extern crate library;")?;
        let mut argument = OsString::from("--extern=library=");
        argument.push(library);
        let mut command = Command::new(toolchain.trusted_rustc());
        command.args([
            "probe.rs",
            "--crate-type=lib",
            "--emit=metadata",
            "--cap-lints=allow",
        ]);
        command
            .arg(argument)
            .current_dir(&scratch)
            .stdin(Stdio::null());
        tracing::debug!("running `{command:?}`");
        let output = command.output()?;
        if output.status.success() {
            return Ok("yes".to_owned());
        }
        let stderr = String::from_utf8_lossy(&output.stderr);
        let reason = stderr
            .lines()
            .next()
            .map_or_else(|| output.status.to_string(), str::to_owned);
        Err(io::Error::other(reason))
    };
    let answer = ProbeCache::new(cache).get(key, compile);
    answer.map(drop).map_err(|error| error.to_string())
}

fn ask_rustup(release: &str) -> Option<String> {
    let mut command = Command::new("rustup");
    command
        .args(["which", "--toolchain", release, "rustc"])
        .env("RUSTUP_AUTO_INSTALL", "0")
        .current_dir("/");
    tracing::debug!("running `{command:?}`");
    String::from_utf8(
        command
            .output()
            .ok()
            .filter(|output| output.status.success())?
            .stdout,
    )
    .ok()
}

fn host(version: &str) -> &str {
    field(version, "host: ")
}

/// Returns the version line and the platform, for messages.
fn identity(version: &str) -> String {
    format!("rustc {} for {}", field(version, "rustc "), host(version))
}

fn field<'v>(version: &'v str, prefix: &str) -> &'v str {
    version
        .lines()
        .find_map(|line| line.strip_prefix(prefix))
        .unwrap_or_default()
}
