//! Splits a file into the functions and statements that lints compare with the starter's.
//!
//! The parts are read from tokens, so macros are not expanded. They therefore only tell who
//! wrote some code. Whether the code is compiled, and what it does, is for the compiler to say.

use std::collections::BTreeSet;
use std::ops::Range;

use super::cfg::Cfg;
use super::tokens::{Tokens, with_lexer};
use moulinette_course::rust::items;

mod closures;
mod definitions;
mod split;
mod stubs;

pub use definitions::Definition;
pub use split::{Fragment, FragmentKind};
pub use stubs::find_stub_lines;

/// The parts of one file. All lists are in source order, and all ranges are bytes of the file.
#[derive(Debug, Default)]
pub struct SplitFile {
    /// The functions, macros, constants and aliases. A definition inside another is not listed.
    pub definitions: Vec<Definition>,
    /// The names of the structs, enums and unions.
    pub types: Vec<String>,
    /// All code of the file, split into pieces that can be compared with the starter's.
    pub fragments: Vec<Fragment>,
}

impl SplitFile {
    /// Splits the source file `text`. Tests, and other parts that a build with the
    /// options `cfg` seems to exclude, are marked as not enabled. A text that cannot be split into
    /// tokens has no parts.
    pub fn read(text: &str, cfg: &Cfg) -> Self {
        with_lexer(|| {
            let tokens = Tokens::read(text);
            let enabled = cfg.strip(tokens.clone());
            let starts = BTreeSet::from_iter((0..enabled.len()).map(|at| enabled.bytes(at).start));
            let is_enabled = |at| starts.contains(&tokens.bytes(at).start);

            let mut types = Vec::new();
            for at in 0..enabled.len() {
                if matches!(enabled.keyword(at), Some("struct" | "enum" | "union")) {
                    types.extend(enabled.word(at + 1).map(str::to_owned));
                }
            }

            let definitions = definitions::read(&items::of_tokens(&tokens, cfg), &starts);
            Self {
                fragments: split::split(&tokens, &definitions, &is_enabled),
                definitions,
                types,
            }
        })
    }

    /// Returns the definition that contains the last byte of `bytes`, if there is one.
    pub fn definition_at(&self, bytes: &Range<usize>) -> Option<&Definition> {
        definitions::find(&self.definitions, bytes.end.saturating_sub(1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cfg::host_triple;

    fn read(text: &str) -> SplitFile {
        SplitFile::read(text, &Cfg::new(&host_triple(), &[], true))
    }

    #[test]
    fn definitions_are_named_after_their_type() {
        let outline = read(
            "pub const fn free() { fn inner() {} }
            impl<T: Fn() -> u8, const N: usize> fmt::Debug for List<T, N> where T: Eq { fn fmt() {} }
            trait Shape: Sized { fn area(&self); }
            mod inline { static mut S: u8 = 0; macro_rules! m { () => {} } }",
        );

        let names: Vec<String> = outline.definitions.iter().map(Definition::path).collect();

        assert_eq!(names, ["free", "List::fmt", "Shape::area", "S", "m"]);
    }

    #[test]
    fn a_test_does_not_supply_code_to_a_function_of_its_name() {
        let fragments = read("fn f() { g(); } #[cfg(test)] mod t { fn f() { g(); } }").fragments;

        let calls = Vec::from_iter(fragments.iter().filter(|it| it.kind == FragmentKind::Code));
        assert!(calls[0].is_enabled && !calls[1].is_enabled);
        assert_ne!(calls[0].key, calls[1].key);
    }

    #[test]
    fn fragments_do_not_depend_on_braces_that_rustfmt_changes() {
        let keys = |body: &str| {
            let fragments = read(&format!("fn f() {{ {body} }}")).fragments;
            Vec::from_iter(fragments.into_iter().map(|it| it.key))
        };

        for (with_braces, without) in [
            ("v.map(|x| { g(x, 1) }).sum();", "v.map(|x| g(x, 1)).sum();"),
            (
                "g(move || { 1 }, |a| { |b| { a | b } },)",
                "g(move || 1, |a| |b| a | b)",
            ),
            (
                "let g = |a: u8, b| { a || b };",
                "let g = |a: u8, b| a || b;",
            ),
            (
                "match o { A => { 1 } B => { return 2; } }",
                "match o { A => 1, B => return 2, }",
            ),
        ] {
            assert_eq!(keys(with_braces), keys(without), "{without}");
        }
        assert_eq!(keys("g(a | b, c || d)").len(), 2);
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
