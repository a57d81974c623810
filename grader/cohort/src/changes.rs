//! Finds the settings that differ between two states of a class.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};
use toml::{Table, Value};

use super::adjustments::ADJUSTMENTS;
use super::hand_marks::{self, HAND_MARKS};
use super::{Manifest, Student};
use moulinette_model::scale::Scale;

/// Values by the name of their setting.
type Values = BTreeMap<String, String>;

/// The source of the changes to a student's team, upload and dates.
pub(super) const ROSTER: &str = "roster";
/// The source of the changes that concern the class as a whole.
const CLASS: &str = "class";

/// A setting that has a new value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Change {
    /// A file's name, [`ROSTER`] or [`CLASS`].
    pub source: String,
    /// The setting within the source. For a student or a team, the name and a space come first.
    pub key: String,
    pub old: Option<String>,
    pub new: Option<String>,
}

impl Change {
    /// Returns the name under which earlier values are remembered.
    pub fn setting(&self) -> String {
        format!("{}: {}", self.source, self.key)
    }

    /// Returns whether this returns to a `superseded` value, or drops a void, a date or a decision.
    pub fn undoes(&self, superseded: &BTreeSet<(String, Option<String>)>) -> bool {
        let is_decision = [ROSTER, ADJUSTMENTS, HAND_MARKS].contains(&self.source.as_str())
            || self.key.starts_with("void.")
            || self.key.starts_with("late.exercises.")
            || self.key.ends_with(".due")
            || self.key.contains(".sections.");
        // The program and the compiler change on their own, and the language changes no mark.
        let is_chosen = self.source != CLASS || self.key == "assignment";
        is_chosen
            && ((is_decision && self.new.is_none())
                || superseded.contains(&(self.setting(), self.new.clone())))
    }

    /// Returns whether this is a setting of `student` or of their team.
    pub fn concerns(&self, student: &Student) -> bool {
        let names = [student.id.as_str(), &format!("team {}", student.team)];
        let is_about = |name: &&str| {
            self.key
                .strip_prefix(name)
                .is_some_and(|rest| rest.starts_with(' '))
        };
        [ROSTER, ADJUSTMENTS, HAND_MARKS].contains(&self.source.as_str())
            && names.iter().any(is_about)
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [old, new] = [&self.old, &self.new].map(|value| value.as_deref().unwrap_or("none"));
        write!(out, "{}: {old} -> {new}", self.setting())
    }
}

/// Returns the settings that differ.
pub(super) fn between(old: &Manifest, new: &Manifest) -> Vec<Change> {
    let mut changes = compare(CLASS, &class_values(old), &class_values(new));
    for (name, text) in new.rubrics.files() {
        changes.extend(in_rubric(name, old.rubrics.text(name), text, new));
    }
    if old.adjustments != new.adjustments {
        let [old, new] = [old, new].map(|manifest| adjustment_values(&manifest.adjustments));
        changes.extend(compare(ADJUSTMENTS, &old, &new));
    }
    if old.hand_marks != new.hand_marks {
        let [old, new] = [old, new].map(|manifest| hand_marks::values(&manifest.hand_marks));
        changes.extend(compare(HAND_MARKS, &old, &new));
    }
    let [old_names, new_names] = [old, new].map(|manifest| {
        let lines = manifest.roster.iter().flat_map(|roster| &roster.lines);
        BTreeMap::from_iter(lines.map(|line| (&line.student.id, line.upload.as_str())))
    });
    let old_students: BTreeMap<_, _> = old
        .students
        .iter()
        .map(|student| (&student.id, student))
        .collect();
    for student in &new.students {
        let Some(earlier) = old_students.get(&student.id) else {
            continue;
        };
        if let Some((before, after)) = old_names.get(&student.id).zip(new_names.get(&student.id)) {
            changes.extend(compare(
                ROSTER,
                &roster_values(earlier, before),
                &roster_values(student, after),
            ));
        }
        let kept = upload_names(new, student);
        for name in upload_names(old, earlier)
            .difference(&kept)
            .filter(|_| earlier.on_roster)
        {
            changes.push(Change {
                source: ROSTER.to_owned(),
                key: format!("{} is matched to", student.id),
                old: Some((*name).to_owned()),
                new: None,
            });
        }
        for (number, (before, after)) in (1..).zip(earlier.attempts.iter().zip(&student.attempts)) {
            let is_same = old.uploads[before.upload].key == new.uploads[after.upload].key;
            if is_same && before.submitted_at != after.submitted_at {
                changes.push(Change {
                    source: ROSTER.to_owned(),
                    key: format!("{} submitted_at of attempt {number}", student.id),
                    old: before.submitted_at.map(|time| time.to_string()),
                    new: after.submitted_at.map(|time| time.to_string()),
                });
            }
        }
    }
    changes
}

/// Returns the settings that differ between two texts of a rubric, and that matter to `class`.
pub(super) fn in_rubric(name: &str, old: &str, new: &str, class: &Manifest) -> Vec<Change> {
    if old == new || name == "concepts.toml" {
        return Vec::new();
    }
    let is_graded = |id: &str| {
        class
            .settings
            .exercises
            .keys()
            .any(|graded| graded.as_str() == id)
    };
    let [old, new] = [old, new].map(|text| {
        let mut table: Table = text.parse().unwrap_or_default();
        if let Some(Value::Array(assignments)) = table.get_mut("assignment") {
            assignments.retain(|assignment| {
                let exercises = assignment.get("exercises").and_then(Value::as_array);
                exercises
                    .into_iter()
                    .flatten()
                    .filter_map(Value::as_str)
                    .any(is_graded)
            });
        }
        let mut values = Values::new();
        flatten("", &table, &mut values);
        values.retain(|key, _| {
            let exercise = key
                .strip_prefix("weights.")
                .or(key.strip_prefix("late.exercises."));
            let is_for_term = key.starts_with("term.")
                || (key.starts_with("assignment.") && key.ends_with(".weight"));
            exercise.is_none_or(is_graded) && !is_for_term
        });
        values
    });
    compare(name, &old, &new)
}

/// Lists the adjustments that keep their numbers although the scale changes, a line for each.
pub(super) fn unconverted_adjustments(old: &Manifest, new: &Manifest) -> Vec<String> {
    let scales = [old, new].map(|manifest| {
        let table: Table = manifest
            .rubrics
            .text("course.toml")
            .parse()
            .unwrap_or_default();
        table
            .get("scale")
            .map_or_else(|| Scale::default().to_string(), show)
    });
    let [from, to] = &scales;
    if from == to {
        return Vec::new();
    }
    let [before, after] = [old, new].map(|manifest| adjustment_values(&manifest.adjustments));
    let line = |(key, effect): (&String, &String)| {
        let number = effect.split(',').next()?;
        let is_scaled =
            matches!(number.split_once(' '), Some(("mark" | "points", value)) if value != "0");
        let is_kept = before.get(key)?.split(',').next() == Some(number);
        (is_scaled && is_kept).then(|| format!("  {key}: {number}, out of {from} -> out of {to}"))
    };
    after.iter().filter_map(line).collect()
}

fn compare(source: &str, old: &Values, new: &Values) -> Vec<Change> {
    let keys: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let changes = keys.into_iter().map(|key| Change {
        source: source.to_owned(),
        key: key.clone(),
        old: old.get(key).cloned(),
        new: new.get(key).cloned(),
    });
    changes.filter(|change| change.old != change.new).collect()
}

/// Adds the values of `table` under dotted keys. Tables in an array go by name, not by position.
fn flatten(prefix: &str, table: &Table, values: &mut Values) {
    for (key, value) in table.iter().filter(|(key, _)| *key != "title") {
        match value {
            Value::Table(table) => flatten(&format!("{prefix}{key}."), table, values),
            Value::Array(items) if items.iter().all(Value::is_table) => {
                for (index, table) in items.iter().filter_map(Value::as_table).enumerate() {
                    let name = ["id", "name", "letter"]
                        .iter()
                        .find_map(|key| table.get(*key));
                    let name = name.map_or_else(|| index.to_string(), show);
                    flatten(&format!("{prefix}{key}.{name}."), table, values);
                }
            }
            value => drop(values.insert(format!("{prefix}{key}"), show(value))),
        }
    }
}

/// Formats a value so that `50` equals `50.0`, and a quoted date equals a bare one.
fn show(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Float(number) => number.to_string(),
        Value::Datetime(date) => date.to_string(),
        Value::Array(items) => format!(
            "[{}]",
            items.iter().map(show).collect::<Vec<_>>().join(", ")
        ),
        value => value.to_string(),
    }
}

fn class_values(manifest: &Manifest) -> Values {
    let settings = &manifest.settings;
    let mut values = Values::from([
        (
            "language of reports".to_owned(),
            format!("{:?}", manifest.language),
        ),
        ("compiler".to_owned(), settings.toolchain.clone()),
        ("version of moulinette".to_owned(), settings.grader.clone()),
    ]);
    values.extend(
        manifest
            .assignment
            .clone()
            .map(|name| ("assignment".to_owned(), name)),
    );
    let checks = settings.exercises.iter();
    values.extend(checks.map(|(id, digest)| (format!("checks of {id}"), digest.clone())));
    values
}

fn adjustment_values(text: &str) -> Values {
    let (file, mut values): (Table, _) = (text.parse().unwrap_or_default(), Values::new());
    for (kind, tables) in &file {
        let mut counts = BTreeMap::new();
        for table in tables.as_array().into_iter().flatten() {
            let field = |key| table.get(key).map(show);
            let team = field("team").map(|team| format!("team {team}"));
            let words = [
                field("student").or(team),
                field("exercise"),
                Some(kind.clone()),
            ];
            let mut key = words.into_iter().flatten().collect::<Vec<_>>().join(" ");
            // Each has a key of its own, so that dropping one of several is noticed.
            let count = counts.entry(key.clone()).or_insert(0);
            *count += 1;
            if *count > 1 {
                key += &format!(" {count}");
            }
            let effect = ["mark", "points", "attempt", "rule"]
                .map(|key| Some(format!("{key} {}", field(key)?)));
            let effect = effect
                .into_iter()
                .flatten()
                .reduce(|first, second| format!("{first}, {second}"));
            values.insert(key, effect.unwrap_or_else(|| "granted".to_owned()));
        }
    }
    values
}

fn upload_names<'a>(manifest: &'a Manifest, student: &Student) -> BTreeSet<&'a str> {
    let uploads = student
        .attempts
        .iter()
        .map(|attempt| &manifest.uploads[attempt.upload]);
    uploads.map(|upload| upload.name.as_str()).collect()
}

/// `upload` is the student's cell in the roster's column of that name.
fn roster_values(student: &Student, upload: &str) -> Values {
    let days = Some(student.extension_days).filter(|days| *days > 0);
    let values = [
        ("team", student.team.clone()),
        ("section", student.section.clone()),
        ("upload", upload.to_owned()),
        (
            "extension_days",
            days.map(|days| days.to_string()).unwrap_or_default(),
        ),
        (
            "due",
            student.due.map(|due| due.to_string()).unwrap_or_default(),
        ),
    ];
    let values = values.into_iter().filter(|(_, value)| !value.is_empty());
    values
        .map(|(key, value)| (format!("{} {key}", student.id), value))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rubrics_are_compared_by_meaning() {
        let mut class = Manifest::default();
        class
            .settings
            .exercises
            .insert("ex00".parse().unwrap(), String::new());
        let old = "pass_mark = 50\nweights = { ex00 = 2, ex01 = 2 }\nlate.due = '2027-01-31'
            letter = [{ letter = 'A', from = 90 }, { letter = 'F', from = 0 }]
            assignment = [{ name = 'other', exercises = ['ex01'], due = 2027-01-01 }]";
        let new = "pass_mark = 50.0 # The same.\nweights = { ex00 = 3 }\nlate.due = 2027-01-31
            letter = [{ letter = 'F', from = 0 }, { letter = 'A', from = 85 }]";
        let changes = in_rubric("course.toml", old, new, &class);
        assert_eq!(
            Vec::from_iter(changes.iter().map(Change::to_string)),
            [
                "course.toml: letter.A.from: 90 -> 85",
                "course.toml: weights.ex00: 2 -> 3"
            ]
        );
    }
}
