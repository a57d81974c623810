//! Selects the files that the tests of an exercise are compiled and run with, and decides which are
//! secret.

use std::collections::{BTreeMap, BTreeSet};

use super::file_use::{FileUse, is_kept_by_test_crate};
use super::test_work::{Roots, TestWork, rust_texts};
use super::{CrateFiles, SPEC, Suite, Target, TargetKind, undecided};
use crate::diagnostic::Diagnostic;
use crate::file_path::is_in_secret_folder;
use crate::manifest::BUILD_SCRIPT;
use crate::rust::modules;
use crate::{Course, hash_file};
use moulinette_model::exercise::{Exercise, TestKind};
use moulinette_model::ids::ExerciseId;

/// The length of the digest in a listing, in hexadecimal digits.
const DIGEST_DIGITS: usize = 16;

/// The two crates that the course has for an exercise: the reference and the starter.
pub(super) struct Crates<'a> {
    course: &'a Course,
    exercise: &'a Exercise,
    /// The files of `reference/ID`, with the exercise's `spec.rs` as [`SPEC`].
    pub(super) reference: CrateFiles<'a>,
    /// The files of `templates/ID`.
    starter: CrateFiles<'a>,
    /// The student's work in the files of integration tests. The caller sets this field once the
    /// targets are known.
    pub(super) work: TestWork,
}

impl<'a> Crates<'a> {
    /// Reads the files of the reference solution and of the starter crate, and adds the exercise's
    /// `spec.rs` to the reference as [`SPEC`]. Fails if the reference has a different file at that
    /// path.
    pub(super) fn read(course: &'a Course, exercise: &'a Exercise) -> Result<Self, Diagnostic> {
        let id = &exercise.id;
        let mut reference = crate_files(course, "reference", id);
        let starter = crate_files(course, "templates", id);

        let spec_path = format!("exercises/{id}/spec.rs");
        if let Some(spec) = course.bytes(&spec_path) {
            let replaced = reference.insert(SPEC, spec);
            if replaced.is_some_and(|other| other != spec) {
                let message = format!("`reference/{id}/{SPEC}` has the same name in the crate");
                return Err(Diagnostic::about(
                    course.label(&spec_path),
                    message,
                    "rename that file",
                ));
            }
        }

        Ok(Self {
            course,
            exercise,
            reference,
            starter,
            work: TestWork::default(),
        })
    }

    /// Returns whether the reference of an earlier crate may have a build script.
    pub(super) fn has_earlier_build_script(&self) -> bool {
        self.exercise.earlier.iter().any(|earlier| {
            let folder = format!("reference/{}", earlier.id);
            let package = self.course.manifest_in(&folder).copy_table(&["package"]);
            let default_script = self.course.bytes(&format!("{folder}/{BUILD_SCRIPT}"));
            default_script.is_some() || package.is_some_and(|it| it.contains_key("build"))
        })
    }

    /// Finds the code that students write beside the graded tests of `suite`.
    pub(super) fn find_test_work(&self, suite: &Suite) -> TestWork {
        let units = suite.library().into_iter().chain(suite.programs());
        let roots = Roots {
            units: units
                .filter(|it| it.has_tests)
                .map(|it| it.path.clone())
                .collect(),
            tests: test_roots(&suite.targets).cloned().collect(),
        };

        // `spec.rs` is no part of the solution, whatever the starter's copy looks like.
        let spec_path = format!("exercises/{}/spec.rs", self.exercise.id);
        let has_spec = self.course.bytes(&spec_path).is_some();
        let data = &self.exercise.tests.data;

        // Naming a folder of data must not publish the solution's code in that folder.
        let is_published =
            |path: &str| (has_spec && path == SPEC) || data.iter().any(|file| file == path);

        TestWork::find(
            &roots,
            &self.reference,
            &self.starter,
            &suite.cfg(),
            &is_published,
        )
    }

    /// Returns the module files of the library and the programs of `suite`, apart from secret files
    /// and the files of integration tests.
    pub(super) fn find_modules(&self, suite: &Suite) -> BTreeSet<String> {
        let texts = rust_texts(&self.reference);
        let is_in_tests = |path: &String| path.starts_with("tests/");

        // The usual layout needs no parsing.
        if texts
            .keys()
            .all(|it| suite.is_source(it) || is_in_tests(it))
        {
            return BTreeSet::new();
        }

        let cfg = suite.cfg();
        let files_of = |root: &String| {
            modules::read(&texts, root, &cfg)
                .into_iter()
                .map(|it| it.file)
        };
        let units = suite.library().into_iter().chain(suite.programs());
        let of_units = BTreeSet::from_iter(units.flat_map(|it| files_of(&it.path)));
        let of_tests = BTreeSet::from_iter(test_roots(&suite.targets).flat_map(files_of));

        let mut files = &of_units - &of_tests;
        files.retain(|path| !is_in_tests(path) && !self.is_secret_by_folder(path));
        files
    }

    /// Returns whether the reference's file at `path` is secret because of its folder. That is so
    /// unless the starter has the file, or `tests.data` names the file or that folder.
    pub(super) fn is_secret_by_folder(&self, path: &str) -> bool {
        let is_named = self.exercise.tests.data.iter().any(|place| {
            let below = path.get(place.len()..).unwrap_or_default();
            is_in(path, place) && !is_in_secret_folder(below)
        });
        is_in_secret_folder(path) && !self.starter.contains_key(path) && !is_named
    }

    /// Returns the root files of the integration tests of `suite` that are secret without a
    /// setting: the root file is in a secret folder, or all its tests need a file in one.
    pub(super) fn secret_roots(&self, suite: &Suite) -> BTreeSet<String> {
        let mut roots = BTreeSet::new();
        for root in test_roots(&suite.targets) {
            let mut records = Vec::from_iter(&suite.listing.programs);
            records.retain(|listed| suite.target(listed).is_some_and(|it| it.path == *root));

            let needs_secrets = !records.is_empty() && records.iter().all(|it| it.needs_secrets);
            let is_in_starter = self.starter.contains_key(root.as_str());
            if self.is_secret_by_folder(root) || (needs_secrets && !is_in_starter) {
                roots.insert(root.clone());
            }
        }
        roots
    }

    /// Returns whether tests always get the reference's file at `path`: it is the root file of a
    /// graded integration test, or `tests.secret` or `tests.data` of exercise.toml names it.
    fn is_given(&self, path: &str, targets: &[Target]) -> bool {
        let settings = &self.exercise.tests;
        let is_among = |places: &[String]| places.iter().any(|place| is_in(path, place));

        let is_data = is_among(&settings.data) && !self.is_secret_by_folder(path);
        is_data || is_among(&settings.secret) || test_roots(targets).any(|root| root == path)
    }

    /// Returns the paths of the files that students get only if tests are observed to use them. See
    /// [`Suite::undecided`].
    pub(super) fn undecided(&self, targets: &[Target]) -> BTreeSet<String> {
        let mut paths = undecided::find(&self.reference, &self.starter);
        paths.retain(|path| !self.is_given(path, targets) && !self.work.contains(path));
        paths
    }

    /// Returns the paths of the files that students are meant to edit, other than the code in
    /// `src/`. These are files that differ between the starter and the reference. Tests see the
    /// submission's copy of such a file. See [`Suite::work`].
    ///
    /// `targets` are the reference's cargo targets, and `used` says which files the tests were
    /// observed to use.
    pub(super) fn work(&self, targets: &[Target], used: &FileUse) -> BTreeSet<String> {
        let used_by_tests = used.of_tests();

        let mut work = BTreeSet::new();
        for (&path, bytes) in &self.reference {
            let is_changed = self.starter.get(path).is_some_and(|other| other != bytes);
            let is_given = self.is_given(path, targets);

            // Files that a testing library manages, such as snapshots of insta, are not for
            // students to edit either.
            if !is_changed || is_given || is_kept_by_test_crate(path) {
                continue;
            }

            let is_work = if path.starts_with("src/") {
                // Every changed data file in `src/` counts, since the observation does not tell
                // whether tests use such a file.
                !path.ends_with(".rs")
            } else {
                // Elsewhere, a file counts if tests use it as data, or if it is compiled into the
                // solution.
                let is_test_data =
                    used_by_tests.contains(path) && !self.work.is_test_code(path, bytes);
                is_test_data || used.compiled.contains(path)
            };
            if is_work {
                work.insert(path.to_owned());
            }
        }
        work
    }

    /// Returns the paths of the files that tests use, that the solution is compiled from, and that
    /// the starter lacks. See [`Suite::withheld`].
    pub(super) fn withheld(&self, used: &FileUse) -> BTreeSet<String> {
        let mut withheld = used.compiled.clone();
        withheld.retain(|path| !self.starter.contains_key(path.as_str()));
        withheld
    }

    /// Returns the integration tests and data files for [`super::Suite::files`], by path in the
    /// crate.
    ///
    /// From the starter, all files other than Rust code are taken. From the reference, the files in
    /// `used` are taken, and those that are [always given](Self::is_given). Of a work file, only
    /// the course's part is taken. `Cargo.lock` is never included.
    ///
    /// Fails if a path in `tests.secret` or `tests.data` does not exist, or contains code of the
    /// solution.
    pub(super) fn select_files(
        &self,
        targets: &[Target],
        used: &BTreeSet<String>,
    ) -> Result<BTreeMap<String, Vec<u8>>, Diagnostic> {
        let settings = &self.exercise.tests;
        for place in settings.secret.iter().chain(&settings.data) {
            self.check_place(place)?;
        }

        let mut files = BTreeMap::new();
        for (&path, bytes) in &self.starter {
            if !path.ends_with(".rs") {
                files.insert(path.to_owned(), bytes.to_vec());
            }
        }
        // The reference's copy replaces the starter's.
        for (&path, bytes) in &self.reference {
            let is_needed = used.contains(path) || self.is_given(path, targets);
            if is_needed && !self.work.contains(path) {
                files.insert(path.to_owned(), bytes.to_vec());
            }
        }
        for (path, file) in &self.work.files {
            if let Some(tests) = &file.tests {
                files.insert(path.clone(), tests.clone().into_bytes());
            }
        }

        files.remove("Cargo.lock");
        Ok(files)
    }

    /// Checks that `place`, a file or folder that the table `[tests]` of exercise.toml names,
    /// exists in the reference and holds no Rust code of the solution.
    fn check_place(&self, place: &str) -> Result<(), Diagnostic> {
        let id = &self.exercise.id;
        let paths: Vec<_> = self
            .reference
            .keys()
            .filter(|path| is_in(path, place))
            .collect();
        if paths.is_empty() {
            let message =
                format!("`[tests]` names `{place}`, which `reference/{id}` does not have");
            return Err(self.settings_problem(message, "write a path relative to that folder"));
        }

        let has_solution = paths
            .iter()
            .any(|path| path.starts_with("src/") && path.ends_with(".rs"));
        if has_solution {
            let message = format!("`[tests]` names `{place}`, which is part of the solution");
            return Err(
                self.settings_problem(message, "name only integration tests and data files")
            );
        }
        Ok(())
    }

    /// Returns the paths of the secret files among `files`.
    ///
    /// A file is secret if it is at or below a path in `tests.secret` of exercise.toml, or if it is
    /// in `observed`, the files that only secret tests were seen to use. Fails if the starter has a
    /// file at a secret path.
    pub(super) fn select_secrets(
        &self,
        files: &BTreeMap<String, Vec<u8>>,
        observed: &BTreeSet<String>,
    ) -> Result<BTreeSet<String>, Diagnostic> {
        let id = &self.exercise.id;
        let places = &self.exercise.tests.secret;

        let mut secrets = BTreeSet::new();
        for (path, bytes) in files {
            let is_listed = places.iter().any(|place| is_in(path, place));
            // A file that the starter has too is no secret, even if only secret tests use it.
            let is_handed_out = self.starter.get(path.as_str()) == Some(&bytes.as_slice());
            let is_secret = is_listed || (observed.contains(path) && !is_handed_out);
            if !is_secret {
                continue;
            }

            if self.starter.contains_key(path.as_str()) {
                let message = format!("`{path}` is secret, but `templates/{id}` has it too");
                return Err(self.settings_problem(message, "remove it from the starter"));
            }
            secrets.insert(path.clone());
        }
        Ok(secrets)
    }

    /// Returns a digest of everything that can change the listing of `suite`, which is the list of
    /// tests in `tests.lock`. A `tests.lock` with another digest is out of date. `suite` need not
    /// have its tests yet.
    pub(super) fn listing_digest(&self, suite: &Suite) -> String {
        let mut hasher = blake3::Hasher::new();
        self.hash_settings(suite, &mut hasher);

        // The starter's code decides which outputs of the build script are published.
        if suite.has_build_script {
            for (path, bytes) in &self.starter {
                hash_file(&mut hasher, path, bytes);
            }
            for Exercise { id, .. } in &self.exercise.earlier {
                let folders = [&*format!("reference/{id}"), &*format!("templates/{id}")];
                hasher.update(self.course.digest(&folders).as_bytes());
            }
        }

        // The reference's `src/` matters if it may hold graded tests, or if the solution is run to
        // observe which files are used.
        let kinds = &self.exercise.tests.kinds;
        let has_tests_in_src = kinds.iter().any(|kind| *kind != TestKind::Integration);
        let depends_on_src = has_tests_in_src || suite.needs_observation();
        for (path, bytes) in &self.reference {
            if depends_on_src || !path.starts_with("src/") {
                hash_file(&mut hasher, path, bytes);
            }
        }

        // Tests in `src/` are secret if they are in a secret folder, and the starter lacks the file.
        for path in self.reference.keys().filter(|it| it.starts_with("src/")) {
            if self.is_secret_by_folder(path) {
                hash_file(&mut hasher, path, b"secret");
            }
        }

        // The starter decides which code in a test file is the course's.
        for (path, file) in &self.work.files {
            let tests = file.tests.as_deref().unwrap_or_default();
            hash_file(&mut hasher, path, tests.as_bytes());
        }
        for (path, text) in &self.work.without_helpers {
            let shared = &self.work.shared;
            hash_file(&mut hasher, path, format!("{shared:?}{text}").as_bytes());
        }

        // Macros can generate a test for each data file, so the names of the files matter too.
        for path in suite.files.keys() {
            hash_file(&mut hasher, path, b"");
        }

        // The listing also stores the reference's answers to the cases.
        suite.hash_answer_inputs(self.course, self.exercise, &mut hasher);
        hasher.finalize().to_hex()[..DIGEST_DIGITS].to_owned()
    }

    /// Adds to `hasher` the settings of the exercise that can change the listing of `suite`.
    fn hash_settings(&self, suite: &Suite, hasher: &mut blake3::Hasher) {
        let tests = &self.exercise.tests;
        hash_file(hasher, "", format!("{:?}", tests.kinds).as_bytes());

        // A `cfg` can turn tests on and off, and a macro can read a variable.
        let config = &self.exercise.cargo;
        if !config.is_empty() {
            hash_file(hasher, "", format!("{config:?}").as_bytes());
        }

        // The result of an observation depends on the files that are watched, and on the tests that
        // are secret or skipped.
        if suite.needs_observation() {
            let watched = format!("{:?} {:?}", suite.undecided, suite.secret);
            hash_file(hasher, "", watched.as_bytes());
            for path in &suite.in_secret_folders {
                hash_file(hasher, path, b"guarded");
            }
            for skipped in tests.skip.keys() {
                hash_file(hasher, "", skipped.to_string().as_bytes());
            }
        }
    }

    /// Returns a problem that is reported for the exercise's exercise.toml.
    fn settings_problem(&self, message: String, remedy: &str) -> Diagnostic {
        let path = format!("exercises/{}/exercise.toml", self.exercise.id);
        Diagnostic::about(self.course.label(&path), message, remedy)
    }
}

/// Returns the files of the crate in the course's folder `PART/ID`, where `part` is `reference` or
/// `templates`.
fn crate_files<'a>(course: &'a Course, part: &str, id: &ExerciseId) -> CrateFiles<'a> {
    let prefix = format!("{part}/{id}/");
    let mut files = CrateFiles::new();
    for (path, bytes) in course.below(&prefix) {
        files.insert(&path[prefix.len()..], bytes);
    }
    files
}

/// Returns the root files of the graded integration tests among `targets`.
fn test_roots(targets: &[Target]) -> impl Iterator<Item = &String> {
    targets
        .iter()
        .filter(|target| target.kind == TargetKind::Test && target.has_tests)
        .map(|target| &target.path)
}

/// Returns whether `path` is the file `place`, or is below the folder `place`.
fn is_in(path: &str, place: &str) -> bool {
    match path.strip_prefix(place.trim_end_matches('/')) {
        Some(rest) => rest.is_empty() || rest.starts_with('/'),
        None => false,
    }
}
