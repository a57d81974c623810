//! The points and comments in `hand-marks.csv`, and the work that they apply to.
//!
//! Each filled cell is a decision with a [judgement](crate::judgement) of its own.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::PathBuf;

use super::layout::HAND_MARKS;
use super::marking::ManualCriterion;
use super::{Class, CohortError, Student, storage};
use moulinette_course::catalog::Catalog;
use moulinette_model::points::Points;

mod columns;
mod extend;
mod owners;
mod parse;
mod problem;
mod record;
mod select;
#[cfg(test)]
mod tests;

pub(super) use extend::extend;
pub(super) use parse::values;
pub(super) use problem::Problem;

/// The validated contents of the sheet.
#[derive(Debug, Default)]
pub(super) struct HandSheet {
    criteria: Vec<ManualCriterion>,
    /// For each criterion, the maximum in its heading.
    stated_maxima: Vec<Option<Points>>,
    /// The state of the class that this copy of the sheet was written for, if its heading says so.
    pub state: Option<u32>,
    /// The filled rows that do not count: those for nobody in the class, and repeated ones.
    strays: Vec<Line>,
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
    /// The mistakes in it, which hold back the marks of its students.
    mistakes: Vec<Problem>,
}

/// The two cells that a row has for one criterion.
#[derive(Debug, PartialEq)]
struct Cells {
    points: Option<Points>,
    /// The text of the points, valid or not, as [`values`] gives it.
    written: String,
    comment: String,
}

impl HandSheet {
    /// Parses and validates the sheet that the state holds.
    pub fn of(class: &Class, catalog: &Catalog) -> Result<Self, CohortError> {
        let criteria = ManualCriterion::list(catalog);
        let students: Vec<&Student> = class.state.everyone().collect();
        parse::parse(&class.state.hand_marks, criteria, &students)
            .map_err(|problems| invalid(class, problems))
    }

    /// Returns whether any criterion is marked by hand.
    pub(crate) fn has_criteria(&self) -> bool {
        !self.criteria.is_empty()
    }

    /// Returns the problem of each filled row that is for nobody in the class.
    pub(crate) fn unknown_owners(&self) -> impl Iterator<Item = &Problem> {
        self.strays.iter().flat_map(|line| &line.mistakes)
    }

    /// Returns whether a row of the student or of their team has a mistake.
    pub(crate) fn has_mistakes(&self, student: &Student) -> bool {
        let lines = self.lines_of(student);
        lines.iter().any(|line| !line.mistakes.is_empty())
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
    /// Returns whether the marker has written anything for a criterion.
    fn is_filled(&self) -> bool {
        let is_filled = |cells: &Cells| cells.points.is_some() || !cells.comment.is_empty();
        self.cells.iter().any(is_filled) || !self.mistakes.is_empty()
    }

    /// Names the decision to give these points.
    fn name_points(&self, criterion: &ManualCriterion, points: impl Display) -> String {
        format!("{} {criterion} {points}", self.owner)
    }

    /// Names the decision to write this comment.
    fn name_comment(&self, criterion: &ManualCriterion, comment: &str) -> String {
        let digest = storage::digest(comment.as_bytes());
        format!("{} {criterion} comment {digest}", self.owner)
    }
}

/// A sheet that cannot be applied.
#[derive(Debug, thiserror::Error)]
#[error(
    "invalid hand marks in `{path}`:\n  {}\nNo mark was changed, and the sheet is as you left it.",
    Vec::from_iter(problems.iter().map(Problem::to_string)).join("\n  ")
)]
pub struct InvalidSheet {
    path: PathBuf,
    problems: Vec<Problem>,
}

/// Returns the error for a sheet that has these `problems`.
pub(super) fn invalid(class: &Class, problems: Vec<Problem>) -> CohortError {
    let path = class.dir.join(HAND_MARKS);
    InvalidSheet { path, problems }.into()
}
