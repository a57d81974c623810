//! Applies the edits of a round to the text.

use std::collections::BTreeMap;

use super::{Action, Loss, Round};
use crate::partial::Disabled;
use crate::partial::outline::{Case, Initializer, Kind, MARKER, Stub};
use crate::partial::scopes::Removed;
use moulinette_course::source_edit::{blank, instead, patch};

/// The edited text, with the parts and names that the round disabled.
pub(in crate::partial) struct Edited {
    pub text: String,
    pub lost: Vec<Disabled>,
    pub removed: Vec<Removed>,
    pub first: Option<Loss>,
    pub causes: BTreeMap<String, Loss>,
}

impl Round<'_> {
    /// Applies the recorded edits.
    pub fn finish(mut self) -> Edited {
        self.remove_tests_without_cases();
        let mut patches: Vec<_> = self
            .outline
            .imports
            .iter()
            .flat_map(|import| import.patches(self.text))
            .collect();
        patches.extend(
            self.omitted
                .iter()
                .map(|value| (value.clone(), blank(&self.text[value.clone()]))),
        );
        for (index, expansion) in self
            .calls
            .iter()
            .filter(|(index, _)| !self.is_gone(**index))
        {
            let call = &self.outline.parts[*index];
            match (expansion, &call.kind) {
                (Some(text), _) => patches.push((
                    call.whole.clone(),
                    instead(&self.text[call.whole.clone()], text, ""),
                )),
                (None, Kind::Call(divider)) => {
                    let ends = self
                        .outline
                        .children(*index)
                        .map(|item| self.outline.parts[item].whole.end);
                    patches.extend(ends.map(|end| (end..end, divider.clone())));
                }
                _ => {}
            }
        }
        let mut lost = Vec::new();
        for (index, (action, loss)) in &self.actions {
            let part = &self.outline.parts[*index];
            lost.push(Disabled::of(
                &self.editor.file,
                self.outline,
                *index,
                *action == Action::Replace,
                loss,
            ));
            patches.push(match (action, &part.kind) {
                (
                    Action::Replace,
                    Kind::Function {
                        body: Some(body),
                        stub_kind,
                    },
                ) => (
                    body.clone(),
                    stub(
                        &self.text[body.clone()],
                        *stub_kind,
                        &self.editor.stub,
                        loss,
                    ),
                ),
                (Action::Replace, Kind::Field(bytes)) => {
                    (bytes.clone(), instead(&self.text[bytes.clone()], "(", ")"))
                }
                (Action::Replace, Kind::Case(case))
                    if let Some(other) = self.intact_case(*index) =>
                {
                    let text = &self.text[part.whole.clone()];
                    (
                        part.whole.clone(),
                        instead(text, &case.replacement(text, other, &self.editor.stub), ""),
                    )
                }
                _ => (part.whole.clone(), blank(&self.text[part.whole.clone()])),
            });
            if let (Kind::Field(_), Some(parent)) = (&part.kind, part.parent)
                && self.outline.parts[parent].keep
            {
                let initializers = self
                    .outline
                    .initializers
                    .iter()
                    .filter(|start| start.field == part.name);
                let unit = |start: &Initializer| {
                    (
                        start.whole.clone(),
                        instead(
                            &self.text[start.whole.clone()],
                            &format!("{}: ()", start.field),
                            "",
                        ),
                    )
                };
                patches.extend(initializers.map(unit));
            }
        }
        Edited {
            text: patch(self.text, patches),
            lost,
            causes: self.gone,
            removed: self.removed,
            first: self.first,
        }
    }

    /// Removes each test with a disabled case that no other case can stand in for.
    fn remove_tests_without_cases(&mut self) {
        for (index, (_, loss)) in self.actions.clone() {
            let part = &self.outline.parts[index];
            if let (Kind::Case(_), Some(test)) = (&part.kind, part.parent) {
                // A replacement may only fail together with the case that it was copied from.
                let is_explained = self
                    .other_cases(index)
                    .any(|(other, _)| self.actions.contains_key(&other));
                if self.intact_case(index).is_none()
                    || (self.is_replacement(index) && !is_explained)
                {
                    self.act(test, Action::Remove, &loss);
                }
            }
        }
    }

    fn is_replacement(&self, index: usize) -> bool {
        self.text[self.outline.parts[index].whole.clone()].contains(MARKER)
    }

    /// Returns the original cases in the same list as the case `index`.
    fn other_cases(&self, index: usize) -> impl Iterator<Item = (usize, &Case)> {
        let part = &self.outline.parts[index];
        let siblings = part
            .parent
            .into_iter()
            .flat_map(|test| self.outline.children(test));
        siblings.filter_map(
            move |other| match (&part.kind, &self.outline.parts[other].kind) {
                (Kind::Case(own), Kind::Case(case))
                    if own.list == case.list && !self.is_replacement(other) =>
                {
                    Some((other, case))
                }
                _ => None,
            },
        )
    }

    fn intact_case(&self, index: usize) -> Option<&Case> {
        let intact = self
            .other_cases(index)
            .find(|(other, _)| !self.actions.contains_key(other));
        intact.map(|(_, case)| case)
    }
}

/// Returns the stub that replaces `body`, with the same number of lines.
fn stub(body: &str, stub_kind: Stub, path: &str, loss: &Loss) -> String {
    let call = format!("{path}({:?})", loss.to_string());
    match stub_kind {
        Stub::Future => instead(body, &format!("{{ async move {{ {call} "), "} }"),
        _ => instead(body, &format!("{{ {call} "), "}"),
    }
}
