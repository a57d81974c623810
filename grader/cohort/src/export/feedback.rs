//! The zip for Moodle's "Upload multiple feedback files in a zip".
//!
//! The name of each file in the zip contains a participant's number. In a group assignment, the
//! name contains a group's number, and every member gets the file.

use std::collections::BTreeMap;
use std::io::{self, Seek, Write};

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::moodle::moodle_author;
use super::recipients::Recipients;
use super::{Withheld, Worksheet};
use crate::uploads::matching::spellings;
use crate::uploads::worksheet_wording::GROUP;
use crate::{Row, Student};

/// A function that renders the HTML report on a student's work. Its second argument lists the
/// students who will get the report.
pub type Report<'a> = dyn Fn(&Student, &[&Student]) -> io::Result<String> + 'a;

/// One report in Moodle's zip of feedback files, with the students who will get the report.
pub(super) struct Delivery<'a> {
    /// The name of the participant or the group, for people who open the zip.
    name: String,
    /// The number of the participant or the group in Moodle.
    pub(super) number: String,
    /// The students who will get the file.
    pub(super) students: Vec<&'a Student>,
}

/// The reason why a Moodle group gets no feedback file.
#[derive(Debug, thiserror::Error)]
enum GroupError {
    #[error("Moodle takes no files for it")]
    DefaultGroup,
    #[error("not all of its members have a mark to export")]
    MissingMarks,
    #[error("its members have different uploads")]
    DifferentUploads,
    #[error("its number is known only from its folder in Moodle's download")]
    UnknownNumber,
    #[error("another group has the same upload")]
    SharedUpload,
    #[error("its members' reports differ")]
    DifferentReports,
}

/// Writes a zip to `out` with the report of each student or group whose mark is exported to
/// `worksheet`. Returns a warning for each group that is left out.
///
/// `report` renders a student's report, addressed to all who will get it. `allowed` lists the kinds
/// of marks that are exported although they are normally withheld, such as provisional ones.
pub fn write_feedback(
    rows: &[Row<'_>],
    report: &Report<'_>,
    worksheet: &Worksheet,
    allowed: &[Withheld],
    out: impl Write + Seek,
) -> io::Result<Vec<String>> {
    // A delivery is one file of the zip, with the students who will get it.
    let (deliveries, mut warnings) = plan(rows, worksheet, allowed);

    let mut zip = ZipWriter::new(out);
    for delivery in deliveries {
        let mut reports = Vec::new();
        for student in &delivery.students {
            reports.push(report(student, &delivery.students)?);
        }

        // All members of a group get the same file, so their reports must be equal. A personal
        // extension or adjustment can make them differ.
        let shared_report = &reports[0];
        if reports.iter().any(|other| other != shared_report) {
            warnings.push(left_out(&delivery.name, &GroupError::DifferentReports));
            continue;
        }
        zip.start_file(delivery.entry_name(), SimpleFileOptions::default())?;
        zip.write_all(shared_report.as_bytes())?;
    }
    zip.finish()?.flush()?;
    Ok(warnings)
}

impl Delivery<'_> {
    /// Returns a name such as `Ada Example_12_assignsubmission_file_feedback.html`.
    fn entry_name(&self) -> String {
        // Moodle splits the entry's name at underscores, and ignores the first part.
        let plain_name = self.name.replace(|c: char| !c.is_alphanumeric(), " ");
        let name = match plain_name.trim() {
            "" => "Participant",
            name => name,
        };
        format!("{name}_{}_assignsubmission_file_feedback.html", self.number)
    }
}

/// Decides which students get which file of Moodle's feedback zip. Also returns a warning for each
/// group that gets no file.
pub(super) fn plan<'a>(
    rows: &'a [Row<'a>],
    worksheet: &Worksheet,
    allowed: &[Withheld],
) -> (Vec<Delivery<'a>>, Vec<String>) {
    let recipients = worksheet.recipients(rows, allowed);
    let mut warnings = Vec::new();
    let mut deliveries = if worksheet.has_groups() {
        plan_for_groups(worksheet, &recipients, &mut warnings)
    } else {
        plan_for_participants(worksheet, &recipients)
    };
    drop_shared_numbers(&mut deliveries, &mut warnings);
    (deliveries, warnings)
}

/// Plans a feedback file for each participant of the worksheet who gets a mark.
fn plan_for_participants<'a>(
    worksheet: &Worksheet,
    recipients: &Recipients<'a>,
) -> Vec<Delivery<'a>> {
    let mut deliveries = Vec::new();
    for (line, recipient) in worksheet.table.lines.iter().zip(&recipients.row_by_line) {
        // An absentee gets a 0, but has no report.
        if let Ok(row) = recipient
            && row.mark.is_some()
        {
            deliveries.push(Delivery {
                name: line.student.name.clone(),
                number: line.student.lms_id.clone(),
                students: vec![row.student],
            });
        }
    }
    deliveries
}

/// Plans one feedback file for each Moodle group in which somebody gets a mark. If such a group
/// cannot get a file, adds the reason to `warnings`. A `Delivery` is a planned file, with the
/// students who will get it.
fn plan_for_groups<'a>(
    worksheet: &Worksheet,
    recipients: &Recipients<'a>,
    warnings: &mut Vec<String>,
) -> Vec<Delivery<'a>> {
    let mut lines_by_group: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for line in 0..worksheet.table.lines.len() {
        let group = worksheet.cell(line, GROUP);
        lines_by_group.entry(group).or_default().push(line);
    }

    let mut deliveries = Vec::new();
    for (group, member_lines) in lines_by_group {
        let mut marked_rows = Vec::new();
        for &line in &member_lines {
            if let Ok(row) = recipients.row_by_line[line]
                && row.mark.is_some()
            {
                marked_rows.push(row);
            }
        }
        if marked_rows.is_empty() {
            continue;
        }

        match plan_for_group(worksheet, group, &member_lines, &marked_rows) {
            Ok(delivery) => deliveries.push(delivery),
            Err(problem) => warnings.push(left_out(group, &problem)),
        }
    }
    deliveries
}

/// Plans the feedback file of `group`, whose members are on the `member_lines` of the worksheet.
/// `marked_rows` has the grades of the members who get a mark, and is not empty.
///
/// Fails unless all members get a mark for an upload that Moodle filed under the group's name.
fn plan_for_group<'a>(
    worksheet: &Worksheet,
    group: &str,
    member_lines: &[usize],
    marked_rows: &[&'a Row<'a>],
) -> Result<Delivery<'a>, GroupError> {
    // Moodle puts all students without a group in a default group, which must not share a report.
    if group.is_empty() || spellings::is_default_group(group) {
        return Err(GroupError::DefaultGroup);
    }
    if marked_rows.len() < member_lines.len() {
        return Err(GroupError::MissingMarks);
    }

    // Moodle names each upload after its author, a student or a group, with that author's number.
    // The uploads that count for the members must all have the same author.
    let author = moodle_author(marked_rows[0]);
    if marked_rows.iter().any(|row| moodle_author(row) != author) {
        return Err(GroupError::DifferentUploads);
    }

    // The feedback file's name needs the group's number, which the worksheet lacks. The author's
    // number serves if the author is the group itself.
    let Some(author) = author else {
        return Err(GroupError::UnknownNumber);
    };
    let has_number = !author.lms_id.is_empty();
    let is_author_the_group = worksheet.is_member(member_lines[0], author);
    if !has_number || !is_author_the_group {
        return Err(GroupError::UnknownNumber);
    }

    // Without a roster, the whole group is one "student", whose row is repeated for each member.
    let mut students: Vec<&Student> = marked_rows.iter().map(|row| row.student).collect();
    students.dedup_by_key(|student| &student.id);
    Ok(Delivery {
        name: group.to_owned(),
        number: author.lms_id.clone(),
        students,
    })
}

/// Removes the planned feedback files that have the same Moodle number as another file, and adds a
/// warning for each. Two groups whose names look alike in a download may have been given the same
/// upload.
fn drop_shared_numbers(deliveries: &mut Vec<Delivery<'_>>, warnings: &mut Vec<String>) {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for delivery in deliveries.iter() {
        *counts.entry(delivery.number.clone()).or_default() += 1;
    }

    for delivery in deliveries.extract_if(.., |delivery| counts[&delivery.number] > 1) {
        warnings.push(left_out(&delivery.name, &GroupError::SharedUpload));
    }
}

fn left_out(group: &str, problem: &GroupError) -> String {
    format!(
        "the group `{group}` is left out, because {problem}; send its members their files in `reports/`"
    )
}
