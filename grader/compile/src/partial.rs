//! Partial credit: disables the parts of the checks that need API which the submission lacks.
//!
//! One missing function should not cost a student every test. So the checks are compiled in rounds.
//! After a failed round, each compiler error is mapped to a part of the check's source, which is
//! then edited. If the submission has `double` but no `triple`,
//!
//! ```text
//! use demo::{double, triple};
//! #[test] fn doubles() { assert_eq!(double(1), 2); }
//! #[test] fn triples() { assert_eq!(triple(1), 3); }
//! ```
//!
//! loses the import in the first round, and the body that used it in the second:
//!
//! ```text
//! use demo::{double,       };
//! #[test] fn doubles() { assert_eq!(double(1), 2); }
//! #[test] fn triples() { runner::unavailable("unresolved import `demo::triple` [E0432]") }
//! ```
//!
//! The stub inherits the original error message, because later errors only describe our own edits.
//! Line numbers never change.
//!
//! # Edits
//!
//! - A function body becomes a stub.
//! - A function with a broken signature, a constant, an alias, a type or an `impl` is removed.
//! - A method that the submission's trait does not declare is removed.
//! - An unresolved import is removed. If it names a type, its users are disabled in the same round.
//! - In tests, a macro call is expanded or split, and a case of rstest or test-case is renamed.
//! - Except in [`Role::Tests`], an empty initializer (`None`, `false`, `Vec::new()`) of a missing
//!   field is removed, and the type of a field becomes `()`.
//!
//! Before a driver is edited so, it gets the compiler's `fixes` for nearly right signatures. The
//! module [`deferral`](crate::deferral) makes similar edits in the submission itself.
//!
//! # The steps of a round
//!
//! [`Editors`] has an `Editor` for each file of the program, which does the following:
//!
//! 1. `parts` splits the file into parts: items, methods, fields and cases.
//! 2. `hits` finds the bytes of the file that each error is about.
//! 3. `round` chooses an edit for the part at those bytes, and applies all edits.
//! 4. In tests, `scopes` finds the code that would still compile without a removed name, but mean
//!    something else. That code is disabled too.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::diagnostics::Message;

mod editors;
mod fixes;
mod hits;
mod identifiers;
pub(crate) mod imports;
mod losses;
mod macros;
mod parts;
mod round;
mod scopes;
mod token_text;

pub use editors::{Editable, Editors};
use hits::Hit;
pub use losses::{Disabled, Loss, Losses};
use macros::Definition;
use parts::{Kind, Outline};
use round::{Edited, Round};
use scopes::{Removed, Scopes};

/// The path of a module from the crate's root, such as `["common", "trees"]`.
type Module = Vec<String>;

/// The kind of code that is edited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The code is a driver or workloads. Generated code refers to the type `Driver`, its
    /// implementation of the protocol, the public functions and the functions listed in macros, so
    /// these items are never removed.
    Driver,
    /// The code is tests. An edit must keep a test's meaning or disable the test.
    Tests,
    /// The code is the tests of an exercise with the setting `tests.optional_fields`. An edit may
    /// then drop a field that the submission lacks.
    LenientTests,
}

/// Edits one source file of an exercise's checks after each failed compilation.
#[derive(Debug, Clone)]
struct Editor {
    /// The folder that contains all check sources.
    folder: String,
    /// This file's path relative to `folder`.
    file: String,
    /// The file's text, with the edits so far.
    text: String,
    /// The Rust path of the function that a disabled function body calls, such as
    /// `runner::unavailable`.
    stub_function: String,
    role: Role,
    /// The path of the module that this file defines.
    module: Module,
    /// The `macro_rules!` definitions in all files of the program.
    macros: Vec<Definition>,
    /// The items, methods, fields and test inputs of this file that were disabled.
    lost: Vec<Disabled>,
    /// The compiler error that led to the removal of each name, from this file or another.
    causes: BTreeMap<String, Loss>,
    /// The names that were removed from this file, with their scopes.
    removed: Vec<Removed>,
    /// The first compiler error that led to an edit of this file.
    first_loss: Option<Loss>,
    /// The words in the errors that led to a fix of a call.
    words_of_fixes: Vec<String>,
}

/// The result of trying to remove the compiler's errors from one file of the checks.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Progress {
    /// The file's text has changed.
    Edited,
    /// None of the errors is in this file.
    Nothing,
    /// These errors are in this file, but no edit can resolve them.
    Stuck(Vec<Message>),
}

/// How much code one round of partial compilation disables in a file with errors.
#[derive(Debug, Clone, Copy)]
enum Extent {
    /// Only the items with errors are disabled. In a driver, the code that uses a removed type is
    /// disabled too.
    Affected,
    /// All code of the file that can be disabled is disabled.
    Everything,
}

impl Editor {
    fn new(sources: &Editable<'_>, file: &str, text: &str, module: Module) -> Self {
        Self {
            folder: sources.folder.to_owned(),
            file: file.to_owned(),
            text: text.to_owned(),
            stub_function: sources.stub_function.to_owned(),
            role: sources.role,
            module,
            macros: Vec::new(),
            lost: Vec::new(),
            causes: BTreeMap::new(),
            removed: Vec::new(),
            first_loss: None,
            words_of_fixes: Vec::new(),
        }
    }

    fn text(&self) -> &str {
        &self.text
    }

    /// Splits the current text into the items, methods and fields that can be disabled separately.
    /// Returns `None` if the text has a syntax error.
    fn outline(&self) -> Option<Outline> {
        Outline::of(&self.text, &self.module, self.role).ok()
    }

    /// Records why names were removed, so that later errors about them get the original reason.
    fn learn(&mut self, causes: &BTreeMap<String, Loss>) {
        for (name, loss) in causes {
            if !self.causes.contains_key(name) {
                self.causes.insert(name.clone(), loss.clone());
            }
        }
    }

    /// Disables the items, methods and fields of this file that the compiler's `messages` report
    /// errors in.
    fn apply(&mut self, messages: &[Message]) -> Progress {
        self.edit(messages, Extent::Affected)
    }

    /// Disables all code of this file that can be disabled, if `messages` has an error in the file.
    /// This is the last resort when smaller edits make no progress.
    fn take_out_everything(&mut self, messages: &[Message]) -> Progress {
        self.edit(messages, Extent::Everything)
    }

    /// Disables the code of this file that would still compile without one of the `removed` names,
    /// but mean something else. Returns whether there was any such code.
    fn follow(&mut self, outline: &Outline, removed: &[Removed], scopes: &Scopes) -> bool {
        let removed_before = self.removed.len();

        let mut round = Round::new(self, outline);
        round.follow(removed, scopes);
        let has_changed = self.commit_if_valid(round.finish());

        // A macro that uses a removed name counts as removed, although its text stays.
        has_changed || self.removed.len() > removed_before
    }

    /// Runs one round of partial compilation on this file of the checks: disables the code that has
    /// errors among the compiler's `messages`. `extent` says whether to disable only that code or
    /// all code of the file.
    ///
    /// Returns `Nothing` if no error is in this file, `Edited` if the text has changed, and
    /// otherwise `Stuck` with the errors that remain.
    fn edit(&mut self, messages: &[Message], extent: Extent) -> Progress {
        let errors: Vec<&Message> = messages
            .iter()
            .filter(|message| message.is_error() && self.concerns(message))
            .collect();
        if errors.is_empty() {
            return Progress::Nothing;
        }

        // A file with a syntax error has no outline, and cannot be edited.
        let Some(outline) = self.outline() else {
            return Progress::Stuck(errors.into_iter().cloned().collect());
        };

        // A hit is an error together with the bytes of this file that it is about.
        let hits = self.locate_all(&errors, &outline);
        if hits.is_empty() {
            return Progress::Nothing;
        }

        let mut round = Round::new(self, &outline);
        let mut unresolved = Vec::new();
        for hit in &hits {
            if !round.try_plan_edit(hit) {
                unresolved.push(hit.message.clone());
            }
        }

        match extent {
            Extent::Affected => round.disable_users_of_lost_types(),
            Extent::Everything => round.disable_everything(),
        }

        let has_changed = self.commit_if_valid(round.finish());
        if has_changed {
            return Progress::Edited;
        }

        if unresolved.is_empty() {
            // Each error had an edit, but the new text was refused or is unchanged. So all errors
            // remain.
            unresolved = hits.iter().map(|hit| hit.message.clone()).collect();
        }
        Progress::Stuck(unresolved)
    }

    /// Finds the bytes of this file that each of the `errors` is about. Errors that are about other
    /// files are left out.
    fn locate_all<'m>(&self, errors: &[&'m Message], outline: &Outline) -> Vec<Hit<'m>> {
        // For an error inside a macro that the tests define, blame the call and not the definition,
        // because other calls may compile.
        let mut definitions: Vec<Range<usize>> = Vec::new();
        for part in &outline.parts {
            if part.kind == Kind::Macro && self.role != Role::Driver {
                definitions.push(part.whole.clone());
            }
        }

        errors
            .iter()
            .map(|error| self.locate(error, &definitions))
            .filter(|hit| !hit.places.is_empty())
            .collect()
    }

    /// Stores the result of one round of editing: the new text, and what was disabled and why. The
    /// result is discarded if the edits move lines or break the syntax. Returns whether the text
    /// changed.
    fn commit_if_valid(&mut self, edited: Edited) -> bool {
        if edited.text == self.text {
            self.removed.extend(edited.removed);
            return false;
        }
        let keeps_lines = count_newlines(&edited.text) == count_newlines(&self.text);
        if !keeps_lines || syn::parse_str::<syn::File>(&edited.text).is_err() {
            return false;
        }

        self.text = edited.text;
        self.removed.extend(edited.removed);
        self.lost.extend(edited.lost);
        self.learn(&edited.causes);
        if self.first_loss.is_none() {
            self.first_loss = edited.first_loss;
        }
        true
    }
}

fn count_newlines(text: &str) -> usize {
    text.matches('\n').count()
}

#[cfg(test)]
mod tests;
