//! Parses the `adjustments.toml` of a class.

use schemars::JsonSchema;
use serde::Deserialize;

use super::source::{Source, parse, suggest};
use crate::diagnostic::Diagnostic;
use moulinette_model::adjustment::{Adjustment, Change, Choice, Decisions};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rules::AttemptRule;
use moulinette_model::scale::Scale;

/// Manual changes to the marks of a class: `adjustments.toml`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct AdjustmentsFile {
    /// The adjustments. Those of the same mark apply in this order.
    #[serde(default)]
    adjustment: Vec<AdjustmentTable>,
    /// Exceptions to the course's rule for attempts.
    #[serde(default)]
    choice: Vec<ChoiceTable>,
    /// Students whom the assignment does not count for.
    #[serde(default)]
    excuse: Vec<ExcuseTable>,
}

/// Takes the assignment out of one student's total for the term.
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

/// The attempt that counts for a `student` or a `team`, given by either `attempt` or `rule`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct ChoiceTable {
    /// The student's ID, as in grades.csv.
    student: Option<String>,
    /// The team's name. A choice for one of its members comes first.
    team: Option<String>,
    /// The number of the attempt, from 1.
    #[schemars(range(min = 1))]
    attempt: Option<u32>,
    /// The rule that replaces the course's.
    rule: Option<AttemptRule>,
}

/// A student whom the file may name.
#[derive(Debug, Clone, Copy)]
pub struct Member<'a> {
    /// The student's ID.
    pub id: &'a str,
    /// The team's name, or empty.
    pub team: &'a str,
    /// The number of attempts.
    pub attempts: usize,
}

/// Returns the adjustments and choices. They may name only the given students and exercises.
pub fn adjustments(
    path: &str,
    text: &str,
    members: &[Member<'_>],
    exercises: &[ExerciseId],
    scale: Scale,
) -> Result<Decisions, Vec<Diagnostic>> {
    parse(path, text, |file: AdjustmentsFile, source| {
        let mut decisions = Decisions::default();
        for (index, table) in file.adjustment.into_iter().enumerate() {
            let path = format!("adjustment.{index}");
            source.require_line(&format!("{path}.reason"), &table.reason);
            let attempt = table.attempt.map(|number| number as usize);
            let ids = find_either(
                members,
                [&table.student, &table.team],
                attempt,
                &path,
                source,
            );
            if let Some(id) = table.exercise.as_ref().filter(|id| !exercises.contains(id)) {
                let message = format!("{id} is not graded in this class");
                source.report(
                    &format!("{path}.exercise"),
                    message,
                    "write an exercise from grades.csv",
                );
            }
            if let Some(change) = change(&table, scale, &path, source) {
                for id in ids {
                    decisions
                        .adjustments
                        .entry(id.to_owned())
                        .or_default()
                        .push(Adjustment {
                            exercise: table.exercise.clone(),
                            attempt,
                            change,
                            reason: table.reason.clone(),
                        });
                }
            }
        }
        for (index, table) in file.choice.iter().enumerate() {
            let path = format!("choice.{index}");
            let is_repeat = |other: &ChoiceTable| {
                (&other.student, &other.team) == (&table.student, &table.team)
            };
            if file.choice[..index].iter().any(is_repeat) {
                source.report(
                    &path,
                    "there is a choice for them already",
                    "keep one of the two",
                );
            }
            add_choice(&mut decisions, table, members, &path, source);
        }
        source.require_unique(
            "excuse.*.student",
            file.excuse.iter().map(|table| &table.student),
        );
        for (index, table) in file.excuse.into_iter().enumerate() {
            source.require_line(&format!("excuse.{index}.reason"), &table.reason);
            find(
                members,
                "student",
                &table.student,
                None,
                &format!("excuse.{index}"),
                source,
            );
            decisions.excused.insert(table.student, table.reason);
        }
        Some(decisions)
    })
}

fn add_choice(
    decisions: &mut Decisions,
    table: &ChoiceTable,
    members: &[Member<'_>],
    path: &str,
    source: &mut Source<'_>,
) {
    let attempt = table.attempt.map(|number| number as usize);
    let choice = match (attempt, table.rule) {
        (Some(number), None) => Choice::Attempt(number),
        (None, Some(rule)) => Choice::Rule(rule),
        _ => {
            let remedy = "write `attempt = N`, or `rule = \"best\"` or `\"latest\"`";
            return source.report(path, "expected exactly one of `attempt` and `rule`", remedy);
        }
    };
    for id in find_either(
        members,
        [&table.student, &table.team],
        attempt,
        path,
        source,
    ) {
        if table.student.is_some() || !decisions.choices.contains_key(id) {
            decisions.choices.insert(id.to_owned(), choice);
        }
    }
}

/// Like [`find`], for a table that must name either a student or a team.
fn find_either<'a>(
    members: &[Member<'a>],
    student_and_team: [&Option<String>; 2],
    attempt: Option<usize>,
    path: &str,
    source: &mut Source<'_>,
) -> Vec<&'a str> {
    match student_and_team {
        [Some(id), None] => find(members, "student", id, attempt, path, source),
        [None, Some(team)] => find(members, "team", team, attempt, path, source),
        _ => {
            source.report(
                path,
                "expected exactly one of `student` and `team`",
                "say whom it is for",
            );
            Vec::new()
        }
    }
}

/// Returns the IDs of the students whose `key`, which is `student` or `team`, has this `name`.
/// Reports if there are none, or if one of them lacks the `attempt`.
fn find<'a>(
    members: &[Member<'a>],
    key: &str,
    name: &str,
    attempt: Option<usize>,
    path: &str,
    source: &mut Source<'_>,
) -> Vec<&'a str> {
    let name_of = |member: &Member<'a>| {
        if key == "team" {
            member.team
        } else {
            member.id
        }
    };
    let found = members
        .iter()
        .filter(|member| !name.is_empty() && name_of(member) == name);
    // An attempt concerns only the members who have uploads.
    let has_uploads = found.clone().any(|member| member.attempts > 0);
    let found = found.filter(|member| attempt.is_none() || !has_uploads || member.attempts > 0);
    match (found.clone().map(|member| member.attempts).min(), attempt) {
        (None, _) => {
            let remedy = suggest(
                name,
                members.iter().map(name_of),
                "write it as in grades.csv",
            );
            let message = format!("the class has no {key} `{name}`");
            source.report(&format!("{path}.{key}"), message, &remedy);
        }
        (Some(0), Some(_)) => source.report(
            &format!("{path}.attempt"),
            format!("`{name}` has no upload"),
            "remove this",
        ),
        (Some(count), Some(number)) if !(1..=count).contains(&number) => {
            let remedy =
                format!("write a number from 1 to {count}; the class page lists the attempts");
            source.report(
                &format!("{path}.attempt"),
                format!("`{name}` has no attempt {number}"),
                &remedy,
            );
        }
        _ => {}
    }
    found.map(|member| member.id).collect()
}

fn change(
    table: &AdjustmentTable,
    scale: Scale,
    path: &str,
    source: &mut Source<'_>,
) -> Option<Change> {
    match (table.points, table.mark) {
        (Some(points), None) => {
            source.require_range(
                &format!("{path}.points"),
                points,
                -f64::from(scale)..=scale.into(),
            );
            let change = if points < 0.0 {
                Change::Subtract
            } else {
                Change::Add
            };
            Some(change(Points::rounded(points.abs())))
        }
        (None, Some(mark)) => {
            source.require_range(
                &format!("{path}.mark"),
                mark,
                Points::ZERO..=scale.maximum(),
            );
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
        )
    }

    #[test]
    fn a_choice_for_a_student_overrides_that_for_the_team() {
        let valid =
            "[[choice]]\nstudent = 'alice'\nrule = 'best'\n[[choice]]\nteam = 'red'\nattempt = 2";
        assert_eq!(
            Vec::from_iter(parse(valid).unwrap().choices.into_values()),
            [Choice::Rule(AttemptRule::Best), Choice::Attempt(2)]
        );
        for (old, new, line) in [
            ("= 2", "= 3", 6),
            ("= 2", "= 0", 6),
            ("red", "blue", 5),
            ("team = 'red'", "student = 'alice'", 4),
            ("rule = 'best'", "", 1),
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
