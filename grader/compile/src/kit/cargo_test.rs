//! Runs `cargo test` on a reference, as its author would: outside the sandbox.

use std::path::PathBuf;
use std::process::Output;

use super::{Kit, KitError, PROFILE, cargo, file_error, workspace};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::listing::TargetKind;
use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::exercise::TestKind;

/// The tests that cargo lists for the graded kinds, and their results.
#[derive(Debug, Default)]
pub struct CargoTests {
    /// The paths of the integration and unit tests, ignored ones included.
    pub tests: Vec<String>,
    /// The names of the doctests.
    pub doctests: Vec<String>,
    /// The tests that failed.
    pub failed: Vec<String>,
    /// The end of cargo's output, if it did not succeed.
    pub error: Option<String>,
}

impl Kit {
    /// Lists and runs the tests of an exercise's reference with cargo.
    pub fn cargo_test(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
    ) -> Result<CargoTests, KitError> {
        let exercise = &package.exercise;
        let lock = self.directory.join("lock");
        let _lock = cache::lock(&lock).map_err(file_error("lock", &lock))?;

        let root = tempfile::tempdir_in(&self.directory)?;

        // With the kit's cargo profile, the crates that were compiled for the kit are reused. That
        // is not possible for an exercise with a judge, whose kit is instrumented for race checks.
        let profile = if course.has_judge(&exercise.id) {
            "test"
        } else {
            PROFILE
        };
        workspace::write_reference(root.path(), course, package, profile)?;

        let cargo = CargoTest {
            directory: root.path().join(format!("reference/{}", exercise.id)),
            target: self.directory.join("target"),
            profile,
            toolchain,
        };
        let mut results = CargoTests::default();

        // `list_and_run` returns the names of the tests, and records any failures in `results`.
        let selection = select_tests(package);
        if !selection.is_empty() {
            let include_ignored = exercise.tests.ignored;
            results.tests = cargo.list_and_run(&selection, include_ignored, &mut results)?;
        }

        let targets = &package.suite.targets;
        if targets.iter().any(|target| target.has_doctests) {
            let include_ignored = false;
            results.doctests =
                cargo.list_and_run(&["--doc".to_owned()], include_ignored, &mut results)?;
        }
        Ok(results)
    }
}

/// Returns cargo's flags that select the graded unit and integration tests. There may be none.
fn select_tests(package: &Package) -> Vec<String> {
    let kinds = &package.exercise.tests.kinds;
    if kinds.contains(&TestKind::Unit) && kinds.contains(&TestKind::Integration) {
        return vec!["--tests".to_owned()];
    }

    let targets = package
        .suite
        .targets
        .iter()
        .filter(|target| target.has_tests);
    let flags = targets.map(|target| match target.kind {
        TargetKind::Bin => format!("--bin={}", target.name),
        TargetKind::Test => format!("--test={}", target.name),
        TargetKind::Lib | TargetKind::Doc => "--lib".to_owned(),
    });
    flags.collect()
}

/// The settings of `cargo test` for one reference.
struct CargoTest<'a> {
    /// The reference's folder in its temporary workspace.
    directory: PathBuf,
    /// Cargo's target directory.
    target: PathBuf,
    profile: &'a str,
    toolchain: &'a Toolchain,
}

impl CargoTest<'_> {
    /// Returns the tests that cargo's flags `selection` select. If there are any, runs them and
    /// adds their failures to `results`.
    fn list_and_run(
        &self,
        selection: &[String],
        include_ignored: bool,
        results: &mut CargoTests,
    ) -> Result<Vec<String>, KitError> {
        // Each test is listed on a line of the form `NAME: test`.
        let mut output = self.run(selection, &["--list"])?;
        let names = names_between(&output, "", ": test");

        if !names.is_empty() {
            let mut arguments = vec!["--test-threads=1"];
            if include_ignored {
                arguments.push("--include-ignored");
            }
            output = self.run(selection, &arguments)?;
            results
                .failed
                .extend(names_between(&output, "test ", " ... FAILED"));
        }

        // This is the output of the test run, or that of the listing if no test was listed.
        if !output.status.success() {
            results.error = Some(cargo::end_of_log(&output.stderr));
        }
        Ok(names)
    }

    /// Runs `cargo test` with the flags `selection`, and passes `arguments` to the test programs.
    fn run(&self, selection: &[String], arguments: &[&str]) -> Result<Output, KitError> {
        let rustdoc = self.toolchain.trusted_rustc().with_file_name("rustdoc");
        cargo::command(&self.directory, self.toolchain)
            .args(["test", "--no-fail-fast", "--profile", self.profile])
            .args(["--target", self.toolchain.host()])
            .arg("--target-dir")
            .arg(&self.target)
            .env("RUSTDOC", rustdoc)
            .args(selection)
            .arg("--")
            .args(arguments)
            .output()
            .map_err(KitError::NoCargo)
    }
}

/// Returns the middle of each printed line that starts with `prefix` and ends with `suffix`.
fn names_between(output: &Output, prefix: &str, suffix: &str) -> Vec<String> {
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(|line| line.strip_prefix(prefix)?.strip_suffix(suffix))
        .map(str::to_owned)
        .collect()
}
