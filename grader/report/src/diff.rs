//! Describes the differences between two scorecards or two classes.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{escape, overall, sanitize, view};
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::points::{Points, Weight};
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};

/// Maximum number of exercises that are named on a student's line.
const MAX_EXERCISES: usize = 5;

/// The marks of a scorecard: small enough to keep in memory for a whole class.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The mark, or the lower bound of a provisional one.
    pub overall: Option<Points>,
    /// The upper bound, if the mark is provisional.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<Points>,
    letter: Option<String>,
    passed: bool,
    exercises: BTreeMap<ExerciseId, Points>,
}

impl Marks {
    /// Returns the exercises whose marks differ from those of `other`.
    pub fn changed_exercises<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = &'a ExerciseId> {
        differences(&self.exercises, &other.exercises).map(|(id, ..)| id)
    }
}

impl From<&Scorecard> for Marks {
    fn from(card: &Scorecard) -> Self {
        let graded = card
            .exercises
            .iter()
            .filter(|exercise| exercise.state != State::Unfinished);
        Self {
            overall: card.mark,
            at_most: card.mark_at_most,
            letter: card.letter.clone(),
            passed: card.passed,
            exercises: graded
                .map(|exercise| (exercise.id.clone(), card.scale.mark(&exercise.exact)))
                .collect(),
        }
    }
}

/// Lists the students whose marks differ, largest loss first, followed by totals.
pub fn classes(old: &BTreeMap<String, Marks>, new: &BTreeMap<String, Marks>) -> String {
    explained_classes(old, new, &BTreeMap::new())
}

/// Like [`classes`], but ends each student's line with their entry of `reasons`.
pub fn explained_classes(
    old: &BTreeMap<String, Marks>,
    new: &BTreeMap<String, Marks>,
    reasons: &BTreeMap<String, String>,
) -> String {
    let (mut lines, mut changed) = (Vec::new(), Vec::new());
    for (id, before, after) in differences(old, new) {
        let id = escape::line(id);
        match (before, after) {
            (Some(before), Some(after)) => changed.push((
                gain(before.overall, after.overall).unwrap_or(0.0),
                id,
                before,
                after,
            )),
            (Some(_), None) => lines.push(format!("{id}: only in the old class")),
            (None, _) => lines.push(format!("{id}: only in the new class")),
        }
    }
    changed.sort_by(|a, b| a.0.total_cmp(&b.0));
    let width = changed
        .iter()
        .map(|(_, id, ..)| id.chars().count())
        .max()
        .unwrap_or(0);
    for (_, id, before, after) in &changed {
        let reason = reasons.get(id).map(|reason| format!("  because: {reason}"));
        lines.push(format!(
            "{id:width$}  {}{}{}",
            overall(before, after),
            exercises(before, after),
            reason.unwrap_or_default()
        ));
    }
    let crossings = |passes| {
        changed
            .iter()
            .filter(|(.., old, new)| crossing(old, new) == Some(passes))
            .count()
    };
    lines.push(format!(
        "Changed: {} of {}. Higher: {}. Lower: {}. Now passing: {}. Now failing: {}.",
        changed.len(),
        view::count(new.len(), "student"),
        changed.iter().filter(|(gain, ..)| *gain > 0.0).count(),
        changed.iter().filter(|(gain, ..)| *gain < 0.0).count(),
        crossings(true),
        crossings(false),
    ));
    lines.push(format!("Mean: {}", transition(mean(old), mean(new))));
    sanitize(&lines.join("\n"))
}

/// Lists the marks, verdicts, deductions and adjustments that differ. Timings are ignored.
pub fn scorecards(old: &Scorecard, new: &Scorecard) -> String {
    let (before, after) = (Marks::from(old), Marks::from(new));
    let mut lines = line_changes(&overall::adjustments(old), &overall::adjustments(new));
    let ids: BTreeSet<_> = old
        .exercises
        .iter()
        .chain(&new.exercises)
        .map(|exercise| &exercise.id)
        .collect();
    for id in ids {
        let [from, to] = [&before, &after].map(|marks| marks.exercises.get(id).copied());
        let details = match (old.exercise(id), new.exercise(id)) {
            (Some(old), Some(new)) => details(old, new),
            (Some(_), None) => vec!["  only in the old scorecard".to_owned()],
            (None, _) => vec!["  only in the new scorecard".to_owned()],
        };
        if from != to || !details.is_empty() {
            lines.push(format!("{id}: {}", transition(from, to)));
            lines.extend(details);
        }
    }
    if lines.is_empty() && before == after {
        return "No differences in marks or verdicts.".to_owned();
    }
    if old.seed != new.seed {
        lines.push("The seeds differ.".to_owned());
    }
    sanitize(&format!(
        "Mark: {}\n{}",
        overall(&before, &after),
        lines.join("\n")
    ))
}

fn details(old: &ExerciseScore, new: &ExerciseScore) -> Vec<String> {
    if old.state != new.state {
        return vec![format!(
            "  {} -> {}",
            view::summary(old),
            view::summary(new)
        )];
    }
    let mut lines = Vec::new();
    for (id, from, to) in differences(&verdicts(old), &verdicts(new)) {
        let [from, to] = [from, to].map(|verdict| verdict.copied().unwrap_or("absent"));
        lines.push(format!("  {id}: {from} -> {to}"));
    }
    if old.weight != new.weight {
        lines.push(format!(
            "  weight: {} -> {}",
            old.weight.number(),
            new.weight.number()
        ));
    }
    lines.extend(line_changes(
        &view::lost_points(old),
        &view::lost_points(new),
    ));
    lines
}

fn verdicts(exercise: &ExerciseScore) -> BTreeMap<&CheckId, &'static str> {
    let counted = exercise
        .checks
        .iter()
        .map(|check| (&check.id, check.verdict.as_str()));
    counted
        .chain(
            exercise
                .voided
                .iter()
                .map(|voided| (&voided.check.id, "voided")),
        )
        .collect()
}

/// Returns the removed lines after a `-`, then the added ones after a `+`.
fn line_changes(old: &[String], new: &[String]) -> Vec<String> {
    let removed = old
        .iter()
        .filter(|line| !new.contains(line))
        .map(|line| format!("  - {line}"));
    let added = new
        .iter()
        .filter(|line| !old.contains(line))
        .map(|line| format!("  + {line}"));
    removed.chain(added).collect()
}

/// Returns the keys whose values differ, with the old and the new value.
fn differences<'a, K: Ord, V: PartialEq>(
    old: &'a BTreeMap<K, V>,
    new: &'a BTreeMap<K, V>,
) -> impl Iterator<Item = (&'a K, Option<&'a V>, Option<&'a V>)> {
    let keys: BTreeSet<&K> = old.keys().chain(new.keys()).collect();
    keys.into_iter()
        .map(|key| (key, old.get(key), new.get(key)))
        .filter(|(_, old, new)| old != new)
}

fn overall(old: &Marks, new: &Marks) -> String {
    let mut text = transition(old.overall, new.overall);
    match (old.at_most, new.at_most) {
        (_, Some(bound)) => text += &format!(", provisional up to {:.2}", bound.number()),
        (Some(_), None) if new.overall.is_some() => text += ", now final",
        _ => {}
    }
    if let (Some(from), Some(to)) = (&old.letter, &new.letter)
        && from != to
    {
        text += &format!(", {from} -> {to}");
    }
    text + crossing(old, new).map_or("", |passes| {
        if passes {
            ", NOW PASSES"
        } else {
            ", NOW FAILS"
        }
    })
}

fn exercises(old: &Marks, new: &Marks) -> String {
    let ids: Vec<_> = old.changed_exercises(new).map(ExerciseId::as_str).collect();
    match ids.len() {
        0 => String::new(),
        1..=MAX_EXERCISES => format!("  [{}]", ids.join(" ")),
        count => format!("  [{count} exercises]"),
    }
}

/// Returns whether the student now passes, if that changed. A missing mark or a lower bound is not
/// a failure.
fn crossing(old: &Marks, new: &Marks) -> Option<bool> {
    let is_settled = new.overall.is_some() && (new.passed || new.at_most.is_none());
    (old.overall.is_some() && is_settled && old.passed != new.passed).then_some(new.passed)
}

fn gain(old: Option<Points>, new: Option<Points>) -> Option<f64> {
    Some(new?.number() - old?.number())
}

fn transition(old: Option<Points>, new: Option<Points>) -> String {
    let [from, to] = [old, new]
        .map(|mark| mark.map_or("no mark".to_owned(), |mark| format!("{:.2}", mark.number())));
    let gain = gain(old, new).map(|gain| format!(" ({gain:+.2})"));
    format!("{from} -> {to}{}", gain.unwrap_or_default())
}

fn mean(class: &BTreeMap<String, Marks>) -> Option<Points> {
    let marks: Vec<_> = class
        .values()
        .filter_map(|marks| Some((marks.overall?.into(), Weight::ONE)))
        .collect();
    (!marks.is_empty()).then(|| Exact::mean(marks).round())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn class(ids: [&str; 5], marks: [Option<f64>; 5]) -> BTreeMap<String, Marks> {
        let marks = marks.map(|mark| Marks {
            overall: mark.map(Points::rounded),
            passed: mark >= Some(50.0),
            ..Marks::default()
        });
        ids.map(str::to_owned).into_iter().zip(marks).collect()
    }

    #[test]
    fn losses_come_first_and_a_missing_mark_is_not_a_failure() {
        let old = class(
            ["a", "b", "c", "d", "e"],
            [40.0, 50.0, 60.0, 70.0, 80.0].map(Some),
        );
        let new = class(
            ["a", "b", "c", "d", "f"],
            [Some(55.0), Some(49.0), None, Some(70.0), None],
        );
        insta::assert_snapshot!(classes(&old, &new), @r"
        e: only in the old class
        f: only in the new class
        b  50.00 -> 49.00 (-1.00), NOW FAILS
        c  60.00 -> no mark
        a  40.00 -> 55.00 (+15.00), NOW PASSES
        Changed: 3 of 5 students. Higher: 1. Lower: 1. Now passing: 1. Now failing: 1.
        Mean: 60.00 -> 58.00 (-2.00)
        ");
    }
}
