//! Tests of upload layouts and archive extraction.

use std::fs;
use std::io::{Cursor, Write};

use flate2::write::GzEncoder;
use tempfile::TempDir;
use zip::write::SimpleFileOptions;

use super::*;
use crate::archive::{ArchiveError, Budget};
use moulinette_model::message::Message;

const CODE: &[u8] = b"pub fn f() {}\n";

type Files<'a> = [(&'a str, &'a [u8])];

fn folder(files: &Files<'_>) -> TempDir {
    let root = TempDir::new().unwrap();
    for (name, bytes) in files {
        let path = root.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
    root
}

fn zip(files: &Files<'_>) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        writer
            .start_file(name, SimpleFileOptions::default())
            .unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

fn tar_gz(files: &Files<'_>) -> Vec<u8> {
    let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), flate2::Compression::fast()));
    for (name, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        builder.append_data(&mut header, name, *bytes).unwrap();
    }
    builder.into_inner().unwrap().finish().unwrap()
}

fn find(path: &Path, wanted: &[&str]) -> Layout {
    let ids = |ids: &[&str]| ids.iter().map(|id| id.parse().unwrap()).collect::<Vec<_>>();
    locate(path, &by_id(&ids(&["ex00", "ex01"])), &[], &ids(wanted)).unwrap()
}

fn by_id(ids: &[ExerciseId]) -> Sought {
    ids.iter().map(|id| sought(id.as_str(), None)).collect()
}

/// Returns an exercise with this `id` and this `folder` setting.
fn sought(id: &str, folder: Option<&str>) -> (ExerciseId, Exercise) {
    let exercise = Exercise {
        id: id.parse().unwrap(),
        folder: folder.map(str::to_owned),
        ..crate::fixtures::exercise()
    };
    (exercise.id.clone(), exercise)
}

fn chosen(layout: &Layout) -> Vec<&str> {
    layout
        .exercises
        .values()
        .flatten()
        .map(|folder| folder.name.as_str())
        .collect()
}

#[test]
fn the_same_folders_are_chosen_on_disk_and_in_archives() {
    // Each case has the crates that must be chosen, and the other crates in the upload.
    let cases: &[(&[&str], &[&str])] = &[
        (&["hw/ex00"], &["__MACOSX/hw/ex00", "target/ex01"]),
        (&["home/a/src/week1/ex00", "week2/EX01-hash"], &[]),
        (
            &["ex00"],
            &["ex00_old", "ex00-v2", "ex00 (1)", "EX00", "kept/ex00"],
        ),
        (&["ex00-clock"], &["ex00-clock copy", "backup/ex00"]),
        (&["hw/ex00"], &["ex00_old", "templates/ex00"]),
        (&["ex00/ex00", "ex01/ring"], &["ex00-v2", "ex01-v2"]),
        (&["ex00-ex01/ex00", "ex00-ex01/ex01"], &[]),
        (&["alice_ex00", "Exercice 1"], &["index0", "ex100"]),
        (&["alice/ex00", "bob/ex00"], &[]),
    ];
    for (expected, others) in cases {
        let names: Vec<String> = expected
            .iter()
            .chain(*others)
            .map(|name| format!("{name}/src/lib.rs"))
            .collect();
        let files: Vec<_> = names.iter().map(|name| (name.as_str(), CODE)).collect();
        assert_eq!(chosen(&find(folder(&files).path(), &[])), *expected);
        for bytes in [zip(&files), tar_gz(&files)] {
            let layout = find(&folder(&[("upload", &bytes)]).path().join("upload"), &[]);
            assert_eq!(chosen(&layout), *expected);
            let file = layout.exercises.values().next().unwrap()[0]
                .path
                .join("src/lib.rs");
            assert_eq!(fs::read(&file).unwrap(), CODE);
            drop(layout);
            assert!(!file.exists());
        }
    }
}

#[test]
fn skipped_siblings_are_reported() {
    let files = [
        "hw/ex00/src/lib.rs",
        "hw/ex00-notes/a.md",
        "hw/ex01/a.md",
        "hw/ex01-b/src/lib.rs",
        "hw/docs/a/b",
    ];
    let layout = find(folder(&files.map(|name| (name, CODE))).path(), &[]);
    let notes = [
        "ex00: graded `hw/ex00` and ignored `hw/ex00-notes`",
        "ex01: graded `hw/ex01-b` and ignored `hw/ex01`",
    ];

    assert_eq!(Message::join(&layout.notes, "\n"), notes.join("\n"));
    assert_eq!(layout.ignored, ["hw/docs"]);
}

#[test]
fn unassigned_code_is_reported_only_if_an_exercise_is_missing() {
    let files = [
        "ex00/src/lib.rs",
        "ex01.rs",
        "ex77/src/lib.rs",
        "notes/a.md",
        "ring/src/lib.rs",
    ];
    let root = folder(&files.map(|name| (name, CODE)));

    let describe = |wanted| find(root.path(), wanted).describe_unassigned_code(&BTreeSet::new());
    let note = describe(&[]).unwrap();
    assert_eq!(note.args["files"].text, "`ex01.rs`, `ring/src/lib.rs`");
    assert_eq!(note.args["example"].text, "ex01");
    assert!(is_about_ungraded_work(&note));

    assert_eq!(describe(&["ex00"]), None);
}

#[test]
fn nested_archives_are_opened_but_folders_take_precedence() {
    let inner = zip(&[("src\\lib.rs", CODE)]);
    let outer = tar_gz(&[("ex00.zip", &inner), ("ex01.ZIP", &inner)]);
    let root = folder(&[
        ("hw.tgz", &outer),
        ("._hw.tgz", b"x"),
        ("ex00/src/lib.rs", CODE),
    ]);
    let layout = find(root.path(), &[]);

    assert_eq!(chosen(&layout), ["ex00", "hw.tgz/ex01.ZIP"]);
    assert_eq!(
        Message::join(&layout.notes, "\n"),
        "ex00: graded `ex00` and ignored `hw.tgz/ex00.zip`"
    );
}

#[test]
fn an_unnamed_crate_is_identified_by_the_request_or_its_package() {
    let root = folder(&[("ring/src/lib.rs", CODE), ("ring/tests/a.rs", CODE)]);
    assert!(find(root.path(), &[]).is_empty);
    assert_eq!(chosen(&find(root.path(), &["ex00"])), ["ring"]);

    fs::write(
        root.path().join("ring/Cargo.toml"),
        "[package]\nname = 'ex01'",
    )
    .unwrap();
    assert!(chosen(&find(root.path(), &["ex00"])).is_empty());
    assert_eq!(
        Message::join(&find(root.path(), &[]).notes, "\n"),
        "ex01: graded the folder `ring`"
    );

    let layout = find(&root.path().join("ring"), &[]);
    assert_eq!(chosen(&layout), [""]);
    assert!(
        !layout.is_single_exercise,
        "the other exercises must still count as missing"
    );
}

#[test]
fn a_package_named_after_another_exercise_is_reported() {
    let manifest: &[u8] = b"[package]\nname = 'ex01'";
    let files = [
        ("ex00/src/lib.rs", CODE),
        ("ex00/Cargo.toml", manifest),
        ("ex01/src/lib.rs", CODE),
        ("ex01/Cargo.toml", manifest),
    ];
    let layout = find(folder(&files).path(), &[]);

    assert_eq!(chosen(&layout), ["ex00", "ex01"]);
    assert_eq!(
        Message::join(&layout.notes, "\n"),
        "ex00: graded `ex00`, but its Cargo.toml names ex01; if it holds that exercise, rename the folder"
    );
}

#[test]
fn work_for_another_assignment_is_named() {
    let layout = find(folder(&[("ex02/src/lib.rs", CODE)]).path(), &[]);
    let notes = Message::join(&layout.notes, "\n");

    assert!(
        layout.is_empty && notes.starts_with("the submission holds ex02, but none"),
        "{notes}"
    );
}

#[test]
fn unusable_uploads_are_empty_with_a_reason() {
    let files = [("ex00/src/lib.rs", CODE)];
    let zip = zip(&files);
    let mut tar = tar_gz(&files);
    let checksum = tar.len() - 8;
    tar[checksum] ^= 1;
    let cases: [(&[u8], &str); 4] = [
        (&zip[..40], "damaged"),
        (&tar[..40], "damaged"),
        (&tar, "damaged"),
        (b"", "not a .zip"),
    ];

    for (bytes, reason) in cases {
        let layout = find(folder(&[("hw.zip", bytes)]).path(), &[]);
        assert!(
            layout.is_empty && layout.notes[0].text.contains(reason),
            "{layout:?}"
        );
    }
}

#[test]
fn linked_wrappers_are_not_followed() {
    let root = folder(&[]);
    let other = folder(&[("ex00/src/lib.rs", CODE)]);
    std::os::unix::fs::symlink(other.path(), root.path().join("hw")).unwrap();

    assert!(find(root.path(), &["ex00"]).is_empty);
}

#[test]
fn each_limit_stops_extraction_and_build_output_is_not_written() {
    let files = [("src/target/mod.rs", CODE), ("target/debug/a", CODE)];
    let enough = Budget {
        files: 3,
        written_bytes: CODE.len() as u64,
        entries: 1,
        read_bytes: 4096,
    };

    for bytes in [zip(&files), tar_gz(&files)] {
        let root = folder(&[("a", &bytes)]);
        let extract =
            |mut budget| archive::extract(&root.path().join("a"), folder(&[]).path(), &mut budget);
        assert_eq!(extract(enough).unwrap(), 0);
        for budget in [
            Budget { files: 2, ..enough },
            Budget {
                written_bytes: 5,
                ..enough
            },
            Budget {
                entries: 0,
                ..enough
            },
            Budget {
                read_bytes: 50,
                ..enough
            },
        ] {
            assert!(
                matches!(extract(budget), Err(ArchiveError::TooLarge { .. })),
                "{budget:?}"
            );
        }
    }
}

#[test]
fn an_inner_archive_counts_as_written_only_beyond_the_size_of_the_outer() {
    let extract = |inner: &[u8]| {
        let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let options = SimpleFileOptions::default();
        writer.start_file("hw.zip", options).unwrap();
        writer.write_all(inner).unwrap();
        let root = folder(&[("a", &writer.finish().unwrap().into_inner())]);

        let mut budget = Budget {
            written_bytes: 100,
            ..Budget::default()
        };
        archive::extract(&root.path().join("a"), folder(&[]).path(), &mut budget)
    };

    let numbers = String::from_iter((0..2000_u32).map(|it| it.pow(2).to_string()));
    assert_eq!(
        extract(&zip(&[("target/debug/a", numbers.as_bytes())])).unwrap(),
        0
    );
    let padded = extract(&[0; 10_000]);
    assert!(matches!(padded, Err(ArchiveError::TooLarge { .. })));
}

#[test]
fn only_regular_files_inside_the_destination_are_written() {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    writer
        .add_symlink("link", "file", SimpleFileOptions::default())
        .unwrap();

    for name in ["../notes.txt", "file", "file/below"] {
        writer
            .start_file(name, SimpleFileOptions::default())
            .unwrap();
    }

    let root = folder(&[("a", &writer.finish().unwrap().into_inner())]);
    let out = root.path().join("out");

    assert_eq!(
        archive::extract(&root.path().join("a"), &out, &mut Budget::default()).unwrap(),
        3
    );
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 2);
    assert_eq!(fs::read_dir(out).unwrap().count(), 1);
}

#[test]
fn a_slug_is_found_in_any_spelling_and_not_confused_with_a_longer_one() {
    let known: [ExerciseId; 2] = ["raft", "raft-log"].map(|id| id.parse().unwrap());
    for name in [
        "raft-log",
        "Raft_Log",
        "raft log v2",
        "alice-raft-log",
        "exercise 1/raft-log",
    ] {
        let upload = folder(&[(&format!("{name}/src/lib.rs"), CODE)]);
        let found = |course, wanted| {
            locate(upload.path(), &by_id(course), &known, wanted)
                .unwrap()
                .exercises
        };
        assert!(found(&known, &[]).keys().eq(&known[1..]), "{name}");
        assert!(found(&known[..1], &known[..1]).is_empty(), "{name}");
    }
}

#[test]
fn the_folder_setting_wins_over_similar_names() {
    let settings = [
        ("from", "09_from"),
        ("tryfrom", "13_try_from"),
        ("one", "a/lab"),
        ("two", "b/lab"),
    ];
    let course = Sought::from(settings.map(|(id, folder)| sought(id, Some(folder))));
    let names = [
        "x/traits/09_from",
        "x/a/lab",
        "x/more/13_try_from",
        "x/b/lab",
        "from-notes",
    ];
    let files = names.map(|name| format!("{name}/src/lib.rs"));
    let files = files.each_ref().map(|name| (name.as_str(), CODE));
    let upload = folder(&files);
    let archive = folder(&[("work.zip", &zip(&files))]);

    assert_eq!(
        chosen(&locate(upload.path(), &course, &[], &[]).unwrap()),
        names[..4]
    );
    assert_eq!(
        chosen(&locate(&archive.path().join("work.zip"), &course, &[], &[]).unwrap()),
        names[..4]
    );
    assert!(
        locate(&upload.path().join("x/b/lab"), &course, &[], &[])
            .unwrap()
            .is_single_exercise
    );
}

#[test]
fn other_packages_of_a_checkout_are_not_copies_of_an_exercise() {
    let course = Sought::from([
        sought("loops", None),
        sought("from", None),
        sought("intro_01", Some("intro")),
        sought("sort", Some("a/first")),
    ]);
    let upload = folder(&[]);
    for (name, package) in [
        ("a/loops", "loops"),
        ("a/first", "sort_loops"),
        ("a/intro", "intro_01"),
        ("b/intro", "intro_02"),
        ("b/try_from", "tryfrom"),
        ("b/loops", "more"),
        ("b/loops_advanced", "loops_advanced"),
        ("b/sort", "merge"),
    ] {
        let path = upload.path().join(name);
        fs::create_dir_all(path.join("src")).unwrap();
        fs::write(path.join("src/lib.rs"), CODE).unwrap();
        fs::write(
            path.join("Cargo.toml"),
            format!("package.name = '{package}'"),
        )
        .unwrap();
    }
    let layout = locate(upload.path(), &course, &[], &[]).unwrap();

    assert_eq!(chosen(&layout), ["a/intro", "a/loops", "a/first"]);
    // No note names a choice among copies. The only note is there because `from` is missing.
    assert_eq!(layout.notes, []);
    assert!(layout.describe_unassigned_code(&BTreeSet::new()).is_some());
    assert!(layout.copies.values().all(|copies| copies.len() == 1));
}

#[test]
fn renamed_folder_and_package_are_found_beside_an_exercise_in_place() {
    let course = by_id(&["from".parse().unwrap(), "loops".parse().unwrap()]);
    let upload = folder(&[
        ("loops/Cargo.toml", b"package.name = 'loops'"),
        ("loops/src/lib.rs", CODE),
        ("ada_from/Cargo.toml", b"package.name = 'homework'"),
        ("ada_from/src/lib.rs", CODE),
    ]);

    let layout = locate(upload.path(), &course, &[], &[]).unwrap();

    assert_eq!(chosen(&layout), ["ada_from", "loops"]);
}

#[test]
fn a_class_is_told_from_a_student_with_copies() {
    let course = Sought::from(["ex00", "ex01"].map(|id| sought(id, None)));
    for (crates, is_class) in [
        ("ada/ex00 bob/ex00", true),
        ("all/ada/ex00 all/bob/work/ex00 all/cy/ex01", true),
        ("ex00-ada ex00-bob", true),
        ("ex00-ada bob_ex00", true),
        ("ex00/ada ex00/bob ex01/ada", true),
        ("ex00 attempt/ex00", false),
        ("ex00-clock attempt/ex00", false),
        ("work/ex00 backup/ex00", false),
        ("ex00-a ex00-b ex01", false),
        ("week-a/ex00 week-b/ex01", false),
    ] {
        let root = tempfile::tempdir().unwrap();
        let upload = root.path().join("upload");
        for name in crates.split(' ') {
            let file = upload.join(name).join("src/lib.rs");
            moulinette_host::permissions::write(&file, "fn f() {}").unwrap();
        }

        let layout = locate_copies(&upload, Origin::Upload, &course, &[], &[]).unwrap();
        let found = students::find(layout.with_code, &course, |_| true);
        assert_eq!(found.is_some(), is_class, "{crates}");
    }
}
