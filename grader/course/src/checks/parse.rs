//! Sorts the items of `checks.rs` into checks, operations, budgets and helpers.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use syn::{Attribute, Item, ItemFn};

use super::Mistake;
use super::budget::Budget;
use super::check::Check;
use super::declarations::Declarations;
use super::discovery::Header;
use super::operations::Operations;
use super::syntax::find_attribute;

/// A parsed `checks.rs`.
pub(super) struct File<'a> {
    /// The text of the file.
    pub(super) source: &'a str,
    pub(super) checks: Vec<Check>,
    pub(super) budgets: Vec<Budget>,
    /// The items that are neither checks nor budgets, such as imports and generators.
    pub(super) helpers: Vec<&'a Item>,
}

/// Parses `text` as a Rust file, and returns its top-level items.
pub(super) fn items(text: &str) -> Result<Vec<Item>, Mistake> {
    let tokens = text.parse::<TokenStream>().map_err(|error| Mistake {
        place: error.span().byte_range(),
        message: "unmatched bracket or quote, or invalid token".to_owned(),
        remedy: "correct the syntax".to_owned(),
    })?;
    Ok(syn::parse2::<syn::File>(tokens)?.items)
}

impl<'a> File<'a> {
    /// Sorts the top-level `items` of a `checks.rs`, whose text is `source`, and reads the checks
    /// and budgets among them. `declarations` has the types that their signatures may name.
    ///
    /// An `impl` block with `#[operations]` declares the methods that checks call in random
    /// sequences. Any other item, such as an import or a plain function, is kept as a helper.
    pub(super) fn new(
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

        // A check may come before the operations that it calls, so collect all operations first.
        let mut operations = Operations::default();
        let mut functions = Vec::new();
        for item in items {
            match item {
                Item::Impl(block) if find_attribute(&block.attrs, "operations").is_some() => {
                    operations.add(block)?;
                }
                Item::Fn(function) if is_check_or_budget(function)? => functions.push(function),
                helper => {
                    validate_helper(helper)?;
                    file.helpers.push(helper);
                }
            }
        }

        for function in functions {
            // The header has the requirements and the summary from the function's doc comment.
            let header = read_header(function)?;
            if let Some(attribute) = find_attribute(&function.attrs, "check") {
                let check = Check::new(function, attribute, header, &mut operations, declarations)?;
                file.checks.push(check);
            } else if let Some(attribute) = find_attribute(&function.attrs, "budget") {
                let budget = Budget::new(function, attribute, &header)?;
                file.budgets.push(budget);
            }
        }

        operations.require_used()?;
        file.require_distinct_names()?;
        Ok(file)
    }

    /// Fails if two steps or budgets would have the same name in the generated code.
    fn require_distinct_names(&self) -> Result<(), Mistake> {
        // Each generated name, with the name that the author wrote.
        let mut names = Vec::new();
        for step in self.checks.iter().flat_map(Check::steps) {
            names.push((&step.id, &step.name));
        }
        for budget in &self.budgets {
            names.push((&budget.settings.id, &budget.function.name));
        }

        let mut seen = BTreeSet::new();
        for (generated, written) in names {
            if !seen.insert(generated) {
                let message = format!("the name `{written}` is taken");
                return Err(Mistake::new(written, message, "rename this function"));
            }
        }
        Ok(())
    }
}

/// Returns the requirements and the summary in the doc comment of a check or a budget.
fn read_header(function: &ItemFn) -> Result<Header, Mistake> {
    Header::of(&function.attrs).map_err(|error| {
        let name = &function.sig.ident;
        let remedy =
            "name a requirement; to run the check without points, give it weight 0 in the rubric";
        Mistake::new(name, format!("`{name}` {error}"), remedy)
    })
}

/// Fails if `item`, a supporting item of `checks.rs`, would not compile when it is copied into a
/// generated file.
fn validate_helper(item: &Item) -> Result<(), Mistake> {
    match item {
        Item::Impl(block) if block.items.iter().any(is_declaration) => {
            let message = "this block has a method without a body";
            let remedy = "write `#[operations]` before the block";
            Err(Mistake::new(&block.self_ty, message, remedy))
        }
        Item::Mod(module) if module.content.is_none() => {
            let message = "`checks.rs` cannot have modules in other files";
            let remedy = "move the module's items here";
            Err(Mistake::new(module, message, remedy))
        }
        _ => Ok(()),
    }
}

/// Returns whether a member of an `impl` is a signature without a body.
fn is_declaration(member: &syn::ImplItem) -> bool {
    matches!(member, syn::ImplItem::Verbatim(_))
}

/// Returns whether `function` has the attribute `#[check]` or `#[budget]`.
///
/// Fails if the function has several of these attributes, or if it has none although its doc
/// comment names a requirement.
fn is_check_or_budget(function: &ItemFn) -> Result<bool, Mistake> {
    let name = &function.sig.ident;
    let paths = function.attrs.iter().map(Attribute::path);
    let attributes = paths.filter(|path| path.is_ident("check") || path.is_ident("budget"));

    match attributes.count() {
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
