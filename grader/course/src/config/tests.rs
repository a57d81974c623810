//! Tests of parsing and validating the course's TOML files.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{course, exercise, rubric};
use crate::diagnostic::Diagnostic;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::{Exercise, Network};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rubric::{Rubric, Rule};
use moulinette_model::rules::CourseRules;

mod edits;
mod slips;
mod verdict_rules;

const EXERCISE: &str = r#"id = "ex07"
title = "Tracing"
summary = "Traces réparties"
entry = "src/lib.rs"
crates = ["serde", "tokio"]
network = "loopback"

[limits]
cpu_ms = 4000
memory_mib = 256
output_kib = 64
threads = 16

[[requirement]]
id = "R1"
text = "Un identifiant est non nul."
concepts = ["5.4.7.a", "5.4.7.ab"]

[[budget]]
id = "parse-growth"
requirement = "R1"
workload = "parse"
kind = "growth"
sizes = [64, 256, 1024]

[[budget]]
id = "parse-time"
requirement = "R1"
workload = "parse"
kind = "time"
size = 1024
"#;

const RUBRIC: &str = r#"exercise = "ex07"

[[criterion]]
id = "ids"
title = "Identifiants"
points = 60.5
checks = ["spec/test_ids", "hidden/ids_are_not_zero"]
weights = { "hidden/ids_are_not_zero" = 2.0 }
rule = "all-or-nothing"

[[criterion]]
id = "cost"
title = "Coût"
points = 39.5
checks = ["budget/parse-growth"]

[[criterion]]
id = "extra"
title = "Extra"
points = 5
checks = ["budget/parse-time"]
bonus = true

[penalties]
missing_docs = { each = 0.5, cap = 5 }
policy = { each = 5, cap = 20 }
"#;

const COURSE: &str = r#"pass_mark = 50
time_zone = "Europe/Paris"
letter = [{ letter = "P", from = 60 }, { letter = "F", from = 0 }]
weights = { ex07 = 2 }
penalties.warning = { each = 1, cap = 9 }
late = { grace_minutes = 30, percent_per_day = 10, max_days = 7, floor = 30 }
critical_cap = 55
[[assignment]]
name = "first"
exercises = ["ex07"]
release = 2027-01-18
due = 2027-01-31

[[assignment]]
name = "resit"
exercises = ["ex07"]
due = "2027-06-30T12:00"
"#;

fn id() -> ExerciseId {
    "ex07".parse().expect("an id")
}

fn read_exercise(text: &str) -> Result<Exercise, Vec<Diagnostic>> {
    let crates: BTreeSet<String> = ["serde", "serde_json", "tokio"].map(str::to_owned).into();
    exercise("exercises/ex07/exercise.toml", text, &id(), &crates)
}

fn read_rubric(text: &str) -> Result<Rubric, Vec<Diagnostic>> {
    let checks = [
        ("spec/test_ids", "R1"),
        ("hidden/ids_are_not_zero", "R1 R2"),
        ("budget/parse-growth", "R2 R1"),
        ("budget/parse-time", "R2"),
    ];
    let checks = checks.map(|(id, requirements)| {
        CheckInfo::new(
            id.parse().unwrap(),
            requirements.split(' ').map(str::to_owned).collect(),
            String::new(),
        )
    });
    rubric(
        "rubrics/ex07.toml",
        text,
        &id(),
        &checks,
        &read_course(COURSE)?,
    )
}

fn read_course(text: &str) -> Result<CourseRules, Vec<Diagnostic>> {
    course("rubrics/course.toml", text, &["ex07".to_owned()])
}

/// Applies each `(from, to, message)` separately, and expects the message on the edited line.
fn assert_rejected<T>(
    text: &str,
    read: fn(&str) -> Result<T, Vec<Diagnostic>>,
    edits: &[(&str, &str, &str)],
) {
    for (from, to, message) in edits {
        let line = text[..text.find(from).expect(from)].matches('\n').count() + 1;
        let problems = read(&text.replacen(from, to, 1)).err().expect(to);
        let matches = |problem: &Diagnostic| {
            problem.line() == line
                && format!("{}; {}", problem.message, problem.remedy).contains(message)
        };
        assert!(problems.iter().any(matches), "{to}: {problems:#?}");
    }
}

#[test]
fn invalid_prepared_deductions_are_rejected() {
    let text = "exercise = 'ex07'
        [[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 80\nchecks = ['*']\n# Checks only
        [[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 20\nmanual = true
        [[criterion.deduction]]\nid = 'names'\npoints = 3\ntext = 'Unclear'\nnote = 'Once'
        [[criterion.deduction]]\nid = 'tests'\npoints = 2\ntext = 'Good'\nbonus = true";
    assert!(read_rubric(text).unwrap().criteria()[1].deductions[1].bonus);

    let edits = [
        ("id = 'tests'", "id = 'names'", "duplicate value"),
        ("id = 'tests'", "id = 'a/b'", "invalid deduction ID"),
        ("points = 3", "points = 21", "from 0 to 20"),
        ("points = 3", "points = -3", "negative"),
        ("text = 'Good'", "text = ' '", "the text is empty"),
        ("note = 'Once'", "notes = 'Once'", "did you mean `note`"),
        ("# Checks only", "note = 'No'", "marked by hand"),
    ];
    assert_rejected(text, read_rubric, &edits);
}

#[test]
fn an_exercise_is_read_as_it_is_written() {
    let read = read_exercise(EXERCISE).expect("valid");
    assert_eq!(read.network, Network::Loopback);
    assert!(!read.generated && !read.optimised);

    let generating = EXERCISE.replacen("[limits]", "generated = true\n\n[limits]", 1);
    assert!(read_exercise(&generating).expect("valid").generated);

    let optimised = EXERCISE.replacen("[limits]", "optimised = true\n\n[limits]", 1);
    assert!(read_exercise(&optimised).expect("valid").optimised);
    assert_eq!(read.limits.threads, 16);
    assert_eq!(read.requirements[0].concepts, ["5.4.7.a", "5.4.7.ab"]);
    assert_eq!(
        (read.budgets[0].sizes.len(), read.budgets[1].size,),
        (3, Some(1024))
    );
    // The published schema describes this very file.
    assert_eq!(
        toml::from_str::<Exercise>(EXERCISE).expect("the schema's shape"),
        read
    );
}

#[test]
fn a_rubric_is_read_as_it_is_written() {
    let read = read_rubric(RUBRIC).expect("valid");
    let [ids, cost, extra] = read.criteria() else {
        panic!("three criteria")
    };

    assert_eq!(
        (ids.rule, ids.checks[1].1.number()),
        (Rule::AllOrNothing, 2.0)
    );
    assert_eq!(cost.possible(), Points::rounded(39.5));
    assert_eq!((extra.bonus, read.bonus()), (true, Points::rounded(5.0)));
    assert_eq!(read.penalties().policy.cap, Points::rounded(20.0));
    assert_eq!(
        read.penalties().warning.cap,
        Points::rounded(9.0),
        "the course default"
    );
}

#[test]
fn exercise_errors_name_their_line() {
    assert_rejected(
        EXERCISE,
        read_exercise,
        &[
            ("[limits]", "[limits", "correct the TOML"),
            ("network", "title", "duplicate key"),
            ("summary", "sumary", "did you mean `summary`"),
            ("threads", "files", "valid keys: `"),
            ("workload", "worklod", "did you mean `workload`"),
            ("= 256", "= 1.5", "expected a whole number"),
            ("= 256", "= 99999", "from 16 to 4096"),
            ("4000", "-1", "invalid value"),
            ("ex07", "ex08", "folder name"),
            ("ex07", "7 up", "invalid exercise ID"),
            ("Tracing", "", "one line"),
            ("src/lib", "src/../lib", "inside the crate"),
            ("tokio", "serde-json", "did you mean `serde_json`"),
            ("tokio", "serde", "duplicate"),
            ("loopback", "internet", "`loopback`"),
            ("R1", "1", "invalid requirement ID"),
            ("5.4.7.ab", " ", "expected one line"),
            ("5.4.7.ab", "5.4.7.a", "duplicate"),
            ("ment = \"R1", "ment = \"R9", "unknown requirement"),
            ("64, 256", "64, 64", "increasing"),
            ("parse-time", "parse-growth", "duplicate"),
            ("parse-time", "parse time", "invalid budget ID"),
            ("size = 1024", "size = 0", "out of range"),
            ("\"growth\"", "\"time\"", "needs a `size`"),
        ],
    );
}

#[test]
fn rubric_errors_name_their_line() {
    assert_rejected(
        RUBRIC,
        read_rubric,
        &[
            ("ex07", "ex08", "file name"),
            ("60.5", "-1", "negative"),
            ("60.5", "60,5", "write decimals as `2.5`"),
            ("60.5", "33.333", "two decimals"),
            ("2.0", "nan", "finite"),
            ("2.0", "-1", "negative"),
            ("cost", "ids", "duplicate criterion"),
            ("extra", "Extra marks", "invalid criterion ID"),
            ("test_ids", "test_id", "did you mean `spec/test_ids`"),
            ("spec/test_ids", "R9", "matches no check"),
            ("budget/parse-growth", "spec/test_ids", "already belongs"),
            ("\"budget/parse-time\"", "", "no checks"),
            ("{ \"hidden", "{ \"budget", "of this criterion"),
            ("{ \"h", "{ \"s*\" = 2, \"sp*\" = 3, \"h", "conflicting"),
            ("each = 5, ", "", "missing field `each`"),
            ("each = 5", "eachh = 5", "did you mean `each`"),
        ],
    );
}

#[test]
fn a_table_in_place_of_a_list_is_explained() {
    let problems = read_course("[assignment]\nname = 'hw'\n").unwrap_err();
    assert!(format!("{problems:?}").contains("two brackets"));
}

#[test]
fn a_mistyped_selector_is_one_error() {
    let rubric = RUBRIC.replace("\"budget/parse-time\"", "\"budgets/*\"");
    assert_eq!(read_rubric(&rubric).unwrap_err().len(), 1);
}

#[test]
fn course_errors_name_their_line() {
    assert_rejected(
        COURSE,
        read_course,
        &[
            ("50", "101", "out of range"),
            ("Paris", "Pariss", "did you mean `Europe/Paris`"),
            ("\"F\"", "\"P\"", "twice"),
            ("from = 0", "from = 70", "highest mark down"),
            ("from = 0", "from = 10", "`from = 0`"),
            ("ex07 =", "ex08 =", "no exercise"),
            ("= 10", "= nan", "out of range"),
            ("floor", "flor", "did you mean `floor`"),
            ("\"ex07\"", "\"ex08\"", "no exercise"),
            ("resit", "first", "duplicate"),
            ("2027-01-31", "2027-01-01", "before its release"),
            ("2027-01-31", "\"soon\"", "incomplete date"),
            (
                "2027-01-31",
                "2027-01-31T18:00:00.0000000001",
                "cannot be represented",
            ),
            ("2027-01-31", "2027-03-28T02:30:00", "clocks change"),
            ("50", "10\nscale = 20", "could be a mark out of 20"),
            ("critical_cap = 55", "scale = 0", "not a scale"),
        ],
    );
}

#[test]
fn misplaced_keys_are_told_where_they_belong() {
    assert_rejected(
        COURSE,
        read_course,
        &[
            (
                "release = 2027-01-18",
                "scale = 20",
                "`scale` belongs at the top",
            ),
            (
                "release = 2027-01-18",
                "floor = 20",
                "`floor` belongs in `[assignment.late]` or in `[late]`",
            ),
            (
                "critical_cap = 55",
                "due = 2027-01-31",
                "in `[[assignment]]` or in `[late]`",
            ),
            (
                "critical_cap = 55",
                "critical = []",
                "in the rubric of an exercise, at the top",
            ),
            ("ex07 = 2", "scale = 20", "`scale` belongs at the top"),
            (
                "ex07 = 2",
                "time_zone = 'UTC'",
                "`time_zone` belongs at the top",
            ),
        ],
    );
    assert_rejected(
        RUBRIC,
        read_rubric,
        &[
            (
                "bonus = true",
                "critical = []",
                "`critical` belongs at the top",
            ),
            ("bonus = true", "pass_mark = 50", "belongs in course.toml"),
            ("bonus = true", "'budget/parse-time' = 2", "[budget_limits]"),
            (
                "bonus = true",
                "cpu_ms = 50",
                "in exercise.toml, in `[limits]`",
            ),
        ],
    );
}

/// Sets each number of `text` to the bounds in its schema, and just outside them.
fn assert_ranges<F: schemars::JsonSchema, T>(
    text: &str,
    read: fn(&str) -> Result<T, Vec<Diagnostic>>,
) {
    fn numbers(value: &Value, schema: &Value, pointer: &str) -> Vec<(String, Value)> {
        let below = |key: &str, value, schema| {
            numbers(
                value,
                schema,
                &format!("{pointer}/{}", key.replace('/', "~1")),
            )
        };
        let entries = schema["patternProperties"]
            .as_object()
            .and_then(|it| it.values().next());
        let entries = entries.unwrap_or(&schema["additionalProperties"]);
        match value {
            Value::Number(_) => vec![(pointer.to_owned(), schema.clone())],
            Value::Array(items) => (items.iter().enumerate())
                .flat_map(|(at, item)| below(&at.to_string(), item, &schema["items"]))
                .collect(),
            Value::Object(table) => (table.iter())
                .flat_map(|(key, value)| {
                    below(key, value, schema["properties"].get(key).unwrap_or(entries))
                })
                .collect(),
            _ => Vec::new(),
        }
    }
    let file: Value = toml::from_str(text).unwrap();
    for (pointer, schema) in numbers(&file, &super::keys::schema::<F>(), "") {
        let least = match schema["minimum"].as_f64() {
            Some(minimum) => minimum.ceil() as i64,
            None => schema["exclusiveMinimum"].as_i64().expect(&pointer) + 1,
        };
        let most = schema["maximum"].as_f64().expect(&pointer) as i64;

        for number in [least - 1, least, most, most + 1] {
            let mut file = file.clone();
            *file.pointer_mut(&pointer).unwrap() = number.into();
            let problems = read(&toml::to_string(&file).unwrap())
                .err()
                .unwrap_or_default();
            let is_in_range = (least..=most).contains(&number);
            let is_refused = problems
                .iter()
                .any(|it| !is_in_range || it.message.contains("out of range"));
            assert_eq!(
                is_refused, !is_in_range,
                "{pointer} = {number}: {problems:#?}"
            );
        }
    }
}

#[test]
fn schemas_have_the_ranges_that_are_enforced() {
    let undated = COURSE.split("[[assignment]]").next().unwrap();
    assert_ranges::<super::CourseFile, _>(&format!("scale = 20\n{undated}"), read_course);
    assert_ranges::<super::RubricFile, _>(&format!("critical_cap = 40\n{RUBRIC}"), read_rubric);
    assert_ranges::<Exercise, _>(EXERCISE, read_exercise);
}

#[test]
fn a_new_test_is_told_to_name_a_requirement_if_the_rubric_selects_by_requirement() {
    let checks = [("spec/old", vec!["R2".to_owned()]), ("spec/new", vec![])];
    let checks =
        checks.map(|(id, names)| CheckInfo::new(id.parse().unwrap(), names, String::new()));
    let rules = read_course(COURSE).unwrap();

    for (selector, is_suggested) in [("R2", true), ("spec/old", false)] {
        let text = format!(
            "exercise = 'ex07'
            criterion = [{{ id = 'all', title = 'All', points = 1, checks = ['{selector}'] }}]"
        );
        let errors = rubric("", &text, &id(), &checks, &rules).unwrap_err();
        assert_eq!(errors[0].remedy.contains("`/// R2: "), is_suggested);
    }
}

#[test]
fn errors_across_tables_are_reported() {
    let rubric = |from, to| {
        read_rubric(&RUBRIC.replace(from, to))
            .unwrap_err()
            .remove(0)
            .message
    };
    assert_eq!(
        rubric("\"spec/test_ids\", ", ""),
        "no criterion selects `spec/test_ids`"
    );

    let course = |from, to| {
        read_course(&COURSE.replace(from, to))
            .unwrap_err()
            .remove(0)
            .message
    };
    assert_eq!(course("late =", "#"), "a due date needs a late policy");
    assert!(
        read_course(&format!(
            "hidden_results = 'after-due'\n{}",
            COURSE.replace("\ndue", "\n#")
        ))
        .is_err()
    );
    assert_eq!(course("time_zone", "#"), "invalid or incomplete date");
}

#[test]
fn the_most_specific_selector_wins() {
    let text = RUBRIC
        .replace(r#""spec/test_ids", "hidden/ids_are_not_zero""#, "'R1'")
        .replace("hidden/ids_are_not_zero", "hidden/*");
    for (cost, extra) in [("R2", "*-time"), ("budget/*", "budget/parse-time")] {
        let text = text
            .replace("budget/parse-growth", cost)
            .replace("budget/parse-time", extra);
        assert_eq!(read_rubric(&text).unwrap(), read_rubric(RUBRIC).unwrap());
    }
}

#[test]
fn dropping_checks_rescales_the_rest() {
    let rubric = read_rubric(RUBRIC).unwrap();
    let ids = [
        "hidden/ids_are_not_zero",
        "spec/test_ids",
        "budget/parse-growth",
    ]
    .map(|id| id.parse().unwrap());
    let points = |count: usize| -> Option<Vec<f64>> {
        Some(
            rubric
                .without(&ids[..count])?
                .criteria()
                .iter()
                .map(|criterion| criterion.possible().number())
                .collect(),
        )
    };

    assert_eq!(rubric.without(&[]).as_ref(), Some(&rubric));
    assert_eq!(points(1), Some(vec![33.8, 66.2, 5.0]));
    assert_eq!(points(2), Some(vec![100.0, 5.0]));
    assert_eq!(points(3), None);
}

#[test]
fn assignment_dates_are_in_the_course_time_zone() {
    let time = |text: &str| text.parse::<jiff::Timestamp>().unwrap();
    let mut rules = read_course(COURSE).unwrap();
    let release = rules.assignment("first").unwrap().release;

    assert_eq!(release, Some(time("2027-01-17T23:00Z")));
    assert_eq!(rules.due(&id()), Some(time("2027-06-30T10:00Z")));

    rules.selected_assignment = Some("first".to_owned());
    assert_eq!(rules.due(&id()), Some(time("2027-01-31T22:59:59Z")));

    rules
        .late
        .personal_dues
        .insert(id(), time("2027-01-20T00:00Z"));
    assert_eq!(rules.due(&id()), Some(time("2027-01-20T00:00Z")));
}

#[test]
fn hidden_results_wait_for_the_grace_period() {
    let text = format!("hidden_results = 'after-due'\n{COURSE}");
    let mut rules = read_course(&text).unwrap();
    rules.selected_assignment = Some("first".to_owned());
    let until = rules.withheld_until(&id(), jiff::Timestamp::MIN);

    assert_eq!(until, "2027-02-01T00:29:59+01:00".parse().ok());
}

#[test]
fn critical_checks_use_selectors_and_inherit_the_cap() {
    let read = |keys: &str| read_rubric(&format!("{keys}\n{RUBRIC}"));
    let rubric = read("critical = ['R2', 'hidden/*']").unwrap();

    assert_eq!(
        (
            rubric.critical().checks.len(),
            rubric.critical().cap.number()
        ),
        (3, 55.0)
    );

    let reduced = rubric
        .without(&["budget/parse-time".parse().unwrap()])
        .unwrap();
    assert_eq!(reduced.critical().checks.len(), 2);
    assert_eq!(
        read("critical_cap = 40").unwrap().critical().cap.number(),
        40.0
    );
    assert!(read("critical_cap = 101").is_err());
    assert!(
        read("critical = ['spec/test_id']").unwrap_err()[0]
            .remedy
            .contains("spec/test_ids")
    );
}
