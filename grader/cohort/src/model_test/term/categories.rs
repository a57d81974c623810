//! Terms with categories and external marks, and terms over classes that are in doubt.

use std::path::Path;

use super::{COURSE, Fixture, Term, combine, grade, open, read_catalog};
use crate::{CohortError, Concern};
use moulinette_course::Course;

const RULES: &str = "pass_mark = 50\nletter = [{ letter = 'A', from = 0 }]
    term.category = [{ name = 'labs', weight = 40, drop_lowest = 1 }, { name = 'exams', weight = 60 }]
    term.external = [{ name = 'final', out_of = 60, category = 'exams' }]
    assignment = [{ name = 'a', exercises = ['ex'], category = 'labs' },
                  { name = 'b', exercises = ['ex'], category = 'labs' }]";

/// Combines `classes` and a file of marks with this `text`.
fn with_marks(classes: &[Fixture], text: &str) -> Result<Fixture, CohortError> {
    let output = Fixture::new();
    output.write("marks.csv", text);
    let mut paths = vec![output.path("marks.csv")];
    paths.extend(classes.iter().map(|class| class.path("class")));

    let term = Term::open(&paths, &COURSE, &COURSE, &|course, _| {
        Ok(read_catalog(course).as_ref().clone())
    })?;
    term.publish(&mut term.totals()?, &output.path("class"))?;
    Ok(output)
}

/// Returns the texts of the remarks of one kind.
fn remarks(term: &Term, concern: Concern) -> String {
    let attention = term.totals().unwrap().attention.into_keys();
    attention
        .filter(|it| it.concern == concern)
        .map(|it| it.text)
        .collect()
}

#[test]
fn external_marks_count_in_their_category() {
    let roster = "id,email\nada,\nbob,bob@example.org\ncy,\n";
    let uploads = [("ada", 15), ("bob", 15), ("cy", 15)];
    let classes = [
        grade(RULES, "a", roster, &uploads),
        grade(RULES, "b", roster, &[("ada", 3)]),
    ];

    let marks = "id;email;final\nada;;45,5\n;bob@example.org;absent\ncy;;excused\nzoe;;60\n";
    let term = with_marks(&classes, marks).unwrap();
    assert_eq!(
        term.columns(&["mark", "final", "labs (mean)", "dropped"]),
        [
            "85.50 75.83 100.00 b",
            "40.00 0.00 100.00 b",
            "100.00  100.00 b"
        ]
    );
    assert!(term.read("class/index.html").contains("the row of zoe"));
    let statement = term.read("class/statements/ada.html");
    for text in [
        "45.5 of 60",
        "(40 × 100.00 + 60 × 75.83) ÷ (40 + 60) = 85.50",
    ] {
        assert!(statement.contains(text), "{text}: {statement}");
    }
}

#[test]
fn unusable_external_mark_is_pending_for_that_student() {
    let classes = [grade(RULES, "a", "", &[("ada", 15), ("bob", 15)])];
    for row in [
        "",
        "ada,",
        "ada,61",
        "ada,-1",
        "ada,1 5",
        "ada,1.2.3",
        "ada,ill",
        "eve,30",
        "ada,30\nada,40",
        "ada,45,5",
        ",30",
    ] {
        let term = with_marks(&classes, &format!("id,mark\nbob,30\n{row}")).unwrap();
        assert_eq!(
            term.columns(&["status", "mark"]),
            ["pending ", "graded 70.00"],
            "{row}"
        );
    }
    assert!(with_marks(&classes, "id,points\nada,30").is_err());
    assert!(with_marks(&classes, "id,final,Final\nada,1,60").is_err());
}

#[test]
fn student_without_a_row_is_told_of_rows_that_fit_nobody() {
    let classes = [grade(RULES, "a", "", &[("ada", 15), ("bob", 15)])];
    let read_page = |marks: &str| {
        with_marks(&classes, marks)
            .unwrap()
            .read("class/index.html")
    };

    let other_id = read_page("id,mark\nbob,30\nlovelace,30");
    assert!(other_id.contains("but the row of lovelace fits nobody"));

    let no_row = read_page("id,mark\nbob,30");
    assert!(no_row.contains("has no row for this student; add one"));
}

#[test]
fn missing_parts_of_a_term_are_named() {
    let term = open([&grade(RULES, "a", "", &[("ada", 15)])]).unwrap();
    let ignored = remarks(&term, Concern::Ignored);
    for text in ["b: no class", "final: no CSV file", "`exams` has no marks"] {
        assert!(ignored.contains(text), "{ignored}");
    }

    let rules = RULES.replacen(", category = 'labs'", "", 1);
    let error = open([&grade(&rules, "a", "", &[("ada", 15)])])
        .err()
        .unwrap();
    assert!(error.to_string().contains("none of the term's categories"));
}

#[test]
fn drop_among_unequal_weights_is_warned_of() {
    for (weight, is_warned_of) in [(1, false), (9, true)] {
        let rules = RULES.replace("'b',", &format!("'b', weight = {weight},"));
        let classes = ["a", "b"].map(|name| grade(&rules, name, "", &[("ada", 15)]));
        let warning = remarks(&open(&classes).unwrap(), Concern::Conflict);
        assert_eq!(warning.contains("`drop_lowest`"), is_warned_of);
    }
}

#[test]
fn class_that_lags_behind_the_course_is_pending() {
    let class = grade(RULES, "a", "", &[("ada", 15)]);
    let pending = |edited: &Course, has_other_checks: bool| {
        let term = Term::open(&[class.path("class")], &COURSE, edited, &|course, _| {
            let mut catalog = read_catalog(course).as_ref().clone();
            for package in catalog.packages.values_mut().filter(|_| has_other_checks) {
                package.key.push('0');
            }
            Ok(catalog)
        });
        remarks(&term.unwrap(), Concern::Pending)
    };
    assert_eq!(pending(&COURSE, false), "");
    assert!(pending(&COURSE, true).contains("other checks"));

    let rubric = class.read("class/applied-rubrics/ex.toml");
    for (name, text, expected) in [
        (
            "ex.toml",
            format!("{rubric}'spec/b' = 'Unclear'"),
            "void.spec/b",
        ),
        (
            "course.toml",
            RULES.replacen("['ex']", "['ex', 'more']", 1),
            "other exercises",
        ),
        (
            "course.toml",
            RULES
                .replacen("['ex']", "['ex', 'more']", 1)
                .replace("= 50", "= 60"),
            "50 -> 60`; give the whole download",
        ),
    ] {
        let mut edited = COURSE.clone();
        edited.offer_rubric(name, &text, Path::new("edited").join(name));
        assert!(pending(&edited, false).contains(expected), "{name}");
    }
}

#[test]
fn doubts_of_a_class_reach_the_term() {
    let rules = format!("late.due = 2027-01-10T12:00:00Z\n{RULES}");
    let sheet = "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)
        Participant 1,Ada Example,Submitted for grading,,20,-\nParticipant 2,Bob Example,Reopened,,20,-";
    let term = combine([&grade(&rules, "a", sheet, &[("1", 15)])]).unwrap();
    assert_eq!(
        term.columns(&["status", "attention"]),
        ["graded time", "pending pending"]
    );
}

#[test]
fn term_advises_only_the_classes_that_a_change_concerns() {
    let dated = |due: &str| format!("late = {{}}\n{RULES}").replace("'a',", &format!("'a', {due}"));
    let rules = dated("due = 2027-01-10T12:00:00Z,");
    let classes = ["a", "b"].map(|name| grade(&rules, name, "", &[("ada", 15)]));
    let dirs = classes.each_ref().map(|class| class.path("class"));

    for (due, ending) in [
        ("due = 2027-01-12T12:00:00Z,", "--apply`"),
        ("", "--confirm`"),
    ] {
        let mut edited = COURSE.clone();
        edited.offer_rubric("course.toml", &dated(due), Path::new("course.toml").into());
        let term = Term::open(&dirs, &COURSE, &edited, &|course, _| {
            Ok(read_catalog(course).as_ref().clone())
        });

        let pending = remarks(&term.unwrap(), Concern::Pending);
        assert_eq!(pending.matches("do not reflect").count(), 1, "{pending}");
        assert!(
            pending.starts_with("a: ") && pending.ends_with(ending),
            "{pending}"
        );
    }
}
