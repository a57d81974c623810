//! Source edits that preserve line numbers.

use std::ops::Range;

use syn::spanned::Spanned;

/// An edit of a source text: a byte range, and the text that replaces the range.
pub type Patch = (Range<usize>, String);

/// Returns the byte range of a syntax node, including attributes and doc comments.
pub fn bytes(piece: &impl Spanned) -> Range<usize> {
    piece.span().byte_range()
}

/// Returns the 1-based line of the byte at `offset` in `text`.
pub fn line_at(text: &str, offset: usize) -> usize {
    text[..offset].matches('\n').count() + 1
}

/// Replaces every character except newlines with a space.
pub fn blank(text: &str) -> String {
    text.chars()
        .map(|c| if c == '\n' { '\n' } else { ' ' })
        .collect()
}

/// Returns a replacement for `text` that keeps the line numbers of the code after it: `front`, then
/// as many newlines as `text` contains, then `back`.
pub fn instead(text: &str, front: &str, back: &str) -> String {
    let lines: String = text.chars().filter(|c| *c == '\n').collect();
    format!("{front}{lines}{back}")
}

/// Applies `patches` to `text`. A patch that starts inside another is skipped.
pub fn patch(text: &str, mut patches: Vec<Patch>) -> String {
    // Of two patches with the same start, the longer one comes first and wins.
    patches.sort_by_key(|(range, _)| (range.start, std::cmp::Reverse(range.end)));

    let mut patched = String::with_capacity(text.len());
    let mut copied = 0;
    for (range, replacement) in patches {
        if range.start < copied || range.end < range.start {
            continue;
        }

        patched.push_str(&text[copied..range.start]);
        patched.push_str(&replacement);
        copied = range.end;
    }

    patched.push_str(&text[copied..]);
    patched
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patches_apply_in_any_order_and_the_outer_one_wins() {
        let patches = vec![
            (8..9, "c".to_owned()),
            (0..5, "a".to_owned()),
            (2..3, "b".to_owned()),
        ];
        assert_eq!(patch("01234567_9", patches), "a567c9");
        assert_eq!(patch("ab", vec![(1..1, "x".to_owned())]), "axb");
    }

    #[test]
    fn blanking_keeps_lines() {
        assert_eq!(blank("é{\n  a\r\n}"), "  \n    \n ");
        assert_eq!(instead("a\nb\nc", "{ x ", "}"), "{ x \n\n}");
    }
}
