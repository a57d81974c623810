//! The file `exercises/ID/.verified.lock`, which has the inputs of the last successful `verify`.
//!
//! A course leaves out hidden files. So a record is in no cache key, class or handout.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::samples;
use moulinette_compile::kit;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::{crates, lint_tools};
use moulinette_course::starters::portable_manifest::starter_id;
use moulinette_course::starters::translation;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::lint::Tool;

const HEADER: &str =
    "# `moulinette verify` found the exercise valid with these inputs. Commit this file.\n";

/// The number of hexadecimal digits that are kept of a digest.
const DIGITS: usize = 16;

/// Everything that decides whether an exercise is valid. Nothing in it depends on the host.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// A digest of `inputs`. Without this line, git could merge two records into the record of a
    /// state that was never verified.
    digest: String,
    /// The digest or the version of each input, by its path or its description.
    inputs: BTreeMap<String, String>,
}

impl Record {
    /// Returns the path of an exercise's record, relative to the course.
    pub fn path(id: &ExerciseId) -> String {
        format!("exercises/{id}/.verified.lock")
    }

    /// Returns the current inputs of `package`, which must have the checks of its extensions.
    /// `rust_release` is a number such as `1.95.0`.
    pub fn new(course: &Course, package: &Package, rust_release: &str) -> Self {
        let exercise = &package.exercise;
        let folders = list_crates(course, exercise);

        let mut inputs = BTreeMap::new();
        for path in list_paths(course, exercise, &folders) {
            let digest = course.digest(&[&path]);
            inputs.insert(path, shorten(digest));
        }

        let locked_crates = kit::digest_crates(course, exercise, &folders);
        for (name, value) in [
            ("the locked crates", shorten(locked_crates)),
            ("the rubric's rules", digest_rules(course, package)),
            (
                "the judge and runner",
                shorten(kit::digest_runtimes(course)),
            ),
            ("the version of Rust", rust_release.to_owned()),
            (
                "the version of moulinette",
                env!("CARGO_PKG_VERSION").to_owned(),
            ),
        ] {
            inputs.insert(name.to_owned(), value);
        }

        let digest = digest_json(&inputs);
        Self { digest, inputs }
    }

    /// Reads an exercise's record in the course at `root`, unless it is missing or damaged.
    pub fn read(root: &Path, id: &ExerciseId) -> Option<Self> {
        let bytes = fs_err::read(root.join(Self::path(id))).ok()?;
        toml::from_slice(&bytes).ok()
    }

    /// Writes this record of the exercise `id` into the course at `root`.
    pub fn write(&self, root: &Path, id: &ExerciseId) -> io::Result<()> {
        let text = toml::to_string(self).expect("a record is plain data");
        fs_err::write(root.join(Self::path(id)), HEADER.to_owned() + &text)
    }

    /// Returns the names of the inputs that differ from those of the `earlier` record.
    pub fn changes_since<'a>(&'a self, earlier: &'a Self) -> Vec<&'a str> {
        let mut names = BTreeSet::from_iter(self.inputs.keys().chain(earlier.inputs.keys()));
        names.retain(|name| self.inputs.get(*name) != earlier.inputs.get(*name));
        names.into_iter().map(String::as_str).collect()
    }
}

/// Returns the folders of the course's crates that `exercise` may be built from.
fn list_crates(course: &Course, exercise: &Exercise) -> Vec<String> {
    let mut folders = vec![
        format!("exercises/{}", exercise.id),
        crates::extra_folder(&exercise.id),
    ];
    for lab in exercise.earlier.iter().chain([exercise]) {
        folders.push(format!("reference/{}", lab.id));
        folders.push(format!("templates/{}", lab.id));
    }

    let shared = course.path_crates().filter(|it| starter_id(it).is_none());
    folders.extend(shared.map(str::to_owned));
    folders
}

/// Returns the files and folders that get a digest each: each file in `src/` and each other entry
/// of `folders`, each sample, and the translations of the starter.
fn list_paths(course: &Course, exercise: &Exercise, folders: &[String]) -> Vec<String> {
    let id = &exercise.id;
    let samples_folder = format!("{}/{id}", samples::FOLDER);

    let mut paths = Vec::new();
    for folder in folders.iter().chain([&samples_folder]) {
        for name in course.entries(folder) {
            let path = format!("{folder}/{name}");
            if name == "src" {
                paths.extend(course.below(&path).map(|(file, _)| file.to_owned()));
            } else {
                paths.push(path);
            }
        }
    }

    for language in Language::ALL {
        let path = translation::path(id.as_str(), language);
        if course.bytes(&path).is_some() {
            paths.push(path);
        }
    }
    paths
}

/// Returns a digest of the settings that decide which checks run and which verdicts they give.
/// Points are left out, because they can only cause warnings.
fn digest_rules(course: &Course, package: &Package) -> String {
    let exercise = &package.exercise;
    let rubric = &package.rubric;

    let mut tool_settings = Vec::new();
    for tool in Tool::needed_by(&exercise.lints) {
        tool_settings.push(lint_tools::settings(course, &exercise.id, tool));
    }

    digest_json(&(
        rubric.verdict_rules(),
        &rubric.critical().checks,
        Vec::from_iter(rubric.voided().keys()),
        &package.parts,
        &exercise.lints,
        tool_settings,
    ))
}

fn digest_json(value: &impl Serialize) -> String {
    let json = serde_json::to_vec(value).expect("the keys of all maps are strings");
    shorten(blake3::hash(&json))
}

fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..DIGITS].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_course::testing::built_in_course;

    fn read_package(course: &Course) -> Package {
        let catalog = Catalog::read_with_extensions(course, &["ex26".parse().unwrap()]).unwrap();
        catalog.packages.into_values().next().unwrap()
    }

    /// Returns a copy of `course` with the first `from` in the file `path` replaced.
    fn edit(course: &Course, path: &str, from: &str, to: &str) -> Course {
        let text = course.text(path).unwrap_or_default();
        assert!(text.contains(from), "{path}");

        let mut edited = course.clone();
        edited.insert(path.to_owned(), text.replacen(from, to, 1));
        edited
    }

    #[test]
    fn a_record_covers_only_the_files_and_crates_of_its_exercise() {
        let course = built_in_course();
        let package = read_package(&course);
        let before = Record::new(&course, &package, "1.95.0");
        let fits = |path: &str, from: &str| {
            let edited = edit(&course, path, from, &format!("{from}9"));
            Record::new(&edited, &package, "1.95.0") == before
        };

        for path in [
            "exercises/ex26/mutants.toml",
            "exercises/ex26/statement.md",
            "reference/ex26/src/lib.rs",
            "templates/ex26/src/lib.rs",
            "templates/fr/ex26.toml",
            "tests/submissions/ex26/perfect/expected.toml",
            "grader/runner/src/lib.rs",
        ] {
            assert!(!fits(path, ""), "{path}");
        }
        assert!(!fits("Cargo.lock", "name = \"proptest\"\nversion = \""));
        assert_ne!(Record::new(&course, &package, "1.96.0"), before);

        assert!(fits("reference/ex00/src/lib.rs", ""));
        assert!(fits("Cargo.lock", "name = \"indicatif\"\nversion = \""));
    }

    #[test]
    fn a_record_covers_limits_but_not_points() {
        let course = built_in_course();
        let record_with = |from: &str, to: &str| {
            let edited = edit(&course, "rubrics/ex26.toml", from, to);
            Record::new(&edited, &read_package(&edited), "1.95.0")
        };
        let before = record_with("", "");

        assert_eq!(record_with("points = 2\n", "points = 5\n"), before);

        let other_limit = record_with("-growth\" = 2", "-growth\" = 3");
        assert_eq!(other_limit.changes_since(&before), ["the rubric's rules"]);
    }
}
