//! Every exit status, and the message that comes with it.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use super::snapshot;
use crate::support::{
    Outcome, Sample, command, command_with_cache, copy, finish, grade, moulinette, scratch,
};

#[test]
fn fail_under_exits_1_only_below_the_threshold() {
    let sample = Sample::named("ex00", "does-nothing");
    grade(&sample, "--fail-under 0").run().expect(0);
    grade(&sample, "--fail-under 0.8").run().expect(2);
    let below = grade(&sample, "--fail-under 50%").run().expect(1);
    assert!(!below.stdout.is_empty(), "the report is shown all the same");
    grade(&sample, "--quiet").run().expect(0);
}

#[test]
fn invalid_arguments_exit_2() {
    let sample = Sample::named("ex00", "perfect").directory();
    let dir = sample.to_str().expect("a plain path");
    let empty = scratch();
    let nowhere = empty.path().join("nowhere");
    let file = empty.path().join("file");
    fs::create_dir(empty.path().join("notes")).expect("a folder can be made");
    fs::write(&file, "").expect("a file can be written");
    let unwritable = format!("{}/card.json", nowhere.display());
    let empty_dir = empty.path().to_str().expect("plain");
    let nowhere = nowhere.to_str().expect("plain");
    let file = file.to_str().expect("plain");
    let calls: &[(&str, &[&str])] = &[
        ("unknown-exercise", &["grade", dir, "--exercise", "ex99"]),
        ("partial-name", &["grade", dir, "--exercise", "raft"]),
        ("exercise-as-folder", &["grade", "ex00", "ex01"]),
        ("unknown-option", &["grade", dir, "--exercize", "ex00"]),
        ("unknown-command", &["grad", dir]),
        ("unknown-format", &["grade", dir, "--format", "pdf"]),
        ("bar-above-100", &["grade", dir, "--fail-under", "101"]),
        ("not-a-time", &["grade", dir, "--submitted-at", "yesterday"]),
        ("no-such-directory", &["grade", nowhere]),
        ("a-file", &["grade", file]),
        ("no-exercises", &["grade", empty_dir]),
        (
            "no-output-folder",
            &["grade", dir, "--exercise", "ex00", "--output", &unwritable],
        ),
        (
            "output-is-a-folder",
            &["grade", dir, "--exercise", "ex00", "--output", empty_dir],
        ),
        ("no-course", &["list", "--course", empty_dir]),
        ("no-rubrics", &["list", "--rubrics", nowhere]),
        ("show-unknown", &["show", "ex99"]),
        ("init-unknown", &["init", nowhere, "ex99"]),
        ("verify-unknown", &["verify", "ex99"]),
        ("schema-unknown", &["schema", "sandwich"]),
    ];
    for (name, arguments) in calls {
        let outcome = moulinette(*arguments);
        assert_eq!(outcome.code, 2, "{name}: {}", outcome.stderr);
        assert_eq!(
            outcome.stdout, "",
            "{name}: nothing was graded, nothing is reported"
        );
        snapshot(
            &format!("usage-{name}"),
            &outcome,
            &[(empty.path(), "[temporary]"), (&sample, "[sample]")],
        );
    }
}

#[test]
fn an_output_error_does_not_lose_the_report() {
    let submission = scratch();
    copy(
        &Sample::named("ex00", "does-not-compile").directory(),
        &submission.path().join("ex00"),
    );
    let mut command = command();
    command.args(["grade", ".", "--exercise", "ex00", "--output", "/dev/full"]);
    command.current_dir(submission.path());
    let full = finish(command).expect(70);
    assert!(
        full.stdout.contains("Mark 0.00"),
        "the report is shown all the same"
    );
}

#[test]
fn a_single_crate_is_not_graded_as_another_exercise() {
    let submission = scratch();
    let folder = submission.path().join("ex00");
    copy(
        &Sample::named("ex00", "does-not-compile").directory(),
        &folder,
    );
    let card = |directory: &Path, arguments: &[&str]| {
        let directory = directory.to_str().expect("a plain path");
        moulinette(
            ["grade", directory, "--format", "json"]
                .iter()
                .chain(arguments)
                .copied(),
        )
        .expect(0)
        .json()
    };
    let states = |card: &serde_json::Value| {
        let exercises = card["exercises"]
            .as_array()
            .expect("a card has exercises")
            .iter();
        exercises
            .map(|exercise| exercise["state"].clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(states(&card(&folder, &[])), ["build_failed"]);
    assert_eq!(
        states(&card(submission.path(), &["--exercise", "ex01"])),
        ["missing"]
    );
}

#[test]
fn a_grader_failure_exits_70_without_a_mark() {
    let sample = Sample::named("ex00", "perfect").directory();
    let place = scratch();
    let file = place.path().join("file");
    fs::write(&file, "").expect("a file can be written");
    let failed = |name: &str, outcome: Outcome| {
        assert_eq!(outcome.code, 70, "{name}: {}", outcome.stderr);
        assert_eq!(outcome.stdout, "", "{name}");
        snapshot(
            &format!("failed-{name}"),
            &outcome,
            &[(place.path(), "[temporary]"), (&sample, "[sample]")],
        );
    };
    let run = |change: &dyn for<'c> Fn(&'c mut Command) -> &'c mut Command,
               cache: Option<&Path>| {
        let mut command = cache.map_or_else(command, command_with_cache);
        command
            .args(["grade", "--quiet", "--exercise", "ex00"])
            .arg(&sample);
        change(&mut command);
        finish(command)
    };
    failed(
        "no-compiler",
        run(&|command| command.env("RUSTC", "/nonexistent/rustc"), None),
    );
    failed(
        "no-cache",
        run(&|command| command, Some(&file.join("below"))),
    );
}

#[test]
fn a_write_error_exits_70_but_a_broken_pipe_does_not() {
    let run = |stdout: Stdio| {
        let mut command = command();
        let mut child = command
            .arg("list")
            .stdout(stdout)
            .stderr(Stdio::null())
            .spawn()
            .expect("it starts");
        child.wait().expect("it ends").code()
    };
    let full = fs::File::options()
        .write(true)
        .open("/dev/full")
        .expect("Linux has it");
    assert_eq!(run(full.into()), Some(70));
    let (reader, writer) = std::io::pipe().expect("a pipe can be made");
    drop(reader);
    assert_eq!(run(writer.into()), Some(0));
}
