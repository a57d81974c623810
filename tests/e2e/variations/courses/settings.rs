//! Child processes, many threads and unsafe code are off until an exercise allows them.

use sandbox::testing::lacks;

use super::course;
use crate::support::in_process;

const PROGRAM: &str = r#"fn main() {
    for line in std::io::stdin().lines() { println!("{}", line.unwrap().to_uppercase()); }
}"#;

const PROGRAM_TESTS: &str = r#"
use std::io::Write;
use std::process::{Command, Stdio};
#[test]
fn piped() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lists"));
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(b"a\n").unwrap();
    assert_eq!(child.wait_with_output().unwrap().stdout, b"A\n");
}
#[test]
fn killed() {
    let beside = std::env::current_exe().unwrap().parent().unwrap().with_file_name("lists");
    let mut child = Command::new(beside).stdin(Stdio::piped()).spawn().unwrap();
    child.kill().unwrap();
    assert_eq!(child.wait().unwrap().code(), None);
}"#;

const WITH_PROGRAM: &[(&str, &str)] = &[("src/main.rs", PROGRAM), ("tests/cli.rs", PROGRAM_TESTS)];

fn has(layer: &str) -> bool {
    moulinette_host::isolation::has(&in_process::sandbox(), layer)
}

#[test]
fn tests_start_the_program_and_its_hangs_are_found() {
    let course = course(
        "allows = ['std::process']\nlimits.cpu_ms = 500",
        WITH_PROGRAM,
    );
    let grade = |program| course.submit(&[("src/main.rs", program)]);
    grade(PROGRAM).assert_verdicts("piped=passed killed=passed");
    for (program, cause) in [
        (
            "fn main() { loop { std::hint::black_box(()); } }",
            "CPU time limit",
        ),
        (
            "fn main() { loop { std::thread::park(); } }",
            "deadlock: every thread",
        ),
    ] {
        let graded = grade(program);
        graded.assert_verdicts("piped=timed_out killed=passed");
        assert!(
            graded.detail("piped").contains(cause),
            "{}",
            graded.detail("piped")
        );
    }
}

#[test]
fn a_course_that_starts_programs_without_the_setting_is_refused() {
    if !lacks("seccomp", has("seccomp")) {
        let course = course("", WITH_PROGRAM);
        course.write("student/lists", &[("src/main.rs", PROGRAM)]);
        let error = course.run("grade student").expect(3).stderr;
        assert!(error.contains("Operation not permitted"), "{error}");
    }
}

#[test]
fn strict_mode_leaves_out_an_exercise_that_the_host_cannot_confine() {
    if lacks("seccomp", has("seccomp")) || lacks("namespaces", has("namespaces")) {
        return;
    }
    for (settings, without, reason) in [
        ("allows = ['std::process']", "cgroup", "total memory"),
        ("limits.threads = 257", "cgroup", "total memory"),
        (
            "allows = ['tokio::process']",
            "user,landlock",
            if has("cgroup") {
                "signals"
            } else {
                "total memory"
            },
        ),
    ] {
        let program = ("src/main.rs", PROGRAM);
        let course = course(settings, &[program]);
        course.write("student/lists", &[program]);
        let arguments =
            format!("grade student --format json --sandbox strict --sandbox-without {without}");
        let card = course.run(&arguments).expect(70).json();
        assert!(
            card["mark"].is_null() && card.to_string().contains(reason),
            "{card:#}"
        );
    }
}

#[test]
fn a_thousand_threads_meet_and_too_many_are_a_verdict() {
    let library = "pub fn meet(count: usize) {
        let barrier = std::sync::Arc::new(std::sync::Barrier::new(count + 1));
        for _ in 0..count { let barrier = barrier.clone(); std::thread::spawn(move || barrier.wait()); }
        barrier.wait();
    }";
    let files = [
        ("src/lib.rs", library),
        ("tests/a.rs", "#[test] fn meet() { lists::meet(1000); }"),
    ];
    // The failure below runs the control program, which then needs threads and a process.
    let settings = "allows = ['std::process']\nlimits = { threads = 1024, cpu_ms = 600000 }";
    let course = course(settings, &files);
    let _threads = super::reserve_threads();
    course.submit(&files[..1]).assert_verdicts("meet=passed");
    if has("user") || has("namespaces") {
        let twice = library.replace("usize) {", "usize) { let count = count * 2;");
        let graded = course.submit(&[("src/lib.rs", &twice)]);
        assert!(
            graded.detail("meet").contains("allows 1024 threads"),
            "{:#}",
            graded.0
        );
    }
}

#[test]
fn unsafe_code_is_refused_unless_the_exercise_allows_it() {
    let safe = (
        "src/lib.rs",
        "pub fn size(value: i32) -> i32 { value.abs() }",
    );
    let test = (
        "tests/a.rs",
        "#[test] fn size() { assert_eq!(lists::size(-2), 2); }",
    );
    let library = r#"std::arch::global_asm!("");
        unsafe extern "C" { fn abs(value: i32) -> i32; }
        #[unsafe(no_mangle)] pub extern "C" fn size(value: i32) -> i32 { unsafe { abs(value) } }"#;
    let submission = [("src/lib.rs", library)];
    let allowed = course("allows = ['unsafe']", &[safe, test]).submit(&submission);
    assert_eq!(allowed.0["mark"], 100.0, "{:#}", allowed.0);
    assert_eq!(course("", &[safe, test]).submit(&submission).0["mark"], 0.0);
}
