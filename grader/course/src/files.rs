//! The files of a course, held in memory so that other modules need not know where they came from.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use jiff::Timestamp;
use walkdir::WalkDir;

use super::Tree;
use super::file_path::join;
use super::manifest::{self, CargoManifest, Manifest};
use handout::{Damaged, Handout};
use moulinette_model::clutter::is_clutter;

pub(crate) mod assignment_part;
pub mod embedded;
pub mod exported_rubrics;
pub mod handout;
pub(crate) mod layout;
pub(crate) mod path_crates;

/// The folder of a checkout that holds the sample submissions.
pub const SAMPLES: &str = "tests/submissions";

/// The size limit for one file of a course, in bytes. A larger file is assumed to be in the course
/// by mistake.
pub const MAX_FILE_BYTES: u64 = 16 << 20;

/// The files of a course by path relative to its root, with `/` between folders.
#[derive(Debug, Clone)]
pub struct Course {
    pub(super) files: Tree,
    origin: Origin,
    /// The files of `rubrics/` in whose place another file is used, such as a file from
    /// `--rubrics`, by path.
    replaced: BTreeMap<String, Replacement>,
    /// The folders of the course's own crates that manifests depend on by path.
    path_crates: BTreeSet<String>,
    manifest: Arc<OnceLock<Option<CargoManifest>>>,
    /// The name of an assignment, and the due date that a class has recorded from Moodle.
    pub moodle_due: Option<(String, Timestamp)>,
    /// Further exercises that `course.toml` may name, because that file is newer than the others.
    pub later_exercises: Vec<String>,
    /// Whether the rubrics are a class's record, in which no number is refused as ambiguous.
    pub has_recorded_rubrics: bool,
}

/// A file of `rubrics/` that was replaced by a file from outside the course, as with `--rubrics`.
#[derive(Debug, Clone)]
struct Replacement {
    /// The real path of the file that is used.
    source: PathBuf,
    /// The text that the course itself has for the file.
    original: String,
}

/// The source of a course's files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    /// The built-in course, which is embedded in the program.
    Embedded,
    /// The course was read from the directory at this path.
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
    /// The course has its own copies of the crates `judge` and `runner`, of another version.
    #[error(
        "`{root}` has the runtime of moulinette {theirs}, but this program is {ours}; \
         update that checkout to {ours}, or use the program that is built from it"
    )]
    OtherRuntime {
        /// The course's directory.
        root: PathBuf,
        /// The version of the course's runtime.
        theirs: String,
        /// The version of this program.
        ours: String,
    },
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
    /// Creates a course from exactly these `files`. The constructors in the module `loading` also
    /// supply the optional files that are missing.
    pub(super) fn new(files: Tree, origin: Origin) -> Self {
        Self {
            path_crates: path_crates::find(&files),
            manifest: Arc::default(),
            moodle_due: None,
            later_exercises: Vec::new(),
            has_recorded_rubrics: false,
            files,
            origin,
            replaced: BTreeMap::new(),
        }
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

    /// Returns the folders of the course's own crates that manifests depend on by path.
    pub fn path_crates(&self) -> impl Iterator<Item = &str> {
        self.path_crates.iter().map(String::as_str)
    }

    /// Returns the Cargo.toml at the root of the course, unless it is missing or invalid.
    pub fn manifest(&self) -> Option<&CargoManifest> {
        let parse = || CargoManifest::parse(&self.text(manifest::FILE)?).ok();
        self.manifest.get_or_init(parse).as_ref()
    }

    /// Returns the Cargo.toml in `folder`. An empty `folder` means the root of the course. A
    /// manifest that is missing or is not valid TOML counts as empty.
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

    /// Replaces files of `rubrics/` with the TOML files of the same names in `directory`. Fails if
    /// `directory` has no such file, or has a TOML file that matches no rubric.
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

            self.replace_rubric(&name, &String::from_utf8_lossy(&bytes), source);
        }

        if self.replaced.is_empty() {
            return Err(CourseError::NoRubrics(directory.to_owned()));
        }
        Ok(self)
    }

    /// Adds the extra crates that are stored below `root`, as they would be in a course's folder.
    ///
    /// # Errors
    ///
    /// Fails if their folder exists and cannot be read.
    pub fn with_extra_crates(mut self, root: &Path) -> Result<Self, CourseError> {
        let folder = root.join(crate::config::crates::EXTRA_FOLDER);
        if folder.is_dir() {
            for (path, bytes) in read_tree(root, &folder)? {
                self.insert(path, String::from_utf8_lossy(&bytes).into_owned());
            }
        }
        Ok(self)
    }

    /// Replaces the file `name` of `rubrics/` with `text`, which was read from the path `source`.
    pub fn replace_rubric(&mut self, name: &str, text: &str, source: PathBuf) {
        let path = format!("rubrics/{name}");
        let original = self.original_rubric(name).into_owned();
        self.insert(path.clone(), text.to_owned());
        self.replaced.insert(path, Replacement { source, original });
    }

    /// Returns whether the file `name` of `rubrics/` was replaced.
    pub fn has_replaced_rubric(&self, name: &str) -> bool {
        self.replaced.contains_key(&format!("rubrics/{name}"))
    }

    /// Returns whether the file `name` of `rubrics/` was replaced by one with other settings.
    /// Comments and layout do not count.
    pub fn has_edited_rubric(&self, name: &str) -> bool {
        let text = self.text(&format!("rubrics/{name}")).unwrap_or_default();
        let original = self.original_rubric(name);
        text.parse::<toml::Table>().ok() != original.parse().ok()
    }

    /// Returns the text that the file `name` of `rubrics/` had before any replacement. The text is
    /// empty if the course has no such file.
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

/// Adds the path and the contents of one file to a digest. Each is preceded by its length, so that
/// two different sets of files never give the hasher the same input.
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

/// Reads the files at or below `path`, keyed by their path relative to `root`. Skips the files
/// that [`is_clutter`] names. Fails if a file exceeds the size limit.
pub fn read_tree(root: &Path, path: &Path) -> Result<Tree, CourseError> {
    // Unlike a submission, a course is trusted, and is often assembled from links.
    let entries = WalkDir::new(path)
        .follow_links(true)
        .into_iter()
        .filter_entry(|entry| !is_clutter(path, entry.path()));

    let mut files = Tree::new();
    for entry in entries {
        let entry = match entry {
            // Emacs locks a file with a hidden link that points nowhere.
            Err(error) if error.path().is_some_and(|it| is_clutter(path, it)) => continue,
            other => other.map_err(io::Error::from)?,
        };
        if !entry.file_type().is_file() {
            continue;
        }
        // A listing holds the reference's answers, each of which may be as large as a file.
        let is_listing = entry.file_name() == "tests.lock";
        if !is_listing && fs_err::metadata(entry.path())?.len() > MAX_FILE_BYTES {
            return Err(CourseError::TooLarge(entry.into_path()));
        }

        let relative = entry.path().strip_prefix(root).unwrap_or(entry.path());
        let bytes = fs_err::read(entry.path())?;
        files.insert(relative.to_string_lossy().into_owned(), bytes.into());
    }
    Ok(files)
}
