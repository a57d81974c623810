//! The `result.json` of a Classroom 50 autograder (`schemas/result-v1.schema.json` in
//! `foundation50/classroom50`).
//!
//! Scores are whole numbers, none may exceed its maximum, and the totals are the sums of the tests.

use std::cmp::Reverse;

use jiff::Timestamp;
use serde::Serialize;
use serde_json::json;

use moulinette_model::exact::Exact;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_score::scorecard::Scorecard;

use super::{gates, json, markdown, overall, view};

/// The fields that identify a submission to the grading service Classroom 50. The service refuses a
/// result in which these fields are wrong.
#[derive(Debug, Clone, Serialize)]
pub struct Submission {
    classroom: String,
    assignment: String,
    assignment_type: String,
    owner: String,
    submission: String,
    commit: String,
    release: String,
    review: String,
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct Test {
    test_name: String,
    passed: bool,
    score: u32,
    max_score: u32,
    output: String,
}

impl Submission {
    /// Takes the fields from the environment variables that Classroom 50 sets. `variable` looks up
    /// a variable by its name. A field whose variable is not set gets a placeholder.
    pub fn new(mut variable: impl FnMut(&'static str) -> Option<String>) -> Self {
        let mut field =
            |name, placeholder: &str| variable(name).unwrap_or_else(|| placeholder.to_owned());
        let commit = field("COMMIT_URL", "unknown");
        Self {
            classroom: field("CLASSROOM", "unknown"),
            assignment: field("ASSIGNMENT", "unknown"),
            assignment_type: field("ASSIGNMENT_TYPE", "individual"),
            owner: field("OWNER", "unknown"),
            submission: field("SUBMISSION_TAG", "submit/unknown"),
            release: field("RELEASE_URL", "unknown"),
            review: field("REVIEW_URL", &commit),
            commit,
        }
    }
}

/// Renders the `result.json` for the grading service Classroom 50, which accepts only whole scores.
/// The maximum is `max_score` rounded up to a whole number, and the mark is converted to a whole
/// score out of that maximum. Each exercise is listed as a test, and a last test without points
/// shows the overall result.
///
/// A scorecard without a mark scores 0 of 0, as the service does for its own errors.
pub(crate) fn render(card: &Scorecard, max_score: Points, submission: &Submission) -> String {
    let (score, maximum) = match card.mark {
        Some(mark) => {
            let maximum = max_score.hundredths().div_ceil(100) as u32;
            (whole_score(card, mark, maximum), maximum)
        }
        None => (0, 0),
    };

    let mut tests = exercise_tests(card, score, maximum);
    tests.push(result_test(card));

    // The schema requires a time, although Classroom 50 replaces it with the commit date.
    let time_text = card
        .submitted_at
        .as_ref()
        .unwrap_or(&card.timing.started_at);
    let time: Timestamp = time_text.parse().unwrap_or_default();

    let mut result = json!(submission);
    result["schema"] = json!("classroom50/result/v1");
    result["datetime"] = json!(format!("{time:.0}"));
    result["score"] = json!(score);
    result["max-score"] = json!(maximum);
    result["tests"] = json!(tests);
    json::render(&result)
}

/// Returns each exercise as a "test" of the grading service Classroom 50, which accepts only whole
/// points. The tests' maxima add up to `maximum`, and their scores add up to `score`.
fn exercise_tests(card: &Scorecard, score: u32, maximum: u32) -> Vec<Test> {
    // Divide `maximum` among the exercises by weight.
    let per_weight = Exact::from(maximum).over(&view::total_weight(card));
    let mut by_weight = Vec::new();
    for exercise in &card.exercises {
        let ideal = Exact::from(exercise.weight).times(&per_weight);
        by_weight.push(Share::new(&ideal, maximum));
    }
    let maxima = apportion(maximum, &by_weight);

    // Divide `score` likewise. Ideally, each exercise gets its percentage of its own maximum.
    let mut by_mark = Vec::new();
    for (exercise, &max_score) in card.exercises.iter().zip(&maxima) {
        let percentage = &exercise.exact;
        let hundred = Exact::hundred();
        let ideal = percentage.times(&max_score.into()).over(&hundred);
        by_mark.push(Share::new(&ideal, max_score));
    }
    let scores = apportion(score, &by_mark);

    let mut tests = Vec::new();
    for (index, exercise) in card.exercises.iter().enumerate() {
        tests.push(Test {
            test_name: view::name(exercise),
            passed: view::is_solved(exercise),
            score: scores[index],
            max_score: maxima[index],
            output: markdown::exercise_output(card, exercise),
        });
    }
    tests
}

/// Returns a "test" without points for Classroom 50, which states the overall result.
fn result_test(card: &Scorecard) -> Test {
    let mut lines = vec![overall::headline(card)];
    lines.extend(gates::texts(card));
    lines.extend(overall::general_notices(card));

    let is_final = !card.provisional && card.withheld_until.is_none();
    Test {
        test_name: tr!("github-result"),
        passed: card.passed && is_final && card.unmet_gates().is_none(),
        score: 0,
        max_score: 0,
        output: markdown::summary(card, &lines),
    }
}

/// Converts `mark` to a whole score out of `maximum`. The score is rounded to the nearest number,
/// except that rounding never turns a pass into a failure or the reverse.
fn whole_score(card: &Scorecard, mark: Points, maximum: u32) -> u32 {
    // Hundredths of a hundredth of the maximum are its whole points.
    let maximum_points = Exact::from(Points::from_hundredths(maximum.into()));
    let score = card.scale.convert(mark, card.pass_mark, &maximum_points);
    score.hundredths().min(maximum.into()) as u32
}

/// The number of points that an exercise would ideally get when a whole number of points is divided
/// among the exercises.
struct Share {
    ideal_hundredths: i64,
    /// The most points that the exercise may get.
    limit: u32,
}

impl Share {
    fn new(ideal: &Exact, limit: u32) -> Self {
        Self {
            ideal_hundredths: ideal.round().hundredths() as i64,
            limit,
        }
    }
}

/// Splits `total` into one whole number for each of `shares`. Each number is as close to the
/// share's ideal value as the share's limit allows.
fn apportion(total: u32, shares: &[Share]) -> Vec<u32> {
    let mut parts = vec![0; shares.len()];

    // Each point goes to the part that is furthest below its ideal, or to the first of several.
    for _ in 0..total {
        let shortfall =
            |index: usize| shares[index].ideal_hundredths - 100 * i64::from(parts[index]);
        let below_limit = (0..parts.len()).filter(|&index| parts[index] < shares[index].limit);
        if let Some(index) = below_limit.min_by_key(|&index| Reverse(shortfall(index))) {
            parts[index] += 1;
        }
    }
    parts
}
