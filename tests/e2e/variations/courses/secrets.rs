//! The sources of secret tests reach no starter, handout, submission or student's report.

use std::fs;
use std::process::Command;

use super::handouts::{handout_command, search, student};
use super::{Example, Graded, course};
use crate::support::{assert_contains, finish, names};

/// Occurs in the code, strings, comments and data of the secret tests, and nowhere else.
const SENTINEL: &str = "secret_sentinel";

/// Lists the test sources that the process can read, in and near its folder and its program's.
const LIBRARY: &str = r#"
use std::path::Path;

pub fn readable() -> Vec<String> {
    let mut found = Vec::new();
    for start in [std::env::current_dir().unwrap(), std::env::args().next().unwrap().into()] {
        for folder in start.ancestors() {
            for root in ["", "public", "secret", "run", "run-secret"] {
                walk(&folder.join(root).join("tests"), &mut found);
            }
        }
    }
    walk(Path::new("COURSE/reference/lists/tests"), &mut found);
    found.sort();
    found.dedup();
    found
}

fn walk(folder: &Path, found: &mut Vec<String>) {
    for entry in folder.read_dir().into_iter().flatten().flatten() {
        if std::fs::read_to_string(entry.path()).is_ok() {
            found.push(entry.file_name().into_string().unwrap());
        }
    }
}
"#;

const PUBLIC: &str = r#"
#[test]
fn public_reads() { assert_eq!(lists::readable(), ["basic.rs"]); }
#[test]
fn first() { assert_eq!(lists::first(&[]), None); }
"#;

const SECRET: &str = r#"
#[test]
fn secret_reads() { assert_eq!(lists::readable(), ["basic.rs", "expected.txt"]); }
/// secret_sentinel
#[test]
fn compares() {
    let data = std::fs::read_to_string("tests/expected.txt").unwrap();
    println!("secret_sentinel {data}");
    assert_eq!(lists::first(&[data.len()]), Some("secret_sentinel data".len()), "secret_sentinel");
}
#[test]
fn counts() { assert_eq!(lists::count(&[1]).secret_sentinel(), 1); }
trait HasSentinel { fn secret_sentinel(self) -> usize; }
impl HasSentinel for usize { fn secret_sentinel(self) -> usize { self } }
"#;

const SOLUTION: &str = "pub fn first(values: &[usize]) -> Option<usize> { values.first().copied() }
pub fn count(values: &[usize]) -> usize { values.len() }\n";

/// Fails `compares`, and has a type with which `counts` does not compile.
const MISTAKES: &str =
    "pub fn first(_: &[usize]) -> Option<usize> { None }\npub fn count(_: &[usize]) -> u8 { 0 }\n";

const ALL_VERDICTS: &str =
    "public_reads=passed first=passed secret_reads=passed compares=failed counts=not_compiled";

/// Returns the course, with a faulty submission in `student/`.
fn example() -> Example {
    let example = course(
        "allows = ['std::fs', 'std::env']\n[tests]\nsecret = ['tests/more.rs', 'tests/expected.txt']\n",
        &[
            ("src/lib.rs", ""),
            ("tests/basic.rs", PUBLIC),
            ("tests/more.rs", SECRET),
            ("tests/expected.txt", "secret_sentinel data"),
        ],
    );
    let library = LIBRARY.replace(
        "COURSE",
        &example.path().join("course").display().to_string(),
    );
    example.write(
        "course/reference/lists",
        &[("src/lib.rs", &(library.clone() + SOLUTION))],
    );
    example.write("student/lists", &[("src/lib.rs", &(library + MISTAKES))]);
    example
}

#[test]
#[ignore = "slow"]
fn only_output_for_the_staff_quotes_a_secret_test() {
    let example = example();
    let formats = [
        "terminal",
        "json",
        "markdown",
        "html",
        "junit",
        "github",
        "gradescope",
    ];
    let reports = formats
        .map(|format| format!("--report {format}=out/{format}"))
        .join(" ");
    example.write("out", &[("printed", "")]);
    let graded = example.run(&format!("grade student --format json {reports}"));
    Graded(graded.clone().expect(0).json()).assert_verdicts(ALL_VERDICTS);
    crate::support::copy(
        &example.path().join("student"),
        &example.path().join("uploads/example"),
    );
    let mut printed = format!("{graded:?}");
    for (arguments, status) in [
        ("replay out/json student --check compares", 1),
        ("replay out/json student --check counts", 1),
        ("cohort uploads --output class", 0),
        ("init out/work", 0),
        ("show lists --checks", 0),
    ] {
        printed += &format!("{:?}", example.run(arguments).expect(status));
    }
    printed += &example.text("class/reports/example.html");
    printed += &example.text("class/grades.csv");

    let card = "class/scorecards/example.json";
    for (arguments, status) in [
        (format!("report {card} --format json"), 0),
        (
            format!("report {card} --format gradescope --audience instructor"),
            0,
        ),
        (
            format!("report {card} --format github --audience instructor"),
            0,
        ),
        (
            format!("replay {card} --check compares --audience student"),
            1,
        ),
    ] {
        printed += &example.run(&arguments).expect(status).stdout;
    }

    for for_staff in [
        format!("explain {card} compares"),
        format!("explain {card} counts"),
        format!("replay {card} --check compares"),
        "replay out/json student --check compares --audience instructor".to_owned(),
    ] {
        assert_contains(&example.run(&for_staff).stdout, SENTINEL);
    }

    example.write("out", &[("printed", &printed)]);
    assert_eq!(search(&example, "out", SENTINEL), "");
    assert!(
        printed.contains("this test is secret") && printed.contains("3 secret tests"),
        "{printed}"
    );
    assert_eq!(
        names(&example.path().join("out/work/lists/tests")),
        ["basic.rs"]
    );
}

#[test]
#[ignore = "packs and searches two handouts"]
fn only_the_gradescope_archive_has_the_secret_tests() {
    let example = example();
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "handout", "secret_reads"), "");
    let graded = Graded(
        student(&example, "grade student --format json")
            .expect(0)
            .json(),
    );
    graded.assert_verdicts("public_reads=passed first=passed");
    assert!(
        graded.0["notes"]
            .to_string()
            .contains("leaves out the secret tests of lists")
    );
    let shown = student(&example, "show lists").expect(0).stdout;
    assert_eq!(
        shown.matches("also counts 3 secret tests").count(),
        1,
        "{shown}"
    );

    example.run("handout private --gradescope").expect(0);
    let private = example.path().join("private");
    let mut archive =
        zip::ZipArchive::new(fs::File::open(private.join("autograder.zip")).unwrap()).unwrap();
    archive.extract(&private).unwrap();
    let mut tar = Command::new("tar");
    tar.args(["xzf", "handout.tar.gz"]).current_dir(&private);
    finish(tar).expect(0);
    assert_eq!(
        search(&example, "private/moulinette-handout", SENTINEL)
            .lines()
            .count(),
        2
    );
    let grade = handout_command(
        &example,
        "private/moulinette-handout",
        "grade student --format json",
    );
    let graded = Graded(finish(grade).expect(0).json());
    graded.assert_verdicts(ALL_VERDICTS);
    assert!(!graded.0.to_string().contains(SENTINEL));
}

#[test]
fn a_handout_of_only_secret_tests_checks_compilation() {
    let test = "#[test]\nfn secret_sentinel() { assert_eq!(lists::count(&[]), 0); }\n";
    let files = [("src/lib.rs", SOLUTION), ("tests/all.rs", test)];
    let example = course("[tests]\nsecret = ['tests']\n", &files);
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    student(&example, "init work").expect(0);
    let graded = Graded(
        student(&example, "grade work --format json")
            .expect(0)
            .json(),
    );
    graded.assert_verdicts("compiles=passed");
    assert!(graded.0["notes"].to_string().contains("secret tests"));
}

#[test]
fn a_student_gets_neither_the_seed_nor_a_time() {
    const SEED: &str = "9753186420975318642";
    let program = "fn main() { println!(\"hello\") }";
    let example = course(
        "",
        &[
            ("src/main.rs", program),
            ("src/lib.rs", "pub fn greet() {}"),
            ("tests/greet.rs", "#[test] fn greets() { lists::greet() }"),
        ],
    );
    let cases = [
        ("greets.stdout", "hello\n"),
        ("secret/named.stdin", "Ada\n"),
    ];
    example.write("course/exercises/lists/cases", &cases);

    let library = "pub fn greet() { panic!(\"{:?}\", std::env::var(\"PROPTEST_RNG_SEED\")) }";
    let program = "fn main() { eprintln!(\"{:?}\", std::env::var(\"MOULINETTE_SEED\")) }";
    example.submit(&[("src/lib.rs", library), ("src/main.rs", program)]);
    let instructor = example.card(&format!("student --seed {SEED} --audience instructor"));
    assert_eq!(instructor.0["seed"].to_string(), SEED);
    assert!(instructor.0["timing"]["wall_ms"].as_f64().unwrap() > 0.0);

    example.write("", &[("card.json", &instructor.0.to_string())]);
    let report = |format: &str| {
        let arguments = format!("report card.json --format {format}");
        crate::support::run(example.path(), &arguments).expect(0)
    };
    let card = report("json");
    let student = Graded(card.json());
    for check in ["spec/greets", "case/greets"] {
        assert!(student.check(check).to_string().contains("Ok("));
    }
    assert!(!card.stdout.contains(SEED));

    let timing = &card.json()["timing"];
    assert_eq!(timing["wall_ms"], 0.0);
    assert_eq!(timing["stages_ms"], serde_json::json!({}));
    assert_eq!(timing["exercises"], serde_json::json!({}));

    let junit = report("junit").stdout;
    assert_eq!(
        junit.matches("time=\"").count(),
        junit.matches("time=\"0.000\"").count()
    );
}
