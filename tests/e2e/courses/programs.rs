//! Programs that are graded on a folder of cases.

use std::fs;
use std::path::Path;

use super::handouts::handout_command;
use super::{Example, Graded, MANIFEST, course};
use crate::support::{command, finish, scratch};

/// Prints the sum of the numbers on each line, times its argument.
const SUMS: &str = r#"
fn main() -> std::process::ExitCode {
    let factor: i64 = std::env::args().nth(1).map_or(1, |word| word.parse().unwrap());
    for line in std::io::stdin().lines() {
        let numbers: Result<Vec<i64>, _> = line.unwrap().split(' ').map(str::parse).collect();
        let Ok(numbers) = numbers else { return 2.into() };
        println!("{}", factor * numbers.iter().sum::<i64>());
    }
    0.into()
}"#;

/// The input of the secret case, and the reference's answer to it.
const SECRETS: [&str; 2] = ["70001 70002", "140003"];

const CASES: [(&str, &str); 7] = [
    ("two.stdin", "1 2\n3 4\n"),
    ("two.stdout", "3\r\n7"),
    ("scaled.in", "1 2\n"),
    ("scaled.toml", "args = ['10']"),
    ("invalid.stdin", "x\n"),
    ("secret/large.stdin", SECRETS[0]),
    ("README.md", "Notes"),
];

#[track_caller]
fn assert_no_secret(text: &str) {
    assert!(
        !SECRETS.iter().any(|secret| text.contains(secret)),
        "{text}"
    );
}

/// Returns the text of the files below `folder`.
fn read_all(folder: &Path) -> String {
    let mut text = String::new();
    for entry in fs::read_dir(folder).expect("it is a folder") {
        let path = entry.expect("it can be listed").path();
        if path.is_dir() {
            text += &read_all(&path);
        } else {
            text += &fs::read_to_string(path).unwrap_or_default();
        }
    }
    text
}

fn sums_course(settings: &str) -> Example {
    let course = course(settings, &[("src/main.rs", SUMS)]);
    course.write("course/exercises/lists/cases", &CASES);
    course
}

#[test]
fn failed_case_shows_input_diff_and_standard_error_unless_it_is_secret() {
    let course = sums_course("");
    let wrong = r#"fn main() {
        for line in std::io::stdin().lines().map(Result::unwrap) {
            eprintln!("read {line}");
            if line == "x" { std::process::exit(2) }
            println!("3 ");
        }
    }"#;

    let graded = course.submit(&[("src/main.rs", wrong)]);

    graded.assert_verdicts(
        "case/two=failed case/scaled=failed case/invalid=passed case/secret::large=failed",
    );
    assert_eq!(graded.0["mark"], 25.0, "`exit` has no penalty");
    assert_eq!(graded.check("case/two")["trust"], "outside");
    assert_eq!(graded.detail("case/two"), "the output differs in line 2");
    assert_no_secret(&graded.0.to_string());
    for format in ["markdown", "html", "junit"] {
        let arguments = format!("grade student --format {format}");
        let report = course.run(&arguments).stdout;
        for part in ["1 2\n3 4", " 3\n-7\n+3", "read 3 4"] {
            assert!(report.contains(part), "{format}: {report}");
        }
        assert_no_secret(&report);
    }

    // Neither the cached results nor the reference's answers outlive an edit of the cases.
    let edits = [
        ("two.stdin", "1 2"),
        ("two.stdout", "3"),
        ("scaled.toml", ""),
    ];
    course.write("course/exercises/lists/cases", &edits);
    course.submit(&[("src/main.rs", wrong)]).assert_verdicts(
        "case/two=passed case/scaled=passed case/invalid=passed case/secret::large=failed",
    );
}

#[test]
fn limits_panics_and_statuses_are_verdicts() {
    let reference = r#"fn main() -> Result<(), String> {
        let name = std::env::args().nth(1).unwrap();
        if name == "looks" { println!("given") }
        if name == "todo" || name == "status" { return Err(name) }
        Ok(())
    }"#;
    let student = r#"fn main() {
        match std::env::args().nth(1).unwrap().as_str() {
            "loops" => loop {},
            "floods" => print!("{}", " ".repeat(1 << 20)),
            "hoards" => println!("{}", vec![1_u8; 1 << 30].len()),
            "todo" => todo!(),
            "looks" => for entry in std::fs::read_dir(".").unwrap().map(Result::unwrap) {
                if entry.file_name() != "Cargo.toml" && entry.file_name() != "src" {
                    print!("{}", std::fs::read_to_string(entry.path()).unwrap());
                }
            },
            _ => std::fs::write("left", "over").unwrap(),
        }
    }"#;
    let course = course("limits.cpu_ms = 300", &[("src/main.rs", reference)]);
    let folder = "course/exercises/lists/cases";
    for name in ["loops", "floods", "hoards", "status", "leaves", "looks"] {
        course.write(
            folder,
            &[(&format!("{name}.toml"), &format!("args = '{name}'"))],
        );
    }
    let todo = "args = 'todo'\nstatus = 'failed'";
    course.write(folder, &[("todo.toml", todo), ("looks.in/data", "given")]);

    let graded = course.submit(&[("src/main.rs", student)]);

    graded.assert_verdicts(
        "case/loops=timed_out case/floods=exhausted case/hoards=exhausted case/todo=failed \
         case/status=failed case/leaves=passed case/looks=passed",
    );
    assert!(
        graded
            .detail("case/status")
            .ends_with("status 0 instead of 1")
    );
    assert!(graded.detail("case/todo").ends_with("(src/main.rs:6)"));
    let stderr = graded.check("case/todo")["printed"].to_string();
    assert!(
        stderr.contains("'main' panicked at src/main.rs:6"),
        "{stderr}"
    );
}

#[test]
fn reference_without_a_reliable_answer_gives_no_mark() {
    let reference = r#"fn main() {
        assert!(std::env::args().len() == 1, "no arguments");
        println!("{:?}", (0..30).collect::<std::collections::HashSet<_>>());
    }"#;
    let course = course("", &[("src/main.rs", reference)]);
    let cases = [("secret/order.stdin", ""), ("panics.toml", "args = 'x'")];
    course.write("course/exercises/lists/cases", &cases);
    course.write("student/lists", &[("src/main.rs", "fn main() {}")]);

    let stderr = course.run("grade student").expect(3).stderr;

    assert!(stderr.contains("output varies"), "{stderr}");
    assert!(stderr.contains("panicked: no arguments"), "{stderr}");
}

#[test]
fn order_of_a_hash_map_is_the_same_in_every_grading() {
    let course = sums_course("");
    let student = r#"fn main() {
        println!("{:?}", (0..30).collect::<std::collections::HashSet<_>>());
    }"#;

    let graded = course.submit(&[("src/main.rs", student)]);

    let actual = |id| &graded.check(id)["transcript"]["actual"];
    assert!(actual("case/two").is_string());
    assert_eq!(actual("case/two"), actual("case/scaled"));
}

#[test]
#[ignore = "writes a handout"]
fn program_without_tests_is_adopted_verified_and_published() {
    let example = Example(scratch());
    let starter = "fn main() {}";
    example.write(
        "s/lists",
        &[("Cargo.toml", MANIFEST), ("src/main.rs", starter)],
    );
    example.write("s/lists/cases", &CASES[..2]);
    example.write(
        "r/lists",
        &[("Cargo.toml", MANIFEST), ("src/main.rs", SUMS)],
    );
    example.write("r/lists/cases", &CASES[2..]);

    let mut adopt = command();
    adopt.current_dir(example.path());
    adopt.args("new course course --starters s --solutions r".split(' '));
    let summary = finish(adopt).expect(0).stdout;
    assert!(summary.contains("(with 4 cases, 1 secret)"), "{summary}");
    let verified = example.run("verify").expect(0).stdout;
    assert!(verified.contains("lists valid: 4 checks"), "{verified}");

    example.run("init student").expect(0);
    let published = example.path().join("student/lists/cases/scaled.stdout");
    assert_eq!(fs::read_to_string(published).expect("it exists"), "30\n");
    assert_no_secret(&read_all(&example.path().join("student")));

    example.run("handout out").expect(0);
    assert_no_secret(&read_all(&example.path().join("out/course")));
    example.write("student/lists", &[("src/main.rs", SUMS)]);
    let card = finish(handout_command(
        &example,
        "out",
        "grade student --format json",
    ))
    .expect(0);
    Graded(card.json()).assert_verdicts("case/two=passed case/scaled=passed case/invalid=passed");

    example.write(
        "course/templates/lists",
        &[("data/large.stdin", SECRETS[0])],
    );
    let refusal = example.run("init other").expect(3).stderr;
    assert!(refusal.contains("the file is secret"), "{refusal}");
}
