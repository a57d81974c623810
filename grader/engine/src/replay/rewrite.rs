//! Turns a source file of a driver, a protocol or the runner into a module of a student's test.
//!
//! Paths to those crates become paths to modules. Serde, which a starter crate may lack, and unit
//! tests are removed. Comments and layout are kept.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};

use moulinette_course::source_edit::{Patch, bytes, patch};
use moulinette_submission::sources::words;

/// The name of the module, and of its folder in `tests/`. Libraries do not mention it, so the load
/// stage never reads the folder.
pub(super) const SUPPORT: &str = "replay_support";

/// The crate that a file comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Driver,
    Protocol,
    Runner,
}

/// Rewrites the files of one exercise.
pub(super) struct Rewriter {
    /// The name of the protocol's crate.
    pub protocol: String,
    /// Whether the runner's `tokio` feature counts as enabled.
    pub has_tokio: bool,
    /// The top-level items of the runner that the rewritten files name.
    pub runner_items: BTreeSet<String>,
}

impl Rewriter {
    /// Returns the rewritten text. Invalid code is left for the compiler to report.
    pub fn rewrite(&mut self, text: &str, origin: Origin) -> String {
        let mut remover = Remover {
            text,
            origin,
            has_tokio: self.has_tokio,
            patches: Vec::new(),
        };
        if let Ok(file) = syn::parse_file(text) {
            remover.visit_file(&file);
        }
        let text = patch(text, remover.patches);
        let mut patches = Vec::new();
        self.redirect_paths(text.parse().unwrap_or_default(), origin, &mut patches);
        patch(&text, patches).trim_end().to_owned() + "\n"
    }

    /// Works on tokens, because paths also occur in the arguments of macros.
    fn redirect_paths(&mut self, tokens: TokenStream, origin: Origin, patches: &mut Vec<Patch>) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let is_colon = |at: usize| matches!(tokens.get(at), Some(TokenTree::Punct(mark)) if mark.as_char() == ':');
        let is_separator = |at: usize| is_colon(at) && is_colon(at + 1);
        for (at, token) in tokens.iter().enumerate() {
            let name = match token {
                TokenTree::Group(group) => {
                    self.redirect_paths(group.stream(), origin, patches);
                    continue;
                }
                TokenTree::Ident(name) => name.to_string(),
                _ => continue,
            };
            let starts_path = is_separator(at + 1) && !at.checked_sub(2).is_some_and(is_separator);
            let module = match (name.as_str(), origin) {
                _ if name == self.protocol => "::protocol",
                _ if !starts_path => continue,
                ("crate", Origin::Driver) => "",
                ("crate", Origin::Protocol) => "::protocol",
                ("crate" | "runner", _) => {
                    let items = tokens
                        .get(at + 3)
                        .map(ToString::to_string)
                        .unwrap_or_default();
                    self.runner_items.extend(words(&items).map(str::to_owned));
                    "::runner"
                }
                _ => continue,
            };
            patches.push((
                token.span().byte_range(),
                format!("crate::{SUPPORT}{module}"),
            ));
        }
    }
}

/// Removes serde, unit tests and functions of scripts, and resolves the runner's feature.
struct Remover<'a> {
    text: &'a str,
    origin: Origin,
    has_tokio: bool,
    patches: Vec<Patch>,
}

impl<'ast> Visit<'ast> for Remover<'_> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        let is_removed = match item {
            syn::Item::Mod(module) => module
                .attrs
                .iter()
                .any(|it| &self.text[bytes(it)] == "#[cfg(test)]"),
            // A driver can use serde only where the starter crate has it.
            syn::Item::Use(import) => {
                self.origin != Origin::Driver
                    && self.text[bytes(&import.tree)].starts_with("serde::")
            }
            // Tests have no type `Step`, and need no text for a script's set-up.
            syn::Item::Fn(function) => {
                self.origin == Origin::Protocol
                    && self.text[bytes(&function.sig)].contains("&[Step]")
            }
            _ => false,
        };
        if is_removed {
            self.patches.push((bytes(item), String::new()));
        } else {
            visit::visit_item(self, item);
        }
    }

    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        let text = &self.text[bytes(attribute)];
        let replacement = match text
            .strip_prefix("#[derive(")
            .and_then(|rest| rest.strip_suffix(")]"))
        {
            _ if self.origin == Origin::Driver => return,
            Some(list) => {
                let is_kept =
                    |name: &&str| !matches!(words(name).last(), Some("Serialize" | "Deserialize"));
                let kept: Vec<&str> = list.split(',').map(str::trim).filter(is_kept).collect();
                format!("#[derive({})]", kept.join(", "))
            }
            None if attribute.path().is_ident("serde") => String::new(),
            None if attribute.path().is_ident("cfg") => {
                text.replace("feature = \"tokio\"", &self.has_tokio.to_string())
            }
            None => return,
        };
        self.patches.push((bytes(attribute), replacement));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crates_become_modules_without_serde() {
        let mut rewriter = Rewriter {
            protocol: "a_protocol".to_owned(),
            has_tokio: false,
            runner_items: BTreeSet::new(),
        };
        let source = "use serde::Serialize;use runner::{aio, trace};\n\
            #[derive(Debug, Serialize)] pub(crate) struct A { runner: crate::B, c: c::runner::C } // runner::x\n\
            #[cfg(test)] mod tests { use runner::wire; } fn setup(script: &[Step]) {}";
        assert_eq!(
            rewriter.rewrite(source, Origin::Protocol),
            "use crate::replay_support::runner::{aio, trace};\n#[derive(Debug)] pub(crate) struct A \
             { runner: crate::replay_support::protocol::B, c: c::runner::C } // runner::x\n"
        );
        assert!(rewriter.runner_items.iter().eq(["aio", "trace"]));
    }
}
