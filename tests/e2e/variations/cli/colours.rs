//! Standard output carries the report and standard error the progress; colours are for terminals.

use std::fs::File;
use std::io::Read;
use std::os::fd::OwnedFd;
use std::process::{Command, Stdio};

use nix::pty::openpty;

use crate::support::{Sample, Site, command, finish, grade};

/// The first character of an ANSI colour sequence.
const ESCAPE: char = '\x1b';

#[test]
#[ignore = "grades many times"]
fn the_report_and_the_progress_do_not_mix() {
    let sample = Sample::named("ex00", "does-not-compile");
    for format in [
        "json",
        "terminal",
        "markdown",
        "junit",
        "github",
        "html",
        "gradescope",
    ] {
        let outcome = grade(&sample, &format!("--no-cache --format {format}"))
            .run()
            .expect(0);
        let progress = |line: &str| line.starts_with("ex00: ") || line.starts_with("waiting for ");
        assert!(
            outcome.stderr.lines().all(progress) && !outcome.stderr.is_empty(),
            "{format}: {}",
            outcome.stderr
        );
        assert!(
            !outcome.stdout.is_empty()
                && !outcome.stdout.lines().any(|line| line == "ex00: graded"),
            "{format}: {}",
            outcome.stdout
        );
        let quiet = grade(&sample, &format!("--no-cache --quiet --format {format}"))
            .run()
            .expect(0);
        assert_eq!(quiet.stderr, "", "{format}");
        assert!(!quiet.stdout.is_empty(), "{format}");
    }
    grade(&sample, "--format json").run().expect(0).json();
}

#[test]
fn a_pipe_gets_colours_only_if_asked() {
    let sample = Sample::named("ex00", "does-not-compile");
    let plain = grade(&sample, "").run().expect(0).stdout;
    assert!(!plain.contains(ESCAPE), "{plain:?}");

    let forced = |format| {
        let mut grade = command();
        grade.args(["grade", "--exercise", "ex00", "--format", format]);
        grade.arg(sample.directory()).env("CLICOLOR_FORCE", "1");
        finish(grade).expect(0).stdout
    };
    let coloured = forced("terminal");
    assert!(coloured.contains(ESCAPE), "{coloured:?}");
    let json = forced("json");
    assert!(
        !json.contains(ESCAPE),
        "colours are for reports that people read"
    );
}

#[test]
fn a_terminal_gets_colours_unless_told_not_to() {
    assert!(on_a_terminal(|command| command).contains(ESCAPE));
    assert!(!on_a_terminal(|command| command.env("NO_COLOR", "1")).contains(ESCAPE));
    assert!(
        on_a_terminal(|command| command.env("NO_COLOR", "")).contains(ESCAPE),
        "empty means unset"
    );
}

#[test]
fn progress_on_a_terminal_has_the_mark_unless_results_are_withheld() {
    let site = Site::new();
    site.run("rubric export rubrics ex00").expect(0);
    let sample = Sample::named("ex00", "perfect").directory();
    let read_progress = || {
        let mut grade = site.command("grade --rubrics rubrics -e ex00 --format json");
        grade
            .arg(&sample)
            .env("TERM", "xterm")
            .stdout(Stdio::null());
        read_terminal(grade, Command::stderr)
    };

    let progress = read_progress();
    assert!(progress.contains("ex00    100 / 100"), "{progress}");

    let rules = "pass_mark = 50\nhidden_results = 'after-due'\nlate.due = 2999-01-01T00:00:00Z";
    site.write("rubrics/course.toml", rules);
    let progress = read_progress();
    assert!(
        progress.contains("graded") && !progress.contains("/ 100"),
        "{progress}"
    );
}

/// Runs the program with standard output on a pseudo-terminal, and returns that output.
fn on_a_terminal(change: impl Fn(&mut Command) -> &mut Command) -> String {
    let sample = Sample::named("ex00", "does-not-compile");
    let mut grade = command();
    grade
        .args(["grade", "--quiet", "--exercise", "ex00"])
        .arg(sample.directory())
        .env("TERM", "xterm-256color");
    change(&mut grade).stderr(Stdio::piped());
    read_terminal(grade, Command::stdout)
}

/// Runs `grade`, and returns the stream that `connect` attaches to a pseudo-terminal.
fn read_terminal(mut grade: Command, connect: fn(&mut Command, OwnedFd) -> &mut Command) -> String {
    let pty = openpty(None, None).expect("there are terminals");
    let master: OwnedFd = pty.master;
    let slave: OwnedFd = pty.slave;
    let reader = std::thread::spawn(move || {
        let mut text = Vec::new();
        let mut terminal = File::from(master);
        // Reading a pseudo-terminal fails with EIO once its other end is closed.
        let _ = terminal.read_to_end(&mut text);
        String::from_utf8_lossy(&text).into_owned()
    });
    let mut child = connect(&mut grade, slave)
        .stdin(Stdio::null())
        .spawn()
        .expect("it starts");
    drop(grade);
    let status = child.wait().expect("it ends");
    let text = reader.join().expect("no panic");
    assert_eq!(status.code(), Some(0), "{text}");
    text
}

#[test]
fn a_closed_standard_error_is_tolerated() {
    let mut list = command();
    list.arg("list").stderr(Stdio::null()).stdin(Stdio::null());
    finish(list).expect(0);
}
