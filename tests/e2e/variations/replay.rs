//! Replays of stored counterexamples, and the tests that are written from them.

use std::fs;
use std::process::Command;

use crate::support::{Outcome, Sample, cargo_target, copy, finish, run, scratch};

const CHECK: &str = "merge_takes_the_maximum_then_ticks";
const BUG: &str = "self.counters.entry(local_node.clone()).or_default();";

/// A copy of a faulty sample in `ex00/`, beside its scorecard.
struct Student(tempfile::TempDir);

impl Student {
    fn new() -> Self {
        let home = scratch();
        let sample = Sample::named("ex00", "merge-forgets-local-tick");
        copy(&sample.directory(), &home.path().join("ex00"));
        let mut card = serde_json::Value::clone(&sample.card());
        card["seed"] = 987_654_321.into();
        fs::write(home.path().join("card.json"), card.to_string()).expect("written");
        Self(home)
    }

    fn run(&self, arguments: &str) -> Outcome {
        run(self.0.path(), arguments)
    }

    fn replace_bug(&self, code: &str) {
        let path = self.0.path().join("ex00/src/lib.rs");
        fs::write(
            &path,
            fs::read_to_string(&path).expect("read").replace(BUG, code),
        )
        .expect("written");
    }

    /// Runs the test that was written for `check`, in the crate of `exercise`.
    fn cargo_test(&self, exercise: &str, check: &str) -> Outcome {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args([
            "test",
            "--offline",
            "--test",
            &format!("replay_{check}"),
            "--target-dir",
        ]);
        cargo
            .arg(cargo_target())
            .current_dir(self.0.path().join(exercise));
        finish(cargo)
    }
}

#[test]
fn a_replay_shows_prints_and_a_backtrace_without_the_seed() {
    let student = Student::new();
    let card = student
        .run("report card.json --format json --output public.json")
        .expect(0);
    assert!(!card.stdout.contains("987654321"));
    student.replace_bug(
        r#"println!("out\x1b[2J"); eprintln!("err"); assert!(local_node.len() > 999);"#,
    );
    for check in [CHECK, "spec/test_merge"] {
        let shown = student
            .run(&format!("replay public.json --check {check}"))
            .expect(1)
            .stdout;
        for part in [
            "| out",
            "| err",
            "src/lib.rs:56",
            " in ex00::VectorClock::merge",
            "still fails",
        ] {
            assert!(shown.contains(part), "{part}: {shown}");
        }
        assert!(
            !shown.contains('\x1b') && !shown.contains("core::"),
            "{shown}"
        );
    }
}

#[test]
#[ignore = "builds dependencies with cargo"]
fn a_written_test_fails_until_the_bug_is_fixed_and_does_not_affect_grading() {
    let student = Student::new();
    let digests = || student.run("grade ex00 --format json").expect(0).json()["digests"].clone();
    let before = digests();
    let replay = format!("replay card.json --check {CHECK} ex00");
    student.run(&format!("{replay} --write-test")).expect(0);
    assert_eq!(digests(), before);
    let failed = student.cargo_test("ex00", CHECK).expect(101);
    assert!(
        failed.stdout.contains("expected: "),
        "{}{}",
        failed.stdout,
        failed.stderr
    );
    assert!(!failed.stderr.contains("warning"), "{}", failed.stderr);

    student.replace_bug("self.tick(local_node);");
    student.cargo_test("ex00", CHECK).expect(0);
    student.run(&replay).expect(0);
}

#[test]
#[ignore = "builds dependencies with cargo"]
fn a_written_test_with_real_deadlines_forgives_one_late_run() {
    const EXPIRY_CHECK: &str = "an_expired_lock_is_free";
    const CONSTRUCTOR: &str = "pub fn new(config: LockServiceConfig) -> Self {";
    const FAIL_LATE_ONCE: &str = "
        static HAS_RUN: std::sync::atomic::AtomicBool = std::sync::atomic::AtomicBool::new(false);
        if !HAS_RUN.swap(true, std::sync::atomic::Ordering::SeqCst) {
            std::thread::sleep(std::time::Duration::from_millis(10));
            panic!(\"a deadline has passed\");
        }";

    let student = Student(scratch());
    let folder = student.0.path().join("ex05");
    let faulty = Sample::named("ex05", "believes-the-table");
    copy(&faulty.directory(), &folder);
    let card = faulty.card().to_string();
    fs::write(student.0.path().join("card.json"), card).unwrap();

    let write_test = format!("replay card.json --check {EXPIRY_CHECK} ex05 --write-test");
    student.run(&write_test).expect(0);
    let failed = student.cargo_test("ex05", EXPIRY_CHECK).expect(101);
    assert_eq!(failed.stdout.matches("panicked at").count(), 1);

    copy(&Sample::named("ex05", "perfect").directory(), &folder);
    let path = folder.join("src/service.rs");
    let source = fs::read_to_string(&path).unwrap();
    assert!(source.contains(CONSTRUCTOR));
    let late_constructor = format!("{CONSTRUCTOR}{FAIL_LATE_ONCE}");
    fs::write(&path, source.replace(CONSTRUCTOR, &late_constructor)).unwrap();

    student.cargo_test("ex05", EXPIRY_CHECK).expect(0);
}

#[test]
fn a_replay_takes_its_texts_from_the_course() {
    let student = Student::new();
    let path = student.0.path().join("card.json");
    let mut card: serde_json::Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let checks = card["exercises"][0]["checks"].as_array_mut().unwrap();
    let check = checks
        .iter_mut()
        .find(|check| check["id"] == format!("hidden/{CHECK}"));
    let check = check.unwrap();
    check["summary"] = "edited".into();
    check["detail"] = "edited".into();
    check["counterexample"]["violation"] = "edited".into();
    fs::write(&path, card.to_string()).unwrap();
    let shown = student
        .run(&format!("replay card.json --check {CHECK}"))
        .expect(1);
    assert!(
        shown.stdout.contains("keeps the larger counter"),
        "{}",
        shown.stdout
    );
    assert!(!shown.stdout.contains("edited"), "{}", shown.stdout);
}

#[test]
fn a_counterexample_passes_only_once_the_code_or_the_check_has_changed() {
    let student = Student::new();
    let path = student.0.path().join("card.json");
    let mut card: serde_json::Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();

    // An empty script stands for a failure that does not recur.
    for check in card["exercises"][0]["checks"].as_array_mut().unwrap() {
        if check["id"] == format!("hidden/{CHECK}") {
            check["counterexample"]["script"]["steps"] = "[]".into();
        }
    }
    fs::write(&path, card.to_string()).unwrap();

    let replay = format!("replay card.json --check {CHECK}");
    let shown = student.run(&replay).expect(1).stdout;
    assert!(shown.contains("did not recur"), "{shown}");

    // Another version of the checks may accept the same code.
    card["exercises"][0]["digests"]["checks"] = "0".repeat(16).into();
    fs::write(path.with_file_name("old.json"), card.to_string()).unwrap();
    student
        .run(&format!("replay old.json --check {CHECK}"))
        .expect(0);

    student.replace_bug("self.tick(local_node);");
    student.run(&replay).expect(0);
}

/// One step of ex16 returns whether a file is a valid definition, which an empty file is. If only
/// the reference could read that file, its response would differ and the replay would fail.
#[test]
#[ignore = "builds the kit of ex16"]
fn the_reference_sees_no_more_files_than_the_submission() {
    let student = Student::new();
    let elsewhere = scratch();
    copy(
        &Sample::named("ex16", "perfect").directory(),
        &student.0.path().join("ex16"),
    );
    let file = elsewhere.path().join("empty.proto");
    fs::write(&file, "").unwrap();
    let path = student.0.path().join("card.json");
    let text = fs::read_to_string(&path).unwrap().replace("ex00", "ex16");
    let mut card: serde_json::Value =
        serde_json::from_str(&text.replace(CHECK, "compile_protos_fails_on_a_missing_file"))
            .unwrap();
    let steps = serde_json::json!([{"compile_missing": {"path": file}}]).to_string();
    for check in card["exercises"][0]["checks"].as_array_mut().unwrap() {
        if check["counterexample"].is_object() {
            check["counterexample"]["script"] = serde_json::json!({"property": 0, "steps": steps});
        }
    }
    fs::write(&path, card.to_string()).unwrap();

    // The check belongs to an extension.
    let rubrics = student.0.path().join("rubrics");
    let settings = fs::read_to_string(crate::support::rubric_path("course.toml")).unwrap();
    fs::create_dir(&rubrics).unwrap();
    fs::write(
        rubrics.join("course.toml"),
        format!("extensions = true\n{settings}"),
    )
    .unwrap();

    let replay =
        "replay card.json --rubrics rubrics --check compile_protos_fails_on_a_missing_file";
    let unconfined = student
        .run(&format!("{replay} --sandbox off"))
        .expect(0)
        .stdout;
    assert!(unconfined.contains("=> true"), "{unconfined}");
    student.run(replay).expect(0);
}
