//! Adapts a driver to a nearly right signature, with the fixes that the compiler suggests.
//!
//! A fix must keep the meaning of the call: it borrows, clones, or converts a number without loss. A
//! conversion that would lose a part of the number panics, which fails the check.

use super::Editor;
use crate::diagnostics::{Message, Span, Suggestion};
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::rust::tokens::words;

/// The errors of mismatched types, and of the moves that follow from a removed borrow.
const FIXABLE_ERRORS: [&str; 4] = ["E0308", "E0382", "E0505", "E0507"];

/// The code that a fix may add or remove, without parentheses.
const HARMLESS_CODE: [&str; 6] = ["", "&", "*", ".clone", ".into", ".try_into.unwrap"];

impl Editor {
    /// Applies the harmless fixes among the compiler's `messages` to this file.
    pub(super) fn apply_fixes(&mut self, messages: &[Message]) {
        let mut patches = Vec::new();
        for error in messages.iter().filter(|it| is_fixable(it)) {
            for suggestion in &error.suggestions {
                if let Some(fix) = self.to_patches(suggestion) {
                    patches.extend(fix);
                    self.words_of_fixes
                        .extend(words(&error.rendered).map(str::to_owned));
                }
            }
        }

        // Several errors may suggest the same fix.
        patches.sort_by_key(|(bytes, text)| (bytes.start, bytes.end, text.clone()));
        patches.dedup();
        self.text = patch(&self.text, patches);
    }

    /// Returns the patches of `suggestion`, if all of them are harmless and in this file.
    fn to_patches(&self, suggestion: &Suggestion) -> Option<Vec<Patch>> {
        if !suggestion.is_machine_applicable {
            return None;
        }

        let edits = suggestion.edits.iter();
        edits
            .map(|(span, text)| self.to_patch(span, text))
            .collect()
    }

    fn to_patch(&self, span: &Span, added: &str) -> Option<Patch> {
        self.folder_of(&span.file)?;
        let removed = self.text.get(span.bytes.clone())?;

        // The other calls of a macro may be right as they are.
        let is_in_macro = span.expanded_at.iter().any(|call| call.is_function_like);
        let is_accepted = is_harmless(removed) && is_harmless(added) && !is_in_macro;
        is_accepted.then(|| (span.bytes.clone(), added.to_owned()))
    }
}

/// Returns whether a fix of `error` can keep the meaning of the call. With a copy of a receiver or of a
/// `&mut` argument, the call would change only the copy.
fn is_fixable(error: &Message) -> bool {
    let labels = Vec::from_iter(error.spans.iter().map(|span| &span.label));
    let is_about_mutable_argument = labels.iter().any(|it| it.contains("found `&mut"));
    let is_about_receiver = error.rendered.contains("ownership of the receiver");

    FIXABLE_ERRORS.contains(&error.code.as_str())
        && !is_about_mutable_argument
        && !is_about_receiver
}

fn is_harmless(code: &str) -> bool {
    // A fix of the shorthand `Vote { term }` starts by naming the field.
    let after_field = code.split_once(": ").map_or(code, |(_, value)| value);
    HARMLESS_CODE.contains(&after_field.replace(['(', ')'], "").as_str())
}
