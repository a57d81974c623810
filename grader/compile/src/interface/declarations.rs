//! Turns a declaration of the starter or the reference into code that uses the submission's item of
//! the same name.
//!
//! For `pub fn pop(&mut self) -> Option<T>` in `impl<T> Stack<T>`, that code is a call of
//! `<Stack<T>>::pop`, and its expected type is `Option<T>`.

use proc_macro2::{Group, TokenStream, TokenTree};
use quote::{ToTokens as _, format_ident, quote};
use syn::{
    FnArg, GenericArgument, GenericParam, Generics, ImplItem, ItemImpl, ItemStruct, PathArguments,
    ReceiverKind, ReturnType, Signature, Type, TypeParamBound, Visibility,
};

use super::SUBMISSION;

/// A public function, constant, field or associated type of the starter or the reference, with the
/// code that checks its type in a submission.
#[derive(Debug)]
pub(super) struct Item {
    /// The item's name in reports, such as `Stack::pop`.
    pub(super) name: String,
    /// The word that a test contains if it uses the item.
    pub(super) search_word: String,
    /// The type that the item should have or return, such as `Option<T>`.
    pub(super) expected: String,
    /// The generics, parameters and `where` clause, as Rust code, of a function that can contain
    /// the expression `value`. For example, if `value` reads a field, the function has the
    /// parameter `owner: &Self`.
    pub(super) header: String,
    /// An expression that uses the submission's item, and gives a reference to the resulting value.
    pub(super) value: String,
    /// Whether the expression `value` has an `.await`, because the item is an `async fn`.
    pub(super) is_async: bool,
}

/// The module, struct or `impl` block that contains a declaration.
#[derive(Clone, Default)]
struct Owner {
    /// The text that precedes an item's name in reports, such as `Stack::`.
    name_prefix: String,
    generics: Generics,
    /// The meaning of `Self`, such as `Stack<T>`.
    self_type: TokenStream,
    /// The path that generated code writes before the name of an item, such as `<Stack<T> as
    /// Iterator>`.
    path: TokenStream,
    /// Glob imports of the submission's items, or `None` to name each item by its exact `path`.
    ///
    /// With the imports, an item is looked up as in a test: also through the submission's traits,
    /// and through `Deref` for a method.
    imports: Option<TokenStream>,
}

/// Returns the public items in `declaration`, which is a function, a constant, a struct or an
/// `impl` block of the starter or the reference. Each item has the code that checks its type in a
/// submission.
///
/// `public_path` is the module in which the submission should export the items. It is empty or ends
/// with `::`.
pub(super) fn read(declaration: &syn::Item, public_path: &str) -> Vec<Item> {
    let module = format!("crate::{SUBMISSION}::{public_path}");
    let module = Owner {
        name_prefix: public_path.to_owned(),
        path: module.trim_end_matches("::").parse().unwrap_or_default(),
        ..Owner::default()
    };

    match declaration {
        syn::Item::Fn(item) if is_public(&item.vis) => Vec::from_iter(module.function(&item.sig)),
        syn::Item::Const(item) if is_public(&item.vis) => {
            vec![module.constant(&item.ident, &item.ty)]
        }
        syn::Item::Static(item) if is_public(&item.vis) => {
            vec![module.constant(&item.ident, &item.ty)]
        }
        syn::Item::Struct(item) if is_public(&item.vis) => read_fields(item, public_path),
        syn::Item::Impl(block) => read_impl(block, public_path),
        _ => Vec::new(),
    }
}

/// Returns, for each public field of a struct, the code that checks the field's type in a
/// submission. `public_path` is the module that exports the struct, and is empty or ends with `::`.
fn read_fields(definition: &ItemStruct, public_path: &str) -> Vec<Item> {
    let name = &definition.ident;
    let (_, arguments, _) = definition.generics.split_for_impl();
    let self_type = quote!(#name #arguments);
    let owner = Owner {
        name_prefix: format!("{public_path}{name}."),
        generics: definition.generics.clone(),
        path: quote!(<#self_type>),
        self_type,
        imports: None,
    };

    let mut items = Vec::new();
    for (field, member) in definition.fields.iter().zip(definition.fields.members()) {
        if is_public(&field.vis) {
            let keyword = member.to_token_stream().to_string();
            let header = function_header(&owner.generics, &[quote!(owner: &Self)]);
            items.push(owner.item(keyword, &field.ty, header, quote!(&owner.#member)));
        }
    }
    items
}

/// Describes the public methods, constants and associated types of an `impl` block of the starter
/// or the reference. Each resulting `Item` has an expression that uses the submission's item of the
/// same name, and the type that the expression should have.
///
/// `public_path` is the module that exports the block's type, such as `list::`. It is empty for the
/// crate root.
fn read_impl(block: &ItemImpl, public_path: &str) -> Vec<Item> {
    let self_type = block.self_ty.to_token_stream();
    let type_name = match &*block.self_ty {
        Type::Path(named) if let Some(last) = named.path.segments.last() => last.ident.to_string(),
        _ => self_type.to_string(),
    };

    let owner = Owner {
        name_prefix: format!("{public_path}{type_name}::"),
        generics: block.generics.clone(),
        path: match &block.trait_ {
            Some((implemented, _)) => quote!(<#self_type as #implemented>),
            None => quote!(<#self_type>),
        },
        self_type,
        imports: None,
    };

    // In a test, a trait of the submission may take precedence over an inherent item of the same
    // name. So an inherent item is compared twice: by its exact path, and as a test would find it.
    let mut owners = vec![owner.clone()];
    if block.trait_.is_none() {
        owners.push(Owner {
            imports: Some(import_all(public_path)),
            ..owner.clone()
        });
    }

    // The members of a trait's `impl` are public without `pub`.
    let is_visible = |visibility| block.trait_.is_some() || is_public(visibility);
    let mut items = Vec::new();
    for member in &block.items {
        match member {
            ImplItem::Fn(method) if is_visible(&method.vis) => {
                for owner in &owners {
                    items.extend(owner.function(&method.sig));
                }
            }
            ImplItem::Const(constant) if is_visible(&constant.vis) => {
                for owner in &owners {
                    items.push(owner.constant(&constant.ident, &constant.ty));
                }
            }
            ImplItem::Type(associated) => {
                let name = &associated.ident;

                // An associated type is checked through a function parameter of that type.
                let header = function_header(&owner.generics, &[quote!(value: &Self::#name)]);
                items.push(Item {
                    // Tests use associated types such as `Item` or `Output` without naming them, so
                    // search the tests for the name of the implementing type.
                    search_word: type_name.clone(),
                    ..owner.item(name.to_string(), &associated.ty, header, quote!(value))
                });
            }
            _ => {}
        }
    }
    items
}

/// Returns imports of everything in the submission's root and in its module `public_path`.
fn import_all(public_path: &str) -> TokenStream {
    let root = format!("crate::{SUBMISSION}");
    let imports = format!("use {root}::*; use {root}::{public_path}*;");
    imports.parse().unwrap_or_default()
}

impl Owner {
    /// Returns the code that checks that the submission's constant or static `name` has the type
    /// `expected`.
    fn constant(&self, name: &syn::Ident, expected: &Type) -> Item {
        let path = &self.path;
        let header = function_header(&self.generics, &[]);
        let imports = &self.imports;
        let value = quote!(&{ #imports #path::#name });
        self.item(name.to_string(), expected, header, value)
    }

    /// Returns the code that checks the return type of a function in a submission. `signature` is
    /// the function as the starter or the reference declares it, and `self` is the enclosing module
    /// or `impl` block. The resulting `Item` has a call of the submission's function, and the type
    /// that the call should have.
    ///
    /// Returns `None` if the function has no return type, or returns an `impl Trait` without an
    /// associated type.
    fn function(&self, signature: &Signature) -> Option<Item> {
        let ReturnType::Type(_, returned) = &signature.output else {
            return None;
        };

        // The call will be placed in a generated function, which takes the same parameters and
        // passes them on.
        let mut arguments = Vec::new();
        let mut parameters = Vec::new();
        for (index, input) in signature.inputs.iter().enumerate() {
            let argument = format_ident!("argument_{index}");
            let argument_type = parameter_type(input);
            parameters.push(quote!(#argument: #argument_type));
            arguments.push(argument);
        }

        let path = &self.path;
        let name = &signature.ident;
        let mut call = quote!(#path::#name(#(#arguments),*));

        // Look the function up as a test would find it, with all of the submission's items
        // imported, instead of by its exact path.
        if let Some(imports) = &self.imports {
            if signature.receiver().is_some() {
                // Call the method on an owned value, as a test would. A trait's method that takes
                // `self` then wins over an inherent method that takes `&self`.
                parameters[0] = quote!(mut argument_0: Self);
                let others = &arguments[1..];
                call = quote!(argument_0.#name(#(#others),*));
            }
            call = quote!(({ #imports #call }));
        }
        if signature.asyncness.is_some() {
            call = quote!(#call.await);
        }

        // Any type may stand for `impl Iterator<Item = u8>`, so only its `Item` is compared.
        let mut expected = &**returned;
        if let Type::ImplTrait(opaque) = expected {
            let (bound, associated) = opaque.bounds.iter().find_map(associated_type)?;
            let output = &associated.ident;
            call = quote!({
                fn output<T: #bound>(_: T) -> T::#output { loop {} }
                output(#call)
            });
            expected = &associated.ty;
        }

        let header = function_header(&merge(&self.generics, &signature.generics), &parameters);
        Some(Item {
            is_async: signature.asyncness.is_some(),
            ..self.item(name.to_string(), expected, header, quote!(&#call))
        })
    }

    /// Returns the `Item` with which the probe checks the type of `name` in this module, struct or
    /// `impl` block.
    ///
    /// `value` is an expression that uses the submission's item, and `expected` is the type that
    /// the expression should have. `header` has the generics and parameters that the expression
    /// needs. In `expected` and `header`, `Self` is replaced with the actual type.
    fn item(&self, name: String, expected: &Type, header: TokenStream, value: TokenStream) -> Item {
        Item {
            name: format!("{}{name}", self.name_prefix),
            search_word: name,
            expected: self.replace_self(expected.to_token_stream()).to_string(),
            header: self.replace_self(header).to_string(),
            value: value.to_string(),
            is_async: false,
        }
    }

    /// Replaces `Self` in `tokens` with the type of this struct or `impl` block, because the
    /// generated code that compares types is outside the block.
    fn replace_self(&self, tokens: TokenStream) -> TokenStream {
        let mut replaced = TokenStream::new();
        let mut tokens = tokens.into_iter().peekable();

        while let Some(token) = tokens.next() {
            let starts_path =
                matches!(tokens.peek(), Some(TokenTree::Punct(next)) if next.as_char() == ':');
            replaced.extend(match token {
                TokenTree::Ident(word) if word == "Self" && starts_path => self.path.clone(),
                TokenTree::Ident(word) if word == "Self" => self.self_type.clone(),
                TokenTree::Group(group) => {
                    let inner = self.replace_self(group.stream());
                    Group::new(group.delimiter(), inner).into_token_stream()
                }
                other => other.into(),
            });
        }
        replaced
    }
}

fn parameter_type(input: &FnArg) -> TokenStream {
    match input {
        FnArg::Typed(parameter) => parameter.ty.to_token_stream(),
        FnArg::Receiver(receiver) => match &receiver.kind {
            ReceiverKind::Reference(_, lifetime, mutability) => quote!(&#lifetime #mutability Self),
            ReceiverKind::Typed(_, receiver_type) => receiver_type.to_token_stream(),
            _ => quote!(Self),
        },
    }
}

/// Splits a bound such as `Iterator<Item = u8>` into `Iterator` and `Item = u8`.
fn associated_type(bound: &TypeParamBound) -> Option<(syn::Path, &syn::AssocType)> {
    let TypeParamBound::Trait(bound) = bound else {
        return None;
    };
    let PathArguments::AngleBracketed(arguments) = &bound.path.segments.last()?.arguments else {
        return None;
    };
    let GenericArgument::AssocType(associated) = arguments.args.first()? else {
        return None;
    };

    let mut bare = bound.path.clone();
    bare.segments.last_mut()?.arguments = PathArguments::None;
    Some((bare, associated))
}

/// Returns the generics of an `impl` block together with those of one of its functions.
fn merge(outer: &Generics, inner: &Generics) -> Generics {
    let mut parameters: Vec<_> = outer.params.iter().chain(&inner.params).cloned().collect();
    parameters.sort_by_key(|parameter| !matches!(parameter, GenericParam::Lifetime(_)));

    let mut merged = outer.clone();
    merged.params = parameters.into_iter().collect();
    if let Some(clause) = &inner.where_clause {
        let predicates = &mut merged.make_where_clause().predicates;
        predicates.extend(clause.predicates.iter().cloned());
    }
    merged
}

/// Returns the part of a function between its name and its body: the generics, the `parameters` and
/// the `where` clause.
fn function_header(generics: &Generics, parameters: &[TokenStream]) -> TokenStream {
    let (generics, _, where_clause) = generics.split_for_impl();
    quote!(#generics(#(#parameters),*) #where_clause)
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}
