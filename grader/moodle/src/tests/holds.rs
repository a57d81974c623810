//! Grades that must wait for the instructor, and what the instructor is told.

use super::fixture::{Fixture, upload};
use crate::testing::{Entered, Fault, Site};
use moulinette_cohort::export::Withheld;

/// Returns a class whose only student has work that earns 10 of 20.
pub fn with_upload() -> Fixture {
    let mut site = Site::new(1);
    upload(&mut site, 11, 1, 0b0011);
    Fixture::new(site)
}

/// Like [`with_upload`], but Moodle deducts points for late work, and the course does not.
pub fn with_moodle_penalty() -> Fixture {
    let fixture = with_upload();
    fixture.edit_rules(|text| text.replace("percent_per_day = 10", "percent_per_day = 0"));
    fixture.rescore();
    fixture.moodle.site().has_penalty = true;
    fixture
}

/// Lets a teacher save `grade` with a comment. The grade -1 is none.
pub fn enter(fixture: &Fixture, grade: f64) {
    let entered = Entered {
        grade: Some(grade),
        comment: Some("Come and see me".to_owned()),
        ..Entered::default()
    };
    fixture.moodle.site().enter(11, entered);
}

#[test]
fn withdrawn_grade_is_sent_again_only_on_request() {
    let preludes: [fn(&Fixture); 5] = [
        |_| {},
        // The teacher first gives another grade.
        |fixture| enter(fixture, 14.0),
        // The teacher first saves our grade again.
        |fixture| enter(fixture, 10.0),
        // An earlier attempt has the same grade.
        |fixture| {
            fixture.moodle.site().reopen(11);
            fixture.resubmit(11, 2, 0b0011);
        },
        // An adjustment that is older than the withdrawal decides nothing.
        |fixture| fixture.adjust("adjustment = [{ student = 'user-11', mark = 10, reason = 'A' }]"),
    ];
    for prelude in preludes {
        let fixture = with_upload();
        fixture.grades(true, &[]).unwrap();
        prelude(&fixture);
        fixture.grades(true, &[]).unwrap();

        enter(&fixture, -1.0);
        fixture.sync();
        assert!(fixture.has_logged("the grade has changed in Moodle"));
        assert_eq!(fixture.column("attention"), ["conflict"]);
        assert!(
            fixture
                .grades(true, &[])
                .unwrap()
                .contains("has been cleared")
        );
        assert_eq!([fixture.gradebook(), fixture.settled_marks()], [[None]; 2]);

        fixture.grades(true, &[Withheld::Overwrite]).unwrap();
        assert_eq!(
            [fixture.gradebook(), fixture.settled_marks()],
            [[Some(10.0)]; 2]
        );
        assert_eq!(fixture.column("attention"), [""]);
    }
}

#[test]
fn withdrawal_is_noticed_after_a_run_that_never_read_the_grade_back() {
    let fixture = with_upload();
    fixture.moodle.intercept(Some(Box::new(|site, _| {
        site.users[&11].gradebook.map(|_| Fault::Maintenance)
    })));
    assert!(fixture.grades(true, &[]).is_err());
    fixture.moodle.intercept(None);

    enter(&fixture, -1.0);
    assert!(
        fixture
            .grades(true, &[])
            .unwrap()
            .contains("has been cleared")
    );
    assert_eq!(fixture.gradebook(), [None]);
}

#[test]
fn reopened_attempt_is_no_withdrawal() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();
    fixture.moodle.site().reopen(11);
    let printed = fixture.grades(false, &[]).unwrap();
    assert!(printed.contains("10.00, which Moodle has already"));
    assert_eq!(fixture.settled_marks(), [Some(10.0)]);

    fixture.resubmit(11, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(15.0)]);
}

#[test]
fn resubmission_does_not_undo_a_penalty_in_moodle() {
    let penalty = "student = 'user-11', points = -4, reason = 'Example'";
    let fixture = with_upload();
    fixture.sync();
    fixture.adjust(&format!("adjustment = [{{ {penalty} }}]"));
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(6.0)]);

    fixture.resubmit(11, 2, 0b0111);
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("Moodle keeps 6.00"), "{printed}");
    assert!(printed.contains("`attempt = 2`"), "{printed}");
    assert_eq!(fixture.gradebook(), [Some(6.0)]);

    fixture.adjust(&format!("adjustment = [{{ {penalty}, attempt = 2 }}]"));
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(11.0)]);

    // The adjustment now names its attempt, and the next upload waits again.
    fixture.resubmit(11, 3, 0b0111);
    let printed = fixture.grades(true, &[]).unwrap();
    assert!(printed.contains("is for attempt 2 alone"), "{printed}");
    assert_eq!(
        [fixture.gradebook(), fixture.settled_marks()],
        [[Some(11.0)], [None]]
    );
}

#[test]
fn waiting_adjustment_is_named_before_the_dispute_that_it_would_settle() {
    let fixture = with_upload();
    enter(&fixture, 14.0);
    fixture.sync();
    fixture.adjust("adjustment = [{ student = 'user-11', mark = 14, reason = 'Example' }]");

    fixture.resubmit(11, 2, 0b0011);
    let printed = fixture.grades(false, &[]).unwrap();
    assert!(printed.contains("`attempt = 2`"), "{printed}");
}

#[test]
fn upload_with_two_versions_is_explained_to_the_student_and_in_the_log() {
    let fixture = Fixture::new(Site::new(1));
    let files = [
        ("a/ex/src/lib.rs", "// work 1. passes 01\n"),
        ("b/ex/src/lib.rs", "// work 2. passes 03\n"),
    ];
    fixture.moodle.site().upload(11, &files);
    fixture.sync();

    assert_eq!(fixture.column("status"), ["conflict"]);
    assert!(fixture.report(11, 0).contains("several versions"));
    assert!(fixture.has_logged("user-11: held back: the upload has several versions"));
    let printed = fixture.grades(false, &[]).unwrap();
    assert!(printed.contains("`attempt = 2` for `b/ex`"), "{printed}");

    fixture.resubmit(11, 3, 0b0011);
    fixture.sync();
    assert!(!fixture.report(11, 0).contains("several versions"));
    assert_eq!(fixture.column("attention"), [""]);
}

#[test]
fn only_the_preview_says_how_to_keep_attempts_from_reopening() {
    let fixture = with_upload();
    fixture.moodle.site().reopen_method = "untilpass";

    for applies in [false, true] {
        let printed = fixture.grades(applies, &[]).unwrap();
        assert!(printed.contains("Each failing grade reopens"));
        assert_eq!(printed.contains("To prevent that"), !applies);
    }
}

#[test]
fn preview_shows_the_grade_that_the_penalty_of_moodle_has_left() {
    let fixture = with_moodle_penalty();
    let preview = || fixture.grades(false, &[]).unwrap();
    fixture.grades(true, &[]).unwrap();
    assert!(!preview().contains("the gradebook shows"));

    // The penalty shows only in the gradebook.
    fixture.moodle.site().users.get_mut(&11).unwrap().gradebook = Some(9.0);
    assert!(preview().contains("10.00, which Moodle has already (the gradebook shows 9.00)"));

    fixture.resubmit(11, 2, 0b0111);
    assert!(preview().contains("15.00, in place of 10.00 (the gradebook shows 9.00)"));

    fixture.moodle.site().remove_upload(11);
    assert!(preview().contains("Moodle keeps 10.00 (the gradebook shows 9.00)"));
}
