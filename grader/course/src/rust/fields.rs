//! Lists the fields of a struct or a union, and the variants of an enum.

use std::ops::Range;

use super::tokens::{AttributeStyle, Tokens};

/// A field or a variant. All positions are bytes of its file.
#[derive(Debug, Clone)]
pub struct Field {
    /// The name, which is `0`, `1` and so on in a tuple.
    pub name: String,
    /// The range of the field, including its attributes.
    pub bytes: Range<usize>,
    /// The offset of a field's type, which ends with the field.
    pub type_start: usize,
    /// The offset of the name, or of the type in a tuple.
    pub start: usize,
    /// The range of the visibility, which is empty if none is written.
    pub visibility: Range<usize>,
    /// Whether the visibility is `pub` without a restriction.
    pub is_public: bool,
    /// The fields of a variant.
    pub fields: Vec<Field>,
}

/// Reads the fields in the brackets that open at the token `open`, or the variants if `is_enum`.
pub(super) fn read(tokens: &Tokens, open: usize, is_enum: bool) -> Vec<Field> {
    let mut fields: Vec<Field> = Vec::new();
    // A comma between angle brackets ends no field. In an enum, `<` can only be an operator.
    let mut open_angles = 0_usize;
    for at in tokens.siblings(open + 1) {
        if at == open + 1 || (tokens.punct(at - 1, ',') && open_angles == 0) {
            let first = tokens.attributes(at, AttributeStyle::Outer).end;
            let name_at = tokens.after_visibility(first);
            let name = tokens.word(name_at).filter(|_| tokens.is_brace(open));
            let start = tokens.bytes(name_at).start;
            let has_fields = is_enum && tokens.group(name_at + 1).is_some();

            fields.push(Field {
                name: name.map_or_else(|| fields.len().to_string(), str::to_owned),
                bytes: tokens.bytes(at),
                type_start: name.map_or(start, |_| tokens.bytes(name_at + 2).start),
                start,
                visibility: if name_at > first {
                    tokens.bytes_of(&(first..name_at))
                } else {
                    start..start
                },
                is_public: name_at == first + 1,
                fields: if has_fields {
                    read(tokens, name_at + 1, false)
                } else {
                    Vec::new()
                },
            });
        }

        if let Some(field) = fields.last_mut().filter(|_| !tokens.punct(at, ',')) {
            field.bytes.end = tokens.bytes(tokens.after(at) - 1).end;
        }

        if tokens.punct(at, '<') && !is_enum {
            open_angles += 1;
        } else if tokens.punct(at, '>') && !tokens.punct(at - 1, '-') {
            open_angles = open_angles.saturating_sub(1);
        }
    }
    fields
}
