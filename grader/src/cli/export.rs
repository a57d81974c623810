//! The options that write a class's marks and feedback for Moodle and Canvas.

use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};

use clap::Args;

use super::{CliError, Common, output};
use crate::cohort::export::{self, Gradebook, Worksheet};
use crate::cohort::{Class, Platform, Row, Student};
use crate::report;

const WORKSHEET: &str = "moodle-worksheet.csv";
const FEEDBACK: &str = "moodle-feedback.zip";
const GRADEBOOK: &str = "canvas-gradebook.csv";

#[derive(Debug, Args)]
pub(super) struct ExportArgs {
    /// Fill in a copy of this Moodle grading worksheet (English or French)
    #[arg(long, value_name = "CSV")]
    moodle_worksheet: Option<PathBuf>,
    /// Write the reports as a zip of Moodle feedback files (needs --moodle-worksheet)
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
        if self.moodle_feedback && self.moodle_worksheet.is_none() {
            return Err(CliError::Usage(
                "`--moodle-feedback` needs `--moodle-worksheet`: without it, a group's number cannot be told \
                 from a participant's, and a report could reach the wrong student; use \"Download grading \
                 worksheet\" in Moodle"
                    .to_owned(),
            ));
        }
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

/// Returns the students, changed so that numbers of another platform match nobody on `target`.
fn students_for(target: Platform, class: &Class, rows: &[Row<'_>]) -> Vec<Student> {
    let mut students: Vec<_> = rows.iter().map(|row| row.student.clone()).collect();
    if ![target, Platform::Folders].contains(&class.manifest.platform) {
        for student in &mut students {
            // Without an LMS ID, the ID is compared with ID numbers. That suits only an SID.
            if class.manifest.platform != Platform::Gradescope && student.id.as_str() == student.lms_id {
                student.lms_id.insert_str(0, "foreign:");
            } else {
                student.lms_id.clear();
            }
        }
    }
    students
}

fn with_students<'a>(rows: &[Row<'a>], students: &'a [Student]) -> Vec<Row<'a>> {
    let pairs = rows.iter().cloned().zip(students);
    pairs.map(|(row, student)| Row { student, ..row }).collect()
}

impl Exports {
    /// Writes the files into the class directory, whose reports must be up to date.
    pub fn write(&self, class: &Class, rows: &[Row<'_>], common: &Common) -> Result<(), CliError> {
        let [moodle, canvas] = [Platform::Moodle, Platform::Canvas].map(|target| students_for(target, class, rows));
        let (moodle, canvas) = (with_students(rows, &moodle), with_students(rows, &canvas));

        let warn = |file: &str, message: &str| output::warn(&format!("{file}: {message}"), common);
        let failed = |file: &str, error: io::Error| CliError::Failed(format!("cannot export {file}: {error}"));
        let skip = |file: &str| {
            if class.dir.join(file).exists() {
                warn(file, "left from an earlier run; repeat its option to update it");
            }
        };
        for (file, filled) in [
            (WORKSHEET, self.worksheet.as_ref().map(|sheet| sheet.fill(&moodle))),
            (GRADEBOOK, self.gradebook.as_ref().map(|sheet| sheet.fill(&canvas))),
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
        let Some(worksheet) = self.worksheet.as_ref().filter(|_| self.feedback) else {
            skip(FEEDBACK);
            return Ok(());
        };
        let warnings = Self::write_feedback(class, &moodle, worksheet).map_err(|error| match error.kind() {
            io::ErrorKind::InvalidInput => CliError::Usage(format!("{FEEDBACK} was not written: {error}")),
            _ => failed(FEEDBACK, error),
        })?;
        warnings.iter().for_each(|warning| warn(FEEDBACK, warning));
        output::print(&format!("Wrote {}.", class.dir.join(FEEDBACK).display()))
    }

    fn write_feedback(class: &Class, rows: &[Row<'_>], worksheet: &Worksheet) -> io::Result<Vec<String>> {
        let path = class.dir.join(FEEDBACK);
        let mut file = output::temporary_beside(&path)?;
        let warnings = export::write_feedback(class, rows, worksheet, BufWriter::new(&mut file))?;
        file.persist(path)?;
        Ok(warnings)
    }
}
