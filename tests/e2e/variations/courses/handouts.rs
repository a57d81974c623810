//! Handouts and student repositories of courses that have only cargo tests.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::{Example, Graded, course};
use crate::support::{Outcome, Watcher, cache, finish, names};

/// Returns a command for the program of the handout in `folder`, which never needs cargo.
pub fn handout_command(example: &Example, folder: &str, arguments: &str) -> Command {
    let mut command = Command::new(example.path().join(folder).join("bin/moulinette"));
    command
        .args(arguments.split(' '))
        .current_dir(example.path());
    command
        .env("MOULINETTE_CACHE", cache())
        .env("CARGO", "/nonexistent");
    command
}

/// Runs the program of the handout in `handout/`.
pub fn student(example: &Example, arguments: &str) -> Outcome {
    finish(handout_command(example, "handout", arguments))
}

/// Returns the files in the example's `folder` that contain `text`, one per line.
pub fn search(example: &Example, folder: &str, text: &str) -> String {
    let mut grep = Command::new("grep");
    grep.args(["-rlaF", text, folder])
        .current_dir(example.path());
    let found = finish(grep);
    assert_eq!(found.stderr, "");
    found.stdout
}

/// Runs `cargo test`, which must accept the lockfile and have no complaint about the manifests.
pub fn cargo_test(folder: &Path) -> Outcome {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["test", "--offline", "--color=never", "--tests"])
        .current_dir(folder);
    cargo.args(folder.join("Cargo.lock").exists().then_some("--locked"));
    cargo.env_remove("CARGO_TARGET_DIR").env_remove("RUSTFLAGS");
    let outcome = finish(cargo);
    let is_complaint = |line: &str| line.starts_with("warning") && !line.contains("build failed");
    assert!(
        !outcome.stderr.lines().any(is_complaint),
        "{}",
        outcome.stderr
    );
    outcome
}

/// Adds a copy of the exercise `lists` as `id`.
fn duplicate(example: &Example, id: &str) {
    let course = example.path().join("course");
    for part in ["exercises", "reference", "templates"] {
        crate::support::copy(
            &course.join(part).join("lists"),
            &course.join(part).join(id),
        );
    }
    for path in ["rubrics/lists.toml", "exercises/lists/exercise.toml"] {
        let text = fs::read_to_string(course.join(path))
            .expect("it exists")
            .replace("lists", id);
        fs::write(course.join(path.replace("lists", id)), text).expect("it is writable");
    }
}

#[test]
#[ignore = "slow"]
fn a_repository_builds_with_path_crates_data_and_repeated_names() {
    const PACKAGE: &str = "[package]\nname = 'numbers'\nversion = '0.1.0'\nedition = '2021'\n";
    let solution = |number: &str| {
        format!("pub fn double(n: u32) -> u32 {{ support::add(n, n) }} // {number}\n")
    };
    let dependencies = "[dependencies]\nsupport.workspace = true\n";
    let example = course(
        "[tests]\ndata = ['inputs']\n",
        &[
            (
                "Cargo.toml",
                &format!(
                    "{PACKAGE}{dependencies}[dev-dependencies]\nparse.path = '../../crates/parse'\n"
                ),
            ),
            ("src/lib.rs", &solution("SOLUTION-SENTINEL")),
            ("inputs/number.txt", "21"),
            (
                "tests/common/mod.rs",
                "pub const FILE: &str = \"inputs/number.txt\";\n",
            ),
            (
                "tests/double.rs",
                "mod common;\n#[test]\nfn doubles() { assert_eq!(numbers::double(parse::file(common::FILE)), 42); }\n",
            ),
        ],
    );
    let manifest = |name: &str| PACKAGE.replace("numbers", name);
    example.write(
        "course",
        &[
            ("Cargo.toml", "[workspace.dependencies]\nsupport.path = 'support'\n"),
            ("support/Cargo.toml", &(manifest("support") + "[workspace]\n")),
            ("support/src/lib.rs", "pub fn add(a: u32, b: u32) -> u32 { a + b }\n"),
            ("crates/parse/Cargo.toml", &(manifest("parse") + dependencies)),
            (
                "crates/parse/src/lib.rs",
                "pub fn file(p: &str) -> u32 { support::add(0, std::fs::read_to_string(p).unwrap().parse().unwrap()) }",
            ),
            ("templates/lists/Cargo.toml", &format!("{PACKAGE}{dependencies}")),
            ("templates/lists/src/lib.rs", "pub fn double(n: u32) -> u32 { n + }\n"),
        ],
    );
    duplicate(&example, "sets");
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", "SOLUTION-SENTINEL"), "");
    assert_eq!(
        names(&example.path().join("handout/kit/lists")),
        ["index.json"]
    );
    let shown = student(&example, "show lists --checks").expect(0).stdout;
    assert!(
        shown.contains("Allowed crates: `support`.")
            && shown.contains("Checks\n\n- `spec/doubles`"),
        "{shown}"
    );

    // The second crate cannot join the workspace of the first, whose name it has.
    assert_eq!(student(&example, "init work lists").expect(0).stderr, "");
    let warning = student(&example, "init work").expect(0).stderr;
    assert!(
        warning.contains("`sets` is a cargo workspace of its own"),
        "{warning}"
    );
    let work = example.path().join("work");
    assert!(cargo_test(&work).expect(101).stderr.contains("src/lib.rs:"));
    for (id, folder) in [("lists", ""), ("sets", "sets")] {
        example.write("work", &[(&format!("{id}/src/lib.rs"), &solution(id))]);
        assert!(
            cargo_test(&work.join(folder))
                .expect(0)
                .stdout
                .contains("test doubles ... ok")
        );
    }
    let scorecard = student(&example, "grade work --format json")
        .expect(0)
        .json();
    assert_eq!(scorecard["mark"], 100.0, "{scorecard:#}");

    example.write(
        "work/lists",
        &[("src/lib.rs", "pub fn double(n: u32) -> u32 { n }\n")],
    );
    Watcher::piped(handout_command(&example, "handout", "watch work -e lists"))
        .expect(&["spec/doubles", "Waiting"]);
    student(&example, "grade work -e lists --output card.json").expect(0);
    let replayed = student(&example, "replay card.json work --check doubles")
        .expect(1)
        .stdout;
    assert!(replayed.contains("tests/double.rs:3"), "{replayed}");
}

#[test]
fn a_program_with_unit_tests_is_handed_out_without_its_solution() {
    let main = |body: &str| {
        format!(
            "fn main() {{ println!(\"{{}}\", half(4)); }}\nfn half(n: u32) -> u32 {{ {body} }}\n"
        )
    };
    let tests = "#[cfg(test)]\nmod tests {\n    #[test]\n    fn halves() { assert_eq!(super::half(8), 4); }\n}\n";
    let solution =
        main("/* SOLUTION-SENTINEL */ n.checked_div(2).expect(\"SOLUTION-SENTINEL\")") + tests;
    let example = course("", &[("src/main.rs", &solution)]);
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", "SOLUTION-SENTINEL"), "");
    student(&example, "init work").expect(0);
    for (body, verdict) in [("n / 2", "passed"), ("n", "failed")] {
        example.write("work/lists", &[("src/main.rs", &main(body))]);
        let graded = Graded(
            student(&example, "grade work --format json")
                .expect(0)
                .json(),
        );
        graded.assert_verdicts(&format!("tests::halves={verdict}"));
    }
}

#[test]
fn only_the_tests_of_a_library_are_handed_out() {
    let solution = "//! SOLUTION-SENTINEL
/// SOLUTION-SENTINEL
/// ```
/// assert_eq!(lists::one(), 1);
/// ```
pub fn one() -> usize { \"SOLUTION-SENTINEL\".len() - 16 }
#[test]
fn is_one() { assert_eq!(one(), 1); }
const _: &str = \"SOLUTION-SENTINEL\";
";
    let example = course("", &[("src/lib.rs", solution)]);
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", "SOLUTION-SENTINEL"), "");
    example.write(
        "work/lists",
        &[("src/lib.rs", "pub fn one() -> usize { 1 }\n")],
    );
    let graded = Graded(
        student(&example, "grade work --format json")
            .expect(0)
            .json(),
    );
    graded.assert_verdicts("is_one=passed doc::one::1=passed");
}

#[test]
fn a_solution_that_depends_on_another_is_not_handed_out() {
    let example = course("", &[("src/lib.rs", "")]);
    duplicate(&example, "sets");
    let manifest =
        "[package]\nname = 'sets'\nedition = '2024'\n[dependencies]\nlists.path = '../lists'\n";
    example.write("course/reference/sets", &[("Cargo.toml", manifest)]);
    let message = example.run("handout handout").expect(70).stderr;
    assert!(
        message.contains("`reference/lists`, which is part of a solution"),
        "{message}"
    );
    assert!(names(&example.path().join("handout")).is_empty());
}
