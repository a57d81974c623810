//! Gates say what they did, and a baseline survives a run with a regression.

use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;

use crate::support::{
    PROGRAM, Sample, Site, assert_contains, cache, copy, finish, grade, run, scratch,
};

/// Returns a sample that is capped, but above the pass mark.
fn capped() -> Sample {
    Sample::named("ex00", "merge-forgets-local-tick")
}

fn last_line(text: &str) -> &str {
    text.lines().next_back().unwrap_or_default()
}

#[test]
fn the_last_line_names_the_failed_gate() {
    for gate in ["--fail-under 71.5", "--fail-on-critical"] {
        for (options, passed) in [("--lang en", "passed"), ("--lang fr -q", "validé")] {
            let outcome = grade(&capped(), &format!("{gate} {options}"))
                .run()
                .expect(1);
            for line in [last_line(&outcome.stdout), last_line(&outcome.stderr)] {
                assert!(line.ends_with(gate) && !line.contains(passed), "{line}");
            }
        }
    }
    let json = grade(&capped(), "--fail-on-critical -q -f json")
        .run()
        .expect(1);
    assert_eq!(json.json()["gates"][0]["outcome"], "failed");
    assert!(last_line(&json.stderr).ends_with("--fail-on-critical"));
    let met = grade(&capped(), "--fail-under pass-mark")
        .run()
        .expect(0)
        .stdout;
    assert!(met.contains("Gates met: --fail-under 50"), "{met}");
}

#[test]
fn only_a_run_without_a_regression_replaces_its_baseline() {
    let place = scratch();
    let root = place.path();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &root.join("good/ex00"),
    );
    copy(&capped().directory(), &root.join("bad/ex00"));
    run(root, "grade good -e ex00 --baseline card.json -o card.json").expect(2);
    run(root, "grade good -e ex00 -o card.json").expect(0);
    symlink("card.json", root.join("link.json")).unwrap();
    let before = fs::read(root.join("card.json")).unwrap();
    for (arguments, status) in [
        ("bad -e ex00 -o card.json", 1),
        ("bad -e ex00 -o good/../link.json", 1),
        ("bad -e ex00 --report json=card.json", 1),
        ("good -e ex00 --no-cache --deadline 1ms -o card.json", 70),
        ("good -e ex01 -o card.json", 70),
        ("good -e ex00 --report junit=card.json", 2),
    ] {
        let outcome =
            run(root, &format!("grade {arguments} -q --baseline card.json")).expect(status);
        assert!(
            outcome.stderr.contains("the baseline `card.json`"),
            "{}",
            outcome.stderr
        );
        assert!(
            fs::read(root.join("card.json")).unwrap() == before,
            "{arguments}"
        );
    }
    run(root, "grade bad -e ex00 --baseline card.json -o other.json").expect(1);

    // Progress becomes the baseline, even below a threshold.
    run(
        root,
        "grade good -e ex00 -e ex01 --fail-under 90 --baseline other.json -o other.json",
    )
    .expect(1);
    run(root, "grade bad -e ex00 --baseline other.json").expect(1);
}

#[test]
fn the_generated_script_follows_the_pass_mark_and_fails_on_critical_checks() {
    let place = scratch();
    let root = place.path();
    run(root, "init . ex00").expect(0);
    copy(&capped().directory().join("src"), &root.join("ex00/src"));
    let bin = root.join(".moulinette/local/moulinette-handout/bin");
    fs::create_dir_all(&bin).unwrap();
    symlink(PROGRAM, bin.join("moulinette")).unwrap();
    let rules = fs::read_to_string(crate::support::rubric_path("course.toml")).unwrap();
    fs::create_dir(root.join("later")).unwrap();
    let rules = rules.replace("pass_mark = 50", "pass_mark = 70");
    fs::write(root.join("later/course.toml"), rules).unwrap();
    for (options, end) in [
        ("-q", "the gate --fail-on-critical"),
        ("--rubrics later", "--fail-under 70, --fail-on-critical"),
        (
            "--baseline target/moulinette/scorecard.json",
            "gate --fail-on-critical",
        ),
    ] {
        let mut script = Command::new("bash");
        script.args([".moulinette/grade.sh", "-e", "ex00"]);
        script.args(options.split(' ')).current_dir(root);
        script.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");
        let report = finish(script).expect(1).stdout;
        assert!(last_line(&report).ends_with(end), "{report}");
    }
    assert!(root.join("target/moulinette/scorecard.json").exists());
}

#[test]
#[ignore = "grades many times"]
fn a_folder_selects_its_exercise_but_an_archive_does_not() {
    let place = scratch();
    let root = place.path();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &root.join("ex00"),
    );
    let folder = run(root, "grade ex00").expect(0).stdout;
    assert!(
        folder.contains("only ex00 counts") && folder.contains("Mark 100.00"),
        "{folder}"
    );
    for (name, contents) in [
        ("ex00.tar", "-C ex00 ."),
        ("ex01.tar", "-C ex00 ."),
        ("ex00.tar", "ex00"),
    ] {
        let mut tar = Command::new("tar");
        tar.args(["cf", name])
            .args(contents.split(' '))
            .current_dir(root);
        finish(tar).expect(0);
        fs::copy(root.join(name), root.join("hw.tar")).unwrap();
        let mark =
            |name| run(root, &format!("grade {name} -f json")).expect(0).json()["mark"].as_f64();
        assert_eq!(mark(name), mark("hw.tar"), "{name}: {contents}");
        assert!(mark(name) > Some(0.0) && mark(name) < Some(50.0));
    }
}

#[test]
fn the_students_script_starts_a_baseline_and_fails_on_a_regression() {
    let place = scratch();
    let root = place.path();
    run(root, "init . ex00").expect(0);
    let bin = root.join(".moulinette/local/moulinette-handout/bin");
    fs::create_dir_all(&bin).unwrap();
    symlink(PROGRAM, bin.join("moulinette")).unwrap();
    let settings = "ASSIGNMENT=''\nGRADE_OPTIONS=(-e ex00 --baseline card.json --output card.json)";
    fs::write(root.join(".moulinette/settings.sh"), settings).unwrap();

    let run_script = || {
        let mut script = Command::new("bash");
        script.args([".moulinette/grade.sh", "--format", "github"]);
        script.current_dir(root);
        script.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");
        finish(script)
    };

    // The starter passes nothing, so it is no baseline.
    run_script().expect(0);
    assert!(!root.join("card.json").exists());

    let perfect = Sample::named("ex00", "perfect");
    for (sample, status) in [(&perfect, 0), (&capped(), 1), (&capped(), 1), (&perfect, 0)] {
        // Only the baseline outlasts a run of the workflow.
        let _ = fs::remove_dir_all(root.join("target"));
        fs::remove_dir_all(root.join("ex00/src")).unwrap();
        copy(&sample.directory().join("src"), &root.join("ex00/src"));

        run_script().expect(status);
        assert!(root.join("target/moulinette/scorecard.json").exists());
    }
}

#[test]
fn a_failed_threshold_gives_the_command_for_the_submitted_exercises() {
    let site = Site::new();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &site.path("work/ex00"),
    );

    let report = site.run("grade work --fail-under 80").expect(1).stdout;
    let report = Vec::from_iter(report.split_whitespace()).join(" ");
    let advice = "grade work ex00 --fail-under 80/100";
    assert_contains(&report, advice);
    site.run(advice).expect(0);
}

#[test]
fn a_passed_budget_shows_the_references_figures() {
    let site = Site::new();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &site.path("ex00"),
    );
    site.run("grade ex00 -o card.json --report html=card.html")
        .expect(0);

    let checks = &site.json("card.json")["timing"]["exercises"]["ex00"]["checks"];
    let growth = &checks["budget/merge-growth"]["measurement"];
    assert!(growth["reference"].is_number(), "{growth}");
    assert!(growth["points"][1]["reference"].as_f64().unwrap() > 0.0);
    assert!(checks["budget/compare-allocations"]["measurement"]["reference"].is_number());

    let explained = site.run("explain card.json").expect(0).stdout;
    for text in [explained, site.read("card.html")] {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        assert_contains(&text, "budget/merge-growth: growth exponent");
        assert_contains(&text, "the reference solution has");
    }
    assert_contains(&site.read("card.html"), "<polyline");
}
