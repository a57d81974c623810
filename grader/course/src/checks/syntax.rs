//! Small queries on the syntax tree of a `checks.rs`.

use syn::{Attribute, GenericArgument, PathArguments, PathSegment, Type};

/// Returns the attribute called `name`, such as `check` for `#[check(..)]`.
pub(super) fn find_attribute<'a>(attributes: &'a [Attribute], name: &str) -> Option<&'a Attribute> {
    attributes
        .iter()
        .find(|attribute| attribute.path().is_ident(name))
}

/// Returns the last segment of a type's path, such as `Vec<u8>` for `std::vec::Vec<u8>`. Returns
/// `None` for a type that is not a path, such as a tuple.
pub(super) fn last_segment(ty: &Type) -> Option<&PathSegment> {
    match ty {
        Type::Path(named) => named.path.segments.last(),
        _ => None,
    }
}

/// Returns the generic arguments of `segment` that are types, such as `str` for `Cow<'a, str>`.
pub(super) fn type_arguments(segment: &PathSegment) -> Vec<&Type> {
    let mut types = Vec::new();
    if let PathArguments::AngleBracketed(list) = &segment.arguments {
        for argument in &list.args {
            if let GenericArgument::Type(ty) = argument {
                types.push(ty);
            }
        }
    }
    types
}

/// Returns whether two types are written alike, apart from their modules and lifetimes.
pub(super) fn is_same_type(left: &Type, right: &Type) -> bool {
    if let (Type::Reference(left), Type::Reference(right)) = (left, right) {
        return is_same_type(&left.elem, &right.elem);
    }
    let (Some(left), Some(right)) = (last_segment(left), last_segment(right)) else {
        return left == right;
    };

    let left_arguments = type_arguments(left);
    let right_arguments = type_arguments(right);
    let mut pairs = left_arguments.iter().zip(&right_arguments);
    left.ident == right.ident
        && left_arguments.len() == right_arguments.len()
        && pairs.all(|(left, right)| is_same_type(left, right))
}
