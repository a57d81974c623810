//! The marks that `rubric show` gives to samples.

use super::{Example, MANIFEST, course};
use crate::support::assert_contains;

const SETTINGS: &str = "[[requirement]]\nid = 'R1'\ntext = 'It halves.'
[[requirement]]\nid = 'R2'\ntext = 'It halves large numbers.'\nextension = true\n";

const TESTS: &str = "/// R1: zero.
#[test] fn zero() { assert_eq!(lists::half(0), 0) }
/// R1: even.
#[test] fn even() { assert_eq!(lists::half(8), 4) }
/// R1: odd.
#[test] fn odd() { assert_eq!(lists::half(1), 0) }
/// R2: large.
#[test] fn large() { assert_eq!(lists::half(1001), 500) }";

const RULES: &str = "scale = 20\nround_to = 0.5\npass_mark = '10/20'\n";

const RUBRIC: &str = "exercise = 'lists'\ncritical = ['spec/even']\ncritical_cap = '12/20'
[[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = 100\nchecks = ['*']\n";

/// The name, the body of `half`, and the rest of the expected.toml of each sample.
const SAMPLES: [(&str, &str, &str); 4] = [
    ("right", "n / 2", "extensions = false\n[verdicts]"),
    (
        "rounds-up",
        "n.div_ceil(2)",
        "[verdicts]\n'spec/odd' = 'failed'\n'spec/large' = 'failed'",
    ),
    (
        "hollow",
        "n * 0",
        "[verdicts]\n'spec/even' = 'failed'\n'spec/large' = 'failed'",
    ),
    ("broken", "m", "[verdicts]\ndefault = 'not_compiled'"),
];

fn course_with_samples() -> Example {
    let library = |body: &str| format!("pub fn half(n: u32) -> u32 {{ {body} }}");
    let reference = library("n / 2");
    let example = course(
        SETTINGS,
        &[("src/lib.rs", &reference), ("tests/half.rs", TESTS)],
    );
    example.write(
        "course/rubrics",
        &[("course.toml", RULES), ("lists.toml", RUBRIC)],
    );

    for (name, body, verdicts) in SAMPLES {
        let expected = format!("about = 'returns {body}'\n{verdicts}");
        example.write(
            &format!("course/tests/submissions/lists/{name}"),
            &[
                ("Cargo.toml", MANIFEST),
                ("src/lib.rs", &library(body)),
                ("expected.toml", &expected),
            ],
        );
    }
    example
}

/// Runs `rubric show` with `options`, and checks each sample's mark against `grade`. Returns the
/// lines about the samples, with single spaces.
fn show_and_compare(example: &Example, options: &str) -> Vec<String> {
    let shown = example.run(&format!("rubric show lists {options}"));
    let shown = shown.expect(0).stdout;
    let (_, table) = shown.split_once("without penalties:\n").expect("a table");

    let mut lines = Vec::new();
    for line in table.lines() {
        let words = Vec::from_iter(line.split_whitespace());
        if let [mark, name, "returns", ..] = words[..] {
            let folder = format!("course/tests/submissions/lists/{name}");
            let report = example.run(&format!("grade {folder} lists {options}"));
            assert_contains(&report.expect(0).stdout, &format!("Mark {mark} / 20"));
        }
        lines.push(words.join(" "));
    }
    lines
}

#[test]
fn samples_get_the_marks_of_grade() {
    let example = course_with_samples();
    assert_eq!(
        show_and_compare(&example, "--lang en"),
        [
            "20.00 right returns n / 2",
            "13.50 rounds-up returns n.div_ceil(2)",
            "8.00 hollow returns n * 0 (capped)",
            "Left out: broken does not compile",
        ]
    );

    let rules = format!("extensions = true\n{RULES}");
    let rubric = format!("{RUBRIC}weights = {{ 'spec/odd' = 7 }}\n");
    example.write(
        "edited",
        &[("course.toml", &rules), ("lists.toml", &rubric)],
    );
    assert_eq!(
        show_and_compare(&example, "--rubrics edited"),
        [
            "9.50 hollow returns n * 0 (capped)",
            "4.00 rounds-up returns n.div_ceil(2)",
            "Left out: broken does not compile",
            "Left out: right has no verdict for `spec/large`",
        ]
    );
}
