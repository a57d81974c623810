//! The points and comments in `hand-marks.csv`, and the work that they apply to.
//!
//! Like a `mark` in `adjustments.toml`, points are a judgement of the upload that counted when they
//! were first seen. They also apply to later uploads with the same sources for that exercise.

use std::collections::BTreeMap;

use super::adjustments::{is_same_work, judged_upload};
use super::layout::HAND_MARKS;
use super::{Attention, Class, CohortError, Concern, Manifest, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;

mod columns;
mod extend;
mod owners;
mod parse;
mod problem;
#[cfg(test)]
mod tests;

pub(super) use extend::extend;
pub(super) use parse::values;
pub(super) use problem::Problem;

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
    pub unused: Vec<String>,
}

/// The row of a student or a team.
#[derive(Debug)]
struct Line {
    /// A student ID, or `team NAME`.
    owner: String,
    /// Its number in a spreadsheet.
    row: usize,
    /// The number of the attempt that it is for, if the instructor gave one.
    attempt: Option<usize>,
    /// One for each criterion of the sheet, in their order.
    cells: Vec<Cells>,
}

/// The two cells that a row has for one criterion.
#[derive(Debug, PartialEq)]
struct Cells {
    points: Option<Points>,
    comment: String,
}

impl HandSheet {
    /// Parses and validates the sheet that the manifest holds.
    pub fn of(class: &Class, catalog: &Catalog) -> Result<Self, CohortError> {
        let mut criteria = Vec::new();
        for (exercise, package) in &catalog.packages {
            for criterion in package.rubric.criteria() {
                if criterion.manual {
                    criteria.push(Manual {
                        exercise: exercise.clone(),
                        id: criterion.id.clone(),
                        maximum: criterion.possible(),
                    });
                }
            }
        }

        let students: Vec<&Student> = class.manifest.everyone().collect();
        parse::parse(&class.manifest.hand_marks, criteria, &students)
            .map_err(|problems| invalid(class, &problems))
    }

    /// Returns whether any criterion is marked by hand.
    pub(crate) fn has_criteria(&self) -> bool {
        !self.criteria.is_empty()
    }

    /// Ties each filled cell of points to the upload that it judges. Returns a map from the cell's
    /// ID to the key of that upload. The ID consists of the student or team, the criterion and the
    /// points, so a cell whose points were changed counts as new.
    ///
    /// A cell that `manifest` knows already keeps its upload. A new one gets the upload that counts
    /// now. Lines of the sheet that name an attempt themselves are skipped.
    pub fn bind(&self, manifest: &Manifest) -> BTreeMap<String, String> {
        // A team's line is tied to the upload of the first member who is visited, so put the
        // students without any upload last.
        let mut students: Vec<&Student> = manifest.everyone().collect();
        students.sort_by_key(|student| student.attempts.is_empty());

        let mut uploads = BTreeMap::new();
        for student in students {
            for line in self.lines_of(student) {
                if line.attempt.is_some() {
                    continue;
                }
                for (criterion, cells) in self.criteria.iter().zip(&line.cells) {
                    let Some(points) = cells.points else {
                        continue;
                    };
                    let cell_id = line.identify(criterion, points);
                    let recorded_key = manifest
                        .hand_marked_uploads
                        .get(&cell_id)
                        .map(String::as_str);
                    let current_key = judged_upload(manifest, student);
                    if let Some(key) = recorded_key.or(current_key) {
                        uploads.entry(cell_id).or_insert_with(|| key.to_owned());
                    }
                }
            }
        }
        uploads
    }

    /// Returns the marks that apply to the student's upload with this `key`, and reports those that
    /// were or may have been given for other work. A student's own cells come before those of the
    /// team.
    pub fn select(
        &self,
        class: &Class,
        student: &Student,
        key: &str,
    ) -> Result<(HandMarks, Vec<Attention>), CohortError> {
        // These are the student's own line of the sheet and that of the team, in this order.
        let lines = self.lines_of(student);

        let mut marks = HandMarks::new();
        let mut attention = Vec::new();
        for (index, criterion) in self.criteria.iter().enumerate() {
            let Some((line, points)) = first_points(&lines, index) else {
                continue;
            };

            if !line.applies_to(class, student, key, criterion, points)? {
                attention.push(report_other_work(line));
                continue;
            }

            // If several attempts have the same sources and the line names none of them, the points
            // apply, but may have been meant for another one.
            if line.attempt.is_none()
                && has_similar_attempts(class, student, &criterion.exercise, key)?
            {
                attention.push(report_similar_attempts(line));
            }

            let comment = first_comment(&lines, index).to_owned();
            let marks_of_exercise = marks.entry(criterion.exercise.clone()).or_default();
            marks_of_exercise.insert(criterion.id.clone(), HandMark { points, comment });
        }

        // Several criteria of one line give the same remark, which is needed only once.
        attention.dedup();
        Ok((marks, attention))
    }

    /// Returns the student's own row and then that of the team, as far as they exist.
    fn lines_of(&self, student: &Student) -> Vec<&Line> {
        let mut lines = Vec::new();
        if let Some(own) = self.lines.get(student.id.as_str()) {
            lines.push(own);
        }
        if let Some(team) = owners::team_key(student)
            && let Some(shared) = self.lines.get(&team)
        {
            lines.push(shared);
        }
        lines
    }
}

impl Line {
    /// Returns whether this line's `points` for `criterion` apply to the student's upload with this
    /// `key`.
    fn applies_to(
        &self,
        class: &Class,
        student: &Student,
        key: &str,
        criterion: &Manual,
        points: Points,
    ) -> Result<bool, CohortError> {
        let manifest = &class.manifest;

        // Find the key of the upload that the points were given for: that of the attempt that the
        // line names, or else the one that was recorded when the points were first seen.
        let given_for = if let Some(number) = self.attempt {
            // A member of a team may have fewer attempts than the others.
            let Some(attempt) = student.attempts.get(number - 1) else {
                return Ok(false);
            };
            &manifest.upload_of(attempt).key
        } else {
            // Points that are tied to no upload apply to any.
            let Some(bound) = manifest
                .hand_marked_uploads
                .get(&self.identify(criterion, points))
            else {
                return Ok(true);
            };
            bound
        };
        is_same_work(class, Some(&criterion.exercise), given_for, key)
    }

    /// Identifies the points of one cell. Other points are another judgement.
    fn identify(&self, criterion: &Manual, points: Points) -> String {
        format!("{} {criterion} {points}", self.owner)
    }
}

/// Returns the first of `lines` that has points for the criterion at `index`, with those points.
fn first_points<'a>(lines: &[&'a Line], index: usize) -> Option<(&'a Line, Points)> {
    for &line in lines {
        if let Some(points) = line.cells[index].points {
            return Some((line, points));
        }
    }
    None
}

/// Returns the first comment that `lines` have for the criterion at `index`, or an empty one.
fn first_comment<'a>(lines: &[&'a Line], index: usize) -> &'a str {
    for line in lines {
        let comment = &line.cells[index].comment;
        if !comment.is_empty() {
            return comment;
        }
    }
    ""
}

/// Returns whether more than one of the student's attempts has the sources of the upload `key`.
/// Classes do not keep other files, such as a written answer.
fn has_similar_attempts(
    class: &Class,
    student: &Student,
    exercise: &ExerciseId,
    key: &str,
) -> Result<bool, CohortError> {
    if student.attempts.len() <= 1 {
        return Ok(false);
    }

    let mut similar = 0;
    for attempt in &student.attempts {
        let other_key = &class.manifest.upload_of(attempt).key;
        if !other_key.is_empty() && is_same_work(class, Some(exercise), other_key, key)? {
            similar += 1;
        }
    }
    Ok(similar > 1)
}

fn report_other_work(line: &Line) -> Attention {
    let text = format!(
        "the points in row {} of {HAND_MARKS} were given for other work than counts now; check them, and \
         copy the `attempt` from grades.csv into that row",
        line.row
    );
    Attention::new(Concern::Adjustment, text)
}

fn report_similar_attempts(line: &Line) -> Attention {
    let text = format!(
        "several attempts have the same Rust sources, but their other files may differ; check that \
         row {} of {HAND_MARKS} is for the one that counts, and copy its `attempt` from grades.csv",
        line.row
    );
    Attention::new(Concern::Adjustment, text)
}

/// Returns the error for a sheet that has these `problems`.
pub(super) fn invalid(class: &Class, problems: &[Problem]) -> CohortError {
    let lines: Vec<String> = problems.iter().map(Problem::to_string).collect();
    CohortError::Input(format!(
        "invalid hand marks in `{}`:\n  {}\nNo mark was changed, and the sheet is as you left it.",
        class.dir.join(HAND_MARKS).display(),
        lines.join("\n  ")
    ))
}
