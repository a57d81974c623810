//! The rules that keep the built-in course true to its text. See reference/docs/course.md.

use std::fs;

use moulinette_course::catalog::Package;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rubric::Rubric;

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

/// Returns the points of the `selected` checks, out of 100.
fn points_of(rubric: &Rubric, selected: impl Fn(&CheckId) -> bool) -> Exact {
    let mut total = Exact::ZERO;
    for criterion in rubric.criteria() {
        let share = criterion
            .weight(&selected)
            .over(&criterion.weight(|_| true));
        total = total.plus(&criterion.max_points().times(&share));
    }
    total
}

#[test]
#[ignore = "is a rule for the shipped rubrics, which `.ci/run rubrics` tests"]
fn work_that_passes_no_hidden_check_stays_under_40() {
    for mut package in packages() {
        package.drop_extensions(checkout()).unwrap();
        let (id, rubric) = (&package.exercise.id, &package.rubric);

        let is_hidden = |check: &CheckId| check.kind() == CheckKind::Hidden;
        assert!(rubric.critical().checks.iter().any(is_hidden), "{id}");

        let can_pass = |check: &CheckId| match check.kind() {
            CheckKind::Budget => !rubric.needed_by(check).into_iter().any(is_hidden),
            _ => !is_hidden(check),
        };
        let mark = rubric.critical().apply_cap(&points_of(rubric, can_pass));
        assert!(mark < Exact::from(40), "{id} gives {}", mark.number());
    }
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
fn the_page_and_the_statements_have_the_current_completions() {
    let page = without_layout(&read("reference/docs/completions.md"));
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
            "copy the completion of {id} to reference/docs/completions.md"
        );

        let statement = read(&format!("exercises/{id}/statement.md"));
        assert!(statement.contains("{{completion}}"), "{id}");
    }
}

#[test]
fn the_completions_list_the_general_crates() {
    let completions = read("reference/docs/completions.md");
    for general in moulinette_course::config::crates::general(checkout()).unwrap() {
        let name = format!("`{}`", general.package);
        assert!(
            completions.contains(&name),
            "add {name} to reference/docs/completions.md"
        );
    }
}

#[test]
#[ignore = "is a rule for the shipped rubrics, which `.ci/run rubrics` tests"]
fn the_rubrics_have_the_current_schemas() {
    for (kind, example) in [("course", "course"), ("rubric", "ex00")] {
        let name = format!("{kind}.schema.json");
        let current = crate::support::moulinette(["schema", kind])
            .expect(0)
            .stdout;
        assert!(
            read(&format!("rubrics/{name}")) == current,
            "run `cargo run -- schema {kind} > rubrics/{name}`"
        );

        let text = read(&format!("rubrics/{example}.toml"));
        assert!(text.starts_with(&format!("#:schema ./{name}\n")));
    }
}
