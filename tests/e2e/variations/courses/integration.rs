//! Integration tests are listed by the compiler and run by libtest.

use std::fs;

use super::course;

const REFERENCE: &str =
    "pub fn first(values: &[u32]) -> u32 { *values.first().expect(\"the list is empty\") }";

const KINDS: &str = r#"
mod common;
use lists::first;
#[test]
fn plain() { assert_eq!(first(&common::values()), 4); }
mod group {
    #[test]
    fn nested() { assert_eq!(lists::first(&[1]), 1); }
}
#[test]
#[should_panic]
fn panics() { first(&[]); }
#[test]
#[should_panic(expected = "is empty")]
fn explains() { first(&[]); }
#[test]
fn fallible() -> Result<(), String> { if first(&[2, 3]) == 2 { Ok(()) } else { Err("not two".into()) } }
#[test]
#[ignore]
fn slow() { assert_eq!(first(&[5, 6]), 5); }
macro_rules! row { ($name:ident, $value:expr) => { #[test] fn $name() { assert_eq!(first(&[$value, 0]), $value); } } }
row!(generated, 7);
"#;

const FILES: &[(&str, &str)] = &[
    ("src/lib.rs", REFERENCE),
    ("tests/kinds.rs", KINDS),
    (
        "tests/common/mod.rs",
        "pub fn values() -> Vec<u32> { vec![4, 5] }",
    ),
    (
        "tests/more/main.rs",
        "#[test] fn plain() { assert_eq!(lists::first(&[1, 1]), 1); }",
    ),
];

/// The settings with which `verify` passes on [`FILES`].
const ACCEPTED_WEAK_SPOTS: &str = "[accepted_warnings]\n'unknown-item/*' = 'The starter is empty.'\n\
    'lazy-work/pass-mark' = 'There are few tests.'";

const NAMES: &str = "kinds::plain more::plain group::nested panics explains fallible generated";

fn all(verdict: &str) -> String {
    NAMES
        .split(' ')
        .map(|name| format!("{name}={verdict} "))
        .collect()
}

#[test]
fn ordinary_tests_get_the_verdicts_of_cargo() {
    let course = course("", FILES);
    course
        .submit(&[("src/lib.rs", REFERENCE)])
        .assert_verdicts(&all("passed"));
    let last = course.submit(&[(
        "src/lib.rs",
        "pub fn first(values: &[u32]) -> u32 { values.last().copied().unwrap_or(0) }",
    )]);
    last.assert_verdicts(&(all("failed") + "more::plain=passed group::nested=passed"));
    for (name, text) in [
        ("kinds::plain", "(tests/kinds.rs:5)"),
        ("fallible", "returned an error: \"not two\""),
    ] {
        assert!(
            last.detail(name).contains(text),
            "{name}: {}",
            last.detail(name)
        );
    }
}

#[test]
fn placeholders_missing_functions_and_early_exits_pass_nothing() {
    let course = course("", FILES);
    for (library, verdict) in [
        (
            "pub fn first(_: &[u32]) -> u32 { todo!(\"the list is empty\") }",
            "failed",
        ),
        ("", "not_compiled"),
        (
            "pub fn first(_: &[u32]) -> u32 { println!(\"test result: ok. 1 passed\"); std::process::exit(0) }",
            "crashed",
        ),
    ] {
        course
            .submit(&[("src/lib.rs", library)])
            .assert_verdicts(&all(verdict));
    }
}

#[test]
fn ignored_tests_are_graded_on_request() {
    let course = course("tests.ignored = true", FILES);
    let graded = course.submit(&[("src/lib.rs", REFERENCE)]);
    graded.assert_verdicts(&(all("passed") + "slow=passed"));
}

#[test]
fn tests_read_the_data_of_the_course() {
    let tests = r#"
        #[test] fn of_the_starter() { assert_eq!(std::fs::read_to_string("values.txt").unwrap(), lists::TEXT); }
        #[test] fn included() { assert_eq!(include_str!("data/one.txt"), lists::TEXT); }
        #[test] fn by_manifest_dir() {
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/inputs/two.txt");
            assert_eq!(std::fs::read_to_string(path).unwrap(), lists::TEXT);
        }
        #[test] fn written() { std::fs::write("tests/data/new.txt", lists::TEXT).unwrap(); }
        #[test] fn unlisted_files_are_absent() { assert!(!std::path::Path::new("notes.md").exists()); }"#;
    let library = ("src/lib.rs", "pub const TEXT: &str = \"1 2\";");
    let files = [
        library,
        ("tests/files.rs", tests),
        ("tests/data/one.txt", "1 2"),
        ("inputs/two.txt", "1 2"),
        ("notes.md", ""),
    ];
    let course = course("tests.data = ['inputs']", &files);
    course.write("course/templates/lists", &[("values.txt", "1 2")]);
    course.submit(&[library]).assert_verdicts(
        "of_the_starter=passed included=passed by_manifest_dir=passed written=passed unlisted_files_are_absent=passed",
    );
    let changed = [
        (
            "src/lib.rs",
            "pub const TEXT: &str = \"3\"; const _: &str = \"values.txt\";",
        ),
        ("values.txt", "3"),
    ];
    assert_eq!(
        course.submit(&changed).checks()["of_the_starter"].0,
        "failed"
    );
}

#[test]
fn path_crates_editions_and_features_come_from_the_manifest() {
    let manifest = "[package]\nname = 'my-lists'\nedition = '2018'\n[features]\ndefault = ['on']\non = []\noff = []\n\
        [dependencies]\nsupport = { path = '../../crates/support' }\n\
        [dev-dependencies]\nchecks = { path = '../../crates/checks' }";
    let tests = "#[cfg(feature = \"on\")] #[test] fn on() { let gen = my_lists::one(); checks::is_one(gen); }
        #[cfg(feature = \"off\")] #[test] fn off() {}";
    let library = ("src/lib.rs", "pub fn one() -> u8 { support::ONE }");
    let course = course(
        "",
        &[("Cargo.toml", manifest), library, ("tests/a.rs", tests)],
    );
    let crates = [
        (
            "support/Cargo.toml",
            "[package]\nname = 'support'\nedition = '2021'\n[workspace]",
        ),
        ("support/src/lib.rs", "pub const ONE: u8 = 1;"),
        (
            "checks/Cargo.toml",
            "[package]\nname = 'checks'\nedition = '2021'",
        ),
        (
            "checks/src/lib.rs",
            "pub fn is_one(value: u8) { assert_eq!(value, 1); }",
        ),
    ];
    course.write("course/crates", &crates);
    course.write("course/templates/lists", &[("Cargo.toml", manifest)]);
    course.submit(&[library]).assert_verdicts("on=passed");
    let uses_test_crate =
        course.submit(&[("src/lib.rs", "pub fn one() -> u8 { checks::is_one(1); 1 }")]);
    assert_eq!(uses_test_crate.0["mark"], 0.0);

    fs::remove_dir_all(course.path().join("course/crates/checks")).unwrap();
    let error = course.run("grade student").expect(2).stderr;
    assert!(error.contains("`crates/checks`"), "{error}");
}

#[test]
fn an_exercise_without_tests_has_to_compile() {
    let program = ("src/main.rs", "fn main() { let x = 5; println!(\"{x}\"); }");
    let course = course("", &[program]);
    course.submit(&[program]).assert_verdicts("compiles=passed");
    let broken = course.submit(&[("src/main.rs", "fn main() { x = 5; }")]);
    assert_eq!(broken.0["mark"], 0.0);
}

#[test]
#[ignore = "slow"]
fn a_list_that_lacks_a_test_is_an_error_of_the_course() {
    let course = course(ACCEPTED_WEAK_SPOTS, FILES);
    // The same files in another run would find their reference checked already.
    course.write(
        "course/reference/lists",
        &[("name.txt", &course.path().display().to_string())],
    );
    let report = course.run("verify").expect(0).stdout;
    assert!(
        report.contains("wrote exercises/lists/tests.lock"),
        "{report}"
    );
    let path = course.path().join("course/exercises/lists/tests.lock");
    let text = fs::read_to_string(&path).unwrap();
    fs::write(&path, text.replace("    \"generated\",\n", "")).unwrap();
    course.write("student/lists", &[("src/lib.rs", REFERENCE)]);
    let error = course.run("grade student").expect(3).stderr;
    assert!(error.contains("lacks the test `generated`"), "{error}");
}

#[test]
fn a_table_that_does_not_compile_with_the_reference_is_an_error_of_the_course() {
    let tests = "macro_rules! row { ($name:ident) => { #[test] fn $name() {} } }\nrow!(1);\n#[test] fn fine() {}";
    let course = course("", &[("src/lib.rs", REFERENCE), ("tests/a.rs", tests)]);
    course.write("student/lists", &[("src/lib.rs", REFERENCE)]);
    let error = course.run("grade student").expect(3).stderr;
    assert!(
        error.contains("the course is broken") && error.contains("a.rs"),
        "{error}"
    );
}

#[test]
fn verify_names_the_differences_from_cargo() {
    // Under cargo, these share a process.
    let tests = "static SEEN: std::sync::Once = std::sync::Once::new();
        #[test] fn a() { SEEN.call_once(|| assert_eq!(lists::first(&[1]), 1)); }
        #[test] fn b() { assert!(!SEEN.is_completed()); }";
    let others = "#[test] fn forgotten() {}\n#[cfg(any())] #[test] fn off() {}";
    let course = course(
        "",
        &[
            ("src/lib.rs", REFERENCE),
            ("tests/a.rs", tests),
            ("tests/b.rs", others),
        ],
    );
    course.write(
        "course/templates/lists",
        &[("src/lib.rs", "#[test] fn of_starter() {}")],
    );
    let report = course.run("verify").expect(1).stdout;
    for text in [
        "`b` passes here, but fails under `cargo test`",
        "turns them off: `of_starter`, `off`",
    ] {
        assert!(report.contains(text), "{report}");
    }
    let path = course.path().join("course/exercises/lists/tests.lock");
    let text = fs::read_to_string(&path).unwrap();
    fs::write(&path, text.rsplit_once("[[program]]").unwrap().0).unwrap();
    let report = course.run("verify --no-cache").expect(1).stdout;
    assert!(report.contains("`cargo test` runs `forgotten`"), "{report}");

    // The results for the shorter list must not come back from the cache.
    fs::write(&path, text).unwrap();
    let report = course.run("verify").expect(1).stdout;
    assert!(report.contains("`b` passes here"), "{report}");
}

#[test]
fn the_settings_that_a_build_script_prints_apply() {
    let script = r#"fn main() { println!("cargo::rustc-cfg=full\ncargo::rustc-env=WORD=one") }"#;
    let library = (
        "src/lib.rs",
        "#[cfg(full)] pub const WORD: &str = env!(\"WORD\");",
    );
    let tests = "#[cfg(full)] #[test] fn gated() { assert_eq!(lists::WORD, \"one\"); }";
    let course = course(
        "generated = true",
        &[library, ("build.rs", script), ("tests/a.rs", tests)],
    );
    course.submit(&[library]).assert_verdicts("gated=passed");
}

#[test]
fn targets_whose_tests_cannot_be_graded_are_refused() {
    for (target, reason) in [
        ("[[example]]\nname = 'a'\ntest = true", "has `test = true`"),
        (
            "[[test]]\nname = 'a'\nharness = false",
            "has `harness = false`",
        ),
        ("[lib]\nproc-macro = true", "procedural macro"),
    ] {
        let manifest = format!("{}{target}", super::MANIFEST);
        let files = [
            ("Cargo.toml", &*manifest),
            ("src/lib.rs", ""),
            ("tests/a.rs", ""),
            ("examples/a.rs", ""),
        ];
        let error = course("", &files).run("list").expect(3).stderr;
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn verify_prints_the_findings_that_cost_the_reference_points() {
    let course = course(ACCEPTED_WEAK_SPOTS, FILES);
    let rubric = format!(
        "{}[penalties]\nmissing_docs = {{ each = 1, cap = 5 }}",
        super::RUBRIC
    );
    course.write("course/rubrics", &[("lists.toml", &rubric)]);
    let report = course.run("verify").expect(0).stdout;
    assert!(
        report.contains("warning \"reference/penalties\""),
        "{report}"
    );
    assert!(report.contains("src/lib.rs:1: "), "{report}");
    assert!(
        report.contains("1 ignored tests are not graded"),
        "{report}"
    );
}

#[test]
fn results_of_secret_tests_can_be_withheld_until_the_due_date() {
    let course = course("tests = { secret = ['tests/more'], ignored = true }", FILES);
    let rules = fs::read_to_string(course.path().join("course/rubrics/course.toml")).unwrap();
    let late = "[late]\ndue = 2999-01-31T00:00:00Z\npercent_per_day = 10\ngrace_minutes = 0\nmax_days = 7\nfloor = 30";
    course.write(
        "course/rubrics",
        &[(
            "course.toml",
            &format!("hidden_results = 'after-due'\n{rules}{late}"),
        )],
    );
    let graded = course.submit(&[("src/lib.rs", "pub fn first(_: &[u32]) -> u32 { 4 }")]);
    assert!(
        graded.checks().contains_key("kinds::plain")
            && !graded.checks().contains_key("more::plain")
    );
    assert!(
        graded
            .0
            .to_string()
            .contains("cargo test slow -- --include-ignored")
    );
}
