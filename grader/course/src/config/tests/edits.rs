//! An instructor's ordinary edits of a rubric, and the messages for mistyped ones.

use super::{COURSE, RUBRIC, id, read_course, read_rubric};
use crate::config::rubric;
use moulinette_model::check::CheckInfo;

/// Returns the points of each criterion of a `rubric`, in a course whose lint has 5 points.
fn list_points(criteria: &str) -> Vec<(String, f64)> {
    let course = format!("{COURSE}[[lint]]\nid = 'Fmt_1'\nrustfmt = true\npoints = 5");
    let checks = ["spec/a", "lint/Fmt_1"];
    let checks = checks.map(|it| CheckInfo::new(it.parse().unwrap(), Vec::new(), String::new()));
    let text = format!("exercise = 'ex07'\ncriterion = [{criteria}]");

    let rubric = rubric("", &text, &id(), &checks, &read_course(&course).unwrap()).unwrap();
    let criteria = rubric.criteria().iter();
    Vec::from_iter(criteria.map(|it| (it.id.to_string(), it.possible().number())))
}

#[test]
fn a_lint_of_the_course_has_its_points_unless_the_rubric_names_it() {
    let all = "{ id = 'all', title = 'All', points = 20, checks = ['*'] }";
    let expected = [("all".to_owned(), 95.0), ("lint-fmt-1".to_owned(), 5.0)];
    assert_eq!(list_points(all), expected);

    let own = "{ id = 'style', title = 'Style', points = 5, checks = ['lint/*'] }";
    let expected = [("all".to_owned(), 80.0), ("style".to_owned(), 20.0)];
    assert_eq!(list_points(&format!("{all}, {own}")), expected);
}

#[test]
fn lints_leave_points_for_the_exercise() {
    let course = format!("{COURSE}[[lint]]\nid = 'a'\nrustfmt = true\npoints = 100");
    assert!(
        read_course(&course).unwrap_err()[0]
            .remedy
            .contains("fewer than 100")
    );
}

#[test]
fn a_mistyped_header_gives_one_error_on_its_own_line() {
    let weights = r#"weights = { "hidden/ids_are_not_zero" = 2.0 }"#;
    let text = RUBRIC.replace(weights, "").replace(
        r#"rule = "all-or-nothing""#,
        "[criterion.weights]\n'spec/test_ids' = 2",
    );
    read_rubric(&text).unwrap();

    for (header, advice) in [
        ("[[criteria]]", "`criterion`"),
        ("[criterion]", "`[[criterion]]`"),
    ] {
        let problems = read_rubric(&text.replacen("[[criterion]]", header, 1)).unwrap_err();
        assert_eq!(problems.len(), 1, "{problems:?}");
        assert_eq!(problems[0].location.as_ref().unwrap().line, 3);
        assert!(problems[0].remedy.contains(advice), "{problems:?}");
    }
}

#[test]
fn a_misplaced_or_mistyped_line_gets_advice_that_works() {
    let lint = read_rubric(&format!("{RUBRIC}[[lint]]\nid = 'a'\nrustfmt = true"));
    let remedy = &lint.unwrap_err()[0].remedy;
    assert!(
        remedy.contains("end of course.toml, or at the end of exercise.toml"),
        "{remedy}"
    );

    let space = read_course(&COURSE.replace("pass_mark =", "pass_mark\u{a0}="));
    assert!(space.unwrap_err()[0].remedy.contains("no-break space"));

    let weight = read_course(&format!("{COURSE}ex07 = 2"));
    assert!(weight.unwrap_err()[0].remedy.contains("`[weights]`"));
}

#[test]
fn a_requirement_voids_all_its_checks() {
    let rubric = read_rubric(&format!("{RUBRIC}[void]\nR2 = 'Unclear.'")).unwrap();

    let voided = Vec::from_iter(rubric.voided().keys().map(|id| id.name()));
    assert_eq!(voided, ["ids_are_not_zero", "parse-growth", "parse-time"]);
}
