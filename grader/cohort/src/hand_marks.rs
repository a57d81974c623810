//! The points and comments in `hand-marks.csv`, and the work that they apply to.
//!
//! Like a `mark` in `adjustments.toml`, points are a judgement of the upload that counted when they
//! were first seen. They also apply to later uploads with the same sources for that exercise.

use std::collections::BTreeMap;

use super::adjustments::{is_same_work, judged_upload};
use super::{Attention, Class, CohortError, Concern, Student, Update, ledger, storage};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;

mod sheet;
#[cfg(test)]
mod tests;

pub(super) use sheet::values;

pub(super) const HAND_MARKS: &str = "hand-marks.csv";
/// Restoring a state writes its sheet here, and leaves the instructor's alone.
const RESTORED: &str = "restored-hand-marks.csv";

/// A criterion that is marked by hand.
#[derive(Debug, derive_more::Display)]
#[display("{exercise}/{id}")]
struct Manual {
    exercise: ExerciseId,
    id: CriterionId,
    maximum: Points,
}

/// The validated contents of the sheet.
#[derive(Debug, Default)]
pub(super) struct HandSheet {
    criteria: Vec<Manual>,
    /// By student ID, or by `team NAME`.
    lines: BTreeMap<String, Line>,
    /// The filled columns that look like criteria, but are none that is marked by hand.
    unused: Vec<String>,
}

/// The row of a student or a team.
#[derive(Debug)]
struct Line {
    /// Its number in a spreadsheet.
    row: usize,
    attempt: Option<usize>,
    /// The points and the comment for each criterion.
    cells: Vec<(Option<Points>, String)>,
}

impl HandSheet {
    /// Parses and validates the sheet that the manifest holds.
    pub fn of(class: &Class, catalog: &Catalog) -> Result<Self, CohortError> {
        let mut criteria = Vec::new();
        for (exercise, package) in &catalog.packages {
            let manual = package
                .rubric
                .criteria()
                .iter()
                .filter(|criterion| criterion.manual);
            criteria.extend(manual.map(|criterion| Manual {
                exercise: exercise.clone(),
                id: criterion.id.clone(),
                maximum: criterion.possible(),
            }));
        }
        let manifest = &class.manifest;
        let students = Vec::from_iter(manifest.students.iter().chain(&manifest.removed));
        sheet::parse(&manifest.hand_marks, criteria, &students)
            .map_err(|problems| invalid(class, &problems))
    }

    /// Returns whether any criterion is marked by hand.
    pub fn has_criteria(&self) -> bool {
        !self.criteria.is_empty()
    }

    /// Returns the marks that apply to the student's upload with this `key`, and reports those that
    /// were given for other work. A student's own cells come before those of the team.
    pub fn select(
        &self,
        class: &Class,
        student: &Student,
        key: &str,
    ) -> Result<(HandMarks, Vec<Attention>), CohortError> {
        let manifest = &class.manifest;
        let lines = Vec::from_iter(self.lines_of(student));
        let (mut marks, mut attention) = (HandMarks::new(), Vec::new());
        for (at, criterion) in self.criteria.iter().enumerate() {
            let mut given = lines
                .iter()
                .filter_map(|(owner, line)| Some((owner, line, line.cells[at].0?)));
            let Some((owner, line, points)) = given.next() else {
                continue;
            };
            let made_for = match line.attempt {
                Some(number) => student
                    .attempts
                    .get(number - 1)
                    .map(|it| &manifest.uploads[it.upload].key),
                None => manifest
                    .hand_marked_uploads
                    .get(&name(owner, criterion, points)),
            };
            let applies = match made_for {
                Some(made_for) => is_same_work(class, Some(&criterion.exercise), [made_for, key])?,
                None => line.attempt.is_none(),
            };
            if applies {
                if line.attempt.is_none()
                    && has_similar_attempts(class, student, &criterion.exercise, key)?
                {
                    let text = format!(
                        "several attempts have the same Rust sources, but their other files may differ; check that \
                         row {} of {HAND_MARKS} is for the one that counts, and copy its `attempt` from grades.csv",
                        line.row
                    );
                    attention.push(Attention::new(Concern::Adjustment, text));
                }
                let mut comments = lines.iter().map(|(_, line)| &line.cells[at].1);
                let comment = comments
                    .find(|comment| !comment.is_empty())
                    .cloned()
                    .unwrap_or_default();
                let exercise = marks.entry(criterion.exercise.clone()).or_default();
                exercise.insert(criterion.id.clone(), HandMark { points, comment });
            } else {
                let text = format!(
                    "the points in row {} of {HAND_MARKS} were given for other work than counts now; check them, and \
                     copy the `attempt` from grades.csv into that row",
                    line.row
                );
                attention.push(Attention::new(Concern::Adjustment, text));
            }
        }
        attention.dedup();
        Ok((marks, attention))
    }

    /// Returns the student's own row and that of the team, as far as they exist.
    fn lines_of(&self, student: &Student) -> impl Iterator<Item = (&String, &Line)> {
        let owners = [Some(student.id.to_string()), sheet::team_key(student)];
        owners
            .into_iter()
            .filter_map(|owner| self.lines.get_key_value(&owner?))
    }
}

impl Update {
    /// Reads the sheet into the manifest, and ties new points to the uploads that they judge. If the
    /// file is gone, the class keeps the applied one.
    pub(super) fn read_hand_marks(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        if self.restored.is_none()
            && let Some(bytes) = storage::read(&self.class.dir.join(HAND_MARKS))?
        {
            let problem = ["it is not UTF-8 text; save it as \"CSV UTF-8\"".to_owned()];
            self.class.manifest.hand_marks =
                String::from_utf8(bytes).map_err(|_| invalid(&self.class, &problem))?;
        }
        let sheet = HandSheet::of(&self.class, catalog)?;
        let (manifest, mut bound) = (&mut self.class.manifest, BTreeMap::new());
        // A team's row is for the work of the members who have some.
        let mut students = Vec::from_iter(manifest.students.iter().chain(&manifest.removed));
        students.sort_by_key(|student| student.attempts.is_empty());
        for student in students {
            for (owner, line) in sheet
                .lines_of(student)
                .filter(|(_, line)| line.attempt.is_none())
            {
                let cells = sheet.criteria.iter().zip(&line.cells);
                for name in
                    cells.filter_map(|(criterion, cell)| Some(name(owner, criterion, cell.0?)))
                {
                    let known = manifest.hand_marked_uploads.get(&name).map(String::as_str);
                    if let Some(key) = known.or(judged_upload(manifest, student)) {
                        bound.entry(name).or_insert_with(|| key.to_owned());
                    }
                }
            }
        }
        manifest.hand_marked_uploads = bound;
        for heading in sheet.unused {
            let text = format!(
                "the column `{heading}` of {HAND_MARKS} is not a criterion with `manual = true`"
            );
            self.note(Concern::Ignored, text);
        }
        Ok(())
    }

    /// Adds the rows and columns that the sheet lacks. No cell of the instructor's changes.
    pub(super) fn extend_hand_marks(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        let sheet = HandSheet::of(&self.class, catalog)?;
        let (text, students) = (
            &self.class.manifest.hand_marks,
            &self.class.manifest.students,
        );
        let written = storage::read(&self.class.dir.join(HAND_MARKS))?;
        if written
            .as_ref()
            .is_some_and(|written| written != text.as_bytes())
        {
            let mut note = format!(
                "{HAND_MARKS} was saved during this run; `moulinette rescore --apply` applies it"
            );
            if self.restored.is_some() {
                let extended = sheet::extend(text, &sheet, students)?;
                let kept = ledger::write_export(&self.class.dir, RESTORED, extended.as_bytes())?;
                kept.into_iter()
                    .for_each(|kept| self.note(Concern::Kept, kept));
                note = format!(
                    "the next run applies {HAND_MARKS} again, unless you replace it with {RESTORED}"
                );
            }
            self.note(Concern::Ignored, note);
        } else if sheet.has_criteria() {
            let extended = sheet::extend(text, &sheet, students)?;
            if written.as_deref() != Some(extended.as_bytes()) {
                self.class.write(HAND_MARKS, extended.as_bytes())?;
            }
            self.class.manifest.hand_marks = extended;
        }
        Ok(())
    }
}

/// Returns whether more than one of the student's attempts has the sources of the upload `key`.
/// Classes do not keep other files, such as a written answer.
fn has_similar_attempts(
    class: &Class,
    student: &Student,
    exercise: &ExerciseId,
    key: &str,
) -> Result<bool, CohortError> {
    let mut count = 0;
    for attempt in student
        .attempts
        .iter()
        .filter(|_| student.attempts.len() > 1)
    {
        let other = &class.manifest.uploads[attempt.upload].key;
        count +=
            usize::from(!other.is_empty() && is_same_work(class, Some(exercise), [other, key])?);
    }
    Ok(count > 1)
}

/// Identifies the points of one cell. Other points are another judgement.
fn name(owner: &str, criterion: &Manual, points: Points) -> String {
    format!("{owner} {criterion} {points}")
}

fn invalid(class: &Class, problems: &[String]) -> CohortError {
    CohortError::Input(format!(
        "invalid hand marks in `{}`:\n  {}\nNo mark was changed, and the sheet is as you left it.",
        class.dir.join(HAND_MARKS).display(),
        problems.join("\n  ")
    ))
}
