//! Tests of loading a submission.

use std::fs;

use tempfile::TempDir;

use super::*;

fn course() -> BTreeMap<ExerciseId, Exercise> {
    let exercise = |id: &str| {
        let text = format!(
            "id = \"{id}\"\ntitle = \"T\"\nsummary = \"S\"\nentry = \"src/lib.rs\"\n[[requirement]]\nid = \"R1\"\ntext = \"t\"\nconcepts = []\n"
        );
        toml::from_str::<Exercise>(&text).expect("an exercise")
    };
    ["ex00", "ex01"]
        .map(|id| (id.parse().expect("an id"), exercise(id)))
        .into_iter()
        .collect()
}

fn write(root: &TempDir, path: &str, bytes: &[u8]) {
    let path = root.path().join(path);
    fs::create_dir_all(path.parent().expect("a folder")).expect("created");
    fs::write(path, bytes).expect("written");
}

fn read_all(root: &TempDir) -> Submission {
    read(root.path(), &course(), &[], &[], &LoadLimits::default()).expect("a directory")
}

fn id(text: &str) -> ExerciseId {
    text.parse().expect("an id")
}

#[test]
fn folders_are_found_in_any_spelling_and_others_are_listed() {
    let root = TempDir::new().expect("a directory");
    write(&root, "EX00-clocks/src/lib.rs", b"");
    write(&root, "notes/readme.md", b"");
    write(&root, "ex77/src/lib.rs", b"");
    for others in ["scorecard.json", ".git/HEAD", "target/debug/x"] {
        write(&root, others, b"");
    }
    let submission = read_all(&root);
    assert!(matches!(submission.exercises[&id("ex00")], LoadOutcome::Received(_)));
    assert_eq!(submission.ignored, ["ex77", "notes"]);
}

#[test]
fn two_folders_for_one_exercise_are_a_finding_that_names_both() {
    let root = TempDir::new().expect("a directory");
    write(&root, "ex00_a/src/lib.rs", b"");
    write(&root, "ex00_b/src/lib.rs", b"");
    let submission = read_all(&root);
    let LoadOutcome::Malformed(findings) = &submission.exercises[&id("ex00")] else {
        panic!("ambiguous")
    };
    assert!(
        findings[0].message.text.contains("`ex00_a`, `ex00_b`"),
        "{}",
        findings[0].message
    );
}

#[test]
fn a_folder_of_one_exercise_is_a_submission_of_it() {
    let root = TempDir::new().expect("a directory");
    write(&root, "src/lib.rs", b"pub fn f() {}\n");
    let submission = read(root.path(), &course(), &[], &[id("ex01")], &LoadLimits::default()).expect("read");
    assert_eq!(submission.exercises.keys().collect::<Vec<_>>(), [&id("ex01")]);
    let named = TempDir::new().expect("a directory");
    write(&named, "ex00/src/lib.rs", b"");
    let inside = read(&named.path().join("ex00"), &course(), &[], &[], &LoadLimits::default()).expect("read");
    assert_eq!(inside.exercises.keys().collect::<Vec<_>>(), [&id("ex00")]);
}
