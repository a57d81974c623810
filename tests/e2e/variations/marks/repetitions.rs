//! A submission gains nothing from a failure that looks like the host's.

use serde_json::Value;

use crate::courses::{Example, course, reserve_threads};

const REFERENCE: &str = "pub fn call() {}";

/// Returns a course with `count` tests, each of which calls the submission once.
fn with_tests(count: usize) -> Example {
    let tests: Vec<_> = (0..count)
        .map(|number| format!("#[test] fn t{number}() {{ lists::call() }}"))
        .collect();
    course(
        "allows = ['std::process', 'std::fs']",
        &[("src/lib.rs", REFERENCE), ("tests/all.rs", &tests.concat())],
    )
}

/// Returns the causes of the `repetitions`, apart from the pauses of a busy host.
fn causes(repetitions: &Value) -> Vec<&str> {
    let all = repetitions.as_array().into_iter().flatten();
    all.filter_map(|repetition| repetition["cause"].as_str())
        .filter(|cause| *cause != "paused")
        .collect()
}

#[test]
fn a_failure_of_unknown_cause_never_becomes_a_pass() {
    let unsteady = r#"
        pub fn call() {
            let now = std::time::UNIX_EPOCH.elapsed().unwrap().as_micros();
            match now % 7 {
                0 => panic!("{}", std::io::Error::from_raw_os_error(11)),
                1 => std::process::abort(),
                2 => drop(std::process::Command::new("sh").args(["-c", "kill -9 $PPID"]).status()),
                _ => {}
            }
        }"#;

    let _threads = reserve_threads();

    // Each test is inconclusive with a chance of a quarter.
    let graded = with_tests(60).submit(&[("src/lib.rs", unsteady)]);

    let timing = &graded.0["timing"]["exercises"]["lists"]["checks"];
    for (name, (verdict, _)) in graded.checks() {
        let causes = causes(&timing[format!("spec/{name}")]["repetitions"]);
        assert_eq!(causes.contains(&"unknown"), verdict != "passed", "{name}");
    }
    assert_eq!(graded.0["provisional"], true);
}

#[test]
fn everyday_bugs_are_not_repeated() {
    let example = with_tests(1);
    for source in [
        "pub fn call() { std::fs::read(\"missing\").unwrap(); }",
        "pub fn call() { std::process::exit(1) }",
        "pub fn call() { include_str!(\"missing\"); }",
        "extern crate missing;",
        "compile_error!(\"No space left on device (os error 28)\");",
    ] {
        let graded = example.submit(&[("src/lib.rs", source)]);

        let timing = &graded.0["timing"]["exercises"]["lists"];
        let of_check = causes(&timing["checks"]["spec/t0"]["repetitions"]);
        let of_build = causes(&timing["build_repetitions"]);
        assert_eq!([of_check, of_build].concat(), [""; 0], "{source}");
        assert_eq!(graded.0["mark"], 0.0, "{source}");
    }
}

#[test]
fn a_wrong_answer_after_a_refused_thread_is_repeated() {
    let silent = "
        pub fn call() {
            let start = || std::thread::Builder::new().spawn(|| loop { std::thread::park() });
            assert!((0..2000).all(|_| start().is_ok()));
        }";

    let _threads = reserve_threads();
    let graded = with_tests(1).submit(&[("src/lib.rs", silent)]);

    let timing = &graded.0["timing"]["exercises"]["lists"]["checks"];
    assert!(causes(&timing["spec/t0"]["repetitions"]).contains(&"unknown"));
    assert_eq!(graded.0["mark"], 0.0);
}
