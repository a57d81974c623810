//! Describes the differences between the old and the new marks of a class.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{escape, sanitize, view};

use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_score::scorecard::{Scorecard, State};

/// Maximum number of exercises that are named on a student's line.
const MAX_EXERCISES: usize = 5;

/// The overall mark and the exercises' marks of a scorecard. These are small enough to keep in
/// memory for a whole class.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The overall mark, or its lower bound if the mark is provisional.
    pub overall: Option<Points>,
    /// The upper bound, if the mark is provisional.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<Points>,
    letter: Option<String>,
    passed: bool,
    /// The marks of the exercises.
    pub exercises: BTreeMap<ExerciseId, Points>,
}

impl Marks {
    /// Returns the exercises whose marks differ from those of `other`.
    pub fn changed_exercises<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = &'a ExerciseId> {
        let ids = BTreeSet::from_iter(self.exercises.keys().chain(other.exercises.keys()));
        ids.into_iter()
            .filter(|id| self.exercises.get(id) != other.exercises.get(id))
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

/// Compares the old and the new marks of the same students, which are keyed by student ID.
///
/// Returns a text that lists the students whose marks differ, largest loss first, and then counts
/// of the changes and the change of the mean. `reasons` may have the cause of a student's change.
///
/// Only the `members` of the class count in the figures. The other IDs are those of unmatched
/// uploads, and of students who have left.
pub fn classes(
    old: &BTreeMap<String, Marks>,
    new: &BTreeMap<String, Marks>,
    reasons: &BTreeMap<String, String>,
    members: &BTreeSet<String>,
) -> String {
    let mut lines = Vec::new();
    let mut changes = Vec::new();
    for (id, before) in old {
        let after = &new[id];
        if before != after {
            changes.push(MarkChange {
                id: escape::line(id),
                is_member: members.contains(id),
                before,
                after,
                gain: gain(before.overall, after.overall).unwrap_or(0.0),
            });
        }
    }
    changes.sort_by(|a, b| a.gain.total_cmp(&b.gain));

    let id_widths = changes.iter().map(|change| change.id.chars().count());
    let width = id_widths.max().unwrap_or(0);
    for MarkChange {
        id, before, after, ..
    } in &changes
    {
        let mut line = format!("{id:width$}  {}", describe_mark_change(before, after));
        line += &list_changed_exercises(before, after);
        if let Some(reason) = reasons.get(id) {
            line += &format!("  because: {reason}");
        }
        lines.push(line);
    }

    let listed = changes.len();
    changes.retain(|change| change.is_member);
    let mut totals = totals(&changes, members.len());
    if listed > changes.len() {
        totals += &format!(" Unmatched or removed: {}.", listed - changes.len());
    }
    lines.push(totals);
    lines.extend(describe_mean_change(old, new, members));

    sanitize(&lines.join("\n"))
}

/// A student who is in both classes, with different marks.
struct MarkChange<'a> {
    /// The student's ID, escaped for display.
    id: String,
    is_member: bool,
    before: &'a Marks,
    after: &'a Marks,
    /// The change of the overall mark; 0 if the old or the new mark is missing.
    gain: f64,
}

/// Counts the marks that rose, fell and crossed the pass mark, as one line.
fn totals(changes: &[MarkChange<'_>], class_size: usize) -> String {
    let higher = changes.iter().filter(|change| change.gain > 0.0).count();
    let lower = changes.iter().filter(|change| change.gain < 0.0).count();

    let mut now_passing = 0;
    let mut now_failing = 0;
    for change in changes {
        match crossing(change.before, change.after) {
            Some(Crossing::NowPasses) => now_passing += 1,
            Some(Crossing::NowFails) => now_failing += 1,
            None => {}
        }
    }

    format!(
        "Changed: {} of {}. Higher: {higher}. Lower: {lower}. \
         Newly passing: {now_passing}. Newly failing: {now_failing}.",
        changes.len(),
        view::count(class_size, "student")
    )
}

/// Describes the change of the overall mark, as in `48.00 -> 52.00 (+4.00), F -> E, NOW PASSES`.
fn describe_mark_change(old: &Marks, new: &Marks) -> String {
    let mut text = format_mark_change(old.overall, new.overall);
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

    match crossing(old, new) {
        Some(Crossing::NowPasses) => text + ", NOW PASSES",
        Some(Crossing::NowFails) => text + ", NOW FAILS",
        None => text,
    }
}

/// Names the exercises whose marks changed, or counts them if there are many.
fn list_changed_exercises(old: &Marks, new: &Marks) -> String {
    let ids: Vec<_> = old.changed_exercises(new).map(ExerciseId::as_str).collect();
    match ids.len() {
        0 => String::new(),
        1..=MAX_EXERCISES => format!("  [{}]", ids.join(" ")),
        count => format!("  [{count} exercises]"),
    }
}

/// The direction in which a mark crossed the pass mark.
enum Crossing {
    NowPasses,
    NowFails,
}

/// Returns whether a student now passes or now fails, or `None` if that has not changed. A missing
/// mark does not count as a failure, and neither does the lower bound of a provisional mark.
fn crossing(old: &Marks, new: &Marks) -> Option<Crossing> {
    let has_both_marks = old.overall.is_some() && new.overall.is_some();
    if !has_both_marks || old.passed == new.passed {
        return None;
    }

    if new.passed {
        Some(Crossing::NowPasses)
    } else if new.at_most.is_none() {
        Some(Crossing::NowFails)
    } else {
        None
    }
}

fn gain(old: Option<Points>, new: Option<Points>) -> Option<f64> {
    Some(new?.number() - old?.number())
}

/// Formats a change of mark as `48.00 -> 52.00 (+4.00)`.
fn format_mark_change(old: Option<Points>, new: Option<Points>) -> String {
    let mut text = format!("{} -> {}", mark_text(old), mark_text(new));
    if let Some(gain) = gain(old, new) {
        text += &format!(" ({gain:+.2})");
    }
    text
}

fn mark_text(mark: Option<Points>) -> String {
    match mark {
        Some(mark) => format!("{:.2}", mark.number()),
        None => "no mark".to_owned(),
    }
}

/// Describes how the mean moves for the `members` who have both an old and a new mark, if any do.
fn describe_mean_change(
    old: &BTreeMap<String, Marks>,
    new: &BTreeMap<String, Marks>,
    members: &BTreeSet<String>,
) -> Option<String> {
    let mut before = Vec::new();
    let mut after = Vec::new();
    for id in members {
        if let (Some(old_mark), Some(new_mark)) = (old[id].overall, new[id].overall) {
            before.push(old_mark);
            after.push(new_mark);
        }
    }

    let compared = before.len();
    let old_mean = view::mean(before.into_iter())?;
    let new_mean = view::mean(after.into_iter())?;
    let mut line = format!(
        "Mean: {}",
        format_mark_change(Some(old_mean), Some(new_mean))
    );
    if compared < members.len() {
        let students = view::count(compared, "student");
        line += &format!(", for the {students} with a mark both before and after");
    }
    Some(line)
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
            ["a", "b", "c", "d", "e"],
            [Some(55.0), Some(49.0), None, Some(70.0), None],
        );
        let members = old.keys().cloned().collect();
        insta::assert_snapshot!(classes(&old, &new, &BTreeMap::new(), &members), @r"
        b  50.00 -> 49.00 (-1.00), NOW FAILS
        c  60.00 -> no mark
        e  80.00 -> no mark
        a  40.00 -> 55.00 (+15.00), NOW PASSES
        Changed: 4 of 5 students. Higher: 1. Lower: 1. Newly passing: 1. Newly failing: 1.
        Mean: 53.33 -> 58.00 (+4.67), for the 3 students with a mark both before and after
        ");
    }
}
