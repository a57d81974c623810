//! An invalid course grades nothing, and the error gives the file, line and remedy.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use tempfile::TempDir;

use super::{small_course, snapshot};
use crate::support::{Outcome, Sample, command, finish, grade, scratch};

/// Grades a sample with a course in which one file was edited.
fn with_edited(file: &str, edit: impl Fn(&str) -> String) -> Outcome {
    let course = edited(file, edit);
    call(course.path())
}

/// A course in which one file was edited.
fn edited(file: &str, edit: impl Fn(&str) -> String) -> TempDir {
    let course = small_course("ex00");
    let path = course.path().join(file);
    let text = fs::read_to_string(&path).expect("the course has it");
    let edited = edit(&text);
    assert_ne!(edited, text, "the edit changes {file}");
    fs::write(&path, edited).expect("it can be written");
    course
}

/// Compares the message about an edited course with its snapshot.
fn snapshot_of(name: &str, course: &TempDir) {
    snapshot(name, &call(course.path()), &[(course.path(), "[course]")]);
}

fn call(course: &Path) -> Outcome {
    let mut command = command();
    command
        .args(["grade", "--exercise", "ex00", "--course"])
        .arg(course)
        .arg(Sample::named("ex00", "perfect").directory());
    let outcome = finish(command).expect(3);
    assert_eq!(
        outcome.stdout, "",
        "nothing was graded, nothing is reported"
    );
    outcome
}

/// Returns the 1-based number and the text of the first line that contains `part`.
fn line<'t>(text: &'t str, part: &str) -> (usize, &'t str) {
    let found = text
        .lines()
        .enumerate()
        .find(|(_, line)| line.contains(part));
    found
        .map(|(at, line)| (at + 1, line))
        .expect("the text has such a line")
}

#[test]
fn an_unknown_key_is_shown_with_its_line() {
    let course = edited("exercises/ex00/exercise.toml", |text| {
        format!("colour = \"red\"\n{text}")
    });
    snapshot_of("course-unknown-key", &course);
}

#[test]
fn a_toml_syntax_error_is_shown_with_its_line() {
    let course = edited("exercises/ex00/exercise.toml", |text| {
        format!("id = = \"ex00\"\n{text}")
    });
    snapshot_of("course-no-toml", &course);
}

#[test]
fn an_invalid_value_is_shown_with_its_line() {
    let outcome = with_edited("exercises/ex00/exercise.toml", |text| {
        text.replacen("network = \"none\"", "network = \"internet\"", 1)
    });
    assert!(
        outcome.stderr.contains("exercises/ex00/exercise.toml:"),
        "{}",
        outcome.stderr
    );
    assert!(
        outcome.stderr.contains("network = \"internet\""),
        "{}",
        outcome.stderr
    );
}

#[test]
fn a_rubric_with_an_unknown_check_shows_the_line() {
    let original =
        fs::read_to_string(crate::support::rubric_path("ex00.toml")).expect("it is there");
    let (at, owner) = line(&original, "checks = [");
    let renamed = owner.replacen('[', "[\"spec/no_such_check\", ", 1);
    let outcome = with_edited("rubrics/ex00.toml", |text| {
        text.replacen(owner, &renamed, 1)
    });
    assert!(
        outcome.stderr.contains(&format!("rubrics/ex00.toml:{at}:")),
        "{}",
        outcome.stderr
    );
    assert!(
        outcome.stderr.contains(renamed.trim()),
        "{}",
        outcome.stderr
    );
    assert!(outcome.stderr.contains("help:"), "{}", outcome.stderr);
}

#[test]
fn every_mistake_is_reported_at_once() {
    let course = small_course("ex00");
    for file in ["exercises/ex00/exercise.toml", "rubrics/course.toml"] {
        let path = course.path().join(file);
        let text = fs::read_to_string(&path).expect("the course has it");
        fs::write(&path, format!("shape = 1\n{text}")).expect("it can be written");
    }
    let outcome = call(course.path());
    for file in ["exercises/ex00/exercise.toml:1:", "rubrics/course.toml:1:"] {
        assert!(outcome.stderr.contains(file), "{}", outcome.stderr);
    }
}

#[test]
#[ignore = "builds another kit"]
fn a_judge_that_does_not_compile_is_a_mistake_of_the_course() {
    let outcome = with_edited("exercises/ex00/protocol.rs", |text| {
        format!("{text}\nfn broken() -> Gone {{}}\n")
    });
    for part in ["`exercises/ex00`", "Gone"] {
        assert!(outcome.stderr.contains(part), "{part}: {}", outcome.stderr);
    }
}

#[test]
fn an_invalid_rubrics_directory_is_refused() {
    let place = scratch();
    let sample = Sample::named("ex00", "does-not-compile");
    let call = || {
        grade(&sample, "")
            .option("--rubrics", place.path())
            .run()
            .expect(2)
    };
    assert!(call().stderr.contains("holds no rubric"));
    let rubric = crate::support::rubric_path("ex00.toml");
    symlink(&rubric, place.path().join("EX00.toml")).expect("a link can be made");
    assert!(call().stderr.contains("EX00.toml` matches no rubric"));
    fs::rename(
        place.path().join("EX00.toml"),
        place.path().join("ex00.toml"),
    )
    .expect("it can be renamed");
    grade(&sample, "")
        .option("--rubrics", place.path())
        .run()
        .expect(0);
}

#[test]
fn a_missing_file_is_named() {
    let course = small_course("ex00");
    fs::remove_file(course.path().join("exercises/ex00/driver.rs")).expect("it was there");
    snapshot_of("course-missing-file", &course);
}
