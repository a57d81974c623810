//! Writes the distinct sources of each exercise to disk, and records who submitted them.

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::SimilarityError;
use crate::{Class, Student, Upload};
use moulinette_course::catalog::Package;
use moulinette_course::starters::translation::{Translation, TranslationError};
use moulinette_course::suite::test_work::TestWork;
use moulinette_course::{Course, hash_file};
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;

/// The Rust files of one solution to an exercise: the text of each file, by its path.
pub(super) type Document = BTreeMap<String, String>;

/// The origin of a solution that is compared: the reference or an upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Author {
    Reference,
    /// An upload, given by the names of its students. A team has one upload, so its members are not
    /// compared with each other.
    Upload(String),
}

/// The distinct solutions of one exercise that are compared for similarity, numbered from 0. Each
/// solution is a `Document`: the Rust files of one upload or of the reference.
pub(super) struct Corpus {
    pub(super) exercise: ExerciseId,
    pub(super) folder: PathBuf,
    /// The authors of each solution, by its number. Identical solutions share one number.
    pub(super) authors: Vec<Vec<Author>>,
    /// The number of each solution, by the [`digest`] of its files.
    numbers: HashMap<blake3::Hash, usize>,
    /// The solution's code in the exercise's test files, where students then write code too.
    work: TestWork,
}

impl Corpus {
    /// Creates the corpus of `exercise`, the set of solutions to compare for similarity, in a new
    /// folder below `parent`. The corpus starts with the reference, and with the starter code,
    /// which comparisons ignore. A `Document` holds the text of each file by its path.
    fn new(course: &Course, exercise: &ExerciseId, parent: &Path) -> Result<Self, SimilarityError> {
        let package = Package::unlisted(course, exercise);
        let suite = package.map(|it| it.suite).unwrap_or_default();
        let mut corpus = Self {
            work: suite.test_work.clone(),
            exercise: exercise.clone(),
            folder: parent.join(exercise.as_str()),
            authors: Vec::new(),
            numbers: HashMap::new(),
        };
        fs::create_dir_all(&corpus.folder)?;

        // The reference's tests and `spec.rs` are treated as starter code, because students often
        // paste tests into their library. This also keeps secret tests out of the report, which may
        // show the reference but never shows starter code.
        let mut starter = read_starter(course, exercise, &corpus.work)?;
        let mut reference = Document::new();
        for (path, text) in course.texts(&format!("reference/{exercise}")) {
            if let Some(file) = corpus.work.files.get(&path) {
                let tests = file.tests.clone().unwrap_or_default();
                starter.insert(format!("graded/{path}"), tests);
                reference.insert(path, file.code.clone());
            } else if suite.is_source(&path) {
                reference.insert(path, text);
            } else if path.starts_with("tests/") && path.ends_with(".rs") {
                starter.insert(path, text);
            }
        }
        let spec_path = format!("exercises/{exercise}/spec.rs");
        if let Some(spec) = course.text(&spec_path) {
            starter.insert(spec_path, spec.into_owned());
        }

        write(&corpus.folder.join("starter.json"), &starter)?;
        corpus.add(Author::Reference, reference)?;
        Ok(corpus)
    }

    /// Adds the solution of `author` to the corpus, without the tests and the build script among
    /// `files`. If the corpus has an identical solution, `author` is only added to the authors of
    /// that solution.
    fn add(&mut self, author: Author, files: Document) -> io::Result<()> {
        let document = library(files, &self.work);
        let digest = digest(&document);
        if let Some(&known) = self.numbers.get(&digest) {
            self.authors[known].push(author);
            return Ok(());
        }

        let number = self.authors.len();
        write(&self.path(number), &document)?;
        self.numbers.insert(digest, number);
        self.authors.push(vec![author]);
        Ok(())
    }

    pub(super) fn read(&self, number: usize) -> io::Result<Document> {
        Ok(serde_json::from_slice(&fs::read(self.path(number))?)?)
    }

    fn path(&self, number: usize) -> PathBuf {
        self.folder.join(format!("{number}.json"))
    }
}

fn write(path: &Path, document: &Document) -> io::Result<()> {
    fs::write(path, serde_json::to_vec(document)?)
}

/// Returns the Rust files of an exercise's starter, without tests and the build script. Each
/// translated file is added under a path such as `fr/src/lib.rs`.
fn read_starter(
    course: &Course,
    exercise: &ExerciseId,
    work: &TestWork,
) -> Result<Document, TranslationError> {
    let original = library(course.texts(&format!("templates/{exercise}")), work);

    let mut starter = original.clone();
    for language in Language::ALL {
        let translation = Translation::read(course, exercise.as_str(), language)?;
        for (path, text) in translation.apply_all(original.clone()) {
            if original[&path] != text {
                starter.insert(format!("{language}/{path}"), text);
            }
        }
    }
    Ok(starter)
}

/// Keeps the Rust files other than tests and the build script. If students write code in test
/// files, as `work` says, the Rust files in `tests/` are kept too.
fn library(mut files: Document, work: &TestWork) -> Document {
    files.retain(|path, _| {
        let is_test = path.starts_with("tests/") && work.files.is_empty();
        path.ends_with(".rs") && path != "build.rs" && !is_test
    });
    files
}

/// Hashes the contents of the files, regardless of their names.
fn digest(document: &Document) -> blake3::Hash {
    let mut texts: Vec<&String> = document.values().collect();
    texts.sort();

    let mut hasher = blake3::Hasher::new();
    for text in texts {
        hash_file(&mut hasher, "", text.as_bytes());
    }
    hasher.finalize()
}

/// Writes the sources of the uploads that count below `folder`, to be compared for similarity.
/// Returns a corpus, the set of distinct solutions, for each of `exercises`. Also returns the
/// authors of the uploads whose sources are not stored.
pub(super) fn collect(
    class: &Class,
    course: &Course,
    exercises: &[ExerciseId],
    folder: &Path,
) -> Result<(Vec<Corpus>, Vec<Author>), SimilarityError> {
    let mut corpora = Vec::new();
    for exercise in exercises {
        corpora.push(Corpus::new(course, exercise, folder)?);
    }

    let mut unread = Vec::new();
    for (upload, names) in counted_uploads(&class.state.students) {
        let author = Author::Upload(names.join(" + "));
        let Some(mut sources) = class.sources(upload) else {
            unread.push(author);
            continue;
        };
        for corpus in &mut corpora {
            if let Some(mut files) = sources.remove(&corpus.exercise) {
                files.retain(|path, _| !is_in_earlier_lab(path, course));
                corpus.add(author.clone(), files)?;
            }
        }
    }
    Ok((corpora, unread))
}

/// Returns whether the file at `path` belongs to an earlier lab, which has a comparison of its own.
fn is_in_earlier_lab(path: &str, course: &Course) -> bool {
    let folder = path.split('/').next().unwrap_or_default();
    course
        .text(&format!("exercises/{folder}/exercise.toml"))
        .is_some()
}

/// Returns each upload that counts, once, with the names of the students for whom it counts.
fn counted_uploads(students: &[Student]) -> Vec<(&Upload, Vec<String>)> {
    let mut uploads = BTreeMap::new();
    for student in students {
        let Some(upload) = &student.upload else {
            continue;
        };

        // Some platforms give each member of a team a copy of the upload.
        let owner = if student.team.is_empty() {
            &upload.name
        } else {
            &student.team
        };
        let (_, names) = uploads
            .entry((owner, &upload.key))
            .or_insert((upload, Vec::new()));
        names.push(student.label());
    }
    uploads.into_values().collect()
}
