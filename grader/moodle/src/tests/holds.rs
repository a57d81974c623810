//! Grades and totals that must wait for the instructor, and what the instructor is told.

use std::cell::RefCell;

use super::fixture::{DUE, Fixture, upload};
use crate::testing::{Entered, Fault, Site};
use crate::{Sending, send_totals};
use moulinette_cohort::export::Withheld;

/// Returns a class whose only student has work that earns 10 of 20.
pub fn with_upload() -> Fixture {
    let mut site = Site::new(1);
    upload(&mut site, 11, 1, 0b0011);
    Fixture::new(site)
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

/// Runs `term --moodle --apply` for `class`, with the assignment of `target`. Returns the log.
fn send_term(class: &Fixture, target: &Fixture) -> String {
    let dir = class.path("term");
    class.sync();
    let mut term = class.term();
    term.hold_back_unsent_marks().unwrap();
    let mut totals = term.totals().unwrap();
    term.publish(&mut totals, &dir).unwrap();

    let sending = Sending {
        applies: true,
        allowed: Vec::new(),
    };
    let printed = RefCell::new(String::new());
    let log = |line: &str| printed.borrow_mut().push_str(line);
    send_totals(
        &dir,
        target.connect().unwrap(),
        &totals.rows,
        &sending,
        &log,
    )
    .unwrap();
    printed.take()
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
        assert_eq!([fixture.gradebook(), fixture.totals()], [[None]; 2]);

        fixture.grades(true, &[Withheld::Overwrite]).unwrap();
        assert_eq!([fixture.gradebook(), fixture.totals()], [[Some(10.0)]; 2]);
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
    assert_eq!(fixture.totals(), [Some(10.0)]);

    fixture.resubmit(11, 2, 0b0111);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(15.0)]);
}

#[test]
fn total_waits_for_the_grade_of_the_present_mark() {
    let class = with_upload();
    let target = Fixture::new(Site::new(1));
    class.grades(false, &[]).unwrap();
    assert!(send_term(&class, &target).contains("--grades --apply"));
    assert!(target.moodle.site().writes.is_empty());

    class.grades(true, &[]).unwrap();
    send_term(&class, &target);
    assert_eq!(target.gradebook(), [Some(10.0)]);

    // The next upload passes the secret test.
    let writes = target.moodle.site().writes.clone();
    class.resubmit(11, 2, 0b0111);
    class.sync();
    send_term(&class, &target);
    assert_eq!(target.moodle.site().writes, writes);

    // A total can be withdrawn too.
    class.grades(true, &[]).unwrap();
    enter(&target, -1.0);
    assert!(send_term(&class, &target).contains("has been cleared"));
    assert_eq!(target.gradebook(), [None]);
}

#[test]
fn total_waits_for_a_new_grade_after_an_extension_or_an_override() {
    let mut site = Site::new(3);
    site.now = DUE + 60;
    for user in 11..=13 {
        upload(&mut site, user, 1, 0b1111);
    }
    let class = Fixture::new(site);
    let target = Fixture::new(Site::new(3));
    class.grades(true, &[Withheld::Late]).unwrap();

    let mut site = class.moodle.site();
    site.users.get_mut(&11).unwrap().extension = DUE + 120;
    site.users.get_mut(&12).unwrap().overridden_due = DUE + 120;
    site.now = DUE + 200;
    drop(site);
    send_term(&class, &target);
    assert_eq!(target.gradebook(), [None, None, Some(18.0)]);

    class.grades(true, &[Withheld::Late]).unwrap();
    send_term(&class, &target);
    assert_eq!(target.gradebook(), [Some(20.0), Some(20.0), Some(18.0)]);
}

#[test]
fn absentee_who_has_uploaded_since_gets_no_total_of_zero() {
    let class = Fixture::new(Site::new(2));
    let target = Fixture::new(Site::new(2));
    class.grades(true, &[]).unwrap();

    class.resubmit(11, 1, 0b0011);
    send_term(&class, &target);
    assert_eq!(target.gradebook(), [None, Some(0.0)]);
    let grades = std::fs::read_to_string(class.path("term/grades.csv")).unwrap();
    assert!(
        grades.contains("pending") && !grades.contains("10.00"),
        "{grades}"
    );

    class.grades(true, &[]).unwrap();
    send_term(&class, &target);
    assert_eq!(target.gradebook(), [Some(10.0), Some(0.0)]);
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
        [fixture.gradebook(), fixture.totals()],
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
