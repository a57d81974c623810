//! Runs the commands of the guides in docs/, and tests the errors of `moulinette new`.

use std::path::Path;
use std::process::Command;
use std::time::Duration;
use std::{fs, thread};

use jiff::{SignedDuration, Timestamp};

use crate::support::{PROGRAM, cache, copy, finish, moulinette, repository, scratch};

#[test]
#[ignore = "optimises a judge"]
fn the_quick_start_works_as_written() {
    // The page's due date must be in the future.
    let page = read_page("docs/quickstart.md").replace("due = 2027", "due = 2127");
    let scripts = blocks(&page).filter(|(kind, _)| *kind == "sh");
    let lines = scripts.flat_map(|(_, script)| script.lines());
    assert!(lines.filter(|line| !line.ends_with('\\')).count() <= 10);

    let place = scratch();
    let clone = place.path().join("clone");
    for folder in [
        "exercises",
        "reference",
        "rubrics",
        "templates",
        "tests/submissions",
    ] {
        copy(&repository().join(folder), &clone.join(folder));
    }
    for file in ["Cargo.toml", "Cargo.lock"] {
        fs::copy(repository().join(file), clone.join(file)).unwrap();
    }

    for (kind, text) in blocks(&page) {
        match kind {
            "diff" => apply_edits(&clone, text),
            "csv" => fs::write(place.path().join("roster.csv"), text).unwrap(),
            _ => {}
        }
    }

    // The program under test stands in for the installed one.
    let (_, after_installation) = page.split_once("--path grader\n```").unwrap();
    let (before_due, after_due) = after_installation.split_once("## Return").unwrap();
    run_blocks(before_due, &clone);
    let grades = fs::read_to_string(place.path().join("semestre/semaine-1/grades.csv")).unwrap();
    assert!(grades.contains(",graded,19.00,"), "{grades}");

    let due = Timestamp::now() + SignedDuration::from_secs(2);
    let edit = format!("--- rubrics/course.toml\n-due = 2127-01-31T18:00:00\n+due = {due:.0}");
    apply_edits(&clone, &edit);
    thread::sleep(Duration::from_secs(3));
    run_blocks(after_due, &clone);

    let mut git = Command::new("git");
    git.args(["-C", "../bob", "show", "moulinette-reports:semaine-1.md"]);
    git.current_dir(&clone);
    let report = finish(git).expect(0).stdout;
    assert!(report.starts_with("# Note 19,00"), "{report}");

    let statement = place.path().join("handout-1/repository/ex00/STATEMENT.md");
    assert!(fs::read_to_string(statement).unwrap().contains("Objectif"));
}

#[test]
#[ignore = "builds another kit"]
fn the_first_course_with_the_tutorial_works_as_written() {
    run_after_first_course(&read_page("docs/tutorial.md"));
}

fn read_page(path: &str) -> String {
    fs::read_to_string(repository().join(path)).expect("the page exists")
}

/// Returns the language and the text of each code block of `page`.
fn blocks(page: &str) -> impl Iterator<Item = (&str, &str)> {
    let blocks = page.split("```").skip(1).step_by(2);
    blocks.filter_map(|block| block.split_once('\n'))
}

/// Applies a `diff` block to the file below `root` that its first line names. Each paragraph
/// replaces lines that occur once in that file.
fn apply_edits(root: &Path, block: &str) {
    let (header, edits) = block.split_once('\n').expect("it has a header");
    let path = root.join(header.trim_start_matches("--- "));
    let mut text = fs::read_to_string(&path).expect("the file exists");

    for edit in edits.split("\n\n") {
        let side = |sign| {
            let lines = edit.lines().filter_map(|line| line.strip_prefix(sign));
            format!("\n{}\n", Vec::from_iter(lines).join("\n"))
        };
        assert_eq!(text.matches(&side('-')).count(), 1, "{edit}");
        text = text.replace(&side('-'), &side('+'));
    }
    fs::write(path, text).expect("it can be written");
}

fn run_after_first_course(guide: &str) {
    let pages = read_page("docs/first-course.md") + guide;
    run_blocks(&pages, scratch().path());
}

/// Runs the `sh` blocks of `page` in one shell, in `folder`. Each block must succeed, and print
/// every line of the `text` block that follows it.
fn run_blocks(page: &str, folder: &Path) {
    const SEPARATOR: &str = "end-of-block";
    let mut script = "moulinette() { \"$PROGRAM\" \"$@\"; }\n".to_owned();
    let mut expected = Vec::new();
    for block in blocks(page) {
        match block {
            ("sh", commands) => {
                script += &format!("{commands}echo {SEPARATOR}\n");
                expected.push("");
            }
            ("text", lines) => *expected.last_mut().expect("output follows a command") = lines,
            _ => {}
        }
    }
    assert!(!expected.is_empty());

    let mut shell = Command::new("sh");
    shell.args(["-ec", &script]).current_dir(folder);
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
