//! Chooses the helpers of `checks.rs` that go into the files that students get: the driver and the
//! workload. A *helper* is any item other than a check, a budget or a block of operations.
//!
//! A public file gets only the items that its code names, directly or not. Generators and
//! acceptance functions thus stay in the judge. If a use is overlooked, the driver fails to
//! compile.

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
use super::syntax::last_segment;

/// The crates that only a judge can import.
const PRIVATE_CRATES: [&str; 2] = ["judge", "proptest"];

/// Collects the names that the code of a generated driver or workload mentions. These names decide
/// which other items of `checks.rs` are copied into that file, which students get.
#[derive(Default)]
pub(super) struct Uses {
    names: BTreeSet<String>,
}

impl Uses {
    /// Records the names that the signature and the body of `function` mention, other than its own
    /// variables.
    pub(super) fn add_function(&mut self, function: &Function) {
        let mut locals = Locals::default();
        for argument in &function.arguments {
            locals.names.insert(argument.name.to_string());
            self.add_tokens(argument.ty.to_token_stream(), &Locals::default());
        }
        self.add_tokens(function.output.to_token_stream(), &Locals::default());

        if let Some(body) = &function.body {
            locals.visit_block(body);
            self.add_tokens(body.to_token_stream(), &locals);
        }
    }

    /// Records that the generated code names the item `name`.
    pub(super) fn add_name(&mut self, name: &str) {
        self.names.insert(name.to_owned());
    }

    /// Records the names that `expression` mentions, other than its own variables.
    pub(super) fn add_expression(&mut self, expression: &Expr) {
        let mut locals = Locals::default();
        locals.visit_expr(expression);
        self.add_tokens(expression.to_token_stream(), &locals);
    }

    /// Records the names that the definition of `item`, a top-level item of `checks.rs`, mentions.
    fn add_item(&mut self, item: &Item) {
        let mut locals = Locals::default();
        locals.visit_item(item);
        self.add_tokens(item.to_token_stream(), &locals);
    }

    /// Records each identifier in `tokens` that may name a top-level item of `checks.rs`, and is
    /// not one of the variables `locals`.
    ///
    /// This works on tokens rather than syntax, because names also occur in the arguments of
    /// macros.
    fn add_tokens(&mut self, tokens: TokenStream, locals: &Locals) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        for (index, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) => self.add_tokens(group.stream(), locals),
                TokenTree::Ident(name) if may_name_item(&tokens, index, locals) => {
                    self.names.insert(name.to_string());
                }
                TokenTree::Literal(literal) => self.add_format_constants(&literal.to_string()),
                _ => {}
            }
        }
    }

    /// Adds the constants that `literal` would name as a format string, such as `MAX` in
    /// `"{MAX:3}"`.
    fn add_format_constants(&mut self, literal: &str) {
        for placeholder in literal.split('{').skip(1) {
            let name = placeholder.split(['}', ':']).next().unwrap_or_default();
            if name.starts_with(char::is_uppercase) {
                self.names.insert(name.to_owned());
            }
        }
    }

    /// Appends to `code`, a generated file that students get, the imports of the parsed
    /// `checks.rs`, `file`, and the helpers that the generated file uses, directly or through other
    /// helpers. A helper is any item of `checks.rs` other than a check, a budget or a block of
    /// operations.
    ///
    /// # Errors
    ///
    /// Fails if a used helper is the `accept` function of a check, which judges results, since
    /// students would then get that function.
    pub(super) fn copy_helpers(self, file: &File<'_>, code: &mut Code) -> Result<(), Mistake> {
        for item in self.select_helpers(file) {
            require_not_acceptance_function(item, file)?;
            code.copy(file.source, item);
            code.push("\n");
        }
        Ok(())
    }

    /// Returns the imports of `file` that compile outside the judge, and the helpers that the
    /// recorded names lead to, in the order of the file.
    pub(super) fn select_helpers<'f>(mut self, file: &File<'f>) -> Vec<&'f Item> {
        // A used helper may use further helpers, so repeat until no new helper is found.
        let mut used = BTreeSet::new();
        while let Some(index) = self.find_new_helper(file, &used) {
            self.add_item(file.helpers[index]);
            used.insert(index);
        }

        let mut selected = Vec::new();
        for (index, &item) in file.helpers.iter().enumerate() {
            if used.contains(&index) || is_public_import(item) {
                selected.push(item);
            }
        }
        selected
    }

    /// Returns the index of an item in `file.helpers` (the supporting items of `checks.rs`) that
    /// the generated code needs, and whose index is not in `found` yet.
    fn find_new_helper(&self, file: &File<'_>, found: &BTreeSet<usize>) -> Option<usize> {
        let mut indices = 0..file.helpers.len();
        indices.find(|index| !found.contains(index) && self.needs(file.helpers[*index], file))
    }

    /// Returns whether the generated code needs `helper`, a supporting item of the parsed
    /// `checks.rs`, `file`, according to the names that were collected so far.
    fn needs(&self, helper: &Item, file: &File<'_>) -> bool {
        let is_used = |name: &Ident| self.names.contains(&name.to_string());
        let Item::Impl(block) = helper else {
            return name_of_item(helper).is_some_and(is_used);
        };

        // No code names an `impl` block. The block is needed if its type and its trait are used.
        // Only a type or a trait that `checks.rs` itself declares counts for this.
        let mut names = Vec::new();
        names.extend(last_segment(&block.self_ty).map(|segment| &segment.ident));
        if let Some((trait_path, _)) = &block.trait_ {
            names.extend(trait_path.segments.last().map(|segment| &segment.ident));
        }
        names.retain(|name| declares_helper(file, name));

        !names.is_empty() && names.into_iter().all(is_used)
    }
}

/// Returns whether the parsed `checks.rs`, `file`, has a supporting item, such as a type or a
/// trait, called `name`.
fn declares_helper(file: &File<'_>, name: &Ident) -> bool {
    let mut helpers = file.helpers.iter();
    helpers.any(|helper| name_of_item(helper) == Some(name))
}

/// Fails if `helper`, an item of `checks.rs` that students would get, is the function that a check
/// names in its option `accept`. That function judges results, so it must stay private.
fn require_not_acceptance_function(helper: &Item, file: &File<'_>) -> Result<(), Mistake> {
    for check in &file.checks {
        if let Some(accept) = &check.accept
            && let Ok(name) = name_of(accept)
            && name_of_item(helper) == Some(&name)
        {
            let message = format!("students would get `{name}`, because a body uses it");
            return Err(Mistake::new(&name, message, "use it only for `accept`"));
        }
    }
    Ok(())
}

/// The names of the variables in a piece of code. A variable shadows a top-level item of the same
/// name.
#[derive(Default)]
struct Locals {
    names: BTreeSet<String>,
}

impl Visit<'_> for Locals {
    fn visit_pat_ident(&mut self, binding: &PatIdent) {
        // In a pattern, a name in capitals is a constant.
        let name = binding.ident.to_string();
        if !name.starts_with(char::is_uppercase) {
            self.names.insert(name);
        }
        visit::visit_pat_ident(self, binding);
    }
}

/// Returns whether the identifier at `index` in `tokens` may refer to a top-level item of
/// `checks.rs`, such as a function or a constant. Such an item must be copied along with the code.
///
/// A field, a method, a later segment of a path and a local variable cannot refer to one. `locals`
/// has the names of the local variables.
fn may_name_item(tokens: &[TokenTree], index: usize, locals: &Locals) -> bool {
    // Returns the text of the token that is `offset` places after the identifier.
    let text_at = |offset: isize| {
        let position = index.checked_add_signed(offset);
        match position.and_then(|position| tokens.get(position)) {
            Some(TokenTree::Group(_)) | None => String::new(),
            Some(token) => token.to_string(),
        }
    };

    // `value.name`, but not the range `0..name`.
    let is_member = text_at(-1) == "." && text_at(-2) != ".";
    // `module::name`
    let ends_path = text_at(-1) == ":" && text_at(-2) == ":";
    // `name: value` in a struct or a parameter list.
    let is_field_name = text_at(1) == ":" && text_at(2) != ":";
    let is_declared = text_at(-1) == "fn";

    // A call may refer to a top-level function, even if a variable elsewhere has the same name.
    let is_called = matches!(
        tokens.get(index + 1),
        Some(TokenTree::Group(group)) if group.delimiter() == Delimiter::Parenthesis
    );
    let is_variable = locals.names.contains(&text_at(0)) && !is_called;

    !(is_member || ends_path || is_field_name || is_declared || is_variable)
}

/// Returns the name that `item` defines. Imports and `impl` blocks define none.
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

/// Returns whether `item` is an import that also compiles outside the judge. Such an import is
/// copied even if no body names it, because it may bring a trait into scope.
fn is_public_import(item: &Item) -> bool {
    let Item::Use(import) = item else {
        return false;
    };
    match &import.tree {
        UseTree::Path(path) => !PRIVATE_CRATES.iter().any(|name| path.ident == name),
        _ => true,
    }
}
