//! A gate that has not judged the work is never met, and a new course's workflows can run.

use std::fs;
use std::process::Command;

use crate::courses::{Example, RUBRIC, course};
use crate::support::{assert_contains, cache, finish, run, scratch};

const RIGHT: &str = "pub fn half(n: u32) -> u32 { n / 2 }\n";
const WRONG: &str = "pub fn half(n: u32) -> u32 { n }\n";
const PUBLIC: &str = "#[test] fn even() { assert_eq!(lists::half(8), 4) }\n";
const SECRET: &str = "#[test] fn odd() { assert_eq!(lists::half(7), 3) }\n";

/// Returns a course with a public and a secret test, and the submissions `right` and `wrong`.
fn example(secret: &str) -> Example {
    let example = course(
        &format!("tests.secret = ['{secret}']"),
        &[
            ("src/lib.rs", RIGHT),
            ("tests/public.rs", PUBLIC),
            ("tests/secret.rs", SECRET),
        ],
    );
    example.write("right/lists", &[("src/lib.rs", RIGHT)]);
    example.write("wrong/lists", &[("src/lib.rs", WRONG)]);
    example
}

#[test]
fn withheld_results_meet_no_gate() {
    let example = example("tests/secret.rs");
    let rules = "pass_mark = 50\nhidden_results = 'after-due'\nlate.due = 2999-01-01T00:00:00Z";
    let rubric = format!("critical = ['spec/odd']\n{RUBRIC}weights = {{ 'spec/even' = 0 }}\n");
    example.write(
        "course/rubrics",
        &[("course.toml", rules), ("lists.toml", &rubric)],
    );

    // The status must not reveal the withheld results either.
    for work in ["right", "wrong"] {
        for gate in ["--fail-under 50", "--fail-on-critical"] {
            let outcome = example.run(&format!("grade {work} {gate}")).expect(70);
            assert_contains(&outcome.stdout, "no mark to judge");
        }
    }
    example.run("grade wrong -o card.json").expect(0);
    example.run("grade wrong --baseline card.json").expect(2);
    example
        .run("grade wrong --fail-under 50 --audience instructor")
        .expect(1);
}

#[test]
fn a_gate_needs_something_to_judge() {
    let example = example("tests/secret.rs");
    let outcome = example.run("grade wrong --fail-on-critical").expect(70);
    assert_contains(&outcome.stdout, "no critical check");
    example
        .run("grade right --fail-on-critical --fail-under 50")
        .expect(0);

    // A baseline in which nothing passed is replaced, so that the next run can compare.
    example.run("grade wrong -o card.json").expect(0);
    for (work, status) in [("right", 70), ("right", 0), ("wrong", 1)] {
        let command = format!("grade {work} --baseline card.json -o card.json");
        example.run(&command).expect(status);
    }

    example.write(
        "course/rubrics",
        &[("course.toml", "scale = 60\npass_mark = 0")],
    );
    for threshold in ["pass-mark", "0.001%", "50"] {
        example
            .run(&format!("grade wrong --fail-under {threshold}"))
            .expect(2);
    }
}

#[test]
#[ignore = "writes a handout"]
fn a_handout_that_only_compiles_the_work_meets_no_threshold() {
    let example = example("tests/public.rs', 'tests/secret.rs");
    example.run("handout handout").expect(0);

    let mut grade = Command::new(example.path().join("handout/bin/moulinette"));
    grade.args(["grade", "wrong", "--fail-under", "pass-mark"]);
    grade.current_dir(example.path());
    grade.env("MOULINETTE_CACHE", cache());
    assert_contains(&finish(grade).expect(70).stdout, "only checks that lists");
}

#[test]
fn a_new_course_keeps_its_line_ends_and_warns_of_unseen_workflows() {
    let place = scratch();
    let root = place.path();
    let warns = |command: &str| run(root, command).expect(0).stderr.contains("will not run");

    assert!(!warns("new course alone"));
    let attributes = fs::read_to_string(root.join("alone/.gitattributes")).unwrap();
    assert_contains(&attributes, "\n* -text\n");

    fs::create_dir_all(root.join("repository/.git")).unwrap();
    assert!(warns("new course repository/teaching/course"));
    assert!(warns(
        "init repository/template --course alone --ci github --handout-url https://example.org/h"
    ));
    assert!(!warns("new course repository/../beside"));
    assert!(!warns("new course repository"));
}
