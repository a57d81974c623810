//! Runs `cargo test` on the course's own code, outside the sandbox.
//!
//! All runs share the kit's target directory, so that dependencies are compiled only once.

use std::fs::File;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;

use fs_err as fs;
use tempfile::TempDir;

use super::original::locate;
use super::{Kit, KitError, Original, PROFILE, cargo, workspace};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::manifest::{self, Manifest};
use moulinette_course::suite::listing::{Listed, TargetKind};
use moulinette_host::toolchain::Toolchain;

/// The keys of a cargo profile that change what code does, and that `--release` turns off.
const DEBUG_CHECKS: [&str; 2] = ["overflow-checks", "debug-assertions"];

/// A temporary folder in which cargo can test one exercise. The exercise's target directory is
/// locked while the folder exists.
pub struct CargoTest<'a> {
    folder: TempDir,
    /// Cargo's target directory.
    target: PathBuf,
    profile: &'static str,
    /// Whether the folder has the instructor's own tree, whose flags and profiles then apply.
    is_original: bool,
    package: &'a Package,
    toolchain: &'a Toolchain,
    _locks: [File; 2],
}

/// The place of an exercise's crate in a [`CargoTest`].
#[derive(Debug, Clone)]
pub struct CratePlace {
    /// The folder of the crate.
    pub folder: PathBuf,
    /// The root of the crate's workspace. Cargo starts there, and reads its configuration there.
    pub workspace: PathBuf,
}

impl Kit {
    /// Creates an empty folder for running cargo on the exercise `package`.
    pub fn cargo_test<'a>(
        &self,
        course: &Course,
        package: &'a Package,
        toolchain: &'a Toolchain,
    ) -> Result<CargoTest<'a>, KitError> {
        let target = self.target(course, &package.exercise.id);
        let locks = [self.lock_against_pruning()?, target.lock()?];

        // With the kit's cargo profile, the crates that were compiled for the kit are reused. That
        // is not possible for an exercise with a judge, whose kit is instrumented for race checks.
        let has_judge = course.has_judge(&package.exercise.id);
        Ok(CargoTest {
            folder: tempfile::tempdir_in(&self.directory)?,
            target: target.directory,
            profile: if has_judge { "test" } else { PROFILE },
            is_original: false,
            package,
            toolchain,
            _locks: locks,
        })
    }
}

impl CargoTest<'_> {
    /// Returns the folder, which the caller fills.
    pub fn root(&self) -> &Path {
        self.folder.path()
    }

    /// Fills the folder with a copy of the tree of `original`, and returns the place of that crate.
    pub(super) fn copy_original(&mut self, original: &Original) -> Result<CratePlace, KitError> {
        self.is_original = true;
        self.profile = "test";

        original.copy_to(self.root())?;
        Ok(CratePlace {
            folder: locate(self.root(), &original.folder),
            workspace: locate(self.root(), &original.workspace),
        })
    }

    /// Runs `cargo build` on the crate at `place`, if the crate has programs. The programs then
    /// appear in `target/debug` of the crate's workspace, where cargo usually puts them.
    ///
    /// A failed build is no error here, because `cargo test` then fails for the same reason.
    pub fn build_programs(&self, place: &CratePlace) -> Result<(), KitError> {
        if self.package.suite.programs().next().is_none() {
            return Ok(());
        }

        // Cargo names the output of the profile `test` after the profile `dev`.
        let profile_folder = self.profile.replace("test", "debug");
        let output = self.target.join(self.toolchain.host()).join(profile_folder);
        fs::create_dir_all(place.workspace.join("target"))?;
        symlink(output, place.workspace.join("target/debug"))?;

        let mut build = self.command(place, "build");
        build.output().map_err(KitError::NoCargo)?;
        Ok(())
    }

    /// Builds the test program `listed`. Returns cargo's first error with its place, or `None` if
    /// cargo succeeds.
    pub fn build_error(
        &self,
        place: &CratePlace,
        listed: &Listed,
    ) -> Result<Option<String>, KitError> {
        let mut command = self.command(place, "test");
        command.arg(select_program(listed.kind, &listed.target));
        command.args(["--", "--list"]);

        let output = command.output().map_err(KitError::NoCargo)?;
        Ok((!output.status.success()).then(|| first_error(&output)))
    }

    /// Builds all unit tests and integration tests. Returns cargo's first error with its place, or
    /// `None` if cargo succeeds.
    pub fn compile_tests(&self, place: &CratePlace) -> Result<Option<String>, KitError> {
        // `cargo check` could not reuse the dependencies that `cargo test` has built.
        let mut command = self.command(place, "test");
        command.args(["--tests", "--no-run"]);

        let output = command.output().map_err(KitError::NoCargo)?;
        Ok((!output.status.success()).then(|| first_error(&output)))
    }

    /// Runs `cargo test` with the flags `selection`, and passes `arguments` to the test programs.
    /// Each test program is killed after `timeout`, together with the processes that it started.
    pub fn run(
        &self,
        place: &CratePlace,
        selection: &[String],
        arguments: &[&str],
        timeout: Duration,
    ) -> Result<Output, KitError> {
        let host = self.toolchain.host();
        let seconds = timeout.as_secs();

        let mut command = self.command(place, "test");
        command.arg(format!(
            "--config=target.{host}.runner=['timeout', '-s', 'KILL', '{seconds}']"
        ));
        command.arg("--no-fail-fast").args(selection);
        command.arg("--").args(arguments);
        command.output().map_err(KitError::NoCargo)
    }

    /// Returns the cargo `subcommand` for the crate at `place`.
    fn command(&self, place: &CratePlace, subcommand: &str) -> Command {
        let flags = self.package.exercise.cargo.flags();
        let rustdoc = self.toolchain.trusted_rustc().with_file_name("rustdoc");

        let mut command = cargo::command(&place.workspace, self.toolchain, &flags);
        command.args([subcommand, "--profile", self.profile]);
        command.args(["--target", self.toolchain.host()]);
        command.arg("--manifest-path");
        command.arg(place.folder.join(manifest::FILE));
        for setting in self.profile_settings(place) {
            command.arg(format!("--config=profile.{}.{setting}", self.profile));
        }
        cargo::set_target_directory(&mut command, &self.target);

        command.env("RUSTDOC", rustdoc);
        command.env("CARGO_ENCODED_RUSTDOCFLAGS", flags.join("\x1f"));
        if self.is_original {
            command.current_dir(&place.folder);
            command.env_remove("CARGO_ENCODED_RUSTFLAGS");
            command.env_remove("CARGO_ENCODED_RUSTDOCFLAGS");
        }
        command
    }

    /// Returns the keys of the cargo profile, each as `KEY=VALUE`.
    fn profile_settings(&self, place: &CratePlace) -> Vec<String> {
        let shared = if self.profile == PROFILE {
            workspace::kit_profile()
        } else {
            toml::toml! { debug = false incremental = false }
        };
        let mut settings = Vec::new();
        for (key, value) in shared {
            settings.push(format!("{key}={value}"));
        }
        if self.is_original {
            return settings;
        }

        // Optimising the exercise's own crate would not pay off.
        let manifest = Manifest::read(&place.folder).unwrap_or_default();
        let name = manifest.package_name();
        let own = format!("package.{:?}", name.unwrap_or(&self.package.suite.package));

        settings.push(format!("{own}.opt-level=0"));

        for flag in DEBUG_CHECKS {
            if let Some(is_on) = manifest.test_profile_flag(flag) {
                settings.push(format!("{own}.{flag}={is_on}"));
            }
        }
        settings
    }
}

/// Returns cargo's flag that selects the tests of one target.
pub fn select_program(kind: TargetKind, name: &str) -> String {
    match kind {
        TargetKind::Lib => "--lib".to_owned(),
        TargetKind::Bin => format!("--bin={name}"),
        TargetKind::Test => format!("--test={name}"),
        TargetKind::Doc => "--doc".to_owned(),
    }
}

/// Returns the first error that a failed cargo command has printed, with its place or its cause.
pub fn first_error(output: &Output) -> String {
    let log = String::from_utf8_lossy(&output.stderr);
    let mut lines = log.lines().skip_while(|line| !line.starts_with("error"));
    let Some(error) = lines.next() else {
        return cargo::end_of_log(&output.stderr);
    };

    let mut details = lines.take_while(|line| !line.starts_with("error"));
    let next_line = details.next().unwrap_or_default();
    if let Some((_, place)) = next_line.split_once("--> ") {
        return format!("{error} at {place}");
    }

    // Cargo prints the cause of an error of its own below a heading.
    let mut causes = details.skip_while(|line| *line != "Caused by:").skip(1);
    match causes.next() {
        Some(cause) => format!("{error}: {}", cause.trim()),
        None => error.to_owned(),
    }
}
