//! Limits and needs of budgets, and checks of weight 0.

use super::{EXERCISE, RUBRIC, read_exercise, read_rubric};
use crate::config::explain_limits;
use moulinette_model::exact::Exact;

#[test]
fn wrong_limits_are_reported_with_a_remedy() {
    for (line, expected) in [
        ("'budget/parse-tim' = 2", "did you mean `budget/parse-time`"),
        ("'spec/test_ids' = 2", "has no budget"),
        ("'budget/parse-time' = -1", "a limit from 0"),
        ("'budget/parse-time' = nan", "a limit from 0"),
    ] {
        let problems = read_rubric(&format!("{RUBRIC}[budget_limits]\n{line}")).unwrap_err();
        assert!(format!("{problems:?}").contains(expected), "{problems:?}");
    }

    let problems = read_exercise(&format!("{EXERCISE}limit = 2")).unwrap_err();
    assert!(problems[0].remedy.contains("[budget_limits]"));
}

#[test]
fn each_limit_is_explained_once() {
    let budgets = read_exercise(EXERCISE).unwrap().budgets;
    let text = "[budget_limits]\n'budget/parse-time' = 2\n'budget/parse-growth' = 1.5\n";

    let explained = explain_limits(text, &budgets);
    assert!(explained.contains("reference's time.\n'budget/parse-time'"));
    assert!(explained.contains("quadratic.\n'budget/parse-growth'"));
    assert_eq!(explain_limits(&explained, &budgets), explained);
}

#[test]
fn checks_of_weight_zero_change_no_share_and_cap_nothing() {
    let text = "exercise = 'ex07'
        critical = ['hidden/*']
        criterion = [{ id = 'all', title = 'All', points = 80, checks = ['*'] },
            { id = 'oral', title = 'Oral', points = 20, manual = true },
            { id = 'new', title = 'New', points = 50, checks = ['hidden/*'], weights = { '*' = 0 } }]";

    let rubric = read_rubric(text).unwrap();
    assert_eq!(rubric.automatic_points(), Exact::from(80));
    assert!(rubric.critical().checks.is_empty());
}

#[test]
fn a_criterion_without_points_is_switched_off() {
    let read = |all: u32, last: &str| {
        read_rubric(&format!(
            "exercise = 'ex07'
            critical = ['hidden/*']
            criterion = [{{ id = 'all', title = 'All', points = {all}, checks = ['*'] }},
                {{ id = 'off', title = 'Off', {last} }}]"
        ))
    };
    let weightless = read(
        80,
        "points = 5, checks = ['hidden/*'], weights = { '*' = 0 }",
    )
    .unwrap();
    assert_eq!(
        read(80, "points = 0, checks = ['hidden/*']").unwrap(),
        weightless
    );

    let manual = "points = 0, manual = true, deduction = [{ id = 'a', points = 3, text = 'A' }]";
    assert_eq!(read(80, manual).unwrap().criteria().len(), 1);

    let problems = read(0, "points = 0, checks = ['hidden/*']").unwrap_err();
    assert!(problems[0].message.contains("no points"), "{problems:?}");
}

#[test]
fn wrong_needs_of_budgets_are_reported_with_a_remedy() {
    for (line, expected) in [
        (
            "'budget/parse-tim' = ['spec/*']",
            "did you mean `budget/parse-time`",
        ),
        (
            "'budget/parse-time' = ['spec/test_id']",
            "did you mean `spec/test_ids`",
        ),
        ("'budget/parse-time' = ['budget/*']", "matches only budgets"),
    ] {
        let problems = read_rubric(&format!("{RUBRIC}[budget_needs]\n{line}")).unwrap_err();
        assert!(format!("{problems:?}").contains(expected), "{problems:?}");
    }
}
