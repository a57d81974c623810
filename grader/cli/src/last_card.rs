//! Stores the last scorecard, which `explain` and `report` read by default.
//!
//! It lives in the cache. If that is full or read-only, it goes to the temporary directory.

use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::{env, fs};

use nix::unistd::geteuid;

use super::{CliError, Common, output};
use moulinette_host::cache;
use moulinette_model::scorecard::Scorecard;
use moulinette_report::{Format, Options, render};

/// Stores `card` in place of the previous one. A failure does not affect grading.
pub(super) fn save(card: &Scorecard, common: &Common) {
    let Ok(Places { usual, spare }) = places(common) else {
        return;
    };
    let json = render(card, Format::Json, &Options::default());

    // `usual` is in the cache, and `spare` in the temporary directory. `find` prefers the spare
    // file, so an old one must not remain.
    let _ = fs::remove_file(&spare);
    let Err(error) = cache::write_atomically(&usual, json.as_bytes()) else {
        return;
    };

    // Empty the usual file, so that the previous scorecard is not mistaken for this one. That works
    // even on a full disk.
    let _ = fs::File::create(&usual);
    let reason = error.kind();
    let warning = match cache::write_atomically(&spare, json.as_bytes()) {
        Ok(()) => format!(
            "cannot write to the cache ({reason}); `explain` will read the scorecard from `{}`",
            spare.display()
        ),
        Err(_) => format!(
            "cannot store the scorecard in the cache ({reason}); \
             use `--output FILE` and `explain --scorecard FILE`"
        ),
    };
    output::warn(&warning, common);
}

/// Returns the file of the last scorecard.
pub(super) fn find(common: &Common) -> Result<PathBuf, CliError> {
    let Places { usual, spare } = places(common)?;
    // Any user can create a file with that name.
    if fs::symlink_metadata(&spare)
        .is_ok_and(|file| file.is_file() && file.uid() == geteuid().as_raw())
    {
        return Ok(spare);
    }
    match fs::metadata(&usual) {
        Ok(file) if file.len() == 0 => Err(CliError::Usage(format!(
            "the last scorecard could not be stored in `{}`; \
             free some space and grade again, or use `grade --output FILE` and `explain --scorecard FILE`",
            usual.display()
        ))),
        _ => Ok(usual),
    }
}

/// Returns the file in the cache that [`save`] replaces.
pub(super) fn path(common: &Common) -> Result<PathBuf, CliError> {
    Ok(places(common)?.usual)
}

/// The files that may hold the last scorecard.
struct Places {
    /// In the cache.
    usual: PathBuf,
    /// In the temporary directory.
    spare: PathBuf,
}

/// Returns this user's places. Users who share a cache each have their own.
fn places(common: &Common) -> Result<Places, CliError> {
    let root = cache::root(common.cache_dir.as_deref()).map_err(CliError::failed)?;
    let user = geteuid();
    let root_digest = blake3::hash(root.as_os_str().as_encoded_bytes()).to_hex();

    let spare_name = format!("moulinette.last-scorecard-{user}-{root_digest:.16}.json");
    Ok(Places {
        usual: root.join(format!("last-scorecard-{user}.json")),
        spare: env::temp_dir().join(spare_name),
    })
}
