//! The tokens of a file as a flat list, so that untrusted code is processed without recursion.

use std::ops::Range;
use std::thread;

use proc_macro2::{Delimiter, Ident, Spacing, Span, TokenStream, TokenTree, token_stream};

/// Splits a text into runs of letters, digits and underscores.
pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
}

/// Runs `work`, which may call [`Tokens::read`], on a new thread. proc-macro2 keeps every text that
/// it has tokenised until the thread ends, so a long-lived thread would leak memory.
pub fn with_lexer<T: Send>(work: impl Fn() -> T + Sync) -> T {
    let mut result = None;
    try_on_new_thread(&mut || result = Some(work()));

    // Without a thread, the result is the same. Only the memory is freed later.
    result.unwrap_or_else(work)
}

/// Runs `work` to its end, unless no thread can be started. `dyn` saves compile time.
fn try_on_new_thread(work: &mut (dyn FnMut() + Send)) {
    thread::scope(|scope| {
        if let Ok(thread) = thread::Builder::new().spawn_scoped(scope, work)
            && let Err(panic) = thread.join()
        {
            std::panic::resume_unwind(panic);
        }
    });
}

/// Returns whether one of the `wanted` words occurs in the code `text`, outside comments and
/// literals. If the compiler may split the text into other tokens, comments and literals count too.
pub fn has_any_word(text: &str, wanted: &[&str]) -> bool {
    if !words(text).any(|word| wanted.contains(&word)) {
        return false;
    }

    let may_have_shebang = text.matches("#!").count() > text.matches("#![").count();
    may_have_shebang
        || with_lexer(|| {
            let tokens = Tokens::read(text);
            let mut found = (0..tokens.len()).filter_map(|at| tokens.word(at));
            tokens.is_empty() || found.any(|word| wanted.contains(&word))
        })
}

/// The attributes that do not change what an item does.
const INERT_ATTRIBUTES: [&str; 4] = ["allow", "doc", "expect", "ignore"];

/// Returns `code` in a form for comparisons. See [`Tokens::compact`].
pub fn compact(code: &str) -> String {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        tokens.compact(0..tokens.len())
    })
}

/// One token.
#[derive(Debug, Clone)]
pub struct Token {
    /// The word, punctuation, literal or group that the token is.
    kind: Kind,
    /// The token's position in the text. The span is valid only on the thread that read the text.
    span: Span,
}

/// The kind of a token. Comments are dropped, and doc comments become attributes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Kind {
    /// An identifier or a keyword, without `r#`.
    Word {
        /// The text of the word.
        name: Box<str>,
        /// Whether the word was written with `r#`.
        raw: bool,
    },
    /// A parameter of a macro, `$name`.
    Var,
    /// A lifetime or a label.
    Lifetime,
    /// A character of punctuation, and whether more punctuation follows without a space.
    Punct(char, bool),
    /// A literal as it is written.
    Literal(Box<str>),
    /// The start of a group, with the index of its closing token.
    Open(Delimiter, usize),
    /// The end of a group.
    Close(Delimiter),
}

/// The tokens of one text. A token is identified by its index, which the methods call `at`.
#[derive(Debug, Clone, Default)]
pub struct Tokens {
    list: Vec<Token>,
}

/// The two ways of writing an attribute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AttributeStyle {
    /// `#[..]`, before an item.
    Outer,
    /// `#![..]`, at the start of a file or block.
    Inner,
}

/// The position of one attribute among the tokens.
#[derive(Debug)]
pub struct Attribute {
    /// The index of the attribute's name.
    pub name: usize,
    /// The indices of the attribute's tokens, from `#` to `]`.
    pub tokens: Range<usize>,
}

/// A list of attributes that follow each other in the code.
#[derive(Debug)]
pub struct Attributes {
    /// The attributes, in source order.
    pub list: Vec<Attribute>,
    /// The index of the token after the last attribute.
    pub end: usize,
}

/// A bracketed group that is being read, and whose closing token is not in the list yet.
struct OpenGroup {
    /// The index of the group's opening token.
    open: usize,
    delimiter: Delimiter,
    close_span: Span,
    /// The tokens that follow the group.
    rest: token_stream::IntoIter,
}

impl Tokens {
    /// Splits a text into tokens. The result is empty for an invalid text, whose errors are left to
    /// the compiler to report.
    pub fn read(text: &str) -> Self {
        let has_shebang = text
            .strip_prefix("#!")
            .is_some_and(|rest| !rest.trim_start().starts_with('['));

        // A comment of the same length keeps all positions.
        let stream = if has_shebang {
            text.replacen("#!", "//", 1).parse()
        } else {
            text.parse()
        };
        Self::flatten(stream.unwrap_or_default())
    }

    /// Converts a tree of tokens into a flat list in source order, with a token for each opening
    /// and closing bracket. Untrusted code may be nested very deeply, so this uses no recursion.
    fn flatten(stream: TokenStream) -> Self {
        let mut tokens = Self::default();
        // This stack replaces recursion. Each open group keeps the `rest` of the tokens after it,
        // where the loop resumes once the group ends.
        let mut enclosing: Vec<OpenGroup> = Vec::new();
        let mut current = stream.into_iter();
        loop {
            match current.next() {
                Some(TokenTree::Group(group)) => {
                    enclosing.push(OpenGroup {
                        open: tokens.len(),
                        delimiter: group.delimiter(),
                        close_span: group.span_close(),
                        rest: current,
                    });
                    // `close_group` fills in the closing index.
                    tokens.push(Kind::Open(group.delimiter(), 0), group.span_open());

                    let contents = group.stream();
                    // Dropping the group makes `contents` the only owner of the stream, so that
                    // iterating over it does not copy it.
                    drop(group);
                    current = contents.into_iter();
                }
                Some(TokenTree::Ident(word)) => tokens.push_word(&word),
                Some(TokenTree::Punct(punct)) => {
                    let is_joint = punct.spacing() == Spacing::Joint;
                    tokens.push(Kind::Punct(punct.as_char(), is_joint), punct.span());
                }
                Some(TokenTree::Literal(literal)) => {
                    tokens.push(Kind::Literal(literal.to_string().into()), literal.span());
                }
                None => {
                    let Some(group) = enclosing.pop() else {
                        return tokens;
                    };
                    tokens.close_group(group.open, group.delimiter, group.close_span);
                    current = group.rest;
                }
            }
        }
    }

    fn push(&mut self, kind: Kind, span: Span) {
        self.list.push(Token { kind, span });
    }

    /// Adds an identifier. A `'` before it makes the two a lifetime, and a `$` a parameter of a
    /// macro. `$crate` becomes the word `crate`.
    fn push_word(&mut self, word: &Ident) {
        let text = word.to_string();
        let raw = text.starts_with("r#");
        let name = text.strip_prefix("r#").unwrap_or(&text);

        let sigil = self
            .list
            .pop_if(|last| matches!(last.kind, Kind::Punct('\'' | '$', _)));
        let kind = match sigil.map(|token| token.kind) {
            Some(Kind::Punct('\'', _)) => Kind::Lifetime,
            Some(Kind::Punct('$', _)) if name != "crate" => Kind::Var,
            _ => Kind::Word {
                name: name.into(),
                raw,
            },
        };
        self.push(kind, word.span());
    }

    /// Adds the closing token of the group that starts at the index `open`, and stores the new
    /// token's index in the opening token.
    fn close_group(&mut self, open: usize, delimiter: Delimiter, span: Span) {
        self.list[open].kind = Kind::Open(delimiter, self.len());
        self.push(Kind::Close(delimiter), span);
    }

    /// Returns the number of tokens.
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Returns whether there is no token.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Returns the span of a token.
    pub fn span(&self, at: usize) -> Span {
        self.list
            .get(at)
            .map_or_else(Span::call_site, |token| token.span)
    }

    /// Returns the byte range in the text of the token at `at`.
    pub fn bytes(&self, at: usize) -> Range<usize> {
        self.span(at).byte_range()
    }

    /// Returns the byte range in the text from the first to the last token of the range `code`,
    /// which must not be empty.
    pub fn bytes_of(&self, code: &Range<usize>) -> Range<usize> {
        self.bytes(code.start).start..self.bytes(code.end - 1).end
    }

    /// Returns the kind of a token.
    pub fn kind(&self, at: usize) -> Option<&Kind> {
        self.list.get(at).map(|token| &token.kind)
    }

    /// Returns the name of an identifier or keyword, raw or not.
    pub fn word(&self, at: usize) -> Option<&str> {
        match self.kind(at)? {
            Kind::Word { name, .. } => Some(name),
            _ => None,
        }
    }

    /// Returns the name of a keyword, or of an identifier that is not raw.
    pub fn keyword(&self, at: usize) -> Option<&str> {
        match self.kind(at)? {
            Kind::Word { name, raw: false } => Some(name),
            _ => None,
        }
    }

    /// Returns whether a token is this punctuation character.
    pub fn punct(&self, at: usize, punct: char) -> bool {
        matches!(self.kind(at), Some(Kind::Punct(found, _)) if *found == punct)
    }

    /// Returns whether `::` starts at `at`.
    pub fn separator(&self, at: usize) -> bool {
        matches!(self.kind(at), Some(Kind::Punct(':', true))) && self.punct(at + 1, ':')
    }

    /// Returns the literal as it is written, if the token at `key` starts a `key = literal`.
    pub fn assigned_literal(&self, key: usize) -> Option<&str> {
        let has_equals_sign = self.punct(key + 1, '=');
        match self.kind(key + 2)? {
            Kind::Literal(text) if has_equals_sign => Some(text),
            _ => None,
        }
    }

    /// Returns the delimiter and closing index of the group that opens at `at`.
    pub fn group(&self, at: usize) -> Option<(Delimiter, usize)> {
        match self.kind(at)? {
            Kind::Open(delimiter, close) => Some((*delimiter, *close)),
            _ => None,
        }
    }

    /// Returns whether a `{` is at `at`.
    pub fn is_brace(&self, at: usize) -> bool {
        matches!(self.group(at), Some((Delimiter::Brace, _)))
    }

    /// Returns whether the body of an item can start at the token index `at`. Braces that are
    /// followed by `>` or `,` are no body, but an argument of a generic type, as in `Buffer<{ SIZE
    /// }>`.
    pub fn is_item_body(&self, at: usize) -> bool {
        let next = self.after(at);
        self.is_brace(at) && !self.punct(next, '>') && !self.punct(next, ',')
    }

    /// If a macro call such as `name!(..)` starts at `at`, returns the index of its opening
    /// bracket.
    pub fn macro_arguments(&self, at: usize) -> Option<usize> {
        let bracket = at + 2;
        let is_call = self.punct(at + 1, '!') && self.group(bracket).is_some();
        is_call.then_some(bracket)
    }

    /// Returns the 1-based line and column of a token.
    pub fn position(&self, at: usize) -> (u32, u32) {
        let start = self.span(at).start();
        let line = u32::try_from(start.line).unwrap_or(u32::MAX);
        let column = u32::try_from(start.column + 1).unwrap_or(u32::MAX);
        (line, column)
    }

    /// Returns the index after the token or whole group at `at`.
    pub fn after(&self, at: usize) -> usize {
        match self.group(at) {
            Some((_, close)) => close + 1,
            None => at + 1,
        }
    }

    /// Returns the index after the visibility at `at`, or `at` if there is none.
    pub(super) fn after_visibility(&self, at: usize) -> usize {
        if self.keyword(at) != Some("pub") {
            return at;
        }

        let has_scope = self.group(at + 1).is_some()
            && matches!(
                self.keyword(at + 2),
                Some("crate" | "in" | "self" | "super")
            );
        if has_scope {
            self.after(at + 1)
        } else {
            at + 1
        }
    }

    /// Returns whether `at` is the end of a group or of the text.
    pub fn is_end(&self, at: usize) -> bool {
        matches!(self.kind(at), None | Some(Kind::Close(_)))
    }

    /// Returns the index of each token from `start` to the end of the enclosing group. A nested
    /// group counts as one token, so its contents are skipped.
    pub fn siblings(&self, start: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(start), |at| Some(self.after(*at)))
            .take_while(|at| !self.is_end(*at))
    }

    /// Returns the index of the first token of each comma-separated item in the group that opens at
    /// `open`. There are no items if no group opens there.
    pub fn list_items(&self, open: usize) -> impl Iterator<Item = usize> {
        let start = match self.group(open) {
            Some(_) => open + 1,
            None => self.len(),
        };
        self.siblings(start)
            .filter(move |at| *at == start || self.punct(at - 1, ','))
    }

    /// If an attribute starts at `at`, returns two indices: the name of the attribute, and the
    /// token after its closing bracket.
    pub fn attribute(&self, at: usize) -> Option<(usize, usize)> {
        if !self.punct(at, '#') {
            return None;
        }

        let open = match self.attribute_style(at) {
            AttributeStyle::Outer => at + 1,
            AttributeStyle::Inner => at + 2,
        };
        match self.group(open)? {
            (Delimiter::Bracket, close) => Some((open + 1, close + 1)),
            _ => None,
        }
    }

    /// Returns the style of the attribute whose `#` is at `at`.
    pub fn attribute_style(&self, at: usize) -> AttributeStyle {
        if self.punct(at + 1, '!') {
            AttributeStyle::Inner
        } else {
            AttributeStyle::Outer
        }
    }

    /// Reads the consecutive attributes of one `style` that begin at `start`. There may be none.
    pub fn attributes(&self, start: usize, style: AttributeStyle) -> Attributes {
        let mut list = Vec::new();
        let mut at = start;
        while let Some((name, end)) = self.attribute(at)
            && self.attribute_style(at) == style
        {
            list.push(Attribute {
                name,
                tokens: at..end,
            });
            at = end;
        }
        Attributes { list, end: at }
    }

    /// Returns the text of the tokens `code` without white space, comments, optional commas and
    /// attributes such as `#[allow]`.
    pub fn compact(&self, code: Range<usize>) -> String {
        let mut text = String::new();
        let mut at = code.start;
        while at < code.end {
            if let Some((name, end)) = self.attribute(at)
                && INERT_ATTRIBUTES.contains(&self.word(name).unwrap_or_default())
            {
                at = end;
                continue;
            }

            let needs_no_comma =
                self.is_end(at + 1) || self.is_brace(at + 1) || text.ends_with('}');
            match &self.list[at].kind {
                Kind::Punct(',', _) if needs_no_comma => {}
                Kind::Punct(mark, _) => text.push(*mark),
                Kind::Word { name: word, .. } | Kind::Literal(word) => text += word,
                _ => text.extend(self.span(at).source_text()),
            }
            at += 1;
        }
        text
    }

    /// Returns these tokens without those whose index is in one of the `ranges`. The ranges must be
    /// sorted by their start, and must not separate an opening bracket from its closing bracket.
    pub fn without(self, ranges: &[Range<usize>]) -> Self {
        if ranges.is_empty() {
            return self;
        }

        let mut kept = Self {
            list: Vec::with_capacity(self.len()),
        };
        // An opening bracket stores the index of its closing bracket, and removing tokens changes
        // the indices. This stack of unclosed brackets lets `close_group` store the new index.
        let mut open_groups = Vec::new();
        let mut ranges = ranges.iter().peekable();
        for (at, token) in self.list.into_iter().enumerate() {
            while ranges.peek().is_some_and(|range| range.end <= at) {
                ranges.next();
            }
            let is_removed = ranges.peek().is_some_and(|range| range.contains(&at));
            if is_removed {
                continue;
            }

            if let Kind::Open(..) = token.kind {
                open_groups.push(kept.len());
            }
            if let Kind::Close(delimiter) = token.kind
                && let Some(open) = open_groups.pop()
            {
                kept.close_group(open, delimiter, token.span);
            } else {
                kept.list.push(token);
            }
        }
        kept
    }
}
