//! Versions of the GNU C library: the one that is installed, and the one that a program needs.

use std::path::Path;
use std::process::Command;
use std::{fmt, io};

use serde::{Deserialize, Serialize};

/// A release of glibc, by its major and minor number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version(pub u32, pub u32);

impl Version {
    /// The oldest release that Rust supports.
    pub const OLDEST: Self = Self(2, 17);

    /// Parses `2.34` or `2.2.5`.
    fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split('.').map(str::parse);
        let major = numbers.next()?.ok()?;
        let minor = numbers.next()?.ok()?;
        Some(Self(major, minor))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{}", self.0, self.1)
    }
}

/// A failure to find out which glibc a file needs.
#[derive(Debug, thiserror::Error)]
pub enum ObjdumpError {
    /// `objdump` could not be started.
    #[error("cannot run `objdump`: {0}; install binutils")]
    Start(io::Error),
    /// `objdump` could not read the file. The string is its error output.
    #[error("{0}")]
    Failed(String),
}

/// Returns this host's glibc, if `getconf` reports one.
pub fn installed() -> Option<Version> {
    let output = Command::new("getconf")
        .arg("GNU_LIBC_VERSION")
        .output()
        .ok()?;
    let line = str::from_utf8(&output.stdout).ok()?;
    let number = line.trim().strip_prefix("glibc ")?;
    Version::parse(number)
}

/// Returns the oldest glibc that loads the program or shared library `file`.
///
/// # Errors
///
/// Fails if `objdump` is missing or cannot read the file.
pub fn required_by(file: &Path) -> Result<Version, ObjdumpError> {
    let mut objdump = Command::new("objdump");
    objdump.args(["--private-headers", "--"]).arg(file);
    tracing::debug!("running `{objdump:?}`");
    let output = objdump.output().map_err(ObjdumpError::Start)?;

    if !output.status.success() {
        let complaint = String::from_utf8_lossy(&output.stderr);
        return Err(ObjdumpError::Failed(complaint.trim().to_owned()));
    }
    Ok(newest_reference(&String::from_utf8_lossy(&output.stdout)))
}

/// Returns the newest of the symbol versions, such as `GLIBC_2.34`, in the output of `objdump`.
fn newest_reference(headers: &str) -> Version {
    let mut newest = Version::OLDEST;
    for word in headers.split_whitespace() {
        let version = match word.strip_prefix("GLIBC_") {
            // Packed relocations, which the linkers of some distributions use by default.
            Some("ABI_DT_RELR") => Some(Version(2, 36)),
            Some(number) => Version::parse(number),
            None => None,
        };
        if let Some(version) = version {
            newest = newest.max(version);
        }
    }
    newest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_reference_is_found_by_number() {
        let headers = "required from libgcc_s.so.1:\n 0x09276060 0x00 29 GCC_4.2.0\n\
            required from libc.so.6:\n 0x069691b4 0x00 02 GLIBC_2.34\n 0x0d696919 0x00 10 GLIBC_2.9\n\
            0x09691a75 0x00 03 GLIBC_2.2.5\n";
        assert_eq!(newest_reference(headers), Version(2, 34));
        assert_eq!(
            newest_reference(&format!("{headers} GLIBC_ABI_DT_RELR")),
            Version(2, 36)
        );
        assert_eq!(newest_reference("GLIBC_PRIVATE"), Version::OLDEST);
    }

    #[test]
    fn a_running_program_needs_at_most_the_installed_version() {
        let required = required_by(&std::env::current_exe().unwrap()).unwrap();
        assert!(
            Version::OLDEST < required && required <= installed().unwrap(),
            "{required}"
        );
    }
}
