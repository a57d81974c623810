//! Splits a source file into parts that can be disabled separately.

use std::ops::Range;

use proc_macro2::TokenStream;
use syn::Item;

use super::Role;
use super::imports::Import;
use super::macros::Definition;
use super::names::{Module, Names};
use moulinette_course::source_edit::bytes;

mod generated;
mod reader;

pub(super) use generated::{Case, MARKER};
use reader::Reader;

/// The parts of a source file.
#[derive(Debug)]
pub(super) struct Outline {
    /// All parts except imports. A parent comes before its children.
    pub parts: Vec<Part>,
    /// The `use` lines.
    pub imports: Vec<Import>,
    /// Every identifier.
    pub names: Names,
    /// The field initializers in a hand-written `impl Default for Driver`.
    pub initializers: Vec<Initializer>,
    /// The `macro_rules!` items.
    pub macros: Vec<Definition>,
    /// The modules that are in other files, with their `path` attributes.
    pub files: Vec<(Module, Option<String>)>,
}

/// A field initializer in `Driver::default`.
#[derive(Debug)]
pub(super) struct Initializer {
    /// The field's name.
    pub field: String,
    /// Name and value, `clocks: BTreeMap::new()` or `clocks`.
    pub whole: Range<usize>,
}

/// An item, method or field.
#[derive(Debug)]
pub(super) struct Part {
    /// The kind of syntax.
    pub kind: Kind,
    /// The identifier. Empty for an `impl`.
    pub name: String,
    /// The name in reports: `clock`, `Driver::clock`, `Clocks::tick`.
    pub key: String,
    /// The byte range, including attributes.
    pub whole: Range<usize>,
    /// The index of the enclosing part.
    pub parent: Option<usize>,
    /// Whether generated code refers to this part, so that it cannot be removed.
    pub keep: bool,
    /// The module that it is in.
    pub module: Module,
    /// Whether it is a test, or generates tests from cases.
    pub is_test: bool,
}

/// The kind of a [`Part`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// A function or method, with its body if it has one.
    Function {
        /// The block, braces included.
        body: Option<Range<usize>>,
        /// The stub that can replace the body.
        stub_kind: Stub,
    },
    /// A field of a struct or of a variant, with its type.
    Field(Range<usize>),
    /// A struct, enum or union.
    Data,
    /// An implementation of a trait.
    TraitImpl,
    /// An associated type or constant.
    Member,
    /// A macro's definition, or its name in `#[macro_use(..)]`.
    Macro,
    /// A macro call, with the text that splits it in two after any child. That may be empty.
    Call(String),
    /// A case of a parameterized test.
    Case(Case),
    /// Another item: a constant, an alias, a trait, an inherent implementation, an item in a call.
    Other,
}

/// The kind of stub that can replace a function body.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stub {
    /// A call that does not return.
    Call,
    /// An async block that contains such a call.
    Future,
    /// No stub fits, because the body determines the return type.
    Nothing,
}

impl Outline {
    /// Parses `text`, the contents of `module`, into parts.
    pub fn of(text: &str, module: &Module, role: Role) -> syn::Result<Self> {
        let tokens: TokenStream = text.parse()?;
        let file: syn::File = syn::parse_str(text)?;
        let Reader {
            parts,
            imports,
            initializers,
            macros,
            files,
            ..
        } = Reader::of(&file.items, text, module, role);
        let mut outline = Self {
            parts,
            imports,
            names: Names::of(tokens),
            initializers,
            macros,
            files,
        };
        if role == Role::Driver {
            outline.keep_macro_arguments(&file.items);
        }
        Ok(outline)
    }

    /// Returns the index of the innermost part that contains the start of `bytes`.
    pub fn part_at(&self, bytes: &Range<usize>) -> Option<usize> {
        let around = |part: &Part| part.whole.start <= bytes.start && bytes.start < part.whole.end;
        let parts = self
            .parts
            .iter()
            .enumerate()
            .filter(|(_, part)| around(part));
        parts
            .min_by_key(|(_, part)| part.whole.len())
            .map(|(index, _)| index)
    }

    /// Returns the indices of the direct children of `parent`.
    pub fn children(&self, parent: usize) -> impl Iterator<Item = usize> {
        let inside =
            move |(index, part): (usize, &Part)| (part.parent == Some(parent)).then_some(index);
        self.parts.iter().enumerate().filter_map(inside)
    }

    /// Protects the functions named in item macros such as `runner::workloads! { compare }`.
    fn keep_macro_arguments(&mut self, items: &[Item]) {
        for item in items {
            if let Item::Macro(item) = item {
                let named: Vec<_> = self
                    .names
                    .within(&bytes(item))
                    .map(|name| name.text.clone())
                    .collect();
                for part in &mut self.parts {
                    let is_function = matches!(part.kind, Kind::Function { .. });
                    part.keep |= is_function && part.parent.is_none() && named.contains(&part.name);
                }
            }
        }
    }
}
