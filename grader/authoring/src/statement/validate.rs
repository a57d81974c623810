//! Checks that a statement agrees with the requirements of its exercise.

use super::placeholder::{Line, places_requirements};
use moulinette_model::exercise::Requirement;

/// The placeholder that shows the points.
const POINTS: &str = "{{points}}";

/// Checks the text `source` of an exercise's statement. Its placeholders, lines such as
/// `{{points}}` and `{{requirements R1-R3}}`, must show the points and each of the `requirements`
/// exactly once. The text must mention no unknown requirement. Returns one message per problem.
pub fn validate(source: &str, requirements: &[Requirement]) -> Vec<String> {
    let mut problems = Vec::new();
    // A range counts as one placeholder for each requirement in the range.
    let mut placeholders = Vec::new();
    let mut is_in_code_block = false;
    for (number, line) in (1..).zip(source.lines()) {
        if line.starts_with("```") {
            is_in_code_block = !is_in_code_block;
        }

        match Line::parse(line, requirements) {
            Line::Requirements(selected) => placeholders.extend(selected.iter().map(placeholder_of)),
            Line::Points(_) => placeholders.push(POINTS.to_owned()),
            Line::Invariants | Line::Stages | Line::Completion => {}
            Line::Invalid => problems.push(format!(
                "line {number}: invalid placeholder `{line}`; use `points`, `invariants`, `stages`, `completion`, `requirements` or `requirements R1-R3` with IDs from exercise.toml"
            )),
            // Words such as `R3` are not taken for requirement IDs in a code block, or if the
            // exercise has no requirements.
            Line::Text if is_in_code_block || requirements.is_empty() => {}
            Line::Text => {
                for id in unknown_ids(line, requirements) {
                    problems.push(format!(
                        "line {number}: unknown requirement `{id}`; add it to exercise.toml"
                    ));
                }
            }
        }
    }

    // A statement without a placeholder for requirements gets all requirements at its end.
    if !places_requirements(source, requirements) {
        placeholders.extend(requirements.iter().map(placeholder_of));
    }
    problems.extend(check_shown_once(&placeholders, requirements));
    problems
}

/// Returns the placeholder that shows only this requirement.
fn placeholder_of(requirement: &Requirement) -> String {
    format!("{{{{requirements {}}}}}", requirement.id)
}

/// Returns the words of `line` that look like the ID of a requirement, but name no requirement.
fn unknown_ids<'a>(line: &'a str, requirements: &[Requirement]) -> Vec<&'a str> {
    let mut unknown = Vec::new();
    for word in line.split(|c: char| !c.is_alphanumeric()) {
        if Requirement::is_id(word) && !requirements.iter().any(|known| known.id == word) {
            unknown.push(word);
        }
    }
    unknown
}

/// Returns a message for each requirement, and for the table of points, that a statement does not
/// show exactly once. `shown` lists the statement's placeholders, with one for each requirement of
/// a range.
fn check_shown_once(shown: &[String], requirements: &[Requirement]) -> Vec<String> {
    let mut expected: Vec<String> = requirements.iter().map(placeholder_of).collect();
    expected.push(POINTS.to_owned());

    let mut problems = Vec::new();
    for placeholder in expected {
        match shown.iter().filter(|other| **other == placeholder).count() {
            0 => problems.push(format!(
                "`{placeholder}` is missing; add it on a line of its own"
            )),
            1 => {}
            count => problems.push(format!("`{placeholder}` is shown {count} times; keep one")),
        }
    }
    problems
}
