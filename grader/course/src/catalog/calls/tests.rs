//! Tests of finding the functions that a check calls.

use super::*;

const LIBRARY: &str = "
    pub fn unique(values: &[u32]) -> Vec<u32> {}
    pub fn sum(values: &[u32]) -> u32 {}
    pub fn parse(text: &str) -> Option<Stack> {}
    pub struct Stack;
    impl Stack {
        pub fn new() -> Self {}
        pub fn push(&mut self, value: u32) {}
        pub fn len(&self) -> usize { 0 }
    }
    impl Display for Stack { fn fmt(&self) {} }
    impl PartialEq for Stack { fn eq(&self) {} }
    impl Index<usize> for Stack { fn index(&self) {} }
    impl IntoIterator for &Stack { fn into_iter(self) {} }
    pub fn mean(values: &[u32]) -> u32 { sum(values) / 2 }
    pub mod ints { pub fn total() {} }
    pub mod words { pub fn total() {} }
    pub struct Odd;
    impl Iterator for Odd { fn next(&mut self) {} }
    pub fn odd() -> Odd {}
    #[cfg(test)]
    mod tests { fn sample() {} }";

/// Returns the calls of the test at `path`, in a test program with the source `code`.
fn calls(code: &str, path: &str) -> String {
    let library = Library::read(&Code::of_file(LIBRARY));
    let definitions = Definitions::read(&Code::of_file(code), true, BTreeSet::new());
    let calls = library.resolve(&definitions.follow_function(path));
    Vec::from_iter(calls).join(" ")
}

#[test]
fn methods_of_other_types_and_variables_are_no_calls() {
    let code = "fn t() { let sum = Vec::new(); sum.push(1); assert_eq!(unique(&sum).len(), 1); }";
    assert_eq!(calls(code, "t"), "unique");
}

#[test]
fn a_method_counts_if_its_type_is_named_or_returned() {
    let named = "fn t() { lab::Stack::new().push(1) }";
    assert_eq!(calls(named, "t"), "Stack::new Stack::push");

    let returned = "fn t() { parse(\"\").unwrap().to_string(); }";
    assert_eq!(calls(returned, "t"), "Stack::fmt parse");
}

#[test]
fn operators_call_the_methods_of_objects_only() {
    let with_stack = |code: &str| {
        let found = calls(
            &format!("fn t(v: &[u32]) {{ let s = Stack::new(); {code} }}"),
            "t",
        );
        found.replace("Stack::new", "").trim().to_owned()
    };

    assert_eq!(with_stack("format!(\"{s:?}\")"), "Stack::fmt");
    assert_eq!(with_stack("format!(\"{}\", s)"), "Stack::fmt");
    assert_eq!(with_stack("assert_eq!(s, Stack::new())"), "Stack::eq");
    assert_eq!(with_stack("let t = s.clone(); t != s"), "Stack::eq");
    assert_eq!(with_stack("s[0]"), "Stack::index");
    assert_eq!(with_stack("for x in &s {}"), "Stack::into_iter");

    let plain = "for i in v { format!(\"k{i}\"); assert_eq!(v[0], 1); let n = 1; n == 1; }";
    assert_eq!(with_stack(plain), "");
}

#[test]
fn a_provided_function_stands_for_the_functions_that_it_calls() {
    let read = |text| Library::read(&Code::of_file(text));
    let mut library = read(LIBRARY);
    library.mark_provided(&read("fn mean() { sum(values) / 2 } fn sum() { todo!() }"));

    let mut mentions = Mentions::default();
    mentions.add("mean(&[1])".parse().unwrap());
    assert_eq!(Vec::from_iter(library.resolve(&mentions)), ["sum"]);
}

#[test]
fn helpers_macros_and_renamed_imports_are_followed() {
    let code = "
        use lab::sum as add;
        macro_rules! check { ($x:expr) => { helper($x) } }
        fn helper(x: u32) { apply(add, x) }
        fn unused() { unique(&[]); }
        fn t() { check!(1) }";
    assert_eq!(calls(code, "t"), "sum");
}

#[test]
fn functions_of_one_name_are_told_apart_by_paths_and_imports() {
    for (code, expected) in [
        ("fn t() { lab::ints::total() }", "ints/total"),
        ("use lab::words::total; fn t() { total() }", "words/total"),
        ("use lab::{ints::*, sum}; fn t() { total() }", "ints/total"),
        (
            "use lab::ints::*; fn t() { total(); words::total() }",
            "ints/total words/total",
        ),
        ("use lab::*; fn t() { total() }", "ints/total words/total"),
    ] {
        assert_eq!(calls(code, "t"), expected, "{code}");
    }
}

#[test]
fn an_adapter_calls_next() {
    let code = "fn t() { odd().take(3).count(); }";
    assert_eq!(calls(code, "t"), "Odd::next odd");
}

#[test]
fn tests_of_one_name_are_told_apart_by_their_module() {
    let code = "mod a { fn empty() { sum(&[]); } } mod b { fn empty() { unique(&[]); } }";
    assert_eq!(calls(code, "a::empty"), "sum");
    assert_eq!(calls(code, "b::empty"), "unique");
}

#[test]
fn generated_tests_lead_to_their_source() {
    let code = "
        proptest! { #[test] fn first(x in 0..9) { sum(x); } #[test] fn second() { unique(); } }
        macro_rules! table { ($($name:ident),*) => { $(fn $name() { parse(\"\") })* } }
        table!(third, fourth);
        #[rstest] fn fifth() { unique(); }";
    assert_eq!(calls(code, "first"), "sum");
    assert_eq!(calls(code, "fourth"), "parse");
    assert_eq!(calls(code, "fifth::case_1"), "unique");
    assert_eq!(calls(code, "unknown"), "");
}
