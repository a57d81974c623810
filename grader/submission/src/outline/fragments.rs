//! Splits code into pieces that can be compared with the starter's, whatever their layout.

use std::ops::Range;

use proc_macro2::Delimiter;

use super::definitions::{self, Definition};
use crate::tokens::{AttributeStyle, Kind, Tokens};

/// The macros that stand for code which is yet to be written.
const PLACEHOLDERS: [&str; 3] = ["todo", "unimplemented", "panic"];

/// The keywords of the items that a finding about their signature can span whole.
const ITEM_KEYWORDS: [&str; 6] = ["fn", "impl", "struct", "enum", "trait", "mod"];

/// An attribute, or the code between braces, semicolons and the commas of fields or match arms.
#[derive(Debug)]
pub struct Fragment {
    /// Its role.
    pub kind: FragmentKind,
    /// Its text in the file.
    pub bytes: Range<usize>,
    /// The path of the definition that it is part of. Empty if there is none.
    pub scope: String,
    /// Its scope and its tokens.
    pub exact: String,
    /// Like `exact`, without the names of parameters. That of an outer attribute ends with the key
    /// of the code that it applies to.
    pub key: String,
}

/// The role of a fragment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FragmentKind {
    /// An attribute other than `derive`, or a line of documentation.
    Attribute,
    /// The start of an item, up to its body.
    Signature,
    /// A part of a `use` declaration.
    Import,
    /// A call of `todo!` or a similar macro.
    Placeholder,
    /// Any other code.
    Code,
}

struct Splitter<'a> {
    tokens: &'a Tokens,
    definitions: &'a [Definition],
    fragments: Vec<Fragment>,
    /// The indices in `fragments` of the attributes that apply to the next code.
    pending_attributes: Vec<usize>,
    /// The index of the `;` of the latest `use` declaration.
    import_end: usize,
}

/// Returns the fragments of a file with these `definitions`.
pub(super) fn split(tokens: &Tokens, definitions: &[Definition]) -> Vec<Fragment> {
    let mut splitter = Splitter {
        tokens,
        definitions,
        fragments: Vec::new(),
        pending_attributes: Vec::new(),
        import_end: 0,
    };

    let mut enclosing = Vec::new();
    let mut start = 0;
    let mut at = 0;
    while at < tokens.len() {
        if let Some((name, end)) = tokens.attribute(at) {
            splitter.add_code(start..at);
            splitter.add_attribute(name, at..end);
            start = end;
            at = end;
            continue;
        }

        match tokens.kind(at) {
            Some(Kind::Open(delimiter, _)) => enclosing.push(*delimiter),
            Some(Kind::Close(_)) => drop(enclosing.pop()),
            _ => {}
        }
        let is_in_block = matches!(enclosing.last(), None | Some(Delimiter::Brace));
        let end = match tokens.kind(at) {
            Some(Kind::Open(Delimiter::Brace, _) | Kind::Close(Delimiter::Brace)) => Some(at),
            Some(Kind::Punct(',', _)) if is_in_block => Some(at),
            // A semicolon changes the meaning of an expression, so it is part of it.
            Some(Kind::Punct(';', _)) if is_in_block && start < at => Some(at + 1),
            Some(Kind::Punct(';', _)) if is_in_block => Some(at),
            _ => None,
        };

        at += 1;
        if let Some(end) = end {
            splitter.add_code(start..end);
            start = at;
        }
    }
    splitter.add_code(start..at);
    splitter.fragments
}

impl Splitter<'_> {
    fn add_attribute(&mut self, name: usize, code: Range<usize>) {
        let name = self.tokens.word(name);
        let is_outer = self.tokens.attribute_style(code.start) == AttributeStyle::Outer;
        if is_outer && name != Some("doc") {
            self.pending_attributes.push(self.fragments.len());
        }

        let kind = match name {
            Some("derive") => FragmentKind::Code,
            _ => FragmentKind::Attribute,
        };
        self.fragments.push(self.describe(kind, code));
    }

    fn add_code(&mut self, code: Range<usize>) {
        if code.is_empty() {
            return;
        }

        let tokens = self.tokens;
        let is_keyword = |at| {
            tokens
                .keyword(at)
                .is_some_and(|it| ITEM_KEYWORDS.contains(&it))
        };
        let has_body = matches!(tokens.group(code.end), Some((Delimiter::Brace, _)));
        // A signature with several type parameters ends at the first comma.
        let is_cut = tokens.punct(code.end, ',');
        let first_word = tokens.word(code.start).unwrap_or_default();

        // In `pub use`, the declaration may be all that an exercise asks for.
        if tokens.keyword(code.start) == Some("use") {
            let mut rest = tokens.siblings(code.start);
            self.import_end = rest.find(|at| tokens.punct(*at, ';')).unwrap_or(code.end);
        }

        let kind = if code.start < self.import_end {
            FragmentKind::Import
        } else if PLACEHOLDERS.contains(&first_word) && tokens.punct(code.start + 1, '!') {
            FragmentKind::Placeholder
        } else if (has_body || is_cut) && code.clone().any(is_keyword) {
            FragmentKind::Signature
        } else {
            FragmentKind::Code
        };

        let fragment = self.describe(kind, code);
        // A digest keeps the keys short, however many attributes a long fragment has.
        let digest = blake3::hash(fragment.key.as_bytes()).to_hex();
        for index in self.pending_attributes.drain(..) {
            self.fragments[index].key += digest.as_str();
        }
        self.fragments.push(fragment);
    }

    fn describe(&self, kind: FragmentKind, code: Range<usize>) -> Fragment {
        let tokens = self.tokens;
        let bytes = tokens.bytes(code.start).start..tokens.bytes(code.end - 1).end;
        let definition = definitions::find(self.definitions, bytes.end.saturating_sub(1));
        let scope = definition.map(Definition::path).unwrap_or_default();

        let mut exact = format!("{scope}\n");
        let mut key = exact.clone();
        for at in code {
            // Rustfmt adds and removes the last comma of a list.
            if tokens.punct(at, ',') && tokens.is_end(at + 1) {
                continue;
            }

            let text = spell(tokens, at) + " ";
            exact += &text;
            if kind != FragmentKind::Signature || !is_parameter_name(tokens, at) {
                key += &text;
            }
        }

        Fragment {
            kind,
            bytes,
            scope,
            exact,
            key,
        }
    }
}

/// Returns whether a token of a signature is the name of a parameter, or the `mut` before it.
fn is_parameter_name(tokens: &Tokens, at: usize) -> bool {
    let name = match tokens.keyword(at) {
        Some("mut") => at + 1,
        _ => at,
    };
    tokens.word(name).is_some() && tokens.punct(name + 1, ':') && !tokens.separator(name + 1)
}

fn spell(tokens: &Tokens, at: usize) -> String {
    match tokens.kind(at) {
        Some(Kind::Word { name: text, .. } | Kind::Literal(text)) => text.to_string(),
        Some(Kind::Punct(punct, _)) => punct.to_string(),
        Some(Kind::Open(delimiter, _)) => format!("<{delimiter:?}"),
        Some(Kind::Close(_)) => "/>".to_owned(),
        Some(Kind::Var) => "$".to_owned(),
        Some(Kind::Lifetime) | None => "'".to_owned(),
    }
}
