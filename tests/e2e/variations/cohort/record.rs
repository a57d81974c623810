//! A class over a term: partial downloads, resubmissions, stale rubrics, regrades and the history.

use std::fs;

use super::{Site, broken, source};
use crate::support::{assert_contains, names};

const GRADE: &str = "cohort in -o out -e ex26 --seed 0";

/// Writes the course's `course.toml` into `folder`, with a due date.
fn write_due_date(site: &Site, folder: &str, due: &str) {
    let rules = include_str!("../../../../rubrics/course.toml");
    site.write(
        &format!("{folder}/course.toml"),
        rules.replace("[late]\n", &format!("[late]\ndue = {due}\n")),
    );
}

#[test]
fn a_run_adds_to_the_class_and_the_history_goes_back() {
    let site = Site::new();
    site.submit("ada", &broken(0));
    site.submit("bob", &broken(1));
    site.run(GRADE).expect(0);
    site.write("out/reports/notes.html", "Mine");

    fs::remove_dir_all(site.path("in")).unwrap();
    site.submit("ada", &source("perfect"));
    let stdout = site.run(GRADE).expect(0).stdout;
    assert!(
        stdout.contains("ada  0.00 -> 100.00") && stdout.contains("because: attempt 2 counts"),
        "{stdout}"
    );
    assert_eq!(
        site.grades("out", "id mark attempt attempts"),
        ["ada|100.00|2|2", "bob|0.00|1|1"]
    );

    assert!(
        site.run("rescore out --apply --remove bob")
            .expect(0)
            .stdout
            .contains("because: removed")
    );
    assert_eq!(names(&site.path("out/reports")), ["ada.html", "notes.html"]);
    site.run(GRADE).expect(0);
    let list = site.run("history out").expect(0).stdout;
    assert!(
        list.contains("rescore: 0 settings and 1 mark changed  (current)"),
        "{list}"
    );
    assert!(
        site.run("history out 2")
            .expect(0)
            .stdout
            .contains("ada  0.00 -> 100.00")
    );

    site.run("history out --restore 1").expect(0);
    assert_eq!(site.grades("out", "id mark"), ["ada|0.00", "bob|0.00"]);
    site.run("history out --restore 3").expect(0);
    assert_eq!(site.grades("out", "id mark"), ["ada|100.00"]);
    assert!(
        site.run("history out --restore 9")
            .expect(2)
            .stderr
            .contains("no state 9")
    );
}

#[test]
fn other_rubrics_wait_for_confirmation() {
    let site = Site::new();
    site.submit("ada", &source("perfect"));
    site.write("roster.csv", "id,submitted_at\nada,2026-10-14 10:00\n");
    write_due_date(&site, "early", "2026-10-11");
    write_due_date(&site, "moved", "2026-10-20");
    site.run(&format!("{GRADE} --rubrics early --roster roster.csv"))
        .expect(0);
    assert_eq!(site.grades("out", "mark"), ["70.00"]);

    // A folder without `course.toml` would drop the due date, and so would a fresh export.
    site.write(
        "one/ex26.toml",
        include_str!("../../../../rubrics/ex26.toml"),
    );
    site.run("cohort in -o out --rubrics one").expect(2);
    site.run("rubric export fresh ex26").expect(0);
    let stderr = site
        .run("cohort in -o out --rubrics fresh")
        .expect(2)
        .stderr;
    assert!(
        stderr.contains("course.toml: late.due: 2026-10-11 -> none")
            && stderr.contains("--confirm"),
        "{stderr}"
    );

    let preview = site.run("rescore out --rubrics fresh").expect(0);
    assert_contains(&preview.stdout, "late.due: 2026-10-11 -> none");

    site.run("cohort in -o out --rubrics moved").expect(2);
    assert_eq!(site.grades("out", "mark"), ["70.00"]);
    let stdout = site
        .run("cohort in -o out --rubrics moved --confirm")
        .expect(0)
        .stdout;
    assert!(stdout.contains("because: days late 3 -> 0"), "{stdout}");

    site.run("cohort in -o out --rubrics early").expect(2);
    assert_eq!(site.grades("out", "mark"), ["100.00"]);
    site.run("cohort in -o out --rubrics early --confirm")
        .expect(0);
    assert_eq!(site.grades("out", "mark"), ["70.00"]);
}

#[test]
fn regrading_ignores_stored_results_and_needs_no_download() {
    let site = Site::new();
    site.submit("ada", &broken(0));
    site.submit("bob", &broken(1));
    site.run(GRADE).expect(0);
    fs::remove_dir_all(site.path("in")).unwrap();
    // Stands for a wrong verdict.
    let key = site.json("out/class.json")["marks"]["ada"]["results"].take();
    let file = format!("out/results/{}.json", key.as_str().unwrap());
    let mut results = site.json(&file);
    results["contents"]["graded"]["exercises"]["ex26"]["results"] =
        serde_json::json!({ "state": "missing" });
    site.write(&file, results.to_string());
    site.run("rescore out --apply").expect(0);

    assert!(
        site.run("cohort -o out --regrade ada")
            .expect(0)
            .stderr
            .contains("to grade: 1\n")
    );
    assert_eq!(
        site.grades("out", "id status"),
        ["ada|graded", "bob|graded"]
    );
    assert_eq!(
        site.json("out/scorecards/ada.json")["timing"]["exercises"]["ex26"]["cached"],
        false
    );
    site.run("history out --restore 2").expect(0);
    assert_eq!(site.grades("out", "id status"), ["ada|empty", "bob|graded"]);
    assert!(
        site.run("cohort -o out --regrade eve")
            .expect(2)
            .stderr
            .contains("no student `eve`")
    );
}

#[test]
fn attention_is_printed_last_and_written_to_the_grades_and_the_page() {
    let site = Site::new();
    site.submit("stranger", &broken(0));
    site.write("in/ada/notes.txt", "");
    site.submit("bob", "");
    site.write(
        "in/bob/ex26/Cargo.toml",
        "[package]\nname = 'ex26'\n[lib]\nproc-macro = true\n",
    );
    site.write("roster.csv", "id\nada\nbob\ncy\n");
    let stdout = site
        .run(&format!("{GRADE} --roster roster.csv"))
        .expect(0)
        .stdout;
    let list = stdout.split_once("Needs attention:").unwrap().1;
    let page = site.read("out/index.html");
    let top = page.split_once("<section id=\"attention\"").unwrap().1;
    let top = top.split_once("</section>").unwrap().0;
    for line in [
        "unmatched: stranger",
        "refused: bob",
        "empty: ada",
        "absent: cy",
    ] {
        let (kind, id) = line.split_once(": ").unwrap();
        match kind {
            // A question has its cause first, and then a line for each student.
            "absent" => assert_contains(list, &format!("--accept {kind}:{id} --apply")),
            _ => assert_contains(list, line),
        }
        assert!(
            top.contains(kind) && top.contains(&format!("#student-{id}")),
            "{line}"
        );
    }
    assert_eq!(
        site.grades("out", "id attention"),
        [
            "ada|empty",
            "bob|refused",
            "cy|absent",
            "stranger|unmatched uncompiled"
        ]
    );
}

#[test]
fn replay_says_when_the_sources_are_not_the_graded_ones() {
    let site = Site::new();
    site.submit("ada", &source("half-finished"));
    site.run(GRADE).expect(0);
    site.write("repaired/ex26/src/lib.rs", source("perfect"));
    for (sources, code) in [("", 1), (" in/ada", 1), (" repaired", 0)] {
        let command = format!("replay out/scorecards/ada.json --check spec/test_ntp_sync{sources}");
        let stdout = site.run(&command).expect(code).stdout;
        assert_eq!(
            stdout.contains("differ from the graded ones"),
            code == 0,
            "{stdout}"
        );
    }
}
