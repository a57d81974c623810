//! The `results.json` of a Gradescope autograder, with one test per exercise.
//!
//! Gradescope discards results without a score. An incomplete or provisional grading therefore
//! reports the points that are certain, and adds a hidden test, which alerts the staff and hides the
//! total from students. Withheld results go into tests that Gradescope shows after its own due date.

use std::cmp::Reverse;

use serde::Serialize;

use moulinette_model::exact::Exact;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};

use super::{escape, gates, json, markdown, overall, view};

#[derive(Serialize)]
struct Results {
    /// The sum of the tests' scores, unless the overall mark was adjusted.
    score: Points,
    /// In seconds.
    execution_time: u64,
    output: String,
    output_format: &'static str,
    tests: Vec<Test>,
}

#[derive(Serialize)]
struct Test {
    name: String,
    score: Points,
    max_score: Points,
    status: &'static str,
    output: String,
    output_format: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    visibility: Option<&'static str>,
}

/// Renders the results, scaled so that the tests' maximum scores add up to `max_score`.
pub fn render(card: &Scorecard, max_score: Points) -> String {
    let maximum = Exact::from(max_score);
    let converted = card
        .mark
        .map(|mark| card.scale.convert(mark, card.pass_mark, &maximum));
    let is_adjusted = card
        .adjustments
        .iter()
        .any(|applied| applied.exercise.is_none());
    let mut tests = weighted_tests(card, &maximum, converted.filter(|_| !is_adjusted));
    let score = converted.unwrap_or_else(|| tests.iter().map(|test| test.score).sum());
    let note = |name, status, visibility| Test {
        name,
        score: Points::ZERO,
        max_score: Points::ZERO,
        status,
        output: summary(card),
        output_format: "md",
        visibility: Some(visibility),
    };
    if let Some(shown) = &card.before_due {
        tests
            .iter_mut()
            .for_each(|test| test.visibility = Some("after_due_date"));
        let status = if card.passed { "passed" } else { "failed" };
        tests.push(note(tr!("column-mark"), status, "after_due_date"));
        tests.extend(shown.exercises.iter().map(|exercise| Test {
            name: format!("{}, {}", view::name(exercise), tr!("without-hidden")),
            ..test(shown, exercise, Points::ZERO, Points::ZERO)
        }));
    }
    if !is_final(card) {
        tests.push(note(tr!("gradescope-regrade"), "failed", "hidden"));
    }
    json::render(&Results {
        score,
        execution_time: (card.timing.wall_ms / 1e3) as u64,
        output: summary(card.before_due.as_deref().unwrap_or(card)),
        output_format: "md",
        tests,
    })
}

fn is_final(card: &Scorecard) -> bool {
    !card.incomplete && !card.provisional && card.withheld_until.is_none()
}

fn summary(card: &Scorecard) -> String {
    let mut lines = vec![overall::headline(card)];
    lines.extend(gates::texts(card));
    lines.extend(overall::notices(card));
    lines.extend((card.incomplete || card.provisional).then(|| tr!("gradescope-not-final")));
    let lines: Vec<_> = lines
        .iter()
        .map(|line| escape::markdown_prose(line))
        .collect();
    lines.join("\n\n")
}

/// Returns one test per exercise, worth its weighted share of `maximum`. Their scores add up to
/// `total`, if that is given.
///
/// Rounding the running totals keeps both sums exact. Starting with the best exercises gives each
/// perfect one exactly its maximum.
fn weighted_tests(card: &Scorecard, maximum: &Exact, total: Option<Points>) -> Vec<Test> {
    let unit = maximum.over(
        &card
            .exercises
            .iter()
            .map(|exercise| Exact::from(exercise.weight))
            .sum(),
    );
    let mut exercises: Vec<&ExerciseScore> = card.exercises.iter().collect();
    exercises.sort_by_key(|exercise| {
        (
            exercise.percentage != Points::FULL,
            Reverse(&exercise.exact),
        )
    });
    let scoring = exercises
        .iter()
        .filter(|exercise| exercise.exact > Exact::ZERO)
        .count();
    let (mut earned, mut possible, mut tests) = (Exact::ZERO, Exact::ZERO, Vec::new());
    let mut before = (Points::ZERO, Points::ZERO);
    for (at, exercise) in exercises.into_iter().enumerate() {
        let worth = unit.times(&exercise.weight.into());
        earned = earned.plus(&worth.times(&exercise.exact).over(&Exact::full()));
        possible = possible.plus(&worth);
        let sum = match total {
            Some(total) if at + 1 >= scoring => total,
            Some(total) => total.min(earned.round()),
            None => earned.round(),
        };
        tests.push(test(
            card,
            exercise,
            sum.less(before.0),
            possible.round().less(before.1),
        ));
        before = (sum, possible.round());
    }
    tests.sort_by(|a, b| a.name.cmp(&b.name));
    tests
}

fn test(card: &Scorecard, exercise: &ExerciseScore, score: Points, max_score: Points) -> Test {
    let passed = exercise.state == State::Graded && exercise.open().next().is_none();
    let headline = escape::markdown_prose(&view::exercise_headline(card, exercise));
    Test {
        name: view::name(exercise),
        score,
        max_score,
        status: if passed { "passed" } else { "failed" },
        output: format!("{headline}\n\n{}", markdown::details(card, exercise))
            .trim_end()
            .to_owned(),
        output_format: "md",
        visibility: None,
    }
}
