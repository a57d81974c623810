//! Tests of adding test code to a file.

use super::*;
use moulinette_submission::cfg::host_triple;

fn merge(own: &str, given: &str, is_starter: bool) -> String {
    let rules = TestMerge {
        cfg: Cfg::new(&host_triple(), &[], true),
        is_test_file: false,
        is_starter,
    };
    rules.apply(own, given)
}

const OWN: &str = "fn work() { 1 }

#[cfg(test)]
mod tests {
    use super::a;
    #[test]
    fn old() { one() }
    #[test]
    fn mine() {}
}
";

const GIVEN: &str = "fn work() { todo!() }
fn other() {}
#[cfg(test)]
mod tests {
    use super::{a, b};
    #[test]
    fn old() { two() }
    #[test]
    fn new() {}
}";

#[test]
fn edited_file_only_gains_the_missing_tests() {
    let expected = OWN
        .replace("use super::a;", "use super::b;\n    use super::a;")
        .replace("mine() {}\n", "mine() {}\n\n    #[test]\n    fn new() {}\n");

    assert_eq!(merge(OWN, GIVEN, false), expected);
    assert_eq!(merge(&expected, GIVEN, false), expected);
}

#[test]
fn outdated_tests_of_a_starter_are_replaced() {
    let merged = merge(OWN, GIVEN, true);

    assert_eq!(merged, merge(OWN, GIVEN, false).replace("one()", "two()"));
}

#[test]
fn outdated_imports_of_a_starter_are_replaced() {
    let own = "#[cfg(test)] mod tests { use std::sync::{Arc, mpsc}; }";
    let given = "#[cfg(test)] mod tests { use tokio::sync::mpsc; }";

    let expected = "#[cfg(test)] mod tests { use tokio::sync::mpsc;\n    use std::sync::Arc; }";
    assert_eq!(merge(own, given, true), expected);
    assert_eq!(merge(own, given, false), own);
}

#[test]
fn a_syntax_error_in_a_test_is_left_to_the_student() {
    let broken = "#[test] fn t() { let = 1; }";

    assert_eq!(merge(broken, "#[test] fn t() { let _ = 1; }", true), broken);
}

#[test]
fn macro_calls_are_not_duplicated() {
    let with = |call: &str| format!("#[cfg(test)] mod tests {{ cases! {{ {call} }} }}");

    assert_eq!(merge(&with("a"), &with("a b"), true), with("a b"));
    assert_eq!(merge(&with("a"), &with("a b"), false), with("a"));
}

#[test]
fn tests_are_added_after_comments_and_into_inline_modules() {
    let test = "#[test] fn t() {}";
    let nested = format!("mod a {{ {test} }}");

    assert_eq!(merge("// to do", test, true), format!("// to do\n{test}\n"));
    assert_eq!(merge("", &nested, true), format!("{nested}\n"));
    assert_eq!(merge("", &nested, false), "");
    assert_eq!(
        merge("pub mod a {}", &nested, true),
        format!("pub mod a {{\n    {test}\n}}")
    );
}

#[test]
fn tests_are_replaced_and_the_other_code_stays() {
    let starter = "use a::B;\nfn double() { todo!() }\n#[test] fn old() {}\nimpl A { fn a() {} }\n\
        mod tests { /* #[test] fn t() {} */ }\n";
    let tests = format!(
        "use a::{{B, C}}; {PLACEHOLDER} mod tests {{ #[test] fn t() {{}} }} impl A {{fn a() {{}} fn b() {{}} }}"
    );

    let replaced = replace_tests(starter, &tests);

    let expected = "use a::C;\nuse a::B;\nfn double() { todo!() }\n\nimpl A { fn a() {} }\n\
        mod tests { #[test] fn t() {} }\n\nimpl A { fn b() {} }\n";
    assert_eq!(replaced, expected);
    assert_eq!(replace_tests(&replaced, &tests), replaced);
}
