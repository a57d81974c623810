//! Chooses the smallest edit that disables a part.
//!
//! Each edit that leaves a name usable saves the code that uses it. So a function gets a stub
//! before it is removed, and a type loses a field before it is removed. If the error persists, the
//! next round finds the small edit already made, and makes the larger one.

use std::ops::Range;

use super::{Action, Division, Fault, Round};
use crate::partial::parts::{Kind, Part, Stub};
use crate::partial::{Loss, Role, count_newlines, macros};

impl Round<'_> {
    /// Plans the smallest edit that disables the part `index` of the checks. A part is an item, a
    /// method, a field or one input of a parameterized test. `fault` describes the part's compiler
    /// error, and `loss` is the reason to report. Returns `false` if no edit is left to make.
    ///
    /// `part.is_required` means that generated code refers to the part, so the part cannot be
    /// removed.
    pub(super) fn disable(&mut self, index: usize, fault: Fault, loss: &Loss) -> bool {
        // This round already removes the part or its parent, which fixes the error.
        if self.is_it_or_parent_removed(index) {
            return true;
        }

        let part = &self.outline.parts[index];
        match &part.kind {
            Kind::Function { .. } => self.disable_function(index, fault, loss),
            Kind::Field { ty } => self.disable_field(index, &ty.clone(), loss),
            // An associated type or constant can be removed alone only if the trait does not
            // declare it. Otherwise its whole `impl` or trait is disabled.
            Kind::Member if fault.is_undeclared_member => {
                self.record(index, Action::Remove, loss);
                true
            }
            Kind::Member => self.disable_parent(index, loss),
            Kind::Data if part.is_required => self.blank_fields(index, loss),
            // Removing an input of a parameterized test would renumber the inputs after it, so it
            // is replaced with a renamed copy of another input.
            Kind::Case(_) => {
                self.record(index, Action::Replace, loss);
                true
            }

            // In tests, a macro call is expanded or split if possible, so that the next round can
            // disable only a piece of it.
            Kind::Call { .. } if self.editor.role != Role::Driver => {
                if !self.divide_call(index) {
                    self.record(index, Action::Remove, loss);
                }
                true
            }
            _ if part.is_required => false,
            _ => {
                self.record(index, Action::Remove, loss);
                true
            }
        }
    }

    /// Disables the item around the method, field or member `index`. Returns `false` if that is
    /// impossible.
    fn disable_parent(&mut self, index: usize, loss: &Loss) -> bool {
        match self.outline.parts[index].parent {
            Some(parent) => self.disable(parent, Fault::DECLARATION, loss),
            None => false,
        }
    }

    /// Disables the function `index` of the checks. If the error is in the body, the body is
    /// replaced with a stub, which reports `loss` when called. Otherwise the function, or its whole
    /// trait `impl`, is removed.
    ///
    /// A function that generated code requires is never removed. Returns `false` if such a function
    /// cannot get a stub or already has a stub.
    fn disable_function(&mut self, index: usize, fault: Fault, loss: &Loss) -> bool {
        let function = &self.outline.parts[index];
        let can_stub = self.can_stub(function);
        let trait_impl = match self.outline.parent_of(function) {
            Some(parent) if parent.kind == Kind::TraitImpl => Some(parent),
            _ => None,
        };
        let must_stay = trait_impl.unwrap_or(function).is_required;

        if can_stub && (fault.is_in_body || must_stay) {
            self.record(index, Action::Replace, loss);
            return true;
        }
        if must_stay {
            return false;
        }

        // Without a method that the trait declares, the `impl` would be incomplete.
        if trait_impl.is_some() && !fault.is_undeclared_member {
            return self.disable_parent(index, loss);
        }
        self.record(index, Action::Remove, loss);
        true
    }

    /// Returns whether `part` is a function whose body can still be replaced with a stub.
    fn can_stub(&self, part: &Part) -> bool {
        let Kind::Function {
            body: Some(body),
            stub,
        } = &part.kind
        else {
            return false;
        };
        *stub != Stub::Impossible && !Stub::is_stub(self.source(body), &self.editor.stub_function)
    }

    /// Disables the field `index` by changing its type, at the bytes `ty`, to `()`. Disables the
    /// whole struct or enum instead if that change is not allowed, or was made in an earlier round.
    fn disable_field(&mut self, index: usize, ty: &Range<usize>, loss: &Loss) -> bool {
        // A test may assert that the type has a trait or a size, which depends on the field.
        let may_change_type = self.editor.role != Role::Tests;
        let was_changed_earlier = self.source(ty) == "()" && !self.edits.contains_key(&index);
        if !may_change_type || was_changed_earlier {
            return self.disable_parent(index, loss);
        }

        self.record(index, Action::Replace, loss);
        true
    }

    /// Changes the type of every field of the struct or enum `index` to `()`. Returns whether any
    /// field changed.
    fn blank_fields(&mut self, index: usize, loss: &Loss) -> bool {
        let mut has_changed = false;
        for field in self.outline.children(index) {
            if let Kind::Field { ty } = &self.outline.parts[field].kind
                && self.source(ty) != "()"
            {
                self.record(field, Action::Replace, loss);
                has_changed = true;
            }
        }
        has_changed
    }

    /// Plans to expand the macro call `index`, or else to split it into one call for each item
    /// inside. The next round's error then points to a single item. Returns `false` if the call can
    /// be neither expanded nor split.
    fn divide_call(&mut self, index: usize) -> bool {
        if self.divisions.contains_key(&index) {
            return true;
        }

        let call = &self.outline.parts[index];
        let line = count_newlines(&self.text[..call.whole.start]) + 1;
        let text = self.source(&call.whole);
        if let Some(expansion) = macros::expand(&self.editor.macros, text, &call.module, line) {
            self.divisions.insert(index, Division::Expand(expansion));
            return true;
        }

        let has_divider = matches!(&call.kind, Kind::Call { divider } if !divider.is_empty());
        let can_split = has_divider && self.outline.children(index).len() > 1;
        if can_split {
            self.divisions.insert(index, Division::Split);
        }
        can_split
    }

    /// Disables all code of this file that can be disabled, as the last resort of partial
    /// compilation. Items that generated code requires stay, but lose their function bodies and
    /// field types. Code without an error of its own gets the round's first error as its reason.
    pub(crate) fn disable_everything(&mut self) {
        let general_loss = self.first_loss.clone().unwrap_or_else(|| Loss {
            message: "the checks do not compile with this API".to_owned(),
            code: String::new(),
        });

        for index in 0..self.outline.parts.len() {
            let loss = match self.edits.get(&index) {
                Some(edit) => edit.loss.clone(),
                None => general_loss.clone(),
            };

            let part = &self.outline.parts[index];
            let is_removable_item = !part.is_required && part.parent.is_none();
            if is_removable_item {
                self.record(index, Action::Remove, &loss);
            } else if part.is_function() {
                self.disable(index, Fault::BODY, &loss);
            } else if part.kind == Kind::Data && part.is_required {
                self.blank_fields(index, &loss);
            }
        }
    }
}
