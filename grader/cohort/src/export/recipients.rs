//! Decides which mark each line of an LMS's sheet gets, or why the line gets no mark.
//!
//! Students are matched with lines by the same rule that matches uploads with the roster.

use std::io;
use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::disputes::{self, Cause};
use super::history::{History, LmsGrade, Standing};
use super::refusal::{
    Refusal, describe_foreign_grade, describe_lack_of_mark, describe_leftover_grade,
};
use super::{Dispute, Filled, Withheld};
use crate::disk::sheet::Sheet;
use crate::disk::{ledger, time};
use crate::uploads::matching::{self, NoCertainLine};
use crate::uploads::roster::{self, Line, RosterError};
use crate::uploads::worksheet_wording::{EDITABLE, GRADED_AT, GROUP, SUBMITTED_AT, Stage};
use crate::{CohortError, Remark, RemarkKind, Row, Status, Student, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::locale::msg;
use moulinette_model::points::Points;

/// The most lines that one warning suggests for a student.
const MAX_SUGGESTED: usize = 5;

/// A CSV file of grades that was downloaded from an LMS, with the students that the file lists.
#[derive(Debug, Clone)]
pub(super) struct Table {
    pub(super) sheet: Sheet,
    /// The students of the sheet. Headings and staff are left out.
    pub(super) lines: Vec<Line>,
    /// For each of `lines`, its index in `sheet.lines`.
    pub(super) sheet_indices: Vec<usize>,
    /// For each of `lines`, the grade that the LMS has.
    pub(super) lms_grades: Vec<LmsGrade>,
    /// The grades that earlier exports sent to this LMS.
    history: History,
}

/// The mark that each student's line in a [`Table`] from the LMS gets.
pub(super) struct Recipients<'a> {
    /// For each student's line in the LMS's file, the row of our grades whose mark the line gets,
    /// or the reason why the line gets no mark.
    pub(super) row_by_line: Vec<Result<&'a Row<'a>, Refusal>>,
    /// For each line, the row of the only student who matches the line, with or without a mark.
    owners: Vec<Option<&'a Row<'a>>>,
    /// For each line, the fact in the LMS that may contradict the student's mark.
    disputes: Vec<Option<Dispute>>,
    /// Warnings about students who have a mark, but no line in the LMS's file.
    warnings: Vec<String>,
}

impl Table {
    /// Parses the students of `sheet`, a CSV file from an LMS, like a roster. Reads the grade that
    /// the LMS has for each student from the column with the index `grade_column`. The grades are
    /// out of `maximum`.
    pub(super) fn new(
        sheet: Sheet,
        grade_column: usize,
        maximum: f64,
    ) -> Result<Self, RosterError> {
        // Each student comes with the position of their line in the file. Parsing the times as UTC
        // keeps the values that the file shows.
        let (sheet_indices, lines): (Vec<usize>, Vec<Line>) =
            roster::parse_lines(&sheet, &TimeZone::UTC)?
                .into_iter()
                .unzip();

        let mut lms_grades = Vec::new();
        for (&position, line) in sheet_indices.iter().zip(&lines) {
            let cells = &sheet.lines[position];
            let time = |titles| time::parse(sheet.cell(cells, titles), &TimeZone::UTC);

            // Only Moodle gives a stage, which is the status of the submission, such as "reopened".
            let stage = line.moodle.as_ref().map(|status| status.stage);
            lms_grades.push(LmsGrade {
                key: line.student.lms_id.clone(),
                grade: cells[grade_column].trim().to_owned(),
                graded_at: time(GRADED_AT),
                submitted_at: time(SUBMITTED_AT),
                is_reopened: stage == Some(Stage::Reopened),
                group: sheet.cell(cells, GROUP).to_owned(),
                is_locked: matches!(sheet.cell(cells, EDITABLE), "No" | "Non"),
                maximum,
                ..LmsGrade::default()
            });
        }
        Ok(Self {
            sheet,
            lines,
            sheet_indices,
            lms_grades,
            history: History::default(),
        })
    }

    /// Loads the history of earlier exports to `file` in `dir`.
    ///
    /// If there is no history, the grades in the last exported `file` count as exported. `parse`
    /// reads that file, and returns `None` if the file does not show which grades were ours.
    pub(super) fn load_export_history(
        &mut self,
        dir: &Path,
        file: &str,
        parse: impl Fn(&[u8]) -> Option<Self>,
    ) -> Result<(), CohortError> {
        if let Some(history) = History::read(dir, file)? {
            self.history = history;
            return Ok(());
        }

        let Some(bytes) = ledger::read_export(dir, file)? else {
            return Ok(());
        };
        let Some(last_export) = parse(&bytes) else {
            return Ok(());
        };
        for lms_grade in &last_export.lms_grades {
            if let Some(grade) = lms_grade.number() {
                self.history.add(lms_grade, grade);
            }
        }
        Ok(())
    }

    /// Returns the dispute, if any, of each of `students` who has exactly one line, and does not
    /// share that line.
    pub(super) fn list_disputes(&self, students: &[&Student]) -> Vec<(StudentId, Option<Dispute>)> {
        let mut owners = vec![Vec::new(); self.lines.len()];
        for (student, matched) in students
            .iter()
            .zip(matching::find_lines(students, &self.lines))
        {
            if let Ok(&[line]) = matched.as_deref() {
                owners[line].push(&student.id);
            }
        }

        let mut disputes = Vec::new();
        for (lms_grade, owners) in self.lms_grades.iter().zip(owners) {
            if let [id] = owners[..] {
                disputes.push((id.clone(), self.history.find_dispute(lms_grade, id)));
            }
        }
        disputes
    }

    /// Returns those of `students` whose work the LMS shows as late.
    pub(super) fn list_late<'s>(&self, students: &[&'s Student]) -> Vec<&'s Student> {
        let mut late = Vec::new();
        for (student, matched) in students
            .iter()
            .zip(matching::find_lines(students, &self.lines))
        {
            let mut lines = matched.iter().flatten();
            if lines.any(|&line| self.lines[line].is_late_in_moodle()) {
                late.push(*student);
            }
        }
        late
    }

    /// Finds the facts in the LMS that may contradict our marks, and keeps an export from
    /// overwriting grades that a teacher gave there, unless `allowed` permits that.
    ///
    /// `recipients` has, for each student in the CSV file from the LMS, the row of our grades to
    /// export. That row is replaced with a refusal in two cases:
    ///
    /// - A teacher gave the student a different grade in the LMS, or cleared an exported grade.
    /// - The CSV file is older than one that an earlier export used, so the LMS's current grade is
    ///   unknown.
    ///
    /// `grade_of` converts a student's mark to a grade.
    pub(super) fn protect_grades(
        &self,
        recipients: &mut Recipients<'_>,
        allowed: &[Withheld],
        grade_of: impl Fn(&Row<'_>) -> Points,
    ) {
        let may_overwrite = allowed.contains(&Withheld::Overwrite);
        for (line, lms_grade) in self.lms_grades.iter().enumerate() {
            let Some(owner) = recipients.owners[line] else {
                continue;
            };

            // Replacing a grade ends its dispute.
            let dispute = self.history.find_dispute(lms_grade, &owner.student.id);
            let may_replace =
                may_overwrite && !lms_grade.is_locked && recipients.row_by_line[line].is_ok();
            recipients.disputes[line] = dispute.filter(|it| !may_replace || it.is_settled(owner));

            // An excuse or an extension may come after an absentee's 0, and no export clears a grade.
            let is_due_no_grade = matches!(owner.status, Status::Excused | Status::Absent)
                && recipients.row_by_line[line].is_err();
            if is_due_no_grade
                && self.history.standing(lms_grade) == Standing::Replaceable
                && let Some(grade) = lms_grade.number()
            {
                let student = owner.student.id.clone();
                recipients.row_by_line[line] = Err(Refusal::LeftoverGrade { student, grade });
            }
        }
        if may_overwrite {
            return;
        }

        for (recipient, lms_grade) in recipients.row_by_line.iter_mut().zip(&self.lms_grades) {
            let Ok(row) = recipient else { continue };
            let student = row.student.id.clone();
            let new = grade_of(row).number();

            match self.history.standing(lms_grade) {
                Standing::Outdated => *recipient = Err(Refusal::OutdatedSheet { student }),
                Standing::GivenByTeacher | Standing::Earlier
                    if !lms_grade.agrees_with(new, row) =>
                {
                    let old = lms_grade.number().unwrap_or_default();
                    let advice = disputes::advise_on_keeping(old, lms_grade.maximum, row);
                    *recipient = Err(Refusal::ForeignGrade { old, new, advice });
                }
                Standing::Withdrawn => *recipient = Err(Refusal::Withdrawn),
                Standing::GivenByTeacher | Standing::Earlier | Standing::Replaceable => {}
            }
        }
    }

    /// Decides which mark each student in the LMS's CSV file gets. A *line* is a student in that
    /// file, and a *row* is a student in the class's own grades.
    ///
    /// Returns, for each line, the row that gives the line its mark, or the reason why no row does.
    /// Also warns of marks that fit no line.
    ///
    /// `allowed` lists the kinds of marks that are exported although they are normally withheld.
    pub(crate) fn recipients<'a>(
        &self,
        rows: &'a [Row<'a>],
        allowed: &[Withheld],
    ) -> Recipients<'a> {
        // An unowned row stands for an upload that belongs to nobody on the roster.
        let (unowned_rows, student_rows): (Vec<&Row<'_>>, Vec<&Row<'_>>) =
            rows.iter().partition(|row| row.student.is_unmatched_author);
        let students: Vec<&Student> = student_rows.iter().map(|row| row.student).collect();
        let matches = matching::find_lines(&students, &self.lines);

        // Collect the students who match each line, and warn of marks that no line takes.
        let mut rows_by_line = vec![Vec::new(); self.lines.len()];
        let mut warnings = Vec::new();
        for (row, matched) in student_rows.into_iter().zip(matches) {
            match matched {
                Ok(lines) => {
                    for line in lines {
                        rows_by_line[line].push(row);
                    }
                }
                Err(failure) if row.mark.is_some() => {
                    warnings.push(self.describe_missing_line(row.student, &failure))
                }
                Err(_) => {}
            }
        }
        for row in unowned_rows {
            if row.mark.is_some() {
                warnings.push(describe_unowned_upload(row.student));
            }
        }

        // A line gets a mark only if exactly one student matches it.
        let mut chosen_rows = Vec::new();
        let mut owners = Vec::new();
        for (line, matching_rows) in self.lines.iter().zip(&rows_by_line) {
            chosen_rows.push(choose_row(line, matching_rows, allowed, Timestamp::now()));
            owners.push(match matching_rows[..] {
                [row] => Some(row),
                _ => None,
            });
        }
        Recipients {
            row_by_line: chosen_rows,
            disputes: vec![None; owners.len()],
            owners,
            warnings,
        }
    }

    /// Returns the name and ID of the student on the line with this index.
    pub(super) fn name(&self, line: usize) -> String {
        self.lines[line].student.label()
    }

    /// Returns the warning for a student who has a mark, but no line in the LMS's file.
    fn describe_missing_line(&self, student: &Student, failure: &NoCertainLine) -> String {
        let possible_lines = failure.possible_lines.iter().take(MAX_SUGGESTED);
        let names: Vec<String> = possible_lines.map(|&line| self.name(line)).collect();
        let suggestion = if names.is_empty() {
            String::new()
        } else {
            format!(" (perhaps {})", names.join(", "))
        };
        format!(
            "{} has a mark but no row{suggestion}: {}; give their `email` or `lms_id` in the roster",
            student.label(),
            failure.doubt.describe()
        )
    }
}

fn describe_unowned_upload(author: &Student) -> String {
    let name = author.upload.as_ref().map_or("", |upload| &upload.name);
    format!("`{name}` is left out until the roster says whose it is")
}

/// Returns the row of our grades whose mark is exported to `line`, a student in the LMS's CSV file.
/// `matching_rows` are the rows that match this student. Fails unless exactly one row matches, and
/// that row has a mark that may be exported.
///
/// An absentee's row stands for a 0, if the time for that has come by `now`.
///
/// A provisional mark is withheld unless that kind is `allowed`. So is a mark that `line` puts in
/// doubt, since the class may have been graded without this file.
pub(super) fn choose_row<'a>(
    line: &Line,
    matching_rows: &[&'a Row<'a>],
    allowed: &[Withheld],
    now: Timestamp,
) -> Result<&'a Row<'a>, Refusal> {
    let row = match *matching_rows {
        [] => return Err(Refusal::NoUpload),
        [row] => row,
        _ => {
            let ids = matching_rows
                .iter()
                .map(|row| row.student.id.to_string())
                .collect();
            return Err(Refusal::SeveralStudents { ids });
        }
    };
    if row.status == Status::Absent {
        require_zero(line, row, now)?;
        return Ok(row);
    }
    if row.mark.is_none() {
        return Err(describe_lack_of_mark(row));
    }

    for kind in [Withheld::Provisional, Withheld::Unsubmitted, Withheld::Late] {
        let is_accepted = kind.concern().is_some_and(|it| row.accepted.contains(&it));
        if is_of_kind(kind, line, row) && !is_accepted && !allowed.contains(&kind) {
            return Err(Refusal::Withheld { kind });
        }
    }
    Ok(row)
}

/// Fails unless the absentee of `row` gets a 0 at `now`. `line` is that student in the LMS's file,
/// which may be newer than the download.
fn require_zero(line: &Line, row: &Row<'_>, now: Timestamp) -> Result<(), Refusal> {
    let Some(time) = row.zero_after else {
        let reason = row.reason.to_string();
        return Err(Refusal::Absent { reason });
    };
    if now <= time {
        return Err(Refusal::LatePeriod);
    }

    match line.moodle.as_ref().map(|status| status.stage) {
        None | Some(Stage::Missing) => Ok(()),
        Some(_) => Err(Refusal::UnreadSubmission),
    }
}

/// Returns whether the mark of `row` is of `kind`, a kind of mark that is normally not exported.
/// `line` is the same student in the LMS's file.
fn is_of_kind(kind: Withheld, line: &Line, row: &Row<'_>) -> bool {
    let stage = match &line.moodle {
        Some(status) => status.stage,
        None => Stage::Unknown,
    };
    match kind {
        Withheld::Provisional => row.status == Status::Provisional,
        Withheld::Unsubmitted => stage == Stage::Unsubmitted,
        Withheld::Late => {
            let has_work = matches!(
                stage,
                Stage::Submitted | Stage::Unsubmitted | Stage::Reopened
            );
            let is_on_time_in_moodle = has_work && !line.is_late_in_moodle();
            is_on_time_in_moodle && row.days_late > 0
        }
        // This depends on the grade that the LMS has; see `Table::protect_grades`.
        Withheld::Overwrite => false,
    }
}

impl Recipients<'_> {
    /// Returns a remark for each student whose mark is disputed, or is refused because of the
    /// student's attempts in the LMS. Each remark comes with the index of the student in `rows`.
    pub(super) fn conflicts(&self, rows: &[Row<'_>]) -> Vec<(usize, Remark)> {
        let mut remarks = Vec::new();
        for (line, recipient) in self.row_by_line.iter().enumerate() {
            let dispute = self.disputes[line].as_ref();

            // The refusal of a teacher's grade says more than its dispute does.
            let refusal = match (recipient, dispute) {
                (Err(Refusal::ForeignGrade { old, new, advice }), Some(dispute))
                    if dispute.cause == Cause::Grade =>
                {
                    Some((&dispute.student, describe_foreign_grade(*old, *new, advice)))
                }
                (Err(Refusal::OutdatedSheet { student }), _) => {
                    Some((student, msg!("remark-outdated-sheet")))
                }
                (Err(Refusal::LeftoverGrade { student, grade }), _) => {
                    Some((student, describe_leftover_grade(*grade)))
                }
                (Err(Refusal::GroupReopened { student }), _) => {
                    Some((student, msg!("remark-group-reopened")))
                }
                _ => None,
            };

            if let Some((student, text)) = refusal
                && let Some(index) = rows.iter().position(|row| row.student.id == *student)
            {
                let remark = Remark::new(RemarkKind::Conflict, text);
                remarks.push((index, remark));
            } else if let Some(dispute) = dispute {
                remarks.extend(dispute.review(rows));
            }
        }

        // Without a roster, a group is one row for several lines.
        remarks.sort();
        remarks.dedup();
        remarks
    }

    /// Completes an export: renders `sheet` as CSV, counts the entered and the unchanged grades,
    /// and adds the grades to the history of exports.
    ///
    /// `table` is the file as it was downloaded from the LMS, with a *line* for each student.
    /// `sheet` is a copy in which the caller has entered the grades. `grade_of` converts a
    /// student's mark to the grade that was entered.
    ///
    /// The result has the caller's `warnings` first, then the warnings about single lines, and
    /// last the warnings about marks that fit no line.
    pub(super) fn render_and_record(
        self,
        table: &Table,
        mut sheet: Sheet,
        mut warnings: Vec<String>,
        grade_of: impl Fn(&Row<'_>) -> Points,
    ) -> io::Result<Filled> {
        let mut history = table.history.clone();
        let mut grades = 0;
        let mut unchanged = 0;

        for (line, recipient) in self.row_by_line.iter().enumerate() {
            let name = table.name(line);
            let lms_grade = &table.lms_grades[line];

            // Remember the dispute, so that the student stays listed in later runs.
            history.set_dispute(lms_grade, self.disputes[line].clone());
            history.record_lms_grade(lms_grade);

            // A refused line keeps the grade that it has in the LMS.
            let row = match recipient {
                Ok(row) => row,
                Err(refusal) => {
                    warnings.push(format!("{name}: grade left as it was: {refusal}"));
                    continue;
                }
            };

            let grade = grade_of(row).number();

            // The LMS has this grade already, unless another export was imported after the sheet
            // was downloaded.
            if lms_grade.agrees_with(grade, row) {
                unchanged += 1;
                if let Some(other) = history.unconfirmed(lms_grade) {
                    warnings.push(format!(
                        "{name}: {other:.2} was exported earlier; if you imported it after this \
                         download, download again"
                    ));
                }
                continue;
            }

            grades += 1;
            history.add(lms_grade, grade);
            if row.status != Status::Graded {
                let Row { status, reason, .. } = row;
                warnings.push(format!("{name}: grade entered, but {status}: {reason}"));
            }
        }
        warnings.extend(self.warnings);

        sheet.escape_formulas();
        Ok(Filled {
            csv: sheet.render()?,
            grades,
            unchanged,
            history,
            warnings,
            advice: Vec::new(),
        })
    }
}

/// Converts `mark`, which is on the scale of `row`, to a grade out of `maximum`.
pub(super) fn scale(row: &Row<'_>, mark: Points, maximum: f64) -> Points {
    row.scale
        .convert(mark, row.pass_mark, &Exact::decimal(maximum))
}
