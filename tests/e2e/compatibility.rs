//! Files that released versions wrote stay readable, and give the same marks.
//!
//! `tests/compatibility/record` writes those of a version. All students in them are invented
//! examples.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use moulinette_cohort::Class;
use serde_json::Value;
use tempfile::TempDir;

use crate::schema;
use crate::support::{command, finish, moulinette, names, repository, scratch};

/// Unpacks each recorded version, and returns its name and folder. One of them is this version, up
/// to its patch number.
fn versions() -> Vec<(String, TempDir)> {
    let root = repository().join("tests/compatibility");
    let mut versions = names(&root);
    versions.retain(|name| name.ends_with(".tar.gz"));
    let current = concat!(
        env!("CARGO_PKG_VERSION_MAJOR"),
        ".",
        env!("CARGO_PKG_VERSION_MINOR"),
        "."
    );
    assert!(
        versions.iter().any(|name| name.starts_with(current)),
        "run `tests/compatibility/record PROGRAM` for version {current}x"
    );
    let unpack_version = |name: String| {
        let folder = unpack(&root.join(&name));
        (name, folder)
    };
    versions.into_iter().map(unpack_version).collect()
}

fn unpack(archive: &Path) -> TempDir {
    let folder = scratch();
    let status = Command::new("tar")
        .arg("-xzf")
        .arg(archive)
        .current_dir(&folder)
        .status();
    assert!(status.expect("tar starts").success(), "{archive:?}");
    folder
}

/// Unpacks the versions that recorded `path`, which older ones lack. There is at least one.
fn versions_with(path: &str) -> Vec<(String, TempDir)> {
    let mut versions = versions();
    versions.retain(|(_, site)| site.path().join(path).exists());
    assert!(!versions.is_empty(), "no version has recorded `{path}`");
    versions
}

/// Runs the program in `site`, and requires that it succeeds. Spaces separate the arguments.
fn run(site: &TempDir, arguments: &str) {
    let mut command = command();
    command.args(arguments.split(' ')).current_dir(site);
    finish(command).expect(0);
}

/// Reads a CSV file as an array with an object for each row.
fn read_rows(path: &Path) -> Value {
    let mut reader = csv::Reader::from_path(path).expect("the table exists");
    let rows = reader.deserialize::<BTreeMap<String, String>>();
    rows.map(|row| Value::from_iter(row.expect("a valid row")))
        .collect()
}

/// Asserts that `new` has every field of `old` with the same value. It may have more.
fn assert_extends(old: &Value, new: &Value, path: &str) {
    match (old, new) {
        (Value::Object(old), Value::Object(_)) => {
            for (key, value) in old {
                assert_extends(value, &new[key], &format!("{path}.{key}"));
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (index, (old, new)) in old.iter().zip(new).enumerate() {
                assert_extends(old, new, &format!("{path}[{index}]"));
            }
        }
        // Reading and writing JSON may change the last digit of a measurement.
        (Value::Number(old), Value::Number(new)) if old.is_f64() && new.is_f64() => {
            let old = old.as_f64().expect("it is a float");
            let new = new.as_f64().expect("it is a float");
            assert!(
                (old - new).abs() <= old.abs() * 1e-12,
                "{path}: {old} became {new}"
            );
        }
        _ => assert_eq!(old, new, "{path}"),
    }
}

#[test]
fn a_recorded_scorecard_is_read_without_loss() {
    let schema = moulinette(["schema", "scorecard"]).expect(0).json();
    for (version, site) in versions() {
        let path = site.path().join("scorecard.json");
        let recorded: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
        assert_eq!(schema::mismatches(&schema, &recorded), [""; 0]);
        let report = |format| {
            let path = path.to_str().unwrap();
            moulinette([
                "report",
                path,
                "--audience",
                "instructor",
                "--format",
                format,
            ])
            .expect(0)
        };
        assert_extends(&recorded, &report("json").json(), &version);
        assert!(report("html").stdout.contains("VectorClock::new()"));
    }
}

#[test]
fn a_recorded_class_is_not_scored_with_a_renamed_check() {
    for (_, site) in versions_with("class/marks") {
        let path = site.path().join("course/exercises/example/checks.rs");
        let checks = fs::read_to_string(&path).unwrap();
        fs::write(path, checks.replacen("\nfn ", "\nfn renamed_", 1)).unwrap();

        let mut command = command();
        command.args(["rescore", "class", "--course", "course"]);
        command.current_dir(&site);

        let error = finish(command).expect(2).stderr;
        assert!(error.contains("graded with other checks"), "{error}");
    }
}

#[test]
fn a_recorded_class_is_scored_again_with_the_same_grades() {
    for (version, site) in versions_with("class/marks") {
        let grades = site.path().join("class/grades.csv");
        let recorded = read_rows(&grades);
        assert_eq!(recorded.as_array().unwrap().len(), 5);
        fs::remove_file(&grades).unwrap();

        run(&site, "history class");
        run(&site, "rescore class --course course --apply");

        assert_extends(&recorded, &read_rows(&grades), &version);
        assert!(
            site.path()
                .join("class/reports/example-wrong.html")
                .is_file()
        );
    }
}

#[test]
fn recorded_checks_lints_and_comments_reach_the_report() {
    for (version, site) in versions_with("class/marks") {
        run(&site, "rescore class --course course --apply");

        let path = site.path().join("class/reports/example-wrong.html");
        let report = fs::read_to_string(path).unwrap();
        for text in [
            "each_value_appears_once",
            "no-dedup",
            "An example of a comment",
        ] {
            assert!(report.contains(text), "{version}: `{text}` is missing");
        }
    }
}

#[test]
fn a_recorded_term_gets_the_same_totals() {
    for (version, site) in versions_with("totals.csv") {
        run(&site, "term class exams.csv --course course --output term");

        let recorded = read_rows(&site.path().join("totals.csv"));
        let totals = read_rows(&site.path().join("term/grades.csv"));
        assert_eq!(recorded.as_array().unwrap().len(), 5);
        assert_extends(&recorded, &totals, &version);
    }
}

#[test]
fn a_recorded_upload_stays_one_attempt_when_it_is_read_again() {
    for (version, site) in versions_with("class/marks") {
        let class = Class::open(&site.path().join("class")).unwrap();
        for upload in class.uploads() {
            for (id, files) in class.sources(upload).unwrap() {
                let folder = site
                    .path()
                    .join(format!("uploads/{}/{id}/src", upload.name));
                fs::create_dir_all(&folder).unwrap();
                fs::write(folder.join("lib.rs"), &files["src/lib.rs"]).unwrap();
            }
        }

        // The last of these parts has none of the uploads, so nothing is compiled.
        let arguments = "cohort uploads --course course --output class --partition 1000/1000";
        run(&site, arguments);

        let again = Class::open(&class.dir).unwrap().state.uploads;
        assert_eq!(again.len(), class.state.uploads.len(), "{version}");
        assert_eq!(again.iter().filter(|it| it.is_current).count(), 3);
    }
}

/// Returns the contents of every file below `folder`, by path.
fn read_files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for name in names(folder) {
        let path = folder.join(name);
        if path.is_dir() {
            files.extend(read_files(&path));
        } else {
            files.insert(path.clone(), fs::read(path).expect("the file is readable"));
        }
    }
    files
}

#[test]
fn a_class_of_version_1_0_is_refused_unchanged() {
    let (_, site) = versions().remove(0);
    let recorded = read_files(&site.path().join("class"));

    for arguments in [
        "cohort --output class",
        "merge class --output class",
        "merge class --output merged",
        "rescore class",
        "rescore class --apply",
        "history class",
        "history class 1",
        "history class --restore 1",
        "mark class",
        "similarity class",
        "term class --output term",
        "diff class class",
    ] {
        let mut command = command();
        command.args(arguments.split(' ')).current_dir(&site);
        command.args(["--course", "course"]);

        let error = finish(command).expect(2).stderr;
        let has_advice =
            error.contains("cohort --output class") && error.contains("moulinette 1.1");
        assert!(has_advice, "{arguments}: {error}");
        assert!(
            read_files(&site.path().join("class")) == recorded,
            "{arguments}"
        );
    }
}

/// Unpacks the class that `tests/compatibility/hand-marks/record` wrote with version 1.1.
fn hand_marked_class() -> TempDir {
    unpack(&repository().join("tests/compatibility/hand-marks/1.1.0.tar.gz"))
}

/// Returns each student's ID, status, mark and attempt.
fn read_marks(site: &TempDir) -> Vec<String> {
    let mut lines = Vec::new();
    let rows = read_rows(&site.path().join("class/grades.csv"));
    for row in rows.as_array().expect("the rows are a list") {
        let columns = ["id", "status", "mark", "attempt"];
        let cells = columns.map(|column| row[column].as_str().expect("a cell is text"));
        lines.push(cells.join(" "));
    }
    lines
}

#[test]
fn hand_marks_and_adjustments_that_version_1_1_applied_stay() {
    let site = hand_marked_class();
    let recorded = read_marks(&site);
    let last_state = names(&site.path().join("class/history")).len();

    for arguments in [
        "rescore class --course course --apply",
        &format!("history class --course course --restore {last_state}"),
        "merge class --course course --output class",
    ] {
        run(&site, arguments);
        assert_eq!(read_marks(&site), recorded, "{arguments}");
    }

    for student in ["answer", "both", "confirmed", "member"] {
        let path = site.path().join(format!("class/reports/{student}.html"));
        let report = fs::read_to_string(path).unwrap();
        assert!(
            report.contains(&format!("Comment for {student}")),
            "{student}"
        );
    }
}

#[test]
fn hand_marks_of_version_1_1_wait_once_an_answer_changes_again() {
    let site = hand_marked_class();
    let mut expected = read_marks(&site);
    let grade = "cohort uploads --course course --output class";
    run(&site, grade);
    assert_eq!(read_marks(&site), expected);

    let answer = site.path().join("uploads/answer/alpha/ANSWER.md");
    fs::write(answer, "A third answer").unwrap();
    run(&site, grade);

    let index = expected
        .iter()
        .position(|line| line.starts_with("answer graded"));
    expected[index.unwrap()] = "answer awaiting  2".to_owned();
    assert_eq!(read_marks(&site), expected);
}

#[test]
fn downloads_that_version_1_1_has_graded_change_nothing() {
    let site = unpack(&repository().join("tests/compatibility/resubmissions/1.1.0.tar.gz"));
    let grades = site.path().join("class/grades.csv");
    let recorded = read_rows(&grades);

    for number in [2, 1, 2] {
        let input = format!("download-{number} --moodle-worksheet worksheet-{number}.csv");
        run(
            &site,
            &format!("cohort {input} --course course --output class"),
        );

        let rows = read_rows(&grades);
        for index in 0..3 {
            for column in ["id", "status", "mark", "attempts", "submitted_at"] {
                let cell = rows[index].get(column).expect("the column exists");
                assert_eq!(*cell, recorded[index][column], "{input}: {}", rows[index]);
            }

            // The class has the upload from each time in the worksheets.
            let attention = rows[index]["attention"].as_str().unwrap();
            assert!(!attention.contains("time"), "{input}: {}", rows[index]);
        }
    }
}
