//! Runs `cargo test` on a reference, as its author would: outside the sandbox.

use std::path::PathBuf;
use std::process::Output;

use super::{Kit, KitError, PROFILE, cargo, file_error, workspace};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::extracted::Example;
use moulinette_course::listing::{Listed, TargetKind};
use moulinette_course::suite::{Suite, Test};
use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::exercise::TestKind;

/// The tests that cargo lists for a reference, and their results. Only the kinds of tests that the
/// exercise grades are included.
#[derive(Debug, Default)]
pub struct CargoTests {
    /// The paths of the integration and unit tests, ignored ones included.
    pub tests: Vec<String>,
    /// The names of the doctests.
    pub doctests: Vec<String>,
    /// The tests that failed.
    pub failed: Vec<String>,
    /// The test programs that have a skipped test and do not compile, as indices in the listing.
    /// Cargo can neither list nor run the other tests of such a program.
    pub uncompiled: Vec<usize>,
    /// The end of cargo's output, if it did not succeed.
    pub error: Option<String>,
}

impl Kit {
    /// Lists the tests of an exercise's reference with cargo, and runs those that are not skipped.
    pub fn cargo_test(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
    ) -> Result<CargoTests, KitError> {
        self.with_cargo(course, package, toolchain, |cargo| cargo.run_all(package))
    }

    /// Writes the reference into a temporary workspace, and lets `work` run cargo there.
    pub(super) fn with_cargo<T>(
        &self,
        course: &Course,
        package: &Package,
        toolchain: &Toolchain,
        work: impl FnOnce(&CargoTest<'_>) -> Result<T, KitError>,
    ) -> Result<T, KitError> {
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
            workspace: root.path().to_owned(),
            manifest: format!("reference/{}/Cargo.toml", exercise.id),
            target: self.directory.join("target"),
            profile,
            flags: exercise.cargo.flags(),
            toolchain,
        };
        work(&cargo)
    }
}

/// Returns cargo's flags that select the graded unit and integration tests. The programs whose
/// indices are in `uncompiled` are left out, so the result may be empty.
fn select_tests(package: &Package, uncompiled: &[usize]) -> Vec<String> {
    let kinds = &package.exercise.tests.kinds;
    let has_both_kinds = kinds.contains(&TestKind::Unit) && kinds.contains(&TestKind::Integration);
    if has_both_kinds && uncompiled.is_empty() {
        return vec!["--tests".to_owned()];
    }

    let mut flags = Vec::new();
    for target in &package.suite.targets {
        if target.has_tests {
            flags.push(select_program(target.kind, &target.name));
        }
    }
    for &index in uncompiled {
        let Listed { kind, target, .. } = &package.suite.listing.programs[index];
        flags.retain(|flag| *flag != select_program(*kind, target));
    }
    flags
}

/// Returns cargo's flag that selects the tests of one target.
pub(super) fn select_program(kind: TargetKind, name: &str) -> String {
    match kind {
        TargetKind::Lib => "--lib".to_owned(),
        TargetKind::Bin => format!("--bin={name}"),
        TargetKind::Test => format!("--test={name}"),
        TargetKind::Doc => "--doc".to_owned(),
    }
}

/// Returns the example that `test` comes from, if it is a doctest.
pub(super) fn example<'s>(suite: &'s Suite, test: &Test) -> Option<&'s Example> {
    let examples = &suite.listing.programs[test.program?].examples;
    examples.iter().find(|example| example.test == test.name)
}

/// Returns a test filter that matches the doctest of `example`, and few other doctests.
///
/// rustdoc splits its arguments at spaces, so the filter is only the last word of the name, such as
/// `12)` for `src/lib.rs - push (line 12)`.
pub(super) fn doctest_filter(example: &Example) -> &str {
    example.rustdoc_name.rsplit(' ').next().unwrap_or_default()
}

/// The settings of `cargo test` for one reference.
pub(super) struct CargoTest<'a> {
    /// The root of the temporary workspace. Cargo starts there, because in the reference's folder
    /// rustup would follow its `rust-toolchain.toml`.
    workspace: PathBuf,
    /// The path of the reference's manifest, relative to the workspace.
    manifest: String,
    /// Cargo's target directory.
    target: PathBuf,
    profile: &'a str,
    /// The flags for rustc and rustdoc.
    flags: Vec<String>,
    pub toolchain: &'a Toolchain,
}

impl CargoTest<'_> {
    fn run_all(&self, package: &Package) -> Result<CargoTests, KitError> {
        let suite = &package.suite;
        let mut results = CargoTests {
            uncompiled: self.find_uncompiled(suite)?,
            ..CargoTests::default()
        };

        // Tests and doctests run separately, each without the tests that the exercise skips.
        let mut test_arguments = vec!["--test-threads=1", "--exact"];
        if package.exercise.tests.ignored {
            test_arguments.push("--include-ignored");
        }
        let mut doctest_arguments = vec!["--test-threads=1"];
        for test in &suite.skipped {
            match example(suite, test) {
                Some(example) => doctest_arguments.extend(["--skip", doctest_filter(example)]),
                None => test_arguments.extend(["--skip", &test.name]),
            }
        }

        // `list_and_run` returns the names of the tests, and records any failures in `results`.
        let selection = select_tests(package, &results.uncompiled);
        if !selection.is_empty() {
            results.tests = self.list_and_run(&selection, &test_arguments, &mut results)?;
        }

        if suite.targets.iter().any(|target| target.has_doctests) {
            let selection = ["--doc".to_owned()];
            results.doctests = self.list_and_run(&selection, &doctest_arguments, &mut results)?;
        }
        Ok(results)
    }

    /// Returns the indices of the test programs that have a skipped test and that cargo cannot
    /// build.
    fn find_uncompiled(&self, suite: &Suite) -> Result<Vec<usize>, KitError> {
        let mut uncompiled = Vec::new();
        for (index, listed) in suite.listing.programs.iter().enumerate() {
            let has_skipped_test = suite.skipped.iter().any(|test| test.program == Some(index));
            if has_skipped_test && self.build_error(listed)?.is_some() {
                uncompiled.push(index);
            }
        }
        Ok(uncompiled)
    }

    /// Builds the test program `listed` and lists its tests. Returns cargo's first error with its
    /// place, or `None` if cargo succeeds.
    pub fn build_error(&self, listed: &Listed) -> Result<Option<String>, KitError> {
        let selection = [select_program(listed.kind, &listed.target)];
        let output = self.run(&selection, &["--list"])?;
        if output.status.success() {
            return Ok(None);
        }

        let log = String::from_utf8_lossy(&output.stderr);
        let mut lines = log.lines().skip_while(|line| !line.starts_with("error"));
        let mut error = lines.next().unwrap_or("it printed no error").to_owned();
        if let Some((_, place)) = lines.next().and_then(|line| line.split_once("--> ")) {
            error += &format!(" at {place}");
        }
        Ok(Some(error))
    }

    /// Returns the tests that cargo's flags `selection` select. If there are any, runs them with
    /// `arguments` and adds their failures to `results`.
    fn list_and_run(
        &self,
        selection: &[String],
        arguments: &[&str],
        results: &mut CargoTests,
    ) -> Result<Vec<String>, KitError> {
        // Each test is listed on a line of the form `NAME: test`.
        let mut output = self.run(selection, &["--list"])?;
        let names = names_between(&output, "", ": test");

        if !names.is_empty() {
            output = self.run(selection, arguments)?;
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
    pub fn run(&self, selection: &[String], arguments: &[&str]) -> Result<Output, KitError> {
        let rustdoc = self.toolchain.trusted_rustc().with_file_name("rustdoc");
        let mut command = cargo::command(&self.workspace, self.toolchain, &self.flags);
        command.args(["test", "--no-fail-fast", "--profile", self.profile]);
        command.args(["--manifest-path", &self.manifest]);
        cargo::set_target_directory(&mut command, &self.target);
        command
            .args(["--target", self.toolchain.host()])
            .env("RUSTDOC", rustdoc)
            .env("CARGO_ENCODED_RUSTDOCFLAGS", self.flags.join("\x1f"))
            .args(selection)
            .arg("--")
            .args(arguments)
            .output()
            .map_err(KitError::NoCargo)
    }
}

/// Returns the text between `prefix` and `suffix` in each line of standard output that has both.
/// libtest prints the names of tests in such lines, as in `test NAME ... ok`.
pub(super) fn names_between(output: &Output, prefix: &str, suffix: &str) -> Vec<String> {
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(|line| line.strip_prefix(prefix)?.strip_suffix(suffix))
        .map(str::to_owned)
        .collect()
}
