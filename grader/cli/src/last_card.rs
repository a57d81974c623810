//! Stores the last scorecard, which `explain` and `report` read by default.
//!
//! The scorecard is stored in the cache. If the cache is full or read-only, the scorecard goes to
//! the temporary directory. `explain` and `replay` also find the [`recent`] scorecards, and the
//! [`ungraded`] failures of `watch`.

use std::os::unix::fs::MetadataExt;
use std::path::{self, Path, PathBuf};
use std::{env, fs};

use nix::unistd::geteuid;

use super::{CliError, Common, output};
use moulinette_host::cache;
use moulinette_model::command_line::{self, Context};
use moulinette_report::{Format, Options, render};
use moulinette_score::scorecard::Scorecard;

mod recent;
pub(super) mod ungraded;

use recent::{Origin, Recent};

/// The extension of the file, next to the scorecard, that stores the options of the grading.
const CONTEXT_EXTENSION: &str = "arguments";

/// Stores `card` as the last scorecard, which the commands `explain` and `report` read by default.
/// A failure to store it does not affect grading.
pub(super) fn save(card: &Scorecard, common: &Common) {
    let Ok(Places {
        cache_file,
        spare_file,
        recent,
    }) = places(common)
    else {
        return;
    };
    let json = render(card, Format::Json, &Options::default());

    // Store the options of this grading, such as `--course`, beside the scorecard.
    let context = absolute_context();
    save_context(&cache_file.with_extension(CONTEXT_EXTENSION), &context);

    // Readers prefer the spare file, so an old spare file must not remain.
    let _ = fs::remove_file(&spare_file);
    let Err(error) = cache::write_atomically(&cache_file, json.as_bytes()) else {
        let directory = env::current_dir().unwrap_or_default();
        let origin = Origin { directory, context };
        if recent.add(&origin, card, &json).is_err() {
            recent.clear();
        }
        return;
    };
    recent.clear();

    // Empty the usual file, so that the previous scorecard is not mistaken for this one. That works
    // even on a full disk.
    let _ = fs::File::create(&cache_file);
    let reason = error.kind();
    let warning = match cache::write_atomically(&spare_file, json.as_bytes()) {
        Ok(()) => format!(
            "cannot write to the cache ({reason}); `explain` will read the scorecard from `{}`",
            spare_file.display()
        ),
        Err(_) => format!(
            "cannot store the scorecard in the cache ({reason}); \
             write it with `--output`, and give that file to `explain`"
        ),
    };
    output::warn(&warning, common);
}

/// Stores the practice scorecard `card` among the recent ones, for commands that name one of its
/// checks. The last scorecard stays that of the graded work.
pub(super) fn save_practice(card: &Scorecard, common: &Common) {
    let origin = Origin {
        directory: env::current_dir().unwrap_or_default(),
        context: absolute_context(),
    };
    let json = render(card, Format::Json, &Options::default());
    if let Ok(places) = places(common) {
        let _ = places.recent.add(&origin, card, &json);
    }
}

/// Returns the options of this grading, such as `--course`. Their paths are made absolute, since
/// `explain` may run in another directory.
fn absolute_context() -> Context {
    let mut context = command_line::context();
    for path in paths_in(&mut context) {
        if let Ok(absolute) = path::absolute(&path) {
            *path = absolute;
        }
    }
    context
}

/// Stores the options of a grading in the file `path`.
fn save_context(path: &Path, context: &Context) {
    // Remove the old file first, so that it does not remain if the new file cannot be written.
    let _ = fs::remove_file(path);
    if let Ok(json) = serde_json::to_vec(context) {
        let _ = cache::write_atomically(path, &json);
    }
}

/// Loads the options that were stored with the last scorecard, such as the submission and
/// `--course`. When a report advises the user to run a command, that command then repeats these
/// options. An option that is given to the current run takes precedence.
pub(super) fn resume_context(common: &Common) {
    if let Some(last) = read_context(common) {
        resume(last);
    }
}

/// Returns the recent scorecard that a command on `subjects`, which name exercises or checks, is about.
/// Its options are resumed as by [`resume_context`]. With `None`, the last scorecard applies.
pub(super) fn recall(subjects: &[&str], common: &Common) -> Option<Scorecard> {
    let Places {
        cache_file, recent, ..
    } = places(common).ok()?;

    // The last scorecard is not among the recent ones if the cache was read-only.
    if find(common).ok()? != cache_file {
        return None;
    }

    let (origin, card) = recent.find(subjects, &env::current_dir().ok()?)?;
    resume(origin.context);
    Some(card)
}

fn resume(mut last: Context) {
    // Shorten the paths that lie in the current directory.
    let here = env::current_dir().unwrap_or_default();
    for path in paths_in(&mut last) {
        if *path == here {
            *path = ".".into();
        } else if let Ok(relative) = path.strip_prefix(&here) {
            *path = relative.to_owned();
        }
    }

    command_line::update_context(|context| {
        context.submission = context.submission.take().or(last.submission);
        context.course = context.course.take().or(last.course);
        context.rubrics = context.rubrics.take().or(last.rubrics);
        context.assignment = context.assignment.take().or(last.assignment);
        context.sandbox = context.sandbox.take().or(last.sandbox);
        context.allow_host_loopback |= last.allow_host_loopback;
    });
}

/// Reads the options of the last grading, which [`save_context`] stored. Returns `None` if the file
/// is missing, is invalid, or belongs to another user.
fn read_context(common: &Common) -> Option<Context> {
    let path = places(common)
        .ok()?
        .cache_file
        .with_extension(CONTEXT_EXTENSION);

    // In a shared cache, another user could plant this file to change the commands that we advise.
    if fs::symlink_metadata(&path).ok()?.uid() != geteuid().as_raw() {
        return None;
    }
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

/// Returns the options of `context` that are set and are paths.
fn paths_in(context: &mut Context) -> impl Iterator<Item = &mut PathBuf> {
    [
        &mut context.submission,
        &mut context.course,
        &mut context.rubrics,
    ]
    .into_iter()
    .flatten()
}

/// Returns the file of the last scorecard.
pub(super) fn find(common: &Common) -> Result<PathBuf, CliError> {
    let Places {
        cache_file,
        spare_file,
        ..
    } = places(common)?;

    // Any user can create a file in the temporary directory, so check who owns the spare file.
    if fs::symlink_metadata(&spare_file)
        .is_ok_and(|file| file.is_file() && file.uid() == geteuid().as_raw())
    {
        return Ok(spare_file);
    }

    // `save` empties the usual file if it could not store the scorecard there.
    match fs::metadata(&cache_file) {
        Ok(file) if file.len() == 0 => Err(CliError::Usage(format!(
            "the last scorecard could not be stored in `{}`; \
             free some space and grade again, or write one with `--output` and give that file",
            cache_file.display()
        ))),
        _ => Ok(cache_file),
    }
}

/// Returns the file in the cache that [`save`] replaces.
pub(super) fn path(common: &Common) -> Result<PathBuf, CliError> {
    Ok(places(common)?.cache_file)
}

/// The files that may hold the last scorecard.
struct Places {
    /// The file in the cache directory, which is normally used.
    cache_file: PathBuf,
    /// The file in the temporary directory, used if the cache cannot be written.
    spare_file: PathBuf,
    /// The scorecards of earlier gradings too.
    recent: Recent,
}

/// Returns the files for the current user's last scorecard. Their names include the user's ID,
/// because several users may share a cache.
fn places(common: &Common) -> Result<Places, CliError> {
    let root = cache::root(common.cache_dir.as_deref()).map_err(CliError::failed)?;
    let user = geteuid();
    let root_digest = blake3::hash(root.as_os_str().as_encoded_bytes()).to_hex();

    let spare_name = format!("moulinette.last-scorecard-{user}-{root_digest:.16}.json");
    Ok(Places {
        cache_file: root.join(format!("last-scorecard-{user}.json")),
        spare_file: env::temp_dir().join(spare_name),
        recent: Recent(root.join(format!("recent-scorecards-{user}"))),
    })
}
