//! Disables the attributes that hide code from clippy and rustfmt, in the copy that they see.
//!
//! Each edit replaces a word by one of the same length, so all positions hold for the original.
//! `--force-warn` alone would not do: it also overrides the attributes with which macros such as
//! `tokio::main` excuse their own code, and clippy would still skip `#[cfg(not(clippy))]`.

use std::collections::BTreeSet;
use std::ops::Range;

use super::sources::words;
use super::tokens::{Tokens, with_lexer};

/// Takes the place of `rustfmt` in attributes.
pub const DISABLED_RUSTFMT: &str = "rustfmx";

/// Takes the place of `clippy`. The compiler ignores its attributes, and its `cfg` is not set.
const OTHER_TOOL: &str = "miri";

/// Decides whether the attribute at these bytes stays in force.
pub type Permission<'a> = &'a (dyn Fn(&Range<usize>) -> bool + Sync);

/// A file for clippy.
#[derive(Debug)]
pub struct Rewritten {
    /// The new text.
    pub text: String,
    /// The bytes of the attributes that were changed.
    pub attributes: Vec<Range<usize>>,
    /// Whether a macro could still build an `allow` or an `expect` from its words.
    pub may_suppress: bool,
}

/// Returns whether a text may define a macro, or select code without an attribute.
pub fn has_macros(text: &str) -> bool {
    words(text).any(|word| matches!(word, "macro_rules" | "cfg_select"))
}

/// Disables `allow`, `expect`, `cfg(clippy)`, clippy's own attributes and `automatically_derived`.
/// `crate_has_macros` is the result of [`has_macros`] for all files.
pub fn for_clippy(text: &str, crate_has_macros: bool, is_permitted: Permission<'_>) -> Rewritten {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut rewritten = Rewritten {
            text: text.to_owned(),
            attributes: Vec::new(),
            // The compiler may accept a text that our lexer does not.
            may_suppress: tokens.is_empty() && words(text).any(is_suppressing),
        };

        // The index after the macro call or definition that the loop is in.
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
            // A macro can put any word into an attribute.
            match tokens.word(at) {
                Some("clippy") if crate_has_macros => rewritten.replace(&tokens, at, OTHER_TOOL),
                Some(word) if crate_has_macros && at < macro_end => {
                    rewritten.may_suppress |= is_suppressing(word);
                }
                _ => {}
            }
            at += 1;
        }
        rewritten
    })
}

/// Disables `rustfmt::skip` in all its forms.
pub fn for_rustfmt(text: &str, is_permitted: Permission<'_>) -> String {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut edited = text.to_owned();

        let mut at = 0;
        while at < tokens.len() {
            let Some((_, end)) = tokens.attribute(at) else {
                at += 1;
                continue;
            };

            if !is_permitted(&bytes_of(&tokens, &(at..end))) {
                for word in at..end {
                    if matches!(tokens.word(word), Some("rustfmt" | "rustfmt_skip")) {
                        let bytes = tokens.bytes(word);
                        let disabled = text[bytes.clone()].replace("rustfmt", DISABLED_RUSTFMT);
                        edited.replace_range(bytes, &disabled);
                    }
                }
            }
            at = end;
        }
        edited
    })
}

impl Rewritten {
    /// Edits the attribute that consists of the tokens `code`, and whose name is at `name`.
    fn edit_attribute(
        &mut self,
        tokens: &Tokens,
        name: usize,
        code: Range<usize>,
        is_permitted: Permission<'_>,
    ) {
        // As in the build, since the file is often not uploaded.
        if tokens.word(name) == Some("doc") && tokens.word(name + 2) == Some("include_str") {
            self.replace(tokens, name + 2, "stringify");
        }

        let bytes = bytes_of(tokens, &code);
        if is_permitted(&bytes) {
            return;
        }

        let applied = applied_attributes(tokens, name);
        let mut is_changed = false;
        let mut at = name;
        while at < code.end {
            let is_applied = applied.contains(&at);
            let (replacement, next) = match tokens.word(at) {
                // The names of the lints stay as they are.
                Some("allow" | "expect" | "warn" | "deny" | "forbid") if is_applied => {
                    (Some("warn"), tokens.after(at + 1))
                }
                Some("automatically_derived") if is_applied => (Some("miri::derived"), at + 1),
                Some("clippy") => (Some(OTHER_TOOL), at + 1),
                Some(word) => {
                    // It is an argument of another attribute, which a macro could take apart.
                    self.may_suppress |= is_suppressing(word);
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

    /// Replaces the word at `at` by `word`, padded with spaces.
    fn replace(&mut self, tokens: &Tokens, at: usize, word: &str) {
        let bytes = tokens.bytes(at);
        let padded = format!("{word:width$}", width = bytes.len());
        self.text.replace_range(bytes, &padded);
    }
}

/// Returns the index `name` of an attribute's name, and those of the attributes in a `cfg_attr`.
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

/// If the `!` of a macro call or definition is at `at`, returns the index after its group.
fn end_of_macro(tokens: &Tokens, at: usize) -> Option<usize> {
    if !tokens.punct(at, '!') {
        return None;
    }

    let is_definition = at > 0 && tokens.word(at - 1) == Some("macro_rules");
    let open = if is_definition { at + 2 } else { at + 1 };
    tokens.group(open).map(|(_, close)| close + 1)
}

fn is_suppressing(word: &str) -> bool {
    matches!(word, "allow" | "expect")
}

fn bytes_of(tokens: &Tokens, code: &Range<usize>) -> Range<usize> {
    tokens.bytes(code.start).start..tokens.bytes(code.end - 1).end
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
        assert!(rewrite("macro_rules! m { () => {} } m!(allow);").may_suppress);
        assert!(!rewrite("macro_rules! m { () => {} } #[allow(a)] a.expect(b);").may_suppress);
        assert!(!rewrite("assert!(a.expect(b));").may_suppress);
    }
}
