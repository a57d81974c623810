//! Splits a Rust file into function bodies and the rest, its outline. Files with the same outline
//! can be compiled as one metamutant.

use std::ops::Range;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::spanned::Spanned as _;
use syn::visit::{self, Visit};
use syn::{Block, ReturnType, Signature, Type, TypeParamBound};

/// The body of a function in some text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Body {
    /// The byte range, braces included.
    pub bytes: Range<usize>,
    /// The bounds of an `impl Trait` return type. Each version returns a different type, so the
    /// results are boxed.
    pub bounds: Option<String>,
}

/// A file and the bodies that can be switched at run time. This excludes `const fn` and functions
/// with a nested `impl Trait` in their return type.
pub(super) struct Outline<'t> {
    pub text: &'t str,
    pub bodies: Vec<Body>,
}

impl<'t> Outline<'t> {
    pub fn of(text: &'t str) -> Self {
        let mut bodies = Bodies {
            text,
            found: Vec::new(),
        };
        if let Ok(file) = syn::parse_file(text) {
            bodies.visit_file(&file);
        }
        let bodies = bodies.found;
        Self { text, bodies }
    }

    /// Returns the file's tokens without bodies and comments.
    pub fn outside(&self) -> String {
        let starts = [0]
            .into_iter()
            .chain(self.bodies.iter().map(|body| body.bytes.end));
        let ends = self
            .bodies
            .iter()
            .map(|body| body.bytes.start)
            .chain([self.text.len()]);
        let pieces: Vec<&str> = starts
            .zip(ends)
            .map(|(start, end)| &self.text[start..end])
            .collect();
        let tokens = pieces.join("{}").parse::<TokenStream>();
        // A file that cannot be tokenized only matches an identical file.
        tokens.map_or_else(
            |_| self.text.to_owned(),
            |tokens| strip_docs(tokens).to_string(),
        )
    }
}

/// Removes doc comments.
fn strip_docs(tokens: TokenStream) -> TokenStream {
    let mut kept: Vec<TokenTree> = Vec::new();
    for token in tokens {
        match token {
            TokenTree::Group(group) if is_comment(&group) => {
                for mark in ['!', '#'] {
                    kept.pop_if(
                        |last| matches!(last, TokenTree::Punct(last) if last.as_char() == mark),
                    );
                }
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

/// Whether it is `[doc = ..]`.
fn is_comment(group: &Group) -> bool {
    let first = group.stream().into_iter().next();
    group.delimiter() == Delimiter::Bracket
        && matches!(first, Some(TokenTree::Ident(name)) if name == "doc")
}

#[derive(Default)]
struct Bodies<'t> {
    text: &'t str,
    found: Vec<Body>,
}

impl Bodies<'_> {
    /// Records a body. Nested functions count as part of it.
    fn take(&mut self, signature: &Signature, body: &Block) {
        let bounds = match &signature.output {
            ReturnType::Type(_, result) => match self.bounds(result) {
                Ok(bounds) => bounds,
                Err(Opaque) => return,
            },
            ReturnType::Default => None,
        };
        if signature.constness.is_none() {
            let braces = body.brace_token.span;
            let bytes = braces.open().byte_range().start..braces.close().byte_range().end;
            self.found.push(Body { bytes, bounds });
        }
    }

    /// Returns the bounds of an `impl Trait` type, or `None` for a concrete type.
    fn bounds(&self, result: &Type) -> Result<Option<String>, Opaque> {
        let mut opaque = Opaques::default();
        opaque.visit_type(result);
        match (result, opaque.count) {
            (_, 0) => Ok(None),
            (Type::ImplTrait(found), 1) => {
                let names_lifetime = found
                    .bounds
                    .iter()
                    .any(|bound| !matches!(bound, TypeParamBound::Trait(_)));
                let bounds = &self.text[found.bounds.span().byte_range()];
                let lifetime = if names_lifetime { "" } else { " + '_" };
                Ok(Some(format!("{bounds}{lifetime}")))
            }
            _ => Err(Opaque),
        }
    }
}

impl Visit<'_> for Bodies<'_> {
    fn visit_item_fn(&mut self, function: &syn::ItemFn) {
        self.take(&function.sig, &function.block);
    }

    fn visit_impl_item_fn(&mut self, function: &syn::ImplItemFn) {
        self.take(&function.sig, &function.block);
    }

    fn visit_trait_item_fn(&mut self, function: &syn::TraitItemFn) {
        if let Some(body) = &function.default {
            self.take(&function.sig, body);
        }
    }
}

/// Returns whether the return type contains an `impl Trait`.
pub(super) fn returns_impl_trait(signature: &Signature) -> bool {
    let mut opaque = Opaques::default();
    opaque.visit_return_type(&signature.output);
    opaque.count > 0
}

/// A type with an `impl Trait` inside, which no box can replace.
struct Opaque;

/// Counts the `impl Trait` of a type.
#[derive(Default)]
struct Opaques {
    count: usize,
}

impl Visit<'_> for Opaques {
    fn visit_type_impl_trait(&mut self, found: &syn::TypeImplTrait) {
        self.count += 1;
        visit::visit_type_impl_trait(self, found);
    }
}
