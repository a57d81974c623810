//! Tests which commit counts if markers give half of the points.

use super::scenarios::{ada, mark, push};
use super::{DAY, collect, collection};
use crate::Class;
use crate::class::marker_files::entry::Entry;
use crate::class::marker_files::{MarkerFiles, files_about};
use crate::model_test::fresh::desk::points;
use crate::model_test::slips::runs::{self, Directory};
use moulinette_score::testing::exercise_id;

fn marked_class() -> Directory {
    let mut class = Directory::new();
    class.course = runs::course_with_hand_marks();
    class
}

/// Gives Ada's attempt that counts this `percent` of the points for the design, and applies that.
fn give(class: &Directory, percent: f64) {
    let dir = class.fixture.path("class");
    let student = &Class::open(&dir).unwrap().state.students[0];
    let files = MarkerFiles::read_for(&dir, Some(student)).unwrap();

    let id = files.history(student).entries.len().to_string();
    let (marker, version) = ("bob".parse().unwrap(), student.counted_version());
    let entry = Entry::new(
        &marker,
        &id,
        &version,
        &exercise_id("beta"),
        points(percent, 100),
    );
    let file = files_about(student).pop().unwrap();
    files.append(&dir, &file, &[entry]).unwrap();
    class.rescore(|_, _| (), |_| ());
}

/// Counts Ada's attempt `number`, gives it this `percent` by hand, and deletes the choice again.
fn mark_other(class: &Directory, number: usize, percent: f64) {
    let choice = format!("[[choice]]\nstudent = 'ada'\nattempt = {number}\n");
    class.fixture.write("class/adjustments.toml", &choice);
    class.rescore(|_, _| (), |_| ());
    give(class, percent);
    class.fixture.write("class/adjustments.toml", "");
    class.rescore(|_, _| (), |_| ());
}

/// Returns a class in which Ada's checks give 50 on time, and 100 four days late.
fn with_better_late_code(marks_on_time: Option<f64>) -> Directory {
    let mut class = marked_class();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 50, -100);
    collect(&mut class, collection(&roster, 0));
    if let Some(percent) = marks_on_time {
        give(&class, percent);
    }

    collect(&mut class, collection(&roster, 3 * DAY));
    push(&mut ada, 100, 3 * DAY + 100);
    collect(&mut class, collection(&roster, 4 * DAY));
    class
}

#[test]
fn the_best_of_two_marked_attempts_counts() {
    let class = with_better_late_code(Some(100.0));
    give(&class, 100.0);
    assert_eq!(mark(&class), "graded 75.00");
}

#[test]
fn an_unmarked_attempt_is_a_question_only_if_the_same_points_would_make_it_the_best() {
    let class = with_better_late_code(None);
    give(&class, 20.0);
    assert_eq!(mark(&class), "graded 36.00");

    give(&class, 100.0);
    assert_eq!(mark(&class), "held ");
    mark_other(&class, 1, 100.0);
    assert_eq!(mark(&class), "graded 75.00");
}

#[test]
fn a_late_written_answer_is_a_question_if_it_may_earn_more() {
    let mut class = marked_class();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 100, -100);
    collect(&mut class, collection(&roster, 0));
    ada.set_clock(100);
    ada.answer("Because a map has no order.\n");
    ada.push();
    collect(&mut class, collection(&roster, DAY));

    give(&class, 90.0);
    assert_eq!(mark(&class), "graded 95.00");
    give(&class, 0.0);
    assert_eq!(mark(&class), "held ");
}

#[test]
fn a_corrected_statement_and_a_merged_report_are_no_written_answer() {
    let mut class = marked_class();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 100, -100);
    collect(&mut class, collection(&roster, 0));
    ada.set_clock(100);
    ada.add_beside_code("STATEMENT.md", "An erratum.\n");
    ada.add_beside_code("week-1.md", "# Mark 85\n");
    ada.add_beside_code("week-1.html", moulinette_report::GENERATOR_TAG);
    ada.push();
    collect(&mut class, collection(&roster, DAY));

    give(&class, 0.0);
    assert_eq!(mark(&class), "graded 50.00");
}

#[test]
fn a_collection_within_the_tolerance_leaves_a_commit_its_date() {
    let mut class = Directory::new();
    let (mut ada, roster) = ada(&class);
    push(&mut ada, 100, -1);

    collect(&mut class, collection(&roster, 5));

    let student = &Class::open(&class.fixture.path("class"))
        .unwrap()
        .state
        .students[0];

    assert_eq!(student.attempts[0].submitted_at, Some(super::at(-1)));
}

#[test]
fn only_a_branch_that_adds_to_the_written_answer_is_a_question() {
    let long = "Because a map has no order.\nSo the keys are sorted.\n";
    for (on_branch, on_main, expected) in [
        (long, "To do\n", "held "),
        ("To do\n", long, "graded 50.00"),
    ] {
        let mut class = marked_class();
        let (mut ada, roster) = ada(&class);
        push(&mut ada, 100, -100);
        ada.answer(on_branch);
        ada.git("laptop", "push origin main:refs/heads/answers");
        ada.answer(on_main);
        ada.push();
        collect(&mut class, collection(&roster, 0));

        give(&class, 0.0);
        assert_eq!(mark(&class), expected, "{on_branch}");
    }
}
