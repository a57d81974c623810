//! The tests that the compiler found in a reference solution: the contents of `tests.lock`.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::extracted::{Example, UnitTests};
use super::file_use::FileUse;
use crate::Course;
use crate::cases::Answer;
use crate::exercise_key::exercise_key;
use moulinette_model::ids::{CheckId, ExerciseId};

const HEADER: &str =
    "# The tests that the compiler lists. `moulinette verify` updates this file.\n";

/// The tests of one exercise, as the compiler listed them in the reference.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    /// The digest of the files that the tests were listed from.
    pub digest: String,
    /// The macros of the standard library, such as `vec!`, that the reference defines itself. Tests
    /// must call the student's version of these macros.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub tested_macros: BTreeSet<String>,
    /// The files of the reference that the tests use.
    #[serde(default, skip_serializing_if = "FileUse::is_empty")]
    pub files: FileUse,
    /// The test programs. A program that has test code but no test is listed too, because it still
    /// has to compile.
    #[serde(default, rename = "program", skip_serializing_if = "Vec::is_empty")]
    pub programs: Vec<Listed>,
    /// The reference's results on the cases that do not state their expected output or status.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub answers: BTreeMap<CheckId, Answer>,
}

/// The kinds of crates that `cargo test` builds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TargetKind {
    /// The library, or its unit tests.
    Lib,
    /// A program, or its unit tests.
    Bin,
    /// An integration test.
    #[default]
    Test,
    /// The doctests of the library.
    Doc,
}

/// The tests of one test program.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listed {
    /// The kind of the cargo target that the test program is built from.
    pub kind: TargetKind,
    /// The name of the cargo target.
    pub target: String,
    /// The paths of all tests in the program, as `--list` prints them.
    pub tests: Vec<String>,
    /// The paths of the tests that have `#[ignore]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ignored: Vec<String>,
    /// The source code of the unit tests, if the target is a library or a program.
    #[serde(default, skip_serializing_if = "UnitTests::is_empty")]
    pub unit_tests: UnitTests,
    /// The code of the doctests. A doctest that is marked `ignore` and does not compile is listed
    /// here, but not in the field `tests`.
    #[serde(default, rename = "example", skip_serializing_if = "Vec::is_empty")]
    pub examples: Vec<Example>,
    /// Whether tests of other assignments were cut out of the program. Functions that only those
    /// tests used may remain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_partial: bool,
    /// Whether these tests need a file in a secret folder, and are therefore secret. The other tests
    /// of the same target then have a record of their own.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_secrets: bool,
}

impl Listing {
    /// Returns the path of an exercise's listing in the course.
    pub fn path(exercise: &ExerciseId) -> String {
        format!("exercises/{exercise}/tests.lock")
    }

    /// Returns the exercise's stored listing, if it is up to date. `digest` is the current digest
    /// of the files that tests are listed from.
    ///
    /// Returns `None` if `tests.lock` is missing, is invalid or has another digest. Also returns
    /// `None` if a test failed during the observation of files, and the exercise has changed since.
    pub fn read(course: &Course, exercise: &ExerciseId, digest: &str) -> Option<Self> {
        let listing: Self = toml::from_slice(course.bytes(&Self::path(exercise))?).ok()?;
        let failed_with = listing.files.failed_with.as_ref();
        let is_observation_current =
            failed_with.is_none_or(|key| *key == exercise_key(course, exercise));
        (listing.digest == digest && is_observation_current).then_some(listing)
    }

    /// Returns the text of `tests.lock` for this listing.
    pub fn to_toml(&self) -> String {
        HEADER.to_owned() + &toml::to_string_pretty(self).expect("a listing is plain data")
    }
}
