//! Tests the settings, the answers and the formats of a class from git.

use std::fs;

use super::habits::Student;
use super::{DAY, collect, collection, write_roster};
use crate::model_test::slips::questions::check_answers;
use crate::model_test::slips::runs::{self, Directory, Run};

const DUE: &str = "due = 2024-01-14T18:00:00\n";

pub fn ada(class: &Directory) -> (Student, String) {
    let student = Student::new(class.fixture.path("ada"));
    let roster = write_roster([("ada", &student)]);
    (student, roster)
}

/// Lets `student` push work that earns `percent`, these `minutes` after the due time.
pub fn push(student: &mut Student, percent: u32, minutes: i64) {
    student.set_clock(minutes);
    student.work(percent, "");
    student.push();
}

pub fn mark(class: &Directory) -> String {
    format!(
        "{} {}",
        class.column("status")["ada"],
        class.column("mark")["ada"]
    )
}

#[test]
fn a_better_branch_is_one_of_the_answers() {
    let make = || {
        let mut class = Directory::new();
        let (mut ada, roster) = ada(&class);
        push(&mut ada, 50, -100);
        ada.work_on_branch(100);
        collect(&mut class, collection(&roster, 0));
        class
    };
    check_answers(make, "unread", &["50", "100"]);
}

#[test]
fn each_commit_in_a_gap_may_have_been_the_tip() {
    let make = || {
        let mut class = Directory::new();
        let (mut ada, roster) = ada(&class);
        push(&mut ada, 50, -2 * DAY);
        collect(&mut class, collection(&roster, -DAY));
        push(&mut ada, 100, -200);
        push(&mut ada, 50, -100);
        collect(&mut class, collection(&roster, DAY));
        class
    };
    check_answers(make, "unverified", &["50", "100"]);
}

#[test]
fn the_true_time_of_a_commit_does_not_vouch_for_its_parent() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    collect(&mut class, collection(&roster, -DAY));
    push(&mut ada, 100, -200);
    push(&mut ada, 50, -100);
    collect(&mut class, collection(&roster, DAY));

    let late = |number| {
        format!(
            "[[choice]]\nstudent = 'ada'\nattempt = {number}\nsubmitted_at = 2024-01-15T09:00:00\n"
        )
    };
    class.fixture.write("class/adjustments.toml", &late(2));
    class.accept("unverified:ada");
    assert_eq!(mark(&class), "held ");

    // The better commit came in the same push, so it was never the tip.
    class
        .fixture
        .write("class/adjustments.toml", &(late(1) + &late(2)));
    class.accept("unverified:ada");
    assert_eq!(mark(&class), "graded 45.00");
}

#[test]
fn neither_an_outage_nor_a_push_lets_a_waiting_edit_through() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    collect(&mut class, collection(&roster, 0));
    push(&mut ada, 50, 100);
    collect(&mut class, collection(&roster, DAY));

    class.course = runs::edited_course("percent_per_day = 10", "percent_per_day = 20");
    let offline = class.fixture.path("offline");
    fs::rename(ada.server(), &offline).unwrap();
    class.cohort(&collection(&roster, 2 * DAY)).unwrap_err();
    assert_eq!(mark(&class), "held ");

    fs::rename(&offline, ada.server()).unwrap();
    class.cohort(&collection(&roster, 3 * DAY)).unwrap_err();
    assert_eq!(mark(&class), "graded 45.00");

    push(&mut ada, 0, 3 * DAY + 100);
    class.cohort(&collection(&roster, 4 * DAY)).unwrap_err();
    assert_eq!(mark(&class), "graded 45.00");
}

#[test]
fn a_reset_before_the_due_time_is_new_work_and_no_edit() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 100, -3 * DAY);
    collect(&mut class, collection(&roster, -2 * DAY));
    push(&mut ada, 50, -DAY - 100);
    collect(&mut class, collection(&roster, -DAY));

    ada.git("laptop", "reset --hard HEAD~1");
    ada.push();
    collect(&mut class, collection(&roster, 0));
    assert_eq!(mark(&class), "graded 100.00");
}

#[test]
fn a_reset_makes_an_earlier_commit_the_latest_attempt() {
    let mut class = Directory::new();
    class.course = runs::course("attempts = 'latest'");
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 100, -100);
    collect(&mut class, collection(&roster, 0));
    push(&mut ada, 50, 100);
    collect(&mut class, collection(&roster, DAY));
    assert_eq!(mark(&class), "graded 45.00");

    ada.git("laptop", "reset --hard HEAD~1");
    ada.push();
    collect(&mut class, collection(&roster, 2 * DAY));
    assert_eq!(mark(&class), "graded 100.00");
}

#[test]
fn a_fresh_repository_with_the_same_files_continues_a_history_and_takes_new_work() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 50, -100);
    collect(&mut class, collection(&roster, 0));

    let mut fresh = Student::new(class.fixture.path("fresh"));
    push(&mut fresh, 50, 100);
    push(&mut fresh, 0, 200);
    collect(
        &mut class,
        collection(&write_roster([("ada", &fresh)]), DAY),
    );
    assert_eq!(mark(&class), "graded 50.00");

    push(&mut fresh, 100, DAY + 100);
    fs::rename(fresh.server(), class.fixture.path("fresh/moved")).unwrap();
    let moved = roster.replace("ada/server", "fresh/moved");
    collect(&mut class, collection(&moved, 2 * DAY));
    assert_eq!(mark(&class), "graded 80.00");
}

#[test]
fn a_tip_that_a_forced_push_removes_in_a_gap_may_be_gone_at_the_due_time() {
    let make = || {
        let mut class = Directory::new();
        let (mut ada, roster) = ada(&class);
        push(&mut ada, 100, -3 * DAY);
        push(&mut ada, 50, -2 * DAY);
        collect(&mut class, collection(&roster, -DAY));
        ada.git("laptop", "reset --hard HEAD~1");
        push(&mut ada, 0, 100);
        collect(&mut class, collection(&roster, DAY));
        class
    };
    check_answers(make, "unverified", &["100", "50"]);
}

#[test]
fn a_student_whose_only_work_is_on_a_refused_branch_is_absent() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    ada.work_on_branch(100);
    collect(&mut class, collection(&roster, 0));
    collect(&mut class, collection(&roster, 6 * DAY));
    assert_eq!(mark(&class), "held ");

    class.accept("unread");
    assert_eq!(mark(&class), "absent ");
    assert!(class.rescore(|_, _| (), |rows| rows[0].zero_after.is_some()));
}

#[test]
fn a_branch_whose_work_cannot_be_read_has_an_unknown_mark() {
    let make = || {
        let mut class = Directory::new();
        let (mut ada, roster) = ada(&class);
        push(&mut ada, 50, -100);

        let pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 1\n";
        class.fixture.write("ada/laptop/beta/src/part.rs", pointer);
        ada.git("laptop", "commit --all --message=Example");
        ada.git("laptop", "push origin main:work");
        collect(&mut class, collection(&roster, 0));
        class
    };
    check_answers(make, "unread", &["50", "unknown"]);
}

#[test]
fn the_branch_that_most_use_is_advised_and_then_counts() {
    let mut class = Directory::new();
    let ids = ["ada", "bob", "cy"];
    let mut students = ids.map(|id| Student::new(class.fixture.path(id)));
    students[0].work_on_branch(100);
    students[1].work_on_branch(50);

    let run = collection(&write_roster(ids.into_iter().zip(&students)), 0);
    collect(&mut class, run.clone());
    let advice = "most students have better work on";
    assert!(class.fixture.read("class/index.html").contains(advice));

    class.course = runs::edited_course(DUE, &format!("{DUE}branch = 'work'\n"));
    collect(&mut class, run);
    assert_eq!(
        Vec::from_iter(class.column("mark").into_values()),
        ["100.00", "50.00", ""]
    );
    assert!(!class.fixture.read("class/index.html").contains(advice));
}

#[test]
fn a_tag_counts_from_the_time_at_which_it_was_pushed() {
    let mut class = Directory::new();
    class.course = runs::edited_course(DUE, &format!("{DUE}tag = 'final'\n"));
    let (mut ada, roster) = ada(&class);
    ada.work(100, "");
    collect(&mut class, collection(&roster, 0));

    ada.git("laptop", "tag --annotate --message=Example final");
    ada.git("laptop", "push origin final");
    collect(&mut class, collection(&roster, DAY));
    assert_eq!(mark(&class), "graded 90.00");
}

#[test]
fn a_pattern_gives_the_addresses() {
    let mut class = Directory::new();
    let (mut ada, _) = ada(&class);
    push(&mut ada, 100, -100);
    let pattern = class.fixture.path("{GitHub}/server");
    let setting = format!("{DUE}repository = '{}'\n", pattern.display());
    class.course = runs::edited_course(DUE, &setting);

    let error = class.cohort(&collection("id\nada\n", 0)).unwrap_err();
    assert!(error.contains("lacks the column `GitHub`"), "{error}");

    collect(&mut class, collection("id,github\nada,ada\nbob,\n", 0));
    assert_eq!(mark(&class), "graded 100.00");
    assert_eq!(class.column("attention")["bob"], "roster absent");
    assert!(!class.fixture.read("class/index.html").contains("github"));
}

#[test]
fn a_new_address_continues_a_history_only_if_it_has_the_last_work() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 50, -100);
    collect(&mut class, collection(&roster, 0));

    let mut other = Student::new(class.fixture.path("other"));
    push(&mut other, 100, 100);
    let replaced = collection(&write_roster([("ada", &other)]), DAY);
    let preview = class.cohort(&replaced).unwrap_err();
    assert!(preview.contains("50.00 -> 90.00"), "{preview}");

    fs::rename(ada.server(), class.fixture.path("ada/moved")).unwrap();
    let moved = collection(&roster.replace("server", "moved"), DAY);
    collect(&mut class, moved);
    assert_eq!(mark(&class), "graded 50.00");

    let confirms = true;
    class
        .cohort(&Run {
            confirms,
            ..replaced
        })
        .unwrap();
    assert_eq!(mark(&class), "graded 90.00");
}

#[test]
fn a_repository_with_sha_256_is_collected_into_a_copy_without_empty_folders() {
    let mut class = Directory::new();
    let mut ada = Student::with_options(class.fixture.path("ada"), "--object-format=sha256");
    let roster = write_roster([("ada", &ada)]);
    collect(&mut class, collection(&roster, -DAY));

    // A backup in git keeps no empty folder.
    let store = walkdir::WalkDir::new(class.fixture.path("class/repositories"));
    for entry in store.contents_first(true).into_iter().flatten() {
        let _ = fs::remove_dir(entry.path());
    }

    push(&mut ada, 100, -100);
    collect(&mut class, collection(&roster, 0));
    assert_eq!(mark(&class), "graded 100.00");
    assert_eq!(class.column("commit")["ada"].len(), 64);
}
