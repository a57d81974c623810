//! Terms with pending marks, several attempts, and students whose identity differs by class.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::{
    COURSE, Command, Fixture, Handed, Term, Work, add, combine, grade, open, read_catalog,
};
use crate::Concern;
use crate::export::tests::column;
use crate::export::{WORKSHEET, Worksheet};

const RULES: &str = "pass_mark = 50\nletter = [{ letter = 'A', from = 0 }]\nterm.free_late_days = 3
    late = { grace_minutes = 0, percent_per_day = 10, max_days = 9, floor = 0 }
    assignment = [{ name = 'a', exercises = ['ex'], due = 2027-01-10T12:00:00Z },
                  { name = 'b', exercises = ['ex'], due = 2027-01-20T12:00:00Z }]";

/// Grades the assignments `a` and `b`, each with a roster and uploads.
fn classes(rosters: [&str; 2], uploads: [&[(&'static str, u8)]; 2]) -> [Fixture; 2] {
    [0, 1].map(|at| grade(RULES, ["a", "b"][at], rosters[at], uploads[at]))
}

fn totals(classes: &[Fixture]) -> Vec<String> {
    combine(classes).unwrap().columns(&["id", "status", "mark"])
}

fn files(fixture: &Fixture) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for entry in walkdir::WalkDir::new(fixture.path("class"))
        .into_iter()
        .flatten()
    {
        let contents = std::fs::read(entry.path()).unwrap_or_default();
        files.insert(entry.into_path(), contents);
    }
    files
}

#[test]
fn provisional_marks_and_doubtful_uploads_give_no_total() {
    let roster = "id\nada\nbob\ncy\ndi\n";
    let first = [("ada", 15), ("bob", 16), ("hw-cy", 15)];
    let term = combine(&classes(
        [roster; 2],
        [&first, &[("ada", 15), ("bob", 15), ("di", 15)]],
    ))
    .unwrap();
    assert_eq!(
        term.columns(&["id", "status", "mark"]),
        [
            "ada graded 100.00",
            "bob pending ",
            "cy pending ",
            "di graded 50.00"
        ]
    );
    assert!(
        term.read("class/statements/bob.html")
            .contains("No total yet")
    );
    assert!(
        term.read("class/index.html")
            .contains("<code>hw-cy</code> is left out")
    );
}

#[test]
fn edits_that_are_not_applied_are_pending() {
    for file in [
        "adjustments.toml",
        "applied-rubrics/ex.toml",
        "hand-marks.csv",
    ] {
        let classes = classes([""; 2], [&[("ada", 15)]; 2]);
        classes[0].write(&format!("class/{file}"), "# Edited");
        let page = combine(&classes).unwrap().read("class/index.html");
        assert!(
            page.contains(&format!("your edits of <code>{file}")),
            "{file}"
        );
    }
}

#[test]
fn a_later_best_attempt_takes_only_the_free_days_that_it_needs() {
    let rules = format!("attempts = 'best'\n{RULES}");
    let fixture = Fixture::new();
    for (day, uploads) in [
        (10, &[("ada", 13), ("bob", 15)][..]),
        (12, &[("ada", 15), ("bob", 15)]),
        (13, &[("ada", 15)]),
    ] {
        let mut roster = "id,submitted_at\n".to_owned();
        for (id, _) in uploads {
            roster += &format!("{id},2027-01-{day} 11:00\n");
        }
        add(&fixture, &rules, "a", &roster, uploads);
    }
    assert_eq!(fixture.grades(), ["ada 83.50", "bob 100.00"]);
    let lines = combine([&fixture])
        .unwrap()
        .columns(&["id", "mark", "free_late_days_used"]);
    assert_eq!(lines, ["ada 100.00 2", "bob 100.00 0"]);
}

#[test]
fn adjustments_apply_after_free_days_and_no_class_changes() {
    let fixture = Fixture::new();
    fixture.write(
        "class/adjustments.toml",
        "[[adjustment]]\nstudent = 'ada'\npoints = -5\nreason = 'Example'",
    );
    add(
        &fixture,
        RULES,
        "a",
        "id,submitted_at\nada,2027-01-14 11:00",
        &[("ada", 15)],
    );
    let before = files(&fixture);
    let statement = combine([&fixture])
        .unwrap()
        .read("class/statements/ada.html");
    for text in [
        "(1 × 85.00) ÷ (1) = 85.00",
        "55.00 without free days",
        "keeps 90 %",
        "3 of 3 used",
        "mark adjusted by the instructor: Example",
    ] {
        assert!(statement.contains(text), "{text}: {statement}");
    }
    let term = open([&fixture]).unwrap();
    for output in ["class", "class/new/term", "new/../class"] {
        assert!(
            term.publish(&mut term.totals().unwrap(), &fixture.path(output))
                .is_err(),
            "{output}"
        );
    }
    assert!(files(&fixture) == before);
}

#[test]
fn students_are_followed_across_participant_numbers() {
    let sheet = |[ada, bob]: [u32; 2]| {
        format!(
            "Identifier,Full name,Email address,Grade,Maximum grade,Last modified (grade)\n\
             Participant {ada},Ada Example,ada@example.org,,20,-\nParticipant {bob},Bob Example,,,20,-\n"
        )
    };
    let classes = classes(
        [&sheet([1, 2]), &sheet([2, 1])],
        [&[("1", 15), ("2", 3)], &[("2", 12)]],
    );
    assert_eq!(
        totals(&classes),
        ["Bob_Example graded 16.50", "ada@example.org graded 83.50"]
    );
    let term = open(&classes).unwrap();
    let worksheet = Worksheet::parse(sheet([8, 9]).as_bytes()).unwrap();
    let filled = worksheet.fill(&term.totals().unwrap().rows, &[]).unwrap();
    assert_eq!(column(&filled, "Grade"), ["16.70", "3.30"]);
}

#[test]
fn uncertain_identities_give_no_total() {
    let folders = classes([""; 2], [&[("ada", 15), ("bob", 15)], &[("Ada", 15)]]);
    assert_eq!(
        totals(&folders),
        ["Ada pending ", "ada-2 pending ", "bob graded 50.00"]
    );
    let reused = classes(
        ["id,name\n1,Ada Example", "id,name\n1,Bob Example"],
        [&[("1", 15)]; 2],
    );
    assert_eq!(totals(&reused), ["1 pending ", "1-2 pending "]);
}

#[test]
fn anonymous_students_give_no_total_beside_named_ones() {
    let named = "Identifier,Full name,Email address,Grade,Last modified (grade)
        Participant 1,Ada Example,ada@example.org,,-";
    let anonymous = "Identifier,Grade,Last modified (grade)\nParticipant 38,,-";
    let blind = classes([named, anonymous], [&[("1", 15)], &[("38", 15)]]);
    assert_eq!(totals(&blind), ["1 pending ", "38 pending "]);

    let folders = classes([named, ""], [&[("1", 15)], &[("aexample", 15)]]);
    assert_eq!(totals(&folders), ["1 pending ", "aexample pending "]);
}

#[test]
fn facts_in_the_lms_hold_back_the_total_until_they_are_settled() {
    // Ada has the mark 100, and Bob is absent. Each case has a student's cells in the worksheet,
    // an adjustment that settles nothing, and one that does.
    let cases = [
        ("1,Ada Example,18.00,20,Yes", "mark = 80", "mark = 90"),
        ("1,Ada Example,20.00,20,No", "points = -5", "mark = 70"),
        ("2,Bob Example,12.00,20,Yes", "mark = 50", "mark = 60"),
        ("2,Bob Example,,20,No", "points = 5", "mark = 0"),
    ];
    for (cells, unsettling, settling) in cases {
        let roster = "id,name,submitted_at\n1,Ada Example,2027-01-01\n2,Bob Example,";
        let fixture = grade(RULES, "b", roster, &[("1", 15)]);
        let sheet = format!(
            "Identifier,Full name,Grade,Maximum grade,Grade can be changed,Last modified (grade)
            Participant {cells},-"
        );

        let term = open([&fixture]).unwrap();
        let worksheet = Worksheet::parse(sheet.as_bytes()).unwrap();
        let filled = worksheet.fill(&term.totals().unwrap().rows, &[]).unwrap();
        let dir = fixture.path("class");
        filled.history.save(&dir, WORKSHEET).unwrap();

        let id = &cells[..1];
        let index = usize::from(id == "2");
        for (change, is_settled) in [("", false), (unsettling, false), (settling, true)] {
            if !change.is_empty() {
                let text =
                    format!("adjustment = [{{ student = '{id}', {change}, reason = 'Example' }}]");
                fixture.write("class/adjustments.toml", &text);
            }
            add(&fixture, RULES, "b", "", &[]);

            let is_listed = fixture.columns(&["attention"])[index].contains("conflict");
            let status = &combine([&fixture]).unwrap().columns(&["status"])[index];
            assert_eq!(is_listed, !is_settled, "{cells}: {change}");
            assert_eq!(status == "pending", !is_settled, "{cells}: {change}");
        }
    }
}

#[test]
fn a_submitted_draft_gets_the_time_of_its_submission() {
    let sheet = |status: &str, day: u32| {
        format!(
            "Identifier,Full name,Status,Grade,Last modified (submission),Last modified (grade)
            Participant 1,Ada Example,{status},,\"Friday, {day} January 2027, 1:00 PM\",-"
        )
    };
    let late = sheet("Submitted for grading - 1 day 1 hour late", 21);

    // Work that was submitted on time keeps its time, since the download may be the older file.
    for (status, days_late) in [
        ("Draft (not submitted)", "2"),
        ("Submitted for grading", "0"),
    ] {
        let fixture = Fixture::new();
        for roster in [sheet(status, 15), late.clone()] {
            let command = Command {
                handed: vec![Handed::Upload("1", Work { id: 0, passes: 15 })],
                roster: Some(roster),
                course: Some(RULES.to_owned()),
                assignment: Some("b"),
                ..Command::named("cohort")
            };
            fixture.run(&command, &BTreeMap::new(), None).0.unwrap();
        }
        assert_eq!(fixture.columns(&["days_late"]), [days_late]);
    }
}

#[test]
fn classes_must_differ_in_assignment_and_agree_on_the_term() {
    let first = grade(RULES, "a", "", &[("ada", 15)]);
    for (rules, name, expected) in [
        (RULES.to_owned(), "a", "both hold `a`"),
        (
            RULES.replace("days = 3", "days = 2"),
            "b",
            "different `[term]` tables",
        ),
        (
            RULES.replace("'a',", "'a', weight = 2,"),
            "b",
            "different weights",
        ),
        (format!("scale = 20\n{RULES}"), "b", "different scales"),
    ] {
        let error = combine([&first, &grade(&rules, name, "", &[("ada", 15)])])
            .err()
            .unwrap();
        assert!(error.to_string().contains(expected), "{error}");
    }
}

#[test]
fn a_section_without_a_due_date_needs_attention() {
    let rules = RULES.replace("'a',", "'a', sections.Tuesday = 2027-01-08T12:00:00Z,");
    let roster =
        "id,section,submitted_at\nada,tuesday,2027-01-09 11:00\nbob,Tusday,2027-01-09 11:00\n";
    let fixture = grade(&rules, "a", roster, &[("ada", 15), ("bob", 15)]);
    assert_eq!(
        fixture.columns(&["mark", "attention"]),
        ["90.00 ", "100.00 roster"]
    );
    assert!(
        fixture
            .read("class/index.html")
            .contains("<h1>Class results: a</h1>")
    );
}

#[test]
fn replaced_mark_takes_no_free_days() {
    let fixture = Fixture::new();
    fixture.write(
        "class/adjustments.toml",
        "[[adjustment]]\nstudent = 'ada'\nmark = 75\nreason = 'Oral exam'",
    );
    add(
        &fixture,
        RULES,
        "a",
        "id,submitted_at\nada,2027-01-14 11:00",
        &[("ada", 15)],
    );
    let later = grade(
        RULES,
        "b",
        "id,submitted_at\nada,2027-01-22 11:00",
        &[("ada", 15)],
    );
    let term = combine([&fixture, &later]).unwrap();
    assert_eq!(
        term.columns(&["a", "b", "free_late_days_used"]),
        ["75.00 100.00 2"]
    );
    let statement = term.read("class/statements/ada.html");
    assert!(
        statement.contains("mark set by the instructor: Oral exam") && !statement.contains("keeps")
    );
}

#[test]
fn due_date_that_is_not_applied_is_pending() {
    let fixture = grade(RULES, "a", "", &[("ada", 15)]);
    for (old, new, expected) in [("01-10", "01-15", true), ("days = 3", "days = 2", false)] {
        let mut edited = COURSE.clone();
        edited.offer_rubric(
            "course.toml",
            &RULES.replace(old, new),
            Path::new("edited").join("course.toml"),
        );
        let term = Term::open(&[fixture.path("class")], &COURSE, &edited, &|course, _| {
            Ok(read_catalog(course).as_ref().clone())
        });
        let term = term.unwrap();
        let attention = term.totals().unwrap().attention;
        assert_eq!(
            attention
                .keys()
                .any(|item| item.concern == Concern::Pending),
            expected,
            "{new}"
        );
    }
}

#[test]
fn new_scale_needs_converted_adjustments_or_confirmation() {
    for (marks, confirm, expected) in [
        (
            [15, 10],
            false,
            Err("ada adjustment: mark 15, out of 20 -> out of 100"),
        ),
        ([75, 10], false, Err("bob adjustment: mark 10")),
        ([75, 50], false, Ok(["ada 75.00", "bob 50.00"])),
        ([15, 10], true, Ok(["ada 15.00", "bob 10.00"])),
    ] {
        let fixture = Fixture::new();
        let adjust = |[ada, bob]: [u32; 2]| {
            let text = format!(
                "adjustment = [{{ student = 'ada', mark = {ada}, reason = 'Example' }},
                               {{ student = 'bob', mark = {bob}, reason = 'Example' }}]"
            );
            fixture.write("class/adjustments.toml", &text);
        };
        adjust([15, 10]);
        add(
            &fixture,
            &format!("scale = 20\n{RULES}"),
            "a",
            "",
            &[("ada", 15), ("bob", 15)],
        );
        adjust(marks);
        let command = Command {
            course: Some(format!("scale = 100\n{RULES}")),
            assignment: Some("a"),
            confirm,
            ..Command::named("rescore")
        };
        let result = fixture.run(&command, &BTreeMap::new(), None).0;
        match expected {
            Ok(grades) => assert_eq!(result.map(|()| fixture.grades()).unwrap(), grades),
            Err(text) => assert!(result.unwrap_err().to_string().contains(text), "{text}"),
        }
    }
}
