//! Students get the files that public tests use, and nothing else of a solution's folder.

use std::fs;

use super::handouts::{search, student};
use super::{Example, Files, Graded, MANIFEST, course};
use crate::support::{Outcome, run};

/// The files that must stay private have this text. The exercises depend on its length, 14 bytes.
const SENTINEL: &str = "private_string";

const SOLUTION: &str = r#"#![doc = include_str!("../README.md")]
include!(concat!(env!("OUT_DIR"), "/answer.rs"));
pub const HINT: &str = include_str!("../tests/hint.txt");
pub fn length(path: &str) -> usize { std::fs::read(path).unwrap().len() }
pub fn count(folder: &str) -> usize { std::fs::read_dir(folder).unwrap().count() }
pub fn answer() -> usize { length("inputs/key.txt") + length(&["ta", "ble.txt"].concat()) + TWO }
"#;

const README: &str = "private_string
```ignore
private_string
```
```
assert_eq!(lists::answer(), 30);
```";

/// Correct work, which has none of the solution's files.
const WORK: &str = "pub fn length(path: &str) -> usize { std::fs::read(path).unwrap().len() }
pub fn count(folder: &str) -> usize { std::fs::read_dir(folder).unwrap().count() }
pub fn answer() -> usize { 30 }\n";

const STARTER: &str = "pub fn length(_: &str) -> usize { panic!() }
pub fn count(_: &str) -> usize { panic!() }
pub fn answer() -> usize { panic!() }\n";

const UNIT_TEST: &str = r#"
#[test] fn unit() { assert_eq!(include_bytes!("../unit.txt").len() + 27, answer()); }"#;

const SCRIPT: &str = r#"fn main() {
    let code = format!("const TWO: usize = 2; // {}", std::fs::read_to_string("seed.txt").unwrap());
    std::fs::write(std::env::var("OUT_DIR").unwrap() + "/answer.rs", code).unwrap();
    println!("cargo::rustc-env=WORD=private_string");
}"#;

const PUBLIC: &str = r#"mod common;
// Compare with "NOTES.md".
#[test] fn passed() { assert_eq!(lists::length("inputs/a.txt"), common::ONE); }
#[test] fn listed() { assert_eq!(lists::count("tree"), 2); }
#[test] fn compiled_in() {
    let expected = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/expected.txt"));
    assert_eq!(lists::answer().to_string(), expected.unwrap());
}
#[test] fn written() {
    std::fs::write("out.txt", "abc").unwrap();
    assert_eq!(lists::length("out.txt"), 3);
}"#;

const SECRET: &str = r#"mod cases;
mod common;
#[test] fn more() { assert_eq!(lists::length(cases::PATH), 13 + common::ONE); }"#;

/// The files that the starter has too.
const TESTS: Files<'_> = &[
    ("Cargo.toml", MANIFEST),
    ("tests/public.rs", PUBLIC),
    ("tests/common/mod.rs", "pub const ONE: usize = 1;"),
    ("tests/more.rs", SECRET),
    (
        "tests/cases/mod.rs",
        "pub const PATH: &str = \"tests/more.txt\"; // private_string",
    ),
    ("tests/more.txt", SENTINEL),
    ("tests/sample.txt", "for students to try"),
];

const OF_SOLUTION: Files<'_> = &[
    ("build.rs", SCRIPT),
    ("inputs/a.txt", "a"),
    ("expected.txt", "30"),
    ("unit.txt", "abc"),
    ("tree/one", ""),
    ("tree/two", ""),
    ("README.md", README),
    ("NOTES.md", SENTINEL),
    ("seed.txt", SENTINEL),
    ("out.txt", SENTINEL),
    ("table.txt", SENTINEL),
    ("inputs/key.txt", SENTINEL),
    ("inputs/spare.txt", SENTINEL),
    ("tests/hint.txt", SENTINEL),
    ("tests/unused/mod.rs", "// private_string"),
];

fn adopt(example: &Example) -> Outcome {
    run(
        example.path(),
        "new course course --starters start --solutions done",
    )
}

#[test]
#[ignore = "adopts a course, and packs and searches its handout"]
fn only_the_files_that_public_tests_use_are_published() {
    let example = course("", &[]);
    fs::remove_dir_all(example.path().join("course")).unwrap();
    example.write("start", TESTS);
    example.write("start", &[("src/lib.rs", STARTER)]);
    example.write("done", TESTS);
    example.write("done", OF_SOLUTION);
    example.write("done", &[("src/lib.rs", &format!("{SOLUTION}{UNIT_TEST}"))]);

    let summary = adopt(&example).expect(0).stdout;
    for line in [
        "as a test: `tests/more.rs`, `tests/public.rs`\n",
        "includes it: `tests/cases/mod.rs`, `tests/common/mod.rs`, `unit.txt`\n",
        "its path: `expected.txt`, `inputs/a.txt`, `tests/more.txt`, `tree/one`, `tree/two`\n",
        "`[tests]`): `inputs/key.txt`, `table.txt`\n",
        "no test uses it: `NOTES.md`, `inputs/spare.txt`, `out.txt`, `seed.txt`,",
        "are doctests: `README.md`\n",
        "the output of `build.rs`\n",
    ] {
        assert!(summary.contains(line), "`{line}` is not in:\n{summary}");
    }

    // The module and the data of a test follow it when it is made secret.
    let settings = example.path().join("course/exercises/lists/exercise.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text + "[tests]\nsecret = ['tests/more.rs']\n").unwrap();
    example.run("handout handout").expect(0);
    student(&example, "init work").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "work", SENTINEL), "");
    assert!(example.path().join("work/lists/tests/sample.txt").exists());

    let public = "passed=passed listed=passed compiled_in=passed written=passed unit=passed doc::crate::2=passed";
    example.write("work/lists", &[("src/lib.rs", WORK)]);
    let card = student(&example, "grade work --format json")
        .expect(0)
        .json();
    Graded(card).assert_verdicts(public);
    let graded = example.submit(&[("src/lib.rs", WORK)]);
    graded.assert_verdicts(&format!("{public} more=passed"));
}

/// Tests of the student's files besides `src/lib.rs`, each in another way.
const WORK_TESTS: &str = r#"use std::fs::read_to_string;
#[test] fn counts() { assert_eq!(lists::count(), 2); }
#[test] fn module() { assert!(!include_str!("../tasks/count.rs").contains("while")); }
#[test] fn included() { assert!(include_str!("../query.sql").contains("SELECT")); }
#[test] fn read() { assert!(read_to_string("ANSWERS.md").unwrap().contains("42")); }
#[test] fn in_tests() { assert!(read_to_string("tests/why.txt").unwrap().contains("so")); }
#[test] fn table() { assert!(!include_str!("../table.txt").is_empty()); }
#[test] fn stem() { assert_eq!(lists::look_up("inputs/one"), 14); }"#;

const WORK_ROOT: &str = "#[path = \"../tasks/count.rs\"] mod count;\npub use count::*;\n";

const WORK_UNIT_TEST: &str =
    r#"#[test] fn unit() { assert!(include_str!("rule.txt").contains("rule")); }"#;

const WORK_SOLUTION: &str = r#"// private_string
pub const TABLE: &str = include_str!("../table.txt");
pub fn count() -> usize { 2 }
pub fn look_up(name: &str) -> usize { std::fs::read(format!("{name}.answer")).unwrap().len() }"#;

const WORK_STARTER: &str = "pub fn count() -> usize { while false {} 0 }
pub fn look_up(_: &str) -> usize { 0 }";

#[test]
#[ignore = "adopts a course, and packs and searches its handout"]
fn work_outside_the_code_is_private_and_graded_from_the_submission() {
    let example = course("", &[]);
    fs::remove_dir_all(example.path().join("course")).unwrap();
    let answers = [
        ("query.sql", "SELECT"),
        ("ANSWERS.md", "42"),
        ("tests/why.txt", "so"),
        ("src/rule.txt", "rule"),
    ];
    for (path, answer) in answers {
        example.write("start", &[(path, "?")]);
        example.write("done", &[(path, &format!("{answer} {SENTINEL}"))]);
    }
    for (folder, root, module) in [
        ("start", WORK_ROOT.to_owned(), WORK_STARTER),
        ("done", [WORK_ROOT, WORK_UNIT_TEST].concat(), WORK_SOLUTION),
    ] {
        example.write(folder, &[("Cargo.toml", MANIFEST), ("src/lib.rs", &root)]);
        example.write(folder, &[("tasks/count.rs", module)]);
    }
    example.write("done", &[("tests/all.rs", WORK_TESTS)]);
    example.write(
        "done",
        &[("table.txt", SENTINEL), ("inputs/one.answer", SENTINEL)],
    );

    let refusal = adopt(&example).expect(3).stdout;
    assert!(
        refusal.contains("`spec/table`: it needs `table.txt`"),
        "{refusal}"
    );

    let summary = super::adoption::adopt(example.path(), "--skip lists/spec/table")
        .expect(0)
        .stdout;
    for line in [
        "the starter passes 0;",
        "): `ANSWERS.md`, `query.sql`, `src/rule.txt`, `tests/why.txt`\n",
        "of that name): `table.txt`\n",
        "`[tests]`): `inputs/one.answer`\n",
    ] {
        assert!(summary.contains(line), "`{line}` is not in:\n{summary}");
    }

    example.run("handout handout").expect(0);
    student(&example, "init work").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "work", SENTINEL), "");

    let module = "pub fn count() -> usize { 2 }\npub fn look_up(_: &str) -> usize { 14 }";
    example.write("work/lists", &[("tasks/count.rs", module)]);
    example.write("work/lists", &answers);
    let card = student(&example, "grade work --format json").expect(0);
    assert_eq!(card.json()["mark"], 100.0, "{}", card.stdout);

    // The instructor can declare a file to be data of the tests.
    let settings = example.path().join("course/exercises/lists/exercise.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text + "[tests]\ndata = ['query.sql']\n").unwrap();
    example.run("init again").expect(0);
    assert!(search(&example, "again", SENTINEL).contains("query.sql"));
}

#[test]
fn observation_is_repeated_when_a_setting_lets_a_test_go_on() {
    let test = r#"#[test] fn late() {
        assert!(std::process::Command::new("/bin/true").status().unwrap().success());
        assert_eq!(std::fs::read_to_string(["la", "te.txt"].concat()).unwrap(), lists::TEXT);
    }"#;
    let library = ("src/lib.rs", "pub const TEXT: &str = \"1\";");
    let example = course("", &[library, ("tests/a.rs", test), ("late.txt", "1")]);
    let report = example.run("verify --case template").stdout;
    assert!(report.contains("no test uses it: `late.txt`"), "{report}");

    let settings = example.path().join("course/exercises/lists/exercise.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text + "allows = ['std::process']\n").unwrap();
    example.submit(&[library]).assert_verdicts("late=passed");
}

#[test]
fn copy_of_the_solution_stops_every_command_that_publishes() {
    let solution = "pub fn double(n: u32) -> u32 { n * 2 }\n";
    let test = "#[test] fn doubles() { assert_eq!(lists::double(2), 4); }";
    let example = course("", &[("src/lib.rs", solution), ("tests/a.rs", test)]);
    example.write("course/templates/lists", &[("src/lib.rs.done", solution)]);

    let documented = format!("//! ```\n//! {solution}//! ```\n{solution}");
    example.write("course/reference/lists", &[("src/lib.rs", &documented)]);

    for arguments in [
        "verify --case template",
        "init work",
        "handout one",
        "handout two --gradescope",
    ] {
        let outcome = example.run(arguments);
        let printed = format!("{}{}", outcome.stdout, outcome.stderr);
        let message = "templates/lists/src/lib.rs.done: students would get this";
        assert!(printed.contains(message), "{printed}");
        assert!(printed.contains("may_publish = [\"spec/doc::"), "{printed}");
        assert_ne!(outcome.code, 0);
    }
    assert!(!example.path().join("work").exists());
    assert_eq!(search(&example, "one", "double"), "");

    let settings = example.path().join("course/exercises/lists/exercise.toml");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(
        settings,
        text + "may_publish = ['src/lib.rs.done', 'spec']\n",
    )
    .unwrap();
    example.run("init work").expect(0);
}
