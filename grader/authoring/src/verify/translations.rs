//! Checks that an exercise exists in every language of the course, with the same requirements and
//! the same API.

use std::collections::BTreeSet;

use super::Problem;
use super::warnings::Warning;
use crate::statement;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::starters::translation;
use moulinette_model::exercise::{Exercise, Requirement};
use moulinette_model::language::{Language, Text};
use moulinette_model::rules::CourseRules;

mod phrases;
mod starter;
#[cfg(test)]
mod tests;
mod tokens;
mod vocabulary;

/// Returns the faults in the translations that the exercise's statement and starter have, even in
/// a language that course.toml does not list.
pub(super) fn problems(course: &Course, exercise: &Exercise) -> Vec<Problem> {
    let id = exercise.id.as_str();
    let original_path = format!("exercises/{id}/statement.md");
    let original = course.text(&original_path).unwrap_or_default();

    let mut problems = Vec::new();
    for language in Language::ALL {
        let path = statement::translation_path(&exercise.id, language);
        if let Some(translated) = course.text(&path) {
            for message in compare_statements(&original, &translated, &exercise.requirements) {
                problems.push(Problem::new(&path, message));
            }
        }

        if course.bytes(&translation::path(id, language)).is_some() {
            problems.extend(starter::check(course, id, language));
        }
    }
    problems
}

/// Returns a warning for each text and file that lacks a language of the course. The exercise stays
/// valid, because students get the original instead.
pub(super) fn warn_of_missing(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for Problem { location, message } in find_missing(course, package, rules) {
        let cause = "a translation is missing, so students get the original";
        warnings.push(Warning::new("translation", location, cause).with_detail(message));
    }
    warnings
}

fn find_missing(course: &Course, package: &Package, rules: &CourseRules) -> Vec<Problem> {
    let id = &package.exercise.id;
    let mut missing = check_settings(package, rules);

    // The originals are in the first language of the course.
    for &language in rules.languages.iter().skip(1) {
        // Such an exercise may well be written in `language`, so its texts are not listed.
        let statement_path = statement::translation_path(id, language);
        if course.bytes(&statement_path).is_none() {
            let message = "is missing, so the exercise has one language; accept this warning if that is intended";
            return vec![Problem::new(statement_path, message)];
        }

        // The checks of a course in another language may be written in English all the same.
        if language != Language::English || package.exercise.phrases.contains_key(&language) {
            missing.extend(phrases::check(course, package, language));
        }

        let starter_path = translation::path(id.as_str(), language);
        if course.bytes(&starter_path).is_none() {
            missing.extend(starter::check(course, id.as_str(), language));
        }
    }
    missing
}

/// Returns a problem for each title or other text in the exercise's TOML files that is not
/// translated into every language of the course. The files are exercise.toml, the rubric, and
/// concepts.toml for the concepts that the exercise uses.
fn check_settings(package: &Package, rules: &CourseRules) -> Vec<Problem> {
    let exercise = &package.exercise;
    let mut checker = SettingsChecker {
        languages: &rules.languages,
        file: format!("exercises/{}/exercise.toml", exercise.id),
        problems: Vec::new(),
    };

    checker.check(exercise.id.as_str(), "title", &exercise.title);
    checker.check(exercise.id.as_str(), "summary", &exercise.summary);
    if let Some(notation) = &exercise.notation {
        checker.check(exercise.id.as_str(), "notation", notation);
    }
    for requirement in &exercise.requirements {
        if let Some(title) = &requirement.title {
            checker.check(&requirement.id, "title", title);
        }
        checker.check(&requirement.id, "text", &requirement.text);
        if let Some(hint) = &requirement.hint {
            checker.check(&requirement.id, "hint", hint);
        }
    }
    if let Some(completion) = &exercise.completion {
        checker.check("completion", "text", &completion.text);
    }
    for (number, stage) in (1..).zip(&exercise.stages) {
        checker.check(&format!("stage {number}"), "text", &stage.text);
    }
    for invariant in &exercise.invariants {
        checker.check(&invariant.id, "text", &invariant.text);
    }

    checker.file = format!("rubrics/{}.toml", exercise.id);
    for criterion in package.rubric.criteria() {
        checker.check(&criterion.id.to_string(), "title", &criterion.title);
        for deduction in &criterion.deductions {
            checker.check(&deduction.id, "text", &deduction.text);
        }
    }
    for (id, reason) in package.rubric.voided() {
        checker.check(&id.to_string(), "reason", reason);
    }

    checker.file = "rubrics/concepts.toml".to_owned();
    let mut codes = BTreeSet::new();
    for requirement in &exercise.requirements {
        codes.extend(&requirement.concepts);
    }
    for code in codes {
        if let Some(concept) = rules.concepts.get(code) {
            checker.check(code, "name", &concept.title);
            checker.check(code, "topic", &concept.topic);
        }
    }
    checker.problems
}

/// Collects a problem for each text in a TOML file that is not translated into every language of
/// the course.
struct SettingsChecker<'a> {
    /// The languages of the course. The original texts are in the first language.
    languages: &'a [Language],
    /// The file that is being checked.
    file: String,
    problems: Vec<Problem>,
}

impl SettingsChecker<'_> {
    /// Adds a problem for each language that `text` lacks. `owner` is the ID of the item that has
    /// the text, such as `R1`, and `key` is the text's TOML key, such as `hint`.
    fn check(&mut self, owner: &str, key: &str, text: &Text) {
        // A plain string serves all languages. That suits a title such as "Raft", but no sentence.
        let is_sentence = ["summary", "notation", "text", "hint"].contains(&key);
        let is_plain_sentence = is_sentence && matches!(text, Text::Plain(_));

        for (index, language) in self.languages.iter().enumerate() {
            let is_translation = index > 0;
            if !text.has(*language) || (is_translation && is_plain_sentence) {
                let message =
                    format!("the {key} of `{owner}` has no `{language}` version; translate it");
                self.problems.push(Problem::new(&self.file, message));
            }
        }
    }
}

/// Returns a message for each fault of a translated statement. The `translation` must be a valid
/// statement in itself. It must also have the same placeholders (lines such as `{{requirements
/// R1}}`), requirement IDs and code as the `original`.
fn compare_statements(
    original: &str,
    translation: &str,
    requirements: &[Requirement],
) -> Vec<String> {
    let mut messages = statement::validate(translation, requirements);

    for (part, expected, actual) in [
        (
            "placeholders",
            placeholders(original),
            placeholders(translation),
        ),
        (
            "requirement IDs",
            requirement_ids(original),
            requirement_ids(translation),
        ),
        (
            "code blocks",
            code_blocks(original),
            code_blocks(translation),
        ),
    ] {
        if let Some(detail) = tokens::first_difference(&expected, &actual) {
            messages.push(format!(
                "the {part} differ from those of statement.md: {detail}"
            ));
        }
    }
    messages
}

/// Returns the placeholder lines of a statement, such as `{{requirements R1}}`, in order.
fn placeholders(statement: &str) -> Vec<String> {
    let mut placeholders = Vec::new();
    for line in statement.lines() {
        if line.starts_with("{{points") {
            // Its argument is prose.
            placeholders.push("{{points}}".to_owned());
        } else if line.starts_with("{{") {
            placeholders.push(line.trim_end().to_owned());
        }
    }
    placeholders
}

/// Returns the requirements that the statement mentions, sorted and without repeats.
fn requirement_ids(statement: &str) -> Vec<String> {
    let words = statement.split(|c: char| !c.is_alphanumeric());
    let ids: BTreeSet<_> = words.filter(|word| Requirement::is_id(word)).collect();
    ids.into_iter().map(str::to_owned).collect()
}

/// Returns the tokens of the Rust and Protocol Buffers code blocks in a Markdown statement. Other
/// blocks are skipped, because they may hold prose.
fn code_blocks(statement: &str) -> Vec<String> {
    let mut code = Vec::new();
    // Between the fences, prose and blocks alternate.
    for block in statement.split("\n```").skip(1).step_by(2) {
        if block.starts_with("rust") || block.starts_with("proto") {
            code.extend(tokens::of_code(block));
        }
    }
    code
}
