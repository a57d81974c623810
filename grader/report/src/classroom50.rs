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
use moulinette_model::scorecard::{Scorecard, State};

use super::{escape, gates, json, markdown, overall, view};

/// The fields that identify a submission. The service refuses a result in which they are wrong.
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
    /// Takes the fields from the variables that the service's runner sets. Those that `variable` does
    /// not return get placeholders.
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

/// Renders one test per exercise, and one without points for the result. An incomplete grading
/// scores 0 of 0, like the service's own errors.
pub fn render(card: &Scorecard, max_score: Points, submission: &Submission) -> String {
    let maximum = card
        .mark
        .map_or(0, |_| max_score.hundredths().div_ceil(100) as u32);
    let score = card.mark.map_or(0, |mark| whole_score(card, mark, maximum));
    let weights = Vec::from_iter(
        card.exercises
            .iter()
            .map(|exercise| Exact::from(exercise.weight)),
    );
    let unit = Exact::from(maximum).over(&weights.iter().cloned().sum());
    let maxima = apportion(
        maximum,
        weights.iter().map(|weight| (weight.times(&unit), maximum)),
    );
    let shares = card.exercises.iter().zip(&maxima);
    let scores = apportion(
        score,
        shares.map(|(exercise, &most)| {
            (
                exercise.exact.times(&most.into()).over(&Exact::full()),
                most,
            )
        }),
    );
    let tests = card.exercises.iter().zip(scores.into_iter().zip(maxima));
    let mut tests = Vec::from_iter(tests.map(|(exercise, (score, max_score))| {
        let headline = escape::markdown_prose(&view::exercise_headline(card, exercise));
        let output = format!("{headline}\n\n{}", markdown::details(card, exercise));
        Test {
            test_name: view::name(exercise),
            passed: exercise.state == State::Graded && exercise.open().next().is_none(),
            score,
            max_score,
            output: output.trim_end().to_owned(),
        }
    }));
    let lines = [
        vec![overall::headline(card)],
        gates::texts(card),
        overall::notices(card),
    ]
    .concat();
    tests.push(Test {
        test_name: tr!("github-result"),
        passed: card.passed
            && !card.provisional
            && card.withheld_until.is_none()
            && card.unmet_gates().is_none(),
        score: 0,
        max_score: 0,
        output: Vec::from_iter(lines.iter().map(|line| escape::markdown_prose(line))).join("\n\n"),
    });
    // The runner replaces this with the commit date.
    let time = card
        .submitted_at
        .as_ref()
        .unwrap_or(&card.timing.started_at);
    let time: Timestamp = time.parse().unwrap_or_default();
    let mut result = json!(submission);
    result["schema"] = json!("classroom50/result/v1");
    result["datetime"] = json!(format!("{time:.0}"));
    result["score"] = json!(score);
    result["max-score"] = json!(maximum);
    result["tests"] = json!(tests);
    json::render(&result)
}

/// Converts `mark` to the nearest whole number up to `maximum` on the same side of the pass mark.
fn whole_score(card: &Scorecard, mark: Points, maximum: u32) -> u32 {
    // Hundredths of a hundredth of the maximum are its whole points.
    let maximum_points = Exact::from(Points::from_hundredths(maximum.into()));
    let score = card.scale.convert(mark, card.pass_mark, &maximum_points);
    score.hundredths().min(maximum.into()) as u32
}

/// Splits `total` into whole parts, each as close to its ideal value as its limit allows.
fn apportion(total: u32, ideals_and_limits: impl Iterator<Item = (Exact, u32)>) -> Vec<u32> {
    let hundredths = |(ideal, limit): (Exact, u32)| (ideal.round().hundredths() as i64, limit);
    let wanted = Vec::from_iter(ideals_and_limits.map(hundredths));
    let mut parts = vec![0; wanted.len()];
    for _ in 0..total {
        let open = (0..parts.len()).filter(|&at| parts[at] < wanted[at].1);
        if let Some(at) = open.min_by_key(|&at| Reverse(wanted[at].0 - 100 * i64::from(parts[at])))
        {
            parts[at] += 1;
        }
    }
    parts
}
