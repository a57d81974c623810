//! Checks that an update which scores only some students gives the outputs of one that scores all.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use walkdir::WalkDir;

use super::fixture::{Fixture, grade, prepare};
use super::model::{Command, Handed, Model, Policy, STUDENTS, Work};
use super::{Sequence, Tally};
use crate::disk::layout::{LEDGER, MEMOS};
use crate::outputs::summary::Summaries;
use crate::scoring::entry::Scorer;
use crate::{Class, Update};
use moulinette_course::catalog::Catalog;
use moulinette_model::language::Language;

/// The contents of the files below a folder, by path.
type Files = BTreeMap<PathBuf, Vec<u8>>;

/// Asserts that each summary that a run on `class` would reuse equals a new one. The other model
/// tests call this before each update, so it meets their teams, rosters and hand marks.
pub fn check_summaries(class: &Class, catalog: &Catalog) {
    let Ok(scorer) = Scorer::new(class, catalog) else {
        return;
    };
    let summaries = Summaries::new(&scorer);

    for student in &class.state.students {
        if let Some(stored) = summaries.read(student) {
            let new = summaries.compute(student, |_, _, _| Ok(())).unwrap();
            assert_eq!(
                serde_json::to_string(&stored).unwrap(),
                serde_json::to_string(&new).unwrap()
            );
            assert_eq!(format!("{:?}", stored.row), format!("{:?}", new.row));
        }
    }
}

fn read_files(fixture: &Fixture) -> Files {
    let entries = WalkDir::new(fixture.path("")).into_iter().flatten();
    let files = entries.filter(|entry| entry.file_type().is_file());
    files
        .map(|file| (file.path().to_owned(), fs::read(file.path()).unwrap()))
        .collect()
}

fn put_back(fixture: &Fixture, files: &Files) {
    // The class directory itself stays, because the class records its inode.
    let entries = WalkDir::new(fixture.path("")).min_depth(1);
    for entry in entries.contents_first(true).into_iter().flatten() {
        if entry.file_type().is_file() {
            fs::remove_file(entry.path()).unwrap();
        } else if entry.path() != fixture.path("class") {
            fs::remove_dir(entry.path()).unwrap();
        }
    }

    for (path, bytes) in files {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
}

/// Returns the files of `fixture` without the memos, and without the times of the states.
fn read_outputs(fixture: &Fixture) -> BTreeMap<PathBuf, String> {
    let class = fixture.path("class");

    let mut outputs = BTreeMap::new();
    for (path, bytes) in read_files(fixture) {
        let mut text = bytes.escape_ascii().to_string();
        if path.ends_with("class.json") || path.starts_with(class.join("history")) {
            let mut state: serde_json::Value = serde_json::from_slice(&bytes).unwrap();
            state["revision"]["time"].take();
            text = state.to_string();
        }
        if !path.starts_with(class.join(MEMOS)) {
            outputs.insert(path, text);
        }
    }
    outputs
}

/// Returns the outputs that `run` gives without memos, and undoes its changes.
fn run_without_memos(fixture: &Fixture, run: impl FnOnce()) -> BTreeMap<PathBuf, String> {
    let before = read_files(fixture);
    let _ = fs::remove_dir_all(fixture.path("class").join(MEMOS));
    run();

    let outputs = read_outputs(fixture);
    put_back(fixture, &before);
    outputs
}

fn assert_same_files(fixture: &Fixture, expected: &BTreeMap<PathBuf, String>) {
    let found = read_outputs(fixture);
    assert_eq!(
        Vec::from_iter(found.keys()),
        Vec::from_iter(expected.keys())
    );
    for (path, text) in &found {
        assert!(*text == expected[path], "{} differs", path.display());
    }
}

/// Deletes, edits or cuts one derived file.
fn damage_derived_file(sequence: &mut Sequence, follows_kill: bool) {
    let id = sequence.dice.pick(&STUDENTS);
    let mut files = vec![
        format!("reports/{id}.html"),
        format!("scorecards/{id}.json"),
        format!("{MEMOS}/students/{id}.memo"),
        "index.html".to_owned(),
    ];
    // Only the ledger tells the outdated copy of a rubric from an edit, which must stop the run.
    if !follows_kill {
        files.push(LEDGER.to_owned());
    }

    let file = format!("class/{}", files[sequence.dice.below(files.len())]);
    let kind = sequence.dice.below(3);
    sequence.log.push(format!("damage {file}, kind {kind}"));

    let path = sequence.fixture.path(&file);
    let Ok(bytes) = fs::read(&path) else {
        return;
    };
    let edited = String::from_utf8_lossy(&bytes).replace('0', "1");
    match kind {
        0 => fs::remove_file(path).unwrap(),
        1 => fs::write(path, edited).unwrap(),
        _ => fs::write(path, &bytes[..bytes.len() / 2]).unwrap(),
    }
}

#[test]
fn partial_updates_equal_full_updates() {
    let mut tally = Tally::new();
    for seed in moulinette_model::testing::seeds(60) {
        let mut sequence = Sequence::new(seed);
        for _ in 0..=super::STEPS {
            let command = sequence.command();
            let is_killed = sequence.dice.below(4) == 0;
            if is_killed {
                let kill_after = sequence.dice.below(60);
                if !sequence.run(&command, Some(kill_after), &mut tally) {
                    continue;
                }
            }
            if sequence.dice.below(2) == 0 {
                damage_derived_file(&mut sequence, is_killed);
            }

            let next = sequence.model.apply(&command);
            let verdicts = next.as_ref().map(Model::verdicts).unwrap_or_default();
            let fixture = &sequence.fixture;
            let expected =
                run_without_memos(fixture, || drop(fixture.run(&command, &verdicts, None)));

            sequence.run(&command, None, &mut tally);
            assert_same_files(&sequence.fixture, &expected);
        }
    }
}

fn hand_in(owner: &'static str, id: u32) -> Command {
    Command {
        handed: vec![Handed::Upload(owner, Work { id, passes: 3 })],
        ..Command::named("cohort")
    }
}

/// Returns a class in which Ada and Bob have a mark.
fn class() -> Fixture {
    let fixture = Fixture::new();
    let mut command = hand_in("ada", 1);
    command.handed.extend(hand_in("bob", 2).handed);
    fixture.succeed(&command);
    fixture
}

/// Runs `command` with a further `change`, with and without memos. Returns the students who must be
/// scored although there are memos.
fn list_scored(fixture: &Fixture, command: &Command, change: fn(&mut Class)) -> Vec<String> {
    let run = || {
        let mut update = Update::begin(&fixture.path("class"), || {}).unwrap();
        let catalog = prepare(&mut update, command).unwrap();
        change(&mut update.class);
        grade(&update.class, &BTreeMap::new()).unwrap();

        let scorer = Scorer::new(&update.class, &catalog).unwrap();
        let summaries = Summaries::new(&scorer);
        let students = update.class.state.students.iter();
        let scored = students.filter(|student| summaries.read(student).is_none());
        let ids = Vec::from_iter(scored.map(|student| student.id.to_string()));

        update.finish(&catalog, command.name, |_| Ok(())).unwrap();
        ids
    };

    let expected = run_without_memos(fixture, || drop(run()));
    let scored = run();
    assert_same_files(fixture, &expected);
    scored
}

#[test]
fn a_personal_change_scores_only_its_student() {
    let fixture = class();
    let scored_by = |command| list_scored(&fixture, &command, |_| {});

    assert!(scored_by(Command::named("rescore")).is_empty());
    assert!(scored_by(Command::named("cohort")).is_empty());
    assert_eq!(scored_by(hand_in("cy", 3)), ["cy"]);
    assert_eq!(scored_by(hand_in("ada", 4)), ["ada"]);

    let adjustment = "[[adjustment]]\nstudent = 'bob'\npoints = 5\nreason = 'Example'\n";
    fixture.write("class/adjustments.toml", adjustment);
    assert_eq!(scored_by(Command::named("rescore")), ["bob"]);

    // Only the report shows the reason.
    fixture.write(
        "class/adjustments.toml",
        &adjustment.replace("Example", "Other"),
    );
    assert_eq!(scored_by(Command::named("rescore")), ["bob"]);
}

#[test]
fn a_general_change_scores_everybody() {
    let fixture = class();
    let rescore = Command::named("rescore");
    let with_rubric = Command {
        policy: Some(Policy {
            points: 20,
            ..Policy::COURSE
        }),
        ..Command::named("rescore")
    };
    let translate = |class: &mut Class| class.state.language = Language::French;

    assert_eq!(list_scored(&fixture, &with_rubric, |_| {}), ["ada", "bob"]);
    assert_eq!(list_scored(&fixture, &rescore, translate), ["ada", "bob"]);
    assert!(list_scored(&fixture, &rescore, |_| {}).is_empty());
}

#[test]
fn a_removed_student_leaves_no_summary() {
    let fixture = class();

    fixture.succeed(&Command {
        remove: Some("bob"),
        ..Command::named("rescore")
    });

    let folder = fixture.path("class").join(MEMOS).join("students");
    assert!(folder.join("ada.memo").exists());
    assert!(!folder.join("bob.memo").exists());
}
