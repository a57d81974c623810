//! The zip for Moodle's "Upload multiple feedback files in a zip".

use std::collections::BTreeMap;
use std::io::{self, Seek, Write};

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::Worksheet;
use crate::cohort::{Class, Row};

/// Writes each student's report under their participant number, and returns warnings.
///
/// The numbers come from `worksheet` if there is one, since a team's upload does not have them.
pub fn write_feedback(
    class: &Class,
    rows: &[Row<'_>],
    worksheet: Option<&Worksheet>,
    out: impl Write + Seek,
) -> io::Result<Vec<String>> {
    let participants = match worksheet {
        Some(worksheet) => worksheet.participants(rows),
        None => rows.iter().map(|row| (row.student.lms_id.as_str(), row)).collect(),
    };
    let mut by_number: BTreeMap<u64, Vec<&Row<'_>>> = BTreeMap::new();
    for (number, row) in participants {
        if let Ok(number) = number.parse() {
            by_number.entry(number).or_default().push(row);
        }
    }
    let mut missing: Vec<_> = rows
        .iter()
        .filter(|row| row.mark.is_some())
        .map(|row| &row.student.id)
        .collect();
    let mut zip = ZipWriter::new(out);
    for (number, rows) in by_number {
        if let [
            Row {
                student, mark: Some(_), ..
            },
        ] = rows[..]
        {
            // Moodle splits the entry's name at underscores, and ignores the first part.
            let name = student.name.replace(|c: char| !c.is_alphanumeric(), " ");
            let name = if name.trim().is_empty() {
                "Participant"
            } else {
                name.trim()
            };
            let path = format!("{name}_{number}_assignsubmission_file_feedback.html");
            zip.start_file(path, SimpleFileOptions::default())?;
            zip.write_all(&fs_err::read(class.dir.join(student.report_path()))?)?;
            missing.retain(|id| **id != student.id);
        }
    }
    zip.finish()?.flush()?;
    let warning = |id| format!("{id} is left out: no participant number; check `--moodle-worksheet` and the roster");
    Ok(missing.into_iter().map(warning).collect())
}
