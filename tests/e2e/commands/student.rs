//! The commands for students, on ex00 of the built-in course.

use std::fs;

use crate::support::{
    OwnFiles, Sample, Site, Watcher, assert_contains, copy, exercises_below, moulinette, repository,
};

/// A hidden check that the sample of [`graded_student`] fails.
const FAILED_CHECK: &str = "hidden/merge_takes_the_maximum_then_ticks";

/// Returns a folder with a faulty solution in `ex00/`, and its scorecard in `card.json`.
fn graded_student() -> Site {
    let sample = Sample::named("ex00", "merge-forgets-local-tick");

    let site = Site::new();
    copy(&sample.directory(), &site.path("ex00"));
    site.write("card.json", sample.card().to_string());
    site
}

/// Corrects the solution of [`graded_student`].
fn fix_bug(site: &Site) {
    let bug = "self.counters.entry(local_node.clone()).or_default();";
    let fixed = site
        .read("ex00/src/lib.rs")
        .replace(bug, "self.tick(local_node);");

    // `watch` must not see a half-written file.
    site.write("fixed", fixed);
    fs::rename(site.path("fixed"), site.path("ex00/src/lib.rs")).expect("it can be renamed");
}

#[test]
fn grade_prints_the_report_of_the_readme() {
    let readme = fs::read_to_string(repository().join("README.md")).unwrap();
    let (_, rest) = readme.split_once("```text\n").unwrap();
    let (report, _) = rest.split_once("```").unwrap();

    let mut program = crate::support::command();
    program.env_remove("COLUMNS");

    let student = repository().join("tests/submissions/student");
    program
        .arg("grade")
        .arg(student)
        .args(["ex00", "--no-cache"]);
    let printed = crate::support::finish_as_given(program).expect(0).stdout;

    // The lines with numbers of points depend on the rubric, which instructors edit.
    let counterexample = report.lines().skip_while(|line| !line.starts_with("  > "));
    let lines: Vec<_> = counterexample
        .take_while(|line| line.starts_with("  "))
        .collect();
    assert!(lines.len() > 4, "{report}");
    assert_contains(&printed, &lines.join("\n"));
}

#[test]
fn grade_gives_a_correct_solution_full_marks() {
    assert_eq!(Sample::named("ex00", "perfect").card()["mark"], 100.0);
}

#[test]
fn grade_exits_with_1_until_its_gates_are_met() {
    let site = graded_student();
    let grade = "grade . ex00 --fail-under 90 --fail-on-critical";

    let missed = site.run(grade).expect(1).stdout;
    assert_contains(
        &missed,
        "failed the gates --fail-under 90, --fail-on-critical",
    );

    fix_bug(&site);
    site.run(grade).expect(0);
}

#[test]
fn grade_needs_no_arguments_and_writes_a_scorecard() {
    let site = graded_student();
    let outcome = site.run("grade").expect(0);

    assert_contains(&outcome.stderr, "wrote `scorecard.json`");
    let card = site.json("scorecard.json");
    let mean = card["exercises"][0]["percentage"].as_f64().unwrap();
    assert_contains(&outcome.stdout, "Mean of the submitted exercises (1 of");
    assert_contains(&outcome.stdout, &format!("): {mean:.2}"));
}

#[test]
fn init_writes_a_starter_with_its_statement_and_tests() {
    let site = Site::new();
    site.run("init work ex00").expect(0);

    assert_contains(&site.read("work/ex00/src/lib.rs"), "todo!(");
    assert_contains(&site.read("work/ex00/STATEMENT.md"), "VectorClock");
    assert_contains(&site.read("work/ex00/tests/spec.rs"), "fn test_merge");
}

#[test]
fn watch_reports_the_check_that_a_save_fixes() {
    let site = graded_student();
    let watcher = Watcher::piped(site.command("watch"));
    // Two public tests fail concurrently, and only the first failure is shown.
    watcher.expect(&["fails   spec/", "ex00: hidden/", "Waiting"]);

    fix_bug(&site);
    watcher.expect(&["fixed", "spec/test_merge"]);
}

#[test]
fn explain_shows_a_counterexample() {
    let printed = graded_student()
        .run("explain ex00 --scorecard card.json")
        .expect(0)
        .stdout;

    assert_contains(&printed, FAILED_CHECK);
    assert_contains(&printed, "VectorClock::new();");
}

#[test]
fn replay_fails_until_the_bug_is_fixed() {
    let site = graded_student();
    let replay = format!("replay card.json --check {FAILED_CHECK}");
    assert_contains(&site.run(&replay).expect(1).stdout, "still fails");

    fs::create_dir_all(site.path("ex00/tests/replay_support")).unwrap();
    let own_files = OwnFiles::add(&site.path("ex00"));
    site.run(&format!("{replay} --write-test")).expect(0);
    own_files.assert_intact("replay --write-test");

    fix_bug(&site);
    site.run(&replay).expect(0);
}

#[test]
fn report_renders_a_stored_scorecard() {
    let page = graded_student()
        .run("report card.json --format html")
        .expect(0)
        .stdout;

    assert_contains(&page, "<html");
    assert_contains(&page, FAILED_CHECK);
}

#[test]
fn show_prints_the_statement() {
    let statement = fs::read_to_string(repository().join("exercises/ex00/statement.md")).unwrap();
    let title = statement.lines().next().unwrap();

    let shown = moulinette(["show", "ex00"]).expect(0).stdout;

    assert_contains(&shown, title);
    assert!(!shown.contains(FAILED_CHECK), "{shown}");
}

#[test]
fn show_prints_the_policy_in_both_languages_without_a_course() {
    let english = include_str!("../../../POLICY.md");
    let french = include_str!("../../../docs/policy.fr.md");

    for (language, policy) in [("en", english), ("fr", french)] {
        let shown = moulinette([
            "show", "--policy", "--lang", language, "--course", "missing",
        ]);
        assert_eq!(shown.expect(0).stdout, policy);
    }
}

#[test]
fn list_has_a_row_for_each_exercise_and_json_with_its_concepts() {
    let exercises = exercises_below("exercises");

    let listed = moulinette(["list"]).expect(0).stdout;
    let rows = listed.lines().skip(1).take_while(|line| !line.is_empty());
    let ids = Vec::from_iter(rows.filter_map(|row| row.split(' ').next()));
    assert_eq!(ids, exercises);

    let json = moulinette(["list", "--format", "json"]).expect(0).json();
    for (index, id) in exercises.iter().enumerate() {
        assert_eq!(json["exercises"][index]["id"], id.as_str());
        assert!(json["exercises"][index]["concepts"][0].is_string(), "{id}");
    }
}

#[test]
fn doctor_says_what_the_machine_has() {
    let told = moulinette(["doctor"]).expect(0).stdout;
    for part in ["toolchain", "linker", "cache", "sandbox"] {
        assert!(told.lines().any(|line| line.starts_with(part)), "{told}");
    }
    assert!(told.contains("active"), "{told}");
}

#[test]
fn completions_list_the_options() {
    for shell in ["bash", "zsh", "fish"] {
        assert!(
            moulinette(["completions", shell])
                .expect(0)
                .stdout
                .contains("deadline"),
            "{shell}"
        );
    }
}
