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

use super::Weaknesses;
use super::crates::Crates;
use super::samples::Sample;
use super::warnings::FULL_MARKS;
use moulinette_compile::kit;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::config::crates::GENERAL_MANIFEST;
use moulinette_course::config::lint_tools;
use moulinette_model::ids::ExerciseId;
use moulinette_model::lint::Tool;

mod prose;
#[cfg(test)]
mod tests;

const HEADER: &str =
    "# `moulinette verify` found the exercise valid with these inputs. Commit this file.\n";

/// The number of hexadecimal digits that are kept of a digest.
const DIGITS: usize = 16;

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
        for (folder, manifest) in &crates.of_course {
            for path in list_paths(course, folder) {
                if path == format!("{folder}/Cargo.toml") {
                    inputs.insert(path, digest_json(manifest));
                } else if !prose::is_file(course, package, &path) {
                    inputs.insert(path.clone(), digest_without_prose(course, package, &path));
                }
            }
        }

        for sample in Sample::all(course, id) {
            inputs.insert(sample.folder(), digest_sample(course, package, &sample));
        }

        let mut insert = |name: &str, value| inputs.insert(name.to_owned(), value);
        insert("the locked crates", digest_json(&crates.describe(course)));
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

/// Returns a digest of the file or folder at `path`.
fn digest_without_prose(course: &Course, package: &Package, path: &str) -> String {
    match prose::read_settings(course, &package.exercise.id, path) {
        Some(settings) => digest_json(&settings),
        None => shorten(course.digest(&[path])),
    }
}

/// Returns a digest of the stored files of `sample`.
fn digest_sample(course: &Course, package: &Package, sample: &Sample) -> String {
    let mut digests = Vec::new();
    for (path, _) in course.below(&sample.folder()) {
        digests.push(digest_without_prose(course, package, path));
    }
    digest_json(&digests)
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
