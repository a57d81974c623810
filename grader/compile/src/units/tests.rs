//! Tests of extraction and merging that need no compiler.

use std::collections::BTreeMap;
use std::path::Path;

use super::*;
use moulinette_course::suite::extracted::UnitTests;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::modules;
use moulinette_submission::sources::Sources;

fn files(files: &[(&str, &str)]) -> BTreeMap<String, String> {
    files
        .iter()
        .map(|(path, text)| ((*path).to_owned(), (*text).to_owned()))
        .collect()
}

fn cfg() -> Cfg {
    Cfg::new("x86_64-unknown-linux-gnu", &[], true)
}

fn extracted(reference: &[(&str, &str)]) -> UnitTests {
    let sources = Sources {
        files: files(reference),
        assets: BTreeMap::from(
            ["src/cases.txt", "src/table.txt"].map(|path| (path.to_owned(), path.into())),
        ),
        ..Sources::default()
    };
    extract(&sources, "src/lib.rs", &cfg(), [].into(), |_| false).expect("the files are text")
}

fn merged(reference: &str, submitted: &str, keep_helpers: bool) -> Merged {
    let merge = Merge {
        tests: &extracted(&[("src/lib.rs", reference)]),
        files: &files(&[("src/lib.rs", submitted)]),
        entry: "src/lib.rs",
        cfg: &cfg(),
        library_name: "demo",
        alias: "h",
        root: Path::new("/r"),
    };
    merge.apply(keep_helpers)
}

#[test]
fn every_declaration_of_a_shared_helper_leads_to_the_courses_copy() {
    let declaration = "#[path = \"helper.rs\"] mod helper;";
    let tests = extracted(&[
        ("src/lib.rs", "#[cfg(test)] mod a; #[cfg(test)] mod b;"),
        ("src/a.rs", declaration),
        ("src/b.rs", declaration),
        ("src/helper.rs", ""),
    ]);

    for file in ["src/a.rs", "src/b.rs"] {
        assert!(
            tests.modules[file].contains("$crate/src/helper.rs"),
            "{file}"
        );
    }
}

#[test]
fn extraction_takes_test_items_and_no_solution() {
    let tests = extracted(&[
        (
            "src/lib.rs",
            r#"//! Docs.
            const SOLUTION: S = S { a: 1 };
            #[cfg(test)] const C: S = S { a: 2 };
            impl T<{ 1 }> for S { fn solution() { include_str!("table.txt"); } }
            #[cfg(not(test))] fn solution() {}
            #[cfg(any(test, unix))] fn solution() {}
            #[cfg(all(test, windows))] mod other_host {}
            pub mod test { fn solution() {} }
            pub(crate) mod a;
            #[tokio::test] async fn top() { (include_str!("cases.txt"), include_str!("table.txt"), include_str!("a.rs")); }
            #[cfg(test)] cases! { x }"#,
        ),
        (
            "src/a.rs",
            "fn solution() {} mod b { #[path = \"x.rs\"] mod c; } mod tests;",
        ),
        ("src/a/b/x.rs", "#![cfg(test)] fn helper() {}"),
        ("src/a/tests.rs", "mod more;"),
        ("src/a/tests/more/mod.rs", "#[test] fn t() {}"),
    ]);
    let names: Vec<_> = tests
        .items
        .iter()
        .map(|item| format!("{}/{}", item.module, item.name))
        .collect();

    assert_eq!(names, ["/C", "/top", "/*", "a/tests", "a::b/c"]);
    assert_eq!(tests.items[0].text, "#[cfg(test)] const C: S = S { a: 2 };");
    assert_eq!(
        tests.modules["src/a/tests.rs"],
        "#[path = \"$crate/src/a/tests/more/mod.rs\"] mod more;"
    );
    assert_eq!(tests.modules.len(), 3);
    assert_eq!(Vec::from_iter(tests.included.keys()), ["src/cases.txt"]);
    assert!(!format!("{tests:?}").to_lowercase().contains("solution"));
}

#[test]
fn test_outside_extracted_code_is_an_error() {
    let tests = extracted(&[("src/lib.rs", "mod r#type { mod tests {} } cases!(made);")]);

    assert_eq!(
        check_complete(&tests, [&"r#type::tests::a".to_owned()]),
        Ok(())
    );
    assert!(
        check_complete(&tests, [&"made".to_owned()])
            .is_err_and(|error| error.to_string().contains("`made`"))
    );
}

#[test]
fn module_named_like_tests_stays_if_the_library_uses_it() {
    let is_kept = |user: &str| {
        let submitted = format!("mod test {{ pub fn helper() {{}} #[test] fn own() {{}} }} {user}");
        let text = &merged("#[cfg(test)] mod tests {}", &submitted, false).submitted["src/lib.rs"];
        assert!(!text.contains("fn own"), "{text}");
        text.contains("pub fn helper")
    };

    assert!(is_kept("fn f() { test::helper() }"));
    assert!(is_kept("mod a { use crate::test::helper; }"));
    assert!(!is_kept("fn f(test: u8) { \"test::helper\"; }"));
    assert!(!is_kept(
        "#[test] fn t() { test::helper() } mod tests { use crate::test::*; }"
    ));
}

#[test]
fn unchanged_tests_keep_the_lines_of_the_submission() {
    let module = "#[cfg(test)]\nmod tests {}";
    let same = merged(
        module,
        &format!("fn f() {{}}\n\n{module}\nfn g() {{}} // end"),
        false,
    );

    assert_eq!(
        same.course,
        files(&[("src/lib.h_1.rs", &format!("\n\n{module}\n"))])
    );

    let lines: Vec<_> = same.submitted["src/lib.rs"]
        .lines()
        .map(str::trim)
        .collect();
    assert_eq!(lines[..5], ["fn f() {}", "", "", "", "fn g() {} // end"]);
    assert!(
        merged(module, "", false)
            .course
            .contains_key("src/lib.h_1.course.rs")
    );
    assert_eq!(
        hide_grader_edits("::h::std::vec![] at src/lib.h_12.rs:3", "h"),
        "vec![] at src/lib.rs:3"
    );
}

#[test]
fn helpers_are_kept_only_on_request() {
    let submitted = "#[cfg(test)] struct Probe; #[cfg(test)] fn shared() {} #[test] fn own() {}";
    for keep in [false, true] {
        let text = &merged("#[cfg(test)] fn shared() {}", submitted, keep).submitted["src/lib.rs"];
        assert_eq!(
            ["Probe", "shared", "own"].map(|name| text.contains(name)),
            [keep, false, false]
        );
    }
}

#[test]
fn imports_that_the_submission_has_become_anonymous() {
    let merged = merged(
        "#[cfg(test)] use a::{B, C as D, E};",
        "use a::{B}; struct D;",
        false,
    );

    assert_eq!(
        merged.course["src/lib.h_1.course.rs"],
        "#[cfg(test)] use a::{B as _, C as _, E};\n"
    );
}

#[test]
fn malformed_and_deep_submissions_are_merged() {
    let deep = format!("{}{}", "mod a {".repeat(2000), "}".repeat(2000));
    for submitted in [
        "#",
        "#[a]",
        "pub",
        "mod",
        "mod a",
        "}",
        "fn f() {} #![a]",
        "#[path = \"lib.rs\"] mod a;",
        &deep,
    ] {
        assert_eq!(merged("mod tests {}", submitted, false).course.len(), 1);
    }
}

/// Returns the placement of the `listed` tests of `reference`, and the modules of `submitted`.
fn placed(reference: &str, listed: &[&str], submitted: &str) -> (Placement, Vec<modules::Module>) {
    let tests = extracted(&[("src/lib.rs", reference)]);
    let listed: Vec<String> = listed.iter().map(|path| (*path).to_owned()).collect();
    let modules = modules::read(&files(&[("src/lib.rs", submitted)]), "src/lib.rs", &cfg());
    (Placement::unchanged(&tests, &listed), modules)
}

#[test]
fn tests_follow_the_submitted_copy_but_not_a_namesake_of_the_course() {
    let module = "#[cfg(test)] mod tests { #[test] fn works() {} }";
    let reference = format!("{module} mod a {{ {module} }}");
    let listed = ["tests::works", "a::tests::works"];
    let follow = |submitted: &str| {
        let (placement, modules) = placed(&reference, &listed, submitted);
        Some(placement.follow_submitted_tests(&modules)?.paths["tests::works"].clone())
    };

    let moved = follow(&format!("mod a {{ {module} }} mod b {{ {module} }}"));
    assert_eq!(moved.as_deref(), Some("b::tests::works"));
    let deleted = follow(&format!("mod a {{ {module} }}"));
    assert_eq!(deleted.as_deref(), Some("tests::works"));
    assert_eq!(follow("mod b {}"), None);
}

#[test]
fn only_test_modules_are_renamed_for_a_library_module() {
    let reference = "#[cfg(test)] mod tests { #[test] fn tests() {} }
        #[test] fn parse() { tests::tests(); }";
    let submitted = "pub mod tests {} mod parse {}";
    let (placement, modules) = placed(reference, &["tests::tests", "parse"], submitted);
    let renamed = placement.avoid_clashes(&modules, "h");

    assert_eq!(
        Vec::from_iter(renamed.paths.values()),
        ["parse", "tests_h::tests"]
    );
    assert_eq!(
        renamed.tests.items[1].text,
        "#[test] fn parse() { tests_h::tests(); }"
    );
}
