//! A problem package is judged as in a contest.

use super::Example;
use super::adoption::assert_has;
use crate::support::{run, scratch};

const SOLUTION: &str = r#"fn main() {
    assert!(!cfg!(debug_assertions));
    let n: u32 = std::io::read_to_string(std::io::stdin()).unwrap().trim().parse().unwrap();
    println!("{}", (2..n).rfind(|d| n % d == 0).unwrap());
}"#;

const CHECKS: &str = "fn accept(input: &str, output: &str, expected: &str) -> bool {
    let n: u32 = input.trim().parse().unwrap();
    output.trim().parse().is_ok_and(|d: u32| 1 < d && d < n && n % d == 0)
}";

#[test]
fn package_with_a_validator_is_adopted_by_following_the_advice() {
    let example = Example(scratch());
    let files = [
        ("problem.yaml", "validation: custom\nvalidator_flags: own"),
        ("data/sample/1.in", "15"),
        ("data/sample/1.ans", "3"),
        ("data/secret/1.in", "77"),
        ("data/secret/1.ans", "7"),
        ("submissions/accepted/a.rs", SOLUTION),
        ("submissions/accepted/b.rs", "fn main() {}"),
        ("checks.rs", CHECKS),
    ];
    example.write("problems/lists", &files);

    let adoption = run(example.path(), "new course course --solutions problems");

    let lines = [
        "the time limit is",
        "b.rs` does not pass",
        "lazy work gets 50 %",
    ];
    assert_has(&adoption.expect(0).stdout, &lines);

    // This submission's manifest has no profile.
    assert_eq!(
        example.submit(&[("src/main.rs", SOLUTION)]).0["mark"],
        100.0
    );

    let endless = r#"fn main() { loop { print!("{}", "Again?\n".repeat(9999)) } }"#;
    let graded = example.submit(&[("src/main.rs", endless)]);
    assert_eq!(graded.checks()["case/sample::1"].0, "exhausted");
    assert_has(&graded.0.to_string(), &["Again?"]);
}
