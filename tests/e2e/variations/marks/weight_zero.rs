//! A check of weight 0 runs and is reported, but affects no mark.

use crate::courses::{RUBRIC, course};
use crate::support::assert_contains;

const TESTS: &str = "#[test] fn even() { assert_eq!(lists::half(8), 4) }
#[test] fn odd() { assert_eq!(lists::half(1), 0) }";

fn library(body: &str) -> String {
    format!("pub fn half(n: u32) -> u32 {{\n    {body}\n}}\n")
}

#[test]
fn class_page_names_who_fails_and_no_mark_depends_on_the_check() {
    let example = course(
        "[[lint]]\nid = 'format'\nrustfmt = true\n",
        &[("src/lib.rs", &library("n / 2")), ("tests/half.rs", TESTS)],
    );
    let rubric = format!("critical = ['spec/odd']\n{RUBRIC}weights = {{ 'spec/odd' = 0 }}\n");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);

    // Cleo passes only the test of weight 0, which must not earn her the points of the lint.
    for (student, body) in [("ben", "n.div_ceil(2)"), ("cleo", "n / 9")] {
        example.write(
            &format!("uploads/{student}/lists"),
            &[("src/lib.rs", &library(body))],
        );
    }
    let run = |arguments: &str| example.run(arguments).expect(0).stdout;
    assert_contains(&run("cohort uploads --output class"), "mean 50.0");
    run("grade uploads/ben --fail-on-critical --fail-under 100");

    let page = example.text("class/index.html");
    let (_, section) = page.split_once("failed by 1 of 2 students").unwrap();
    assert_contains(section, "reports/ben.html");
    assert_contains(section, "lists::half(1)");
    assert_contains(&example.text("class/reports/ben.html"), "Does not count");
    assert_contains(
        &run("explain class/scorecards/ben.json odd"),
        "Does not count",
    );

    example.write("course/rubrics", &[("lists.toml", RUBRIC)]);
    assert_contains(&run("rescore class"), "0.00 -> 66.67");
}
