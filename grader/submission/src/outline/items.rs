//! Finds the types and the macro calls that are outside all definitions.

use std::collections::BTreeSet;
use std::ops::Range;

use super::definitions::{self, Definition};
use crate::tokens::Tokens;

/// Macros of the standard library that add no code to the definitions in their input.
const TRANSPARENT_MACROS: [&str; 3] = ["include", "cfg_select", "thread_local"];

/// A struct, an enum or a union.
#[derive(Debug)]
pub struct TypeDeclaration {
    /// Its name.
    pub name: String,
    /// The names of its variants, which code can import.
    pub variants: Vec<String>,
    /// Its words, including its name.
    pub mentions: BTreeSet<String>,
}

/// A call of a macro in the place of an item.
#[derive(Debug)]
pub struct Invocation {
    /// Its text in the file.
    pub bytes: Range<usize>,
    /// Its words, including the name of the macro.
    pub mentions: BTreeSet<String>,
}

/// Returns the types and the outermost macro calls of a file with these `definitions`.
pub(super) fn read(
    tokens: &Tokens,
    definitions: &[Definition],
) -> (Vec<TypeDeclaration>, Vec<Invocation>) {
    let mut types = Vec::new();
    let mut invocations = Vec::new();
    let mut type_end = 0;
    let mut invocation_end = 0;

    for at in 0..tokens.len() {
        let Some(word) = tokens.word(at) else {
            continue;
        };
        if definitions::find(definitions, tokens.bytes(at).start).is_some() {
            continue;
        }

        let is_call = tokens.punct(at + 1, '!') && tokens.group(at + 2).is_some();
        if is_call && at >= invocation_end && !TRANSPARENT_MACROS.contains(&word) {
            invocation_end = tokens.after(at + 2);
            invocations.push(Invocation {
                bytes: tokens.bytes(at).start..tokens.bytes(invocation_end - 1).end,
                mentions: words(tokens, at..invocation_end).collect(),
            });
        }

        if matches!(word, "struct" | "enum" | "union")
            && at >= type_end
            && let Some(name) = tokens.word(at + 1)
        {
            let body = definitions::last_part(tokens, at, true);
            type_end = tokens.after(body);

            let mut variants = Vec::new();
            if word == "enum" && tokens.group(body).is_some() {
                variants.extend(words(tokens, tokens.siblings(body + 1)));
            }
            types.push(TypeDeclaration {
                name: name.to_owned(),
                variants,
                mentions: words(tokens, at..type_end).collect(),
            });
        }
    }
    (types, invocations)
}

/// Returns the words among the tokens at `places`.
pub(super) fn words(
    tokens: &Tokens,
    places: impl Iterator<Item = usize>,
) -> impl Iterator<Item = String> {
    places.filter_map(|at| tokens.word(at).map(str::to_owned))
}
