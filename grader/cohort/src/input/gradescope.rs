//! Reads authors and submission times from a Gradescope export.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

use jiff::Timestamp;
use yaml_rust2::{Yaml, YamlLoader};

use super::{Author, Found};
use crate::matching::names::is_placeholder;
use crate::{Attention, Concern, time};

pub(super) const METADATA: &str = "submission_metadata.yml";

/// Returns the uploads by folder name, without their parts.
pub(super) fn parse(reader: &mut dyn BufRead) -> io::Result<BTreeMap<String, Found>> {
    let documents =
        YamlLoader::load_from_str(&without_results(reader)?).map_err(io::Error::other)?;
    let table = documents.first().and_then(Yaml::as_hash);
    let mut uploads = BTreeMap::new();
    for (folder, fields) in
        table.ok_or_else(|| io::Error::other("expected a table of submissions"))?
    {
        let name = text(folder);
        let author = |person: &Yaml| Author {
            name: text(&person[":name"]),
            // Students type their own SID, or `N/A`.
            lms_id: Some(text(&person[":sid"]))
                .filter(|sid| !is_placeholder(sid))
                .unwrap_or_default(),
            email: text(&person[":email"]),
            ..Author::default()
        };
        let authors: Vec<_> = fields[":submitters"]
            .as_vec()
            .into_iter()
            .flatten()
            .map(author)
            .collect();
        let created = time::parse_instant(&text(&fields[":created_at"]));
        let created = created
            .ok_or_else(|| io::Error::other(format!("{name} has no valid `:created_at`")))?;
        let history = fields[":history"].as_vec().into_iter().flatten();
        let mut history: Vec<Timestamp> = history
            .filter_map(|time| time::parse_instant(&text(time)))
            .collect();
        history.retain(|time| *time != created);
        history.sort();
        if !authors.is_empty() {
            uploads.insert(
                name.clone(),
                Found {
                    name,
                    authors,
                    submitted_at: Some(created),
                    notes: Vec::from_iter(check_history(&history, created)),
                    unexported: history,
                    ..Found::default()
                },
            );
        }
    }
    Ok(uploads)
}

/// Reports attempts after the active one. An export has the files of the active attempt only.
fn check_history(history: &[Timestamp], active: Timestamp) -> Option<Attention> {
    let latest = history.last().filter(|latest| **latest > active)?;
    let text = format!(
        "Gradescope has a later attempt ({latest:.0}) than the active one, whose files alone are exported; to \
         grade it, activate it and export again"
    );
    Some(Attention::new(Concern::Attempts, text))
}

/// Drops the autograder's output for every attempt, which can take hundreds of megabytes, and
/// reduces `:history` to a list of times.
fn without_results(reader: &mut dyn BufRead) -> io::Result<String> {
    let (mut kept, mut key) = (String::new(), String::new());
    for line in reader.lines() {
        let line = line?;
        if line.starts_with("  :") || line.starts_with(char::is_alphanumeric) {
            key.clone_from(&line);
        }
        if key.starts_with("  :history:") {
            let mut starts = ["  - :created_at:", "    :created_at:"].into_iter();
            if line == key {
                kept += "  :history:\n";
            } else if let Some(time) = starts.find_map(|start| line.strip_prefix(start)) {
                // Quoted, because it may be an alias whose anchor was dropped.
                kept += &format!("  - '{}'\n", time.trim().replace('\'', ""));
            }
        } else if !key.starts_with("  :results:") {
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
