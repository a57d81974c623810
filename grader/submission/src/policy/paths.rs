//! Lists the paths in a file. A `use` tree such as `std::{fs, io}` yields one path per leaf.

use proc_macro2::Delimiter;

use crate::tokens::Tokens;

/// Number of leading segments that are kept. No rule needs more.
const MAX_SEGMENTS: usize = 4;

/// A path in an import, a type or an expression.
pub(super) struct Path<'t> {
    /// The leading segments, without `self` and `*`.
    pub segments: Vec<&'t str>,
    /// Index of the first token, or of the leaf in a `use` tree.
    pub at: usize,
    /// For an import, the name that it defines, or `*`.
    pub binding: Option<&'t str>,
}

/// Returns the paths in source order.
pub(super) fn list(tokens: &Tokens) -> Vec<Path<'_>> {
    let mut paths = Vec::new();
    // The end and the prefix of each enclosing group of a `use` tree.
    let mut groups: Vec<(usize, Vec<&str>)> = Vec::new();
    let (mut at, mut in_import) = (0, false);
    while at < tokens.len() {
        groups.pop_if(|(close, _)| *close <= at);
        let segment = |at| tokens.word(at).or(tokens.punct(at, '*').then_some("*"));
        let is_use = tokens.keyword(at) == Some("use");
        in_import = (in_import || is_use) && !tokens.punct(at, ';') && !tokens.punct(at, '<');
        if is_use || segment(at).is_none() || at > 0 && tokens.punct(at - 1, '.') {
            at += 1;
            continue;
        }
        let start = at;
        let mut segments = groups
            .last()
            .map(|(_, prefix)| prefix.clone())
            .unwrap_or_default();
        let mut name = segments.last().copied();
        while let Some(word) = segment(at) {
            if word != "self" {
                name = Some(word);
                if word != "*" && segments.len() < MAX_SEGMENTS {
                    segments.push(word);
                }
            }
            at += 1;
            if !tokens.separator(at) {
                break;
            }
            at += 2;
        }
        if in_import && let Some((Delimiter::Brace, close)) = tokens.group(at) {
            groups.push((close, segments));
            continue;
        }
        if in_import && tokens.keyword(at) == Some("as") {
            name = tokens.word(at + 1);
        }
        paths.push(Path {
            segments,
            at: start,
            binding: name.filter(|_| in_import),
        });
        if in_import && tokens.keyword(at) == Some("as") && name.is_some() {
            at += 2;
        }
    }
    paths
}
