//! The command line: output streams, messages and exit statuses.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::support::{Outcome, cache, copy, repository, scratch};

mod assignments;
mod broken; // courses with mistakes
mod colours; // terminals, pipes, colours
mod commands; // each command does what it says
mod current_folder;
mod gates;
mod init;
mod languages;
mod own_files;
mod reference;
mod rubrics;
mod status; // every exit status and its message

/// Returns patterns for host-specific text, each with its placeholder in snapshots.
fn filters(places: &[(&Path, &'static str)]) -> Vec<(String, &'static str)> {
    let literal = |path: &Path| {
        let escape = |character: char| {
            if character.is_alphanumeric() || character == '/' {
                character.to_string()
            } else {
                format!("\\{character}")
            }
        };
        path.to_string_lossy()
            .chars()
            .map(escape)
            .collect::<String>()
    };
    let mut filters: Vec<(String, &'static str)> = places
        .iter()
        .map(|(path, name)| (literal(path), *name))
        .collect();
    filters.push((literal(cache()), "[cache]"));
    filters.push((literal(repository()), "[repository]"));
    filters.push((r"\b\d+(\.\d+)? ?(ms|s)\b".to_owned(), "[duration]"));
    filters.push((
        r"rustc \d+\.\d+\.\d+\S*( \([^)]*\))?".to_owned(),
        "rustc [version]",
    ));
    filters.push((
        r"moulinette \d+\.\d+\.\d+".to_owned(),
        "moulinette [version]",
    ));
    filters.push((r"\b[0-9a-f]{16,64}\b".to_owned(), "[digest]"));
    // Adding an exercise must not change the snapshots.
    filters.push((r"ex00(, ex\d\d)+".to_owned(), "[all exercises]"));
    filters
}

/// Compares an outcome with its snapshot.
fn snapshot(name: &str, outcome: &Outcome, places: &[(&Path, &'static str)]) {
    let text = format!(
        "exit status {}\n--- standard output\n{}--- standard error\n{}",
        outcome.code, outcome.stdout, outcome.stderr
    );
    let mut settings = insta::Settings::clone_current();
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.set_snapshot_path("snapshots");
    let filters = filters(places);
    settings.set_filters(
        filters
            .iter()
            .map(|(pattern, name)| (pattern.as_str(), *name)),
    );
    settings.bind(|| insta::assert_snapshot!(name, text));
}

/// Returns an editable copy of the course with a single exercise.
pub fn small_course(exercise: &str) -> TempDir {
    let course = scratch();
    fs::create_dir_all(course.path().join("templates/fr")).expect("a folder can be made");
    for file in [
        "Cargo.toml",
        "Cargo.lock",
        &format!("templates/fr/{exercise}.toml"),
    ] {
        fs::copy(repository().join(file), course.path().join(file)).expect("a file can be copied");
    }
    let folders =
        ["exercises", "reference", "templates"].map(|folder| format!("{folder}/{exercise}"));
    let runtimes = ["grader/runner", "grader/judge"].map(str::to_owned);
    for folder in folders.iter().chain(&runtimes) {
        copy(&repository().join(folder), &course.path().join(folder));
    }
    for rubric in ["course.toml", &format!("{exercise}.toml")] {
        crate::support::copy_rubric(rubric, &course.path().join("rubrics"));
    }
    let concepts = "rubrics/concepts.toml";
    fs::copy(repository().join(concepts), course.path().join(concepts)).expect("it can be copied");
    course
}
