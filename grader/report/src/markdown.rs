//! Markdown for a pull request or a job summary.

use moulinette_model::locale::tr;
use moulinette_score::scorecard::{ExerciseScore, RequirementScore, Scorecard};

use super::breakdown::{self, Table};
use super::escape::{fenced, markdown, markdown_prose};
use super::failures::{self, Failure, Section};
use super::{Heading, completion, gates, hand_marks, lints, overall, reason, view};

/// The number of bytes that the details of all exercises may take together. GitHub rejects a job
/// summary above 1 MiB.
const MAX_DETAIL_BYTES: usize = 600 << 10;

/// Renders the scorecard as a Markdown document.
pub(crate) fn render(card: &Scorecard, heading: Option<&Heading>) -> String {
    let mut text = format!("# {}\n\n", markdown(&overall::headline(card)));
    if let Some(heading) = heading {
        for (label, value) in heading.list_facts() {
            let fact = tr!("labelled", label = label, text = value);
            text += &format!("- {}\n", markdown(&fact));
        }
        text.push('\n');
    }

    for notice in gates::texts(card)
        .into_iter()
        .chain(overall::general_notices(card))
    {
        text += &format!("> {}\n\n", markdown_prose(&notice));
    }

    text += &exercise_table(card);
    if let Some(missing) = overall::missing(card) {
        text += &format!("\n{missing}\n");
    }
    if let Some(mean) = overall::submitted_mean(card) {
        text += &format!("\n{mean}\n");
    }

    // For instructors, add a line with two totals: the points decided inside the submission's
    // process, where malicious code could forge them, and the points decided outside.
    if let Some(line) = overall::forgeable_points_line(card) {
        text += &format!("\n{line}\n");
    }
    text += &hand_marks::markdown(card);

    for exercise in view::submitted(card) {
        if view::has_details(exercise) {
            let name = markdown(&view::name(exercise));
            text += &format!("\n## {name}\n\n{}", details(card, exercise));
        }
    }

    text + &concept_section(card)
}

/// Renders a table with the mark and the passed checks of each listed exercise. The table ends in
/// the overall mark.
fn exercise_table(card: &Scorecard) -> String {
    let mut table = format!(
        "| {} | {} | {} |\n| --- | ---: | ---: |\n",
        tr!("column-exercise"),
        tr!("column-mark"),
        tr!("column-checks")
    );

    for exercise in view::listed(card) {
        let name = markdown(&view::name(exercise));
        let mut mark = view::mark(card, exercise);
        if let Some(cap) = view::name_cap(exercise) {
            mark += &format!(" ({cap})");
        }
        if exercise.provisional {
            mark += &format!(" ({})", tr!("provisional"));
        }
        table += &format!("| {name} | {mark} | {} |\n", view::state(exercise));
    }

    if let Some(Table { lines, result }) = breakdown::summarize(card) {
        for line in lines {
            table += &format!("| {} | {} | |\n", markdown(&line.label), line.value);
        }
        table += &format!("| **{}** | **{}** | |\n", result.label, result.value);
    }
    table
}

/// Renders the table of concepts to review under its heading, or nothing if there are none.
fn concept_section(card: &Scorecard) -> String {
    let weak = view::weak_concepts(card);
    if weak.is_empty() {
        return String::new();
    }

    let mut text = format!(
        "\n## {}\n\n| {} | {} |\n| --- | ---: |\n",
        tr!("concepts-to-review"),
        tr!("column-concept"),
        tr!("column-checks")
    );
    for (name, score) in weak {
        let passed = tr!("part-of", part = score.passed, total = score.total);
        text += &format!("| {} | {passed} |\n", markdown(&name));
    }
    text
}

/// Renders each of `lines` as an escaped Markdown paragraph, followed by the hand marks of `card`.
pub(crate) fn summary(card: &Scorecard, lines: &[String]) -> String {
    let escaped: Vec<String> = lines.iter().map(|line| markdown_prose(line)).collect();
    let text = escaped.join("\n\n") + "\n" + &hand_marks::markdown(card);
    text.trim_end().to_owned()
}

/// Renders the headline and the details of an exercise as Markdown, for a platform such as
/// Gradescope that shows each exercise as a test.
pub(crate) fn exercise_output(card: &Scorecard, exercise: &ExerciseScore) -> String {
    let headline = markdown_prose(&view::exercise_headline(card, exercise));
    let text = format!("{headline}\n\n{}", details(card, exercise));
    text.trim_end().to_owned()
}

/// Renders the lost points, compiler errors, failures and findings of an exercise as Markdown,
/// within the exercise's size limit.
///
/// The submitted exercises share `MAX_DETAIL_BYTES` equally.
fn details(card: &Scorecard, exercise: &ExerciseScore) -> String {
    let mut blocks = vec![completion::markdown(exercise)];
    for error in &exercise.errors {
        blocks.push(fenced("text", &view::compile_error(error)));
    }
    blocks.extend(view::compiler_note(card, exercise).map(list_item));
    blocks.extend(view::stage_lines(exercise).into_iter().map(list_item));

    // A section must not repeat the hint of a requirement that has its own section.
    let sections = failures::sections(exercise);
    let with_own_section: Vec<&RequirementScore> =
        sections.iter().filter_map(|it| it.requirement).collect();
    for section in &sections {
        blocks.extend(section_blocks(card, exercise, section, &with_own_section));
    }
    let findings = view::findings(exercise).into_iter().map(view::finding);
    blocks.push(findings.map(list_item).collect());
    blocks.retain(|block| !block.is_empty());

    // A block that does not fit is left out whole, so that no code fence stays open.
    let mut remaining_bytes = MAX_DETAIL_BYTES / view::submitted(card).count().max(1);

    // The lost points follow the failures, but are the last thing to leave out.
    let mut lost: String = view::lost_points(exercise)
        .into_iter()
        .map(list_item)
        .collect();
    let mut is_shortened = lost.len() > remaining_bytes;
    if is_shortened {
        lost.clear();
    }
    remaining_bytes -= lost.len();

    let mut shown = Vec::new();
    for block in blocks {
        if block.len() <= remaining_bytes {
            remaining_bytes -= block.len();
            shown.push(block);
        } else {
            is_shortened = true;
        }
    }

    if !lost.is_empty() {
        shown.push(lost);
    }
    if is_shortened {
        shown.push(tr!("details-too-long") + "\n");
    }
    shown.join("\n")
}

/// Returns the Markdown blocks of a *section*, which is a group of failures about the same
/// requirement or invariant: its heading, its failures with their counterexamples, and its hints. A
/// *failure* is a group of checks with the same cause.
///
/// `with_own_section` lists the requirements that have a section of their own, so that no other
/// section repeats their hints.
fn section_blocks(
    card: &Scorecard,
    exercise: &ExerciseScore,
    section: &Section<'_>,
    with_own_section: &[&RequirementScore],
) -> Vec<String> {
    let mut blocks = Vec::new();
    let heading = view::section_heading(exercise, section);
    if let Some(requirement) = section.requirement {
        let id = markdown(&requirement.id);
        blocks.push(format!("**{id}** {}\n", markdown_prose(&requirement.text)));
    } else {
        for line in &heading {
            blocks.push(format!("**{}**\n", markdown_prose(line)));
        }
    }

    for failure in &section.failures {
        blocks.push(list_item(describe(failure)));
        if let Some(invariant) = view::invariant(exercise, failure)
            && !heading.contains(&invariant)
        {
            blocks.push(markdown_prose(&invariant) + "\n");
        }

        let reason = reason::lines(&view::rows(card, exercise, failure.first()));
        if !reason.is_empty() {
            blocks.push(fenced("text", &reason));
        }
        let findings = lints::lines(&failure.first().findings);
        if !findings.is_empty() {
            blocks.push(fenced("diff", &findings));
        }

        // An excerpt is quoted text, such as the output of a test.
        for excerpt in failure.excerpts() {
            blocks.push(markdown_prose(&excerpt.heading) + "\n");
            blocks.push(fenced("text", &excerpt.lines));
        }
        if let Some(example) = &failure.first().counterexample {
            let steps: Vec<String> = view::steps(example).collect();
            blocks.push(fenced("rust", &steps));
        }
    }

    // If the section is not about one known requirement, show the hints of the requirements that
    // are likely to be broken.
    let hints = match section.requirement {
        Some(requirement) if requirement.hint.is_empty() => Vec::new(),
        Some(requirement) => vec![view::hint(card, exercise, requirement, false).join(" ")],
        None => view::likely_hints(exercise, &section.failures[0], with_own_section),
    };
    for hint in hints {
        blocks.push(markdown_prose(&hint) + "\n");
    }
    blocks
}

/// Renders `line` as an escaped item of a Markdown list.
fn list_item(line: String) -> String {
    format!("- {}\n", markdown_prose(&line))
}

/// Returns a line that names the checks of a failure and their outcome.
fn describe(failure: &Failure<'_>) -> String {
    let ids: Vec<String> = failure
        .checks
        .iter()
        .map(|check| format!("`{}`", check.id))
        .collect();
    tr!(
        "failure-title",
        checks = ids.join(", "),
        outcome = failure.outcome()
    )
}
