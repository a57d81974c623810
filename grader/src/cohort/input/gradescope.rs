//! Reads authors and submission times from a Gradescope export.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

use yaml_rust2::{Yaml, YamlLoader};

use super::{Author, Found};
use crate::cohort::time;

pub(super) const METADATA: &str = "submission_metadata.yml";

/// Returns the uploads by folder name, without their parts.
pub(super) fn parse(reader: &mut dyn BufRead) -> io::Result<BTreeMap<String, Found>> {
    let documents = YamlLoader::load_from_str(&without_results(reader)?).map_err(io::Error::other)?;
    let table = documents.first().and_then(Yaml::as_hash);
    let mut uploads = BTreeMap::new();
    for (folder, fields) in table.ok_or_else(|| io::Error::other("expected a table of submissions"))? {
        let name = text(folder);
        let author = |person: &Yaml| Author {
            name: text(&person[":name"]),
            lms_id: text(&person[":sid"]),
            email: text(&person[":email"]),
        };
        let authors: Vec<_> = fields[":submitters"]
            .as_vec()
            .into_iter()
            .flatten()
            .map(author)
            .collect();
        let created = time::parse_instant(&text(&fields[":created_at"]));
        let created = created.ok_or_else(|| io::Error::other(format!("{name} has no valid `:created_at`")))?;
        if !authors.is_empty() {
            uploads.insert(
                name.clone(),
                Found {
                    name,
                    authors,
                    submitted_at: Some(created),
                    ..Found::default()
                },
            );
        }
    }
    Ok(uploads)
}

/// Drops the autograder's output for every attempt, which can take hundreds of megabytes.
fn without_results(reader: &mut dyn BufRead) -> io::Result<String> {
    let (mut kept, mut skipping) = (String::new(), false);
    for line in reader.lines() {
        let line = line?;
        if line.starts_with("  :") || line.starts_with(char::is_alphanumeric) {
            skipping = line.starts_with("  :results:") || line.starts_with("  :history:");
        }
        if !skipping {
            kept.extend([&line, "\n"]);
        }
    }
    Ok(kept)
}

fn text(value: &Yaml) -> String {
    match value {
        Yaml::String(text) | Yaml::Real(text) => text.clone(),
        Yaml::Integer(number) => number.to_string(),
        _ => String::new(),
    }
}
