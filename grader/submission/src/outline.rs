//! The parts of a file that lints refer to, read from its tokens. Macros are not expanded, and
//! tests and other code that is configured out are left out.

use std::ops::Range;

use proc_macro2::Delimiter;

use super::cfg::Cfg;
use super::tokens::{Kind, Tokens, with_lexer};

mod definitions;
mod fragments;
mod items;

pub use definitions::Definition;
pub use fragments::{Fragment, FragmentKind};
pub use items::{Invocation, TypeDeclaration};

/// The outline of one file. All lists are in source order, and ranges are bytes of the file.
#[derive(Debug, Default)]
pub struct Outline {
    /// The items that code can refer to by name. None is inside another.
    pub definitions: Vec<Definition>,
    /// The names of the traits that it declares.
    pub traits: Vec<String>,
    /// The types that it declares outside definitions.
    pub types: Vec<TypeDeclaration>,
    /// Its macro calls outside definitions. None is inside another.
    pub invocations: Vec<Invocation>,
    /// All of its code, in small pieces.
    pub fragments: Vec<Fragment>,
    /// The keyword of each loop.
    pub loops: Vec<Range<usize>>,
    /// The conditions that can give a function another body in other builds.
    pub switches: Vec<Switch>,
    /// Each `include!` and `#[path]`, which can turn any file into code.
    pub inclusions: Vec<Inclusion>,
}

/// A `cfg` or a `cfg_select!` that can add code to some builds.
#[derive(Debug)]
pub struct Switch {
    /// Those builds.
    pub build: OtherBuild,
    /// Its text in the file.
    pub bytes: Range<usize>,
}

/// A build with other options for `cfg` than those of `cargo clippy`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OtherBuild {
    /// Has `test`.
    UnitTests,
    /// Lacks `debug_assertions`.
    Budgets,
}

/// The file that an `include!` or a `#[path]` reads.
#[derive(Debug, PartialEq, Eq)]
pub enum Inclusion {
    /// A file with this name, in any folder.
    Named(String),
    /// Any file, since the path is not a plain literal.
    Computed,
}

impl Outline {
    /// Reads the code that a build with `cfg` has. Text that is not made of tokens has no parts.
    pub fn read(text: &str, cfg: &Cfg) -> Self {
        with_lexer(|| {
            let all_tokens = Tokens::read(text);
            let tokens = cfg.strip(all_tokens.clone());
            let (definitions, traits) = definitions::read(&tokens);
            let (types, invocations) = items::read(&tokens, &definitions);

            let mut outline = Self {
                fragments: fragments::split(&tokens, &definitions),
                definitions,
                traits,
                types,
                invocations,
                ..Self::default()
            };
            for at in 0..tokens.len() {
                if is_loop(&tokens, at) {
                    outline.loops.push(tokens.bytes(at));
                }
                outline.inclusions.extend(read_inclusion(&tokens, at));
            }

            outline.switches = outline.find_switches(&all_tokens);
            outline
        })
    }

    /// Finds the switches in `tokens`, which still have the code that is configured out.
    fn find_switches(&self, tokens: &Tokens) -> Vec<Switch> {
        let mut switches = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            let is_select = tokens.word(at) == Some("cfg_select") && tokens.punct(at + 1, '!');
            let end = match tokens.attribute(at) {
                Some((_, end)) => end,
                None if is_select && tokens.group(at + 2).is_some() => tokens.after(at + 2),
                None => {
                    at += 1;
                    continue;
                }
            };

            let has_word = |word| (at..end).any(|at| tokens.word(at) == Some(word));
            let bytes = tokens.bytes(at).start..tokens.bytes(end - 1).end;
            let has_alternative = is_select || (has_word("cfg") && has_word("not"));
            let is_in_definition = has_word("cfg") && self.definition_at(&bytes).is_some();

            if has_word("test") && (has_alternative || is_in_definition) {
                let build = OtherBuild::UnitTests;
                let bytes = bytes.clone();
                switches.push(Switch { build, bytes });
            }
            if has_word("debug_assertions") && has_alternative {
                let build = OtherBuild::Budgets;
                switches.push(Switch { build, bytes });
            }
            at = end;
        }
        switches
    }

    /// Returns the definition that contains the last byte of `bytes`, if one does.
    pub fn definition_at(&self, bytes: &Range<usize>) -> Option<&Definition> {
        definitions::find(&self.definitions, bytes.end.saturating_sub(1))
    }

    /// Returns the invocation that contains the last byte of `bytes`, if one does.
    pub fn invocation_at(&self, bytes: &Range<usize>) -> Option<&Invocation> {
        let invocations = &self.invocations;
        let index = invocations.partition_point(|it| it.bytes.end < bytes.end);
        invocations
            .get(index)
            .filter(|it| it.bytes.start < bytes.end)
    }
}

impl Inclusion {
    /// Returns whether it may read the file at `path`.
    pub fn may_read(&self, path: &str) -> bool {
        match self {
            // The included file may declare further modules.
            Self::Named(_) if path.ends_with(".rs") => true,
            Self::Named(name) => path.rsplit('/').next() == Some(name.as_str()),
            Self::Computed => true,
        }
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

/// Returns the inclusion that starts at `at`, if one does.
fn read_inclusion(tokens: &Tokens, at: usize) -> Option<Inclusion> {
    // A macro can make `#[path]` of any attribute that it builds.
    if let Some((name, _)) = tokens.attribute(at) {
        return tokens.word(name).is_none().then_some(Inclusion::Computed);
    }

    let is_variable = || at > 0 && matches!(tokens.keyword(at - 1), Some("let" | "mut"));
    let argument = match tokens.word(at)? {
        "include" if tokens.punct(at + 1, '!') => at + 3,
        // It may be renamed, or passed to a macro.
        "include" => return Some(Inclusion::Computed),
        "path" if tokens.punct(at + 1, '=') && !is_variable() => {
            let has_value = matches!(tokens.kind(at + 2), Some(Kind::Literal(_) | Kind::Var));
            has_value.then_some(at + 2)?
        }
        _ => return None,
    };

    if let Some(Kind::Literal(literal)) = tokens.kind(argument)
        && literal.starts_with('"')
        && !literal.contains('\\')
        && let Some(name) = literal.trim_matches('"').rsplit('/').next()
    {
        return Some(Inclusion::Named(name.to_owned()));
    }
    Some(Inclusion::Computed)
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
    fn only_code_is_an_inclusion() {
        let outline = read(
            r#"include!("a/b.txt"); include!(concat!("c")); #[path = "d"] mod m;
            fn f() { let path = "e"; include_str!("e"); }"#,
        );

        let named = |name: &str| Inclusion::Named(name.to_owned());
        let expected = [named("b.txt"), Inclusion::Computed, named("d")];
        assert_eq!(outline.inclusions, expected);
    }

    #[test]
    fn only_conditions_that_add_code_are_switches() {
        let outline = read(
            "#[cfg(test)] mod tests {}
            fn f() { #[cfg(debug_assertions)] a(); #[cfg(test)] b(); }
            #[cfg(not(debug_assertions))] fn g() {}
            cfg_select! { test => { fn h() {} } _ => {} }",
        );

        let builds = Vec::from_iter(outline.switches.iter().map(|switch| switch.build));

        use OtherBuild::{Budgets, UnitTests};
        assert_eq!(builds, [UnitTests, Budgets, UnitTests]);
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
    fn types_and_macro_calls_are_found_outside_definitions() {
        let outline = read(
            "enum E { A(u8), B } m!(n!()); thread_local! { static S: u8 = 0; }
            fn f() -> impl Copy { struct Inner; o!() }
            const _: () = { impl E {} };",
        );

        let [declared] = outline.types.as_slice() else {
            panic!("{:?}", outline.types);
        };
        assert_eq!(declared.variants, ["A", "B"]);
        assert_eq!(outline.invocations.len(), 1);
        let has_impl = Vec::from_iter(outline.definitions.iter().map(|it| it.has_impl));
        assert_eq!(has_impl, [false, false, true]);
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
