//! Lists the names that the author of a Rust file has chosen for its items.

use syn::visit::{self, Visit};
use syn::{Ident, ImplItem, Item, TraitItem};

/// The name of a function, type, field, variant, module, constant or macro.
pub(super) struct Definition {
    pub(super) name: String,
    /// The byte offset of the name in its file.
    pub(super) offset: usize,
}

/// Returns the definitions in the Rust file `code`, outside the bodies of functions.
pub(super) fn find(code: &str) -> Vec<Definition> {
    let mut finder = Finder(Vec::new());
    if let Ok(file) = syn::parse_file(code) {
        finder.visit_file(&file);
    }
    finder.0
}

struct Finder(Vec<Definition>);

impl Finder {
    fn add(&mut self, name: &Ident) {
        self.0.push(Definition {
            name: name.to_string(),
            offset: name.span().byte_range().start,
        });
    }
}

impl Visit<'_> for Finder {
    fn visit_item(&mut self, item: &Item) {
        match item {
            Item::Const(item) => self.add(&item.ident),
            Item::Enum(item) => self.add(&item.ident),
            Item::Fn(item) => self.add(&item.sig.ident),
            Item::Macro(item) => item.ident.iter().for_each(|name| self.add(name)),
            Item::Mod(item) => self.add(&item.ident),
            Item::Static(item) => self.add(&item.ident),
            Item::Struct(item) => self.add(&item.ident),
            Item::Trait(item) => self.add(&item.ident),
            Item::Type(item) => self.add(&item.ident),
            // The trait has chosen the names of these members.
            Item::Impl(block) if block.trait_.is_some() => return,
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_impl_item(&mut self, member: &ImplItem) {
        match member {
            ImplItem::Const(member) => self.add(&member.ident),
            ImplItem::Fn(member) => self.add(&member.sig.ident),
            _ => {}
        }
    }

    fn visit_trait_item(&mut self, member: &TraitItem) {
        match member {
            TraitItem::Const(member) => self.add(&member.ident),
            TraitItem::Fn(member) => self.add(&member.sig.ident),
            TraitItem::Type(member) => self.add(&member.ident),
            _ => {}
        }
    }

    fn visit_field(&mut self, field: &syn::Field) {
        if let Some(name) = &field.ident {
            self.add(name);
        }
    }

    fn visit_variant(&mut self, variant: &syn::Variant) {
        self.add(&variant.ident);
        visit::visit_variant(self, variant);
    }

    fn visit_block(&mut self, _: &syn::Block) {}
}
