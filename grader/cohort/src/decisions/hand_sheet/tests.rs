//! Reads and extends the sheets of example students.

use super::*;
use crate::{Attempt, StudentId};

const HEADER: &str = "id,team,attempt,ex00/design (max 20),ex00/design comment\n";

fn students() -> Vec<Student> {
    let mut students = Vec::new();
    for (id, team) in [
        ("007", ""),
        ("ada", "none"),
        ("bob", "=red"),
        ("cy", "=red"),
    ] {
        students.push(Student {
            id: StudentId::new(id),
            team: team.to_owned(),
            attempts: vec![Attempt::of(0), Attempt::of(1)],
            ..Student::default()
        });
    }
    students
}

/// Parses a sheet for these criteria of `ex00`, each of 20 points. Fails with the messages.
fn parse(text: &str, criterion_ids: &[&str]) -> Result<HandSheet, Vec<String>> {
    let mut criteria = Vec::new();
    for id in criterion_ids {
        criteria.push(ManualCriterion {
            name: format!("ex00/{id}"),
            exercise: "ex00".parse().unwrap(),
            id: id.parse().unwrap(),
            title: String::new(),
            is_undisclosed: false,
            note: None,
            deductions: Vec::new(),
            maximum: Points::from_hundredths(2000),
        });
    }

    let students = students();
    let describe = |problems: &[Problem]| Vec::from_iter(problems.iter().map(Problem::to_string));
    let sheet = parse::parse(text, criteria, &Vec::from_iter(&students))
        .map_err(|problems| describe(&problems))?;

    let mut mistakes = Vec::new();
    for row in sheet.rows() {
        mistakes.extend(describe(&row.mistakes));
    }
    if mistakes.is_empty() {
        Ok(sheet)
    } else {
        Err(mistakes)
    }
}

fn extend(text: &str, criterion_ids: &[&str]) -> String {
    let parsed = parse(text, criterion_ids).unwrap();
    super::extend(text, &parsed, &students(), 3).unwrap()
}

#[test]
fn new_sheet_has_a_row_per_student_or_team() {
    let text = extend("", &["design"]);
    assert_eq!(
        text,
        "\u{feff}id,team,name (state 3),attempt,ex00/design (max 20),ex00/design comment\n007,,007,,,\nada,,ada,,,\n\
         ,'=red,\"bob, cy\",,,\n"
    );
    assert_eq!(extend(&text, &["design"]), text);
}

#[test]
fn extending_keeps_every_cell_and_the_dialect() {
    let text = "\"marker\";\"ex00/design comment\";\"ID\";\"team\";\"ex00/design (max 20)\"\r\n\
        me;\"Clear;\r\n\"\"short\"\"\";7;;12,5\r\n;;;;\r\n;;gone;;";
    let longer = extend(text, &["design"]);
    assert_eq!(
        longer.strip_prefix(text),
        Some("\r\n;;ada;;\r\n;;;'=red;\r\n")
    );

    let wider = extend(&longer, &["design", "essay"]);
    assert!(
        wider.contains("(max 20);ex00/essay (max 20);ex00/essay comment\r\nme;"),
        "{wider}"
    );

    let parsed = parse(&wider, &["design"]).unwrap();
    let texts = parsed.rows_of("007")[0]
        .filled_cells
        .iter()
        .map(|cell| &cell.text);
    assert_eq!(Vec::from_iter(texts), ["12.5", "Clear;\n\"short\""]);
}

#[test]
fn bad_cells_are_reported_with_row_and_column() {
    let problem = |rows: &str| {
        parse(&format!("{HEADER}007,,,0,\"a\nb\"\n{rows}"), &["design"])
            .unwrap_err()
            .join("\n")
    };
    for points in [
        "20.01",
        "-1",
        "1e1",
        "NaN",
        "15/20",
        "=5",
        "1.234",
        "\"1,000\"",
        ".",
        "1 0",
        "-",
    ] {
        let text = problem(&format!("ada,,,{points},"));
        assert!(
            text.starts_with("row 3, column D (`ex00/design (max 20)`): invalid points"),
            "{text}"
        );
    }

    for (rows, start) in [
        (
            "adam,,,1,",
            "row 3, column A (`id`): the class has no `adam`",
        ),
        (
            ",blue,,,Good",
            "row 3, column B (`team`): the class has no team `blue`",
        ),
        (",,,1,", "row 3, column B"),
        ("ada,,3,1,", "row 3, column C (`attempt`)"),
        ("ada,,0,1,", "row 3, column C"),
        ("7,,,1,", "row 3, column A (`id`): `007` is in row 2 too"),
        ("ada,,,12,5,", "line 4: more cells"),
        ("ada,,,1,\"Open\nbob,,,2,", "row 3: a quote"),
    ] {
        assert!(problem(rows).starts_with(start), "{}", problem(rows));
    }
    assert_eq!(problem("ada,,,x,\nbob,,,y,").lines().count(), 2);
}

#[test]
fn headings_give_the_maximum_and_the_state() {
    let sheet = parse(
        "id,name (state 2),ex00/design (max 30)\nada,,28",
        &["design"],
    )
    .unwrap();
    let CellKind::Points { stated_maximum, .. } = sheet.rows_of("ada")[0].filled_cells[0].kind
    else {
        panic!("the cell has points");
    };
    assert_eq!(stated_maximum, Some(Points::from_hundredths(3000)));
    assert_eq!(sheet.state_number, Some(2));
    assert!(extend("id,ex00/design (max 10)\nada,", &["design"]).contains("(max 20)"));
    assert!(parse("id,ex00/design,ex00/design\nada,1,2", &["design"]).is_err());
    assert_eq!(
        parse("id,ex00/desing\nada,8", &["design"])
            .unwrap()
            .unused_columns,
        ["ex00/desing"]
    );
}

#[test]
fn name_of_another_student_is_rejected() {
    let check = |row: &str| parse(&format!("id,team,name,ex00/design\n{row},5"), &["design"]);
    for row in ["ada,,Bob", "bob,,cy", ",=red,ada", "ada,,\"bob, cy\""] {
        let problems = check(row).unwrap_err();
        assert!(
            problems[0].starts_with("row 2, column C (`name`)"),
            "{problems:?}"
        );
    }
    for row in [
        "ada,,",
        "ada,,Ada Edited",
        "7,,7",
        ",=red,cy",
        "bob,=red,\"bob, cy\"",
    ] {
        assert!(check(row).is_ok(), "{row}");
    }
}

#[test]
fn unquoted_decimal_comma_is_rejected() {
    let check = |cells: &str| parse(&format!("{HEADER}ada,,,{cells}"), &["design"]);
    for cells in ["17,5", "0,25"] {
        let problems = check(cells).unwrap_err();
        assert!(problems[0].starts_with("row 2, column D"), "{problems:?}");
    }
    for cells in ["\"17,5\",", "17.0,5", "17,5 tests", "17,404", ",5"] {
        assert!(check(cells).is_ok(), "{cells}");
    }
    assert!(parse("id;ex00/design;ex00/design comment\nada;17;5", &["design"]).is_ok());
}

#[test]
fn spelling_and_order_do_not_change_the_values() {
    let values = |text: &str| {
        let sheet = parse(text, &["design"]).unwrap();
        sheet.values(&crate::ClassState::default())
    };
    let original = values(&format!(
        "{HEADER}007,,1,12.5,\nada,,,3,\"A\nB\"\n,'=red,,0,"
    ));
    assert_eq!(original.len(), 4);

    for respelled in [
        format!("{HEADER},=RED,,0.00,\nAda,,,03,\" A\r\nB \"\n7.0,,1.0,\"12,50\","),
        "\u{feff}EX00/Design Comment;team;ex00/design;ID\r\n;=red;0;\r\n;;12,5;7\r\n\"A\nB\";;3;ada".to_owned(),
    ] {
        assert_eq!(values(&respelled), original, "{respelled}");
    }
}
