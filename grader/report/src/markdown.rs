//! Markdown for a pull request or a job summary.

use moulinette_model::locale::tr;
use moulinette_model::scorecard::{ExerciseScore, Scorecard};

use super::escape::{fenced, markdown, markdown_prose};
use super::failures::{self, Failure};
use super::{gates, overall, view};

/// Bytes shared by the details of all exercises. GitHub rejects a job summary above 1 MiB.
const MAX_DETAIL_BYTES: usize = 600 << 10;

/// Renders the scorecard as a Markdown document.
pub fn render(card: &Scorecard) -> String {
    let mut text = format!("# {}\n\n", markdown(&overall::headline(card)));
    for notice in gates::texts(card).into_iter().chain(overall::notices(card)) {
        text += &format!("> {}\n\n", markdown_prose(&notice));
    }
    text += &format!(
        "| {} | {} | {} |\n| --- | ---: | ---: |\n",
        tr!("column-exercise"),
        tr!("column-mark"),
        tr!("column-checks")
    );
    for exercise in view::submitted(card) {
        let provisional = if exercise.provisional {
            format!(" ({})", tr!("provisional"))
        } else {
            String::new()
        };
        let capped = if exercise.cap.is_some() && !exercise.is_cap_undecided() {
            format!(" ({})", tr!("is-capped"))
        } else {
            String::new()
        };
        let name = markdown(&view::name(exercise));
        text += &format!(
            "| {name} | {}{capped}{provisional} | {} |\n",
            view::mark(card, exercise),
            view::state(exercise)
        );
    }
    for line in overall::missing(card)
        .into_iter()
        .chain(overall::trust(card))
    {
        text += &format!("\n{line}\n");
    }
    for exercise in view::submitted(card).filter(|exercise| view::has_details(exercise)) {
        text += &format!(
            "\n## {}\n\n{}",
            markdown(&view::name(exercise)),
            details(card, exercise)
        );
    }
    let weak = view::weak_concepts(card);
    if !weak.is_empty() {
        text += &format!(
            "\n## {}\n\n| {} | {} |\n| --- | ---: |\n",
            tr!("concepts-to-review"),
            tr!("column-concept"),
            tr!("column-checks")
        );
    }
    for (name, score) in weak {
        let passed = tr!("part-of", part = score.passed, total = score.total);
        text += &format!("| {} | {passed} |\n", markdown(&name));
    }
    text
}

/// Renders the lost points, errors, failures and findings of an exercise, within its size limit.
pub fn details(card: &Scorecard, exercise: &ExerciseScore) -> String {
    let item = |line: String| format!("- {}\n", markdown_prose(&line));
    let mut blocks: Vec<String> = vec![view::lost_points(exercise).into_iter().map(item).collect()];
    blocks.extend(
        exercise
            .errors
            .iter()
            .map(|error| fenced("text", &view::compile_error(error))),
    );
    for section in failures::sections(exercise) {
        if let Some(requirement) = section.requirement {
            blocks.push(format!(
                "**{}** {}\n",
                markdown(&requirement.id),
                markdown_prose(&requirement.text)
            ));
        }
        for failure in &section.failures {
            blocks.push(item(describe(card, exercise, failure)));
            // Expected and actual values keep their lines.
            let reason = failure.reason_lines();
            blocks.extend((reason.len() > 1).then(|| fenced("text", &reason)));
            blocks.extend(
                failure
                    .first()
                    .counterexample
                    .iter()
                    .map(|example| fenced("rust", &view::steps(example).collect::<Vec<_>>())),
            );
        }
        if let Some(requirement) = section
            .requirement
            .filter(|requirement| !requirement.hint.is_empty())
        {
            blocks.push(markdown_prose(&view::hint(card, exercise, requirement).join(" ")) + "\n");
        }
    }
    blocks.push(
        view::findings(exercise)
            .into_iter()
            .map(view::finding)
            .map(item)
            .collect(),
    );
    blocks.retain(|block| !block.is_empty());

    let total = blocks.len();
    let mut remaining = MAX_DETAIL_BYTES / view::submitted(card).count().max(1);
    blocks.retain(|block| {
        let fits = block.len() <= remaining;
        remaining -= if fits { block.len() } else { 0 };
        fits
    });
    if blocks.len() < total {
        blocks.push(tr!("details-too-long", exercise = exercise.id) + "\n");
    }
    blocks.join("\n")
}

fn describe(card: &Scorecard, exercise: &ExerciseScore, failure: &Failure<'_>) -> String {
    let ids: Vec<String> = failure
        .checks
        .iter()
        .map(|check| format!("`{}`", check.id))
        .collect();
    let mut text = tr!(
        "failure-title",
        checks = ids.join(", "),
        outcome = failure.outcome()
    );
    if let [reason] = failure.reason_lines().as_slice() {
        text = tr!("labelled", label = text, text = reason);
    }
    if let Some(measurement) = view::measurement(card, exercise, failure.first()) {
        text = tr!("joined", first = text, second = measurement);
    }
    text
}
