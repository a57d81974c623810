//! Drafts of hidden checks: running them on a class, and accepting them.

use std::fs;

use super::{Example, MANIFEST, course};
use crate::support::assert_contains;

const CHECKS: &str = "course/exercises/lists/checks.rs";

const STARTER: &str = "pub fn half(_n: u32) -> u32 { panic!() }
pub struct Stack<T>(Vec<T>);
impl<T> Stack<T> {
    pub fn new() -> Self { panic!() }
    pub fn push(&mut self, _value: T) { panic!() }
    pub fn peek(&self) -> Option<&T> { panic!() }
}";

const REFERENCE: &str = "pub fn half(n: u32) -> u32 { assert!(n != 3); n / 2 }
pub struct Stack<T>(Vec<T>);
impl<T> Stack<T> {
    pub fn new() -> Self { Self(Vec::new()) }
    pub fn push(&mut self, value: T) { self.0.push(value) }
    pub fn peek(&self) -> Option<&T> { self.0.last() }
}";

const TESTS: &str =
    "#[test]\nfn halves() { assert_eq!(lists::half(2), 1); assert_eq!(lists::half(8), 4); }\n";

const DRAFTS: &str = "/// Draft: `half` rounds down.
#[check(n = 0..9, reference_panics = skip)]
fn half_rounds_down(n: u32) -> u32 { lists::half(n) }

/// Draft: the last value is on top.
#[check]
fn last_value_is_on_top() -> lists::Stack<i32> { lists::Stack::new() }

#[operations]
impl lists::Stack<i32> {
    #[inputs(value = 0..9)]
    fn push(&mut self, value: i32);
    fn peek(&self) -> Option<&i32>;
}

/// Draft: includes an input on which the reference panics.
#[check(n = 2..5)]
fn small_values_are_halved(n: u32) -> u32 { lists::half(n) }
";

/// Returns a course, and a class in which two of three students round up.
fn class_that_rounds_up() -> Example {
    let example = course("", &[("src/lib.rs", REFERENCE), ("tests/half.rs", TESTS)]);
    example.write("course/templates/lists", &[("src/lib.rs", STARTER)]);

    for (student, half) in [
        ("ada", "n >> 1"),
        ("ben", "n.div_ceil(2)"),
        ("cleo", "n - n / 2"),
    ] {
        let code = REFERENCE.replace("assert!(n != 3); n / 2", half);
        let files = [("Cargo.toml", MANIFEST), ("src/lib.rs", code.as_str())];
        example.write(&format!("uploads/{student}/lists"), &files);
    }
    example
}

fn read(example: &Example, path: &str) -> String {
    fs::read_to_string(example.path().join(path)).expect("the file was written")
}

#[test]
#[ignore = "builds three judges"]
fn draft_changes_no_mark_until_it_is_accepted() {
    let example = class_that_rounds_up();
    let write_checks = |text: &str| example.write("", &[(CHECKS, text)]);
    let grade_class = || {
        example
            .run("cohort uploads --output class --seed 1")
            .expect(0)
    };
    let for_students = || {
        let statement = example.run("show lists").expect(0).stdout;
        let files = ["grades.csv", "scorecards/ben.json", "reports/ben.html"];
        (
            statement,
            files.map(|file| read(&example, &format!("class/{file}"))),
        )
    };
    grade_class();
    let before = for_students();

    write_checks(DRAFTS);
    let warnings = grade_class().stderr;
    assert_contains(
        &warnings,
        "`small_values_are_halved` of lists: the reference panics",
    );
    let page = read(&example, "class/index.html");
    assert_contains(&page, "2 of 3 students differ");
    assert_contains(&page, "0 of 3 students differ");
    assert_contains(&page, "// their answer:");
    assert_eq!(for_students(), before);

    let broken = DRAFTS.replace("lists::half(n)", "lists::third(n)");
    write_checks(&broken);
    assert_contains(&grade_class().stderr, "no mark depends on a draft");
    assert_contains(&read(&example, "class/index.html"), "not run");
    assert_eq!(for_students(), before);

    // The broken draft stays in the file.
    let settings = read(&example, "course/exercises/lists/exercise.toml");
    let settings = format!("{settings}\n[[requirement]]\nid = 'R1'\ntext = 'It is a stack.'\n");
    example.write("course/exercises/lists", &[("exercise.toml", &settings)]);
    write_checks(&broken.replace("/// Draft: the last", "/// R1: the last"));

    let first_in = REFERENCE.replace(".last()", ".first()");
    let graded = example.submit(&[("src/lib.rs", &first_in)]);
    graded.assert_verdicts("halves=passed hidden/last_value_is_on_top=failed");
}

#[test]
#[ignore = "builds a judge"]
fn class_does_not_wait_for_a_reference_that_never_returns() {
    let waits = REFERENCE.replace("assert!(n != 3);", "while n == 3 { std::thread::park() }");
    let files = [("src/lib.rs", waits.as_str()), ("tests/half.rs", TESTS)];
    let example = course("[limits]\ncpu_ms = 250\n", &files);
    example.write("course/templates/lists", &[("src/lib.rs", STARTER)]);
    let upload = [("Cargo.toml", MANIFEST), ("src/lib.rs", REFERENCE)];
    example.write("uploads/ada/lists", &upload);

    let first_draft = DRAFTS.split("\n\n").next().unwrap();
    example.write("", &[(CHECKS, first_draft)]);

    let warnings = example
        .run("cohort uploads --output class")
        .expect(0)
        .stderr;
    assert_contains(&warnings, "the reference did not finish within 15s");
}
