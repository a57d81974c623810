//! Tracks the names that leave the scopes of a test program, and disables the code that would
//! still compile without them. See [`crate::partial::scopes`] for examples.

use super::{Fault, Round};
use crate::partial::identifiers::{Identifier, Usage};
use crate::partial::parts::{Kind, Part};
use crate::partial::scopes::{GLOB, Removed, Scopes};
use crate::partial::{Loss, Module};

/// A use of a removed name that the compiler might accept with another meaning.
struct StaleUse<'r> {
    /// The index in the outline of the item, method or field that contains the use.
    part: usize,
    /// The byte offset of the use.
    offset: usize,
    /// The reason why the name was removed.
    loss: &'r Loss,
}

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
        for stale in self.find_stale_uses(removed, scopes) {
            let part = &self.outline.parts[stale.part];
            if part.kind == Kind::Macro {
                // The definition stays. Its name counts as removed, which disables its callers.
                self.remove_name(&part.name.clone(), None, stale.loss);
            } else if part.body_contains(stale.offset) {
                self.disable(stale.part, Fault::BODY, stale.loss);
            } else {
                self.disable(stale.part, Fault::DECLARATION, stale.loss);
            }
        }
    }

    /// Returns the identifiers of this file whose meaning may change without the `removed` names.
    fn find_stale_uses<'r>(&self, removed: &'r [Removed], scopes: &Scopes) -> Vec<StaleUse<'r>> {
        let mut stale_uses = Vec::new();
        for identifier in self.outline.identifiers.all() {
            if !identifier.starts_path {
                continue;
            }

            for lost in removed {
                let may_refer_to_it = lost.name == identifier.text || lost.name == GLOB;
                if may_refer_to_it
                    && let Some(index) = self.outline.part_at(&identifier.bytes)
                    && self.may_change(identifier, &self.outline.parts[index], lost, scopes)
                {
                    stale_uses.push(StaleUse {
                        part: index,
                        offset: identifier.bytes.start,
                        loss: &lost.loss,
                    });
                }
            }
        }
        stale_uses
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
