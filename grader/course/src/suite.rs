//! The public tests of an exercise: their cargo targets, their files and their checks.
//!
//! They are the tests of the crate `reference/ID`, plus `exercises/ID/spec.rs` as `tests/spec.rs`.
//! Only the compiler knows their names; see [`Listing`]. Each [case](crate::cases) is a test too.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Course;
use super::cases::Case;
use super::diagnostic::Diagnostic;
use super::rust::cfg::{Cfg, host_triple};
use crate::checks::discovery;
use extracted::{Example, UnitTests};
use listing::{Listed, Listing, TargetKind};
use moulinette_model::advise;
use moulinette_model::cargo_config::CargoConfig;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckId, ExerciseId};
use test_work::{CrateFiles, TestWork};

mod cases;
mod checks;
mod cut;
mod dependencies;
pub mod extracted;
pub mod file_use;
mod files;
pub mod listing;
mod places;
mod skip;
mod targets;
mod test_index;
pub mod test_work;
mod undecided;

pub use checks::COMPILES;
pub use places::Places;

/// The path of `spec.rs` in a crate.
const SPEC: &str = "tests/spec.rs";

/// The tests of one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suite {
    /// The name of the cargo package.
    pub package: String,
    /// The name of the library's crate, or of the first program's if there is no library.
    pub crate_name: String,
    /// The features that are enabled by default.
    pub features: Vec<String>,
    /// The names of the crates that the reference depends on, but the starter does not. Students
    /// must add these crates to their manifest themselves.
    pub must_declare: Vec<String>,
    /// Whether tests can use proptest, whose inputs follow from the seed of the grading.
    #[serde(skip)]
    pub has_proptest: bool,
    /// The library if there is one, then the programs, then the integration tests.
    pub targets: Vec<Target>,
    /// The integration tests and their data files, by path in the crate. These files are no part of
    /// the solution.
    #[serde(skip)]
    pub files: BTreeMap<String, Vec<u8>>,
    /// The paths in `files` that students must not see.
    pub secret: BTreeSet<String>,
    /// The module files of the reference's library and programs. See [`Self::is_source`].
    #[serde(skip)]
    pub modules: BTreeSet<String>,
    /// The paths of the reference's files that students get only if the tests are observed to use
    /// them. Until the tests are listed, `files` has all these files.
    #[serde(skip)]
    pub undecided: BTreeSet<String>,
    /// The files, other than the code in `src/`, that differ between the starter and the solution
    /// and that tests may use. Students are meant to edit these files, so tests see the
    /// submission's copy. If the submission has none, tests see the starter's copy.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub work: BTreeSet<String>,
    /// The paths of the files of integration tests in which students write code. `files` has only
    /// the course's part of such a file. See [`crate::suite::test_work`].
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub work_files: BTreeSet<String>,
    /// The root files of the integration tests that have one of the `work_files` as a module.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub work_roots: BTreeSet<String>,
    /// The solution's code beside the tests. Empty in a handout.
    #[serde(skip)]
    pub test_work: TestWork,
    /// The `undecided` files that are below a secret folder and that the starter lacks. Students
    /// never get these files, and a test that needs one is secret.
    #[serde(skip)]
    pub in_secret_folders: BTreeSet<String>,
    /// The files that tests use but do not get. Such a file is compiled into the solution and is
    /// missing from the starter, so publishing it would reveal a part of the solution.
    #[serde(skip)]
    pub withheld: BTreeSet<String>,
    /// Whether a build script of the reference (with `generated`) or of an earlier crate is run. The
    /// script can read any file of the reference, so its outputs are private unless an observation
    /// shows that students need them.
    #[serde(skip)]
    pub has_build_script: bool,
    /// The paths of the files from which the tests of other assignments were removed. `files` has a
    /// shortened version of such a file, or lacks the file if no test in it remains.
    #[serde(skip)]
    pub cut: BTreeSet<String>,
    /// The paths of the tests of other assignments that were removed, such as `tests::pops`.
    #[serde(skip)]
    pub cut_names: BTreeSet<String>,
    /// The value of `tests.optional_fields` in exercise.toml.
    pub optional_fields: bool,
    /// The table `[cargo]` of the exercise.
    #[serde(default, skip_serializing_if = "CargoConfig::is_empty")]
    pub cargo: CargoConfig,
    /// The cases, by the ID of their check. A case is graded only if `tests` has its check.
    #[serde(skip)]
    pub cases: BTreeMap<CheckId, Arc<Case>>,
    /// Whether the exercise has any case. The flag stays true in a handout from which all cases
    /// were left out as secret.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_cases: bool,
    /// Whether the suite only serves to observe the reference, and so lacks the reference's answers.
    /// A case then passes with any result that could become its answer.
    #[serde(skip)]
    pub is_observed: bool,
    /// The tests that the compiler found.
    pub listing: Listing,
    /// The tests that are graded, in the order of the checks.
    pub tests: Vec<Test>,
    /// The tests that `tests.skip` in exercise.toml excludes from grading. The list is empty in a
    /// handout.
    #[serde(skip)]
    pub skipped: Vec<Test>,
}

/// A cargo target of the reference: its library, a program or an integration test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Target {
    /// The kind of the target. Never [`TargetKind::Doc`].
    pub kind: TargetKind,
    /// The name of the target, which may contain `-`.
    pub name: String,
    /// The path of the target's root file in the package.
    pub path: String,
    /// The Rust edition, such as `2021`.
    pub edition: String,
    /// Whether the target's `#[test]` functions are graded.
    pub has_tests: bool,
    /// Whether the target's doctests are graded.
    pub has_doctests: bool,
}

/// A public check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Test {
    /// The ID of the check.
    pub id: CheckId,
    /// The index of the test's program in [`Listing::programs`]. `None` for a case, and for
    /// `spec/compiles`, which is the only check of an exercise without tests.
    pub program: Option<usize>,
    /// The path of the test in its program, such as `tests::pops`.
    pub name: String,
    /// The 1-based line of the test's function, or 0 if a macro generates the test.
    pub line: u32,
    /// Whether the test's source and its failure messages are withheld from students.
    pub is_secret: bool,
}

impl Target {
    /// Returns the target's name as a crate, with `_` in place of `-`.
    pub fn crate_name(&self) -> String {
        self.name.replace('-', "_")
    }
}

impl Suite {
    /// Reads the targets, files and cases of an exercise, but not its `tests.lock`. The suite's
    /// listing has only the digest that an up-to-date `tests.lock` must have.
    pub(super) fn unlisted(course: &Course, exercise: &Exercise) -> Result<Self, Diagnostic> {
        let mut crates = files::Crates::read(course, exercise)?;

        let mut suite = targets::read(course, exercise, &crates.reference)?;
        suite.cargo = exercise.cargo.clone();
        crates.work = crates.find_test_work(&suite);
        suite.set_test_work(&crates.work, exercise);
        suite.optional_fields = exercise.tests.optional_fields;
        suite.modules = crates.find_modules(&suite);
        suite.undecided = &crates.undecided(&suite.targets) - &suite.modules;
        suite.in_secret_folders = suite.undecided.clone();
        suite
            .in_secret_folders
            .retain(|path| crates.is_secret_by_folder(path));
        suite.has_build_script = exercise.generated || crates.has_earlier_build_script();
        suite.files = crates.select_files(&suite.targets, &suite.undecided)?;
        suite.secret = crates.select_secrets(&suite.files, &crates.secret_roots(&suite))?;
        suite.read_cases(course, exercise)?;
        suite.listing.digest = crates.listing_digest(&suite);
        Ok(suite)
    }

    /// Records the `work` that students do in the files of integration tests.
    fn set_test_work(&mut self, work: &TestWork, exercise: &Exercise) {
        self.test_work = work.clone();
        self.work_roots = work.programs.keys().cloned().collect();

        // Students are not told the names of the files that only the solution has.
        for (path, file) in &work.files {
            if file.tests.is_some() || exercise.starter.files.contains_key(path) {
                self.work_files.insert(path.clone());
            }
        }
    }

    /// Reads the tests of an exercise. Returns the suite, and the check of each graded test.
    ///
    /// For a handout, the list of checks is empty, because the handout's index file lists the
    /// checks.
    pub(super) fn read(
        course: &Course,
        exercise: &Exercise,
    ) -> Result<(Self, Vec<CheckInfo>), Diagnostic> {
        let id = &exercise.id;
        if course.handout().is_some() {
            return Ok((Self::published(course, exercise)?, Vec::new()));
        }

        // Reading a course compiles nothing, so the list of tests comes from `tests.lock`.
        let mut suite = Self::unlisted(course, exercise)?;
        let Some(listing) = Listing::read(course, id, &suite.listing.digest) else {
            return Err(Diagnostic::about(
                course.label(&Listing::path(id)),
                "the list is out of date",
                format!("run `{}`", advise!("verify {}", id)),
            ));
        };
        suite.listing = listing;

        // Load the files of the reference and the starter. Files that are part of the solution must
        // not reach students, even if tests use them.
        let mut crates = files::Crates::read(course, exercise)?;
        crates.work = suite.test_work.clone();
        suite.withhold_solution(&crates);

        // Keep the undecided files that a test used.
        let used = &suite.listing.files;
        let kept = &used.of_tests() & &suite.undecided;
        suite.files = crates.select_files(&suite.targets, &kept)?;

        // A file is secret if only secret tests use it, if it is in a secret folder, or if it is
        // the root of a test program that needs such a folder.
        let mut secret = &used.secret | &suite.in_secret_folders;
        secret.extend(crates.secret_roots(&suite));
        suite.secret = crates.select_secrets(&suite.files, &secret)?;

        // A case may omit its expected output, which is then the reference's output from
        // `tests.lock`. Fill these in. Then fail if students would get a copy of a secret case's
        // file.
        suite.complete_cases();
        suite.require_secret_cases_withheld(course, id)?;

        // Every listed test and every case becomes a check, unless exercise.toml skips it.
        let mut graded = checks::list(course, exercise, &suite)?;
        suite.add_case_tests(&mut graded);
        suite.skipped = skip::remove(course, exercise, &mut graded)?;

        let (tests, checks) = graded.into_iter().unzip();
        suite.tests = tests;
        Ok((suite, checks))
    }

    /// Finds the files that tests use but that belong to the solution. Removes these files from the
    /// listing, so that the reference's copies are not published.
    ///
    /// The files of which students write their own version are stored in `self.work`, and the
    /// others in `self.withheld`.
    fn withhold_solution(&mut self, crates: &files::Crates<'_>) {
        self.work = crates.work(&self.targets, &self.listing.files);
        self.work.extend(self.test_work.files.keys().cloned());
        self.work.extend(self.test_work.included.iter().cloned());
        self.withheld = crates.withheld(&self.listing.files);

        let private = &self.work | &self.withheld;
        self.listing.files.remove_from_tests(&private);
        for listed in &mut self.listing.programs {
            let copies = &mut listed.unit_tests.included;
            copies.retain(|path, _| !private.contains(path));
        }
    }

    /// Returns whether the file at `path` is code of the library or of a program: a module that is
    /// reached from their root files, or any Rust file in `src/`.
    pub fn is_source(&self, path: &str) -> bool {
        self.modules.contains(path) || (path.starts_with("src/") && path.ends_with(".rs"))
    }

    /// Returns whether the reference's tests must be run and observed, to learn which of its files
    /// students get.
    pub fn needs_observation(&self) -> bool {
        !self.undecided.is_empty() || self.has_build_script
    }

    /// Adds every test of `listing`, including ignored and skipped tests, to a suite that was read
    /// without its `tests.lock`. Returns the checks of these tests.
    pub(super) fn add_every_test(
        &mut self,
        course: &Course,
        exercise: &Exercise,
        listing: &Listing,
    ) -> Vec<CheckInfo> {
        let mut grading_all = exercise.clone();
        grading_all.tests.ignored = true;

        self.listing = listing.clone();
        self.is_observed = true;
        // The only error is that no test is graded.
        let mut listed = checks::list(course, &grading_all, self).unwrap_or_default();
        self.add_case_tests(&mut listed);
        let (tests, checks) = listed.into_iter().unzip();
        self.tests = tests;
        checks
    }

    /// Removes the secret tests, cases and files. The paths of the secret files stay in `secret`.
    pub fn remove_secrets(&mut self) {
        for index in 0..self.listing.programs.len() {
            if self.is_secret(&self.listing.programs[index]) {
                // The entry stays, because tests refer to programs by index.
                let listed = &mut self.listing.programs[index];
                listed.tests.clear();
                listed.ignored.clear();
                listed.examples.clear();
                listed.unit_tests = UnitTests::default();
            }
        }

        self.tests.retain(|test| !test.is_secret);
        self.cases.retain(|_, case| !case.is_secret);
        self.files.retain(|path, _| !self.secret.contains(path));
    }

    /// Returns the files that a handout needs to run the tests of the exercise `id`, as pairs of a
    /// path in the handout's course and the file's contents. These are the test files, the files of
    /// the graded cases, and `suite.json`, which is this suite serialised.
    pub fn publish(&self, id: &ExerciseId) -> Vec<(String, Vec<u8>)> {
        let mut published = Vec::new();
        for (path, bytes) in &self.files {
            published.push((format!("exercises/{id}/suite/{path}"), bytes.clone()));
        }

        let folder = super::cases::folder(id);
        for (path, bytes) in self.graded_cases().flat_map(|case| &case.files) {
            published.push((format!("{folder}/{path}"), bytes.clone()));
        }

        // Leave out the doctests that are not graded, since such an example may show a piece of the
        // solution.
        let mut reduced = self.clone();
        for listed in &mut reduced.listing.programs {
            listed
                .examples
                .retain(|example| self.grades_example(example));
        }

        // The names of the work files that only the solution has would reveal its layout.
        reduced
            .work
            .retain(|path| self.work_files.contains(path) || !self.test_work.contains(path));

        // The answer to a secret or skipped case must not be published.
        let answers = &mut reduced.listing.answers;
        answers.retain(|check, _| self.test(check).is_some());

        let index = serde_json::to_vec_pretty(&reduced).expect("a suite is plain data");
        published.push((format!("exercises/{id}/suite.json"), index));
        published
    }

    /// Returns the Rust code of the integration tests, the unit tests and the graded doctests, joined
    /// together. Secret files are included if `with_secrets` is set.
    pub fn test_code(&self, with_secrets: bool) -> String {
        let mut pieces = Vec::new();
        for (path, bytes) in self.files_for(with_secrets) {
            if path.ends_with(".rs") {
                pieces.push(str::from_utf8(bytes).unwrap_or_default());
            }
        }
        for listed in &self.listing.programs {
            if self.is_secret(listed) && !with_secrets {
                continue;
            }

            let unit_tests = &listed.unit_tests;
            pieces.extend(unit_tests.items.iter().map(|item| item.text.as_str()));
            pieces.extend(unit_tests.modules.values().map(String::as_str));

            let graded = listed.examples.iter().filter(|it| self.grades_example(it));
            pieces.extend(graded.map(|example| example.code.as_str()));
        }
        pieces.join("\n")
    }

    /// Returns whether the doctest `example` is one of the graded tests.
    pub fn grades_example(&self, example: &Example) -> bool {
        self.tests.iter().any(|test| test.id.name() == example.name)
    }

    /// Returns the graded doctests that are not secret.
    pub fn public_examples(&self) -> Vec<&Example> {
        let programs = self.listing.programs.iter();
        let public = programs.filter(|listed| !self.is_secret(listed));
        let examples = public.flat_map(|listed| &listed.examples);
        examples.filter(|it| self.grades_example(it)).collect()
    }

    /// Returns the doctests that are graded.
    pub fn graded_examples(&self) -> impl Iterator<Item = &Example> {
        let programs = self.listing.programs.iter();
        let examples = programs.flat_map(|listed| &listed.examples);
        examples.filter(|example| self.grades_example(example))
    }

    /// Reads the suite of the exercise `id` from a handout, in the form that [`Self::publish`]
    /// returns.
    fn published(course: &Course, exercise: &Exercise) -> Result<Self, Diagnostic> {
        let id = &exercise.id;
        let index_path = format!("exercises/{id}/suite.json");
        let index = course.bytes(&index_path).unwrap_or_default();
        let mut suite: Self = serde_json::from_slice(index).map_err(|error| {
            Diagnostic::about(index_path, error.to_string(), "download the handout again")
        })?;

        let folder = format!("exercises/{id}/suite/");
        for (path, bytes) in course.below(&folder) {
            suite
                .files
                .insert(path[folder.len()..].to_owned(), bytes.to_vec());
        }

        suite.read_cases(course, exercise)?;
        suite.complete_cases();
        Ok(suite)
    }

    /// Returns the text of each Rust file among the tests' files, by path.
    pub(crate) fn rust_texts(&self) -> BTreeMap<String, String> {
        let code = self.files.iter().filter(|(path, _)| path.ends_with(".rs"));
        code.map(|(path, bytes)| (path.clone(), String::from_utf8_lossy(bytes).into_owned()))
            .collect()
    }

    /// Returns a remark that names the test functions which are in the source of the starter or the
    /// reference of the exercise `id`, but which the compiler did not list and which are therefore
    /// not graded. Returns `None` if there are no such functions.
    pub fn describe_unlisted(&self, course: &Course, id: &ExerciseId) -> Option<String> {
        let mut unlisted = BTreeSet::new();
        // The starter is in the folder `templates`.
        for folder in ["reference", "templates"] {
            let texts = course.texts(&format!("{folder}/{id}"));
            for target in self.targets.iter().filter(|target| target.has_tests) {
                for (name, function) in discovery::functions(&target.path, &texts) {
                    if function.is_test && !self.lists_function(&name) {
                        unlisted.insert(format!("`{name}`"));
                    }
                }
            }
        }
        if unlisted.is_empty() {
            return None;
        }

        let names = Vec::from_iter(unlisted).join(", ");
        Some(format!(
            "not graded, because the solution lacks them or a `cfg` turns them off: {names}"
        ))
    }

    /// Returns whether the compiler listed the function `path` as a test, or as a module of
    /// parameterised tests.
    fn lists_function(&self, path: &str) -> bool {
        let prefix = format!("{path}::");
        let mut tests = self
            .listing
            .programs
            .iter()
            .flat_map(|listed| &listed.tests);
        tests.any(|test| format!("{test}::").replace("r#", "").starts_with(&prefix))
    }

    /// Returns the `cfg` options of a build with the default features and debug assertions.
    pub fn cfg(&self) -> Cfg {
        let features: Vec<&str> = self.features.iter().map(String::as_str).collect();
        Cfg::new(&host_triple(), &features, true).with_options(&self.cargo.cfg)
    }

    /// Returns the library target, or `None` if the exercise has only programs.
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
        let has_programs = self.programs().next().is_some();
        let has_only_integration_tests = self
            .listing
            .programs
            .iter()
            .all(|listed| listed.kind == TargetKind::Test);
        !has_programs && has_only_integration_tests
    }

    /// Returns the target that a test program is built from. For doctests, that is the library.
    pub fn target(&self, listed: &Listed) -> Option<&Target> {
        let kind = match listed.kind {
            TargetKind::Doc => TargetKind::Lib,
            kind => kind,
        };
        self.targets
            .iter()
            .find(|target| target.kind == kind && target.name == listed.target)
    }

    /// Returns whether a test program is secret, because it needs a secret file or its root file is
    /// one.
    pub fn is_secret(&self, listed: &Listed) -> bool {
        let has_secret_root = self
            .target(listed)
            .is_some_and(|target| self.secret.contains(&target.path));
        listed.needs_secrets || has_secret_root
    }

    /// Returns the paths of all tests of the cargo target that `listed` is built from. A target has
    /// two records if only some of its tests are secret.
    pub fn tests_of_target<'s>(&'s self, listed: &'s Listed) -> impl Iterator<Item = &'s String> {
        let records = self.listing.programs.iter();
        records
            .filter(|other| other.kind == listed.kind && other.target == listed.target)
            .flat_map(|other| &other.tests)
    }

    /// Returns the test of a public check.
    pub fn test(&self, id: &CheckId) -> Option<&Test> {
        self.tests.iter().find(|test| test.id == *id)
    }

    /// Returns whether the file at `path` is the Rust source of a secret test. Only the compiler
    /// may read such a file: a submission runs inside the test, and could otherwise print it.
    pub fn is_secret_source(&self, path: &str) -> bool {
        path.ends_with(".rs") && self.secret.contains(path)
    }

    /// Returns the path and the contents of each file of the tests that is not secret.
    pub fn public_files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.files_for(false)
    }

    /// Returns the path and the contents of each file that a test is compiled and run with. A test
    /// that `is_secret` gets all files, and any other test gets only the public files.
    pub fn files_for(&self, is_secret: bool) -> impl Iterator<Item = (&str, &[u8])> {
        self.files
            .iter()
            .filter(move |(path, _)| is_secret || !self.secret.contains(*path))
            .map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
    }
}
