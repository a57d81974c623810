//! Parses the names that platforms give to the entries of a download.

use super::{Author, Found, Part};
use crate::Platform;
use moulinette_submission::archive;

/// Returns the upload that a top-level entry is part of, if any.
pub(crate) fn parse(platform: Platform, entry: &str, is_dir: bool) -> Option<Found> {
    match (platform, is_dir) {
        (Platform::Moodle, _) => moodle(entry, is_dir),
        (Platform::Canvas, false) => canvas(entry),
        (Platform::Folders | Platform::Gradescope, true) => {
            Some(found(entry, entry, "", Some((entry, ""))))
        }
        (Platform::Folders, false) => Some(found(
            entry,
            archive::stem(entry)?,
            "",
            Some((entry, entry)),
        )),
        _ => None,
    }
}

/// `Full Name_123_assignsubmission_file[_][FILE]`. The default group has no number.
fn moodle(entry: &str, is_dir: bool) -> Option<Found> {
    let (owner, rest) = entry.split_once("_assignsubmission_")?;
    let numbered = owner
        .rsplit_once('_')
        .filter(|(_, id)| id.is_empty() || is_number(id));
    let (name, id) = numbered.unwrap_or((owner, ""));
    let (plugin, file) = rest.split_once('_').unwrap_or((rest, ""));
    let part = (plugin == "file").then_some((entry, if is_dir { "" } else { file }));
    Some(found(
        &format!("{owner}_assignsubmission_file"),
        name,
        id,
        part,
    ))
}

/// `name[_LATE]_USER_FILEID_FILE` or `[LATE_]anon_USER_FILEID_FILE`. Text and links have no file
/// ID.
fn canvas(entry: &str) -> Option<Found> {
    let words: Vec<&str> = entry.split('_').collect();
    let is_user = |at: &usize| {
        let is_anonymous = matches!(words[..*at], ["anon"] | ["LATE", "anon"]);
        let continues = match words[at + 1..] {
            ["text.html" | "link.html"] => true,
            [file_id, _, ..] => is_number(file_id),
            _ => false,
        };
        continues && (is_anonymous || is_number(words[*at]))
    };
    let mut positions: Vec<usize> = (1..words.len()).filter(is_user).collect();
    // A small extra number ends a group's name, as in `team_2`. Others start the file's name.
    if let [first, second, ..] = positions[..]
        && words[first].len() <= 2
        && second == first + 1
    {
        positions.swap(0, 1);
    }
    let author = |at: usize| Author {
        name: Vec::from_iter(words[..at].iter().copied().filter(|word| *word != "LATE")).join("_"),
        lms_id: words[at].to_owned(),
        ..Author::default()
    };
    let (&at, others) = positions.split_first()?;
    let author = Author {
        alternatives: others.iter().copied().map(author).collect(),
        ..author(at)
    };
    let part = Part {
        entry: entry.to_owned(),
        file: words[at + 2..].join("_"),
        file_id: words[at + 1].parse().ok(),
        late: words[..at].contains(&"LATE"),
    };
    Some(Found {
        name: format!("{}_{}", author.name, author.lms_id),
        authors: vec![author],
        late: part.late,
        parts: Vec::from_iter((!part.file.is_empty()).then_some(part)),
        ..Found::default()
    })
}

fn found(name: &str, author: &str, lms_id: &str, part: Option<(&str, &str)>) -> Found {
    let part = part.map(|(entry, file)| Part {
        entry: entry.to_owned(),
        file: file.to_owned(),
        ..Part::default()
    });
    Found {
        name: name.to_owned(),
        authors: vec![Author {
            name: author.to_owned(),
            lms_id: lms_id.to_owned(),
            ..Author::default()
        }],
        parts: Vec::from_iter(part),
        ..Found::default()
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
            let (author, file) = (
                &found.authors[0],
                found.parts.first().map_or("-", |part| &part.file),
            );
            assert_eq!(
                format!("{}|{}|{file}", author.name, author.lms_id),
                expected
            );
            assert_eq!(found.late, entry.contains("LATE"));
        }
    }
}
