//! `rubric check`, the course's scale and withheld results, through the command line.

use std::fs;
use std::path::Path;

use crate::support::{Sample, assert_contains, copy, run, scratch};

/// Writes `r/course.toml`: the shipped one, between `top` and `bottom`.
fn write_course(root: &Path, top: &str, bottom: &str) {
    let shipped =
        fs::read_to_string(crate::support::rubric_path("course.toml")).expect("the file exists");
    fs::create_dir_all(root.join("r")).expect("a folder can be made");
    fs::write(
        root.join("r/course.toml"),
        [top, &shipped, bottom].join("\n"),
    )
    .expect("a file can be written");
}

#[track_caller]
fn assert_contains_all(text: &str, parts: &[&str]) {
    for part in parts {
        assert_contains(text, part);
    }
}

const ASSIGNMENTS: &str =
    "[[assignment]]\nname = 'hw'\nexercises = ['ex00']\nrelease = 2027-01-18\ndue = 2027-01-31
    [[assignment]]\nname = 'resit'\nexercises = ['ex00', 'ex01']\ndue = 2027-06-30T12:00:00";

#[test]
fn rubric_check_gives_the_compile_penalty_on_the_scale() {
    let scratch = scratch();
    write_course(scratch.path(), "scale = 20", "");

    let output = run(scratch.path(), "rubric check r").expect(0).stdout;
    assert_contains(&output, "costs its function, and 2 of 20 points");
}

#[test]
fn rubric_check_lists_files_dates_and_worthless_checks() {
    let scratch = scratch();
    let root = scratch.path();
    write_course(root, "", ASSIGNMENTS);
    let rubric =
        "exercise = 'ex00'\n[[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 100\nchecks = ['*']
        weights = { 'spec/test_merge' = 0.001 }
        [budget_limits]
        'budget/compare-growth' = 2
        'budget/merge-growth' = 2
        'budget/compare-allocations' = 9";
    for file in ["r/ex00.toml", "r/ex01.toml.txt"] {
        fs::write(root.join(file), rubric).unwrap();
    }
    let checked = run(root, "rubric check r").expect(0);
    assert_contains_all(
        &checked.stderr,
        &["1 check worth 0.00 points: spec/test_merge"],
    );
    assert_contains_all(
        &checked.stdout,
        &[
            "Read: r/course.toml, r/ex00.toml\nIgnored: r/ex01.toml.txt\n",
            "`hw`: release 2027-01-18 00:00:00 +01:00; due 2027-01-31",
            "`resit`: due 2027-06-30 12:00:00 +02:00",
            "depends on `--assignment` in ex00",
        ],
    );

    write_course(
        root,
        "",
        "[[assignment]]\nname = 'hw'\nexercises = ['ex111']",
    );
    let checked = run(root, "rubric check r --assignment sample").expect(3);
    assert_contains_all(
        &checked.stderr,
        &["no exercise `ex111`", "did you mean `ex11`"],
    );
}

#[test]
fn lateness_is_not_assessed_against_a_guessed_assignment() {
    let scratch = scratch();
    let root = scratch.path();
    write_course(root, "", ASSIGNMENTS);
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &root.join("in/ada/ex00"),
    );
    fs::write(
        root.join("roster.csv"),
        "id,submitted_at\nada,2027-03-01T00:00:00Z\n",
    )
    .unwrap();
    for arguments in [
        "grade in/ada --submitted-at 2027-03-01T00:00:00Z",
        "cohort in --output class --roster roster.csv",
    ] {
        let refused = run(root, &format!("{arguments} -e ex00 --rubrics r")).expect(2);
        assert_contains_all(
            &refused.stderr,
            &["`hw`, `resit`; choose one with `--assignment`"],
        );
    }
}

#[test]
fn a_class_is_marked_out_of_20_and_hidden_results_wait_for_the_due_date() {
    let scratch = scratch();
    let root = scratch.path();
    let read = |file: &str| fs::read_to_string(root.join(file)).unwrap();
    let settings = "scale = 20\nhidden_results = 'after-due'";
    write_course(
        root,
        settings,
        "[[assignment]]\nname = 'hw'\nexercises = ['ex00']\ndue = 2999-01-31",
    );
    let capped = Sample::named("ex00", "merge-forgets-local-tick");
    copy(&capped.directory(), &root.join("in/ada/ex00"));

    // The cap turns 82 points into 49.98, which is rounded up to a pass out of 20.
    let rubric = fs::read_to_string(crate::support::rubric_path("ex00.toml")).unwrap();
    fs::write(
        root.join("r/ex00.toml"),
        format!("critical_cap = 60.95\n{rubric}"),
    )
    .unwrap();

    let shown = run(root, "rubric show ex00 --rubrics r").expect(0).stdout;
    assert_contains_all(&shown, &["Marked out of 12.19 if"]);

    let grade = "grade in/ada -e ex00 --rubrics r --fail-on-critical --format json --report gradescope=results.json";
    // The critical checks are withheld, so the gate has nothing to judge.
    let shown = run(root, grade).expect(70).stdout;
    assert!(shown.contains("\"withheld_until\"") && !shown.contains("hidden/"));
    assert_contains_all(
        &read("results.json"),
        &["\"score\": 10.0", "after_due_date"],
    );
    let shown = run(
        root,
        &format!("{grade} --submitted-at 2999-02-01T00:00:00Z"),
    )
    .expect(1);
    assert!(shown.stdout.contains("hidden/"));

    let book = "Student,ID,SIS Login ID,Section,Lab (1)\nPoints Possible,,,,100\nAda,7,ada,A,\n";
    fs::write(root.join("book.csv"), book).unwrap();
    let cohort = "cohort in --output class -e ex00 --rubrics r --canvas-gradebook book.csv";
    assert_contains_all(&run(root, cohort).expect(0).stdout, &["withheld: ada"]);
    assert_contains_all(&read("class/grades.csv"), &["graded,10.00,,E,true,10.00,"]);
    assert_contains_all(&read("class/canvas-gradebook.csv"), &[",50.00"]);
    assert!(!read("class/reports/ada.html").contains("hidden/"));

    write_course(
        root,
        settings,
        "[[assignment]]\nname = 'hw'\nexercises = ['ex00']\ndue = 2001-01-31",
    );
    let adjustment = "[[adjustment]]\nstudent = 'ada'\nmark = 75\nreason = 'Oral exam'";
    fs::write(root.join("class/adjustments.toml"), adjustment).unwrap();
    let rescore = "rescore class --rubrics r --apply";
    assert_contains_all(&run(root, rescore).expect(2).stderr, &["from 0 to 20"]);
    fs::write(
        root.join("class/adjustments.toml"),
        adjustment.replace("75", "15"),
    )
    .unwrap();
    run(root, rescore).expect(0);
    assert_contains_all(
        &read("class/reports/ada.html"),
        &["hidden/", "15.00 / 20, letter C"],
    );
}

#[test]
fn rubric_check_explains_caps_and_warns_of_a_budget_without_needs() {
    let folder = scratch();
    let rubric = fs::read_to_string(crate::support::rubric_path("ex00.toml")).unwrap();
    let rubric = rubric.replace(
        r#"merge-growth" = ["hidden/merge_handles_nodes_missing_from_one_clock"]"#,
        r#"merge-growth" = []"#,
    );
    let rubric = rubric.replace(
        r#""spec/test_causal_chain" = 4"#,
        r#""hidden/happened_before_follows*" = 0"#,
    );
    let rubric = rubric.replace(
        r#"critical = ["I1"]"#,
        r#"critical = ["I1", "hidden/happened_before_follows*"]"#,
    );
    let edited = format!("critical_cap = 40\n{rubric}");
    fs::write(folder.path().join("ex00.toml"), edited).unwrap();

    let checked = run(folder.path(), "rubric check .").expect(0);
    assert_contains_all(
        &checked.stderr,
        &[
            "`budget/merge-growth` of ex00 needs no check",
            "caps nothing: hidden/happened_before_follows_the_causal_history",
        ],
    );
    assert!(checked.stdout.lines().count() <= 6, "{}", checked.stdout);
    assert_contains_all(
        &checked.stdout,
        &[
            "In ex00, work that fails a critical check is marked out of 40, and cannot pass",
            "In 29 exercises, work that fails a critical check is marked out of 80, and passes with 62.5 of 100",
        ],
    );
}
