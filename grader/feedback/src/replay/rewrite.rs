//! Turns a source file of a driver, a protocol or the runner into a module of a student's test.
//!
//! Paths to those crates become paths to modules. Serde, which a starter crate may lack, and unit
//! tests are removed. Comments and layout are kept.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};

use moulinette_course::rust::source_edit::{Patch, bytes, patch};
use moulinette_submission::sources::words;

/// The name of the helper module of a test that `replay` writes, and of that module's folder in
/// `tests/`. A student's library does not mention this name, so the load phase never reads the
/// folder.
pub(super) const SUPPORT_MODULE: &str = "replay_support";

/// The crate that a file comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Driver,
    Protocol,
    Runner,
}

/// Rewrites the source files of an exercise's driver, its protocol and the runner, so that they
/// compile as modules of a test in the student's crate.
pub(super) struct Rewriter {
    /// The name of the protocol's crate.
    pub(super) protocol: String,
    /// Whether the runner's `tokio` feature counts as enabled.
    pub(super) has_tokio: bool,
    /// The top-level items of the runner that the rewritten files name.
    pub(super) runner_items: BTreeSet<String>,
}

impl Rewriter {
    /// Returns the source file `text`, from the crate `origin`, rewritten as a module of a
    /// student's test. Invalid code is left for the compiler to report.
    pub(super) fn rewrite(&mut self, text: &str, origin: Origin) -> String {
        let mut remover = Remover {
            text,
            origin,
            has_tokio: self.has_tokio,
            patches: Vec::new(),
        };
        if let Ok(file) = syn::parse_file(text) {
            remover.visit_file(&file);
        }
        let reduced = patch(text, remover.patches);

        let mut patches = Vec::new();
        self.redirect_paths(reduced.parse().unwrap_or_default(), origin, &mut patches);
        patch(&reduced, patches).trim_end().to_owned() + "\n"
    }

    /// Adds patches that redirect paths into the driver, protocol and runner crates to the copies
    /// of those crates in the support module, the helper module of a student's test. For example,
    /// `runner::trace` becomes `crate::replay_support::runner::trace`.
    ///
    /// A patch is a byte range of the file with its replacement. `origin` is the crate that the
    /// file comes from.
    ///
    /// Works on tokens, because paths also occur in the arguments of macros.
    fn redirect_paths(&mut self, stream: TokenStream, origin: Origin, patches: &mut Vec<Patch>) {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        for (at, token) in tokens.iter().enumerate() {
            if let TokenTree::Group(group) = token {
                self.redirect_paths(group.stream(), origin, patches);
            }
            let Some(target) = self.crate_named_at(&tokens, at, origin) else {
                continue;
            };

            // Remember which items of the runner are used, so that their modules get copied. The
            // items follow the three tokens `runner`, `:` and `:`, as one name or a group in
            // braces.
            if target == Origin::Runner
                && let Some(items) = tokens.get(at + 3)
            {
                self.runner_items
                    .extend(words(&items.to_string()).map(str::to_owned));
            }

            // The driver's items are at the top level of the support module.
            let module = match target {
                Origin::Driver => "",
                Origin::Protocol => "::protocol",
                Origin::Runner => "::runner",
            };
            patches.push((
                token.span().byte_range(),
                format!("crate::{SUPPORT_MODULE}{module}"),
            ));
        }
    }

    /// Returns the crate that the token with index `at` names in a file from `origin`, if any.
    fn crate_named_at(&self, tokens: &[TokenTree], at: usize, origin: Origin) -> Option<Origin> {
        let TokenTree::Ident(name) = &tokens[at] else {
            return None;
        };
        if *name == self.protocol {
            return Some(Origin::Protocol);
        }

        // Elsewhere, `runner` may be a field or a nested module, and `crate` a visibility.
        let follows_separator = at >= 2 && is_path_separator(tokens, at - 2);
        let starts_path = is_path_separator(tokens, at + 1) && !follows_separator;
        if starts_path && name == "crate" {
            Some(origin)
        } else if starts_path && name == "runner" {
            Some(Origin::Runner)
        } else {
            None
        }
    }
}

/// Returns whether the two tokens from index `at` are `::`.
fn is_path_separator(tokens: &[TokenTree], at: usize) -> bool {
    match tokens.get(at..at + 2) {
        Some([TokenTree::Punct(first), TokenTree::Punct(second)]) => {
            first.as_char() == ':' && second.as_char() == ':'
        }
        _ => false,
    }
}

/// Collects the edits that delete code which a test in the student's crate does not need: uses of
/// serde, unit tests, and the protocol's functions that take a script. Also evaluates `cfg`
/// attributes on the runner's `tokio` feature.
struct Remover<'a> {
    text: &'a str,
    origin: Origin,
    has_tokio: bool,
    patches: Vec<Patch>,
}

impl<'ast> Visit<'ast> for Remover<'_> {
    /// Adds a patch (a byte range with its replacement) that deletes `item` if a test in the
    /// student's crate cannot compile the item or does not need it. Otherwise visits the items and
    /// attributes inside `item`.
    ///
    /// `self.origin` is the crate that the file comes from: the driver, which executes a script's
    /// steps by calling the submission, the protocol, which defines those steps, or the runner.
    fn visit_item(&mut self, item: &'ast syn::Item) {
        let is_removed = match item {
            syn::Item::Mod(module) => module
                .attrs
                .iter()
                .any(|attribute| &self.text[bytes(attribute)] == "#[cfg(test)]"),
            // Remove imports of serde, which the student's crate may lack. The driver is exempt: it
            // can use serde only if the starter crate, and thus the student's, depends on it.
            syn::Item::Use(import) => {
                self.origin != Origin::Driver
                    && self.text[bytes(&import.tree)].starts_with("serde::")
            }
            _ => false,
        };

        if is_removed {
            self.patches.push((bytes(item), String::new()));
        } else {
            visit::visit_item(self, item);
        }
    }

    /// Empties a function of the protocol that takes `&[Step]`. Such a function only describes a
    /// script's set-up in reports, but another module may import its name.
    fn visit_item_fn(&mut self, function: &'ast syn::ItemFn) {
        let takes_script = self.text[bytes(&function.sig)].contains("&[Step]");
        if self.origin == Origin::Protocol && takes_script {
            let body = "{ unreachable!() }".to_owned();
            self.patches.push((bytes(&*function.block), body));
        } else {
            visit::visit_item_fn(self, function);
        }
    }

    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        if self.origin == Origin::Driver {
            return;
        }

        let text = &self.text[bytes(attribute)];
        let replacement = if let Some(derive) = derive_without_serde(text) {
            derive
        } else if attribute.path().is_ident("serde") {
            String::new()
        } else if attribute.path().is_ident("cfg") {
            text.replace("feature = \"tokio\"", &self.has_tokio.to_string())
        } else {
            return;
        };
        self.patches.push((bytes(attribute), replacement));
    }
}

/// Turns `#[derive(Debug, Serialize)]` into `#[derive(Debug)]`. Returns `None` for an attribute
/// that is no `derive`.
fn derive_without_serde(attribute: &str) -> Option<String> {
    let list = attribute.strip_prefix("#[derive(")?.strip_suffix(")]")?;
    let kept: Vec<&str> = list
        .split(',')
        .map(str::trim)
        .filter(|path| !matches!(words(path).last(), Some("Serialize" | "Deserialize")))
        .collect();
    Some(format!("#[derive({})]", kept.join(", ")))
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
             { runner: crate::replay_support::protocol::B, c: c::runner::C } // runner::x\n \
             fn setup(script: &[Step]) { unreachable!() }\n"
        );
        assert!(rewriter.runner_items.iter().eq(["aio", "trace"]));
    }
}
