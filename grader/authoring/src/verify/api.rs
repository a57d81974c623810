//! Finds public items of a reference that no check uses, which a submission could omit unnoticed.
//!
//! Types are exempt: using a field or a method already requires the type.

use std::collections::BTreeSet;

use syn::{Ident, ImplItem, Item, TraitItem, Visibility};

use moulinette_course::rust::tokens::words;

/// Returns the names of the reference's public items that occur in none of the `users`. `reference`
/// holds the texts of the reference's files, and `users` the texts of the files that should use its
/// API.
pub(super) fn unused(reference: &[String], users: &[String]) -> BTreeSet<String> {
    let mut public = BTreeSet::new();
    for source in reference {
        // A syntax error is reported when the reference is compiled.
        let Ok(file) = syn::parse_file(source) else {
            continue;
        };
        for item in &file.items {
            public.extend(public_names(item).iter().map(ToString::to_string));
        }
    }

    let mut used = BTreeSet::new();
    for source in users {
        used.extend(words(source).map(str::to_owned));
    }
    public.difference(&used).cloned().collect()
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}

/// Returns the names of the public functions, methods, fields and variants that `item` declares.
/// The names of types are left out, because using a field or a method already requires the type.
fn public_names(item: &Item) -> Vec<&Ident> {
    let mut names = Vec::new();
    match item {
        Item::Fn(function) if is_public(&function.vis) => names.push(&function.sig.ident),
        Item::Struct(definition) if is_public(&definition.vis) => {
            for field in &definition.fields {
                if let Some(name) = &field.ident
                    && is_public(&field.vis)
                {
                    names.push(name);
                }
            }
        }
        Item::Enum(definition) if is_public(&definition.vis) => {
            for variant in &definition.variants {
                names.push(&variant.ident);
            }
        }
        Item::Trait(definition) if is_public(&definition.vis) => {
            for member in &definition.items {
                if let TraitItem::Fn(method) = member {
                    names.push(&method.sig.ident);
                }
            }
        }
        // The methods of a trait's implementation are declared by the trait.
        Item::Impl(block) if block.trait_.is_none() => {
            for member in &block.items {
                if let ImplItem::Fn(method) = member
                    && is_public(&method.vis)
                {
                    names.push(&method.sig.ident);
                }
            }
        }
        _ => {}
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unused_public_names_are_reported() {
        let reference = "pub struct Clock { pub at: u64, own: u64 } impl Clock { pub fn tick(&mut self) {} fn hidden(&self) {} } pub enum Order { Before }";
        let checks = ["Clock::tick(); Order::Before".to_owned()];
        assert_eq!(
            unused(&[reference.to_owned()], &checks),
            BTreeSet::from(["at".to_owned()])
        );
    }
}
