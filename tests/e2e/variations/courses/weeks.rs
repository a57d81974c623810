//! One crate that grows over the term, and uploads of only the student's files.

use std::fs;

use super::handouts::{cargo_test, search, student};
use super::{Example, Files, MANIFEST, course};

const ROOT: &str = "pub mod one;\npub mod two;\n";
const ONE: &str = "mod task;\npub use task::*;
#[cfg(test)]\nmod tests {\n    #[test]\n    fn unit_doubles() { assert_eq!(super::double(1), 2); }\n}\n";
const TWO: &str = "mod task;\npub use task::*;
#[cfg(test)]\nmod tests {\n    #[test]\n    fn later_unit() { assert_eq!(super::triple(1), 3); }\n}\n";
const DOUBLE: &str = "pub fn double(n: u32) -> u32 { n * 2 }\n";
const TRIPLE: &str = "pub fn triple(n: u32) -> u32 { n * 3 }\n";
const FIRST_TESTS: &str = "#[test]\nfn doubles() { assert_eq!(lists::one::double(4), 8); }\n";
const LATER_TESTS: &str = "const _: fn(u32) -> u32 = lists::two::triple;
#[test]\nfn later_triples() { assert_eq!(lists::two::triple(4), 12); }\n";

const SETTINGS: &str = "pass_mark = 50
time_zone = 'UTC'
letter = [{ letter = 'A', from = 0 }]
late = { grace_minutes = 0, percent_per_day = 10, max_days = 9, floor = 0 }

[[assignment]]
name = 'w1'
exercises = ['lists']
tests.lists = ['tests/first.rs', 'one']
due = 2020-01-10

[[assignment]]
name = 'w2'
exercises = ['lists']
tests.lists = ['second', 'src/two/']
release = 2999-01-01
";

/// Returns a course of two weeks, whose starter has all integration tests and nothing of week 2.
fn two_weeks() -> Example {
    let tests: Files<'_> = &[
        ("src/lib.rs", ROOT),
        ("tests/first.rs", FIRST_TESTS),
        ("tests/second.rs", LATER_TESTS),
    ];
    let example = course("", tests);
    example.write(
        "course/reference/lists/src",
        &[
            ("one/mod.rs", ONE),
            ("one/task.rs", DOUBLE),
            ("two/mod.rs", TWO),
            ("two/task.rs", TRIPLE),
        ],
    );

    example.write("course/templates/lists", tests);
    example.write(
        "course/templates/lists/src",
        &[
            ("one/mod.rs", "mod task;\npub use task::*;\n"),
            ("one/task.rs", "pub fn double(_: u32) -> u32 { 0 }\n"),
            ("two/mod.rs", "mod task;\n"),
            ("two/task.rs", "// To do.\n"),
        ],
    );
    example.write("course", &[("rubrics/course.toml", SETTINGS)]);
    example
}

#[test]
#[ignore = "writes a handout, and runs cargo"]
fn a_week_counts_and_publishes_only_its_own_tests() {
    let example = two_weeks();
    example.write(
        "work/lists",
        &[
            ("Cargo.toml", MANIFEST),
            ("src/lib.rs", "pub mod one;\n"),
            ("src/one.rs", DOUBLE),
        ],
    );

    let first = example.card("work --assignment w1");
    first.assert_verdicts("doubles=passed one::tests::unit_doubles=passed");
    assert_eq!(first.0["mark"], 100.0);
    example
        .card("work --assignment w2")
        .assert_verdicts("later_triples=not_compiled two::tests::later_unit=not_compiled");
    assert_eq!(example.card("work -e lists").0["mark"], 50.0);

    let released = example.card("work/lists").0;
    assert_eq!(released["mark"], 100.0);
    assert!(released["notes"].to_string().contains("the tests of w2"));

    let checked = example.run("rubric check").expect(0).stdout;
    assert!(checked.contains("counts 2 of its 4 checks"), "{checked}");
    let verified = example.run("verify --assignment w1").expect(0).stdout;
    assert!(verified.contains("in `w1` valid: 2 checks"), "{verified}");

    example.run("handout handout --assignment w1").expect(0);
    for test in ["later_triples", "later_unit"] {
        assert_eq!(search(&example, "handout/course", test), "");
    }
    let in_handout = student(&example, "grade work --assignment w1 --format json");
    assert_eq!(in_handout.expect(0).json()["mark"], 100.0);
    let refused = student(&example, "grade work --assignment w2").expect(2);
    assert!(
        refused
            .stderr
            .contains("lacks the tests of assignment `w2`")
    );

    // The second week adds its tests to the same copy.
    student(&example, "init copy --assignment w1").expect(0);
    example.write("copy/lists/src", &[("one/task.rs", DOUBLE)]);
    cargo_test(&example.path().join("copy/lists")).expect(0);
    example.run("init copy --assignment w2").expect(0);
    assert_eq!(
        search(&example, "copy/lists/tests", "fn ").lines().count(),
        2
    );
}

#[test]
fn only_tests_that_belong_to_no_released_week_are_left_out() {
    const FIRST: &str = "tests.lists = ['tests/first.rs']";
    const SECOND: &str = "tests.lists = ['tests/second.rs']";
    const BOTH: &str = "tests.lists = ['tests/first.rs', 'tests/second.rs']";
    const WHOLE: &str = "";

    let example = two_weeks();
    let (general, _) = SETTINGS.split_once("[[assignment]]").unwrap();
    let released_dates = ["", "due = 2999-01-01", "release = 2020-01-01"];
    // The tests of the released week, those of the later week, and whether `second.rs` is released.
    let selections = [
        (FIRST, SECOND, false),
        (FIRST, BOTH, false),
        (FIRST, WHOLE, false),
        (WHOLE, SECOND, true),
    ];

    for (row, dates) in released_dates.iter().enumerate() {
        for (column, (released, later, has_second)) in selections.iter().enumerate() {
            let settings = format!(
                "{general}
                [[assignment]]\nname = 'w1'\nexercises = ['lists']\n{released}\n{dates}
                [[assignment]]\nname = 'w2'\nexercises = ['lists']\n{later}\nrelease = 2999-01-01"
            );
            example.write("course", &[("rubrics/course.toml", &settings)]);

            let copy = format!("copy-{row}-{column}");
            let init = example.run(&format!("init {copy}"));
            if dates.is_empty() && *released == WHOLE {
                // A week that has neither dates nor tests of its own yields to the release date.
                assert!(init.expect(2).stderr.contains("no exercise is released"));
                continue;
            }

            init.expect(0);
            let tests = search(&example, &format!("{copy}/lists/tests"), "fn ");
            assert!(tests.contains("first.rs"), "{settings}\n{tests}");
            assert_eq!(tests.contains("second.rs"), *has_second, "{settings}");
        }
    }
}

#[test]
fn work_of_a_first_week_without_dates_gets_full_marks() {
    let example = two_weeks();
    let undated = SETTINGS.replace("due = 2020-01-10\n", "");
    example.write("course", &[("rubrics/course.toml", &undated)]);
    let work = [
        ("Cargo.toml", MANIFEST),
        ("src/lib.rs", "pub mod one;\n"),
        ("src/one.rs", DOUBLE),
    ];
    example.write("work/lists", &work);

    for folder in ["work", "work/lists"] {
        let card = example.card(folder).0;
        assert_eq!(card["mark"], 100.0);
        assert!(card["notes"].to_string().contains("the tests of w2"));
    }
}

#[test]
fn a_selection_of_nothing_is_an_error_with_a_suggestion() {
    let example = two_weeks();
    let mistyped = SETTINGS.replace("tests/first.rs", "tests/frist.rs");
    example.write("course", &[("rubrics/course.toml", &mistyped)]);

    let error = example.run("list").expect(3).stderr;
    assert!(error.contains("selects no graded test"), "{error}");
    assert!(error.contains("did you mean `tests/first.rs`?"), "{error}");
}

#[test]
fn loose_files_are_laid_over_the_starter_in_a_class() {
    let example = two_weeks();
    example.write(
        "download",
        &[
            ("ada_101_9001_task.rs", DOUBLE),
            ("bob_102_9002_task.rs", &DOUBLE.replace("* 2", "+ 1")),
        ],
    );
    let roster =
        "id,lms_id,submitted_at\nada,101,2020-01-11T12:00:00Z\nbob,102,2020-01-09T12:00:00Z\n";
    example.write("", &[("roster.csv", roster)]);

    let cohort = "cohort download --assignment w1 --roster roster.csv --output class";
    example.run(cohort).expect(0);
    let read = |path: &str| fs::read_to_string(example.path().join(path)).expect("it exists");
    let grades = read("class/grades.csv");
    assert!(
        grades.contains("90.00") && grades.contains("50.00"),
        "{grades}"
    );
    let card = read("class/scorecards/ada.json");
    assert!(card.contains("`task.rs` -> `src/one/task.rs`"), "{card}");

    // A starter that has grown makes no new attempt of the same upload.
    example.write(
        "course/templates/lists",
        &[("src/two/task.rs", "// More.\n")],
    );
    example.run(cohort).expect(0);
    example.run("rescore class --apply").expect(0);
    assert_eq!(read("class/grades.csv"), grades);

    // Without an assignment, nothing says which `task.rs` this is.
    example.write("loose", &[("task.rs", DOUBLE)]);
    let ambiguous = example.card("loose -e lists").0;
    assert_eq!(ambiguous["exercises"][0]["state"], "refused");

    // Cached results do not outlast a change to the starter's code.
    assert_eq!(example.card("loose --assignment w1").0["mark"], 100.0);
    example.write("course/templates/lists", &[("src/one/mod.rs", "")]);
    assert_eq!(example.card("loose --assignment w1").0["mark"], 0.0);
}

#[test]
fn init_for_an_earlier_week_keeps_the_later_tests() {
    let example = two_weeks();
    example.run("init copy --assignment w2").expect(0);

    let warnings = example.run("init copy --assignment w1").expect(0).stderr;

    assert!(warnings.contains("has the tests of `w2`"), "{warnings}");
    assert!(example.path().join("copy/lists/tests/second.rs").exists());
}

#[test]
fn verification_of_one_week_searches_for_the_solution() {
    let example = two_weeks();
    example.write("course/templates/lists", &[("NOTES.md", DOUBLE)]);

    let report = example.run("verify --assignment w1").expect(1).stdout;

    assert!(report.contains("NOTES.md: students would get"), "{report}");
}
