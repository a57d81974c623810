//! The options that write marks and feedback for Moodle and Canvas.

use std::io::{self, Cursor};
use std::path::{Path, PathBuf};

use clap::Args;
use jiff::tz::TimeZone;

use super::{CliError, Common, output};
use moulinette_cohort::Row;
pub use moulinette_cohort::export::{self, Gradebook, Report, Withheld, Worksheet};
use moulinette_report as report;

const WORKSHEET: &str = "moodle-worksheet.csv";
const FEEDBACK: &str = "moodle-feedback.zip";
const GRADEBOOK: &str = "canvas-gradebook.csv";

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
    allowed: Vec<Withheld>,
}

impl ExportArgs {
    /// Returns the path of the Moodle worksheet, if one is given.
    pub fn worksheet(&self) -> Option<&Path> {
        self.moodle_worksheet.as_deref()
    }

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
            allowed: self.export_anyway.clone(),
        })
    }
}

fn read<T, E: std::fmt::Display>(
    path: Option<&Path>,
    parse: impl Fn(&[u8]) -> Result<T, E>,
) -> Result<Option<T>, CliError> {
    let parsed = path.map(|path| {
        let bytes = fs_err::read(path).map_err(|error| error.to_string())?;
        parse(&bytes).map_err(|problem| format!("cannot fill in `{}`: {problem}", path.display()))
    });
    parsed.transpose().map_err(CliError::Usage)
}

impl Exports {
    /// Writes the files into `dir`. The times of a worksheet are in `zone`.
    pub fn write(
        &self,
        dir: &Path,
        rows: &[Row<'_>],
        zone: &TimeZone,
        report: &Report<'_>,
        common: &Common,
    ) -> Result<(), CliError> {
        let warn = |file: &str, message: &str| output::warn(&format!("{file}: {message}"), common);
        let failed = |file: &str, error: io::Error| {
            CliError::Failed(format!("cannot export {file}: {error}"))
        };
        let write = |file: &str, bytes: &[u8]| {
            let kept = export::write(dir, file, bytes).map_err(|error| failed(file, error))?;
            kept.iter()
                .for_each(|message| output::warn(message, common));
            Ok::<_, CliError>(())
        };
        let skip = |file: &str| {
            if dir.join(file).exists() {
                warn(
                    file,
                    "left from an earlier run; repeat its option to update it",
                );
            }
        };
        for (file, filled) in [
            (
                WORKSHEET,
                self.worksheet
                    .as_ref()
                    .map(|sheet| sheet.fill(rows, &self.allowed)),
            ),
            (
                GRADEBOOK,
                self.gradebook
                    .as_ref()
                    .map(|sheet| sheet.fill(rows, &self.allowed)),
            ),
        ] {
            let Some(filled) = filled.transpose().map_err(|error| failed(file, error))? else {
                skip(file);
                continue;
            };
            write(file, &filled.csv)?;
            filled
                .warnings
                .iter()
                .for_each(|warning| warn(file, warning));
            let grades = report::count(filled.grades, "grade");
            output::print(&format!(
                "Wrote {} with {grades}.",
                dir.join(file).display()
            ))?;
            filled.advice.into_iter().try_for_each(output::print)?;
        }
        if let Some(worksheet) = &self.worksheet {
            let warnings = worksheet.check_times(rows, &self.allowed, zone);
            warnings.iter().for_each(|warning| warn(WORKSHEET, warning));
        }
        let Some(worksheet) = self.worksheet.as_ref().filter(|_| self.feedback) else {
            skip(FEEDBACK);
            return Ok(());
        };
        let path = dir.join(FEEDBACK);
        let mut zip = Cursor::new(Vec::new());
        let warnings = export::write_feedback(rows, report, worksheet, &self.allowed, &mut zip)
            .map_err(|error| failed(FEEDBACK, error))?;
        write(FEEDBACK, zip.get_ref())?;
        warnings.iter().for_each(|warning| warn(FEEDBACK, warning));
        output::print(&format!(
            "Wrote {}.\nUpload the worksheet first, then the zip; in the other order, Moodle skips the grades.",
            path.display()
        ))
    }
}
