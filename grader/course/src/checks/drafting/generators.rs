//! Writes proptest strategies for small values.
//!
//! Over the whole range of a type, correct solutions often differ from the reference, since one of
//! them overflows or meets an input that the statement does not cover.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::Skip;
use super::examples::Seen;
use crate::checks::declarations::Declarations;
use crate::checks::shape::{Data, Errors, List, Shape, Variant};

/// The largest distance between the ends of a range of integers.
const MAX_SPAN: i128 = 100;

/// Tests that use this many characters of a class, such as the digits, are taken to allow all.
const WHOLE_CLASS: usize = 8;

const CLASSES: [RangeInclusive<char>; 3] = ['a'..='z', 'A'..='Z', '0'..='9'];

/// Returns the shape of a type that [`Signature`](super::signature::Signature) has written.
pub(super) fn shape(type_text: &str, declarations: &Declarations) -> Result<Shape, Skip> {
    let ty = syn::parse_str(type_text).map_err(|_| Skip::Type(type_text.to_owned()))?;
    Shape::of(&ty, declarations, Errors::Any, None)
        .map_err(|mistake| Skip::Unsupported(mistake.message))
}

/// Returns a generator of values like those `seen`, if there is one for this `shape`.
pub(super) fn write(shape: &Shape, seen: &Seen) -> Option<String> {
    Some(match shape {
        Shape::Bool => "any::<bool>()".to_owned(),
        Shape::Integer(name) => integers(name, &seen.integers),
        Shape::Float(bits) => format!("0.0..100.0_f{bits}"),
        Shape::Char => {
            let pattern = format!("[{}]", alphabet(&seen.characters));
            format!("{pattern:?}.prop_map(|mut text| text.remove(0))")
        }
        Shape::String | Shape::Str => {
            let pattern = format!("[{}]{{0,10}}", alphabet(&seen.characters));
            format!("{pattern:?}")
        }
        Shape::Reference { target, .. } => write(target, seen)?,
        // The length of an array is not part of its shape.
        Shape::List(List::Array, _) => return None,
        Shape::List(_, item) | Shape::Set(_, item) => format!("vec({}, 0..6)", write(item, seen)?),
        Shape::Map(_, key, value) => {
            format!(
                "btree_map({}, {}, 0..4)",
                write(key, seen)?,
                write(value, seen)?
            )
        }
        Shape::Tuple(elements) if elements.len() > 1 => format!("({})", write_all(elements, seen)?),
        Shape::Option(inner) => format!("prop::option::of({})", write(inner, seen)?),
        Shape::Data(data) => {
            let variants = data
                .variants
                .iter()
                .map(|variant| write_variant(data, variant, seen));
            match variants.collect::<Option<Vec<String>>>()?.as_slice() {
                [] => return None,
                [only] => only.clone(),
                several => format!(
                    "prop_oneof![\n        {},\n    ]",
                    several.join(",\n        ")
                ),
            }
        }
        _ => return None,
    })
}

/// Returns a generator for an argument of the type `type_text`, if that is an array.
pub(super) fn write_array(shape: &Shape, type_text: &str, seen: &Seen) -> Option<String> {
    let Shape::List(List::Array, item) = shape.referent() else {
        return None;
    };
    let (_, length) = type_text.strip_suffix(']')?.rsplit_once("; ")?;
    let length: usize = length.parse().ok()?;
    Some(format!("vec({}, {length})", write(item, seen)?))
}

fn write_all<'a>(shapes: impl IntoIterator<Item = &'a Shape>, seen: &Seen) -> Option<String> {
    let written: Option<Vec<String>> = shapes.into_iter().map(|it| write(it, seen)).collect();
    Some(written?.join(", "))
}

/// Returns a generator for one variant of an enum, or for a struct. It needs no `Clone`.
fn write_variant(data: &Data, variant: &Variant, seen: &Seen) -> Option<String> {
    let path = variant.path(&data.path);
    if variant.fields.is_empty() {
        return Some(format!("Just(()).prop_map(|()| {path})"));
    }

    let is_tuple = variant.fields[0].0 == "0";
    let prefix = if is_tuple { "field_" } else { "" };
    let names: Vec<String> = variant
        .fields
        .iter()
        .map(|it| format!("{prefix}{}", it.0))
        .collect();
    let names = names.join(", ");

    let value = if is_tuple {
        format!("{path}({names})")
    } else {
        format!("{path} {{ {names} }}")
    };
    let pattern = if variant.fields.len() == 1 {
        names
    } else {
        format!("({names})")
    };
    let fields = write_all(variant.fields.iter().map(|(_, shape)| shape), seen)?;
    Some(format!("({fields}).prop_map(|{pattern}| {value})"))
}

/// Returns a short range of the integer type `name`, from the smallest value `seen`.
fn integers(name: &str, seen: &BTreeSet<i128>) -> String {
    let is_signed = name.starts_with('i');
    let bits: u32 = name[1..].parse().unwrap_or(64).min(64);
    let limit = (1_i128 << (bits - u32::from(is_signed))) - 1;
    let lowest = if is_signed { -MAX_SPAN / 2 } else { 0 };

    // A literal may belong to another part of the argument, which has another type.
    let mut valid = seen.range(lowest..=limit).copied();
    let (low, high) = match (valid.next(), valid.next_back()) {
        (Some(low), Some(high)) => (low, high.min(low + MAX_SPAN)),
        _ => (0, 9),
    };
    format!("{low}..={high}_{name}")
}

/// Returns the inside of a regular expression's class with the ASCII characters that were `seen`.
fn alphabet(seen: &BTreeSet<char>) -> String {
    // One character says too little, and its repetitions would all be valid or all invalid.
    let mut seen = seen.clone();
    if seen.len() == 1 {
        seen.extend(['0', 'a', ' ']);
    }

    let mut alphabet = String::new();
    for class in CLASSES {
        let members: String = seen.range(class.clone()).collect();
        if members.len() >= WHOLE_CLASS {
            alphabet.extend([*class.start(), '-', *class.end()]);
        } else {
            alphabet += &members;
        }
    }

    for character in seen {
        if r"\[]^-&~".contains(character) {
            alphabet.extend(['\\', character]);
        } else if character.is_ascii_punctuation() || character.is_ascii_whitespace() {
            alphabet.push(character);
        }
    }

    if alphabet.is_empty() {
        "a-z ".to_owned()
    } else {
        alphabet
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn single_character_is_joined_by_others() {
        assert_eq!(alphabet(&BTreeSet::from(['1'])), "a01 ");
        assert_eq!(alphabet(&BTreeSet::from(['0', '1'])), "01");
    }
}
