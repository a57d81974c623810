//! Keeps a submission's macros from replacing those that the course's tests call.
//!
//! A `macro_rules!` definition shadows the standard macro of that name in all code after it, and
//! `#[macro_use] extern crate` does so in a whole crate.

use std::collections::BTreeSet;

use moulinette_course::source_edit::patch;
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The macros of the standard prelude.
const STANDARD: &str = "assert assert_eq assert_ne cfg column compile_error concat dbg debug_assert debug_assert_eq \
    debug_assert_ne env eprint eprintln file format format_args include include_bytes include_str line matches \
    module_path option_env panic print println stringify thread_local todo unimplemented unreachable vec write writeln";

/// The names of the macros that some source texts mention.
#[derive(Debug, Default)]
pub struct Macros {
    /// Called as `name!(..)`.
    pub called: BTreeSet<String>,
    /// Defined by `macro_rules!`.
    pub defined: BTreeSet<String>,
    /// Names of any kind that a `use` item renames, or imports from outside the standard library.
    pub imported: BTreeSet<String>,
}

impl Macros {
    /// Reads the names in `texts`.
    pub fn of<'t>(texts: impl IntoIterator<Item = &'t String>) -> Self {
        let texts: Vec<_> = texts.into_iter().collect();
        with_lexer(|| {
            let mut macros = Self::default();
            for tokens in texts.iter().map(|text| Tokens::read(text)) {
                let mut in_import = false;
                for at in 0..tokens.len() {
                    in_import &= !tokens.punct(at, ';');
                    let Some(word) = tokens.word(at) else {
                        continue;
                    };
                    if word == "use" {
                        in_import = !tokens.punct(at + 1, '<')
                            && !matches!(tokens.word(at + 1), Some("std" | "core"));
                    } else if is_definition(&tokens, at) {
                        macros.defined.insert(word.to_owned());
                    } else if is_call(&tokens, at) {
                        macros.called.insert(word.to_owned());
                    } else if in_import && !tokens.separator(at + 1)
                        || at > 0 && tokens.keyword(at - 1) == Some("as")
                    {
                        macros.imported.insert(word.to_owned());
                    }
                }
            }
            macros
        })
    }

    /// Returns the standard macros that the texts define anew.
    pub fn redefined(&self) -> BTreeSet<String> {
        &Self::default().standard(&BTreeSet::new()) & &self.defined
    }

    /// Returns the standard macros whose names the texts give no other meaning, except `tested`.
    pub fn standard(&self, tested: &BTreeSet<String>) -> BTreeSet<String> {
        let is_free = |name: &String| {
            [&self.defined, &self.imported, tested]
                .iter()
                .all(|names| !names.contains(name))
        };
        STANDARD
            .split(' ')
            .map(str::to_owned)
            .filter(is_free)
            .collect()
    }
}

/// Rewrites the calls of the standard macros `names` as `::ALIAS::std::name!`. Lines are kept.
///
/// Attributes are left alone, because test-case and rstest make test names from their text.
pub fn qualify(text: &str, names: &BTreeSet<String>, alias: &str) -> String {
    let patches = with_lexer(|| {
        let tokens = Tokens::read(text);
        let (mut patches, mut at) = (Vec::new(), 0);
        while at < tokens.len() {
            if let Some((_, end)) = tokens.attribute(at) {
                at = end;
                continue;
            }
            let name = tokens.word(at).filter(|_| is_call(&tokens, at));
            if name.is_some_and(|name| names.contains(name)) && !has_path(&tokens, at) {
                let start = tokens.span(at).byte_range().start;
                let space = if text[..start].ends_with(':') {
                    " "
                } else {
                    ""
                };
                patches.push((start..start, format!("{space}::{alias}::std::")));
            }
            at = if name == Some("stringify") {
                tokens.after(at + 2)
            } else {
                at + 1
            };
        }
        patches
    });
    patch(text, patches)
}

/// Returns definitions, on one line, that give the standard macros `names` their meaning back.
///
/// These reach the calls that [`qualify`] cannot: in attributes and in the macros of other crates.
pub fn restore<'n>(names: impl Iterator<Item = &'n String>, alias: &str) -> String {
    let define = |name| {
        format!(
            "macro_rules! {name} {{ ($($t:tt)*) => {{ ::{alias}::std::{name}! {{ $($t)* }} }} }} "
        )
    };
    names.map(define).collect()
}

/// Returns the last item for a crate root whose `#[macro_use]` may import a submission's macros.
///
/// The last such import of a name wins, so the standard macros do, except those in `tested`.
pub fn import_standard(tested: &BTreeSet<String>, alias: &str) -> String {
    let names = Vec::from_iter(Macros::default().standard(tested)).join(", ");
    format!("#[macro_use({names})] extern crate std as {alias}_std;\n")
}

/// Appends `_ALIAS` to the definitions and calls of the macros `names`.
pub fn rename(text: &str, names: &BTreeSet<String>, alias: &str) -> String {
    if names.is_empty() {
        return text.to_owned();
    }
    let patches = with_lexer(|| {
        let tokens = Tokens::read(text);
        let ends = (0..tokens.len())
            .filter(|at| tokens.word(*at).is_some_and(|word| names.contains(word)))
            .filter(|at| {
                is_definition(&tokens, *at) || is_call(&tokens, *at) && !has_path(&tokens, *at)
            })
            .map(|at| tokens.span(at).byte_range().end);
        ends.map(|end| (end..end, format!("_{alias}"))).collect()
    });
    patch(text, patches)
}

/// Returns whether the name of a macro call is at `at`.
pub fn is_call(tokens: &Tokens, at: usize) -> bool {
    tokens.punct(at + 1, '!') && tokens.group(at + 2).is_some()
}

fn is_definition(tokens: &Tokens, at: usize) -> bool {
    at >= 2 && tokens.word(at - 2) == Some("macro_rules") && tokens.punct(at - 1, '!')
}

fn has_path(tokens: &Tokens, at: usize) -> bool {
    at >= 2 && tokens.separator(at - 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn qualified(text: &str) -> String {
        qualify(
            text,
            &Macros::of([&text.to_owned()]).standard(&BTreeSet::new()),
            "h",
        )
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
