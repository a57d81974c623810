//! The contents of a scorecard, and its determinism for a given submission, course and seed.

use std::fs;

use serde_json::Value;

use crate::schema;
use crate::support::{Outcome, Sample, copy, exercises_below, grade, moulinette, scratch};

/// Splits a scorecard into its deterministic part, as text, and its `timing` block.
fn split(outcome: &Outcome) -> (String, Value) {
    let mut card = outcome.json();
    let timing = card
        .as_object_mut()
        .and_then(|card| card.remove("timing"))
        .expect("a card says how long it took");
    (
        serde_json::to_string_pretty(&card).expect("it was JSON"),
        timing,
    )
}

fn exercise<'c>(card: &'c Value, id: &str) -> &'c Value {
    let all = card["exercises"].as_array().expect("a card has exercises");
    all.iter()
        .find(|exercise| exercise["id"] == id)
        .unwrap_or_else(|| panic!("{id} is not on the card"))
}

#[test]
fn scorecards_are_deterministic() {
    // A busy host can leave a budget inconclusive. Such provisional scorecards are not compared.
    let cards = (0..4)
        .find_map(|_| four_cards())
        .expect("the budgets are decided in one of four runs");
    let [first, second, kept, cached] = cards.map(|outcome| split(&outcome));
    assert_eq!(first.0, second.0, "two gradings differ outside `timing`");
    assert_eq!(first.0, kept.0, "a grading with the cache enabled differs");
    assert_eq!(first.0, cached.0, "a card from the cache differs");
    let exercise = |timing: &Value| timing["exercises"]["ex00"].clone();
    assert_eq!(exercise(&kept.1)["cached"], false);
    assert_eq!(exercise(&cached.1)["cached"], true);
    let figures = |timing: &Value| exercise(timing)["checks"].clone();
    assert_eq!(
        figures(&kept.1),
        figures(&cached.1),
        "cached results keep their measurements"
    );
}

/// Grades one submission twice with `--no-cache`, then twice with the cache. Returns `None` if a
/// budget was inconclusive.
fn four_cards() -> Option<[Outcome; 4]> {
    let submission = scratch();
    copy(
        &Sample::named("ex00", "merge-forgets-local-tick").directory(),
        submission.path(),
    );
    // Make the sources unique, so that no earlier test run has cached them.
    let unique = submission.path().display().to_string();
    let entry = submission.path().join("src/lib.rs");
    let text = fs::read_to_string(&entry).expect("a sample has an entry file");
    fs::write(&entry, format!("{text}\n// {unique}\n")).expect("it can be written");
    let cached = "--exercise ex00 --seed 7 --format json --audience instructor";
    let anew = format!("{cached} --no-cache");
    let mut cards = Vec::new();
    for options in [cached, &anew, &anew, cached] {
        let card = grade(&submission, options).run().expect(0);
        if card.json()["provisional"] == true {
            return None;
        }
        cards.push(card);
    }
    cards.try_into().ok()
}

#[test]
fn another_seed_is_on_the_card_and_changes_no_verdict() {
    let sample = Sample::named("ex00", "perfect");
    let usual = sample.card();
    let other = grade(&sample, "--seed 99 --no-cache --audience instructor").card();
    assert_eq!(
        (usual["seed"].clone(), other["seed"].clone()),
        (0.into(), 99.into())
    );
    let verdicts = |card: &Value| -> Vec<(Value, Value)> {
        let checks = exercise(card, "ex00")["checks"]
            .as_array()
            .expect("an exercise has checks")
            .clone();
        let functional = checks.into_iter().filter(|check| {
            !check["id"]
                .as_str()
                .is_some_and(|id| id.starts_with("budget/"))
        });
        functional
            .map(|check| (check["id"].clone(), check["verdict"].clone()))
            .collect()
    };
    assert_eq!(verdicts(&usual), verdicts(&other));
}

#[test]
fn a_scorecard_matches_its_schema_and_records_its_inputs() {
    let schema = moulinette(["schema", "scorecard"]).expect(0).json();
    for name in [
        "perfect",
        "merge-forgets-local-tick",
        "half-finished",
        "does-not-compile",
    ] {
        let card = Sample::named("ex00", name).card();
        assert_eq!(schema::mismatches(&schema, &card), [""; 0], "{name}");
        let digests = [&card["digests"]["submission"], &card["digests"]["course"]];
        let of_exercise = &exercise(&card, "ex00")["digests"];
        for digest in digests.into_iter().chain([
            &of_exercise["submission"],
            &of_exercise["checks"],
            &of_exercise["rubric"],
        ]) {
            let text = digest.as_str().unwrap_or_default();
            assert!(
                text.len() >= 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit()),
                "{name}: {digest}"
            );
        }
        assert!(
            card["toolchain"]
                .as_str()
                .is_some_and(|text| text.starts_with("rustc 1.")),
            "{}",
            card["toolchain"]
        );
        assert!(card["grader"].as_str().is_some_and(|text| !text.is_empty()));
        assert_eq!(card["sandbox"]["mode"], "auto");
        assert!(
            card["sandbox"]["layers"]
                .as_array()
                .is_some_and(|layers| !layers.is_empty()),
            "{}",
            card["sandbox"]
        );
    }
}

#[test]
fn absent_exercises_are_missing_and_unrelated_folders_are_ignored() {
    let submission = scratch();
    let sample = Sample::named("ex00", "does-not-compile").directory();
    copy(&sample, &submission.path().join("EX00-vector-clock"));
    for unrelated in ["notes", "ex98"] {
        fs::create_dir(submission.path().join(unrelated)).expect("a folder can be made");
    }
    let card = grade(&submission, "--audience instructor").card();
    assert_eq!(card["ignored"], serde_json::json!(["ex98", "notes"]));
    assert_eq!(exercise(&card, "ex00")["state"], "build_failed");
    let others: Vec<String> = exercises_below("exercises")
        .into_iter()
        .filter(|id| id != "ex00")
        .collect();
    assert!(!others.is_empty());
    for id in others {
        let missing = exercise(&card, &id);
        assert_eq!(missing["state"], "missing", "{id}");
        assert_eq!(missing["percentage"].as_f64(), Some(0.0), "{id}");
        let checks = missing["checks"]
            .as_array()
            .expect("an exercise has checks");
        assert!(checks.is_empty(), "{id}: {checks:?}");
    }
    assert_eq!(card["mark"].as_f64(), Some(0.0));
    assert_eq!(card["passed"], false);
}

#[test]
fn a_student_does_not_see_what_hidden_checks_are_worth() {
    let sample = Sample::named("ex00", "does-not-compile").directory();
    let card = |audience: &str| {
        grade(&sample, "-e ex00")
            .option("--audience", audience)
            .card()
    };
    let hidden = |card: &Value| -> Vec<Value> {
        let checks = exercise(card, "ex00")["checks"]
            .as_array()
            .expect("an exercise has checks")
            .clone();
        checks
            .into_iter()
            .filter(|check| {
                check["id"]
                    .as_str()
                    .is_some_and(|id| id.starts_with("hidden/"))
            })
            .collect()
    };
    let student = card("student");
    let instructor = card("instructor");
    assert!(
        hidden(&instructor)
            .iter()
            .all(|check| check.get("points").is_some())
    );
    assert!(
        hidden(&student)
            .iter()
            .all(|check| check.get("points").is_none())
    );
    assert!(
        !hidden(&student).is_empty(),
        "a student sees that they exist"
    );
    assert_eq!(student["mark"], instructor["mark"]);
    assert_eq!(
        schema::mismatches(
            &moulinette(["schema", "scorecard"]).expect(0).json(),
            &student
        ),
        [""; 0]
    );
}
