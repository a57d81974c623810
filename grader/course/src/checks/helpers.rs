//! Chooses the helper items that go into public files.
//!
//! A driver gets only the items that its bodies name, directly or not. Generators and acceptance
//! functions thus stay in the judge. If a use is overlooked, the driver fails to compile.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::ToTokens;
use syn::visit::{self, Visit};
use syn::{Expr, Ident, Item, PatIdent, UseTree};

use super::Mistake;
use super::code::Code;
use super::function::Function;
use super::parse::File;
use super::settings::name_of;
use super::shape::last_segment;

/// The crates that only a judge has.
const PRIVATE_CRATES: [&str; 2] = ["judge", "proptest"];

/// The names that some public code may refer to.
#[derive(Default)]
pub(super) struct Uses(BTreeSet<String>);

impl Uses {
    pub fn add_function(&mut self, function: &Function) {
        let mut locals = Locals::default();
        for argument in &function.arguments {
            locals.0.insert(argument.name.to_string());
            self.add_tokens(argument.ty.to_token_stream(), &Locals::default());
        }
        self.add_tokens(function.output.to_token_stream(), &Locals::default());

        if let Some(body) = &function.body {
            locals.visit_block(body);
            self.add_tokens(body.to_token_stream(), &locals);
        }
    }

    pub fn add_expression(&mut self, expression: &Expr) {
        let mut locals = Locals::default();
        locals.visit_expr(expression);
        self.add_tokens(expression.to_token_stream(), &locals);
    }

    fn add_item(&mut self, item: &Item) {
        let mut locals = Locals::default();
        locals.visit_item(item);
        self.add_tokens(item.to_token_stream(), &locals);
    }

    /// Works on tokens, because names also occur in the arguments of macros.
    fn add_tokens(&mut self, tokens: TokenStream, locals: &Locals) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        for (index, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) => self.add_tokens(group.stream(), locals),
                TokenTree::Ident(name) if may_name_item(&tokens, index, locals) => {
                    self.0.insert(name.to_string());
                }
                // A format string can name a constant.
                TokenTree::Literal(literal) => {
                    for placeholder in literal.to_string().split('{').skip(1) {
                        let name = placeholder.split(['}', ':']).next().unwrap_or_default();
                        if name.starts_with(char::is_uppercase) {
                            self.0.insert(name.to_owned());
                        }
                    }
                }
                _ => {}
            }
        }
    }

    /// Appends the imports of `file`, and the helpers that are used, to `code`.
    ///
    /// # Errors
    ///
    /// Fails if that would publish an acceptance function.
    pub fn copy_helpers(mut self, file: &File<'_>, code: &mut Code) -> Result<(), Mistake> {
        // An item that is used may use further ones.
        let mut copied = BTreeSet::new();
        while let Some(index) = self.find_uncopied(file, &copied) {
            self.add_item(file.helpers[index]);
            copied.insert(index);
        }

        for accept in file.checks.iter().filter_map(|check| check.accept.as_ref()) {
            if let Ok(name) = name_of(accept)
                && copied
                    .iter()
                    .any(|index| name_of_item(file.helpers[*index]) == Some(&name))
            {
                let message = format!("students would get `{name}`, because a body uses it");
                return Err(Mistake::new(&name, message, "use it only for `accept`"));
            }
        }

        for (index, item) in file.helpers.iter().enumerate() {
            if copied.contains(&index) || is_public_import(item) {
                code.copy(file.source, item);
                code.push("\n");
            }
        }
        Ok(())
    }

    /// Returns the index of a helper that is used and not among the `copied` ones.
    fn find_uncopied(&self, file: &File<'_>, copied: &BTreeSet<usize>) -> Option<usize> {
        let is_helper = |name: &Ident| {
            file.helpers
                .iter()
                .any(|item| name_of_item(item) == Some(name))
        };
        let is_used = |name: &Ident| self.0.contains(&name.to_string());

        (0..file.helpers.len()).find(|index| {
            let is_needed = match file.helpers[*index] {
                // An `impl` goes with those of its type and its trait that this file declares.
                Item::Impl(block) => {
                    let trait_name = block
                        .trait_
                        .as_ref()
                        .and_then(|(path, _)| path.segments.last());
                    let names = last_segment(&block.self_ty).into_iter().chain(trait_name);
                    let own: Vec<_> = names
                        .map(|it| &it.ident)
                        .filter(|it| is_helper(it))
                        .collect();
                    !own.is_empty() && own.into_iter().all(is_used)
                }
                item => name_of_item(item).is_some_and(is_used),
            };
            is_needed && !copied.contains(index)
        })
    }
}

/// The names of variables, which hide items.
#[derive(Default)]
struct Locals(BTreeSet<String>);

impl Visit<'_> for Locals {
    fn visit_pat_ident(&mut self, binding: &PatIdent) {
        // In a pattern, a name in capitals is a constant.
        let name = binding.ident.to_string();
        if !name.starts_with(char::is_uppercase) {
            self.0.insert(name);
        }
        visit::visit_pat_ident(self, binding);
    }
}

/// Returns `false` if the identifier at `index` is a field, a method, a variable or the end of a
/// longer path.
fn may_name_item(tokens: &[TokenTree], index: usize, locals: &Locals) -> bool {
    let text_at = |offset: isize| match index
        .checked_add_signed(offset)
        .and_then(|at| tokens.get(at))
    {
        Some(TokenTree::Group(_)) | None => String::new(),
        Some(token) => token.to_string(),
    };

    let is_member = text_at(-1) == "." && text_at(-2) != ".";
    let ends_path = text_at(-1) == ":" && text_at(-2) == ":";
    let is_label = text_at(1) == ":" && text_at(2) != ":";
    let is_declared = text_at(-1) == "fn";
    let is_called = matches!(
        tokens.get(index + 1),
        Some(TokenTree::Group(group)) if group.delimiter() == Delimiter::Parenthesis
    );
    let is_variable = locals.0.contains(&text_at(0)) && !is_called;
    !(is_member || ends_path || is_label || is_declared || is_variable)
}

fn name_of_item(item: &Item) -> Option<&Ident> {
    match item {
        Item::Const(item) => Some(&item.ident),
        Item::Enum(item) => Some(&item.ident),
        Item::Fn(item) => Some(&item.sig.ident),
        Item::Macro(item) => item.ident.as_ref(),
        Item::Mod(item) => Some(&item.ident),
        Item::Static(item) => Some(&item.ident),
        Item::Struct(item) => Some(&item.ident),
        Item::Trait(item) => Some(&item.ident),
        Item::Type(item) => Some(&item.ident),
        _ => None,
    }
}

/// Returns whether `item` is an import that also compiles outside the judge. It is copied even if
/// no body names it, because it may bring a trait into scope.
fn is_public_import(item: &Item) -> bool {
    let Item::Use(import) = item else {
        return false;
    };
    match &import.tree {
        UseTree::Path(path) => !PRIVATE_CRATES.iter().any(|name| path.ident == name),
        _ => true,
    }
}
