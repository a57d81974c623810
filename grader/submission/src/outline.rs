//! The parts of a file that lints refer to, read from its tokens. Macros are not expanded, and
//! tests and other code that is configured out are left out.

use std::ops::Range;

use proc_macro2::Delimiter;

use super::cfg::Cfg;
use super::tokens::{Kind, Tokens, with_lexer};

mod definitions;
mod fragments;

pub use definitions::Definition;
pub use fragments::{Fragment, FragmentKind};

/// The outline of one file. All lists are in source order, and ranges are bytes of the file.
#[derive(Debug, Default)]
pub struct Outline {
    /// The items that code can refer to by name. None is inside another.
    pub definitions: Vec<Definition>,
    /// The names of the traits that it declares.
    pub traits: Vec<String>,
    /// All of its code, in small pieces.
    pub fragments: Vec<Fragment>,
    /// The keyword of each loop.
    pub loops: Vec<Range<usize>>,
    /// The `cfg` attributes that can give a function another body in unit tests.
    pub test_switches: Vec<Range<usize>>,
    /// Whether it has an `include!` or a `#[path]`, which can turn any file into code.
    pub includes_code: bool,
}

impl Outline {
    /// Reads the code that a build with `cfg` has. Text that is not made of tokens has no parts.
    pub fn read(text: &str, cfg: &Cfg) -> Self {
        with_lexer(|| {
            let all_tokens = Tokens::read(text);
            let tokens = cfg.strip(all_tokens.clone());
            let (definitions, traits) = definitions::read(&tokens);

            let mut outline = Self {
                fragments: fragments::split(&tokens, &definitions),
                definitions,
                traits,
                ..Self::default()
            };
            for at in 0..tokens.len() {
                if is_loop(&tokens, at) {
                    outline.loops.push(tokens.bytes(at));
                }
                outline.includes_code |= includes_code(&tokens, at);
            }

            outline.test_switches = outline.find_test_switches(&all_tokens);
            outline
        })
    }

    /// Finds each `cfg(not(test))`, and each `cfg(test)` inside a definition. The `tokens` still have
    /// the code that is configured out.
    fn find_test_switches(&self, tokens: &Tokens) -> Vec<Range<usize>> {
        let mut switches = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            let Some((name, end)) = tokens.attribute(at) else {
                at += 1;
                continue;
            };

            let has_word = |word| (name..end).any(|at| tokens.word(at) == Some(word));
            let bytes = tokens.bytes(at).start..tokens.bytes(end - 1).end;
            let changes_code = has_word("not") || self.definition_at(&bytes).is_some();
            if has_word("cfg") && has_word("test") && changes_code {
                switches.push(bytes);
            }
            at = end;
        }
        switches
    }

    /// Returns the definition that contains the last byte of `bytes`, if one does.
    pub fn definition_at(&self, bytes: &Range<usize>) -> Option<&Definition> {
        definitions::find(&self.definitions, bytes.end.saturating_sub(1))
    }
}

fn is_loop(tokens: &Tokens, at: usize) -> bool {
    match tokens.keyword(at) {
        Some("loop" | "while") => true,
        Some("for") => is_for_loop(tokens, at),
        _ => false,
    }
}

/// Tells the `for` of a loop from that of `impl Trait for Type` and of `for<'a>`.
fn is_for_loop(tokens: &Tokens, at: usize) -> bool {
    for next in tokens.siblings(at + 1) {
        if tokens.keyword(next) == Some("in") {
            return true;
        }

        // Braces are the body of an `impl`, unless they are part of a pattern.
        let is_braces = matches!(tokens.group(next), Some((Delimiter::Brace, _)));
        let after = tokens.after(next);
        let continues_pattern = tokens.keyword(after) == Some("in") || tokens.punct(after, '|');
        let is_end = tokens.punct(next, ';') || tokens.keyword(next) == Some("for");
        if is_end || (is_braces && !continues_pattern) {
            return false;
        }
    }
    false
}

fn includes_code(tokens: &Tokens, at: usize) -> bool {
    match tokens.word(at) {
        Some("include") => tokens.punct(at + 1, '!') || tokens.keyword(at + 1) == Some("as"),
        Some("path") => {
            let has_value = matches!(tokens.kind(at + 2), Some(Kind::Literal(_) | Kind::Var));
            tokens.punct(at + 1, '=') && has_value
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cfg::host_triple;

    fn read(text: &str) -> Outline {
        Outline::read(text, &Cfg::new(&host_triple(), &[], true))
    }

    #[test]
    fn only_real_loops_are_found() {
        let text = "
            impl<F: for<'a> Fn(&'a u8)> Run for F { fn run() { for P { x } in [] {} } }
            // for x in y
            fn r#loop() { let _ = \"while\"; 'loop_: loop {} while let _ = 1 {} }
            #[cfg(test)] mod tests { fn t() { loop {} } }
            #[rustfmt::test] fn live() { loop {} }";

        let loops = read(text).loops.into_iter();

        let keywords: Vec<&str> = loops.map(|bytes| &text[bytes]).collect();
        assert_eq!(keywords, ["for", "loop", "while", "loop"]);
    }

    #[test]
    fn definitions_are_named_after_their_type() {
        let outline = read(
            "pub const fn free() { fn inner() {} }
            impl<T: Fn() -> u8, const N: usize> fmt::Debug for List<T, N> where T: Eq { fn fmt() {} }
            trait Shape: Sized { fn area(&self); }
            use a::{b as c, d};
            mod inline { static mut S: u8 = 0; macro_rules! m { () => {} } }",
        );

        let names: Vec<String> = outline.definitions.iter().map(Definition::path).collect();

        assert_eq!(names, ["free", "List::fmt", "Shape::area", "c", "S", "m"]);
        assert_eq!(outline.traits, ["Shape"]);
    }

    #[test]
    fn fragments_do_not_depend_on_layout_or_parameter_names() {
        let keys = |text| Vec::from_iter(read(text).fragments.into_iter().map(|it| it.key));

        assert_eq!(
            keys("#[inline] fn f(_a:u8,b:u8){g(b);}"),
            keys("#[inline]\nfn f(\n    mut a: u8,\n    b: u8,\n) {\n    g(b); // why\n}")
        );
        assert_ne!(keys("fn f() { g(); }")[1], keys("fn h() { g(); }")[1]);
    }
}
