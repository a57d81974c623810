//! Finds the bytes of a check's source file that a compiler error is about.
//!
//! An error has primary spans (`^^^`), secondary spans (`---`) and the spans of its notes. The
//! primary span may be in code that cannot be edited, such as the submission or the standard
//! library. The other spans then tell which part of the checks led to the error.

use std::ops::Range;

use super::Editor;
use crate::diagnostics::{Message, Place, Span};

/// A compiler error, with the bytes of one source file of the checks that the error is about.
pub(super) struct Hit<'m> {
    /// The compiler's message.
    pub(super) message: &'m Message,
    /// The byte ranges that caused the error.
    pub(super) places: Vec<Range<usize>>,
    /// The byte ranges of the error's secondary spans.
    pub(super) mentioned: Vec<Range<usize>>,
}

/// A span of a compiler message that lies in the file being edited.
#[derive(Clone)]
struct OwnPlace<'m> {
    /// The folder of the check sources, as the compiler spells it in this span.
    folder: &'m str,
    bytes: Range<usize>,
}

impl Editor {
    /// Returns whether `message` points into this file.
    pub(super) fn concerns(&self, message: &Message) -> bool {
        !self.locate(message, &[]).places.is_empty()
    }

    /// Finds the bytes of this file of the checks that a compiler `message` is about. Primary spans
    /// are preferred, then secondary spans, then the spans of notes.
    ///
    /// A message whose primary span is in another file of the checks gets no place here.
    /// `definitions` are the byte ranges of macro definitions. For a span inside one of these
    /// ranges, the place is the call of that macro.
    pub(super) fn locate<'m>(&self, message: &'m Message, definitions: &[Range<usize>]) -> Hit<'m> {
        let [primary_spans, secondary_spans, note_spans] = message.spans_by_weight();
        let secondary = self.places(&secondary_spans, definitions);

        let mut places = self.places(&primary_spans, definitions);
        if places.is_empty() {
            let fallback = if secondary.is_empty() {
                self.places(&note_spans, definitions)
            } else {
                secondary.clone()
            };

            // No primary span is in this file. An error in another file of the checks is handled
            // there.
            let is_in_other_file = fallback
                .iter()
                .any(|place| points_into(&primary_spans, place.folder));
            if !is_in_other_file {
                places = fallback;
            }
        }

        Hit {
            message,
            places: places.into_iter().map(|place| place.bytes).collect(),
            mentioned: secondary.into_iter().map(|place| place.bytes).collect(),
        }
    }

    /// Returns the place in this file of each of the `spans`, which come from a compiler message. A
    /// span that has no place here is left out. `definitions` are the byte ranges of macro
    /// definitions; a span inside one is placed at the macro's call.
    fn places<'m>(&self, spans: &[&'m Span], definitions: &[Range<usize>]) -> Vec<OwnPlace<'m>> {
        spans
            .iter()
            .filter_map(|span| self.place(span, definitions))
            .collect()
    }

    /// Returns the place of `span` in this file. If the span is elsewhere, returns the innermost
    /// macro call in this file that produced it.
    ///
    /// A place inside one of the macro `definitions` is skipped in favour of the macro's call.
    fn place<'m>(&self, span: &'m Span, definitions: &[Range<usize>]) -> Option<OwnPlace<'m>> {
        for (depth, Place { file, bytes, .. }) in span.places().enumerate() {
            let Some(folder) = self.folder_of(file) else {
                continue;
            };

            let has_caller = depth < span.expanded_at.len();
            let is_in_definition = definitions.iter().any(|whole| whole.contains(&bytes.start));
            if has_caller && is_in_definition {
                continue;
            }
            if self.text.get(bytes.clone()).is_some() {
                return Some(OwnPlace { folder, bytes });
            }
        }
        None
    }

    /// If the compiler's `path` names this file, returns the start of `path` up to and including
    /// the folder of the checks: `/tmp/runner/` for `/tmp/runner/driver/keys.rs`.
    pub(super) fn folder_of<'p>(&self, path: &'p str) -> Option<&'p str> {
        let folder = path.strip_suffix(&self.file)?;
        let above = if self.folder.is_empty() {
            folder
        } else {
            folder.strip_suffix('/')?.strip_suffix(&self.folder)?
        };
        let is_whole_name = above.is_empty() || above.ends_with('/');
        is_whole_name.then_some(folder)
    }
}

/// Returns whether one of `spans`, or a macro call that produced it, is in a file below `folder`.
fn points_into(spans: &[&Span], folder: &str) -> bool {
    spans
        .iter()
        .flat_map(|span| span.places())
        .any(|place| place.file.starts_with(folder))
}
