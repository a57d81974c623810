//! Disables the users of the types that a round removes from a driver.
//!
//! A *driver* is the code through which hidden checks call a submission. Each *round* disables the
//! parts of it, such as items, methods and fields, that failed to compile.
//!
//! The compiler would report the users of a removed type in the next round, so this only saves
//! compilations. It goes by names alone, and is therefore limited to capitalized ones: a lowercase
//! name in another function may be an unrelated variable.

use std::ops::Range;

use super::{Fault, Round};
use crate::partial::identifiers::is_capitalized;
use crate::partial::{Loss, Role};

impl Round<'_> {
    /// Disables the code of a driver that uses a type which this round removes. If that removes
    /// further types, their users are disabled too. Does nothing unless the file is a driver.
    pub(crate) fn disable_users_of_lost_types(&mut self) {
        if self.editor.role != Role::Driver {
            return;
        }

        while let Some(name) = self.pending.pop() {
            if is_capitalized(&name)
                && let Some(loss) = self.causes.get(&name).cloned()
            {
                for index in 0..self.outline.parts.len() {
                    self.disable_if_user(index, &name, &loss);
                }
            }
        }
    }

    /// Disables the item, method or field `index` if its own code, without the code of its
    /// children, uses the removed type `name`. `loss` is the reason to report.
    fn disable_if_user(&mut self, index: usize, name: &str, loss: &Loss) {
        let uses = self.own_uses(index, name);
        let part = &self.outline.parts[index];

        let is_only_in_body = uses.iter().all(|place| part.body_contains(place.start));
        if !is_only_in_body {
            self.disable(index, Fault::DECLARATION, loss);
            return;
        }

        for place in &uses {
            // Disabling only one field keeps the driver constructible.
            let field = self.outline.driver_field_initialized_at(place);
            self.disable(field.unwrap_or(index), Fault::BODY, loss);
        }
    }

    /// Returns the byte ranges at which one piece of a driver uses the removed type `name` as the
    /// start of a path, as in `Clock` or `Clock::new()`. `index` is the position of that item,
    /// method or field in the outline. The result is empty for the item that defines `name`.
    ///
    /// All of a function is searched. In any other item, the children (its fields or methods) are
    /// skipped, because they are disabled separately.
    fn own_uses(&self, index: usize, name: &str) -> Vec<Range<usize>> {
        let parts = &self.outline.parts;
        let part = &parts[index];

        let mut skipped_children = Vec::new();
        if !part.is_function() {
            let is_definition = part.name == name;
            if is_definition {
                return Vec::new();
            }
            skipped_children = self.outline.children(index);
        }

        let mut uses = Vec::new();
        for identifier in self.outline.identifiers.within(&part.whole) {
            if !identifier.starts_path || identifier.text != name {
                continue;
            }
            let is_in_child = skipped_children
                .iter()
                .any(|child| parts[*child].whole.contains(&identifier.bytes.start));
            if !is_in_child {
                uses.push(identifier.bytes.clone());
            }
        }
        uses
    }
}
