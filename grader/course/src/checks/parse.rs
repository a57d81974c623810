//! Sorts the items of `checks.rs` into checks, operations, budgets and helpers.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use syn::{Attribute, Item, ItemFn};

use super::Mistake;
use super::budget::Budget;
use super::check::{Check, Operations};
use super::declarations::Declarations;
use crate::discovery::Header;

/// The contents of a `checks.rs`.
pub(super) struct File<'a> {
    pub source: &'a str,
    pub checks: Vec<Check>,
    pub budgets: Vec<Budget>,
    /// All other items, such as imports and generators.
    pub helpers: Vec<&'a Item>,
}

/// Parses `text` as Rust.
pub(super) fn items(text: &str) -> Result<Vec<Item>, Mistake> {
    let tokens = text.parse::<TokenStream>().map_err(|error| Mistake {
        place: error.span().byte_range(),
        message: "a bracket or a quote has no partner, or a token is invalid".to_owned(),
        remedy: "correct the syntax".to_owned(),
    })?;
    Ok(syn::parse2::<syn::File>(tokens)?.items)
}

impl<'a> File<'a> {
    pub fn new(
        source: &'a str,
        items: &'a [Item],
        declarations: &Declarations,
    ) -> Result<Self, Mistake> {
        let mut file = Self {
            source,
            checks: Vec::new(),
            budgets: Vec::new(),
            helpers: Vec::new(),
        };

        let mut operations = Operations::default();
        let mut functions = Vec::new();
        for item in items {
            match item {
                Item::Impl(block) if find(&block.attrs, "operations").is_some() => {
                    operations.add(block)?;
                }
                Item::Impl(block) if block.items.iter().any(is_declaration) => {
                    let message = "this block has a method without a body";
                    return Err(Mistake::new(
                        &block.self_ty,
                        message,
                        "write `#[operations]` before it",
                    ));
                }
                Item::Fn(function) if is_marked(function)? => functions.push(function),
                Item::Mod(module) if module.content.is_none() => {
                    let message = "`checks.rs` cannot have modules in other files";
                    return Err(Mistake::new(
                        module,
                        message,
                        "move the module's items here",
                    ));
                }
                _ => file.helpers.push(item),
            }
        }

        for function in functions {
            let header = Header::of(&function.attrs).map_err(|error| {
                let name = &function.sig.ident;
                let remedy = "a check that is not ready for students starts with `/// Draft:`";
                Mistake::new(name, format!("`{name}` {error}"), remedy)
            })?;

            if let Some(attribute) = find(&function.attrs, "check") {
                let check = Check::new(function, attribute, header, &mut operations, declarations)?;
                file.checks.push(check);
            } else if let Some(attribute) = find(&function.attrs, "budget") {
                file.budgets
                    .push(Budget::new(function, attribute, &header)?);
            }
        }

        operations.require_used()?;
        file.require_distinct_names()?;
        Ok(file)
    }

    fn require_distinct_names(&self) -> Result<(), Mistake> {
        let mut names = Vec::new();
        for check in &self.checks {
            names.extend(check.steps().map(|step| (step.id.clone(), &step.name)));
        }
        for budget in &self.budgets {
            names.push((budget.settings.id.clone(), &budget.function.name));
        }

        let mut seen = BTreeSet::new();
        for (id, name) in names {
            if !seen.insert(id) {
                return Err(Mistake::new(
                    name,
                    format!("the name `{name}` is taken"),
                    "choose another",
                ));
            }
        }
        Ok(())
    }
}

/// Returns the attribute called `name`.
pub(super) fn find<'a>(attributes: &'a [Attribute], name: &str) -> Option<&'a Attribute> {
    attributes
        .iter()
        .find(|attribute| attribute.path().is_ident(name))
}

/// Returns whether a member of an `impl` is a signature without a body.
fn is_declaration(member: &syn::ImplItem) -> bool {
    matches!(member, syn::ImplItem::Verbatim(_))
}

/// Returns whether `function` is a check or a budget. Fails if it only looks like one.
fn is_marked(function: &ItemFn) -> Result<bool, Mistake> {
    let name = &function.sig.ident;
    let attributes = function.attrs.iter().map(Attribute::path);
    let marks = attributes.filter(|path| path.is_ident("check") || path.is_ident("budget"));

    match marks.count() {
        0 if Header::of(&function.attrs).is_ok() => Err(Mistake::new(
            name,
            format!("`{name}` names a requirement, but would not run"),
            "write `#[check(..)]` or `#[budget(..)]` before it",
        )),
        0 => Ok(false),
        1 => Ok(true),
        _ => Err(Mistake::new(
            name,
            "a function is either one check or one budget",
            "write a function for each",
        )),
    }
}
