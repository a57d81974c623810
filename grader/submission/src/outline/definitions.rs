//! Finds the functions, macros, constants and aliases of a file, and the names that each mentions.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use crate::tokens::{Kind, Tokens};

/// A function, macro, constant, static, type alias or renamed import: an item that other code can
/// refer to by name.
#[derive(Debug)]
pub struct Definition {
    /// The name of the item.
    pub name: String,
    /// The name of the type of the `impl` block around the item, or of the trait that declares the
    /// item.
    pub owner: Option<String>,
    /// The trait that declares the item, or that the `impl` block around the item implements.
    pub trait_name: Option<String>,
    /// The words in the header of the `impl` block around the item. Empty outside an `impl` block.
    pub header: Arc<BTreeSet<String>>,
    /// Whether the item contains an `impl` block.
    pub has_impl: bool,
    /// The byte range of the item from its keyword on, without attributes and visibility.
    pub bytes: Range<usize>,
    /// For a function that belongs to no trait, the byte offset after the brace that opens its
    /// body.
    pub body: Option<usize>,
    /// The words in the item's text. A word after a dot, such as a method's name, is written
    /// `.word`.
    pub mentions: BTreeSet<String>,
}

/// An `impl` block or a trait, with the facts that the definitions inside it share.
struct Block {
    owner: Option<String>,
    trait_name: Option<String>,
    header: Arc<BTreeSet<String>>,
    /// The index of the block's closing brace.
    close: usize,
}

impl Definition {
    /// Returns the name of the definition, as `Type::name` if the definition is in an `impl` block
    /// or a trait.
    pub fn path(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}::{}", self.name),
            None => self.name.clone(),
        }
    }
}

/// Returns the definition that contains the byte at `offset`, if any. `definitions` must be in
/// source order.
pub(super) fn find(definitions: &[Definition], offset: usize) -> Option<&Definition> {
    let index = definitions.partition_point(|definition| definition.bytes.end <= offset);
    let candidate = definitions.get(index)?;
    candidate.bytes.contains(&offset).then_some(candidate)
}

/// Returns the definitions in the `tokens` of a file, and the names of the traits that the file
/// declares. A definition is a function, macro, constant, static, type alias or renamed import. A
/// definition inside another definition is not listed.
pub(super) fn read(tokens: &Tokens) -> (Vec<Definition>, Vec<String>) {
    let mut definitions = Vec::new();
    let mut traits = Vec::new();
    let mut enclosing_block: Option<Block> = None;

    let mut at = 0;
    while at < tokens.len() {
        // Leave the `impl` block or the trait at its closing brace.
        enclosing_block.take_if(|block| at >= block.close);
        let keyword = tokens.keyword(at).unwrap_or_default();

        if let Some(name) = defined_name(tokens, at) {
            // Find the definition's last token or group: a body in braces, or a semicolon.
            let last = match keyword {
                "fn" | "macro_rules" => find_body(tokens, at),
                _ => find_semicolon(tokens, at),
            };
            let end = tokens.after(last);
            definitions.push(describe(tokens, name, at..end, enclosing_block.as_ref()));

            // Skip the definition's contents.
            at = end;
        } else if matches!(keyword, "impl" | "trait") {
            let body = find_body(tokens, at);
            enclosing_block = read_block(tokens, at, body);
            if keyword == "trait" {
                traits.extend(tokens.word(at + 1).map(str::to_owned));
            }

            // Continue with the first item inside the block.
            at = body + 1;
        } else {
            definitions.extend(read_renamed_import(tokens, at));
            at += 1;
        }
    }
    (definitions, traits)
}

/// Returns the definition of `alias` if `name as alias` starts at the token index `at`. Outside
/// functions and constants, those words can only rename an import.
fn read_renamed_import(tokens: &Tokens, at: usize) -> Option<Definition> {
    if tokens.keyword(at + 1) != Some("as") {
        return None;
    }

    let alias_at = at + 2;
    let alias = tokens.word(alias_at)?;
    Some(describe(tokens, alias, at..alias_at + 1, None))
}

/// If the token at `at` is the keyword of a definition, returns the name that is defined.
fn defined_name(tokens: &Tokens, at: usize) -> Option<&str> {
    match tokens.keyword(at)? {
        "fn" | "type" => tokens.word(at + 1),
        "macro_rules" => tokens.word(at + 2),
        "static" if tokens.keyword(at + 1) == Some("mut") => tokens.word(at + 2),
        "const" | "static" => {
            // The keyword `const` also qualifies functions and pointers, and declares parameters.
            let is_parameter = at > 0 && (tokens.punct(at - 1, '<') || tokens.punct(at - 1, ','));
            let name = at + 1;
            let has_type = tokens.punct(name + 1, ':') && !tokens.separator(name + 1);
            tokens.word(name).filter(|_| has_type && !is_parameter)
        }
        _ => None,
    }
}

/// Returns the index of the `{` that opens the body of the item at `start`, or of the `;` of an
/// item without a body.
pub(super) fn find_body(tokens: &Tokens, start: usize) -> usize {
    find_sibling(tokens, start, |at| {
        tokens.is_item_body(at) || tokens.punct(at, ';')
    })
}

/// Returns the index of the `;` that ends the item at `start`.
fn find_semicolon(tokens: &Tokens, start: usize) -> usize {
    find_sibling(tokens, start, |at| tokens.punct(at, ';'))
}

/// Returns the first token from `start` on, outside nested groups, for which `is_wanted` holds. In
/// invalid code there may be none, and the last token of the enclosing group is returned.
fn find_sibling(tokens: &Tokens, start: usize, is_wanted: impl Fn(usize) -> bool) -> usize {
    let mut last = start;
    for at in tokens.siblings(start) {
        last = at;
        if is_wanted(at) {
            break;
        }
    }
    last
}

/// Reads the header of the `impl` block or the trait whose keyword is at the token index `start`,
/// and whose opening brace is at the token index `body`. Returns `None` if invalid code has no
/// bracket there.
///
/// In the result, `owner` is the name of the implementing type, or of the declared trait, and
/// `header` has the words of an `impl` header.
fn read_block(tokens: &Tokens, start: usize, body: usize) -> Option<Block> {
    let (_, close) = tokens.group(body)?;
    if tokens.keyword(start) == Some("trait") {
        let name = tokens.word(start + 1).map(str::to_owned);
        return Some(Block {
            owner: name.clone(),
            trait_name: name,
            header: Arc::default(),
            close,
        });
    }

    // In `impl<T> fmt::Debug for List<T>`, the trait is the last word before `for`, and the type is
    // the last word before the body. Words between angle brackets do not count.
    let mut trait_name = None;
    let mut last_word = None;
    let mut open_angles = 0_usize;
    for at in tokens.siblings(start + 1).take_while(|at| *at < body) {
        match tokens.kind(at) {
            Some(Kind::Punct('<', _)) => open_angles += 1,
            // The `>` of `->` closes nothing.
            Some(Kind::Punct('>', _)) if !tokens.punct(at - 1, '-') => {
                open_angles = open_angles.saturating_sub(1);
            }
            Some(Kind::Word { name, .. }) if open_angles == 0 => match &**name {
                "where" => break,
                "for" => trait_name = last_word.take(),
                word => last_word = Some(word.to_owned()),
            },
            _ => {}
        }
    }

    Some(Block {
        // A type such as a slice or a tuple has no name, so the trait's name stands in for it.
        owner: last_word.or_else(|| trait_name.clone()),
        trait_name,
        header: Arc::new(tokens.words(start..body).collect()),
        close,
    })
}

/// Returns whether an `impl` block starts at `at`, as opposed to a type `impl Trait`. `at` must not
/// be the first token.
fn starts_impl(tokens: &Tokens, at: usize) -> bool {
    let starts_type = [':', '>', '<', '&', ',', '=']
        .iter()
        .any(|punct| tokens.punct(at - 1, *punct));
    let follows_borrow = tokens.keyword(at - 1) == Some("mut")
        || matches!(tokens.kind(at - 1), Some(Kind::Lifetime));
    tokens.keyword(at) == Some("impl") && !starts_type && !follows_borrow
}

/// Describes the function, macro, constant or alias `name`, which consists of the token range
/// `code`. `block` is the `impl` block or the trait around the definition, if any.
fn describe(tokens: &Tokens, name: &str, code: Range<usize>, block: Option<&Block>) -> Definition {
    let owner = block.and_then(|block| block.owner.clone());
    let trait_name = block.and_then(|block| block.trait_name.clone());
    let header = block.map(|block| Arc::clone(&block.header));

    // `body` is the byte offset after the opening brace, for a function that belongs to no trait.
    let mut body = None;
    let is_function = tokens.keyword(code.start) == Some("fn");
    if is_function && trait_name.is_none() {
        let brace = find_body(tokens, code.start);
        body = tokens.is_brace(brace).then(|| tokens.bytes(brace).end);
    }

    let mut after_keyword = code.start + 1..code.end;
    Definition {
        name: name.to_owned(),
        owner,
        trait_name,
        header: header.unwrap_or_default(),
        has_impl: after_keyword.any(|at| starts_impl(tokens, at)),
        body,
        bytes: tokens.bytes_of(&code),
        mentions: mentioned_words(tokens, code),
    }
}

/// Returns the words among the tokens `code`. A word after a dot is written `.word`, so that a call
/// of a method differs from a call of a free function.
fn mentioned_words(tokens: &Tokens, code: Range<usize>) -> BTreeSet<String> {
    let mut mentions = BTreeSet::new();
    for at in code {
        let Some(word) = tokens.word(at) else {
            continue;
        };

        // Two dots are a range, as in `0..size`.
        let follows_dot = at > 1 && tokens.punct(at - 1, '.') && !tokens.punct(at - 2, '.');
        let prefix = if follows_dot { "." } else { "" };
        mentions.insert(format!("{prefix}{word}"));
    }
    mentions
}
