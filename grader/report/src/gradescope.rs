//! The `results.json` of a Gradescope autograder, with one test per exercise.
//!
//! Gradescope discards results without a score. An incomplete or provisional grading therefore
//! reports the points that are certain, and adds a hidden test, which alerts the staff and hides
//! the total from students. Withheld results go into tests that Gradescope shows after its own due
//! date.

use std::cmp::Reverse;

use serde::Serialize;

use moulinette_model::exact::Exact;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

use super::{gates, json, markdown, overall, view};

#[derive(Serialize)]
struct Results {
    /// The overall score. It is the sum of the tests' scores, unless the overall mark was adjusted
    /// or has lost late points.
    score: Points,
    /// The duration of the grading, in seconds.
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

/// Renders the `results.json` for the grading platform Gradescope. Each exercise becomes one
/// Gradescope "test", scaled so that the tests' maximum scores add up to `max_score`.
pub(crate) fn render(card: &Scorecard, max_score: Points) -> String {
    let maximum = Exact::from(max_score);
    // An incomplete grading has no mark. Its score is then the sum of the tests.
    let overall_score = card
        .mark
        .map(|mark| card.scale.convert(mark, card.pass_mark, &maximum));

    // The scores of the tests are rounded so that they add up to the overall score. That is not
    // possible after an adjustment or a late deduction that belongs to no exercise.
    let is_adjusted = card
        .adjustments
        .iter()
        .any(|applied| applied.exercise.is_none());
    let is_sum_of_tests = !is_adjusted && card.late_deduction.is_none();
    let required_sum = if is_sum_of_tests { overall_score } else { None };
    let mut tests = weighted_tests(card, &maximum, required_sum);
    let score = match overall_score {
        Some(score) => score,
        None => tests.iter().map(|test| test.score).sum(),
    };

    // If hidden checks are withheld, students see the results without them until the due date.
    if let Some(before_due) = &card.before_due {
        withhold_until_due(&mut tests, card, before_due);
    }

    // Add a failed test that only the staff sees, to alert them, if the grading is incomplete or
    // provisional, or if `card` itself omits the hidden checks.
    if !is_final(card) {
        let name = tr!("gradescope-regrade");
        let status = "failed";
        let visibility = "hidden";
        tests.push(summary_test(card, name, status, visibility));
    }

    json::render(&Results {
        score,
        execution_time: (card.timing.wall_ms / 1e3) as u64,
        output: summary(card.before_due.as_deref().unwrap_or(card)),
        output_format: "md",
        tests,
    })
}

/// Tells Gradescope to hide `tests` and the mark until the due date. Also adds a visible test
/// without points for each exercise of `before_due`, the scorecard without hidden checks.
fn withhold_until_due(tests: &mut Vec<Test>, card: &Scorecard, before_due: &Scorecard) {
    for test in tests.iter_mut() {
        test.visibility = Some("after_due_date");
    }

    let status = if card.passed { "passed" } else { "failed" };
    tests.push(summary_test(
        card,
        tr!("column-mark"),
        status,
        "after_due_date",
    ));

    for exercise in &before_due.exercises {
        tests.push(Test {
            name: format!("{}, {}", view::name(exercise), tr!("without-hidden")),
            ..test(before_due, exercise, Points::ZERO, Points::ZERO)
        });
    }
}

/// Returns a Gradescope test without points, whose output is the [`summary`] of the overall result.
/// `status` and `visibility` are the values of Gradescope's fields of these names.
fn summary_test(
    card: &Scorecard,
    name: String,
    status: &'static str,
    visibility: &'static str,
) -> Test {
    Test {
        name,
        score: Points::ZERO,
        max_score: Points::ZERO,
        status,
        output: summary(card),
        output_format: "md",
        visibility: Some(visibility),
    }
}

fn is_final(card: &Scorecard) -> bool {
    !card.incomplete && !card.provisional && card.withheld_until.is_none()
}

/// Returns the overall mark, the gates and the notices as Markdown.
fn summary(card: &Scorecard) -> String {
    let mut lines = vec![overall::headline(card)];
    lines.extend(gates::texts(card));
    lines.extend(overall::general_notices(card));
    if card.incomplete || card.provisional {
        lines.push(tr!("gradescope-not-final"));
    }
    markdown::summary(card, &lines)
}

/// Returns one Gradescope "test" per exercise, worth the exercise's weighted share of `maximum`.
/// The tests' scores add up to `total`, if that is given.
///
/// Rounding each test by itself would make the sums drift. The running totals are rounded instead,
/// and each test gets the difference from the previous total: three thirds of 100 become 33.33,
/// 33.34 and 33.33. The perfect exercises come first, while both running totals are still equal, so
/// that each gets exactly its maximum.
///
/// The tests are returned in the order of their names.
fn weighted_tests(card: &Scorecard, maximum: &Exact, total: Option<Points>) -> Vec<Test> {
    let per_weight = maximum.over(&view::total_weight(card));

    let mut best_first: Vec<&ExerciseScore> = card.exercises.iter().collect();
    best_first.sort_by_key(|exercise| {
        let is_perfect = exercise.percentage == Points::FULL;
        (!is_perfect, Reverse(&exercise.exact))
    });
    let count_with_points = best_first
        .iter()
        .filter(|exercise| exercise.exact > Exact::ZERO)
        .count();

    let mut earned = Exact::ZERO;
    let mut possible = Exact::ZERO;
    let mut earned_given = Points::ZERO;
    let mut possible_given = Points::ZERO;

    let mut tests = Vec::new();
    for (index, exercise) in best_first.into_iter().enumerate() {
        let worth = per_weight.times(&exercise.weight.into());
        earned = earned.plus(&worth.times(&exercise.exact).over(&Exact::hundred()));
        possible = possible.plus(&worth);

        // The running total must not exceed `total`, and must equal `total` from the last exercise
        // with points on. The exercises without points are sorted after that exercise, and so score
        // zero.
        let no_points_follow = index + 1 >= count_with_points;
        let earned_rounded = match total {
            Some(total) if no_points_follow => total,
            Some(total) => total.min(earned.round()),
            None => earned.round(),
        };
        let possible_rounded = possible.round();

        let score = earned_rounded.saturating_sub(earned_given);
        let max_score = possible_rounded.saturating_sub(possible_given);
        tests.push(test(card, exercise, score, max_score));
        earned_given = earned_rounded;
        possible_given = possible_rounded;
    }

    tests.sort_by(|a, b| a.name.cmp(&b.name));
    tests
}

fn test(card: &Scorecard, exercise: &ExerciseScore, score: Points, max_score: Points) -> Test {
    let passed = view::is_solved(exercise);
    Test {
        name: view::name(exercise),
        score,
        max_score,
        status: if passed { "passed" } else { "failed" },
        output: markdown::exercise_output(card, exercise),
        output_format: "md",
        visibility: None,
    }
}
