//! `verify` grades lazy solutions.

use std::fs;

use super::adoption::assert_has;
use super::{Example, course};

const LIBRARY: &str = r#"#![deny(warnings)]
pub fn given(n: u8) -> u8 { n / 2 }
pub fn sort<T: Ord>(values: &mut [T]) { values.sort() }
pub fn is_even(n: u8) -> bool { n % 2 == 0 }
pub fn find(values: &[u8], wanted: u8) -> Option<usize> { values.iter().position(|it| *it == wanted) }
pub const fn square(n: u8) -> u8 { n * n }
pub fn evens(below: u8) -> impl Iterator<Item = u8> { (0..below).step_by(2) }

/// ```
/// assert_eq!(lists::trim("a"), "a");
/// ```
pub fn trim(text: &str) -> String { text.trim().to_owned() }

pub mod countdown {
    pub struct Countdown(pub u8);
    impl Iterator for Countdown {
        type Item = u8;
        fn next(&mut self) -> Option<u8> { self.0 = self.0.checked_sub(1)?; Some(self.0) }
    }
    #[test] fn counts() { assert_eq!(Countdown(2).fold(0, |count, _| count + 1_u64), 2); }
}"#;

const TESTS: &str = "use lists::*;
#[test] fn sorts() { let mut values = [1, 2]; sort(&mut values); assert_eq!(values, [1, 2]); }
#[test] fn two_is_even() { assert!(is_even(2)); }
#[test] fn odd_is_not_found() { assert!(!is_even(1) && find(&[2], 1).is_none()); }
#[test] fn finds() { assert_eq!(find(&[3, 4, 5], 5), Some(2)); }
#[test] fn squares() { const ONE: u8 = square(1); assert_eq!(ONE, 1); }
#[test] fn counts_evens() { assert_eq!(evens(2).count(), 1); }";

fn accept(example: &Example, lines: &str) {
    let path = example.path().join("course/exercises/lists/exercise.toml");
    let settings = fs::read_to_string(&path).expect("it is readable");
    let accepting = format!("{settings}\n[accepted_warnings]\n{lines}");
    fs::write(path, accepting).expect("it is writable");
}

/// Returns the names of the warnings in the `report` of `verify`.
fn warnings(report: &str) -> Vec<&str> {
    let lines = report.lines().filter(|it| it.starts_with("  warning \""));
    lines.filter_map(|line| line.split('"').nth(1)).collect()
}

#[test]
fn weakly_tested_functions_are_named_until_they_are_accepted() {
    let example = course("", &[("src/lib.rs", LIBRARY), ("tests/all.rs", TESTS)]);
    let starter = "pub fn given(n: u8) -> u8 { n / 2 }";
    example.write("course/templates/lists", &[("src/lib.rs", starter)]);

    let report = example.run("verify --case lazy").expect(0).stdout;

    assert_eq!(
        warnings(&report),
        ["lazy/sort", "lazy/square", "lazy/evens", "lazy/trim"],
        "{report}"
    );
    let lines = [
        // Of the eight tests, no constants pass `counts`, `finds`, and both tests of `is_even`.
        "lazy work gets 62.5 %",
        "sort\": this function (src/lib.rs:3) loses no points with the body `{}`",
        "square\": this function (src/lib.rs:6) loses no points with the body `{ 1 }`",
        "with the body `{ std::iter::once(0) }`",
        "with the body `{ text.to_string() }`",
    ];
    assert_has(&report, &lines);

    accept(&example, "'lazy/sort' = 'Marked by hand.'");
    let report = example.run("verify --case lazy").expect(0).stdout;
    assert_eq!(
        warnings(&report),
        ["lazy/square", "lazy/evens", "lazy/trim"]
    );
}

#[test]
fn full_marks_for_an_empty_main_must_be_accepted() {
    let echo =
        "fn main() { for line in std::io::stdin().lines() { println!(\"{}\", line.unwrap()) } }";
    let example = course("", &[("src/main.rs", echo)]);
    example.write("course/exercises/lists/cases", &[("empty.stdin", "")]);

    let report = example.run("verify").expect(1).stdout;

    assert_eq!(warnings(&report), ["lazy/main", "lazy/case/empty"]);
    assert_has(&report, &["lazy work gets 100 %, with `main` as `{}`"]);

    accept(
        &example,
        "'lazy-work/full-marks' = 'A first try.'\n'lazy/gone' = 'Old.'",
    );
    let report = example.run("verify").expect(0).stdout;
    assert_has(&report, &["accepts \"lazy/gone\", but there is no such"]);
    assert!(!report.contains("accepts \"lazy-work"), "{report}");
}

#[test]
fn full_marks_without_any_call_must_be_accepted() {
    let library = "pub fn double(n: u8) -> u8 { n * 2 }";
    let test = "#[test] fn exists() { let _: fn(u8) -> u8 = lists::double; }";
    let example = course("", &[("src/lib.rs", library), ("tests/all.rs", test)]);
    example.write("course/templates/lists", &[("src/lib.rs", "")]);

    let report = example.run("verify --case lazy").expect(1).stdout;

    assert_eq!(warnings(&report), ["lazy/double"]);
    assert_has(&report, &["lazy work gets full marks"]);
}
