//! Splits a Rust file into function bodies and the rest, its outline. Variants of a file with the
//! same outline can be combined into one program, which selects the bodies at run time.

use std::ops::Range;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::punctuated::Punctuated;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{
    Block, GenericArgument, PathArguments, ReturnType, Signature, Token, Type, TypeImplTrait,
    TypeParamBound,
};

/// The traits for which the iterators of several bodies can be given one type.
const ITERATORS: [&str; 3] = ["Iterator", "DoubleEndedIterator", "ExactSizeIterator"];

/// The position of a function's body in a source file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Body {
    /// The byte range, braces included.
    pub(super) bytes: Range<usize>,
    /// The number of inline modules around the function.
    pub(super) depth: usize,
    pub(super) output: Output,
}

/// The return type of a function.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Output {
    /// A type without `impl Trait`, as source text.
    Named(String),
    /// An `impl Iterator`, with the source text of its item type.
    Iterator { item: String },
}

impl Body {
    /// Describes the `block` of a function that is inside `depth` inline modules. Returns `None` if
    /// no variant of the body can be selected at run time. That is so for a `const fn`, and for any
    /// `impl Trait` in the return type other than an iterator.
    pub(super) fn new(signature: &Signature, block: &Block, depth: usize) -> Option<Self> {
        if signature.constness.is_some() {
            return None;
        }

        let output = match (&signature.output, count_impl_traits(signature)) {
            (ReturnType::Default, _) => Output::Named("()".to_owned()),
            (ReturnType::Type(_, result), 0) => Output::Named(source_text(result)),
            (ReturnType::Type(_, result), 1) if let Type::ImplTrait(opaque) = &**result => {
                let item = source_text(iterator_item(&opaque.bounds)?);
                Output::Iterator { item }
            }
            _ => return None,
        };
        Some(Self {
            bytes: byte_range(block),
            depth,
            output,
        })
    }

    pub(super) fn returns_iterator(&self) -> bool {
        matches!(self.output, Output::Iterator { .. })
    }
}

/// A source file, and the positions of the function bodies for which a variant can be selected at
/// run time. Nested functions count as part of the body around them.
pub(super) struct Outline<'t> {
    pub(super) text: &'t str,
    pub(super) bodies: Vec<Body>,
    /// The number of inline modules around the item that is being visited.
    depth: usize,
}

impl<'t> Outline<'t> {
    /// Finds the function bodies in the source file `text`. A file with a syntax error has none.
    pub(super) fn of(text: &'t str) -> Self {
        let mut outline = Self {
            text,
            bodies: Vec::new(),
            depth: 0,
        };
        if let Ok(file) = syn::parse_file(text) {
            outline.visit_file(&file);
        }
        outline
    }

    /// Returns the file's tokens as text, without comments and with every function body replaced by
    /// `{}`.
    pub(super) fn outside(&self) -> String {
        let mut without_bodies = String::new();
        let mut copied_until = 0;
        for body in &self.bodies {
            without_bodies += &self.text[copied_until..body.bytes.start];
            without_bodies += "{}";
            copied_until = body.bytes.end;
        }
        without_bodies += &self.text[copied_until..];

        match without_bodies.parse::<TokenStream>() {
            Ok(tokens) => strip_docs(tokens).to_string(),
            // A file that cannot be tokenized only matches an identical file.
            Err(_) => self.text.to_owned(),
        }
    }

    fn add_body(&mut self, signature: &Signature, block: &Block) {
        self.bodies.extend(Body::new(signature, block, self.depth));
    }
}

impl Visit<'_> for Outline<'_> {
    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        self.depth += 1;
        visit::visit_item_mod(self, module);
        self.depth -= 1;
    }

    fn visit_item_fn(&mut self, function: &syn::ItemFn) {
        self.add_body(&function.sig, &function.block);
    }

    fn visit_impl_item_fn(&mut self, function: &syn::ImplItemFn) {
        self.add_body(&function.sig, &function.block);
    }

    fn visit_trait_item_fn(&mut self, function: &syn::TraitItemFn) {
        if let Some(body) = &function.default {
            self.add_body(&function.sig, body);
        }
    }
}

/// Removes doc comments, which the tokenizer has turned into `#[doc = ..]` or `#![doc = ..]`.
fn strip_docs(tokens: TokenStream) -> TokenStream {
    let mut kept: Vec<TokenTree> = Vec::new();
    for token in tokens {
        match token {
            TokenTree::Group(group) if is_doc_attribute(&group) => {
                kept.pop_if(|last| is_punctuation(last, '!'));
                kept.pop_if(|last| is_punctuation(last, '#'));
            }
            TokenTree::Group(group) => {
                let inner = strip_docs(group.stream());
                kept.push(Group::new(group.delimiter(), inner).into());
            }
            other => kept.push(other),
        }
    }
    kept.into_iter().collect()
}

/// Returns whether the group is `[doc ..]`.
fn is_doc_attribute(group: &Group) -> bool {
    let first = group.stream().into_iter().next();
    group.delimiter() == Delimiter::Bracket
        && matches!(first, Some(TokenTree::Ident(name)) if name == "doc")
}

fn is_punctuation(token: &TokenTree, mark: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == mark)
}

/// Returns the byte range of a block in its file, braces included.
pub(super) fn byte_range(block: &Block) -> Range<usize> {
    let braces = block.brace_token.span;
    braces.open().byte_range().start..braces.close().byte_range().end
}

/// Returns the text of a syntax node as it stands in its file.
pub(super) fn source_text(node: &impl Spanned) -> String {
    node.span().source_text().unwrap_or_default()
}

/// The bounds of an `impl Trait` or a `dyn Trait`.
pub(super) type Bounds = Punctuated<TypeParamBound, Token![+]>;

/// Returns `T` if one of the `bounds` is an iterator with `Item = T`.
pub(super) fn iterator_item(bounds: &Bounds) -> Option<&Type> {
    associated_type(bounds, &ITERATORS)
}

/// Returns `T` if one of the `bounds` is one of the `traits`, with an argument such as `Item = T`.
pub(super) fn associated_type<'b>(bounds: &'b Bounds, traits: &[&str]) -> Option<&'b Type> {
    for bound in bounds {
        if let TypeParamBound::Trait(bound) = bound
            && let Some(last) = bound.path.segments.last()
            && traits.iter().any(|name| last.ident == name)
            && let PathArguments::AngleBracketed(arguments) = &last.arguments
            && let Some(GenericArgument::AssocType(associated)) = arguments.args.last()
        {
            return Some(&associated.ty);
        }
    }
    None
}

/// Returns whether the return type contains an `impl Trait`.
pub(super) fn returns_impl_trait(signature: &Signature) -> bool {
    count_impl_traits(signature) > 0
}

/// Counts the `impl Trait` in the return type, at any depth.
fn count_impl_traits(signature: &Signature) -> usize {
    struct Counter(usize);

    impl Visit<'_> for Counter {
        fn visit_type_impl_trait(&mut self, impl_trait: &TypeImplTrait) {
            self.0 += 1;
            visit::visit_type_impl_trait(self, impl_trait);
        }
    }

    let mut counter = Counter(0);
    counter.visit_return_type(&signature.output);
    counter.0
}
