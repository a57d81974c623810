//! Writes `scorecard.json` for a `grade` whose options choose no output.
//!
//! The user has not named this file, and the current folder may be a student's. So the file has the
//! student's view and replaces only an earlier scorecard, and a failure is only a warning.
//! The earlier scorecard is removed first, so that not even a killed run leaves another's mark.

use std::env;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use serde_json::Value;

use super::destination::Readers;
use super::gate::Baseline;
use super::output::FileId;
use super::{Common, destination, output};
use moulinette_course::Course;
use moulinette_model::locale::tr;
use moulinette_report::{Format, Options, render};
use moulinette_score::scorecard::{Audience, Scorecard};

/// The name of the file in the current folder.
pub(super) const FILE: &str = "scorecard.json";

/// A larger file is not taken for a scorecard.
const MAX_BYTES: u64 = 64 << 20;

/// Removes the scorecard of an earlier grading, if [`save`] would replace that file. Returns whether
/// an earlier scorecard remains that is not the `baseline`.
pub(super) fn remove_earlier(baseline: Option<&Baseline>) -> bool {
    let path = Path::new(FILE);
    if reason_to_keep(path, baseline).is_none() {
        let _ = fs::remove_file(path);
    }

    let is_baseline = baseline.is_some_and(|baseline| baseline.file.is_at(path));
    !is_baseline && path.is_file() && is_scorecard(path)
}

/// Removes the scorecard of an earlier grading from `path`, which an option names as an output.
pub(super) fn remove_named(path: &Path, baseline: Option<&Baseline>) {
    if reason_to_keep_file(path, baseline).is_none() {
        let _ = fs::remove_file(path);
    }
}

/// Says that the scorecard in the current folder is not the result of this run.
pub(super) fn note_earlier() {
    output::note(&tr!("card-is-earlier", file = FILE));
}

/// Like [`remove_earlier`], for a command line that `parser` has refused. The options are unknown,
/// so any argument that names the scorecard is taken for the baseline.
pub(super) fn remove_after_usage_error(parser: &clap::Command) {
    let Ok(card) = fs::metadata(FILE).map(FileId::from) else {
        return;
    };
    let mut words = Vec::new();
    for argument in env::args_os().skip(1) {
        let argument = argument.to_string_lossy();
        words.extend(argument.splitn(2, '=').map(str::to_owned));
    }

    let command = words.iter().find_map(|word| parser.find_subcommand(word));
    let is_grade = command.is_some_and(|command| command.get_name() == "grade");
    let is_named = words.iter().any(|word| card.is_at(word.as_ref()));
    let chooses_output = words.iter().any(|word| {
        let options = ["--output", "--format", "-o", "-f"];
        options.iter().any(|option| word.starts_with(option))
    });
    if !is_grade || is_named {
        return;
    }

    let has_earlier_card = chooses_output || remove_earlier(None);
    if has_earlier_card {
        note_earlier();
    }
}

/// Writes the student's view of `card` and says so, or warns that the file was not written.
/// `printed` is the audience of the printed report.
pub(super) fn save(
    card: Scorecard,
    printed: Audience,
    baseline: Option<&Baseline>,
    common: &Common,
) {
    let has_other_view = printed != Audience::Student;

    let path = Path::new(FILE);
    let card = card.for_audience(Audience::Student);
    let json = render(&card, Format::Json, &Options::default());

    let written = match reason_to_keep(path, baseline) {
        Some(reason) => Err(io::Error::other(reason)),
        // The full error would name a temporary file.
        None => destination::replace_file(path, &json, Readers::Anybody)
            .map_err(|error| error.kind().into()),
    };
    match written {
        Ok(()) if has_other_view => output::note(&tr!("card-has-students-view", file = FILE)),
        Ok(()) if common.quiet => {}
        Ok(()) => output::progress(&tr!("card-written", file = FILE)),
        Err(error) => output::warn(
            &tr!("card-not-written", file = FILE, reason = error),
            common,
        ),
    }
}

/// Returns the reason why `path` must not be written.
fn reason_to_keep(path: &Path, baseline: Option<&Baseline>) -> Option<String> {
    // The scorecard would become a file of the course, and perhaps of a starter.
    if Course::owns_folder(&env::current_dir().unwrap_or_default()) {
        return Some(tr!("card-is-in-course"));
    }
    reason_to_keep_file(path, baseline)
}

/// Returns the reason why the file at `path`, if there is one, is more than an earlier result.
fn reason_to_keep_file(path: &Path, baseline: Option<&Baseline>) -> Option<String> {
    let file = fs::symlink_metadata(path).ok()?;
    let is_hard_link = file.is_file() && file.nlink() > 1;

    if file.is_symlink() || is_hard_link {
        Some(tr!("card-is-link"))
    } else if baseline.is_some_and(|baseline| baseline.file.is_at(path)) {
        Some(tr!("card-is-baseline"))
    } else if !file.is_file() || !is_scorecard(path) {
        Some(tr!("card-is-other-file"))
    } else if file.permissions().readonly() {
        Some(tr!("card-is-read-only"))
    } else {
        None
    }
}

/// Returns whether the regular file at `path` is a scorecard of any version.
fn is_scorecard(path: &Path) -> bool {
    let Ok(file) = File::open(path) else {
        return false;
    };
    let reader = BufReader::new(file.take(MAX_BYTES));
    let json: Value = serde_json::from_reader(reader).unwrap_or_default();

    let schema = json["schema"].as_str().unwrap_or_default();
    schema.starts_with("moulinette.scorecard/")
}
