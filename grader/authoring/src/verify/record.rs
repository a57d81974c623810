//! The file `exercises/ID/.verified.lock`, which has the inputs of the last successful `verify`, and
//! the weaknesses that this run found.
//!
//! A course leaves out hidden files. So a record is in no cache key, class or handout.
//!
//! A record may leave out a file or a key only if the [`Review`](super::Review), which always runs,
//! finds every problem that an edit of that file or key can cause.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::crates::Crates;
use super::samples::Sample;
use super::warnings::FULL_MARKS;
use super::{Unchanged, Weaknesses};
use crate::samples;
use moulinette_compile::kit;
use moulinette_course::catalog::{Package, Role, can_read_comments};
use moulinette_course::config::crates::GENERAL_MANIFEST;
use moulinette_course::config::lint_tools;
use moulinette_course::rust::essence;
use moulinette_course::{Course, hash_file};
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::lint::Tool;

mod prose;
#[cfg(test)]
mod tests;

const HEADER: &str =
    "# `moulinette verify` found the exercise valid with these inputs. Commit this file.\n";

/// The number of hexadecimal digits that are kept of a digest.
const DIGITS: usize = 16;

/// The names of the inputs that are no files, and concern only the public tests.
const STAGES: &str = "the stages";
const TESTS_HEADERS: &str = "the requirements of the tests";

/// Everything that decides the results of an exercise's reference, starter, mutants and samples.
/// Nothing in it depends on the host or on its release of Rust.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// A digest of `inputs`. Without this line, git could merge two records into the record of a
    /// state that was never verified.
    digest: String,
    /// A digest of all general crates. An unused general crate is no input, but must exist.
    general_crates: String,
    /// The digest or the version of each input, by its path or its description.
    inputs: BTreeMap<String, String>,
    /// The weaknesses that the verification found.
    pub weaknesses: Weaknesses,
}

impl Record {
    /// Returns the path of an exercise's record, relative to the course.
    pub fn path(id: &ExerciseId) -> String {
        format!("exercises/{id}/.verified.lock")
    }

    /// Returns the current inputs of `package`, which must have the checks of its extensions. The
    /// record has no weaknesses yet.
    pub fn new(course: &Course, package: &Package) -> Self {
        let id = &package.exercise.id;
        let crates = Crates::of(course, &package.exercise);

        let mut inputs = BTreeMap::new();
        let has_lints = package.lints().next().is_some();
        let keeps_comments = has_lints || can_read_comments(course, package);
        for (folder, manifest) in &crates.of_course {
            for path in list_paths(course, folder) {
                if path == format!("{folder}/Cargo.toml") {
                    inputs.insert(path, digest_json(manifest));
                } else if !prose::is_file(course, package, &path) {
                    let digest = digest_without_prose(course, id, &path, keeps_comments);
                    inputs.insert(path, digest);
                }
            }
        }

        for sample in Sample::all(course, id) {
            let expected = sample.expected_path();
            let digest = digest_without_prose(course, id, &expected, keeps_comments);
            inputs.insert(expected, digest);
            inputs.insert(
                sample.folder(),
                digest_sample(course, id, &sample, keeps_comments),
            );
        }

        let mut insert = |name: &str, value| inputs.insert(name.to_owned(), value);
        insert("the locked crates", digest_json(&crates.describe(course)));
        insert(
            TESTS_HEADERS,
            digest_requirements(package, CheckKind::is_test),
        );
        insert(
            "the requirements of the other checks",
            digest_requirements(package, |kind| !kind.is_test()),
        );
        insert(STAGES, digest_stages(package));
        insert("the rubric's rules", digest_rules(course, package));
        insert(
            "the version of moulinette",
            env!("CARGO_PKG_VERSION").to_owned(),
        );
        if course.has_judge(id) {
            let sources = kit::digest_runtimes(course).to_string();
            insert(
                "the judge and runner",
                digest_json(&(sources, &crates.of_grader)),
            );
        }

        Self {
            digest: digest_json(&inputs),
            general_crates: shorten(course.digest(&[GENERAL_MANIFEST])),
            inputs,
            weaknesses: Weaknesses::default(),
        }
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

    /// Returns whether both records have the same inputs. Their unused general crates may differ.
    pub fn fits(&self, other: &Self) -> bool {
        self.digest == other.digest && self.inputs == other.inputs
    }

    /// Returns whether both records have the same general crates, whether used or not.
    pub fn has_general_crates_of(&self, other: &Self) -> bool {
        self.general_crates == other.general_crates
    }

    /// Returns the results that still hold since the `earlier` record of the exercise `id`.
    pub fn find_unchanged(&self, earlier: &Self, course: &Course, id: &ExerciseId) -> Unchanged {
        // Git may have merged two records into that of a state which was never verified.
        if earlier.digest != digest_json(&earlier.inputs) {
            return Unchanged::default();
        }

        let mut unchanged = Unchanged {
            kinds: vec![
                CheckKind::Spec,
                CheckKind::Case,
                CheckKind::Hidden,
                CheckKind::Budget,
            ],
            edited_samples: Vec::new(),
        };
        for name in self.changes_since(earlier) {
            if let Some(sample) = name.strip_suffix(&format!("/{}", samples::EXPECTED)) {
                unchanged.edited_samples.push(sample.to_owned());
                continue;
            }

            let mut roles = Vec::from_iter(
                course
                    .below(name)
                    .map(|(path, _)| Role::of(course, id, path)),
            );
            if [STAGES, TESTS_HEADERS].contains(&name) {
                roles.push(Role::Tests);
            } else if roles.is_empty() {
                roles.push(Role::of(course, id, name));
            }
            unchanged
                .kinds
                .retain(|kind| !roles.iter().any(|role| role.affects(*kind)));
        }
        unchanged
    }

    /// Returns the names of the inputs that differ from those of the `earlier` record.
    pub fn changes_since<'a>(&'a self, earlier: &'a Self) -> Vec<&'a str> {
        let mut names = BTreeSet::from_iter(self.inputs.keys().chain(earlier.inputs.keys()));
        names.retain(|name| self.inputs.get(*name) != earlier.inputs.get(*name));
        names.into_iter().map(String::as_str).collect()
    }
}

/// Returns the paths that get a digest each: each file in `src/`, and each other entry of `folder`.
fn list_paths(course: &Course, folder: &str) -> Vec<String> {
    let mut paths = Vec::new();
    for name in course.entries(folder) {
        let path = format!("{folder}/{name}");
        if name == "src" {
            paths.extend(course.below(&path).map(|(file, _)| file.to_owned()));
        } else {
            paths.push(path);
        }
    }
    paths
}

/// Returns a digest of the file or folder at `path`, which the exercise `id` uses.
fn digest_without_prose(
    course: &Course,
    id: &ExerciseId,
    path: &str,
    keeps_comments: bool,
) -> String {
    if let Some(settings) = prose::read_settings(course, id, path) {
        return digest_json(&settings);
    }

    let mut hasher = blake3::Hasher::new();
    let file = course.bytes(path).map(|bytes| (path, bytes));
    for (path, bytes) in file.into_iter().chain(course.below(path)) {
        match str::from_utf8(bytes) {
            Ok(text) if path.ends_with(".rs") && !keeps_comments => {
                hash_file(&mut hasher, path, essence::of(text).as_bytes());
            }
            _ => hash_file(&mut hasher, path, bytes),
        }
    }
    shorten(hasher.finalize())
}

/// Returns a digest of the stored files of `sample`, apart from its expected results.
fn digest_sample(
    course: &Course,
    id: &ExerciseId,
    sample: &Sample,
    keeps_comments: bool,
) -> String {
    let mut digests = Vec::new();
    for (path, _) in course.below(&sample.folder()) {
        if path != sample.expected_path() {
            digests.push(digest_without_prose(course, id, path, keeps_comments));
        }
    }
    digest_json(&digests)
}

/// Returns a digest of the functions and the tests of each stage.
fn digest_stages(package: &Package) -> String {
    let stages = package.exercise.stages.iter();
    digest_json(&Vec::from_iter(stages.map(|it| (&it.functions, &it.tests))))
}

/// Returns a digest of the requirements that each check names in its doc comment. They decide which
/// functions a check needs, and whether it tests an extension.
fn digest_requirements(package: &Package, is_selected: fn(CheckKind) -> bool) -> String {
    let checks = package.checks.iter().filter(|it| is_selected(it.id.kind()));
    digest_json(&Vec::from_iter(checks.map(|it| (&it.id, &it.requirements))))
}

/// Returns a digest of the settings that decide which checks run and which verdicts they give.
/// Points are left out, because each run judges the stored weaknesses by the present points.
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
        Vec::from_iter(exercise.tests.skip.keys()),
        exercise.accepted_warnings.contains_key(FULL_MARKS),
    ))
}

fn digest_json(value: &impl Serialize) -> String {
    let json = serde_json::to_vec(value).expect("the keys of all maps are strings");
    shorten(blake3::hash(&json))
}

fn shorten(digest: blake3::Hash) -> String {
    digest.to_hex()[..DIGITS].to_owned()
}
