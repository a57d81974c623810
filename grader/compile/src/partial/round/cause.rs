//! Finds the reason to report for an error.
//!
//! If the submission lacks `Clock`, a helper that takes one is removed. The next round then fails
//! with ``cannot find function `helper` ``, which would mean nothing to the student. So an error
//! that involves a name which was removed earlier inherits the reason for that removal.

use std::ops::Range;

use super::Round;
use crate::diagnostics::Message;
use crate::partial::Loss;
use crate::partial::losses::MAX_MESSAGE_CHARS;
use crate::partial::parts::Part;

impl Round<'_> {
    /// Returns the reason to show the student for a compiler `error` at the bytes `place` of
    /// `part`, an item, method or field of the checks.
    ///
    /// The error may result from an earlier round, which removed a name that this code uses. The
    /// error would then mean nothing to the student, so the reason for that removal is returned
    /// instead.
    pub(super) fn cause(&self, part: &Part, place: &Range<usize>, error: &Message) -> Loss {
        let reasons_by_removed_name = &self.editor.causes;
        for name in quoted_names(error) {
            if let Some(inherited) = reasons_by_removed_name.get(name) {
                return inherited.clone();
            }
        }

        let mut line = extend_to_line(self.text, place);
        // A very long line is probably an expanded macro call with many unrelated items, so use
        // only the place of the error.
        if line.len() > MAX_MESSAGE_CHARS {
            line = place.clone();
        }

        // The message quotes no removed name. Look for a removed name in the code, nearest to the
        // error first.
        for surroundings in [place, &line, &part.whole] {
            for identifier in self.outline.identifiers.within(surroundings) {
                if let Some(inherited) = reasons_by_removed_name.get(&identifier.text) {
                    return inherited.clone();
                }
            }
        }

        // The error has a cause of its own. If it quotes no code, like `mismatched types`, append
        // the source line to show which API is involved.
        let own_reason = Loss::of(error);
        if error.text.contains('`') {
            own_reason
        } else {
            own_reason.seen_in(self.source(&line))
        }
    }
}

/// Returns the names between backticks in an error and its labels: `super` and `helper` for
/// ``unresolved import `super::helper` ``.
fn quoted_names(error: &Message) -> Vec<&str> {
    let mut texts = vec![&error.text];
    texts.extend(error.spans.iter().map(|span| &span.label));

    let mut names = Vec::new();
    for text in texts {
        // Every second piece is between a pair of backticks.
        for quoted in text.split('`').skip(1).step_by(2) {
            names.extend(quoted.split(|c: char| !c.is_alphanumeric() && c != '_'));
        }
    }
    names
}

/// Extends the byte range `place` in `text` to cover the whole of its first line.
fn extend_to_line(text: &str, place: &Range<usize>) -> Range<usize> {
    let line_start = match text[..place.start].rfind('\n') {
        Some(newline) => newline + 1,
        None => 0,
    };
    let line_end = match text[place.start..].find('\n') {
        Some(distance) => place.start + distance,
        None => text.len(),
    };
    line_start..line_end.max(place.end)
}
