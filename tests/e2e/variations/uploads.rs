//! Uploads as students make them, and the reports that platforms and students get for them.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{
    Outcome, Sample, Site, assert_contains, command, copy, finish, repository, scratch,
};

fn run(directory: &Path, arguments: &str) -> Outcome {
    let mut command = command();
    command
        .current_dir(directory)
        .env("COLUMNS", "80")
        .args(arguments.split(' '));
    finish(command)
}

#[test]
fn work_in_a_folder_named_solution_gets_no_final_0() {
    let site = Site::new();
    copy(&repository().join("templates/ex00"), &site.path("up/ex00"));
    copy(
        &repository().join("reference/ex00"),
        &site.path("up/solution/ex00"),
    );

    let card = site.run("grade up ex00 --format json").expect(70).json();
    assert!(card["mark"].is_null(), "{card}");
    assert_contains(
        &card["exercises"].to_string(),
        "named like a published solution",
    );
}

#[test]
fn an_archive_beside_the_starter_that_may_have_the_work_gets_no_final_0() {
    for (archive, status) in [
        ("solution.rar", 70),
        ("ex00/solution.zip", 70),
        ("slides.rar", 0),
    ] {
        let site = Site::new();
        copy(&repository().join("templates/ex00"), &site.path("up/ex00"));
        fs::write(site.path("up").join(archive), b"Rar!\x1a\x07").unwrap();

        let card = site
            .run("grade up ex00 --format json")
            .expect(status)
            .json();
        assert_eq!(card["mark"].is_null(), status == 70, "{archive}: {card}");
    }
}

#[test]
fn a_wrapped_and_archived_solution_with_clutter_gets_full_marks() {
    let root = scratch();
    let root = root.path();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &root.join("up/hw/ex00"),
    );
    copy(
        &repository().join("templates/ex00"),
        &root.join("up/hw/ex00_old"),
    );
    for folder in ["up/__MACOSX/hw/ex00", "up/hw/ex00-notes"] {
        fs::create_dir_all(root.join(folder)).unwrap();
    }
    fs::write(root.join("up/hw/ex00/src/.DS_Store"), "x").unwrap();
    assert!(
        Command::new("tar")
            .args(["czf", "up.tar.gz", "up"])
            .current_dir(root)
            .status()
            .unwrap()
            .success()
    );
    for upload in ["up", "up.tar.gz"] {
        let results = run(
            root,
            &format!("grade {upload} -e ex00 -f gradescope --report github=log"),
        )
        .expect(0)
        .json();
        assert_eq!(results["score"], 100.0);
        assert!(results["output"].as_str().unwrap().contains("hw/ex00_old"));
        assert!(
            !fs::read_to_string(root.join("log"))
                .unwrap()
                .contains("::error")
        );
    }
}

#[test]
fn empty_and_corrupt_uploads_get_zero_and_the_reason() {
    let root = scratch();
    fs::create_dir(root.path().join("empty")).unwrap();
    fs::write(root.path().join("hw.zip"), "text").unwrap();
    let formats = ["junit", "github", "markdown", "html", "json"];
    let reports = formats
        .map(|format| format!("--report {format}={format}"))
        .join(" ");
    for (upload, reason) in [
        ("empty", "no exercise was found"),
        ("hw.zip", "its contents are not a .zip"),
    ] {
        let outcome = run(
            root.path(),
            &format!("grade {upload} -e ex00 -f gradescope {reports}"),
        )
        .expect(0);
        assert_eq!(outcome.json()["score"], 0.0);
        assert!(outcome.stdout.contains(reason));
        for format in formats {
            let text = fs::read_to_string(root.path().join(format)).unwrap();
            assert!(text.contains(reason), "{text}");
            assert_eq!(
                run(root.path(), &format!("report json -f {format}"))
                    .expect(0)
                    .stdout,
                text
            );
        }
    }
    for mistake in [
        "report hw.zip",
        "report json --report html=./json",
        "report json -o a --report html=a",
    ] {
        run(root.path(), mistake).expect(2);
    }
}

#[test]
fn a_starter_gets_a_short_summary_and_explain_has_the_rest() {
    let root = scratch();
    copy(
        &repository().join("templates/ex00"),
        &root.path().join("ex00"),
    );
    let summary = run(root.path(), "grade . -o card.json").expect(0).stdout;
    assert!(
        summary.contains("VectorClock::new (src/lib.rs:"),
        "{summary}"
    );

    // Each function of the first stage has a line.
    let functions = summary.matches(" (src/lib.rs:").count();
    assert_eq!(functions, 3, "{summary}");

    // The warning depends on the host, and not on the work.
    let warning = summary
        .lines()
        .skip_while(|line| !line.starts_with("Warning: the sandbox was not complete"))
        .take_while(|line| !line.starts_with("Stage 1 of "));
    let lines = summary.lines().count() - warning.count();
    assert!(lines <= functions + 8, "{summary}");

    let details = run(
        root.path(),
        "explain --scorecard card.json ex00 spec/test_merge",
    )
    .expect(0)
    .stdout;
    assert!(
        ["R2: ", "Hint: ", "Vector clock rules (5.4.4.l)"]
            .iter()
            .all(|text| details.contains(text)),
        "{details}"
    );
}

#[test]
#[ignore = "builds five kits"]
fn the_summary_of_the_sample_student_fits_100_lines() {
    let summary = run(repository(), "grade tests/submissions/student --course .")
        .expect(0)
        .stdout;
    assert!(summary.lines().count() <= 100, "{summary}");
}
