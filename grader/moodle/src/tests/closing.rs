//! The ways in which a student can still upload, and so must not get the final report.

use super::fixture::{DUE, Fixture, upload};
use crate::testing::{Fault, Site, User};

/// The time at which the grades are sent.
const NOW: i64 = DUE + 1000;

/// A change to an assignment that has no cut-off date, and in which two students form a group.
type Change = fn(&mut Site);

fn student(site: &mut Site, user: u64) -> &mut User {
    site.users.get_mut(&user).unwrap()
}

/// Lets the student 11 upload failing work, makes the `change`, and sends the grades.
fn send_grades_after(change: impl FnOnce(&mut Site)) -> Fixture {
    let mut site = Site::new(2);
    for user in site.users.values_mut() {
        user.group = 1;
    }
    site.now = DUE;
    change(&mut site);
    upload(&mut site, 11, 1, 0b0001);
    site.submit(11);
    site.now = NOW;

    let fixture = Fixture::new(site);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.moodle.site().grades[&(11, 0)].grade, 5.0);
    fixture
}

fn has_final_report(fixture: &Fixture) -> bool {
    let report = fixture.report(11, 0);
    assert!(report.contains("work 1."));
    report.contains("spec/c")
}

#[test]
fn cut_off_date_closes_the_work_only_once_it_has_passed_for_the_whole_team() {
    let exceptions: [(&str, Change); 7] = [
        ("extension", |site| student(site, 11).extension = NOW + 100),
        ("override", |site| {
            student(site, 11).overridden_cutoff = Some(NOW + 100);
        }),
        ("group's override", |site| {
            site.group_cutoffs.insert(1, NOW + 100);
        }),
        ("teammate's override", |site| {
            site.has_groups = true;
            student(site, 12).overridden_cutoff = Some(NOW + 100);
        }),
        ("teammate's extension", |site| {
            site.has_groups = true;
            student(site, 12).extension = NOW + 100;
        }),
        ("override and a reopened attempt", |site| {
            site.reopen_method = "untilpass";
            student(site, 11).overridden_cutoff = Some(NOW + 100);
        }),
        ("later sitting", |site| {
            site.opens = NOW + 50;
            site.cutoff = NOW + 100;
            site.has_drafts = true;
        }),
    ];
    for (name, exception) in exceptions {
        let fixture = send_grades_after(|site| {
            site.cutoff = DUE;
            exception(site);
        });
        assert!(!has_final_report(&fixture), "{name}");

        fixture.moodle.site().now = NOW + 200;
        fixture.sync();
        assert!(has_final_report(&fixture), "{name}");
    }
}

#[test]
fn work_stays_open_while_moodle_may_allow_another_upload() {
    let cases: [(&str, Change); 6] = [
        ("no cut-off date", |_| {}),
        ("override without a cut-off date", |site| {
            site.cutoff = DUE;
            student(site, 11).overridden_cutoff = Some(0);
        }),
        ("dates that cannot be read", |site| {
            site.cutoff = DUE;
            site.has_filter = true;
        }),
        ("attempts left", |site| site.has_drafts = true),
        ("lock that revealing the grade removes", |site| {
            site.reopen_method = "untilpass";
            site.is_blind = true;
            student(site, 11).is_locked = true;
        }),
        ("teammate without a lock", |site| {
            site.has_groups = true;
            student(site, 11).is_locked = true;
        }),
    ];
    for (name, change) in cases {
        assert!(!has_final_report(&send_grades_after(change)), "{name}");
    }
}

#[test]
fn final_report_follows_an_interrupted_run_and_a_locked_column() {
    let mut site = Site::new(1);
    upload(&mut site, 11, 1, 0b0001);
    site.cutoff = site.now;
    site.now += 1;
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

#[test]
fn lock_and_last_attempt_close_the_work() {
    let changes: [Change; 2] = [
        |site| student(site, 11).is_locked = true,
        |site| {
            site.has_drafts = true;
            site.max_attempts = 1;
        },
    ];
    for change in changes {
        assert!(has_final_report(&send_grades_after(change)));
    }
}
