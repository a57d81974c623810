//! Tracks the names that leave the scopes of a program, and disables the code that uses
//! them. See [`crate::partial::scopes`] for examples.

use super::{Fault, Round};
use crate::partial::identifiers::{Identifier, Usage, is_capitalized};
use crate::partial::parts::{Kind, Part};
use crate::partial::scopes::{GLOB, Removed, Scopes};
use crate::partial::{Loss, Module, Role};

impl Round<'_> {
    /// Records that the item `name` was removed from `module`, for the reason `loss`. For a macro,
    /// `module` is `None`, because its scope is textual.
    pub(super) fn remove_name(&mut self, name: &str, module: Option<Module>, loss: &Loss) {
        if name.is_empty() || name == "_" {
            return;
        }

        let mut known = self.editor.removed.iter().chain(&self.removed);
        let is_known = known.any(|removed| removed.name == name && removed.module == module);
        if !is_known {
            self.removed.push(Removed {
                name: name.to_owned(),
                module,
                loss: loss.clone(),
            });
        }
    }

    /// Records the names that go out of scope when the item `index` is removed: the item's own name
    /// and the names of its children. Methods and fields are left out, because they are not in any
    /// module's scope.
    pub(super) fn remove_from_scope(&mut self, index: usize, loss: &Loss) {
        let mut removed_parts = self.outline.children(index);
        removed_parts.push(index);

        for removed in removed_parts {
            let part = &self.outline.parts[removed];
            if part.is_test {
                continue;
            }

            let name = part.name.clone();
            // The items in a call such as `thread_local! { .. }` belong to the module around it.
            let is_item = self.outline.parent_of(part).is_none_or(Part::is_call);
            if part.kind == Kind::Macro {
                self.remove_name(&name, None, loss);
            } else if is_item {
                self.remove_name(&name, Some(part.module.clone()), loss);
            }
        }
    }

    /// Disables each item of the tests that uses one of the `removed` names, if the item might
    /// still compile because the name now refers to something else.
    ///
    /// An item that uses a removed type is always disabled. This saves a round of compilation.
    pub(crate) fn follow(&mut self, removed: &[Removed], scopes: &Scopes) {
        let outline = self.outline;
        for identifier in outline.identifiers.all().iter().filter(|it| it.starts_path) {
            for lost in removed {
                let may_refer_to_it = lost.name == identifier.text || lost.name == GLOB;
                if may_refer_to_it
                    && let Some(index) = outline.part_at(&identifier.bytes)
                    && self.may_change(identifier, &outline.parts[index], lost, scopes)
                {
                    self.disable_user(index, identifier, &lost.loss);
                }
            }
        }
    }

    /// Disables the code of a driver that uses a type which this round removes, directly or not.
    ///
    /// The compiler would report that code in the next round, so this only saves compilations.
    pub(crate) fn disable_users_of_lost_types(&mut self) {
        if self.editor.role != Role::Driver {
            return;
        }

        while let Some(name) = self.pending.pop() {
            let loss = self.causes[&name].clone();
            for identifier in self.outline.identifiers.all() {
                let names_type = identifier.starts_path && is_capitalized(&identifier.text);
                if names_type
                    && identifier.text == name
                    && let Some(index) = self.outline.part_at(&identifier.bytes)
                    && self.outline.parts[index].name != name
                {
                    self.disable_user(index, identifier, &loss);
                }
            }
        }
    }

    /// Disables the part `index`, in which `identifier` names something that was removed.
    fn disable_user(&mut self, index: usize, identifier: &Identifier, loss: &Loss) {
        let part = &self.outline.parts[index];
        if part.kind == Kind::Macro && self.editor.role != Role::Driver {
            // The definition stays. Its name counts as removed, which disables its callers.
            self.remove_name(&part.name, None, loss);
        } else if part.body_contains(identifier.bytes.start) {
            // Disabling only one field keeps a driver constructible.
            let field = self.outline.driver_field_initialized_at(&identifier.bytes);
            self.disable(field.unwrap_or(index), Fault::BODY, loss);
        } else {
            self.disable(index, Fault::DECLARATION, loss);
        }
    }

    /// Returns whether `identifier` may refer to something else now that the name `removed` is out
    /// of scope. `part` is the item of the checks that contains the identifier.
    fn may_change(
        &self,
        identifier: &Identifier,
        part: &Part,
        removed: &Removed,
        scopes: &Scopes,
    ) -> bool {
        // The names in a macro are resolved where it is called, so assume the worst place.
        let module = match &removed.module {
            Some(owner) if part.kind == Kind::Macro => owner,
            _ => &part.module,
        };
        let is_variable = || self.binds_variable(part, &identifier.text);
        scopes.may_change(removed, identifier, module, is_variable)
    }

    /// Returns whether a pattern inside the item `part` declares a variable with this `name`.
    fn binds_variable(&self, part: &Part, name: &str) -> bool {
        self.outline
            .identifiers
            .within(&part.whole)
            .any(|identifier| identifier.usage == Usage::Pattern && identifier.text == name)
    }
}
