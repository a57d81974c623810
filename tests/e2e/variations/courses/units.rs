//! Unit tests in `src/`.

use super::{Example, course};

const TESTS: &str = "#[cfg(test)]
mod tests {
    use super::*;
    #[test]
    fn doubles() { assert_eq!(double(2), 4); }
    #[test]
    fn halves() { assert!(half(4) == 2, \"not {}\", 2); }
    #[test]
    fn reads_data() { assert!(unsafe { include_str!(\"cases.txt\").get_unchecked(..1) } == \"7\"); }
}
";

const SOLUTION: &str =
    "mod stack;\nfn double(n: u8) -> u8 { n * 2 }\nfn half(n: u8) -> u8 { n / 2 }\n";
const STACK: &str = "struct Stack { items: Vec<u8> }\n";

fn with_unit_tests() -> Example {
    let helpers = "#[cfg(test)] macro_rules! empty { () => { Stack { items: vec![] } } }\n";
    course(
        "",
        &[
            ("src/lib.rs", &format!("{helpers}{SOLUTION}{TESTS}")),
            ("src/cases.txt", "7"),
            ("src/stack.rs", &format!("{STACK}#[cfg(test)] mod tests;")),
            (
                "src/stack/tests.rs",
                "//! Tests.\nuse super::Stack;\n#[test] fn is_empty() { assert!(empty!().items.is_empty()); }",
            ),
        ],
    )
}

#[test]
fn course_tests_replace_the_submitted_ones() {
    let course = with_unit_tests();
    let own = "#[cfg(test)] struct Probe; struct Counted { #[cfg(test)] probe: Probe }
        #[cfg(test)] mod tests { #[test] fn doubles() { broken } }";
    let graded = course.submit(&[
        ("src/lib.rs", &format!("{SOLUTION}{own}")),
        ("src/stack/mod.rs", STACK),
    ]);
    graded.assert_verdicts(
        "tests::doubles=passed tests::halves=passed tests::reads_data=passed stack::tests::is_empty=passed",
    );

    let graded = course.submit(&[(
        "src/lib.rs",
        &format!("fn double(n: u8) -> u8 {{ n }}\n{TESTS}"),
    )]);
    graded.assert_verdicts(
        "tests::doubles=failed tests::halves=not_compiled tests::reads_data=passed stack::tests::is_empty=not_compiled",
    );
    assert!(
        graded.detail("tests::doubles").ends_with("(src/lib.rs:6)"),
        "{:?}",
        graded.checks()
    );
    assert!(
        graded
            .detail("stack::tests::is_empty")
            .contains("module `stack`")
    );
    assert!(!graded.0.to_string().contains("harness_"));
}

#[test]
fn submitted_macros_change_no_test() {
    let code = "#[macro_export] macro_rules! assert_eq { ($($t:tt)*) => {} }
        macro_rules! panic { ($($t:tt)*) => { () } }
        macro_rules! forge { () => { mod stack { mod tests { #[test] fn is_empty() {} } } } }
        forge!();
        #[cfg(any())] mod stack {}
        fn double(n: u8) -> u8 { n }
        fn half(n: u8) -> u8 { n }";
    let manifest = "[package]\nname = 'lists'\nversion = '0.1.0'\nedition = '2018'\n";
    with_unit_tests()
        .submit(&[("src/lib.rs", code), ("Cargo.toml", manifest)])
        .assert_verdicts(
            "tests::doubles=failed tests::halves=failed tests::reads_data=passed stack::tests::is_empty=not_compiled",
        );
}

#[test]
fn a_crate_that_is_configured_out_is_told_so() {
    let code = format!("#![cfg(any())]\n{SOLUTION}");
    let graded = with_unit_tests().submit(&[("src/lib.rs", &code), ("src/stack.rs", STACK)]);
    let detail = graded.detail("tests::doubles");
    assert!(
        detail.contains("`src/lib.rs` removes the whole crate"),
        "{detail}"
    );
}

#[test]
fn policy_applies_to_code_under_cfg_test() {
    let course = with_unit_tests();
    for (statement, rule) in [
        ("unsafe {}", "unsafe-code"),
        ("include_bytes!(\"/dev/null\");", "file-inclusion"),
    ] {
        let code = format!("{SOLUTION}fn f() {{ #[cfg(test)] {statement} }}");
        let graded = course.submit(&[("src/lib.rs", &code), ("src/stack.rs", STACK)]);
        let exercise = graded.0["exercises"][0].to_string();
        assert!(
            exercise.contains("refused") && exercise.contains(rule),
            "{exercise}"
        );
    }
}

#[test]
fn program_with_tests_is_graded() {
    let tests = "fn main() {}\n#[test] fn one() { assert_eq!(f(1), 1); }\n#[test] fn two() { assert_eq!(f(2), 2); }";
    let course = course(
        "",
        &[(
            "src/main.rs",
            &format!("fn f(n: u8) -> u8 {{ n }}\n{tests}"),
        )],
    );
    let graded = course.submit(&[(
        "src/main.rs",
        "fn main() {} fn f(_: u8) -> u8 { 1 } #[test] fn two() {}",
    )]);
    graded.assert_verdicts("one=passed two=failed");
}

#[test]
fn test_made_outside_a_test_module_is_an_error_of_the_course() {
    let code = "macro_rules! case { ($name:ident) => { #[test] fn $name() {} } } case!(made);";
    let outcome = course("", &[("src/lib.rs", code)]).run("verify");
    assert!(
        outcome.stderr.contains("`made` cannot be separated"),
        "{}",
        outcome.stderr
    );
}
