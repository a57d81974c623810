//! Fills in sheets of example students.

use std::collections::BTreeMap;

use jiff::tz::{TimeZone, offset};

use super::*;
use crate::uploads::matching;
use crate::uploads::matching::tests::{roster, upload};
use crate::{Platform, Row, Status, Student, Upload};
use moulinette_model::message::Message;
use moulinette_model::points::Points;

mod rounds;

const GROUPS: &str = "Identifier,Full name,Group,Grade,Maximum grade,Last modified (grade)
Participant 7,Ada,Red_1,,100.00,-
Participant 8,Bob,Red_1,,100.00,-
Participant 1,Cy,Blue,,100.00,-
Participant 2,Di,Default group,,100.00,-
";

/// Matches `uploads`, and lets the last attempt count.
pub(crate) fn students(uploads: &[Upload], text: Option<&str>) -> Vec<Student> {
    let mut students = matching::students(uploads, text.map(roster).as_ref());
    for student in &mut students {
        student.upload = student
            .attempts
            .last()
            .map(|attempt| uploads[attempt.upload].clone());
    }
    students
}

/// Gives each student the mark of their last upload. Uploads beyond the last mark failed.
pub(crate) fn rows<'a>(students: &'a [Student], marks: &[f64]) -> Vec<Row<'a>> {
    let mut rows = Vec::new();
    for student in students {
        let Some(attempt) = student.attempts.last() else {
            rows.push(Row::unmarked(student, Status::Absent, "no upload".into()));
            continue;
        };
        rows.push(match marks.get(attempt.upload) {
            Some(&mark) => Row {
                mark: Some(Points::rounded(mark)),
                ..Row::unmarked(student, Status::Graded, Message::default())
            },
            None => Row::unmarked(student, Status::Failed, "disk full".into()),
        });
    }
    rows
}

/// Returns the cells of a filled sheet under `heading`.
pub(crate) fn column(filled: &Filled, heading: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(&filled.csv[..]);
    let lines = reader.deserialize::<BTreeMap<String, String>>();
    lines.map(|line| line.unwrap()[heading].clone()).collect()
}

/// Returns the number of each feedback file, with the students whom it is about.
pub(crate) fn files<'a>(
    rows: &'a [Row<'a>],
    worksheet: &Worksheet,
) -> Vec<(String, Vec<&'a Student>)> {
    let deliveries = feedback::plan(rows, worksheet, &[]).0.into_iter();
    deliveries
        .map(|delivery| (delivery.number, delivery.students))
        .collect()
}

fn moodle(owners: &[&str]) -> Vec<Upload> {
    owners
        .iter()
        .map(|owner| upload(Platform::Moodle, owner))
        .collect()
}

#[test]
fn a_filled_worksheet_has_no_comments_and_no_old_grades() {
    let text = "\u{feff}Identifiant;Nom complet;Note;Note maximale;La note peut être modifiée;\
        Dernière modification (note);Feedback par commentaires;Marker 1 comment
Participant1;Zoé;9,00;20,00;Oui;-;\"- bien\n- clair\";Oui
Participant2;=1+1;;20,00;Oui;-;;
Participant3;Locked;7,50;20,00;Non;-;;
Participant5;Failed;;20,00;Oui;-;;
Participant6;Absent;10,00;20,00;Oui;-;;
";
    let students = students(
        &moodle(&["Zoé_1", "=1+1_2", "Locked_3", "Gone_4", "Failed_5"]),
        None,
    );
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let filled = worksheet
        .fill(
            &rows(&students, &[62.5, 105.0, 90.0, 80.0]),
            &[Withheld::Overwrite],
        )
        .unwrap();
    let expected = "\u{feff}Identifiant;Nom complet;Note;Note maximale;La note peut être modifiée;\
        Dernière modification (note)
Participant1;Zoé;12.50;20,00;Oui;-
Participant2;'=1+1;20.00;20,00;Oui;-
Participant3;Locked;;20,00;Non;-
Participant5;Failed;;20,00;Oui;-
Participant6;Absent;;20,00;Oui;-
";
    assert_eq!(String::from_utf8(filled.csv).unwrap(), expected);
    insta::assert_snapshot!(filled.warnings.join("\n"), @r"
    Zoé (1): 12.50 replaces the grade 9,00
    =1+1 (2): 105 was lowered to Moodle's maximum grade
    Locked (3): grade left as it was: it is locked in Moodle
    Failed (5): grade left as it was: disk full
    Absent (6): grade left as it was: no upload matches
    Gone (4) has a mark but no row: no identifier or name fits; give their `email` or `lms_id` in the roster
    ");
}

#[test]
fn zero_is_written_so_that_moodle_imports_it_and_is_read_back_as_zero() {
    let text = "Identifiant;Nom complet;Note;Note maximale;Dernière modification (note)
Participant1;Ada;;20,00;-
Participant2;Bob;9,00;20,00;-
Participant3;Cy;0,00;20,00;-
";
    let students = students(&moodle(&["Ada_1", "Bob_2", "Cy_3"]), None);
    let rows = rows(&students, &[0.0; 3]);
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let filled = worksheet.fill(&rows, &[Withheld::Overwrite]).unwrap();
    assert_eq!(filled.warnings, ["Bob (2): 0.00 replaces the grade 9,00"]);

    let read_back = Worksheet::parse(&filled.csv).unwrap();
    assert_eq!(read_back.table.lms_grades[0].number(), Some(0.0));

    let expected = "Identifiant;Nom complet;Note;Note maximale;Dernière modification (note)
Participant1;Ada;0.000001;20,00;-
Participant2;Bob;0.000001;20,00;-
Participant3;Cy;;20,00;-
";
    assert_eq!(String::from_utf8(filled.csv).unwrap(), expected);
}

#[test]
fn questionable_marks_are_exported_only_on_request() {
    let text = "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)
Participant 1,Ada,Submitted for grading -  - ,,100,-
Participant 2,Bob,Draft (not submitted) -  - ,,100,-
Participant 3,Cy,Submitted for grading -  - ,,100,-
Participant 4,Di,Submitted for grading - 1 day late -  - ,,100,-
";
    let students = students(&moodle(&["Ada_1", "Bob_2", "Cy_3", "Di_4"]), None);
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let mut rows = rows(&students, &[50.0; 4]);
    rows[0].status = Status::Provisional;
    rows[2].days_late = 1;
    rows[3].days_late = 1;

    let filled = worksheet.fill(&rows, &[]).unwrap();
    assert_eq!(column(&filled, "Grade"), ["", "", "", "50.00"]);
    assert!(filled.advice[0].contains("comes on top"));
    assert_eq!(files(&rows, &worksheet).len(), 1);
    for (at, kind) in [Withheld::Provisional, Withheld::Unsubmitted, Withheld::Late]
        .into_iter()
        .enumerate()
    {
        assert!(filled.warnings[at].contains(&format!("--export-anyway {kind}")));
        let filled = worksheet.fill(&rows, &[kind]).unwrap();
        assert_eq!(
            (filled.grades, column(&filled, "Grade")[at].as_str()),
            (2, "50.00")
        );
    }
    let gradebook = Gradebook::parse(
        b"Student,ID,Section,Lab (5)\nPoints Possible,,,10\nAda,9,S,",
        None,
    )
    .unwrap();
    assert_eq!(gradebook.fill(&rows, &[]).unwrap().grades, 0);
    assert_eq!(
        gradebook
            .fill(&rows, &[Withheld::Provisional])
            .unwrap()
            .grades,
        1
    );
}

#[test]
fn a_worksheet_that_is_newer_than_the_marks_is_reported() {
    let text = "Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission),Last modified (grade)
Participant 1,Ada,Submitted for grading,,100,\"Friday, 5 March 2027, 9:00 AM\",-
Participant 2,Bob,Submitted for grading,,100,\"Friday, 5 March 2027, 9:05 AM\",-
Participant 3,Cy,Submitted for grading - 1 day late,,100,\"Sunday, 7 March 2027, 9:00 AM\",-
";
    let roster = "name,submitted_at\nAda,2027-03-05 08:00\nBob,2027-03-05 08:00\nCy,";
    let students = students(&moodle(&["Ada_1", "Bob_2", "Cy_3"]), Some(roster));
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let zone = TimeZone::fixed(offset(1));

    let warnings = worksheet.check_times(&rows(&students, &[50.0; 3]), &[], &zone);
    assert!(
        matches!(&warnings[..], [bob, cy] if bob.starts_with("Bob") && cy.starts_with("Cy")),
        "{warnings:?}"
    );
}

#[test]
fn a_group_gets_one_file_under_its_own_number() {
    let worksheet = Worksheet::parse(GROUPS.as_bytes()).unwrap();
    for text in [None, Some(GROUPS)] {
        let students = students(&moodle(&["Red 1_1", "Default group"]), text);
        let rows = rows(&students, &[80.0, 70.0]);
        assert_eq!(
            column(&worksheet.fill(&rows, &[]).unwrap(), "Grade"),
            ["80.00", "80.00", "", ""]
        );
        assert_eq!(
            Vec::from_iter(files(&rows, &worksheet).into_iter().map(|file| file.0)),
            ["1"]
        );
    }
}

#[test]
fn a_group_gets_no_file_that_is_not_for_all_members() {
    let worksheet = Worksheet::parse(GROUPS.as_bytes()).unwrap();
    let text = "name,lms_id,team,upload\nAda,7,Red_1,\nBob,8,Red_1,none\nDi,2,,Default group_assignsubmission_file";
    let students = students(&moodle(&["Red 1_1", "Default group"]), Some(text));
    let rows = rows(&students, &[80.0, 70.0]);
    assert_eq!(
        column(&worksheet.fill(&rows, &[]).unwrap(), "Grade"),
        ["80.00", "", "", "70.00"]
    );
    let (deliveries, warnings) = feedback::plan(&rows, &worksheet, &[]);
    assert_eq!((deliveries.len(), warnings.len()), (0, 2));
}

#[test]
fn a_group_number_is_not_taken_for_a_participant_number() {
    let text = "Identifier,Email address,Group,Grade,Maximum grade,Last modified (grade)
Participant 7,ada@example.org,Red,,100.00,-
Participant 1,cy@example.org,Blue,,100.00,-
";
    let students = students(&moodle(&["Red_1"]), Some("email,lms_id\ncy@example.org,1"));
    let filled = Worksheet::parse(text.as_bytes())
        .unwrap()
        .fill(&rows(&students, &[80.0]), &[]);
    assert_eq!(filled.unwrap().grades, 0);
}

#[test]
fn doubtful_students_and_unmatched_uploads_get_no_grade() {
    let text = "Identifier,Full name,Email address,Grade,Maximum grade,Last modified (grade)
Participant 1,Ada Example,ada@example.org,,100,-
Participant 2,Bob Example,bob@example.org,,100,-
";
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    for (platform, entry, roster, grades) in [
        (
            Platform::Folders,
            "a",
            Some("id,email\na,ADA@example.org"),
            1,
        ),
        (
            Platform::Folders,
            "a",
            Some("id,name,email\na,Ada Example,other@example.org"),
            0,
        ),
        (
            Platform::Folders,
            "a",
            Some("id,email,lms_id\na,ada@example.org,2"),
            0,
        ),
        (
            Platform::Folders,
            "a",
            Some("id,name,lms_id\na,Cy Example,1"),
            0,
        ),
        (
            Platform::Moodle,
            "Ada Example_1",
            Some("id,name,lms_id\na,Ada Example,9"),
            0,
        ),
        (Platform::Canvas, "examplecy_1_900_hw.zip", None, 0),
    ] {
        let students = students(&[upload(platform, entry)], roster);
        let filled = worksheet.fill(&rows(&students, &[80.0]), &[]).unwrap();
        assert_eq!(filled.grades, grades, "{roster:?}");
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
            .to_string()
            .contains("`Quiz (4)`, `Lab (1) (5)`")
    );
    let uploads = ["a", "b", "c", "d"].map(|name| upload(Platform::Folders, name));
    let students = students(&uploads, Some("id,lms_id\na,1\nb,2\nc,\nd,4"));
    for column in ["lab (1)", "5", "Lab (1) (5)"] {
        let gradebook = Gradebook::parse(text, Some(column)).unwrap();
        let filled = gradebook
            .fill(&rows(&students, &[62.55, 50.0, 0.0]), &[])
            .unwrap();
        let expected = "Student;ID;SIS Login ID;Section;Lab (1) (5)\n;;;;Manual Posting
    Points Possible;;;;1.000,00\nA;1;;S;625,50\nB;2;;S;EX\nC;30;c;S;0,00\nD;4;;S;12\n";
        assert_eq!(String::from_utf8(filled.csv).unwrap(), expected);
    }
}

#[test]
fn unusable_sheets_are_refused() {
    for (bytes, message) in [
        (&b""[..], "empty"),
        (b"\x89PNG\0", "neither a workbook nor text"),
        (b"Student,ID", "`Identifier` or `Identifiant`"),
        (b"a,b\n1,2,3", "line 2"),
        (
            GROUPS.replace("Maximum grade", "Scale").as_bytes(),
            "no maximum grade",
        ),
    ] {
        assert!(
            Worksheet::parse(bytes)
                .unwrap_err()
                .to_string()
                .contains(message),
            "{message}"
        );
    }
}
