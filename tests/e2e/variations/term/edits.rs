//! Only new work moves a final mark of a term unasked. Any other edit waits.

use super::repositories::{COLLECT, Repository, START, week, write_list};
use super::{ago, due, site, site_with_two_classes, write_rules};
use crate::support::{Site, assert_contains};

const RULES: &str = "course/rubrics/course.toml";
const EDIT_WAITS: &str = "an edit waits";
const MARK_WAITS: &str = "typed into the gradebook waits";

/// Asserts that the class page and both files of the gradebook have just the `expected` notice.
fn assert_notices(site: &Site, expected: &[&str]) {
    for file in [
        "term/week-1/index.html",
        "term/index.html",
        "term/grades.csv",
    ] {
        let text = site.read(file);
        let mut notices = vec![EDIT_WAITS, MARK_WAITS];
        notices.retain(|notice| text.contains(notice));
        assert_eq!(notices, expected, "{file}");
    }
}

#[test]
fn another_late_policy_waits_while_the_term_collects_and_takes_answers() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(30))]);
    write_list(&site, "server", &["ada", "bob", "cy"]);
    let [ada, bob, cy] = ["ada", "bob", "cy"].map(|name| Repository::new(&site, name));
    let marks = || week(&site, 1, "mark");

    // Ada is a day late, and Cy has newer work on another branch.
    ada.solve("one", 100, ago(20));
    bob.solve("one", 50, ago(40));
    cy.solve("one", 50, ago(50));
    cy.git(&["switch", "--quiet", "--create", "work"], ago(0));
    cy.solve("one", 100, ago(40));
    cy.git(&["switch", "--quiet", "main"], ago(0));
    let question = site.run(START).expect(0).stdout;
    assert_eq!(marks(), ["90.00", "50.00", ""]);
    assert_notices(&site, &[]);

    let rules = site.read(RULES);
    site.write(RULES, rules.replace("per_day = 10", "per_day = 20"));
    let advice = site.run(COLLECT).expect(2).stderr;
    assert_contains(&advice, "ada  90.00 -> 80.00");
    assert_eq!(marks(), ["90.00", "50.00", ""]);
    assert_notices(&site, &[EDIT_WAITS]);

    // Bob's two late days cost what the recorded policy says.
    bob.solve("one", 100, ago(0));
    site.run(COLLECT).expect(2);
    assert_eq!(marks(), ["90.00", "80.00", ""]);
    assert_eq!(site.grades("term", "total"), marks());
    assert_notices(&site, &[EDIT_WAITS]);

    site.follow_advice(&question, "--accept unread:cy --apply")
        .expect(0);
    assert_eq!(marks(), ["90.00", "80.00", "50.00"]);
    assert_notices(&site, &[EDIT_WAITS]);

    site.follow_advice(&advice, "week-1 --apply").expect(0);
    assert_eq!(marks(), ["80.00", "60.00", "50.00"]);
    assert_eq!(site.grades("term", "total"), marks());
    assert_notices(&site, &[]);
    site.run(COLLECT).expect(0);
}

#[test]
fn removing_a_student_leaves_an_edit_waiting() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(30))]);
    write_list(&site, "server", &["ada", "bob"]);
    for name in ["ada", "bob"] {
        Repository::new(&site, name).solve("one", 100, ago(20));
    }
    site.run(START).expect(0);

    let rules = site.read(RULES);
    site.write(RULES, rules.replace("per_day = 10", "per_day = 20"));
    site.run(COLLECT).expect(2);

    site.run("rescore term --remove bob --apply").expect(0);
    assert_eq!(week(&site, 1, "mark"), ["90.00"]);
    assert_notices(&site, &[EDIT_WAITS]);
}

#[test]
fn a_mark_that_is_typed_into_the_gradebook_waits_with_its_adjustment() {
    let site = site_with_two_classes();
    let grades = site.read("term/grades.csv");
    site.write("term/grades.csv", grades.replace("100.00", "95"));

    // The first run writes the gradebook anew, and the second still knows the typed mark.
    let adjustment = "[[adjustment]]\nstudent = \"ada\"\nmark = 95\nreason = \"Marked by hand.\"";
    for notice in [MARK_WAITS, EDIT_WAITS] {
        let waiting = site.run(COLLECT).expect(2);
        assert_contains(&waiting.stderr, adjustment);
        assert_eq!(week(&site, 1, "mark"), ["100.00", "50.00"]);
        assert_notices(&site, &[notice]);
    }

    site.write("term/week-1/adjustments.toml", adjustment);
    site.run("rescore term --apply").expect(0);
    assert_eq!(site.grades("term", "week-1 total")[0], "95.00|72.50");
    assert_notices(&site, &[]);
    site.run(COLLECT).expect(0);
}
