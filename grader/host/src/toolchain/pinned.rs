//! Finds a compiler that can read the libraries of a handout.
//!
//! That takes the same build of the compiler and of the standard library, whoever packaged them.
//! Equal versions are not enough, since distributions rebuild a release under the same number.

use std::ffi::{OsStr, OsString};
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

use super::probe_cache::{Key, ProbeCache};
use super::{Toolchain, ToolchainError};
use moulinette_model::locale::tr;

/// The reason why a compiler does not suit a handout. Its text completes the message "this handout
/// needs ..., but found ...".
#[derive(Debug, thiserror::Error)]
enum Unsuitable {
    #[error("{}", tr!("host-no-working-rustc"))]
    Missing,
    #[error("{0}")]
    OtherVersion(String),
    #[error("{}", tr!("host-other-build", compiler = compiler, reason = reason))]
    OtherBuild { compiler: String, reason: LoadError },
}

/// A failure to load a library with a compiler.
#[derive(Debug, thiserror::Error)]
enum LoadError {
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The first line of the compiler's complaint.
    #[error("{0}")]
    Rejected(String),
}

/// Returns the release in the output of `rustc -vV`, such as `1.95.0`.
pub fn release(version: &str) -> &str {
    field(version, "release: ")
}

/// Locates a compiler that can read `library`, a compiled crate of the handout (the grader as it is
/// packaged for students). The compiler must have the release and the platform that `version`, an
/// output of `rustc -vV`, names. `cache` is the cache directory.
///
/// If `explicit`, a compiler that the user has named, is given, only that compiler is tried.
/// Otherwise the default compiler is tried, and then the required release if rustup has installed
/// it. Nothing is downloaded.
pub fn locate(
    version: &str,
    library: &Path,
    explicit: Option<&OsStr>,
    cache: &Path,
) -> Result<Toolchain, ToolchainError> {
    // Try the first choice. If it does not fit, keep the reason for the error message.
    let first_choice = explicit.unwrap_or("rustc".as_ref());
    let reason = match Toolchain::locate(first_choice, cache) {
        Ok(toolchain) => match check(&toolchain, version, library, cache) {
            Ok(()) => return Ok(toolchain),
            Err(reason) => reason,
        },
        Err(ToolchainError::NoRustc { .. } | ToolchainError::NotRustc { .. }) => {
            Unsuitable::Missing
        }
        Err(error) => return Err(error),
    };

    // A compiler that the user has named is never replaced by another.
    if explicit.is_none()
        && let Some(rustc) = ask_rustup(release(version))
    {
        let toolchain = Toolchain::locate(rustc.trim_end().as_ref(), cache)?;
        if check(&toolchain, version, library, cache).is_ok() {
            return Ok(toolchain);
        }
    }

    Err(ToolchainError::Mismatch {
        required: identity(version),
        release: release(version).to_owned(),
        found: reason.to_string(),
    })
}

/// Checks that `toolchain` has the Rust release and the platform that `version`, an output of
/// `rustc -vV`, names. Also checks that its compiler can load the prebuilt `library`.
fn check(
    toolchain: &Toolchain,
    version: &str,
    library: &Path,
    cache: &Path,
) -> Result<(), Unsuitable> {
    let compiler = identity(toolchain.version());
    let is_same_release = release(toolchain.version()) == release(version);
    if !is_same_release || toolchain.host() != host(version) {
        return Err(Unsuitable::OtherVersion(compiler));
    }

    load_cached(toolchain, library, cache)
        .map_err(|reason| Unsuitable::OtherBuild { compiler, reason })
}

/// Checks that the compiler can load `library`, as [`load`] does, but remembers a success in the
/// cache directory `cache`.
fn load_cached(toolchain: &Toolchain, library: &Path, cache: &Path) -> Result<(), LoadError> {
    let digest = crate::cache::digest(library)?;
    let key = Key::of_compiler(&format!("reads {digest}"), toolchain.trusted_rustc());

    ProbeCache::new(cache).get(key, || load(toolchain, library).map(|()| "yes".to_owned()))?;
    Ok(())
}

/// Checks that the compiler can load the compiled crate `library`, and the standard library that
/// the crate was built with. The test is to compile a one-line crate that imports `library`.
fn load(toolchain: &Toolchain, library: &Path) -> Result<(), LoadError> {
    let scratch = tempfile::tempdir()?;
    fs_err::write(scratch.path().join("probe.rs"), "extern crate library;")?;

    let mut extern_library = OsString::from("--extern=library=");
    extern_library.push(library);
    let mut command = Command::new(toolchain.trusted_rustc());
    command
        .args([
            "probe.rs",
            "--crate-type=lib",
            "--emit=metadata",
            "--cap-lints=allow",
        ])
        .arg(extern_library)
        .current_dir(&scratch)
        .stdin(Stdio::null());
    tracing::debug!("running `{command:?}`");

    let output = command.output()?;
    if output.status.success() {
        return Ok(());
    }

    let stderr = String::from_utf8_lossy(&output.stderr);
    let reason = match stderr.lines().next() {
        Some(line) => line.to_owned(),
        None => output.status.to_string(),
    };
    Err(LoadError::Rejected(reason))
}

/// Returns the path of the compiler that rustup has installed for `release`, as rustup prints it.
fn ask_rustup(release: &str) -> Option<String> {
    let mut command = Command::new("rustup");
    command
        .args(["which", "--toolchain", release, "rustc"])
        .env("RUSTUP_AUTO_INSTALL", "0")
        .current_dir("/");
    tracing::debug!("running `{command:?}`");

    let output = command.output().ok()?;
    if !output.status.success() {
        return None;
    }
    String::from_utf8(output.stdout).ok()
}

fn host(version: &str) -> &str {
    field(version, "host: ")
}

/// Returns the compiler's version line and platform for messages, given the output of `rustc -vV`.
fn identity(version: &str) -> String {
    format!("rustc {} for {}", field(version, "rustc "), host(version))
}

fn field<'v>(version: &'v str, prefix: &str) -> &'v str {
    version
        .lines()
        .find_map(|line| line.strip_prefix(prefix))
        .unwrap_or_default()
}
