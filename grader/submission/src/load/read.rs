//! Reads the folder of one exercise, within limits.
//!
//! Only the compiler knows which files a crate consists of, because macros can declare modules.
//! This module loads a superset: every file whose name occurs in a file that is already loaded.
//! Apart from the entry file, a file that cannot be loaded matters only if the build needs it.

use std::cell::OnceCell;
use std::collections::HashSet;
use std::fs::{self, OpenOptions};
use std::io::{self, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use nix::fcntl::OFlag;

use crate::is_host_fault;
use crate::locate::LoadError;
use crate::sources::{Sources, note, words};
use crate::student_manifest::{self, Manifest};
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::Finding;

/// The result of reading one exercise.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum LoadOutcome {
    /// The files were read.
    Received(Sources),
    /// The exercise cannot be graded, for these reasons.
    Malformed(Vec<Finding>),
}

/// Limits on the files loaded for one exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LoadLimits {
    /// Number of files.
    pub files: usize,
    /// Size of one file, in bytes.
    pub file_bytes: u64,
    /// Size of all files, in bytes.
    pub total_bytes: u64,
    /// Nesting depth of folders below `src/`.
    pub depth: usize,
}

impl Default for LoadLimits {
    fn default() -> Self {
        Self {
            files: 200,
            file_bytes: 1 << 20,
            total_bytes: 8 << 20,
            depth: 8,
        }
    }
}

/// Maximum number of directory entries listed for one exercise.
const MAX_ENTRIES: usize = 50_000;

/// Number of parent folders searched for a workspace manifest.
const WORKSPACE_LEVELS: usize = 3;

/// Reads the manifest of one exercise and the files that its library may need.
///
/// # Errors
///
/// Fails if the host cannot read one of them.
pub(super) fn exercise(
    folder: &Path,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<LoadOutcome, LoadError> {
    if folder.is_symlink() {
        let message = msg!("files-linked-folder");
        return Ok(LoadOutcome::Malformed(vec![note("symlink", "", message)]));
    }
    let mut reader = Reader {
        folder: folder.canonicalize().unwrap_or_else(|_| folder.to_owned()),
        limits,
        sources: Sources::default(),
        words: HashSet::from(["src".to_owned(), "mod".to_owned()]),
        quoted_words: HashSet::new(),
        bytes: 0,
        entries: 0,
        fault: OnceCell::new(),
    };
    reader.load_manifests();
    if !exercise.generated && folder.join("build.rs").exists() {
        let message = msg!("files-build-script");
        reader
            .sources
            .findings
            .push(note("build-script", "build.rs", message));
    }
    let manifest = Manifest::read(&reader.sources);
    let candidates = manifest.entry_candidates(&exercise.entry);
    for path in &candidates {
        if reader
            .observe(path, folder.join(path).symlink_metadata())
            .is_ok()
        {
            reader.load(path);
        }
    }
    let outcome = match manifest.entry(&reader.sources, &exercise.entry) {
        Some(entry) => {
            for path in &exercise.programs {
                reader.words.extend(words(path).map(str::to_owned));
            }
            reader.load_named_files(&entry);
            LoadOutcome::Received(reader.sources)
        }
        None => LoadOutcome::Malformed(vec![
            reader.explain_missing_entry(&candidates, &exercise.entry),
        ]),
    };
    reader.fault.into_inner().map_or(Ok(outcome), Err)
}

struct Reader<'a> {
    /// Canonical path of the exercise folder.
    folder: PathBuf,
    limits: &'a LoadLimits,
    sources: Sources,
    /// Words of the loaded files. Any of them may be a module name.
    words: HashSet<String>,
    /// Words of lines with a string literal. Any of them may be part of an included path.
    quoted_words: HashSet<String>,
    bytes: u64,
    entries: usize,
    /// The first read that failed because of the host.
    fault: OnceCell<LoadError>,
}

impl Reader<'_> {
    /// Passes on the result of reading `path`, and records a fault of the host.
    fn observe<T>(&self, path: &str, result: io::Result<T>) -> io::Result<T> {
        if let Err(error) = &result
            && is_host_fault(error)
        {
            self.fault.get_or_init(|| LoadError::Read {
                path: self.folder.join(path),
                source: io::Error::new(error.kind(), error.to_string()),
            });
        }
        result
    }

    fn load_manifests(&mut self) {
        let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
        let read = |folder: &Path| {
            read_inside(folder, student_manifest::FILE, self.limits.file_bytes).map(text)
        };
        match self.observe(student_manifest::FILE, read(&self.folder)) {
            Ok(own) => {
                let parents = self.folder.ancestors().skip(1).take(WORKSPACE_LEVELS);
                let mut manifests = parents.filter_map(|parent| {
                    Some((self.folder.strip_prefix(parent).ok()?, read(parent).ok()?))
                });
                self.sources.workspace = manifests
                    .find(|(_, text)| student_manifest::is_workspace(text))
                    .filter(|(member, text)| {
                        student_manifest::inherits(&own)
                            || student_manifest::sets_profile_of(text, member)
                    })
                    .map(|(_, text)| text);
                self.sources.manifest = Some(own);
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => {
                let message = msg!("files-ignored-manifest", reason = describe(error));
                self.sources
                    .findings
                    .push(note("unreadable", student_manifest::FILE, message));
            }
        }
    }

    /// Loads files and lists folders until no loaded file names another one.
    fn load_named_files(&mut self, entry: &str) {
        self.words.extend(words(entry).map(str::to_owned));
        let mut pending = self.list("");
        loop {
            let named: Vec<_> = pending
                .extract_if(.., |(path, is_dir)| self.is_named(path, *is_dir))
                .collect();
            if named.is_empty() {
                self.note_wrong_case(pending);
                return;
            }
            for (path, is_dir) in named {
                if !is_dir {
                    self.load(&path);
                } else if path.matches('/').count() <= self.limits.depth {
                    pending.extend(self.list(&path));
                }
            }
        }
    }

    fn is_named(&self, path: &str, is_dir: bool) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        let may_be_module = (is_dir || name.ends_with(".rs")) && !name.starts_with('.');
        let known = if may_be_module {
            &self.words
        } else {
            &self.quoted_words
        };
        path != "target" && words(name.trim_end_matches(".rs")).all(|word| known.contains(word))
    }

    /// Returns the sorted paths in a folder, and whether each is a folder.
    fn list(&mut self, folder: &str) -> Vec<(String, bool)> {
        let entries = self.observe(folder, fs::read_dir(self.folder.join(folder)));
        let mut paths = Vec::new();
        for entry in entries
            .into_iter()
            .flatten()
            .take(MAX_ENTRIES - self.entries)
        {
            let Ok(entry) = self.observe(folder, entry) else {
                break;
            };
            self.entries += 1;
            let path = Path::new(folder).join(entry.file_name());
            if let Some(path) = path
                .to_str()
                .filter(|path| !path.contains(char::is_control))
            {
                paths.push((
                    path.to_owned(),
                    entry.file_type().is_ok_and(|kind| kind.is_dir()),
                ));
            }
        }
        paths.sort();
        paths
    }

    /// Records the modules that only a case-insensitive file system finds, as on macOS and Windows.
    fn note_wrong_case(&mut self, unnamed: Vec<(String, bool)>) {
        let mut paths: Vec<String> = self.sources.files.keys().cloned().collect();
        paths.extend(unnamed.into_iter().map(|(path, _)| path));
        for path in paths {
            let lower = path.to_ascii_lowercase();
            if lower != path
                && lower.ends_with(".rs")
                && self.is_named(&lower, false)
                && !self.sources.files.contains_key(&lower)
                && self.sources.skipped.len() < self.limits.files
            {
                let reason = msg!("files-case", path = path, lower = lower.as_str());
                self.sources.skipped.entry(lower).or_insert(reason);
            }
        }
    }

    fn load(&mut self, path: &str) {
        if self.sources.files.contains_key(path) || self.sources.assets.contains_key(path) {
            return;
        }
        if let Err(error) = self.try_load(path)
            && self.sources.skipped.len() < self.limits.files
        {
            self.sources
                .skipped
                .insert(path.to_owned(), describe(error));
        }
    }

    fn try_load(&mut self, path: &str) -> io::Result<()> {
        let LoadLimits {
            files,
            file_bytes,
            total_bytes,
            ..
        } = *self.limits;
        let bytes = self.observe(path, read_inside(&self.folder, path, file_bytes))?;
        let count = self.sources.files.len() + self.sources.assets.len();
        if count >= files || self.bytes + bytes.len() as u64 > total_bytes {
            return Err(io::Error::other(msg!(
                "files-large-exercise",
                files = files.to_string(),
                kib = (total_bytes >> 10).to_string()
            )));
        }
        self.bytes += bytes.len() as u64;
        if !path.ends_with(".rs") {
            self.sources.assets.insert(path.to_owned(), bytes);
            return Ok(());
        }
        let text = str::from_utf8(&bytes).map_err(|error| {
            let line = bytes[..error.valid_up_to()]
                .split(|byte| *byte == b'\n')
                .count();
            io::Error::other(msg!("files-encoding", line = line.to_string()))
        })?;
        let quoted = text.lines().filter(|line| line.contains('"'));
        self.quoted_words
            .extend(quoted.flat_map(words).map(str::to_owned));
        self.words.extend(words(text).map(str::to_owned));
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        self.sources.files.insert(path.to_owned(), text);
        Ok(())
    }

    fn explain_missing_entry(&mut self, candidates: &[String], entry: &str) -> Finding {
        if let Some((path, reason)) = candidates
            .iter()
            .find_map(|path| self.sources.skipped.get_key_value(path))
        {
            return note(
                "unreadable",
                path,
                msg!("files-unreadable-entry", reason = reason.clone()),
            );
        }
        let mut listed = self.list("");
        if !self.folder.join("src").is_symlink() {
            listed.extend(self.list("src"));
        }
        let found: Vec<_> = listed
            .into_iter()
            .map(|(path, _)| path)
            .filter(|path| path.ends_with(".rs"))
            .take(10)
            .collect();
        let found = if found.is_empty() {
            msg!("files-no-source")
        } else {
            Message::from(found.join(", "))
        };
        let message = msg!("files-no-entry", entry = entry, found = found);
        note("no-entry-file", entry, message)
    }
}

/// Returns the message that `error` carries, or else the system's text.
fn describe(error: io::Error) -> Message {
    error
        .downcast::<Message>()
        .unwrap_or_else(|error| Message::from(error.to_string()))
}

/// Reads a regular file of at most `limit` bytes. Links must stay inside the canonical `folder`.
pub(super) fn read_inside(folder: &Path, path: &str, limit: u64) -> io::Result<Vec<u8>> {
    let path = folder.join(path).canonicalize()?;
    if !path.starts_with(folder) {
        return Err(io::Error::other(msg!("files-linked-file")));
    }
    // Without O_NONBLOCK, opening a named pipe waits for a writer.
    let flags = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK;
    let file = OpenOptions::new()
        .read(true)
        .custom_flags(flags.bits())
        .open(path)?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Err(io::Error::other(msg!("files-special-file")));
    }
    if metadata.len() > limit {
        return Err(io::Error::other(msg!(
            "files-large-file",
            kib = (limit >> 10).to_string()
        )));
    }
    let mut bytes = Vec::new();
    file.take(limit).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests;
