//! Tests of the division of test files into tests and work.

use super::*;

type Files<'a> = &'a [(&'a str, &'a str)];

const LIBRARY: &str = "src/lib.rs";
const ROOT: &str = "tests/a.rs";
const TEST: &str = "#[test] fn works() { check(double(1), 2); }";
const CHECK: &str = "fn check(a: u8, b: u8) { assert_eq!(a, b); }";

fn find(starter: Files<'_>, reference: Files<'_>) -> TestWork {
    fn to_files<'a>(files: Files<'a>) -> CrateFiles<'a> {
        let pairs = files.iter().map(|(path, text)| (*path, text.as_bytes()));
        pairs.collect()
    }
    let roots = Roots {
        units: vec![LIBRARY.to_owned()],
        tests: vec![ROOT.to_owned()],
    };
    TestWork::find(
        &roots,
        &to_files(reference),
        &to_files(starter),
        Cfg::host(),
        &|_| false,
    )
}

/// Returns the course's code and the work of a test program of one file.
fn divide(starter: &str, reference: &str) -> (String, Vec<String>) {
    let file = find(&[(ROOT, starter)], &[(ROOT, reference)]).files[ROOT].clone();
    (file.tests.expect("it is a root"), file.items)
}

#[test]
fn every_kind_of_added_item_is_private() {
    for (code, label) in [
        ("fn double(n: u8) -> u8 { answer }", "fn double"),
        ("#[cfg(test)] fn double() { answer }", "fn double"),
        ("#[cfg(test)] fn unnamed() { answer }", "fn unnamed"),
        ("/// The answer.\nconst N: u8 = 1;", "const N"),
        (
            "impl Shape for Dot { fn answer() {} }",
            "impl Shape for Dot",
        ),
        ("macro_rules! twice { () => { answer } }", "macro twice"),
        ("thread_local! { static N: u8 = answer; }", "static N"),
        ("mod inner { pub fn answer() {} }", "fn answer"),
        (
            "mod tests { fn spare() { answer } #[test] fn t() {} }",
            "fn spare",
        ),
        ("use answer::Map; fn double(_: Map) {}", "fn double"),
        ("// The answer.\nstruct Dot;", "struct Dot"),
        ("checked_ops! { answer }", "checked_ops!"),
        ("lab::inspect_cases! { answer }", "lab::inspect_cases!"),
        ("use answer::max as double;", "use double"),
        ("use answer::double;", "use double"),
        ("use answer::Write;", "use Write"),
        ("use answer::*;", "use *"),
        (
            "mod inner { fn double() { answer } #[test] fn own() {} }",
            "fn double",
        ),
    ] {
        let (tests, items) = divide(TEST, &format!("{code}\n{TEST}"));

        assert_eq!(items, [label]);
        assert!(!tests.contains("answer"), "{tests}");
        assert!(tests.contains(TEST), "{tests}");
    }
}

#[test]
fn a_change_of_white_space_in_a_string_is_work() {
    let (_, items) = divide("const S: &str = \"a,b\";", "const S: &str = \"a, b\";");

    assert_eq!(items, ["const S"]);
}

#[test]
fn added_tests_and_their_helpers_are_no_work() {
    for added in [
        "#[tokio::test] async fn more() {}",
        "fn helper() {} #[test] fn more() { helper() }",
        "#[cfg(test)] mod more { fn helper() {} #[test] fn more() { helper() } }",
        "mod more { fn helper() {} #[test] fn more() { helper() } }",
        "mod tests { trait Ext { fn twice(); } impl Ext for u8 {} #[test] fn t() { 1.twice() } }",
        "use std::fmt::Write; proptest! { #[test] fn more(n in 0..9) {} }",
        "macro_rules! row { ($n:ident) => { #[test] fn $n() {} } } row!(more);",
        "mod common; #[test] fn more() { common::helper() }",
        "quickcheck! { fn more(n: u8) -> bool { true } }",
        "parameterized_test::create! { more, n, {} }",
        "macro_rules! one { ($n:ident) => { #[test] fn $n() {} } }
        macro_rules! all { ($n:ident) => { one!($n); } } all!(more);",
        "use lab::double; #[test] fn more() { lab::double(1); }",
    ] {
        let starter = format!("use lab::*; {CHECK} {TEST}");
        let formatted = CHECK.replace("b)", "b,\n)");
        let reference = format!("/// Compares.\n{formatted} {TEST} {added}");
        let common = ("tests/common/mod.rs", "pub fn helper() {}");

        let work = find(&[(ROOT, &starter)], &[(ROOT, &reference), common]);

        assert_eq!(work.files, BTreeMap::new(), "{added}");
    }
}

#[test]
fn given_code_is_the_courses_only_if_the_work_does_not_build_on_it() {
    let given = format!(
        "struct Point; struct Probe; impl Drop for Probe {{}} fn spare() {{}} {CHECK}
        #[test] fn works() {{ check(double(Point, Probe), 2); }}"
    );

    let (tests, _) = divide(&given, &format!("fn double(_: Point) {{}} {given}"));

    let parts = ["struct Point", "spare", "struct Probe", "Drop", "fn check"];
    let is_kept = parts.map(|part| tests.contains(part));
    assert_eq!(is_kept, [false, false, true, true, true], "{tests}");
}

#[test]
fn tests_keep_their_lines_and_the_imports_that_they_need() {
    let starter = format!("fn double(n: ???) {{\n// {CHECK}\n// {TEST}");
    let reference = format!("use lab::{{b, c}};\r\nfn double() {{ c }}\n\n{CHECK}\n{TEST}");

    let (tests, items) = divide(&starter, &reference.replace("(1)", "(b)"));

    assert_eq!(items, ["fn double"]);
    let test = TEST.replace("(1)", "(b)");
    assert_eq!(
        tests,
        format!("use lab::b;\n\n\n{PLACEHOLDER} {CHECK}\n{test}\n")
    );
}

#[test]
fn files_that_the_solution_adds_for_its_work_are_private() {
    let root = format!("mod inner; use inner::*; {TEST}");
    let inner = "pub fn double() { include_str!(\"table.txt\") }";
    let reference = [
        (ROOT, root.as_str()),
        ("tests/inner/mod.rs", inner),
        ("tests/inner/table.txt", ""),
    ];

    let work = find(&[(ROOT, TEST)], &reference);

    let tests = format!("{PLACEHOLDER} {TEST}\n");
    assert_eq!(work.files[ROOT].tests, Some(tests));
    assert_eq!(work.files["tests/inner/mod.rs"].tests, None);
    assert!(work.contains("tests/inner/table.txt"));
}

#[test]
fn a_module_with_its_own_test_is_private_if_the_work_uses_it() {
    let inner = "mod inner { pub fn count() { answer } #[test] fn own() {} }";

    let (tests, items) = divide(
        TEST,
        &format!("fn double() {{ inner::count() }} {inner} {TEST}"),
    );

    assert_eq!(items, ["fn double", "fn count"]);
    assert!(!tests.contains("answer"), "{tests}");
}

#[test]
fn modules_that_the_work_uses_indirectly_are_private() {
    let root = format!("mod first; mod second; fn double() {{ second::outer() }} {TEST}");
    let reference = [
        (ROOT, root.as_str()),
        ("tests/first/mod.rs", "pub fn inner() {}"),
        ("tests/second/mod.rs", "pub fn outer() { first::inner() }"),
    ];

    let work = find(&[(ROOT, TEST)], &reference);

    assert_eq!(work.files["tests/first/mod.rs"].tests, None);
}

#[test]
fn a_module_that_only_implements_a_given_type_is_private() {
    let starter = format!("struct Dot; trait Shape {{}} {TEST}");
    let root = format!("mod inner; {starter}");
    let inner = ("tests/inner/mod.rs", "impl Shape for Dot {}");

    let work = find(&[(ROOT, &starter)], &[(ROOT, &root), inner]);

    assert_eq!(work.files[inner.0].tests, None);
}

#[test]
fn a_given_function_that_panics_is_the_courses() {
    let check = "fn check(a: u8, b: u8) { if a != b { panic!() } }";
    let given = format!("{check} {TEST}");

    let (tests, _) = divide(&given, &format!("fn double() {{ let check = 1; }} {given}"));

    assert!(tests.contains(check), "{tests}");
}

#[test]
fn an_import_that_solves_a_task_is_private_beside_other_changes() {
    let starter = "mod tests { #[test] fn old() { super::larger(Map::new()); } }";
    let reference = "use std::{answer as larger, Map, Set}; fn double(_: Map) {}
        mod tests { #[test] fn old() { super::larger(Map::new()); } #[test] fn new() { Set; } }";

    let (tests, items) = divide(starter, reference);

    assert_eq!(items, ["use larger", "fn double"]);
    assert!(tests.starts_with("use std::Map; use std::Set;"), "{tests}");
}

#[test]
fn a_macro_of_the_solution_is_a_test_only_if_it_generates_one() {
    let root = format!("lab::hit_test!(answer); lab::rows!(row); {TEST}");
    let library = "macro_rules! hit_test { () => {} } macro_rules! rows { () => { #[test] } }";

    let work = find(&[(ROOT, TEST)], &[(ROOT, &root), ("src/lib.rs", library)]);

    assert_eq!(work.files[ROOT].items, ["lab::hit_test!"]);
}

#[test]
fn an_added_module_is_public_only_if_tests_need_it_and_the_work_does_not() {
    let starter = format!("trait Shape {{}} {TEST}");
    let path = "tests/common/mod.rs";
    let parse = "pub fn parse() {}";
    let test = "#[test] fn more() { common::parse() }";

    for (added, module, is_private) in [
        (format!("fn f() {{ text.parse() }} {test}"), parse, false),
        (format!("fn f(parse: u8) {{ parse }} {test}"), parse, false),
        (format!("fn parse() {{ parse() }} {test}"), parse, false),
        (
            format!("use common::*; fn f() {{ u8::parse() }} {test}"),
            parse,
            false,
        ),
        (
            format!("use common::*; fn f() {{ parse() }} {test}"),
            parse,
            true,
        ),
        (
            format!("use common::parse as p; fn f() {{ p() }} {test}"),
            parse,
            true,
        ),
        (
            format!("fn f() {{ common::made() }} {test}"),
            "make!();",
            true,
        ),
        (test.to_owned(), "impl<T> Shape for Vec<T> {}", true),
        (String::new(), parse, true),
    ] {
        let root = format!("mod common; {starter} {added}");

        let work = find(&[(ROOT, &starter)], &[(ROOT, &root), (path, module)]);

        assert_eq!(work.contains(path), is_private, "{added}");
    }
}

#[test]
fn a_secret_module_with_tests_is_not_divided() {
    let root = format!("mod hidden; {TEST}");
    let module = format!("{CHECK} #[test] fn more() {{}}");

    let work = find(
        &[(ROOT, TEST)],
        &[(ROOT, &root), ("tests/hidden/mod.rs", &module)],
    );

    assert_eq!(work.files, BTreeMap::new());
}

#[test]
fn a_variable_of_the_work_does_not_make_a_helper_the_students() {
    let given = "fn expected() -> u8 { 2 } #[test] fn works() { expected(); }";

    let (tests, _) = divide(
        given,
        &format!("fn double() {{ let expected = 1; expected }} {given}"),
    );

    assert!(tests.contains("fn expected"), "{tests}");
}

#[test]
fn given_methods_that_only_assert_are_the_courses() {
    let starter = "struct Heap<T>(T);
        impl<T: Ord> Heap<T> {
            fn new(size: u8) -> Self { assert!(size > 0); Self(0) }
            fn push(&mut self) { loop {} }
            fn verify(&self) { assert!(self.is_sorted()) }
        }
        impl Valid for Heap<u8> { fn validate(&self) { panic!() } }
        #[test] fn works() { let heap = Heap::new(1); heap.push(); heap.verify(); heap.validate() }";

    let (tests, items) = divide(starter, &starter.replace("loop {}", "answer()"));

    assert_eq!(items, ["fn Heap::push"]);
    let parts = ["fn new", "answer", "fn verify", "fn validate"];
    let is_kept = parts.map(|part| tests.contains(part));
    assert_eq!(is_kept, [false, false, true, true], "{tests}");
    assert!(syn::parse_file(&tests).is_ok(), "{tests}");
}

#[test]
fn work_in_a_shared_module_leaves_the_root_to_the_course() {
    let root = (ROOT, "mod common; #[test] fn works() { common::double(); }");
    let path = "tests/common/mod.rs";

    let work = find(
        &[(path, "pub fn double() { todo!() }")],
        &[root, (path, "pub fn double() {}")],
    );

    assert_eq!(Vec::from_iter(work.files.keys()), [path]);
    assert_eq!(work.files[path].tests, Some(format!("{PLACEHOLDER}\n")));
    assert_eq!(work.programs[ROOT].len(), 2);
}

#[test]
fn a_changed_helper_is_the_students_wherever_it_is() {
    for (code, label) in [
        ("#[cfg(any(test, tools))] fn sample() { BODY }", "fn sample"),
        (
            "mod tests { fn sample() { BODY } #[test] fn t() { sample() } }",
            "fn sample",
        ),
        (
            "#[cfg(test)] impl A { fn check() {} fn sample() { BODY } }",
            "fn A::sample",
        ),
        (
            "impl A { #[cfg(test)] fn sample() { BODY } }",
            "fn A::sample",
        ),
        (
            "mod tests { impl Default for A { fn default() { BODY } } }",
            "impl Default for A",
        ),
        (
            "mod tests { thread_local! { static N: u8 = BODY; } }",
            "static N",
        ),
        (
            "mod tests { macro_rules! sample { () => { BODY } } }",
            "macro sample",
        ),
    ] {
        let [starter, solved] = ["0", "answer"].map(|body| code.replace("BODY", body) + TEST);

        let (tests, items) = divide(&starter, &solved);
        let work = find(&[(LIBRARY, &starter)], &[(LIBRARY, &solved)]);

        assert_eq!(items, [label]);
        assert_eq!(work.helpers[LIBRARY].items, [label]);
        for text in [&tests, &work.without_helpers[LIBRARY]] {
            assert!(!text.contains("answer") && text.contains(TEST), "{text}");
        }
    }
}

#[test]
fn new_test_code_is_private_unless_only_tests_use_it() {
    let solved = "mod tests { use a::{Answer, Open};
        // The answer.
        fn sample() { answer(Answer) } fn answer() {} fn unused_answer() {}
        fn open(_: Open) {} #[test] fn t() { open(sample()) } }";

    let work = find(
        &[(LIBRARY, "mod tests { fn sample() {} }")],
        &[(LIBRARY, solved)],
    );

    let text = &work.without_helpers[LIBRARY];
    assert!(!text.contains("nswer"), "{text}");
    assert!(
        text.contains("use a::Open;") && text.contains("fn open"),
        "{text}"
    );
}

#[test]
fn a_new_test_method_is_the_courses_unless_the_starter_asks_for_it() {
    let test = "#[test] fn t() { a.peek() }";
    let solved = format!(
        "/// The answer.
        #[cfg(unix)] impl<'a, T> A<'a, T> // The answer.
        where T: Fn() -> u8 {{
            fn work() {{}} #[cfg(test)] fn peek() {{}} #[cfg(test)] fn spare() {{}}
        }} {test}"
    );

    let work = find(&[(LIBRARY, "")], &[(LIBRARY, &solved)]);
    let asked = find(&[(LIBRARY, test)], &[(LIBRARY, &solved)]);

    let text = &work.without_helpers[LIBRARY];
    let block = "#[cfg(test)] #[cfg(unix)] impl<'a, T> A<'a, T> where T: Fn() -> u8 \
        { #[cfg(test)] fn peek() {} }";
    assert!(text.contains(block) && !text.contains("spare"), "{text}");
    assert_eq!(text.lines().count(), solved.lines().count());
    assert!(!asked.without_helpers[LIBRARY].contains("fn peek"));
}
