//! `new course --starters --solutions`, on small courses in the usual layouts.

use std::fs;
use std::path::Path;

use crate::support::{Outcome, command, finish, names, run, scratch};

const SOLVED: &str = "pub fn double(n: u8) -> u8 { n * 2 }\n";
const UNSOLVED: &str = "pub fn double(_: u8) -> u8 { 0 }\n";
const TESTS: &str = "#[test] fn zero() { assert_eq!(lab::double(0), 0); }
#[test] fn two() { assert_eq!(lab::double(2), 4); }
#[test] #[ignore] fn three() { assert_eq!(lab::double(3), 6); }\n";

pub(crate) fn write(root: &Path, files: &[(&str, &str)]) {
    for (name, text) in files {
        fs::create_dir_all(root.join(name).parent().expect("it is in a folder"))
            .expect("the folder is writable");
        fs::write(root.join(name), text).expect("the file is writable");
    }
}

pub(crate) fn write_crate(root: &Path, folder: &str, package: &str, code: &str) {
    let manifest = format!("[package]\nname = '{package}'\nedition = '2021'\n");
    write(
        &root.join(folder),
        &[("Cargo.toml", &manifest), ("src/lib.rs", code)],
    );
}

pub(crate) fn adopt(root: &Path, options: &str) -> Outcome {
    run(
        root,
        &format!("new course course --starters start --solutions done {options}"),
    )
}

#[test]
fn verify_ignores_the_toolchain_file_of_a_solution() {
    let place = scratch();
    let root = place.path();
    write_crate(root, "start/lab", "lab", UNSOLVED);
    write_crate(root, "done/lab", "lab", SOLVED);
    let toolchain = "[toolchain]\npath = '/no/such/toolchain'\n";
    write(
        root,
        &[
            ("done/lab/tests/all.rs", TESTS),
            ("done/lab/rust-toolchain.toml", toolchain),
        ],
    );
    adopt(root, "").expect(0);

    // `cargo test` sets both variables, and each of them keeps rustup from reading the file.
    let mut verify = command();
    verify.env_remove("CARGO").env_remove("RUSTUP_TOOLCHAIN");
    verify
        .args(["verify", "--course", "course"])
        .current_dir(root);
    finish(verify).expect(0);
}

/// Returns the folder and the percentage of each exercise.
pub(crate) fn marks(root: &Path, submission: &str) -> Vec<(String, f64)> {
    let card = run(
        root,
        &format!("grade {submission} --course course --format json"),
    )
    .json();
    let mark = |it: &serde_json::Value| {
        (
            it["folder"].as_str().expect("a folder").to_owned(),
            it["percentage"].as_f64().expect("a number"),
        )
    };
    card["exercises"]
        .as_array()
        .expect("a list")
        .iter()
        .map(mark)
        .collect()
}

#[track_caller]
pub(crate) fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in:\n{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_folder_of_crates_is_adopted_and_unfit_crates_are_left_out() {
    let place = scratch();
    let root = place.path();
    let exercises = [
        ("week-1/lab", UNSOLVED, SOLVED),
        (
            "week-2/lab",
            "pub fn double(",
            "pub fn double(n: u8) -> u8 { unsafe { n.unchecked_mul(2) } }",
        ),
        ("given", SOLVED, SOLVED),
        ("wrong", UNSOLVED, UNSOLVED),
        ("broken", UNSOLVED, "pub fn double() -> u8 { missing }"),
        (
            "kernel",
            UNSOLVED,
            "#[link(name = \"absent\")] extern \"C\" {} pub fn double(n: u8) -> u8 { n * 2 }",
        ),
    ];
    for (folder, starter, solution) in exercises {
        write_crate(&root.join("start"), folder, "lab", starter);
        write_crate(&root.join("done"), folder, "lab", solution);
        write(&root.join("done").join(folder), &[("tests/all.rs", TESTS)]);
    }
    write_crate(root, "start/alone", "alone", UNSOLVED);
    write(
        root,
        &[
            ("start/week-1/lab/README.md", "Program R2 D2.\n{{n}}\n"),
            ("done/odd/Cargo.toml", "[package]"),
            (
                "done/kernel/.cargo/config.toml",
                "build.target = 'thumbv7em-none-eabi'",
            ),
            ("start/week-1/lab/rustfmt.toml", "max_width = 80"),
        ],
    );
    let summary = adopt(root, "").expect(0).stdout;
    let lines = [
        "adopted 2 exercises with 4 tests",
        "week-1-lab: 2 tests (and 1 ignored); the starter passes 1",
        "week-2-lab: 2 tests (and 1 ignored); the starter does not compile",
        "allows = [\"unsafe\"]: week-2-lab\n",
        "alone: no solution",
        "broken: cargo cannot build it either",
        "given: the starter would get full marks: it passes all the tests",
        "kernel: its cargo configuration builds it for `thumbv7em-none-eabi`",
        "-labsent",
        "odd: cargo cannot read it",
        "wrong: the starter would get full marks: it passes all the tests that the solution passes\n    `spec/two` is skipped",
    ];
    assert_has(&summary, &lines);
    assert_eq!(
        names(&root.join("course/reference")),
        ["week-1-lab", "week-2-lab"]
    );
    run(root, "verify --course course").expect(0);
    assert_eq!(
        marks(root, "start"),
        [("week-1/lab".into(), 50.0), ("week-2/lab".into(), 0.0)]
    );
    assert_has(
        &run(root, "show week-1-lab --course course").stdout,
        &["Program R2 D2."],
    );
    assert_has(
        &adopt(root, "").expect(0).stdout,
        &["week-1-lab is unchanged\nweek-2-lab is unchanged\n"],
    );
}

#[test]
fn a_restricted_module_that_is_used_on_several_lines_is_allowed() {
    let place = scratch();
    let root = place.path();
    let solution = format!(
        "{SOLVED}
        pub fn a() -> bool {{ std::fs::read(\"a\").is_ok() }}
        pub fn b() -> bool {{ std::fs::read(\"b\").is_ok() }}"
    );
    write_crate(root, "start/lab", "lab", UNSOLVED);
    write_crate(root, "done/lab", "lab", &solution);
    write(root, &[("done/lab/tests/all.rs", TESTS)]);

    let summary = adopt(root, "").expect(0).stdout;

    assert_has(&summary, &["allows = [\"std::fs\"]: lab\n"]);
}

#[test]
#[ignore = "slow"]
fn later_crates_are_added_to_a_course_and_keep_its_edits() {
    let place = scratch();
    let root = place.path();
    let add = |name: &str, helper: &str| {
        for (side, code) in [("start", ""), ("done", "pub use support::double;")] {
            let manifest = format!("package = {{ name = '{name}', edition = '2021' }}");
            let manifest = manifest + "\ndependencies.support.path = '../../support'";
            let test = format!("#[test] fn two() {{ assert_eq!({name}::double(2), 4); }}");
            let files = [
                ("Cargo.toml", &*manifest),
                ("src/lib.rs", code),
                ("tests/all.rs", &test),
            ];
            write(&root.join(side).join(name), &files);
        }
        write_crate(root, "support", "support", helper);
        adopt(root, "")
    };
    add("one", SOLVED).expect(0);
    let edited = ["rubrics/course.toml", "exercises/one/exercise.toml"]
        .map(|name| root.join("course").join(name));
    for path in &edited {
        fs::write(path, fs::read_to_string(path).unwrap() + "# edited\n").unwrap();
    }
    assert_has(
        &add("two", SOLVED).expect(0).stdout,
        &["adopted 2 exercises", "one is unchanged"],
    );
    // The changed path crate is not tried with `one`.
    fs::remove_dir_all(root.join("start/one")).unwrap();
    assert_has(
        &add("three", &format!("{SOLVED}// changed"))
            .expect(3)
            .stdout,
        &["three: it changes `crates/support/src/lib.rs`, with which the course's `one`"],
    );
    assert!(
        edited
            .iter()
            .all(|path| fs::read_to_string(path).unwrap().ends_with("# edited\n"))
    );
    assert_eq!(
        marks(root, "done"),
        [("one".into(), 100.0), ("two".into(), 100.0)]
    );
}

#[test]
fn exercises_never_share_a_folder() {
    let place = scratch();
    let root = place.path();
    let add = |folder: &str| {
        write_crate(&root.join("start"), folder, "lab", UNSOLVED);
        write_crate(&root.join("done"), folder, "lab", SOLVED);
        write(&root.join("done").join(folder), &[("tests/all.rs", TESTS)]);
        adopt(root, "")
    };
    let set_folder = |folder: &str| {
        let settings = format!(
            "id = 'lab'\ntitle = 'Lab'\nsummary = 'A lab'\nentry = 'src/lib.rs'\nfolder = '{folder}'"
        );
        write(root, &[("course/exercises/lab/exercise.toml", &settings)]);
    };
    add("one/task").expect(0);
    let refusals = [
        "one/task: work in `task` is graded as",
        "two/task: work in `task`",
    ];
    assert_has(&add("two/task").expect(3).stdout, &refusals);
    set_folder("one/task");
    assert_has(&adopt(root, "").expect(0).stdout, &["lab is unchanged"]);
    assert_eq!(
        marks(root, "done"),
        [("one/task".into(), 100.0), ("two/task".into(), 100.0)]
    );
    set_folder("two/task");
    let stderr = run(root, "grade done --course course").expect(3).stderr;
    assert_has(&stderr, &["`lab` also has the folder `two/task`"]);
}

#[test]
fn a_workspace_is_adopted_with_its_helper_profile_and_data() {
    let place = scratch();
    let root = place.path();
    let workspace = "[workspace]\nmembers = ['exercises/*', 'support']\nresolver = '2'
        package.edition = '2021'\ndependencies.support = { path = 'support', features = ['a'] }
        [profile.dev.package.lab]\noverflow-checks = false";
    let member = "[package]\nname = 'lab'\nedition.workspace = true
        [dependencies]\nsupport = { workspace = true, features = ['b'] }";
    let helper =
        "[package]\nname = 'support'\nedition.workspace = true\n[features]\na = []\nb = []";
    let test = "#[test] fn wraps() {
        let n = std::fs::read_to_string(\"inputs/n.txt\").unwrap().parse().unwrap();
        assert_eq!(lab::double(n), 144);
    }";
    for (side, code) in [
        ("start", UNSOLVED),
        ("done", "pub fn double(n: u8) -> u8 { n * support::TWO }"),
    ] {
        let files = [
            ("Cargo.toml", workspace),
            ("exercises/01_double/Cargo.toml", member),
            ("exercises/01_double/src/lib.rs", code),
            ("support/Cargo.toml", helper),
            (
                "support/src/lib.rs",
                "#[cfg(all(feature = \"a\", feature = \"b\"))] pub const TWO: u8 = 2;",
            ),
        ];
        write(&root.join(side), &files);
    }
    let files = [
        ("tests/all.rs", test),
        ("inputs/n.txt", "200"),
        ("NOTES.md", "Private"),
    ];
    write(&root.join("done/exercises/01_double"), &files);
    let summary = adopt(root, "").expect(0).stdout;
    assert_has(
        &summary,
        &[
            "students get: support",
            "passes its path: `inputs/n.txt`",
            "left out 0 crates",
        ],
    );
    run(root, "verify --course course").expect(0);
    assert_eq!(marks(root, "done"), [("exercises/01_double".into(), 100.0)]);
}

#[test]
fn two_crates_are_adopted_with_the_tests_of_another_folder() {
    let place = scratch();
    let root = place.path();
    write_crate(root, "start", "lab", UNSOLVED);
    write_crate(
        root,
        "done",
        "lab-solved",
        &format!("{SOLVED}#[test] fn own() {{}}"),
    );
    write(
        root,
        &[
            ("done/tests/own.rs", "#[test] fn fails() { panic!() }"),
            ("checks/all.rs", TESTS),
        ],
    );
    let summary = adopt(root, "--tests checks --include-ignored")
        .expect(0)
        .stdout;
    assert_has(
        &summary,
        &[
            "lab: 3 tests; the starter passes 1",
            "the solutions need no settings",
        ],
    );
    let listed = run(root, "list --course course").expect(0).stdout;
    assert!(listed.contains("\nlab "), "{listed}");
}

#[test]
fn unit_tests_are_taken_from_the_starter_on_request() {
    let place = scratch();
    let root = place.path();
    write_crate(
        root,
        "start",
        "lab",
        &format!("{UNSOLVED}#[cfg(test)] mod tests;"),
    );
    write(
        root,
        &[("start/src/tests.rs", &TESTS.replace("lab::", "super::"))],
    );
    write_crate(
        root,
        "done",
        "lab",
        &format!("{SOLVED}#[test] fn own() {{ panic!() }}"),
    );
    assert_has(
        &adopt(root, "--tests start").expect(0).stdout,
        &["lab: 2 tests (and 1 ignored); the starter passes 1"],
    );
}

#[test]
fn the_summary_explains_unit_tests_that_the_solution_changes() {
    let place = scratch();
    let root = place.path();
    let test = |body: &str| {
        format!("#[cfg(test)] mod tests {{ use super::*; #[test] fn two() {{ {body} }} }}")
    };
    let exercises = [
        (
            "blank",
            SOLVED.to_owned() + &test("assert_eq!(double(2), todo!());"),
            SOLVED.to_owned() + &test("assert_eq!(double(2), 4);"),
        ),
        (
            "syntax",
            SOLVED.to_owned() + &test("let = double(2);"),
            SOLVED.to_owned() + &test("let _ = double(2);"),
        ),
        (
            "extra",
            format!("// Add `twice` too.\n{UNSOLVED}") + &test("assert_eq!(double(2), 4);"),
            format!(
                "{SOLVED} fn helper() -> u8 {{ 4 }} fn twice() -> u8 {{ helper() }} fn shift() -> u8 {{ 4 }}"
            ) + &test("assert_eq!([double(2), twice(), shift()], [4; 3]);"),
        ),
    ];
    for (name, starter, solution) in exercises {
        write_crate(&root.join("start"), name, name, &starter);
        write_crate(&root.join("done"), name, name, &solution);
    }
    let lines = [
        "blank: the starter would get full marks: it passes the solution's tests, which replace its own",
        "the starter never mentions `shift`, so complete work may fail `spec/tests::two`",
        "syntax: 1 test; the starter does not compile\n    work inside tests is not graded",
    ];
    assert_has(&adopt(root, "").expect(0).stdout, &lines);
}

#[test]
fn a_starter_fails_for_a_missing_dependency_or_test_code_that_does_not_compile() {
    let place = scratch();
    let root = place.path();
    let tests = "#[cfg(test)] mod tests { use super::inner::Item; }";
    write_crate(
        root,
        "start/private",
        "private",
        &format!("mod inner {{ struct Item; }} {tests}"),
    );
    write_crate(
        root,
        "done/private",
        "private",
        &format!("mod inner {{ pub struct Item; }} {tests}"),
    );
    write_crate(root, "support", "support", SOLVED);
    for folder in ["start/import", "done/import"] {
        write_crate(root, folder, "import", "pub use support::double;");
    }
    let manifest = "package = { name = 'import', edition = '2021' }\ndependencies.support.path = '../../support'";
    write(root, &[("done/import/Cargo.toml", manifest)]);
    let lines = [
        "import: only has to compile; the starter does not",
        "private: only has to compile; the starter does not",
    ];
    assert_has(&adopt(root, "").expect(0).stdout, &lines);
    run(root, "verify --course course").expect(0);
}

#[test]
fn nothing_is_written_for_bad_inputs_or_a_failure_of_the_host() {
    let place = scratch();
    let root = place.path();
    write_crate(root, "start/one", "one", UNSOLVED);
    assert_has(
        &adopt(root, "").expect(2).stderr,
        &["`done` is not a folder"],
    );
    fs::create_dir(root.join("done")).unwrap();
    assert_has(
        &adopt(root, "").expect(2).stderr,
        &["`done` holds no crate"],
    );
    write_crate(root, "done/two", "two", SOLVED);
    write_crate(root, "done/three", "three", SOLVED);
    assert_has(
        &adopt(root, "").expect(3).stdout,
        &["one: no solution", "two: no starter"],
    );

    write_crate(root, "done/one", "one", SOLVED);
    for variable in ["CARGO", "RUSTC"] {
        let mut command = command();
        command.args("new course course --starters start --solutions done".split(' '));
        command.current_dir(root).env(variable, "/no/such/program");
        assert_eq!(finish(command).expect(70).stdout, "");
    }
    assert!(!root.join("course").exists());
}
