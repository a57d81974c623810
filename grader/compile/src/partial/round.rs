//! One round of editing a file: decides which parts to disable, and records why.
//!
//! A [`Round`] first collects edits, and changes the text only in [`Round::finish`]. So all byte
//! ranges, the compiler's and the outline's, stay valid for the whole round.
//!
//! - `resolve` maps an error to an import or a part, and `cause` finds the reason to report.
//! - `disable` chooses the smallest edit that takes a part out.
//! - `follow` disables the users of removed names.
//! - `finish` turns the edits into text.
//!
//! Parts are identified by their index in [`Outline::parts`].

use std::collections::BTreeMap;
use std::ops::Range;

use super::parts::Outline;
use super::scopes::Removed;
use super::{Editor, Loss};

mod cause;
mod disable;
mod finish;
mod follow;
mod resolve;

pub(super) use finish::Edited;

/// The edits that one round of partial compilation plans for one source file. A *part* is an item,
/// a method, a field or a test input, and is identified by its index in the outline.
pub(super) struct Round<'a> {
    /// The file's editor, which holds the results of the earlier rounds.
    editor: &'a Editor,
    /// The text at the start of this round.
    text: &'a str,
    /// The outline of `text`.
    outline: &'a Outline,
    /// The edits to make, by the index of the item, method or field in the outline.
    edits: BTreeMap<usize, Edit>,
    /// The macro calls to expand or split, by their index in the outline.
    divisions: BTreeMap<usize, Division>,
    /// The byte ranges of the failed imports, and of the initializers of missing fields.
    erased: Vec<Range<usize>>,
    /// For each name that this round removes, the compiler error that led to its removal. The names
    /// of methods and fields are included.
    causes: BTreeMap<String, Loss>,
    /// The names in `causes` that are still to be followed up, by disabling the code that uses
    /// them.
    pending: Vec<String>,
    /// The names that this round takes out of a scope.
    removed: Vec<Removed>,
    /// The reason for the first error of this round.
    first_loss: Option<Loss>,
}

/// The way in which one item, method or field is disabled, with the compiler error that is the
/// reason.
#[derive(Debug, Clone)]
struct Edit {
    action: Action,
    loss: Loss,
}

/// A way to disable an item, method or field. If a round asks for both actions on the same code,
/// `Remove` wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    /// Replace a function's body, a field's type or an input of a parameterized test.
    Replace,
    /// Remove the whole item, method or field.
    Remove,
}

/// A way to divide a macro call, so that the items that the call generates can be disabled
/// separately.
#[derive(Debug)]
enum Division {
    /// Replace the call with this expansion.
    Expand(String),
    /// Give each item inside the macro call a separate call of the same macro.
    Split,
}

/// The facts about a compiler error that decide how the item with the error is disabled.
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

    /// An error in the signature of a function, or anywhere in code that is not a function.
    const DECLARATION: Self = Self {
        is_in_body: false,
        is_undeclared_member: false,
    };
}

impl<'a> Round<'a> {
    /// Starts a round without edits. `outline` must be the outline of the editor's current text.
    pub(super) fn new(editor: &'a Editor, outline: &'a Outline) -> Self {
        Self {
            editor,
            text: &editor.text,
            outline,
            edits: BTreeMap::new(),
            divisions: BTreeMap::new(),
            erased: Vec::new(),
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

    /// Plans to disable the item, method or field `index` with `action`, because of the compiler
    /// error `loss`. Also records the names that become unusable. Code that already has an edit
    /// keeps its first reason.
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

    /// Records that `name` is removed because of the compiler error `loss`, and queues the name so
    /// that its users are disabled.
    fn record_cause(&mut self, name: String, loss: &Loss) {
        if !self.causes.contains_key(&name) {
            self.causes.insert(name.clone(), loss.clone());
            self.pending.push(name);
        }
    }

    /// Records the compiler error `loss` as the reason why the methods, fields or items inside the
    /// removed item `parent` are gone.
    fn record_causes_of_children(&mut self, parent: usize, loss: &Loss) {
        for index in self.outline.children(parent) {
            let child = &self.outline.parts[index];
            let can_be_used = !child.is_test && !child.name.is_empty();
            if can_be_used && !self.causes.contains_key(&child.name) {
                self.causes.insert(child.name.clone(), loss.clone());
            }
        }
    }

    /// Stores the compiler error `loss` if it is the first error of this round.
    fn record_first_loss(&mut self, loss: &Loss) {
        if self.first_loss.is_none() {
            self.first_loss = Some(loss.clone());
        }
    }

    /// Returns whether this round removes the item, method or field `index`, alone or with the item
    /// around it.
    fn is_it_or_parent_removed(&self, index: usize) -> bool {
        let parent = self.outline.parts[index].parent;
        self.is_removed(index) || parent.is_some_and(|parent| self.is_removed(parent))
    }

    fn is_removed(&self, index: usize) -> bool {
        matches!(self.edits.get(&index), Some(edit) if edit.action == Action::Remove)
    }
}
