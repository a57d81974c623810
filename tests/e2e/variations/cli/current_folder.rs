//! The files that commands read and write in the current folder without being told.

use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};
use std::process::Command;

use crate::support::{Site, after_shell, assert_contains, cache, copy, finish, repository, run};

const CARD: &str = "scorecard.json";
const GRADE: &str = "grade work example --course course";

/// Returns a folder with a new course in `course`, and a student's starter in `work`.
fn new_course() -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);
    site.run("init work --course course").expect(0);
    site
}

fn copy_of_repository(parts: &str) -> Site {
    let site = Site::new();
    for part in parts.split(' ') {
        copy(&repository().join(part), &site.path(part));
    }
    for name in crate::support::names(&site.path("rubrics")) {
        if crate::support::rubric_path(&name).is_file() {
            crate::support::copy_rubric(&name, &site.path("rubrics"));
        }
    }
    site
}

#[test]
fn the_default_scorecard_has_the_students_view() {
    let site = new_course();
    for option in ["--format json", "--format terminal", "--output other.json"] {
        site.run(&format!("{GRADE} {option}")).expect(0);
        assert!(!site.path(CARD).exists(), "{option}");
    }

    site.run(GRADE).expect(0);
    let outcome = site.run(&format!("{GRADE} --audience instructor --seed 7"));
    assert_contains(&outcome.expect(0).stderr, "with the student's view");
    assert_eq!(site.json(CARD)["audience"], "student");
    assert!(site.json(CARD)["seed"].is_null());
}

#[test]
fn the_default_scorecard_replaces_only_a_plain_scorecard() {
    let site = new_course();
    let assert_kept = |options: &str, status, reason| {
        let before = site.read(CARD);
        let outcome = site.run(&format!("{GRADE}{options}")).expect(status);
        assert_contains(&outcome.stderr, reason);
        assert_eq!(site.read(CARD), before);
        fs::remove_file(site.path(CARD)).unwrap();
    };

    site.run(&format!("{GRADE} --report json=old.json"))
        .expect(0);

    // The starter passes no check, so the gate has nothing to compare.
    assert_kept(" --baseline ./scorecard.json", 70, "is the baseline");
    symlink("old.json", site.path(CARD)).unwrap();
    assert_kept("", 0, "is a link");
    fs::hard_link(site.path("old.json"), site.path(CARD)).unwrap();
    assert_kept("", 0, "is a link");
    site.write(CARD, r#"{"schema": "golf"}"#);
    assert_kept("", 0, "is not a scorecard");

    // Not even root can create a file in `/proc`.
    let mut command = site.command("grade --course");
    command
        .args([site.path("course"), site.path("work")])
        .current_dir("/proc");
    assert_contains(&finish(command).expect(0).stderr, "warning: did not write");
}

#[test]
fn a_run_without_a_mark_leaves_no_earlier_scorecard() {
    let site = new_course();
    site.run(GRADE).expect(0);
    let earlier = site.read(CARD);

    for (arguments, is_kept) in [
        ("grade nobody", false),
        ("grade work --submitted-at never", false),
        ("grade work --baseline missing.json", false),
        ("grade nobody --baseline scorecard.json", true),
        ("grade work --seed x --baseline=./scorecard.json", true),
        ("grade nobody --output other.json", true),
        ("grade nobody --output scorecard.json", false),
        ("grade nobody -f html --report json=scorecard.json", false),
        (
            "grade nobody -o scorecard.json --baseline scorecard.json",
            true,
        ),
        ("grade --help", true),
        ("list --unknown", true),
    ] {
        site.write(CARD, &earlier);
        site.run(&format!("{arguments} --course course"));
        assert_eq!(site.path(CARD).exists(), is_kept, "{arguments}");
    }

    fs::hard_link(site.path(CARD), site.path("ada.json")).unwrap();
    let outcome = site.run("grade nobody --course course");
    assert_contains(&outcome.stderr, "the mark of an earlier grading");
}

#[test]
fn init_extends_an_existing_gitignore_once() {
    let site = new_course();
    site.write("work/.gitignore", "target/");

    for _ in 0..2 {
        site.run("init work --course course").expect(0);
        assert_eq!(
            site.read("work/.gitignore"),
            "target/\nscorecard.json\n/.moulinette/local/\n"
        );
    }
}

#[test]
fn a_folder_of_students_gets_no_mark() {
    let site = new_course();
    copy(&site.path("work"), &site.path("all/ada"));
    copy(&site.path("work"), &site.path("all/bob/homework"));

    for format in ["terminal", "json"] {
        let outcome = site
            .run(&format!("grade all --course course -f {format}"))
            .expect(2);
        assert_contains(&outcome.stderr, "moulinette cohort all");
        assert_eq!(outcome.stdout, "");
    }
}

#[test]
fn reading_commands_use_the_current_course_and_grading_commands_stop() {
    let site = new_course();
    let inside = site.path("course/rubrics");

    run(&inside, "verify").expect(0);
    let listed = run(&inside, "list").expect(0);
    assert!(listed.stdout.contains("\nexample"));
    assert_contains(&listed.stderr, "using the course in");

    for command in ["grade", "watch", "cohort --output class"] {
        let outcome = run(&inside, &format!("{command} ../../work")).expect(2);
        assert_contains(&outcome.stderr, "`--course ..`");
    }

    site.write("course/rubrics/course.toml", "pass_mark = = 70");
    run(&inside, "rubric check").expect(3);
}

#[test]
fn a_course_in_a_students_folder_is_never_built_or_installed() {
    let site = Site::new();
    site.run("new course ada").expect(0);
    let spec = site.read("ada/exercises/example/spec.rs");
    site.write(
        "ada/exercises/example/spec.rs",
        format!("{spec}// {:?}\n", site.path("")),
    );
    let inside = site.path("ada");

    for command in ["list", "show example", "init work"] {
        let outcome = run(&inside, command).expect(2);
        assert_contains(&outcome.stderr, "If that course is yours, add `--course .`");
    }
    assert!(!site.path("ada/work").exists());

    let diagnosis = run(&inside, "doctor").expect(0);
    assert_eq!(diagnosis.stdout, run(&site.path(""), "doctor").stdout);
    run(&inside, "show example --course .").expect(0);
}

#[test]
fn edited_rubrics_in_the_current_folder_are_never_passed_over() {
    let site = new_course();
    copy(&site.path("work"), &site.path("all/ada"));
    site.run("rubric export mine --course course").expect(0);
    site.run("cohort all -o class --course course").expect(0);

    site.write("mine/course.toml", "pass_mark = 96");
    for command in [
        "grade work",
        "watch work",
        "cohort all -o new",
        "cohort all -o class",
        "rescore class",
        "rubric check",
        "rubric show",
        "list",
        "show example",
        "init work",
        "handout handout",
        "verify",
    ] {
        let outcome = site.run(&format!("{command} --course course")).expect(2);
        assert_contains(&outcome.stderr, "Add `--rubrics mine`");
    }
    let inside = run(&site.path("mine"), "rubric check --course ../course");
    assert_contains(&inside.expect(2).stderr, "Add `--rubrics .`");

    for (rubrics, line) in [("mine", "Pass mark: 96"), ("none", "Pass mark: 50")] {
        let checked = site.run(&format!("rubric check --course course --rubrics {rubrics}"));
        assert_contains(&checked.expect(0).stdout, line);
    }

    // A class that has moved on without the edit is not asked again.
    copy(&site.path("work"), &site.path("all/bob"));
    site.run("cohort all -o class --rubrics none").expect(0);
    site.run("rescore class").expect(0);
}

#[test]
fn only_its_owner_can_read_an_instructors_report() {
    let site = new_course();
    let is_private = |file: &str| fs::metadata(site.path(file)).unwrap().mode() & 0o777 == 0o600;
    let grade = |audience: &str| {
        let mut command = after_shell("umask 022", cache());
        command.current_dir(site.path("")).args(GRADE.split(' '));
        command.args(["--audience", audience, "-o", "card.json"]);
        command.args([
            "--report",
            "html=a.html",
            "--report",
            "gradescope=results.json",
        ]);
        finish(command).expect(0);
        ["card.json", "a.html", "results.json"].map(is_private)
    };

    assert_eq!(grade("student"), [false, false, false]);
    assert_eq!(grade("instructor"), [true, true, false]);
}

#[test]
fn the_folder_of_one_exercise_is_not_marked_as_another() {
    let site = Site::new();
    site.write("work/ex00/src/lib.rs", "pub struct VectorClock;");

    for (folder, command) in [
        ("work", "grade ex00 ex01"),
        ("work", "grade ex00/ ex01/ ex02"),
        ("work/ex00", "grade . ex01"),
    ] {
        let outcome = run(&site.path(folder), command).expect(2);
        assert_contains(&outcome.stderr, "is the folder of ex00, not of ex01");
    }
}

#[test]
fn rubric_check_says_what_to_give_in_place_of_a_wrong_argument() {
    let site = new_course();

    for (argument, advice) in [
        (".", "`--course .`"),
        ("example", "or no argument"),
        ("rubrics/example.toml", "or no argument"),
    ] {
        let outcome = run(&site.path("course"), &format!("rubric check {argument}")).expect(2);
        assert_contains(&outcome.stderr, advice);
    }
}

#[test]
fn a_class_keeps_its_course_inside_another_course() {
    let site = new_course();
    copy(&site.path("work"), &site.path("all/ada"));
    site.run("cohort all --course course --output class")
        .expect(0);
    site.run("new course other -e other").expect(0);

    let outcome = run(&site.path("other"), "cohort ../all --output ../class").expect(0);
    assert_contains(&outcome.stderr, "the class keeps the course in");
}

#[test]
fn any_edit_makes_a_copy_differ_from_the_built_in_course() {
    let site = copy_of_repository("exercises reference rubrics templates");
    let difference = || crate::support::embedded().first_difference(&site.path(""));
    site.write("reference/ex00/target/output", "");
    site.write("rubrics/.ex00.toml.swp", "");
    site.write("rubrics/ex00.toml~", "");
    assert_eq!(difference(), None);

    fs::remove_file(site.path("rubrics/ex02.toml")).unwrap();
    assert_eq!(difference(), Some("rubrics/ex02.toml".into()));
    for path in ["rubrics/ex01.toml", "exercises/ex00/notes.md"] {
        site.write(path, "# Edited.");
        assert_eq!(difference(), Some(path.into()));
    }
}

#[test]
fn a_new_exercise_leaves_the_repositorys_workspace_valid() {
    let site = copy_of_repository("exercises reference rubrics templates grader tests");
    fs::copy(repository().join("Cargo.toml"), site.path("Cargo.toml")).unwrap();
    for id in ["ex99", "example"] {
        site.run(&format!("new exercise {id}")).expect(0);
    }

    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["metadata", "--no-deps", "--offline"])
        .current_dir(site.path(""));
    finish(cargo).expect(0);
}
