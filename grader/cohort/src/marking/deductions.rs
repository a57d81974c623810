//! The reusable deductions, which all markers share and any marker may change.
//!
//! Each deduction is a *multi-value register* (Shapiro et al., "A comprehensive study of
//! Convergent and Commutative Replicated Data Types", 2011, section 3.2.2). A new definition names
//! the definitions that its marker saw, and replaces only those. If two markers change a deduction
//! without seeing each other's change, both definitions stay current, so neither is lost. The next
//! change replaces both.

use std::collections::{BTreeMap, BTreeSet};

use super::views::Deduction;
use crate::marker_files::entry::{Action, Definition, Entry, History};
use moulinette_report::escape;

/// The number of characters of a deduction's text that name the deduction in a message.
const MAX_NAME_CHARS: usize = 50;

/// The current deductions of a class.
pub(super) struct Deductions {
    /// The deductions in the order of their creation.
    pub(super) list: Vec<Deduction>,
    /// The entries that define the deductions.
    pub(super) history: History,
}

/// A definition of a deduction, with the entry that holds the definition.
type Defining<'a> = (&'a Entry, &'a Definition);

impl Deductions {
    /// Works out the current deductions from all markers' definitions.
    pub(super) fn new(history: History) -> Self {
        let mut definitions_by_id: BTreeMap<&str, Vec<Defining<'_>>> = BTreeMap::new();
        for entry in &history.entries {
            if let Action::Deduction(definition) = &entry.action {
                let definitions = definitions_by_id.entry(&definition.deduction).or_default();
                definitions.push((entry, definition));
            }
        }

        let mut oldest_first = Vec::from_iter(definitions_by_id.into_values());
        oldest_first.sort_by_key(|all| all.iter().map(|(entry, _)| entry.time).min());
        let list = oldest_first.into_iter().filter_map(merge).collect();
        Self { list, history }
    }

    /// Returns the deduction with this `id`.
    pub(super) fn get(&self, id: &str) -> Option<&Deduction> {
        self.list.iter().find(|deduction| deduction.id == id)
    }
}

/// Returns the current value of one deduction. `definitions` has every entry that created or
/// changed the deduction, each with the points and the text that it gave. Returns `None` if each
/// definition has been replaced by another.
fn merge(mut definitions: Vec<Defining<'_>>) -> Option<Deduction> {
    // The current definitions are those that no other definition replaces. `replaces` names entries
    // by their reference, `MARKER/ID`.
    let entries = definitions.iter().map(|&(entry, _)| entry);
    let replaced: BTreeSet<&String> = entries.flat_map(|entry| &entry.replaces).collect();
    definitions.retain(|(entry, _)| !replaced.contains(&entry.reference()));
    let &(first_entry, first) = definitions.first()?;

    // Several definitions remain if markers changed the deduction without seeing each other's
    // change. Different texts are then all shown, and different points leave the deduction without
    // points.
    let mut texts = Vec::new();
    let mut references = Vec::new();
    let mut agreed_points = Some(first.points);
    for (entry, definition) in &definitions {
        references.push(entry.reference());
        if !texts.contains(&definition.text.as_str()) {
            texts.push(definition.text.as_str());
        }
        if definition.points != first.points || definition.maximum != first.maximum {
            agreed_points = None;
        }
    }

    // Here `versions` lists the remaining definitions. The next edit of the deduction must name all
    // of them in its `replaces`.
    Some(Deduction {
        id: first.deduction.clone(),
        criterion: format!("{}/{}", first_entry.exercise, first.criterion),
        points: agreed_points,
        maximum: first.maximum,
        text: texts.join("\n\n"),
        versions: references,
    })
}

impl Deduction {
    /// Returns the start of the deduction's text in quotes, which names it in a message.
    pub(super) fn name(&self) -> String {
        let first_line = self.text.lines().next().unwrap_or_default();
        format!("\"{}\"", escape::truncate(first_line, MAX_NAME_CHARS))
    }

    /// Returns the deduction's points and name, as in `3 for "Unclear names"`.
    pub(super) fn describe(&self) -> String {
        match self.points {
            Some(points) => format!("{points} for {}", self.name()),
            None => format!("disputed points for {}", self.name()),
        }
    }
}
