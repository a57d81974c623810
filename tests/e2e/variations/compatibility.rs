//! Files that released versions wrote stay readable, and give the same marks.
//!
//! `tests/compatibility/record` writes those of a version. All students in them are invented
//! examples.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use moulinette_cohort::{Class, Materials};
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

/// Unpacks `archive`, and deletes the settings of `term` from its course, as an instructor must.
/// The class still has those settings in its record.
fn unpack(archive: &Path) -> TempDir {
    let folder = scratch();
    let status = Command::new("tar")
        .arg("-xzf")
        .arg(archive)
        .current_dir(&folder)
        .status();
    assert!(status.expect("tar starts").success(), "{archive:?}");

    let path = folder.path().join("course/rubrics/course.toml");
    let settings = fs::read_to_string(&path).expect("the course has settings");
    if let Some((kept, _)) = settings.split_once("category = ") {
        fs::write(path, kept).expect("the file is writable");
    }
    folder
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
    let lists_reasons = path.ends_with(".attention") || path.ends_with(".notes");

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
        // A new version may have more reasons to ask for attention.
        (Value::String(old), Value::String(new)) if lists_reasons => {
            let keeps_reasons = old.split_whitespace().all(|reason| new.contains(reason));
            assert!(keeps_reasons, "{path}: `{old}` became `{new}`");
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
    for (_, site) in versions() {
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
    for (version, site) in versions() {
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
    for (version, site) in versions() {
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
#[ignore = "grades each recorded class again"]
fn a_recorded_upload_stays_one_attempt_when_it_is_read_again() {
    for (version, site) in versions() {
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

        run(&site, "cohort uploads --course course --output class");

        let again = Class::open(&class.dir).unwrap().state.uploads;
        assert_eq!(again.len(), class.state.uploads.len(), "{version}");
        assert_eq!(
            again.iter().filter(|it| it.is_in_latest_download).count(),
            3
        );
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

/// Unpacks the files of version 2.0, and makes the state in `file` look like a state of version 1.
fn unpack_with_old_state(file: &str) -> TempDir {
    let site = unpack(&repository().join("tests/compatibility/2.0.0.tar.gz"));
    replace(&site, file, r#""is_of_version_1_1": false,"#, "");
    site
}

fn replace(site: &TempDir, file: &str, old: &str, new: &str) {
    let path = site.path().join(file);
    let text = fs::read_to_string(&path).expect("the file is readable");
    assert!(text.contains(old), "{file} lacks `{old}`");
    fs::write(path, text.replace(old, new)).expect("the file is writable");
}

/// Runs the program in `site` with the recorded course, and returns the message of the refusal.
fn run_refused(site: &TempDir, arguments: &str) -> String {
    let mut command = command();
    command.args(arguments.split(' ')).current_dir(site);
    command.args(["--course", "course"]);
    finish(command).expect(2).stderr
}

#[test]
fn a_class_of_version_1_is_refused_unchanged() {
    let site = unpack_with_old_state("class/class.json");
    assert_refused_unchanged(&site, &["rescore class --apply", "moulinette 2.0"]);
}

/// Asserts that every command refuses the class in `site` with all `phrases`, and writes nothing.
fn assert_refused_unchanged(site: &TempDir, phrases: &[&str]) {
    fs::create_dir_all(site.path().join("uploads/ada")).expect("the site is writable");
    fs::write(site.path().join("uploads/ada/lib.rs"), "").expect("the site is writable");
    let recorded = read_files(&site.path().join("class"));

    for arguments in [
        "cohort --output class",
        "cohort uploads --output class",
        "rescore class",
        "rescore class --apply",
        "history class",
        "history class 1",
        "history class --restore 1",
        "mark class",
        "mark class --invite ada",
        "sync class",
        "similarity class",
    ] {
        let error = run_refused(site, arguments);
        let has_advice = phrases.iter().all(|phrase| error.contains(phrase));
        assert!(has_advice, "{arguments}: {error}");
        assert!(
            read_files(&site.path().join("class")) == recorded,
            "{arguments}"
        );
    }
}

#[test]
fn a_state_of_version_1_is_listed_but_not_used() {
    let site = unpack_with_old_state("class/history/0001.json");
    run(&site, "history class 1");
    run(&site, "rescore class --course course");

    let error = run_refused(&site, "history class --restore 1");
    assert!(error.contains("choose a later state"), "{error}");
}

/// Gives points to the absentee in `file`, which is the sheet or a state that has a copy of the sheet.
fn fill_in_sheet(site: &TempDir, file: &str) {
    replace(site, file, "Five,,,", "Five,,3,");
}

#[test]
fn a_class_with_marks_in_the_sheet_is_refused_unchanged() {
    for file in ["class/class.json", "class/hand-marks.csv"] {
        let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));
        fill_in_sheet(&site, file);
        assert_refused_unchanged(&site, &["hand-marks.csv", "with moulinette 3.0"]);
    }
}

#[test]
fn a_sheet_that_is_filled_in_after_the_upgrade_is_refused() {
    let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));
    replace(&site, "class/adjustments.toml", "points = 5", "points = 6");
    run(&site, "rescore class --course course --apply");

    fill_in_sheet(&site, "class/hand-marks.csv");
    let error = run_refused(&site, "rescore class --apply");
    assert!(
        error.contains("mark class") && !error.contains("3.0"),
        "{error}"
    );

    fs::remove_file(site.path().join("class/hand-marks.csv")).unwrap();
    run(&site, "rescore class --course course --apply");
}

#[test]
fn a_state_with_marks_in_the_sheet_is_not_restored() {
    let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));
    fill_in_sheet(&site, "class/history/0001.json");
    let recorded = read_files(&site.path().join("class"));

    let error = run_refused(&site, "history class --restore 1");
    assert!(error.contains("state 1 has points or comments"), "{error}");
    assert!(read_files(&site.path().join("class")) == recorded);
}

/// Unpacks the files of version 3.0. The state in `file` gets each second text of `additions` as a
/// line of its recorded settings, after the first text.
fn unpack_with_settings(file: &str, additions: &[(&str, &str)]) -> TempDir {
    let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));
    for (place, line) in additions {
        replace(&site, file, place, &format!(r"{place}\n{line}"));
    }
    site
}

#[test]
fn a_class_or_a_state_that_depends_on_a_removed_key_is_refused_unchanged() {
    let choice = r"[[choice]]\nstudent = 'example-late'\nrule = 'best'";
    for (key, place, line) in [
        (
            "late.exercises",
            "floor = 30",
            "exercises.example = 2026-12-05T12:00:00Z",
        ),
        (
            "assignment.sections",
            "[[assignment]]",
            "sections.b = 2026-12-05T12:00:00Z",
        ),
        ("criterion.cap", "points = 100", "cap = 90"),
        (
            "criterion.visibility",
            "manual = true",
            "visibility = 'undisclosed'",
        ),
        ("choice.rule", r#"of an adjustment\""#, choice),
    ] {
        let site = unpack_with_settings("class/class.json", &[(place, line)]);
        assert_refused_unchanged(&site, &[key, "with moulinette 3.0"]);

        let site = unpack_with_settings("class/history/0002.json", &[(place, line)]);
        let recorded = read_files(&site.path().join("class"));
        let error = run_refused(&site, "history class --restore 2");
        assert!(error.contains(key), "{error}");
        assert!(read_files(&site.path().join("class")) == recorded);
    }
}

#[test]
fn removed_keys_that_do_not_concern_a_class_leave_its_record_usable() {
    let resit = r"[[assignment]]\nname = 'resit'\nexercises = ['example']\nsections.b = 2027-06-01";
    let additions = [
        ("pass_mark = 50", "term.free_late_days = 2"),
        ("floor = 30", resit),
        ("max_days = 7", "exercises.other = 2026-12-05T12:00:00Z"),
        ("manual = true", "visibility = 'public'"),
    ];
    let site = unpack_with_settings("class/class.json", &additions);

    // Markers have only the record, and not the course.
    let class = Class::open(&site.path().join("class")).unwrap();
    let materials = Materials::read(&class).unwrap().unwrap();
    let rules = materials.catalog(&class).unwrap().rules;
    assert_eq!(rules.late.due, "2026-12-01T23:59:00Z".parse().ok());

    let grades = site.path().join("class/grades.csv");
    let recorded = read_rows(&grades);
    for command in ["rescore class --apply", "history class --restore 2"] {
        fs::remove_file(&grades).unwrap();
        run(&site, &format!("{command} --course course"));
        assert_extends(&recorded, &read_rows(&grades), command);
    }
}

/// Unpacks the files of version 3.0, with a critical check in the course and in the class's record.
/// Version 3.0 left the 65.33 points of `example-wrong` as they were, since they are below the cap.
fn unpack_with_cap() -> TempDir {
    let lines = ["critical = ['hidden/*']", "critical_cap = 75"];
    let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));

    let place = "# `moulinette schema rubric` describes every key.";
    for (file, line_break) in [
        ("course/rubrics/example.toml", "\n"),
        ("class/class.json", r"\n"),
        ("class/history/0002.json", r"\n"),
    ] {
        replace(&site, file, place, &lines.join(line_break));
    }
    site
}

#[test]
fn a_class_with_a_cap_keeps_its_marks_until_the_new_scoring_is_applied() {
    let site = unpack_with_cap();
    let grades = site.path().join("class/grades.csv");
    let recorded = read_rows(&grades);

    run(&site, "rescore class --course course");
    for arguments in ["cohort --output class", "mark class"] {
        let error = run_refused(&site, arguments);
        assert!(error.contains("preview the new marks"), "{error}");
    }
    assert_eq!(read_rows(&grades), recorded);

    run(&site, "rescore class --course course --apply");
    assert_eq!(read_rows(&grades)[4]["example"], "49.00");

    let error = run_refused(&site, "history class --restore 2");
    assert!(error.contains("since the upgrade"), "{error}");
}

#[test]
fn a_class_of_version_4_with_a_cap_waits_for_the_new_scoring() {
    let site = unpack(&repository().join("tests/compatibility/4.0.0.tar.gz"));
    let place = "# `moulinette schema rubric` describes every key.";
    for file in ["course/rubrics/example.toml", "class/class.json"] {
        replace(&site, file, place, "critical = ['hidden/*']");
    }
    let grades = site.path().join("class/grades.csv");
    let recorded = read_rows(&grades);

    run(&site, "rescore class --course course");
    let error = run_refused(&site, "cohort --output class");
    assert!(error.contains("preview the new marks"), "{error}");
    assert_eq!(read_rows(&grades), recorded);

    run(&site, "rescore class --course course --apply");
    assert_eq!(read_rows(&grades)[4]["example"], "6.72");
}

#[test]
fn a_class_with_a_cap_waits_even_if_the_course_has_dropped_the_cap() {
    let site = unpack_with_cap();
    replace(&site, "course/rubrics/example.toml", "['hidden/*']", "[]");

    let error = run_refused(&site, "cohort --output class");
    assert!(error.contains("preview the new marks"), "{error}");
}

#[test]
#[ignore = "grades a recorded class again"]
fn a_class_with_a_cap_and_other_checks_is_graded_again_by_rescore() {
    let site = unpack_with_cap();
    replace(
        &site,
        "course/exercises/example/checks.rs",
        "\nfn ",
        "\nfn renamed_",
    );

    run(&site, "rescore class --course course --apply");
    run(&site, "cohort --output class --course course");

    let grades = read_rows(&site.path().join("class/grades.csv"));
    assert_eq!(grades[4]["example"], "49.00");
}

#[test]
fn a_criterion_that_version_3_hid_stays_hidden_from_students() {
    let site = unpack(&repository().join("tests/compatibility/3.0.0.tar.gz"));
    let public = r#""visibility": "public""#;
    replace(&site, "scorecard.json", public, r#""visibility": "hidden""#);

    let path = site.path().join("scorecard.json");
    let path = path.to_str().unwrap();
    for format in ["json", "html"] {
        for (audience, is_shown) in [("instructor", true), ("student", false)] {
            let arguments = ["report", path, "--audience", audience, "--format", format];
            let report = moulinette(arguments).expect(0).stdout;
            assert_eq!(
                report.contains("Receiving a message"),
                is_shown,
                "{arguments:?}"
            );
        }
    }
}

#[test]
fn a_scorecard_of_version_1_is_refused() {
    let site = unpack(&repository().join("tests/compatibility/2.0.0.tar.gz"));
    replace(&site, "scorecard.json", r#""2.0.0""#, r#""1.1.0""#);

    let error = run_refused(&site, "report scorecard.json");
    assert!(error.contains("scorecard of moulinette 1"), "{error}");
}
