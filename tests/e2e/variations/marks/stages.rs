//! The order of work, and the next step that reports choose by it.

use crate::courses::{Example, course};
use crate::support::{Watcher, assert_contains, command};

const STAGES: &str = "
    [[stage]]
    text = 'Count to one.'
    functions = ['one']
    tests = ['one']
    [[stage]]
    text = 'Count on.'
    functions = ['two']
    tests = ['two']
    [[stage]]
    text = 'Finish.'
    functions = ['three']
    tests = ['three']";

const TESTS: &str = "#[test] fn one() { assert_eq!(lists::one(), 1) }
    #[test] fn two() { assert_eq!(lists::two(), 2) }
    #[test] fn three() { assert_eq!(lists::three(), 3) }";

const TODO: &str = "todo!()";

fn library([one, two, three]: [&str; 3]) -> String {
    format!(
        "pub fn one() -> u8 {{ {one} }}
        pub fn two() -> u8 {{ {two} }}
        pub fn three() -> u8 {{ {three} }}
        pub fn helper(n: u8) -> u8 {{ if n > 1 {{ todo!() }} else {{ n }} }}"
    )
}

fn staged_course(stages: &str, bodies: [&str; 3]) -> Example {
    course(
        stages,
        &[("src/lib.rs", &library(bodies)), ("tests/a.rs", TESTS)],
    )
}

#[test]
fn reports_show_a_wrong_result_or_else_the_current_stage() {
    let example = staged_course(STAGES, ["1", "2", "3"]);
    let rows = [
        (
            ["0", TODO, TODO],
            "Stage 1 of 3. Count to one.",
            "spec/one failed",
        ),
        (
            ["1", TODO, TODO],
            "Stage 2 of 3. Count on.",
            "two (src/lib.rs:2)",
        ),
        // A dummy result in a later stage is no mistake yet.
        (["1", TODO, "0"], "Stage 2 of 3", "two (src/lib.rs:2)"),
        (
            ["1", "helper(2)", TODO],
            "Stage 2 of 3",
            "helper (src/lib.rs:4)",
        ),
    ];

    for (bodies, stage, step) in rows {
        let card = example.submit(&[("src/lib.rs", &library(bodies))]).0;
        assert_eq!(card["exercises"][0]["mark"], card["mark"]);
        example.write("", &[("card.json", &card.to_string())]);

        for command in [
            "report card.json",
            "explain card.json",
            "report card.json -f html",
        ] {
            let report = example.run(command).expect(0).stdout;
            assert_contains(&report, stage);
            assert_contains(&report, step);

            // The page has a table of all checks.
            let is_page = command.ends_with("html");
            assert!(is_page || !report.contains("three"), "{report}");
        }
    }
}

#[test]
fn replay_runs_the_failure_that_the_report_shows() {
    let example = staged_course(STAGES, ["1", "2", "3"]);
    let replay = |second_body| {
        let card = example
            .submit(&[("src/lib.rs", &library(["1", second_body, TODO]))])
            .0;
        example.write("", &[("card.json", &card.to_string())]);
        example.run("replay card.json student")
    };

    assert_contains(
        &replay("println!(\"my print\"); 0").expect(1).stdout,
        "my print",
    );
    assert_contains(&replay(TODO).expect(2).stderr, "nothing to replay");
}

#[test]
fn watch_names_the_stage_that_hangs_although_earlier_stages_run_last() {
    let names = Vec::from_iter((0..8).map(|number| format!("early{number}")));
    let test = |name| format!("#[test] fn {name}() {{ assert_eq!(lists::two(), 2) }}\n");
    let tests = String::from_iter(names.iter().map(test)) + TESTS;

    let stages = STAGES.replace("tests = ['two']", &format!("tests = {names:?}"));
    let example = course(
        &format!("limits.cpu_ms = 300\n{stages}"),
        &[
            ("src/lib.rs", &library(["1", "2", "3"])),
            ("tests/a.rs", &tests),
        ],
    );
    example.write(
        "work/lists",
        &[("src/lib.rs", &library(["1", "loop {}", TODO]))],
    );

    let mut watch = command();
    watch.args(["watch", "work", "--course", "course"]);
    watch.current_dir(example.path());
    Watcher::piped(watch).expect(&["Stage 2 of 3. Count on.", "timed out", "Waiting"]);
}

#[test]
fn verify_refuses_a_stage_that_needs_a_later_stage_or_has_an_unknown_name() {
    let stages = STAGES.replace("tests = ['three']", "tests = ['thre']");
    let example = staged_course(&stages, ["two() - 1", "2", "3"]);

    let output = example.run("verify --case stages").expect(1).stdout;
    assert_contains(&output, "only the stages up to 1 written");
    assert_contains(&output, "stage 3 lists `thre`");
    assert!(!output.contains("up to 2"), "{output}");
    assert_contains(&example.run("show lists").stdout, "Count on. Functions:");
}
