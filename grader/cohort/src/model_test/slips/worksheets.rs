//! Gives a class a Moodle worksheet that is older or newer than its download, and then the right one.

use std::collections::BTreeMap;

use super::decisions::{graded, line, world};
use super::runs::{Directory, Run, SOLVED, STARTER};
use super::{Layout, World};

const ON_TIME: (&str, &str) = ("", "Saturday, 13 January 2024, 12:00 PM");
const JUST_LATE: (&str, &str) = (" - 20 mins late", "Sunday, 14 January 2024, 6:20 PM");
const TWO_DAYS_LATE: (&str, &str) = (
    " - 1 day 18 hours late",
    "Tuesday, 16 January 2024, 12:00 PM",
);

fn download(is_solved: bool) -> BTreeMap<String, String> {
    let mut world = World {
        layout: Layout::Moodle,
        ..world()
    };
    if !is_solved {
        world.works[0].files = [SOLVED, STARTER];
    }
    world.upload(0)
}

/// Returns a run with Ada's work, from a download that was made on this `day` of January.
fn run(is_solved: bool, day: u32, (delay, time): (&str, &str)) -> Run {
    let worksheet = format!(
        "Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission)\n\
         Participant 101,ada Example,Submitted for grading{delay},,20,\"{time}\"\n"
    );
    Run {
        download: download(is_solved),
        made_at: format!("2024-01-{day}T20:00:00Z").parse().ok(),
        roster: None,
        worksheet: Some(worksheet),
        ..world().run(0)
    }
}

fn graded_with_roster(run: Run) -> Directory {
    let roster = Some("id,name\nada,ada Example\n".to_owned());
    graded(&Run { roster, ..run })
}

#[test]
fn a_time_after_the_download_is_that_of_other_files() {
    let mut class = graded_with_roster(run(false, 13, TWO_DAYS_LATE));
    assert_eq!(class.column("status")["ada"], "held");

    class.cohort(&run(true, 17, TWO_DAYS_LATE)).unwrap();
    assert_eq!(class.column("mark")["ada"], "80.00");
}

#[test]
fn the_right_worksheet_replaces_the_time_of_an_outdated_one() {
    let mut class = graded_with_roster(run(false, 13, ON_TIME));
    class.cohort(&run(true, 17, ON_TIME)).unwrap();
    assert_eq!(class.column("status")["ada"], "held");

    class.cohort(&run(true, 17, TWO_DAYS_LATE)).unwrap();
    assert_eq!(class.column("mark")["ada"], "80.00");
}

#[test]
fn an_outdated_worksheet_holds_no_mark_that_a_newer_one_has_given() {
    let mut class = graded_with_roster(run(false, 13, ON_TIME));
    class.cohort(&run(true, 17, TWO_DAYS_LATE)).unwrap();
    class.cohort(&run(true, 17, ON_TIME)).unwrap();
    assert_eq!(class.column("mark")["ada"], "80.00");
}

#[test]
fn a_corrected_time_is_not_that_of_a_resubmission() {
    let mut class = graded_with_roster(run(false, 15, JUST_LATE));
    assert_eq!(class.column("mark")["ada"], "45.00");

    let correction = Run {
        download: BTreeMap::new(),
        made_at: None,
        roster: Some("id,submitted_at\nada,2024-01-14 17:55\n".to_owned()),
        worksheet: None,
        confirms: true,
        ..world().run(0)
    };
    class.cohort(&correction).unwrap();
    assert_eq!(class.column("mark")["ada"], "50.00");

    for _ in 0..2 {
        class.cohort(&run(true, 17, TWO_DAYS_LATE)).unwrap();
        assert_eq!(
            class.column("mark")["ada"],
            "80.00",
            "{}",
            line(&class, "ada")
        );
    }
}
