//! Percentages in every key, and the advice for names that lack their first part.

use super::{COURSE, RUBRIC, read_course, read_rubric};
use crate::config::parse_course;

#[test]
fn every_percentage_takes_a_unit_and_refuses_a_fraction() {
    for (key, percent) in [
        ("pass_mark", 50),
        ("critical_cap", 55),
        ("from", 60),
        ("percent_per_day", 10),
        ("floor", 30),
    ] {
        let old = format!("{key} = {percent}");
        let read = |value: &str| read_course(&COURSE.replace(&old, &format!("{key} = {value}")));

        let expected = read_course(COURSE).unwrap();
        assert_eq!(read(&format!("'{percent}%'")).unwrap(), expected);

        let as_mark = read(&format!("'{}/20'", percent / 5));
        if matches!(key, "percent_per_day" | "floor") {
            let remedy = &as_mark.unwrap_err()[0].remedy;
            assert!(remedy.contains(&format!("{percent}%")), "{remedy}");
        } else {
            assert_eq!(as_mark.unwrap(), expected);
        }

        let problems = read("0.5").unwrap_err();
        assert_eq!(problems.len(), 1, "{problems:?}");
        assert!(problems[0].remedy.contains("50%"), "{problems:?}");
    }
    assert!(read_rubric(&format!("critical_cap = 0.5\n{RUBRIC}")).is_err());
}

#[test]
fn only_a_record_may_have_an_ambiguous_number() {
    let text = COURSE.replace("critical_cap = 55", "scale = 20\ncritical_cap = 12");
    assert!(read_course(&text).unwrap_err()[0].remedy.contains("12/20"));

    let recorded = parse_course("", &text, &["ex07".to_owned()], true).unwrap();
    assert_eq!(recorded.critical_cap.number(), 12.0);
}

#[test]
fn a_record_keeps_the_meaning_of_a_late_rate_out_of_20() {
    let text = COURSE.replace("percent_per_day = 10", "percent_per_day = '2/20'");
    let remedy = &read_course(&text).unwrap_err()[0].remedy;
    assert!(remedy.contains(r#"points_per_day = "2/20""#), "{remedy}");

    let recorded = parse_course("", &text, &["ex07".to_owned()], true).unwrap();
    assert_eq!(recorded.late, read_course(COURSE).unwrap().late);
}

#[test]
fn late_points_are_on_the_scale_of_the_course() {
    for (scale, value) in [(20, "2"), (20, "'2/20'"), (100, "'2/20'"), (100, "10")] {
        let text = format!("scale = {scale}\npass_mark = 50\nlate.points_per_day = {value}");
        let points = read_course(&text).unwrap().late.points_per_day;
        assert_eq!(points.number(), 10.0, "{text}");
    }
}

#[test]
fn contradictory_late_rules_and_steps_are_refused() {
    for (line, expected) in [
        (
            "late = { points_per_day = 2, percent_per_day = 10 }",
            "both",
        ),
        ("late.points_per_day = 25", "out of range"),
        (
            "late = { percent_per_day = 10, deduct_from = 'mark' }",
            "needs `points_per_day`",
        ),
        ("round_to = 0", "not a multiple"),
        ("round_to = 0.3", "not a multiple"),
        ("round_to = 50", "not a multiple"),
        ("rounding = 'up'", "needs `round_to`"),
    ] {
        let problems = read_course(&format!("scale = 20\npass_mark = 50\n{line}")).unwrap_err();
        assert!(problems[0].message.contains(expected), "{problems:?}");
    }
}

#[test]
fn a_decimal_comma_is_one_syntax_error() {
    let problems = read_course("[penalties]\nwarning = { each = 0,5, cap = 5 }\n").unwrap_err();
    assert_eq!(problems.len(), 1, "{problems:?}");
}

#[test]
fn shortened_names_are_completed() {
    let criterion = "[[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 1\nchecks = ['*']";
    for (top, bottom, expected) in [
        ("cap = 40", "", "`critical_cap` at the top"),
        ("", "[penalties]\ncap = 4", "in `[penalties.policy]`"),
        ("", "weights.test_ids = 0", "did you mean `spec/test_ids`"),
    ] {
        let text = format!("exercise = 'ex07'\n{top}\n{criterion}\n{bottom}");
        let problems = read_rubric(&text).unwrap_err();
        assert!(problems[0].remedy.contains(expected), "{problems:?}");
    }
}
