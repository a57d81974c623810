//! Writes the `autograder.py` with which Classroom 50 grades each submission.
//!
//! A handout exceeds the 10 MiB that the service allows beside the script, so the script downloads
//! it.

use std::io;
use std::path::{Path, PathBuf};

use serde_json::json;

use super::archive;
use moulinette_course::files::handout::Handout;

/// Writes `autograder.py` for Classroom 50 beside the `archive` of `handout`, and returns the
/// script's path. The script downloads the handout from `url`, accepts only this archive, and
/// passes `options` to the command `grade`.
pub fn write(
    handout: &Handout,
    archive: &Path,
    url: &str,
    mut options: Vec<String>,
) -> io::Result<PathBuf> {
    for id in handout.index.exercises.keys() {
        options.push(format!("--exercise={id}"));
    }

    let mut script = include_str!("classroom50/autograder.py").to_owned();
    // These JSON values are Python literals too.
    for (placeholder, value) in [
        ("\"@SHA256@\"", json!(archive::sha256(archive)?)),
        ("[\"@OPTIONS@\"]", json!(options)),
        ("\"@URL@\"", json!(url)),
    ] {
        script = script.replacen(placeholder, &value.to_string(), 1);
    }

    let path = archive.with_file_name("autograder.py");
    fs_err::write(&path, script)?;
    Ok(path)
}
