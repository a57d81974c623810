//! Applies the edits of a round to the text.
//!
//! Each edit becomes a patch with as many lines as the text that it replaces. Patches may be
//! nested, such as the stub of a method in a removed `impl`. The outer one then wins.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{Action, Division, Edit, Round};
use crate::partial::parts::{Case, DISABLED_CASE, Kind, Part};
use crate::partial::scopes::Removed;
use crate::partial::{Disabled, Loss};
use moulinette_course::rust::source_edit::{Patch, blank, instead, patch};

/// The result of one round of partial compilation on one file: the edited text, and the code and
/// names that were disabled.
pub(in crate::partial) struct Edited {
    pub(crate) text: String,
    /// The items, methods, fields and test inputs that were disabled.
    pub(crate) lost: Vec<Disabled>,
    /// The names that were removed, each with the module that had the name.
    pub(crate) removed: Vec<Removed>,
    /// The reason for the round's first error.
    pub(crate) first_loss: Option<Loss>,
    /// The reason for each name that was removed.
    pub(crate) causes: BTreeMap<String, Loss>,
}

impl Round<'_> {
    /// Ends a round of partial compilation: applies the planned edits to the file's text. Returns
    /// the new text with a record of the disabled parts (items, methods, fields and test inputs).
    pub(crate) fn finish(mut self) -> Edited {
        // A disabled input (case) of a parameterized test is replaced with a copy of another input.
        // If no input is left to copy, the whole test is removed.
        self.remove_tests_without_cases();

        let mut patches = Vec::from_iter(self.erased.iter().map(|bytes| self.erase(bytes)));

        // Expand or split macro calls, so that their items can be disabled separately.
        for (&index, division) in &self.divisions {
            if !self.is_it_or_parent_removed(index) {
                patches.extend(self.division_patches(index, division));
            }
        }

        // Replace or remove each disabled part. A disabled field of the driver gets the type `()`,
        // so the field's initializers must change too.
        let mut disabled_parts = Vec::new();
        for (&index, edit) in &self.edits {
            let part = &self.outline.parts[index];
            patches.push(self.edit_patch(index, edit));
            patches.extend(self.initializer_patches(part));

            let file = &self.editor.file;
            let is_replaced = edit.action == Action::Replace;
            disabled_parts.push(Disabled::of(
                file,
                self.outline,
                part,
                is_replaced,
                &edit.loss,
            ));
        }

        Edited {
            text: patch(self.text, patches),
            lost: disabled_parts,
            causes: self.causes,
            removed: self.removed,
            first_loss: self.first_loss,
        }
    }

    /// Returns the change of the text that disables the item, method, field or test input `index`:
    /// a byte range and its replacement. Line numbers do not change.
    fn edit_patch(&self, index: usize, edit: &Edit) -> Patch {
        let part = &self.outline.parts[index];
        if edit.action == Action::Remove {
            return self.erase(&part.whole);
        }

        let stub_function = &self.editor.stub_function;
        match &part.kind {
            // The new body reports the reason at run time.
            Kind::Function {
                body: Some(body),
                stub,
            } => {
                let reason = edit.loss.to_string();
                let new_body = stub.replace(self.source(body), stub_function, &reason);
                (body.clone(), new_body)
            }

            // The field's type becomes `()`.
            Kind::Field { ty } => (ty.clone(), instead(self.source(ty), "(", ")")),
            // An input of a parameterized test gets the arguments of another input that compiles.
            Kind::Case(case) if let Some(intact) = self.intact_case(index) => {
                let new_case = case.replacement(self.source(&part.whole), intact, stub_function);
                self.overwrite(&part.whole, &new_case)
            }
            _ => self.erase(&part.whole),
        }
    }

    /// Returns the patches that expand or split the macro call `index`.
    fn division_patches(&self, index: usize, division: &Division) -> Vec<Patch> {
        let call = &self.outline.parts[index];
        if let Division::Expand(expansion) = division {
            return vec![self.overwrite(&call.whole, expansion)];
        }

        let mut patches = Vec::new();
        if let Kind::Call { divider } = &call.kind {
            for item in self.outline.children(index) {
                let end = self.outline.parts[item].whole.end;
                patches.push((end..end, divider.clone()));
            }
        }
        patches
    }

    /// Returns the patches that change each initializer of the disabled field `part` to `()`. A
    /// disabled field of the struct `Driver` gets the type `()`, so its initializers must match.
    /// Returns no patches if `part` is not a field of `Driver`.
    fn initializer_patches(&self, part: &Part) -> Vec<Patch> {
        if !self.outline.is_driver_field(part) {
            return Vec::new();
        }

        let mut patches = Vec::new();
        for initializer in &self.outline.initializers {
            if initializer.sets(part) {
                patches.push(
                    self.overwrite(&initializer.whole, &format!("{}: ()", initializer.field)),
                );
            }
        }
        patches
    }

    /// Returns the patch that turns `bytes` into spaces.
    fn erase(&self, bytes: &Range<usize>) -> Patch {
        (bytes.clone(), blank(self.source(bytes)))
    }

    /// Returns the patch that replaces `bytes` with one line of code, and keeps their newlines.
    fn overwrite(&self, bytes: &Range<usize>, code: &str) -> Patch {
        (bytes.clone(), instead(self.source(bytes), code, ""))
    }

    /// Removes each parameterized test that has a disabled input, but no intact input whose
    /// arguments could replace the disabled input.
    fn remove_tests_without_cases(&mut self) {
        for (index, edit) in self.edits.clone() {
            let part = &self.outline.parts[index];
            if let Kind::Case(_) = part.kind
                && let Some(test) = part.parent
                && !self.can_replace_case(index)
            {
                self.record(test, Action::Remove, &edit.loss);
            }
        }
    }

    /// Returns whether the disabled input `index` of a parameterized test can be replaced with a
    /// copy of another input's arguments. Replacing an input, instead of removing it, keeps the
    /// numbers of the later tests.
    fn can_replace_case(&self, index: usize) -> bool {
        if self.intact_case(index).is_none() {
            return false;
        }
        if !self.is_replacement(index) {
            return true;
        }

        // A replacement may only fail together with the case that it was copied from.
        self.original_cases(index)
            .iter()
            .any(|(other, _)| self.edits.contains_key(other))
    }

    /// Returns whether the input `index` of a parameterized test was already replaced in an earlier
    /// round.
    fn is_replacement(&self, index: usize) -> bool {
        self.source(&self.outline.parts[index].whole)
            .contains(DISABLED_CASE)
    }

    /// Returns the inputs of a parameterized test that are in the same list as the input `index`,
    /// and that no earlier round replaced. Each input comes with its index in the outline.
    fn original_cases(&self, index: usize) -> Vec<(usize, &Case)> {
        let part = &self.outline.parts[index];
        let Kind::Case(own) = &part.kind else {
            return Vec::new();
        };
        let Some(test) = part.parent else {
            return Vec::new();
        };

        let mut cases = Vec::new();
        for sibling in self.outline.children(test) {
            if let Kind::Case(case) = &self.outline.parts[sibling].kind
                && case.list == own.list
                && !self.is_replacement(sibling)
            {
                cases.push((sibling, case));
            }
        }
        cases
    }

    /// Returns the first input of a parameterized test that is in the same list as the input
    /// `index`, and that no round has disabled.
    fn intact_case(&self, index: usize) -> Option<&Case> {
        let (_, case) = self
            .original_cases(index)
            .into_iter()
            .find(|(other, _)| !self.edits.contains_key(other))?;
        Some(case)
    }
}
