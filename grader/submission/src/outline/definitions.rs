//! Finds the functions, macros, constants and aliases of a file.

use std::ops::Range;

use crate::tokens::{Kind, Tokens};

/// The most bytes of a name that are kept. Each fragment repeats the names around it, so a longer
/// name could make the outline much larger than the file.
const MAX_NAME_BYTES: usize = 128;

/// A function, macro, constant, static or type alias.
#[derive(Debug)]
pub struct Definition {
    /// The name of the item.
    pub name: String,
    /// The name of the type of the `impl` block around the item, or of the trait that declares the
    /// item.
    pub owner: Option<String>,
    /// The trait that declares the item, or that the `impl` block around the item implements.
    trait_name: Option<String>,
    /// The byte range of the item from its keyword on, without attributes and visibility.
    pub bytes: Range<usize>,
    /// Whether the item seems to be part of a build without tests.
    pub is_enabled: bool,
}

/// An `impl` block or a trait, with the facts that the definitions inside it share.
struct Block {
    owner: Option<String>,
    trait_name: Option<String>,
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

    /// Returns whether `name` names the definition. A name has the form `push`, `Stack::push` or
    /// `Iterator::next`.
    pub fn is_named(&self, name: &str) -> bool {
        match name.split_once("::") {
            Some((owner, name)) => {
                let owners = [self.owner.as_deref(), self.trait_name.as_deref()];
                self.name == name && owners.contains(&Some(owner))
            }
            None => self.name == name,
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

/// Returns the definitions in the `tokens` of a file. A definition inside another definition is not
/// listed. `is_enabled` says whether the token with an index is part of a build without tests.
pub(super) fn read(tokens: &Tokens, is_enabled: &dyn Fn(usize) -> bool) -> Vec<Definition> {
    let mut definitions = Vec::new();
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

            let block = enclosing_block.as_ref();
            definitions.push(Definition {
                name: shorten(name),
                owner: block.and_then(|block| block.owner.clone()),
                trait_name: block.and_then(|block| block.trait_name.clone()),
                bytes: tokens.bytes_of(&(at..end)),
                is_enabled: is_enabled(at),
            });

            // Skip the definition's contents.
            at = end;
        } else if matches!(keyword, "impl" | "trait") {
            let body = find_body(tokens, at);
            enclosing_block = read_block(tokens, at, body);

            // Continue with the first item inside the block.
            at = body + 1;
        } else {
            at += 1;
        }
    }
    definitions
}

fn shorten(name: &str) -> String {
    name[..name.floor_char_boundary(MAX_NAME_BYTES)].to_owned()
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
fn find_body(tokens: &Tokens, start: usize) -> usize {
    find_sibling(tokens, start, |at| {
        tokens.is_item_body(at) || tokens.punct(at, ';')
    })
}

/// Returns the index of the `;` that ends the item at `start`.
pub(super) fn find_semicolon(tokens: &Tokens, start: usize) -> usize {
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
/// In the result, `owner` is the name of the implementing type, or of the declared trait.
fn read_block(tokens: &Tokens, start: usize, body: usize) -> Option<Block> {
    let (_, close) = tokens.group(body)?;
    if tokens.keyword(start) == Some("trait") {
        let name = tokens.word(start + 1).map(shorten);
        return Some(Block {
            owner: name.clone(),
            trait_name: name,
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
                word => last_word = Some(shorten(word)),
            },
            _ => {}
        }
    }

    Some(Block {
        // A type such as a slice or a tuple has no name, so the trait's name stands in for it.
        owner: last_word.or_else(|| trait_name.clone()),
        trait_name,
        close,
    })
}
