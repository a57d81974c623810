//! Cuts a solution into passages, and finds those passages in other files. White space is ignored,
//! so reformatting hides no passage.

use std::collections::BTreeSet;
use std::ops::Range;

use moulinette_course::rust::{cfg::Cfg, items};
use moulinette_submission::tokens::{self, Tokens, with_lexer};

// All lengths are in bytes, without white space.

/// The length of the shortest passage. A shorter text, such as `fn main() {}`, occurs anywhere.
const MIN_LENGTH: usize = 12;
/// The length of the shortest function body or private file that makes a passage by itself. A
/// shorter body is searched for together with its signature, and a shorter file is ignored.
const MIN_ALONE: usize = 32;
/// The maximum length of a passage from a function's body. A passage is a piece of private text
/// that is searched for in the files for students.
const MAX_OF_BODY: usize = 96;
/// The length of the longest passage that is cut from a whole Rust file. It is longer than
/// [`MAX_OF_BODY`], because unrelated files often share imports and declarations.
const MAX_OF_CODE: usize = 256;
/// The length of the longest passage from a private file that is not the solution's code. This
/// limit bounds the search time on repetitive data.
const MAX_OF_FILE: usize = 16 << 10;

/// The length of the pieces in the quick comparison that [`Passages::add_pieces`] prepares.
const MAX_OF_PIECE: usize = 32;

/// The number of bytes at the start of a passage by which the passage is looked up.
const KEY_LENGTH: usize = 8;
/// The base-2 logarithm of the number of buckets in the hash table of passages.
const BUCKET_BITS: u32 = 14;

/// The kind of private text that a passage, a text to search for in published files, was cut from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// A stretch of a Rust file of the solution.
    Code,
    /// A function of the solution, or a part of such a function.
    Function,
    /// A private file that is not the solution's code, or the start of such a file if it is large.
    File,
}

/// A piece of a solution or of another private file, which is searched for in the files that
/// students get.
pub(super) struct Passage {
    pub(super) kind: Kind,
    /// The path in the course of the file that the passage comes from.
    pub(super) source: String,
    /// The passage, without white space.
    text: Vec<u8>,
}

/// A set of passages (pieces of private text) that are all searched for in one pass.
pub(super) struct Passages {
    list: Vec<Passage>,
    /// The indices in `list`, by a hash of the passage's start.
    buckets: Vec<Vec<usize>>,
}

impl Default for Passages {
    fn default() -> Self {
        Self {
            list: Vec::new(),
            buckets: vec![Vec::new(); 1 << BUCKET_BITS],
        }
    }
}

impl Passages {
    pub(super) fn get(&self, index: usize) -> &Passage {
        &self.list[index]
    }

    /// Cuts the Rust `code` of the solution's file `source` into passages, and adds them. A passage
    /// is a short text, without white space, that is later searched for in the files that students
    /// get.
    ///
    /// The code is cut twice: the whole file into long passages, and each function into shorter
    /// ones, so that a single copied function is found too.
    pub(super) fn add_code(&mut self, source: &str, code: &str) {
        let (items, literals) = with_lexer(|| {
            let tokens = Tokens::read(code);
            (
                items::of_tokens(&tokens, Cfg::host()),
                find_long_literals(&tokens),
            )
        });

        // A stretch of code is represented by the offsets of its bytes that are not white space.
        let bytes = code.as_bytes();
        let offsets: Vec<usize> = (0..bytes.len()).filter(|at| is_kept(bytes[*at])).collect();

        // List the stretches to cut, each with the length of its longest passage. A short function
        // body could occur anywhere, so it is taken together with its signature.
        let mut stretches = vec![(Kind::Code, offsets.as_slice(), MAX_OF_CODE)];
        for (item, _) in items::walk(&items) {
            let (Some(body), "fn" | "macro_rules") = (&item.body, item.keyword.as_str()) else {
                continue;
            };

            let mut stretch = offsets_within(&offsets, &(body.start + 1..body.end - 1));
            if stretch.len() < MIN_ALONE {
                stretch = offsets_within(&offsets, &(item.keyword_start..body.end));
            }
            stretches.push((Kind::Function, stretch, MAX_OF_BODY));
        }

        for (kind, stretch, max_length) in stretches {
            for piece in split_evenly(stretch, max_length) {
                let text: Vec<u8> = piece.iter().map(|at| bytes[*at]).collect();

                // Files of expected output rightly repeat the solution's strings and numbers. So
                // leave out a piece that lies inside one literal, or has no letter.
                let is_inside_literal = is_in_one(piece, &literals);
                let has_letter = text.iter().any(u8::is_ascii_alphabetic);
                if text.len() >= MIN_LENGTH && has_letter && !is_inside_literal {
                    self.add(kind, source, text);
                }
            }
        }
    }

    /// Cuts `bytes` into short pieces without parsing them, and adds the pieces under the name
    /// `source`. This is much faster than [`Self::add_code`]. Any copied text that is as long as
    /// two pieces contains a whole piece, and is therefore found.
    pub(super) fn add_pieces(&mut self, source: &str, bytes: &[u8]) {
        for piece in strip_whitespace(bytes).chunks(MAX_OF_PIECE) {
            if piece.len() >= MIN_LENGTH {
                self.add(Kind::Code, source, piece.to_vec());
            }
        }
    }

    /// Adds the start of a file that students must not get as one passage, unless the file is very
    /// short. `source` is the file's path, and `bytes` are its contents.
    pub(super) fn add_file(&mut self, source: &str, bytes: &[u8]) {
        let kept = bytes.iter().copied().filter(|byte| is_kept(*byte));
        let text: Vec<u8> = kept.take(MAX_OF_FILE).collect();
        if text.len() >= MIN_ALONE {
            self.add(Kind::File, source, text);
        }
    }

    fn add(&mut self, kind: Kind, source: &str, text: Vec<u8>) {
        let mut key = 0;
        for byte in &text[..KEY_LENGTH] {
            key = shift(key, *byte);
        }
        self.buckets[bucket(key)].push(self.list.len());

        let source = source.to_owned();
        self.list.push(Passage { kind, source, text });
    }

    /// Returns the indices of the passages that occur in `text`. The text must come from
    /// [`strip_whitespace`].
    pub(super) fn find(&self, text: &[u8]) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();

        // Slide a window of `KEY_LENGTH` bytes over the text. Only the passages in the window's
        // bucket can start where the window does.
        let mut key = 0;
        for (last, byte) in text.iter().enumerate() {
            key = shift(key, *byte);
            for &index in &self.buckets[bucket(key)] {
                let start = (last + 1).saturating_sub(KEY_LENGTH);
                if !found.contains(&index) && text[start..].starts_with(&self.list[index].text) {
                    found.insert(index);
                }
            }
        }
        found
    }
}

/// Returns `bytes` without white space, and without the zero bytes that UTF-16 puts between
/// letters.
pub(super) fn strip_whitespace(bytes: &[u8]) -> Vec<u8> {
    let mut text = bytes.to_vec();
    text.retain(|byte| is_kept(*byte));
    text
}

fn is_kept(byte: u8) -> bool {
    !matches!(byte, 0 | b' ' | b'\t' | b'\n' | b'\r')
}

/// Appends `byte` to `key` and drops the oldest byte, so that the key holds the last [`KEY_LENGTH`]
/// bytes of a text.
fn shift(key: u64, byte: u8) -> u64 {
    (key << 8) | u64::from(byte)
}

/// Returns the index of the bucket for `key`, by multiplicative hashing (Knuth, TAOCP, section
/// 6.4).
fn bucket(key: u64) -> usize {
    (key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - BUCKET_BITS)) as usize
}

/// Splits `items` into the fewest pieces of at most `max_length`, all of about the same length.
fn split_evenly(items: &[usize], max_length: usize) -> impl Iterator<Item = &[usize]> {
    let count = items.len().div_ceil(max_length);
    let boundary = move |index: usize| index * items.len() / count;
    (0..count).map(move |index| &items[boundary(index)..boundary(index + 1)])
}

/// Returns the part of the sorted `offsets` that lies in `range`.
fn offsets_within<'o>(offsets: &'o [usize], range: &Range<usize>) -> &'o [usize] {
    let start = offsets.partition_point(|at| *at < range.start);
    let end = offsets.partition_point(|at| *at < range.end);
    &offsets[start..end]
}

/// Returns whether a single one of the `ranges` contains all of the sorted `offsets`.
fn is_in_one(offsets: &[usize], ranges: &[Range<usize>]) -> bool {
    let (Some(first), Some(last)) = (offsets.first(), offsets.last()) else {
        return false;
    };
    let mut ranges = ranges.iter();
    ranges.any(|range| range.contains(first) && range.contains(last))
}

/// Returns the byte range of each literal that could hold a passage.
fn find_long_literals(tokens: &Tokens) -> Vec<Range<usize>> {
    let is_literal = |at: &usize| matches!(tokens.kind(*at), Some(tokens::Kind::Literal(_)));
    let literals = (0..tokens.len())
        .filter(is_literal)
        .map(|at| tokens.bytes(at));
    literals.filter(|bytes| bytes.len() >= MIN_LENGTH).collect()
}
