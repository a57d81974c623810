//! Every kind of check tells its failure in the same rows, with the line of the student's code.

use super::course;
use crate::support::{assert_contains, run};

const SETTINGS: &str = "[[requirement]]\nid = 'R1'\ntext = 'It is right and frugal.'\n";

const REFERENCE: &str = "\
pub fn first(values: &[u8]) -> Option<u8> { values.first().copied() }
pub fn last(values: &[u8]) -> Option<u8> { values.last().copied() }
pub fn total(values: &[u8]) -> u32 { values.iter().map(|v| u32::from(*v)).sum() }
pub fn middle(values: &[u8]) -> u8 { values[values.len() / 2] }
pub fn length(values: &[u8]) -> usize { values.len() }
pub fn place() -> String { String::new() }
pub extern \"C\" fn zero() -> u8 { 0 }
";

const SUBMISSION: &str = "\
pub fn first(values: &[u8]) -> Option<u8> { Some(values[0]) }
mod threads; pub use threads::last;
pub fn total(values: &[u8]) -> u32 { values.iter().sum::<u8>().into() }
pub fn middle(values: &[u8]) -> u8 { values[values.len()] }
pub fn length(values: &[u8]) -> usize { values.to_vec().len() }
pub fn place() -> String { env!(\"CARGO_MANIFEST_DIR\").to_owned() + \"/src\" }
pub extern \"C\" fn zero() -> u8 { todo!() }
";

const THREADS: &str = "\
pub fn last(values: &[u8]) -> Option<u8> {
    let search = || Some(*values.last().unwrap());
    std::thread::scope(|scope| scope.spawn(search).join().unwrap())
}
";

const TESTS: &str = "\
/// The place is empty.
#[test]
fn no_place() { assert_eq!(lists::place(), \"\"); }
#[test]
fn no_last() { assert_eq!(lists::last(&[]), None); }
#[test]
fn large_total() { assert_eq!(lists::total(&[200, 200]), 400); }
#[test]
fn from_c() { assert_eq!(lists::zero(), 0); }
";

const CHECKS: &str = "\
/// R1: any list has a first value or none.
#[check(values = vec(0..5, 0..3))]
fn any_first(values: &[u8]) -> Option<u8> { lists::first(values) }
/// R1: any list has a last value or none.
#[check(values = vec(0..5, 0..3))]
fn any_last(values: &[u8]) -> Option<u8> { lists::last(values) }
/// R1: large values are added.
#[check(values = vec(2..5, 200..250))]
fn any_total(values: &[u8]) -> u32 { lists::total(values) }
/// R1: the middle is found in place.
#[budget(allocations, size = 9, values = vec![1; size])]
fn cheap_middle(values: &[u8]) -> u8 { lists::middle(values) }
/// R1: the list is never copied.
#[budget(allocations, size = 9, values = vec![1; size])]
fn cheap_length(values: &[u8]) -> usize { lists::length(values) }
";

#[test]
#[ignore = "builds a judge"]
fn failures_have_a_sentence_two_outcomes_and_a_line() {
    let example = course(
        SETTINGS,
        &[("src/lib.rs", REFERENCE), ("tests/all.rs", TESTS)],
    );
    example.write("course/exercises/lists", &[("checks.rs", CHECKS)]);
    example.set_limits("cheap_middle=0 cheap_length=0");
    let graded = example.submit(&[("src/lib.rs", SUBMISSION), ("src/threads.rs", THREADS)]);

    let card = graded.0.to_string();
    assert!(!card.contains("/moulinette-"), "{card}");
    example.write("", &[("card.json", &card)]);

    for (check, rows) in [
        ("any_first", "at:       src/lib.rs:1"),
        ("any_last", "`None` value\n    at:       src/threads.rs:2"),
        ("no_last", "`None` value\n    at:       src/threads.rs:2"),
        ("any_total", "overflow\n    at:       src/lib.rs:3"),
        ("large_total", "overflow\n    at:       src/lib.rs:3"),
        ("from_c", "at:       src/lib.rs:7"),
        ("cheap_middle", "at:       src/lib.rs:4"),
        (
            "cheap_length",
            "per call\n    rule:     the list is never copied.",
        ),
        ("no_place", "\n    > fn no_place()"),
        ("no_place", "is empty.\n"),
        (
            "no_place",
            "\"src\"\n    right:    \"\"\n    test:     tests/all.rs:3",
        ),
    ] {
        let details = example.run(&format!("explain card.json {check}"));
        assert_contains(&details.expect(0).stdout, rows);
    }

    // A student who has only the scorecard is not sent to commands that need the course.
    let details = run(example.path(), "explain card.json any_first").expect(0);
    assert!(
        !details.stdout.contains("moulinette "),
        "{}",
        details.stdout
    );
}
