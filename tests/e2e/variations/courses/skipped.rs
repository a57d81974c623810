//! Tests that are left out by name: `[tests.skip]`.

use std::fs;

use super::adoption::{adopt, assert_has, marks, write, write_crate};
use super::course;
use crate::support::{run, scratch};

const SOLVED: &str = "/// ```
/// assert_eq!(lab::double(1), 3);
/// ```
pub fn double(n: u8) -> u8 { n * 2 }";

const TESTS: &str = r#"
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
static IS_SET: AtomicBool = AtomicBool::new(false);

#[test] fn a_sets() { IS_SET.store(true, SeqCst); assert_eq!(lab::double(2), 4); }
#[test] fn b_reads() { assert!(IS_SET.load(SeqCst)); }
#[test] fn wrong() { assert_eq!(lab::double(2), 5); }
#[test] fn x_exits() { std::process::exit(0) }
#[test] fn seeded() { assert!(std::env::var("PROPTEST_RNG_SEED").unwrap().parse::<u64>().unwrap() == 0); }
"#;

#[test]
#[ignore = "takes several rounds, and runs cargo"]
fn adoption_skips_each_failing_test_with_its_reason() {
    let place = scratch();
    let root = place.path();
    write_crate(root, "start/lab", "lab", "pub fn double(_: u8) -> u8 { 0 }");
    write_crate(root, "done/lab", "lab", SOLVED);
    let stale = "fn helper() -> u8 { lab::triple(1) }
        #[test] fn old() { assert_eq!(helper(), 3); }
        #[test] fn listens() { std::net::TcpListener::bind(\"127.0.0.1:0\").unwrap(); }";
    write(
        root,
        &[
            ("done/lab/tests/all.rs", TESTS),
            ("done/lab/tests/stale.rs", stale),
        ],
    );

    let limits = [
        "`spec/b_reads`: it passes only after other tests",
        "`spec/x_exits`: it passes under `cargo test`, but crashes",
        "adding: --skip 'lab/spec/b_reads' --skip 'lab/spec/x_exits'\n",
    ];
    assert_has(&adopt(root, "").expect(3).stdout, &limits);
    let summary = adopt(root, "--skip lab/spec/b_reads --skip lab/spec/x_exits")
        .expect(0)
        .stdout;

    let lines = [
        "lab: 2 tests (and 6 skipped); the starter passes 1",
        "`spec/wrong` is skipped: the solution fails it, also under `cargo test`",
        "`spec/doc::double::1` is skipped: the solution fails it, also under",
        "`spec/old` is skipped: it does not compile with the solution",
        "`spec/x_exits` is skipped: the instructor has left it out",
        "`spec/seeded` is skipped: it is flaky: the solution passes it only in some runs",
        "cargo cannot build a skipped test with the solution (error",
        "stops their own `cargo test`",
        "most tests are skipped",
        "network = \"loopback\": lab",
    ];
    assert_has(&summary, &lines);
    assert!(!summary.contains("std::process"), "{summary}");
    assert_has(
        &run(root, "verify --course course").expect(0).stdout,
        &["6 skipped"],
    );
    assert_eq!(marks(root, "done"), [("lab".into(), 100.0)]);
}

#[test]
#[ignore = "takes several rounds, and runs cargo"]
fn adoption_keeps_only_the_settings_of_graded_tests() {
    let place = scratch();
    let root = place.path();
    write_crate(root, "start/lab", "lab", "pub fn double(_: u8) -> u8 { 0 }");
    write_crate(
        root,
        "done/lab",
        "lab",
        "pub fn double(n: u8) -> u8 { n * 2 }",
    );
    // The first test reads its file only once it may listen. No limit helps the other two.
    let tests = r#"
        #[test] fn listens() {
            std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            assert_eq!(std::fs::read_to_string("four.txt").unwrap(), lab::double(2).to_string());
        }
        fn reserve(gib: usize) { std::hint::black_box(Vec::<u8>::with_capacity(gib << 30)); }
        #[test] fn hoards() { reserve(64); }
        #[test] fn hoards_and_fails() { reserve(2); panic!(); }"#;
    write(
        root,
        &[("done/lab/tests/all.rs", tests), ("done/lab/four.txt", "4")],
    );

    assert_has(
        &adopt(root, "").expect(3).stdout,
        &["`spec/hoards`: it exceeds a limit on resources"],
    );
    adopt(root, "--skip lab/spec/hoards").expect(0);

    // The course remembers the option.
    let summary = adopt(root, "").expect(0).stdout;

    let lines = [
        "lab: 1 test (and 2 skipped)",
        "`spec/hoards_and_fails` is skipped: the solution fails it, also under",
        "network = \"loopback\": lab",
    ];
    assert_has(&summary, &lines);
    assert!(!summary.contains("limits."), "{summary}");
    assert!(!summary.contains("std::process"), "{summary}");
    assert_eq!(marks(root, "done"), [("lab".into(), 100.0)]);
}

#[test]
fn skipped_test_is_not_graded_and_is_named_unless_secret() {
    let settings = "[tests]\nsecret = ['tests/more.rs']
        [tests.skip]\n'spec/slow' = 'It needs a fast host.'\n'spec/covert' = 'Unfair'";
    let files = [
        ("src/lib.rs", "pub fn one() -> u8 { 1 }"),
        (
            "tests/all.rs",
            "#[test] fn one() { assert_eq!(lists::one(), 1); }\n#[test] fn slow() { panic!() }",
        ),
        ("tests/more.rs", "#[test] fn covert() { panic!() }"),
    ];
    let example = course(settings, &files);

    example.submit(&files[..1]).assert_verdicts("one=passed");

    let statement = example.run("show lists").expect(0).stdout;
    assert_has(&statement, &["slow", "It needs a fast host."]);
    assert!(!statement.contains("covert"));

    let rubric_path = example.path().join("course/rubrics/lists.toml");
    let rubric = fs::read_to_string(&rubric_path).unwrap();
    fs::write(&rubric_path, rubric.replace("'*'", "'*', 'spec/slow'")).unwrap();
    assert_has(
        &example.run("show lists").expect(3).stderr,
        &["`[tests.skip]` leaves that test out"],
    );

    let settings_path = example.path().join("course/exercises/lists/exercise.toml");
    let settings = fs::read_to_string(&settings_path).unwrap();
    fs::write(&settings_path, settings.replace("spec/slow", "spec/slov")).unwrap();
    assert_has(
        &example.run("show lists").expect(3).stderr,
        &["did you mean `spec/slow`?"],
    );
}
