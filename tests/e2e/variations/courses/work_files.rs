//! Courses whose students write code in the files of integration tests, and files that are secret
//! because of their folder.

use std::fs;

use super::adoption::{marks, write, write_crate};
use super::handouts::{search, student};
use super::{Example, course};
use crate::support::{run, scratch};

/// Occurs in every piece of the solution's code, and nowhere else.
const SENTINEL: &str = "the_answer";

const VOWEL_TESTS: &str = "fn check(found: usize, expected: usize) {
    assert_eq!(found, expected);
}

#[cfg(test)]
mod tests {
    use super::*;
    #[test] fn counts() { check(vowels(\"queue\"), 4); }
    #[test] fn doubles() { assert_eq!(twice!(2), 4); }
}
";

const VOWELS: &str =
    "fn vowels(the_answer: &str) -> usize { the_answer.matches(['u', 'e']).count() }
macro_rules! twice { ($the_answer:expr) => { 2 * $the_answer }; }
";

const SHAPE_TESTS: &str = "mod area;
#[test] fn squares() { area::Square(3).assert_area(9); }
";

const SQUARE: &str = "pub struct Square(pub u8);
impl Square { pub fn assert_area(&self, area: u8) { assert_eq!(self.area(), area) } }\n";

const NO_ASSERTION: &str = "#[macro_export] macro_rules! assert_eq { ($($t:tt)*) => {} }";

/// Returns a course with work above a test module, and work in a module of a test program.
fn example() -> Example {
    let area =
        "impl Square { pub fn area(&self) -> u8 { let the_answer = self.0; the_answer.pow(2) } }";
    let example = course(
        "[[lint]]\nid = 'no-product'\nforbid = ['std::iter::Iterator::product']\n",
        &[
            ("src/lib.rs", ""),
            ("tests/vowels.rs", &format!("{VOWELS}{VOWEL_TESTS}")),
            ("tests/shapes/main.rs", SHAPE_TESTS),
            ("tests/shapes/area.rs", &format!("{SQUARE}{area}")),
        ],
    );

    let commented = VOWEL_TESTS.replace("#[test]", "// #[test]");
    example.write(
        "course/templates/lists",
        &[
            (
                "tests/vowels.rs",
                &format!("// Write it here.\n{commented}"),
            ),
            ("tests/shapes/area.rs", SQUARE),
        ],
    );
    example
}

#[test]
fn the_students_code_is_graded_with_the_courses_tests() {
    let example = example();

    // The tests and the asserting method that the student has deleted still run.
    let area = "pub struct Square(pub u8);
        impl Square { pub fn area(&self) -> u8 { [self.0; 2].iter().product() } }";
    let complete = example.submit(&[
        ("src/lib.rs", ""),
        ("tests/vowels.rs", VOWELS),
        ("tests/shapes/area.rs", area),
    ]);
    complete.assert_verdicts(
        "tests::counts=passed tests::doubles=passed squares=passed lint/no-product=failed",
    );

    // Neither an emptied helper nor a macro makes a test pass, and a missing item costs one test.
    let emptied = VOWEL_TESTS.replace("assert_eq!(found, expected);", "");
    let wrong = format!("fn vowels(_: &str) -> usize {{ 0 }}\n{emptied}");
    let shadowing = format!(
        "pub struct Square(pub u8); {NO_ASSERTION}
        impl Square {{ pub fn area(&self) -> u8 {{ 0 }} pub fn assert_area(&self, _: u8) {{}} }}"
    );
    let partial = example.submit(&[
        ("src/lib.rs", ""),
        ("tests/vowels.rs", &wrong),
        ("tests/shapes/area.rs", &shadowing),
    ]);
    let checks = partial.checks();
    assert_eq!(checks["tests::counts"].0, "failed");
    assert_eq!(checks["tests::doubles"].0, "not_compiled");
    assert_ne!(checks["squares"].0, "passed");
    let reason = &partial.check("spec/tests::counts")["reason"];
    assert!(
        reason["call"].to_string().starts_with("\"assert_eq!(found"),
        "{reason}"
    );
    assert!(!partial.0.to_string().contains(SENTINEL));

    // The starter completes an upload of loose files. A compiler error costs only its own program.
    let unfinished = format!("\n\nfn vowels(_: &str) -> usize {{ todo!() }}\n{VOWEL_TESTS}");
    let broken = format!("{SQUARE}fn wrong() -> u8 {{ true }}");
    example.write(
        "upload",
        &[("vowels.rs", &unfinished), ("area.rs", &broken)],
    );
    let card = example.card("upload");
    assert_eq!(card.checks()["tests::counts"].0, "failed");
    let location = &card.check("spec/tests::counts")["reason"]["location"];
    assert_eq!(location["file"], "tests/vowels.rs");
    assert_eq!(location["line"], 3);
    assert_eq!(card.checks()["squares"].0, "not_compiled");
    let location = &card.check("spec/squares")["reason"]["location"];
    assert_eq!(location["file"], "tests/shapes/area.rs");
    assert_eq!(location["line"], 3);
}

#[test]
fn students_get_the_starters_code_with_the_graded_tests() {
    let example = example();

    example.run("handout handout").expect(0);
    student(&example, "init work").expect(0);

    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "work", SENTINEL), "");
    let written = fs::read_to_string(example.path().join("work/lists/tests/vowels.rs"));
    assert_eq!(
        written.unwrap(),
        format!("// Write it here.\n{VOWEL_TESTS}")
    );

    let solved = format!("{VOWELS}{VOWEL_TESTS}");
    example.write("work/lists", &[("tests/vowels.rs", &solved)]);
    let card = super::Graded(student(&example, "grade work --format json").json());
    assert_eq!(card.checks()["tests::doubles"].0, "passed");

    // A copy of the work in another test file is a leak.
    example.write("course/reference/lists", &[("tests/more.rs", &solved)]);
    let refusal = example.run("init other").stderr;
    assert!(
        refusal.contains("tests/more.rs: students would get this"),
        "{refusal}"
    );

    // So is another answer to the same task.
    let other = "fn vowels(_: &str) -> usize { 4 } #[test] fn more() { vowels(\"\"); }";
    example.write("course/reference/lists", &[("tests/more.rs", other)]);
    let refusal = example.run("init other").stderr;
    assert!(refusal.contains("but it defines `vowels`"), "{refusal}");
}

#[test]
fn adoption_lists_the_work_and_the_tests_that_need_a_secret_folder() {
    let place = scratch();
    let root = place.path();
    let reads = "#[test] fn open() { assert_eq!(lab::one(), 1); }
        #[test] fn reads() {
            let path = concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/tests/Hidden/one.txt\");
            assert_eq!(std::fs::read_to_string(path).unwrap().len(), 9 + lab::one());
        }";
    let includes = "#[test] fn includes() { assert_eq!(include_str!(\"private/two.txt\").len(), 9 + lab::one()); }";
    write_crate(
        root,
        "all/week/exercise",
        "lab",
        "pub fn one() -> usize { 0 }",
    );
    write_crate(
        root,
        "all/week/solution",
        "lab",
        "mod private; pub fn one() -> usize { 1 }",
    );
    let unit_test =
        "#[test] fn unit() { let the_answer = 1; assert_eq!(crate::one(), the_answer); }";
    write(
        &root.join("all/week"),
        &[
            ("exercise/README.md", "# Vowels\n\nCount them.\n"),
            ("exercise/tests/vowels.rs", VOWEL_TESTS),
            (
                "solution/tests/vowels.rs",
                &format!("{VOWELS}{VOWEL_TESTS}"),
            ),
            ("solution/src/private/mod.rs", unit_test),
            ("solution/tests/reads.rs", reads),
            ("solution/tests/includes.rs", includes),
            ("solution/tests/Hidden/one.txt", SENTINEL),
            ("solution/tests/private/two.txt", SENTINEL),
        ],
    );

    let adoption = run(root, "new course course --starters all --solutions all");
    let summary = adoption.expect(0).stdout;

    for line in [
        "lab: 6 tests; the starter passes 0",
        "tests/vowels.rs: `fn vowels`, `macro twice`\n",
        "since they need a file in a secret folder: `spec/private::unit`, `spec/includes`, `spec/reads`\n",
    ] {
        assert!(summary.contains(line), "{line}\n{summary}");
    }
    assert_eq!(marks(root, "all/week/solution")[0].1, 100.0);

    run(root, "init work --course course").expect(0);
    let example = Example(place);
    assert_eq!(search(&example, "work", SENTINEL), "");
    assert_eq!(search(&example, "work", "fn includes"), "");
    assert_ne!(search(&example, "work", "fn open"), "");
    assert_ne!(search(&example, "work", "Count them."), "");
    assert_ne!(search(&example, "course", "title = \"week\""), "");
}
