//! Packs a handout into a Gradescope autograder.

use std::io::{self, Write};
use std::path::Path;

use tempfile::NamedTempFile;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::{HandoutError, archive};
use crate::repository::settings;
use moulinette_course::files::handout::Handout;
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
    /// The Gradescope points for full marks. With `None`, the assignment's total on Gradescope is
    /// used.
    pub max_score: Option<Points>,
}

/// Writes a Gradescope autograder for `handout` to `path`, as a zip file. Only the file's owner can
/// read it, because it contains the seed and the secret tests.
pub fn write(handout: &Handout, options: Settings<'_>, path: &Path) -> Result<(), HandoutError> {
    // A temporary file is private to its owner, and stays so when it is renamed.
    let parent = path.parent().unwrap_or(Path::new("."));
    let mut zip = ZipWriter::new(NamedTempFile::new_in(parent)?);
    add_scripts(&mut zip, &render_settings(handout, options))?;

    // A nested tar file keeps the programs executable, however the zip file is unpacked.
    let scratch = tempfile::tempdir_in(parent)?;
    archive::write(handout, &scratch.path().join("handout.tar.gz"))?;
    for name in ["handout.tar.gz", "handout.tar.gz.sha256"] {
        add_file(&mut zip, scratch.path(), name)?;
    }

    let complete = zip.finish().map_err(io::Error::from)?;
    complete.persist(path).map_err(io::Error::from)?;
    Ok(())
}

/// Returns the text of `settings.sh`, from which the autograder reads its options.
fn render_settings(handout: &Handout, options: Settings<'_>) -> String {
    let exercises = handout.index.exercises.keys();
    let ids: Vec<&str> = exercises.map(ExerciseId::as_str).collect();
    let max_score = match options.max_score {
        Some(points) => points.to_string(),
        None => String::new(),
    };

    let mut text = include_str!("gradescope/settings.sh").to_owned();
    for (name, value) in [
        ("ASSIGNMENT", options.assignment.unwrap_or_default()),
        ("EXERCISES", &ids.join(" ")),
        ("REPORT_LANGUAGE", &options.language.to_string()),
        ("SEED", &options.seed.to_string()),
        ("MAX_SCORE", &max_score),
    ] {
        text = settings::set(&text, name, value);
    }
    text
}

/// Adds the two scripts that Gradescope runs, and their `settings`.
fn add_scripts(zip: &mut ZipWriter<NamedTempFile>, settings: &str) -> io::Result<()> {
    let setup = include_str!("gradescope/setup.sh");
    let run_autograder = include_str!("gradescope/run_autograder");

    for (name, mode, text) in [
        ("setup.sh", 0o755, setup),
        ("run_autograder", 0o755, run_autograder),
        ("settings.sh", 0o600, settings),
    ] {
        zip.start_file(name, uncompressed().unix_permissions(mode))?;
        zip.write_all(text.as_bytes())?;
    }
    Ok(())
}

/// Adds the file `name` of `folder`.
fn add_file(zip: &mut ZipWriter<NamedTempFile>, folder: &Path, name: &str) -> io::Result<()> {
    zip.start_file(name, uncompressed())?;
    let mut file = fs_err::File::open(folder.join(name))?;
    io::copy(&mut file, zip)?;
    Ok(())
}

fn uncompressed() -> SimpleFileOptions {
    SimpleFileOptions::default().compression_method(CompressionMethod::Stored)
}
