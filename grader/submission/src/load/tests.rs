//! Tests of loading a submission.

use std::fs;

use tempfile::TempDir;

use super::*;
use moulinette_model::verdict::MISPLACED_ENTRY;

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
fn single_file_is_the_entry_of_its_exercise_and_its_neighbours_are_not_read() {
    let mut course = course();
    for exercise in course.values_mut() {
        let files = BTreeMap::from([("src/lib.rs".to_owned(), b"// Starter.".to_vec())]);
        exercise.starter.files = files.into();
    }
    let root = TempDir::new().expect("a directory");
    let ex01 = [id("ex01")];

    for (name, wanted) in [("lib.rs", &ex01[..]), ("mine.rs", &ex01), ("ex01.rs", &[])] {
        let text = format!("// {name}\n");
        write(&root, name, text.as_bytes());
        let path = root.path().join(name);
        let submission = read(&path, &course, &[], wanted, &LoadLimits::default()).expect("a file");

        let LoadOutcome::Received(sources) = &submission.exercises[&ex01[0]] else {
            panic!("{name}: {submission:?}");
        };
        assert_eq!(Vec::from_iter(sources.files.values()), [&text]);
        assert!(sources.files.contains_key("src/lib.rs"), "{name}");
    }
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
    assert!(matches!(
        submission.exercises[&id("ex00")],
        LoadOutcome::Received(_)
    ));
    assert_eq!(submission.ignored, ["ex77", "notes"]);
}

#[test]
fn two_folders_for_one_exercise_are_a_finding_that_names_both() {
    let root = TempDir::new().expect("a directory");
    write(&root, "ex00_a/src/lib.rs", b"");
    write(&root, "ex00_b/src/lib.rs", b"");
    let of_equal_copies = &read_all(&root).exercises[&id("ex00")];
    assert!(matches!(of_equal_copies, LoadOutcome::Received(_)));

    write(&root, "ex00_b/src/lib.rs", b"// Another version.");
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
fn only_an_invalid_lockfile_gets_a_note() {
    let root = TempDir::new().unwrap();
    write(&root, "ex00/src/lib.rs", b"");
    write(&root, "ex00/Cargo.toml", b"package.name = 'ex00'");

    for (text, is_invalid) in [("version = 4", false), ("<<<<<<< HEAD", true)] {
        write(&root, "ex00/Cargo.lock", text.as_bytes());
        let LoadOutcome::Received(sources) = &read_all(&root).exercises[&id("ex00")] else {
            panic!("not loaded")
        };

        let has_note = sources.findings.iter().any(|it| it.rule == "lockfile");
        assert_eq!(has_note, is_invalid);
    }
}

#[test]
fn a_folder_of_one_exercise_is_a_submission_of_it() {
    let root = TempDir::new().expect("a directory");
    write(&root, "src/lib.rs", b"pub fn f() {}\n");
    let submission = read(
        root.path(),
        &course(),
        &[],
        &[id("ex01")],
        &LoadLimits::default(),
    )
    .expect("read");

    assert_eq!(
        submission.exercises.keys().collect::<Vec<_>>(),
        [&id("ex01")]
    );

    let named = TempDir::new().expect("a directory");
    write(&named, "ex00/src/lib.rs", b"");
    let inside = read(
        &named.path().join("ex00"),
        &course(),
        &[],
        &[],
        &LoadLimits::default(),
    )
    .expect("read");

    assert_eq!(inside.exercises.keys().collect::<Vec<_>>(), [&id("ex00")]);
}

const STARTER: &str = "pub fn mean() { todo!() }\npub fn sum() { todo!() }\n";
const WORK: &str = "pub fn mean() {}\nfn sum() {}\n";

/// Returns a tar archive whose `src/lib.rs` has this text.
fn archive_of(text: &str) -> Vec<u8> {
    let mut header = tar::Header::new_gnu();
    header.set_size(text.len() as u64);

    let mut builder = tar::Builder::new(Vec::new());
    builder
        .append_data(&mut header, "src/lib.rs", text.as_bytes())
        .expect("appended");
    builder.into_inner().expect("finished")
}

#[test]
fn other_exercises_and_published_solutions_of_a_checkout_are_not_misplaced() {
    let code = b"pub fn grow() {}";
    let mut course = course();
    let root = TempDir::new().expect("a directory");
    for (id, exercise) in &mut course {
        let topic = if id.as_str() == "ex00" {
            "sums"
        } else {
            "lists"
        };
        exercise.folder = Some(format!("{topic}/exercise"));
        exercise.starter.files = BTreeMap::from([("src/lib.rs".to_owned(), code.into())]).into();

        let manifest = format!("[package]\nname = '{topic}'");
        for kind in ["exercise", "solutions"] {
            write(
                &root,
                &format!("{topic}/{kind}/Cargo.toml"),
                manifest.as_bytes(),
            );
        }
        write(&root, &format!("{topic}/exercise/src/lib.rs"), code);
        write(
            &root,
            &format!("{topic}/solutions/src/lib.rs"),
            b"pub fn grow() { done() }",
        );
    }
    write(
        &root,
        "lists/exercise/src/lib.rs",
        b"pub fn grow() { mine() }",
    );

    let submission = read(root.path(), &course, &[], &[], &LoadLimits::default()).expect("read");

    let LoadOutcome::Received(sources) = &submission.exercises[&id("ex00")] else {
        panic!("ex00 is received")
    };
    assert_eq!(sources.findings, []);
}

/// Returns the files that are reported as misplaced in ex00, whose entry file has this text.
fn misplaced(entry: &str, files: &[(&str, &str)]) -> Vec<String> {
    let root = TempDir::new().expect("a folder");
    write(&root, "ex00/Cargo.toml", b"[package]\nname = \"ex00\"\n");
    write(&root, "ex00/src/lib.rs", entry.as_bytes());
    for (path, text) in files {
        if path.ends_with(".tar") {
            write(&root, path, &archive_of(text));
        } else {
            write(&root, path, text.as_bytes());
        }
    }
    let Some((_, LoadOutcome::Received(sources))) = read_all(&root).exercises.pop_first() else {
        panic!("ex00 was not loaded beside {files:?}");
    };

    sources
        .findings
        .into_iter()
        .filter(|finding| finding.rule == MISPLACED_ENTRY)
        .map(|finding| finding.file)
        .collect()
}

#[test]
fn another_version_of_a_program_is_reported_under_any_name() {
    let mut course = course();
    course.get_mut(&id("ex00")).expect("an exercise").entry = "src/main.rs".to_owned();

    for (path, is_reported) in [
        ("main.rs", true),
        ("src/main.rs", true),
        ("ex00/old/main.rs", true),
        ("ex00/src/main (1).rs", true),
        ("ex00/src/main.rs.txt", true),
        ("ex00/src/solution.rs", true),
        ("ex00.rs", true),
        ("ex00/build.rs", false),
        ("ex01/src/main.rs", false),
    ] {
        let root = TempDir::new().expect("a folder");
        write(&root, "ex00/Cargo.toml", b"[package]\nname = \"ex00\"\n");
        write(&root, "ex00/src/main.rs", b"fn main() { todo!() }\n");
        write(&root, path, b"fn main() { println!(); }\n");

        let limits = LoadLimits::default();
        let submission = read(root.path(), &course, &[], &[], &limits).expect("a directory");
        let LoadOutcome::Received(sources) = &submission.exercises[&id("ex00")] else {
            panic!("ex00 was not loaded beside {path}");
        };
        let has_finding = sources.findings.iter().any(|it| it.rule == MISPLACED_ENTRY);
        assert_eq!(has_finding, is_reported, "{path}");
    }
}

#[test]
fn another_version_of_a_graded_file_is_reported_wherever_it_is() {
    for path in [
        "lib.rs",
        "Lib.rs",
        "ex00/src/lib.rs",
        "solution/src/lib.rs",
        "final.tar",
        "src/lib (1).rs",
        "src/Lib.rs",
        "src/lib.rs.txt",
        "src/src/lib.rs",
        "src/mean.rs",
        "src/main.rs",
    ] {
        assert_eq!(
            misplaced(STARTER, &[(&format!("ex00/{path}"), WORK)]),
            [path]
        );
    }
    for path in ["lib.rs", "src/lib.rs", "work/final.rs"] {
        assert_eq!(misplaced(STARTER, &[(path, WORK)]), [format!("../{path}")]);
    }

    let module = [("ex00/src/a.rs", STARTER), ("ex00/src/src/a.rs", WORK)];
    assert_eq!(misplaced("pub mod a;", &module), ["src/src/a.rs"]);
    assert_eq!(misplaced("", &[("ex00/lib.rs", WORK)]), ["lib.rs"]);
}

#[test]
fn copies_modules_and_unrelated_files_are_not_reported_as_misplaced() {
    for (declaration, path, text) in [
        ("", "ex00/lib.rs", STARTER),
        (
            "",
            "ex00/src/main.rs",
            "fn main() {\n    ex00::mean();\n}\n",
        ),
        ("", "ex00/tests/model.rs", WORK),
        ("", "ex00/src/bin/tool.rs", WORK),
        ("", "ex01/src/lib.rs", WORK),
        ("", "notes.rs", "pub fn other() {}"),
        ("", "handout.tar.gz", ""),
        ("", "ex00/handin.tar", STARTER),
        ("", "ex00/data.zip", "not an archive"),
        ("mod a;", "ex00/src/a.rs", WORK),
        ("mod r#type;", "ex00/src/type/mod.rs", WORK),
        ("#[path = \"b.rs\"] mod a;", "ex00/src/b.rs", WORK),
        ("include!(\"../lib.rs\");", "ex00/lib.rs", WORK),
        (
            "macro_rules! m { ($n:ident) => { mod $n; } } m!(a);",
            "ex00/src/a.rs",
            WORK,
        ),
    ] {
        let found = misplaced(&format!("{STARTER}{declaration}"), &[(path, text)]);
        assert!(found.is_empty(), "{path} after `{declaration}`: {found:?}");
    }
}

#[test]
fn files_of_other_packages_are_not_reported_as_misplaced() {
    for folder in ["next", "week2/next", "ex00/next"] {
        let manifest = format!("{folder}/Cargo.toml");
        let code = format!("{folder}/src/lib.rs");
        let files = [(&*manifest, "package.name = 'next'"), (&*code, WORK)];
        assert_eq!(misplaced(STARTER, &files), [""; 0], "{folder}");
    }

    let unpacked_twice = [
        ("ex00/ex00/Cargo.toml", "package.name = 'ex00'"),
        ("ex00/ex00/src/lib.rs", WORK),
    ];
    assert_eq!(misplaced(STARTER, &unpacked_twice), ["ex00/src/lib.rs"]);
}

#[test]
fn work_in_another_package_is_reported_only_beside_an_untouched_starter() {
    let mut course = course();
    let starter = BTreeMap::from([("src/lib.rs".to_owned(), STARTER.as_bytes().to_vec())]);
    let exercise = course.get_mut(&id("ex00")).expect("an exercise");
    exercise.starter.files = starter.into();

    let translated = format!("/// La moyenne.\n{STARTER}");
    let begun = STARTER.replacen("todo!()", "", 1);
    let with_main = format!("{WORK}fn main() {{}}");
    for (graded, package, other, folder_to_move) in [
        (STARTER, "mine", WORK, Some("../mine/src")),
        (STARTER, "mine", with_main.as_str(), Some("../mine/src")),
        (STARTER, "ex00/mine", WORK, Some("mine/src")),
        (translated.as_str(), "mine", WORK, Some("../mine/src")),
        (begun.as_str(), "mine", WORK, None),
        (STARTER, "mine", "fn main() {}", None),
    ] {
        let root = TempDir::new().expect("a folder");
        write(&root, "ex00/Cargo.toml", b"package.name = 'ex00'");
        write(&root, "ex00/src/lib.rs", graded.as_bytes());
        write(
            &root,
            &format!("{package}/Cargo.toml"),
            b"package.name = 'mine'",
        );
        write(&root, &format!("{package}/src/lib.rs"), other.as_bytes());

        let limits = LoadLimits::default();
        let submission = read(root.path(), &course, &[], &[], &limits).expect("a directory");
        let LoadOutcome::Received(sources) = &submission.exercises[&id("ex00")] else {
            panic!("ex00 was not loaded");
        };

        let finding = sources
            .findings
            .iter()
            .find(|it| it.rule == MISPLACED_ENTRY);
        let advised = finding.map(|it| it.message.args["folder"].text.as_str());
        assert_eq!(advised, folder_to_move, "{graded} beside {other}");
    }
}

#[test]
fn work_beside_the_untouched_starter_is_graded_or_set_aside() {
    let mut course = course();
    let exercise = course.get_mut(&id("ex00")).expect("an exercise");
    exercise.starter.files = BTreeMap::from([("src/lib.rs".to_owned(), STARTER.into())]).into();
    let archive = archive_of(WORK);

    for (path, bytes, is_graded) in [
        ("ex00 - Copy.tar", &archive[..], true),
        ("old/ex00.tar", &archive, true),
        ("ex00/tests/solution.tar", &archive, false),
        ("ex00/src/lib.rs.gz", b"\x1f\x8b\x08\0\0\0\0\0", false),
        ("ex00/src/lib (1).rs", WORK.as_bytes(), false),
        ("ex00 - Copy/src/lib.rs", WORK.as_bytes(), false),
    ] {
        let root = TempDir::new().expect("a folder");
        write(&root, "ex00/Cargo.toml", b"[package]\nname = \"ex00\"\n");
        write(&root, "ex00/src/lib.rs", STARTER.as_bytes());
        write(&root, path, bytes);

        let submission = read(root.path(), &course, &[], &[], &LoadLimits::default()).unwrap();

        let LoadOutcome::Received(sources) = &submission.exercises[&id("ex00")] else {
            panic!("ex00 was not loaded beside {path}");
        };
        let set_aside = submission.find_set_aside(&course[&id("ex00")]);
        assert_eq!(sources.files["src/lib.rs"] == WORK, is_graded, "{path}");
        assert_eq!(set_aside.is_none(), is_graded, "{path}");
    }
}
