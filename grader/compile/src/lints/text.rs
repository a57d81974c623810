//! Converts between the byte offsets of a text and its lines and columns.

use std::ops::Range;

/// A text with an index of its lines and characters.
pub(super) struct Text<'a> {
    pub(super) contents: &'a str,
    line_starts: Vec<usize>,
    /// The offset of each character. Empty if all characters have one byte.
    char_starts: Vec<usize>,
}

impl<'a> Text<'a> {
    pub(super) fn new(contents: &'a str) -> Self {
        let mut line_starts = vec![0];
        line_starts.extend(contents.match_indices('\n').map(|(offset, _)| offset + 1));

        let mut char_starts = Vec::new();
        if !contents.is_ascii() {
            char_starts.extend(contents.char_indices().map(|(offset, _)| offset));
        }
        Self {
            contents,
            line_starts,
            char_starts,
        }
    }

    /// Returns the line and the column of the byte at `offset`. Both count from 1.
    pub(super) fn position(&self, offset: usize) -> (u32, u32) {
        let offset = self.contents.floor_char_boundary(offset);
        let line = self.line_starts.partition_point(|start| *start <= offset);
        let column = self.chars_before(offset) - self.chars_before(self.line_starts[line - 1]) + 1;
        (line as u32, column as u32)
    }

    /// Returns the offset of the character at this line and column, which count from 1.
    pub(super) fn offset(&self, (line, column): (usize, usize)) -> usize {
        let index = self.chars_before(self.line(line).start) + column.saturating_sub(1);
        if self.char_starts.is_empty() {
            return index.min(self.contents.len());
        }
        let start = self.char_starts.get(index);
        start.copied().unwrap_or(self.contents.len())
    }

    fn chars_before(&self, offset: usize) -> usize {
        if self.char_starts.is_empty() {
            return offset;
        }
        self.char_starts.partition_point(|start| *start < offset)
    }

    /// Returns the byte range of the line `number`, without its line break. Lines count from 1. For
    /// a line beyond the end of the text, the range is empty.
    pub(super) fn line(&self, number: usize) -> Range<usize> {
        let length = self.contents.len();
        let start = self.line_starts.get(number.saturating_sub(1));
        let end = self.line_starts.get(number.max(1)).map(|next| next - 1);
        start.copied().unwrap_or(length)..end.unwrap_or(length)
    }

    /// Returns the number of lines.
    pub(super) fn line_count(&self) -> usize {
        self.line_starts.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_count_characters() {
        let text = Text::new("é\n∑a b");

        assert_eq!(text.position(6), (2, 2));
        assert_eq!(text.offset((2, 2)), 6);
        assert_eq!(text.offset((9, 9)), 9);
    }
}
