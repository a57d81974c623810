//! Compiles one test target of the course with libtest, and asks the program for its tests.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Profile};

use super::{BuildError, Builder, Compilation, Purpose, extern_flag, flag, write};
use crate::partial::{Editable, Losses};
use crate::program_stand_in::Unavailable;
use crate::{harness, macros};
use moulinette_course::suite::Target;
use moulinette_host::permissions;
use moulinette_submission::policy::Admitted;

/// A test program that was built with a submission.
#[derive(Debug, Clone, Default)]
pub struct TestProgram {
    /// The path of the executable.
    pub path: PathBuf,
    /// The folder in which the program was compiled, a copy of the submission with the course's
    /// tests. The tests may read this folder.
    pub root: PathBuf,
    /// The paths of the tests that the program has.
    pub(crate) listed: BTreeSet<String>,
    /// Maps the path that a unit test has in the reference to the test's path in this program. Only
    /// tests that were put into another module are listed.
    pub(super) moved: BTreeMap<String, String>,
    /// Maps the path of each unit test whose module the submission lacks to a message that says so.
    /// The paths are the paths in the reference.
    pub(super) absent: BTreeMap<String, String>,
    /// The items that were disabled because they did not compile.
    pub lost: Losses,
    /// The compiler call, if the exercise has lints and the program has code of the student's.
    pub(crate) compilation: Option<Compilation>,
}

/// The compiled crates of a submission.
#[derive(Debug, Clone, Default)]
pub struct Crates {
    /// The path of the compiled library, if the submission has a library.
    pub(crate) library: Option<PathBuf>,
    /// The paths of the submission's executables, by program name. An unavailable program has a
    /// [stand-in](crate::program_stand_in).
    pub programs: BTreeMap<String, PathBuf>,
    /// The exercise's programs that are missing or do not compile.
    pub unavailable: Unavailable,
    /// The path of the script that stands in for cargo. The script exists only if the exercise may
    /// start programs.
    pub cargo: PathBuf,
    /// The compiler calls, the library's first. Empty if the exercise has no lints.
    pub(crate) compilations: Vec<Compilation>,
}

impl TestProgram {
    /// Returns the path in this program of the test that the reference calls `name`.
    pub fn path_of<'n>(&'n self, name: &'n str) -> &'n str {
        self.moved.get(name).map_or(name, String::as_str)
    }

    /// Returns whether all test code was compiled into the program.
    pub fn is_complete(&self) -> bool {
        self.absent.is_empty() && self.lost.first.is_none() && self.lost.parts.is_empty()
    }

    /// Returns the reason why the program lacks the test `name`, or `None` if the program has that
    /// test.
    pub fn missing(&self, name: &str) -> Option<String> {
        if let Some(reason) = self.absent.get(name) {
            return Some(reason.clone());
        }
        if self.listed.contains(name) {
            return None;
        }
        Some(match self.lost.reason(name) {
            Some(loss) => loss.to_string(),
            None => "the test is not part of the compiled crate".to_owned(),
        })
    }
}

impl Builder<'_> {
    /// Compiles the course's integration test `target` against the submission's compiled `crates`.
    /// Tests that need an item which the submission lacks are disabled. The program gets the secret
    /// files if `is_secret` is set.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Checks`] if no part of the test program compiles.
    pub(crate) fn test_program(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        target: &Target,
        is_secret: bool,
    ) -> Result<TestProgram, BuildError> {
        // Tests import the grader's harness crate under this name, which no submission can shadow.
        let alias = harness::alias(admitted.sources());

        let root = self.write_test_root(admitted, is_secret)?;

        // A target is built twice if only some of its tests are secret.
        let prefix = if is_secret { "secret" } else { "test" };
        let output = self.out().join(format!("{prefix}-{}", target.crate_name()));
        let mut job = self.test_job(admitted, crates, &target.crate_name(), &root);
        job.args.extend([
            format!("--edition={}", target.edition).into(),
            "--cap-lints=allow".into(),
            flag("--emit=link=", &output),
            flag("--out-dir=", &self.out()),
            root.join(&target.path).into(),
        ]);
        self.link_crates(&mut job, crates, &[&self.kit.allowed, &self.kit.dev]);

        // Partial compilation disables the code that does not compile, and may edit any Rust file
        // in `folder` to do so.
        let folder = target.path.split('/').next().unwrap_or_default();
        let sources = Editable {
            root: &root,
            folder,
            files: &self.test_sources(target, folder, is_secret, &alias),
            entry: target.path.split_once('/').map(|(_, entry)| entry),
            stub_function: &format!("::{alias}::unavailable"),
            role: self.test_role(),
        };
        let disabled_parts = self.compile_editing(&sources, || self.run(&job, &output));

        // The test has code of the student's only if the test can call a macro of the library.
        let mut compilation = Ok(None);
        if crates
            .compilations
            .iter()
            .any(Compilation::may_export_macros)
        {
            let purpose = Purpose::Tests { is_secret };
            let source = (root.as_path(), target.path.as_str());
            compilation = Compilation::record(admitted, &job, source, purpose, BTreeMap::new());
        }

        // The submission can read `root` while tests run, so the sources of secret tests are
        // removed even if the build has failed.
        self.remove_secret_sources(&root, is_secret)?;

        // Move the executable to a protected folder, and ask it for the list of its tests.
        Ok(TestProgram {
            compilation: compilation?,
            ..self.finish_test_program(&output, root, disabled_parts?)?
        })
    }

    /// Returns the path below `folder` and the text of each of the course's Rust files in `folder`,
    /// such as `tests`. Secret files are included if `is_secret` is set. The root file of the
    /// integration test `target` gets an import of the harness as `alias`.
    fn test_sources(
        &self,
        target: &Target,
        folder: &str,
        is_secret: bool,
        alias: &str,
    ) -> Vec<(String, String)> {
        let prefix = format!("{folder}/");
        let mut sources = Vec::new();
        for (path, bytes) in self.suite.files_for(is_secret) {
            if let Some(name) = path.strip_prefix(&prefix)
                && name.ends_with(".rs")
                && let Ok(original) = str::from_utf8(bytes)
            {
                let mut text = original.to_owned();
                if path == target.path {
                    text += &self.root_imports(original, alias);
                }
                sources.push((name.to_owned(), text));
            }
        }
        sources
    }

    /// Returns the imports to append to the root file of an integration test, whose source is
    /// `text`. `alias` is the crate name by which the test imports the harness.
    pub(super) fn root_imports(&self, text: &str, alias: &str) -> String {
        let mut imports = format!("\nextern crate {alias};\n");
        // `#[macro_use]` would let the submission's macros replace standard ones, such as
        // `assert!`.
        if text.contains("macro_use") {
            imports += &macros::import_standard(&self.suite.listing.tested_macros, alias);
        }
        imports
    }

    /// Removes the sources of secret tests that [`Self::write_test_root`] has written to `root`.
    /// `is_secret` must be the value that was passed to that function.
    pub(super) fn remove_secret_sources(
        &self,
        root: &Path,
        is_secret: bool,
    ) -> Result<(), BuildError> {
        for (relative, _) in self.suite.files_for(is_secret) {
            if self.suite.is_secret_source(relative) {
                let path = root.join(relative);
                fs_err::remove_file(&path).map_err(|source| BuildError::Write { path, source })?;
            }
        }
        Ok(())
    }

    /// Moves the test executable `output` out of the compiler's writable folder, and asks the
    /// executable for the list of its tests. `root` is the folder of its sources, and `lost` is the
    /// code that was disabled to make it compile.
    pub(super) fn finish_test_program(
        &self,
        output: &Path,
        root: PathBuf,
        lost: Losses,
    ) -> Result<TestProgram, BuildError> {
        let path = self.keep(output, "debug/deps")?;
        Ok(TestProgram {
            listed: self.list_tests(&path, &[])?.into_iter().collect(),
            path,
            root,
            lost,
            ..TestProgram::default()
        })
    }

    /// Writes the submission with the course's tests and data into a folder of the working
    /// directory, and returns that folder. Secret files are included if `is_secret` is set.
    pub(super) fn write_test_root(
        &self,
        admitted: &Admitted,
        is_secret: bool,
    ) -> Result<PathBuf, BuildError> {
        let root = self
            .directory
            .join(if is_secret { "secret" } else { "public" });
        for (path, bytes) in test_files(admitted, self.suite.files_for(is_secret)) {
            write(&root.join(path), bytes)?;
        }
        Ok(root)
    }

    /// Returns a compiler job for a test program below `root`, with the flags and variables that
    /// cargo would give it. The caller adds the edition, the crates, the input and the output.
    pub(super) fn test_job(
        &self,
        admitted: &Admitted,
        crates: &Crates,
        name: &str,
        root: &Path,
    ) -> Job {
        let mut job = self.job(name, root);
        job.args
            .extend(["--test", harness::LINKER_FLAG].map(OsString::from));
        let alias = harness::alias(admitted.sources());
        job.args.push(extern_flag(&alias, &self.kit.harness));
        for name in &self.suite.features {
            job.args.push(format!("--cfg=feature=\"{name}\"").into());
        }

        self.add_cargo_variables(&mut job, admitted.manifest(), root);
        job.env.extend(crates.variables());
        // Tests run in a writable folder, whose path is not known yet.
        job.env.push(("CARGO_TARGET_TMPDIR".into(), ".".into()));
        job
    }

    /// Runs the test executable `program` in the sandbox to list its tests, and returns their
    /// paths. `arguments` are further options for libtest, such as `--ignored`. No test runs.
    pub(crate) fn list_tests(
        &self,
        program: &Path,
        arguments: &[&str],
    ) -> Result<Vec<String>, BuildError> {
        let scratch = self.directory.join("list");
        permissions::create_dir_all(&scratch).map_err(|source| BuildError::Write {
            path: scratch.clone(),
            source,
        })?;

        let mut job = Job::new(program, scratch, self.limits, Profile::Run);
        job.args = harness::LIST_ARGUMENTS.map(OsString::from).into();
        job.args.extend(arguments.iter().map(OsString::from));

        // A failure may be a fault of the host, so the job may be repeated.
        let has_succeeded = |outcome: &Outcome| outcome.termination.success();
        let outcome = self.with_retries(|| Ok(self.sandbox.run(&job)?), has_succeeded)?;
        if !has_succeeded(&outcome) {
            let text = format!(
                "the test program cannot list its tests: it {}",
                outcome.termination
            );
            return Err(self.checks_error(&text, Vec::new()));
        }

        Ok(harness::listed_tests(&outcome.stdout))
    }
}

impl Crates {
    /// Returns an empty set of crates for a build in the working directory `directory`.
    pub(crate) fn in_directory(directory: &Path) -> Self {
        Self {
            cargo: directory.join("tools/cargo"),
            ..Self::default()
        }
    }

    /// Returns the executable of the program `name`, unless the program is unavailable.
    pub fn compiled_program(&self, name: &str) -> Option<&Path> {
        let path = self.programs.get(name)?;
        (!self.unavailable.contains_key(name)).then_some(path)
    }

    /// Returns the reason why the program `name` is unavailable.
    pub fn describe_unavailable(&self, name: &str) -> String {
        match self.unavailable.get(name).and_then(|errors| errors.first()) {
            None => format!("the submission has no program `{name}`"),
            Some(error) => format!(
                "the program `{name}` does not compile: {}:{}: {}",
                error.file, error.line, error.message
            ),
        }
    }

    /// Returns the names and values of the environment variables `CARGO_BIN_EXE_*` and `CARGO`,
    /// through which tests start the submission's programs.
    pub fn variables(&self) -> impl Iterator<Item = (OsString, OsString)> {
        let programs = self.programs.iter();
        let cargo = ("CARGO".into(), self.cargo.clone().into());
        programs
            .map(|(name, path)| (format!("CARGO_BIN_EXE_{name}").into(), path.into()))
            .chain([cargo])
    }
}

/// Returns whether the course's file at `path` replaces a submitted file at that path.
///
/// The course's version is used for files in `tests/`, for the paths in the setting `tests.data`,
/// and for `.snap` snapshots. A file in the setting `tests.own_files` is the student's to write,
/// and is replaced only if `tests.data` names the file too.
pub(crate) fn is_test_data(admitted: &Admitted, path: &str) -> bool {
    let settings = &admitted.exercise().tests;
    let is_among = |paths: &[String]| paths.iter().any(|other| other == path);
    if is_among(&settings.own_files) && !is_among(&settings.data) {
        return false;
    }

    let path = Path::new(path);
    let is_snapshot = path.extension() == Some("snap".as_ref());

    let data = settings.data.iter().map(String::as_str);
    is_snapshot || data.chain(["tests"]).any(|place| path.starts_with(place))
}

/// Returns the contents of the files that the tests of the submission `admitted` see, by path.
///
/// These are the course's files, `given`, overlaid with the submission's code, its `src/` and
/// the submitted versions of the files in the setting `tests.own_files`. The course's test data,
/// such as the paths in `tests.data`, is never overlaid.
pub fn test_files<'a>(
    admitted: &'a Admitted,
    given: impl Iterator<Item = (&'a str, &'a [u8])>,
) -> BTreeMap<&'a str, &'a [u8]> {
    let mut files: BTreeMap<_, _> = given.collect();

    let sources = admitted.sources();
    for (path, text) in &sources.files {
        let is_from_course = files.contains_key(path.as_str()) || is_test_data(admitted, path);
        if path.starts_with("src/") || !is_from_course {
            files.insert(path, text.as_bytes());
        }
    }
    for (path, bytes) in &sources.assets {
        if path.starts_with("src/") && !is_test_data(admitted, path) {
            files.insert(path, bytes);
        }
    }

    // Add the files outside `src/` that the student must write, and the files that the solution
    // opens of its own accord.
    let settings = &admitted.exercise().tests;
    for path in &settings.own_files {
        let is_given = settings.data.contains(path) && files.contains_key(path.as_str());
        let code = sources.files.get(path).map(String::as_bytes);
        let asset = sources.assets.get(path).map(Vec::as_slice);
        if !is_given && let Some(bytes) = code.or(asset) {
            files.insert(path, bytes);
        }
    }
    files
}
