//! The reusable deductions, which all markers share and any of them may change.
//!
//! A change names the versions that it replaces. Two changes that know nothing of each other both
//! stay current, so neither is lost.

use std::collections::{BTreeMap, BTreeSet};

use super::Deduction;
use super::entry::{Action, Definition, Entry};
use super::logs::History;
use crate::change::{Change, DEDUCTIONS};
use moulinette_report::escape;

/// The characters of a deduction's text that name it in a message.
const MAX_NAME_CHARS: usize = 50;

/// The current deductions.
pub(super) struct Deductions {
    /// In the order of their creation.
    pub list: Vec<Deduction>,
    pub history: History,
}

impl Deductions {
    pub fn new(history: History) -> Self {
        let mut versions: BTreeMap<&str, Vec<(&Entry, &Definition)>> = BTreeMap::new();
        for entry in &history.entries {
            if let Action::Deduction(definition) = &entry.action {
                let known = versions.entry(&definition.deduction).or_default();
                known.push((entry, definition));
            }
        }

        let mut oldest_first = Vec::from_iter(versions.into_values());
        oldest_first.sort_by_key(|versions| versions.iter().map(|(entry, _)| entry.time).min());
        let list = oldest_first.into_iter().filter_map(combine).collect();
        Self { list, history }
    }

    pub fn get(&self, id: &str) -> Option<&Deduction> {
        self.list.iter().find(|deduction| deduction.id == id)
    }

    /// Returns a change for each deduction that is new or differs.
    pub fn changes_since(&self, old: &Self) -> Vec<Change> {
        let mut changes = Vec::new();
        for deduction in &self.list {
            let earlier = old.get(&deduction.id);
            if earlier != Some(deduction) {
                changes.push(Change {
                    source: DEDUCTIONS.to_owned(),
                    key: deduction.criterion.clone(),
                    old: earlier.map(Deduction::describe),
                    new: Some(deduction.describe()),
                });
            }
        }
        changes
    }
}

/// Returns the deduction that has these `versions`.
fn combine(mut versions: Vec<(&Entry, &Definition)>) -> Option<Deduction> {
    let replaced: BTreeSet<&String> = versions.iter().flat_map(|(it, _)| &it.replaces).collect();
    versions.retain(|(entry, _)| !replaced.contains(&entry.reference()));
    let &(entry, first) = versions.first()?;

    let mut texts = Vec::new();
    for (_, version) in &versions {
        if !texts.contains(&version.text.as_str()) {
            texts.push(version.text.as_str());
        }
    }
    let is_agreed = versions
        .iter()
        .all(|(_, other)| (other.points, other.maximum) == (first.points, first.maximum));

    Some(Deduction {
        id: first.deduction.clone(),
        criterion: format!("{}/{}", entry.exercise, first.criterion),
        points: is_agreed.then_some(first.points),
        maximum: first.maximum,
        text: texts.join("\n\n"),
        versions: versions.iter().map(|(it, _)| it.reference()).collect(),
    })
}

impl Deduction {
    /// Returns the start of its text, in quotes.
    pub(super) fn name(&self) -> String {
        let first_line = self.text.lines().next().unwrap_or_default();
        format!("\"{}\"", escape::truncate(first_line, MAX_NAME_CHARS))
    }

    fn describe(&self) -> String {
        match self.points {
            Some(points) => format!("{points} for {}", self.name()),
            None => format!("disputed points for {}", self.name()),
        }
    }
}
