//! One round of editing a file: decides which parts to disable, and records why.
//!
//! A [`Round`] first collects edits, and changes the text only in [`Round::finish`]. So all byte
//! ranges, the compiler's and the outline's, stay valid for the whole round.
//!
//! - `resolve` maps an error to an import or a part, and `cause` finds the reason to report.
//! - `disable` chooses the smallest edit that takes a part out.
//! - `cascade` and `follow` disable the users of removed names, in drivers and in tests.
//! - `finish` turns the edits into text.
//!
//! Parts are identified by their index in [`Outline::parts`].

use std::collections::BTreeMap;
use std::ops::Range;

use super::outline::Outline;
use super::scopes::Removed;
use super::{Editor, Loss};

mod cascade;
mod cause;
mod disable;
mod finish;
mod follow;
mod resolve;

pub(super) use finish::Edited;

/// One round of editing a file.
pub(super) struct Round<'a> {
    /// The state after the earlier rounds.
    editor: &'a Editor,
    /// The text at the start of this round.
    text: &'a str,
    /// The parts of `text`. Unresolved imports are marked in it.
    outline: &'a mut Outline,
    /// The edits to make, by part.
    edits: BTreeMap<usize, Edit>,
    /// The macro calls to turn into smaller parts.
    divisions: BTreeMap<usize, Division>,
    /// Empty initializers of missing fields, to be removed.
    omitted_initializers: Vec<Range<usize>>,
    /// The reason for each name that this round removes, including those of methods and fields.
    causes: BTreeMap<String, Loss>,
    /// The names in `causes` whose users have not been disabled yet.
    pending: Vec<String>,
    /// The names that this round takes out of a scope.
    removed: Vec<Removed>,
    /// The reason for the first error of this round.
    first_loss: Option<Loss>,
}

/// The edit to make to a part, and its reason.
#[derive(Debug, Clone)]
struct Edit {
    action: Action,
    loss: Loss,
}

/// A way to disable a part. If a round asks for both actions on one part, `Remove` wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    /// Replace a function's body, a field's type or a case.
    Replace,
    /// Remove the whole part.
    Remove,
}

/// A way to turn a macro call into smaller parts.
#[derive(Debug)]
enum Division {
    /// Replace the call with this expansion.
    Expand(String),
    /// Give each item in the call a call of its own.
    Split,
}

/// The facts about an error that decide how its part is disabled.
#[derive(Debug, Clone, Copy)]
struct Fault {
    /// Whether the error is in the body of a function.
    is_in_body: bool,
    /// Whether the error says that the trait does not declare this member of an `impl`.
    is_undeclared_member: bool,
}

impl Fault {
    /// An error in the body of a function.
    const BODY: Self = Self {
        is_in_body: true,
        is_undeclared_member: false,
    };

    /// An error in the signature of a function, or anywhere in another kind of part.
    const DECLARATION: Self = Self {
        is_in_body: false,
        is_undeclared_member: false,
    };
}

impl<'a> Round<'a> {
    /// Starts a round without edits. `outline` must be that of the editor's current text.
    pub(super) fn new(editor: &'a Editor, outline: &'a mut Outline) -> Self {
        Self {
            editor,
            text: &editor.text,
            outline,
            edits: BTreeMap::new(),
            divisions: BTreeMap::new(),
            omitted_initializers: Vec::new(),
            causes: BTreeMap::new(),
            pending: Vec::new(),
            removed: Vec::new(),
            first_loss: None,
        }
    }

    /// Returns the text in a byte range.
    fn source(&self, bytes: &Range<usize>) -> &'a str {
        &self.text[bytes.clone()]
    }

    /// Records an edit of the part `index`, and the names that are lost with it. A part that
    /// already has an edit keeps its first reason.
    fn record(&mut self, index: usize, action: Action, loss: &Loss) {
        let edit = self.edits.entry(index).or_insert_with(|| Edit {
            action,
            loss: loss.clone(),
        });
        edit.action = edit.action.max(action);

        // A function with a stub can still be called, but a field of type `()` is of no use.
        let part = &self.outline.parts[index];
        let breaks_users = action == Action::Remove || part.is_field();
        if breaks_users && !part.name.is_empty() && !part.is_test {
            self.record_cause(part.name.clone(), loss);
        }

        if action == Action::Remove {
            self.remove_from_scope(index, loss);
            self.record_causes_of_children(index, loss);
        }
    }

    /// Records why `name` is lost, and queues it so that its users are disabled.
    fn record_cause(&mut self, name: String, loss: &Loss) {
        if !self.causes.contains_key(&name) {
            self.causes.insert(name.clone(), loss.clone());
            self.pending.push(name);
        }
    }

    /// Records why the methods, fields or items of the removed part `parent` are lost.
    fn record_causes_of_children(&mut self, parent: usize, loss: &Loss) {
        for index in self.outline.children(parent) {
            let child = &self.outline.parts[index];
            let can_be_used = !child.is_test && !child.name.is_empty();
            if can_be_used && !self.causes.contains_key(&child.name) {
                self.causes.insert(child.name.clone(), loss.clone());
            }
        }
    }

    /// Keeps `loss` if it is the first of this round.
    fn record_first_loss(&mut self, loss: &Loss) {
        if self.first_loss.is_none() {
            self.first_loss = Some(loss.clone());
        }
    }

    /// Returns whether this round removes the part `index`, alone or with its parent.
    fn is_gone(&self, index: usize) -> bool {
        let parent = self.outline.parts[index].parent;
        self.is_removed(index) || parent.is_some_and(|parent| self.is_removed(parent))
    }

    fn is_removed(&self, index: usize) -> bool {
        matches!(self.edits.get(&index), Some(edit) if edit.action == Action::Remove)
    }
}
