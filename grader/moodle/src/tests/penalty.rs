//! Moodle's own late penalty, which goes by the last save and shows only in the gradebook.

use super::fixture::{DUE, Fixture, upload};
use super::holds::with_moodle_penalty;

const DAY: i64 = 86_400;

/// Lets the student upload work that passes the checks `passes`, at the time `now`.
fn upload_at(fixture: &Fixture, now: i64, id: u32, passes: u8) {
    let mut site = fixture.moodle.site();
    site.now = now;
    upload(&mut site, 11, id, passes);
}

fn edit_rules(fixture: &Fixture, old: &str, new: &str) {
    fixture.edit_rules(|text| text.replace(old, new));
    fixture.rescore();
}

#[test]
fn late_work_gets_the_penalty_and_a_report_that_names_it() {
    let fixture = with_moodle_penalty();
    fixture.sync();
    assert!(!fixture.report(11, 0).contains("own penalty"));

    upload_at(&fixture, DUE + DAY, 2, 0b0111);
    fixture.sync();
    let interim = fixture.report(11, 0);
    fixture.grades(true, &[]).unwrap();

    assert_eq!(fixture.gradebook(), [Some(13.0)]);
    assert_eq!(fixture.column("attention"), [""]);
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);
    for report in [interim, fixture.final_report(11)] {
        assert!(report.contains("submitted 1 day late"), "{report}");
        assert!(report.contains("deducts its own penalty"), "{report}");
        assert!(!report.contains("of the mark kept"), "{report}");
    }

    // An extension does not lift a penalty that Moodle has deducted.
    fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + DAY;
    fixture.sync();
    assert_eq!(fixture.gradebook(), [Some(13.0)]);
    assert!(fixture.report(11, 0).contains("deducts its own penalty"));
}

#[test]
fn preview_names_the_penalty_of_late_work() {
    let fixture = with_moodle_penalty();
    assert!(!fixture.grades(false, &[]).unwrap().contains("penalty"));

    upload_at(&fixture, DUE + DAY + 600, 2, 0b0111);
    let printed = fixture.grades(false, &[]).unwrap();
    let line = "15.00; 2 days late, so Moodle's penalty comes on top";
    assert!(printed.contains(line), "{printed}");
}

#[test]
fn extension_after_the_grade_lifts_the_penalty() {
    let fixture = with_moodle_penalty();
    upload_at(&fixture, DUE + 2 * DAY, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();

    fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + DAY;
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(
        printed.contains("save the grade in Moodle again"),
        "{printed}"
    );

    fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + 2 * DAY;
    let printed = fixture.grades(false, &[]).unwrap();
    assert!(printed.contains("15.00 again, to lift"), "{printed}");
    assert_eq!(fixture.gradebook(), [Some(13.0)]);

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(15.0)]);
    assert_eq!(fixture.visible_reports(11), [fixture.final_report(11)]);

    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("Grades sent: 0."), "{printed}");
}

#[test]
fn excused_penalty_is_named_if_a_grade_could_use_up_the_attempt() {
    let fixture = with_moodle_penalty();
    fixture.moodle.site().reopen_method = "automatic";
    upload_at(&fixture, DUE + DAY, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();

    fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + DAY;
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("enter the grade in Moodle's"), "{printed}");
    assert_eq!(fixture.moodle.site().attempt(11), 1);
}

#[test]
fn advice_names_an_extension_that_is_long_enough() {
    let fixture = with_moodle_penalty();
    fixture.sync();
    upload_at(&fixture, DUE + 3600 + 30, 1, 0b0011);
    fixture.moodle.site().now = DUE + DAY;

    let printed = fixture.grades(false, &[]).unwrap();
    assert!(printed.contains("until 2027-01-16 09:01 UTC"), "{printed}");

    fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + 3600 + 60;
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(10.0)]);
}

#[test]
fn late_work_gets_the_penalty_if_only_moodle_has_a_due_date() {
    let fixture = with_moodle_penalty();
    edit_rules(&fixture, "due = 2027-01-16T08:00:00Z", "");
    upload_at(&fixture, DUE + DAY, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();

    assert_eq!(fixture.gradebook(), [Some(13.0)]);
    assert!(fixture.report(11, 0).contains("deducts its own penalty"));
}

#[test]
fn work_that_is_late_only_for_moodle_waits_for_an_extension() {
    let causes: [fn(&Fixture); 7] = [
        // The same files are saved again.
        |fixture| upload_at(fixture, DUE + DAY, 1, 0b0011),
        // The earlier attempt is copied into a new attempt.
        |fixture| {
            fixture.moodle.site().reopen(11);
            upload_at(fixture, DUE + DAY, 1, 0b0011);
        },
        // The best attempt is not the last.
        |fixture| {
            edit_rules(fixture, "scale", "attempts = 'best'\nscale");
            upload_at(fixture, DUE + DAY, 2, 0b0001);
        },
        // The course has a grace period.
        |fixture| {
            edit_rules(fixture, "grace_minutes = 0", "grace_minutes = 30");
            upload_at(fixture, DUE + 600, 2, 0b0011);
        },
        // The course has a later due date.
        |fixture| {
            edit_rules(fixture, "2027-01-16", "2027-01-18");
            upload_at(fixture, DUE + DAY, 2, 0b0011);
        },
        // An override gives the student an earlier due date.
        |fixture| {
            let mut site = fixture.moodle.site();
            site.users.get_mut(&11).unwrap().overridden_due = site.now - 60;
        },
        // Late work is saved again on a later day.
        |fixture| {
            upload_at(fixture, DUE + 600, 2, 0b0011);
            fixture.sync();
            upload_at(fixture, DUE + 2 * DAY, 2, 0b0011);
        },
    ];
    for (index, cause) in causes.into_iter().enumerate() {
        let fixture = with_moodle_penalty();
        fixture.sync();
        cause(&fixture);

        fixture.moodle.site().now = DUE + 3 * DAY;
        for applies in [false, true] {
            let printed = fixture.grades(applies, &[]).unwrap();
            assert!(printed.contains("no grade: "), "{index}: {printed}");
            assert!(printed.contains("late penalty"), "{index}: {printed}");
        }
        assert!(fixture.column("notes")[0].contains("grant an extension"));
        assert_eq!(fixture.gradebook(), [None], "{index}");

        fixture.moodle.site().users.get_mut(&11).unwrap().extension = DUE + 2 * DAY;
        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook(), [Some(10.0)], "{index}");
        assert!(!fixture.column("notes")[0].contains("late penalty"));
    }
}

#[test]
fn late_save_after_the_grade_holds_back_only_a_new_grade() {
    let fixture = with_moodle_penalty();
    fixture.grades(true, &[]).unwrap();
    upload_at(&fixture, DUE + DAY, 1, 0b0011);

    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("which Moodle has already"), "{printed}");
    assert_eq!(fixture.column("attention"), [""]);

    fixture.adjust("adjustment = [{ student = 'user-11', points = 1, reason = 'Example' }]");
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("Moodle keeps 10.00"), "{printed}");
    assert!(printed.contains("late penalty"), "{printed}");
    assert_eq!(fixture.gradebook(), [Some(10.0)]);
}
