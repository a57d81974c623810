//! A fault costs only the checks that meet the fault.

use crate::courses::{RUBRIC, course};
use crate::support::{Watcher, command};

const TESTS: &str = r#"
use std::process::Command;

fn succeeds(command: &mut Command) -> bool {
    command.status().is_ok_and(|status| status.success())
}

#[test] fn other() { assert!(succeeds(&mut Command::new(env!("CARGO_BIN_EXE_other")))) }
#[test] fn fails() { assert!(!succeeds(&mut Command::new("target/debug/lists"))) }
#[test] fn cleared() { assert!(!succeeds(Command::new(env!("CARGO_BIN_EXE_lists")).env_clear())) }
#[test] fn by_cargo() { assert!(!succeeds(Command::new("cargo").args(["run", "--bin", "lists"]))) }
"#;

#[test]
fn a_missing_or_broken_program_fails_exactly_the_tests_that_need_it() {
    let main = "fn main() { std::process::exit(2) } #[test] fn unit() {}";
    let other = ("src/bin/other.rs", "fn main() {}");
    let example = course(
        "allows = ['std::process']",
        &[("src/main.rs", main), other, ("tests/cli.rs", TESTS)],
    );

    let missing = example.submit(&[other]);
    let broken = example.submit(&[other, ("src/main.rs", "fn main() { absent() }")]);

    for (graded, cause) in [(missing, "no program `lists`"), (broken, "src/main.rs:1: ")] {
        let mut checks = graded.checks();
        assert_eq!(checks.remove("other"), Some(("passed", "")), "{checks:?}");
        assert_eq!(checks.len(), 4);
        for (verdict, detail) in checks.into_values() {
            assert_eq!(verdict, "not_compiled", "{detail}");
            assert!(detail.contains(cause), "{detail}");
        }
    }
}

#[test]
fn a_stub_costs_no_more_than_a_deleted_function() {
    let solved = "//! Lists.\n/// Solved.\npub fn a() {}\n";
    let reference = format!("{solved}pub fn b(_: u8) {{}}");
    let tests = "#[test] fn a() { lists::a() }\n#[test] fn b() { lists::b(1) }";
    let example = course("", &[("src/lib.rs", &reference), ("tests/a.rs", tests)]);

    let penalties = "warning = { each = 1, cap = 9 }\nmissing_docs = { each = 1, cap = 9 }";
    let rubric = format!("{RUBRIC}[penalties]\n{penalties}");
    example.write("course", &[("rubrics/lists.toml", &rubric)]);

    for unsolved in ["", "pub fn b(unused: u8) { todo!() }"] {
        let graded = example.submit(&[("src/lib.rs", &format!("{solved}{unsolved}"))]);
        assert_eq!(graded.0["mark"], 50.0, "{unsolved}");
    }
}

#[test]
fn a_test_does_not_see_the_files_of_another_test() {
    let tests = "#[test] fn a() { lists::save() } #[test] fn b() { lists::save() }";
    let example = course(
        "allows = ['std::fs']",
        &[("src/lib.rs", "pub fn save() {}"), ("tests/a.rs", tests)],
    );

    let work = "pub fn save() { std::fs::create_dir(\"data\").unwrap() }";
    example
        .submit(&[("src/lib.rs", work)])
        .assert_verdicts("a=passed b=passed");
}

#[test]
fn watch_stops_after_several_timeouts_and_says_so() {
    let test = |number| format!("#[test] fn t{number}() {{ lists::work() }}\n");
    let tests = String::from_iter((0..200).map(test));
    let example = course(
        "limits.cpu_ms = 300",
        &[("src/lib.rs", "pub fn work() {}"), ("tests/a.rs", &tests)],
    );
    example.write("work/lists", &[("src/lib.rs", "pub fn work() { loop {} }")]);

    let mut watch = command();
    watch.args(["watch", "work", "--course", "course"]);
    watch.current_dir(example.path());
    Watcher::piped(watch).expect(&["Stopped early", "Waiting"]);
}
