//! The difference between the texts of two states of a class.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use similar::{Algorithm, DiffTag};

use crate::{ClassState, Revision, storage};

/// The value of the key `format` in the file of a delta.
const FORMAT: &str = "moulinette.class-delta/1";

/// The time after which the search for a short delta settles for a longer one.
const SEARCH_TIME: Duration = Duration::from_secs(1);

/// A state of a class, described by the parts that it shares with the previous state.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Delta {
    format: String,
    /// The state's revision and time zone, so that listing the history needs no other file.
    revision: Revision,
    time_zone: Option<String>,
    /// The digest of the state's text.
    digest: String,
    /// The state's text, in order.
    parts: Vec<Part>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(untagged)]
enum Part {
    /// The start and the end of a range of bytes in the previous state.
    Shared(usize, usize),
    New(String),
}

impl Delta {
    /// Returns the delta that turns the text `old` into `new`, the text of `state`. Returns `None`
    /// if a text is not UTF-8.
    pub(super) fn between(old: &[u8], new: &[u8], state: &ClassState) -> Option<Self> {
        let old_pieces = split(str::from_utf8(old).ok()?);
        let new_pieces = split(str::from_utf8(new).ok()?);
        let deadline = Some(Instant::now() + SEARCH_TIME);
        let steps = similar::capture_diff_slices_deadline(
            Algorithm::Myers,
            &old_pieces,
            &new_pieces,
            deadline,
        );

        let mut parts = Vec::new();
        let mut offset = 0;
        for step in steps {
            let (tag, old_range, new_range) = step.as_tag_tuple();
            let length: usize = old_pieces[old_range].iter().map(|it| it.len()).sum();
            match tag {
                DiffTag::Equal => parts.push(Part::Shared(offset, offset + length)),
                DiffTag::Delete => {}
                DiffTag::Insert | DiffTag::Replace => {
                    parts.push(Part::New(new_pieces[new_range].concat()));
                }
            }
            offset += length;
        }

        let delta = Self {
            format: FORMAT.to_owned(),
            revision: state.revision.clone(),
            time_zone: state.time_zone().iana_name().map(str::to_owned),
            digest: storage::digest(new),
            parts,
        };

        // The delta will be the only record of the state.
        let mut result = Vec::new();
        delta.apply(old, &mut result)?;
        (result == new).then_some(delta)
    }

    /// Returns the contents of the delta's file.
    pub(super) fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("all keys are strings")
    }

    /// Parses a file of the history. Returns `None` if the file is no delta.
    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        // Looking at the start saves parsing a whole state.
        let start = format!(r#"{{"format":"{FORMAT}""#);
        if !bytes.starts_with(start.as_bytes()) {
            return None;
        }
        serde_json::from_slice(bytes).ok()
    }

    /// Replaces `new` with the text of the state. Returns `None` if `old`, the text of the previous
    /// state, is too short.
    pub(super) fn apply(&self, old: &[u8], new: &mut Vec<u8>) -> Option<()> {
        new.clear();
        for part in &self.parts {
            match part {
                Part::Shared(start, end) => new.extend_from_slice(old.get(*start..*end)?),
                Part::New(text) => new.extend_from_slice(text.as_bytes()),
            }
        }
        Some(())
    }

    /// Returns whether `text` is the text of the state that this delta describes.
    pub(super) fn leads_to(&self, text: &[u8]) -> bool {
        storage::digest(text) == self.digest
    }
}

/// Splits JSON into the pieces that are compared. A piece ends with an object, or at an escape in a
/// string, because a string may hold a whole file with a line for each student.
fn split(json: &str) -> Vec<&str> {
    let objects = json.split_inclusive('}');
    objects.flat_map(|it| it.split_inclusive('\\')).collect()
}
