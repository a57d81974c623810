//! Selects the sources of the runner and judge crates that kits are built from.
//!
//! Tests and examples are left out, so that editing one rebuilds no kit. The kit's key and its
//! workspace must both come from [`files`]: if the workspace could change under the same key, cargo
//! would rebuild the runtimes while existing kits still use the old ones.

use std::borrow::Cow;

use moulinette_course::Course;
use moulinette_course::manifest::{Manifest, TargetList};

/// The folders of the crates `runner` and `judge` in a course.
pub(super) const CRATES: [&str; 2] = ["grader/runner", "grader/judge"];

/// The text that starts an inline module of unit tests.
const INLINE_TESTS: &str = "\n#[cfg(test)]\nmod tests {";

/// Returns the path in the course and the content of each file of the crates `runner` and `judge`.
/// Tests and examples are left out.
pub(super) fn files(course: &Course) -> Vec<(&str, Cow<'_, [u8]>)> {
    let mut files = Vec::new();
    for folder in CRATES {
        for (path, bytes) in course.below(folder) {
            if !is_test_or_example(path) {
                files.push((path, without_tests(path, bytes)));
            }
        }
    }
    files
}

/// Returns whether `path` is a `tests.rs`, is below a folder `tests`, or is below the folder
/// `examples` of a Cargo package.
fn is_test_or_example(path: &str) -> bool {
    let is_test = path
        .split('/')
        .any(|part| part == "tests" || part == "tests.rs");
    // Below `src`, `examples` is an ordinary module.
    let mut outside_src = path.split('/').take_while(|part| *part != "src");
    is_test || outside_src.any(|part| part == "examples")
}

/// Returns the content of the file at `path` without the parts that belong to tests.
fn without_tests<'a>(path: &str, bytes: &'a [u8]) -> Cow<'a, [u8]> {
    let Ok(text) = str::from_utf8(bytes) else {
        return bytes.into();
    };

    if path.ends_with(".rs") {
        without_inline_tests(text).as_bytes().into()
    } else if path.ends_with("/Cargo.toml")
        && let Some(manifest) = without_test_programs(text)
    {
        manifest.into_bytes().into()
    } else {
        bytes.into()
    }
}

/// Returns `source` without its inline test module. The module is removed only if it is the last
/// item, so that no other code is lost.
fn without_inline_tests(source: &str) -> &str {
    let Some((code, from_module)) = source.split_once(INLINE_TESTS) else {
        return source;
    };

    // In formatted code, the first closing brace that is not indented ends the module.
    match from_module.split_once("\n}") {
        Some((_, after_module)) if after_module.trim().is_empty() => code,
        _ => source,
    }
}

/// Returns the manifest `text` without the `[[bin]]` targets whose source is a test or an example.
/// Returns `None` for a manifest that has no `[[bin]]` or is invalid.
fn without_test_programs(text: &str) -> Option<String> {
    let mut manifest = Manifest::parse(text).ok()?;
    if manifest.targets(TargetList::Programs).is_empty() {
        return None;
    }

    manifest.retain_targets(TargetList::Programs, |program| {
        !program.path.is_some_and(is_test_or_example)
    });
    Some(manifest.into_table().to_string())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use walkdir::WalkDir;

    use super::*;
    use crate::kit::{Kit, workspace};
    use moulinette_course::testing::built_in_course;

    const CODE: &str = "fn a() {}\n";

    /// Returns the kit's key for the built-in course with one file added or replaced.
    fn key_with(path: &str, text: &str) -> String {
        let mut course = built_in_course();
        course.insert(path.to_owned(), text.to_owned());
        Kit::key_of(blake3::Hasher::new(), &course)
    }

    fn inline_tests(body: &str) -> String {
        format!("{INLINE_TESTS}\n    {body}\n}}\n")
    }

    #[test]
    fn editing_a_test_or_an_example_keeps_the_key() {
        let key = Kit::key_of(blake3::Hasher::new(), &built_in_course());

        for folder in CRATES {
            for path in [
                "tests/a.rs",
                "tests/support/toy.rs",
                "examples/a.rs",
                "src/tests.rs",
                "src/a/tests.rs",
                "src/a/tests/b.rs",
            ] {
                assert_eq!(key_with(&format!("{folder}/{path}"), CODE), key, "{path}");
            }
        }
    }

    #[test]
    fn editing_an_inline_test_module_keeps_the_key() {
        let path = "grader/judge/src/a.rs";

        for body in ["fn b() {}", "fn c() {}"] {
            let text = CODE.to_owned() + &inline_tests(body);
            assert_eq!(key_with(path, &text), key_with(path, CODE));
        }
    }

    #[test]
    fn editing_code_changes_the_key() {
        for path in [
            "grader/judge/src/lib.rs",
            "grader/judge/src/examples/a.rs",
            "grader/judge/src/test_case.rs",
            "grader/judge/macros/src/lib.rs",
            "grader/runner/build.rs",
        ] {
            assert_ne!(
                key_with(path, CODE),
                key_with(path, "fn b() {}\n"),
                "{path}"
            );
        }

        let path = "grader/runner/src/a.rs";
        let tests = inline_tests("fn b() {}");
        let key = key_with(path, &tests);
        assert_ne!(key_with(path, &format!("{CODE}{tests}")), key);
        assert_ne!(key_with(path, &format!("{tests}{CODE}")), key);
    }

    #[test]
    fn the_workspace_has_exactly_the_hashed_files() {
        let course = built_in_course();
        let root = tempfile::tempdir().unwrap();

        workspace::write_runtime(root.path(), &course).unwrap();

        let hashed = files(&course);
        for (path, bytes) in &hashed {
            assert_eq!(fs::read(root.path().join(path)).unwrap(), **bytes, "{path}");
        }
        let written = WalkDir::new(root.path().join("grader"))
            .into_iter()
            .flatten();
        assert_eq!(
            written.filter(|entry| entry.file_type().is_file()).count(),
            hashed.len()
        );

        let manifest = fs::read_to_string(root.path().join("grader/judge/Cargo.toml")).unwrap();
        assert!(!manifest.contains("tests/"), "{manifest}");
    }
}
