//! A removed key gets one message, which says what to use.

use super::{COURSE, RUBRIC, read_course, read_rubric};
use crate::config;
use crate::diagnostic::Diagnostic;
use moulinette_model::removed;
use moulinette_model::scale::Scale;

#[track_caller]
fn assert_removed(problems: &[Diagnostic], name: &str) {
    let [problem] = problems else {
        panic!("{name}: {problems:#?}")
    };
    let advice = removed::replacement(name).expect("the key is in the table");

    assert_eq!(
        problem.message,
        format!("`{name}` was removed in version 4.0")
    );
    assert_eq!(problem.remedy, format!("delete the key; {advice}"));
    assert!(problem.location.is_some(), "{name}");
}

#[test]
fn removed_keys_of_the_course_name_their_replacement() {
    for (line, name) in [
        ("[term]\nfree_late_days = 2\nmax_free_late_days = 1", "term"),
        ("[[term.category]]\nname = 'labs'", "term"),
        ("weight = 2", "assignment.weight"),
        ("category = 'labs'", "assignment.category"),
        ("max_free_late_days = 1", "assignment.max_free_late_days"),
        ("sections.b = 2027-02-02", "assignment.sections"),
    ] {
        let text = format!("{COURSE}\n{line}");
        assert_removed(&read_course(&text).unwrap_err(), name);
    }

    let text = COURSE.replace("floor = 30", "floor = 30, exercises.ex07 = 2027-02-01");
    assert_removed(&read_course(&text).unwrap_err(), "late.exercises");
}

#[test]
fn removed_keys_of_a_criterion_name_their_replacement() {
    for (line, name) in [
        ("cap = 4", "criterion.cap"),
        ("visibility = 'undisclosed'", "criterion.visibility"),
    ] {
        let text = RUBRIC.replace("bonus = true", line);
        assert_removed(&read_rubric(&text).unwrap_err(), name);
    }
}

#[test]
fn removed_rule_of_a_choice_names_its_replacement() {
    let text = "[[choice]]\nstudent = 'ada'\nrule = 'best'";
    let parsed = config::adjustments("", text, &[], &[], Scale::default());
    assert_removed(&parsed.unwrap_err(), "choice.rule");
}
