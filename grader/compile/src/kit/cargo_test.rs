//! Runs `cargo test` on a reference, as its author would: outside the sandbox.

use std::process::Output;

use toml::{Table, Value};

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
        let (exercise, suite) = (&package.exercise, &package.suite);
        let lock = self.directory.join("lock");
        let _lock = cache::lock(&lock).map_err(file_error("lock", &lock))?;
        let root = tempfile::tempdir_in(&self.directory)?;
        // Without a judge, the kit is not instrumented, so its crates can be reused.
        let profile = if course.has_judge(&exercise.id) {
            "test"
        } else {
            PROFILE
        };
        workspace::write_reference(root.path(), course, package, profile)?;

        let is_graded = |kind| exercise.tests.kinds.contains(&kind);
        let mut selections = Vec::new();
        if is_graded(TestKind::Unit) && is_graded(TestKind::Integration) {
            selections.push(vec!["--tests".to_owned()]);
        } else {
            let targets = suite.targets.iter().filter(|target| target.has_tests);
            let flags = targets.map(|target| match target.kind {
                TargetKind::Bin => format!("--bin={}", target.name),
                TargetKind::Test => format!("--test={}", target.name),
                TargetKind::Lib | TargetKind::Doc => "--lib".to_owned(),
            });
            selections.extend(Some(Vec::from_iter(flags)).filter(|flags| !flags.is_empty()));
        }
        if suite.targets.iter().any(|target| target.has_doctests) {
            selections.push(vec!["--doc".to_owned()]);
        }
        let mut found = CargoTests::default();
        for selection in selections {
            let is_doc = selection == ["--doc"];
            let run = |arguments: &[&str]| {
                let mut command = cargo::command(
                    &root.path().join(format!("reference/{}", exercise.id)),
                    toolchain,
                );
                command.args([
                    "test",
                    "--no-fail-fast",
                    "--profile",
                    profile,
                    "--target",
                    toolchain.host(),
                ]);
                command
                    .arg("--target-dir")
                    .arg(self.directory.join("target"));
                command.env(
                    "RUSTDOC",
                    toolchain.trusted_rustc().with_file_name("rustdoc"),
                );
                command
                    .args(&selection)
                    .arg("--")
                    .args(arguments)
                    .output()
                    .map_err(KitError::NoCargo)
            };
            let listed = run(&["--list"])?;
            let names = lines(&listed, |line| line.strip_suffix(": test"));
            let mut last = listed;
            if !names.is_empty() {
                let ignored = exercise.tests.ignored && !is_doc;
                last = run(&["--test-threads=1", "--include-ignored"][..1 + usize::from(ignored)])?;
                found.failed.extend(lines(&last, |line| {
                    line.strip_prefix("test ")?.strip_suffix(" ... FAILED")
                }));
            }
            if is_doc {
                &mut found.doctests
            } else {
                &mut found.tests
            }
            .extend(names);
            if !last.status.success() {
                found.error = Some(cargo::end_of_log(&last.stderr));
            }
        }
        Ok(found)
    }
}

fn lines(output: &Output, select: impl Fn(&str) -> Option<&str>) -> Vec<String> {
    let printed = String::from_utf8_lossy(&output.stdout);
    printed
        .lines()
        .filter_map(select)
        .map(str::to_owned)
        .collect()
}

/// Returns the settings of the reference's manifest that change its behaviour, for a package
/// override in a profile. The reference itself is not worth optimising.
pub(super) fn profile_override(manifest: &Table) -> Table {
    let mut settings = toml::toml! { opt-level = 0 };
    for profile in ["dev", "test"]
        .iter()
        .filter_map(|name| manifest.get("profile")?.get(name))
    {
        for key in ["overflow-checks", "debug-assertions"] {
            settings.extend(
                profile
                    .get(key)
                    .map(|value: &Value| (key.to_owned(), value.clone())),
            );
        }
    }
    settings
}
