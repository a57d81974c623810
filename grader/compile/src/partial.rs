//! Partial credit: disables the parts of the checks that need API which the submission lacks.
//!
//! Each compiler error is mapped to a part of the check's source, which is then edited:
//!
//! - A function body becomes a stub, such as `{ runner::unavailable("message [E0599]") }`.
//! - A function with a broken signature, a constant, an alias, a type or an `impl` is removed.
//! - A method that the submission's trait does not declare is removed.
//! - An unresolved import is removed. If it names a type, its users are disabled in the same round.
//! - In tests, a macro call is expanded or split, and a case of rstest or test-case is renamed.
//! - Except in [`Role::Tests`], an empty initializer (`None`, `false`, `Vec::new()`) of a missing
//!   field is removed, and the type of a field becomes `()`.
//!
//! Code that used an edited part fails in the next round and is disabled then. It inherits the
//! original error message, because later errors only describe our own edits. Line numbers never
//! change.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::diagnostics::{Message, Span, plain};

mod editors;
mod imports;
mod losses;
mod macros;
mod names;
mod outline;
mod round;
mod scopes;

pub use editors::{Editable, Editors};
pub use losses::{Disabled, Losses};
use macros::Definition;
use names::Module;
use outline::{Kind, Outline};
use round::{Edited, Hit, Round};
use scopes::{Removed, Scopes};

/// Maximum length of a [`Loss`] message, in characters.
const MAX_MESSAGE_CHARS: usize = 300;

/// The kind of code that is edited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// A driver or workloads. `Driver`, its protocol implementation, public functions and functions
    /// listed in macros are never removed, because generated code refers to them.
    Driver,
    /// Tests, which must keep their meaning or be disabled.
    Tests,
    /// Tests of an exercise with `tests.optional_fields`.
    LenientTests,
}

/// Edits one source file of an exercise's checks after each failed compilation.
#[derive(Debug, Clone)]
struct Editor {
    /// The folder that contains all check sources.
    folder: String,
    /// This file's path relative to `folder`.
    file: String,
    text: String,
    stub: String,
    role: Role,
    /// The module whose contents the file is.
    module: Module,
    /// The macros that the program defines.
    macros: Vec<Definition>,
    lost: Vec<Disabled>,
    /// The reason for each removed name.
    causes: BTreeMap<String, Loss>,
    removed: Vec<Removed>,
    /// The first error that led to an edit.
    first: Option<Loss>,
}

/// The reason why a part of a source file was disabled.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Loss {
    /// The compiler's original error message.
    pub message: String,
    /// The error code, such as `E0599`. May be empty.
    pub code: String,
}

/// The result of one round of editing.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Progress {
    /// The text has changed.
    Edited,
    /// None of the errors is in this file.
    Nothing,
    /// These errors are in this file, but no edit can resolve them.
    Stuck(Vec<Message>),
}

impl Editor {
    fn new(sources: &Editable<'_>, file: &str, text: &str, module: Module) -> Self {
        Self {
            folder: sources.folder.to_owned(),
            file: file.to_owned(),
            text: text.to_owned(),
            stub: sources.stub.to_owned(),
            role: sources.role,
            module,
            macros: Vec::new(),
            lost: Vec::new(),
            causes: BTreeMap::new(),
            removed: Vec::new(),
            first: None,
        }
    }

    fn text(&self) -> &str {
        &self.text
    }

    fn outline(&self) -> Option<Outline> {
        Outline::of(&self.text, &self.module, self.role).ok()
    }

    /// Records names removed from another module, so that errors about them get the original
    /// reason.
    fn learn(&mut self, causes: &BTreeMap<String, Loss>) {
        for (name, loss) in causes {
            self.causes
                .entry(name.clone())
                .or_insert_with(|| loss.clone());
        }
    }

    /// Returns whether `message` points into this file.
    fn concerns(&self, message: &Message) -> bool {
        !self.hit(message, &[]).places.is_empty()
    }

    /// Disables the parts that the errors of one compilation point to.
    fn apply(&mut self, messages: &[Message]) -> Progress {
        self.edit(messages, |round| round.cascade())
    }

    /// Disables every part that can be disabled. This is the last resort when editing makes no
    /// progress.
    fn take_out_everything(&mut self, messages: &[Message]) -> Progress {
        self.edit(messages, |round| round.everything())
    }

    /// Disables the code whose meaning depends on a `removed` name. Returns whether there was any.
    fn follow(&mut self, mut outline: Outline, removed: &[Removed], scopes: &Scopes) -> bool {
        let known = self.removed.len();
        let mut round = Round::new(self, &mut outline);
        round.follow(removed, scopes);
        self.commit(round.finish()) || self.removed.len() > known
    }

    fn edit(&mut self, messages: &[Message], finish: impl FnOnce(&mut Round<'_>)) -> Progress {
        let errors = messages
            .iter()
            .filter(|message| message.is_error() && self.concerns(message));
        let errors = Vec::from_iter(errors);
        if errors.is_empty() {
            return Progress::Nothing;
        }
        let Some(mut outline) = self.outline() else {
            return Progress::Stuck(errors.into_iter().cloned().collect());
        };
        // The call of a test's own macro is to blame, because other calls may compile.
        let definitions = outline
            .parts
            .iter()
            .filter(|part| part.kind == Kind::Macro && self.role != Role::Driver);
        let definitions = Vec::from_iter(definitions.map(|part| part.whole.clone()));
        let hits = errors.iter().map(|message| self.hit(message, &definitions));
        let hits = Vec::from_iter(hits.filter(|hit| !hit.places.is_empty()));
        if hits.is_empty() {
            return Progress::Nothing;
        }
        let mut round = Round::new(self, &mut outline);
        let stuck: Vec<_> = hits.iter().filter(|hit| !round.hit(hit)).collect();
        finish(&mut round);
        if self.commit(round.finish()) {
            return Progress::Edited;
        }
        let stuck = if stuck.is_empty() {
            hits.iter().collect()
        } else {
            stuck
        };
        Progress::Stuck(stuck.into_iter().map(|hit| hit.message.clone()).collect())
    }

    /// Accepts an edit, unless it changes nothing, moves lines or breaks the syntax.
    fn commit(&mut self, edited: Edited) -> bool {
        let has_changed = edited.text != self.text;
        if has_changed
            && (lines(&edited.text) != lines(&self.text)
                || syn::parse_str::<syn::File>(&edited.text).is_err())
        {
            return false;
        }
        self.removed.extend(edited.removed);
        if has_changed {
            self.text = edited.text;
            self.first = self.first.take().or(edited.first);
            self.lost.extend(edited.lost);
            self.learn(&edited.causes);
        }
        has_changed
    }

    /// Locates `message` in this file, preferring primary spans, then secondary spans, then notes.
    /// A message whose primary span is in another check file gets no location. Places inside the
    /// macro `definitions` give way to their calls.
    fn hit<'m>(&self, message: &'m Message, definitions: &[Range<usize>]) -> Hit<'m> {
        let place = |span: &Span| {
            span.places()
                .enumerate()
                .find_map(|(depth, (file, bytes, _))| {
                    let root = self.root(file)?;
                    let is_called = depth < span.expanded_at.len();
                    let is_passed =
                        is_called && definitions.iter().any(|whole| whole.contains(&bytes.start));
                    (!is_passed && self.text.get(bytes.clone()).is_some())
                        .then(|| (root.to_owned(), bytes))
                })
        };
        let spans = message.spans_by_weight();
        let beside = |root: &str| {
            let mut places = spans[0].iter().flat_map(|span| span.places());
            places.any(|(file, ..)| file.starts_with(root))
        };
        let found = |spans: &[&Span]| {
            spans
                .iter()
                .filter_map(|span| place(span))
                .collect::<Vec<_>>()
        };
        let bytes = |places: Vec<(String, Range<usize>)>| {
            places
                .into_iter()
                .map(|(_, bytes)| bytes)
                .collect::<Vec<_>>()
        };
        let [primary, mentioned, related] = [found(&spans[0]), found(&spans[1]), found(&spans[2])];
        let elsewhere =
            |places: &Vec<(String, Range<usize>)>| !places.iter().any(|(root, _)| beside(root));
        let places = match (primary.is_empty(), mentioned.is_empty()) {
            (false, _) => primary,
            (true, false) => Some(mentioned.clone())
                .filter(elsewhere)
                .unwrap_or_default(),
            (true, true) => Some(related).filter(elsewhere).unwrap_or_default(),
        };
        Hit {
            message,
            places: bytes(places),
            mentioned: bytes(mentioned),
        }
    }

    /// If the compiler's path `file` names this file, returns its prefix up to and including
    /// `folder`.
    fn root<'f>(&self, file: &'f str) -> Option<&'f str> {
        let root = file.strip_suffix(&self.file)?;
        let before = root.strip_suffix('/')?.strip_suffix(&self.folder)?;
        (before.is_empty() || before.ends_with('/')).then_some(root)
    }
}

fn lines(text: &str) -> usize {
    text.matches('\n').count()
}

impl Loss {
    /// Creates a loss from a compiler error.
    fn of(message: &Message) -> Self {
        let labels = message
            .spans
            .iter()
            .filter(|span| span.primary)
            .map(|span| span.label.as_str());
        let label = labels.into_iter().find(|label| !label.is_empty());
        // `mismatched types` is useless without its label, `expected u64, found u32`.
        let text = match label {
            Some(label) if !message.text.contains('`') => format!("{}: {label}", message.text),
            _ => message.text.clone(),
        };
        Self {
            message: plain(&text, MAX_MESSAGE_CHARS),
            code: message.code.clone(),
        }
    }

    /// Appends the offending source line to the message.
    fn seen_in(self, line: &str) -> Self {
        Self {
            message: plain(
                &format!("{}, in `{}`", self.message, line.trim()),
                MAX_MESSAGE_CHARS,
            ),
            ..self
        }
    }
}

impl std::fmt::Display for Loss {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.code.as_str() {
            "" => f.write_str(&self.message),
            code => write!(f, "{} [{code}]", self.message),
        }
    }
}

#[cfg(test)]
mod tests;
