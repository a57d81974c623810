//! A correction on its way from the instructor's crates to the course and to a student's work.

use std::fs;

use super::Example;
use crate::support::{Outcome, run, scratch};

const MANIFEST: &str = "[package]\nname = 'lab'\nedition = '2021'\n
[dependencies]\nsupport.path = '../../support'\n";
const RUBRIC: &str = "exercise = 'lab'\n[[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 100
checks = ['spec/two', 'spec/old', 'spec/own']\n";
const SETTINGS: &str = "course/exercises/lab/exercise.toml";

fn test(name: &str, input: u8, output: u8) -> String {
    format!("#[test] fn {name}() {{ assert_eq!(lab::double({input}), {output}); }}\n")
}

impl Example {
    /// Writes a starter and a solution with a path crate, and adopts them.
    fn adopted() -> Self {
        let example = Self(scratch());
        let files = [
            ("support/Cargo.toml", "package.name = 'support'"),
            ("support/src/lib.rs", "pub const TWO: u8 = 2;"),
            ("start/lab/Cargo.toml", MANIFEST),
            ("start/lab/README.md", "Double it."),
            ("start/lab/src/lib.rs", "mod hint;"),
            ("start/lab/src/hint.rs", ""),
            ("done/lab/Cargo.toml", MANIFEST),
            (
                "done/lab/src/lib.rs",
                "pub fn double(n: u8) -> u8 { n * support::TWO }",
            ),
            ("done/lab/tests/all.rs", &test("two", 2, 4)),
            ("done/lab/tests/old.rs", &test("old", 3, 6)),
        ];
        example.write("", &files);
        example.adopt().expect(0);
        example
    }

    fn adopt(&self) -> Outcome {
        run(
            self.path(),
            "new course course --starters start --solutions done",
        )
    }

    /// Changes a file of each kind in the instructor's crates, and removes two.
    fn correct(&self) {
        let manifest = format!("{MANIFEST}[features]\nextra = []\n");
        let files = [
            ("support/src/lib.rs", "pub const TWO: u8 = 1 + 1;"),
            ("start/lab/Cargo.toml", &manifest),
            ("start/lab/README.md", "Double it. Erratum."),
            ("start/lab/src/lib.rs", "// Corrected."),
            ("done/lab/tests/all.rs", &test("renamed", 21, 42)),
        ];
        self.write("", &files);
        self.remove("done/lab/tests/old.rs");
        self.remove("start/lab/src/hint.rs");
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.path().join(path)).unwrap_or_default()
    }

    fn remove(&self, path: &str) {
        fs::remove_file(self.path().join(path)).expect("the file exists");
    }

    fn has(&self, path: &str) -> bool {
        self.path().join(path).exists()
    }
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in:\n{text}");
    }
}

#[test]
fn adopting_again_updates_an_exercise_and_keeps_the_instructors_work() {
    let example = Example::adopted();
    let own_settings = "\n# Mine.\n[tests]\nsecret = ['tests/own.rs']\n
[[requirement]]\nid = 'R1'\ntext = 'Doubles.'\n
[[invariant]]\nid = 'I1'\ntext = 'Even.'\nchecks = ['hidden/is_even']\n";
    let settings = format!(
        "core = ['double']\n{}{own_settings}",
        example.read(SETTINGS)
    );
    let judge = "judge::main!(crate::driver::Driver);
/// R1: the result is even.
fn is_even(property: &mut PropertyRunner<Script>) -> Verdict { loop {} }\n";
    let rubric = RUBRIC.replace("'spec/own'", "'spec/own', 'hidden/*'");
    let own_files = [
        (SETTINGS, &*settings),
        ("course/rubrics/lab.toml", &rubric),
        ("course/exercises/lab/statement.md", "Mine.\n{{points}}\n"),
        ("course/exercises/lab/judge.rs", judge),
        ("course/exercises/lab/driver.rs", ""),
        ("course/reference/lab/tests/own.rs", &test("own", 5, 10)),
    ];
    example.write("", &own_files);
    assert_has(&example.adopt().expect(0).stdout, &["lab is unchanged"]);

    example.write("course", &[("templates/lab/src/lib.rs", "// By hand.")]);
    example.correct();
    let summary = example.adopt().expect(0).stdout;

    let lines = [
        "updated lab\n",
        "changed `crates/support/src/lib.rs`\n",
        "changed `reference/lab/tests/all.rs`\n",
        "removed `reference/lab/tests/old.rs`\n",
        "kept `reference/lab/tests/own.rs`, which only the course has",
        "kept your `exercises/lab/statement.md`, although",
        "`tests.secret`",
        "its old text is in `replaced/1/templates/lab/src/lib.rs`",
        "`spec/two` matches no check",
        "kept its hidden checks",
    ];
    assert_has(&summary, &lines);
    for (path, text) in own_files {
        assert_eq!(example.read(path), text);
    }
    let backup = example.read("course/replaced/1/templates/lab/src/lib.rs");
    assert_eq!(backup, "// By hand.");
    assert!(!example.has("course/reference/lab/tests/old.rs"));

    let record = example.read("course/adopted.lock");
    example.write("done/lab", &[("src/lib.rs", "pub fn double(")]);
    let summary = example.adopt().expect(3).stdout;
    assert_has(&summary, &["the course's `lab` stays as it was"]);
    assert_has(&example.read("course/reference/lab/src/lib.rs"), &["TWO"]);
    assert_eq!(example.read("course/adopted.lock"), record);
}

#[test]
fn a_course_without_a_record_is_updated_with_backups() {
    let example = Example::adopted();
    example.remove("course/adopted.lock");
    example.correct();

    let lines = [
        "kept your `exercises/lab/statement.md`, although",
        "its old text is in `replaced/1/reference/lab/tests/all.rs`",
        "kept `reference/lab/tests/old.rs`, which only the course has",
    ];
    assert_has(&example.adopt().expect(0).stdout, &lines);
    assert_has(&example.read("course/reference/lab/tests/all.rs"), &["42"]);
}

#[test]
#[ignore = "slow"]
fn init_updates_unedited_files_and_names_the_others() {
    let example = Example::adopted();
    for work in ["fresh", "edited", "unrecorded", "moved"] {
        example.run(&format!("init {work}")).expect(0);
    }
    let edits = [("src/lib.rs", "mod hint; // Mine."), ("tests/all.rs", "")];
    example.write("edited/lab", &edits);
    example.remove("unrecorded/.moulinette/files.lock");
    let moved = example.path().join("moved");
    fs::rename(moved.join("lab"), moved.join("mine")).unwrap();

    let in_french = example.run("init edited --lang fr").expect(0);
    assert_eq!(in_french.stderr, "");
    assert_eq!(
        example.read("edited/lab/STATEMENT.md"),
        example.read("fresh/lab/STATEMENT.md")
    );

    example.correct();
    example.adopt().expect(0);
    example.run("init new").expect(0);

    assert_eq!(example.run("init fresh").expect(0).stderr, "");
    let paths = "lab/Cargo.toml lab/STATEMENT.md lab/src/lib.rs lab/src/hint.rs lab/tests/all.rs \
                 lab/tests/old.rs .moulinette/crates/support/src/lib.rs .moulinette/files.lock";
    for path in paths.split_whitespace() {
        let [updated, new] = ["fresh", "new"].map(|work| format!("{work}/{path}"));
        assert_eq!(example.has(&updated), example.has(&new), "{path}");
        assert_eq!(example.read(&updated), example.read(&new));
    }

    let first = example.run("init edited").expect(0);
    let warnings = [
        "changed `lab/src/lib.rs`, which you have edited",
        "changed `lab/tests/all.rs`, which you have edited",
        "no longer has `lab/src/hint.rs`",
    ];
    assert_has(&first.stderr, &warnings);
    assert_has(&first.stdout, &["removed `lab/tests/old.rs`"]);
    for (path, text) in edits {
        assert_eq!(example.read(&format!("edited/lab/{path}")), text);
    }
    let copy = example.read("edited/.moulinette/local/course/lab/tests/all.rs");
    assert_has(&copy, &["42"]);
    let second = example.run("init edited").expect(0).stderr;
    assert!(second.contains("tests/all.rs") && !second.contains("src/"));

    let warnings = [
        "kept `lab/tests/all.rs`, which differs",
        "kept `lab/STATEMENT.md`, which differs",
    ];
    assert_has(&example.run("init unrecorded").expect(0).stderr, &warnings);
    assert!(!example.read("unrecorded/lab/tests/all.rs").contains("42"));

    example.run("init moved").expect(0);
    assert_has(&example.read("moved/mine/tests/all.rs"), &["42"]);
    assert!(!example.has("moved/lab"));
}

#[test]
fn adopting_again_refuses_a_failing_test_that_is_no_longer_skipped() {
    let example = Example::adopted();
    example.write("done/lab", &[("tests/old.rs", &test("old", 3, 7))]);
    example.adopt().expect(0);

    let settings = example.read(SETTINGS);
    let (without_skip, _) = settings.split_once("[tests.skip]").expect("a skipped test");
    example.write("", &[(SETTINGS, without_skip)]);

    let lines = ["you removed `spec/old` from", "stays as it was"];
    assert_has(&example.adopt().expect(3).stdout, &lines);
}

#[test]
fn init_does_not_restore_a_program_that_has_moved() {
    let example = Example::adopted();
    for folder in ["course/templates/lab", "course/reference/lab"] {
        example.write(folder, &[("src/main.rs", "fn main() {}")]);
    }
    example.run("init work").expect(0);

    example.remove("work/lab/src/main.rs");
    example.write("work/lab", &[("src/bin/lab.rs", "fn main() {}")]);
    example.run("init work").expect(0);
    assert!(!example.has("work/lab/src/main.rs"));

    example.remove("work/lab/src/bin/lab.rs");
    example.run("init work").expect(0);
    assert!(example.has("work/lab/src/main.rs"));
}
