//! `grades.csv`: one line per student.

use std::io;
use std::ops::Range;

use csv::StringRecord;
use jiff::tz::TimeZone;

use crate::{Row, Status, Upload, escape_cell};
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

const COLUMNS_BEFORE_EXERCISES: [&str; 9] = [
    "id",
    "name",
    "email",
    "team",
    "status",
    "mark",
    "mark_at_most",
    "letter",
    "passed",
];
const COLUMNS_AFTER_EXERCISES: [&str; 7] = [
    "submitted_at",
    "days_late",
    "attempt",
    "attempts",
    "upload",
    "attention",
    "notes",
];

/// The type of the cells in a column.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CellType {
    Text,
    Mark,
    Count,
}

/// Returns the columns of this number of `exercises`. Their headings cannot tell, because an
/// exercise may be named like another column.
pub(super) fn exercise_columns(exercises: usize) -> Range<usize> {
    let first = COLUMNS_BEFORE_EXERCISES.len();
    first..first + exercises
}

/// Returns the type of each column of `header`, which has columns for this number of `exercises`.
pub(super) fn list_cell_types(header: &StringRecord, exercises: usize) -> Vec<CellType> {
    let exercise_columns = exercise_columns(exercises);

    let mut types = Vec::new();
    for (column, title) in header.iter().enumerate() {
        types.push(match title {
            _ if exercise_columns.contains(&column) => CellType::Mark,
            "mark" | "mark_at_most" | "automatic_part" => CellType::Mark,
            "days_late" | "attempt" | "attempts" => CellType::Count,
            _ => CellType::Text,
        });
    }
    types
}

/// Returns a writer for a CSV file. The file starts with a byte order mark, which Excel needs to
/// read UTF-8.
pub(crate) fn writer() -> csv::Writer<Vec<u8>> {
    csv::Writer::from_writer(Vec::from("\u{feff}"))
}

/// Returns two cells for the student: `attention`, with the kinds of attention, and `notes`, with
/// their texts.
fn attention_cells(row: &Row<'_>) -> [String; 2] {
    let notes = Vec::from_iter(row.attention.iter().map(|item| item.text.text.as_str()));
    [row.list_concerns(), notes.join("; ")]
}

/// Returns the header and a line for each of `rows`, in English and without escapes. There is a
/// column for each of `exercises`, and times are in `zone`.
///
/// Work from repositories adds the column `commit`, and awaited hand marks add `automatic_part`.
/// These come last, so that the other columns keep their positions.
pub(super) fn tabulate(
    rows: &[Row<'_>],
    exercises: &[ExerciseId],
    zone: &TimeZone,
) -> (StringRecord, Vec<StringRecord>) {
    let mut header = Vec::from(COLUMNS_BEFORE_EXERCISES);
    header.extend(exercises.iter().map(ExerciseId::as_str));
    header.extend(COLUMNS_AFTER_EXERCISES);
    let has_commits = rows.iter().any(|row| find_commit(row).is_some());
    if has_commits {
        header.push("commit");
    }
    let has_automatic_parts = rows.iter().any(|row| row.automatic_part.is_some());
    if has_automatic_parts {
        header.push("automatic_part");
    }

    let mut lines = Vec::new();
    for row in rows {
        let mut cells = cells(row, exercises, zone);
        if has_commits {
            cells.push(optional_cell(find_commit(row)));
        }
        if has_automatic_parts {
            cells.push(mark_cell(row.automatic_part));
        }
        lines.push(StringRecord::from(cells));
    }
    (StringRecord::from(header), lines)
}

/// Returns the contents of `grades.csv`, with a column for each of `exercises` and times in `zone`.
pub(crate) fn render(
    rows: &[Row<'_>],
    exercises: &[ExerciseId],
    zone: &TimeZone,
) -> io::Result<Vec<u8>> {
    let (header, lines) = tabulate(rows, exercises, zone);

    let mut csv = writer();
    csv.write_record(&header)?;
    for line in &lines {
        csv.write_record(line.iter().map(escape_cell))?;
    }
    csv.into_inner().map_err(csv::IntoInnerError::into_error)
}

/// Returns the cells of one student's line in `grades.csv`, in the order of the header. There is a
/// cell with the mark for each of `exercises`, and times are shown in `zone`.
fn cells(row: &Row<'_>, exercises: &[ExerciseId], zone: &TimeZone) -> Vec<String> {
    let student = row.student;
    let mut cells = vec![
        student.id.to_string(),
        student.name.clone(),
        student.email.clone(),
        student.team.clone(),
        row.status.to_string(),
        mark_cell(row.mark),
        mark_cell(row.mark_at_most),
        optional_cell(row.letter.as_ref()),
        optional_cell(row.passed),
    ];

    for id in exercises {
        cells.push(mark_cell(row.exercises.get(id).copied()));
    }

    // An absentee has no upload. With the status `conflict`, it is not known which upload counts.
    let (submitted_at, upload) = match row.status {
        Status::Absent | Status::Conflict => (None, None),
        _ => (student.submitted_at, student.upload.as_ref()),
    };
    let is_lateness_known = row.mark.is_some() && student.submitted_at.is_some();
    cells.extend([
        optional_cell(submitted_at.map(|time| dates::show_exactly(time, zone))),
        optional_cell(is_lateness_known.then_some(row.days_late)),
        optional_cell(row.attempt),
        student.attempts.len().to_string(),
        optional_cell(upload.map(Upload::label)),
    ]);
    cells.extend(attention_cells(row));
    cells
}

/// Returns the hash of the commit that counts in `row`.
fn find_commit<'a>(row: &Row<'a>) -> Option<&'a str> {
    let upload = row
        .student
        .upload
        .as_ref()
        .filter(|_| row.attempt.is_some())?;
    Some(&upload.commit()?.hash)
}

pub(crate) fn mark_cell(mark: Option<Points>) -> String {
    match mark {
        Some(mark) => format!("{:.2}", mark.number()),
        None => String::new(),
    }
}

fn optional_cell(value: Option<impl ToString>) -> String {
    match value {
        Some(value) => value.to_string(),
        None => String::new(),
    }
}
