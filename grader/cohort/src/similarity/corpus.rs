//! Writes the distinct sources of each exercise to disk, and records who submitted them.

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use crate::Class;
use moulinette_course::translation::Translation;
use moulinette_course::{Course, hash_file};
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;

/// The Rust files of one solution: text by path.
pub(super) type Document = BTreeMap<String, String>;

/// The origin of a document.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Author {
    Reference,
    /// One upload, with the names of its students. A team is not compared with itself.
    Upload(String),
}

/// The documents of one exercise, numbered from 0.
pub(super) struct Corpus {
    pub exercise: ExerciseId,
    pub folder: PathBuf,
    /// The authors of each document.
    pub authors: Vec<Vec<Author>>,
    numbers: HashMap<blake3::Hash, usize>,
}

impl Corpus {
    /// Creates a corpus with the starter code and the reference.
    fn new(course: &Course, exercise: &ExerciseId, parent: &Path) -> io::Result<Self> {
        let mut corpus = Self {
            exercise: exercise.clone(),
            folder: parent.join(exercise.as_str()),
            authors: Vec::new(),
            numbers: HashMap::new(),
        };
        fs::create_dir_all(&corpus.folder)?;
        let original = library(course.texts(&format!("templates/{exercise}")));
        let mut starter = original.clone();
        for language in Language::ALL {
            let translation =
                Translation::read(course, exercise.as_str(), language).map_err(io::Error::other)?;
            let mut translated = translation.apply_all(original.clone());
            translated.retain(|path, text| original[path] != *text);
            starter.extend(
                translated
                    .into_iter()
                    .map(|(path, text)| (format!("{language}/{path}"), text)),
            );
        }
        // Students often paste the public tests into their library. Nothing in the starter is ever
        // shown, but the reference is, so its tests must stay out of it: they may be secret.
        let (mut reference, mut tests) = (
            course.texts(&format!("reference/{exercise}")),
            Document::new(),
        );
        tests.extend(reference.extract_if(.., |path, _| !path.starts_with("src/")));
        tests.retain(|path, _| path.starts_with("tests/") && path.ends_with(".rs"));
        let spec = format!("exercises/{exercise}/spec.rs");
        tests.extend(course.text(&spec).map(|text| (spec, text.into_owned())));
        starter.extend(tests);
        fs::write(
            corpus.folder.join("starter.json"),
            serde_json::to_vec(&starter)?,
        )?;
        corpus.add(Author::Reference, reference)?;
        Ok(corpus)
    }

    fn add(&mut self, author: Author, files: Document) -> io::Result<()> {
        let document = library(files);
        let number = *self
            .numbers
            .entry(digest(&document))
            .or_insert(self.authors.len());
        if number == self.authors.len() {
            fs::write(self.path(number), serde_json::to_vec(&document)?)?;
            self.authors.push(Vec::new());
        }
        self.authors[number].push(author);
        Ok(())
    }

    pub fn read(&self, number: usize) -> io::Result<Document> {
        Ok(serde_json::from_slice(&fs::read(self.path(number))?)?)
    }

    fn path(&self, number: usize) -> PathBuf {
        self.folder.join(format!("{number}.json"))
    }
}

fn library(mut files: Document) -> Document {
    files.retain(|path, _| {
        path.ends_with(".rs") && path != "build.rs" && !path.starts_with("tests/")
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

/// Writes a corpus per exercise below `folder`. Also returns the uploads without stored sources.
pub(super) fn collect(
    class: &Class,
    course: &Course,
    exercises: &[ExerciseId],
    folder: &Path,
) -> io::Result<(Vec<Corpus>, Vec<Author>)> {
    let corpora = exercises.iter().map(|id| Corpus::new(course, id, folder));
    let mut corpora = corpora.collect::<io::Result<Vec<_>>>()?;
    let mut uploads = BTreeMap::new();
    for student in &class.manifest.students {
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
        names.push(
            if student.name.is_empty() || student.name == student.id.as_str() {
                student.id.to_string()
            } else {
                format!("{} ({})", student.name, student.id)
            },
        );
    }
    let mut unread = Vec::new();
    for (upload, names) in uploads.into_values() {
        let author = Author::Upload(names.join(" + "));
        let Some(mut sources) = class.sources(upload) else {
            unread.push(author);
            continue;
        };
        for corpus in &mut corpora {
            if let Some(files) = sources.remove(&corpus.exercise) {
                corpus.add(author.clone(), files)?;
            }
        }
    }
    Ok((corpora, unread))
}
