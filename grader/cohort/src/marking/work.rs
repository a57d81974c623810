//! A student's files as a marker sees them: with the starter's lines and the automatic results.

use std::collections::BTreeMap;
use std::io;

use serde::Serialize;

use super::{Marking, lines};
use crate::files::{self, Files};
use crate::{CohortError, StudentId, storage};
use moulinette_course::Course;
use moulinette_course::translation::Translation;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_report::notes::{self, Note};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

/// The texts that students were given for each path: the original, and its translations.
pub(super) type Starter = BTreeMap<String, Vec<String>>;

/// The upload that counts for one student.
#[derive(Debug, Clone, Serialize)]
pub struct Work {
    /// The student.
    pub student: StudentId,
    /// Their name, or else their ID.
    pub name: String,
    /// Their team; empty if they have none.
    pub team: String,
    /// Names these files when an edit is saved.
    pub upload: String,
    /// The number of the attempt, from 1.
    pub attempt: Option<usize>,
    /// The instructor's scorecard from the last run, if there is one.
    pub card: Option<Scorecard>,
    /// The files of each exercise.
    pub exercises: Vec<ExerciseFiles>,
}

/// The files that bear on one exercise.
#[derive(Debug, Clone, Serialize)]
pub struct ExerciseFiles {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The graded files, then the other text files of the exercise, then those of no exercise.
    pub files: Vec<File>,
    /// The files that cannot be shown.
    pub left_out: Vec<LeftOut>,
}

/// A text file.
#[derive(Debug, Clone, Serialize)]
pub struct File {
    /// Its path in the exercise's folder, or else `../` and its path in the upload.
    pub path: String,
    /// The unescaped contents.
    pub text: String,
    /// Whether the compiler was given it.
    pub is_graded: bool,
    /// For each line, whether the student was given it.
    pub is_starter: Vec<bool>,
    /// The automatic results at its lines.
    pub notes: Vec<Note>,
}

/// A file or folder of the upload that the class does not keep.
#[derive(Debug, Clone, Serialize)]
pub struct LeftOut {
    /// Its path, like that of a [`File`]. `...` stands for any others.
    pub path: String,
    /// The reason.
    pub reason: String,
}

impl Marking {
    /// Reads the files and the results of the student with this ID.
    pub fn work(&self, student: &str) -> Result<Work, CohortError> {
        let student = self.student(student)?;
        let upload = files::version(student.upload.as_ref());
        let card: Option<Scorecard> =
            match storage::read(&self.class.dir.join(student.scorecard_path()))? {
                Some(json) => Some(serde_json::from_slice(&json).map_err(io::Error::from)?),
                None => None,
            };

        let mut exercises = Vec::new();
        for (id, files) in self.class.files(&upload)? {
            let score = card.as_ref().and_then(|card| card.exercise(&id));
            let starter = &self.starters[&id];
            exercises.push(describe(id, files, starter, score));
        }

        let outcome = self.class.state.marks.get(&student.id);
        Ok(Work {
            student: student.id.clone(),
            name: student.name_or_id().to_owned(),
            team: super::team_of(student),
            upload,
            attempt: outcome.and_then(|outcome| outcome.attempt),
            card,
            exercises,
        })
    }
}

fn describe(
    exercise: ExerciseId,
    stored: Files,
    starter: &Starter,
    score: Option<&ExerciseScore>,
) -> ExerciseFiles {
    let mut files = Vec::new();
    for (path, text) in stored.texts {
        let is_graded = stored.graded.contains(&path);

        // The student had the translation that fits best.
        let originals = starter.get(&path).into_iter().flatten();
        let is_starter = originals
            .map(|original| lines::find_unchanged(original, &text))
            .max_by_key(|lines| lines.iter().filter(|&&is_same| is_same).count())
            .unwrap_or_else(|| vec![false; text.lines().count()]);

        let notes = match score {
            Some(score) if is_graded => notes::find(score, &path),
            _ => Vec::new(),
        };
        files.push(File {
            path,
            text,
            is_graded,
            is_starter,
            notes,
        });
    }
    files.sort_by_key(|file| (!file.is_graded, file.path.starts_with("../")));

    let left_out = stored.left_out.into_iter();
    ExerciseFiles {
        exercise,
        files,
        left_out: left_out
            .map(|(path, reason)| LeftOut { path, reason })
            .collect(),
    }
}

/// Reads the starter of `exercise`, with the course's tests, which uploads often contain.
pub(super) fn read_starter(course: &Course, exercise: &ExerciseId) -> Result<Starter, CohortError> {
    let mut original = course.texts(&format!("reference/{exercise}"));
    original.retain(|path, _| path.starts_with("tests/"));
    if let Some(spec) = course.text(&format!("exercises/{exercise}/spec.rs")) {
        original.insert("tests/spec.rs".to_owned(), spec.into_owned());
    }
    original.extend(course.texts(&format!("templates/{exercise}")));

    let mut starter = Starter::new();
    for language in Language::ALL {
        let translation = Translation::read(course, exercise.as_str(), language)?;
        for (path, text) in translation.apply_all(original.clone()) {
            let texts = starter.entry(path).or_default();
            texts.push(text);
            texts.dedup();
        }
    }
    Ok(starter)
}
