//! The tests that are copied out of the reference's `src/`, so that grading needs no solution.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The code of a library or program that exists only for its unit tests.
///
/// Paths are relative to the crate's folder. Each `mod name;` in the code has the attribute
/// `#[path = "$crate/PATH"]`, where `PATH` is a key of `modules`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct UnitTests {
    /// The macros that the tests call and the solution defines. Students must define them too.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub tested_macros: BTreeSet<String>,
    /// The items that stand next to the solution's code, in source order.
    pub items: Vec<TestItem>,
    /// The files of the modules that `items` declare, directly or not.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub modules: BTreeMap<String, String>,
    /// The files that the tests name in `include!`, `include_str!` or `include_bytes!`.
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
    /// Before the submission's items. For macros, which the tests of submodules may call.
    Start,
    /// After the submission's items, so that their macros are in scope.
    End,
    /// At the end, without `include!`, which would limit the effect of `#[macro_use]`.
    ExternCrate,
}

/// One example in the reference's documentation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    /// The name of its check: the documented item and an ordinal, as in `doc::List::push::1`.
    pub name: String,
    /// The path of its test in the generated program.
    pub test: String,
    /// rustdoc's name, as in `src/lib.rs - List::push (line 12)`.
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
    /// A whole program, with `fn main`.
    pub code: String,
}

/// The behaviour that an example must show.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Expectation {
    /// It runs successfully.
    Success,
    /// It panics, or `main` returns an error.
    ShouldPanic,
    /// It compiles.
    NoRun,
    /// It does not compile.
    CompileFail,
}
