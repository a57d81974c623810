//! Finds unsafe code in attributes and in exported macros.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::Delimiter;

use super::rules;
use crate::tokens::Tokens;
use moulinette_model::locale::msg;
use moulinette_model::verdict::Finding;

/// Returns a finding for the first `unsafe(..)` in a file, as in `#[unsafe(no_mangle)]`.
pub(super) fn find_attribute(file: &str, tokens: &Tokens) -> Option<Finding> {
    for at in 0..tokens.len() {
        let has_arguments = matches!(tokens.group(at + 1), Some((Delimiter::Parenthesis, _)));
        if tokens.keyword(at) == Some("unsafe") && has_arguments {
            let subject = msg!("policy-unsafe-attribute");
            return Some(rules::UNSAFE.finding(file, tokens.position(at), subject));
        }
    }
    None
}

/// Returns a finding for each exported macro of `file` that has unsafe code. The compiler does not
/// report such code, because the macro is expanded in the crates of the tests, and with their `cfg`
/// options.
///
/// The macros are therefore found in `enabled`, the tokens that the library's `cfg` keeps, but
/// their bodies are read from `all`, which has every token of the file.
pub(super) fn find_in_exported_macros(file: &str, enabled: &Tokens, all: &Tokens) -> Vec<Finding> {
    let exported = exported_macros(enabled);

    let mut findings = Vec::new();
    // A macro inside another was searched together with the outer macro.
    let mut searched_to = 0;
    for at in 0..all.len() {
        let is_exported =
            all.word(at) == Some("macro_rules") && exported.contains(&all.position(at));
        // The body follows `macro_rules`, `!` and the name.
        let open = at + 3;
        if is_exported
            && at >= searched_to
            && let Some((_, close)) = all.group(open)
        {
            findings.extend(find_in_body(file, all, open..close));
            searched_to = close;
        }
    }
    findings
}

/// Returns the line and column of each `macro_rules` that follows a `macro_export`. Unlike a token
/// index, a line and a column do not change when other tokens are removed.
fn exported_macros(tokens: &Tokens) -> BTreeSet<(u32, u32)> {
    let mut positions = BTreeSet::new();
    let mut follows_export = false;
    for at in 0..tokens.len() {
        match tokens.word(at) {
            Some("macro_export") => follows_export = true,
            Some("macro_rules") if follows_export => {
                positions.insert(tokens.position(at));
                follows_export = false;
            }
            _ => {}
        }
    }
    positions
}

/// Returns a finding for the first `unsafe` in the token range `body` of a macro. An attribute such
/// as `no_mangle` counts too, although older editions allow it without `unsafe`.
fn find_in_body(file: &str, tokens: &Tokens, body: Range<usize>) -> Option<Finding> {
    for at in body {
        let Some(word) = tokens.keyword(at) else {
            continue;
        };

        // The name of an attribute follows `#` and `[`.
        let is_unsafe_attribute = matches!(word, "no_mangle" | "export_name" | "link_section")
            && tokens.attribute(at - 2).is_some();
        if word == "unsafe" || is_unsafe_attribute {
            let subject = msg!("policy-unsafe-macro", word = word);
            return Some(rules::UNSAFE.finding(file, tokens.position(at), subject));
        }
    }
    None
}
