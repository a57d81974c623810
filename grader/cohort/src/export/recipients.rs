//! Decides which mark each line of an LMS's sheet gets, by the rule that matches uploads.

use std::io;

use jiff::tz::TimeZone;

use super::{Filled, Withheld};
use crate::moodle::Stage;
use crate::roster::{self, Line};
use crate::sheet::{self, Sheet};
use crate::{Concern, Row, Status, Student, matching, safe_cell};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;

/// A downloaded sheet, with the students that it lists.
#[derive(Debug)]
pub(super) struct Table {
    pub sheet: Sheet,
    pub lines: Vec<Line>,
    /// The index in the sheet of each of `lines`.
    pub positions: Vec<usize>,
}

/// The outcome for each of a [`Table`]'s lines.
pub(super) struct Recipients<'a> {
    /// The student whose mark the line gets, or the reason why it gets none.
    pub rows: Vec<Result<&'a Row<'a>, String>>,
    /// Warnings about marks that have no line.
    pub warnings: Vec<String>,
}

impl Table {
    pub fn new(sheet: Sheet) -> Result<Self, String> {
        // In UTC, the times keep the values that the sheet shows.
        let (positions, lines) = roster::parse_lines(&sheet, &TimeZone::UTC)?
            .into_iter()
            .unzip();
        Ok(Self {
            sheet,
            lines,
            positions,
        })
    }

    /// Matches the students of `rows` with the lines. Marks of the kinds in `allowed` are exported.
    pub fn recipients<'a>(&self, rows: &'a [Row<'a>], allowed: &[Withheld]) -> Recipients<'a> {
        let (unmatched, rows): (Vec<_>, Vec<_>) =
            rows.iter().partition(|row| row.student.unmatched);
        let students: Vec<&Student> = rows.iter().map(|row| row.student).collect();
        let mut claims = vec![Vec::new(); self.lines.len()];
        let mut warnings = Vec::new();
        for (row, found) in rows
            .into_iter()
            .zip(matching::find_lines(&students, &self.lines))
        {
            match found {
                Ok(lines) => lines.into_iter().for_each(|at| claims[at].push(row)),
                Err((doubt, lines)) if row.mark.is_some() => {
                    let names: Vec<String> =
                        lines.iter().take(5).map(|at| self.name(*at)).collect();
                    let maybe =
                        (!names.is_empty()).then(|| format!(" (perhaps {})", names.join(", ")));
                    warnings.push(format!(
                        "{} has a mark but no row{}: {doubt}; give their `email` or `lms_id` in the roster",
                        row.student.label(),
                        maybe.unwrap_or_default()
                    ));
                }
                Err(_) => {}
            }
        }
        for row in unmatched.into_iter().filter(|row| row.mark.is_some()) {
            let name = row
                .student
                .upload
                .as_ref()
                .map_or("", |upload| &upload.name);
            warnings.push(format!(
                "`{name}` is left out until the roster says whose it is"
            ));
        }
        let decide = |(line, claims): (&Line, Vec<&'a Row<'a>>)| match claims[..] {
            [] => Err("no upload matches".to_owned()),
            [row] => obstacle(line, row, allowed).map_or(Ok(row), Err),
            _ => {
                let ids: Vec<&str> = claims.iter().map(|row| row.student.id.as_str()).collect();
                Err(format!(
                    "several students match ({}); tell them apart in a roster",
                    ids.join(", ")
                ))
            }
        };
        Recipients {
            rows: self.lines.iter().zip(claims).map(decide).collect(),
            warnings,
        }
    }

    /// Names a line for the instructor.
    pub fn name(&self, at: usize) -> String {
        self.lines[at].student.label()
    }
}

/// Returns the reason not to export the mark of `row`, if there is one.
fn obstacle(line: &Line, row: &Row<'_>, allowed: &[Withheld]) -> Option<String> {
    if row.mark.is_none() {
        return Some(row.reason.clone());
    }
    let moodle = line.moodle.clone().unwrap_or_default();
    let is_draft = moodle.stage == Stage::Draft
        || row
            .student
            .attention
            .iter()
            .any(|item| item.concern == Concern::Draft);
    let is_on_time =
        matches!(moodle.stage, Stage::Submitted | Stage::Draft) && moodle.late.is_none();
    let reasons = [
        (
            Withheld::Provisional,
            row.status == Status::Provisional,
            "the mark is provisional; grade again",
        ),
        (
            Withheld::Drafts,
            is_draft,
            "it is a draft that was not submitted; ask the student",
        ),
        (
            Withheld::Late,
            is_on_time && row.days_late > 0,
            "the mark has a late deduction, but Moodle shows the work as on time; check the due date, the \
             extensions and `--time-zone`",
        ),
    ];
    let (kind, _, reason) = reasons
        .into_iter()
        .find(|(kind, applies, _)| *applies && !allowed.contains(kind))?;
    Some(format!("{reason}, or add `--export-anyway {kind}`"))
}

impl Recipients<'_> {
    /// Writes `sheet`, a copy of the table's sheet with the marks of `self` in it.
    pub fn finish(
        self,
        table: &Table,
        mut sheet: Sheet,
        mut warnings: Vec<String>,
    ) -> io::Result<Filled> {
        for (at, row) in self.rows.iter().enumerate() {
            match row {
                Ok(row) if row.status == Status::Graded => {}
                Ok(row) => warnings.push(format!(
                    "{}: grade entered, but {}: {}",
                    table.name(at),
                    row.status,
                    row.reason
                )),
                Err(reason) => warnings.push(format!(
                    "{}: grade left as it was: {reason}",
                    table.name(at)
                )),
            }
        }
        warnings.extend(self.warnings);
        // Students choose their own names. Moodle writes a dash for "never".
        for cell in sheet.lines.iter_mut().flatten() {
            if cell != "-" && sheet::number(cell).is_none() {
                *cell = safe_cell(cell);
            }
        }
        Ok(Filled {
            csv: sheet.render()?,
            grades: self.rows.iter().flatten().count(),
            warnings,
            advice: Vec::new(),
        })
    }
}

/// Converts `mark`, which is on the scale of `row`, to a grade out of `maximum`.
pub(super) fn scale(row: &Row<'_>, mark: Points, maximum: f64) -> String {
    let grade = row
        .scale
        .convert(mark, row.pass_mark, &Exact::decimal(maximum));
    format!("{:.2}", grade.number())
}
