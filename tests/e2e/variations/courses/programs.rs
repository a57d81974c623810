//! Programs that are graded on a folder of cases.

use std::fs;
use std::path::Path;

use super::handouts::handout_command;
use super::{Example, Graded, MANIFEST, course};
use crate::support::{assert_contains, command, finish, run, scratch};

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

    assert!(stderr.contains("this test is secret"), "{stderr}");
    assert!(stderr.contains("panicked: no arguments"), "{stderr}");

    let verified = format!("{:?}", course.run("verify lists"));
    assert!(verified.contains("output varies"), "{verified}");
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

/// Does what its first argument says. The words in capitals are replaced to make other programs.
const TOOLS: &str = r#"
use std::io::Write;

fn depth(n: u64) -> u64 {
    let frame = std::hint::black_box([1_u8; 1000]);
    if n == 0 { 0 } else { depth(n - 1) + u64::from(frame[0]) }
}

fn main() {
    let mut args = std::env::args();
    let name = args.next().unwrap();
    match args.next().unwrap().as_str() {
        "third" => println!("{:.DIGITS}", 1.0 / 3.0),
        "set" => std::collections::HashSet::from([1, 2, 3, 4, 5, LAST]).iter().for_each(|n| println!("{n}")),
        "prompt" => println!("PROMPT 7"),
        "factor" => println!("FACTOR"),
        "usage" => eprintln!("usage: {name} USAGE"),
        "copy" => {
            assert!(std::path::Path::new("empty").is_dir());
            std::fs::COPY(".hidden", "b.txt").unwrap();
        }
        "large" => {
            println!("{}", "7 ".repeat(200_000 + EXTRA));
            eprintln!("{}", "-".repeat(3 << 20));
        }
        "deep" => {
            let builder = std::thread::Builder::new().stack_size(1 << 30);
            builder.spawn(|| depth(50_000)).unwrap().join().unwrap();
            println!("{}", depth(50_000));
        }
        _ => {
            let text = std::fs::read("/dev/stdin").unwrap();
            for path in ["/dev/stdout", "/dev/stderr", "/dev/fd/1"] {
                std::fs::File::create(path).unwrap().write_all(&text).unwrap();
            }
        }
    }
}"#;

const IS_FACTOR: &str = r#"
fn is_factor(input: &str, output: &str, _expected: &str) -> Result<(), String> {
    let product = number(input);
    let factor = number(output);
    if factor > 1 && product % factor == 0 { Ok(()) } else { Err(format!("a factor of {product}")) }
}

fn number(text: &str) -> u32 {
    text.trim().parse().unwrap()
}"#;

/// Returns [`TOOLS`] with these `values` for its words in capitals.
fn tools(values: [&str; 7]) -> String {
    let words = [
        "DIGITS", "LAST", "PROMPT", "FACTOR", "USAGE", "COPY", "EXTRA",
    ];

    let mut program = TOOLS.to_owned();
    for (word, value) in words.iter().zip(values) {
        program = program.replace(word, value);
    }
    program
}

#[test]
fn each_comparison_accepts_other_right_outputs_and_no_wrong_ones() {
    let reference = tools(["6", "6", "Sum:", "2", "WORD", "copy", "0"]);
    let settings = "allows = ['std::fs']\ncases.compare = 'tokens'";
    let course = course(settings, &[("src/main.rs", &reference)]);
    course.write("course/exercises/lists", &[("checks.rs", IS_FACTOR)]);
    let cases = [
        ("third.toml", "args = 'third'\ntolerance = 1e-3"),
        ("set.toml", "args = 'set'\ncompare = 'unordered'"),
        ("prompt.toml", "args = 'prompt'\ncompare = 'pattern'"),
        ("prompt.stdout", "...\n[..]: 7"),
        ("factor.toml", "args = 'factor'\naccept = 'is_factor'"),
        ("factor.stdin", "6"),
        ("usage.toml", "args = 'usage'"),
        ("usage.stderr", "usage: lists WORD"),
        ("copy.toml", "args = 'copy'"),
        ("copy.in/.hidden", "text"),
        ("copy.in/empty/.keep", ""),
        ("copy.out/b.txt", "text"),
        ("large.toml", "args = 'large'"),
        ("deep.toml", "args = 'deep'"),
        ("devices.toml", "args = 'devices'"),
        ("devices.stdin", "a\n"),
        ("devices.stdout", "a a"),
    ];
    course.write("course/exercises/lists/cases", &cases);
    let submit = |values| course.submit(&[("src/main.rs", &tools(values))]);

    let right = submit(["4", "6", "Hello\\nTotal:", "3", " WORD", "rename", "0"]);
    assert_eq!(right.0["mark"], 100.0, "{}", right.0);

    let wrong = submit(["2", "7", "Sum", "4", "FILE", "soft_link", "1"]);
    wrong.assert_verdicts(
        "case/third=failed case/set=failed case/prompt=failed case/factor=failed \
         case/usage=failed case/copy=failed case/large=failed case/deep=passed case/devices=passed",
    );
    assert!(wrong.detail("case/factor").ends_with("a factor of 6"));
    assert_eq!(wrong.detail("case/copy"), "`b.txt` is missing");

    // A panic of `accept` is the author's fault.
    let unreadable = tools(["6", "6", "Sum:", "two", "WORD", "copy", "0"]);
    course.write("student/lists", &[("src/main.rs", &unreadable)]);
    let stderr = course.run("grade student").expect(3).stderr;
    assert!(stderr.contains("exercises/lists/checks.rs:9"), "{stderr}");
    assert!(stderr.contains("InvalidDigit"), "{stderr}");

    // The message of the panic could quote a secret case.
    let folder = course.path().join("course/exercises/lists/cases");
    fs::create_dir(folder.join("secret")).expect("the folder is new");
    for name in ["factor.toml", "factor.stdin"] {
        fs::rename(folder.join(name), folder.join("secret").join(name)).expect("it exists");
    }
    let stderr = course.run("grade student").expect(3).stderr;
    assert!(stderr.contains("exercises/lists/checks.rs:9"), "{stderr}");
    assert!(!stderr.contains("InvalidDigit"), "{stderr}");
}

/// Returns a course whose program prints a number, with a public and a secret case.
fn course_with_a_tolerance() -> Example {
    let program = [("src/main.rs", "fn main() { println!(\"1.0\"); }")];
    let course = course("cases.tolerance.absolute = 0.25", &program);

    let cases = [("one.stdout", "1.1"), ("secret/two.stdout", "0.9")];
    course.write("course/exercises/lists/cases", &cases);
    course.write("uploads/example-student/lists", &program);
    course
}

#[test]
fn statement_gives_the_tolerance() {
    let statement = course_with_a_tolerance().run("show lists").expect(0).stdout;

    assert!(statement.contains("0.25"), "{statement}");
}

#[test]
fn statement_and_public_cases_count_as_the_starter_in_marking() {
    let course = course_with_a_tolerance();
    course.run("cohort uploads --output class").expect(0);

    let json = fs::read(course.path().join("class/materials.json")).expect("it was written");
    let materials: serde_json::Value = serde_json::from_slice(&json).expect("it is JSON");
    let starter = &materials["starters"]["lists"];

    assert!(starter["STATEMENT.md"].is_array(), "{starter}");
    assert!(starter["cases/one.stdout"].is_array(), "{starter}");
    assert!(!starter.to_string().contains("secret"), "{starter}");
}

#[test]
fn optimised_program_is_judged_by_the_function_of_all_cases() {
    let largest_factor = r#"fn main() {
        assert!(!cfg!(debug_assertions));
        let n: u32 = std::io::read_to_string(std::io::stdin()).unwrap().parse().unwrap();
        println!("{}", (2..n).rfind(|d| n % d == 0).unwrap());
    }"#;
    let checks = "fn is_factor(input: &str, output: &str, _: &str) -> bool {
        let n: u32 = input.parse().unwrap();
        output.trim().parse().is_ok_and(|d: u32| 1 < d && d < n && n % d == 0)
    }";
    let program = [("src/main.rs", largest_factor)];
    let course = course("optimised = true\ncases.accept = 'is_factor'", &program);
    let files = [
        ("checks.rs", checks),
        ("cases/1.in", "15"),
        ("cases/1.ans", "3"),
    ];
    course.write("course/exercises/lists", &files);

    course.submit(&program).assert_verdicts("case/1=passed");

    let endless = r#"fn main() { loop { print!("{}", "Again?\n".repeat(9999)) } }"#;
    let graded = course.submit(&[("src/main.rs", endless)]);
    graded.assert_verdicts("case/1=exhausted");
    assert_contains(&graded.0.to_string(), "Again?");
}

#[test]
fn contest_package_is_refused_and_no_course_is_written() {
    let example = Example(scratch());
    let solution = [("Cargo.toml", MANIFEST), ("src/main.rs", SUMS)];
    example.write("kattis/sums", &[("problem.yaml", "")]);
    example.write("kattis/sums/submissions/accepted/lists", &solution);
    example.write("domjudge", &[("domjudge-problem.ini", "")]);

    example.write("mixed/lists", &solution);
    // A package in a crate's test data is not the reason for a refusal.
    example.write("mixed/lists/tests/data", &[("problem.yaml", "")]);
    let file = fs::File::create(example.path().join("mixed/sums.zip")).unwrap();
    let mut archive = zip::ZipWriter::new(file);
    let options = zip::write::SimpleFileOptions::default();
    archive.start_file("sums/problem.yaml", options).unwrap();
    archive.finish().unwrap();

    for (solutions, package) in [
        ("kattis", "kattis/sums"),
        ("domjudge", "domjudge"),
        ("mixed", "mixed/sums.zip"),
        ("mixed/sums.zip", "mixed/sums.zip"),
    ] {
        let arguments = format!("new course course --solutions {solutions}");
        let error = run(example.path(), &arguments).expect(2).stderr;

        assert_contains(&error, &format!("{package}` is a contest package"));
        assert!(!example.path().join("course").exists(), "{solutions}");
    }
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
    let answers = "the solution's output is expected in `case/scaled`, `case/secret::large`";
    assert!(summary.contains(answers), "{summary}");

    // The handout has no `checks.rs`, and must bring the function along.
    let accept = "fn is_right(_: &str, output: &str, _: &str) -> bool { output == \"3\\n7\\n\" }";
    let files = [
        ("checks.rs", accept),
        ("cases/two.toml", "accept = 'is_right'"),
    ];
    example.write("course/exercises/lists", &files);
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
