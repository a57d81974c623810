//! Looks up the types that the reference defines, and takes types apart.
//!
//! Names are not resolved: a type is known by the last segment of its path. A wrong guess only
//! gives a body that the compiler rejects.

use std::collections::{BTreeMap, BTreeSet};

use syn::{Attribute, GenericArgument, Item, Path, PathArguments, Type};

use crate::verify::function_bodies::source_text;

/// The structs, enums and type aliases of the reference, by name.
#[derive(Default)]
pub(super) struct Types<'s> {
    definitions: BTreeMap<String, &'s Item>,
    /// The types that derive or implement `Default`.
    with_default: BTreeSet<String>,
}

impl<'s> Types<'s> {
    /// Adds the types among the `items` of one module.
    pub(super) fn add(&mut self, items: &'s [Item]) {
        for item in items {
            let (name, attributes) = match item {
                Item::Struct(definition) => (&definition.ident, &definition.attrs),
                Item::Enum(definition) => (&definition.ident, &definition.attrs),
                Item::Type(alias) => (&alias.ident, &alias.attrs),
                Item::Impl(block) => {
                    self.add_impl(block);
                    continue;
                }
                _ => continue,
            };

            if attributes.iter().any(may_derive_default) {
                self.with_default.insert(name.to_string());
            }
            self.definitions.entry(name.to_string()).or_insert(item);
        }
    }

    fn add_impl(&mut self, block: &syn::ItemImpl) {
        if let Some((implemented, _)) = &block.trait_
            && last_name(implemented) == "Default"
        {
            self.with_default.extend(name_of(&block.self_ty));
        }
    }

    pub(super) fn definition(&self, name: &str) -> Option<&'s Item> {
        self.definitions.get(name).copied()
    }

    pub(super) fn definitions(&self) -> impl Iterator<Item = &'s Item> {
        self.definitions.values().copied()
    }

    pub(super) fn has_default(&self, name: &str) -> bool {
        self.with_default.contains(name)
    }
}

fn may_derive_default(attribute: &Attribute) -> bool {
    !attribute.path().is_ident("doc") && source_text(attribute).contains("Default")
}

/// Returns the last name in `path`: `Display` for `fmt::Display`, and `Log` for `Log<T>`.
pub(super) fn last_name(path: &Path) -> String {
    let last = path.segments.last();
    last.map(|last| last.ident.to_string()).unwrap_or_default()
}

/// Returns the last name of a type that is written as a path.
pub(super) fn name_of(ty: &Type) -> Option<String> {
    match ty {
        Type::Path(named) => Some(last_name(&named.path)),
        _ => None,
    }
}

/// Returns `path` as an expression can use it: `sync::Arc` for `sync::Arc<T>`.
pub(super) fn without_arguments(path: &Path) -> String {
    let segments = path.segments.iter();
    let names: Vec<String> = segments.map(|segment| segment.ident.to_string()).collect();
    names.join("::")
}

/// Returns the type arguments at the end of `path`: `K` and `V` for `HashMap<K, V>`.
pub(super) fn type_arguments(path: &Path) -> Vec<&Type> {
    let last = path.segments.last();
    let Some(PathArguments::AngleBracketed(list)) = last.map(|last| &last.arguments) else {
        return Vec::new();
    };

    let mut types = Vec::new();
    for argument in &list.args {
        if let GenericArgument::Type(ty) = argument {
            types.push(ty);
        }
    }
    types
}

/// Returns a text that is equal for types that are probably the same. Lifetimes, `mut` and modules
/// are left out, and the type with the name `owner` is written as `Self`.
pub(super) fn signature_of(ty: &Type, owner: Option<&str>) -> String {
    match ty {
        Type::Reference(reference) => format!("&{}", signature_of(&reference.elem, owner)),
        Type::Slice(slice) => format!("[{}]", signature_of(&slice.elem, owner)),
        Type::Path(named) => {
            let mut text = last_name(&named.path);
            if owner == Some(&text) {
                return "Self".to_owned();
            }
            for argument in type_arguments(&named.path) {
                text += &format!("<{}>", signature_of(argument, owner));
            }
            text
        }
        other => source_text(other),
    }
}
