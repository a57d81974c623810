//! The public tests of an exercise: their cargo targets, their files and their checks.
//!
//! They are the tests of the crate `reference/ID`, plus `exercises/ID/spec.rs` as `tests/spec.rs`.
//! Only the compiler knows their names; see [`Listing`].

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::diagnostic::Diagnostic;
use super::listing::{Listed, Listing, TargetKind};
use super::{Course, discovery, hash_file};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::{Exercise, TestKind};
use moulinette_model::ids::{CheckId, ExerciseId};

mod checks;
mod targets;

/// The path of `spec.rs` in a crate.
pub const SPEC: &str = "tests/spec.rs";

/// The tests of one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suite {
    /// The name of the cargo package.
    pub package: String,
    /// The name of the library's crate, or of the first program's if there is no library.
    pub crate_name: String,
    /// The features that are enabled by default.
    pub features: Vec<String>,
    /// The crates that only the reference depends on. Adding them to the manifest is part of the task.
    pub must_declare: Vec<String>,
    /// The library if there is one, then the programs, then the integration tests.
    pub targets: Vec<Target>,
    /// The integration tests and data files, by path in the crate. None is part of the solution.
    #[serde(skip)]
    pub files: BTreeMap<String, Vec<u8>>,
    /// The paths in `files` that students must not see.
    pub secret: BTreeSet<String>,
    /// The setting `tests.optional_fields`.
    pub optional_fields: bool,
    /// The tests that the compiler found.
    pub listing: Listing,
    /// The tests that are graded, in the order of the checks.
    pub tests: Vec<Test>,
}

/// A crate of the reference's package.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// Its kind. Never [`TargetKind::Doc`].
    pub kind: TargetKind,
    /// Its name, which may contain `-`.
    pub name: String,
    /// The path of its root file in the package.
    pub path: String,
    /// Its edition, such as `2021`.
    pub edition: String,
    /// Whether its `#[test]` functions are graded.
    pub has_tests: bool,
    /// Whether its doctests are graded.
    pub has_doctests: bool,
}

/// A public check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Test {
    /// The ID of the check.
    pub id: CheckId,
    /// The index of its program in the listing. `None` for `spec/compiles`, the only check of an
    /// exercise without tests.
    pub program: Option<usize>,
    /// Its path in that program.
    pub name: String,
    /// The 1-based line of its function, or 0 if a macro generates it.
    pub line: u32,
    /// Whether its source and its failure messages are withheld from students.
    pub is_secret: bool,
}

impl Target {
    /// Returns the name that the compiler knows it by.
    pub fn crate_name(&self) -> String {
        self.name.replace('-', "_")
    }
}

impl Suite {
    /// Reads the targets and files of an exercise. The listing has its digest and no tests yet.
    pub(super) fn unlisted(course: &Course, exercise: &Exercise) -> Result<Self, Diagnostic> {
        let id = &exercise.id;
        let in_folder = |folder: &str| {
            let prefix = format!("{folder}/{id}/");
            let (skip, files) = (prefix.len(), course.below(&prefix));
            files
                .map(|(path, bytes)| (&path[skip..], bytes))
                .collect::<BTreeMap<_, _>>()
        };
        let (mut reference, starter) = (in_folder("reference"), in_folder("templates"));
        let spec_path = format!("exercises/{id}/spec.rs");
        if let Some(spec) = course.bytes(&spec_path)
            && reference
                .insert(SPEC, spec)
                .is_some_and(|other| other != spec)
        {
            let message = format!("`reference/{id}/{SPEC}` has the same name in the crate");
            return Err(Diagnostic::about(
                course.label(&spec_path),
                message,
                "rename that file",
            ));
        }
        let mut suite = targets::read(course, exercise, &reference)?;

        let settings = &exercise.tests;
        suite.optional_fields = settings.optional_fields;
        let is_in = |path: &str, place: &String| {
            let rest = path.strip_prefix(place.trim_end_matches('/'));
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let named = || settings.secret.iter().chain(&settings.data);
        let wrong = |message, remedy| {
            Diagnostic::about(
                course.label(&format!("exercises/{id}/exercise.toml")),
                message,
                remedy,
            )
        };
        for place in named() {
            let mut matched = reference
                .keys()
                .filter(|path| is_in(path, place))
                .peekable();
            if matched.peek().is_none() {
                let message =
                    format!("`[tests]` names `{place}`, which `reference/{id}` does not have");
                return Err(wrong(message, "write a path relative to that folder"));
            }
            if matched.any(|path| path.starts_with("src/") && path.ends_with(".rs")) {
                let message = format!("`[tests]` names `{place}`, which is part of the solution");
                return Err(wrong(message, "name only integration tests and data files"));
            }
        }
        let roots = suite
            .targets
            .iter()
            .filter(|target| target.kind == TargetKind::Test);
        let roots: Vec<String> = roots.map(|target| target.path.clone()).collect();
        let places = || roots.iter().chain(named());
        let given = starter.iter().filter(|(path, _)| !path.ends_with(".rs"));
        let own = reference.iter().filter(|(path, _)| {
            path.starts_with("tests/") || places().any(|place| is_in(path, place))
        });
        let files = given.chain(own).filter(|(path, _)| **path != "Cargo.lock");
        suite.files = files
            .map(|(path, bytes)| ((*path).to_owned(), bytes.to_vec()))
            .collect();
        let is_secret = |path: &&String| settings.secret.iter().any(|place| is_in(path, place));
        suite.secret = suite.files.keys().filter(is_secret).cloned().collect();
        if let Some(path) = suite
            .secret
            .iter()
            .find(|path| starter.contains_key(path.as_str()))
        {
            let message = format!("`{path}` is secret, but `templates/{id}` has it too");
            return Err(wrong(message, "remove it from the starter"));
        }

        let mut hasher = blake3::Hasher::new();
        hash_file(&mut hasher, "", format!("{:?}", settings.kinds).as_bytes());
        let reads_sources = settings
            .kinds
            .iter()
            .any(|kind| *kind != TestKind::Integration);
        for (path, bytes) in reference {
            if reads_sources || !path.starts_with("src/") {
                hash_file(&mut hasher, path, bytes);
            }
        }
        // Macros can make a test for each data file.
        for path in suite.files.keys() {
            hash_file(&mut hasher, path, b"");
        }
        suite.listing.digest = hasher.finalize().to_hex()[..16].to_owned();
        Ok(suite)
    }

    /// Reads the tests of an exercise, and returns them with their checks.
    ///
    /// A handout's manifest lists its checks, so none are returned for it.
    pub(super) fn read(
        course: &Course,
        exercise: &Exercise,
    ) -> Result<(Self, Vec<CheckInfo>), Diagnostic> {
        let id = &exercise.id;
        if course.handout().is_some() {
            return Ok((Self::published(course, id)?, Vec::new()));
        }
        let mut suite = Self::unlisted(course, exercise)?;
        suite.listing = Listing::read(course, id, &suite.listing.digest).ok_or_else(|| {
            let remedy = format!("run `moulinette verify {id}`");
            Diagnostic::about(
                course.label(&Listing::path(id)),
                "the list is out of date",
                &remedy,
            )
        })?;
        let checks;
        (suite.tests, checks) = checks::of(course, exercise, &suite)?.into_iter().unzip();
        Ok((suite, checks))
    }

    /// Removes the secret tests and files. Only their paths remain.
    pub fn remove_secrets(&mut self) {
        for index in 0..self.listing.programs.len() {
            if self.is_secret(&self.listing.programs[index]) {
                // The entry stays, because tests refer to programs by index.
                let listed = &mut self.listing.programs[index];
                (listed.tests, listed.ignored) = Default::default();
            }
        }
        self.tests.retain(|test| !test.is_secret);
        self.files.retain(|path, _| !self.secret.contains(path));
    }

    /// Returns the files that a handout needs for these tests, by path in its course.
    pub fn publish(&self, id: &ExerciseId) -> Vec<(String, Vec<u8>)> {
        let index = serde_json::to_vec_pretty(self).expect("a suite is plain data");
        let files = self.files.clone().into_iter();
        files
            .map(|(path, bytes)| (format!("exercises/{id}/suite/{path}"), bytes))
            .chain([(format!("exercises/{id}/suite.json"), index)])
            .collect()
    }

    fn published(course: &Course, id: &ExerciseId) -> Result<Self, Diagnostic> {
        let (index, folder) = (
            format!("exercises/{id}/suite.json"),
            format!("exercises/{id}/suite/"),
        );
        let mut suite: Self = serde_json::from_slice(course.bytes(&index).unwrap_or_default())
            .map_err(|error| {
                Diagnostic::about(index, error.to_string(), "download the handout again")
            })?;
        let files = course.below(&folder);
        suite.files = files
            .map(|(path, bytes)| (path[folder.len()..].to_owned(), bytes.to_vec()))
            .collect();
        Ok(suite)
    }

    /// Returns a remark on the test functions of the starter and the reference that the compiler
    /// did not list, if there are any.
    pub fn describe_unlisted(&self, course: &Course, id: &ExerciseId) -> Option<String> {
        let listed = self
            .listing
            .programs
            .iter()
            .flat_map(|listed| &listed.tests);
        let is_listed = |path: &str| {
            listed
                .clone()
                .any(|test| format!("{test}::").starts_with(&format!("{path}::")))
        };
        let mut unlisted = BTreeSet::new();
        for folder in ["reference", "templates"] {
            let text =
                |path: &str| Some(course.text(&format!("{folder}/{id}/{path}"))?.into_owned());
            for target in self.targets.iter().filter(|target| target.has_tests) {
                let functions = discovery::functions(&target.path, &text).into_iter();
                let tests = functions
                    .filter(|(path, function)| function.looks_like_test && !is_listed(path));
                unlisted.extend(tests.map(|(path, _)| format!("`{path}`")));
            }
        }
        let names = Vec::from_iter(unlisted).join(", ");
        (!names.is_empty()).then(|| {
            format!(
                "not graded, because the solution lacks them or a `cfg` turns them off: {names}"
            )
        })
    }

    /// Returns the library, unless the exercise consists of programs.
    pub fn library(&self) -> Option<&Target> {
        self.targets
            .iter()
            .find(|target| target.kind == TargetKind::Lib)
    }

    /// Returns the programs that students write.
    pub fn programs(&self) -> impl Iterator<Item = &Target> {
        self.targets
            .iter()
            .filter(|target| target.kind == TargetKind::Bin)
    }

    /// Returns whether students write only a library, and all tests are outside it.
    pub fn is_library_with_integration_tests(&self) -> bool {
        let mut programs = self.listing.programs.iter();
        self.programs().next().is_none() && programs.all(|listed| listed.kind == TargetKind::Test)
    }

    /// Returns the target that a test program is built from. For doctests, that is the library.
    pub fn target(&self, listed: &Listed) -> Option<&Target> {
        let kind = match listed.kind {
            TargetKind::Doc => TargetKind::Lib,
            kind => kind,
        };
        let mut targets = self.targets.iter();
        targets.find(|target| target.kind == kind && target.name == listed.target)
    }

    /// Returns whether the root file of a test program is secret.
    pub fn is_secret(&self, listed: &Listed) -> bool {
        self.target(listed)
            .is_some_and(|target| self.secret.contains(&target.path))
    }

    /// Returns the test of a public check.
    pub fn test(&self, id: &CheckId) -> Option<&Test> {
        self.tests.iter().find(|test| test.id == *id)
    }

    /// Returns whether only the compiler may read a file. A submission runs inside a secret test.
    pub fn is_secret_source(&self, path: &str) -> bool {
        path.ends_with(".rs") && self.secret.contains(path)
    }

    /// Returns the files that a secret test, or else any other, is compiled and run with.
    pub fn files_for(&self, is_secret: bool) -> impl Iterator<Item = (&str, &[u8])> {
        let files = self
            .files
            .iter()
            .filter(move |(path, _)| is_secret || !self.secret.contains(*path));
        files.map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
    }
}
