//! Disables the attributes that hide code from clippy and rustfmt, in the copy that the tools see.
//!
//! Each edit replaces a word with a text of the same length, so every position that a tool reports
//! also holds for the student's original file.
//!
//! The flag `--force-warn` alone would not be enough. It also overrides the attributes with which
//! macros such as `tokio::main` excuse their own code, and clippy would still skip the code under
//! `#[cfg(not(clippy))]`.

use std::collections::BTreeSet;
use std::ops::Range;

use super::sources::words;
use super::tokens::{Tokens, with_lexer};

/// The word that replaces `rustfmt` in an attribute, so that rustfmt does not recognise the
/// attribute.
pub const DISABLED_RUSTFMT: &str = "rustfmx";

/// The word that replaces `clippy` in the submission's attributes, so that they cannot silence
/// clippy. The code still compiles: the compiler ignores attributes such as `miri::anything`, and
/// `cfg(miri)` is false.
const OTHER_TOOL: &str = "miri";

/// A function that is given the byte range of an attribute in its file, and returns whether the
/// attribute may stay in force.
pub type Permission<'a> = &'a (dyn Fn(&Range<usize>) -> bool + Sync);

/// The copy of a file that clippy sees.
#[derive(Debug)]
pub struct Rewritten {
    /// The text with the attributes disabled.
    pub text: String,
    /// The byte ranges of the attributes that were changed.
    pub attributes: Vec<Range<usize>>,
    /// Whether the file still has the word `allow` or `expect` in a place from which a macro could
    /// build an attribute.
    pub may_still_suppress: bool,
}

/// Returns whether `text` may define a macro or call `cfg_select!`. Both can hide code from clippy
/// without a visible attribute.
pub fn has_macros(text: &str) -> bool {
    words(text).any(|word| matches!(word, "macro_rules" | "cfg_select"))
}

/// Returns a copy of the student's source `text` in which no attribute hides code from clippy.
/// `is_permitted` is given the byte range of each attribute, and can exempt the attribute. All
/// positions in the text stay the same.
///
/// This disables `allow`, `expect`, `cfg(clippy)`, `automatically_derived` and clippy's own
/// attributes. `crate_has_macros` says whether any file of the crate may define a macro; see
/// [`has_macros`].
pub fn for_clippy(text: &str, crate_has_macros: bool, is_permitted: Permission<'_>) -> Rewritten {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut rewritten = Rewritten {
            text: text.to_owned(),
            attributes: Vec::new(),
            // The compiler may accept a text in which our lexer finds no tokens.
            may_still_suppress: tokens.is_empty() && words(text).any(is_suppressing),
        };

        // The token index after the macro call or definition that the loop is in.
        let mut macro_end = 0;
        let mut at = 0;
        while at < tokens.len() {
            if let Some((name, end)) = tokens.attribute(at) {
                rewritten.edit_attribute(&tokens, name, at..end, is_permitted);
                at = end;
                continue;
            }

            if let Some(end) = end_of_macro(&tokens, at) {
                macro_end = macro_end.max(end);
            }

            // A macro of the crate can put any word into an attribute. So replace the word `clippy`
            // everywhere with the name of a harmless tool. An `allow` or `expect` inside a macro
            // stays unchanged, but sets `may_still_suppress`.
            match tokens.word(at) {
                Some("clippy") if crate_has_macros => rewritten.replace(&tokens, at, OTHER_TOOL),
                Some(word) if crate_has_macros && at < macro_end => {
                    rewritten.may_still_suppress |= is_suppressing(word);
                }
                _ => {}
            }
            at += 1;
        }
        rewritten
    })
}

/// Returns a copy of `text` in which no attribute such as `rustfmt::skip` hides code from rustfmt,
/// unless `is_permitted` accepts the attribute.
pub fn for_rustfmt(text: &str, is_permitted: Permission<'_>) -> String {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut edited = text.to_owned();

        let mut at = 0;
        while at < tokens.len() {
            let Some((_name, end)) = tokens.attribute(at) else {
                at += 1;
                continue;
            };

            let attribute = at..end;
            if !is_permitted(&tokens.bytes_of(&attribute)) {
                disable_rustfmt_attribute(&mut edited, &tokens, attribute);
            }
            at = end;
        }
        edited
    })
}

/// Replaces `rustfmt` with [`DISABLED_RUSTFMT`] in the `attribute` of `text`, which is given as a
/// range of `tokens`.
fn disable_rustfmt_attribute(text: &mut String, tokens: &Tokens, attribute: Range<usize>) {
    for at in attribute {
        if matches!(tokens.word(at), Some("rustfmt" | "rustfmt_skip")) {
            let bytes = tokens.bytes(at);
            let disabled = text[bytes.clone()].replace("rustfmt", DISABLED_RUSTFMT);
            text.replace_range(bytes, &disabled);
        }
    }
}

impl Rewritten {
    /// Edits one attribute in this copy of a file, so that the attribute hides nothing from clippy.
    /// `code` is the attribute's token range, and `name` is the token index of its name.
    ///
    /// Lint levels such as `allow` become `warn`, and `clippy` and `automatically_derived` are
    /// replaced with names that have no effect. An attribute whose byte range `is_permitted`
    /// accepts stays in force.
    fn edit_attribute(
        &mut self,
        tokens: &Tokens,
        name: usize,
        code: Range<usize>,
        is_permitted: Permission<'_>,
    ) {
        // The file in `doc = include_str!(..)` is often not uploaded, so it is not read. The build
        // makes the same edit.
        let value = name + 2;
        if tokens.word(name) == Some("doc") && tokens.word(value) == Some("include_str") {
            self.replace(tokens, value, "stringify");
        }

        let bytes = tokens.bytes_of(&code);
        if is_permitted(&bytes) {
            return;
        }

        // Find the token indices that name an attribute: `name` itself, and the attributes inside a
        // `cfg_attr`. Any other word is only an argument.
        let applied = applied_attributes(tokens, name);
        let mut is_changed = false;
        let mut at = name;
        while at < code.end {
            let is_applied = applied.contains(&at);

            // Choose the new text for this token, if any, and the token to continue with.
            let (replacement, next) = match tokens.word(at) {
                // Skip the list of lints, so that `clippy` stays in a name such as `clippy::all`.
                Some("allow" | "expect" | "warn" | "deny" | "forbid") if is_applied => {
                    (Some("warn"), tokens.after(at + 1))
                }

                // The compiler ignores attributes such as `miri::derived`.
                Some("automatically_derived") if is_applied => (Some("miri::derived"), at + 1),
                Some("clippy") => (Some(OTHER_TOOL), at + 1),
                Some(word) => {
                    // The word is an argument of an attribute, which a macro could take apart. If
                    // the word is `allow` or `expect`, record that a suppression may remain.
                    self.may_still_suppress |= is_suppressing(word);
                    (None, at + 1)
                }
                None => (None, at + 1),
            };

            if let Some(replacement) = replacement {
                self.replace(tokens, at, replacement);
                is_changed = true;
            }
            at = next;
        }

        if is_changed {
            self.attributes.push(bytes);
        }
    }

    /// Replaces the token at `at` with `word`, padded with spaces to the same length.
    fn replace(&mut self, tokens: &Tokens, at: usize, word: &str) {
        let bytes = tokens.bytes(at);
        let padded = format!("{word:width$}", width = bytes.len());
        self.text.replace_range(bytes, &padded);
    }
}

/// Returns the token index of the name of each attribute that may take effect: `name` itself, and
/// if that is a `cfg_attr`, the attributes inside it at any depth.
fn applied_attributes(tokens: &Tokens, name: usize) -> BTreeSet<usize> {
    let mut applied = BTreeSet::new();
    let mut pending = vec![name];
    while let Some(at) = pending.pop() {
        applied.insert(at);
        if tokens.word(at) == Some("cfg_attr") {
            // The first argument is the predicate.
            pending.extend(tokens.list_items(at + 1).skip(1));
        }
    }
    applied
}

/// If the `!` of a macro call or of a `macro_rules!` is at `at`, returns the index after the
/// macro's closing bracket.
fn end_of_macro(tokens: &Tokens, at: usize) -> Option<usize> {
    if !tokens.punct(at, '!') {
        return None;
    }

    let is_definition = at > 0 && tokens.word(at - 1) == Some("macro_rules");
    let open = if is_definition { at + 2 } else { at + 1 };
    tokens.group(open).map(|(_, close)| close + 1)
}

/// Returns whether `word` is the name of an attribute that silences a lint.
fn is_suppressing(word: &str) -> bool {
    matches!(word, "allow" | "expect")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rewrite(text: &str) -> Rewritten {
        for_clippy(text, has_macros(text), &|_| false)
    }

    #[test]
    fn attributes_are_disabled_without_moving_any_code() {
        for (code, expected) in [
            (
                "/* é */ #![allow(clippy::all)]",
                "/* é */ #![warn (clippy::all)]",
            ),
            (
                "#[cfg_attr(clippy, expect(a))]",
                "#[cfg_attr(miri  , warn  (a))]",
            ),
            ("#[clippy::msrv = \"1.0\"]", "#[miri  ::msrv = \"1.0\"]"),
            (
                "let clippy = a.expect(\"\");",
                "let clippy = a.expect(\"\");",
            ),
        ] {
            assert_eq!(rewrite(code).text, expected);
        }
    }

    #[test]
    fn only_words_that_a_macro_can_use_may_suppress() {
        assert!(rewrite("macro_rules! m { () => {} } m!(allow);").may_still_suppress);
        assert!(
            !rewrite("macro_rules! m { () => {} } #[allow(a)] a.expect(b);").may_still_suppress
        );
        assert!(!rewrite("assert!(a.expect(b));").may_still_suppress);
    }
}
