//! Cuts a solution into passages, and finds them in other files whatever their white space.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::Delimiter;

use moulinette_submission::tokens::{self, Tokens, with_lexer};

// All lengths are in bytes, without white space.

/// A shorter text, such as `fn main() {}`, occurs anywhere.
const MIN_LENGTH: usize = 12;
/// A shorter body is searched for with its signature, and a shorter private file not at all.
const MIN_ALONE: usize = 32;
/// The longest passage of a function's body.
const MAX_OF_BODY: usize = 96;
/// The longest passage of a whole Rust file. Its imports and declarations are less telling.
const MAX_OF_CODE: usize = 256;
/// The longest passage of any other private file. This bounds the time for repetitive data.
const MAX_OF_FILE: usize = 16 << 10;

/// The length of the pieces by which files are compared before any is parsed.
const MAX_OF_PIECE: usize = 32;

/// The length of the start by which passages are looked up.
const KEY_LENGTH: usize = 8;
/// The base-2 logarithm of the number of buckets.
const BUCKET_BITS: u32 = 14;

/// The origin of a passage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// A stretch of a Rust file of the solution.
    Code,
    /// One of its functions, or a part of one.
    Function,
    /// Another private file, or the start of a large one.
    File,
}

/// A text to search for.
pub(super) struct Passage {
    pub kind: Kind,
    /// The path of its file in the course.
    pub source: String,
    text: Vec<u8>,
}

/// A set of passages that are all searched for in one pass.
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

    /// Adds the passages of the Rust `code` from the file `source`.
    pub(super) fn add_code(&mut self, source: &str, code: &str) {
        let Outline {
            functions,
            literals,
        } = with_lexer(|| Outline::read(code));

        // The offset in `code` of each byte that is not white space.
        let bytes = code.as_bytes();
        let offsets: Vec<usize> = (0..bytes.len()).filter(|at| is_kept(bytes[*at])).collect();
        let within = |range: &Range<usize>| {
            let start = offsets.partition_point(|at| *at < range.start);
            &offsets[start..offsets.partition_point(|at| *at < range.end)]
        };

        let mut stretches = vec![(Kind::Code, offsets.as_slice(), MAX_OF_CODE)];
        for Function { whole, body } in &functions {
            let is_short = within(body).len() < MIN_ALONE;
            let range = if is_short { whole } else { body };
            stretches.push((Kind::Function, within(range), MAX_OF_BODY));
        }

        for (kind, stretch, max_length) in stretches {
            for piece in split_evenly(stretch, max_length) {
                let text: Vec<u8> = piece.iter().map(|at| bytes[*at]).collect();
                // Files of expected output rightly repeat the solution's strings and numbers.
                let is_value =
                    is_in_one(piece, &literals) || !text.iter().any(u8::is_ascii_alphabetic);
                if text.len() >= MIN_LENGTH && !is_value {
                    self.add(kind, source, text);
                }
            }
        }
    }

    /// Adds the file `source` in short pieces. This is much faster than [`Self::add_code`], and
    /// finds every passage that is as long as two pieces.
    pub(super) fn add_pieces(&mut self, source: &str, bytes: &[u8]) {
        for piece in normalize(bytes).chunks(MAX_OF_PIECE) {
            if piece.len() >= MIN_LENGTH {
                self.add(Kind::Code, source, piece.to_vec());
            }
        }
    }

    /// Adds the private file `source` as one passage.
    pub(super) fn add_file(&mut self, source: &str, bytes: &[u8]) {
        let kept = bytes.iter().copied().filter(|byte| is_kept(*byte));
        let text: Vec<u8> = kept.take(MAX_OF_FILE).collect();
        if text.len() >= MIN_ALONE {
            self.add(Kind::File, source, text);
        }
    }

    fn add(&mut self, kind: Kind, source: &str, text: Vec<u8>) {
        let key = text[..KEY_LENGTH]
            .iter()
            .fold(0, |key, byte| shift(key, *byte));
        self.buckets[bucket(key)].push(self.list.len());

        let source = source.to_owned();
        self.list.push(Passage { kind, source, text });
    }

    /// Returns the indices of the passages in `text`, which comes from [`normalize`].
    pub(super) fn find(&self, text: &[u8]) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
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

/// Removes white space, and the zeros that UTF-16 puts between letters.
pub(super) fn normalize(bytes: &[u8]) -> Vec<u8> {
    let mut text = bytes.to_vec();
    text.retain(|byte| is_kept(*byte));
    text
}

fn is_kept(byte: u8) -> bool {
    !matches!(byte, 0 | b' ' | b'\t' | b'\n' | b'\r')
}

/// Appends `byte` to a `key`, which holds the last [`KEY_LENGTH`] bytes.
fn shift(key: u64, byte: u8) -> u64 {
    (key << 8) | u64::from(byte)
}

/// Hashes a key by multiplication (Knuth, TAOCP, section 6.4).
fn bucket(key: u64) -> usize {
    (key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - BUCKET_BITS)) as usize
}

/// Splits `items` into the fewest pieces of at most `max_length`, all of about the same length.
fn split_evenly(items: &[usize], max_length: usize) -> impl Iterator<Item = &[usize]> {
    let count = items.len().div_ceil(max_length);
    let boundary = move |index: usize| index * items.len() / count;
    (0..count).map(move |index| &items[boundary(index)..boundary(index + 1)])
}

/// Returns whether all the sorted `offsets` are in the same one of the `ranges`.
fn is_in_one(offsets: &[usize], ranges: &[Range<usize>]) -> bool {
    let (Some(first), Some(last)) = (offsets.first(), offsets.last()) else {
        return false;
    };
    let mut ranges = ranges.iter();
    ranges.any(|range| range.contains(first) && range.contains(last))
}

/// The places of the functions and the long literals in some code, as byte ranges.
#[derive(Default)]
struct Outline {
    functions: Vec<Function>,
    literals: Vec<Range<usize>>,
}

struct Function {
    /// From `fn` to the closing brace.
    whole: Range<usize>,
    /// Between the braces.
    body: Range<usize>,
}

impl Outline {
    fn read(code: &str) -> Self {
        let tokens = Tokens::read(code);
        let mut outline = Self::default();
        for at in 0..tokens.len() {
            if let Some(tokens::Kind::Literal(text)) = tokens.kind(at)
                && text.len() >= MIN_LENGTH
            {
                outline.literals.push(tokens.span(at).byte_range());
            }
            outline.functions.extend(Function::read(&tokens, at));
        }
        outline
    }
}

impl Function {
    /// Returns the function whose keyword is the token `at`, if it has a body.
    fn read(tokens: &Tokens, at: usize) -> Option<Self> {
        if tokens.keyword(at) != Some("fn") || tokens.word(at + 1).is_none() {
            return None;
        }

        let bytes = |index: usize| tokens.span(index).byte_range();
        for next in tokens.siblings(at) {
            if tokens.punct(next, ';') {
                break;
            }
            if let Some((Delimiter::Brace, close)) = tokens.group(next) {
                return Some(Self {
                    whole: bytes(at).start..bytes(close).end,
                    body: bytes(next).end..bytes(close).start,
                });
            }
        }
        None
    }
}
