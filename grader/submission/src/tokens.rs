//! The tokens of a file as a flat list, so that untrusted code is processed without recursion.

use std::thread;

use proc_macro2::{Delimiter, Spacing, Span, TokenStream, TokenTree};

/// Runs `work` on a short-lived thread: proc-macro2 keeps every lexed text until its thread ends.
pub fn with_lexer<T: Send>(work: impl Fn() -> T + Sync) -> T {
    thread::scope(
        |scope| match thread::Builder::new().spawn_scoped(scope, &work) {
            Ok(lexer) => lexer
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => work(),
        },
    )
}

/// One token.
#[derive(Debug, Clone)]
pub struct Token {
    /// The word, punctuation, literal or group that the token is.
    pub kind: Kind,
    /// Valid only on the thread that read the text.
    pub span: Span,
}

/// The kind of a token. Comments are dropped, and doc comments become attributes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Kind {
    /// An identifier or a keyword, without `r#`.
    Word {
        /// Its name.
        name: Box<str>,
        /// Whether it was written with `r#`.
        raw: bool,
    },
    /// A parameter of a macro, `$name`.
    Var,
    /// A lifetime or a label.
    Lifetime,
    /// A character of punctuation, and whether the next one follows without a space.
    Punct(char, bool),
    /// A literal as it is written.
    Literal(Box<str>),
    /// The start of a group, with the index of its closing token.
    Open(Delimiter, usize),
    /// The end of a group.
    Close(Delimiter),
}

/// The tokens of one text.
#[derive(Debug, Clone, Default)]
pub struct Tokens {
    list: Vec<Token>,
}

impl Tokens {
    /// Splits a text into tokens. Invalid text yields none, and is left to the compiler to report.
    pub fn read(text: &str) -> Self {
        let has_shebang = text
            .strip_prefix("#!")
            .is_some_and(|rest| !rest.trim_start().starts_with('['));
        let stream = if has_shebang {
            text.replacen("#!", "//", 1).parse()
        } else {
            text.parse()
        };
        Self::flatten(stream.unwrap_or_default())
    }

    fn flatten(stream: TokenStream) -> Self {
        let mut list: Vec<Token> = Vec::new();
        let mut outer = Vec::new();
        let mut inner = stream.into_iter();
        loop {
            match inner.next() {
                Some(TokenTree::Group(group)) => {
                    let delimiter = group.delimiter();
                    outer.push((inner, list.len(), delimiter, group.span_close()));
                    list.push(Token {
                        kind: Kind::Open(delimiter, 0),
                        span: group.span_open(),
                    });
                    let stream = group.stream();
                    // A stream with a single owner is consumed without a copy.
                    drop(group);
                    inner = stream.into_iter();
                }
                Some(TokenTree::Ident(word)) => {
                    let text = word.to_string();
                    let (name, raw) = text
                        .strip_prefix("r#")
                        .map_or((text.as_str(), false), |name| (name, true));
                    let before = list.last().map(|token| &token.kind);
                    let kind = match before {
                        Some(Kind::Punct('\'', _)) => Kind::Lifetime,
                        Some(Kind::Punct('$', _)) if name != "crate" => Kind::Var,
                        _ => Kind::Word {
                            name: name.into(),
                            raw,
                        },
                    };
                    if matches!(before, Some(Kind::Punct('\'' | '$', _))) {
                        list.pop();
                    }
                    list.push(Token {
                        kind,
                        span: word.span(),
                    });
                }
                Some(TokenTree::Punct(punct)) => list.push(Token {
                    kind: Kind::Punct(punct.as_char(), punct.spacing() == Spacing::Joint),
                    span: punct.span(),
                }),
                Some(TokenTree::Literal(literal)) => list.push(Token {
                    kind: Kind::Literal(literal.to_string().into()),
                    span: literal.span(),
                }),
                None => {
                    let Some((rest, open, delimiter, span)) = outer.pop() else {
                        return Self { list };
                    };
                    let close = list.len();
                    list[open].kind = Kind::Open(delimiter, close);
                    list.push(Token {
                        kind: Kind::Close(delimiter),
                        span,
                    });
                    inner = rest;
                }
            }
        }
    }

    /// Returns the number of tokens.
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// Returns the span of a token.
    pub fn span(&self, at: usize) -> Span {
        self.list
            .get(at)
            .map_or_else(Span::call_site, |token| token.span)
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

    /// Returns the delimiter and closing index of the group that opens at `at`.
    pub fn group(&self, at: usize) -> Option<(Delimiter, usize)> {
        match self.kind(at)? {
            Kind::Open(delimiter, close) => Some((*delimiter, *close)),
            _ => None,
        }
    }

    /// Returns the 1-based line and column of a token.
    pub fn position(&self, at: usize) -> (u32, u32) {
        let start = self.span(at).start();
        let number = |number| u32::try_from(number).unwrap_or(u32::MAX);
        (number(start.line), number(start.column + 1))
    }

    /// Returns the index after the token or whole group at `at`.
    pub fn after(&self, at: usize) -> usize {
        self.group(at).map_or(at, |(_, close)| close) + 1
    }

    /// Iterates from `start` to the end of the enclosing group, without entering nested groups.
    pub fn siblings(&self, start: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(start), |at| Some(self.after(*at)))
            .take_while(|at| !matches!(self.kind(*at), None | Some(Kind::Close(_))))
    }

    /// Returns the start of each comma-separated item, if a group opens at `open`.
    pub fn list_items(&self, open: usize) -> impl Iterator<Item = usize> {
        let start = self.group(open).map_or(self.len(), |_| open + 1);
        self.siblings(start)
            .filter(move |at| *at == start || self.punct(at - 1, ','))
    }

    /// If an attribute starts at `at`, returns the index of its name and the index after it.
    pub fn attribute(&self, at: usize) -> Option<(usize, usize)> {
        let open = at + 1 + usize::from(self.punct(at + 1, '!'));
        let (delimiter, close) = self.group(open)?;
        (self.punct(at, '#') && delimiter == Delimiter::Bracket).then_some((open + 1, close + 1))
    }

    /// Removes `ranges`, which must be sorted by start and contain only whole groups.
    pub fn without(self, ranges: &[std::ops::Range<usize>]) -> Self {
        if ranges.is_empty() {
            return self;
        }
        let mut list = Vec::with_capacity(self.list.len());
        let mut open = Vec::new();
        let mut ranges = ranges.iter().peekable();
        for (at, token) in self.list.into_iter().enumerate() {
            while ranges.peek().is_some_and(|range| range.end <= at) {
                ranges.next();
            }
            if ranges.peek().is_some_and(|range| range.contains(&at)) {
                continue;
            }
            match token.kind {
                Kind::Open(..) => open.push(list.len()),
                Kind::Close(delimiter) => {
                    if let Some(open) = open.pop() {
                        list[open] = Token {
                            kind: Kind::Open(delimiter, list.len()),
                            ..list[open]
                        };
                    }
                }
                _ => {}
            }
            list.push(token);
        }
        Self { list }
    }
}
