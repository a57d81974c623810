//! The zip for Moodle's "Upload multiple feedback files in a zip".
//!
//! The number in an entry's name is a participant's. In a group assignment it is a group's, and
//! every member gets the file.

use std::collections::BTreeMap;
use std::io::{self, Seek, Write};

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::moodle::moodle_author;
use super::{Withheld, Worksheet};
use crate::matching::names;
use crate::moodle::GROUP;
use crate::{Row, Student};

/// Returns the HTML report on a student's work, addressed to all the students who will get it.
pub type Report<'a> = dyn Fn(&Student, &[&Student]) -> io::Result<String> + 'a;

/// A file of the zip.
pub(super) struct Delivery<'a> {
    /// The name of the participant or the group, for people who open the zip.
    pub name: String,
    /// The number by which Moodle finds them.
    pub number: String,
    /// The students who will get the file.
    pub students: Vec<&'a Student>,
}

/// Writes the reports of the students whose marks the worksheet takes, and returns warnings.
pub fn write_feedback(
    rows: &[Row<'_>],
    report: &Report<'_>,
    worksheet: &Worksheet,
    allowed: &[Withheld],
    out: impl Write + Seek,
) -> io::Result<Vec<String>> {
    let (deliveries, mut warnings) = plan(rows, worksheet, allowed);
    let mut zip = ZipWriter::new(out);
    for Delivery {
        name,
        number,
        students,
    } in deliveries
    {
        let reports = students.iter().map(|student| report(student, &students));
        let reports = reports.collect::<io::Result<Vec<_>>>()?;
        // An extension or an adjustment is personal.
        if reports.iter().any(|report| *report != reports[0]) {
            warnings.push(left_out(&name, "its members' reports differ"));
            continue;
        }
        // Moodle splits the entry's name at underscores, and ignores the first part.
        let name = name.replace(|c: char| !c.is_alphanumeric(), " ");
        let name = Some(name.trim())
            .filter(|name| !name.is_empty())
            .unwrap_or("Participant");
        let path = format!("{name}_{number}_assignsubmission_file_feedback.html");
        zip.start_file(path, SimpleFileOptions::default())?;
        zip.write_all(reports[0].as_bytes())?;
    }
    zip.finish()?.flush()?;
    Ok(warnings)
}

/// Decides who gets which file, and returns warnings about the groups that get none.
pub(super) fn plan<'a>(
    rows: &'a [Row<'a>],
    worksheet: &Worksheet,
    allowed: &[Withheld],
) -> (Vec<Delivery<'a>>, Vec<String>) {
    let recipients = worksheet.recipients(rows, allowed).rows;
    let (mut deliveries, mut warnings) = (Vec::new(), Vec::new());
    let mut groups: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (at, line) in worksheet.table.lines.iter().enumerate() {
        if worksheet.has_groups() {
            groups
                .entry(worksheet.cell(at, GROUP))
                .or_default()
                .push(at);
        } else if let Ok(row) = recipients[at] {
            deliveries.push(Delivery {
                name: line.student.name.clone(),
                number: line.student.lms_id.clone(),
                students: vec![row.student],
            });
        }
    }
    for (group, members) in groups {
        let rows: Vec<&Row<'_>> = members
            .iter()
            .filter_map(|at| recipients[*at].as_ref().ok().copied())
            .collect();
        let Some(first) = rows.first() else { continue };
        let author = moodle_author(first).filter(|author| worksheet.is_member(members[0], author));
        let problem = match author {
            _ if group.is_empty() || names::is_default_group(group) => {
                "Moodle takes no files for it"
            }
            _ if rows.len() < members.len() => "not all of its members have a mark to export",
            _ if rows
                .iter()
                .any(|row| moodle_author(row) != moodle_author(first)) =>
            {
                "its members have different uploads"
            }
            Some(author) if !author.lms_id.is_empty() => {
                let mut students: Vec<&Student> = rows.iter().map(|row| row.student).collect();
                students.dedup_by_key(|student| &student.id);
                deliveries.push(Delivery {
                    name: group.to_owned(),
                    number: author.lms_id.clone(),
                    students,
                });
                continue;
            }
            _ => "its number is known only from its folder in Moodle's download",
        };
        warnings.push(left_out(group, problem));
    }
    // Two groups whose names look alike in a download may have been given the same upload.
    let numbers: Vec<String> = deliveries
        .iter()
        .map(|delivery| delivery.number.clone())
        .collect();
    deliveries.retain(|delivery| {
        let is_unique = numbers
            .iter()
            .filter(|number| **number == delivery.number)
            .count()
            == 1;
        warnings.extend(
            (!is_unique).then(|| left_out(&delivery.name, "another group has the same upload")),
        );
        is_unique
    });
    (deliveries, warnings)
}

fn left_out(group: &str, problem: &str) -> String {
    format!(
        "the group `{group}` is left out, because {problem}; send its members their files in `reports/`"
    )
}
