//! Late points, half points, caps and a criterion that is switched off, in a course out of 20.

use crate::courses::{Example, RUBRIC, course};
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

#[test]
fn late_points_come_from_the_overall_mark_if_the_course_says_so() {
    let example = course_with_uploads(&[("ada", "n.div_ceil(2)")]);
    let rules = format!("{RULES}deduct_from = 'mark'\n");
    example.write("course/rubrics", &[("course.toml", &rules)]);
    let run = |arguments: &str| example.run(arguments).expect(0).stdout;

    assert_contains(&run("rubric check"), "per day from the overall mark");

    let report = run("grade in/ada --submitted-at 2020-02-02T00:00:00Z --lang fr");
    assert_contains(
        &report,
        "2 jours de retard : la note globale passe de 10 à 6",
    );
    assert_contains(&report, "Note 6,00 / 20");

    let roster = "id,submitted_at\nada,2020-02-02T00:00:00Z\n";
    example.write("", &[("roster.csv", roster)]);
    run("cohort in --output class --roster roster.csv");
    let row = "graded,6.00,,,false,10.00,2020-02-02T00:00:00Z,2,";
    assert_contains(&example.text("class/grades.csv"), row);
}

#[test]
fn rounding_does_not_meet_a_gate_of_100_percent() {
    let example = course_with_uploads(&[("ada", "n.div_ceil(2)")]);
    let rubric = format!("{RUBRIC}weights = {{ 'spec/even' = 200 }}\n");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);

    let report = example.run("grade in/ada --fail-under 100%").expect(1);
    assert_contains(&report.stdout, "the mark is below 20 before rounding");
    example.run("grade in/ada --fail-under 19.9/20").expect(0);
}

#[test]
fn a_class_lists_who_fails_only_because_of_a_cap() {
    // Ada and Bob have 15 points before the cap, and Bob loses 4 for lateness. Cy has 5 points.
    let unsafe_work = "if n == 8 { 0 } else { n / 2 }";
    let uploads = [("ada", unsafe_work), ("bob", unsafe_work), ("cy", "n")];
    let example = course_with_uploads(&uploads);
    let rubric = format!("critical = ['spec/even']\ncritical_cap = '10/20'\n{RUBRIC}");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);
    let run = |arguments: &str| example.run(arguments).expect(0).stdout;

    let roster = "id,submitted_at
ada,2020-01-01T00:00:00Z\nbob,2020-02-02T00:00:00Z\ncy,2020-01-01T00:00:00Z\n";
    example.write("", &[("roster.csv", roster)]);
    let summary = run("cohort in --output class --roster roster.csv");

    let remark = "fails only because of the cap in lists";
    assert_contains(&summary, &format!("capped: ada\n    {remark}"));
    assert_contains(&example.text("class/index.html"), remark);
    assert_contains(&example.text("class/grades.csv"), "graded,7.50,");

    let adjustment = "[[adjustment]]\nstudent = 'ada'\npoints = 4\nreason = 'Oral exam'\n";
    example.write("class", &[("adjustments.toml", adjustment)]);
    let summary = run("rescore class --apply");
    assert!(!summary.contains(remark), "{summary}");
}

/// Returns a course under [`RULES`], with an upload in `in/` for each student and body of `half`.
fn course_with_uploads(uploads: &[(&str, &str)]) -> Example {
    let library = |body: &str| format!("pub fn half(n: u32) -> u32 {{ {body} }}");
    let reference = library("n / 2");
    let example = course("", &[("src/lib.rs", &reference), ("tests/half.rs", TESTS)]);
    example.write("course/rubrics", &[("course.toml", RULES)]);

    for (student, body) in uploads {
        let folder = format!("in/{student}/lists");
        example.write(&folder, &[("src/lib.rs", &library(body))]);
    }
    example
}
