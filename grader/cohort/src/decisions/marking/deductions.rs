//! The reusable deductions, which all markers share and any marker may change.
//!
//! Each deduction is a *multi-value register* (Shapiro et al., "A comprehensive study of
//! Convergent and Commutative Replicated Data Types", 2011, section 3.2.2). A new definition names
//! the definitions that its marker saw, and replaces only those. If two markers change a deduction
//! without seeing each other's change, both definitions stay current, so neither is lost. The next
//! change replaces both.
//!
//! A deduction that the rubric prepares has one more definition: the rubric's. A marker can replace
//! that definition for the class. If the rubric's points then change, the rubric has a new
//! definition, which the marker has not seen.

use std::collections::{BTreeMap, BTreeSet};

use super::views::Deduction;
use crate::class::marker_files::entry::{Action, Entry, History};
use crate::decisions::manual_criterion::ManualCriterion;
use moulinette_model::language::Language;
use moulinette_model::points::Points;
use moulinette_model::rubric::PreparedDeduction;
use moulinette_report::escape;

/// The number of characters of a deduction's text that name the deduction in a message.
const MAX_NAME_CHARS: usize = 50;

/// The start of the reference to a rubric's definition. No marker's name has a colon.
const RUBRIC_PREFIX: &str = "rubric:";

/// The current deductions of a class, including the deleted deductions.
pub(super) struct Deductions {
    /// The rubrics' deductions, followed by the others in the order of their creation.
    pub(super) list: Vec<Deduction>,
    /// The entries that define the deductions.
    pub(super) history: History,
}

impl Deductions {
    /// Works out the current deductions from all markers' definitions in `history`, and from the
    /// deductions that the `criteria` prepare. The texts of the latter are taken in `language`.
    pub(super) fn new(history: History, criteria: &[ManualCriterion], language: Language) -> Self {
        let mut ids = Vec::new();
        let mut definitions_by_id: BTreeMap<String, Vec<Deduction>> = BTreeMap::new();
        for criterion in criteria {
            for prepared in &criterion.deductions {
                let definition = define_from_rubric(criterion, prepared, language);
                ids.push(definition.id.clone());
                definitions_by_id.insert(definition.id.clone(), vec![definition]);
            }
        }

        let mut creations = Vec::new();
        let mut replaced = BTreeSet::new();
        for entry in &history.entries {
            let Some(definition) = define_from_entry(entry) else {
                continue;
            };
            let id = definition.id.clone();
            for reference in &entry.replaces {
                replaced.insert((id.clone(), reference.clone()));
            }
            creations.push((entry.time, id.clone()));
            definitions_by_id.entry(id).or_default().push(definition);
        }
        creations.sort();
        ids.extend(creations.into_iter().map(|(_, id)| id));

        // `ids` repeats a deduction for each definition. Only the first mention finds it in the map.
        let mut list = Vec::new();
        for id in ids {
            if let Some(definitions) = definitions_by_id.remove(&id) {
                list.extend(merge(definitions, &replaced));
            }
        }
        Self { list, history }
    }

    /// Returns the deduction with this `id`.
    pub(super) fn get(&self, id: &str) -> Option<&Deduction> {
        self.list.iter().find(|deduction| deduction.id == id)
    }
}

/// Returns whether `id` has the form of a rubric's deduction: `EXERCISE/CRITERION/ID`.
pub(super) fn is_prepared(id: &str) -> bool {
    id.contains('/')
}

/// Returns the definition that the rubric gives to a deduction of `criterion`.
fn define_from_rubric(
    criterion: &ManualCriterion,
    prepared: &PreparedDeduction,
    language: Language,
) -> Deduction {
    // The reference has only the points, so that a corrected text disputes no marker's change.
    let sign = if prepared.bonus { '+' } else { '-' };
    let reference = format!("{RUBRIC_PREFIX}{sign}{}", prepared.points);

    Deduction {
        id: format!("{}/{}", criterion.name, prepared.id),
        criterion: criterion.name.clone(),
        points: Some(prepared.points),
        is_bonus: prepared.bonus,
        is_deleted: false,
        is_prepared: true,
        note: prepared.note.clone(),
        maximum: criterion.maximum,
        text: prepared.text.get(language).trim_end().to_owned(),
        versions: vec![reference],
    }
}

/// Returns the definition that `entry` gives to a deduction, or `None` for another kind of entry.
fn define_from_entry(entry: &Entry) -> Option<Deduction> {
    let (definition, points) = match &entry.action {
        Action::Deduction(definition) | Action::Bonus(definition) => {
            (definition, definition.points)
        }
        Action::Deletion(definition) => (definition, Points::ZERO),
        _ => return None,
    };

    Some(Deduction {
        id: definition.deduction.clone(),
        criterion: format!("{}/{}", entry.exercise, definition.criterion),
        points: Some(points),
        is_bonus: matches!(entry.action, Action::Bonus(_)),
        is_deleted: matches!(entry.action, Action::Deletion(_)),
        is_prepared: false,
        note: None,
        maximum: definition.maximum,
        text: definition.text.clone(),
        versions: vec![entry.reference()],
    })
}

/// Returns the current value of one deduction from all its `definitions`, of which the rubric's is
/// first. `replaced` has the deduction's ID and the reference of each replaced definition. Returns
/// `None` if each definition has been replaced by another.
fn merge(
    mut definitions: Vec<Deduction>,
    replaced: &BTreeSet<(String, String)>,
) -> Option<Deduction> {
    // The rubric's note stays, even if a marker has replaced the rubric's definition.
    let is_prepared = definitions[0].is_prepared;
    let note = definitions[0].note.clone();

    definitions.retain(|it| !replaced.contains(&(it.id.clone(), it.versions[0].clone())));
    let first = definitions.first()?;

    // Several definitions remain if markers changed the deduction without seeing each other's
    // change. Different texts are then all shown, and different points leave the deduction without
    // points.
    let mut texts = Vec::new();
    let mut versions = Vec::new();
    for definition in &definitions {
        versions.extend(definition.versions.iter().cloned());
        if !texts.contains(&definition.text.as_str()) {
            texts.push(definition.text.as_str());
        }
    }

    let effect = |it: &Deduction| (it.points, it.is_bonus, it.maximum);
    let is_agreed = definitions.iter().all(|it| effect(it) == effect(first));
    Some(Deduction {
        points: first.points.filter(|_| is_agreed),
        is_deleted: definitions.iter().all(|it| it.is_deleted),
        is_prepared,
        note,
        text: texts.join("\n\n"),
        versions,
        ..first.clone()
    })
}

impl Deduction {
    /// Returns whether the rubric's definition is one of the current definitions.
    pub(super) fn has_version_of_rubric(&self) -> bool {
        let mut versions = self.versions.iter();
        versions.any(|version| version.starts_with(RUBRIC_PREFIX))
    }

    /// Returns the start of the deduction's text in quotes, which names it in a message.
    pub(super) fn name(&self) -> String {
        let first_line = self.text.lines().next().unwrap_or_default();
        format!("\"{}\"", escape::truncate(first_line, MAX_NAME_CHARS))
    }

    /// Returns the deduction's points and name, as in `3 for "Unclear names"`.
    pub(super) fn describe(&self) -> String {
        let name = self.name();
        match self.points {
            _ if self.is_deleted => format!("{name} is deleted"),
            Some(points) if self.is_bonus => format!("a bonus of {points} for {name}"),
            Some(points) => format!("{points} for {name}"),
            None => format!("disputed points for {name}"),
        }
    }
}
