//! Adoption of courses whose partners have other names, or that lack starters.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::adoption::{adopt, assert_has, marks, write, write_crate};
use crate::support::{names, run, scratch};

const SOLVED: &str = "pub fn double(n: u8) -> u8 { n * 2 }\n";
const UNSOLVED: &str = "pub fn double(_: u8) -> u8 { 0 }\n";

/// Runs a student's own `cargo test` in `folder`, and asserts that it passes.
#[track_caller]
fn assert_cargo_test_passes(repository: &Path, folder: &str) {
    let _ = fs::remove_file(repository.join("rust-toolchain.toml"));
    let output = Command::new(env!("CARGO"))
        .args(["test", "--offline"])
        .current_dir(repository.join(folder))
        .env("CARGO_TARGET_DIR", repository.join("target"))
        .output()
        .expect("cargo starts");
    assert!(output.status.success(), "{output:#?}");
}

#[test]
#[ignore = "adopts a course, and runs cargo"]
fn solutions_beside_their_starters_take_the_starters_names() {
    let place = scratch();
    let root = place.path();
    for (name, code) in [("lab", UNSOLVED), ("lab_ref", SOLVED)] {
        let is_starter = name == "lab";
        let enabled = if is_starter { "// " } else { "" };
        let library = format!(
            "{enabled}mod repairs;\n/// ```\n/// assert_eq!({name}::double(1), 2);\n/// ```\n{code}"
        );
        let mutable = if is_starter { "" } else { "mut" };
        let repairs =
            format!("#[test] fn grows() {{ let {mutable} n = 1; n += 1; assert_eq!(n, 2); }}");
        let program = format!("fn main() {{ print!(\"{{}}\", {name}::double(2)); }}");
        let test = format!(
            "#[test] fn prints() {{
                let output = std::process::Command::new(env!(\"CARGO_BIN_EXE_{name}\")).output().unwrap();
                assert_eq!(output.stdout, {name}::double(2).to_string().as_bytes());
            }}"
        );
        write_crate(&root.join("all"), name, name, &library);
        let files = [
            ("src/main.rs", &*program),
            ("src/repairs.rs", &repairs),
            ("tests/all.rs", &test),
        ];
        write(&root.join("all").join(name), &files);
    }
    for name in ["twin", "twin_ref", "twin-solution"] {
        write_crate(&root.join("all"), name, name, SOLVED);
    }

    let summary = run(root, "new course course --starters all --solutions all")
        .expect(0)
        .stdout;

    let lines = [
        "lab: 3 tests; the starter passes 1",
        "work inside tests is not graded",
        "src/repairs.rs: `grows`\n",
        "allows = [\"std::process\"]: lab",
        "left out 1 crate\n  twin: its solution may be any of `twin-solution`, `twin_ref`",
    ];
    assert_has(&summary, &lines);
    assert!(!summary.contains("tests/all.rs: "), "{summary}");

    run(root, "init student --course course").expect(0);
    let repairs = "#[test] fn grows() {}";
    let library = format!("mod repairs;\n{SOLVED}");
    write(
        root,
        &[
            ("student/lab/src/lib.rs", &library),
            ("student/lab/src/repairs.rs", repairs),
        ],
    );
    assert_eq!(marks(root, "student"), [("lab".into(), 100.0)]);
    assert_cargo_test_passes(&root.join("student"), "lab");
}

#[test]
#[ignore = "adopts a course, and runs cargo"]
fn crates_of_tests_are_adopted_without_starters() {
    let place = scratch();
    let root = place.path();
    let manifest = |name: &str, rest: &str| {
        format!("package = {{ name = '{name}', edition = '2021' }}\n{rest}")
    };

    write_crate(root, "done/lab", "lab", &format!("// Private\n{SOLVED}"));
    write_crate(root, "checks/support", "support", "pub const TWO: u8 = 2;");
    let dependencies = "[dependencies]\nsupport.path = '../support'\nwork = { package = 'lab', path = '../../done/lab' }";
    let library = "mod cases;
        pub fn twice(n: u8) -> u8 { work::double(n) }
        #[test] fn inside() { assert_eq!(twice(support::TWO), cases::expected()); }";
    let cases = "pub fn expected() -> u8 { include_str!(\"../four.txt\").parse().unwrap() }
        const _: fn(u8) -> u8 = crate::twice;";
    let outside = "mod deep { #[test] fn outside() {
        assert_eq!(lab_test::twice(2).to_string(), std::fs::read_to_string(\"four.txt\").unwrap());
    } }";
    let files = [
        ("Cargo.toml", &*manifest("lab_test", dependencies)),
        ("src/lib.rs", library),
        ("src/cases.rs", cases),
        ("tests/more.rs", outside),
        ("four.txt", "4"),
    ];
    write(&root.join("checks/lab_test"), &files);

    let program = "fn main() { print!(\"{}\", std::env::args().nth(1).unwrap()); }";
    let test = r#"#[test] fn echoes() {
        let arguments = ["run", "-q", "--manifest-path", "../../done/say/Cargo.toml", "a b"];
        let output = std::process::Command::new("cargo").args(arguments).output().unwrap();
        assert_eq!(output.stdout, b"a b");
    }"#;
    let on_lab = manifest("later", "dependencies.lab.path = '../lab'");
    let files = [
        ("done/say/Cargo.toml", &*manifest("say", "# Private")),
        ("done/say/src/main.rs", program),
        ("checks/say-test/Cargo.toml", &manifest("say-test", "")),
        ("checks/say-test/src/lib.rs", test),
        ("done/later/Cargo.toml", &on_lab),
        ("done/later/src/lib.rs", "pub use lab::double;"),
        (
            "checks/later.rs",
            "#[test] fn two() { assert_eq!(later::double(1), 2); }",
        ),
    ];
    write(root, &files);

    let summary = run(root, "new course course --solutions done --tests checks")
        .expect(0)
        .stdout;

    let lines = [
        "lab: 2 tests; the starter passes 0",
        "say: 1 test; the starter passes 0",
        "left out 1 crate\n  later: it depends on `lab`",
    ];
    assert_has(&summary, &lines);
    assert_eq!(names(&root.join("course/crates")), ["support"]);

    run(root, "init student --course course").expect(0);
    let read = |path: &str| fs::read_to_string(root.join("student").join(path)).unwrap();
    assert_eq!(read("lab/src/lib.rs"), "");
    assert!(!read("say/Cargo.toml").contains("Private"));

    write(
        root,
        &[
            ("student/lab/src/lib.rs", SOLVED),
            ("student/say/src/main.rs", program),
        ],
    );
    assert_eq!(
        marks(root, "student"),
        [("lab".into(), 100.0), ("say".into(), 100.0)]
    );
    assert_cargo_test_passes(&root.join("student"), ".");
}

#[test]
fn ambiguous_solution_does_not_become_a_path_crate() {
    let place = scratch();
    let root = place.path();
    for name in ["first", "first_ref", "first_solution", "second"] {
        write_crate(root, name, name, UNSOLVED);
    }
    let manifest = "package = { name = 'second_ref', edition = '2021' }
        dependencies.first_ref.path = '../first_ref'";
    let files = [
        ("Cargo.toml", manifest),
        ("src/lib.rs", "pub use first_ref::double;"),
    ];
    write(&root.join("second_ref"), &files);

    let outcome = run(root, "new course course --starters . --solutions .").expect(3);

    assert_has(&outcome.stdout, &["it depends on `first_ref`"]);
}

#[test]
fn solution_without_a_usable_starter_does_not_become_a_path_crate() {
    let place = scratch();
    let root = place.path();
    let manifest = |name: &str, used: &str| {
        format!(
            "package = {{ name = '{name}', edition = '2021' }}\ndependencies.{used}.path = '../../done/{used}'"
        )
    };
    write_crate(root, "start/misnamed", "misnamed", UNSOLVED);
    write(root, &[("start/unread/Cargo.toml", "[package]")]);
    for (name, used) in [("one", "first"), ("two", "unread")] {
        write_crate(&root.join("done"), used, used, SOLVED);
        write_crate(&root.join("start"), name, name, "");
        let library = format!("pub use {used}::double;");
        let files = [
            ("Cargo.toml", &*manifest(name, used)),
            ("src/lib.rs", &library),
        ];
        write(&root.join("done").join(name), &files);
    }
    // Even a starter must not bring in the solution of an unreadable one.
    write(
        root,
        &[("start/two/Cargo.toml", &manifest("two", "unread"))],
    );

    let summary = adopt(root, "").expect(3).stdout;

    let lines = [
        "one: it depends on `first`, which only the solutions have",
        "two: it depends on `unread`",
        "first: it has no starter",
    ];
    assert_has(&summary, &lines);
}

#[test]
fn summary_names_replaced_tests_and_a_test_file_that_does_not_compile() {
    let place = scratch();
    let root = place.path();
    let solved = format!("/// ```\n/// ```\n{SOLVED}#[test] fn unit() {{}}");
    for name in ["lab", "other"] {
        write_crate(&root.join("start"), name, name, UNSOLVED);
        write_crate(&root.join("done"), name, name, &solved);
    }
    let manifest =
        "package = { name = 'lab_test', edition = '2021' }\ndependencies.lab.path = '../lab'";
    let test = "#[test] fn two() { assert_eq!(lab::double(1), 2); }";
    let files = [
        ("lab/tests/own.rs", test),
        ("lab_test/Cargo.toml", manifest),
        ("lab_test/src/lib.rs", test),
        ("other/tests/broken.rs", "#[test] fn open() {"),
    ];
    write(&root.join("done"), &files);

    let summary = adopt(root, "").expect(0).stdout;

    let lines = [
        "replace the solution's own, and only these kinds are graded: integration\n",
        "tests/broken.rs",
    ];
    assert_has(&summary, &lines);
}
