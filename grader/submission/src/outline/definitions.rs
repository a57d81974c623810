//! Finds the functions, macros, constants and aliases of a file, and the names that each mentions.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use proc_macro2::Delimiter;

use super::items::words;
use crate::tokens::{Kind, Tokens};

/// An item that code can refer to by name.
#[derive(Debug)]
pub struct Definition {
    /// Its name.
    pub name: String,
    /// The type of its `impl`, or the trait that declares it.
    pub owner: Option<String>,
    /// The trait that it belongs to.
    pub trait_name: Option<String>,
    /// The words before the body of its `impl`.
    pub header: Arc<BTreeSet<String>>,
    /// Whether it contains an `impl` block.
    pub has_impl: bool,
    /// Its text, from its keyword on.
    pub bytes: Range<usize>,
    /// For a function outside traits, the offset after the brace that opens its body.
    pub body: Option<usize>,
    /// Its words. One after a dot is written `.word`.
    pub mentions: BTreeSet<String>,
}

/// The body of an `impl` or a trait.
struct Block {
    owner: Option<String>,
    trait_name: Option<String>,
    header: Arc<BTreeSet<String>>,
    /// The index of its closing brace.
    close: usize,
}

impl Definition {
    /// Returns `name` or `Owner::name`.
    pub fn path(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}::{}", self.name),
            None => self.name.clone(),
        }
    }
}

/// Returns the definition that contains the byte at `offset`.
pub(super) fn find(definitions: &[Definition], offset: usize) -> Option<&Definition> {
    let index = definitions.partition_point(|definition| definition.bytes.end <= offset);
    let candidate = definitions.get(index)?;
    candidate.bytes.contains(&offset).then_some(candidate)
}

/// Returns the outermost definitions, and the names of the traits.
pub(super) fn read(tokens: &Tokens) -> (Vec<Definition>, Vec<String>) {
    let mut definitions = Vec::new();
    let mut traits = Vec::new();
    let mut block: Option<Block> = None;

    let mut at = 0;
    while at < tokens.len() {
        block = block.filter(|block| at < block.close);
        let keyword = tokens.keyword(at).unwrap_or_default();

        if let Some(name) = defined_name(tokens, at) {
            let has_body = matches!(keyword, "fn" | "macro_rules");
            let end = tokens.after(last_part(tokens, at, has_body));
            definitions.push(describe(tokens, name, at..end, block.as_ref()));
            at = end;
        } else if matches!(keyword, "impl" | "trait") {
            let body = last_part(tokens, at, true);
            block = read_block(tokens, at, body);
            if keyword == "trait" {
                traits.extend(tokens.word(at + 1).map(str::to_owned));
            }
            at = body + 1;
        } else {
            // Outside functions and constants, `as` renames an import.
            if let (Some("as"), Some(alias)) = (tokens.keyword(at + 1), tokens.word(at + 2)) {
                definitions.push(describe(tokens, alias, at..at + 3, None));
            }
            at += 1;
        }
    }
    (definitions, traits)
}

/// Returns the name that the keyword at `at` defines, if it starts a definition.
fn defined_name(tokens: &Tokens, at: usize) -> Option<&str> {
    match tokens.keyword(at)? {
        "fn" | "type" => tokens.word(at + 1),
        "macro_rules" => tokens.word(at + 2),
        "static" if tokens.keyword(at + 1) == Some("mut") => tokens.word(at + 2),
        "const" | "static" => {
            // The keyword `const` also qualifies functions and pointers, and declares parameters.
            let is_parameter = at > 0 && (tokens.punct(at - 1, '<') || tokens.punct(at - 1, ','));
            let is_item = tokens.punct(at + 2, ':') && !tokens.separator(at + 2) && !is_parameter;
            tokens.word(at + 1).filter(|_| is_item)
        }
        _ => None,
    }
}

/// Returns the index of the `;` that ends the item at `start`, or of its body if it `has_body`.
pub(super) fn last_part(tokens: &Tokens, start: usize, has_body: bool) -> usize {
    let mut last = start;
    for at in tokens.siblings(start) {
        last = at;
        let is_braces = matches!(tokens.group(at), Some((Delimiter::Brace, _)));
        // Braces before `>` or `,` are an argument of a generic type.
        let after = tokens.after(at);
        let is_body = is_braces && !tokens.punct(after, '>') && !tokens.punct(after, ',');
        if tokens.punct(at, ';') || (has_body && is_body) {
            break;
        }
    }
    last
}

/// Reads the header of the `impl` or trait at `start`. Returns `None` if `body` is no group.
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

    // The trait and the type are the last words outside angle brackets before `for` and the body.
    let mut trait_name = None;
    let mut last_word = None;
    let mut open_angles = 0_usize;
    for at in tokens.siblings(start + 1).take_while(|at| *at < body) {
        match tokens.kind(at) {
            Some(Kind::Punct('<', _)) => open_angles += 1,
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
        // A slice or a tuple has no name.
        owner: last_word.or_else(|| trait_name.clone()),
        trait_name,
        header: Arc::new(words(tokens, start..body).collect()),
        close,
    })
}

/// Tells an `impl` block from the type `impl Trait`. `at` is not the first token.
fn starts_impl(tokens: &Tokens, at: usize) -> bool {
    let starts_type = [':', '>', '<', '&', ',', '=']
        .iter()
        .any(|mark| tokens.punct(at - 1, *mark));
    let follows_borrow = tokens.keyword(at - 1) == Some("mut")
        || matches!(tokens.kind(at - 1), Some(Kind::Lifetime));
    tokens.keyword(at) == Some("impl") && !starts_type && !follows_borrow
}

/// Describes the definition that consists of the tokens `code`.
fn describe(tokens: &Tokens, name: &str, code: Range<usize>, block: Option<&Block>) -> Definition {
    let owner = block.and_then(|block| block.owner.clone());

    let mut mentions = BTreeSet::new();
    for at in code.clone() {
        let Some(word) = tokens.word(at) else {
            continue;
        };
        // Two dots are a range.
        let follows_dot = at > 1 && tokens.punct(at - 1, '.') && !tokens.punct(at - 2, '.');
        mentions.insert(if follows_dot {
            format!(".{word}")
        } else {
            word.to_owned()
        });
    }

    let trait_name = block.and_then(|block| block.trait_name.clone());
    let mut body = None;
    if tokens.keyword(code.start) == Some("fn") && trait_name.is_none() {
        let open = last_part(tokens, code.start, true);
        if matches!(tokens.group(open), Some((Delimiter::Brace, _))) {
            body = Some(tokens.bytes(open).end);
        }
    }

    Definition {
        name: name.to_owned(),
        owner,
        trait_name,
        header: block.map(|it| Arc::clone(&it.header)).unwrap_or_default(),
        has_impl: code.clone().skip(1).any(|at| starts_impl(tokens, at)),
        body,
        bytes: tokens.bytes(code.start).start..tokens.bytes(code.end - 1).end,
        mentions,
    }
}
