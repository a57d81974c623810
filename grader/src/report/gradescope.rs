//! The `results.json` of a Gradescope autograder, with one test per exercise.
//!
//! Gradescope discards results without a score. An incomplete grading therefore reports the points
//! earned so far, and adds a hidden test, which alerts the staff and hides the total from students.

use serde::Serialize;

use crate::model::points::Points;
use crate::model::scorecard::{ExerciseScore, Scorecard, State};

use super::{escape, failures, json, markdown, view};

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
    let total_weight: f64 = card.exercises.iter().map(|exercise| exercise.weight.number()).sum();
    let scale = max_score.number() / total_weight.max(f64::EPSILON);
    let possible: Vec<f64> = card
        .exercises
        .iter()
        .map(|exercise| exercise.weight.number() * scale)
        .collect();
    let possible = apportion(&possible, max_score);
    let exercises = card.exercises.iter().zip(possible);
    let earned: Vec<f64> = exercises
        .clone()
        .map(|(exercise, max)| max.number() * exercise.percentage.number() / 100.0)
        .collect();
    let score = Points::rounded(card.mark.map_or_else(
        || earned.iter().sum(),
        |mark| mark.number() * max_score.number() / 100.0,
    ));
    let scores = apportion(&earned, score);
    let mut tests: Vec<Test> = exercises
        .zip(scores)
        .map(|((exercise, max), score)| test(card, exercise, score, max))
        .collect();

    let mut lines = vec![view::headline(card)];
    lines.extend(view::notices(card));
    if card.incomplete {
        lines.push("The score covers only the graded exercises and is not final.".to_owned());
    }
    let output = lines
        .iter()
        .map(|line| escape::markdown_prose(line))
        .collect::<Vec<_>>()
        .join("\n\n");
    if card.incomplete {
        tests.push(Test {
            name: "Grading is incomplete: regrade before publishing".to_owned(),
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

/// Rounds `shares` to hundredths that add up to `total`, by the largest remainder method.
fn apportion(shares: &[f64], total: Points) -> Vec<Points> {
    let mut rounded: Vec<Points> = shares.iter().map(|share| Points::rounded(*share)).collect();
    let sum: Points = rounded.iter().copied().sum();
    let step = Points::from_hundredths(1);
    for _ in 0..sum.hundredths().abs_diff(total.hundredths()) {
        let remainder = |index: &usize| shares[*index] - rounded[*index].number();
        let order = |a: &usize, b: &usize| remainder(a).total_cmp(&remainder(b));
        let indices = (0..shares.len()).filter(|index| shares[*index] > 0.0);
        let index = if sum < total {
            indices.max_by(order)
        } else {
            indices.filter(|index| rounded[*index] >= step).min_by(order)
        };
        let Some(index) = index else { break };
        rounded[index] = if sum < total {
            rounded[index].plus(step)
        } else {
            rounded[index].less(step)
        };
    }
    rounded
}

fn test(card: &Scorecard, exercise: &ExerciseScore, score: Points, max_score: Points) -> Test {
    let passed = exercise.state == State::Examined
        && failures::by_priority(exercise)
            .iter()
            .all(|failure| failure.is_inconclusive());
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
