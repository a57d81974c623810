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

/// Returns the unsafe code in the exported macros of a file. The compiler does not lint it, because
/// it is expanded in the tests' crates, and with their `cfg`. So the macros are taken from the
/// `enabled` tokens, but their bodies from `all`.
pub(super) fn find_in_exported_macros(file: &str, enabled: &Tokens, all: &Tokens) -> Vec<Finding> {
    let exported = exported_macros(enabled);

    let mut findings = Vec::new();
    for at in 0..all.len() {
        let is_exported =
            all.word(at) == Some("macro_rules") && exported.contains(&all.position(at));
        // The body follows `macro_rules`, `!` and the name.
        let open = at + 3;
        if is_exported
            && let Some((_, close)) = all.group(open)
            && let Some(finding) = find_in_body(file, all, open..close)
        {
            findings.push(finding);
        }
    }
    findings
}

/// Returns the line and column of each `macro_rules` that follows a `macro_export`. Unlike an
/// index, they do not change when other tokens are removed.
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

/// Returns a finding for the first `unsafe` in a macro's `body`, or for an attribute that needs
/// none in older editions.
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
