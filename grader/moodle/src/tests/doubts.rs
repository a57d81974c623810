//! Doubts that hold a mark, and the 0 of an absentee.

use std::fs;

use serde_json::Value;

use super::fixture::{DUE, Fixture, upload, write};
use super::holds::{enter, with_upload};
use crate::testing::Site;
use moulinette_cohort::export::Withheld;

const DAY: i64 = 86_400;

#[test]
fn empty_upload_after_real_work_is_held_and_its_author_is_told() {
    let fixture = with_upload();
    fixture.sync();
    fixture.moodle.site().now += 60;
    fixture.moodle.site().upload(11, &[("essay.txt", "Hello")]);

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.column("status"), ["held"]);
    assert_eq!(fixture.gradebook(), [None]);
    assert!(
        fixture
            .report(11, 0)
            .contains("upload all your files again")
    );
    assert!(!fixture.path("class/reports/user-11.html").exists());

    fixture.resubmit(11, 2, 0b1111);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(20.0)]);
}

#[test]
fn work_that_an_earlier_version_could_not_read_is_held_and_then_fetched_once() {
    let mut site = Site::new(3);
    upload(&mut site, 11, 1, 0b1111);
    site.upload(12, &[("ex/src/a.rs", "// a"), ("ex/src/b.rs", "// b")]);
    upload(&mut site, 13, 2, 0b0011);
    let fixture = Fixture::new(site);
    fixture.sync();
    assert_eq!(fixture.column("mark"), ["20.00", "0.00", "10.00"]);

    // An earlier version found no entry file in the first upload either.
    let path = fixture.path("class/class.json");
    let mut state: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let uploads = state["uploads"].as_array_mut().unwrap();
    for field in ["key", "other_files", "work"] {
        uploads[0][field] = uploads[1][field].clone();
    }
    for upload in uploads {
        upload.as_object_mut().unwrap().remove("other_work");
    }
    state["students"][0]["upload"] = state["uploads"][0].clone();
    state["format"] = "moulinette.class/4".into();
    state.as_object_mut().unwrap().remove("facts");
    write(&path, &state.to_string());

    fixture.rescore();
    assert_eq!(fixture.column("status"), ["held", "held", "graded"]);

    fixture.log.borrow_mut().clear();
    fixture.sync();
    assert_eq!(fixture.column("mark"), ["20.00", "0.00", "10.00"]);
    assert_eq!(fixture.column("attempt"), ["1", "1", "1"]);
    assert!(!fixture.has_logged("user-13: fetched"));

    fixture.log.borrow_mut().clear();
    fixture.sync();
    assert!(!fixture.has_logged("fetched"));
}

#[test]
fn exporting_a_draft_anyway_accepts_it_but_a_preview_does_not() {
    let fixture = with_upload();
    fixture.sync();
    fixture.moodle.site().has_drafts = true;
    fixture.moodle.site().reopen(11);
    fixture.resubmit(11, 2, 0b1111);

    let printed = fixture.grades(false, &[Withheld::Unsubmitted]).unwrap();
    assert!(
        printed.contains("Grades to send, out of 20: 1"),
        "{printed}"
    );
    assert_eq!(fixture.column("attention"), ["held unsubmitted"]);

    fixture.grades(true, &[Withheld::Unsubmitted]).unwrap();
    assert_eq!(fixture.column("mark"), ["10.00"]);
    assert_eq!(fixture.gradebook(), [Some(10.0)]);
}

#[test]
fn absentee_gets_zero_once_their_own_late_period_is_over() {
    // Work that is ten days late earns nothing.
    let mut site = Site::new(4);
    site.users.get_mut(&12).unwrap().extension = DUE + DAY;
    site.users.get_mut(&13).unwrap().overridden_due = DUE + DAY;
    let fixture = Fixture::new(site);
    fixture.sync();
    fixture.adjust("excuse = [{ student = 'user-14', reason = 'Example' }]");

    for (days, expected) in [
        (8, [None; 4]),
        (9, [Some(0.0), None, None, None]),
        (10, [Some(0.0), Some(0.0), Some(0.0), None]),
    ] {
        fixture.moodle.site().now = DUE + days * DAY + 120;
        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook(), expected, "{days} days");
    }
}

#[test]
fn zero_that_a_teacher_cleared_is_not_sent_again_and_later_work_replaces_a_zero() {
    let fixture = Fixture::new(Site::new(2));
    fixture.moodle.site().now = DUE + 20 * DAY;
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(0.0); 2]);

    fixture.moodle.site().now += 60;
    enter(&fixture, -1.0);
    fixture.moodle.site().users.get_mut(&12).unwrap().extension = DUE + 21 * DAY;
    upload(&mut fixture.moodle.site(), 12, 1, 0b1111);

    fixture.moodle.site().now += 2 * DAY;
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [None, Some(20.0)]);
}
