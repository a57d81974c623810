//! Grades of students who were given a new attempt, and have not used it.

use super::fixture::{DUE, Fixture, upload};
use super::holds::{enter, with_moodle_penalty, with_upload};
use crate::testing::{Fault, Site};
use moulinette_cohort::export::Withheld;

/// Lets a teacher open a new attempt, two days after the due date.
fn reopen_late(fixture: &Fixture) {
    let mut site = fixture.moodle.site();
    site.now = DUE + 2 * 86_400;
    site.reopen(11);
}

#[test]
fn unused_attempt_gets_the_grade_of_the_work_and_stays_open() {
    let fixture = with_upload();
    reopen_late(&fixture);
    fixture.grades(true, &[]).unwrap();

    assert_eq!(fixture.gradebook(), [Some(10.0)]);
    assert_eq!(fixture.column("attention"), [""]);
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);
    assert_eq!(fixture.moodle.site().attempt(11), 1);

    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("Grades sent: 0."), "{printed}");
    assert!(!printed.contains("sent the"), "{printed}");

    fixture.resubmit(11, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(15.0)]);
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);
}

#[test]
fn interim_report_stays_visible_after_a_new_attempt() {
    for is_sent_before in [true, false] {
        let fixture = with_upload();
        if is_sent_before {
            fixture.sync();
        }
        fixture.moodle.site().reopen(11);
        fixture.sync();

        let reports = fixture.visible_reports(11);
        assert_eq!(reports.len(), 1);
        assert!(reports[0].contains("interim report") && reports[0].contains("work 1."));
        assert_eq!(fixture.moodle.site().status(11), "reopened");
        assert_eq!(fixture.gradebook(), [None]);

        fixture.resubmit(11, 2, 0b0111);
        fixture.sync();
        assert!(fixture.report(11, 1).contains("work 2."));
    }
}

#[test]
fn corrected_grade_on_a_new_attempt_gets_the_corrected_report() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();
    let first_report = fixture.final_report(11);

    reopen_late(&fixture);
    fixture.sync();
    assert_eq!(fixture.report(11, 1), "");

    fixture.adjust("adjustment = [{ student = 'user-11', points = 2, reason = 'Example' }]");
    fixture.grades(true, &[]).unwrap();
    assert_eq!(
        fixture.visible_reports(11),
        [fixture.final_report(11), first_report]
    );
}

#[test]
fn report_on_a_grade_in_the_gradebook_follows_the_latest_attempt() {
    let fixture = with_upload();
    fixture.moodle.site().override_grade(11, 12.0);
    fixture.grades(true, &[]).unwrap();

    reopen_late(&fixture);
    fixture.sync();
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);
}

#[test]
fn late_work_keeps_its_own_penalty() {
    let mut site = Site::new(1);
    site.now = DUE + 60;
    upload(&mut site, 11, 1, 0b1111);
    let fixture = Fixture::new(site);
    reopen_late(&fixture);

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(18.0)]);
}

#[test]
fn attempt_that_a_grade_would_use_up_is_listed_with_a_remedy() {
    let fixture = with_upload();
    fixture.moodle.site().reopen_method = "automatic";
    reopen_late(&fixture);

    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("\"Manually\""), "{printed}");
    assert_eq!(fixture.column("attention"), ["attempts"]);
    assert_eq!(fixture.gradebook(), [None]);

    fixture.moodle.site().reopen_method = "manual";
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.column("attention"), [""]);
    assert_eq!(fixture.gradebook(), [Some(10.0)]);
}

#[test]
fn attempt_that_the_grade_has_opened_needs_no_attention() {
    let fixture = with_upload();
    fixture.moodle.site().reopen_method = "automatic";
    fixture.grades(true, &[]).unwrap();

    assert_eq!(fixture.moodle.site().status(11), "reopened");
    assert_eq!(fixture.report(11, 0), fixture.final_report(11));
    assert_eq!(fixture.column("attention"), [""]);
}

#[test]
fn attempt_that_moodle_would_penalise_is_listed_with_a_remedy() {
    let fixture = with_moodle_penalty();
    reopen_late(&fixture);

    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("in Moodle's gradebook"), "{printed}");
    assert_eq!(fixture.column("attention"), ["attempts"]);
    assert_eq!(fixture.gradebook(), [None]);

    fixture.moodle.site().override_grade(11, 10.0);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);
}

#[test]
fn unused_attempt_is_no_way_around_the_grade_of_a_teacher() {
    let fixture = with_upload();
    enter(&fixture, 14.0);
    reopen_late(&fixture);
    fixture.sync();
    fixture.adjust("adjustment = [{ student = 'user-11', mark = 5, reason = 'Example' }]");

    fixture.grades(true, &[Withheld::Overwrite]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(14.0)]);
}

#[test]
fn removed_upload_is_held_back_until_the_next_upload() {
    for is_seen_before_reopening in [false, true] {
        let fixture = with_upload();
        fixture.sync();
        fixture.moodle.site().remove_upload(11);
        if is_seen_before_reopening {
            fixture.sync();
        }

        for _ in 0..2 {
            fixture.moodle.site().reopen(11);
            let printed = fixture.grades(true, &[]).unwrap();
            assert!(
                printed.contains("no grade: the upload was removed"),
                "{printed}"
            );
            assert_eq!(fixture.column("attention"), ["held conflict"]);
            assert_eq!(fixture.gradebook(), [None]);
        }

        fixture.resubmit(11, 2, 0b0001);
        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook(), [Some(5.0)]);
    }
}

#[test]
fn adjustment_settles_a_removed_upload() {
    let fixture = with_upload();
    fixture.sync();
    fixture.moodle.site().remove_upload(11);
    reopen_late(&fixture);
    fixture.adjust("adjustment = [{ student = 'user-11', mark = 3, reason = 'Example' }]");

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(3.0)]);
}

#[test]
fn replaced_upload_gets_no_grade_while_its_successor_cannot_be_fetched() {
    let fixture = with_upload();
    fixture.sync();
    fixture.resubmit(11, 2, 0b0001);
    reopen_late(&fixture);

    fixture.moodle.intercept(Some(Box::new(|_, request| {
        (request == "download").then_some(Fault::HalfAnswer)
    })));
    assert!(fixture.grades(true, &[]).is_err());
    assert!(fixture.has_logged("no grade: Moodle has earlier attempts"));
    assert_eq!(fixture.gradebook(), [None]);
}
