//! The parts of a driver that generated code refers to.
//!
//! The runner creates a `Driver` with `Default::default()`. If the type of one field is missing
//! from the submission, that field and its initializer become `()`. The steps that use other
//! fields can then still run.

use std::ops::Range;

use syn::visit::Visit;
use syn::{ExprStruct, Member};

use super::{Kind, Outline, Part};
use moulinette_course::rust::items::Item;
use moulinette_course::rust::source_edit::bytes;
use moulinette_course::rust::tokens::words;

/// A field initializer in `Driver::default`.
#[derive(Debug)]
pub(in crate::partial) struct Initializer {
    /// The field's name as written, such as `r#type`.
    pub(crate) field: String,
    /// The byte range of the whole initializer, such as `clocks: BTreeMap::new()` or `clocks`.
    pub(crate) whole: Range<usize>,
}

impl Initializer {
    /// Returns whether this initializes a field with the name of `part`.
    pub(crate) fn sets(&self, part: &Part) -> bool {
        self.field.trim_start_matches("r#") == part.name
    }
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
            .position(|part| initializer.sets(part) && self.is_driver_field(part))
    }

    /// Marks the part `index` of a driver as required if generated code refers to its `item`.
    pub(super) fn protect_from_removal(&mut self, index: usize, item: &Item, text: &str) {
        let code = &text[item.keyword_start..item.bytes.end];
        let is_constructor = item.label == "impl Default for Driver";

        self.parts[index].is_required = match item.keyword.as_str() {
            // The runner calls `pub` functions by name. `pub(super)` helpers can be removed.
            "fn" => item.visibility == "pub",
            "struct" | "enum" => item.name == "Driver" && !item.visibility.is_empty(),
            "impl" if item.label.ends_with(" for Driver") => {
                is_constructor || self.implements_protocol(code)
            }
            _ => item.is_macro_call() && words(code).next() == Some("runner"),
        };

        if is_constructor && let Ok(block) = syn::parse_str(code) {
            let mut search = InitializerSearch {
                offset: item.keyword_start,
                initializers: &mut self.initializers,
            };
            search.visit_item_impl(&block);
        }
    }

    /// Returns whether the trait in `code`, an `impl` block, is from an exercise's protocol crate.
    fn implements_protocol(&self, code: &str) -> bool {
        let path_start = words(code).nth(1).unwrap_or_default();
        let mut imports = self.imports.iter().flat_map(|item| &item.imports);
        let import = imports.rfind(|import| import.name == path_start);
        import
            .map_or(path_start, |it| it.root())
            .ends_with("_protocol")
    }

    /// Marks as required each function that a macro such as `runner::workloads! { compare }` names.
    pub(super) fn require_macro_arguments(&mut self) {
        let mut named = Vec::new();
        for part in &self.parts {
            if part.is_call() || part.kind == Kind::Macro {
                named.extend(self.identifiers.within(&part.whole).map(|it| &it.text));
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

/// Collects the field initializers of each `Self { .. }` and `Driver { .. }` expression.
struct InitializerSearch<'a> {
    /// The offset in the file of the code that is searched.
    offset: usize,
    initializers: &'a mut Vec<Initializer>,
}

impl Visit<'_> for InitializerSearch<'_> {
    fn visit_expr_struct(&mut self, literal: &ExprStruct) {
        if !literal.path.is_ident("Self") && !literal.path.is_ident("Driver") {
            return;
        }
        for field in &literal.fields {
            if let Member::Named(name) = &field.member {
                self.initializers.push(Initializer {
                    field: name.to_string(),
                    whole: self.offset + bytes(field).start..self.offset + bytes(field).end,
                });
            }
        }
    }
}
