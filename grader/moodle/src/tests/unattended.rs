//! `sync --every`: polls, fairness and faults.

use std::cell::Cell;
use std::time::Duration;
use std::{fs, io};

use super::fixture::{Fixture, upload};
use crate::SyncError;
use crate::testing::{Fault, Site};

const INTERVAL: Duration = Duration::from_secs(30);

/// Runs `sync --every`, and calls `between` with the number of each round that has ended. The run
/// stops after `rounds` rounds. Returns the result, and the works in the order of their grading.
fn run(
    fixture: &Fixture,
    rounds: u32,
    mut between: impl FnMut(u32),
) -> (Result<(), SyncError>, Vec<String>) {
    let mut round = 0;
    let mut stub = fixture.stub();
    stub.on_wait = Box::new(|| {
        round += 1;
        between(round);
        round < rounds
    });
    let result = fixture.run(&mut stub, |it| it.run_every(INTERVAL));
    (result, stub.graded.clone())
}

#[test]
fn poll_without_news_is_one_request_and_everything_is_read_now_and_then() {
    let mut site = Site::new(2);
    upload(&mut site, 11, 1, 0b0011);
    let fixture = Fixture::new(site);

    let mut counts = Vec::new();
    let (result, _) = run(&fixture, 32, |_| {
        counts.push(fixture.moodle.site().requests.drain(..).count())
    });
    result.unwrap();
    assert_eq!(counts[1..30], [1; 29]);
    assert!(counts[30] > 1 && counts[31] == 1);
    assert_eq!(
        *fixture.log.borrow(),
        [
            "user-11: fetched an upload",
            "user-11: sent the interim report"
        ]
    );
}

#[test]
fn frequent_uploader_is_graded_after_the_others() {
    let fixture = Fixture::new(Site::new(3));
    let (result, graded) = run(&fixture, 3, |round| {
        let mut site = fixture.moodle.site();
        upload(&mut site, 11, round, 0);
        site.now += 1;
        if round == 2 {
            upload(&mut site, 13, 7, 0);
        }
    });
    result.unwrap();
    assert_eq!(
        Vec::from_iter(graded.iter().map(|it| &it[3..9])),
        ["work 1", "work 7", "work 2"]
    );
}

#[test]
fn several_uploads_of_one_student_take_one_turn() {
    let mut site = Site::new(2);
    upload(&mut site, 11, 1, 0);
    site.reopen(11);
    upload(&mut site, 11, 2, 0b1111);
    site.now += 1;
    upload(&mut site, 12, 3, 0);
    let fixture = Fixture::new(site);

    let (result, graded) = run(&fixture, 1, |_| {});
    result.unwrap();
    assert!(graded.len() == 2 && fixture.report(11, 1).contains("work 2."));

    run(&fixture, 2, |_| {}).0.unwrap();
    assert_eq!(fixture.column("mark"), ["20.00", "0.00"]);
}

#[test]
fn upload_during_a_long_round_is_fetched_before_it_is_replaced() {
    let mut site = Site::new(18);
    for user in 11..=27 {
        upload(&mut site, user, user as u32, 0);
    }
    let fixture = Fixture::new(site);

    // The last student uploads during the first batch of gradings, and again during the second.
    let mut gradings = 0;
    let mut stub = fixture.stub();
    stub.on_grade = Box::new(|| {
        gradings += 1;
        if gradings == 1 || gradings == 17 {
            upload(&mut fixture.moodle.site(), 28, 100 + gradings, 0);
        }
        Ok(())
    });
    fixture.run(&mut stub, |it| it.run_once()).unwrap();
    assert_eq!(fixture.column("attempts")[17], "2");
    assert!(fixture.report(28, 0).contains("work 117."));
}

#[test]
fn second_upload_within_the_newest_second_is_not_missed() {
    let fixture = Fixture::new(Site::new(1));
    upload(&mut fixture.moodle.site(), 11, 1, 0);
    let second = fixture.moodle.site().now;

    // The student uploads again as soon as the file was downloaded, if the second still lasts.
    let mut was_downloaded = false;
    fixture
        .moodle
        .intercept(Some(Box::new(move |site, request| {
            if was_downloaded && site.now == second {
                upload(site, 11, 2, 0);
            }
            was_downloaded |= request == "download";
            None
        })));
    fixture.sync();

    let site = fixture.moodle.site();
    let source = site.last_upload(11).unwrap().1["/ex/src/lib.rs"].1.clone();
    drop(site);
    assert!(
        fixture
            .report(11, 0)
            .contains(str::from_utf8(&source[3..10]).unwrap())
    );
}

#[test]
fn passing_faults_are_waited_out_and_logged_once() {
    for fault in [
        Fault::Maintenance,
        Fault::Overloaded,
        Fault::NoAnswer,
        Fault::HalfAnswer,
    ] {
        let fixture = Fixture::new(Site::new(1));
        let (result, _) = run(&fixture, 6, |round| match round {
            1 => {
                upload(&mut fixture.moodle.site(), 11, 1, 0);
                fixture
                    .moodle
                    .intercept(Some(Box::new(move |_, _| Some(fault))));
            }
            4 => fixture.moodle.intercept(None),
            _ => {}
        });
        result.unwrap();
        assert!(fixture.report(11, 0).contains("work 1."));
        assert_eq!(fixture.log.borrow().len(), 4, "{:?}", fixture.log);
    }
}

#[test]
fn write_that_times_out_is_not_repeated() {
    let fixture = Fixture::new(Site::new(1));
    upload(&mut fixture.moodle.site(), 11, 1, 0);
    fixture.moodle.intercept(Some(Box::new(|_, request| {
        (request == "mod_assign_save_grade").then_some(Fault::Silence)
    })));
    fixture.sync();
    assert!(fixture.has_logged("timeout"), "{:?}", fixture.log);
    assert_eq!(fixture.moodle.site().writes.len(), 1);
}

#[test]
fn lasting_fault_and_expired_token_end_the_run() {
    let fixture = Fixture::new(Site::new(1));
    let (result, _) = run(&fixture, 1000, |_| {
        fixture
            .moodle
            .intercept(Some(Box::new(|_, _| Some(Fault::Maintenance))));
    });
    assert!(matches!(result, Err(SyncError::Unavailable(_))));

    fixture.moodle.intercept(None);
    let (result, _) = run(&fixture, 3, |_| {
        fixture.moodle.site().is_token_expired = true
    });
    assert!(matches!(result, Err(SyncError::InvalidToken { .. })));
}

#[test]
fn files_that_never_arrive_hold_back_only_their_students() {
    let mut site = Site::new(5);
    for user in 11..=15 {
        upload(&mut site, user, user as u32, 0b1111);
    }
    let fixture = Fixture::new(site);

    // The files of the first four students are always the first downloads after the lists.
    let mut downloads = 0;
    fixture.moodle.intercept(Some(Box::new(move |_, request| {
        match request {
            "mod_assign_list_participants" => downloads = 0,
            "download" => downloads += 1,
            _ => {}
        }
        (request == "download" && downloads <= 4).then_some(Fault::NoAnswer)
    })));
    run(&fixture, 4, |_| {}).0.unwrap();
    assert_eq!(
        fixture.settled_marks(),
        [None, None, None, None, Some(20.0)]
    );
    assert!(fixture.report(15, 0).contains("work 15."));
}

#[test]
fn full_disk_and_damaged_results_are_survived() {
    let fixture = Fixture::new(Site::new(2));
    upload(&mut fixture.moodle.site(), 11, 1, 0b1111);

    let rounds = Cell::new(0);
    let mut stub = fixture.stub();
    stub.on_grade = Box::new(|| match rounds.get() {
        0 => Err(io::ErrorKind::StorageFull.into()),
        _ => Ok(()),
    });
    stub.on_wait = Box::new(|| {
        rounds.set(rounds.get() + 1);
        if rounds.get() == 2 {
            for entry in fs::read_dir(fixture.path("class/results")).unwrap() {
                fs::write(entry.unwrap().path(), "").unwrap();
            }
            upload(&mut fixture.moodle.site(), 12, 2, 0b0001);
        }
        rounds.get() < 3
    });
    fixture.run(&mut stub, |it| it.run_every(INTERVAL)).unwrap();
    assert_eq!(fixture.column("mark"), ["20.00", "5.00"]);
}
