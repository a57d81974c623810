//! Files that released versions wrote stay readable, and give the same marks.
//!
//! `tests/compatibility/record` writes those of a version. All students in them are invented
//! examples.

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use moulinette_cohort::Class;
use serde_json::Value;
use tempfile::TempDir;

use crate::schema;
use crate::support::{
    Outcome, Site, assert_contains, command, copy, finish, moulinette, names, repository, scratch,
};

mod old_downloads;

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
        let folder = unpack(&name);
        (name, folder)
    };
    versions.into_iter().map(unpack_version).collect()
}

/// Unpacks the archive with this `name` in `tests/compatibility`.
fn unpack(name: &str) -> TempDir {
    let archive = repository().join("tests/compatibility").join(name);
    let folder = scratch();
    let status = Command::new("tar")
        .arg("-xzf")
        .arg(&archive)
        .current_dir(&folder)
        .status();
    assert!(status.expect("tar starts").success(), "{archive:?}");
    folder
}

/// Runs the program in `site`. Spaces separate the arguments.
fn try_run(site: &TempDir, arguments: &str) -> Outcome {
    let mut command = command();
    command.args(arguments.split(' ')).current_dir(site);
    finish(command)
}

/// Like [`try_run`], but requires that the program succeeds, and returns what it printed.
fn run(site: &TempDir, arguments: &str) -> String {
    try_run(site, arguments).expect(0).stdout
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
fn a_recorded_class_is_adjusted_and_restored_after_its_checks_have_changed() {
    for (version, site) in versions() {
        let recorded = read_marks(&site);
        replace(
            &site,
            "course/exercises/example/checks.rs",
            "\nfn ",
            "\nfn renamed_",
        );

        let path = site.path().join("class/adjustments.toml");
        let adjustment =
            "\n[[adjustment]]\nstudent = 'example-right'\nmark = 12\nreason = 'Example'";
        fs::write(
            &path,
            fs::read_to_string(&path).unwrap_or_default() + adjustment,
        )
        .unwrap();
        run(&site, "rescore class --course course --apply");
        let moved = read_marks(&site)
            .into_iter()
            .zip(&recorded)
            .filter(|(new, old)| new != *old);
        assert_eq!(
            Vec::from_iter(moved.map(|(new, _)| new)),
            ["12.00"],
            "{version}"
        );

        fs::remove_dir_all(site.path().join("course")).unwrap();
        run(&site, "history class --restore 2");
        assert_eq!(read_marks(&site), recorded, "{version}");
    }
}

#[test]
fn a_recorded_class_is_scored_again_with_the_same_grades() {
    for (version, site) in versions() {
        let grades = site.path().join("class/grades.csv");
        let mut recorded = read_rows(&grades);
        assert_eq!(recorded.as_array().unwrap().len(), 5);

        // Version 4.0 did not list work that does not compile.
        if version.starts_with("4.") {
            recorded[1]["attention"] = "uncompiled".into();
            recorded[1]["notes"] =
                "example does not compile: src/lib.rs:1: mismatched types".into();
        }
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

/// Writes the uploads of the recorded `class` to the folder `uploads` of `site`.
fn write_download(site: &TempDir, class: &Class) {
    for upload in class.uploads() {
        for (id, files) in class.sources(upload).expect("the sources are stored") {
            let folder = site
                .path()
                .join(format!("uploads/{}/{id}/src", upload.name));
            fs::create_dir_all(&folder).expect("the site is writable");
            fs::write(folder.join("lib.rs"), &files["src/lib.rs"]).expect("the site is writable");
        }
    }
}

#[test]
fn other_files_in_an_upload_of_another_version_are_new_work_of_that_student_alone() {
    let site = unpack("5.1.0.tar.gz");
    write_download(&site, &Class::open(&site.path().join("class")).unwrap());
    run(&site, "cohort --output class --course course --confirm");
    let recorded = read_marks(&site);

    // The unchanged uploads need no confirmation.
    run(&site, "cohort uploads --output class");
    assert_eq!(read_marks(&site), recorded);

    // The other version passed over a lone Rust file, which is no enrolled student's.
    let source = "uploads/example-broken/example/src/lib.rs";
    let lone_file = site.path().join("uploads/example-lone.rs");
    fs::copy(site.path().join(source), &lone_file).unwrap();
    let printed = run(&site, "cohort uploads --output class");
    assert_contains(&printed, "unmatched: example-lone");
    let mut expected = recorded;
    expected.insert(3, "".into());
    assert_eq!(read_marks(&site), expected);

    // The hand marks were given to the earlier files.
    replace(&site, source, "()", "1");
    let printed = run(&site, "cohort uploads --output class");
    assert_contains(&printed, "example-broken  0.00 -> no mark");
    assert_contains(&printed, "example has changed since it was marked");
    expected[1] = "".into();
    assert_eq!(read_marks(&site), expected);
}

#[test]
#[ignore = "grades each recorded class again"]
fn a_recorded_upload_stays_one_attempt_when_it_is_read_again() {
    for (version, site) in versions() {
        let class = Class::open(&site.path().join("class")).unwrap();
        write_download(&site, &class);

        run(
            &site,
            "cohort uploads --course course --output class --confirm",
        );

        let again = Class::open(&class.dir).unwrap().state.uploads;
        assert_eq!(again.len(), class.state.uploads.len(), "{version}");

        let state: Value =
            serde_json::from_slice(&fs::read(class.dir.join("class.json")).unwrap()).unwrap();
        let facts = state["facts"].as_array().unwrap().iter();
        let download = facts
            .filter_map(|fact| fact.get("download"))
            .next_back()
            .unwrap();
        assert_eq!(
            download["uploads"].as_array().unwrap().len(),
            3,
            "{version}"
        );
    }
}

#[test]
fn cohort_only_previews_the_marks_of_another_version_until_they_are_confirmed() {
    let site = unpack("5.0.0.tar.gz");
    let recorded = read_record(&site, "class");

    // With equal values only, the wrong work passes the hidden check, so its mark moves.
    let checks = "course/exercises/example/checks.rs";
    replace(&site, checks, "vec(0..5, 0..12)", "vec(0..1, 0..12)");

    let error = run_refused(&site, "cohort --output class --tasks 2");
    assert_contains(&error, "without `--tasks`");

    let mut command = command();
    command.args(["cohort", "--output", "class", "--course", "course"]);
    command.current_dir(&site);
    let preview = finish(command).expect(2);
    assert_contains(&preview.stderr, "14.60 -> ");
    assert_contains(&preview.stderr, "add `--confirm`");
    assert!(read_record(&site, "class") == recorded);

    let applied = run(&site, "cohort --output class --course course --confirm");
    assert_contains(&applied, preview.stdout.trim_end());
    for line in preview.stderr.lines().filter(|it| it.contains("14.60 -> ")) {
        assert_contains(&applied, line);
    }
    assert!(read_record(&site, "class") != recorded);
    run(&site, "cohort --output class");

    // Version 5.1 overwrote the materials of earlier states.
    fs::remove_dir_all(site.path().join("class/history/materials")).unwrap();
    let error = run_refused(&site, "history class --restore 2");
    assert_contains(&error, "course as it was then");
    replace(&site, checks, "vec(0..1, 0..12)", "vec(0..5, 0..12)");
    run(&site, "history class --restore 2");
    assert_eq!(read_record(&site, "class")[1], recorded[1]);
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

/// The edits that make a state of version 4.0 look older: by its format, or by the key that 4.0
/// leaves in a class which it has only scored again.
const OLDER_STATES: [(&str, &str); 3] = [
    ("moulinette.class/4", "moulinette.class/2"),
    ("moulinette.class/4", "moulinette.class/3"),
    (r#""seed": 1,"#, r#""seed": 1, "expansion": 2,"#),
];

#[test]
fn an_older_class_is_refused_unchanged() {
    for (old, new) in OLDER_STATES {
        let site = unpack("4.0.0.tar.gz");
        replace(&site, "class/class.json", old, new);
        assert_refused_unchanged(&site, "into a new class");
    }
}

/// Asserts that every command refuses the class in `site` in one line, and writes nothing.
fn assert_refused_unchanged(site: &TempDir, advice: &str) {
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
        assert!(error.contains(advice), "{arguments}: {error}");
        assert_eq!(error.lines().count(), 1, "{arguments}: {error}");
        assert!(
            read_files(&site.path().join("class")) == recorded,
            "{arguments}"
        );
    }
}

#[test]
fn an_older_state_is_listed_but_not_restored() {
    for (old, new) in OLDER_STATES {
        let site = unpack("4.0.0.tar.gz");
        replace(&site, "class/history/0001.json", old, new);
        run(&site, "history class 1");
        run(&site, "rescore class --course course");

        let error = run_refused(&site, "history class --restore 1");
        assert_contains(&error, "choose a later state");
    }
}

#[test]
fn an_older_scorecard_is_refused() {
    let site = unpack("4.0.0.tar.gz");
    replace(&site, "scorecard.json", r#""4.0.0""#, r#""3.0.0""#);

    let error = run_refused(&site, "report scorecard.json");
    assert_contains(&error, "too old for this version of moulinette; grade");
}

/// The class of version 4.0 whose marks depend on a cap, a side function and a budget.
const CAPPED_CLASS: &str = "upgrade/4.0.0.tar.gz";

/// Returns the marks of the class. [`CAPPED_CLASS`] has the students `capped`, `right`, `uncompiled`,
/// `unwritten` and `wasteful`.
fn read_marks(site: &TempDir) -> Vec<Value> {
    let rows = read_rows(&site.path().join("class/grades.csv"));
    let rows = rows.as_array().expect("the rows are an array");
    rows.iter().map(|row| row["mark"].clone()).collect()
}

const MARKS_OF_VERSION_4: [&str; 5] = ["42.00", "100.00", "0.00", "70.00", "90.00"];

/// The unwritten function now caps the work, and costs the budget.
const UPGRADED_MARKS: [&str; 5] = ["42.00", "100.00", "0.00", "42.00", "90.00"];

/// Returns the files of the class in `site` that hold its marks.
fn read_record(site: &TempDir, class: &str) -> [Vec<u8>; 2] {
    let read = |file| fs::read(site.path().join(class).join(file)).expect("the file is readable");
    ["class.json", "grades.csv"].map(read)
}

#[test]
fn marks_of_another_version_move_only_when_they_are_applied() {
    let site = unpack(CAPPED_CLASS);
    assert_eq!(read_marks(&site), MARKS_OF_VERSION_4);
    let recorded = read_record(&site, "class");

    let preview = run(&site, "rescore class --course course");
    assert_contains(&preview, "example-unwritten  70.00 -> 42.00");
    assert_contains(&preview, "Changed: 1 of 5 students");
    assert_contains(&preview, "Add `--apply`");
    for (arguments, expected) in [
        ("cohort --output class", "An edit waits"),
        ("history class --restore 1", "nothing was changed"),
        ("mark class", "preview them with"),
    ] {
        assert_contains(&run_refused(&site, arguments), expected);
        assert!(read_record(&site, "class") == recorded, "{arguments}");
    }

    run(&site, "rescore class --course course --apply");
    assert_eq!(read_marks(&site), UPGRADED_MARKS);
    run(&site, "rescore class --apply");

    // The class already has the new marks, so only the comparison with the state shows the move.
    let mut restore = command();
    restore.args(["history", "class", "--restore", "1"]);
    restore.current_dir(&site);
    let preview = finish(restore).expect(2);
    assert_contains(&preview.stdout, "example-unwritten  70.00 -> 42.00");
    assert_contains(&preview.stderr, "Add `--confirm`");
    run(&site, "history class --restore 1 --confirm");
    assert_eq!(read_marks(&site), UPGRADED_MARKS);
}

#[test]
fn a_term_has_the_stored_marks_of_another_version_until_the_new_ones_are_confirmed() {
    let site = unpack(CAPPED_CLASS);
    fs::create_dir(site.path().join("term")).unwrap();
    fs::rename(site.path().join("class"), site.path().join("term/class")).unwrap();
    let recorded = read_record(&site, "term/class");
    let read_unwritten = || {
        let gradebook = fs::read_to_string(site.path().join("term/grades.csv")).unwrap();
        let line = gradebook.lines().find(|it| it.contains("unwritten"));
        line.unwrap().to_owned()
    };

    for (arguments, status) in [("cohort --term term", 2), ("rescore term", 0)] {
        let outcome = try_run(&site, &format!("{arguments} --course course")).expect(status);
        assert_contains(&(outcome.stdout + &outcome.stderr), "70.00 -> 42.00");
        assert!(read_record(&site, "term/class") == recorded, "{arguments}");
        assert_contains(&read_unwritten(), "70.00");
        assert_contains(&read_unwritten(), "an edit waits");
    }

    run(&site, "cohort --term term --course course --confirm");
    assert_contains(&read_unwritten(), "42.00");
}

#[test]
fn a_class_whose_marks_stay_opens_for_marking() {
    for (version, site) in versions() {
        let recorded = read_record(&site, "class");

        // The class is opened before the server asks for its port.
        let taken = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = taken.local_addr().unwrap().port();
        let error = run_refused(&site, &format!("mark class --marker ada --port {port}"));
        assert_contains(&error, "cannot listen");
        assert!(read_record(&site, "class") == recorded, "{version}");
    }
}

#[test]
fn an_edit_of_a_rubric_needs_no_confirmation_in_a_class_of_another_version() {
    for (version, site) in versions() {
        let recorded = read_marks(&site);
        let rules = "course/rubrics/course.toml";
        replace(&site, rules, "percent_per_day = 10", "percent_per_day = 20");

        run(&site, "rescore class --course course --apply");
        assert_ne!(read_marks(&site), recorded, "{version}");
    }
}

#[test]
fn a_built_in_rubric_that_comes_with_an_upgrade_waits() {
    let site = Site::new();
    copy(
        &repository().join("reference/ex00"),
        &site.path("in/ada/ex00"),
    );
    let rules = fs::read_to_string(crate::support::rubric_path("course.toml")).unwrap();
    let rules = rules.replace("letter = \"A\"", "letter = \"S\"");
    site.write("earlier/course.toml", format!("scale = 20\n{rules}"));
    site.run("cohort in -e ex00 --output class --rubrics earlier --sandbox auto")
        .expect(0);

    // These rubrics were built into the version that graded the class.
    fs::remove_file(site.path("class/.rubrics.json")).unwrap();
    let mut state = site.json("class/class.json");
    state["scoring"] = "5".into();
    site.write("class/class.json", state.to_string());

    let preview = site.run("rescore class").expect(0);
    assert_contains(&preview.stdout, "S -> A");
    assert_contains(&preview.stdout, "rules of scoring: 5 -> ");
    assert_eq!(site.json("class/class.json"), state);

    let waiting = site.run("cohort --output class").expect(2);
    assert_contains(&waiting.stderr, "20.00 -> 100.00");
    assert_eq!(site.grades("class", "mark"), ["20.00"]);

    // The instructor has no file whose edit could be undone.
    site.run("rescore class --apply").expect(0);
    let restored = site.run("history class --restore 1").expect(0);
    assert_contains(&restored.stdout, "A -> S");
    assert!(!restored.stdout.contains("not restored"));
}

#[test]
#[ignore = "grades a recorded class again"]
fn a_capped_class_with_other_checks_is_graded_again_by_cohort() {
    let site = unpack(CAPPED_CLASS);
    replace(
        &site,
        "course/exercises/example/checks.rs",
        "0..12",
        "0..13",
    );

    run(&site, "rescore class --course course --apply");
    assert_eq!(read_marks(&site), UPGRADED_MARKS);
    run(&site, "cohort --output class --confirm");
    assert_eq!(read_marks(&site), UPGRADED_MARKS);

    // A compile error costs only its function once the course says so.
    let penalty = "[penalties]\ncompile_error = 10";
    replace(&site, "course/rubrics/course.toml", "[penalties]", penalty);
    run(&site, "rescore class --apply");
    assert_eq!(
        read_marks(&site),
        ["42.00", "100.00", "32.00", "42.00", "90.00"]
    );
}
