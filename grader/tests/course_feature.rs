//! The feature `course` decides whether the program holds the built-in course, and nothing else.
//!
//! These tests run in both builds: `cargo test --no-default-features --test course_feature` is the
//! other.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use walkdir::WalkDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_moulinette");
const HAS_COURSE: bool = cfg!(feature = "course");

/// Runs `program` in `directory`, asserts its exit status, and returns all that it printed.
#[track_caller]
fn run(program: impl AsRef<Path>, directory: &Path, arguments: &str, status: i32) -> String {
    let mut command = Command::new(program.as_ref());
    command.args(arguments.split(' ')).current_dir(directory);
    command.env("LC_ALL", "C");
    if std::env::var_os("MOULINETTE_CACHE").is_none() {
        command.env("MOULINETTE_CACHE", directory.join("cache"));
    }
    let output = command.output().expect("the program starts");
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(status), "{arguments}: {text}");
    text
}

/// Returns the lines of the files below `folder` that are too long to occur by chance.
fn long_lines(folder: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let entries = WalkDir::new(root.join(folder)).into_iter();
    let entries = entries
        .filter_entry(|entry| entry.file_name() != "target")
        .flatten();
    let mut lines = BTreeSet::new();
    for text in entries.filter_map(|entry| fs::read_to_string(entry.path()).ok()) {
        let long = text.lines().map(str::trim).filter(|line| line.len() >= 60);
        lines.extend(long.map(str::to_owned));
    }
    lines
}

#[test]
fn the_course_is_embedded_only_with_its_feature() {
    let engine: Vec<_> = long_lines("grader").into_iter().collect();
    let engine = engine.join("\n");
    let patterns = tempfile::NamedTempFile::new().expect("a temporary file can be made");
    for folder in ["exercises", "reference", "rubrics", "templates"] {
        let lines: Vec<_> = long_lines(folder).into_iter().collect();
        fs::write(&patterns, lines.join("\n")).expect("it can be written");
        let mut grep = Command::new("grep");
        grep.env("LC_ALL", "C")
            .arg("-aoFf")
            .arg(patterns.path())
            .arg(PROGRAM);
        let output = grep.output().expect("grep runs");
        assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
        let found = String::from_utf8_lossy(&output.stdout);
        // Some imports and signatures are also in the runtimes and in the engine's own templates.
        let leak = found.lines().find(|line| !engine.contains(line));
        assert_eq!(leak.is_some(), HAS_COURSE, "{folder}: {leak:?}");
    }
}

#[test]
fn a_missing_course_is_reported() {
    let root = Path::new("/");
    if HAS_COURSE {
        assert!(run(PROGRAM, root, "--version", 0).contains("contains solutions"));
        return;
    }
    assert!(run(PROGRAM, root, "--version", 0).contains("no built-in course"));
    for command in [
        "list",
        "grade .",
        "verify",
        "handout out",
        "init out",
        "kit build",
    ] {
        let message = run(PROGRAM, root, command, 2);
        assert!(
            message.contains("no built-in course; pass `--course DIR`"),
            "{message}"
        );
    }
}

#[test]
fn another_course_is_verified_graded_and_handed_out() {
    let scratch = tempfile::tempdir().expect("a temporary directory can be made");
    let home = scratch.path();
    fs::set_permissions(home, Permissions::from_mode(0o755)).expect("jobs may run as other users");
    run(PROGRAM, home, "new course course", 0);
    run(PROGRAM, home, "verify --course course", 0);
    run(PROGRAM, home, "doctor", 0);
    run(PROGRAM, home, "handout handout --course course", 0);

    let student = home.join("handout/bin/moulinette");
    assert!(run(&student, home, "--version", 0).contains("student handout"));
    run(&student, home, "init work", 0);
    let solution = home.join("course/reference/example/src/lib.rs");
    fs::copy(solution, home.join("work/example/src/lib.rs")).expect("it can be copied");
    assert!(run(&student, home, "grade work", 0).contains("Mark 100"));
    // A handout's program is a whole engine too.
    assert!(run(&student, home, "grade work --course course --no-cache", 0).contains("Mark 100"));
    assert!(run(&student, home, "verify", 2).contains("needs the reference solutions"));

    fs::remove_file(home.join("handout/handout.json")).expect("it can be removed");
    assert!(run(&student, home, "list", 70).contains("damaged or incomplete"));
}
