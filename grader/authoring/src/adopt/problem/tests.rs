//! Tests of converting problem packages.

use std::io::Write;

use super::*;
use moulinette_model::comparison::{Mode, Tolerance};

const SMALLEST: [(&str, &str); 4] = [
    ("problem.yaml", ""),
    ("data/sample/1.in", "1"),
    ("data/sample/1.ans", "2"),
    ("submissions/accepted/a.rs", "fn main() {}"),
];

/// Converts the smallest package, with these further or changed `files`.
fn convert(files: &[(&str, &str)]) -> Result<Problem, AdoptError> {
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in SMALLEST.iter().chain(files) {
        crate::written::write(folder.path(), path, text.as_bytes()).unwrap();
    }
    Problem::read(folder.path())
}

fn read(problem: &Problem, path: &str) -> String {
    fs::read_to_string(problem.folder.path().join(path)).unwrap()
}

#[test]
fn flags_and_limits_become_settings() {
    let settings = "name: Sums\nvalidator_flags: float_tolerance 1E-6\nlimits:\n  memory: 64";
    let files = [
        ("problem.yaml", settings),
        (".timelimit", "1.5\n"),
        ("data/secret/1.desc", ""),
    ];

    let problem = convert(&files).unwrap();

    assert_eq!(problem.title.as_deref(), Some("Sums"));
    assert_eq!(problem.comparison.compare, Some(Mode::Tokens));
    assert_eq!(problem.comparison.ignore_case, Some(true));
    assert_eq!(problem.comparison.tolerance, Some(Tolerance::Both(1e-6)));
    assert_eq!(problem.limits.time.stated, Some(1.5));
    assert_eq!(problem.limits.memory_mib, Some(64));
    assert_eq!(read(&problem, "cases/sample/1.stdout"), "2");
    assert!(problem.remarks.concat().contains("data/secret/1.desc"));
}

#[test]
fn nearest_group_gives_a_case_its_flags() {
    let files = [
        (
            "data/testdata.yaml",
            "output_validator_flags: case_sensitive",
        ),
        (
            "data/secret/a/test_group.yaml",
            "output_validator_args: [float_absolute_tolerance, 0.5]",
        ),
        ("data/secret/a/b/1.in", ""),
        ("data/secret/a/b/1.files/words.in", "word"),
    ];

    let problem = convert(&files).unwrap();

    assert!(problem.comparison.is_empty());
    assert!(!read(&problem, "cases/sample/1.toml").contains("ignore_case"));
    assert!(read(&problem, "cases/secret/a/b/1.toml").contains("absolute = 0.5"));
    assert_eq!(read(&problem, "cases/secret/a/b/1.in/words.in"), "word");
}

#[test]
fn unsupported_feature_is_named() {
    let table = [
        ("problem.yaml", "validation: custom interactive", "dialogue"),
        ("problem.yaml", "type: [scoring, multi-pass]", "multi-pass"),
        ("problem.yaml", "validation: custom", "output validator"),
        ("problem.yaml", "validator_flags: exact", "`exact`"),
        ("problem.yaml", "validator_flags: float_tolerance", "flag"),
        ("problem.yaml", "name: [", "problem.yaml"),
        ("output_validator/check.cpp", "", "check.cpp"),
        ("domjudge-problem.ini", "special_compare = 'any'", "`any`"),
        ("include/rust/main.rs", "", "include/rust"),
    ];

    for (path, text, expected) in table {
        let message = convert(&[(path, text)]).unwrap_err().to_string();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn parts_that_students_will_lack_are_named() {
    let files = [
        ("statement/problem.en.md", "n <= {{max_n}}"),
        ("attachments/words.txt", "a"),
    ];

    let remarks = convert(&files).unwrap().remarks.concat();

    assert!(remarks.contains("no cases in `data/secret/`"), "{remarks}");
    assert!(remarks.contains("`{{NAME}}`"), "{remarks}");
    assert!(remarks.contains("`attachments/words.txt`"), "{remarks}");
}

#[test]
fn unusable_setting_is_refused_with_its_file() {
    let table = [
        ("problem.yaml", "validator_flags: {case_sensitive: true}"),
        ("problem.yaml", "limits:\n  memory: 64 MB"),
        ("data/testdata.yaml", "output_validator_flags: [[a]]"),
        ("domjudge-problem.ini", "timelimit = soon"),
        (".timelimit", "-1"),
        (".timelimit/is-a-folder", ""),
    ];

    for (path, text) in table {
        let message = convert(&[(path, text)]).unwrap_err().to_string();

        let file = path.trim_end_matches("/is-a-folder");
        assert!(
            message.contains(&format!("`{file}` is invalid")),
            "{message}"
        );
    }
}

#[test]
fn package_in_an_archive_is_found_and_read() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("2 sums.zip");
    let mut archive = zip::ZipWriter::new(fs::File::create(&path).unwrap());
    for (name, text) in SMALLEST {
        let options = zip::write::SimpleFileOptions::default();
        archive.start_file(format!("sums/{name}"), options).unwrap();
        archive.write_all(text.as_bytes()).unwrap();
    }
    archive.finish().unwrap();

    let packages = find_packages(folder.path()).unwrap();

    let problem = Problem::read(&packages[0]).unwrap();
    assert!(read(&problem, "Cargo.toml").contains("\"problem-2-sums\""));
}

#[test]
fn time_limit_follows_the_rule_of_the_format() {
    let table = [
        ("", 0.0, 1000),
        ("", 0.5, 3000),
        ("limits: {time_multiplier: 10}", 0.5, 5000),
        (
            "problem_format_version: 2023-07\nlimits: {time_resolution: 0.5}",
            0.6,
            1500,
        ),
        ("limits: {time_limit: 1.5}", 0.7, 1500),
        ("limits: {time_limit: 1.5}", 0.8, 2000),
    ];

    for (settings, slowest, expected) in table {
        let problem = convert(&[("problem.yaml", settings)]).unwrap();
        assert_eq!(
            problem.limits.time.choose(slowest).0,
            expected,
            "{settings}"
        );
    }
}

#[test]
fn all_missing_parts_are_named_at_once() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("problem.yaml"), "validation: custom").unwrap();

    let message = Problem::read(folder.path()).unwrap_err().to_string();

    for part in ["no solution in Rust", "checks.rs", "no `.in` file"] {
        assert!(message.contains(part), "{message}");
    }
}
