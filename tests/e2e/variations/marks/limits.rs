//! A limit that a test's child process reaches is the verdict of that test.

use crate::courses::{course, reserve_threads};

/// Each test expects the program to fail, so it would pass if a limit only killed the program.
const TESTS: &str = r#"
use std::process::Command;

fn assert_refused(word: &str) {
    let output = Command::new(env!("CARGO_BIN_EXE_lists")).arg(word).output().unwrap();
    assert!(!output.status.success());
}

#[test] fn cpu() { assert_refused("cpu") }
#[test] fn memory() { assert_refused("memory") }
#[test] fn allocation() { assert_refused("allocation") }
#[test] fn output() { assert_refused("output") }
#[test] fn file() { assert_refused("file") }
#[test] fn threads() { assert_refused("threads") }
#[test] fn abort() { assert_refused("abort") }
#[test] fn shell() {
    let script = concat!(env!("CARGO_BIN_EXE_lists"), " allocation; exit 0");
    assert!(Command::new("sh").args(["-c", script]).status().unwrap().success());
}
"#;

const GREEDY: &str = r#"
use std::hint::black_box;
use std::io::Write;

fn main() {
    let block = vec![b'x'; 1 << 20];
    let mut file = std::fs::File::create("large").unwrap();
    std::fs::remove_file("large").unwrap();
    loop {
        match std::env::args().nth(1).unwrap().as_str() {
            "memory" => std::mem::forget(black_box(block.clone())),
            "allocation" => drop(black_box(vec![1_u8; 8 << 30])),
            "output" => std::io::stdout().write_all(&block).unwrap(),
            "file" => file.write_all(&block).unwrap(),
            "threads" => drop(std::thread::spawn(|| loop { std::thread::park() })),
            "abort" => std::process::abort(),
            _ => {}
        }
    }
}
"#;

#[test]
fn a_limit_that_a_child_reaches_is_the_verdict_of_its_test() {
    let settings = "allows = ['std::process', 'std::env', 'std::fs']\n\
        [limits]\ncpu_ms = 1000\nmemory_mib = 64\ndisk_mib = 2\nthreads = 8\n";
    let reference = "fn main() { std::process::exit(2) }";
    let example = course(
        settings,
        &[("src/main.rs", reference), ("tests/cli.rs", TESTS)],
    );

    let _threads = reserve_threads();
    let graded = example.submit(&[("src/main.rs", GREEDY)]);

    graded.assert_verdicts(
        "cpu=timed_out memory=exhausted allocation=exhausted output=exhausted \
         file=exhausted threads=exhausted shell=exhausted abort=passed",
    );
    assert!(graded.detail("allocation").contains("memory"));
    assert!(graded.detail("threads").contains("threads"));
}
