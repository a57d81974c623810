//! Runs cargo on a kit's workspace and collects the artifacts.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, thread};

use cargo_metadata::{Artifact, BuildScript, Message, Metadata, NodeDep, PackageId};
use fs_err as fs;
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, waitid};
use nix::unistd::Pid;

use super::{ExerciseKit, Judged, KitError, Library, PROFILE, file_error};
use crate::instrumentation::{COMPILER_FLAGS, LINKER_FLAG};
use moulinette_host::toolchain::Toolchain;
use moulinette_host::{cache, scheduler};
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::{Event, Observer};

/// The number of characters of cargo's output that an error shows.
const MAX_LOG_CHARS: usize = 4000;

/// One build of the kit of one exercise.
pub(super) struct Build<'a> {
    pub workspace: &'a Path,
    pub target: &'a Path,
    /// The destination of the libraries that submissions are compiled with.
    pub libraries: &'a Path,
    /// The destination of the judge. In cargo's target, all versions of it have the same path.
    pub judges: &'a Path,
    /// The destination of the reference's generated code, if the exercise has any.
    pub generated: Option<PathBuf>,
    pub has_judge: bool,
    pub is_instrumented: bool,
    pub has_races: bool,
    pub exercise: &'a ExerciseId,
    pub toolchain: &'a Toolchain,
}

/// The output of one cargo build.
#[derive(Default)]
struct Artifacts {
    /// The rlib or procedural macro of each package.
    libraries: BTreeMap<PackageId, PathBuf>,
    /// The features that each of those libraries was built with.
    features: BTreeMap<PackageId, Vec<String>>,
    judge: Option<PathBuf>,
    /// The output of each package's build script.
    scripts: BTreeMap<PackageId, BuildScript>,
}

impl Build<'_> {
    pub(super) fn run(&self, observer: &dyn Observer) -> Result<ExerciseKit, KitError> {
        let metadata = self.metadata()?;
        observer.on(Event::KitStarted {
            exercise: self.exercise.clone(),
            packages: metadata.packages.len(),
        });
        let artifacts = self.build(&metadata, observer)?;
        let missing = |library: &str| KitError::NotBuilt {
            exercise: self.exercise.clone(),
            library: library.to_owned(),
        };
        let package = |name: &str| {
            let found = metadata
                .packages
                .iter()
                .find(|package| package.name == name);
            found
                .map(|package| &package.id)
                .ok_or_else(|| missing(name))
        };
        let allowed = dependencies(&metadata, package(&format!("{}-allowed", self.exercise))?);
        let dev = dependencies(&metadata, package(&format!("{}-dev", self.exercise))?);
        let checks = format!("{}-checks", self.exercise);
        let protocol = self.has_judge.then(|| package(&checks)).transpose()?;
        // The protocol shares a package with the judge, but must not use the judge's dependencies.
        let is_public = |it: &&NodeDep| {
            !["judge", "proptest"].contains(&&*it.name)
                && Some(&it.pkg) != self.reference(&metadata)
        };
        let public = protocol
            .iter()
            .flat_map(|id| dependencies(&metadata, id))
            .filter(is_public);
        let mut needed = closure(&metadata, allowed.iter().chain(dev).chain(public).collect());
        needed.extend(protocol);
        let linked = self.link_libraries(&needed, &artifacts)?;
        let library = |name: &str, id: &PackageId| {
            let path = linked.get(id).cloned().ok_or_else(|| missing(name))?;
            let enabled = &artifacts.features[id];
            Ok::<_, KitError>(Library {
                name: name.to_owned(),
                path,
                version: metadata[id].version.clone(),
                disabled_features: metadata[id]
                    .features
                    .keys()
                    .filter(|feature| !enabled.contains(feature))
                    .cloned()
                    .collect(),
            })
        };
        let libraries = |list: &[NodeDep]| {
            list.iter()
                .map(|it| library(&it.name, &it.pkg))
                .collect::<Result<_, _>>()
        };
        let judged = match protocol {
            Some(protocol) => Some(Judged {
                judge: self
                    .copy_judge(artifacts.judge.as_deref().ok_or_else(|| missing("judge"))?)?,
                protocol: library(
                    &format!("{}_protocol", self.exercise.crate_name()),
                    protocol,
                )?,
                runner: library("runner", package("moulinette-runner")?)?,
            }),
            None => None,
        };
        let script = self
            .reference(&metadata)
            .and_then(|id| artifacts.scripts.get(id));
        let script = script.filter(|_| self.generated.is_some());
        let generated = match &self.generated {
            Some(to) => copy_tree(
                script
                    .ok_or_else(|| missing("generated code"))?
                    .out_dir
                    .as_ref(),
                to,
            )?,
            None => Vec::new(),
        };
        let files = linked
            .values()
            .chain(judged.iter().map(|it| &it.judge))
            .chain(&generated);
        let digest = |path: &PathBuf| {
            Ok((
                path.clone(),
                cache::digest(path).map_err(file_error("read", path))?,
            ))
        };
        Ok(ExerciseKit {
            digests: files.map(digest).collect::<Result<_, KitError>>()?,
            allowed: libraries(allowed)?,
            dev: libraries(dev)?,
            generated: self.generated.clone(),
            script_cfgs: script.map(|script| script.cfgs.clone()).unwrap_or_default(),
            script_env: script.map(|script| script.env.clone()).unwrap_or_default(),
            is_instrumented: self.is_instrumented,
            has_races: self.has_races,
            judged,
            ..ExerciseKit::default()
        })
    }

    /// Returns the package of the reference, if the workspace has it.
    fn reference<'m>(&self, metadata: &'m Metadata) -> Option<&'m PackageId> {
        let manifest = format!("reference/{}/Cargo.toml", self.exercise);
        let mut packages = metadata.packages.iter();
        Some(
            &packages
                .find(|package| package.manifest_path.ends_with(&manifest))?
                .id,
        )
    }

    /// Copies the judge out of cargo's target, where the next build may overwrite it.
    fn copy_judge(&self, built: &Path) -> Result<PathBuf, KitError> {
        fs::create_dir_all(self.judges)?;
        let kept = self.judges.join(built.file_name().unwrap_or_default());
        // Graders may be running an older copy, or a damaged one.
        let new = kept.with_extension("new");
        fs::copy(built, &new)?;
        fs::rename(&new, &kept)?;
        Ok(kept)
    }

    /// Links the libraries of `packages` into their own directory. A submission's compiler must not
    /// read cargo's target, which also holds the judge and the reference.
    fn link_libraries(
        &self,
        packages: &BTreeSet<&PackageId>,
        artifacts: &Artifacts,
    ) -> io::Result<BTreeMap<PackageId, PathBuf>> {
        fs::create_dir_all(self.libraries)?;
        let mut links = BTreeMap::new();
        for (id, built) in artifacts
            .libraries
            .iter()
            .filter(|(id, _)| packages.contains(id))
        {
            let link = self.libraries.join(built.file_name().unwrap_or_default());
            if link.exists() {
                fs::remove_file(&link)?;
            }
            fs::hard_link(built, &link).or_else(|_| fs::copy(built, &link).map(drop))?;
            links.insert(id.clone(), link);
        }
        Ok(links)
    }

    fn cargo(&self, arguments: &[&str]) -> Command {
        let mut command = command(self.workspace, self.toolchain);
        command.args(arguments);
        command
    }

    fn metadata(&self) -> Result<Metadata, KitError> {
        let filter = self.toolchain.host().to_owned();
        let mut command = self.cargo(&[
            "metadata",
            "--format-version",
            "1",
            "--filter-platform",
            &filter,
        ]);
        tracing::debug!("running `{command:?}`");
        let output = command.output().map_err(KitError::NoCargo)?;
        if !output.status.success() {
            return Err(self.failed(&output.stderr));
        }
        serde_json::from_slice(&output.stdout)
            .map_err(|error| self.failed(error.to_string().as_bytes()))
    }

    fn build(&self, metadata: &Metadata, observer: &dyn Observer) -> Result<Artifacts, KitError> {
        let mut command = self.cargo(&[
            "build",
            "--profile",
            PROFILE,
            "--lib",
            "--bins",
            "--message-format=json-render-diagnostics",
        ]);
        for suffix in ["allowed", "dev"]
            .into_iter()
            .chain(self.has_judge.then_some("checks"))
        {
            command.args(["-p", &format!("{}-{suffix}", self.exercise)]);
        }
        if let Some(reference) = self.reference(metadata).filter(|_| !self.has_judge) {
            command.args(["-p", &reference.repr]);
        }
        // With an explicit target, the flags do not apply to build scripts and macros.
        command.args(["--target", self.toolchain.host()]);
        if self.is_instrumented {
            let flags = [&COMPILER_FLAGS[..], &[LINKER_FLAG]].concat();
            command.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
        }
        command
            .arg("--target-dir")
            .arg(self.target)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        tracing::debug!("running `{command:?}`");
        let mut child = command.spawn().map_err(KitError::NoCargo)?;
        let process = Pid::from_raw(i32::try_from(child.id()).expect("process ids are small"));
        let running = scheduler::on_cancel(move || {
            // It may have ended by itself.
            let _ = kill(process, Signal::SIGTERM);
        });
        let (stdout, mut stderr) = (
            child.stdout.take().expect("piped"),
            child.stderr.take().expect("piped"),
        );
        let log = thread::spawn(move || {
            let mut text = Vec::new();
            // A log that breaks off only shortens the message.
            let _ = stderr.read_to_end(&mut text);
            text
        });
        let (mut artifacts, mut compiled) = (Artifacts::default(), BTreeSet::new());
        for message in Message::parse_stream(BufReader::new(stdout)).map_while(Result::ok) {
            match message {
                Message::BuildScriptExecuted(script) => {
                    artifacts.scripts.insert(script.package_id.clone(), script);
                }
                Message::CompilerArtifact(artifact) => {
                    // Progress is counted in packages, which may have several artifacts.
                    if let Some(package) = metadata
                        .packages
                        .iter()
                        .find(|it| it.id == artifact.package_id)
                        && !artifact.target.is_custom_build()
                        && compiled.insert(&package.id)
                    {
                        observer.on(Event::KitCompiled {
                            exercise: self.exercise.clone(),
                            package: package.name.to_string(),
                        });
                    }
                    artifacts.record(artifact);
                }
                _ => {}
            }
        }
        // Wait without reaping, so that the process ID is not reused while it can still be
        // signalled.
        let ended = waitid(
            Id::Pid(process),
            WaitPidFlag::WEXITED | WaitPidFlag::WNOWAIT,
        );
        drop(running);
        let status = ended
            .map_err(io::Error::from)
            .and_then(|_| child.wait())
            .map_err(KitError::NoCargo)?;
        let log = log.join().unwrap_or_default();
        if status.success() {
            Ok(artifacts)
        } else {
            Err(self.failed(&log))
        }
    }

    fn failed(&self, log: &[u8]) -> KitError {
        let (exercise, log) = (self.exercise.clone(), end_of_log(log));
        if log.contains(&format!("could not compile `{exercise}")) {
            KitError::Exercise { exercise, log }
        } else {
            KitError::Build { exercise, log }
        }
    }
}

/// Returns a cargo command that runs in `directory` with the grader's compiler.
pub(super) fn command(directory: &Path, toolchain: &Toolchain) -> Command {
    let mut command = Command::new(program());
    command.current_dir(directory).stdin(Stdio::null());
    // Drop build settings inherited from a calling cargo, but keep the registry settings.
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        let affects_build = (text.starts_with("CARGO_")
            && text != "CARGO_HOME"
            && !text.starts_with("CARGO_NET")
            && !text.starts_with("CARGO_REGISTR")
            && !text.starts_with("CARGO_HTTP"))
            || text.starts_with("RUSTC")
            || text.starts_with("RUSTFLAGS")
            || text == "RUST_BACKTRACE";
        if affects_build {
            command.env_remove(&name);
        }
    }
    command
        .env("RUSTC", toolchain.trusted_rustc())
        .env("CARGO_TERM_COLOR", "never");
    command
}

/// Returns as much of the end of cargo's output as an error shows.
pub(super) fn end_of_log(log: &[u8]) -> String {
    let text = String::from_utf8_lossy(log);
    let start = text
        .char_indices()
        .rev()
        .nth(MAX_LOG_CHARS)
        .map_or(0, |(at, _)| at);
    text[start..].trim().to_owned()
}

/// The cargo to use.
fn program() -> OsString {
    env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

/// Returns the output of `cargo --version`.
pub fn version() -> Result<String, KitError> {
    let output = Command::new(program())
        .arg("--version")
        .current_dir("/")
        .output();
    let output = output.map_err(KitError::NoCargo)?;
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Replaces `to` with a copy of `from`, and returns the paths of the copied files.
fn copy_tree(from: &Path, to: &Path) -> Result<Vec<PathBuf>, KitError> {
    if to.exists() {
        fs::remove_dir_all(to)?;
    }
    fs::create_dir_all(to)?;
    let mut copies = Vec::new();
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copies.extend(copy_tree(&path, &copy)?);
        } else {
            fs::copy(&path, &copy)?;
            copies.push(copy);
        }
    }
    Ok(copies)
}

/// Returns the direct dependencies of a package.
fn dependencies<'m>(metadata: &'m Metadata, id: &PackageId) -> &'m [NodeDep] {
    let mut nodes = metadata.resolve.iter().flat_map(|resolve| &resolve.nodes);
    nodes
        .find(|node| node.id == *id)
        .map_or(&[], |node| &node.deps)
}

/// Returns the packages in `pending` and their transitive dependencies.
fn closure<'m>(metadata: &'m Metadata, mut pending: Vec<&'m NodeDep>) -> BTreeSet<&'m PackageId> {
    let mut reached = BTreeSet::new();
    while let Some(dependency) = pending.pop() {
        if reached.insert(&dependency.pkg) {
            pending.extend(dependencies(metadata, &dependency.pkg));
        }
    }
    reached
}

impl Artifacts {
    fn record(&mut self, artifact: Artifact) {
        if let Some(executable) = artifact.executable {
            if artifact.target.name.ends_with("-judge") {
                self.judge = Some(executable.into());
            }
            return;
        }
        let extension = if artifact.target.is_proc_macro() {
            env::consts::DLL_EXTENSION
        } else if artifact.profile.opt_level != "0" {
            "rlib"
        } else {
            // Unoptimized libraries are the separate copies that build scripts and macros link.
            return;
        };
        if let Some(file) = artifact
            .filenames
            .into_iter()
            .find(|file| file.extension() == Some(extension))
        {
            self.features
                .insert(artifact.package_id.clone(), artifact.features);
            self.libraries.insert(artifact.package_id, file.into());
        }
    }
}
