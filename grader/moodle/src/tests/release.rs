//! The time at which grades and final reports go out, and the uploads that come afterwards.

use super::fixture::{DUE, Fixture, upload};
use super::holds::{enter, with_upload};
use crate::testing::{Fault, Site, User};

fn student(site: &mut Site, user: u64) -> &mut User {
    site.users.get_mut(&user).unwrap()
}

fn has_final_report(fixture: &Fixture) -> bool {
    let report = fixture.report(11, 0);
    assert!(report.contains("work 1."));
    report.contains("spec/c")
}

/// Returns a class in which the student 11 got 10 and a final report. Then `user` has uploaded work
/// that earns 20, less 2 for its delay.
fn with_upload_after_final_report(user: u64) -> Fixture {
    let mut site = Site::new(2);
    upload(&mut site, 11, 1, 0b0011);
    let fixture = Fixture::new(site);
    fixture.grades(true, &[]).unwrap();

    fixture.moodle.site().now += 600;
    upload(&mut fixture.moodle.site(), user, 2, 0b1111);
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(
        printed.contains("after the first final report"),
        "{printed}"
    );
    assert!(
        fixture
            .report(user, 0)
            .contains("only if your teacher accepts")
    );
    assert_eq!(fixture.gradebook(), [Some(10.0), None]);
    fixture
}

#[test]
fn grade_and_final_report_wait_for_the_due_date_of_the_whole_team() {
    let changes: [fn(&mut Site); 4] = [
        |site| site.due = DUE + 100,
        |site| student(site, 11).extension = DUE + 100,
        |site| student(site, 11).overridden_due = DUE + 100,
        |site| student(site, 12).extension = DUE + 100,
    ];
    for change in changes {
        let mut site = Site::new(2);
        site.has_groups = true;
        site.users.values_mut().for_each(|user| user.group = 1);
        upload(&mut site, 11, 1, 0b0001);
        let fixture = Fixture::new(site);
        assert!(
            fixture
                .grades_now(true, &[])
                .unwrap()
                .contains("not due until")
        );

        change(&mut fixture.moodle.site());
        assert!(fixture.grades(true, &[]).unwrap().contains("not due until"));
        fixture.moodle.site().now += 200;
        fixture.sync();
        assert_eq!(fixture.gradebook(), [None; 2]);
        assert!(!has_final_report(&fixture));

        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook(), [Some(5.0); 2]);
        assert!(has_final_report(&fixture));
    }
}

#[test]
fn preview_names_running_extensions_and_their_uploads_count() {
    let mut site = Site::new(3);
    upload(&mut site, 11, 1, 0b0011);
    student(&mut site, 12).extension = DUE + 1000;
    student(&mut site, 13).overridden_due = DUE + 1000;
    let fixture = Fixture::new(site);
    let printed = fixture.grades(false, &[]).unwrap();
    assert_eq!(printed.matches("has an extension until").count(), 2);

    fixture.grades(true, &[]).unwrap();
    for user in [12, 13] {
        fixture.moodle.site().now += 100;
        upload(&mut fixture.moodle.site(), user, 2, 0b1111);
    }
    fixture.sync();
    assert_eq!(fixture.settled_marks(), [10.0, 20.0, 20.0].map(Some));
}

#[test]
fn late_upload_after_a_final_report_counts_only_once_accepted() {
    type Decide = fn(&Fixture);

    let decisions: [(Decide, f64); 4] = [
        (
            |it| it.adjust("choice = [{ student = 'user-11', attempt = 1 }]"),
            10.0,
        ),
        (
            |it| it.adjust("choice = [{ student = 'user-11', attempt = 2 }]"),
            18.0,
        ),
        (
            |it| student(&mut it.moodle.site(), 11).extension = DUE + 700,
            20.0,
        ),
        (|it| enter(it, 12.0), 12.0),
    ];
    for (decide, grade) in decisions {
        let fixture = with_upload_after_final_report(11);
        assert!(has_final_report(&fixture));
        assert_eq!(fixture.column("status")[0], "held");
        assert_eq!(fixture.settled_marks()[0], None);

        decide(&fixture);
        fixture.moodle.site().now += 1000;
        fixture.sync();

        // An accepted upload gets its interim report before any grade is sent.
        let is_accepted = grade != 10.0;
        let report = fixture.report(11, 0);
        assert_eq!(report.contains("work 2."), is_accepted);
        assert_eq!(report.contains("interim report"), is_accepted);

        fixture.grades(true, &[]).unwrap();
        assert_eq!(
            [fixture.gradebook()[0], fixture.settled_marks()[0]],
            [Some(grade); 2]
        );

        let report = std::fs::read_to_string(fixture.path("class/reports/user-11.html"));
        assert!(fixture.report(11, 0) == report.unwrap());
    }
}

#[test]
fn first_upload_after_the_final_report_of_another_student_waits_too() {
    for (decision, grade) in [
        ("choice = [{ student = 'user-12', attempt = 1 }]", 18.0),
        (
            "adjustment = [{ student = 'user-12', mark = 0, reason = 'Late' }]",
            0.0,
        ),
    ] {
        let fixture = with_upload_after_final_report(12);
        assert_eq!(fixture.settled_marks()[1], None);

        fixture.adjust(decision);
        fixture.grades(true, &[]).unwrap();
        assert_eq!(
            [fixture.gradebook()[1], fixture.settled_marks()[1]],
            [Some(grade); 2]
        );
    }
}

#[test]
fn new_work_with_the_same_mark_gets_no_final_report_unasked() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();
    fixture.resubmit(11, 2, 0b0101);
    fixture.sync();
    assert!(fixture.report(11, 0).contains("interim report"));
}

#[test]
fn absentee_gets_the_report_on_a_mark_that_was_given_by_hand() {
    let fixture = Fixture::new(Site::new(1));
    fixture.sync();
    fixture.adjust("adjustment = [{ student = 'user-11', mark = 9, reason = 'Oral exam' }]");
    fixture.grades(true, &[]).unwrap();
    assert!(fixture.report(11, 0).contains("Oral exam"));
}

#[test]
fn grade_for_a_removed_upload_gets_its_report_after_a_reopening() {
    let fixture = with_upload();
    fixture.sync();
    fixture.moodle.site().remove_upload(11);
    enter(&fixture, 12.0);
    fixture.moodle.site().reopen(11);

    fixture.grades(true, &[]).unwrap();
    assert!(fixture.report(11, 0).contains("A teacher entered"));
}

#[test]
fn unchanged_work_keeps_its_time() {
    let repetitions: [fn(&mut Site); 3] = [
        |site| site.submit(11),
        |site| upload(site, 11, 1, 0b0011),
        |site| {
            site.reopen(11);
            upload(site, 11, 1, 0b0011);
        },
    ];
    for repeat in repetitions {
        let fixture = with_upload();
        fixture.grades(true, &[]).unwrap();
        fixture.moodle.site().now += 600;
        repeat(&mut fixture.moodle.site());

        fixture.grades(true, &[]).unwrap();
        assert_eq!(
            [fixture.gradebook(), fixture.settled_marks()],
            [[Some(10.0)]; 2]
        );
        assert_eq!(fixture.column("attention"), [""]);
        assert!(has_final_report(&fixture));
    }
}

#[test]
fn work_that_was_saved_again_before_the_first_sync_is_listed() {
    let fixture = with_upload();
    fixture.moodle.site().now = DUE + 600;
    fixture.moodle.site().submit(11);
    assert!(
        fixture
            .grades(false, &[])
            .unwrap()
            .contains("its files are older")
    );
}

#[test]
fn final_report_follows_an_interrupted_run_and_a_locked_column() {
    let mut site = Site::new(1);
    upload(&mut site, 11, 1, 0b0001);
    let fixture = Fixture::new(site);

    // The site goes down as soon as it has the grade.
    fixture.moodle.intercept(Some(Box::new(|site, _| {
        site.users[&11].gradebook.map(|_| Fault::Maintenance)
    })));
    assert!(fixture.grades(true, &[]).is_err());
    fixture.moodle.intercept(None);

    fixture.moodle.site().is_column_locked = true;
    fixture.sync();
    assert!(has_final_report(&fixture));
}
