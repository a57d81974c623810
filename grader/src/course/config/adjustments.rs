//! Parses the `adjustments.toml` of a class.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::source::{Source, parse, suggest};
use crate::course::diagnostic::Diagnostic;
use crate::model::adjustment::{Adjustment, Change};
use crate::model::ids::ExerciseId;
use crate::model::points::Points;

/// Manual changes to the marks of a class: `adjustments.toml`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct AdjustmentsFile {
    /// The adjustments. Those of the same mark apply in this order.
    #[serde(default)]
    adjustment: Vec<AdjustmentTable>,
}

/// A change to one mark, given by either `points` or `mark`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct AdjustmentTable {
    /// The student's ID, as in grades.csv.
    student: String,
    /// The exercise to adjust. Without it, the overall mark is adjusted.
    exercise: Option<ExerciseId>,
    /// Points to add, from -100 to 100.
    points: Option<f64>,
    /// The mark that replaces the computed one, from 0 to 100.
    mark: Option<Points>,
    /// The explanation, which the student sees.
    reason: String,
}

/// Returns the adjustments by student. They may name only the given students and exercises.
pub fn adjustments(
    path: &str,
    text: &str,
    students: &[&str],
    exercises: &[ExerciseId],
) -> Result<BTreeMap<String, Vec<Adjustment>>, Vec<Diagnostic>> {
    parse(path, text, |file: AdjustmentsFile, source| {
        let mut by_student: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (index, table) in file.adjustment.into_iter().enumerate() {
            let path = format!("adjustment.{index}");
            source.require_line(&format!("{path}.reason"), &table.reason);
            if !students.contains(&table.student.as_str()) {
                let remedy = suggest(&table.student, students, "write an ID from grades.csv");
                let message = format!("the class has no submission by `{}`", table.student);
                source.report(&format!("{path}.student"), message, &remedy);
            }
            if let Some(id) = table.exercise.as_ref().filter(|id| !exercises.contains(id)) {
                let message = format!("{id} is not graded in this class");
                source.report(
                    &format!("{path}.exercise"),
                    message,
                    "write an exercise from grades.csv",
                );
            }
            if let Some(change) = change(&table, &path, source) {
                let (exercise, reason) = (table.exercise, table.reason);
                by_student.entry(table.student).or_default().push(Adjustment {
                    exercise,
                    change,
                    reason,
                });
            }
        }
        Some(by_student)
    })
}

fn change(table: &AdjustmentTable, path: &str, source: &mut Source<'_>) -> Option<Change> {
    match (table.points, table.mark) {
        (Some(points), None) => {
            source.require_range(&format!("{path}.points"), points, -100.0..=100.0);
            let change = if points < 0.0 { Change::Subtract } else { Change::Add };
            Some(change(Points::rounded(points.abs())))
        }
        (None, Some(mark)) => {
            source.require_range(&format!("{path}.mark"), mark, Points::ZERO..=Points::FULL);
            Some(Change::Set(mark))
        }
        _ => {
            let remedy = "write `points` to add or subtract, or `mark` to replace the mark";
            source.report(path, "expected exactly one of `points` and `mark`", remedy);
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistakes_are_located() {
        let valid = "[[adjustment]]\nstudent = 'alice'\nexercise = 'ex00'\npoints = -2.5\nreason = 'Why'";
        let parse = |text: &str| adjustments("", text, &["alice"], &["ex00".parse().unwrap()]);
        assert_eq!(
            parse(valid).unwrap()["alice"][0].change,
            Change::Subtract(Points::rounded(2.5))
        );
        for (old, new, line) in [
            ("alice", "alise", 2),
            ("ex00", "ex01", 3),
            ("-2.5", "nan", 4),
            ("points = -2.5", "mark = 101", 4),
            ("-2.5", "1\nmark = 1", 1),
            ("Why", " ", 5),
            ("reason = 'Why'", "", 1),
        ] {
            assert_eq!(parse(&valid.replace(old, new)).unwrap_err()[0].line(), line, "{new}");
        }
    }
}
