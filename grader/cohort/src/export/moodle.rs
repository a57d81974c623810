//! Moodle's offline grading worksheet, in English or French.

use std::io;

use jiff::tz::TimeZone;

use super::recipients::{self, Recipients, Table};
use super::{Filled, Withheld};
use crate::matching::names;
use crate::moodle::{
    EDITABLE, EMAIL, GRADE, GRADED_AT, GROUP, IDENTIFIER, MAXIMUM, NAME, STATUS, SUBMITTED_AT,
    WORKFLOW,
};
use crate::sheet::{self, Sheet};
use crate::{Author, Platform, Row};

/// The columns that are sent back. Moodle would replace the teacher's comments with their export,
/// which lacks links and layout, and plugins may import further columns.
const KEPT: [&[&str]; 10] = [
    IDENTIFIER,
    NAME,
    EMAIL,
    STATUS,
    GROUP,
    GRADE,
    MAXIMUM,
    EDITABLE,
    SUBMITTED_AT,
    GRADED_AT,
];

/// A validated grading worksheet.
#[derive(Debug)]
pub struct Worksheet {
    pub(super) table: Table,
    grade: usize,
    maximum: f64,
}

impl Worksheet {
    /// Reads a downloaded worksheet. The error gives the problem and its remedy.
    pub fn parse(bytes: &[u8]) -> Result<Self, String> {
        let sheet = Sheet::parse(bytes)?;
        let require = |titles: &[&str]| {
            let remedy = "use \"Download grading worksheet\" with Moodle in English or French";
            sheet
                .column(titles)
                .ok_or_else(|| format!("it has no column `{}`; {remedy}", titles.join("` or `")))
        };
        require(IDENTIFIER)?;
        require(GRADED_AT)?;
        let grade = require(GRADE)?;
        let first = sheet
            .lines
            .first()
            .ok_or("it lists nobody; clear the filters in Moodle and download it again")?;
        let maximum = sheet::number(sheet.cell(first, MAXIMUM)).filter(|maximum| *maximum > 0.0);
        let maximum = maximum
            .ok_or("it has no maximum grade; set the assignment's grade type to \"Point\"")?;
        Ok(Self {
            table: Table::new(sheet)?,
            grade,
            maximum,
        })
    }

    /// Enters the marks, scaled to the maximum grade.
    ///
    /// Other grades are left empty. Moodle skips those, so an old worksheet undoes no newer grade.
    pub fn fill(&self, rows: &[Row<'_>], allowed: &[Withheld]) -> io::Result<Filled> {
        let (table, mut recipients) = (&self.table, self.recipients(rows, allowed));
        let (mut filled, mut warnings) = (table.sheet.clone(), Vec::new());
        let (mut replaces, mut has_late) = (false, false);
        for (at, recipient) in recipients.rows.iter_mut().enumerate() {
            if matches!(self.cell(at, EDITABLE), "No" | "Non") {
                *recipient = Err("it is locked in Moodle".to_owned());
            }
            let cell = &mut filled.lines[table.positions[at]][self.grade];
            let old = std::mem::take(cell);
            let Ok(
                row @ Row {
                    mark: Some(mark), ..
                },
            ) = &*recipient
            else {
                continue;
            };
            // Moodle reads a decimal point in every language, but a comma only in some.
            *cell = recipients::scale(row, (*mark).min(row.scale.maximum()), self.maximum);
            if *mark > row.scale.maximum() {
                warnings.push(format!(
                    "{}: {mark} was lowered to Moodle's maximum grade",
                    table.name(at)
                ));
            }
            if sheet::number(&old).is_some_and(|old| Some(old) != sheet::number(cell)) {
                warnings.push(format!(
                    "{}: {cell} replaces the grade {old}",
                    table.name(at)
                ));
                replaces = true;
            }
            has_late |= row.days_late > 0
                || table.lines[at]
                    .moodle
                    .as_ref()
                    .is_some_and(|status| status.late.is_some());
        }
        let mut columns: Vec<usize> = KEPT
            .iter()
            .filter_map(|titles| filled.column(titles))
            .collect();
        columns.sort_unstable();
        filled.select(&columns);
        Ok(Filled {
            advice: self.advice(replaces, has_late),
            ..recipients.finish(table, filled, warnings)?
        })
    }

    /// Names the students whose mark is not for the submission that the worksheet shows, because
    /// it was downloaded later than their upload. Its times are in `zone`.
    pub fn check_times(
        &self,
        rows: &[Row<'_>],
        allowed: &[Withheld],
        zone: &TimeZone,
    ) -> Vec<String> {
        let check = |(at, row): (usize, Result<&Row<'_>, String>)| {
            let (student, status) = (row.ok()?.student, self.table.lines[at].moodle.as_ref()?);
            let shown = TimeZone::UTC.to_datetime(status.submitted_at?);
            let latest = student
                .attempts
                .iter()
                .filter_map(|attempt| attempt.submitted_at)
                .max();
            let problem = match latest
                .or(student.submitted_at)
                .map(|time| zone.to_datetime(time))
            {
                Some(graded) if shown > graded => "a later submission than the graded one",
                None if status.late.is_some() => "the work as late, but it was graded as on time",
                _ => return None,
            };
            Some(format!(
                "{}: Moodle shows {problem}; run `cohort` on a new download with this worksheet",
                self.table.name(at)
            ))
        };
        let recipients = self.recipients(rows, allowed).rows;
        recipients
            .into_iter()
            .enumerate()
            .filter_map(check)
            .collect()
    }

    fn advice(&self, replaces: bool, has_late: bool) -> Vec<&'static str> {
        let has = |titles| self.table.sheet.column(titles).is_some();
        let advice = [
            (
                has_late,
                "Moodle's own late penalty, if the assignment has one, comes on top of these grades; turn off \
                 either that or the course's.",
            ),
            (
                replaces,
                "To replace grades, allow updating records that were modified more recently.",
            ),
            (
                has(WORKFLOW),
                "Grades reach the gradebook once you release them in the marking workflow.",
            ),
            (
                !has(NAME),
                "Grades reach the gradebook once you reveal the students' identities.",
            ),
        ];
        advice
            .into_iter()
            .filter(|advice| advice.0)
            .map(|advice| advice.1)
            .collect()
    }

    /// Matches students with lines, and refuses to give a line the upload of another group.
    ///
    /// A roster without names and groups may have given a student the upload of the group that has
    /// their number.
    pub(super) fn recipients<'a>(
        &self,
        rows: &'a [Row<'a>],
        allowed: &[Withheld],
    ) -> Recipients<'a> {
        let mut recipients = self.table.recipients(rows, allowed);
        for (at, recipient) in recipients
            .rows
            .iter_mut()
            .enumerate()
            .filter(|_| self.has_groups())
        {
            if let Ok(row) = recipient
                && let Some(author) = moodle_author(row)
                && !self.is_member(at, author)
                && (0..self.table.lines.len()).any(|other| self.is_member(other, author))
            {
                *recipient = Err(format!(
                    "the upload is that of the group `{}`, which the student is not in; run `cohort` with this \
                     worksheet as `--roster`",
                    author.name
                ));
            }
        }
        recipients
    }

    /// Returns whether the assignment is submitted in groups.
    pub(super) fn has_groups(&self) -> bool {
        self.table.sheet.column(GROUP).is_some()
    }

    /// Returns whether a download would call the group of a line by the name of `author`.
    pub(super) fn is_member(&self, at: usize, author: &Author) -> bool {
        names::moodle_group(self.cell(at, GROUP)).contains(&author.name)
    }

    pub(super) fn cell(&self, at: usize, titles: &[&str]) -> &str {
        let sheet = &self.table.sheet;
        sheet.cell(&sheet.lines[self.table.positions[at]], titles)
    }
}

/// Returns the owner in the name of the counted upload, if that is from Moodle.
pub(super) fn moodle_author<'a>(row: &Row<'a>) -> Option<&'a Author> {
    let found = &row.student.upload.as_ref()?.found;
    found
        .authors
        .first()
        .filter(|_| found.platform == Platform::Moodle)
}
