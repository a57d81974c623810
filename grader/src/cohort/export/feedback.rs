//! The zip for Moodle's "Upload multiple feedback files in a zip".

use std::collections::BTreeMap;
use std::io::{self, Seek, Write};

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::Worksheet;
use crate::cohort::{Class, Row};

/// Writes each student's report under their participant number, and returns warnings.
///
/// The numbers come from `worksheet`, since the number of an upload may be that of a group. If a
/// recipient is in doubt, this writes nothing and fails with [`io::ErrorKind::InvalidInput`].
pub fn write_feedback(
    class: &Class,
    rows: &[Row<'_>],
    worksheet: &Worksheet,
    out: impl Write + Seek,
) -> io::Result<Vec<String>> {
    let participants = worksheet
        .participants(rows)
        .map_err(|doubt| io::Error::new(io::ErrorKind::InvalidInput, doubt))?;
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
    let warning = |id| format!("{id} is left out: no row of the worksheet matches them alone; check the roster");
    Ok(missing.into_iter().map(warning).collect())
}
