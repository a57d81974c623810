//! Lists the paths by which an item refers to other items.
//!
//! Local variables, methods and fields are no such paths: `let parse = text.parse();` does not use a
//! function `parse`. Macros are not expanded, so their arguments are read as plain tokens.

use std::collections::BTreeSet;

use proc_macro2::{Spacing, TokenStream, TokenTree};
use syn::visit::{self, Visit};
use syn::{Block, Expr, Item};

use super::imports;

/// The segments of a path without a leading `crate`, `self` or `super`. Never empty.
pub(super) type Path = Vec<String>;

/// The state of one walk through an item.
#[derive(Default)]
struct Finder {
    paths: BTreeSet<Path>,
    /// The variables in scope, with the innermost last.
    variables: Vec<String>,
}

/// Returns the paths that `item` uses.
pub(super) fn find(item: &Item) -> BTreeSet<Path> {
    let mut finder = Finder::default();
    finder.visit_item(item);
    finder.paths
}

impl Finder {
    fn add(&mut self, mut path: Path) {
        if matches!(path.as_slice(), [name] if self.variables.contains(name)) {
            return;
        }

        path.retain(|segment| !matches!(segment.as_str(), "crate" | "self" | "super"));
        if !path.is_empty() {
            self.paths.insert(path);
        }
    }

    /// Calls `walk`, and then forgets the variables that it has met.
    fn in_scope(&mut self, walk: impl FnOnce(&mut Self)) {
        let outer_count = self.variables.len();
        walk(self);
        self.variables.truncate(outer_count);
    }

    /// Adds the paths among the `arguments` of a macro or an attribute.
    fn add_tokens(&mut self, arguments: TokenStream) {
        let mut path = Path::new();
        // The operator before the current token, such as `::` or `..`.
        let mut operator = String::new();
        let mut is_operator_complete = true;

        for token in arguments {
            match token {
                TokenTree::Punct(punct) => {
                    if is_operator_complete {
                        operator.clear();
                    }
                    operator.push(punct.as_char());
                    is_operator_complete = punct.spacing() == Spacing::Alone;
                    continue;
                }
                TokenTree::Ident(word) => {
                    if operator != "::" {
                        self.add(std::mem::take(&mut path));
                    }
                    let is_member = operator.ends_with('.') && !operator.ends_with("..");
                    if !is_member {
                        path.push(word.to_string());
                    }
                }
                TokenTree::Group(group) => self.add_tokens(group.stream()),
                TokenTree::Literal(literal) => self.add_placeholders(&literal.to_string()),
            }
            operator.clear();
        }
        self.add(path);
    }

    /// Adds the names in the placeholders of a format string, as in `"{LIMIT:>4}"`.
    fn add_placeholders(&mut self, literal: &str) {
        for placeholder in literal.split('{').skip(1) {
            if let Some((name, _)) = placeholder.split_once(['}', ':']) {
                self.add(vec![name.to_owned()]);
            }
        }
    }
}

impl<'ast> Visit<'ast> for Finder {
    fn visit_path(&mut self, path: &'ast syn::Path) {
        let segments = path.segments.iter();
        self.add(segments.map(|it| it.ident.to_string()).collect());
        visit::visit_path(self, path);
    }

    fn visit_item_use(&mut self, item: &'ast syn::ItemUse) {
        for import in imports::split(item) {
            self.add(import.path);
        }
    }

    fn visit_macro(&mut self, call: &'ast syn::Macro) {
        visit::visit_macro(self, call);
        self.add_tokens(call.tokens.clone());
    }

    fn visit_meta_list(&mut self, attribute: &'ast syn::MetaList) {
        self.add_tokens(attribute.tokens.clone());
    }

    fn visit_pat_ident(&mut self, pattern: &'ast syn::PatIdent) {
        // In a pattern, a capital letter marks a constant or a unit struct.
        let name = pattern.ident.to_string();
        if name.starts_with(char::is_uppercase) {
            self.add(vec![name]);
        } else {
            self.variables.push(name);
        }
        visit::visit_pat_ident(self, pattern);
    }

    fn visit_local(&mut self, local: &'ast syn::Local) {
        // The new variable is not in scope in its own value, as in `let limit = limit();`.
        if let Some(value) = &local.init {
            self.visit_local_init(value);
        }
        self.visit_pat(&local.pat);
    }

    fn visit_expr(&mut self, expression: &'ast Expr) {
        match expression {
            // The variables of a condition stay in scope until the end of its `if` or `while`.
            Expr::Let(condition) => {
                self.visit_expr(&condition.expr);
                self.visit_pat(&condition.pat);
            }
            Expr::Binary(operation) => self.visit_expr_binary(operation),
            Expr::ForLoop(each) => self.in_scope(|finder| {
                finder.visit_expr(&each.expr);
                finder.visit_pat(&each.pat);
                finder.visit_block(&each.body);
            }),
            _ => self.in_scope(|finder| visit::visit_expr(finder, expression)),
        }
    }

    fn visit_block(&mut self, block: &'ast Block) {
        self.in_scope(|finder| visit::visit_block(finder, block));
    }

    fn visit_arm(&mut self, arm: &'ast syn::Arm) {
        self.in_scope(|finder| visit::visit_arm(finder, arm));
    }

    fn visit_item(&mut self, item: &'ast Item) {
        self.in_scope(|finder| visit::visit_item(finder, item));
    }

    fn visit_impl_item(&mut self, item: &'ast syn::ImplItem) {
        self.in_scope(|finder| visit::visit_impl_item(finder, item));
    }

    fn visit_trait_item(&mut self, item: &'ast syn::TraitItem) {
        self.in_scope(|finder| visit::visit_trait_item(finder, item));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_path_to_an_item_is_a_use() {
        for (body, is_use) in [
            ("x()", true),
            ("map(super::x)", true),
            ("let x = x();", true),
            ("for x in x() {}", true),
            ("{ let x = 1; } x()", true),
            ("match 1 { x => x, _ => x() }", true),
            ("vec![0..x()]", true),
            ("format!(\"{x:?}\")", true),
            ("use crate::x as y;", true),
            ("text.x()", false),
            ("Point { x: 1 }", false),
            ("str::x(text)", false),
            ("let x = || 1; x()", false),
            ("if let Some(x) = y && x > 1 { x }", false),
            ("|x| format!(\"{x} {}\", x)", false),
            ("assert!(text.x() && str::x(text))", false),
        ] {
            let item = syn::parse_str(&format!("fn f() {{ {body} }}")).unwrap();

            let paths = find(&item);

            assert_eq!(paths.iter().any(|path| path[0] == "x"), is_use, "{body}");
        }
    }
}
