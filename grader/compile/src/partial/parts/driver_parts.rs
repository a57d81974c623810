//! The parts of a driver that generated code refers to.
//!
//! The runner creates a `Driver` with `Default::default()`. If the type of one field is missing
//! from the submission, that field and its initializer become `()`. The steps that use other
//! fields can then still run.

use std::ops::Range;

use syn::visit::Visit;
use syn::{ExprStruct, Ident, Item, ItemImpl, Member, Visibility};

use super::{Outline, Part};
use moulinette_course::rust::source_edit::bytes;

/// A field initializer in `Driver::default`.
#[derive(Debug)]
pub(in crate::partial) struct Initializer {
    /// The field's name.
    pub(crate) field: String,
    /// The byte range of the whole initializer, such as `clocks: BTreeMap::new()` or `clocks`.
    pub(crate) whole: Range<usize>,
}

impl Outline {
    /// Returns whether `part` is a field of the `Driver` type.
    pub(crate) fn is_driver_field(&self, part: &Part) -> bool {
        part.is_field()
            && self
                .parent_of(part)
                .is_some_and(|parent| parent.is_required)
    }

    /// Returns the index of the driver's field whose initializer contains `place`.
    pub(crate) fn driver_field_initialized_at(&self, place: &Range<usize>) -> Option<usize> {
        let initializer = self.initializers.iter().find(|initializer| {
            initializer.whole.start <= place.start && place.end <= initializer.whole.end
        })?;
        self.parts
            .iter()
            .position(|part| part.name == initializer.field && self.is_driver_field(part))
    }

    /// Marks as required each function that a macro call such as `runner::workloads! { compare }`
    /// names, so that the function is never removed. `items` are the top-level items of the file.
    pub(super) fn require_macro_arguments(&mut self, items: &[Item]) {
        let mut named = Vec::new();
        for item in items {
            if let Item::Macro(call) = item {
                for identifier in self.identifiers.within(&bytes(call)) {
                    named.push(&identifier.text);
                }
            }
        }

        for part in &mut self.parts {
            let is_free_function = part.is_function() && part.parent.is_none();
            if is_free_function && named.contains(&&part.name) {
                part.is_required = true;
            }
        }
    }
}

/// Returns whether a type with this `name` and `visibility` is the `Driver` that the runner
/// instantiates.
pub(super) fn is_driver_type(name: &Ident, visibility: &Visibility) -> bool {
    name == "Driver" && !matches!(visibility, Visibility::Inherited)
}

/// Returns the field initializers of each `Self { .. }` and `Driver { .. }` expression in `item`.
pub(super) fn initializers(item: &ItemImpl) -> Vec<Initializer> {
    let mut search = InitializerSearch::default();
    search.visit_item_impl(item);
    search.initializers
}

#[derive(Default)]
struct InitializerSearch {
    initializers: Vec<Initializer>,
}

impl Visit<'_> for InitializerSearch {
    fn visit_expr_struct(&mut self, literal: &ExprStruct) {
        if !literal.path.is_ident("Self") && !literal.path.is_ident("Driver") {
            return;
        }
        for field in &literal.fields {
            if let Member::Named(name) = &field.member {
                self.initializers.push(Initializer {
                    field: name.to_string(),
                    whole: bytes(field),
                });
            }
        }
    }
}
