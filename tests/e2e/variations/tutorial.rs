//! Runs the commands of the guides in docs/, and tests the errors of `moulinette new`.

use std::fs;
use std::process::Command;

use crate::support::{PROGRAM, cache, finish, moulinette, repository, scratch};

#[test]
#[ignore = "builds another kit"]
fn the_quick_start_with_the_tutorial_works_as_written() {
    run_after_quick_start(&read_page("docs/tutorial.md"));
}

#[test]
#[ignore = "builds another kit"]
fn the_guide_to_totals_works_as_written() {
    let page = read_page("docs/lms.md");
    let (_, totals) = page.split_once("\n## Totalling a term\n").unwrap();
    run_after_quick_start(totals);
}

fn read_page(path: &str) -> String {
    fs::read_to_string(repository().join(path)).expect("the page exists")
}

/// Each `sh` block must succeed, and print every line of the `text` block that follows it.
/// The quick start and `guide` run in one shell.
fn run_after_quick_start(guide: &str) {
    const SEPARATOR: &str = "end-of-block";
    let tutorial = read_page("docs/quickstart.md") + guide;
    let mut script = "moulinette() { \"$PROGRAM\" \"$@\"; }\n".to_owned();
    let mut expected = Vec::new();
    for block in tutorial.split("```").skip(1).step_by(2) {
        match block.split_once('\n') {
            Some(("sh", commands)) => {
                script += &format!("{commands}echo {SEPARATOR}\n");
                expected.push("");
            }
            Some(("text", lines)) => {
                *expected.last_mut().expect("output follows a command") = lines
            }
            _ => {}
        }
    }
    assert!(expected.len() > 5);
    let place = scratch();
    let mut shell = Command::new("sh");
    shell.args(["-ec", &script]).current_dir(place.path());
    shell
        .env("PROGRAM", PROGRAM)
        .env("CHECKOUT", repository())
        .env("MOULINETTE_CACHE", cache())
        .env_remove("RUSTC");
    let output = finish(shell).expect(0).stdout;
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    for (printed, expected) in output.split(SEPARATOR).zip(expected) {
        for line in expected.lines() {
            assert!(
                words(printed).contains(&words(line)),
                "`{line}` is not in:\n{printed}"
            );
        }
    }
}

#[test]
fn new_needs_a_course_and_overwrites_nothing() {
    let place = scratch();
    let root = place.path().to_str().unwrap();
    moulinette(["new", "exercise", "queue", "--course", root]).expect(2);
    moulinette(["new", "course", root]).expect(0);
    moulinette(["new", "course", root, "--exercise", "queue"]).expect(2);
    let rubric = place.path().join("rubrics/queue.toml");
    fs::write(&rubric, "# Unfinished").unwrap();
    moulinette(["new", "exercise", "queue", "--course", root]).expect(2);
    assert_eq!(fs::read_to_string(rubric).unwrap(), "# Unfinished");
    assert!(!place.path().join("exercises/queue").exists());
}
