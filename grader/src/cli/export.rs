//! The options that write a class's marks and feedback for Moodle and Canvas.

use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};

use clap::Args;

use super::{CliError, Common, output};
use crate::cohort::export::{self, Gradebook, Worksheet};
use crate::cohort::{Class, Platform, Row};
use crate::report;

const WORKSHEET: &str = "moodle-worksheet.csv";
const FEEDBACK: &str = "moodle-feedback.zip";
const GRADEBOOK: &str = "canvas-gradebook.csv";

#[derive(Debug, Args)]
pub(super) struct ExportArgs {
    /// Fill in a copy of this Moodle grading worksheet (English or French)
    #[arg(long, value_name = "CSV")]
    moodle_worksheet: Option<PathBuf>,
    /// Write the reports as a zip of Moodle feedback files (teams need --moodle-worksheet)
    #[arg(long)]
    moodle_feedback: bool,
    /// Fill in a copy of this Canvas gradebook export
    #[arg(long, value_name = "CSV")]
    canvas_gradebook: Option<PathBuf>,
    /// The title or ID of the Canvas assignment, if the gradebook has several
    #[arg(long, value_name = "TITLE", requires = "canvas_gradebook")]
    canvas_column: Option<String>,
}

/// The requested exports, with their input files validated.
pub(super) struct Exports {
    worksheet: Option<Worksheet>,
    feedback: bool,
    gradebook: Option<Gradebook>,
}

impl ExportArgs {
    /// Reads the instructor's sheets.
    pub fn open(&self) -> Result<Exports, CliError> {
        Ok(Exports {
            worksheet: read(self.moodle_worksheet.as_deref(), Worksheet::parse)?,
            feedback: self.moodle_feedback,
            gradebook: read(self.canvas_gradebook.as_deref(), |bytes| {
                Gradebook::parse(bytes, self.canvas_column.as_deref())
            })?,
        })
    }
}

fn read<T>(path: Option<&Path>, parse: impl Fn(&[u8]) -> Result<T, String>) -> Result<Option<T>, CliError> {
    let parsed = path.map(|path| {
        let bytes = fs_err::read(path).map_err(|error| error.to_string())?;
        parse(&bytes).map_err(|problem| format!("cannot fill in `{}`: {problem}", path.display()))
    });
    parsed.transpose().map_err(CliError::Usage)
}

impl Exports {
    /// Writes the files into the class directory, whose reports must be up to date.
    pub fn write(&self, class: &Class, rows: &[Row<'_>], common: &Common) -> Result<(), CliError> {
        let mut students: Vec<_> = rows.iter().map(|row| row.student.clone()).collect();
        if class.manifest.platform == Platform::Gradescope {
            // An SID could equal someone else's number in Moodle or Canvas.
            students.iter_mut().for_each(|student| student.lms_id.clear());
        }
        let rows = rows.iter().cloned().zip(&students);
        let rows: &[_] = &rows.map(|(row, student)| Row { student, ..row }).collect::<Vec<_>>();

        let warn = |file: &str, message: &str| output::warn(&format!("{file}: {message}"), common);
        let failed = |file: &str, error: io::Error| CliError::Failed(format!("cannot export {file}: {error}"));
        let skip = |file: &str| {
            if class.dir.join(file).exists() {
                warn(file, "left from an earlier run; repeat its option to update it");
            }
        };
        for (file, filled) in [
            (WORKSHEET, self.worksheet.as_ref().map(|sheet| sheet.fill(rows))),
            (GRADEBOOK, self.gradebook.as_ref().map(|sheet| sheet.fill(rows))),
        ] {
            let Some(filled) = filled.transpose().map_err(|error| failed(file, error))? else {
                skip(file);
                continue;
            };
            class.write(file, &filled.csv).map_err(|error| failed(file, error))?;
            filled.warnings.iter().for_each(|warning| warn(file, warning));
            let grades = report::count(filled.grades, "grade");
            output::print(&format!("Wrote {} with {grades}.", class.dir.join(file).display()))?;
        }
        if !self.feedback {
            skip(FEEDBACK);
            return Ok(());
        }
        let warnings = self
            .write_feedback(class, rows)
            .map_err(|error| failed(FEEDBACK, error))?;
        warnings.iter().for_each(|warning| warn(FEEDBACK, warning));
        output::print(&format!("Wrote {}.", class.dir.join(FEEDBACK).display()))
    }

    fn write_feedback(&self, class: &Class, rows: &[Row<'_>]) -> io::Result<Vec<String>> {
        let path = class.dir.join(FEEDBACK);
        let mut file = output::temporary_beside(&path)?;
        let warnings = export::write_feedback(class, rows, self.worksheet.as_ref(), BufWriter::new(&mut file))?;
        file.persist(path)?;
        Ok(warnings)
    }
}
