//! Splits a `use` item into the names that it imports.

use std::ops::Range;

use super::tokens::{Kind, Tokens};

/// The most bytes of a path that are kept. Each import repeats the path before its braces.
const MAX_PATH_BYTES: usize = 200;

/// One name or glob that a `use` item imports.
#[derive(Debug, Clone)]
pub struct Import {
    /// The name that the import binds, which may be `_`, or `*` for a glob.
    pub name: String,
    /// The imported path, such as `std::io` or `std::io::*`.
    pub path: String,
    /// Whether the import has an `as`.
    pub is_renamed: bool,
    /// The byte range of the import's last token.
    pub last_token: Range<usize>,
}

impl Import {
    /// Returns the import as it is written after `use`, such as `std::io::Write as _`.
    pub fn to_code(&self) -> String {
        if self.is_renamed {
            return format!("{} as {}", self.path, self.name);
        }
        self.path.clone()
    }

    /// Returns a text that two imports share if one module cannot have both, or needs only one.
    pub fn binding(&self) -> String {
        match self.name.as_str() {
            "*" | "_" => self.to_code(),
            name => name.to_owned(),
        }
    }

    /// Returns the first segment of the path, such as `std`.
    pub fn root(&self) -> &str {
        let mut segments = self.path.trim_start_matches("::").split("::");
        segments.next().unwrap_or_default()
    }

    /// Returns the path without its last segment.
    pub fn parent(&self) -> &str {
        self.path.rsplit_once("::").map_or("", |(parent, _)| parent)
    }
}

/// Returns the imports in the tokens `code`, which follow the keyword `use`.
pub(super) fn read(tokens: &Tokens, code: Range<usize>) -> Vec<Import> {
    let mut imports = Vec::new();
    let mut path = String::new();
    // The length of `path` at each opening brace around the current token.
    let mut prefixes = Vec::new();

    for at in code {
        let is_renamed = tokens.keyword(at - 1) == Some("as");
        match tokens.kind(at) {
            Some(Kind::Open(..)) => prefixes.push(path.len()),
            Some(Kind::Close(_)) => drop(prefixes.pop()),
            Some(Kind::Punct(',', _)) => path.truncate(prefixes.last().copied().unwrap_or(0)),
            _ if is_renamed || tokens.keyword(at) == Some("as") => {}
            _ => path.extend(tokens.span(at).source_text()),
        }

        let is_name = tokens.word(at).is_some() || tokens.punct(at, '*');
        let is_last =
            tokens.is_end(at + 1) || tokens.punct(at + 1, ',') || tokens.punct(at + 1, ';');
        if !is_name || !is_last {
            continue;
        }

        // `use std::io::{self};` imports `std::io`.
        let kept = &path[..path.floor_char_boundary(MAX_PATH_BYTES)];
        let kept = kept.trim_end_matches("::self");
        let name = match tokens.word(at) {
            Some("self") => kept.rsplit(':').next(),
            word => word,
        };
        imports.push(Import {
            name: name.unwrap_or("*").to_owned(),
            path: kept.to_owned(),
            is_renamed,
            last_token: tokens.bytes(at),
        });
    }
    imports
}
