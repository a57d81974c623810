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
    let lines = report
        .lines()
        .filter(|it| it.starts_with("  warning \"") || it.starts_with("  error \""));
    lines.filter_map(|line| line.split('"').nth(1)).collect()
}

#[test]
fn weakly_tested_functions_are_named_until_they_are_accepted() {
    let example = course("", &[("src/lib.rs", LIBRARY), ("tests/all.rs", TESTS)]);
    let starter = "pub fn given(n: u8) -> u8 { n / 2 }";
    example.write("course/templates/lists", &[("src/lib.rs", starter)]);

    let report = example.run("verify --case lazy").expect(1).stdout;

    assert_eq!(
        warnings(&report),
        ["lazy-work/pass-mark", "lazy/*"],
        "{report}"
    );
    let lines = [
        // Of the eight tests, no constants pass `counts`, and both tests of `is_even`.
        "lazy work gets 75 %",
        "`sort`: `{}` in src/lib.rs",
        "`square`: `{ 1 }` in src/lib.rs",
        "`evens`: `{ std::iter::once(0) }`",
        "`trim`: `{ text.to_string() }`",
    ];
    assert_has(&report, &lines);

    accept(
        &example,
        "'lazy/sort' = 'Marked by hand.'\n'lazy-work/bodies' = 'Few tests.'",
    );
    let report = example.run("verify --case lazy").expect(0).stdout;
    assert!(!report.contains("`sort`: "), "{report}");
    assert_has(&report, &["`square`: "]);
}

#[test]
fn full_marks_for_an_empty_main_must_be_accepted() {
    let echo =
        "fn main() { for line in std::io::stdin().lines() { println!(\"{}\", line.unwrap()) } }";
    let example = course("", &[("src/main.rs", echo)]);
    example.write("course/exercises/lists/cases", &[("empty.stdin", "")]);
    let starter = "fn main() { todo!() }";
    example.write("course/templates/lists", &[("src/main.rs", starter)]);

    let report = example.run("verify").expect(1).stdout;

    assert_eq!(warnings(&report), [""; 0]);
    assert_has(&report, &["lazy work gets 100 %, with `main` as `{}`"]);

    accept(
        &example,
        "'lazy-work/full-marks' = 'A first try.'\n'lazy/gone' = 'Old.'",
    );
    let report = example.run("verify").expect(0).stdout;
    assert_has(&report, &["do not occur; remove `lazy/gone`"]);
    assert!(!report.contains("lazy-work/"), "{report}");
}

#[test]
fn full_marks_without_any_call_must_be_accepted() {
    let library = "pub fn double(n: u8) -> u8 { n * 2 }";
    let test = "#[test] fn exists() { let _: fn(u8) -> u8 = lists::double; }";
    let example = course("", &[("src/lib.rs", library), ("tests/all.rs", test)]);
    example.write("course/templates/lists", &[("src/lib.rs", "")]);

    let report = example.run("verify --case lazy").expect(1).stdout;

    assert_eq!(warnings(&report), [""; 0]);
    assert_has(&report, &["lazy work gets full marks"]);
}

#[test]
fn constant_answers_are_tried() {
    let library = r#"use std::collections::HashMap;
#[derive(Debug, PartialEq)] pub enum Shape { Line { ends: (i8, f32) }, Named(Box<String>, char) }
pub fn fib(n: u64) -> u64 { if n < 2 { return n; } fib(n - 1) + fib(n - 2) }
pub fn parse(text: &str) -> Option<Vec<Shape>> {
    let line = Shape::Line { ends: (text.parse().ok()?, 0.5) };
    Some(vec![line, Shape::Named(Box::new(text.into()), 'y')])
}
pub fn lengths(text: &str) -> HashMap<&str, usize> { text.split(' ').map(|it| (it, it.len())).collect() }
pub fn tail(values: &mut [u8]) -> &[u8] { &values[1..] }"#;
    let tests = r#"use lists::*;
#[test] fn both() { assert_eq!((fib(10), tail(&mut [4, 5, 6])), (55, &[5, 6][..])); }
#[test] fn parses() { assert_eq!(parse("-7").unwrap()[0], Shape::Line { ends: (-7, 0.5) }); }
#[test] fn measures() { assert_eq!(lengths("a bcd")["bcd"], 3); }"#;
    let example = course("", &[("src/lib.rs", library), ("tests/all.rs", tests)]);

    let report = example.run("verify --case lazy").expect(1).stdout;

    assert_has(&report, &["lazy work gets 100 %, with `fib` as `{ 55 }`"]);
    assert_eq!(warnings(&report), ["lazy-work/pass-mark"]);
}

#[test]
fn doctest_of_an_item_that_nobody_was_asked_for_is_named() {
    let library = "/// ```\n/// assert_eq!(lists::triple(2), 6);\n/// ```\n\
        pub fn triple(n: u8) -> u8 { n * 3 }";
    let example = course("", &[("src/lib.rs", library)]);

    let report = example.run("verify").expect(1).stdout;

    assert_has(&report, &["error \"unknown-item/triple\""]);
}
