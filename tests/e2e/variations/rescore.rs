//! Edits the rubrics and marks of a graded class, and exports the result.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{self, Outcome, Sample};

const COHORT: &str = "cohort input --output class --exercise ex26";

struct Desk(TempDir);

impl Desk {
    fn run(&self, arguments: &str) -> Outcome {
        let mut command = support::command();
        command
            .current_dir(self.0.path())
            .args(arguments.split(' '));
        if !arguments.starts_with("cohort") {
            // Only grading may need a compiler.
            command.env("PATH", "");
        }
        support::finish(command)
    }

    #[track_caller]
    fn expect(&self, arguments: &str, code: i32, text: &str) {
        let outcome = self.run(arguments).expect(code);
        assert!(
            outcome.stdout.contains(text) || outcome.stderr.contains(text),
            "{outcome:?}"
        );
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.0.path().join(file)).expect("the scratch directory is writable")
    }

    fn write(&self, file: &str, text: &str) {
        fs::write(self.0.path().join(file), text).expect("the scratch directory is writable");
    }
}

#[test]
fn voids_and_adjustments_are_previewed_applied_kept_and_undone() {
    let desk = Desk(support::scratch());
    let root = desk.0.path();
    support::copy(
        &Sample::named("ex26", "half-finished").directory(),
        &root.join("input/ada/ex26"),
    );
    desk.run(COHORT).expect(0);
    support::copy(&root.join("class"), &root.join("old"));
    desk.expect("rescore class", 0, "Changed: 0 of 1");

    // Voiding every failed check leaves only the penalties.
    let card: Value = serde_json::from_str(&desk.read("class/scorecards/ada.json")).unwrap();
    let checks = card["exercises"][0]["checks"].as_array().unwrap().iter();
    let failed = checks.filter(|check| check["verdict"] != "passed");
    let voids: Vec<_> = failed
        .map(|check| format!("{} = 'Unfair'", check["id"]))
        .collect();
    let penalties = card["exercises"][0]["penalties"].as_array().unwrap().iter();
    let mark = 100.0
        - penalties
            .map(|penalty| penalty["lost"].as_f64().unwrap())
            .sum::<f64>();
    desk.run("rubric export edited ex26").expect(0);
    desk.write(
        "edited/ex26.toml",
        &format!(
            "{}\n[void]\n{}",
            desk.read("edited/ex26.toml"),
            voids.join("\n")
        ),
    );
    desk.expect(
        "rescore class --rubrics edited",
        0,
        &format!("-> {mark:.2} (+"),
    );
    assert_eq!(desk.read("class/class.json"), desk.read("old/class.json"));

    let adjustment = "[[adjustment]]\nstudent = 'ada'\npoints = -10\nreason = 'Missed the defence'";
    desk.write("class/adjustments.toml", &adjustment.replace("ada", "adam"));
    desk.expect(
        "rescore class --rubrics edited --apply",
        2,
        "did you mean `ada`",
    );
    desk.write("class/adjustments.toml", adjustment);
    desk.run("rescore class --rubrics edited --apply").expect(0);
    let card: Value = serde_json::from_str(&desk.read("class/scorecards/ada.json")).unwrap();
    let voided = card["exercises"][0]["voided"].as_array().unwrap();
    assert_eq!(voided.len(), voids.len());

    // Neither edit is lost when the class is graded again without `--rubrics`.
    fs::remove_dir_all(root.join("class/results")).unwrap();
    desk.write(
        "book.csv",
        "Student,ID,SIS Login ID,Section,Lab (1)\nPoints Possible,,,,100\nAda,7,ada,A,\n",
    );
    desk.run(&format!("{COHORT} --canvas-gradebook book.csv"))
        .expect(0);
    for file in ["class/grades.csv", "class/canvas-gradebook.csv"] {
        assert!(
            desk.read(file).contains(&format!(",{:.2}", mark - 10.0)),
            "{file}"
        );
    }
    let report = desk.read("class/reports/ada.html");
    assert!(report.contains("Missed the defence") && report.contains("Unfair"));

    desk.write("class/adjustments.toml", "");
    desk.run("rubric export fresh ex26").expect(0);
    let undone = "ada adjustment: points -10 -> none";
    desk.expect("rescore class --rubrics fresh", 0, undone);
    desk.expect(&format!("{COHORT} --rubrics fresh"), 2, undone);
    let adjusted = format!(",{:.2}", mark - 10.0);
    assert!(desk.read("class/grades.csv").contains(&adjusted));
    desk.expect(
        "rescore class --rubrics fresh --apply",
        0,
        "is now in `kept/1/canvas-gradebook.csv`",
    );
    assert!(!root.join("class/canvas-gradebook.csv").exists());
    desk.expect("rescore class", 0, "Changed: 0 of 1");
    assert_eq!(desk.read("class/grades.csv"), desk.read("old/grades.csv"));

    let mut state: Value = serde_json::from_str(&desk.read("class/class.json")).unwrap();
    state["settings"]["exercises"]["ex26"] = "another version".into();
    desk.write("class/class.json", &state.to_string());
    desk.expect("rescore class", 2, "other checks for ex26");
}

#[test]
fn exported_rubrics_have_a_schema_and_edits_are_validated_and_kept() {
    let desk = Desk(support::scratch());
    desk.run("rubric export edited ex00").expect(0);
    let rubric = desk.read("edited/ex00.toml");
    let schema = rubric
        .lines()
        .next()
        .unwrap()
        .strip_prefix("#:schema ")
        .unwrap();
    assert_eq!(
        desk.read(&format!("edited/{schema}")),
        desk.run("schema rubric").stdout
    );

    desk.write(
        "edited/ex00.toml",
        &format!("{rubric}\n[void]\n'spec/test_merg' = 'Unfair'"),
    );
    desk.expect("rubric export edited ex00", 0, "already exists");
    desk.expect("rubric check edited", 3, "did you mean `spec/test_merge`");

    desk.write(
        "edited/ex00.toml",
        &format!("{rubric}\n[void]\n'spec/test_merge' = 'Unfair'"),
    );
    let criteria = |arguments: &str| {
        let shown = desk.run(arguments).expect(0).stdout;
        assert_eq!(
            shown.contains("spec/test_merge: Unfair"),
            arguments.contains("edited")
        );
        let lines = shown.lines().take_while(|line| !line.starts_with("Shares"));
        let lines = lines.filter(|line| !line.contains('/'));
        lines.map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(
        criteria("rubric show ex00 --rubrics none"),
        criteria("rubric show ex00 --rubrics edited")
    );
}
