//! Criteria that are marked by hand, from the rubric to the export.

use std::fs;

use super::{Site, broken, source};
use crate::support::Marker;

const RUBRIC: &str = "exercise = 'ex26'
budget_limits = { 'budget/vector-growth' = 2.5 }
[penalties]
missing_docs = { each = 0, cap = 0 }
[[criterion]]
id = 'checks'
title = 'Checks'
points = 80
checks = ['*']
[[criterion]]
id = 'design'
title = 'Design'
points = 20
manual = true
";

/// Returns a class with a student, a team of two and an absentee. No upload compiles.
fn class() -> Site {
    let site = Site::new();
    site.write("rubrics/ex26.toml", RUBRIC);
    site.write("roster.csv", "id,team\nada,\nbob,red\ncy,red\ndee,\n");
    site.submit("ada", &broken(1));
    site.submit("red", &broken(2));
    site.run("cohort in -o class -e ex26 --roster roster.csv --rubrics rubrics")
        .expect(0);
    site
}

fn give(site: &Site, students: &[&str], points: f64) {
    let marker = Marker::open(&site.path("class"));
    for student in students {
        marker.give(student, points, 20);
    }
}

fn marks(site: &Site) -> String {
    site.grades("class", "status mark").join(" ")
}

#[test]
fn grade_and_its_gate_use_the_rescaled_automatic_part() {
    let site = Site::new();
    site.write("rubrics/ex26.toml", RUBRIC);
    site.submit("ada", &source("perfect"));
    let report = site
        .run("grade in/ada -e ex26 --rubrics rubrics --fail-under 90")
        .expect(0)
        .stdout;
    assert!(
        report.contains("Automatic part 100.00 / 100 (rescaled; awaiting hand marks)"),
        "{report}"
    );
    assert!(
        report.contains("To be marked by hand: ex26 Design (20 points)"),
        "{report}"
    );

    site.write("rubrics/ex26.toml", format!("{RUBRIC}checks = ['spec/*']"));
    assert!(
        site.run("rubric check rubrics")
            .expect(3)
            .stderr
            .contains("by hand has no `checks`")
    );
}

#[test]
fn marks_are_awaited_then_applied_and_exported() {
    let site = class();
    assert_eq!(marks(&site), "awaiting| awaiting| awaiting| absent|");
    assert!(
        site.read("class/reports/ada.html")
            .contains("Automatic part 0.00")
    );
    assert!(
        site.read("class/index.html")
            .contains("awaiting hand marks")
    );
    assert!(!site.path("class/hand-marks.csv").exists());

    give(&site, &["ada"], 17.5);
    Marker::open(&site.path("class")).comment("ada", "Clear <types>");
    site.write(
        "book.csv",
        "Student,ID,SIS Login ID,Section,Lab (1)\nPoints Possible,,,,100\nA,7,ada,A,\nB,8,bob,A,\n",
    );
    let outcome = site
        .run("rescore class --apply --canvas-gradebook book.csv")
        .expect(0);
    assert!(
        outcome
            .stderr
            .contains("grade left as it was: awaiting hand marks"),
        "{outcome:?}"
    );
    assert!(
        site.read("class/canvas-gradebook.csv")
            .ends_with("ada,A,17.50\nB,8,bob,A,\n")
    );
    let report = site.read("class/reports/ada.html");
    assert!(
        report.contains("17.5 of 20 points")
            && report.contains("<p>Clear &lt;types&gt;</p>")
            && !report.contains("Automatic")
    );

    give(&site, &["bob"], 12.0);
    give(&site, &["dee"], 3.0);
    site.run("rescore class --apply").expect(0);
    let all = "graded|17.50 graded|12.00 graded|12.00 graded|3.00";
    assert_eq!(marks(&site), all);

    // Restoring a state loses no entry of a marker.
    site.run("history class --restore 1").expect(0);
    assert_eq!(marks(&site), "awaiting| awaiting| awaiting| absent|");
    site.run("rescore class --apply").expect(0);
    assert_eq!(marks(&site), all);
}

#[test]
fn hand_marks_do_not_pass_to_other_work() {
    let site = class();
    give(&site, &["ada", "bob", "dee"], 10.0);
    site.submit("ada", &broken(3));
    site.submit("eve", &broken(1));
    site.write("roster.csv", site.read("roster.csv") + "eve,\n");
    let listed = site
        .run("cohort in -o class --roster roster.csv")
        .expect(0)
        .stdout;
    assert!(
        listed.contains("ex26 has changed since it was marked"),
        "{listed}"
    );
    assert_eq!(
        marks(&site),
        "awaiting| graded|10.00 graded|10.00 graded|10.00 awaiting|"
    );

    give(&site, &["ada"], 10.0);
    site.run("rescore class --apply").expect(0);
    assert!(marks(&site).starts_with("graded|10.00"));
}

#[test]
fn changed_answer_is_another_attempt_and_points_wait_for_it() {
    let site = class();
    give(&site, &["ada", "bob", "dee"], 10.0);
    site.run("rescore class --apply").expect(0);

    // A file that a tool made is no work of the student's.
    site.write("in/red/ex26/target/log.txt", "Compiling");
    site.write("in/ada/ex26/ANSWER.md", "A better answer.");
    let listed = site.run("cohort in -o class").expect(0).stdout;
    assert!(listed.contains("so its points wait"), "{listed}");
    assert_eq!(
        marks(&site),
        "awaiting| graded|10.00 graded|10.00 graded|10.00"
    );

    give(&site, &["ada"], 10.0);
    site.run("rescore class --apply").expect(0);
    assert!(marks(&site).starts_with("graded|10.00"));
}

#[test]
fn adjustments_apply_to_a_team_and_to_an_absentee() {
    let site = class();
    site.write(
        "class/adjustments.toml",
        "adjustment = [{ team = 'red', mark = 60, reason = 'Oral exam' }, { student = 'cy', points = -5, reason = 'Late' },
            { student = 'dee', exercise = 'ex26', mark = 70, reason = 'Handed in on paper' }]",
    );
    site.run("rescore class --apply").expect(0);
    assert_eq!(
        marks(&site),
        "awaiting| graded|60.00 graded|55.00 graded|70.00"
    );
    assert!(
        site.read("class/reports/dee.html")
            .contains("Handed in on paper")
    );

    site.submit("dee", &broken(1));
    assert!(
        site.run("cohort in -o class")
            .expect(0)
            .stdout
            .contains("was made for an absentee")
    );
    assert!(marks(&site).ends_with("awaiting|"));
}

#[test]
fn rescore_and_restore_fail_like_cohort_while_a_student_is_pending() {
    let site = class();
    fs::remove_dir_all(site.path("class/results")).unwrap();
    for command in [
        "rescore class",
        "rescore class --apply",
        "history class --restore 1",
    ] {
        let error = site.run(&format!("{command} --confirm")).expect(70).stderr;
        assert!(
            error.contains("the work of 3 students has no grade yet"),
            "{error}"
        );
    }
}
