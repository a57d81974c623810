//! Job slots, deadlines, command logging, and many submissions on one scheduler.

use std::fs::File;
use std::sync::Arc;

use futures_util::future::join_all;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Request;
use moulinette_host::scheduler::block_on;

use crate::support::{
    after_shell, cache, copy, fresh_submission, grade, in_process, names, repository, scratch,
};

#[test]
fn the_deadline_reports_what_was_graded_while_another_grader_holds_all_slots() {
    let submission = fresh_submission("");
    let slots = scratch();
    let setup = format!("export MOULINETTE_SLOTS='{}'", slots.path().display());
    grade(&submission, "-e ex26 -f json --deadline 1h")
        .with_program(after_shell(&setup, cache()))
        .run()
        .expect(0);

    let held: Vec<_> = names(slots.path())
        .iter()
        .map(|name| File::open(slots.path().join(name)).unwrap())
        .collect();
    held.iter().for_each(|slot| slot.lock().unwrap());
    copy(
        &submission.path().join("ex26"),
        &submission.path().join("ex00"),
    );
    let outcome = grade(&submission, "-e ex26 -f json -e ex00 --deadline 2")
        .with_program(after_shell(&setup, cache()))
        .run()
        .expect(70);
    let card = outcome.json();
    assert!(card["incomplete"] == true && card["mark"].is_null());
    assert_eq!(card["exercises"][0]["state"], "unfinished");
    assert_eq!(card["exercises"][1]["percentage"], 100.0);
    assert!(outcome.stdout.contains("--deadline"));
}

#[test]
#[ignore = "waits for several seconds"]
fn the_deadline_stops_a_running_check_and_leaves_no_files() {
    let submission = fresh_submission("");
    let temporary = crate::support::accessible_dir();
    let template = std::fs::read_to_string(repository().join("templates/ex26/src/lib.rs")).unwrap();
    let sleeping = template.replace(
        "todo!(",
        "std::thread::sleep(std::time::Duration::from_secs(2)); todo!(",
    );
    std::fs::write(submission.path().join("ex26/src/lib.rs"), sleeping).unwrap();
    let setup = format!("export TMPDIR='{}'", temporary.path().display());
    let card = grade(&submission, "-e ex26 -f json --deadline 5s")
        .with_program(after_shell(&setup, cache()))
        .run()
        .expect(70)
        .json();
    assert_eq!(card["exercises"][0]["state"], "unfinished");
    assert!(names(temporary.path()).is_empty());
}

#[test]
#[ignore = "slow"]
fn verbose_logs_each_command_and_the_scorecard_times_each_phase() {
    let outcome = grade(&fresh_submission(""), "-e ex26 -f json -v")
        .run()
        .expect(0);
    for command in ["--crate-name", "bin/runner", "judge"] {
        assert!(
            outcome.stderr.contains(command),
            "{command}: {}",
            outcome.stderr
        );
    }
    for phase in ["load", "policy", "kit", "build", "checks"] {
        assert!(
            outcome.json()["timing"]["stages_ms"][phase].is_number(),
            "{phase}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn errors_and_cancellation_affect_only_their_own_submission() {
    let grader = in_process::grader(Arc::new(in_process::sandbox()));
    let catalog = Arc::new(Catalog::read(&grader.env.course, &["ex26".parse().unwrap()]).unwrap());
    let submissions = ["", "const WRONG: u8 = ();", ""].map(fresh_submission);
    let paths = submissions
        .iter()
        .map(|submission| submission.path().into())
        .chain(["/no/such/folder".into()]);
    let requests: Vec<_> = paths
        .map(|path| Request {
            path,
            ..Request::default()
        })
        .collect();
    requests[2].cancel.cancel();
    let cards = block_on(join_all(
        requests
            .iter()
            .map(|request| grader.grade(&catalog, request)),
    ));
    let marks = cards
        .into_iter()
        .map(|card| card.ok().map(|card| card.mark.map(|mark| mark.number())));
    let marks: Vec<_> = marks.collect();
    assert_eq!(
        marks,
        [Some(Some(100.0)), Some(Some(0.0)), Some(None), None]
    );
}
