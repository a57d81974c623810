//! A missing item costs only the tests that use it, but never nothing if cargo would fail.

use crate::courses::course;

const TESTS: &str = "
mod common;
use lists::*;
const _: () = assert!(size_of::<List>() == 1);
macro_rules! table { ($($name:ident: $value:expr,)*) => { $(#[test] fn $name() { assert_eq!($value, 1); })* } }
table! { a_first: first(), a_last: last(), }
#[test] fn built() { common::make(); }
#[test] #[ignore] fn extra() { common::bonus(); }
";

const COMMON: &str = "
pub fn make() -> lists::List { lists::List { limit: None } }
pub fn bonus() { lists::bonus() }
";

const LIBRARY: &str = "#[derive(Clone)] pub struct List { pub limit: Option<bool> }
pub fn first() -> u8 { 1 } pub fn last() -> u8 { 1 } pub fn bonus() {}";

const FILES: &[(&str, &str)] = &[
    ("src/lib.rs", LIBRARY),
    ("tests/all.rs", TESTS),
    ("tests/common/mod.rs", COMMON),
    (
        "tests/traits.rs",
        "fn is_clone(list: &lists::List) -> lists::List { Clone::clone(list) }",
    ),
];

#[test]
fn errors_cost_the_tests_that_have_them_or_else_one() {
    let course = course("", FILES);
    for (from, to, lost, reason) in [
        ("fn last", "fn other", "a_last", "`last`"),
        ("limit", "other", "built", "`limit`"),
        (
            "<bool>",
            "<u32>",
            "built",
            "outside the tests does not compile",
        ),
        ("#[derive(Clone)]", "", "built", "Clone"),
    ] {
        let graded = course.submit(&[("src/lib.rs", &LIBRARY.replace(from, to))]);
        graded.assert_verdicts(&format!(
            "a_first=passed a_last=passed built=passed {lost}=not_compiled"
        ));
        assert!(
            graded.detail(lost).contains(reason),
            "{}",
            graded.detail(lost)
        );
    }
    let without_bonus = course.submit(&[("src/lib.rs", &LIBRARY.replace("bonus", "other"))]);
    without_bonus.assert_verdicts("a_first=passed a_last=passed built=passed");
}

#[test]
fn optional_fields_may_be_missing() {
    let course = course("tests.optional_fields = true", &FILES[..3]);
    let graded = course.submit(&[(
        "src/lib.rs",
        "pub struct List {} pub fn first() -> u8 { 1 }",
    )]);
    graded.assert_verdicts("a_first=passed a_last=not_compiled built=passed");
}

#[test]
fn unit_tests_keep_their_meaning_and_their_assertions() {
    let library = "#[derive(Clone)] pub struct List; pub fn drop(_: List) -> u8 { 1 } pub fn one() -> u8 { 1 }";
    let tests = "#[cfg(test)] mod tests {
        use super::{List, drop, one};
        const _: fn(&List) -> List = Clone::clone;
        macro_rules! table { ($($name:ident: $value:expr,)*) => { $(#[test] fn $name() { $value; })* } }
        table! { counts: assert_eq!(one(), 1), drops: drop(List), }
    }";
    let course = course("", &[("src/lib.rs", &format!("{library}\n{tests}"))]);
    let grade = |from, to| course.submit(&[("src/lib.rs", &library.replace(from, to))]);
    grade("fn drop", "fn other").assert_verdicts("tests::counts=passed tests::drops=not_compiled");
    grade("#[derive(Clone)]", "").assert_verdicts("tests::counts=not_compiled tests::drops=passed");
}

#[test]
fn code_that_no_test_runs_costs_the_cheapest_test() {
    let course = course("", FILES);
    let rubric = "exercise = 'lists'
        [[criterion]]\nid = 'most'\ntitle = 'Most'\npoints = 90\nchecks = ['spec/built', 'spec/a_first']
        [[criterion]]\nid = 'rest'\ntitle = 'Rest'\npoints = 10\nchecks = ['spec/a_last']";
    course.write("course/rubrics", &[("lists.toml", rubric)]);

    let graded = course.submit(&[("src/lib.rs", &LIBRARY.replace("<bool>", "<u32>"))]);
    graded.assert_verdicts("a_first=passed a_last=not_compiled built=passed");
    assert_eq!(graded.0["mark"], 90.0);
}
