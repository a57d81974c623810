//! Writes the files of a handout and records their digests.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use super::HandoutError;
use moulinette_host::{cache, glibc, permissions, signals};

/// A handout being written.
pub(super) struct Writer<'a> {
    root: &'a Path,
    /// The digest of each file written so far, by relative path.
    pub(super) digests: BTreeMap<String, String>,
    /// Like `digests`, for the contents that [`Self::write_file`] was given. A procedural macro is
    /// edited before it is written.
    pub(super) original_digests: BTreeMap<String, String>,
    /// The oldest glibc with which all compiled files written so far work.
    pub(super) glibc: glibc::Version,
}

impl<'a> Writer<'a> {
    pub(super) fn new(root: &'a Path) -> Self {
        Self {
            root,
            digests: BTreeMap::new(),
            original_digests: BTreeMap::new(),
            glibc: glibc::Version::OLDEST,
        }
    }

    /// Writes a file at `path` in the handout, and notes its digest. A library that several
    /// exercises share is written only once. Fails if the path already has a file with other
    /// contents.
    pub(super) fn write_file(
        &mut self,
        path: &str,
        contents: impl AsRef<[u8]>,
    ) -> Result<(), HandoutError> {
        check_interrupt()?;

        let contents = contents.as_ref();
        let digest = blake3::hash(contents).to_string();
        if let Some(previous) = self
            .original_digests
            .insert(path.to_owned(), digest.clone())
        {
            if previous != digest {
                return Err(HandoutError::ConflictingBuilds(path.to_owned()));
            }
            return Ok(());
        }

        let file = self.root.join(path);
        let is_library = |ending| path.starts_with("kit/lib/") && path.ends_with(ending);
        if is_library(".so") {
            permissions::write(&file, self.make_portable(path, contents)?)?;
            self.digests.insert(path.to_owned(), cache::digest(&file)?);
            return Ok(());
        }

        // An rlib is linked into the student's programs, and so must stay exactly as it is.
        if is_library(".rlib") {
            self.record_glibc(path, contents)?;
        }
        permissions::write(&file, contents)?;
        self.digests.insert(path.to_owned(), digest);
        Ok(())
    }

    /// Writes a file of the published course. `path` is relative to the course.
    pub(crate) fn write_course_file(
        &mut self,
        path: &str,
        contents: impl AsRef<[u8]>,
    ) -> Result<(), HandoutError> {
        self.write_file(&format!("course/{path}"), contents)
    }

    /// Writes an executable at `path` in the handout, and runs `strip` to remove its symbols and
    /// debug information. Notes the file's digest, and the glibc version that it needs.
    pub(crate) fn write_program(
        &mut self,
        path: &str,
        contents: &[u8],
    ) -> Result<(), HandoutError> {
        let file = self.root.join(path);
        permissions::write(&file, self.make_portable(path, contents)?)?;

        let mut strip = Command::new("strip");
        strip.args(["--strip-all", "--"]).arg(&file);
        tracing::debug!("running `{strip:?}`");
        let output = strip.output().map_err(HandoutError::StripMissing)?;
        if !output.status.success() {
            return Err(HandoutError::StripFailed {
                path: path.to_owned(),
                stderr: String::from_utf8_lossy(&output.stderr).trim().to_owned(),
            });
        }

        fs_err::set_permissions(&file, Permissions::from_mode(0o755))?;
        self.digests.insert(path.to_owned(), cache::digest(&file)?);
        Ok(())
    }

    /// Returns a copy of the program or shared library `contents` that needs as old a glibc as
    /// possible, and notes that version. `path` is the file's path in the handout.
    fn make_portable(&mut self, path: &str, contents: &[u8]) -> Result<Vec<u8>, HandoutError> {
        let portable = glibc::lower_needs(contents).map_err(unreadable(path))?;
        self.record_glibc(path, &portable)?;
        Ok(portable)
    }

    /// Raises the glibc version that the handout requires to the version that the compiled file
    /// `contents` needs, if that is newer.
    fn record_glibc(&mut self, path: &str, contents: &[u8]) -> Result<(), HandoutError> {
        let required = glibc::required_by(contents).map_err(unreadable(path))?;
        self.glibc = self.glibc.max(required);
        Ok(())
    }
}

fn unreadable(path: &str) -> impl FnOnce(glibc::FormatError) -> HandoutError {
    let path = path.to_owned();
    |reason| HandoutError::Unreadable { path, reason }
}

/// Fails if the program has received SIGINT or SIGTERM.
pub(super) fn check_interrupt() -> Result<(), HandoutError> {
    if signals::token().is_cancelled() {
        return Err(HandoutError::Interrupted);
    }
    Ok(())
}
