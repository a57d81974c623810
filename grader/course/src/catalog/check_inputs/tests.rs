//! Tests of which edits concern which checks.

use std::collections::BTreeSet;

use super::*;
use crate::catalog::Catalog;
use crate::testing::built_in_course;

const SPEC: &str = "exercises/ex00/spec.rs";
const REFERENCE: &str = "reference/ex00/src/clock.rs";

/// Replaces the first `from` in the file at `path` of ex00. Returns the checks whose inputs change,
/// or only the kind if that holds for all checks of a kind.
fn list_affected(precision: Precision, path: &str, from: &str, to: &str) -> String {
    let mut course = built_in_course();
    let catalog = Catalog::read_with_extensions(&course, &["ex00".parse().unwrap()]).unwrap();
    let mut package = catalog.packages.into_values().next().unwrap();
    let before = CheckInputs::new(&course, &package, precision);

    let text = course.text(path).unwrap();
    assert!(text.contains(from), "{from}");
    let edited = text.replacen(from, to, 1);
    if path == SPEC {
        let files = &mut package.suite.files;
        files.insert("tests/spec.rs".to_owned(), edited.clone().into_bytes());
    }
    course.insert(path.to_owned(), edited);
    let after = CheckInputs::new(&course, &package, precision);

    if after.shared != before.shared {
        return "all".to_owned();
    }
    let has_changed = |id: &&CheckId| after.of_check[*id] != before.of_check[*id];
    let (changed, kept): (Vec<_>, Vec<_>) = before.of_check.keys().partition(has_changed);

    let mut names = BTreeSet::new();
    for id in changed {
        let is_whole_kind = kept.iter().all(|other| other.kind() != id.kind());
        names.insert(if is_whole_kind {
            format!("{:?}", id.kind())
        } else {
            id.to_string()
        });
    }
    Vec::from_iter(names).join(" ")
}

#[test]
fn a_verdict_depends_only_on_the_code_of_its_check() {
    for (path, from, to, affected) in [
        (REFERENCE, "/// ", "/// Another line.\n/// ", ""),
        (SPEC, "#[test]", "// A comment.\n#[test]", ""),
        ("exercises/ex00/judge.rs", "//! ", "//! A word. ", ""),
        (SPEC, "\n/// R", "\n#[test] fn a_new_one() {}\n/// R", ""),
        (
            SPEC,
            "fn test_caused() {",
            "fn test_caused() { f();",
            "spec/test_caused",
        ),
        (SPEC, "\n/// R", "\nfn a_helper() {}\n/// R", "Spec"),
        (
            SPEC,
            "fn test_caused() {",
            "fn test_caused() { impl A {}",
            "Spec",
        ),
        (
            SPEC,
            "fn test_caused() {",
            "fn test_caused() { line!();",
            "all",
        ),
        (
            "exercises/ex00/judge.rs",
            "\nuse ",
            "\nfn f() {}\nuse ",
            "Hidden",
        ),
        (
            "exercises/ex00/workload.rs",
            "\nuse ",
            "\nfn f() {}\nuse ",
            "Budget",
        ),
        (
            "exercises/ex00/driver.rs",
            "\nuse ",
            "\nfn f() {}\nuse ",
            "Budget Hidden",
        ),
        (REFERENCE, "\nuse ", "\nfn f() {}\nuse ", "all"),
    ] {
        assert_eq!(
            list_affected(Precision::Verdict, path, from, to),
            affected,
            "{path}: {to}"
        );
    }
}

#[test]
fn a_report_depends_on_the_lines_of_all_tests() {
    let affected = list_affected(Precision::Report, SPEC, "#[test]", "// A comment.\n#[test]");
    assert_eq!(affected, "Spec");
}
