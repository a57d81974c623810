//! Packs a handout into a Gradescope autograder.

use std::io::{self, Write};
use std::path::Path;

use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::archive;
use crate::repository::settings;
use moulinette_course::handout::Handout;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::points::Points;

/// The grading options that are stored in an autograder.
#[derive(Debug, Clone, Copy)]
pub struct Settings<'a> {
    /// The assignment whose due date applies.
    pub assignment: Option<&'a str>,
    /// The seed for all submissions.
    pub seed: u64,
    /// The language of the reports.
    pub language: Language,
    /// The points for full marks. `None` uses the assignment's total on Gradescope.
    pub max_score: Option<Points>,
}

/// Writes the zip file to `path`. Only its owner can read it, because it contains the seed and
/// the secret tests.
pub fn write(handout: &Handout, options: Settings<'_>, path: &Path) -> io::Result<()> {
    let ids: Vec<_> = handout
        .manifest
        .exercises
        .keys()
        .map(ExerciseId::as_str)
        .collect();
    let mut variables = include_str!("gradescope/settings.sh").to_owned();
    for (name, value) in [
        (
            "ASSIGNMENT",
            options.assignment.unwrap_or_default().to_owned(),
        ),
        ("EXERCISES", ids.join(" ")),
        ("REPORT_LANGUAGE", options.language.to_string()),
        ("SEED", options.seed.to_string()),
        (
            "MAX_SCORE",
            options
                .max_score
                .map(|points| points.to_string())
                .unwrap_or_default(),
        ),
    ] {
        variables = settings::set(&variables, name, &value);
    }
    let parent = path.parent().unwrap_or(Path::new("."));
    let mut zip = ZipWriter::new(tempfile::NamedTempFile::new_in(parent)?);
    let stored = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for (name, mode, text) in [
        ("setup.sh", 0o755, include_str!("gradescope/setup.sh")),
        (
            "run_autograder",
            0o755,
            include_str!("gradescope/run_autograder"),
        ),
        ("settings.sh", 0o600, variables.as_str()),
    ] {
        zip.start_file(name, stored.unix_permissions(mode))?;
        zip.write_all(text.as_bytes())?;
    }
    // A nested tar file keeps the programs executable, however the zip file is unpacked.
    let scratch = tempfile::tempdir_in(parent)?;
    archive::write(handout, &scratch.path().join("handout.tar.gz"))?;
    for name in ["handout.tar.gz", "handout.tar.gz.sha256"] {
        zip.start_file(name, stored)?;
        io::copy(
            &mut fs_err::File::open(scratch.path().join(name))?,
            &mut zip,
        )?;
    }
    zip.finish()?.persist(path)?;
    Ok(())
}
