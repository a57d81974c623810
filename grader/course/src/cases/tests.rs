//! Tests of reading a folder of cases.

use super::*;
use crate::files::embedded::{Blob, Embedded};

fn read_files(
    files: &[(&str, &str)],
    programs: &[&str],
) -> Result<BTreeMap<CheckId, Case>, Diagnostic> {
    let mut course = Course::embedded(Embedded {
        runtimes: Blob::default(),
        course: Blob::default(),
    });
    for (path, text) in files {
        course.insert(format!("exercises/sum/cases/{path}"), (*text).to_owned());
    }
    let defaults = toml::from_str("compare = 'tokens'\ntolerance = 0.5").unwrap();
    read(&course, &"sum".parse().unwrap(), &defaults, programs)
}

#[test]
fn files_with_one_name_form_a_case() {
    let settings = "# R1: numbers are added.\nargs = ['-n', 'a b']\nstatus.code = 2";
    let files = [
        ("README.md", ""),
        ("two.stdin", "1 2"),
        ("two.toml", settings),
        ("Hidden/1.long.in", "3"),
        ("Hidden/1.long.ans", "3"),
        ("secret.in/data/words.txt", "word"),
    ];

    let cases = read_files(&files, &["sum"]).unwrap();

    let ids: Vec<_> = cases.keys().map(ToString::to_string).collect();
    assert_eq!(ids, ["case/Hidden::1_long", "case/secret", "case/two"]);
    let [long, with_data, two] = Vec::from_iter(cases.values())[..] else {
        panic!("{cases:?}");
    };
    assert!(long.is_secret && !with_data.is_secret);
    assert_eq!((long.output(), long.status), (Some(&b"3"[..]), None));
    assert_eq!(
        with_data.given_entries().next().unwrap().0,
        Entry::File("data/words.txt")
    );
    assert_eq!(
        (two.input(), two.status),
        (&b"1 2"[..], Some(Status::Code(2)))
    );

    let check = two.describe(ids[2].parse().unwrap(), false);
    assert_eq!(check.requirements, ["R1"]);
    assert_eq!(
        check.command.unwrap(),
        "cargo run -- -n 'a b' < cases/two.stdin"
    );
}

#[test]
fn case_overrides_the_comparison_of_its_exercise_key_by_key() {
    let comparison = |settings| {
        let cases = read_files(&[("a.toml", settings)], &["x"]).unwrap();
        let comparison = cases.into_values().next().unwrap().comparison;
        (comparison.mode, comparison.tolerance.map(|it| it.bounds()))
    };

    assert_eq!(comparison(""), (Mode::Tokens, Some((0.5, 0.5))));
    assert_eq!(
        comparison("tolerance.relative = 1"),
        (Mode::Tokens, Some((0.0, 1.0)))
    );
    assert_eq!(comparison("compare = 'pattern'"), (Mode::Pattern, None));
    assert_eq!(comparison("binary = true"), (Mode::Bytes, None));
}

#[test]
fn output_of_the_reference_is_needed_only_without_any_expected_result() {
    let needs_output = |path| {
        let cases = read_files(&[(path, "")], &["x"]).unwrap();
        cases.into_values().next().unwrap().needs_output()
    };

    for path in ["a.stdin", "a.in/b.out/c", "a.out/.keep"] {
        assert!(needs_output(path), "{path}");
    }
    for path in ["a.ans", "a.stderr", "a.out/b.in/c", "a.out/empty/.keep"] {
        assert!(!needs_output(path), "{path}");
    }
}

#[test]
fn mistakes_in_the_folder_are_rejected() {
    let assert_rejected = |files: &[(&str, &str)], programs: &[&str], expected: &str| {
        let message = read_files(files, programs).unwrap_err().message;
        assert!(message.contains(expected), "{message}");
    };

    assert_rejected(&[("a.stdin", "")], &[], "has no program");
    assert_rejected(&[("a.stdin", "")], &["x", "y"], "which program");
    assert_rejected(&[("a.args", "")], &["x"], "no part of a case");
    assert_rejected(&[("a.md", "```console\n$ x")], &["x"], "no part of a case");
    assert_rejected(&[("a.ans", ""), ("a.out", "")], &["x"], "same meaning");
    assert_rejected(&[("a b.in", ""), ("a_b.in", "")], &["x"], "both the check");
    for (settings, expected) in [
        ("bin.name = 'y'", "no program `y`"),
        ("arg = []", "`arg`"),
        ("args = [1]", "list of strings"),
        ("args = '\"a b\"'", "has quotes"),
        ("status.code = 256", "256"),
        ("compare = 'words'", "`tokens`"),
        ("tolerance = -1", "not negative"),
        ("tolerance = nan", "not negative"),
        ("tolerance.abs = 1", "`absolute`"),
        ("compare = 'unordered'\ntolerance = 1", "as text"),
        ("binary = true\nignore_case = true", "no other setting"),
        ("accept = 'is_right'", "needs a function `is_right`"),
    ] {
        assert_rejected(&[("a.toml", settings)], &["x"], expected);
    }
}
