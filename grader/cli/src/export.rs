//! The options that write marks and feedback for Moodle and Canvas.

use std::io::{self, Cursor};
use std::path::{Path, PathBuf};

use clap::Args;
use jiff::tz::TimeZone;

use super::{CliError, Common, output};
use moulinette_cohort::Row;
use moulinette_cohort::export::{
    self, FEEDBACK, Filled, GRADEBOOK, Gradebook, Report, Review, WORKSHEET, Withheld, Worksheet,
};
use moulinette_host::input;
use moulinette_report as report;

#[derive(Debug, Default, Args)]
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
    /// Also export marks of these kinds, which are otherwise left out
    #[arg(long, value_name = "KIND", value_delimiter = ',')]
    export_anyway: Vec<Withheld>,
}

/// The requested exports, with their input files validated.
pub(super) struct Exports {
    worksheet: Option<Worksheet>,
    feedback: bool,
    gradebook: Option<Gradebook>,
    /// The kinds of marks that are normally left out, but that `--export-anyway` asks for.
    exported_anyway: Vec<Withheld>,
}

impl ExportArgs {
    /// Returns whether a file of an LMS is to be filled in.
    pub(crate) fn has_file(&self) -> bool {
        self.moodle_worksheet.is_some() || self.canvas_gradebook.is_some()
    }

    /// Returns whether the students' reports are to be returned.
    pub(crate) fn returns_reports(&self) -> bool {
        self.moodle_feedback
    }

    /// Returns the path of the Moodle worksheet, if one is given.
    pub(crate) fn worksheet(&self) -> Option<&Path> {
        self.moodle_worksheet.as_deref()
    }

    /// Reads the Moodle worksheet and the Canvas gradebook that the options name, which are later
    /// filled in with grades. Also reads the grades that earlier runs exported into `dir`, since an
    /// export may overwrite only those grades, and not a grade that somebody entered in the LMS.
    pub(crate) fn open(&self, dir: &Path) -> Result<Exports, CliError> {
        if self.moodle_feedback && self.moodle_worksheet.is_none() {
            return Err(CliError::Usage(
                "`--moodle-feedback` needs `--moodle-worksheet`: without it, a group's number cannot be told \
                 from a participant's, and a report could reach the wrong student; use \"Download grading \
                 worksheet\" in Moodle"
                    .to_owned(),
            ));
        }

        let mut worksheet = read(self.moodle_worksheet.as_deref(), Worksheet::parse)?;
        if let Some(worksheet) = &mut worksheet {
            worksheet.load_export_history(dir, WORKSHEET)?;
        }
        let mut gradebook = read(self.canvas_gradebook.as_deref(), |bytes| {
            Gradebook::parse(bytes, self.canvas_column.as_deref())
        })?;
        if let Some(gradebook) = &mut gradebook {
            gradebook.load_export_history(dir, GRADEBOOK)?;
        }

        Ok(Exports {
            worksheet,
            feedback: self.moodle_feedback,
            gradebook,
            exported_anyway: self.export_anyway.clone(),
        })
    }
}

/// Reads and parses the LMS's CSV file at `path`. Returns `None` if no path was given.
fn read<T, E: std::fmt::Display>(
    path: Option<&Path>,
    parse: impl Fn(&[u8]) -> Result<T, E>,
) -> Result<Option<T>, CliError> {
    let Some(path) = path else {
        return Ok(None);
    };

    let bytes = input::read(path, input::SHEET_MIB).map_err(CliError::usage)?;
    match parse(&bytes) {
        Ok(sheet) => Ok(Some(sheet)),
        Err(problem) => Err(CliError::Usage(format!(
            "cannot fill in `{}`: {problem}",
            path.display()
        ))),
    }
}

impl Exports {
    /// Returns the LMS's grade files and the value of `--export-anyway`. A class needs these to
    /// find the students whose mark cannot be exported, as when somebody has entered another grade
    /// in the LMS.
    pub(crate) fn review(&self) -> Review {
        Review {
            worksheet: self.worksheet.clone(),
            gradebook: self.gradebook.clone(),
            allowed: self.exported_anyway.clone(),
        }
    }

    /// Returns the names of the files that [`Self::write`] writes.
    pub(crate) fn files(&self) -> Vec<&'static str> {
        let mut files = Vec::new();
        files.extend(self.worksheet.is_some().then_some(WORKSHEET));
        files.extend(self.gradebook.is_some().then_some(GRADEBOOK));
        files.extend(self.feedback.then_some(FEEDBACK));
        files
    }

    /// Writes the requested exports into `dir`: Moodle's worksheet, Canvas's gradebook and Moodle's
    /// zip of feedback.
    ///
    /// `rows` has the students' marks, and `report` renders a student's feedback. The times in the
    /// worksheet are in `zone`.
    pub(crate) fn write(
        &self,
        dir: &Path,
        rows: &[Row<'_>],
        zone: &TimeZone,
        report: &Report<'_>,
        common: &Common,
    ) -> Result<(), CliError> {
        let folder = Folder { dir, common };

        if let Some(worksheet) = &self.worksheet {
            folder.write_sheet(WORKSHEET, worksheet.fill(rows, &self.exported_anyway))?;
        }
        if let Some(gradebook) = &self.gradebook {
            folder.write_sheet(GRADEBOOK, gradebook.fill(rows, &self.exported_anyway))?;
        }

        // Warn of students who were graded on older data than the worksheet shows, such as an
        // earlier submission.
        if let Some(worksheet) = &self.worksheet {
            folder.warn(
                WORKSHEET,
                &worksheet.check_times(rows, &self.exported_anyway, zone),
            );
        }

        if let Some(worksheet) = &self.worksheet
            && self.feedback
        {
            let mut zip = Cursor::new(Vec::new());
            let warnings =
                export::write_feedback(rows, report, worksheet, &self.exported_anyway, &mut zip)
                    .map_err(|error| failed(FEEDBACK, &error))?;
            folder.write_feedback(zip.get_ref(), &warnings)?;
        }
        Ok(())
    }
}

/// The directory into which files are exported.
struct Folder<'a> {
    dir: &'a Path,
    common: &'a Common,
}

impl Folder<'_> {
    /// Writes an LMS's CSV file that was `filled` in with grades, under the name `file`. Records
    /// the exported grades, and prints the warnings and how to import the file.
    fn write_sheet(&self, file: &str, filled: io::Result<Filled>) -> Result<(), CliError> {
        let filled = filled.map_err(|error| failed(file, &error))?;
        let saved = filled.history.save(self.dir, file);
        saved.map_err(|error| failed(file, &error))?;
        self.write(file, &filled.csv)?;
        self.warn(file, &filled.warnings);

        let path = self.dir.join(file);
        let mut grades = report::count(filled.grades, "grade");
        if filled.unchanged > 0 {
            grades += &format!(", besides {} that the LMS has already", filled.unchanged);
        }
        output::print(&format!("Wrote {} with {grades}.", path.display()))?;
        for advice in filled.advice {
            output::print(advice)?;
        }
        Ok(())
    }

    /// Writes the zip of feedback files, and prints its warnings and how to import it.
    fn write_feedback(&self, zip: &[u8], warnings: &[String]) -> Result<(), CliError> {
        self.write(FEEDBACK, zip)?;
        self.warn(FEEDBACK, warnings);
        output::print(&format!(
            "Wrote {}.\nUpload the worksheet first, then the zip; in the other order, Moodle skips the grades.",
            self.dir.join(FEEDBACK).display()
        ))
    }

    /// Writes `bytes` to `file` in the export directory, and prints any warning that the write
    /// gives.
    fn write(&self, file: &str, bytes: &[u8]) -> Result<(), CliError> {
        let warning = export::write(self.dir, file, bytes).map_err(|error| failed(file, &error))?;
        if let Some(warning) = warning {
            output::warn(&warning.text, self.common);
        }
        Ok(())
    }

    fn warn(&self, file: &str, warnings: &[String]) {
        for warning in warnings {
            output::warn(&format!("{file}: {warning}"), self.common);
        }
    }
}

fn failed(file: &str, error: &io::Error) -> CliError {
    CliError::Failed(format!("cannot export {file}: {error}"))
}
