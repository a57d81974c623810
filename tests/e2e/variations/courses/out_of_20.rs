//! Late points, half points and a criterion that is switched off, in a course out of 20.

use super::{RUBRIC, course};
use crate::support::assert_contains;

const RULES: &str = "scale = 20\nround_to = 0.5\npass_mark = '11.5/20'
[late]\npoints_per_day = 2\ndue = 2020-01-31T12:00:00Z\n";

const TESTS: &str = "#[test] fn zero() { assert_eq!(lists::half(0), 0) }
#[test] fn even() { assert_eq!(lists::half(8), 4) }
#[test] fn odd() { assert_eq!(lists::half(1), 0) }
#[test] fn extra() { assert_eq!(lists::half(3), 1) }";

#[test]
fn the_pass_the_gate_and_the_exports_agree_with_the_rounded_mark() {
    let reference = "pub fn half(n: u32) -> u32 { n / 2 }";
    let example = course("", &[("src/lib.rs", reference), ("tests/half.rs", TESTS)]);
    let off = "[[criterion]]\nid = 'off'\ntitle = 'Off'\npoints = 0\nchecks = ['spec/extra']";
    let rubric = format!("{RUBRIC}{off}");
    example.write(
        "course/rubrics",
        &[("course.toml", RULES), ("lists.toml", &rubric)],
    );
    let work = "pub fn half(n: u32) -> u32 { n.div_ceil(2) }";
    example.write("in/ada/lists", &[("src/lib.rs", work)]);
    let run = |arguments: &str| example.run(arguments).expect(0).stdout;

    let summary = run("rubric check");
    assert_contains(&summary, "loses 2 of 20 points per day");
    assert_contains(&summary, "after rounding to the nearest multiple of 0.5");

    // Two of three tests give 13.33, and a late day leaves 11.33.
    let late = "grade in/ada --submitted-at 2020-02-01T00:00:00Z";
    let report = run(&format!(
        "{late} --fail-under pass-mark --lang fr --report gradescope=results.json --max-score 100"
    ));
    assert_contains(&report, "Note 11,50 / 20, validé");
    assert_contains(&report, "arrondie au multiple de 0,5 le plus proche");
    assert_contains(&example.text("results.json"), "\"score\": 57.5");
    example
        .run(&format!("{late} --fail-under 11.6/20"))
        .expect(1);

    let book = "Student,ID,SIS Login ID,Section,Lab (1)\nPoints Possible,,,,100\nAda,7,ada,A,\n";
    let roster = "id,submitted_at\nada,2020-02-01T00:00:00Z\n";
    example.write("", &[("book.csv", book), ("roster.csv", roster)]);
    run("cohort in --output class --roster roster.csv --canvas-gradebook book.csv");
    assert_contains(&example.text("class/grades.csv"), "graded,11.50,,,true,");
    assert_contains(&example.text("class/canvas-gradebook.csv"), ",57.50");

    // An edit moves no mark of the class until it is applied.
    let rules = format!("rounding = 'down'\n{RULES}");
    example.write("course/rubrics", &[("course.toml", &rules)]);
    assert_contains(&run("rescore class"), "11.50 -> 11.00");
    assert_contains(&example.text("class/grades.csv"), "graded,11.50,");

    let adjustment = "[[adjustment]]\nstudent = 'ada'\nmark = 12.3\nreason = 'Oral exam'\n";
    example.write("class", &[("adjustments.toml", adjustment)]);
    run("rescore class --apply");
    assert_contains(&example.text("class/grades.csv"), "graded,12.30,");
}
