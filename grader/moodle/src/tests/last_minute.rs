//! Uploads in the minute of the due date, whose seconds Moodle's worksheet does not show.

use std::fs;

use serde_json::Value;

use super::fixture::{DUE, Fixture, upload};
use crate::testing::Site;

/// Returns a class whose only student has uploaded perfect work `seconds` after the due date.
fn with_upload_after(seconds: i64) -> Fixture {
    let mut site = Site::new(1);
    site.now = DUE + seconds;
    upload(&mut site, 11, 1, 0b1111);
    Fixture::new(site)
}

#[test]
fn lateness_goes_by_the_minute() {
    for (seconds, grade) in [(59, 20.0), (60, 18.0), (86_459, 18.0), (86_460, 16.0)] {
        let fixture = with_upload_after(seconds);
        fixture.sync();
        let is_called_late = fixture.report(11, 0).contains(" late");
        assert_eq!(is_called_late, grade < 20.0, "{seconds}");

        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook(), [Some(grade)], "{seconds}");
    }
}

/// Returns a class in which another version has counted an upload as late by its seconds.
fn with_mark_of_other_version() -> Fixture {
    let fixture = with_upload_after(30);
    fixture.sync();

    let path = fixture.dir().join("class.json");
    let mut state: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    state["scoring"] = "5".into();
    state["ignores_seconds"] = false.into();
    let mark = &mut state["marks"]["user-11"]["marks"]["overall"];
    *mark = (mark.as_f64().unwrap() * 0.9).into();
    fs::write(&path, state.to_string()).unwrap();
    fixture
}

#[test]
fn moved_mark_of_another_version_is_sent_only_once_it_is_confirmed() {
    let fixture = with_mark_of_other_version();
    let read_state = || fs::read(fixture.dir().join("class.json")).unwrap();
    let recorded = read_state();
    let report = fixture.report(11, 0);

    let round = fixture.run(&mut fixture.stub(), |it| it.run_once());
    for error in [round.unwrap_err(), fixture.grades(true, &[]).unwrap_err()] {
        assert!(error.to_string().contains("preview them"), "{error}");
    }
    assert_eq!(fixture.gradebook(), [None]);
    assert_eq!(fixture.report(11, 0), report);
    assert!(read_state() == recorded);

    fixture.rescore();
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(20.0)]);
}
