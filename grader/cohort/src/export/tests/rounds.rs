//! Exports the marks of one class several times, while teachers and students use the LMS.

use tempfile::TempDir;

use super::{GROUPS, column, files, moodle, rows, students};
use crate::export::{self, Gradebook, Review, Withheld, Worksheet};

const FILE: &str = "export.csv";

/// Returns a worksheet in which Ada's grade was last changed on this day, or never for 0.
fn worksheet(grade: &str, day: u32) -> String {
    let time = match day {
        0 => "-".to_owned(),
        _ => format!("\"Friday, {day} March 2027, 9:00 AM\""),
    };
    format!(
        "Identifier,Full name,Grade,Maximum grade,Last modified (grade)\nParticipant 1,Ada,{grade},100,{time}\n"
    )
}

/// Exports Ada's `mark` into `dir`. Returns her cell, or `listed` if she needs attention instead.
fn export(dir: &TempDir, sheet: &str, mark: f64, allowed: &[Withheld]) -> String {
    let students = students(&moodle(&["Ada_1"]), None);
    let rows = rows(&students, &[mark]);
    let mut worksheet = Worksheet::parse(sheet.as_bytes()).unwrap();
    worksheet.load_export_history(dir.path(), FILE).unwrap();

    let filled = worksheet.fill(&rows, allowed).unwrap();
    filled.history.save(dir.path(), FILE).unwrap();
    let cell = column(&filled, "Grade").remove(0);
    let has_feedback = !files(&rows, &worksheet).is_empty();

    let review = Review {
        worksheet: Some(worksheet),
        gradebook: None,
        allowed: allowed.to_vec(),
    };
    if review.remarks(&rows).is_empty() {
        return cell;
    }
    assert!(cell.is_empty() && !has_feedback);
    "listed".to_owned()
}

/// Each round has Moodle's grade, the day of its last change, our mark, and the expected result.
#[track_caller]
fn assert_rounds(rounds: &[(&str, u32, f64, &str)]) {
    let dir = tempfile::tempdir().unwrap();
    for (index, &(grade, day, mark, expected)) in rounds.iter().enumerate() {
        assert_eq!(
            export(&dir, &worksheet(grade, day), mark, &[]),
            expected,
            "round {index}"
        );
    }
}

#[test]
fn only_marks_that_differ_are_sent() {
    assert_rounds(&[
        ("", 0, 50.0, "50.00"),
        ("", 0, 50.0, "50.00"),
        ("50.00", 1, 50.0, ""),
        ("50.00", 2, 60.0, "60.00"),
        ("50.00", 2, 70.4, "70.40"),
        ("60.00", 3, 70.4, "70.40"),
        ("70", 4, 80.0, "80.00"),
    ]);
}

#[test]
fn zero_is_sent_until_moodle_shows_it_and_stays_ours() {
    assert_rounds(&[
        ("", 0, 0.0, "0.000001"),
        ("", 0, 0.0, "0.000001"),
        ("0.00", 1, 0.0, ""),
        ("0.00", 1, 60.0, "60.00"),
        ("60.00", 2, 0.0, "0.000001"),
        ("0.00000", 3, 0.0, ""),
    ]);
}

#[test]
fn grade_of_a_teacher_is_listed_until_the_mark_agrees() {
    assert_rounds(&[
        ("", 0, 50.0, "50.00"),
        ("5.00", 1, 50.0, "listed"),
        ("5.00", 1, 60.0, "listed"),
        ("5.00", 1, 5.0, ""),
        ("5.00", 1, 8.0, "listed"),
    ]);
    assert_rounds(&[("0.00", 1, 50.0, "listed")]);
}

#[test]
fn earlier_grade_that_a_teacher_restored_is_listed() {
    let start = [("", 0, 50.0, "50.00"), ("50.00", 1, 60.0, "60.00")];
    let restored = [("50.00", 3, 60.0, "listed"); 2];
    assert_rounds(&[&start[..], &restored].concat());
    assert_rounds(&[&start[..], &[("60.00", 2, 60.0, "")], &restored].concat());
}

#[test]
fn old_worksheet_does_not_hide_a_newer_grade() {
    assert_rounds(&[("5.00", 2, 50.0, "listed"), ("", 0, 50.0, "listed")]);
}

#[test]
fn grade_of_a_teacher_is_replaced_on_request() {
    let dir = tempfile::tempdir().unwrap();
    let allowed = [Withheld::Overwrite];
    assert_eq!(export(&dir, &worksheet("5.00", 1), 50.0, &allowed), "50.00");
    assert_eq!(export(&dir, &worksheet("50.00", 2), 60.0, &[]), "60.00");
}

#[test]
fn exported_grade_that_a_teacher_cleared_is_listed_until_it_is_sent_anyway() {
    let dir = tempfile::tempdir().unwrap();
    export(&dir, &worksheet("", 0), 50.0, &[]);
    export(&dir, &worksheet("50.00", 1), 50.0, &[]);

    let cleared = worksheet("", 2);
    assert_eq!(export(&dir, &cleared, 50.0, &[]), "listed");
    assert_eq!(export(&dir, &cleared, 60.0, &[]), "listed");
    assert_eq!(
        export(&dir, &cleared, 60.0, &[Withheld::Overwrite]),
        "60.00"
    );
    assert_eq!(export(&dir, &cleared, 60.0, &[]), "60.00");
}

#[test]
fn export_without_a_history_counts_as_sent() {
    let dir = tempfile::tempdir().unwrap();
    export::write(dir.path(), FILE, worksheet("50.00", 0).as_bytes()).unwrap();
    assert_eq!(export(&dir, &worksheet("50.00", 1), 60.0, &[]), "60.00");
}

#[test]
fn exported_zero_without_a_history_counts_as_sent() {
    let dir = tempfile::tempdir().unwrap();
    export::write(dir.path(), FILE, worksheet("0.000001", 0).as_bytes()).unwrap();
    assert_eq!(export(&dir, &worksheet("0.00", 1), 60.0, &[]), "60.00");
}

#[test]
fn reopened_attempt_gets_no_grade_and_no_file() {
    let text = GROUPS.replace("Last modified (grade)", "Last modified (grade),Status");
    let text = text.replace("Bob,Red_1,,100.00,-", "Bob,Red_1,,100.00,-,Reopened -  - ");
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let students = students(&moodle(&["Red 1_1", "Blue_2"]), Some(GROUPS));
    let rows = rows(&students, &[40.0, 70.0]);

    let filled = worksheet.fill(&rows, &[Withheld::Overwrite]).unwrap();
    assert_eq!(column(&filled, "Grade"), ["", "", "70.00", ""]);
    assert_eq!(files(&rows, &worksheet).len(), 1);

    let listed = worksheet.recipients(&rows, &[]).conflicts(&rows);
    let names = Vec::from_iter(listed.iter().map(|(index, _)| &rows[*index].student.name));
    assert_eq!(names, ["Ada"]);
}

#[test]
fn grades_for_several_members_come_with_a_warning_about_attempts() {
    let worksheet = Worksheet::parse(GROUPS.as_bytes()).unwrap();
    for (owner, is_warned) in [("Red 1_1", true), ("Blue_2", false)] {
        let students = students(&moodle(&[owner]), Some(GROUPS));
        let filled = worksheet.fill(&rows(&students, &[0.0]), &[]).unwrap();
        assert_eq!(filled.advice.concat().contains("attempts"), is_warned);
    }
}

#[test]
fn excuse_in_canvas_is_listed() {
    let students = students(&moodle(&["Ada_1"]), None);
    let rows = rows(&students, &[50.0]);
    let text = "Student,ID,Section,Lab (5)\nPoints Possible,,,100\nAda,9,S,EX";
    let gradebook = Gradebook::parse(text.as_bytes(), None).unwrap();
    assert_eq!(gradebook.recipients(&rows, &[]).conflicts(&rows).len(), 1);
}

#[test]
fn old_worksheet_does_not_hide_a_reopened_attempt() {
    let dir = tempfile::tempdir().unwrap();
    let time = |day: u32| format!("\"Friday, {day} March 2027, 9:00 AM\"");
    let first = format!("Submitted for grading,,{},-", time(1));
    let graded = format!("Submitted for grading,40.00,{},{}", time(1), time(2));
    let reopened = format!("Reopened,,{},-", time(3));
    let second = format!("Submitted for grading,,{},-", time(4));

    for (cells, mark, expected) in [
        (&first, 40.0, "40.00"),
        (&graded, 40.0, ""),
        (&reopened, 45.0, ""),
        (&graded, 45.0, "listed"),
        (&first, 45.0, "listed"),
        (&second, 70.0, "70.00"),
    ] {
        let sheet = format!(
            "Identifier,Full name,Maximum grade,Status,Grade,Last modified (submission),\
             Last modified (grade)\nParticipant 1,Ada,100,{cells}\n"
        );
        assert_eq!(export(&dir, &sheet, mark, &[]), expected, "{cells}");
    }
}

#[test]
fn canvas_keeps_the_grade_of_a_teacher() {
    let dir = tempfile::tempdir().unwrap();
    let students = students(&moodle(&["Ada_1"]), None);
    for (grade, mark, expected) in [
        ("", 50.0, "50.00"),
        ("50.00", 60.0, "60.00"),
        ("5.00", 60.0, "5.00"),
    ] {
        let text = format!("Student,ID,Section,Lab (5)\nPoints Possible,,,100\nAda,9,S,{grade}");
        let mut gradebook = Gradebook::parse(text.as_bytes(), None).unwrap();
        gradebook.load_export_history(dir.path(), FILE).unwrap();

        let filled = gradebook.fill(&rows(&students, &[mark]), &[]).unwrap();
        filled.history.save(dir.path(), FILE).unwrap();
        assert_eq!(column(&filled, "Lab (5)")[1], expected);
    }
}
