//! The files of one submitted exercise, held in memory.

use std::collections::BTreeMap;
use std::path::Path;

use moulinette_course::{file_path, hash_file};
use moulinette_model::message::Message;
use moulinette_model::verdict::{Finding, FindingKind};

pub use moulinette_course::rust::tokens::words;

/// The files that a submission of one exercise may need for its build. Paths are relative to the
/// exercise's folder.
///
/// Only the files that the compiler goes on to read affect the mark.
#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Sources {
    /// The text of each Rust file by path, with `\n` line endings and no byte order mark.
    pub files: BTreeMap<String, String>,
    /// The unchanged contents of the other files by path, for `include_str!` and similar macros.
    pub assets: BTreeMap<String, Vec<u8>>,
    /// For each file that could not be loaded, the reason, by path. The reason is reported only if
    /// the build needs the file.
    pub skipped: BTreeMap<String, Message>,
    /// The text of Cargo.toml.
    pub manifest: Option<String>,
    /// The text of the workspace's Cargo.toml, if the package inherits from the workspace or gets
    /// its profiles or patches from there.
    pub workspace: Option<String>,
    /// Notes for the student. They cost no points.
    pub findings: Vec<Finding>,
    /// For an upload of only some files, maps the path of each file in the crate to its name in the
    /// upload. Empty for a whole crate.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub uploaded_as: BTreeMap<String, String>,
    /// The name and the release of each direct dependency in the student's Cargo.lock.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub locked: Vec<(String, String)>,
    /// The student's crates that the exercise uses by path, directly or not. The key is the ID of an
    /// earlier lab, or else the name of the Cargo package.
    #[serde(
        rename = "earlier",
        default,
        skip_serializing_if = "BTreeMap::is_empty"
    )]
    pub path_crates: BTreeMap<String, Sources>,
}

impl Sources {
    /// Returns a digest of everything in these sources that can affect the results of a grading.
    pub fn digest(&self) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new();
        for (path, text) in &self.files {
            hash_file(&mut hasher, path, text.as_bytes());
        }

        let manifest = self.manifest.as_deref().unwrap_or_default();
        hash_file(&mut hasher, "Cargo.toml", manifest.as_bytes());
        if let Some(workspace) = &self.workspace {
            hash_file(&mut hasher, "../Cargo.toml", workspace.as_bytes());
        }

        for (path, bytes) in &self.assets {
            hash_file(&mut hasher, path, bytes);
        }

        // The reasons why files were skipped, and the findings, are not compiled, but they appear
        // in the results.
        for (path, reason) in &self.skipped {
            let key = format!("/skipped/{path}");
            hash_file(&mut hasher, &key, reason.text.as_bytes());
        }
        for finding in &self.findings {
            let location = format!("{}:{}:{}", finding.file, finding.line, finding.column);
            hash_file(&mut hasher, &finding.rule, location.as_bytes());
            hash_file(&mut hasher, "", finding.message.text.as_bytes());
        }

        // In a partial upload, the starter supplies every file that is not listed here.
        for path in self.uploaded_as.keys() {
            hash_file(&mut hasher, "/uploaded", path.as_bytes());
        }

        for (name, release) in &self.locked {
            hash_file(&mut hasher, &format!("/locked/{name}"), release.as_bytes());
        }

        for (id, sources) in &self.path_crates {
            hash_file(
                &mut hasher,
                &format!("/earlier/{id}"),
                sources.digest().as_bytes(),
            );
        }
        hasher.finalize()
    }

    /// Returns the Rust files, including the files of the path crates. The path of such a file starts
    /// with the key of its crate, as in the compiler's messages.
    pub fn all_files(&self) -> BTreeMap<String, String> {
        let mut files = self.files.clone();
        for (name, sources) in &self.path_crates {
            for (path, text) in &sources.files {
                files
                    .entry(format!("{name}/{path}"))
                    .or_insert_with(|| text.clone());
            }
        }
        files
    }

    /// Returns the text of the file at `path` in [`Self::all_files`].
    pub fn find_file(&self, path: &str) -> Option<&String> {
        self.files.get(path).or_else(|| {
            let (name, inner_path) = path.split_once('/')?;
            self.path_crates.get(name)?.files.get(inner_path)
        })
    }

    /// Returns these sources, and the sources of their path crates.
    pub fn with_path_crates(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.path_crates.values())
    }
}

/// Returns a finding about a whole `file` that costs no points. `rule` is the ID of the kind of
/// problem, such as `unreadable`.
pub fn note(rule: &str, file: &str, message: Message) -> Finding {
    Finding {
        kind: FindingKind::Files,
        rule: rule.to_owned(),
        file: file.to_owned(),
        line: 0,
        column: 0,
        message,
        reached_from: Vec::new(),
    }
}

/// Resolves `.` and `..` in a relative path. Returns `None` if the path leaves its base folder.
pub fn normalize(path: &str) -> Option<String> {
    let resolved = file_path::join("", path);
    let is_outside = resolved.starts_with('/') || resolved.split('/').next() == Some("..");
    (!is_outside).then_some(resolved)
}

/// Returns `path` relative to `folder`, or `None` if it leads outside.
pub fn relative_to(folder: &Path, path: &str) -> Option<String> {
    let relative = Path::new(path).strip_prefix(folder).ok()?;
    normalize(relative.to_str()?)
}

/// Returns the last component of a path with `/` between folders.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
