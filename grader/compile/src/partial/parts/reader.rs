//! Walks the syntax tree of a source file and records its parts.
//!
//! A *part* is an item, a method or a field that can be disabled on its own. The file holds either
//! tests or a *driver*, the code through which hidden checks call a submission.

use std::collections::BTreeMap;
use std::ops::Range;

use proc_macro2::TokenTree;
use syn::{
    Fields, Ident, ImplItem, Item, ItemExternCrate, ItemFn, ItemImpl, ItemMacro, ItemMod,
    ItemTrait, Signature, TraitItem, Type, Visibility,
};

use super::blocks::Block;
use super::cases::cases;
use super::driver_parts::{initializers, is_driver_type};
use super::{Kind, Outline, Part, Stub};
use crate::partial::imports::Import;
use crate::partial::macros::Definition;
use crate::partial::token_text::{first_segment, last_segment};
use crate::partial::{Module, Role};
use moulinette_course::rust::cfg::is_test_function;
use moulinette_course::rust::source_edit::bytes;

/// Adds the `items` of `text`, which is the contents of `module`, to `outline`.
pub(super) fn read(outline: &mut Outline, items: &[Item], text: &str, module: &Module, role: Role) {
    let mut reader = Reader {
        outline,
        text,
        module: module.clone(),
        is_driver: role == Role::Driver,
        import_roots: BTreeMap::new(),
    };
    reader.read_items(items);
}

struct Reader<'a> {
    outline: &'a mut Outline,
    text: &'a str,
    /// The module that is being read.
    module: Module,
    is_driver: bool,
    /// For each imported name, the first segment of its path, such as `std`.
    import_roots: BTreeMap<String, String>,
}

impl Reader<'_> {
    /// Reads the items of one module.
    fn read_items(&mut self, items: &[Item]) {
        // Imports come first, because they tell which crate the trait of an `impl` is from.
        for item in items {
            if let Item::Use(item) = item {
                let import = Import::of(item, &self.module);
                for leaf in import.leaves() {
                    self.import_roots
                        .insert(leaf.name.clone(), leaf.root().to_owned());
                }
                self.outline.imports.push(import);
            }
        }

        for item in items {
            self.read_item(item);
        }
    }

    /// Adds one item of the checks to the file's outline, as *parts*: pieces of code that partial
    /// compilation can disable separately. Imports are handled by the caller.
    ///
    /// A struct, union or enum becomes a part of the kind `Data`, with its fields as children.
    /// `bytes` returns the byte range of an item. An `extern crate` item is a part only in tests,
    /// so it is never disabled in a driver.
    fn read_item(&mut self, item: &Item) {
        match item {
            Item::Fn(item) => self.read_function(item),
            Item::Struct(item) => {
                let type_index = self.add_data(&item.ident, &item.vis, bytes(item));
                self.add_fields(&item.fields, type_index, &item.ident.to_string());
            }
            Item::Union(item) => {
                let name = item.ident.to_string();
                let type_index = self.add(Kind::Data, &name, bytes(item));
                self.add_fields(&Fields::Named(item.fields.clone()), type_index, &name);
            }
            Item::Enum(item) => {
                let type_index = self.add_data(&item.ident, &item.vis, bytes(item));
                for variant in &item.variants {
                    let variant_path = format!("{}::{}", item.ident, variant.ident);
                    self.add_fields(&variant.fields, type_index, &variant_path);
                }
            }
            Item::Impl(item) => self.read_impl(item),
            Item::Trait(item) => self.read_trait(item),
            // These items can only be removed as a whole.
            Item::Const(item) => self.add_other(&item.ident, bytes(item)),
            Item::Static(item) => self.add_other(&item.ident, bytes(item)),
            Item::Type(item) => self.add_other(&item.ident, bytes(item)),
            Item::Macro(item) => self.read_macro(item),
            Item::Mod(item) => self.read_module(item),
            Item::ExternCrate(item) if !self.is_driver => self.read_extern_crate(item),
            _ => {}
        }
    }

    /// Adds a free function to the outline. If the function is a parameterized test, its inputs
    /// become children of the function.
    fn read_function(&mut self, item: &ItemFn) {
        let function = self.add_function(&item.sig, Some(&item.block), bytes(item));
        self.outline.parts[function].is_test = is_test_function(&item.attrs);
        // The runner calls `pub` functions by name. `pub(super)` helpers can be removed.
        if matches!(item.vis, Visibility::Public(_)) {
            self.require(function);
        }

        for (whole, case) in cases(item, self.text) {
            let child = self.add_child(Kind::Case(case), "", whole, function);
            child.is_test = true;
        }
    }

    /// Records a trait, with its methods and other members as children.
    fn read_trait(&mut self, item: &ItemTrait) {
        let name = item.ident.to_string();
        let parent = self.add(Kind::Other, &name, bytes(item));

        for member in &item.items {
            if let TraitItem::Fn(method) = member {
                let index = self.add_function(&method.sig, method.default.as_ref(), bytes(method));
                self.make_method(index, parent, &name);
            } else {
                self.add_child(Kind::Member, "", bytes(member), parent);
            }
        }
    }

    /// Adds an `impl` block to the file's outline, with its methods and other members as children,
    /// so that each can be disabled separately. In reports, a method is named `Trait::method`, or
    /// `Type::method` if the block implements no trait.
    ///
    /// The block and its associated types and constants have no identifier, so their `name` is
    /// empty.
    fn read_impl(&mut self, item: &ItemImpl) {
        let type_name = match &*item.self_ty {
            Type::Path(ty) => last_segment(&ty.path),
            _ => String::new(),
        };

        let (impl_index, method_prefix) = match &item.trait_ {
            Some((trait_path, _)) => {
                let impl_index = self.add_trait_impl(item, trait_path, &type_name);
                (impl_index, last_segment(trait_path))
            }
            None => {
                let impl_index = self.add(Kind::Other, "", bytes(item));
                self.outline.parts[impl_index].qualified_name = format!("impl {type_name}");
                (impl_index, type_name)
            }
        };

        for member in &item.items {
            if let ImplItem::Fn(method) = member {
                let method_index =
                    self.add_function(&method.sig, Some(&method.block), bytes(method));

                self.make_method(method_index, impl_index, &method_prefix);
            } else {
                self.add_child(Kind::Member, "", bytes(member), impl_index);
            }
        }
    }

    /// Adds the block `impl Trait for Type`, without its members, to the file's outline, and
    /// returns the block's index there. In a driver, the blocks that the runner relies on are
    /// marked as required, so that partial compilation never removes them.
    fn add_trait_impl(
        &mut self,
        item: &ItemImpl,
        trait_path: &syn::Path,
        type_name: &str,
    ) -> usize {
        let trait_name = last_segment(trait_path);
        let index = self.add(Kind::TraitImpl, "", bytes(item));
        self.outline.parts[index].qualified_name = format!("impl {trait_name} for {type_name}");
        if !self.is_driver || type_name != "Driver" {
            return index;
        }

        // Find the crate of the trait. After `use demo_protocol::Api;`, the paths `Api` and
        // `demo_protocol::Api` both lead to `demo_protocol`.
        let path_start = first_segment(trait_path);
        let trait_crate = self.import_roots.get(&path_start).unwrap_or(&path_start);
        let is_protocol = trait_crate.ends_with("_protocol");
        let is_constructor = trait_name == "Default";

        // The runner creates the `Driver` through `Default`, and calls it through the trait from
        // the exercise's protocol crate. So these two blocks must never be removed.
        if is_protocol || is_constructor {
            self.require(index);
        }

        // Remember the field initializers in `Driver::default`, so that an error in one initializer
        // disables only that field.
        if is_constructor {
            self.outline.initializers.extend(initializers(item));
        }
        index
    }

    /// Adds a `macro_rules!` definition or a macro call to the outline. The items inside a macro
    /// call become children of the call.
    fn read_macro(&mut self, item: &ItemMacro) {
        if let Some(name) = &item.ident {
            self.outline
                .macros
                .push(Definition::of(name, item, &self.module));
            self.add(Kind::Macro, &name.to_string(), bytes(item));
            return;
        }

        let Block { items, divider } = Block::of(item, self.text);
        let call = self.add(Kind::Call { divider }, "", bytes(item));
        if first_segment(&item.mac.path) == "runner" {
            self.require(call);
        }

        for inner in items {
            let child = self.add_child(Kind::Other, &inner.name, inner.whole, call);
            child.is_test = inner.is_test;
            self.outline.parts[call].is_test |= inner.is_test;
        }
    }

    /// Reads the items of an inline module, or records that the module is in another file.
    fn read_module(&mut self, item: &ItemMod) {
        self.module.push(item.ident.to_string());
        match &item.content {
            Some((_, items)) => self.read_items(items),
            None => self.outline.file_modules.push(item.ident.to_string()),
        }
        self.module.pop();
    }

    /// Adds an `extern crate` item to the file's outline. Each macro name in the item's
    /// `#[macro_use(a, b)]` becomes a child, so that a macro which the submission lacks can be
    /// removed from the list on its own.
    fn read_extern_crate(&mut self, item: &ItemExternCrate) {
        let name = match &item.rename {
            Some((_, alias)) => alias,
            None => &item.ident,
        };
        let parent = self.add(Kind::Other, &name.to_string(), bytes(item));

        for attribute in &item.attrs {
            let Ok(list) = attribute.meta.require_list() else {
                continue;
            };
            if !list.path.is_ident("macro_use") {
                continue;
            }

            // A name is removed together with the comma after it, if there is one.
            let tokens: Vec<TokenTree> = list.tokens.clone().into_iter().collect();
            for name_and_comma in tokens.chunks(2) {
                let macro_name = &name_and_comma[0];
                let last = name_and_comma.last().unwrap_or(macro_name);
                let whole = bytes(macro_name).start..bytes(last).end;
                self.add_child(Kind::Macro, &macro_name.to_string(), whole, parent);
            }
        }
    }

    /// Adds a function to the outline, and returns its index. `whole` is the function's byte range.
    fn add_function(
        &mut self,
        signature: &Signature,
        body: Option<&syn::Block>,
        whole: Range<usize>,
    ) -> usize {
        let kind = Kind::Function {
            body: body.map(|block| block.brace_token.span.join().byte_range()),
            stub: Stub::of(signature),
        };
        self.add(kind, &signature.ident.to_string(), whole)
    }

    /// Makes the function `index` a method of the `impl` or trait `parent`. Reports call the method
    /// `owner::name`.
    fn make_method(&mut self, index: usize, parent: usize, owner: &str) {
        let method = &mut self.outline.parts[index];
        method.qualified_name = format!("{owner}::{}", method.name);
        method.parent = Some(parent);
    }

    /// Adds a struct or enum, without its fields, and returns its index.
    fn add_data(&mut self, name: &Ident, visibility: &Visibility, whole: Range<usize>) -> usize {
        let index = self.add(Kind::Data, &name.to_string(), whole);
        if is_driver_type(name, visibility) {
            self.require(index);
        }
        index
    }

    /// Adds `fields` to the outline as children of the type `parent`. Reports call a field
    /// `owner::name` or `owner::0`.
    fn add_fields(&mut self, fields: &Fields, parent: usize, owner: &str) {
        for (position, field) in fields.iter().enumerate() {
            let name = match &field.ident {
                Some(name) => name.to_string(),
                None => position.to_string(),
            };
            let kind = Kind::Field {
                ty: bytes(&field.ty),
            };
            let child = self.add_child(kind, &name, bytes(field), parent);
            child.qualified_name = format!("{owner}::{name}");
        }
    }

    /// Adds an item that can only be removed as a whole.
    fn add_other(&mut self, name: &Ident, whole: Range<usize>) {
        self.add(Kind::Other, &name.to_string(), whole);
    }

    /// Adds a piece of code with the byte range `whole` to the outline, as a child of the item
    /// `parent`, and returns the new child. If `name` is empty, reports use the parent's name.
    fn add_child(
        &mut self,
        kind: Kind,
        name: &str,
        whole: Range<usize>,
        parent: usize,
    ) -> &mut Part {
        let index = self.add(kind, name, whole);
        let parts = &mut self.outline.parts;
        if name.is_empty() {
            parts[index].qualified_name = parts[parent].qualified_name.clone();
        }
        parts[index].parent = Some(parent);
        &mut parts[index]
    }

    /// Adds a piece of code with the byte range `whole` to the outline, in the current module, and
    /// returns its index.
    fn add(&mut self, kind: Kind, name: &str, whole: Range<usize>) -> usize {
        self.outline.parts.push(Part {
            kind,
            name: name.to_owned(),
            qualified_name: name.to_owned(),
            whole,
            parent: None,
            is_required: false,
            module: self.module.clone(),
            is_test: false,
        });
        self.outline.parts.len() - 1
    }

    /// Protects the item `index` from removal if the file is a driver. In a file of tests nothing
    /// is protected, because no generated code refers to the file's items.
    fn require(&mut self, index: usize) {
        self.outline.parts[index].is_required = self.is_driver;
    }
}
