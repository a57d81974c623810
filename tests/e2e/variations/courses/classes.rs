//! A class follows its assignment and Moodle's groups. All students here are invented examples.

use std::fs;

use super::{Example, MANIFEST, RUBRIC, course};

const RIGHT: &str = "pub fn one() -> u8 { 1 }\n";
const WRONG: &str = "pub fn one() -> u8 { 2 }\n";

/// Returns a course with the exercises `lists` and `maps`, which have one test each.
fn two_exercises() -> Example {
    let test = "#[test]\nfn is_one() { assert_eq!(lists::one(), 1); }\n";
    let example = course("", &[("src/lib.rs", RIGHT), ("tests/one.rs", test)]);
    for (path, text) in [
        ("rubrics/maps.toml", RUBRIC),
        (
            "exercises/maps/exercise.toml",
            "id = 'lists'\ntitle = 'Maps'\nsummary = 'An example'\nentry = 'src/lib.rs'\n",
        ),
        ("exercises/maps/statement.md", "# Maps\n\n{{points}}\n"),
        ("reference/maps/Cargo.toml", MANIFEST),
        ("reference/maps/src/lib.rs", RIGHT),
        ("reference/maps/tests/one.rs", test),
        ("templates/maps/Cargo.toml", MANIFEST),
        ("templates/maps/src/lib.rs", ""),
    ] {
        example.write("course", &[(path, &text.replace("lists", "maps"))]);
    }
    example
}

fn assign(example: &Example, exercises: &str) {
    let rules = format!(
        "pass_mark = 50\ntime_zone = 'UTC'\nletter = [{{ letter = 'A', from = 0 }}]\n\
         penalties = {{ warning = {{ each = 0, cap = 0 }}, missing_docs = {{ each = 0, cap = 0 }} }}\n\
         assignment = [{{ name = 'hw', exercises = [{exercises}] }}]\n"
    );
    example.write("course", &[("rubrics/course.toml", &rules)]);
}

/// Returns the ID, the status, the mark and the number of attempts of each student.
fn grades(example: &Example) -> Vec<String> {
    let path = example.path().join("class/grades.csv");
    let mut reader = csv::Reader::from_path(path).expect("the class has grades");
    let mut lines = Vec::new();
    for row in reader.deserialize::<std::collections::BTreeMap<String, String>>() {
        let row = row.expect("it is valid CSV");
        let cells = ["id", "status", "mark", "attempts"].map(|column| row[column].as_str());
        lines.push(cells.join("|"));
    }
    lines
}

#[test]
fn exercises_are_added_to_a_graded_assignment_and_removed() {
    let example = two_exercises();
    for student in ["in/ada", "in/bob"] {
        let files = [("lists/src/lib.rs", RIGHT), ("maps/src/lib.rs", WRONG)];
        example.write(student, &files);
    }
    assign(&example, "'lists'");
    example.run("cohort in -o class --assignment hw").expect(0);

    assign(&example, "'lists', 'maps'");
    let error = example.run("rescore class --apply").expect(2).stderr;
    assert!(error.contains("maps is now part of"), "{error}");

    fs::remove_dir_all(example.path().join("in/bob")).unwrap();
    let only_lists = ["ada|graded|100.00|1", "bob|graded|100.00|1"];
    example.run("cohort in -o class").expect(2);
    assert_eq!(grades(&example), only_lists);
    example.run("cohort in -o class --confirm").expect(70);
    assert_eq!(grades(&example), ["ada|graded|50.00|1", "bob|pending||1"]);

    assign(&example, "'lists'");
    example.run("cohort -o class").expect(2);
    assert_eq!(grades(&example)[0], "ada|graded|50.00|1");
    example.run("rescore class --apply").expect(0);
    assert_eq!(grades(&example), only_lists);

    // Exercises that were named stay as they are.
    assign(&example, "'lists', 'maps'");
    example.run("cohort -o class -e lists --confirm").expect(0);
    example.run("cohort in -o class").expect(0);
    assert_eq!(grades(&example), only_lists);
}

#[test]
fn a_forgotten_assignment_stops_the_run() {
    let example = two_exercises();
    assign(&example, "'lists'");
    example.write("in/ada", &[("lists/src/lib.rs", RIGHT)]);

    let output = example.run("cohort in -o class").expect(2).stderr;
    assert!(output.contains("no work on maps"), "{output}");
    assert!(output.contains("`--assignment`"), "{output}");

    let advised = "cohort in -o class --assignment hw";
    let output = example.run(advised).expect(0).stdout;
    assert!(output.contains("Nothing needs attention"), "{output}");
    assert_eq!(grades(&example), ["ada|graded|100.00|1"]);
}

#[test]
fn an_edit_that_would_reveal_a_secret_test_waits() {
    let open = "#[test]\nfn is_small() { assert!(lists::one() < 9); }\n";
    let secret = "#[test]\nfn is_one() { assert_eq!(lists::one(), 1, \"Example-Secret\"); }\n";
    let setting = "[tests]\nsecret = ['tests/more.rs']\n";
    let reference = [
        ("src/lib.rs", RIGHT),
        ("tests/open.rs", open),
        ("tests/more.rs", secret),
    ];
    let example = course(setting, &reference);
    let read = |path: &str| fs::read_to_string(example.path().join(path)).unwrap();
    let shows_secret = || read("class/reports/ada.html").contains("Example-Secret");

    example.write("in/ada", &[("lists/src/lib.rs", WRONG)]);
    example.run("cohort in -o class").expect(0);
    assert!(!shows_secret());

    let path = "course/exercises/lists/exercise.toml";
    example.write("", &[(path, &read(path).replace(setting, ""))]);
    let error = example.run("cohort in -o class").expect(2).stderr;
    assert!(error.contains("Reports would also show lists"), "{error}");
    assert!(!shows_secret());

    example.run("cohort in -o class --confirm").expect(0);
    assert!(shows_secret());
    assert_eq!(grades(&example), ["ada|graded|50.00|1"]);
}

#[test]
fn a_class_names_an_upload_for_another_assignment() {
    let example = two_exercises();
    assign(&example, "'lists'");
    example.write("in/ada", &[("lists/src/lib.rs", RIGHT)]);
    example.write("in/bob", &[("maps/src/lib.rs", RIGHT)]);

    let output = example
        .run("cohort in -o class --assignment hw")
        .expect(0)
        .stdout;
    assert!(output.contains("empty: bob"), "{output}");
}

#[test]
fn newer_worksheet_moves_a_student_without_a_download() {
    let example = two_exercises();
    assign(&example, "'lists'");
    example.write(
        "in",
        &[
            ("Red_1_assignsubmission_file/lists/src/lib.rs", RIGHT),
            ("Blue_2_assignsubmission_file/lists/src/lib.rs", WRONG),
        ],
    );
    let write_worksheet = |group_of_bob: &str| {
        let mut text = "Identifier,Full name,Email address,Status,Group,Grade,Maximum grade,\
                        Last modified (grade)\n"
            .to_owned();
        for (number, name, group) in [(11, "ada", "Red"), (12, "bob", group_of_bob)] {
            text += &format!(
                "Participant {number},{name} Example,{name}@example.org,Submitted for grading,{group},,20,-\n"
            );
        }
        example.write("", &[("sheet.csv", &text)]);
    };

    let roster = "id,email\nada,ada@example.org\nbob,bob@example.org\n";
    example.write("", &[("roster.csv", roster)]);
    write_worksheet("Red");
    let first =
        "cohort in -o class --assignment hw --roster roster.csv --moodle-worksheet sheet.csv";
    example.run(first).expect(0);

    write_worksheet("Blue");
    let second = "rescore class --apply --confirm --moodle-worksheet sheet.csv";
    example.run(second).expect(0);
    assert_eq!(
        grades(&example),
        ["ada|graded|100.00|1", "bob|graded|0.00|1"]
    );
}
