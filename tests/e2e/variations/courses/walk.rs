//! Students get all that the tests need, and `verify` shows that by going their way.

use std::fs;

use super::{Example, MANIFEST, course};
use crate::support::{run, scratch};

const STARTER: &str = "//! ```
//! assert_eq!(lists::double(0), 0);
//! ```
pub struct Stack(Vec<u8>);
pub fn double(x: u8) -> u8 { x + 100 }

#[cfg(test)]
mod tests {
    use super::double;
    #[test]
    fn outdated() { assert_eq!(double(1), 3); }
}
";

const SOLUTION: &str = "//! ```
//! assert_eq!(lists::double(0), 0);
//! ```
mod parts;
pub struct Stack { items: Vec<u8> }
impl Stack { fn len(&self) -> usize {
    self.items.len()
} }
/// Adds privately.
/// ```
/// assert_eq!(lists::double(4), 8);
/// ```
/// ```should_panic
/// lists::double(200);
/// ```
pub fn double(x: u8) -> u8 { parts::sum(x, x) }

#[cfg(test)]
mod days;
#[cfg(test)]
fn seven() -> u8 { checker::SEVEN }
#[cfg(test)]
mod tests {
    use super::{Stack, double};
    #[test]
    fn outdated() { assert_eq!(double(1), 2); }
    #[test]
    fn of_slice() { assert_eq!([double(1)].len(), 1); }
    fn size(stack: Option<Stack>) -> usize { stack.map_or(0, |it| it.len()) }
    #[test]
    fn of_method() { assert_eq!(size(None), 0); }
    #[test]
    fn of_field() { Stack { items: Vec::new() }; }
    #[test]
    fn broken() { panic!() }
}
";

const PARTS: &str = "pub fn sum(a: u8, b: u8) -> u8 { a.checked_add(b).unwrap() }
#[test] fn of_module() { assert_eq!(crate::double(1), 2); }";

#[test]
fn students_get_the_tests_and_the_author_learns_what_they_cannot_know() {
    let depend = |path| format!("{MANIFEST}[dev-dependencies]\nchecker.path = '{path}'\n");
    let day = "#[test] fn first() { assert_eq!(crate::double(crate::seven()), 14); }";
    let course = course(
        "tests.skip.'spec/tests::broken' = 'it is wrong'",
        &[
            ("Cargo.toml", &depend("../../crates/checker")),
            ("src/lib.rs", SOLUTION),
            ("src/parts.rs", PARTS),
            ("src/days.rs", "mod one;"),
            ("src/days/one.rs", day),
        ],
    );
    let checker = MANIFEST.replace("lists", "checker");
    course.write(
        "course",
        &[
            ("templates/lists/src/lib.rs", STARTER),
            ("crates/checker/Cargo.toml", &checker),
            ("crates/checker/src/lib.rs", "pub const SEVEN: u8 = 7;"),
        ],
    );

    let report = course.run("verify").expect(1).stdout;
    for (test, item) in [
        ("tests::of_method", "len"),
        ("tests::of_field", "items"),
        ("parts::of_module", "parts"),
    ] {
        let warning = format!("`{item}`: needed by `spec/{test}`");
        assert!(report.contains(&warning), "{warning}: {report}");
    }
    assert_eq!(report.matches("needed by").count(), 3, "{report}");

    course.run("init work").expect(0);
    let read = |path: &str| fs::read_to_string(course.path().join(path)).unwrap();
    let written = ["lib.rs", "parts.rs", "course_doctests.rs"]
        .map(|file| read(&format!("work/lists/src/{file}")))
        .concat();
    for private in ["privately", "checked_add", "sum(", "broken", "double(1), 3"] {
        assert!(!written.contains(private), "{private}: {written}");
    }
    assert_eq!(written.matches("double(0)").count(), 1, "{written}");

    // A new test reaches a file with work, and the work stays.
    let work = read("work/lists/src/lib.rs").replace("x + 100", "x * 2");
    course.write("work/lists", &[("src/lib.rs", &work)]);
    let extended = SOLUTION.replace("fn broken", "fn later() {}\n    #[test]\n    fn broken");
    course.write("course/reference/lists", &[("src/lib.rs", &extended)]);
    let said = course.run("init work").expect(0).stdout;
    assert!(said.contains("new tests to `lists/src/lib.rs`"), "{said}");
    let updated = read("work/lists/src/lib.rs");
    assert_eq!(
        updated.replace("\n\n    #[test]\n    fn later() {}", ""),
        work
    );
}

#[test]
fn a_starter_with_which_cargo_cannot_run_the_tests_is_not_valid() {
    let test = "#[test] fn doubles() { assert_eq!(lists::double(1), 2); }";
    let solution = "pub fn double(x: u8) -> u8 { 2 * x }";
    let course = course("", &[("src/lib.rs", solution), ("tests/a.rs", test)]);
    let manifest = format!("{MANIFEST}[lib]\nname = 'other'\n");
    course.write("course/templates/lists", &[("Cargo.toml", &manifest)]);

    let report = course.run("verify").expect(1).stdout;

    assert!(
        report.contains("`cargo test` fails after `init`"),
        "{report}"
    );
    assert!(report.contains("E0433"), "{report}");
}

const PROGRAM_TESTS: &str = r#"
use std::path::Path;
use std::process::Command;
fn greets(program: impl AsRef<Path>) {
    assert_eq!(Command::new(program.as_ref()).output().unwrap().stdout, b"hello\n");
}
fn succeeds(program: &str, arguments: &[&str]) {
    assert!(Command::new(program).args(arguments).output().unwrap().status.success());
}
#[test] fn relative() { greets("./target/debug/lists") }
#[test] fn compiled() { greets(concat!(env!("CARGO_MANIFEST_DIR"), "/target/debug/lists")) }
#[test] fn variable() {
    greets(std::env::var("CARGO_MANIFEST_DIR").unwrap() + "/target/debug/lists")
}
#[test] fn shell() { succeeds("sh", &["-c", "cargo build -q && target/debug/lists | grep hello"]) }
#[test] fn release() {
    succeeds(env!("CARGO"), &["build", "--release", "--bin", "lists"]);
    greets("target/release/lists")
}
#[test] fn unsupported() { succeeds("cargo", &["locate-project"]); greets("target/debug/lists") }
"#;

#[test]
fn tests_start_the_program_in_target() {
    let place = Example(scratch());
    for (folder, body) in [("starter", "todo!()"), ("solution", "println!(\"hello\")")] {
        let program = format!("fn main() {{ {body} }}");
        let files = [
            ("Cargo.toml", MANIFEST),
            ("src/main.rs", &program),
            ("tests/cli.rs", PROGRAM_TESTS),
        ];
        place.write(folder, &files);
    }

    // Without a loopback network, adoption cannot rule out that the skipped test needs one.
    let adopt = "new course course --starters starter --solutions solution --allow-host-loopback";
    let mut summary = run(place.path(), adopt).expect(3).stdout;
    let with_skip = format!("{adopt} --skip lists/spec/unsupported");
    summary += &run(place.path(), &with_skip).expect(0).stdout;

    for text in [
        "5 tests (and 1 skipped); the starter passes 0",
        "it passes under `cargo test`, but fails",
        "(the test runs `cargo locate-project`, but",
    ] {
        assert!(summary.contains(text), "{text}: {summary}");
    }
    place.run("verify").expect(0);
}
