//! Reads authors and submission times from a Gradescope export.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

use yaml_rust2::{ScanError, Yaml, YamlLoader};

use super::{Author, Found};
use crate::disk::time;
use crate::uploads::matching::spellings::is_placeholder;

pub(super) const METADATA: &str = "submission_metadata.yml";

/// The reason why [`METADATA`] cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum MetadataError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Yaml(#[from] ScanError),
    #[error("expected a table of submissions")]
    NoTable,
    #[error("{folder} has no valid `:created_at`")]
    NoTime { folder: String },
}

/// Parses Gradescope's metadata, which looks like the example below. Returns the uploads by the
/// name of their folder, without their files. An upload without authors is left out.
///
/// ```yaml
/// submission_5:
///   :submitters:
///   - :name: Ada Example
///     :sid: '101'
///     :email: ada@example.org
///   :created_at: 2027-01-05 12:00:00.000000000 -08:00
///   :history:
///   - :created_at: 2027-01-04 09:00:00.000000000 -08:00
/// ```
pub(super) fn parse(reader: &mut dyn BufRead) -> Result<BTreeMap<String, Found>, MetadataError> {
    let documents = YamlLoader::load_from_str(&without_results(reader)?)?;
    let Some(Yaml::Hash(submissions)) = documents.first() else {
        return Err(MetadataError::NoTable);
    };

    let mut uploads = BTreeMap::new();
    for (folder, fields) in submissions {
        let upload = parse_submission(text(folder), fields)?;
        if !upload.authors.is_empty() {
            uploads.insert(upload.name.clone(), upload);
        }
    }
    Ok(uploads)
}

/// Returns the description of the upload in `folder`: its authors, its submission time, and the
/// times of the authors' other attempts. `fields` is the upload's table in Gradescope's YAML
/// metadata.
fn parse_submission(folder: String, fields: &Yaml) -> Result<Found, MetadataError> {
    let Some(submitted_at) = time::parse_instant(&text(&fields[":created_at"])) else {
        return Err(MetadataError::NoTime { folder });
    };

    // The export has the files of the active attempt only. The history lists the other attempts.
    let mut other_times = Vec::new();
    for item in items(&fields[":history"]) {
        if let Some(time) = time::parse_instant(&text(item))
            && time != submitted_at
        {
            other_times.push(time);
        }
    }
    other_times.sort();

    Ok(Found {
        name: folder,
        authors: items(&fields[":submitters"])
            .iter()
            .map(parse_author)
            .collect(),
        submitted_at: Some(submitted_at),
        unexported_times: other_times,
        ..Found::default()
    })
}

fn parse_author(submitter: &Yaml) -> Author {
    // Students type their own SID, or `N/A`.
    let mut lms_id = text(&submitter[":sid"]);
    if is_placeholder(&lms_id) {
        lms_id.clear();
    }
    Author {
        name: text(&submitter[":name"]),
        lms_id,
        email: text(&submitter[":email"]),
        ..Author::default()
    }
}

/// Returns the text of Gradescope's YAML metadata without the `:results` fields, and with each
/// `:history` reduced to a list of times.
///
/// Both hold the autograder's output, which can take hundreds of megabytes, so the text is filtered
/// line by line before it is parsed.
fn without_results(reader: &mut dyn BufRead) -> io::Result<String> {
    let mut kept = String::new();
    // The line that started the current submission, or the current field of it.
    let mut field_line = String::new();

    for line in reader.lines() {
        let line = line?;

        // A submission starts in the first column. Its fields are indented, as in `  :results:`.
        let starts_field = line.starts_with("  :") || line.starts_with(char::is_alphanumeric);
        if starts_field {
            field_line.clone_from(&line);
        }

        if field_line.starts_with("  :history:") {
            if starts_field {
                kept += "  :history:\n";
            } else if let Some(time) = time_in_history(&line) {
                // The value may be a YAML alias such as `*1`, whose anchor was dropped. Quoting it
                // keeps the YAML valid.
                kept += &format!("  - '{}'\n", time.trim().replace('\'', ""));
            }
        } else if !field_line.starts_with("  :results:") {
            kept += &line;
            kept += "\n";
        }
    }
    Ok(kept)
}

/// Returns the value on this line of `:history`, if it is the `:created_at` of an attempt.
fn time_in_history(line: &str) -> Option<&str> {
    line.strip_prefix("  - :created_at:")
        .or(line.strip_prefix("    :created_at:"))
}

/// Returns the items of a YAML list, or no items if `value` is not a list.
fn items(value: &Yaml) -> &[Yaml] {
    match value {
        Yaml::Array(items) => items,
        _ => &[],
    }
}

/// Returns a YAML string or number as text, or an empty text for any other value.
fn text(value: &Yaml) -> String {
    match value {
        Yaml::String(text) | Yaml::Real(text) => text.clone(),
        Yaml::Integer(number) => number.to_string(),
        _ => String::new(),
    }
}
