//! Tests of which edits keep a record.

use super::*;
use crate::verify::{crates, describe_unlocked_general};
use moulinette_course::catalog::Catalog;
use moulinette_course::testing::built_in_course;

/// The path of a file, a text in the file, and the replacement of the text's first occurrence.
type Edit<'a> = (&'a str, &'a str, &'a str);

const SETTINGS: &str = "exercises/ex00/exercise.toml";
const MUTANTS: &str = "exercises/ex00/mutants.toml";
const EXPECTED: &str = "tests/submissions/ex00/perfect/expected.toml";
const DEPENDENCIES: &str = "[dependencies]\n";

fn read_package(course: &Course) -> Package {
    let catalog = Catalog::read_with_extensions(course, &["ex00".parse().unwrap()]).unwrap();
    catalog.packages.into_values().next().unwrap()
}

fn edit(course: &Course, (path, from, to): Edit<'_>) -> Course {
    let text = course.text(path).unwrap_or_default();
    assert!(text.contains(from), "{path}: {from}");

    let mut edited = course.clone();
    edited.insert(path.to_owned(), text.replacen(from, to, 1));
    edited
}

/// Asserts for each of the `edits` of `course` whether the record of ex00 `fits` afterwards.
fn assert_fit(course: &Course, edits: &[Edit<'_>], fits: bool) {
    let package = read_package(course);
    let before = Record::new(course, &package);
    for &change in edits {
        let after = Record::new(&edit(course, change), &package);
        assert_eq!(after.fits(&before), fits, "{change:?}");
    }
}

/// Returns the built-in course with a sample that uses the general crate `hex`.
fn course_with_sample() -> Course {
    let mut course = built_in_course();
    course.insert(
        EXPECTED.to_owned(),
        "about = 'right'\n[verdicts]\n".to_owned(),
    );
    let manifest = "dependencies.own_name = { package = 'hex', version = '0.4' }";
    course.insert(EXPECTED.replace("expected", "Cargo"), manifest.to_owned());
    course
}

#[test]
fn prose_and_unused_crates_keep_a_record() {
    let edits = [
        ("exercises/ex00/statement.md", "", "Typo"),
        ("exercises/ex00/statement.fr.md", "", "Typo"),
        ("exercises/ex00/phrases.fr.toml", "", "# Typo\n"),
        ("templates/fr/ex00.toml", "", "# Typo\n"),
        ("templates/ex00/README.md", "", "Typo"),
        (SETTINGS, "hint.en = \"\"\"", "hint.en = \"\"\"Typo"),
        (SETTINGS, "", "# A comment.\n"),
        ("reference/ex00/src/clock.rs", "/// ", "/// A line.\n/// "),
        ("templates/ex00/src/lib.rs", "/// ", "/// Typo"),
        (
            "exercises/ex00/spec.rs",
            "#[test]",
            "// A comment.\n#[test]",
        ),
        ("exercises/ex00/judge.rs", "//! ", "//! Typo"),
        (
            SETTINGS,
            "[accepted_warnings]",
            "[accepted_warnings]\n'a/*' = 'b'",
        ),
        (MUTANTS, "mistake = \"", "mistake = \"Typo"),
        (EXPECTED, "right", "correct"),
        ("Cargo.toml", "license = \"MIT\"", "license = \"0BSD\""),
        ("Cargo.toml", "indicatif = \"", "indicatif = \"9"),
        (
            "Cargo.lock",
            "\"indicatif\"\nversion = \"",
            "\"indicatif\"\nversion = \"9",
        ),
        (
            "Cargo.lock",
            "\"anyhow\"\nversion = \"",
            "\"anyhow\"\nversion = \"9",
        ),
        (
            GENERAL_MANIFEST,
            DEPENDENCIES,
            "[dependencies]\ncsv = '1'\n",
        ),
        (
            "templates/extra-crates/ex00/Cargo.toml",
            "",
            "dependencies.csv = '1'",
        ),
        ("reference/ex01/src/lib.rs", "", "fn a() {}"),
    ];
    assert_fit(&course_with_sample(), &edits, true);
}

#[test]
fn an_edit_that_can_change_a_verdict_voids_a_record() {
    let edits = [
        ("exercises/ex00/spec.rs", "", "fn a() {}"),
        ("reference/ex00/src/lib.rs", "", "fn a() {}"),
        ("templates/ex00/src/lib.rs", "", "fn a() {}"),
        ("grader/runner/src/lib.rs", "", "fn a() {}"),
        (SETTINGS, "cpu_ms = ", "cpu_ms = 1"),
        (SETTINGS, "id = \"R1\"", "id = \"R1\"\nextension = true"),
        (MUTANTS, "replace = ", "replaced = "),
        (EXPECTED, "[verdicts]", "[verdicts]\ndefault = 'failed'"),
        ("Cargo.toml", "license = \"MIT\"", ""),
        ("Cargo.toml", "license = \"MIT\"", "license = 1"),
        ("Cargo.toml", "edition = \"2024\"", "edition = \"2015\""),
        (
            "Cargo.toml",
            "missing_docs = ",
            "missing_copy_implementations = ",
        ),
        ("Cargo.toml", "thiserror = \"", "thiserror = \"9"),
        (
            "Cargo.toml",
            "[workspace]",
            "patch.crates-io.serde.git = 'a'\n[workspace]",
        ),
        (
            "Cargo.lock",
            "\"proptest\"\nversion = \"1.",
            "\"proptest\"\nversion = \"1.9",
        ),
        (
            "Cargo.lock",
            "\"itoa\"\nversion = \"",
            "\"itoa\"\nversion = \"9",
        ),
        (
            "Cargo.lock",
            "\"hex\"\nversion = \"",
            "\"hex\"\nversion = \"9",
        ),
        (GENERAL_MANIFEST, "\nhex = ", "\nhexa = "),
        (
            GENERAL_MANIFEST,
            "serde_json = \"1\"",
            "serde_json.features = ['a']",
        ),
        (
            GENERAL_MANIFEST,
            DEPENDENCIES,
            "[dependencies]\nitoa.features = ['a']\n",
        ),
    ];
    assert_fit(&course_with_sample(), &edits, false);
}

#[test]
fn a_stale_record_vouches_for_the_checks_that_an_edit_does_not_concern() {
    let course = course_with_sample();
    let package = read_package(&course);
    let before = Record::new(&course, &package);
    let find = |earlier: &Record, path| {
        let edited = edit(&course, (path, "", "a = 1\n"));
        Record::new(&edited, &package).find_unchanged(earlier, &edited, &package.exercise.id)
    };

    for (path, kinds) in [
        ("exercises/ex00/spec.rs", "[Hidden, Budget]"),
        ("exercises/ex00/judge/new.rs", "[Spec, Case, Budget]"),
        ("exercises/ex00/workload.rs", "[Spec, Case, Hidden]"),
        ("exercises/ex00/driver.rs", "[Spec]"),
        ("reference/ex00/src/lib.rs", "[]"),
        ("tests/submissions/ex00/perfect/src/lib.rs", "[]"),
        ("grader/runner/src/lib.rs", "[]"),
        (MUTANTS, "[]"),
    ] {
        assert_eq!(format!("{:?}", find(&before, path).kinds), kinds, "{path}");
    }

    let edited_samples = find(&before, EXPECTED).edited_samples;
    assert_eq!(edited_samples, ["tests/submissions/ex00/perfect"]);

    let mut merged = before.clone();
    merged.inputs.insert(STAGES.to_owned(), "0".to_owned());
    assert_eq!(find(&merged, EXPECTED), Unchanged::default());
}

#[test]
fn prose_that_code_reads_voids_a_record() {
    let code = "#![doc = include_str!(\"../README.md\")] env!(\"CARGO_PKG_LICENSE\");";
    let course = edit(&built_in_course(), ("reference/ex00/src/lib.rs", "", code));

    let edits = [
        ("reference/ex00/README.md", "", "Typo"),
        ("Cargo.toml", "license = \"MIT\"", "license = \"0BSD\""),
    ];
    assert_fit(&course, &edits, false);
}

#[test]
fn a_record_covers_only_the_path_crates_of_its_exercise() {
    let dependency = "[dependencies]\na.path = '../../crates/a'\n";
    let mut course = edit(
        &built_in_course(),
        ("templates/ex00/Cargo.toml", DEPENDENCIES, dependency),
    );
    course = edit(
        &course,
        ("crates/a/Cargo.toml", "", "dependencies.b.path = '../b'"),
    );

    assert_fit(&course, &[("crates/b/src/lib.rs", "", "fn a() {}")], false);
    assert_fit(&course, &[("crates/c/src/lib.rs", "", "fn a() {}")], true);
}

#[test]
fn a_record_covers_limits_and_full_marks_but_not_points() {
    let course = built_in_course();
    let record_with = |change| {
        let edited = edit(&course, change);
        Record::new(&edited, &read_package(&edited))
    };
    let rubric = "rubrics/ex00.toml";
    let before = record_with((rubric, "", ""));

    assert_eq!(record_with((rubric, "\npoints = ", "\npoints = 1")), before);

    let acceptance = "[accepted_warnings]\n'lazy-work/full-marks' = 'a'";
    for change in [
        (rubric, "-growth\" = ", "-growth\" = 1"),
        (SETTINGS, "[accepted_warnings]", acceptance),
    ] {
        assert_eq!(
            record_with(change).changes_since(&before),
            ["the rubric's rules"]
        );
    }
}

#[test]
fn a_crate_is_locked_by_a_fitting_version_in_the_lockfile_or_by_an_exact_version() {
    let course = built_in_course();
    let exercise = read_package(&course).exercise;

    for (dependency, is_locked) in [
        ("hex = '0.4'", true),
        ("other = { package = 'hex', version = '0.4' }", true),
        ("pagesize = '=1.0.0'", true),
        ("pagesize = '=1'", false),
        ("hex = '0.1'", false),
    ] {
        let lines = format!("{DEPENDENCIES}{dependency}\n");
        let edited = edit(&course, ("reference/ex00/Cargo.toml", DEPENDENCIES, &lines));
        let warnings = crates::warn_of_unlocked(&edited, &exercise);
        assert_eq!(warnings.is_empty(), is_locked, "{dependency}");
    }

    assert_eq!(describe_unlocked_general(&course), None);
    let edited = edit(&course, (GENERAL_MANIFEST, "\nhex = ", "\npagesize = "));
    assert!(
        describe_unlocked_general(&edited)
            .unwrap()
            .contains("`pagesize`")
    );
}
