//! The tests that are copied out of the reference's `src/`, so that grading needs no solution.

use std::collections::{BTreeMap, BTreeSet};

use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};

/// The code of a library or program that exists only for its unit tests.
///
/// Paths are relative to the crate's folder. Each `mod name;` in the code has the attribute
/// `#[path = "$crate/PATH"]`, where `PATH` is a key of `modules`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct UnitTests {
    /// The names of the macros that the tests call and the solution defines. Students must define
    /// these macros too.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub tested_macros: BTreeSet<String>,
    /// The paths of the modules in which students write helpers of the tests, and of the modules
    /// around those. The student's module is kept, and gets the course's items one by one.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub shared: BTreeSet<String>,
    /// The test-only Rust items in the solution's files, such as `mod tests`, in source order.
    pub items: Vec<TestItem>,
    /// The text of each module file that `items` declare, directly or indirectly, by path.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub modules: BTreeMap<String, String>,
    /// The text of each file that the tests name in `include!`, `include_str!` or `include_bytes!`,
    /// by path.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub included: BTreeMap<String, String>,
}

impl UnitTests {
    /// Returns whether there is no code.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }
}

/// One item that exists only for tests, such as `#[cfg(test)] mod tests { .. }`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestItem {
    /// The path of the enclosing module, such as `list::iter`. Empty for the crate root.
    pub module: String,
    /// The name that the item defines. Empty for `use` and `impl`, and `*` for a macro call.
    pub name: String,
    /// The file of the reference that holds the item.
    pub file: String,
    /// The first line in that file, from 1.
    pub line: usize,
    /// The position of the item in the submission's module.
    pub position: Position,
    /// The source text, with attributes.
    pub text: String,
}

/// The place in a module at which an item is added.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Position {
    /// The item goes before the submission's items. This is for macros, which the tests of
    /// submodules may call.
    Start,
    /// The item goes after the submission's items, so that the submission's macros are in scope.
    End,
    /// An `extern crate` item. It goes at the end, but without `include!`, which would limit the
    /// effect of `#[macro_use]`.
    ExternCrate,
}

/// One doctest: a code example in the reference's documentation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    /// The name of the doctest's check: the documented item and an ordinal, as in
    /// `doc::List::push::1`.
    pub name: String,
    /// The Rust path of the doctest's function in the generated test program.
    pub test: String,
    /// The name that rustdoc gives the doctest, as in `src/lib.rs - List::push (line 12)`.
    pub rustdoc_name: String,
    /// The Rust edition.
    pub edition: String,
    /// The behaviour that the example must show in order to pass.
    pub expects: Expectation,
    /// For a `compile_fail` example, the byte offsets in `code` at which the compiler finds a
    /// missing or private item even with the reference. Such an error is the purpose of the
    /// example.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unresolved: BTreeSet<usize>,
    /// The doctest's source code as a whole program, with `fn main`.
    pub code: String,
}

impl Example {
    /// Returns whether a code block of the `markdown` file is this example. The texts are compared,
    /// because rustdoc does not say which included file a doctest comes from.
    pub fn is_in_markdown(&self, markdown: &[u8]) -> bool {
        let markdown = str::from_utf8(markdown).unwrap_or_default();

        let mut block = String::new();
        for event in Parser::new(markdown) {
            match event {
                Event::Start(Tag::CodeBlock(_)) => block.clear(),
                Event::Text(text) => block += &text,
                Event::End(TagEnd::CodeBlock) if self.has_lines_of(&block) => return true,
                _ => {}
            }
        }
        false
    }

    /// Returns whether this example has each line of a code `block`. Rustdoc reorders the lines,
    /// and removes the `#` that hides a line.
    fn has_lines_of(&self, block: &str) -> bool {
        let squeeze = |text: &str| text.replace(|it: char| it.is_whitespace() || it == '#', "");
        let program = squeeze(&self.code);

        let mut lines = block.lines().map(squeeze);
        !block.trim().is_empty() && lines.all(|line| program.contains(&line))
    }
}

/// The behaviour that a doctest must show in order to pass.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Expectation {
    /// The doctest runs successfully.
    Success,
    /// The doctest panics, or its `main` returns an error.
    ShouldPanic,
    /// The doctest compiles. It is not run.
    NoRun,
    /// The doctest does not compile.
    CompileFail,
}
