//! The difference between the texts of two states of a class.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use similar::{DiffTag, TextDiff};

use crate::disk::storage;
use crate::{ClassState, Revision};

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
    /// The start and the end of a range of bytes in the previous state. The ranges of a delta are
    /// in ascending order.
    Shared(usize, usize),
    New(String),
}

impl Delta {
    /// Returns the delta that turns the text `old` into `new`, the text of `state`. Returns `None`
    /// if a text is not UTF-8.
    pub(super) fn between(old: &[u8], new: &[u8], state: &ClassState) -> Option<Self> {
        let old_pieces = split(str::from_utf8(old).ok()?);
        let new_pieces = split(str::from_utf8(new).ok()?);
        let diff = TextDiff::configure()
            .timeout(SEARCH_TIME)
            .diff_slices(&old_pieces, &new_pieces);

        let mut parts = Vec::new();
        let mut offset = 0;
        for step in diff.ops() {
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
        apply_all(old, std::slice::from_ref(&delta))?;
        Some(delta)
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

    /// Returns the text of the state, given the text of the previous state. Both are lists of
    /// slices. Returns `None` if `old` is too short.
    fn apply<'a>(&'a self, old: &[&'a [u8]]) -> Option<Vec<&'a [u8]>> {
        let mut reader = Reader::new(old);
        let mut new = Vec::new();
        for part in &self.parts {
            match part {
                Part::Shared(start, end) => {
                    reader.read_until(*start)?;
                    new.extend(reader.read_until(*end)?);
                }
                Part::New(text) => new.push(text.as_bytes()),
            }
        }
        Some(new)
    }
}

/// Applies `deltas` in order to the text `copy`. Returns `None` unless the result is the text that
/// the last delta describes.
pub(super) fn apply_all(copy: &[u8], deltas: &[Delta]) -> Option<Vec<u8>> {
    // A state has megabytes, so only the last state is put together from its slices.
    let mut slices = vec![copy];
    for delta in deltas {
        slices = delta.apply(&slices)?;
    }

    let text = slices.concat();
    (storage::digest(&text) == deltas.last()?.digest).then_some(text)
}

/// Reads a text that is given as a list of slices, from its start to its end.
struct Reader<'l, 'a> {
    /// The unread part of the current slice.
    current: &'a [u8],
    later: std::slice::Iter<'l, &'a [u8]>,
    /// The number of bytes read.
    offset: usize,
}

impl<'l, 'a> Reader<'l, 'a> {
    fn new(slices: &'l [&'a [u8]]) -> Self {
        Self {
            current: &[],
            later: slices.iter(),
            offset: 0,
        }
    }

    /// Returns the unread bytes before the offset `end`, or `None` if the text is shorter.
    fn read_until(&mut self, end: usize) -> Option<Vec<&'a [u8]>> {
        let mut read = Vec::new();
        while self.offset < end {
            if self.current.is_empty() {
                self.current = self.later.next()?;
            }

            let length = self.current.len().min(end - self.offset);
            let (taken, rest) = self.current.split_at(length);
            read.push(taken);
            self.current = rest;
            self.offset += length;
        }
        Some(read)
    }
}

/// Splits JSON into the pieces that are compared. A piece ends with an object, or at an escape in a
/// string, because a string may hold a whole file with a line for each student.
fn split(json: &str) -> Vec<&str> {
    let objects = json.split_inclusive('}');
    objects.flat_map(|it| it.split_inclusive('\\')).collect()
}
