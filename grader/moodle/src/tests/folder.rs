//! One process for a folder of classes: shared polls, isolated faults, due dates and tokens.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use super::fixture::{DUE, Fixture, upload, write};
use crate::testing::{Site, StandIn, TOKEN};
use crate::{Sending, write_address};
use moulinette_cohort::class::synced;

fn create_weeks(count: usize) -> Vec<Fixture> {
    let mut weeks = vec![Fixture::first_week(Site::new(1))];
    for number in 2..=count {
        weeks.push(weeks[0].add_week(number, Site::new(1)));
    }
    weeks
}

/// Runs `sync --every` for a number of `polls`, and calls `after` with the number of each poll.
fn run(weeks: &[Fixture], polls: u32, mut after: impl FnMut(u32)) {
    let mut poll = 0;
    let mut stub = weeks[0].stub();
    stub.serves_folder = true;
    stub.on_wait = Box::new(|| {
        poll += 1;
        after(poll);
        poll < polls
    });
    weeks[0]
        .run(&mut stub, |it| it.run_every(Duration::from_secs(60)))
        .unwrap();
}

#[test]
fn quiet_poll_of_twelve_weeks_is_one_request() {
    let weeks = create_weeks(12);
    let mut counts: Vec<usize> = Vec::new();
    run(&weeks, 6, |poll| {
        counts.push(
            weeks
                .iter()
                .map(|it| it.moodle.site().requests.drain(..).count())
                .sum(),
        );
        if poll == 3 {
            upload(&mut weeks[4].moodle.site(), 11, 1, 0);
        }
    });
    assert_eq!([&counts[1..3], &counts[4..]], [[1, 1]; 2]);
    assert!(weeks[4].report(11, 0).contains("work 1."));
}

#[test]
fn trouble_in_one_week_stops_no_other_and_is_logged_once() {
    let weeks = create_weeks(7);
    let elsewhere = StandIn::start(Site::new(1));
    write_address(&weeks[1].dir(), &elsewhere.address().parse().unwrap()).unwrap();
    weeks[2].moodle.site().has_rubric = true;
    fs::rename(weeks[5].dir(), weeks[5].path("class/week-6.bak")).unwrap();
    let _other_process = synced::lock(&weeks[6].dir(), || {}).unwrap();

    run(&weeks, 10, |poll| match poll {
        1 => {
            weeks[3].moodle.site().is_deleted = true;
            write(&weeks[4].dir().join("class.json"), "{");
            for week in &weeks {
                upload(&mut week.moodle.site(), 11, 1, 0);
            }
        }
        3 => weeks[2].moodle.site().has_rubric = false,
        _ => {}
    });

    let answered = weeks.iter().map(|it| !it.report(11, 0).is_empty());
    assert_eq!(
        Vec::from_iter(answered),
        [true, false, true, false, false, false, false]
    );
    assert!(elsewhere.site().requests.is_empty());

    let log = weeks[0].log.borrow();
    assert_eq!(
        log.iter().filter(|it| it.ends_with("trying again")).count(),
        5,
        "{log:#?}"
    );
}

#[test]
fn new_token_is_taken_from_its_file() {
    let weeks = create_weeks(2);
    let file = weeks[0].path("token");
    write(&file, "expired");
    fs::set_permissions(&file, Permissions::from_mode(0o600)).unwrap();
    upload(&mut weeks[1].moodle.site(), 11, 1, 0);

    run(&weeks, 5, |poll| match poll {
        2 => write(&file, ""),
        3 => write(&file, "mistaken"),
        4 => write(&file, TOKEN),
        _ => {}
    });

    let log = weeks[0].log.borrow().clone();
    let rejections = log
        .iter()
        .filter(|it| it.contains("does not accept the token"));
    assert_eq!(rejections.count(), 2, "{log:#?}");
    assert!(!weeks[0].has_logged("\n"), "{log:#?}");
    assert!(weeks[1].report(11, 0).contains("work 1."));
}

#[test]
fn marks_follow_the_due_date_in_moodle() {
    let week = Fixture::first_week(Site::new(1));
    week.moodle.site().now = DUE + 100;
    upload(&mut week.moodle.site(), 11, 1, 0b1111);

    for (due, mark) in [
        (DUE, 18.0),
        (DUE + 200, 20.0),
        (DUE - 86_400, 16.0),
        (0, 20.0),
    ] {
        week.moodle.site().due = due;
        week.sync();
        assert_eq!(week.settled_marks(), [Some(mark)]);
        week.rescore();
        assert_eq!(week.settled_marks(), [Some(mark)]);
    }
}

#[test]
fn grades_of_a_folder_are_only_for_weeks_that_are_over() {
    let weeks = create_weeks(3);
    for (week, due) in weeks.iter().zip([DUE, DUE + 1000, 0]) {
        week.moodle.site().due = due;
        upload(&mut week.moodle.site(), 11, 1, 0b1111);
    }
    weeks[0].moodle.site().now = DUE + 100;

    let mut stub = weeks[0].stub();
    stub.serves_folder = true;
    let sending = Sending {
        applies: true,
        allowed: Vec::new(),
    };
    weeks[0]
        .run(&mut stub, |it| it.send_grades(&sending))
        .unwrap();
    assert_eq!(
        Vec::from_iter(weeks.iter().flat_map(Fixture::gradebook)),
        [Some(20.0), None, None]
    );
}
