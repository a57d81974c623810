//! Expands calls of the tests' own `macro_rules!` macros that generate items.
//!
//! One call may generate many tests, and the compiler does not say which of them has an error.
//! Dropping a row of the call could weaken a test that covers all rows. So a call with an error is
//! replaced by its expansion, whose items are then edited like any others.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, Literal, Spacing, TokenStream, TokenTree};
use syn::{Item, ItemMacro, Lit};

use super::names::{Module, Name, Names, Usage, is_distinctive};
use moulinette_course::source_edit::{bytes, patch};

mod rules;

/// Maximum depth of nested calls, which is rustc's default.
const MAX_DEPTH: usize = 128;

/// Maximum number of calls in the expansion of one.
const MAX_CALLS: usize = 10_000;

/// A `macro_rules!` item.
#[derive(Debug, Clone)]
pub(super) struct Definition {
    name: String,
    module: Module,
    line: usize,
    is_conditional: bool,
    /// The text between its braces.
    rules: String,
}

impl Definition {
    /// Returns the definition that `item` is, if it is one.
    pub fn of(item: &ItemMacro, module: &Module) -> Option<Self> {
        let name = item.ident.as_ref()?;
        Some(Self {
            name: name.to_string(),
            module: module.clone(),
            line: name.span().start().line,
            is_conditional: item
                .attrs
                .iter()
                .any(|attribute| attribute.path().is_ident("cfg")),
            rules: one_line(item.mac.tokens.clone()),
        })
    }
}

/// Expands the call `text` at `line` of `module` to one line. Returns `None` if the macro is not
/// among `definitions`, or if the result is not a list of items.
pub(super) fn expand(
    definitions: &[Definition],
    text: &str,
    module: &Module,
    line: usize,
) -> Option<String> {
    let mut expander = Expander {
        definitions,
        module,
        line,
        calls: 0,
    };
    expander.call(&syn::parse_str(text).ok()?, 0)
}

struct Expander<'a> {
    definitions: &'a [Definition],
    module: &'a Module,
    line: usize,
    calls: usize,
}

impl Expander<'_> {
    fn call(&mut self, call: &ItemMacro, depth: usize) -> Option<String> {
        self.calls += 1;
        if depth > MAX_DEPTH || self.calls > MAX_CALLS {
            return None;
        }
        let rules = self.definition(&call.mac.path)?.rules.parse().ok()?;
        let (template, captures) = rules::select(rules, &call.mac.tokens)?;
        let plain = rules::transcribe(&template, &captures, &BTreeSet::new())?;
        let clashes = clashes(&template, &call.mac.tokens, &plain)?;
        let text = rules::transcribe(&template, &captures, &clashes)?;
        let items = syn::parse_file(&text).ok()?.items;
        let mut conditions = String::new();
        for attribute in call
            .attrs
            .iter()
            .filter(|attribute| attribute.path().is_ident("cfg"))
        {
            conditions += &format!(
                "#[cfg({})] ",
                one_line(attribute.meta.require_list().ok()?.tokens.clone())
            );
        }
        let mut patches = Vec::new();
        for item in &items {
            let whole = bytes(item);
            patches.push((
                whole,
                format!("{conditions}{}", self.nested(item, &text, depth)),
            ));
        }
        Some(patch(&text, patches))
    }

    /// Returns the text of `item` with the calls in it expanded.
    fn nested(&mut self, item: &Item, text: &str, depth: usize) -> String {
        let whole = bytes(item);
        let mut patches = Vec::new();
        if let Item::Macro(call) = item
            && let Some(expansion) = self.call(call, depth + 1)
        {
            return expansion;
        } else if let Item::Mod(module) = item {
            for inner in module.content.iter().flat_map(|(_, items)| items) {
                let at = bytes(inner);
                patches.push((
                    at.start - whole.start..at.end - whole.start,
                    self.nested(inner, text, depth),
                ));
            }
        }
        patch(&text[whole], patches)
    }

    /// Returns the definition that `path` names, if that is certain.
    fn definition(&self, path: &syn::Path) -> Option<&Definition> {
        let (first, last) = (&path.segments.first()?.ident, &path.segments.last()?.ident);
        let is_local = |definition: &Definition| {
            let modules = definition.module.iter().map(String::as_str);
            path.get_ident().is_some()
                || modules
                    .chain(["crate", "self", "super"])
                    .any(|name| first == name)
        };
        let named = self
            .definitions
            .iter()
            .filter(|it| *last == it.name && is_local(it));
        let mut named = Vec::from_iter(named);
        if named.len() > 1 {
            // The innermost and latest definition shadows the others.
            named.retain(|it| {
                self.module.starts_with(&it.module)
                    && (it.module != *self.module || it.line <= self.line)
            });
            if path.get_ident().is_none() || named.iter().any(|it| it.is_conditional) {
                return None;
            }
        }
        let innermost = named.iter().max_by_key(|it| (it.module.len(), it.line))?;
        // Lines of different modules may be in different files, and cannot be compared.
        let rivals = named
            .iter()
            .filter(|it| it.module == innermost.module)
            .count();
        (innermost.module == *self.module || rivals == 1).then_some(innermost)
    }
}

/// Returns the variables that both a macro and its caller name. Hygiene keeps those apart, so the
/// macro's must be renamed.
fn clashes(
    template: &TokenStream,
    arguments: &TokenStream,
    expansion: &str,
) -> Option<BTreeSet<String>> {
    let names = |tokens: TokenStream, is_wanted: fn(&Name) -> bool| -> BTreeSet<_> {
        let names = Names::of(tokens);
        let is_variable =
            |name: &&Name| name.starts_path && syn::parse_str::<syn::Ident>(&name.text).is_ok();
        let wanted = names
            .all()
            .filter(|name| is_wanted(name) && !is_distinctive(&name.text));
        wanted
            .filter(is_variable)
            .map(|name| name.text.clone())
            .collect()
    };
    let bound = names(expansion.parse().ok()?, |name| name.usage == Usage::Pattern);
    let is_plain = |name: &Name| !matches!(name.usage, Usage::Macro | Usage::Prefix);
    Some(&(&bound & &names(template.clone(), is_plain)) & &names(arguments.clone(), is_plain))
}

/// Prints `tokens` on one line.
pub(super) fn one_line(tokens: TokenStream) -> String {
    let print = |token| match token {
        TokenTree::Group(group) => delimit(group.delimiter(), &one_line(group.stream())),
        TokenTree::Punct(punct) if punct.spacing() == Spacing::Joint => punct.to_string(),
        TokenTree::Literal(literal) if literal.to_string().contains('\n') => {
            match Lit::new(literal.clone()) {
                Lit::Str(text) => format!("{} ", Literal::string(&text.value())),
                Lit::ByteStr(text) => format!("{} ", Literal::byte_string(&text.value())),
                Lit::CStr(text) => format!("{} ", Literal::c_string(&text.value())),
                _ => format!("{literal} "),
            }
        }
        _ => format!("{token} "),
    };
    tokens.into_iter().map(print).collect()
}

fn delimit(delimiter: Delimiter, text: &str) -> String {
    match delimiter {
        Delimiter::Brace => format!("{{ {text}}} "),
        Delimiter::Bracket => format!("[{text}] "),
        Delimiter::Parenthesis | Delimiter::None => format!("({text}) "),
    }
}
