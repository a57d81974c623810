//! Finds the functions, statements, loops and other parts of a file that lints refer to.
//!
//! The parts are read from tokens, so macros are not expanded. Tests, and other code that a `cfg`
//! disables, are left out.

use std::ops::Range;

use super::cfg::Cfg;
use super::sources::file_name;
use super::tokens::{Kind, Tokens, with_lexer};

mod definitions;
mod fragments;
mod items;

pub use definitions::Definition;
pub use fragments::{Fragment, FragmentKind};
pub use items::{Invocation, TypeDeclaration};

/// The parts of one file that lints refer to. All lists are in source order, and all ranges are
/// bytes of the file.
#[derive(Debug, Default)]
pub struct Outline {
    /// The functions, macros, constants and aliases. A definition inside another is not listed.
    pub definitions: Vec<Definition>,
    /// The names of the traits that the file declares.
    pub traits: Vec<String>,
    /// The structs, enums and unions that are declared outside all definitions.
    pub types: Vec<TypeDeclaration>,
    /// The macro calls outside all definitions. A call inside another call is not listed.
    pub invocations: Vec<Invocation>,
    /// All code of the file, split into pieces that can be compared with the starter's.
    pub fragments: Vec<Fragment>,
    /// The byte range of the keyword `for`, `while` or `loop` of each loop.
    pub loops: Vec<Range<usize>>,
    /// The `cfg` conditions that can enable code which clippy does not see by default, because the
    /// code is only in another build, such as the build of the unit tests.
    pub switches: Vec<Switch>,
    /// Each `include!` and `#[path]`, which can turn any file into code.
    pub inclusions: Vec<Inclusion>,
}

/// A `cfg` attribute or a `cfg_select!` that can add code to a build other than the build that
/// clippy checks, such as the build of the unit tests.
#[derive(Debug)]
pub struct Switch {
    /// The build, such as that of the unit tests, to which the attribute or macro call can add
    /// code.
    pub build: OtherBuild,
    /// The byte range of the attribute or of the macro call.
    pub bytes: Range<usize>,
}

/// A build of a submission whose `cfg` options differ from the options of `cargo clippy`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OtherBuild {
    /// The build of the unit tests, in which `test` is set.
    UnitTests,
    /// The build that measures budgets, in which `debug_assertions` is not set.
    Budgets,
}

/// The file that an `include!` or a `#[path]` reads.
#[derive(Debug, PartialEq, Eq)]
pub enum Inclusion {
    /// A file with this name, in any folder.
    Named(String),
    /// The path is not a plain literal, so any file may be read.
    Computed,
}

impl Outline {
    /// Reads the outline of the source file `text`: the functions, types, loops and other parts
    /// that lints refer to. Code that a build with the options `cfg` excludes is left out. A text
    /// that cannot be split into tokens has an empty outline.
    pub fn read(text: &str, cfg: &Cfg) -> Self {
        // `with_lexer` runs the closure on a short-lived thread, which frees the lexer's memory.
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

            // Record the loops, and each `include!` or `#[path]`, which can turn another file into
            // code.
            for at in 0..tokens.len() {
                if is_loop(&tokens, at) {
                    outline.loops.push(tokens.bytes(at));
                }
                outline.inclusions.extend(read_inclusion(&tokens, at));
            }

            // A switch is a `cfg` that can add code to a build that clippy does not check. Finding
            // switches needs the tokens that `cfg` excludes, too.
            outline.switches = outline.find_switches(&all_tokens);
            outline
        })
    }

    /// Returns each `cfg` attribute or `cfg_select!` that can add code to a build that clippy does
    /// not check. `tokens` must still include the code that a `cfg` disables.
    fn find_switches(&self, tokens: &Tokens) -> Vec<Switch> {
        let mut switches = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            let Some(end) = end_of_attribute_or_select(tokens, at) else {
                at += 1;
                continue;
            };

            let code = at..end;
            for build in self.builds_with_added_code(tokens, &code) {
                let bytes = tokens.bytes_of(&code);
                switches.push(Switch { build, bytes });
            }
            at = end;
        }
        switches
    }

    /// Returns the builds that may compile code which clippy does not see, because of one attribute
    /// or `cfg_select!`. For example, `#[cfg(not(debug_assertions))]` adds code to the build for
    /// budgets.
    ///
    /// `code` is the token range of the attribute or macro call. Only its words are examined, not
    /// its logic, so the result may have too many builds.
    fn builds_with_added_code(&self, tokens: &Tokens, code: &Range<usize>) -> Vec<OtherBuild> {
        let has_word = |word| code.clone().any(|at| tokens.word(at) == Some(word));
        let is_select = tokens.word(code.start) == Some("cfg_select");

        // With `not`, or with several arms, one build can get code in place of another build's.
        let has_alternative = is_select || (has_word("cfg") && has_word("not"));
        // A plain `#[cfg(test)]` marks a test, unless it is inside a function or another
        // definition.
        let is_in_definition =
            has_word("cfg") && self.definition_at(&tokens.bytes_of(code)).is_some();

        let mut builds = Vec::new();
        if has_word("test") && (has_alternative || is_in_definition) {
            builds.push(OtherBuild::UnitTests);
        }
        if has_word("debug_assertions") && has_alternative {
            builds.push(OtherBuild::Budgets);
        }
        builds
    }

    /// Returns the definition that contains the last byte of `bytes`, if there is one.
    pub fn definition_at(&self, bytes: &Range<usize>) -> Option<&Definition> {
        definitions::find(&self.definitions, bytes.end.saturating_sub(1))
    }

    /// Returns the macro call that contains the last byte of `bytes`, if there is one.
    pub fn invocation_at(&self, bytes: &Range<usize>) -> Option<&Invocation> {
        let calls = &self.invocations;
        let ended_earlier = calls.partition_point(|call| call.bytes.end < bytes.end);

        let candidate = calls.get(ended_earlier)?;
        (candidate.bytes.start < bytes.end).then_some(candidate)
    }
}

impl Inclusion {
    /// Returns whether this `include!` or `#[path]` may make the compiler read the file at `path`
    /// as code.
    pub fn may_read(&self, path: &str) -> bool {
        match self {
            // The included file may declare further modules.
            Self::Named(_) if path.ends_with(".rs") => true,
            Self::Named(name) => file_name(path) == name,
            Self::Computed => true,
        }
    }
}

/// If an attribute or a call of `cfg_select!` starts at the token index `at`, returns the index of
/// the token after its end.
fn end_of_attribute_or_select(tokens: &Tokens, at: usize) -> Option<usize> {
    if let Some((_name, end)) = tokens.attribute(at) {
        return Some(end);
    }
    if tokens.word(at) != Some("cfg_select") {
        return None;
    }

    let bracket = tokens.macro_arguments(at)?;
    Some(tokens.after(bracket))
}

/// Returns whether the token at `at` is the keyword of a loop.
fn is_loop(tokens: &Tokens, at: usize) -> bool {
    match tokens.keyword(at) {
        Some("loop" | "while") => true,
        Some("for") => is_for_loop(tokens, at),
        _ => false,
    }
}

/// Returns whether the keyword `for` at `at` starts a loop. The keyword also occurs in `impl Trait
/// for Type` and in `for<'a>`, but only in a loop does an `in` follow.
fn is_for_loop(tokens: &Tokens, at: usize) -> bool {
    for next in tokens.siblings(at + 1) {
        if tokens.keyword(next) == Some("in") {
            return true;
        }

        // Braces are the body of an `impl`, unless they are part of a pattern.
        let is_braces = tokens.is_brace(next);
        let after = tokens.after(next);
        let continues_pattern = tokens.keyword(after) == Some("in") || tokens.punct(after, '|');
        let is_end = tokens.punct(next, ';') || tokens.keyword(next) == Some("for");
        if is_end || (is_braces && !continues_pattern) {
            return false;
        }
    }
    false
}

/// If an `include!` or a `#[path]` starts at the token index `at`, returns the file that it reads.
///
/// Macros are not expanded, so code from which a macro could build an `include!` or a `#[path]`
/// counts too. The file is then unknown, which is `Inclusion::Computed`.
fn read_inclusion(tokens: &Tokens, at: usize) -> Option<Inclusion> {
    // An attribute whose name is a macro's parameter, as in `#[$attribute]`, could be a `#[path]`.
    if let Some((name, _end)) = tokens.attribute(at) {
        let has_fixed_name = tokens.word(name).is_some();
        return (!has_fixed_name).then_some(Inclusion::Computed);
    }

    match tokens.word(at)? {
        // The path follows the `!` and the opening bracket.
        "include" if tokens.punct(at + 1, '!') => Some(included_file(tokens, at + 3)),
        // Without a `!`, the macro may be imported under another name, or passed to a macro.
        "include" => Some(Inclusion::Computed),
        "path" if tokens.punct(at + 1, '=') => {
            let is_variable = at > 0 && matches!(tokens.keyword(at - 1), Some("let" | "mut"));
            let value = at + 2;
            let may_be_path = matches!(tokens.kind(value), Some(Kind::Literal(_) | Kind::Var));
            (may_be_path && !is_variable).then(|| included_file(tokens, value))
        }
        _ => None,
    }
}

/// Returns the file that an `include!` or a `#[path]` reads. `path` is the token index of its
/// argument. The file's name is known only if that token is a string literal without escapes.
fn included_file(tokens: &Tokens, path: usize) -> Inclusion {
    match tokens.kind(path) {
        Some(Kind::Literal(literal)) if literal.starts_with('"') && !literal.contains('\\') => {
            Inclusion::Named(file_name(literal.trim_matches('"')).to_owned())
        }
        _ => Inclusion::Computed,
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
