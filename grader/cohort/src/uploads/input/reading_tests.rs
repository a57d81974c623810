//! An upload has one reading, whatever its container, and whichever command reads it.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::sync::Arc;

use flate2::{Compression, write::GzEncoder};
use proptest::prelude::*;
use proptest::sample::select;

use super::tests::{attempts, code, exercise, open, work, zip};
use super::*;
use crate::uploads::work::{digest_sources, is_same};
use moulinette_model::testing::case_count;

type Files = Vec<(String, Vec<u8>)>;

const CODE: &str = "pub fn work() {}";
const MANIFEST: &str = "[package]\nname = 'ex00'\nversion = '0.1.0'\nedition = '2024'\n";

/// The paths of the student's code, each with whether a manifest is beside its `src/`.
const LAYOUTS: [(&str, bool); 10] = [
    ("ex00/src/lib.rs", true),
    ("ex00/src/lib.rs", false),
    ("Exercice 0/src/lib.rs", true),
    ("dépôt/ex00-clock/src/lib.rs", true),
    ("src/lib.rs", true),
    ("ex00/lib.rs", false),
    ("lib.rs", false),
    ("lib (1).rs", false),
    ("ex00.rs", false),
    ("answer.rs", false),
];

#[derive(Debug, Clone, Copy)]
enum Container {
    Zip,
    Tar,
    TarGz,
}

fn borrowed(files: &Files) -> Vec<(&str, &[u8])> {
    Vec::from_iter(
        files
            .iter()
            .map(|(name, bytes)| (name.as_str(), &bytes[..])),
    )
}

fn pack(files: &Files, container: Container) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    for (name, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        tar.append_data(&mut header, name, &bytes[..]).unwrap();
    }
    let tar = tar.into_inner().unwrap();

    match container {
        Container::Zip => zip(&borrowed(files)),
        Container::Tar => tar,
        Container::TarGz => {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
            io::Write::write_all(&mut encoder, &tar).unwrap();
            encoder.finish().unwrap()
        }
    }
}

/// Generates the files of an upload: some layout, in up to two containers of any name, and perhaps
/// with a report.
fn uploads() -> impl Strategy<Value = Files> {
    let kinds = select(&[Container::Zip, Container::Tar, Container::TarGz]);
    let names = select(&[
        "hw.zip",
        "HW.TAR.GZ",
        "hw.7z",
        "hw",
        "hw.zip (1)",
        "hw.txt",
        "ex00.zip",
    ]);
    let containers = prop::collection::vec((kinds, names), 0..3);

    (select(&LAYOUTS), containers, any::<bool>()).prop_map(|(layout, containers, has_report)| {
        let (path, has_manifest) = layout;
        let mut files = vec![(path.to_owned(), Vec::from(CODE))];
        if has_manifest {
            files.push((path.replace("src/lib.rs", "Cargo.toml"), MANIFEST.into()));
        }
        for (container, name) in containers {
            files = vec![(name.to_owned(), pack(&files, container))];
        }
        if has_report {
            files.push(("report.docx".to_owned(), document()));
        }
        files
    })
}

/// Returns an office document that has the code of another exercise inside.
fn document() -> Vec<u8> {
    zip(&[
        ("[Content_Types].xml", b""),
        ("ex01/src/lib.rs", b"listing"),
    ])
}

fn course() -> BTreeMap<ExerciseId, Exercise> {
    let (id, mut exercise) = exercise("ex00");
    let starter = [("Cargo.toml", MANIFEST), ("src/lib.rs", "// To do.")];
    exercise.starter.files = Arc::new(
        starter
            .map(|(path, text)| (path.into(), text.into()))
            .into(),
    );
    [(id, exercise)].into()
}

fn read_latest(input: &Input) -> Submission {
    let attempts = input.load(&input.uploads[0], &course(), &[]).unwrap();
    attempts.into_iter().next_back().unwrap().1.unwrap()
}

fn renamed(files: &Files, rename: impl Fn(usize, &str) -> String) -> Files {
    let mut files = files.clone();
    for (index, (name, _)) in files.iter_mut().enumerate() {
        *name = rename(index, name);
    }
    files
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(case_count(600)))]

    #[test]
    fn grade_cohort_and_sync_read_the_same_sources(files in uploads()) {
        let ids = Vec::from_iter(course().into_keys());
        let grade = |path: &Path| load::read(path, &course(), &[], &ids, &LoadLimits::default());

        let (dir, folders) = open(&borrowed(&renamed(&files, |_, name| format!("ada/{name}"))));
        let folder = dir.path().join("ada");
        let synced = Input::of_one_upload(&folder, Found::default(), BTreeMap::new());
        let in_moodle = renamed(&files, |_, name| format!("Ada_1_assignsubmission_file/{name}"));
        let (_moodle_dir, moodle) = open(&[("download.zip", &zip(&borrowed(&in_moodle)))]);
        let mut readings = Vec::from([&folders, &synced, &moodle].map(read_latest));

        if files.iter().all(|(name, _)| !name.contains('/')) {
            let in_canvas = renamed(&files, |id, name| format!("ada_101_900{id}_{name}"));
            let (_dir, canvas) = open(&borrowed(&in_canvas));
            readings.push(read_latest(&canvas));
            readings.push(grade(&folder.join(&files[0].0)).unwrap());
        }

        let graded = grade(&folder).unwrap();
        prop_assert_eq!(code(&graded.exercises[&ids[0]]), CODE);
        for reading in readings {
            prop_assert_eq!(digest_sources(&reading, &ids), digest_sources(&graded, &ids));
        }
    }
}

/// p7zip and xz have made these archives. The first two also have a link.
#[test]
fn further_containers_are_opened_under_any_name() {
    let containers: [&[u8]; 3] = [
        include_bytes!("containers/work.7z"),
        include_bytes!("containers/work.tar.xz"),
        include_bytes!("containers/deflate64.zip"),
    ];
    for bytes in containers {
        for name in ["ada/work.zip", "ada/work", "ada", "ada.7z (1)"] {
            let (found, codes) = attempts(&[(name, bytes)]);

            assert_eq!(found[0].authors[0].name, "ada");
            assert_eq!(codes, ["// An example.\n".repeat(40) + CODE], "{name}");
        }
    }
}

#[test]
fn a_document_is_no_archive() {
    for name in ["ada/report.docx", "ada/report.zip", "ada/report"] {
        let (_, codes) = attempts(&[("ada/hw.zip", &work("ex00", CODE)), (name, &document())]);
        assert_eq!(codes, [CODE], "{name}");
    }
}

#[test]
fn a_container_that_is_not_opened_is_named_without_advice_on_folders() {
    let mut header = tar::Header::new_gnu();
    header.set_path("ex00/perf.data").unwrap();
    header.set_size(33 << 30);
    header.set_cksum();

    for (bytes, cause) in [
        (&b"Rar!\x1a\x07\x00"[..], "the format rar is not supported"),
        (
            header.as_bytes(),
            "with `ex00/perf.data`, the upload exceeds the limit of 32 GiB to read",
        ),
        (
            include_bytes!("containers/lzma.zip"),
            "a method that is not supported",
        ),
        (
            include_bytes!("containers/ppmd.7z"),
            "a method that is not supported",
        ),
        (
            include_bytes!("containers/large-dictionary.tar.xz"),
            "the limit of 300 MiB of memory",
        ),
        (include_bytes!("containers/no-tar.xz"), "not a .zip"),
    ] {
        let (_dir, input) = open(&[("ada/work", bytes)]);

        let [note] = &read_latest(&input).notes[..] else {
            panic!("{cause}");
        };
        assert!(
            load::is_about_ungraded_work(note) && note.text.contains(cause),
            "{note}"
        );
    }
}

#[test]
fn names_that_are_not_utf8_stay_two_students() {
    let dir = tempfile::tempdir().unwrap();
    for name in [b"Ren\xe8", b"Ren\xe9"] {
        let folder = dir.path().join(OsStr::from_bytes(name));
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("lib.rs"), format!("// {}", name[3])).unwrap();
    }

    let input = Input::open(dir.path(), None, &[], Path::new("class")).unwrap();

    let mut read = Vec::new();
    for upload in &input.uploads {
        let (_, submission) = input.load(upload, &course(), &[]).unwrap().remove(0);
        let sources = submission.unwrap().exercises.into_values().next().unwrap();
        read.push(format!("{} {}", upload.name, code(&sources)));
    }
    assert_eq!(read, ["Ren%E8 // 232", "Ren%E9 // 233"]);
}

#[test]
fn canvas_renamings_are_undone_unless_the_number_is_the_students() {
    let staged = |names: &[&str]| {
        let files = names
            .iter()
            .map(|name| (name.to_string(), Vec::from("level-1.txt")));
        let files = renamed(&files.collect(), |id, name| {
            format!("ada_101_900{id}_{name}")
        });
        let (_dir, input) = open(&borrowed(&files));

        let upload = &input.uploads[0];
        let latest = attempts::snapshots(upload, |name| input.mentions(upload, name)).pop();
        Vec::from_iter(latest.unwrap().parts.into_iter().map(|part| part.file))
    };

    let ninth = "lib-0f0e0d0c-0b0a-4908-8706-050403020100.rs";
    assert_eq!(staged(&[ninth, "Cargo-7.toml"]), ["Cargo.toml", "lib.rs"]);
    assert_eq!(
        staged(&["lib-1-1.rs", "report-2.pdf"]),
        ["lib.rs", "report.pdf"]
    );
    assert_eq!(
        staged(&["plot-1.png", "plot-2.png"]),
        ["plot-1.png", "plot-2.png"]
    );
    assert_eq!(
        staged(&["lib.rs", "level-1.txt"]),
        ["level-1.txt", "lib.rs"]
    );
}

#[test]
fn a_revised_pdf_is_a_new_attempt() {
    let count = |second_report: &[u8]| {
        let (found, _) = attempts(&[
            ("ada_101_9001_hw.zip", &work("ex00", CODE)),
            ("ada_101_9002_report.pdf", b"\0draft"),
            ("ada_101_9003_report-1.pdf", second_report),
        ]);
        found.len()
    };

    assert_eq!((count(b"\0draft"), count(b"\0final")), (1, 2));
}

#[test]
fn a_renamed_archive_or_a_backup_is_the_same_work() {
    let read = |name: &str, answer: &str, further: &[&str]| {
        let mut files = vec![
            ("ex00/src/lib.rs", CODE.as_bytes()),
            ("README.md", answer.as_bytes()),
            ("report.pdf", b"\0draft"),
        ];
        files.extend(further.iter().map(|path| (*path, &b"// Older."[..])));
        read_latest(&open(&[(name, &zip(&files))]).1)
    };

    let ids = Vec::from_iter(course().into_keys());
    let first = read("ada/hw.zip", "Yes.", &[]);
    let is_same_as_first = |other| is_same(&first, &other, &ids);
    let backups = ["ex00/src/lib.rs~", "README.md~", "ex00/notes.txt.bak"];
    assert!(is_same_as_first(read("ada/hw-2.zip", "Yes.", &[])));
    assert!(is_same_as_first(read("ada/hw.zip", "Yes.", &backups)));
    assert!(!is_same_as_first(read("ada/hw-2.zip", "No.", &[])));
    assert!(!is_same_as_first(read(
        "ada/hw.zip",
        "Yes.",
        &["notes.txt"]
    )));
}

#[test]
fn work_in_an_archive_counts_in_place_of_a_starter() {
    let read = |archive: &str| {
        let (dir, input) = open(&[
            ("ada/ex00/src/lib.rs", b"// To do."),
            (&format!("ada/{archive}"), &work("ex00", CODE)),
        ]);
        let path = dir.path().join("ada");
        let graded = load::read(&path, &course(), &[], &[], &LoadLimits::default()).unwrap();
        let attempts = input.load(&input.uploads[0], &course(), &[]).unwrap();

        let first_code = |it: &Submission| code(it.exercises.values().next().unwrap()).to_owned();
        let in_class = attempts.iter().map(|it| first_code(it.1.as_ref().unwrap()));
        (first_code(&graded), Vec::from_iter(in_class))
    };

    for archive in ["hw.zip", "solution.zip", "corrigé.zip"] {
        assert_eq!(read(archive), (CODE.to_owned(), vec![CODE.to_owned()]));
    }
}

#[test]
fn a_file_with_two_names_in_a_tar_is_extracted_under_both() {
    let mut tar = tar::Builder::new(Vec::new());
    let mut header = tar::Header::new_gnu();
    header.set_size(CODE.len() as u64);
    tar.append_data(&mut header, "copy.txt", CODE.as_bytes())
        .unwrap();
    header.set_size(0);
    header.set_entry_type(tar::EntryType::Link);
    tar.append_link(&mut header, "ex00/src/lib.rs", "copy.txt")
        .unwrap();

    let (_, codes) = attempts(&[("ada.tar", &tar.into_inner().unwrap())]);

    assert_eq!(codes, [CODE]);
}

#[test]
fn grade_names_a_copy_in_an_archive_beside_the_graded_folder() {
    let (dir, _) = open(&[
        ("ada/ex00/src/lib.rs", b"pub fn draft() {}"),
        ("ada/final.zip", &work("ex00", CODE)),
    ]);

    let graded = load::read(
        &dir.path().join("ada"),
        &course(),
        &[],
        &[],
        &LoadLimits::default(),
    );

    let notes = Message::join(&graded.unwrap().notes, "\n").to_string();
    assert!(notes.contains("final.zip/ex00"), "{notes}");
}

#[test]
fn an_archive_has_one_limit_of_depth_in_grade_and_in_a_class() {
    let mut found = Vec::new();
    for depth in 7..12 {
        let path = format!("{}ex00/src/lib.rs", "a/".repeat(depth));
        let (dir, input) = open(&[("ada.zip", &zip(&[(&path, CODE.as_bytes())]))]);
        let path = dir.path().join("ada.zip");
        let graded = load::read(&path, &course(), &[], &[], &LoadLimits::default()).unwrap();

        assert_eq!(graded.exercises, read_latest(&input).exercises, "{depth}");
        found.push(graded.exercises.len());
    }
    assert_eq!(found, [1, 1, 1, 0, 0]);
}

#[test]
fn code_that_names_no_exercise_may_be_work() {
    for (name, is_code) in [
        ("add.rs", true),
        ("lib.rs.txt", true),
        ("LIB.RS", true),
        ("lib.rs~", true),
        ("notes.rst", false),
    ] {
        let (dir, _) = open(&[(&format!("ada/{name}"), CODE.as_bytes())]);
        let path = dir.path().join("ada");
        let course = [exercise("ex00"), exercise("ex01")].into();
        let read = load::read(&path, &course, &[], &[], &LoadLimits::default()).unwrap();

        let doubt = read
            .notes
            .iter()
            .find(|it| load::is_about_ungraded_work(it));
        assert_eq!(
            doubt.is_some_and(|it| it.text.contains(name)),
            is_code,
            "{name}"
        );
    }
}

#[test]
fn a_loose_file_in_an_archive_counts_in_place_of_a_loose_starter() {
    let (_dir, input) = open(&[
        ("ada/ex00/lib.rs", b"// To do."),
        ("ada/ex00/work.zip", &zip(&[("lib.rs", CODE.as_bytes())])),
    ]);

    let read = read_latest(&input);

    assert_eq!(code(read.exercises.values().next().unwrap()), CODE);
}
