//! Selects the files that the tests of an exercise are compiled and run with, and decides which are
//! secret.

use std::collections::{BTreeMap, BTreeSet};

use super::{CrateFiles, SPEC, Suite, Target, TargetKind, undecided};
use crate::diagnostic::Diagnostic;
use crate::file_use::{FileUse, is_kept_by_test_crate};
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
        })
    }

    /// Returns the paths of the files and folders of the reference that tests always get: the root
    /// files of graded integration tests, and the paths in `tests.secret` and `tests.data` of
    /// exercise.toml.
    fn given_places<'p>(&'p self, targets: &'p [Target]) -> Vec<&'p String> {
        let settings = &self.exercise.tests;
        let mut places: Vec<_> = settings.secret.iter().chain(&settings.data).collect();
        for target in targets {
            if target.kind == TargetKind::Test && target.has_tests {
                places.push(&target.path);
            }
        }
        places
    }

    /// Returns the paths of the files that students get only if tests are observed to use them. See
    /// [`Suite::undecided`].
    pub(super) fn undecided(&self, targets: &[Target]) -> BTreeSet<String> {
        let places = self.given_places(targets);
        let mut paths = undecided::find(&self.reference, &self.starter);
        paths.retain(|path| !places.iter().any(|place| is_in(path, place)));
        paths
    }

    /// Returns the paths of the files that students are meant to edit, other than the code in
    /// `src/`. These are files that differ between the starter and the reference. Tests see the
    /// submission's copy of such a file. See [`Suite::work`].
    ///
    /// `targets` are the reference's cargo targets, and `used` says which files the tests were
    /// observed to use.
    pub(super) fn work(&self, targets: &[Target], used: &FileUse) -> BTreeSet<String> {
        // `places` are the files and folders that tests always get from the reference, never from
        // the submission.
        let places = self.given_places(targets);
        let used_by_tests = used.of_tests();

        let mut work = BTreeSet::new();
        for (&path, bytes) in &self.reference {
            let is_changed = self.starter.get(path).is_some_and(|other| other != bytes);
            let is_given = places.iter().any(|place| is_in(path, place));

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
                // solution. A Rust file in a folder such as `tests/` is test code, not data.
                let is_test_data =
                    used_by_tests.contains(path) && !is_module_of_tests(path, targets);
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
    /// `used` are taken, and the [given places](Self::given_places): the root files of the test
    /// `targets`, and the paths in `tests.secret` and `tests.data` of exercise.toml. `Cargo.lock`
    /// is never included.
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
        let places = self.given_places(targets);

        let mut files = BTreeMap::new();
        for (&path, bytes) in &self.starter {
            if !path.ends_with(".rs") {
                files.insert(path.to_owned(), bytes.to_vec());
            }
        }
        // The reference's copy replaces the starter's.
        for (&path, bytes) in &self.reference {
            if used.contains(path) || places.iter().any(|place| is_in(path, place)) {
                files.insert(path.to_owned(), bytes.to_vec());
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

/// Returns whether `path` is Rust code in a folder of integration tests, such as `tests/`.
fn is_module_of_tests(path: &str, targets: &[Target]) -> bool {
    let tests = targets.iter().filter(|it| it.kind == TargetKind::Test);
    let mut folders = tests.filter_map(|target| target.path.split('/').next());
    path.ends_with(".rs") && folders.any(|folder| is_in(path, folder))
}

/// Returns whether `path` is the file `place`, or is below the folder `place`.
fn is_in(path: &str, place: &str) -> bool {
    match path.strip_prefix(place.trim_end_matches('/')) {
        Some(rest) => rest.is_empty() || rest.starts_with('/'),
        None => false,
    }
}
