//! Drafts of hidden checks: writing them, running them on a class, and accepting them.

use std::fs;

use super::{Example, MANIFEST};

const CHECKS: &str = "course/exercises/lists/checks.rs";

const STARTER: &str = "pub fn half(_n: u32) -> u32 { panic!() }
pub fn apply(_f: impl Fn()) {}
pub struct Stack<T>(Vec<T>);
impl<T> Stack<T> {
    pub fn new() -> Self { panic!() }
    pub fn push(&mut self, _value: T) { panic!() }
    pub fn peek(&self) -> Option<&T> { panic!() }
}";

const REFERENCE: &str = "pub fn half(n: u32) -> u32 { assert!(n != 3); n / 2 }
pub fn apply(_f: impl Fn()) {}
pub struct Stack<T>(Vec<T>);
impl<T> Stack<T> {
    pub fn new() -> Self { Self(Vec::new()) }
    pub fn push(&mut self, value: T) { self.0.push(value) }
    pub fn peek(&self) -> Option<&T> { self.0.last() }
}";

const TESTS: &str =
    "#[test]\nfn halves() { assert_eq!(lists::half(2), 1); assert_eq!(lists::half(8), 4); }\n";

/// Returns a course, and a class in which two of three students round up.
fn course() -> Example {
    let example = Example::new("", &[("src/lib.rs", REFERENCE), ("tests/half.rs", TESTS)]);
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

#[track_caller]
fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "no `{part}` in:\n{text}");
}

#[test]
#[ignore = "builds three judges"]
fn draft_changes_no_mark_until_it_is_accepted() {
    let example = course();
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

    let printed = example.run("new checks lists").expect(0).stdout;
    assert_contains(&printed, "with 2 drafts");
    assert_contains(&printed, "skipped `apply`");
    assert_contains(&printed, "lists::half(3)  // panicked");
    assert_contains(&printed, "stack.peek()");

    grade_class();
    let page = read(&example, "class/index.html");
    assert_contains(&page, "2 of 3 students differ");
    assert_contains(&page, "0 of 3 students differ");
    assert_contains(&page, "// their answer:");
    assert_eq!(for_students(), before);

    let drafts = read(&example, CHECKS);
    let broken = drafts.replace("lists::half(n)", "lists::third(n)");
    write_checks(&broken);
    assert_contains(&grade_class().stderr, "no mark depends on a draft");
    assert_contains(&read(&example, "class/index.html"), "not run");
    assert_eq!(for_students(), before);

    // The broken draft stays in the file.
    let settings = read(&example, "course/exercises/lists/exercise.toml");
    let settings = format!("{settings}\n[[requirement]]\nid = 'R1'\ntext = 'It is a stack.'\n");
    example.write("course/exercises/lists", &[("exercise.toml", &settings)]);
    write_checks(&broken.replace("/// Draft: calls", "/// R1: calls"));

    let first_in = REFERENCE.replace(".last()", ".first()");
    let graded = example.grade(&[("src/lib.rs", &first_in)]);
    graded.assert_verdicts("halves=passed hidden/stack_new_is_right=failed");
}

#[test]
fn existing_checks_are_not_overwritten() {
    let example = course();
    let own = "// Notes of the instructor.\n";
    example.write("", &[(CHECKS, own)]);

    assert_ne!(example.run("new checks lists").code, 0);
    assert_eq!(read(&example, CHECKS), own);
}

#[test]
#[ignore = "builds a judge"]
fn input_on_which_the_reference_never_returns_is_named() {
    let waits = REFERENCE.replace("assert!(n != 3);", "while std::hint::black_box(n) == 3 {}");
    let files = [("src/lib.rs", waits.as_str()), ("tests/half.rs", TESTS)];
    let example = Example::new("[limits]\ncpu_ms = 1000\n", &files);
    example.write("course/templates/lists", &[("src/lib.rs", STARTER)]);

    let printed = example.run("new checks lists").expect(1).stdout;
    assert_contains(&printed, "at `lists::half(3)`; narrow the inputs");
}
