//! Tests of uploads that have only some files of a crate.

use std::fs;
use std::sync::Arc;

use tempfile::TempDir;

use crate::fixtures;
use crate::load::{self, LoadLimits, LoadOutcome, Sources, Submission};
use moulinette_model::exercise::{Exercise, Program};

const MANIFEST: &str = "[package]\nname = 'ex00'\nedition = '2021'\n";
const STARTER: [(&str, &str); 9] = [
    ("Cargo.toml", MANIFEST),
    ("src/lib.rs", "mod one; mod two; mod list;"),
    ("src/list.rs", "// list"),
    ("src/one/mod.rs", "mod task; mod sums;"),
    ("src/one/sums.rs", "// sums"),
    ("src/one/task.rs", "// first task"),
    ("src/two/mod.rs", "mod task;"),
    ("src/two/task.rs", "// second task"),
    ("tests/list.rs", "// tests"),
];

fn exercise() -> Exercise {
    let mut exercise = fixtures::exercise();
    let files = STARTER.map(|(path, text)| (path.to_owned(), text.into()));
    exercise.starter.files = Arc::new(files.into());
    exercise
}

fn read_for(exercise: &Exercise, files: &[(&str, &str)]) -> Option<LoadOutcome> {
    read_upload(exercise, files).exercises.remove(&exercise.id)
}

/// Reads a folder with these files, for a course with only `exercise`.
fn read_upload(exercise: &Exercise, files: &[(&str, &str)]) -> Submission {
    let root = TempDir::new().expect("a folder");
    let upload = root.path().join("upload");
    for (path, text) in files {
        let path = upload.join(path);
        fs::create_dir_all(path.parent().expect("a parent")).expect("created");
        fs::write(path, text).expect("written");
    }

    let course = [(exercise.id.clone(), exercise.clone())].into();
    let submission = load::read(&upload, &course, &[], &[], &LoadLimits::default());
    submission.expect("readable")
}

#[track_caller]
fn received(files: &[(&str, &str)]) -> Sources {
    match read_for(&exercise(), files) {
        Some(LoadOutcome::Received(sources)) => sources,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn refusal(files: &[(&str, &str)]) -> String {
    match read_for(&exercise(), files) {
        Some(LoadOutcome::Malformed(findings)) => findings[0].message.text.clone(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_file_is_placed_by_its_path_or_the_end_of_it() {
    for (name, path) in [
        ("src/two/task.rs", "src/two/task.rs"),
        ("ada/ex00/src/two/task.rs", "src/two/task.rs"),
        ("two/task.rs", "src/two/task.rs"),
        ("ada_two-1/task.rs", "src/two/task.rs"),
        ("ex00/one/task.rs", "src/one/task.rs"),
        ("sums.rs", "src/one/sums.rs"),
        ("src/sums.rs", "src/one/sums.rs"),
        ("sums (1).rs", "src/one/sums.rs"),
        ("two/task(12).rs", "src/two/task.rs"),
        ("list.rs", "src/list.rs"),
        ("list/mod.rs", "src/list/mod.rs"),
    ] {
        let mut sources = received(&[(name, "// work")]);
        assert_eq!(Vec::from_iter(sources.files.keys()), [path], "{name}");

        sources.complete(&exercise());
        assert_eq!(sources.files[path], "// work");
        assert_eq!(sources.files.len(), 7, "{name}");
        assert_eq!(sources.manifest.as_deref(), Some(MANIFEST));
    }
}

#[test]
fn files_from_several_folders_are_combined() {
    let sources = received(&[("one/task.rs", "// 1"), ("two/task.rs", "// 2")]);
    assert_eq!(sources.files["src/one/task.rs"], "// 1");
    assert_eq!(sources.files["src/two/task.rs"], "// 2");
}

#[test]
fn an_ambiguous_file_is_refused_unless_the_assignment_decides() {
    // A neighbour is no evidence: a week's archive may have a file of an earlier week.
    let files = [("task.rs", "// work"), ("sums.rs", "// work")];
    let reason = refusal(&files);
    assert!(
        reason.contains("`task.rs` could be any of `src/one/task.rs`, `src/two/task.rs`"),
        "{reason}"
    );

    let mut exercise = exercise();
    exercise.starter.assigned_folders = ["src/two".to_owned()].into();
    let Some(LoadOutcome::Received(sources)) = read_for(&exercise, &files) else {
        panic!("refused");
    };
    assert_eq!(sources.uploaded_as["src/two/task.rs"], "task.rs");
    assert_eq!(sources.uploaded_as["src/one/sums.rs"], "sums.rs");
}

#[test]
fn an_unchanged_file_is_not_ambiguous() {
    let sources = received(&[("mod.rs", "mod task;"), ("sums.rs", "// work")]);
    assert_eq!(sources.uploaded_as["src/two/mod.rs"], "mod.rs");
}

#[test]
fn two_versions_of_a_file_are_refused() {
    let reason = refusal(&[("a/sums.rs", "// 1"), ("b/sums.rs", "// 2")]);
    assert!(reason.contains("`b/sums.rs` and `a/sums.rs`"), "{reason}");
}

#[test]
fn a_new_file_is_placed_only_where_the_code_names_it() {
    let sources = received(&[
        (
            "sums.rs",
            "mod helper; const A: &str = include_str!(\"a.txt\");",
        ),
        ("helper.rs", "// helper"),
        ("a.txt", "data"),
        ("notes.txt", "text"),
        ("attempt.rs", "// unused"),
    ]);
    assert_eq!(
        Vec::from_iter(sources.uploaded_as.keys()),
        ["src/one/a.txt", "src/one/sums.rs", "src/one/sums/helper.rs"]
    );
    let named = Vec::from_iter(sources.findings.iter().map(|finding| &finding.file));
    assert_eq!(named, ["attempt.rs"]);
}

#[test]
fn a_new_module_beside_the_root_does_not_replace_a_namesake() {
    let sources = received(&[("lib.rs", "mod one; mod sums;"), ("sums.rs", "// own")]);
    assert_eq!(sources.files["src/sums.rs"], "// own");
}

#[test]
fn a_whole_crate_is_never_completed() {
    let without = |deleted: &str| {
        let mut files = STARTER.to_vec();
        files.retain(|(path, _)| *path != deleted);
        files
    };

    let mut sources = received(&without("src/one/sums.rs"));
    sources.complete(&exercise());
    assert!(!sources.files.contains_key("src/one/sums.rs"));
    assert!(refusal(&without("src/lib.rs")).contains("`src/lib.rs` is missing"));
}

#[test]
fn an_uploaded_manifest_replaces_the_starters() {
    for name in ["sums.rs", "src/one/sums.rs"] {
        let own = format!("{MANIFEST}# mine");
        let mut sources = received(&[("Cargo.toml", &own), (name, "// work")]);
        sources.complete(&exercise());
        assert_eq!(sources.manifest, Some(own));
        assert!(sources.files.contains_key("src/lib.rs"));
    }
}

#[test]
fn an_unreadable_file_is_not_replaced_by_the_starters() {
    let large = "/".repeat(2 << 20);
    let mut sources = received(&[("sums.rs", &large)]);
    sources.complete(&exercise());
    assert!(!sources.files.contains_key("src/one/sums.rs"));
    assert!(sources.skipped.contains_key("src/one/sums.rs"));
}

#[test]
fn unrelated_files_are_no_submission() {
    assert_eq!(read_for(&exercise(), &[("other.rs", "// work")]), None);
    assert_eq!(read_for(&exercise(), &[("ex05/src/lib.rs", "")]), None);
}

#[test]
fn a_second_download_does_not_replace_the_first() {
    let sources = received(&[("sums.rs", "// 0"), ("sums (1).rs", "// 1")]);
    assert_eq!(sources.files["src/one/sums.rs"], "// 0");
    assert_eq!(sources.findings[0].file, "sums (1).rs");

    let reason = refusal(&[("sums (1).rs", "// 1"), ("sums (2).rs", "// 2")]);
    assert!(reason.contains("submit only one"), "{reason}");
}

#[test]
fn files_without_a_place_are_told_the_starters_names() {
    let in_folder = refusal(&[("ex00/other.rs", "// work")]);
    let notes = read_upload(&exercise(), &[("other.rs", "// work")]).notes;
    assert_eq!(notes.len(), 1, "{notes:?}");

    for reason in [&in_folder, &notes[0].text] {
        assert!(reason.contains("other.rs`; give each"), "{reason}");
        assert!(reason.contains("`src/one/sums.rs`"), "{reason}");
    }
}

#[test]
fn work_in_the_folder_of_tests_is_kept() {
    let mut exercise = exercise();
    let path = "tests/answers.txt";
    Arc::make_mut(&mut exercise.starter.files).insert(path.to_owned(), Vec::new());
    exercise.tests.own_files.push(path.to_owned());

    let files = [("sums.rs", "// work"), ("answers.txt", "42")];
    let Some(LoadOutcome::Received(sources)) = read_for(&exercise, &files) else {
        panic!("refused");
    };
    assert_eq!(sources.assets[path], b"42");
}

#[test]
fn an_unreadable_manifest_is_refused() {
    let large = "#".repeat(2 << 20);
    for work in ["ex00/sums.rs", "ex00/src/one/sums.rs", "ex00/src/lib.rs"] {
        let reason = refusal(&[("ex00/Cargo.toml", &large), (work, "// work")]);
        assert!(reason.contains("cannot read the manifest"), "{reason}");
    }
}

#[test]
fn a_moved_program_is_not_replaced_by_the_starters() {
    let mut exercise = exercise();
    exercise.entry = "src/main.rs".to_owned();
    exercise.programs.push(Program {
        name: "tool".to_owned(),
        path: exercise.entry.clone(),
    });
    let starter = [
        ("Cargo.toml", MANIFEST),
        ("src/main.rs", ""),
        ("src/sums.rs", ""),
    ];
    let starter = starter.map(|(path, text)| (path.to_owned(), text.into()));
    exercise.starter.files = Arc::new(starter.into());
    let read = |root| read_for(&exercise, &[(root, "// work"), ("src/sums.rs", "// work")]);

    for root in ["src/bin/tool.rs", "src/bin/tool/main.rs"] {
        let Some(LoadOutcome::Received(mut sources)) = read(root) else {
            panic!("`{root}` is refused");
        };
        sources.complete(&exercise);
        assert_eq!(Vec::from_iter(sources.files.keys()), [root, "src/sums.rs"]);
    }

    let unknown = read("src/bin/other.rs");
    assert!(
        matches!(unknown, Some(LoadOutcome::Malformed(_))),
        "{unknown:?}"
    );
}
