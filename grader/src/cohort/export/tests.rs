//! Fills in sheets of example students.

use std::collections::BTreeMap;
use std::io::{self, Cursor};

use super::*;
use crate::cohort::{Class, Manifest, Row, Status, Student, StudentId, Upload};
use crate::model::points::Points;

const TEAMS: &str = "Identifier,Group,Grade,Maximum Grade,Last modified (grade)
Participant 7,Red_1,,100.00,-
Participant 8,Red_1,,100.00,-
Participant 1,Blue,,100.00,-
";

/// Numbers the students from 1.
fn students(names: &[&str]) -> Vec<Student> {
    let students = names.iter().zip(1..).map(|(name, number)| Student {
        id: StudentId::new(name),
        name: (*name).to_owned(),
        lms_id: format!("{number}"),
        ..Student::default()
    });
    students.collect()
}

/// Students beyond the last mark could not be graded.
fn rows<'a>(students: &'a [Student], marks: &[f64]) -> Vec<Row<'a>> {
    let rows = students.iter().enumerate().map(|(index, student)| Row {
        student,
        status: marks.get(index).map_or(Status::Failed, |_| Status::Graded),
        reason: "disk full".to_owned(),
        mark: marks.get(index).copied().map(Points::rounded),
        letter: None,
        passed: None,
        days_late: 0,
        exercises: BTreeMap::new(),
    });
    rows.collect()
}

#[test]
fn a_french_worksheet_changes_only_in_grades_and_formulas() {
    let text = "\u{feff}Identifiant;Nom complet;Note;Note maximale;La note peut être modifiée;\
        Dernière modification (note);Feedback par commentaires
Participant1;Zoé;GRADE1;20,00;Oui;-;\"- bien\n- clair\"
Participant2;=1+1;GRADE2;20,00;Oui;-;
Participant3;Locked;7,50;20,00;Non;-;
Participant5;Failed;;20,00;Oui;-;
Participant6;Absent;;20,00;Oui;-;
";
    let students = students(&["a", "b", "c", "d", "e"]);
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let filled = worksheet.fill(&rows(&students, &[62.5, 105.0, 90.0, 80.0])).unwrap();
    let expected = text.replace("GRADE1", "12.50").replace("=1+1;GRADE2", "'=1+1;20.00");
    assert_eq!(String::from_utf8(filled.csv).unwrap(), expected);
    insta::assert_snapshot!(filled.warnings.join("\n"), @r"
    =1+1: 105 was lowered to Moodle's maximum grade
    Locked: grade left as it was: it is locked in Moodle
    Failed: grade left as it was: disk full
    Absent: grade left as it was: no upload matches
    d has a mark but no row; give the email address or LMS ID in the roster
    ");
}

#[test]
fn a_group_number_is_not_taken_for_a_participant_number() {
    let students = students(&["Red 1"]);
    let (rows, worksheet) = (rows(&students, &[80.0]), Worksheet::parse(TEAMS.as_bytes()).unwrap());
    assert_eq!(
        worksheet.fill(&rows).unwrap().csv,
        TEAMS.replace("Red_1,", "Red_1,80.00").as_bytes()
    );

    let dir = tempfile::tempdir().unwrap();
    let class = Class {
        dir: dir.path().to_owned(),
        manifest: Manifest::default(),
    };
    class.write(students[0].report_path(), b"report").unwrap();
    let mut bytes = Cursor::new(Vec::new());
    assert!(
        write_feedback(&class, &rows, &worksheet, &mut bytes)
            .unwrap()
            .is_empty()
    );
    let mut zip = zip::ZipArchive::new(bytes).unwrap();
    assert_eq!(zip.len(), 2);
    for number in [7, 8] {
        let file = zip.by_name(&format!("Red 1_{number}_assignsubmission_file_feedback.html"));
        assert_eq!(io::read_to_string(file.unwrap()).unwrap(), "report");
    }
}

#[test]
fn an_upload_that_may_be_another_groups_is_refused() {
    for (owner, group, is_accepted) in [
        ("Ada", "", true),
        ("Participant", "", true),
        ("Red-Ada", "Red", true),
        ("Red", "Red", true),
        ("RD", "R&D", true),
        ("Red", "", false),
        ("Red", "Blue", false),
        ("Team 11", "Team 1.1", false),
    ] {
        let text = format!(
            "Identifier,Full name,Group,Grade,Maximum grade,Last modified (grade)\n\
             Participant 1,Ada,{group},,100,-\nParticipant 2,Bob,Team 11,,100,-\n"
        );
        let mut students = students(&["Ada"]);
        students[0].upload = Some(Upload {
            name: format!("{owner}_1_assignsubmission_file"),
            ..Upload::default()
        });
        let (rows, worksheet) = (rows(&students, &[80.0]), Worksheet::parse(text.as_bytes()).unwrap());
        assert_eq!(worksheet.participants(&rows).is_ok(), is_accepted, "{owner}, {group}");
        assert_eq!(worksheet.fill(&rows).unwrap().grades, usize::from(is_accepted));
    }
}

#[test]
fn a_gradebook_keeps_one_assignment_and_its_other_grades() {
    let text = b"Student;ID;SIS Login ID;Section;Quiz (4);Lab (1) (5);Final Score
;;;;;Manual Posting
    Points Possible;;;;10,00;1.000,00;(read only)
A;1;;S;9;;90
B;2;;S;9;EX;90
C;30;c;S;9;;90
D;4;;S;9;12;90
";
    assert!(
        Gradebook::parse(text, None)
            .unwrap_err()
            .contains("`Quiz (4)`, `Lab (1) (5)`")
    );
    let mut students = students(&["a", "b", "c", "d"]);
    students[2].lms_id.clear();
    for column in ["lab (1)", "5", "Lab (1) (5)"] {
        let gradebook = Gradebook::parse(text, Some(column)).unwrap();
        let filled = gradebook.fill(&rows(&students, &[62.55, 50.0, 0.0])).unwrap();
        let expected = "Student;ID;SIS Login ID;Section;Lab (1) (5)\n;;;;Manual Posting
    Points Possible;;;;1.000,00\nA;1;;S;625,50\nB;2;;S;EX\nC;30;c;S;0,00\nD;4;;S;12\n";
        assert_eq!(String::from_utf8(filled.csv).unwrap(), expected);
    }
}

#[test]
fn unusable_sheets_are_refused() {
    for (bytes, message) in [
        (&b""[..], "empty"),
        (b"Derni\xe8re", "UTF-8"),
        (b"Student,ID", "`Identifier` or `Identifiant`"),
        (b"a,b\n1,2,3", "row 2"),
        (TEAMS.replace("Maximum Grade", "Scale").as_bytes(), "no maximum grade"),
    ] {
        assert!(Worksheet::parse(bytes).unwrap_err().contains(message), "{message}");
    }
}
