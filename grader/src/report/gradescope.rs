//! The `results.json` of a Gradescope autograder, with one test per exercise.
//!
//! Gradescope discards results without a score. An incomplete or provisional grading therefore
//! reports the points that are certain, and adds a hidden test, which alerts the staff and hides the
//! total from students.

use std::cmp::Reverse;

use serde::Serialize;

use crate::locale::tr;
use crate::model::points::Points;
use crate::model::scorecard::{ExerciseScore, Scorecard, State};

use super::{escape, gates, json, markdown, view};

#[derive(Serialize)]
struct Results {
    /// The sum of the tests' scores.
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
    let mut tests = weighted_tests(card, max_score);
    let score = match card.adjustments.last() {
        Some(applied) if applied.exercise.is_none() => max_score.share(applied.after.number() / 100.0),
        _ => tests.iter().map(|test| test.score).sum(),
    };
    let mut lines = vec![view::headline(card)];
    lines.extend(gates::texts(card));
    lines.extend(view::notices(card));
    let is_final = !card.incomplete && !card.provisional;
    if !is_final {
        lines.push(tr!("gradescope-not-final"));
    }
    let output = lines
        .iter()
        .map(|line| escape::markdown_prose(line))
        .collect::<Vec<_>>()
        .join("\n\n");
    if !is_final {
        tests.push(Test {
            name: tr!("gradescope-regrade"),
            score: Points::ZERO,
            max_score: Points::ZERO,
            status: "failed",
            output: output.clone(),
            output_format: "md",
            visibility: Some("hidden"),
        });
    }
    json::render(&Results {
        score,
        execution_time: (card.timing.wall_ms / 1e3) as u64,
        output,
        output_format: "md",
        tests,
    })
}

/// Returns one test per exercise, worth its weighted share of `max_score`.
///
/// Rounding the running totals keeps both sums exact. Starting with the best exercises gives each
/// perfect one exactly its maximum.
fn weighted_tests(card: &Scorecard, max_score: Points) -> Vec<Test> {
    let total_weight: f64 = card.exercises.iter().map(|exercise| exercise.weight.number()).sum();
    let scale = |sum: f64| Points::rounded(sum / total_weight.max(f64::EPSILON) * (max_score.number() / 100.0));
    let mut exercises: Vec<&ExerciseScore> = card.exercises.iter().collect();
    exercises.sort_by_key(|exercise| (exercise.percentage != Points::FULL, Reverse(exercise.percentage)));
    let (mut earned, mut possible, mut tests) = (0.0, 0.0, Vec::new());
    for exercise in exercises {
        let before = (scale(earned), scale(possible));
        earned += exercise.weight.number() * exercise.percentage.number();
        possible += exercise.weight.number() * 100.0;
        tests.push(test(
            card,
            exercise,
            scale(earned).less(before.0),
            scale(possible).less(before.1),
        ));
    }
    tests.sort_by(|a, b| a.name.cmp(&b.name));
    tests
}

fn test(card: &Scorecard, exercise: &ExerciseScore, score: Points, max_score: Points) -> Test {
    let passed = exercise.state == State::Graded && exercise.open().next().is_none();
    let headline = escape::markdown_prose(&view::exercise_headline(exercise));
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
