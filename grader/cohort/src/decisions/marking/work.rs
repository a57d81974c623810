//! A student's files as a marker sees them: with the starter's lines and the automatic results.

use std::io;

use serde::Serialize;

use super::{Marking, lines};
use crate::class::materials::{Starter, digest_lines};
use crate::class::work_comparison::Files;
use crate::disk::storage;
use crate::{CohortError, Student, StudentId};
use moulinette_model::ids::ExerciseId;
use moulinette_report::notes::{self, Note};
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

/// The upload that counts for one student, with its files and automatic results.
#[derive(Debug, Clone, Serialize)]
pub struct Work {
    /// The student's ID.
    student: StudentId,
    /// The student's name, or their ID if the name is unknown.
    name: String,
    /// The student's team. It is empty if they have no team.
    team: String,
    /// The version of the upload. The marking page sends the version back with each edit, to say
    /// which files the marker saw.
    pub upload: String,
    /// The number of the attempt, which counts from 1. It is `None` for an absentee.
    pub attempt: Option<usize>,
    /// Whether the student's only upload could not be read.
    pub is_unreadable: bool,
    /// The instructor's scorecard from the last run, if there is one. It is converted
    /// [for display](Scorecard::for_display), so its points are on the course's scale.
    pub card: Option<Scorecard>,
    /// The files of each exercise.
    pub exercises: Vec<ExerciseFiles>,
}

/// The files of an upload that concern one exercise.
#[derive(Debug, Clone, Serialize)]
pub struct ExerciseFiles {
    /// The exercise's ID.
    pub exercise: ExerciseId,
    /// The graded files, then the exercise's other text files, and then the text files that belong
    /// to no exercise.
    pub files: Vec<File>,
    /// The files that cannot be shown.
    pub left_out: Vec<LeftOut>,
}

/// A text file of an upload.
#[derive(Debug, Clone, Serialize)]
pub struct File {
    /// The path in the exercise's folder. A file that belongs to no exercise has `../` followed by
    /// its path in the upload.
    pub path: String,
    /// The contents of the file, which the caller must escape before showing them.
    pub text: String,
    /// Whether the compiler was given the file.
    pub is_graded: bool,
    /// For each line, whether the line is unchanged from the starter.
    pub is_starter: Vec<bool>,
    /// The compiler errors, findings and panics at the file's lines.
    pub notes: Vec<Note>,
}

/// A file or folder of the upload that the class does not keep.
#[derive(Debug, Clone, Serialize)]
pub struct LeftOut {
    /// The path, in the same form as [`File::path`]. The path `...` stands for all further files.
    pub path: String,
    /// The reason why the class does not keep the file.
    pub reason: String,
}

impl Marking {
    /// Reads, for the marking page, the files of the upload that counts for the student with this
    /// ID, and the student's stored scorecard.
    pub fn work(&self, student: &str) -> Result<Work, CohortError> {
        let student = self.student(student)?;

        let upload = student.counted_version();
        let card = self.read_displayed_card(student)?;

        let mut exercises = Vec::new();
        for (id, files) in self.class.files(&upload)? {
            let score = card.as_ref().and_then(|card| card.exercise(&id));
            let starter = self.materials.starters.get(&id);
            exercises.push(describe(id, files, starter, score));
        }

        let outcome = self.class.state.marks.get(&student.id);
        Ok(Work {
            student: student.id.clone(),
            name: student.name_or_id().to_owned(),
            team: super::team_of(student),
            upload,
            attempt: outcome.and_then(|outcome| outcome.attempt),
            is_unreadable: student.upload.as_ref().is_some_and(|it| it.error.is_some()),
            card,
            exercises,
        })
    }

    /// Reads the scorecard of `student`, with the figures and the titles of their report.
    fn read_displayed_card(&self, student: &Student) -> Result<Option<Scorecard>, CohortError> {
        let card: Option<Scorecard> =
            match storage::read(&self.class.dir.join(student.scorecard_path()))? {
                Some(json) => Some(serde_json::from_slice(&json).map_err(io::Error::from)?),
                // A mistake in `adjustments.toml` must not stop the markers. The mark so far reports it.
                None => self.score_held_attempt(student).unwrap_or_default(),
            };

        let language = self.class.state.language;
        Ok(card.map(|card| card.for_display(language).into_owned()))
    }
}

/// Returns the `stored` files of a student's `exercise` in the form that the marking page shows.
/// `score` is the exercise's part of the scorecard, if the student has one.
///
/// `starter` has, for each path, the digests of the starter's lines in each language that the
/// course is translated into.
fn describe(
    exercise: ExerciseId,
    stored: Files,
    starter: Option<&Starter>,
    score: Option<&ExerciseScore>,
) -> ExerciseFiles {
    let mut files = Vec::new();
    for (path, text) in stored.texts {
        let is_graded = stored.graded.contains(&path);

        // The language of the student's starter is not recorded, so take the language with which
        // the file shares the most lines.
        let digests = digest_lines(&text);
        let originals = starter.and_then(|it| it.get(&path)).into_iter().flatten();
        let is_starter = originals
            .map(|original| lines::find_unchanged(original, &digests))
            .max_by_key(|lines| lines.iter().filter(|&&is_same| is_same).count())
            .unwrap_or_else(|| vec![false; text.lines().count()]);

        // Notes are the compiler errors, findings and panics at the file's lines.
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

    // Graded files come first, and files that belong to no exercise come last.
    files.sort_by_key(|file| (!file.is_graded, file.path.starts_with("../")));

    // The files that the class does not keep are listed with the reason.
    let left_out = stored.left_out.into_iter();
    ExerciseFiles {
        exercise,
        files,
        left_out: left_out
            .map(|(path, reason)| LeftOut { path, reason })
            .collect(),
    }
}
