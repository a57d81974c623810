//! The rules that keep the built-in course true to its text. See docs/course.md.

use std::fs;

use moulinette_course::catalog::Package;

use crate::support::{checkout, repository};

fn packages() -> impl Iterator<Item = Package> {
    let catalog = crate::support::catalog();
    catalog.packages.into_values()
}

fn read(path: &str) -> String {
    fs::read_to_string(repository().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn without_layout(text: &str) -> String {
    text.split_whitespace().collect()
}

#[test]
fn every_requirement_names_its_source() {
    for Package { exercise, .. } in packages() {
        let settings = read(&format!("exercises/{}/exercise.toml", exercise.id));
        for paragraph in settings.split("\n\n") {
            if let Some((comment, _)) = paragraph.split_once("[[requirement]]") {
                assert!(comment.contains("# Source"), "{}: {paragraph}", exercise.id);
            }
        }
    }
}

#[test]
fn every_exercise_has_a_budget_without_its_extensions() {
    for mut package in packages() {
        package.drop_extensions(checkout()).unwrap();
        assert_ne!(package.exercise.budgets, [], "{}", package.exercise.id);
    }
}

#[test]
fn the_manual_and_the_statements_have_the_current_completions() {
    let page = without_layout(&read("docs/completions.md"));
    for Package { exercise, .. } in packages() {
        let id = exercise.id;
        let Some(completion) = exercise.completion else {
            continue;
        };

        let wording = format!(
            "{}{}",
            completion.text.default_wording(),
            completion.declarations
        );
        let is_current = page.contains(&without_layout(&wording));
        assert!(
            is_current,
            "copy the completion of {id} to docs/completions.md"
        );

        let statement = read(&format!("exercises/{id}/statement.md"));
        assert!(statement.contains("{{completion}}"), "{id}");
    }
}

#[test]
fn the_completions_list_the_general_crates() {
    let completions = read("docs/completions.md");
    for general in moulinette_course::config::crates::general(checkout()).unwrap() {
        let name = format!("`{}`", general.package);
        assert!(
            completions.contains(&name),
            "add {name} to docs/completions.md"
        );
    }
}
