//! Splits a source file into parts that can be disabled separately.
//!
//! The parts form a flat list, in which a child refers to its parent by index:
//!
//! ```text
//! struct Recorder {              0  Data
//!     told: Vec<String>,         1  Field, child of 0
//! }
//! impl Sink for Recorder {       2  TraitImpl
//!     type Item = u8;            3  Member, child of 2
//!     fn close(&mut self) {}     4  Function, child of 2
//! }
//! ```
//!
//! An inline module is not a part, but its items are. Items inside a function body are not.

use std::ops::Range;

use proc_macro2::TokenStream;

use super::identifiers::Identifiers;
use super::imports::UseItem;
use super::macros::Definition;
use super::{Module, Role};

mod cases;
mod driver_parts;
mod items;
mod stubs;

pub(super) use cases::{Case, DISABLED_CASE};
use driver_parts::Initializer;
use moulinette_course::rust::{self, cfg::Cfg};
pub(super) use stubs::Stub;

/// The items, methods, fields and imports of one source file of the checks, which partial
/// compilation can disable separately.
#[derive(Debug)]
pub(super) struct Outline {
    /// The items, methods, fields and test inputs, without imports. A parent comes before its
    /// children.
    pub(super) parts: Vec<Part>,
    /// The `use` items.
    pub(super) imports: Vec<UseItem>,
    /// Every identifier in the file, including the identifiers in macro arguments.
    pub(super) identifiers: Identifiers,
    /// The field initializers in a hand-written `impl Default for Driver`.
    pub(super) initializers: Vec<Initializer>,
    /// The `macro_rules!` items.
    pub(super) macros: Vec<Definition>,
    /// The name in each `mod name;` item.
    file_modules: Vec<String>,
}

/// A piece of the checks that can be disabled on its own: an item, a method, a field, or one input
/// of a parameterized test.
#[derive(Debug)]
pub(super) struct Part {
    /// The kind of syntax.
    pub(super) kind: Kind,
    /// The part's identifier. Empty for an `impl`, a macro call, a test input and a
    /// [`Kind::Member`].
    pub(super) name: String,
    /// The name in reports: `clock`, `Driver::clock`, `Clocks::tick`.
    pub(super) qualified_name: String,
    /// The byte range, including attributes.
    pub(super) whole: Range<usize>,
    /// The index of the enclosing part.
    pub(super) parent: Option<usize>,
    /// Whether generated code refers to this part of a driver. Such a part cannot be removed.
    pub(super) is_required: bool,
    /// The module that contains the part.
    pub(super) module: Module,
    /// Whether the part is a test, a parameterized test or an input of such a test, or is a macro
    /// call that contains tests.
    pub(super) is_test: bool,
}

/// The kind of a [`Part`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// A function or method.
    Function {
        /// The byte range of the body, braces included. A method of a trait may have no body.
        body: Option<Range<usize>>,
        /// The kind of replacement that can stand in for the body when the function is disabled.
        stub: Stub,
    },
    /// A field of a struct or of a variant.
    Field {
        /// The byte range of the field's type.
        ty: Range<usize>,
    },
    /// A struct, enum or union.
    Data,
    /// An implementation of a trait.
    TraitImpl,
    /// An associated type or constant.
    Member,
    /// A macro's definition, or its name in `#[macro_use(..)]`.
    Macro,
    /// A macro call.
    Call {
        /// The text that ends this macro call and starts another call of the same macro. Inserting
        /// the text after an item inside the call splits the call. Empty if the call is never
        /// split.
        divider: String,
    },
    /// One input of a parameterized test, such as a `#[case(..)]` of rstest.
    Case(Case),
    /// Any other item: a constant, an alias, a trait, an inherent `impl`, or an item inside a macro
    /// call.
    Other,
}

impl Part {
    pub(crate) fn is_function(&self) -> bool {
        matches!(self.kind, Kind::Function { .. })
    }

    pub(crate) fn is_field(&self) -> bool {
        matches!(self.kind, Kind::Field { .. })
    }

    pub(crate) fn is_call(&self) -> bool {
        matches!(self.kind, Kind::Call { .. })
    }

    /// Returns whether this is a function whose body contains the byte at `offset`.
    pub(crate) fn body_contains(&self, offset: usize) -> bool {
        matches!(&self.kind, Kind::Function { body: Some(body), .. } if body.contains(&offset))
    }
}

impl Outline {
    /// Splits `text`, the source of `module`, into the items, methods and fields that can be
    /// disabled separately. `role` says whether the file holds tests or a driver.
    pub(super) fn of(text: &str, module: &Module, role: Role) -> syn::Result<Self> {
        let tokens: TokenStream = text.parse()?;
        syn::parse2::<syn::File>(tokens.clone())?;

        let mut outline = Self {
            parts: Vec::new(),
            imports: Vec::new(),
            identifiers: Identifiers::of(tokens),
            initializers: Vec::new(),
            macros: Vec::new(),
            file_modules: Vec::new(),
        };
        outline.add_items(&rust::items::read(text, Cfg::host()), text, module, role);
        if role == Role::Driver {
            outline.require_macro_arguments();
        }
        Ok(outline)
    }

    /// Returns the index of the innermost item, method or field that contains the start of `bytes`.
    pub(crate) fn part_at(&self, bytes: &Range<usize>) -> Option<usize> {
        (0..self.parts.len())
            .filter(|&index| self.parts[index].whole.contains(&bytes.start))
            .min_by_key(|&index| self.parts[index].whole.len())
    }

    /// Returns the index of the `use` item that contains the start of `bytes`.
    pub(crate) fn import_at(&self, bytes: &Range<usize>) -> Option<usize> {
        self.imports
            .iter()
            .position(|import| import.whole.contains(&bytes.start))
    }

    /// Returns the indices of the parts directly inside the part `parent`, such as the methods of
    /// an `impl` or the fields of a struct.
    pub(super) fn children(&self, parent: usize) -> Vec<usize> {
        (0..self.parts.len())
            .filter(|&index| self.parts[index].parent == Some(parent))
            .collect()
    }

    /// Returns the item that encloses `part`, such as the `impl` around a method.
    pub(crate) fn parent_of(&self, part: &Part) -> Option<&Part> {
        Some(&self.parts[part.parent?])
    }

    /// Returns whether the file has the item `mod name;`.
    pub(crate) fn declares_file_module(&self, name: &str) -> bool {
        self.file_modules.iter().any(|declared| declared == name)
    }
}
