//! Finds the marks that an instructor has typed into `grades.csv`. Every run writes that file anew,
//! so such a mark lasts only as an adjustment.

use std::io;
use std::path::Path;

use super::Update;
use crate::class::waiting::{self, TypedMarks};
use crate::disk::layout::ADJUSTMENTS;
use crate::disk::ledger::Ledger;
use crate::disk::sheet::{self, Sheet};
use crate::disk::storage;
use crate::outputs::GRADES;
use crate::uploads::roster::count_headings;
use crate::{Class, StudentId, term};
use moulinette_model::points::Points;

impl Update {
    /// Returns the marks that were typed into the class's or its term's `grades.csv` since the last
    /// run, and have no new adjustment.
    pub(super) fn find_typed_marks(&self) -> io::Result<TypedMarks> {
        let mut marks = self.class.read_typed_marks_of_term()?;
        marks.extend(self.class.read_typed_marks(&self.class.dir, "mark")?);
        Ok(self.without_adjusted(marks))
    }

    /// Returns the typed marks that an earlier run has found, and that have no new adjustment.
    pub(super) fn recall_typed_marks(&self) -> TypedMarks {
        let notice = waiting::read(&self.class.dir).unwrap_or_default();
        self.without_adjusted(notice.typed_marks)
    }

    fn without_adjusted(&self, mut marks: TypedMarks) -> TypedMarks {
        let students = &self.class.state.students;
        marks.retain(|id, _| {
            let mut edits = self.changes.iter().filter(|it| it.source == ADJUSTMENTS);
            let student = students.iter().find(|student| student.id == *id);
            student.is_some_and(|student| !edits.any(|edit| edit.concerns(student)))
        });
        marks
    }
}

impl Class {
    /// Returns the marks that were typed into this class's column of its term's gradebook.
    pub(crate) fn read_typed_marks_of_term(&self) -> io::Result<TypedMarks> {
        match (term::find_around(&self.dir), &self.state.assignment) {
            (Some(term), Some(name)) if term::has_scale(&term, self.state.rubrics.scale()) => {
                self.read_typed_marks(&term, name)
            }
            _ => Ok(TypedMarks::new()),
        }
    }

    /// Returns the numbers in a `column` of the `grades.csv` in `dir` that are not the recorded marks.
    fn read_typed_marks(&self, dir: &Path, column: &str) -> io::Result<TypedMarks> {
        let mut marks = TypedMarks::new();
        let bytes = storage::read(&dir.join(GRADES))?.unwrap_or_default();
        if Ledger::read(dir).is_unedited(GRADES, &storage::digest(&bytes)) {
            return Ok(marks);
        }
        let Ok(grades) = Sheet::parse(&bytes, count_headings) else {
            return Ok(marks);
        };

        for line in &grades.lines {
            let id = StudentId::new(grades.cell(line, &["id"]));
            if let Some(typed) = sheet::number(grades.cell(line, &[column]))
                && let Some(outcome) = self.state.marks.get(&id)
            {
                let zero = outcome.counts_as_zero.then_some(Points::ZERO);
                if outcome.marks.overall.or(zero).map(Points::number) != Some(typed) {
                    marks.insert(id, typed);
                }
            }
        }
        Ok(marks)
    }
}

/// Returns the tables of `adjustments.toml` that would give the students these `marks`.
pub(super) fn write_adjustments(marks: &TypedMarks) -> String {
    let mut tables = Vec::new();
    for (id, mark) in marks {
        tables.push(format!(
            "[[adjustment]]\nstudent = \"{id}\"\nmark = {mark}\nreason = \"Marked by hand.\""
        ));
    }
    tables.join("\n\n")
}
