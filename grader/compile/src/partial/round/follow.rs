//! Disables the parts of a test program that mention a removed name.

use super::{Loss, Round, Section};
use crate::partial::names::{Module, Name, Usage};
use crate::partial::outline::Kind;
use crate::partial::scopes::{Removed, Scopes};

impl Round<'_> {
    /// Records that `module` has lost `name`.
    pub(super) fn remove_name(&mut self, name: &str, module: Option<Module>, loss: &Loss) {
        let mut known = self.editor.removed.iter().chain(&self.removed);
        if !["", "_"].contains(&name) && !known.any(|it| it.name == name && it.module == module) {
            let (name, loss) = (name.to_owned(), loss.clone());
            self.removed.push(Removed { name, module, loss });
        }
    }

    /// Records the names that go out of scope with a part. Methods and fields have no scope.
    pub(super) fn remove_part(&mut self, index: usize, loss: &Loss) {
        let parts = &self.outline.parts;
        let is_item = |at: &usize| {
            let is_call = |parent: usize| matches!(parts[parent].kind, Kind::Call(_));
            !parts[*at].is_test
                && (parts[*at].kind == Kind::Macro || parts[*at].parent.is_none_or(is_call))
        };
        let items = self.outline.children(index).chain([index]).filter(is_item);
        let scope = |at: usize| (parts[at].kind != Kind::Macro).then(|| parts[at].module.clone());
        for (name, module) in Vec::from_iter(items.map(|at| (parts[at].name.clone(), scope(at)))) {
            self.remove_name(&name, module, loss);
        }
    }

    /// Disables each part that may compile without a `removed` name that it used. The users of a
    /// type are among them, which also saves a compilation.
    pub fn follow(&mut self, removed: &[Removed], scopes: &Scopes) {
        let (names, mut found) = (&self.outline.names, Vec::new());
        for name in names.all().filter(|name| name.starts_path) {
            for removed in removed
                .iter()
                .filter(|it| it.name == name.text || it.name == "*")
            {
                let Some(index) = self.outline.part_at(&name.bytes) else {
                    continue;
                };
                let part = &self.outline.parts[index];
                // The names in a macro are resolved where it is called.
                let from = removed.module.as_ref().filter(|_| part.kind == Kind::Macro);
                let binds = |other: &Name| other.usage == Usage::Pattern && other.text == name.text;
                let is_variable = || names.within(&part.whole).any(binds);
                if scopes.may_change(removed, name, from.unwrap_or(&part.module), is_variable) {
                    found.push((index, name.bytes.start, &removed.loss));
                }
            }
        }
        for (index, at, loss) in found {
            let part = &self.outline.parts[index];
            match &part.kind {
                Kind::Macro => self.remove_name(&part.name.clone(), None, loss),
                Kind::Function {
                    body: Some(body), ..
                } if body.contains(&at) => {
                    self.disable(index, Section::Body, loss, "");
                }
                _ => drop(self.disable(index, Section::Head, loss, "")),
            }
        }
    }
}
