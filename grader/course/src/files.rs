//! The files of a course, held in memory so that other modules need not know where they came from.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use walkdir::WalkDir;

use super::embedded::{Blob, Embedded};
use super::handout::{Damaged, Handout};
use super::parts::{PARTS, is_ignored};
use super::{Tree, defaults, path_crates};
use moulinette_model::ids::ExerciseId;

/// The folder of a checkout that holds the sample submissions.
pub const SAMPLES: &str = "tests/submissions";

/// A larger file is assumed to be in the course by mistake.
pub const MAX_FILE_BYTES: u64 = 16 << 20;

/// The files of a course by path relative to its root, with `/` between folders.
#[derive(Debug, Clone)]
pub struct Course {
    files: Tree,
    origin: Origin,
    /// For each replaced rubric, the real path of its replacement and the course's own text.
    replaced: BTreeMap<String, (PathBuf, String)>,
    path_crates: BTreeSet<String>,
    manifest: Arc<OnceLock<Option<cargo_toml::Manifest>>>,
}

/// The source of a course's files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    /// The copy in the program.
    Embedded,
    /// A directory.
    Directory(PathBuf),
    /// A handout, which has only the public files.
    Handout(Arc<Handout>),
}

/// A failure to read a course.
#[derive(Debug, thiserror::Error)]
pub enum CourseError {
    /// A required file or folder is missing.
    #[error(
        "`{0}` is not a course: it has no `{1}`; give the directory that holds `exercises/` and `rubrics/`"
    )]
    NotACourse(PathBuf, &'static str),
    /// A manifest depends on a path that is not a crate in the course's directory.
    #[error(
        "a manifest of `{0}` depends on the path `{1}`, which is not a crate inside that directory; move the crate there"
    )]
    PathCrate(PathBuf, String),
    /// A file could not be read. The message includes its path.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// A file is too large to belong to a course.
    #[error("`{0}` has more than {MAX_FILE_BYTES} bytes; remove it from the course")]
    TooLarge(PathBuf),
    /// The `--rubrics` directory has no rubrics.
    #[error(
        "`{0}` holds no rubric of the course; --rubrics takes a directory with files like `ex00.toml` or `course.toml`"
    )]
    NoRubrics(PathBuf),
    /// A file in the `--rubrics` directory matches no exercise.
    #[error(
        "`{0}` matches no rubric of the course; name it after its exercise, as in `ex00.toml`, or remove it"
    )]
    NoRubric(PathBuf),
}

impl Course {
    fn new(files: Tree, origin: Origin) -> Self {
        Self {
            path_crates: path_crates::find(&files),
            manifest: Arc::default(),
            files,
            origin,
            replaced: BTreeMap::new(),
        }
    }

    /// Returns the course that a program was built with. It may have no exercises.
    pub fn embedded(embedded: Embedded) -> Self {
        let mut files = Tree::new();
        for (path, bytes) in embedded.runtimes.files().chain(embedded.course.files()) {
            files.insert(path.to_owned(), Cow::Borrowed(bytes));
        }

        defaults::add_exercise_files(&mut files);
        Self::new(files, Origin::Embedded)
    }

    /// Reads a course from a directory, and supplies the optional files that it leaves out.
    /// `runtimes` are used unless the directory has its own.
    pub fn read(root: &Path, runtimes: Blob) -> Result<Self, CourseError> {
        let mut files = Tree::new();
        for part in PARTS {
            if root.join(part).exists() {
                files.append(&mut read_tree(root, &root.join(part))?);
            } else if ["exercises", "reference", "rubrics"].contains(part) {
                return Err(CourseError::NotACourse(root.to_owned(), part));
            }
        }
        let is_unread =
            |files: &Tree, folder: &String| !files.contains_key(&format!("{folder}/Cargo.toml"));
        while let Some(folder) = path_crates::find(&files)
            .into_iter()
            .find(|folder| is_unread(&files, folder))
        {
            if !folder.is_empty() && !folder.starts_with(['/', '.']) && root.join(&folder).is_dir()
            {
                files.append(&mut read_tree(root, &root.join(&folder))?);
            }
            if is_unread(&files, &folder) {
                return Err(CourseError::PathCrate(root.to_owned(), folder));
            }
        }
        if !root.join("grader/runner").exists() {
            defaults::add_runtimes(&mut files, runtimes);
        }
        defaults::add_exercise_files(&mut files);
        Ok(Self::new(files, Origin::Directory(root.to_owned())))
    }

    /// Reads the public part of a course from a handout.
    pub fn from_handout(handout: Arc<Handout>) -> Result<Self, Damaged> {
        let mut files = Tree::new();
        for path in handout.paths() {
            if let Some(name) = path.strip_prefix("course/") {
                files.insert(name.to_owned(), handout.read(path)?.into());
            }
        }
        Ok(Self::new(files, Origin::Handout(handout)))
    }

    /// Returns the handout that the course was read from, if any.
    pub fn handout(&self) -> Option<&Handout> {
        match &self.origin {
            Origin::Handout(handout) => Some(handout),
            Origin::Embedded | Origin::Directory(_) => None,
        }
    }

    /// Adds the sample submissions that the checkout at `root` has for the course's exercises.
    pub fn with_samples(mut self, root: &Path) -> Result<Self, CourseError> {
        for exercise in self.entries("exercises") {
            let folder = root.join(SAMPLES).join(exercise);
            if folder.is_dir() {
                self.files.extend(read_tree(root, &folder)?);
            }
        }
        Ok(self)
    }

    /// Returns whether the exercise has hidden checks or budgets, and so needs a judge and a runner.
    pub fn has_judge(&self, id: &ExerciseId) -> bool {
        defaults::needs_judge(&self.files, id)
    }

    /// Returns whether the exercise has hidden checks. The default judge only measures budgets.
    pub fn has_hidden_checks(&self, id: &ExerciseId) -> bool {
        let judge = self.text(&format!("exercises/{id}/judge.rs"));
        self.has_judge(id) && judge.is_none_or(|text| text != defaults::judge(id))
    }

    /// Returns the folders of the course's own crates that manifests depend on by path.
    pub fn path_crates(&self) -> impl Iterator<Item = &str> {
        self.path_crates.iter().map(String::as_str)
    }

    /// Returns the course's Cargo.toml, unless it is invalid.
    pub fn manifest(&self) -> Option<&cargo_toml::Manifest> {
        let parse = || cargo_toml::Manifest::from_slice(self.bytes("Cargo.toml")?).ok();
        self.manifest.get_or_init(parse).as_ref()
    }

    /// Adds or replaces a generated file, in memory.
    pub fn insert(&mut self, path: String, text: String) {
        self.files.insert(path, text.into_bytes().into());
    }

    /// Returns whether [`Self::with_samples`] added any samples.
    pub fn has_samples(&self) -> bool {
        self.below(SAMPLES).next().is_some()
    }

    /// Replaces files of `rubrics/` with those in `directory`.
    pub fn with_rubrics(mut self, directory: &Path) -> Result<Self, CourseError> {
        let mut edited = read_tree(directory, directory)?;
        edited.retain(|name, _| name.ends_with(".toml") && !name.contains('/'));
        let exercises = self.entries("exercises");
        for (name, bytes) in edited {
            let (path, source) = (format!("rubrics/{name}"), directory.join(&name));
            let is_known = exercises.iter().any(|id| name == format!("{id}.toml"));
            if !is_known && !self.files.contains_key(&path) {
                return Err(CourseError::NoRubric(source));
            }
            self.offer_rubric(&name, &String::from_utf8_lossy(&bytes), source);
        }
        if self.replaced.is_empty() {
            return Err(CourseError::NoRubrics(directory.to_owned()));
        }
        Ok(self)
    }

    /// Replaces the file `name` of `rubrics/` with the `text` of `source`, unless it is replaced already.
    pub fn offer_rubric(&mut self, name: &str, text: &str, source: PathBuf) {
        if !self.has_replaced_rubric(name) {
            let (path, original) = (
                format!("rubrics/{name}"),
                self.original_rubric(name).into_owned(),
            );
            self.files
                .insert(path.clone(), text.as_bytes().to_vec().into());
            self.replaced.insert(path, (source, original));
        }
    }

    /// Returns whether the file `name` of `rubrics/` was replaced.
    pub fn has_replaced_rubric(&self, name: &str) -> bool {
        self.replaced.contains_key(&format!("rubrics/{name}"))
    }

    /// Returns the course's own text of the file `name` of `rubrics/`, or else an empty one.
    pub fn original_rubric(&self, name: &str) -> Cow<'_, str> {
        let path = format!("rubrics/{name}");
        match self.replaced.get(&path) {
            Some((_, original)) => original.into(),
            None => self.text(&path).unwrap_or_default(),
        }
    }

    /// Returns the path to show in messages about a file.
    pub fn label(&self, path: &str) -> String {
        match (self.replaced.get(path), &self.origin) {
            (Some((source, _)), _) => source.display().to_string(),
            (None, Origin::Directory(root)) => root.join(path).display().to_string(),
            (None, Origin::Embedded | Origin::Handout(_)) => path.to_owned(),
        }
    }

    /// Returns the source of the course's files.
    pub fn origin(&self) -> &Origin {
        &self.origin
    }

    /// Returns the content of a file.
    pub fn bytes(&self, path: &str) -> Option<&[u8]> {
        self.files.get(path).map(AsRef::as_ref)
    }

    /// Returns a file as text, with invalid UTF-8 replaced.
    pub fn text(&self, path: &str) -> Option<Cow<'_, str>> {
        self.bytes(path).map(String::from_utf8_lossy)
    }

    /// Returns the files below `folder`, sorted, with paths relative to the root.
    pub fn below<'a>(&'a self, folder: &str) -> impl Iterator<Item = (&'a str, &'a [u8])> {
        let prefix = format!("{}/", folder.trim_end_matches('/'));
        self.files
            .range(prefix.clone()..)
            .take_while(move |(path, _)| path.starts_with(&prefix))
            .map(|(path, bytes)| (path.as_str(), bytes.as_ref()))
    }

    /// Returns the names of the files and folders directly below `folder`.
    pub fn entries(&self, folder: &str) -> Vec<String> {
        let skip = folder.trim_end_matches('/').len() + 1;
        let mut names: Vec<String> = Vec::new();
        for (path, _) in self.below(folder) {
            let name = path[skip..].split('/').next().unwrap_or_default();
            if names.last().is_none_or(|last| last != name) {
                names.push(name.to_owned());
            }
        }
        names
    }

    /// Returns the files below `folder` as text, with paths relative to `folder`.
    pub fn texts(&self, folder: &str) -> BTreeMap<String, String> {
        let skip = folder.trim_end_matches('/').len() + 1;
        self.below(folder)
            .map(|(path, bytes)| {
                (
                    path[skip..].to_owned(),
                    String::from_utf8_lossy(bytes).into_owned(),
                )
            })
            .collect()
    }

    /// Hashes the paths and contents of the given files and folders.
    pub fn digest(&self, parts: &[&str]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new();
        for part in parts {
            let single = self
                .files
                .get_key_value(*part)
                .map(|(path, bytes)| (path.as_str(), bytes.as_ref()));
            for (path, bytes) in single.into_iter().chain(self.below(part)) {
                hash_file(&mut hasher, path, bytes);
            }
        }
        hasher.finalize()
    }
}

/// Adds one file to a digest so that no two different sets of files give the same input.
pub fn hash_file(hasher: &mut blake3::Hasher, path: &str, bytes: &[u8]) {
    hasher.update(&(path.len() as u64).to_le_bytes());
    hasher.update(path.as_bytes());
    hasher.update(&(bytes.len() as u64).to_le_bytes());
    hasher.update(bytes);
}

/// Reads the files at or below `path`, keyed by their path relative to `root`.
pub(super) fn read_tree(root: &Path, path: &Path) -> Result<Tree, CourseError> {
    let included = |entry: &walkdir::DirEntry| {
        entry.depth() == 0 || !is_ignored(&entry.file_name().to_string_lossy())
    };
    let mut files = Tree::new();
    // Unlike a submission, a course is trusted, and is often assembled from links.
    for entry in WalkDir::new(path)
        .follow_links(true)
        .into_iter()
        .filter_entry(included)
    {
        let entry = entry.map_err(io::Error::from)?;
        if !entry.file_type().is_file() {
            continue;
        }
        if fs_err::metadata(entry.path())?.len() > MAX_FILE_BYTES {
            return Err(CourseError::TooLarge(entry.into_path()));
        }
        let name = entry.path().strip_prefix(root).unwrap_or(entry.path());
        files.insert(
            name.to_string_lossy().into_owned(),
            fs_err::read(entry.path())?.into(),
        );
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_and_mutants_do_not_change_the_exercise_key() {
        let mut course = Course::new(Tree::new(), Origin::Embedded);
        let mut key_with = |path: &str| {
            course.files.insert(path.to_owned(), Cow::Borrowed(b"text"));
            crate::catalog::exercise_key(&course, &"ex00".parse().unwrap())
        };
        let first = key_with("Cargo.lock");
        assert_eq!(key_with("exercises/ex00/statement.md"), first);
        assert_eq!(key_with("exercises/ex00/mutants.toml"), first);
        assert_eq!(key_with("exercises/ex00/tests.lock"), first);
        assert_eq!(key_with("templates/ex00/src/lib.rs"), first);
        let second = key_with("exercises/ex00/judge/order.rs");
        assert_ne!(second, first);
        assert_ne!(key_with("reference/ex00/src/lib.rs"), second);
    }
}
