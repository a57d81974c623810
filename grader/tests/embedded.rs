//! The program embeds the files of the repository, and lends its runtimes to other courses.

use std::fs;
use std::path::{Path, PathBuf};

use moulinette_course::Course;

const RUNTIMES: [&str; 4] = ["Cargo.toml", "Cargo.lock", "grader/judge", "grader/runner"];

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

#[test]
#[cfg(feature = "course")]
fn the_program_embeds_the_course_without_samples() {
    let embedded = Course::embedded(moulinette::embedded());
    let checkout = Course::read(&repository(), moulinette::embedded().runtimes).unwrap();

    for parts in [RUNTIMES, ["exercises", "reference", "rubrics", "templates"]] {
        assert_eq!(embedded.digest(&parts), checkout.digest(&parts));
    }
    assert!(!embedded.has_samples());
}

#[test]
#[cfg(feature = "course")]
fn the_built_in_course_needs_no_defaults() {
    let course = Course::embedded(moulinette::embedded());

    for (path, _) in course.below("exercises").chain(course.below("reference")) {
        let is_generated_from_checks = path.ends_with("/checks_rs.rs");
        let is_written = repository().join(path).is_file();
        assert!(
            is_written || is_generated_from_checks,
            "{path} is a default"
        );
    }
}

#[test]
fn a_course_adds_its_crates_to_the_built_in_ones() {
    let root = tempfile::tempdir().unwrap();
    for folder in ["exercises", "reference", "rubrics"] {
        fs::create_dir(root.path().join(folder)).unwrap();
    }
    let manifest = "[workspace.dependencies]\nitoa = '=1.0.1'";
    fs::write(root.path().join("Cargo.toml"), manifest).unwrap();

    let course = Course::read(root.path(), moulinette::embedded().runtimes).unwrap();

    let workspace = course.manifest().unwrap().workspace.as_ref().unwrap();
    assert!(workspace.dependencies.contains_key("itoa"));
    assert!(workspace.dependencies.contains_key("proptest"));
    assert_eq!(course.below("reference").count(), 0);
}

#[test]
fn a_course_with_the_runtime_of_another_version_is_refused() {
    let root = tempfile::tempdir().unwrap();
    for folder in ["exercises", "reference", "rubrics", "grader/runner"] {
        fs::create_dir_all(root.path().join(folder)).unwrap();
    }
    let read = |version: &str| {
        let manifest = format!("[workspace.package]\nversion = '{version}'");
        fs::write(root.path().join("Cargo.toml"), manifest).unwrap();
        Course::read(root.path(), moulinette::embedded().runtimes).map(drop)
    };

    read(env!("CARGO_PKG_VERSION")).unwrap();
    let refusal = read("5.0.0").unwrap_err().to_string();
    assert!(refusal.contains("runtime of moulinette 5.0.0"), "{refusal}");
    assert!(refusal.contains("update that checkout"), "{refusal}");

    // Without a runtime, the version is the course's own.
    fs::remove_dir_all(root.path().join("grader")).unwrap();
    read("5.0.0").unwrap();
}
