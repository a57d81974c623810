//! Grades, comments and settings that teachers enter in Moodle.

use super::fixture::{DUE, Fixture, upload};
use super::holds::{enter, with_upload};
use crate::testing::{Entered, Site};
use moulinette_cohort::Class;
use moulinette_cohort::export::Withheld;

fn comment(site: &mut Site) {
    let entered = Entered {
        comment: Some("Well done".to_owned()),
        ..Entered::default()
    };
    site.enter(11, entered);
}

fn adjust(fixture: &Fixture, change: &str) {
    fixture.adjust(&format!(
        "adjustment = [{{ student = 'user-11', {change}, reason = 'A' }}]"
    ));
}

#[test]
fn grade_that_still_equals_ours_is_ours() {
    let changes: [fn(&mut Site); 5] = [
        |_| {},
        |site| site.decimals = 0,
        |site| site.rescale(100.0),
        |site| site.rescale(7.0),
        |site| site.maximum = 40.0,
    ];
    for change in changes {
        let fixture = with_upload();
        fixture.sync();
        adjust(&fixture, "points = 0.43");
        fixture.grades(true, &[]).unwrap();

        change(&mut fixture.moodle.site());
        fixture.sync();
        comment(&mut fixture.moodle.site());
        adjust(&fixture, "points = 5");
        fixture.grades(true, &[]).unwrap();

        let maximum = fixture.moodle.site().maximum;
        assert_eq!(fixture.gradebook(), [Some(0.75 * maximum)]);
        assert_eq!(fixture.column("attention"), [""]);
    }
}

#[test]
fn other_grade_or_override_is_the_mark_without_penalties() {
    let entries: [fn(&Fixture); 2] = [
        |fixture| enter(fixture, 70.01),
        |fixture| fixture.moodle.site().override_grade(11, 70.01),
    ];
    for entry in entries {
        let mut site = Site::new(1);
        site.maximum = 100.0;
        site.now = DUE + 600;
        upload(&mut site, 11, 1, 0b0011);
        let fixture = Fixture::new(site);
        fixture.sync();
        adjust(&fixture, "points = -4");
        fixture.grades(true, &[]).unwrap();

        entry(&fixture);
        fixture.sync();
        assert_eq!(fixture.settled_marks(), [Some(14.0)]);
        assert_eq!(fixture.column("attention"), ["teacher"]);
        assert!(
            fixture
                .report(11, 0)
                .contains("A teacher entered this grade")
        );
        let history = Class::open(&fixture.dir()).unwrap().state.revision.details;
        assert!(history.contains("70.01 of 100"), "{history}");

        fixture.grades(true, &[Withheld::Overwrite]).unwrap();
        assert_eq!(fixture.gradebook(), [Some(70.01)]);

        fixture.moodle.site().rescale(200.0);
        fixture.sync();
        let is_rescaled = fixture.gradebook() != [Some(70.01)];
        assert_eq!(fixture.column("mark"), ["14.00"]);
        assert_eq!(fixture.settled_marks(), [is_rescaled.then_some(14.0)]);
    }
}

#[test]
fn earlier_grade_of_ours_that_a_teacher_puts_back_is_the_mark() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();
    adjust(&fixture, "points = 5");
    fixture.grades(true, &[]).unwrap();

    enter(&fixture, 10.0);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(
        [fixture.gradebook(), fixture.settled_marks()],
        [[Some(10.0)]; 2]
    );
}

#[test]
fn adjustment_that_the_teacher_could_not_know_waits() {
    for (change, is_first) in [
        ("points = -4", true),
        ("points = -4", false),
        ("mark = 3", false),
    ] {
        let fixture = with_upload();
        fixture.grades(true, &[]).unwrap();
        enter(&fixture, 14.0);
        if !is_first {
            fixture.sync();
        }

        adjust(&fixture, change);
        assert!(
            fixture
                .grades(true, &[])
                .unwrap()
                .contains("delete the adjustment")
        );
        assert_eq!(
            [fixture.gradebook(), fixture.settled_marks()],
            [[Some(14.0)], [None]]
        );

        fixture.adjust("");
        assert_eq!(fixture.settled_marks(), [Some(14.0)]);
    }
}

#[test]
fn later_upload_waits_until_a_teacher_grades_it() {
    for is_seen_before in [false, true] {
        let fixture = with_upload();
        enter(&fixture, 14.0);
        if is_seen_before {
            fixture.sync();
        }
        fixture.resubmit(11, 2, 0b1111);
        fixture.sync();

        comment(&mut fixture.moodle.site());
        assert!(
            fixture
                .grades(true, &[])
                .unwrap()
                .contains("before the last upload")
        );
        assert_eq!(
            [fixture.gradebook(), fixture.settled_marks()],
            [[Some(14.0)], [None]]
        );

        enter(&fixture, 17.0);
        fixture.sync();
        assert_eq!(fixture.settled_marks(), [Some(17.0)]);
    }
}

#[test]
fn cleared_grade_is_a_conflict_until_a_teacher_enters_a_grade() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();

    for (grade, conflicts) in [(-1.0, 1), (14.0, 0)] {
        enter(&fixture, grade);
        fixture.sync();
        assert_eq!(fixture.count_lms_conflicts(), conflicts);
    }
}

#[test]
fn grade_that_the_gradebook_has_lost_is_sent_again() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();
    fixture.moodle.site().enrol_again(11);
    assert!(
        fixture
            .grades(true, &[])
            .unwrap()
            .contains("the gradebook lacks it")
    );
    assert_eq!(fixture.gradebook(), [Some(10.0)]);
}

#[test]
fn reset_of_the_course_is_a_conflict() {
    let fixture = with_upload();
    fixture.grades(true, &[]).unwrap();

    fixture.moodle.site().reset();
    fixture.sync();
    assert_eq!(fixture.column("attention"), ["held conflict"]);
}
