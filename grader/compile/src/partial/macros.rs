//! Expands calls of the tests' own `macro_rules!` macros that generate items.
//!
//! One call may generate many tests, and the compiler does not say which of them has an error.
//! Dropping a row of the call could weaken a test that covers all rows. So a call with an error is
//! replaced by its expansion, whose items are then edited like any others:
//!
//! ```text
//! macro_rules! table { ($($name:ident: $given:expr),*) => { $(#[test] fn $name() { assert!($given); })* } }
//!
//! table!(even: is_even(2), odd: is_odd(1));
//! #[test] fn even() { assert!((is_even(2))); } #[test] fn odd() { assert!((is_odd(1))); }
//! ```
//!
//! The steps follow "Macros by example" of the Rust Reference: `pieces` parses both sides of a
//! rule, `rule_matching` finds the rule for a call, and `transcription` fills in that rule. An
//! expansion is plain text, so hygiene is imitated by renaming variables.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use syn::{Attribute, Ident, Item, ItemMacro};

use super::Module;
use super::identifiers::{Identifiers, Usage, is_capitalized};
use super::token_text::{first_segment, last_segment, one_line};
use moulinette_course::rust::source_edit::{bytes, line_at, patch};

mod pieces;
mod rule_matching;
mod transcription;

use moulinette_course::rust::items;
use rule_matching::select_rule;
use transcription::transcribe;

/// Maximum depth of nested calls, which is rustc's default.
const MAX_DEPTH: usize = 128;

/// The most macro calls that are expanded for one call in a source file, including nested calls.
const MAX_CALLS: usize = 10_000;

/// A `macro_rules!` item.
#[derive(Debug, Clone)]
pub(super) struct Definition {
    name: String,
    module: Module,
    line: usize,
    /// Whether the definition has a `#[cfg]`, so that it may not exist in this build.
    is_conditional: bool,
    /// The macro's rules: the text between the definition's braces, on one line.
    rules: String,
}

impl Definition {
    /// Reads `item`, a `macro_rules!` of `module` in the file `text`.
    pub(super) fn of(item: &items::Item, text: &str, module: &Module) -> Option<Self> {
        let parsed: ItemMacro = item.parse(text)?;
        Some(Self {
            name: parsed.ident?.to_string(),
            module: module.clone(),
            line: line_at(text, item.name_bytes.start),
            is_conditional: parsed.attrs.iter().any(is_cfg),
            rules: one_line(parsed.mac.tokens),
        })
    }

    /// Returns whether a call of `path` may mean this macro, rather than a macro of another crate.
    fn may_be_named_by(&self, path: &syn::Path) -> bool {
        if last_segment(path) != self.name {
            return false;
        }
        let root = first_segment(path);
        path.get_ident().is_some()
            || ["crate", "self", "super"].contains(&root.as_str())
            || self.module.contains(&root)
    }

    /// Returns whether a macro call at `line` of `module` can see this definition. The definition
    /// must either precede the call in the same module, or be anywhere in an enclosing module.
    fn is_in_scope_at(&self, module: &Module, line: usize) -> bool {
        if self.module == *module {
            self.line <= line
        } else {
            module.starts_with(&self.module)
        }
    }
}

/// Returns the expansion of a `macro_rules!` call as one line of code. `text` is the call, which is
/// at `line` of `module`. Returns `None` if the macro is not among `definitions`, or if the
/// expansion is not a list of items.
pub(super) fn expand(
    definitions: &[Definition],
    text: &str,
    module: &Module,
    line: usize,
) -> Option<String> {
    let call = syn::parse_str(text).ok()?;
    let mut expander = Expander {
        definitions,
        module,
        line,
        calls: 0,
    };
    expander.expand_call(&call, 0)
}

/// Expands one call in a source file, and the calls in its expansion.
struct Expander<'a> {
    definitions: &'a [Definition],
    /// The module that contains the macro call in the source file, with which the expansion
    /// started.
    module: &'a Module,
    /// The line of the outermost call.
    line: usize,
    /// The number of macro calls expanded so far.
    calls: usize,
}

impl Expander<'_> {
    /// Returns the source text of the items that the macro `call` generates, with nested macro
    /// calls expanded too. `depth` is the number of calls around `call`. Returns `None` if the call
    /// cannot be expanded.
    fn expand_call(&mut self, call: &ItemMacro, depth: usize) -> Option<String> {
        self.calls += 1;
        if depth > MAX_DEPTH || self.calls > MAX_CALLS {
            return None;
        }

        let definition = self.find_definition(&call.mac.path)?;
        let expansion = expand_once(definition, &call.mac.tokens)?;
        let items = syn::parse_file(&expansion).ok()?.items;

        // The call's `#[cfg]` applies to each item that it generates.
        let conditions = cfg_attributes(call)?;
        let mut patches = Vec::new();
        for item in &items {
            let expanded_item = self.expand_item(item, &expansion, depth);
            patches.push((bytes(item), format!("{conditions}{expanded_item}")));
        }
        Some(patch(&expansion, patches))
    }

    /// Returns the source text of `item`, which was parsed from `text`. If the item is a macro
    /// call, or a module with macro calls, these calls are expanded where possible.
    fn expand_item(&mut self, item: &Item, text: &str, depth: usize) -> String {
        if let Item::Macro(call) = item
            && let Some(expansion) = self.expand_call(call, depth + 1)
        {
            return expansion;
        }

        let whole = bytes(item);
        let mut patches = Vec::new();
        if let Item::Mod(module) = item
            && let Some((_, inner_items)) = &module.content
        {
            for inner in inner_items {
                let in_text = bytes(inner);
                let in_module = in_text.start - whole.start..in_text.end - whole.start;
                patches.push((in_module, self.expand_item(inner, text, depth)));
            }
        }
        patch(&text[whole], patches)
    }

    /// Returns the `macro_rules!` definition that a macro call with this `path` refers to, or
    /// `None` if that is not certain. The call is in `self.module`, at `self.line`.
    fn find_definition(&self, path: &syn::Path) -> Option<&Definition> {
        let mut candidates: Vec<&Definition> = self
            .definitions
            .iter()
            .filter(|definition| definition.may_be_named_by(path))
            .collect();

        // Of several candidates, keep the definitions whose textual scope includes the call. Give
        // up if the call has a path, as in `a::table!`, or if a `#[cfg]` may disable a candidate.
        if candidates.len() > 1 {
            candidates.retain(|definition| definition.is_in_scope_at(self.module, self.line));
            let is_conditional = candidates
                .iter()
                .any(|definition| definition.is_conditional);
            if path.get_ident().is_none() || is_conditional {
                return None;
            }
        }

        // The innermost and latest definition shadows the others.
        let innermost = *candidates
            .iter()
            .max_by_key(|definition| (definition.module.len(), definition.line))?;

        // Give up if that definition is in an outer module that has several candidates. The call
        // may be in another file, so line numbers cannot tell which candidates precede the call.
        let definitions_in_its_module = candidates
            .iter()
            .filter(|definition| definition.module == innermost.module)
            .count();
        let is_in_outer_module = innermost.module != *self.module;
        if is_in_outer_module && definitions_in_its_module > 1 {
            return None;
        }
        Some(innermost)
    }
}

/// Expands a macro call with these `arguments` by the first rule of `definition` that matches.
/// Macro calls in the result are not expanded.
fn expand_once(definition: &Definition, arguments: &TokenStream) -> Option<String> {
    let (template, captures) = select_rule(definition.rules.parse().ok()?, arguments)?;

    // Local variables of the macro that clash with the caller's are renamed. Only the expansion
    // shows which names are variables, so first expand without renaming.
    let unhygienic = transcribe(&template, &captures, &BTreeSet::new())?;
    let clashes = clashing_variables(&template, arguments, unhygienic.parse().ok()?);
    transcribe(&template, &captures, &clashes)
}

/// Returns the names of the local variables of `expansion` that occur both in `template`, the right
/// side of the macro's rule, and in the call's `arguments`. Macro hygiene keeps such variables
/// apart, so the macro's own variables must be renamed.
///
/// An example is `x` in the template `let x = 1; assert_eq!(x, $value)` with the argument `x + 1`.
fn clashing_variables(
    template: &TokenStream,
    arguments: &TokenStream,
    expansion: TokenStream,
) -> BTreeSet<String> {
    const VARIABLE_USAGES: &[Usage] = &[Usage::Pattern, Usage::Value, Usage::Call];
    let in_template = possible_variables(template.clone(), VARIABLE_USAGES);
    let in_arguments = possible_variables(arguments.clone(), VARIABLE_USAGES);

    let mut bound = possible_variables(expansion, &[Usage::Pattern]);
    bound.retain(|name| in_template.contains(name) && in_arguments.contains(name));
    bound
}

/// Returns the identifiers in `tokens` that could name local variables. Only identifiers whose role
/// in the code is among `usages` are considered.
fn possible_variables(tokens: TokenStream, usages: &[Usage]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for identifier in Identifiers::of(tokens).all() {
        let name = &identifier.text;
        let is_raw = identifier.bytes.len() > name.len();
        if usages.contains(&identifier.usage)
            && identifier.starts_path
            && !is_capitalized(name)
            && (is_raw || !is_keyword(name))
        {
            names.insert(name.clone());
        }
    }
    names
}

fn is_keyword(word: &str) -> bool {
    syn::parse_str::<Ident>(word).is_err()
}

/// Returns the `#[cfg(..)]` attributes of the macro `call` as one line of text. Returns `None` if
/// an attribute is malformed.
fn cfg_attributes(call: &ItemMacro) -> Option<String> {
    let mut text = String::new();
    for attribute in &call.attrs {
        if is_cfg(attribute) {
            let condition = &attribute.meta.require_list().ok()?.tokens;
            text += &format!("#[cfg({})] ", one_line(condition.clone()));
        }
    }
    Some(text)
}

fn is_cfg(attribute: &Attribute) -> bool {
    attribute.path().is_ident("cfg")
}
