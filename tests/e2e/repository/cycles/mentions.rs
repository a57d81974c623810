//! Collects the paths that an item mentions: in `use` trees, code, macros and attributes.

use std::collections::BTreeSet;

use proc_macro2::{Spacing, TokenStream, TokenTree};
use syn::punctuated::Punctuated;
use syn::visit::{self, Visit};
use syn::{Attribute, ImplItem, Item, ItemUse, UseTree, Visibility};

/// The name under which a glob import is recorded.
pub const GLOB: &str = "*";

/// A path in the source.
#[derive(Clone)]
pub struct Mention {
    /// The path's segments, such as `["super", "b", "Item"]`.
    pub path: Vec<String>,
    /// The line of the last segment, from 1.
    pub line: usize,
    /// Whether the path is in a `use` item. Only there can a path end with a module.
    pub is_import: bool,
}

/// One leaf of a `use` tree.
pub struct Import {
    /// The name that the leaf brings into scope, or [`GLOB`].
    pub name: String,
    /// The imported path. For a glob, it is the path before the `*`.
    pub mention: Mention,
}

/// Returns the paths in `item`, except the names of its local variables.
pub fn in_item(item: &Item) -> Vec<Mention> {
    let mut collector = Collector::default();
    collector.visit_item(item);
    collector.mentions
}

/// Returns the leaves of a `use` tree.
pub fn imports(item: &ItemUse) -> Vec<Import> {
    let mut imports = Vec::new();
    // A path that starts with `::` names another crate.
    if item.leading_colon.is_none() {
        add_imports(&item.tree, Vec::new(), &mut imports);
    }
    imports
}

fn add_imports(tree: &UseTree, mut path: Vec<String>, imports: &mut Vec<Import>) {
    let (last_segment, alias, span) = match tree {
        UseTree::Path(tree) => {
            path.push(tree.ident.to_string());
            return add_imports(&tree.tree, path, imports);
        }
        UseTree::Group(group) => {
            for tree in &group.items {
                add_imports(tree, path.clone(), imports);
            }
            return;
        }
        UseTree::Name(leaf) => (Some(&leaf.ident), None, leaf.ident.span()),
        UseTree::Rename(leaf) => (
            Some(&leaf.ident),
            Some(leaf.rename.to_string()),
            leaf.ident.span(),
        ),
        UseTree::Glob(leaf) => (None, Some(GLOB.to_owned()), leaf.star_token.spans[0]),
    };

    // `use a::{self}` imports `a`.
    if let Some(segment) = last_segment
        && segment != "self"
    {
        path.push(segment.to_string());
    }

    imports.push(Import {
        name: alias.or(path.last().cloned()).unwrap_or_default(),
        mention: Mention {
            path,
            line: span.start().line,
            is_import: true,
        },
    });
}

/// Returns whether `item` has the attribute `#[cfg(test)]`.
pub fn is_test_item(item: &Item) -> bool {
    let attributes = match item {
        Item::Const(item) => &item.attrs,
        Item::Enum(item) => &item.attrs,
        Item::Fn(item) => &item.attrs,
        Item::Impl(item) => &item.attrs,
        Item::Macro(item) => &item.attrs,
        Item::Mod(item) => &item.attrs,
        Item::Static(item) => &item.attrs,
        Item::Struct(item) => &item.attrs,
        Item::Trait(item) => &item.attrs,
        Item::Type(item) => &item.attrs,
        Item::Use(item) => &item.attrs,
        _ => return false,
    };
    attributes.iter().any(is_cfg_test)
}

fn is_cfg_test(attribute: &Attribute) -> bool {
    let condition = attribute.parse_args::<syn::Ident>();
    attribute.path().is_ident("cfg") && condition.is_ok_and(|name| name == "test")
}

#[derive(Default)]
struct Collector {
    mentions: Vec<Mention>,
    /// The variables that the current function has declared so far. They hide items of that name.
    variables: BTreeSet<String>,
}

impl Collector {
    fn add(&mut self, segments: &[&syn::Ident]) {
        let Some(last) = segments.last() else { return };
        if segments.len() == 1 && self.variables.contains(&last.to_string()) {
            return;
        }

        self.mentions.push(Mention {
            path: segments.iter().map(ToString::to_string).collect(),
            line: last.span().start().line,
            is_import: false,
        });
    }

    /// Adds the paths in the arguments of a macro or an attribute.
    fn add_arguments(&mut self, arguments: &TokenStream) {
        // Most arguments are expressions, whose syntax tells variables and fields from paths.
        let parser = Punctuated::<syn::Expr, syn::Token![,]>::parse_terminated;
        match syn::parse::Parser::parse2(parser, arguments.clone()) {
            Ok(expressions) => expressions.iter().for_each(|it| self.visit_expr(it)),
            Err(_) => self.add_tokens(arguments.clone()),
        }
    }

    /// Adds each sequence `a::b::c` in tokens of unknown syntax.
    fn add_tokens(&mut self, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let mut rest = tokens.as_slice();

        while let [first, after @ ..] = rest {
            rest = after;
            match first {
                TokenTree::Group(group) => self.add_tokens(group.stream()),
                // Skip the name of a field or a method.
                TokenTree::Punct(dot) if dot.as_char() == '.' => {
                    if let [TokenTree::Ident(_), after @ ..] = rest {
                        rest = after;
                    }
                }
                TokenTree::Ident(name) => {
                    let mut segments = vec![name];
                    while let [
                        TokenTree::Punct(colon),
                        _,
                        TokenTree::Ident(next),
                        after @ ..,
                    ] = rest
                        && colon.as_char() == ':'
                        && colon.spacing() == Spacing::Joint
                    {
                        segments.push(next);
                        rest = after;
                    }

                    // A name before a single colon declares a field or a parameter.
                    let is_declared = matches!(rest, [TokenTree::Punct(colon), ..]
                        if colon.as_char() == ':' && colon.spacing() == Spacing::Alone);
                    if !is_declared {
                        self.add(&segments);
                    }
                }
                _ => {}
            }
        }
    }
}

impl<'ast> Visit<'ast> for Collector {
    fn visit_item(&mut self, item: &'ast Item) {
        if !is_test_item(item) {
            visit::visit_item(self, item);
        }
    }

    fn visit_impl_item(&mut self, item: &'ast ImplItem) {
        if let ImplItem::Fn(function) = item
            && function.attrs.iter().any(is_cfg_test)
        {
            return;
        }

        self.variables.clear();
        visit::visit_impl_item(self, item);
    }

    fn visit_item_use(&mut self, item: &'ast ItemUse) {
        for import in imports(item) {
            self.mentions.push(import.mention);
        }
    }

    fn visit_local(&mut self, local: &'ast syn::Local) {
        // In `let name = name();`, the variable does not hide the function yet.
        if let Some(init) = &local.init {
            self.visit_local_init(init);
        }
        self.visit_pat(&local.pat);
    }

    fn visit_pat_ident(&mut self, pattern: &'ast syn::PatIdent) {
        // The syntax does not tell a constant from a new variable, but the case of the name does.
        let name = pattern.ident.to_string();
        if name.starts_with(char::is_uppercase) {
            self.add(&[&pattern.ident]);
        } else {
            self.variables.insert(name);
        }
        visit::visit_pat_ident(self, pattern);
    }

    fn visit_path(&mut self, path: &'ast syn::Path) {
        if path.leading_colon.is_none() {
            let segments: Vec<_> = path.segments.iter().map(|it| &it.ident).collect();
            self.add(&segments);
        }
        visit::visit_path(self, path);
    }

    /// Skips the path in `pub(in path)`, which is no use of that module.
    fn visit_visibility(&mut self, _: &'ast Visibility) {}

    fn visit_macro(&mut self, call: &'ast syn::Macro) {
        self.visit_path(&call.path);
        self.add_arguments(&call.tokens);
    }

    fn visit_attribute(&mut self, attribute: &'ast Attribute) {
        let syn::Meta::List(list) = &attribute.meta else {
            return;
        };

        // A single name in an attribute is a keyword of that attribute, and not an item.
        let mut inner = Self::default();
        inner.add_arguments(&list.tokens);
        inner.mentions.retain(|mention| mention.path.len() > 1);
        self.mentions.extend(inner.mentions);

        // Serde takes paths as strings.
        for token in list.tokens.clone() {
            if let Ok(text) = syn::parse2::<syn::LitStr>(token.into())
                && let Ok(path) = text.parse::<syn::Path>()
                && path.segments.len() > 1
            {
                self.visit_path(&path);
            }
        }
    }
}
