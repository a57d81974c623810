//! Students may arrange their package in any way that passes under cargo.

use super::{Files, MANIFEST, course};

const MAIN: &str = "fn main() { println!(\"{}\", double(2)); }\n";
const DOUBLE: &str = "pub fn double(n: u8) -> u8 { n * 2 }\n";
const TESTS: &str = "#[cfg(test)] mod tests {
    use super::*;
    #[test] fn doubles() { assert_eq!(double(3), 6); }
}\n";
const PROGRAM_TEST: &str = r#"#[test] fn prints() {
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_lists")).output().unwrap();
    assert_eq!(output.stdout, b"4\n");
}"#;

/// The `main` of a program whose logic is in its library.
const CALLER: &str = "fn main() { println!(\"{}\", lists::double(2)); }\n";

#[test]
fn program_may_have_a_library_and_any_path() {
    let whole = format!("{MAIN}{DOUBLE}{TESTS}");
    let course = course(
        "allows = ['std::process']",
        &[("src/main.rs", &whole), ("tests/cli.rs", PROGRAM_TEST)],
    );

    let own_targets = format!(
        "{MANIFEST}[lib]\nname = 'logic'\npath = 'code/logic.rs'\n\
         [[bin]]\nname = 'lists'\npath = 'app/run.rs'"
    );
    let uses_own_name = "const _: &str = env!(\"CARGO_BIN_NAME\");";
    let importer = format!("use logic::double;\n{uses_own_name}\n{MAIN}{TESTS}");
    let library_with_tests = format!("{DOUBLE}{TESTS}");
    let edited_tests = format!("{CALLER}{}", TESTS.replace("super::*", "lists::double"));
    let layouts: [Files<'_>; 3] = [
        &[
            ("Cargo.toml", &own_targets),
            ("code/logic.rs", DOUBLE),
            ("app/run.rs", &importer),
        ],
        &[
            ("src/lib.rs", &library_with_tests),
            ("src/bin/lists/main.rs", CALLER),
        ],
        &[("src/lib.rs", DOUBLE), ("src/main.rs", &edited_tests)],
    ];
    for files in layouts {
        course
            .submit(files)
            .assert_verdicts("prints=passed tests::doubles=passed");
    }

    let wrong = library_with_tests.replace("* 2", "+ 2");
    course
        .submit(&[("src/lib.rs", &wrong), ("src/main.rs", CALLER)])
        .assert_verdicts("prints=passed tests::doubles=failed");

    // Under cargo too, these tests do not see the function.
    let not_imported = format!("{CALLER}{TESTS}");
    course
        .submit(&[("src/lib.rs", DOUBLE), ("src/main.rs", &not_imported)])
        .assert_verdicts("prints=passed tests::doubles=not_compiled");

    let broken_library = course.submit(&[("src/lib.rs", "broken"), ("src/main.rs", &whole)]);
    assert_eq!(
        broken_library.0["exercises"][0]["errors"][0]["file"],
        "src/lib.rs"
    );
}

#[test]
fn unit_tests_work_with_the_modules_of_the_submission() {
    let course = course("", &[("src/lib.rs", &format!("{DOUBLE}{TESTS}"))]);
    let private_with_tests = format!("{}{TESTS}", DOUBLE.replace("pub ", ""));
    let layouts: [Files<'_>; 4] = [
        // The library uses a module that has the name of the course's tests.
        &[
            (
                "src/lib.rs",
                "mod tests; pub fn double(n: u8) -> u8 { tests::twice(n) }",
            ),
            (
                "src/tests.rs",
                "pub fn twice(n: u8) -> u8 { n + n } #[test] fn doubles() { panic!() }",
            ),
        ],
        &[(
            "src/lib.rs",
            "struct Two; mod tests { impl super::Two { pub fn get() -> u8 { 2 } } }
             pub fn double(n: u8) -> u8 { n * Two::get() }",
        )],
        // The tests have moved with a private function.
        &[
            ("src/lib.rs", "mod math;"),
            ("src/math/mod.rs", &private_with_tests),
        ],
        // Only the tests need an import.
        &[
            ("src/lib.rs", "pub mod math; #[cfg(test)] use math::double;"),
            ("src/math.rs", DOUBLE),
        ],
    ];
    for files in layouts {
        course
            .submit(files)
            .assert_verdicts("tests::doubles=passed");
    }

    // The submission's own test of that name proves nothing.
    let own_test = "pub mod tests { #[test] fn doubles() {} } pub fn double(n: u8) -> u8 { n }";
    course
        .submit(&[("src/lib.rs", own_test)])
        .assert_verdicts("tests::doubles=failed");
}
