//! Keeps a submission's macros from replacing those that the course's tests call.
//!
//! A `macro_rules!` definition shadows the standard macro of that name in all code after it, and
//! `#[macro_use] extern crate` does so in a whole crate. A student could thus make `assert_eq!`
//! accept anything. There are four defences, shown here with `h` as the alias of the harness:
//!
//! - [`qualify`] turns `assert_eq!(..)` in the tests into `::h::std::assert_eq!(..)`.
//! - [`restore`] defines `assert_eq!` once more, between the submission's code and the tests.
//! - [`import_standard`] imports the standard macros after those of the submission's crate.
//! - [`rename`] turns the submission's `check!` into `check_h!`, if the tests call another
//!   `check!`.

use std::collections::BTreeSet;

use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The macros of the standard prelude.
const STANDARD: &[&str] = &[
    "assert",
    "assert_eq",
    "assert_ne",
    "cfg",
    "column",
    "compile_error",
    "concat",
    "dbg",
    "debug_assert",
    "debug_assert_eq",
    "debug_assert_ne",
    "env",
    "eprint",
    "eprintln",
    "file",
    "format",
    "format_args",
    "include",
    "include_bytes",
    "include_str",
    "line",
    "matches",
    "module_path",
    "option_env",
    "panic",
    "print",
    "println",
    "stringify",
    "thread_local",
    "todo",
    "unimplemented",
    "unreachable",
    "vec",
    "write",
    "writeln",
];

/// The names of the macros that some source texts mention.
#[derive(Debug, Default)]
pub struct Macros {
    /// The macros that are called, as in `name!(..)`.
    pub(crate) called: BTreeSet<String>,
    /// The macros that are defined with `macro_rules!`.
    pub(crate) defined: BTreeSet<String>,
    /// Names of any kind that a `use` item renames, or imports from outside the standard library.
    pub(crate) imported: BTreeSet<String>,
}

impl Macros {
    /// Collects the names of the macros that the source `texts` call, define and import.
    pub(crate) fn of<'t>(texts: impl IntoIterator<Item = &'t String>) -> Self {
        let texts: Vec<_> = texts.into_iter().collect();
        with_lexer(|| {
            let mut macros = Self::default();
            for text in &texts {
                macros.add(&Tokens::read(text));
            }
            macros
        })
    }

    /// Records the macros that the `tokens` of one source file call, define and import.
    fn add(&mut self, tokens: &Tokens) {
        let mut in_foreign_import = false;
        for at in 0..tokens.len() {
            if tokens.punct(at, ';') {
                in_foreign_import = false;
            }
            let Some(word) = tokens.word(at) else {
                continue;
            };

            let ends_path = !tokens.separator(at + 1);
            let follows_as = at > 0 && tokens.keyword(at - 1) == Some("as");
            if word == "use" {
                in_foreign_import = starts_foreign_import(tokens, at);
            } else if is_definition(tokens, at) {
                self.defined.insert(word.to_owned());
            } else if tokens.macro_arguments(at).is_some() {
                self.called.insert(word.to_owned());
            } else if (in_foreign_import && ends_path) || follows_as {
                self.imported.insert(word.to_owned());
            }
        }
    }

    /// Returns the names of the standard macros that the scanned source texts redefine with
    /// `macro_rules!`.
    pub(crate) fn redefined(&self) -> BTreeSet<String> {
        let mut names = self.defined.clone();
        names.retain(|name| STANDARD.contains(&name.as_str()));
        names
    }

    /// Returns the names of the standard macros that the scanned source texts neither redefine nor
    /// import from elsewhere. The `tested` macros, which the student is asked to write, are left
    /// out.
    pub(crate) fn standard(&self, tested: &BTreeSet<String>) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for &name in STANDARD {
            let has_other_meaning = self.defined.contains(name) || self.imported.contains(name);
            if !has_other_meaning && !tested.contains(name) {
                names.insert(name.to_owned());
            }
        }
        names
    }
}

/// Returns `text` with the calls of the standard macros `names` rewritten as `::ALIAS::std::name!`,
/// so that a submission cannot shadow these macros. `alias` is the name under which the harness
/// crate is imported. Line numbers do not change.
///
/// Attributes are left alone, because test-case and rstest make test names from their text.
pub(crate) fn qualify(text: &str, names: &BTreeSet<String>, alias: &str) -> String {
    let offsets = with_lexer(|| unqualified_calls(&Tokens::read(text), names));

    let mut patches: Vec<Patch> = Vec::new();
    for offset in offsets {
        // Without a space, `field:vec![]` would get three colons in a row.
        let space = if text[..offset].ends_with(':') {
            " "
        } else {
            ""
        };
        patches.push((offset..offset, format!("{space}::{alias}::std::")));
    }
    patch(text, patches)
}

/// Returns the byte offsets of the calls of the macros `names` that have no path, such as `vec![]`
/// but not `std::vec![]`. Skips attributes and the arguments of `stringify!`, whose text must not
/// change.
fn unqualified_calls(tokens: &Tokens, names: &BTreeSet<String>) -> Vec<usize> {
    let mut offsets = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        if let Some((_, after_attribute)) = tokens.attribute(at) {
            at = after_attribute;
            continue;
        }

        if let Some(name) = tokens.word(at)
            && tokens.macro_arguments(at).is_some()
        {
            if names.contains(name) && !has_path(tokens, at) {
                offsets.push(tokens.span(at).byte_range().start);
            }
            if name == "stringify" {
                // The parentheses follow the name and the `!`.
                let arguments = at + 2;
                at = tokens.after(arguments);
                continue;
            }
        }
        at += 1;
    }
    offsets
}

/// Returns `macro_rules!` items, on one line, that give the standard macros `names` their usual
/// meaning again after a submission has shadowed them. `alias` is the name under which the harness
/// crate is imported.
///
/// These definitions also apply to the calls that [`qualify`] cannot rewrite: calls in attributes,
/// and calls in the macros of other crates.
pub(crate) fn restore<'n>(names: impl Iterator<Item = &'n String>, alias: &str) -> String {
    let mut definitions = String::new();
    for name in names {
        definitions += &format!(
            "macro_rules! {name} {{ ($($t:tt)*) => {{ ::{alias}::std::{name}! {{ $($t)* }} }} }} "
        );
    }
    definitions
}

/// Returns an item that imports the macros of the standard library, except for `tested`, the macros
/// that the tests are meant to take from the submission. The item imports `std` under the name
/// `{alias}_std`.
///
/// The item belongs at the end of a crate root whose `#[macro_use]` may import a submission's
/// macros. The last import of a name wins, so the submission cannot replace a standard macro.
pub(crate) fn import_standard(tested: &BTreeSet<String>, alias: &str) -> String {
    let names = Vec::from_iter(Macros::default().standard(tested)).join(", ");
    format!("#[macro_use({names})] extern crate std as {alias}_std;\n")
}

/// Returns `text` with `_ALIAS` appended to the definitions and calls of the macros `names`. This
/// keeps a submission's macros from shadowing the macros of the same names that the tests call.
pub(crate) fn rename(text: &str, names: &BTreeSet<String>, alias: &str) -> String {
    if names.is_empty() {
        return text.to_owned();
    }

    let patches = with_lexer(|| {
        let tokens = Tokens::read(text);
        let mut patches: Vec<Patch> = Vec::new();
        for at in 0..tokens.len() {
            if !tokens.word(at).is_some_and(|word| names.contains(word)) {
                continue;
            }

            // A call with a path, such as `dependency::name!`, may mean another crate's macro.
            let is_local_call = tokens.macro_arguments(at).is_some() && !has_path(&tokens, at);
            if is_local_call || is_definition(&tokens, at) {
                let end = tokens.span(at).byte_range().end;
                patches.push((end..end, format!("_{alias}")));
            }
        }
        patches
    });
    patch(text, patches)
}

/// Returns whether the token `at` follows `macro_rules!`.
fn is_definition(tokens: &Tokens, at: usize) -> bool {
    at >= 2 && tokens.word(at - 2) == Some("macro_rules") && tokens.punct(at - 1, '!')
}

/// Returns whether the `use` at `at` imports from outside the standard library.
fn starts_foreign_import(tokens: &Tokens, at: usize) -> bool {
    let is_capture_bound = tokens.punct(at + 1, '<'); // `impl Trait + use<'a>`
    let is_standard = matches!(tokens.word(at + 1), Some("std" | "core"));
    !is_capture_bound && !is_standard
}

/// Returns whether the token `at` follows `::`.
fn has_path(tokens: &Tokens, at: usize) -> bool {
    at >= 2 && tokens.separator(at - 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn qualified(text: &str) -> String {
        let macros = Macros::of([&text.to_owned()]);
        qualify(text, &macros.standard(&BTreeSet::new()), "h")
    }

    #[test]
    fn standard_macros_are_qualified() {
        assert_eq!(
            qualified("use std::panic; assert!(S {a:vec![]}, \"é vec![]\"); panic!()"),
            "use std::panic; ::h::std::assert!(S {a: ::h::std::vec![]}, \"é vec![]\"); ::h::std::panic!()"
        );
        assert_eq!(
            qualified("stringify!(vec![])"),
            "::h::std::stringify!(vec![])"
        );
    }

    #[test]
    fn other_macros_and_attributes_are_kept() {
        for text in [
            "use pretty::{assert_eq, assert_ne}; assert_eq!(1, 1);",
            "macro_rules! vec { () => {} } vec![];",
            "#[test_case(vec![1])] fn f() { other::assert!(line != (1)); own!() }",
        ] {
            assert_eq!(qualified(text), text);
        }
    }

    #[test]
    fn rename_changes_definitions_and_calls() {
        let names = BTreeSet::from(["m".to_owned()]);
        assert_eq!(
            rename(
                "macro_rules! m { () => { dep::m!() } } fn m() { m!() }",
                &names,
                "h"
            ),
            "macro_rules! m_h { () => { dep::m!() } } fn m() { m_h!() }"
        );
    }
}
