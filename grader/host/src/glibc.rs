//! Versions of the GNU C library: the one that is installed, and the one that a program needs.

use std::fmt;
use std::process::Command;

use serde::{Deserialize, Serialize};

mod needs;

pub use needs::{lower_needs, required_by};
pub use object::Error as FormatError;

/// A release of glibc, by its major and minor number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version(pub u32, pub u32);

impl Version {
    /// The oldest release that Rust supports.
    pub const OLDEST: Self = Self(2, 17);

    /// The release on which a handout runs, wherever it was made. RHEL 9 has this release. Every
    /// program that is linked against a later one needs its `__libc_start_main`.
    pub const PORTABLE: Self = Self(2, 34);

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
