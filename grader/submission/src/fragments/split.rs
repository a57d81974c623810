//! Splits code into pieces that can be compared with the starter's, whatever their layout.

use std::ops::Range;

use proc_macro2::Delimiter;

use super::closures::Closures;
use super::definitions::{self, Definition};
use crate::tokens::{AttributeStyle, Kind, Tokens};

/// The macros that stand for code which is yet to be written.
const PLACEHOLDERS: [&str; 3] = ["todo", "unimplemented", "panic"];

/// The keywords of the items that have a signature. A lint's finding about such a signature can
/// span the whole item.
const ITEM_KEYWORDS: [&str; 6] = ["fn", "impl", "struct", "enum", "trait", "mod"];

/// The keywords that leave a block. Rustfmt may add or remove the semicolon after such a statement.
const JUMPS: [&str; 3] = ["break", "continue", "return"];

/// A small piece of code: one attribute, or the code between two separators. The separators are
/// braces, semicolons, and the commas between fields or match arms. The body of a closure or of a
/// match arm is split as if it had braces, since rustfmt adds and removes those braces.
#[derive(Debug)]
pub struct Fragment {
    /// The role of the fragment in the code.
    pub kind: FragmentKind,
    /// The byte range of the fragment in the file.
    pub bytes: Range<usize>,
    /// The name of the definition around the fragment, such as `List::push`. Empty outside all
    /// definitions.
    pub scope: String,
    /// The name of the enclosing definition and the tokens of the fragment, as a text that does not
    /// depend on layout or comments.
    pub exact: String,
    /// The same text as `exact`, but without the names of parameters, which students may change.
    /// The key of an outer attribute ends with a digest of the code that the attribute applies to.
    pub key: String,
    /// Whether the fragment seems to be part of a build without tests.
    pub is_enabled: bool,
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

/// Collects the fragments of one file.
struct Splitter<'a> {
    tokens: &'a Tokens,
    definitions: &'a [Definition],
    is_enabled: &'a dyn Fn(usize) -> bool,
    fragments: Vec<Fragment>,
    /// The indices in `fragments` of the attributes that apply to the next code.
    pending_attributes: Vec<usize>,
    /// The token index of the `;` of the latest `use` declaration.
    import_end: usize,
}

/// Splits the `tokens` of a file into fragments, which lints compare with the starter's. A fragment
/// is one attribute, or the code between two separators: braces, semicolons, and the commas between
/// fields or match arms.
///
/// `definitions` are the functions and other named items of the file. Each fragment records the
/// definition around it. `is_enabled` says whether the token with an index is part of a build
/// without tests.
pub(super) fn split(
    tokens: &Tokens,
    definitions: &[Definition],
    is_enabled: &dyn Fn(usize) -> bool,
) -> Vec<Fragment> {
    let mut splitter = Splitter {
        tokens,
        definitions,
        is_enabled,
        fragments: Vec::new(),
        pending_attributes: Vec::new(),
        import_end: 0,
    };

    // The delimiters of the groups around the current token, the innermost last.
    let mut enclosing = Vec::new();
    let mut closures = Closures::default();
    let mut fragment_start = 0;
    let mut at = 0;
    while at < tokens.len() {
        if let Some((name, end)) = tokens.attribute(at) {
            splitter.add_code(fragment_start..at);
            splitter.add_attribute(name, at..end);
            fragment_start = end;
            at = end;
            continue;
        }

        let starts_arm = at >= 2 && tokens.punct(at - 2, '=') && tokens.punct(at - 1, '>');
        let borders_closure = closures.advance(tokens, at, enclosing.len());
        if starts_arm || borders_closure {
            splitter.add_code(fragment_start..at);
            fragment_start = at;
        }

        match tokens.kind(at) {
            Some(Kind::Open(delimiter, _)) => enclosing.push(*delimiter),
            Some(Kind::Close(_)) => drop(enclosing.pop()),
            _ => {}
        }

        if is_separator(tokens, at, enclosing.last()) {
            // A semicolon changes the meaning of the expression before it, so it belongs to that
            // fragment. Other separators belong to no fragment.
            let is_jump = JUMPS.contains(&tokens.keyword(fragment_start).unwrap_or_default());
            let ends_expression = tokens.punct(at, ';') && fragment_start < at && !is_jump;
            let end = if ends_expression { at + 1 } else { at };
            splitter.add_code(fragment_start..end);
            fragment_start = at + 1;
        }
        at += 1;
    }

    splitter.add_code(fragment_start..at);
    splitter.fragments
}

/// Returns whether the token at `at` ends a fragment. `enclosing` is the delimiter of the innermost
/// group around the token: a comma or a semicolon in `(..)` or `[..]` ends nothing.
fn is_separator(tokens: &Tokens, at: usize, enclosing: Option<&Delimiter>) -> bool {
    match tokens.kind(at) {
        Some(Kind::Open(Delimiter::Brace, _) | Kind::Close(Delimiter::Brace)) => true,
        Some(Kind::Punct(',' | ';', _)) => matches!(enclosing, None | Some(Delimiter::Brace)),
        _ => false,
    }
}

impl Splitter<'_> {
    /// Adds a fragment for the attribute in the token range `code`. `name` is the token index of
    /// the attribute's name.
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

    /// Adds a fragment for the token range `code`, which is no attribute, unless the range is
    /// empty.
    fn add_code(&mut self, code: Range<usize>) {
        if code.is_empty() {
            return;
        }

        // A `use` declaration may span several fragments, so remember where it ends. A `pub use`
        // counts as ordinary code, because it may be all that an exercise asks for.
        let tokens = self.tokens;
        if tokens.keyword(code.start) == Some("use") && code.start >= self.import_end {
            let is_last = |at: &usize| tokens.punct(*at, ';') || tokens.is_end(tokens.after(*at));
            self.import_end = tokens
                .siblings(code.start)
                .find(is_last)
                .unwrap_or(code.end);
        }
        let fragment = self.describe(self.classify(&code), code);

        // Tie the preceding attributes to this code, by appending a digest of the code to their
        // keys. A key is the text by which a fragment is compared with the starter's. The digest
        // keeps the keys short, however many attributes a long fragment has.
        let digest = blake3::hash(fragment.key.as_bytes()).to_hex();
        for index in self.pending_attributes.drain(..) {
            self.fragments[index].key += digest.as_str();
        }
        self.fragments.push(fragment);
    }

    /// Returns the role of the tokens `code`, which are not an attribute.
    fn classify(&self, code: &Range<usize>) -> FragmentKind {
        let tokens = self.tokens;
        if code.start < self.import_end {
            return FragmentKind::Import;
        }

        let first_word = tokens.word(code.start).unwrap_or_default();
        if PLACEHOLDERS.contains(&first_word) && tokens.punct(code.start + 1, '!') {
            return FragmentKind::Placeholder;
        }

        // A signature ends at the item's body, or at the comma between two type parameters.
        let ends_like_signature = tokens.is_brace(code.end) || tokens.punct(code.end, ',');
        let mut keywords = code.clone().filter_map(|at| tokens.keyword(at));
        if ends_like_signature && keywords.any(|keyword| ITEM_KEYWORDS.contains(&keyword)) {
            return FragmentKind::Signature;
        }
        FragmentKind::Code
    }

    /// Returns the fragment of this `kind` that consists of the token range `code`.
    ///
    /// The fragment gets two texts for comparison with the starter, neither of which depends on
    /// layout. `exact` has all tokens. `key` leaves out the parameter names of a signature, which
    /// students may change. Both start with the `scope`, the name of the enclosing definition, such
    /// as `List::push`.
    fn describe(&self, kind: FragmentKind, code: Range<usize>) -> Fragment {
        let tokens = self.tokens;
        let bytes = tokens.bytes_of(&code);
        let definition = definitions::find(self.definitions, bytes.end.saturating_sub(1));
        let scope = definition.map(Definition::path).unwrap_or_default();

        // A test may have the name of a function.
        let is_enabled = (self.is_enabled)(code.start);
        let mut exact = format!("{scope} {is_enabled}\n");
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
            is_enabled,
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

/// Returns the text that stands for the token at `at` when a fragment is compared with the
/// starter's. All lifetimes have the same text, and so have all parameters of macros.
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
