//! Finds the types and the macro calls that are outside all functions, constants and other
//! definitions.

use std::collections::BTreeSet;
use std::ops::Range;

use super::definitions::{self, Definition};
use crate::tokens::Tokens;

/// The macros of the standard library whose calls are left out of a file's outline, because these
/// macros add no code of their own to their input.
const TRANSPARENT_MACROS: [&str; 3] = ["include", "cfg_select", "thread_local"];

/// The declaration of a struct, an enum or a union.
#[derive(Debug)]
pub struct TypeDeclaration {
    /// The name of the type.
    pub name: String,
    /// The names of an enum's variants, which code can import. The list is empty for other types.
    pub variants: Vec<String>,
    /// The words in the declaration, including the type's name.
    pub mentions: BTreeSet<String>,
}

/// A call of a macro in the place of an item.
#[derive(Debug)]
pub struct Invocation {
    /// The byte range of the call in the file.
    pub bytes: Range<usize>,
    /// The words in the call, including the name of the macro.
    pub mentions: BTreeSet<String>,
}

/// Returns the structs, enums and unions, and the macro calls, that a file has outside its
/// `definitions`, which are its functions, macros, constants and aliases. A macro call inside
/// another call is not listed, and neither is a type inside another type.
pub(super) fn read(
    tokens: &Tokens,
    definitions: &[Definition],
) -> (Vec<TypeDeclaration>, Vec<Invocation>) {
    let mut types = Vec::new();
    let mut invocations = Vec::new();
    // The indices after the latest type and after the latest macro call.
    let mut type_end = 0;
    let mut invocation_end = 0;

    for at in 0..tokens.len() {
        let Some(word) = tokens.word(at) else {
            continue;
        };
        let is_in_definition = definitions::find(definitions, tokens.bytes(at).start).is_some();
        if is_in_definition {
            continue;
        }

        // The calls of a few standard macros, such as `thread_local!`, are not listed. These macros
        // add no code of their own to their input.
        if at >= invocation_end
            && !TRANSPARENT_MACROS.contains(&word)
            && let Some(bracket) = tokens.macro_arguments(at)
        {
            invocation_end = tokens.after(bracket);
            invocations.push(Invocation {
                bytes: tokens.bytes_of(&(at..invocation_end)),
                mentions: tokens.words(at..invocation_end).collect(),
            });
        }

        if at >= type_end
            && matches!(word, "struct" | "enum" | "union")
            && let Some(name) = tokens.word(at + 1)
        {
            let body = definitions::find_body(tokens, at);
            type_end = tokens.after(body);
            types.push(describe_type(tokens, name, at, body));
        }
    }
    (types, invocations)
}

/// Describes the struct, enum or union `name`. `keyword` is the token index of its keyword, and
/// `body` is the token index of its `{` or its `;`.
fn describe_type(tokens: &Tokens, name: &str, keyword: usize, body: usize) -> TypeDeclaration {
    // The fields of a variant are in brackets of their own, which `siblings` skips.
    let mut variants = Vec::new();
    if tokens.word(keyword) == Some("enum") && tokens.group(body).is_some() {
        variants.extend(tokens.words(tokens.siblings(body + 1)));
    }

    TypeDeclaration {
        name: name.to_owned(),
        variants,
        mentions: tokens.words(keyword..tokens.after(body)).collect(),
    }
}
