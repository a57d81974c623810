//! Parses the names that platforms give to the files and folders of a download.

use super::{Author, Found, Part};
use crate::Platform;
use moulinette_submission::archive;

/// Parses `entry`, the name of a file or folder at the top level of a download. Returns an upload
/// that consists of that file or folder alone, or `None` if the name does not follow the platform's
/// pattern.
///
/// Gradescope's `submission_5` is read as a plain folder, since its authors are in another file.
pub(crate) fn parse(platform: Platform, entry: &str, is_dir: bool) -> Option<Found> {
    match platform {
        Platform::Moodle => parse_moodle(entry, is_dir),
        Platform::Canvas if !is_dir => parse_canvas(entry),
        Platform::Folders | Platform::Gradescope if is_dir => Some(parse_folder(entry)),
        Platform::Folders => {
            let stem = archive::strip_archive_extension(entry).or(entry.strip_suffix(".rs"));
            Some(parse_file(entry, stem?))
        }
        _ => None,
    }
}

/// Parses the name of a student's folder: `ada` is the upload of the author `ada`.
fn parse_folder(entry: &str) -> Found {
    let mut upload = new_upload(entry, entry, "");
    upload.parts.push(new_part(entry, ""));
    upload
}

/// Returns the upload that is the archive or Rust file `entry`. `author` is the name without its
/// extension, as `ada` is for `ada.tar.gz`.
pub(super) fn parse_file(entry: &str, author: &str) -> Found {
    let mut upload = new_upload(entry, author, "");
    upload.parts.push(new_part(entry, entry));
    upload
}

/// Parses Moodle's `NAME_NUMBER_assignsubmission_PLUGIN[_][FILE]`.
///
/// `Ada Example_12_assignsubmission_file_hw.zip` is the file `hw.zip` of `Ada Example`, whose
/// number is 12. The folder `Default group_assignsubmission_file` has no number. The name of
/// another plugin, such as `onlinetext`, gives an upload without files.
fn parse_moodle(entry: &str, is_dir: bool) -> Option<Found> {
    let (owner, plugin_and_file) = entry.split_once("_assignsubmission_")?;
    let (name, number) = match owner.rsplit_once('_') {
        Some((name, number)) if number.is_empty() || is_number(number) => (name, number),
        _ => (owner, ""),
    };
    let (plugin, file) = plugin_and_file
        .split_once('_')
        .unwrap_or((plugin_and_file, ""));

    let mut upload = new_upload(&format!("{owner}_assignsubmission_file"), name, number);
    if plugin == "file" {
        let file = if is_dir { "" } else { file };
        upload.parts.push(new_part(entry, file));
    }
    Some(upload)
}

/// Parses `entry`, the name of a file in a Canvas download: `NAME[_LATE]_USER_FILEID_FILE` or
/// `[LATE_]anon_USER_FILEID_FILE`. Returns an upload that consists of this file alone, or `None` if
/// the name does not fit.
///
/// `exampleada_LATE_101_9001_hw.zip` is the late file `hw.zip`, with the ID 9001, of the user 101.
/// A text or a link, such as `exampleada_101_link.html`, gives an upload without files (`parts`).
///
/// Names and files may contain underscores and numbers too. The likeliest way to split the entry
/// is used, and the others become the author's alternatives.
fn parse_canvas(entry: &str) -> Option<Found> {
    let words: Vec<&str> = entry.split('_').collect();

    // Find the words that could be the user's ID, the likeliest first.
    let positions = user_id_positions(&words);
    let (&user_position, other_positions) = positions.split_first()?;

    let mut author = canvas_author(&words, user_position);
    for &position in other_positions {
        author.alternatives.push(canvas_author(&words, position));
    }

    let is_late = words[..user_position].contains(&"LATE");

    // The user's ID is followed by the file's ID, and then by the file's name.
    let file = words[user_position + 2..].join("_");
    let mut parts = Vec::new();
    if !file.is_empty() {
        parts.push(Part {
            entry: entry.to_owned(),
            file,
            file_id: words[user_position + 1].parse().ok(),
            late: is_late,
        });
    }

    Some(Found {
        name: format!("{}_{}", author.name, author.lms_id),
        authors: vec![author],
        late: is_late,
        parts,
        ..Found::default()
    })
}

/// Returns the indices of the `words` that may be the user's ID, likeliest first. `words` is the
/// name of a file in a Canvas download, split at underscores. The user's ID is followed by a file's
/// ID and name, or by `text.html` or `link.html`.
///
/// In `team_2_101_9001_hw.zip`, these are the indices of `101` and then of `2`.
fn user_id_positions(words: &[&str]) -> Vec<usize> {
    let mut positions = Vec::new();
    for position in 1..words.len() {
        // The IDs of anonymous grading contain letters too.
        let is_anonymous = matches!(words[..position], ["anon"] | ["LATE", "anon"]);
        let is_followed_by_content = match words[position + 1..] {
            ["text.html" | "link.html"] => true,
            [file_id, _, ..] => is_number(file_id),
            _ => false,
        };
        if is_followed_by_content && (is_anonymous || is_number(words[position])) {
            positions.push(position);
        }
    }

    // Normally the first number is the user's ID, and a further number starts the file's name. But
    // a short number directly before another candidate more likely ends a group's name, as in
    // `team_2`.
    if let [first, second, ..] = positions[..]
        && words[first].len() <= 2
        && second == first + 1
    {
        positions.swap(0, 1);
    }
    positions
}

/// Returns the author of a file in a Canvas download, supposing that the user's ID is the word at
/// `position`. `words` is the file's name, split at underscores.
fn canvas_author(words: &[&str], position: usize) -> Author {
    let mut name_words = words[..position].to_vec();
    name_words.retain(|word| *word != "LATE");
    Author {
        name: name_words.join("_"),
        lms_id: words[position].to_owned(),
        ..Author::default()
    }
}

/// Returns an upload with one author and no files yet.
fn new_upload(name: &str, author_name: &str, lms_id: &str) -> Found {
    Found {
        name: name.to_owned(),
        authors: vec![Author {
            name: author_name.to_owned(),
            lms_id: lms_id.to_owned(),
            ..Author::default()
        }],
        ..Found::default()
    }
}

fn new_part(entry: &str, file: &str) -> Part {
    Part {
        entry: entry.to_owned(),
        file: file.to_owned(),
        ..Part::default()
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_yield_the_author_and_the_file() {
        use Platform::{Canvas, Moodle};
        for (platform, entry, expected) in [
            (
                Moodle,
                "Ada Example_12_assignsubmission_file/",
                "Ada Example|12|",
            ),
            (
                Moodle,
                "Ada Example_12_assignsubmission_file_/",
                "Ada Example|12|",
            ),
            (
                Moodle,
                "Ada Example_12_assignsubmission_file_my_1.zip",
                "Ada Example|12|my_1.zip",
            ),
            (
                Moodle,
                "Default group_assignsubmission_file/",
                "Default group||",
            ),
            (
                Moodle,
                "Participant_7_assignsubmission_onlinetext/",
                "Participant|7|-",
            ),
            (
                Canvas,
                "exampleada_LATE_101_9001_hw.zip",
                "exampleada|101|hw.zip",
            ),
            (
                Canvas,
                "de_exemplezoé_101_9001_2027_01_hw.zip",
                "de_exemplezoé|101|2027_01_hw.zip",
            ),
            (Canvas, "team_2_101_9001_hw.zip", "team_2|101|hw.zip"),
            (Canvas, "LATE_anon_a1B2c_9001_hw.zip", "anon|a1B2c|hw.zip"),
            (Canvas, "exampleada_7_link.html", "exampleada|7|-"),
        ] {
            let found = parse(platform, entry.trim_end_matches('/'), entry.ends_with('/')).unwrap();

            let author = &found.authors[0];
            let file = found.parts.first().map_or("-", |part| &part.file);
            assert_eq!(
                format!("{}|{}|{file}", author.name, author.lms_id),
                expected
            );
            assert_eq!(found.late, entry.contains("LATE"));
        }
    }
}
