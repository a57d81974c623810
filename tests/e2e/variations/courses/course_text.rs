//! Work that follows a course text, and not the starter.

use super::{Example, MANIFEST, RUBRIC, course};
use crate::support::assert_contains;

const ANSWER: &str = "pub fn answer() -> u8 { 42 }\n";
const TEST: &str = "#[test] fn answers() { assert_eq!(lists::answer(), 42); }\n";

const COMPLETION: &str = "[completion]
text = '`twice` doubles a number.'
check = 'spec/is_declared'
declarations = '''
```rust
pub fn twice(n: u8) -> u8;
```'''";
const STUB: &str = "pub fn twice(n: u8) -> u8 { todo!() }";

fn with_completion() -> Example {
    let library = format!("{ANSWER}pub fn twice(n: u8) -> u8 {{ n * 2 }}");
    let tests = format!(
        "{TEST}#[test] fn doubles() {{ assert_eq!(lists::twice(2), 4); }}
        #[test] fn is_declared() {{ let _: fn(u8) -> u8 = lists::twice; }}"
    );
    let example = course(
        COMPLETION,
        &[("src/lib.rs", &library), ("tests/all.rs", &tests)],
    );

    let rubric = format!("{RUBRIC}weights = {{ 'spec/is_declared' = 0 }}");
    example.write("course", &[("rubrics/lists.toml", &rubric)]);
    example
}

#[test]
fn missing_completion_gives_a_range_and_the_declarations() {
    let example = with_completion();
    let with_stub = example
        .submit(&[("src/lib.rs", &format!("{ANSWER}{STUB}"))])
        .0;
    assert_eq!(with_stub["mark"], 50.0);
    assert_eq!(with_stub["provisional"], false);

    let without = example.submit(&[("src/lib.rs", ANSWER)]).0;
    assert_eq!(without["mark"], 50.0);
    assert_eq!(without["mark_at_most"], 100.0);

    for format in [
        "terminal",
        "markdown",
        "html",
        "gradescope",
        "classroom50",
        "github",
        "junit",
    ] {
        let command = format!("grade student --fail-under 60 --format {format}");
        let report = example.run(&command).expect(1).stdout;
        assert_contains(&report, "pub fn twice(n: u8)");
        assert_contains(&report, "Cause");
    }
}

#[test]
fn one_command_makes_the_lower_bound_final_for_a_class() {
    let example = with_completion();
    example.write(
        "in/ada/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", ANSWER)],
    );
    let grades = || std::fs::read_to_string(example.path().join("class/grades.csv")).unwrap();

    example.run("cohort in --output class").expect(0);
    assert_contains(&grades(), "provisional,50.00,100.00");
    assert_contains(&grades(), "--require-completions");

    example
        .run("rescore class --apply --require-completions")
        .expect(0);
    assert_contains(&grades(), "graded,50.00,,");

    example.run("cohort in --output class").expect(0);
    assert_contains(&grades(), "graded,50.00,,");
}

#[test]
fn own_crate_root_may_declare_the_entry_file_as_a_module() {
    let manifest = format!("{MANIFEST}[lib]\npath = 'src/named.rs'");
    let reference = [
        ("Cargo.toml", &*manifest),
        ("src/named.rs", ANSWER),
        ("tests/all.rs", TEST),
    ];
    let example = course("", &reference);
    let settings = "id = 'lists'\ntitle = 'Lists'\nsummary = 'Lists'\nentry = 'src/named.rs'";
    example.write("course", &[("exercises/lists/exercise.toml", settings)]);

    let module = format!("{ANSWER}pub use crate::named::answer as other;");
    for root in [
        "pub mod named;",
        "mod named; pub use named::*;",
        "pub mod named; pub use named::other; // end",
    ] {
        let graded = example.submit(&[("src/lib.rs", root), ("src/named.rs", &module)]);
        graded.assert_verdicts("answers=passed");
    }

    example.write("student/lists", &[("src/lib.rs", "pub fn add() {}")]);
    assert_contains(&example.run("grade student").stdout, "named;`");
}

#[test]
fn optional_network_needs_namespaces_only_for_work_with_sockets() {
    let settings = "network = 'loopback'\nnetwork_optional = true";
    let example = course(settings, &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)]);
    let arguments = "student --sandbox-without namespaces";

    example.write(
        "student/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", ANSWER)],
    );
    example.card(arguments).assert_verdicts("answers=passed");

    let listening =
        r#"pub fn answer() -> u8 { std::net::TcpListener::bind("127.0.0.1:0").unwrap(); 42 }"#;
    example.write("student/lists", &[("src/lib.rs", listening)]);
    for options in ["student", arguments] {
        let allowed = example.card(&format!("{options} --allow-host-loopback"));
        allowed.assert_verdicts("answers=passed");
    }

    // The cache now has a result from the host's network, which this grading must not reuse.
    let ungraded = example.run(&format!("grade {arguments}")).expect(70);
    assert_contains(&ungraded.stdout, "--allow-host-loopback");
}

#[test]
fn documentation_can_be_asked_of_functions_only() {
    let example = course("", &[("src/lib.rs", ANSWER), ("tests/all.rs", TEST)]);
    let penalties = "missing_docs = { each = 1, cap = 9 }\ndocs_of_functions_only = true";
    let rubric = format!("{RUBRIC}[penalties]\n{penalties}");
    example.write("course", &[("rubrics/lists.toml", &rubric)]);

    let items = "pub struct S { pub f: u8 } impl S { pub fn new() {} pub fn get(&self) {} }";
    let graded = example.submit(&[("src/lib.rs", &format!("{ANSWER}{items}"))]);
    assert_eq!(graded.0["mark"], 97.0);
}
