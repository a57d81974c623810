//! Leads from a place in a file as it was compiled to the same place in the submitted file.
//!
//! The build edits the student's files: it disables attributes, removes tests, and includes the
//! course's tests. No edit changes a line number, so the two texts are compared line by line.

use std::ops::Range;

use super::text::Text;

/// The most words and signs of an edited line that are compared, apart from those that both
/// versions start or end with. The comparison takes quadratic time.
const MAX_PIECES: usize = 200;

/// The passages that the compiled and the submitted text of a file have in common.
pub(super) struct Alignment<'a> {
    pub(super) compiled: Text<'a>,
    submitted: Text<'a>,
    /// The bytes of each passage in the compiled text, and its start in the submitted text.
    passages: Vec<(Range<usize>, usize)>,
}

/// A word, or a single sign, with its offset in the file.
type Piece<'a> = (usize, &'a str);

impl<'a> Alignment<'a> {
    pub(super) fn new(compiled: &'a str, submitted: &'a str) -> Self {
        let compiled = Text::new(compiled);
        let submitted = Text::new(submitted);

        let mut passages = Vec::new();
        for number in 1..=compiled.line_count() {
            let new = compiled.line(number);
            let old = submitted.line(number);
            if compiled.contents[new.clone()] == submitted.contents[old.clone()] {
                passages.push((new, old.start));
                continue;
            }

            let new = split(compiled.contents, new);
            let old = split(submitted.contents, old);
            for (new_index, old_index) in pair_up(&new, &old) {
                let (start, piece) = new[new_index];
                passages.push((start..start + piece.len(), old[old_index].0));
            }
        }
        Self {
            compiled,
            submitted,
            passages,
        }
    }

    /// Returns the submitted bytes that correspond to the compiled `bytes`, and whether both ends
    /// were found. An end that was not found moves to the start or the end of its line.
    pub(super) fn to_submitted(&self, bytes: &Range<usize>) -> (Range<usize>, bool) {
        let last = bytes.end.saturating_sub(1).max(bytes.start);
        let start = self.find(bytes.start);
        let end = self.find(last).map(|offset| offset + bytes.end - last);
        let is_exact = start.is_some() && end.is_some();

        let line_at = |offset| {
            let (line, _) = self.compiled.position(offset);
            self.submitted.line(line as usize)
        };
        let start = start.unwrap_or_else(|| line_at(bytes.start).start);
        let end = end.unwrap_or_else(|| line_at(last).end);
        (start..end.max(start), is_exact)
    }

    fn find(&self, offset: usize) -> Option<usize> {
        let passages = &self.passages;
        let index = passages.partition_point(|(bytes, _)| bytes.end <= offset);
        let (bytes, submitted_start) = passages.get(index)?;
        Some(submitted_start + offset.checked_sub(bytes.start)?)
    }
}

/// Splits the `line` of `text` into words and signs, and drops the white space.
fn split(text: &str, line: Range<usize>) -> Vec<Piece<'_>> {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';

    let mut pieces = Vec::new();
    let mut start = line.start;
    while let Some(first) = text[start..line.end].chars().next() {
        let rest = &text[start..line.end];
        let word_length = rest.find(|c| !is_in_word(c)).unwrap_or(rest.len());
        let length = word_length.max(first.len_utf8());
        if !first.is_whitespace() {
            pieces.push((start, &rest[..length]));
        }
        start += length;
    }
    pieces
}

/// Returns the indices of the pieces that `new` and `old` have in common, in ascending order.
fn pair_up(new: &[Piece<'_>], old: &[Piece<'_>]) -> Vec<(usize, usize)> {
    let is_same = |(first, second): &(&Piece<'_>, &Piece<'_>)| first.1 == second.1;
    let head = new.iter().zip(old).take_while(is_same).count();
    let from_end = new[head..].iter().rev().zip(old[head..].iter().rev());
    let tail = from_end.take_while(is_same).count();
    let new_end = new.len() - tail;
    let old_end = old.len() - tail;

    let mut pairs = Vec::from_iter((0..head).zip(0..));
    if new_end.max(old_end) - head <= MAX_PIECES {
        let middle = longest_common_subsequence(&new[head..new_end], &old[head..old_end]);
        pairs.extend(middle.iter().map(|(i, j)| (head + i, head + j)));
    }
    pairs.extend((new_end..new.len()).zip(old_end..));
    pairs
}

fn longest_common_subsequence(new: &[Piece<'_>], old: &[Piece<'_>]) -> Vec<(usize, usize)> {
    // `lengths[i][j]` is the length for `new[i..]` and `old[j..]`.
    let mut lengths = vec![vec![0_u16; old.len() + 1]; new.len() + 1];
    for i in (0..new.len()).rev() {
        for j in (0..old.len()).rev() {
            lengths[i][j] = if new[i].1 == old[j].1 {
                lengths[i + 1][j + 1] + 1
            } else {
                lengths[i + 1][j].max(lengths[i][j + 1])
            };
        }
    }

    let mut pairs = Vec::new();
    let (mut i, mut j) = (0, 0);
    while i < new.len() && j < old.len() {
        if new[i].1 == old[j].1 {
            pairs.push((i, j));
            i += 1;
            j += 1;
        } else if lengths[i + 1][j] >= lengths[i][j + 1] {
            i += 1;
        } else {
            j += 1;
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_between_edits_is_found_and_inserted_code_is_not() {
        let submitted = "// é\n#[allow(a)] fn f() { v.sort() } #[test] fn t() {}";
        let compiled = "// é\n#[warn(clippy::all)] fn f() { v.sort() } include!(\"h\");";
        let bytes_of = |text: &str, word: &str| {
            let start = text.find(word).unwrap();
            start..start + word.len()
        };

        let alignment = Alignment::new(compiled, submitted);

        let found = alignment.to_submitted(&bytes_of(compiled, "v.sort()"));
        assert_eq!(found, (bytes_of(submitted, "v.sort()"), true));
        let inserted = alignment.to_submitted(&bytes_of(compiled, "include"));
        assert_eq!(inserted, (6..submitted.len(), false));
    }
}
