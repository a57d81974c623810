//! Splits a Rust file into function bodies and the rest, its outline. Variants of a file with the
//! same outline can be combined into one program, which selects the bodies at run time.

use std::ops::Range;

use syn::punctuated::Punctuated;
use syn::spanned::Spanned;
use syn::{GenericArgument, PathArguments, ReturnType, Signature, Token, Type, TypeParamBound};

use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::source_edit::patch;
use moulinette_course::rust::tokens::{compact, words};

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
    /// Describes the body at `bytes` of a function in `depth` inline modules. Returns `None` if
    /// no variant of the body can be selected at run time. That is so for a `const fn`, and for any
    /// `impl Trait` in the return type other than an iterator.
    pub(super) fn new(signature: &Signature, bytes: Range<usize>, depth: usize) -> Option<Self> {
        if signature.constness.is_some() {
            return None;
        }

        let written = source_text(&signature.output);
        let impl_traits = words(&written).filter(|word| *word == "impl").count();
        let output = match (&signature.output, impl_traits) {
            (ReturnType::Default, _) => Output::Named("()".to_owned()),
            (ReturnType::Type(_, result), 0) => Output::Named(source_text(result)),
            (ReturnType::Type(_, result), 1) if let Type::ImplTrait(opaque) = &**result => {
                let item = source_text(iterator_item(&opaque.bounds)?);
                Output::Iterator { item }
            }
            _ => return None,
        };
        Some(Self {
            bytes,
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
pub(super) struct Bodies<'t> {
    pub(super) text: &'t str,
    pub(super) bodies: Vec<Body>,
}

impl<'t> Bodies<'t> {
    /// Finds the function bodies in the source file `text`.
    pub(super) fn of(text: &'t str) -> Self {
        let mut found = Self {
            text,
            bodies: Vec::new(),
        };
        found.add(&items::read(text, Cfg::host()), 0);
        found
    }

    /// Returns the file's tokens as text, without comments and with every function body replaced by
    /// `{}`.
    pub(super) fn outside(&self) -> String {
        let cuts = self.bodies.iter().map(|it| (it.bytes.clone(), "{}".into()));
        let without_bodies = patch(self.text, cuts.collect());

        match compact(&without_bodies) {
            // A file that cannot be tokenized only matches an identical file.
            tokens if tokens.is_empty() => self.text.to_owned(),
            tokens => tokens,
        }
    }

    /// Adds the bodies of the valid functions among `items`, which are in `depth` inline modules.
    fn add(&mut self, items: &[Item], depth: usize) {
        for item in items.iter().filter(|item| !item.is_macro_call()) {
            self.add(&item.children, depth + usize::from(item.keyword == "mod"));

            if item.keyword == "fn"
                && let Some(bytes) = item.body.clone()
                && let Ok(function) =
                    syn::parse_str::<syn::ImplItemFn>(&self.text[item.bytes.clone()])
                && let Some(body) = Body::new(&function.sig, bytes, depth)
            {
                self.bodies.push(body);
            }
        }
    }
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
