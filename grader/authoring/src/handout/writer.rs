//! Writes the files of a handout and records their digests.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use moulinette_host::{cache, glibc, permissions, signals};

/// A handout being written.
pub(super) struct Writer<'a> {
    root: &'a Path,
    /// The digest of each file written so far, by relative path.
    pub digests: BTreeMap<String, String>,
    /// The oldest glibc that loads all programs and procedural macros written so far.
    pub glibc: glibc::Version,
}

impl<'a> Writer<'a> {
    pub fn new(root: &'a Path) -> Self {
        Self {
            root,
            digests: BTreeMap::new(),
            glibc: glibc::Version::OLDEST,
        }
    }

    /// Writes a file. A library that several exercises share is written only once.
    pub fn file(&mut self, path: &str, contents: impl AsRef<[u8]>) -> io::Result<()> {
        check_interrupt()?;
        let digest = blake3::hash(contents.as_ref()).to_string();
        match self.digests.insert(path.to_owned(), digest.clone()) {
            None => {
                let file = self.root.join(path);
                permissions::write(&file, contents)?;
                if path.starts_with("kit/lib/") && path.ends_with(".so") {
                    self.glibc = self
                        .glibc
                        .max(glibc::required_by(&file).map_err(io::Error::other)?);
                }
                Ok(())
            }
            Some(previous) if previous == digest => Ok(()),
            Some(_) => Err(io::Error::other(format!(
                "two exercises use different builds of `{path}`; run `moulinette kit clean` and try again"
            ))),
        }
    }

    /// Writes an executable without its symbols and debug information.
    pub fn program(&mut self, path: &str, contents: &[u8]) -> io::Result<()> {
        let file = self.root.join(path);
        permissions::write(&file, contents)?;
        let mut strip = Command::new("strip");
        strip.args(["--strip-all", "--"]).arg(&file);
        tracing::debug!("running `{strip:?}`");
        let output = strip.output();
        let output = output.map_err(|error| {
            io::Error::other(format!("cannot run `strip`: {error}; install binutils"))
        })?;
        if !output.status.success() {
            let stderr = String::from_utf8_lossy(&output.stderr);
            return Err(io::Error::other(format!(
                "cannot strip `{path}`: {}",
                stderr.trim()
            )));
        }
        fs_err::set_permissions(&file, Permissions::from_mode(0o755))?;
        self.glibc = self
            .glibc
            .max(glibc::required_by(&file).map_err(io::Error::other)?);
        self.digests.insert(path.to_owned(), cache::digest(&file)?);
        Ok(())
    }
}

/// Fails after SIGINT or SIGTERM.
pub(super) fn check_interrupt() -> io::Result<()> {
    if signals::token().is_cancelled() {
        return Err(io::Error::other("interrupted"));
    }
    Ok(())
}
