//! Walks the syntax tree of a source file and records its parts.

use std::collections::BTreeMap;
use std::ops::Range;

use proc_macro2::TokenTree;
use syn::visit::Visit;
use syn::{
    ExprStruct, Fields, ImplItem, Item, ItemExternCrate, ItemImpl, ItemMacro, ItemMod, Member,
    ReturnType, Signature, TraitItem, Type, TypeImplTrait, TypeParamBound, Visibility,
};

use super::generated::{Block, attribute_name, cases};
use super::{Initializer, Kind, Part, Stub};
use crate::partial::Role;
use crate::partial::imports::Import;
use crate::partial::macros::Definition;
use crate::partial::names::Module;
use moulinette_course::source_edit::bytes;

/// The parts recorded so far.
#[derive(Default)]
pub(super) struct Reader<'t> {
    text: &'t str,
    /// The module that is being read.
    module: Module,
    is_driver: bool,
    pub macros: Vec<Definition>,
    pub files: Vec<(Module, Option<String>)>,
    pub parts: Vec<Part>,
    pub imports: Vec<Import>,
    /// The first segment of the path of every imported name.
    roots: BTreeMap<String, String>,
    pub initializers: Vec<Initializer>,
}

impl<'t> Reader<'t> {
    /// Reads the `items` of `text`.
    pub fn of(items: &[Item], text: &'t str, module: &Module, role: Role) -> Self {
        let mut reader = Self {
            text,
            module: module.clone(),
            is_driver: role == Role::Driver,
            ..Self::default()
        };
        reader.items(items);
        // Nothing refers to the items of a test by name.
        reader
            .parts
            .iter_mut()
            .for_each(|part| part.keep &= reader.is_driver);
        reader
    }

    fn items(&mut self, items: &[Item]) {
        for item in items {
            if let Item::Use(item) = item {
                let import = Import::of(item, &self.module);
                let root = |path: &str| path.split("::").next().unwrap_or_default().to_owned();
                self.roots.extend(
                    import
                        .leaves()
                        .into_iter()
                        .map(|leaf| (leaf.name.clone(), root(&leaf.path))),
                );
                self.imports.push(import);
            }
        }
        items.iter().for_each(|item| self.item(item));
    }

    fn item(&mut self, item: &Item) {
        match item {
            Item::Fn(item) => {
                // The runner calls `pub` functions by name. `pub(super)` helpers can be removed.
                let keep = matches!(item.vis, Visibility::Public(_));
                let function = self.parts.len();
                self.function(&item.sig, Some(&item.block), bytes(item), None, keep);
                let mut attributes = item.attrs.iter().map(attribute_name);
                self.parts[function].is_test =
                    attributes.any(|name| name.contains("test") || name == "quickcheck");
                for (whole, case) in cases(item, self.text) {
                    self.add_child(Kind::Case(case), "", whole, function)
                        .is_test = true;
                }
            }
            Item::Struct(item) => {
                let data = self.add(
                    Kind::Data,
                    &item.ident,
                    bytes(item),
                    is_driver(&item.ident, &item.vis),
                );
                self.fields(&item.fields, data, &item.ident.to_string());
            }
            Item::Union(item) => {
                let data = self.add(Kind::Data, &item.ident, bytes(item), false);
                self.fields(
                    &Fields::Named(item.fields.clone()),
                    data,
                    &item.ident.to_string(),
                );
            }
            Item::Enum(item) => {
                let data = self.add(
                    Kind::Data,
                    &item.ident,
                    bytes(item),
                    is_driver(&item.ident, &item.vis),
                );
                for variant in &item.variants {
                    self.fields(
                        &variant.fields,
                        data,
                        &format!("{}::{}", item.ident, variant.ident),
                    );
                }
            }
            Item::Impl(item) => self.implementation(item),
            Item::Trait(item) => {
                let owner = self.add(Kind::Other, &item.ident, bytes(item), false);
                for member in &item.items {
                    match member {
                        TraitItem::Fn(method) => self.function(
                            &method.sig,
                            method.default.as_ref(),
                            bytes(method),
                            Some((owner, &item.ident.to_string())),
                            false,
                        ),
                        other => self.member(bytes(other), owner),
                    }
                }
            }
            Item::Const(item) => drop(self.add(Kind::Other, &item.ident, bytes(item), false)),
            Item::Static(item) => drop(self.add(Kind::Other, &item.ident, bytes(item), false)),
            Item::Type(item) => drop(self.add(Kind::Other, &item.ident, bytes(item), false)),
            Item::Macro(item) => self.macro_item(item),
            Item::Mod(item) => self.module(item),
            Item::ExternCrate(item) if !self.is_driver => self.extern_crate(item),
            _ => {}
        }
    }

    fn macro_item(&mut self, item: &ItemMacro) {
        if let Some(name) = &item.ident {
            self.macros.extend(Definition::of(item, &self.module));
            self.add(Kind::Macro, name, bytes(item), false);
            return;
        }
        let ours = item
            .mac
            .path
            .segments
            .first()
            .is_some_and(|first| first.ident == "runner");
        let block = Block::of(item, self.text);
        let call = self.add(Kind::Call(block.divider), &"", bytes(item), ours);
        for (name, whole, is_test) in block.items {
            self.add_child(Kind::Other, &name, whole, call).is_test = is_test;
            self.parts[call].is_test |= is_test;
        }
    }

    fn module(&mut self, item: &ItemMod) {
        self.module.push(item.ident.to_string());
        if let Some((_, items)) = &item.content {
            self.items(items);
        } else {
            let path = item
                .attrs
                .iter()
                .find(|attribute| attribute.path().is_ident("path"));
            let path = path.and_then(|path| {
                let value = bytes(&path.meta.require_name_value().ok()?.value);
                syn::parse_str::<syn::LitStr>(&self.text[value]).ok()
            });
            self.files
                .push((self.module.clone(), path.map(|path| path.value())));
        }
        self.module.pop();
    }

    fn extern_crate(&mut self, item: &ItemExternCrate) {
        let name = item.rename.as_ref().map_or(&item.ident, |(_, name)| name);
        let parent = self.add(Kind::Other, name, bytes(item), false);
        let lists = item
            .attrs
            .iter()
            .filter_map(|attribute| attribute.meta.require_list().ok());
        for list in lists.filter(|list| list.path.is_ident("macro_use")) {
            for entry in Vec::<TokenTree>::from_iter(list.tokens.clone()).chunks(2) {
                let whole = bytes(&entry[0]).start..bytes(&entry[entry.len() - 1]).end;
                self.add_child(Kind::Macro, &entry[0].to_string(), whole, parent);
            }
        }
    }

    fn implementation(&mut self, item: &ItemImpl) {
        let own = last_segment(&item.self_ty);
        let (kind, key, keep, owner) = match &item.trait_ {
            None => (Kind::Other, format!("impl {own}"), false, own),
            Some((path, _)) => {
                let name = path
                    .segments
                    .last()
                    .map(|last| last.ident.to_string())
                    .unwrap_or_default();
                let first = path
                    .segments
                    .first()
                    .map(|first| first.ident.to_string())
                    .unwrap_or_default();
                let root = self.roots.get(&first).unwrap_or(&first);
                if self.is_driver && own == "Driver" && name == "Default" {
                    Initializers(&mut self.initializers).visit_item_impl(item);
                }
                // No script can run without the driver's protocol implementation and constructor.
                let keep = own == "Driver" && (root.ends_with("_protocol") || name == "Default");
                (
                    Kind::TraitImpl,
                    format!("impl {name} for {own}"),
                    keep,
                    name,
                )
            }
        };
        let parent = self.add(kind, &"", bytes(item), keep);
        self.parts[parent].key = key;
        for member in &item.items {
            match member {
                ImplItem::Fn(method) => self.function(
                    &method.sig,
                    Some(&method.block),
                    bytes(method),
                    Some((parent, &owner)),
                    false,
                ),
                other => self.member(bytes(other), parent),
            }
        }
    }

    fn function(
        &mut self,
        signature: &Signature,
        body: Option<&syn::Block>,
        whole: Range<usize>,
        owner: Option<(usize, &str)>,
        keep: bool,
    ) {
        let name = signature.ident.to_string();
        let key = owner.map_or_else(|| name.clone(), |(_, owner)| format!("{owner}::{name}"));
        let body = body.map(|block| block.brace_token.span.join().byte_range());
        let kind = Kind::Function {
            body,
            stub_kind: Stub::of(signature),
        };
        let index = self.add(kind, &name, whole, keep);
        self.parts[index].key = key;
        self.parts[index].parent = owner.map(|(parent, _)| parent);
    }

    fn fields(&mut self, fields: &Fields, parent: usize, owner: &str) {
        for (number, field) in fields.iter().enumerate() {
            let name = field
                .ident
                .as_ref()
                .map_or_else(|| number.to_string(), ToString::to_string);
            self.add_child(Kind::Field(bytes(&field.ty)), &name, bytes(field), parent)
                .key = format!("{owner}::{name}");
        }
    }

    fn member(&mut self, whole: Range<usize>, parent: usize) {
        self.add_child(Kind::Member, "", whole, parent);
    }

    /// Adds a part of `parent`. Without a name, it is reported under the parent's.
    fn add_child(
        &mut self,
        kind: Kind,
        name: &str,
        whole: Range<usize>,
        parent: usize,
    ) -> &mut Part {
        let index = self.add(kind, &name, whole, false);
        if name.is_empty() {
            self.parts[index].key = self.parts[parent].key.clone();
        }
        self.parts[index].parent = Some(parent);
        &mut self.parts[index]
    }

    fn add(&mut self, kind: Kind, name: &dyn ToString, whole: Range<usize>, keep: bool) -> usize {
        let name = name.to_string();
        self.parts.push(Part {
            kind,
            key: name.clone(),
            name,
            whole,
            parent: None,
            keep,
            module: self.module.clone(),
            is_test: false,
        });
        self.parts.len() - 1
    }
}

impl Stub {
    fn of(signature: &Signature) -> Self {
        let ReturnType::Type(_, output) = &signature.output else {
            return Self::Call;
        };
        if let Type::ImplTrait(opaque) = &**output
            && opaque.bounds.iter().any(is_future)
        {
            return Self::Future;
        }
        let mut search = OpaqueType(false);
        search.visit_type(output);
        if search.0 { Self::Nothing } else { Self::Call }
    }
}

fn is_future(bound: &TypeParamBound) -> bool {
    matches!(bound, TypeParamBound::Trait(bound) if bound.path.segments.last().is_some_and(|last| last.ident == "Future"))
}

/// Collects the fields of `Self { .. }` and `Driver { .. }`.
struct Initializers<'a>(&'a mut Vec<Initializer>);

impl Visit<'_> for Initializers<'_> {
    fn visit_expr_struct(&mut self, literal: &ExprStruct) {
        if literal.path.is_ident("Self") || literal.path.is_ident("Driver") {
            self.0.extend(
                literal
                    .fields
                    .iter()
                    .filter_map(|field| match &field.member {
                        Member::Named(name) => Some(Initializer {
                            field: name.to_string(),
                            whole: bytes(field),
                        }),
                        Member::Unnamed(_) => None,
                    }),
            );
        }
    }
}

/// Looks for `impl Trait` in a type.
struct OpaqueType(bool);

impl Visit<'_> for OpaqueType {
    fn visit_type_impl_trait(&mut self, _: &TypeImplTrait) {
        self.0 = true;
    }
}

/// Returns whether this is the `Driver` type that the runner instantiates.
fn is_driver(name: &proc_macro2::Ident, visibility: &Visibility) -> bool {
    name == "Driver" && !matches!(visibility, Visibility::Inherited)
}

fn last_segment(of: &Type) -> String {
    match of {
        Type::Path(path) => path
            .path
            .segments
            .last()
            .map(|last| last.ident.to_string())
            .unwrap_or_default(),
        _ => String::new(),
    }
}
