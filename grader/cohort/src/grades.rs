//! `grades.csv`: one line per student.

use std::io;

use super::{Row, Status, Upload};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

/// Returns `text` on one line, in a form that no spreadsheet evaluates as a formula.
pub fn safe_cell(text: &str) -> String {
    let mut cell = String::new();
    let mut at_start = true;
    for c in text.chars().map(|c| if c.is_control() { ' ' } else { c }) {
        if at_start && "=+-@＝＋－＠".contains(c) {
            cell.push('\'');
        }
        // Depending on its locale, a spreadsheet starts a new cell at either separator.
        at_start = ";,".contains(c) || (at_start && (c.is_whitespace() || c == '"'));
        cell.push(c);
    }
    cell
}

/// Returns an empty table. Excel needs its byte order mark to read UTF-8.
pub(super) fn writer() -> csv::Writer<Vec<u8>> {
    csv::Writer::from_writer(Vec::from("\u{feff}"))
}

/// Returns the cells `attention` and `notes`.
pub(super) fn attention_cells(row: &Row<'_>) -> [String; 2] {
    let mut concerns = Vec::from_iter(row.attention.iter().map(|item| item.concern.to_string()));
    concerns.dedup();
    let notes = Vec::from_iter(row.attention.iter().map(|item| item.text.as_str()));
    [concerns.join(" "), notes.join("; ")]
}

pub(super) fn render(rows: &[Row<'_>], exercises: &[ExerciseId]) -> io::Result<Vec<u8>> {
    let mut csv = writer();
    let first = "id name email team status mark mark_at_most letter passed".split(' ');
    let last = "submitted_at days_late attempt attempts upload attention notes".split(' ');
    csv.write_record(
        first
            .chain(exercises.iter().map(ExerciseId::as_str))
            .chain(last),
    )?;
    let number = |points: &Points| format!("{:.2}", points.number());
    for row in rows {
        let student = row.student;
        let counted =
            Some(student).filter(|_| ![Status::Absent, Status::Conflict].contains(&row.status));
        let mut cells = vec![
            Some(student.id.to_string()),
            Some(student.name.clone()),
            Some(student.email.clone()),
            Some(student.team.clone()),
            Some(row.status.to_string()),
            row.mark.as_ref().map(number),
            row.mark_at_most.as_ref().map(number),
            row.letter.clone(),
            row.passed.map(|passed| passed.to_string()),
        ];
        cells.extend(exercises.iter().map(|id| row.exercises.get(id).map(number)));
        cells.extend([
            counted
                .and_then(|student| student.submitted_at)
                .map(|time| time.to_string()),
            row.mark
                .and(student.submitted_at)
                .map(|_| row.days_late.to_string()),
            row.attempt.map(|number| number.to_string()),
            Some(student.attempts.len().to_string()),
            counted
                .and_then(|student| student.upload.as_ref())
                .map(Upload::label),
        ]);
        cells.extend(attention_cells(row).map(Some));
        csv.write_record(
            cells
                .into_iter()
                .map(|cell| safe_cell(&cell.unwrap_or_default())),
        )?;
    }
    csv.into_inner().map_err(csv::IntoInnerError::into_error)
}
