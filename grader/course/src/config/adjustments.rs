//! Parses the `adjustments.toml` of a class.

use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Deserialize;

use super::dates::{Bound, DateValue};
use super::source::{Source, parse};
use crate::diagnostic::Diagnostic;
use moulinette_model::adjustment::{Adjustment, Change, ChosenTime, Decisions, Extension};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

mod members;

pub use members::Member;
use members::Subject;

/// Manual changes to the marks of a class: `adjustments.toml`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct AdjustmentsFile {
    /// The adjustments. Those of the same mark apply in this order.
    #[serde(default)]
    adjustment: Vec<AdjustmentTable>,
    /// The instructor's choices of the attempt that counts. They override the course's rule.
    #[serde(default)]
    choice: Vec<ChoiceTable>,
    /// Students whom the assignment does not count for.
    #[serde(default)]
    excuse: Vec<ExcuseTable>,
    /// Students who have more time.
    #[serde(default)]
    extension: Vec<ExtensionTable>,
}

/// Gives a `student` or a `team` more time, by either `days` or `due`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct ExtensionTable {
    /// The student's ID, as in grades.csv.
    student: Option<String>,
    /// In place of `student`: the name of a team, whose members all get the extension.
    team: Option<String>,
    /// The calendar days to add to the due date.
    #[schemars(range(min = 1, max = Extension::MAX_DAYS))]
    days: Option<u16>,
    /// The new due date.
    due: Option<DateValue>,
    /// The explanation, which the student sees.
    reason: String,
}

/// Excuses one student from the assignment. The student gets no mark.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct ExcuseTable {
    /// The student's ID, as in grades.csv.
    student: String,
    /// The explanation, which the student sees.
    reason: String,
}

/// A change to one mark, given by either `points` or `mark`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct AdjustmentTable {
    /// The student's ID, as in grades.csv.
    student: Option<String>,
    /// In place of `student`: the name of a team, whose members are all adjusted.
    team: Option<String>,
    /// The exercise to adjust. Without it, the overall mark is adjusted.
    exercise: Option<ExerciseId>,
    /// The number of the only attempt that this is for, as in grades.csv.
    #[schemars(range(min = 1))]
    attempt: Option<u32>,
    /// The number to add to the mark, on the course's scale. It may be negative.
    #[schemars(range(min = -1000, max = 1000))]
    points: Option<f64>,
    /// The mark that replaces the computed one, on the course's scale.
    #[schemars(extend("maximum" = 1000))]
    mark: Option<Points>,
    /// The explanation, which the student sees.
    reason: String,
}

/// The attempt that counts for a `student` or a `team`, the true time of an attempt, or the author of
/// an upload.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct ChoiceTable {
    /// The student's ID, as in grades.csv.
    student: Option<String>,
    /// The team's name. A choice for one of the team's members takes precedence over this choice.
    team: Option<String>,
    /// The number of the attempt, from 1. Without `submitted_at`, this attempt counts.
    #[schemars(range(min = 1))]
    attempt: Option<u32>,
    /// The true submission time of `attempt`, or else of the attempt that counts now. The course's
    /// rule then selects the attempt that counts.
    submitted_at: Option<DateValue>,
    /// In place of `attempt` and `submitted_at`: the name of an upload that is the work of `student`,
    /// although it does not match them.
    upload: Option<String>,
}

impl ChoiceTable {
    /// Returns what this choice decides. A student has one choice of an attempt, and one time for
    /// each attempt.
    fn subject(&self) -> impl PartialEq {
        let timed_attempt = self.submitted_at.as_ref().map(|_| self.attempt);
        (&self.student, &self.team, timed_attempt, &self.upload)
    }
}

/// Parses the instructor's decisions in `text`, the contents of the `adjustments.toml` at `path`:
/// adjustments of marks, choices of the attempt that counts, extensions, and excuses, which leave a
/// student without a mark.
///
/// The decisions may name only the given `members` (students) of the class and the given
/// `exercises`. Marks must fit on the `scale`, and a date without an offset needs a `zone`.
pub fn adjustments(
    path: &str,
    text: &str,
    members: &[Member<'_>],
    exercises: &[ExerciseId],
    scale: Scale,
    zone: Option<&TimeZone>,
) -> Result<Decisions, Vec<Diagnostic>> {
    parse(path, text, |file: AdjustmentsFile, source| {
        let mut reader = Reader {
            source,
            members,
            exercises,
            scale,
            decisions: Decisions::default(),
        };

        for (index, table) in file.adjustment.iter().enumerate() {
            reader.add_adjustment(table, &format!("adjustment.{index}"));
        }
        reader.add_choices(&file.choice, zone);
        reader.add_excuses(file.excuse);
        for (index, table) in file.extension.into_iter().enumerate() {
            reader.add_extension(table, &format!("extension.{index}"), zone);
        }

        Some(reader.decisions)
    })
}

/// Validates the tables of `adjustments.toml` against a class, and collects their decisions.
struct Reader<'a, 's> {
    source: &'a mut Source<'s>,
    members: &'a [Member<'a>],
    /// The exercises that are graded in the class.
    exercises: &'a [ExerciseId],
    scale: Scale,
    decisions: Decisions,
}

impl<'a> Reader<'a, '_> {
    /// Validates one `[[adjustment]]` of `adjustments.toml`, and records it for its student, or for
    /// each member of its team. `path` is the table's dotted key, such as `adjustment.0`, under
    /// which problems are reported to `self.source`.
    fn add_adjustment(&mut self, table: &AdjustmentTable, path: &str) {
        // The reason must be a single line that is not empty.
        self.source
            .require_line(&format!("{path}.reason"), &table.reason);

        // An adjustment may be for only one of the student's attempts, which must exist.
        let attempt = table.attempt.map(|number| number as usize);
        let ids = self.find_students(
            table.student.as_deref(),
            table.team.as_deref(),
            attempt,
            path,
        );

        if let Some(id) = &table.exercise
            && !self.exercises.contains(id)
        {
            self.source.report(
                &format!("{path}.exercise"),
                format!("{id} is not graded in this class"),
                "write an exercise from grades.csv",
            );
        }

        let Some(change) = parse_change(table, self.scale, path, self.source) else {
            return;
        };
        for id in ids {
            let adjustments = self.decisions.adjustments.entry(id.to_owned()).or_default();
            adjustments.push(Adjustment {
                exercise: table.exercise.clone(),
                attempt,
                change,
                reason: table.reason.clone(),
            });
        }
    }

    /// Records each `[[choice]]` of the attempt that counts, and reports a second choice for the
    /// same student or team.
    fn add_choices(&mut self, tables: &[ChoiceTable], zone: Option<&TimeZone>) {
        for (index, table) in tables.iter().enumerate() {
            let path = format!("choice.{index}");
            let is_repeated = tables[..index]
                .iter()
                .any(|earlier| earlier.subject() == table.subject());
            if is_repeated {
                let message = "there is a choice for them already";
                self.source.report(&path, message, "keep one of the two");
            }

            match (table.attempt, &table.submitted_at) {
                _ if table.upload.is_some() => self.validate_upload(table, &path),
                (_, Some(date)) => self.add_time(table, date, &path, zone),
                (Some(attempt), None) => self.add_choice(table, attempt as usize, &path),
                (None, None) => {
                    let remedy = "write `attempt` to count it, or `submitted_at` for its true time";
                    let message = "expected `attempt` or `submitted_at`";
                    self.source.report(&path, message, remedy);
                }
            }
        }
    }

    /// Records one `[[choice]]` of `adjustments.toml`, which says which of a student's attempts
    /// (uploads) counts. `path` is the table's dotted key, such as `choice.0`, under which problems
    /// are reported to `self.source`.
    ///
    /// A choice for a student wins over a choice for the student's team, whichever comes first in
    /// the file.
    fn add_choice(&mut self, table: &ChoiceTable, attempt: usize, path: &str) {
        let ids = self.find_students(
            table.student.as_deref(),
            table.team.as_deref(),
            Some(attempt),
            path,
        );
        let is_personal = table.student.is_some();
        for id in ids {
            if is_personal || !self.decisions.choices.contains_key(id) {
                self.decisions.choices.insert(id.to_owned(), attempt);
            }
        }
    }

    /// Validates the `[[choice]]` at `path`, which gives an upload to a student. The class reads such a
    /// choice itself, before the student has the attempt.
    fn validate_upload(&mut self, table: &ChoiceTable, path: &str) {
        self.find_students(table.student.as_deref(), None, None, path);
        if table.team.is_some() || table.attempt.is_some() || table.submitted_at.is_some() {
            let message = "a choice with `upload` has no other key than `student`";
            self.source
                .report(path, message, "write a second `[[choice]]`");
        }
    }

    /// Records the `[[choice]]` at `path`, which gives an attempt the time `date`.
    fn add_time(
        &mut self,
        table: &ChoiceTable,
        date: &DateValue,
        path: &str,
        zone: Option<&TimeZone>,
    ) {
        let attempt = table.attempt.map(|number| number as usize);
        let (student, team) = (table.student.as_deref(), table.team.as_deref());
        let ids = self.find_students(student, team, attempt, path);

        let date_path = format!("{path}.submitted_at");
        let Some(time) = date
            .clone()
            .resolve(&date_path, Bound::End, zone, self.source)
        else {
            return;
        };
        for id in ids {
            let times = self.decisions.times.entry(id.to_owned()).or_default();
            times.push(ChosenTime { attempt, time });
        }
    }

    /// Records each `[[excuse]]`, which leaves a student without a mark.
    /// A student may have only one excuse.
    fn add_excuses(&mut self, tables: Vec<ExcuseTable>) {
        let students = tables.iter().map(|table| &table.student);
        self.source.require_unique("excuse.*.student", students);

        for (index, table) in tables.into_iter().enumerate() {
            let path = format!("excuse.{index}");
            self.source
                .require_line(&format!("{path}.reason"), &table.reason);
            // This only reports an unknown student.
            Subject::Student(&table.student).find(self.members, None, &path, self.source);

            self.decisions.excused.insert(table.student, table.reason);
        }
    }

    /// Records the `[[extension]]` at `path`. A student may have only one extension.
    fn add_extension(&mut self, table: ExtensionTable, path: &str, zone: Option<&TimeZone>) {
        let source = &mut *self.source;
        source.require_line(&format!("{path}.reason"), &table.reason);
        if table.days.is_some() == table.due.is_some() {
            let remedy = "write `days` to add days, or `due` for a new date";
            source.report(path, "expected exactly one of `days` and `due`", remedy);
        }
        if let Some(days) = table.days {
            source.require_range(&format!("{path}.days"), days, 1..=Extension::MAX_DAYS);
        }

        let due_path = format!("{path}.due");
        let extension = Extension {
            days: table.days.unwrap_or(0),
            due: table
                .due
                .and_then(|date| date.resolve(&due_path, Bound::End, zone, source)),
            reason: table.reason,
        };

        for id in self.find_students(table.student.as_deref(), table.team.as_deref(), None, path) {
            let extensions = &mut self.decisions.extensions;
            if extensions
                .insert(id.to_owned(), extension.clone())
                .is_some()
            {
                let message = format!("`{id}` has an extension already");
                self.source
                    .report(path, message, "keep one, with the whole delay");
            }
        }
    }

    /// Returns the IDs of the students that a table of `adjustments.toml` names, by either
    /// `student` or `team`. `attempt` is the number of the attempt that the table names, if any.
    /// Problems are reported under `path`, the table's dotted key.
    fn find_students(
        &mut self,
        student: Option<&str>,
        team: Option<&str>,
        attempt: Option<usize>,
        path: &str,
    ) -> Vec<&'a str> {
        match Subject::from_keys(student, team, path, self.source) {
            Some(subject) => subject.find(self.members, attempt, path, self.source),
            None => Vec::new(),
        }
    }
}

/// Returns the change to a mark that an `[[adjustment]]` gives by either `points` or `mark`.
/// Returns `None` unless exactly one of these keys is set.
///
/// Problems, such as a value that does not fit on the `scale`, are reported to `source` under
/// `path`, the table's dotted key.
fn parse_change(
    table: &AdjustmentTable,
    scale: Scale,
    path: &str,
    source: &mut Source<'_>,
) -> Option<Change> {
    match (table.points, table.mark) {
        (Some(points), None) => {
            let maximum = f64::from(scale);
            source.require_range(&format!("{path}.points"), points, -maximum..=maximum);

            let amount = Points::rounded(points.abs());
            if points < 0.0 {
                Some(Change::Subtract(amount))
            } else {
                Some(Change::Add(amount))
            }
        }
        (None, Some(mark)) => {
            let allowed = Points::ZERO..=scale.maximum();
            source.require_range(&format!("{path}.mark"), mark, allowed);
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

    fn parse(text: &str) -> Result<Decisions, Vec<Diagnostic>> {
        let members = ["alice", "bob"].map(|id| Member {
            id,
            team: "red",
            attempts: 2,
        });
        adjustments(
            "",
            text,
            &members,
            &["ex00".parse().unwrap()],
            Scale::default(),
            Some(&TimeZone::UTC),
        )
    }

    #[test]
    fn an_extension_has_days_or_a_date_and_is_given_once() {
        let valid = "[[extension]]\nteam = 'red'\ndue = 2027-02-03\nreason = 'Why'\n";
        let due = parse(valid).unwrap().extensions["bob"].due.unwrap();
        assert_eq!(due.to_string(), "2027-02-03T23:59:59Z");

        for (old, new, line) in [
            ("2027-02-03", "'03/02/2027'", 3),
            ("due = 2027-02-03", "days = 0", 3),
            ("due = 2027-02-03", "", 1),
            ("due =", "days = 1\ndue =", 1),
            (
                "'Why'\n",
                "'Why'\n[[extension]]\nstudent = 'bob'\ndays = 1\nreason = 'Too'",
                5,
            ),
        ] {
            let problems = parse(&valid.replace(old, new)).unwrap_err();
            assert_eq!(problems[0].line(), line, "{new}");
        }
    }

    #[test]
    fn a_choice_for_a_student_overrides_that_for_the_team() {
        let valid =
            "[[choice]]\nstudent = 'alice'\nattempt = 1\n[[choice]]\nteam = 'red'\nattempt = 2";
        assert_eq!(
            Vec::from_iter(parse(valid).unwrap().choices.into_values()),
            [1, 2]
        );
        for (old, new, line) in [
            ("= 2", "= 3", 6),
            ("= 2", "= 0", 6),
            ("red", "blue", 5),
            ("team = 'red'", "student = 'alice'", 4),
            ("attempt = 1", "", 1),
        ] {
            assert_eq!(
                parse(&valid.replace(old, new)).unwrap_err()[0].line(),
                line,
                "{new}"
            );
        }
    }

    #[test]
    fn mistakes_are_located() {
        let valid =
            "[[adjustment]]\nstudent = 'alice'\nexercise = 'ex00'\npoints = -2.5\nreason = 'Why'";
        assert_eq!(
            parse(valid).unwrap().adjustments["alice"][0].change,
            Change::Subtract(Points::rounded(2.5))
        );
        for (old, new, line) in [
            ("alice", "alise", 2),
            ("student = 'alice'", "team = 'blue'", 2),
            ("student", "team = 'red'\nstudent", 1),
            ("ex00", "ex01", 3),
            ("-2.5", "nan", 4),
            ("points = -2.5", "mark = 101", 4),
            ("-2.5", "1\nmark = 1", 1),
            ("Why", " ", 5),
            ("reason = 'Why'", "", 1),
        ] {
            assert_eq!(
                parse(&valid.replace(old, new)).unwrap_err()[0].line(),
                line,
                "{new}"
            );
        }
    }
}
