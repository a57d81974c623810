//! Looks up the types that the reference defines, and takes types apart.
//!
//! Names are not resolved: a type is known by the last segment of its path. A wrong guess only
//! gives a body that the compiler rejects.

use std::collections::{BTreeMap, BTreeSet};

use syn::{GenericArgument, Item, Path, PathArguments, Type};

use crate::verify::function_bodies::source_text;
use moulinette_course::rust::modules::Module;
use moulinette_course::rust::tokens::compact;
use moulinette_submission::load::Sources;

/// The structs, enums and type aliases of the reference, by name.
#[derive(Default)]
pub(super) struct Types {
    definitions: BTreeMap<String, Item>,
    /// The types that derive or implement `Default`.
    with_default: BTreeSet<String>,
}

impl Types {
    /// Reads the types in these `modules` of `sources`.
    pub(super) fn read(sources: &Sources, modules: &[Module]) -> Self {
        let mut types = Self::default();
        for module in modules {
            let text = &sources.files[&module.file];
            for item in &module.items {
                if item.trait_name.as_deref() == Some("Default") {
                    types.with_default.extend(item.type_name.clone());
                }

                let is_type = matches!(item.keyword.as_str(), "struct" | "enum" | "type");
                if is_type && let Some(parsed) = item.parse(text) {
                    let attributes = compact(&text[item.bytes.start..item.keyword_start]);
                    if attributes.contains("Default") {
                        types.with_default.insert(item.name.clone());
                    }
                    types.definitions.entry(item.name.clone()).or_insert(parsed);
                }
            }
        }
        types
    }

    pub(super) fn definition(&self, name: &str) -> Option<&Item> {
        self.definitions.get(name)
    }

    pub(super) fn definitions(&self) -> impl Iterator<Item = &Item> {
        self.definitions.values()
    }

    pub(super) fn has_default(&self, name: &str) -> bool {
        self.with_default.contains(name)
    }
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
