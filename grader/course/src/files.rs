//! The files of a course, held in memory so that other modules need not know where they came from.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use walkdir::WalkDir;

use super::drafts::{self, Drafts};
use super::embedded::{Blob, Embedded};
use super::file_path::join;
use super::handout::{Damaged, Handout};
use super::manifest::{self, CargoManifest, Manifest};
use super::parts::{PARTS, is_ignored};
use super::{Tree, defaults, lints, path_crates};
use moulinette_model::ids::ExerciseId;

/// The folder of a checkout that holds the sample submissions.
pub const SAMPLES: &str = "tests/submissions";

/// A larger file is assumed to be in the course by mistake.
pub const MAX_FILE_BYTES: u64 = 16 << 20;

/// The parts that a directory must have to be a course.
const REQUIRED_PARTS: [&str; 3] = ["exercises", "reference", "rubrics"];

/// The files of a course by path relative to its root, with `/` between folders.
#[derive(Debug, Clone)]
pub struct Course {
    files: Tree,
    origin: Origin,
    /// The drafts that were taken out of `files`.
    pub(super) drafts: BTreeMap<ExerciseId, Drafts>,
    /// The files of `rubrics/` that were replaced, by path.
    replaced: BTreeMap<String, Replacement>,
    path_crates: BTreeSet<String>,
    manifest: Arc<OnceLock<Option<CargoManifest>>>,
}

/// The record of a replaced rubric.
#[derive(Debug, Clone)]
struct Replacement {
    /// The real path of the file that is used.
    source: PathBuf,
    /// The course's own text.
    original: String,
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
            drafts: BTreeMap::new(),
            replaced: BTreeMap::new(),
        }
    }

    /// Returns the course that a program was built with. It may have no exercises.
    pub fn embedded(embedded: Embedded) -> Self {
        let mut files = Tree::new();
        for (path, bytes) in embedded.runtimes.files().chain(embedded.course.files()) {
            files.insert(path.to_owned(), Cow::Borrowed(bytes));
        }

        Self::without_drafts(files, Origin::Embedded)
    }

    /// Reads a course from a directory, and supplies the optional files that it leaves out.
    /// `runtimes` are used unless the directory has its own.
    pub fn read(root: &Path, runtimes: Blob) -> Result<Self, CourseError> {
        let mut files = Tree::new();
        for part in PARTS {
            let path = root.join(part);
            if path.exists() {
                files.append(&mut read_tree(root, &path)?);
            } else if REQUIRED_PARTS.contains(part) {
                return Err(CourseError::NotACourse(root.to_owned(), part));
            }
        }
        for name in lints::ROOT_FILES {
            let path = root.join(name);
            if path.is_file() {
                files.append(&mut read_tree(root, &path)?);
            }
        }
        read_path_crates(root, &mut files)?;

        if !root.join("grader/runner").exists() {
            defaults::add_runtimes(&mut files, runtimes);
        }

        Ok(Self::without_drafts(
            files,
            Origin::Directory(root.to_owned()),
        ))
    }

    /// Sets the drafts in the author's `files` aside, and supplies the optional files.
    fn without_drafts(mut files: Tree, origin: Origin) -> Self {
        let drafts = drafts::take(&mut files);
        defaults::add_exercise_files(&mut files);
        Self {
            drafts,
            ..Self::new(files, origin)
        }
    }

    /// Returns a course whose hidden checks are the [drafts] of this one. It must never be used
    /// for marks.
    #[must_use]
    pub fn with_drafts(&self) -> Self {
        let mut course = self.clone();
        drafts::put_back(&mut course.files, &self.drafts);
        defaults::add_exercise_files(&mut course.files);
        course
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

    /// Returns whether the exercise has hidden checks or budgets, and so needs a judge and a
    /// runner.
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

    /// Returns the Cargo.toml at the root of the course, unless it is missing or invalid.
    pub fn manifest(&self) -> Option<&CargoManifest> {
        let parse = || CargoManifest::parse(&self.text(manifest::FILE)?).ok();
        self.manifest.get_or_init(parse).as_ref()
    }

    /// Returns the Cargo.toml in `folder`, which is empty for the root of the course. A manifest
    /// that is missing or is not valid TOML counts as empty.
    pub fn manifest_in(&self, folder: &str) -> Manifest {
        let bytes = self.bytes(&join(folder, manifest::FILE));
        Manifest::parse_or_empty(bytes.unwrap_or_default())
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
            let source = directory.join(&name);
            let names_exercise = exercises.iter().any(|id| name == format!("{id}.toml"));
            let names_existing_file = self.files.contains_key(&format!("rubrics/{name}"));
            if !names_exercise && !names_existing_file {
                return Err(CourseError::NoRubric(source));
            }

            self.offer_rubric(&name, &String::from_utf8_lossy(&bytes), source);
        }

        if self.replaced.is_empty() {
            return Err(CourseError::NoRubrics(directory.to_owned()));
        }
        Ok(self)
    }

    /// Replaces the file `name` of `rubrics/` with the `text` of `source`, unless it is replaced
    /// already.
    pub fn offer_rubric(&mut self, name: &str, text: &str, source: PathBuf) {
        if self.has_replaced_rubric(name) {
            return;
        }

        let path = format!("rubrics/{name}");
        let original = self.original_rubric(name).into_owned();
        self.insert(path.clone(), text.to_owned());
        self.replaced.insert(path, Replacement { source, original });
    }

    /// Returns whether the file `name` of `rubrics/` was replaced.
    pub fn has_replaced_rubric(&self, name: &str) -> bool {
        self.replaced.contains_key(&format!("rubrics/{name}"))
    }

    /// Returns the course's own text of the file `name` of `rubrics/`, or else an empty one.
    pub fn original_rubric(&self, name: &str) -> Cow<'_, str> {
        let path = format!("rubrics/{name}");
        match self.replaced.get(&path) {
            Some(replacement) => Cow::Borrowed(&replacement.original),
            None => self.text(&path).unwrap_or_default(),
        }
    }

    /// Returns the path to show in messages about a file.
    pub fn label(&self, path: &str) -> String {
        if let Some(replacement) = self.replaced.get(path) {
            return replacement.source.display().to_string();
        }

        match &self.origin {
            Origin::Directory(root) => root.join(path).display().to_string(),
            Origin::Embedded | Origin::Handout(_) => path.to_owned(),
        }
    }

    /// Returns the source of the course's files.
    pub fn origin(&self) -> &Origin {
        &self.origin
    }

    pub(crate) fn tree(&self) -> &Tree {
        &self.files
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
        let mut names = Vec::new();
        for (path, _) in self.below(folder) {
            let name = relative_to(folder, path).split('/').next();
            names.push(name.unwrap_or_default());
        }

        // The files of one folder are next to each other.
        names.dedup();
        names.into_iter().map(str::to_owned).collect()
    }

    /// Returns the files below `folder` as text, with paths relative to `folder`.
    pub fn texts(&self, folder: &str) -> BTreeMap<String, String> {
        let mut texts = BTreeMap::new();
        for (path, bytes) in self.below(folder) {
            let text = String::from_utf8_lossy(bytes).into_owned();
            texts.insert(relative_to(folder, path).to_owned(), text);
        }
        texts
    }

    /// Hashes the paths and contents of the given files and folders.
    pub fn digest(&self, parts: &[&str]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new();
        for part in parts {
            if let Some(bytes) = self.bytes(part) {
                hash_file(&mut hasher, part, bytes);
            }
            for (path, bytes) in self.below(part) {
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

/// Removes `folder` from the start of a `path` below it.
fn relative_to<'a>(folder: &str, path: &'a str) -> &'a str {
    &path[folder.trim_end_matches('/').len() + 1..]
}

/// Adds the crates that the manifests in `files` depend on by path, directly or not.
fn read_path_crates(root: &Path, files: &mut Tree) -> Result<(), CourseError> {
    // The manifest of a crate that was just read may lead to further ones.
    loop {
        let folders = path_crates::find(files);
        let Some(unread) = folders
            .into_iter()
            .find(|folder| !has_manifest(files, folder))
        else {
            return Ok(());
        };

        let is_inside_course = !unread.is_empty() && !unread.starts_with(['/', '.']);
        let path = root.join(&unread);
        if is_inside_course && path.is_dir() {
            files.append(&mut read_tree(root, &path)?);
        }

        if !has_manifest(files, &unread) {
            return Err(CourseError::PathCrate(root.to_owned(), unread));
        }
    }
}

fn has_manifest(files: &Tree, folder: &str) -> bool {
    files.contains_key(&format!("{folder}/Cargo.toml"))
}

/// Reads the files at or below `path`, keyed by their path relative to `root`.
pub fn read_tree(root: &Path, path: &Path) -> Result<Tree, CourseError> {
    // Unlike a submission, a course is trusted, and is often assembled from links.
    let entries = WalkDir::new(path)
        .follow_links(true)
        .into_iter()
        .filter_entry(|entry| {
            entry.depth() == 0 || !is_ignored(&entry.file_name().to_string_lossy())
        });

    let mut files = Tree::new();
    for entry in entries {
        let entry = entry.map_err(io::Error::from)?;
        if !entry.file_type().is_file() {
            continue;
        }
        if fs_err::metadata(entry.path())?.len() > MAX_FILE_BYTES {
            return Err(CourseError::TooLarge(entry.into_path()));
        }

        let relative = entry.path().strip_prefix(root).unwrap_or(entry.path());
        let bytes = fs_err::read(entry.path())?;
        files.insert(relative.to_string_lossy().into_owned(), bytes.into());
    }
    Ok(files)
}
