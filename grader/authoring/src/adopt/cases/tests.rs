//! Tests of finding the cases in a crate.

use super::*;

fn take_from(reference: &[(&str, &str)]) -> TakenCases {
    let files = reference.iter();
    let mut files = files
        .map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()))
        .collect();
    take(&mut Files::new(), &mut files)
}

fn taken(reference: &[(&str, &str)]) -> Vec<String> {
    take_from(reference).files.into_keys().collect()
}

#[test]
fn only_cases_that_no_code_reads_are_taken() {
    let test = ("tests/all.rs", "");
    let reader = ("src/main.rs", r#"include_str!("../cases/1.in")"#);

    assert_eq!(taken(&[("tests/1.in", ""), ("tests/run.sh", "")]), ["1.in"]);
    assert_eq!(taken(&[("tests/cases/secret/1.in", "")]), ["secret/1.in"]);
    assert_eq!(taken(&[("cases/1.in", ""), test]), ["1.in"]);
    assert_eq!(taken(&[("tests/1.in", ""), test]), [""; 0]);
    assert_eq!(taken(&[("cases/1.in", ""), reader]), [""; 0]);
}

#[test]
fn every_other_file_is_named_and_an_unknown_part_leaves_its_case_out() {
    let table = [
        ("cases/1.expected", "", false),
        ("cases/1.out.txt", "", false),
        ("cases/1.files/a.txt", "", false),
        ("cases/1.md", "```console", false),
        ("cases/1.desc", "", true),
        ("cases/10.txt", "", true),
        ("cases/help.trycmd", "", true),
        ("tests/cases/2.in", "", true),
    ];

    for (path, text, is_case_kept) in table {
        let cases = take_from(&[("cases/1.in", ""), (path, text)]);

        assert_eq!(cases.files.contains_key("1.in"), is_case_kept, "{path}");
        assert!(cases.remarks.concat().contains(path), "{path}");
    }
}

#[test]
fn case_of_trycmd_keeps_its_patterns() {
    let settings_after = |settings| {
        let cases = take_from(&[("cases/a.toml", settings), ("cases/a.stderr", "at [..]")]);
        String::from_utf8(cases.files["a.toml"].clone()).unwrap()
    };

    assert_eq!(
        settings_after("# R1: a.\n[bin]\nname = 'x'"),
        "# R1: a.\ncompare = \"pattern\"\n[bin]\nname = 'x'"
    );
    assert_eq!(settings_after("args = []"), "args = []");
}
