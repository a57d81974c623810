//! Stops a run at each of its file operations, and checks the outputs that are left.

use std::collections::BTreeMap;

use moulinette_model::testing::select_cases;

use super::fixture::{COURSE, Fixture, prepare, read_catalog};
use super::model::{Command, Handed, Policy, Work};
use crate::disk::layout::APPLIED_RUBRICS;
use crate::export::{self, FEEDBACK, GRADEBOOK, WORKSHEET};
use crate::{Class, Update};

const EXPORTS: [&str; 3] = [WORKSHEET, GRADEBOOK, FEEDBACK];
const OUTPUTS: [&str; 4] = [
    "grades.csv",
    "index.html",
    "reports/ada.html",
    "scorecards/ada.json",
];
const EDIT: &str = "A note of the instructor's";

/// Returns a class with two states, in which Ada has 60 and then 40, and with all files for an LMS.
fn class() -> Fixture {
    let fixture = Fixture::new();
    fixture.succeed(&Command {
        handed: vec![
            Handed::Upload("ada", Work { id: 1, passes: 3 }),
            Handed::Upload("bob", Work { id: 2, passes: 15 }),
        ],
        ..with_points("cohort", 60)
    });
    fixture.succeed(&with_points("rescore", 40));

    for file in EXPORTS {
        export::write(&fixture.path("class"), file, b"ada,40").unwrap();
    }
    fixture
}

/// Returns a command whose rubrics give Ada's first work these `points`.
fn with_points(name: &'static str, points: u32) -> Command {
    Command {
        policy: Some(Policy {
            points,
            ..Policy::COURSE
        }),
        confirm: true,
        ..Command::named(name)
    }
}

/// Returns a `rescore`, a `cohort` and a `history --restore`, which each change Ada's mark.
fn commands() -> [Command; 3] {
    let upload = Command {
        handed: vec![Handed::Upload("ada", Work { id: 3, passes: 15 })],
        ..Command::named("cohort")
    };
    let restore = Command {
        restore: Some(1),
        ..Command::named("history")
    };
    [with_points("rescore", 20), upload, restore]
}

/// Runs each of [`commands`] on new classes, with a kill after 0, 1, 2... file operations, until the
/// command ends. Calls `set_up` before each run, and `check` after it.
fn for_each_stop(set_up: impl Fn(&Fixture), check: impl Fn(&Fixture, &Command)) {
    for command in commands() {
        for operations in select_cases(0..) {
            eprintln!("{} is killed after {operations} operations", command.name);
            let fixture = class();
            set_up(&fixture);

            let (result, _) = fixture.run(&command, &BTreeMap::new(), Some(operations));

            check(&fixture, &command);
            match result {
                Ok(()) => break,
                Err(error) => assert!(error.to_string().contains("killed"), "{error}"),
            }
        }
    }
}

fn read(fixture: &Fixture, file: &str) -> String {
    fixture.read(&format!("class/{file}"))
}

/// Returns the texts of the copies of `file` in `kept/`.
fn copies(fixture: &Fixture, file: &str) -> Vec<String> {
    let all = (1..5).map(|number| read(fixture, &format!("kept/{number}/{file}")));
    all.filter(|text| !text.is_empty()).collect()
}

#[test]
fn no_output_is_older_than_the_recorded_state() {
    let old = class();

    for_each_stop(
        |_| {},
        |fixture, _| {
            if fixture.revision() == old.revision() {
                return;
            }

            let grades = fixture.grades();
            assert!(grades.is_empty() || grades == fixture.recorded(fixture.revision()));
            for file in OUTPUTS {
                assert_ne!(read(fixture, file), read(&old, file), "{file}");
            }
            for file in EXPORTS {
                assert_eq!(read(fixture, file), "");
                assert_eq!(copies(fixture, file), ["ada,40"]);
            }
        },
    );
}

#[test]
fn an_edit_before_or_after_a_stop_is_kept() {
    for_each_stop(
        |fixture| fixture.write("class/reports/ada.html", EDIT),
        |fixture, command| {
            fixture.write("class/grades.csv", EDIT);

            fixture.succeed(command);

            assert_eq!(copies(fixture, "reports/ada.html"), [EDIT]);
            assert_eq!(copies(fixture, "grades.csv"), [EDIT]);
            assert_eq!(fixture.grades(), fixture.recorded(fixture.revision()));
        },
    );
}

#[test]
fn the_files_of_a_stopped_run_are_not_taken_for_edits() {
    for_each_stop(
        |_| {},
        |fixture, _| {
            fixture.succeed(&with_points("cohort", 80));

            let rubric = format!("{APPLIED_RUBRICS}/ex.toml");
            for file in OUTPUTS.into_iter().chain([rubric.as_str()]) {
                assert_ne!(read(fixture, file), "", "{file}");
                assert!(copies(fixture, file).is_empty(), "{file}");
            }
        },
    );
}

#[test]
fn a_preview_says_that_outputs_are_missing() {
    let catalog = read_catalog(&COURSE);

    for_each_stop(
        |_| {},
        |fixture, _| {
            let mut preview = Update::begin_preview(Class::open(&fixture.path("class")).unwrap());
            preview.confirmed = true;

            let (text, _) = preview.preview(&catalog).unwrap();

            let is_complete = OUTPUTS.iter().all(|file| !read(fixture, file).is_empty());
            assert!(is_complete || text.contains("a run was stopped"), "{text}");
        },
    );
}

#[test]
fn a_run_that_changes_nothing_leaves_the_files_for_an_lms() {
    let fixture = class();

    fixture.succeed(&Command::named("rescore"));

    for file in EXPORTS {
        assert_eq!(read(&fixture, file), "ada,40");
    }
    assert!(!fixture.path("class/kept").exists());
}

#[test]
fn a_file_for_an_lms_that_is_written_again_is_kept_only_if_it_was_edited() {
    let fixture = class();
    fixture.write(&format!("class/{GRADEBOOK}"), EDIT);
    let mut update = Update::restore(&fixture.path("class"), 1, || {}).unwrap();
    update.planned_exports = EXPORTS.to_vec();
    let catalog = prepare(&mut update, &Command::named("history")).unwrap();

    update.finish(&catalog, "history", |_| Ok(())).unwrap();

    assert!(EXPORTS.iter().all(|file| read(&fixture, file).is_empty()));
    assert!(copies(&fixture, WORKSHEET).is_empty());
    assert_eq!(copies(&fixture, GRADEBOOK), [EDIT]);
}
