//! Observes which files of a reference its tests use. See `docs/publishing.md`.
//!
//! During the observation, the tests get all *undecided* files: the files that are published only
//! if a test uses them. The compiler reports which files it includes, and the kernel reports which
//! files are read. A test and the solution share a process, so the string literals in their code
//! ([`Paths`]) decide which of the two opened a file.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::paths::Paths;
use super::secrets;
use crate::run::reads::{self, Question};
use crate::run::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::crate_code::CrateCode;
use moulinette_compile::includes::{self, Built};
use moulinette_course::catalog::exercise_key;
use moulinette_course::suite::Suite;
use moulinette_course::suite::file_use::{FileUse, is_kept_by_test_crate};
use moulinette_course::suite::listing::{Listed, Listing};
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::CheckId;

/// Builds and runs the tests in `listing` on the reference, and returns which of the reference's
/// files the tests use. The result decides which files students get. `unlisted` is the context of
/// the exercise before its tests were listed.
///
/// The tests that need a file in a secret folder are marked as secret in `listing`.
pub(super) async fn observe(
    unlisted: &Context,
    listing: &mut Listing,
) -> Result<FileUse, RunError> {
    let suite = &unlisted.package.suite;
    let has_copied_secrets = secrets::has_copied_secrets(&unlisted.package, listing);
    if !suite.needs_observation() && !has_copied_secrets {
        return Ok(FileUse::default());
    }

    let (context, built, used) = observe_once(unlisted, listing).await?;
    let mut needed = &used.included | &used.read;
    needed.retain(|path| suite.in_secret_folders.contains(path));
    if needed.is_empty() && !has_copied_secrets {
        return Ok(used);
    }

    // The files that only these tests use are secret too, so the observation starts again.
    let readable = &needed & &used.read;
    if secrets::separate(&context, &built, &readable, listing).await? {
        let (_, _, used) = observe_once(unlisted, listing).await?;
        return Ok(used);
    }
    Ok(used)
}

/// Builds and runs the tests in `listing`. Returns the context in which they ran, their programs,
/// and the files that they use.
async fn observe_once(
    unlisted: &Context,
    listing: &Listing,
) -> Result<(Context, Built, FileUse), RunError> {
    // For the observation, the tests get all files that they might use. Compile them, and note
    // which files the compiler reads.
    let package = unlisted
        .package
        .for_observation(&unlisted.env.course, listing);
    let context = Context {
        package: Arc::new(package),
        ..unlisted.clone()
    };
    let built = context.job(Phase::Build, includes::of_reference).await?;

    // The public tests come first, because a file that they use is not secret.
    let observation = Observation::new(&context, &built);
    let mut used = FileUse::default();
    for is_secret in [false, true] {
        observation.add_files(&mut used, is_secret).await?;
    }

    // Note the files that the tests use and that are also compiled into the solution.
    used.compiled = &used.of_tests() & &built.solution.files;

    // Also find the generated files and environment variables of the build script that students
    // need.
    if unlisted.package.suite.has_build_script {
        observation.add_script_outputs(&mut used).await?;
    }
    Ok((context, built, used))
}

/// The compiled tests of a reference, with the facts about the reference's code that decide whether
/// the tests or the solution use a file.
struct Observation<'a> {
    context: &'a Context,
    suite: &'a Suite,
    /// The test programs, and the files that the compiler read.
    built: &'a Built,
    /// The reference's code in `src/`, separated from its unit tests.
    code: CrateCode,
    /// The string literals of the solution outside its tests, read as file paths.
    solution_paths: Paths,
}

impl<'a> Observation<'a> {
    fn new(context: &'a Context, built: &'a Built) -> Self {
        let suite = &context.package.suite;
        let id = &context.package.exercise.id;
        let code = CrateCode::of_solution(&context.env.course, id, suite);

        // Collect the solution's code. `code` lacks the modules that are outside `src/`.
        let mut texts: Vec<String> = code.code.values().cloned().collect();
        for path in &built.solution.files {
            if is_outside_module(path)
                && let Some(bytes) = suite.files.get(path)
            {
                texts.push(String::from_utf8_lossy(bytes).into_owned());
            }
        }

        Self {
            context,
            suite,
            built,
            solution_paths: Paths::of(&texts),
            code,
        }
    }

    /// Finds out which of the reference's files the tests use, and adds these files to `used`. This
    /// decides which files students get. Runs the secret tests if `is_secret`, and otherwise the
    /// public tests.
    ///
    /// Only *undecided* files are examined, which students get only if a test uses them. Files that
    /// `used` already lists for the tests are skipped.
    async fn add_files(&self, used: &mut FileUse, is_secret: bool) -> Result<(), RunError> {
        let paths_in_tests = Paths::of(&self.test_code(is_secret));
        let mut undecided = &self.suite.undecided - &used.of_tests();

        // First take the files that the tests are compiled from.
        let included = self.included(&undecided, &paths_in_tests, is_secret);
        undecided.retain(|path| !included.contains(path) && self.may_be_data(path));

        // Then run the tests, to see which of the remaining files they read. A test may also need a
        // file without reading it, so the tests also run without the files that the code names.
        let is_named =
            |path: &&String| paths_in_tests.names(path) || self.solution_paths.names(path);
        let question = Question {
            tests: self.tests(is_secret),
            named_in_code: undecided.iter().filter(is_named).cloned().collect(),
            files: undecided,
        };
        // The default seed makes the list the same for every grading.
        let options = RunOptions::default();
        let reads = reads::observe(self.context, &self.built.programs, &options, question).await?;
        // A failed test may read more files with other settings. Recording the key of the current
        // settings makes the listing stale when they change.
        if reads.has_failure {
            let id = &self.context.package.exercise.id;
            used.failed_with = Some(exercise_key(&self.context.env.course, id));
        }

        // The tests and the solution run in one process, so the observation does not tell which of
        // them opened a file. That is guessed from the paths in their string literals. Students do
        // not get a file that only the solution opened.
        let (read, of_solution): (BTreeSet<_>, BTreeSet<_>) = reads
            .files
            .into_iter()
            .partition(|path| self.is_path_of_tests(path, &paths_in_tests));
        used.solution.extend(of_solution);
        if is_secret {
            used.secret = &included | &read;
        } else {
            used.included = included;
            used.read = read;
        }
        Ok(())
    }

    /// Returns the files among `undecided` that the tests' own code includes, as a module or with a
    /// macro such as `include_str!`. An undecided file is published only if a test uses it.
    ///
    /// The secret tests are examined if `is_secret`, and otherwise the public tests. `test_paths`
    /// has the string literals of the examined tests.
    fn included(
        &self,
        undecided: &BTreeSet<String>,
        test_paths: &Paths,
        is_secret: bool,
    ) -> BTreeSet<String> {
        // Unit tests are compiled together with the solution. If there are any, the compiler's list
        // for the tests also has the files that only the solution includes.
        let mut programs = self.programs(is_secret);
        let lists_only_test_files = programs.all(|listed| listed.unit_tests.is_empty());

        let mut included = undecided & self.compiled_files(is_secret);
        included.retain(|path| {
            if !self.built.solution.files.contains(path) {
                return true;
            }

            // The solution includes this file too. In `src/`, students write their own version.
            let is_also_of_tests = lists_only_test_files || test_paths.names(path);
            is_also_of_tests && !path.starts_with("src/")
        });
        included
    }

    /// Returns whether the reference's file at `path` could be data that a test reads while it
    /// runs.
    ///
    /// A Rust file counts only if it is part of the solution, or if it is a sample input in
    /// `tests/` that no test is compiled from. A test could read any other Rust file only by
    /// accident.
    fn may_be_data(&self, path: &str) -> bool {
        let is_example = path.starts_with("tests/") && !self.built.secret.files.contains(path);
        is_example || self.built.solution.files.contains(path) || !path.ends_with(".rs")
    }

    /// Returns whether the tests, and not the solution, chose to open the file at `path`. The file
    /// was read while a test ran, and `test_paths` are the string literals of the tests.
    fn is_path_of_tests(&self, path: &str, test_paths: &Paths) -> bool {
        // If string literals name the file, it belongs to the side that spells out more of the path.
        let test_paths = test_paths.without_stem_of(path);
        if self.solution_paths.names(path) || test_paths.names(path) {
            return test_paths.precision(path) >= self.solution_paths.precision(path);
        }

        // The path was computed. If the solution may have done that, the file stays private.
        is_kept_by_test_crate(path) || !self.solution_paths.uses_file_system
    }

    /// Returns the files that the compiler read for the secret tests if `is_secret`, and otherwise
    /// for the public tests.
    fn compiled_files(&self, is_secret: bool) -> &BTreeSet<String> {
        if is_secret {
            &self.built.secret.files
        } else {
            &self.built.public.files
        }
    }

    /// Returns the source texts of the secret tests if `is_secret`, and otherwise of the public
    /// tests.
    fn test_code(&self, is_secret: bool) -> Vec<String> {
        // The compiler reads a root file that has the student's work under another name.
        let mut paths = self.compiled_files(is_secret).clone();
        let targets = self
            .programs(is_secret)
            .filter_map(|it| self.suite.target(it));
        paths.extend(targets.map(|target| target.path.clone()));

        let mut texts = Vec::new();
        for path in &paths {
            let is_solution = is_outside_module(path) && self.built.solution.files.contains(path);
            if path.ends_with(".rs")
                && !is_solution
                && let Some(bytes) = self.suite.files.get(path)
            {
                texts.push(String::from_utf8_lossy(bytes).into_owned());
            }
        }

        // Unit tests and doctests are inside the solution's files.
        for listed in self.programs(is_secret) {
            if !listed.unit_tests.is_empty() {
                texts.extend_from_slice(&self.code.tests);
            }
            texts.extend(listed.examples.iter().map(|example| example.code.clone()));
        }
        texts
    }

    /// Returns the secret test programs if `is_secret`, and otherwise the public ones.
    fn programs(&self, is_secret: bool) -> impl Iterator<Item = &Listed> {
        let programs = self.suite.listing.programs.iter();
        programs.filter(move |listed| self.suite.is_secret(listed) == is_secret)
    }

    /// Returns the IDs of the secret tests if `is_secret`, and otherwise of the public tests. Tests
    /// that the exercise skips are left out, because they may never end.
    fn tests(&self, is_secret: bool) -> Vec<CheckId> {
        let skipped = &self.context.package.exercise.tests.skip;
        let mut ids = Vec::new();
        for test in &self.suite.tests {
            let is_runnable = test.program.is_some() && !skipped.contains_key(&test.id);
            if is_runnable && test.is_secret == is_secret {
                ids.push(test.id.clone());
            }
        }
        ids
    }

    /// Adds to `used` the outputs of the reference's build script that the starter or the public
    /// tests are compiled with, and that students therefore need. The outputs are generated files
    /// and environment variables. All other outputs stay private, since they may reveal the
    /// solution.
    async fn add_script_outputs(&self, used: &mut FileUse) -> Result<(), RunError> {
        let kit = &self.context.kit;
        let has_files = kit
            .digests
            .keys()
            .any(|it| kit.generated_name(it).is_some());
        let has_variables = kit
            .script_outputs()
            .iter()
            .any(|it| !it.variables.is_empty());
        used.has_script_outputs = has_files || has_variables;
        if !used.has_script_outputs {
            return Ok(());
        }

        let Built {
            public, solution, ..
        } = self.built;
        let starter = self.context.job(Phase::Build, includes::of_starter).await?;

        // Students need the outputs that the tests or the starter use. If the solution uses an
        // output too, only a string literal in the public tests shows that the tests use it.
        let test_code = self.test_code(false).concat();
        let used_by_tests = |listed: &BTreeSet<String>, of_solution: &BTreeSet<String>| {
            let mut names = listed.clone();
            names.retain(|name| !of_solution.contains(name) || is_quoted(name, &test_code));
            names
        };
        used.generated =
            &used_by_tests(&public.generated, &solution.generated) | &starter.generated;
        used.variables =
            &used_by_tests(&public.variables, &solution.variables) | &starter.variables;
        Ok(())
    }
}

/// Returns whether `path` is a Rust file in neither `src/` nor `tests/`.
fn is_outside_module(path: &str) -> bool {
    path.ends_with(".rs") && !path.starts_with("src/") && !path.starts_with("tests/")
}

/// Returns whether a string literal in `code` is `name`, or is a path that ends with `name`.
fn is_quoted(name: &str, code: &str) -> bool {
    code.contains(&format!("\"{name}\"")) || code.contains(&format!("/{name}\""))
}
