//! Uploads in the minute of the due date, whose seconds Moodle's worksheet does not show.

use std::fs;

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

#[test]
fn class_of_version_5_0_keeps_its_marks() {
    let fixture = with_upload_after(30);
    let path = fixture.dir().join("class.json");
    let mut state: serde_json::Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    state
        .as_object_mut()
        .unwrap()
        .remove("ignores_seconds")
        .unwrap();
    fs::write(&path, state.to_string()).unwrap();

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(18.0)]);
}
