//! Splits a Rust file into function bodies and the rest, its outline. Variants of a file with the
//! same outline can be combined into one program, which selects the bodies at run time.

use std::ops::Range;

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::spanned::Spanned as _;
use syn::visit::{self, Visit};
use syn::{Block, ReturnType, Signature, Type, TypeImplTrait, TypeParamBound};

/// The position of a function's body in a source file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Body {
    /// The byte range, braces included.
    pub(super) bytes: Range<usize>,
    /// The source text of the bounds, if the function returns `impl Trait`. Each variant of the
    /// body returns a different type, so the results are boxed with these bounds.
    pub(super) bounds: Option<String>,
}

/// A source file, and the positions of the function bodies for which a variant can be selected at
/// run time. That is not possible for a `const fn`, or for a function with a nested `impl Trait` in
/// its return type.
pub(super) struct Outline<'t> {
    pub(super) text: &'t str,
    pub(super) bodies: Vec<Body>,
}

impl<'t> Outline<'t> {
    /// Finds the function bodies in the source file `text`. A file with a syntax error has none.
    pub(super) fn of(text: &'t str) -> Self {
        let mut outline = Self {
            text,
            bodies: Vec::new(),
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

    /// Records the position of a function's body, so that `verify` can compile several variants of
    /// the body and select one at run time. Does nothing if that is impossible, as for a `const
    /// fn`. Nested functions count as part of the body.
    fn add_body(&mut self, signature: &Signature, body: &Block) {
        if signature.constness.is_some() {
            return;
        }

        let bounds = match count_impl_traits(signature) {
            0 => None,
            1 if let ReturnType::Type(_, result) = &signature.output
                && let Type::ImplTrait(impl_trait) = &**result =>
            {
                Some(self.bounds_for_box(impl_trait))
            }
            // No box can replace an `impl Trait` inside another type.
            _ => return,
        };
        let bytes = byte_range(body);
        self.bodies.push(Body { bytes, bounds });
    }

    /// Returns the bounds of a `Box<dyn ..>` that can stand for `impl_trait`: `Iterator + '_` for
    /// `impl Iterator`.
    fn bounds_for_box(&self, impl_trait: &TypeImplTrait) -> String {
        let bounds = &self.text[impl_trait.bounds.span().byte_range()];
        let mut each_bound = impl_trait.bounds.iter();
        let has_only_traits = each_bound.all(|bound| matches!(bound, TypeParamBound::Trait(_)));

        // The returned value may borrow from the arguments.
        if has_only_traits {
            format!("{bounds} + '_")
        } else {
            bounds.to_owned()
        }
    }
}

impl Visit<'_> for Outline<'_> {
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
