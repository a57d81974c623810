//! Deductions that a rubric prepares, bonuses, and deleted deductions.

use super::*;
use crate::outputs::sync_reports::Reports;

const NAMES: &str = "ex/design/names";
const TESTS: &str = "ex/design/tests";

/// Returns the rubric's lines that prepare a deduction of `points`, and a bonus of 2.
fn prepare(points: u32) -> String {
    format!(
        "note = 'SECRET on the criterion'\n\
         [[criterion.deduction]]\nid = 'names'\npoints = {points}\ntext = 'Unclear names'\n\
         note = 'SECRET on the deduction'\n\
         [[criterion.deduction]]\nid = 'tests'\npoints = 2\nbonus = true\ntext = 'Good tests'\n"
    )
}

/// Returns a class in which Ada and Cy have the prepared deduction of 3.
fn prepared_site() -> Site {
    let mut site = Site::new();
    site.course = course_with(20, &prepare(3));
    site.save("bob", "1", "ada", comment("a", 1, "", Some(NAMES)));
    site.save("bob", "2", "cy", comment("a", 1, "Own words", Some(NAMES)));
    assert_eq!(site.rescore(), ["ada 97.00", "cy 97.00"]);
    site
}

/// Returns an edit of the prepared deduction that replaces its current definitions.
fn change(site: &Site, points: u32, is_deleted: bool) -> DeductionEdit {
    let current = json!(site.open().deductions().unwrap()[0]);
    let edit = json!({
        "deduction": NAMES, "criterion": "ex/design", "points": points, "maximum": 20,
        "text": "Unclear names", "replaces": current["versions"], "is_deleted": is_deleted
    });
    serde_json::from_value(edit).unwrap()
}

#[test]
fn change_to_a_prepared_deduction_reaches_everyone_and_its_removal_waits() {
    let mut site = prepared_site();
    site.course = course_with(20, &prepare(5).replace("Unclear", "Vague"));
    assert_eq!(site.rescore(), ["ada 95.00", "cy 95.00"]);
    assert!(site.report().contains("Vague names"));

    site.course = course(20);
    site.run(&[], true).unwrap();
    assert_eq!(site.fixture.grades(), ["ada ", "cy "]);
    assert!(site.attention().contains("the rubric no longer has the"));
}

#[test]
fn markers_change_counts_until_the_rubrics_points_change_too() {
    let mut site = prepared_site();
    site.define("eve", "1", change(&site, 1, false));
    assert_eq!(site.rescore(), ["ada 99.00", "cy 99.00"]);

    site.course = course_with(20, &prepare(3).replace("Unclear", "Vague"));
    assert_eq!(site.rescore(), ["ada 99.00", "cy 99.00"]);

    site.course = course_with(20, &prepare(4));
    site.run(&[], true).unwrap();
    assert_eq!(site.fixture.grades(), ["ada ", "cy "]);
    assert!(site.attention().contains("the rubric and a marker have"));

    site.define("eve", "2", change(&site, 4, false));
    assert_eq!(site.rescore(), ["ada 96.00", "cy 96.00"]);
}

#[test]
fn bonus_counts_once_and_up_to_the_maximum() {
    let site = prepared_site();
    site.save("bob", "3", "ada", comment("b", 1, "", Some(TESTS)));
    site.save("bob", "4", "ada", comment("c", 2, "", Some(TESTS)));
    site.save("bob", "5", "cy", comment("b", 1, "", Some(TESTS)));
    site.save("bob", "6", "cy", points(2));
    assert_eq!(site.rescore(), ["ada 99.00", "cy 81.00"]);
    assert_eq!(site.report().matches("Design: +2 points").count(), 1);

    let remove = json!({ "kind": "remove", "comment": "a" });
    site.save("bob", "7", "ada", remove);
    assert_eq!(site.rescore()[0], "ada 100.00");
}

#[test]
fn deleted_deduction_costs_nothing_and_leaves_the_markers_own_words() {
    let site = prepared_site();
    let deletion = change(&site, 3, true);
    let effects = site.open().preview_deduction(&deletion).unwrap();
    let points = Vec::from_iter(effects.iter().map(|it| json!([it.before, it.after])));
    assert_eq!(points, [json!([17.0, 20.0]), json!([17.0, 20.0])]);

    site.define("eve", "1", deletion);
    assert_eq!(site.rescore(), ["ada 100.00", "cy 100.00"]);
    let report = site.fixture.read("class/reports/cy.html");
    assert!(report.contains("Own words") && !report.contains("Unclear"));
    assert!(!site.report().contains("ex/src/lib.rs:1"));

    site.define("eve", "2", change(&site, 3, false));
    assert_eq!(site.rescore(), ["ada 97.00", "cy 97.00"]);
}

#[test]
fn deletion_and_change_at_once_wait() {
    let site = prepared_site();
    let unaware_change = change(&site, 5, false);
    site.define("eve", "1", change(&site, 3, true));
    site.define("bob", "3", unaware_change);
    assert_eq!(site.rescore(), ["ada ", "cy "]);
}

#[test]
fn notes_are_in_no_report_scorecard_or_feedback() {
    let site = prepared_site();
    let class = Class::open(&site.fixture.path("class")).unwrap();
    let catalog = fixture::read_catalog(&site.course);
    let reports = Reports::new(&class, &catalog).unwrap();
    let feedback = reports.render_final(&class.state.students[0]).unwrap();

    let scorecard = site.fixture.read("class/scorecards/ada.json");
    for text in [site.report(), scorecard, feedback.unwrap()] {
        assert!(text.contains("Unclear names") && !text.contains("SECRET"));
    }
}
