//! Work that draws random numbers gets the same draws in every grading with one seed.

use std::collections::BTreeSet;

use super::{Example, Graded, MANIFEST, course};

const CRATES: &str = "[dependencies]
rand = '0.10'
rand-8 = { package = 'rand', version = '0.8' }
rand-9 = { package = 'rand', version = '0.9' }
uuid = { version = '1', features = ['v4'] }
";

const TESTS: &str = "#[test] fn first() { lists::answer(); }
#[test] fn second() { lists::answer(); }
#[test] fn started_programs_differ() {
    let run = || std::process::Command::new(env!(\"CARGO_BIN_EXE_lists\")).output().unwrap();
    assert_ne!(run().stdout, run().stdout);
}";

const CHECKS: &str = "/// R1: it answers.
#[check(number = 0..1)]
fn one_answer(number: u8) -> u8 { lists::answer() + number }

/// R1: it answers again.
#[check(number = 0..1)]
fn another_answer(number: u8) -> u8 { lists::answer() + number }
";

/// Fails every check with a message that has the process's first draw from each crate.
const DRAWS: &str = r#"static DRAWS: std::sync::LazyLock<String> = std::sync::LazyLock::new(|| {
    let numbers: [u64; 3] = [rand::random(), rand_8::random(), rand_9::random()];
    let id = uuid::Uuid::new_v4().as_u64_pair().0;
    format!("drew<{} {} {} {id}>", numbers[0], numbers[1], numbers[2])
});
pub fn draws() -> &'static str { &DRAWS }
pub fn answer() -> u8 { panic!("{}", draws()) }
"#;

const DRAWING_CHECKS: [&str; 5] = [
    "spec/first",
    "spec/second",
    "case/prints",
    "hidden/one_answer",
    "hidden/another_answer",
];

fn example() -> Example {
    let reference = [
        ("src/lib.rs", "pub fn answer() -> u8 { 42 }"),
        (
            "src/main.rs",
            "fn main() { if std::env::args().len() == 1 { println!(\"{}\", std::process::id()) } }",
        ),
        ("tests/all.rs", TESTS),
    ];
    let example = course(
        "allows = ['std::process']\n[[requirement]]\nid = 'R1'\ntext = 'It answers.'\n",
        &reference,
    );

    let files = [
        ("templates/general-crates/Cargo.toml", CRATES),
        ("exercises/lists/checks.rs", CHECKS),
        ("exercises/lists/cases/prints.toml", "args = ['quiet']\n"),
        ("exercises/lists/cases/prints.stdout", ""),
    ];
    example.write("course", &files);

    let manifest = format!("{MANIFEST}{CRATES}");
    let work = [
        ("Cargo.toml", manifest.as_str()),
        ("src/lib.rs", DRAWS),
        (
            "src/main.rs",
            "fn main() { println!(\"{}\", lists::draws()) }",
        ),
    ];
    example.write("student/lists", &work);
    example
}

/// Returns the numbers that the failures of all [`DRAWING_CHECKS`] show.
fn draws(graded: &Graded) -> Vec<String> {
    let mut numbers = Vec::new();
    for id in DRAWING_CHECKS {
        let check = graded.check(id).to_string();
        let (_, rest) = check.split_once("drew<").expect(&check);
        let (drawn, _) = rest.split_once('>').expect(&check);
        numbers.extend(drawn.split(' ').map(str::to_owned));
    }
    numbers
}

#[test]
fn draws_depend_only_on_the_seed_and_differ_between_processes() {
    let example = example();
    let grade = |seed| {
        example.card(&format!(
            "student --no-cache --audience instructor --seed {seed}"
        ))
    };

    let graded = grade(0);
    assert_eq!(graded.checks()["started_programs_differ"].0, "passed");
    assert_eq!(draws(&graded), draws(&grade(0)));

    let all = [draws(&graded), draws(&grade(1))].concat();
    assert_eq!(BTreeSet::from_iter(all).len(), 2 * 4 * DRAWING_CHECKS.len());
}
