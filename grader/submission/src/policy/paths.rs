//! Lists the paths in a file. A `use` tree such as `std::{fs, io}` yields one path per leaf.

use proc_macro2::Delimiter;

use crate::tokens::Tokens;

/// The number of leading segments of a path that are kept. No policy rule needs more.
const MAX_SEGMENTS: usize = 4;

/// A path in an import, a type or an expression.
pub(super) struct Path<'t> {
    /// The leading segments, without `self` and `*`.
    pub(super) segments: Vec<&'t str>,
    /// The index of the path's first token. In a `use` tree, this is the first token of the leaf.
    pub(super) at: usize,
    /// For an import, the name that the import defines, or `*` for a glob.
    pub(super) binding: Option<&'t str>,
}

/// The braces of a `use` tree, such as those of `std::{fs, io}`.
struct UseGroup<'t> {
    /// The index of the closing brace.
    close: usize,
    /// The segments before the braces, which start every path inside.
    prefix: Vec<&'t str>,
}

/// The segments of a path, which `::` joins.
struct Segments<'t> {
    /// The first segments, without `self` and `*`, as in [`Path::segments`].
    leading: Vec<&'t str>,
    /// The last segment that is not `self`. An import defines this name.
    last: Option<&'t str>,
    /// The index of the token after the last segment.
    end: usize,
}

/// Returns the Rust paths in a file, in source order, so that the policy can find uses of
/// restricted items. Any word counts as a path, unless it follows a `.`. A `use` tree such as
/// `std::{fs, io}` yields one path for each leaf.
pub(super) fn list(tokens: &Tokens) -> Vec<Path<'_>> {
    let mut paths = Vec::new();
    // The braces of `use` trees that enclose the current token, innermost last.
    let mut groups: Vec<UseGroup<'_>> = Vec::new();
    let mut is_in_import = false;
    let mut at = 0;
    while at < tokens.len() {
        // Leave the innermost braces once their end is reached.
        groups.pop_if(|group| group.close <= at);

        let is_use = tokens.keyword(at) == Some("use");
        if is_use {
            is_in_import = true;
        } else if tokens.punct(at, ';') || tokens.punct(at, '<') {
            // A `;` ends an import. A `<` shows that this was the bound `use<'a>`, not an import.
            is_in_import = false;
        }

        let is_field_or_method = at > 0 && tokens.punct(at - 1, '.');
        let starts_path = !is_use && !is_field_or_method && segment(tokens, at).is_some();
        if !starts_path {
            at += 1;
            continue;
        }

        let start = at;
        let prefix = groups.last().map(|group| group.prefix.clone());
        let segments = read_segments(tokens, start, prefix.unwrap_or_default());
        at = segments.end;

        // In an import, braces may follow, as in `std::{fs, io}`. The segments are then only the
        // prefix of the paths inside. Otherwise, the path is complete and defines a name, its
        // binding: `fs` for `use std::fs;`, and `files` for `use std::fs as files;`.
        let mut binding = None;
        if is_in_import {
            if let Some((Delimiter::Brace, close)) = tokens.group(at) {
                groups.push(UseGroup {
                    close,
                    prefix: segments.leading,
                });
                continue;
            }
            (binding, at) = read_binding(tokens, &segments);
        }
        paths.push(Path {
            segments: segments.leading,
            at: start,
            binding,
        });
    }
    paths
}

/// Returns the word or the `*` at `at`.
fn segment(tokens: &Tokens, at: usize) -> Option<&str> {
    if tokens.punct(at, '*') {
        Some("*")
    } else {
        tokens.word(at)
    }
}

/// Reads the segments of the path that begins at the token index `start`. `prefix` has the segments
/// before the enclosing braces of a `use` tree, such as `std` in `std::{fs, io}`.
///
/// `leading` gets the first `MAX_SEGMENTS` segments, without `self` and `*`. `last` is the final
/// segment other than `self`. For `std::io::*`, `leading` is `["std", "io"]` and `last` is `*`.
fn read_segments<'t>(tokens: &'t Tokens, start: usize, prefix: Vec<&'t str>) -> Segments<'t> {
    let mut last = prefix.last().copied();
    let mut leading = prefix;
    let mut at = start;
    while let Some(word) = segment(tokens, at) {
        if word != "self" {
            last = Some(word);
            if word != "*" && leading.len() < MAX_SEGMENTS {
                leading.push(word);
            }
        }

        at += 1;
        if !tokens.separator(at) {
            break;
        }
        // `::` is two tokens.
        at += 2;
    }
    Segments {
        leading,
        last,
        end: at,
    }
}

/// Returns the name that an import of `segments` defines, and the index after any `as name`.
fn read_binding<'t>(tokens: &'t Tokens, segments: &Segments<'t>) -> (Option<&'t str>, usize) {
    let end = segments.end;
    if tokens.keyword(end) != Some("as") {
        return (segments.last, end);
    }

    match tokens.word(end + 1) {
        Some(alias) => (Some(alias), end + 2),
        None => (None, end),
    }
}
