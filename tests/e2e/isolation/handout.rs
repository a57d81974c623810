//! A handout grades like the instructor's build, contains no solutions, and detects damage.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{
    Grade, PROGRAM, Sample, Watcher, cache, command, finish, grade, leaks, names, reachable,
    repository, scratch,
};

mod assignments;
mod platform;
mod start;

/// A handout of ex00 that was moved after it was written, and an empty cache.
struct Student {
    home: TempDir,
    handout: PathBuf,
    cache: PathBuf,
}

impl Student {
    fn new(options: &[&str]) -> Self {
        fs::create_dir_all(reachable()).expect("it can be created");
        let home = tempfile::tempdir_in(reachable()).expect("it can be created");
        set_mode(home.path(), 0o755);
        let mut write = command();
        write
            .args(["handout", "written", "--exercise", "ex00"])
            .args(options)
            .current_dir(&home);
        finish(write).expect(0);
        let handout = home.path().join("moved handout");
        let cache = home.path().join("cache");
        fs::rename(home.path().join("written"), &handout).expect("it can be moved");
        Self {
            home,
            handout,
            cache,
        }
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(self.handout.join("bin/moulinette"));
        command
            .args(arguments)
            .current_dir(&self.home)
            .env("MOULINETTE_CACHE", &self.cache);
        command.env("CARGO", "/nonexistent").env_remove("RUSTC");
        command
    }

    /// Prepares the grading of a sample of ex00 by the handout's program.
    fn grading(&self, sample: &str) -> Grade {
        grade(&Sample::named("ex00", sample), "--format json").with_program(self.command(&[]))
    }
}

fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, Permissions::from_mode(mode)).expect("the mode can be set");
}

fn verdicts(scorecard: &Value) -> Vec<String> {
    let checks = scorecard["exercises"][0]["checks"]
        .as_array()
        .expect("it has checks");
    checks
        .iter()
        .map(|check| {
            format!(
                "{} {} {}",
                check["id"], check["verdict"], check["counterexample"]
            )
        })
        .collect()
}

fn shell(directory: &Path, script: &str) {
    let mut shell = Command::new("sh");
    shell.args(["-ec", script]).current_dir(directory);
    finish(shell).expect(0);
}

#[test]
#[ignore = "searches a whole handout"]
fn a_handout_gives_the_same_verdicts_and_leaks_nothing() {
    let student = Student::new(&[]);
    // Under root, this also makes the grader copy the kit into its cache.
    set_mode(&student.handout, 0o700);
    let sample = "merge-forgets-local-tick";
    let scorecard = student.grading(sample).run().expect(0).json();
    assert_eq!(
        verdicts(&scorecard),
        verdicts(&Sample::named("ex00", sample).card())
    );
    assert!(scorecard["notes"].to_string().contains("advisory"));
    let work = student.home.path().join("ex00");
    crate::support::copy(&Sample::named("ex00", sample).directory(), &work);
    let replay = [
        "replay",
        "ex00",
        "--check",
        "is_concurrent_with_follows_the_causal_history",
        "--write-test",
    ];
    finish(student.command(&replay)).expect(0);
    assert_eq!(leaks::search(&student.handout), BTreeSet::new());
    assert_eq!(leaks::search(&student.cache), BTreeSet::new());

    assert!(
        finish(student.command(&["doctor"]))
            .expect(0)
            .stdout
            .contains("student handout")
    );
    finish(student.command(&["init", "work"])).expect(0);
    assert!(
        student
            .home
            .path()
            .join("work/ex00/tests/spec.rs")
            .is_file()
    );
    finish(student.command(&["init", "travail", "--lang", "fr"])).expect(0);
    let read = |path| fs::read_to_string(student.home.path().join(path)).unwrap();
    assert!(read("travail/ex00/STATEMENT.md").contains("**R1. Compteurs.**"));
    assert_ne!(
        read("travail/ex00/src/lib.rs"),
        read("work/ex00/src/lib.rs")
    );
    assert!(student.handout.join("README.fr.md").is_file());
    Watcher::piped(student.command(&["watch", "work"])).expect(&[
        "Public tests: 0 of",
        "VectorClock::new (src/lib.rs:",
        "Waiting",
    ]);
    let listed = finish(student.command(&["list"])).expect(0).stdout;
    assert!(!listed.contains("ex09"), "{listed}");
    let error = finish(student.command(&["show", "ex01"])).expect(2).stderr;
    assert!(
        error.contains("this handout has no exercise ex01"),
        "{error}"
    );
    assert!(
        finish(student.command(&["verify"]))
            .expect(2)
            .stderr
            .contains("instructor's build")
    );
}

#[test]
#[ignore = "searches a whole handout"]
fn the_leak_search_finds_planted_leaks() {
    let student = Student::new(&[]);
    let mut planted = BTreeSet::new();
    let mut plant = |from: &Path, to: &str| {
        let to = student.handout.join(to);
        let mut bytes = fs::read(&to).unwrap_or_default();
        bytes.extend(fs::read(from).expect("the source exists"));
        fs::write(&to, bytes).expect("it can be written");
        planted.insert(to);
    };
    for (from, to) in [
        ("reference/ex00/src/clock.rs", "kit/ex00/judge"),
        ("exercises/ex00/judge.rs", "README.md"),
        ("exercises/ex00/mutants.toml", "a"),
        ("exercises/ex26/notes.md", "b"),
        ("tests/submissions/ex00/perfect/src/vector.rs", "c"),
        ("reference/ex00/src/clock.rs", "compressed"),
    ] {
        plant(&repository().join(from), to);
    }
    plant(Path::new(PROGRAM), "instructor-build");
    let mut built = walkdir::WalkDir::new(cache().join("kit"))
        .into_iter()
        .flatten();
    let library = built.find(|entry| {
        let name = entry.file_name().to_string_lossy();
        (name.starts_with("libex00-") || name.starts_with("libjudge-")) && name.ends_with(".rlib")
    });
    plant(
        library.expect("the kit has it").path(),
        "kit/lib/librenamed.rlib",
    );
    shell(
        &student.handout,
        "strip instructor-build; gzip compressed; mv compressed.gz compressed",
    );
    assert_eq!(leaks::search(&student.handout), planted);
}

#[test]
#[ignore = "slow"]
fn a_public_only_archive_runs_the_public_tests() {
    let mut student = Student::new(&["--public-only", "--archive", "course.tar.gz"]);
    shell(
        student.home.path(),
        "sha256sum -c course.tar.gz.sha256; tar xzf course.tar.gz",
    );
    student.handout = student.home.path().join("moulinette-handout");
    assert_eq!(names(&student.handout.join("kit/ex00")), ["index.json"]);
    let scorecard = student.grading("perfect").run().expect(0).json();
    assert_eq!(scorecard["mark"], 100.0);
    assert!(
        !scorecard.to_string().contains("hidden/") && !scorecard.to_string().contains("budget/")
    );
    assert!(scorecard["notes"].to_string().contains("public tests only"));
}

#[test]
#[ignore = "grades many times"]
fn a_damaged_handout_gives_no_mark_even_from_the_cache() {
    let student = Student::new(&[]);
    let grade = || student.grading("does-not-compile").run();
    grade().expect(0);
    for name in [
        "handout.json",
        "course/rubrics/ex00.toml",
        "kit/ex00/judge",
        "kit/lib/libex00_protocol.rlib",
    ] {
        let path = student.handout.join(name);
        let intact = fs::read(&path).expect("the handout has it");
        let mut flipped = intact.clone();
        flipped[intact.len() / 2] ^= 1;
        for damaged in [Some(&flipped[..]), Some(&intact[..intact.len() / 2]), None] {
            damaged
                .map_or_else(|| fs::remove_file(&path), |bytes| fs::write(&path, bytes))
                .expect("it can be changed");
            let outcome = grade().expect(70);
            assert!(
                outcome.stdout.is_empty() && outcome.stderr.contains(name),
                "{outcome:?}"
            );
        }
        fs::write(&path, intact).expect("it can be restored");
    }
    grade().expect(0);
}

#[test]
fn another_compiler_is_refused_with_install_instructions() {
    let student = Student::new(&["--public-only"]);
    let rustc = student.home.path().join("bin/rustc");
    let script = format!(
        "#!/bin/sh\n[ $1 = -vV ] && printf 'rustc 1.0.0\\nhost: other\\n' || echo '{}'\n",
        student.home.path().display()
    );
    moulinette_host::permissions::write(&rustc, script).expect("it can be written");
    set_mode(&rustc, 0o755);
    let mut grade = student.grading("perfect").command();
    grade.env("RUSTC", rustc);
    let message = finish(grade).expect(70).stderr;
    assert!(
        message.contains("found rustc 1.0.0") && message.contains("`rustup toolchain install 1."),
        "{message}"
    );
}

#[test]
fn a_directory_with_other_files_is_refused() {
    let directory = scratch();
    fs::write(directory.path().join("marks.csv"), "").expect("it can be written");
    let mut write = command();
    write.arg("handout").arg(directory.path());
    finish(write).expect(2);
    assert_eq!(names(directory.path()), ["marks.csv"]);
}
