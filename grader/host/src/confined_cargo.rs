//! Runs `cargo build` in the sandbox, for crates whose build scripts and macros are not trusted.
//!
//! The build can read one working directory, which holds a workspace and copies of its dependencies.
//! It has no network, none of the grader's environment, and a target directory of its own.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use fs_err as fs;
use sandbox::{Job, Limits, Outcome, Profile, Sandbox};

use crate::permissions;
use crate::toolchain::{self, Toolchain};
use crate::workdir::{self, Workdir};

/// The only folder that the build can write to.
const OUTPUT: &str = "output";
/// The configuration that makes cargo use the copies of the dependencies.
const SOURCES_CONFIG: &str = "sources.toml";
/// The most compilers that run at once. They share the limits on memory and threads.
const MAX_JOBS: usize = 4;

/// One build in the sandbox. Its files are deleted when this value is dropped.
pub struct ConfinedCargo<'a> {
    workdir: Workdir,
    sandbox: &'a dyn Sandbox,
    toolchain: &'a Toolchain,
}

impl<'a> ConfinedCargo<'a> {
    /// Creates the working directory of a build in the folder `scratch`.
    pub fn new(
        scratch: &Path,
        sandbox: &'a dyn Sandbox,
        toolchain: &'a Toolchain,
    ) -> io::Result<Self> {
        let workdir = Workdir::create(scratch).map_err(io::Error::other)?;
        Ok(Self {
            workdir,
            sandbox,
            toolchain,
        })
    }

    /// Returns the folder for the workspace. The build can also read the folders beside it.
    pub fn workspace(&self) -> PathBuf {
        self.workdir.path().join("workspace")
    }

    /// Returns cargo's target directory.
    pub fn target(&self) -> PathBuf {
        self.workdir.path().join(OUTPUT).join("target")
    }

    /// Copies the sources of the workspace's dependencies, and downloads those that cargo's cache
    /// lacks. None of their code runs. `cargo` returns a cargo command for the workspace.
    pub fn copy_dependencies(&self, cargo: impl Fn() -> Command) -> io::Result<()> {
        let vendor = |options: &[&str]| {
            let mut command = cargo();
            command.args(["vendor", "--respect-source-config", "--versioned-dirs"]);
            command
                .args(options)
                .arg(self.workdir.path().join("vendor"))
                .output()
        };

        let mut output = vendor(&["--offline"])?;
        if !output.status.success() {
            output = vendor(&[])?;
        }
        if !output.status.success() {
            return Err(io::Error::other(String::from_utf8_lossy(&output.stderr)));
        }
        fs::write(self.workdir.path().join(SOURCES_CONFIG), output.stdout)
    }

    /// Runs cargo on the workspace, with the arguments of `command` and the variables that `command`
    /// sets itself.
    pub fn run(&self, command: &Command) -> io::Result<Outcome> {
        // Jobs may be unable to reach the installed cargo.
        let root = self.workdir.path();
        let cargo = root.join("cargo");
        let installed = self.toolchain.trusted_rustc().with_file_name("cargo");
        workdir::take_over(&fs::canonicalize(installed)?, &cargo)?;

        let output = self.workdir.scratch(OUTPUT).map_err(io::Error::other)?;
        permissions::share(root, root)?;

        let limits = Limits {
            disk: 1 << 30,
            ..Limits::trusted()
        };
        let mut job = Job::new(cargo, output, limits, Profile::Compile);

        // The right to read `root` includes the right to run the build scripts below it.
        job.reads = vec![root.to_owned(), "/usr/include".into()];
        job.reads.extend(self.toolchain.readable());

        let workspace = self.workspace();
        let jobs = crate::scheduler::available_cpus().min(MAX_JOBS);
        job.args.extend(command.get_args().map(Into::into));
        job.args
            .extend(["--frozen".into(), format!("--jobs={jobs}").into()]);
        job.args.extend([
            "--manifest-path".into(),
            workspace.join("Cargo.toml").into(),
        ]);
        for config in [
            root.join(SOURCES_CONFIG),
            workspace.join(".cargo/config.toml"),
        ] {
            if config.exists() {
                job.args.extend(["--config".into(), config.into()]);
            }
        }

        for (name, value) in command.get_envs().filter(|(name, _)| *name != "RUSTC") {
            job.env
                .extend(value.map(|value| (name.into(), value.into())));
        }
        job.env
            .push(("RUSTC".into(), self.toolchain.rustc().into()));
        job.env.push(("PATH".into(), toolchain::PATH.into()));

        self.sandbox.run(&job).map_err(io::Error::other)
    }

    /// Copies a file of the finished build to a place that belongs to the grader, and returns the
    /// copy's path. Fails if `built` leads out of the target directory.
    pub fn take_over(&self, built: &Path) -> io::Result<PathBuf> {
        let name = built.file_name().unwrap_or_default();
        let kept = self.workdir.path().join("kept").join(name);
        workdir::take_over(&resolve_inside(built, &self.target())?, &kept)?;
        Ok(kept)
    }
}

/// Returns `path` without links. Fails unless the result is in `folder`.
fn resolve_inside(path: &Path, folder: &Path) -> io::Result<PathBuf> {
    let resolved = fs::canonicalize(path)?;
    if !resolved.starts_with(folder) {
        return Err(io::Error::other(
            "a library of the build is a link to another file",
        ));
    }
    Ok(resolved)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_out_of_the_target_directory_is_refused() {
        let scratch = tempfile::tempdir().unwrap();
        let root = scratch.path().canonicalize().unwrap();
        let target = root.join("target");
        permissions::write(&root.join("private/a.rlib"), "").unwrap();
        permissions::write(&target.join("a.rlib"), "").unwrap();
        std::os::unix::fs::symlink(root.join("private"), target.join("deps")).unwrap();

        assert!(resolve_inside(&target.join("a.rlib"), &target).is_ok());
        assert!(resolve_inside(&target.join("deps/a.rlib"), &target).is_err());
    }
}
