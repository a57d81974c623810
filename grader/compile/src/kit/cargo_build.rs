//! Runs `cargo build` on the workspace of an exercise, and notes which files it produces.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, thread};

use cargo_metadata::diagnostic::{Diagnostic, DiagnosticLevel};
use cargo_metadata::{Artifact, BuildScript, Message, Metadata, PackageId};
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, waitid};
use nix::unistd::Pid;
use walkdir::WalkDir;

use super::workspace::backdate_protocol;
use super::{JudgeBuild, KitError, PROFILE, cargo, first_error, judge_build, package_graph};
use crate::instrumentation::{COMPILER_FLAGS, LINKER_FLAG};
use moulinette_course::Course;
use moulinette_course::catalog::kit_key;
use moulinette_host::confined_cargo::ConfinedCargo;
use moulinette_host::scheduler;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::cargo_config::CargoConfig;
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::{Event, Observer};

/// The crates that every judge depends on, and that some exercises also allow in submissions.
///
/// These crates are optimised in all kits. Otherwise, cargo would compile the crate `judge` again
/// for each combination of optimised and unoptimised dependencies.
const OFTEN_ALLOWED: [&str; 7] = [
    "bitflags",
    "cfg-if",
    "cpufeatures",
    "getrandom",
    "libc",
    "num-traits",
    "serde_json",
];

/// One build of the kit of one exercise.
pub(super) struct Build<'a> {
    pub(super) workspace: &'a Path,
    pub(super) target: &'a Path,
    /// The folder that receives the libraries which submissions are compiled with.
    pub(super) libraries: &'a Path,
    pub(super) product: Product<'a>,
    /// The folder that receives the output of the reference's build script, if the exercise has
    /// generated code.
    pub(super) generated: Option<PathBuf>,
    pub(super) has_judge: bool,
    pub(super) judge_build: JudgeBuild,
    pub(super) is_instrumented: bool,
    pub(super) has_races: bool,
    pub(super) course: &'a Course,
    pub(super) exercise: &'a ExerciseId,
    pub(super) config: &'a CargoConfig,
    pub(super) toolchain: &'a Toolchain,
    /// The sandbox for a build with extra crates.
    pub(super) confined: Option<&'a ConfinedCargo<'a>>,
}

/// The output of a build besides the exercise's own libraries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Product<'a> {
    /// The judge, if the exercise has a judge.
    PlainKit {
        /// The folder that the judge is copied to. The judge cannot stay in cargo's target
        /// directory, where all versions of the judge have the same path.
        judges: &'a Path,
    },
    /// The wanted general crates, and no program.
    GeneralCrates,
}

/// The result of a successful build.
pub(super) struct Output {
    /// The output of `cargo metadata`: the Cargo packages of the workspace and their dependencies.
    pub(super) metadata: Metadata,
    pub(super) artifacts: Artifacts,
}

/// The files that a build left in cargo's target directory.
#[derive(Default)]
pub(super) struct Artifacts {
    /// The path of the rlib or procedural macro of each Cargo package.
    pub(super) libraries: BTreeMap<PackageId, PathBuf>,
    /// The `.rmeta` file of each rlib in `libraries`, where cargo has written such a file.
    pub(super) metadata_files: BTreeMap<PackageId, PathBuf>,
    /// The features that each library in `libraries` was built with.
    pub(super) features: BTreeMap<PackageId, Vec<String>>,
    pub(super) judge: Option<PathBuf>,
    /// The output of each Cargo package's build script.
    pub(super) scripts: BTreeMap<PackageId, BuildScript>,
}

impl Build<'_> {
    /// Builds the workspace, and reports the progress to `observer`.
    pub(super) fn run(&self, observer: &dyn Observer) -> Result<Output, KitError> {
        if let Some(confined) = self.confined {
            confined.copy_dependencies(|| self.cargo())?;
        } else if self.has_judge {
            let version = kit_key(self.course, self.exercise);
            backdate_protocol(self.workspace, self.target, self.exercise, &version)?;
        }

        let metadata = self.metadata()?;
        observer.on(Event::KitStarted {
            exercise: self.exercise.clone(),
            packages: self.count_packages(&metadata),
            adds_crates: self.product == Product::GeneralCrates,
        });

        let artifacts = match self.confined {
            Some(confined) => self.build_confined(confined, &metadata, observer)?,
            None => self.build(&metadata, observer)?,
        };
        Ok(Output {
            metadata,
            artifacts,
        })
    }

    /// Returns the number of Cargo packages in the build, without the crates that are only offered.
    fn count_packages(&self, metadata: &Metadata) -> usize {
        let offered = format!("{}-offered", self.exercise);
        let mut members = Vec::from_iter(&metadata.workspace_members);
        members.retain(|id| *metadata[id].name != offered);
        package_graph::with_dependencies(metadata, members).len()
    }

    /// Returns the ID of the reference's Cargo package, if the workspace has that package.
    pub(super) fn reference<'m>(&self, metadata: &'m Metadata) -> Option<&'m PackageId> {
        let manifest = format!("reference/{}/Cargo.toml", self.exercise);
        let mut packages = metadata.packages.iter();
        let reference = packages.find(|package| package.manifest_path.ends_with(&manifest))?;
        Some(&reference.id)
    }

    /// Returns the Cargo packages that are optimised even if the judge is not, because their speed
    /// can change a verdict.
    ///
    /// The result has the packages that a student's process links. If another exercise has a judge,
    /// [`OFTEN_ALLOWED`] are added. The dependencies of all these packages are included.
    fn always_optimised<'m>(&self, metadata: &'m Metadata) -> BTreeSet<&'m PackageId> {
        let id = self.exercise;

        // `ID-allowed`, `ID-dev` and `ID-offered` have no code. They depend on the crates that
        // submissions and tests may use.
        let student_packages = [
            format!("{id}-allowed"),
            format!("{id}-dev"),
            format!("{id}-offered"),
            judge_build::protocol_package(id),
        ];

        let has_other_judges = self.has_other_judges();
        let mut roots = Vec::new();
        for package in &metadata.packages {
            let name = package.name.as_str();
            let is_shared = has_other_judges && OFTEN_ALLOWED.contains(&name);
            let is_linked_by_students = student_packages.iter().any(|linked| linked == name);
            if is_shared || is_linked_by_students {
                roots.push(&package.id);
            }
        }
        package_graph::with_dependencies(metadata, roots)
    }

    /// Returns whether another exercise of the course has a judge.
    fn has_other_judges(&self) -> bool {
        let names = self.course.entries("exercises");
        let mut ids = names.iter().filter_map(|name| name.parse().ok());
        ids.any(|id| id != *self.exercise && self.course.has_judge(&id))
    }

    /// Runs `cargo metadata`, which also downloads the crates.
    fn metadata(&self) -> Result<Metadata, KitError> {
        let mut command = self.cargo();
        command.args(["metadata", "--format-version", "1"]);
        command.args(["--filter-platform", self.toolchain.host()]);

        tracing::debug!("running `{command:?}`");
        let output = command.output().map_err(KitError::NoCargo)?;
        if !output.status.success() {
            return Err(self.failed(&output.stderr, None));
        }
        serde_json::from_slice(&output.stdout)
            .map_err(|error| self.failed(error.to_string().as_bytes(), None))
    }

    /// Runs `cargo build` on the exercise's kit, and returns the files that cargo produced. Each
    /// compiled Cargo package is reported to `observer`. If the job is cancelled, cargo is
    /// terminated.
    fn build(&self, metadata: &Metadata, observer: &dyn Observer) -> Result<Artifacts, KitError> {
        let mut command = self.build_command(metadata);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        tracing::debug!("running `{command:?}`");
        let mut child = command.spawn().map_err(KitError::NoCargo)?;

        let pid = Pid::from_raw(i32::try_from(child.id()).expect("process ids are small"));
        let kill_on_cancel = scheduler::on_cancel(move || {
            // Ignore an error, since cargo may have exited already.
            let _ = kill(pid, Signal::SIGTERM);
        });

        // Both pipes are read at once, so that cargo never blocks on a full one.
        let stdout = child.stdout.take().expect("piped");
        let mut stderr = child.stderr.take().expect("piped");
        let log_reader = thread::spawn(move || {
            let mut text = Vec::new();
            // Ignore a read error, since the text is only used to describe a failed build.
            let _ = stderr.read_to_end(&mut text);
            text
        });
        let (artifacts, first_error) = self.read_messages(stdout, metadata, observer);

        // Wait for cargo to exit, but reap it only after dropping `kill_on_cancel`. Otherwise its
        // process ID could be reused, and a cancellation could kill an unrelated process.
        let ended = waitid(Id::Pid(pid), WaitPidFlag::WEXITED | WaitPidFlag::WNOWAIT);
        drop(kill_on_cancel);
        ended.map_err(|errno| KitError::NoCargo(io::Error::from(errno)))?;
        let status = child.wait().map_err(KitError::NoCargo)?;

        let log = log_reader.join().unwrap_or_default();
        if !status.success() {
            return Err(self.failed(&log, first_error.as_ref()));
        }
        Ok(artifacts)
    }

    /// Like [`Self::build`], in the sandbox.
    fn build_confined(
        &self,
        confined: &ConfinedCargo<'_>,
        metadata: &Metadata,
        observer: &dyn Observer,
    ) -> Result<Artifacts, KitError> {
        self.hide_solutions(metadata)?;

        let outcome = confined.run(&self.build_command(metadata))?;
        let (mut artifacts, first_error) = self.read_messages(&*outcome.stdout, metadata, observer);
        if !outcome.termination.success() {
            let end = format!("cargo {} in the sandbox", outcome.termination);
            let log = [outcome.stderr, end.into_bytes()].concat();
            return Err(self.failed(&log, first_error.as_ref()));
        }

        // A build script can forge what cargo reports about the script's output.
        artifacts.scripts.clear();

        let libraries = artifacts.libraries.values_mut();
        for path in libraries.chain(artifacts.metadata_files.values_mut()) {
            *path = confined.take_over(path)?;
        }
        Ok(artifacts)
    }

    /// Replaces the code of the path crates that may hold solutions: the crates that this build does
    /// not use, and the crates that are compiled again with each student's earlier work.
    fn hide_solutions(&self, metadata: &Metadata) -> Result<(), KitError> {
        let templates = self.workspace.join("templates");
        let is_earlier = |id: &PackageId| {
            metadata[id].manifest_path.as_std_path().ancestors().nth(2) == Some(&templates)
        };
        let all = metadata.packages.iter().map(|it| &it.id).collect();
        let rebuilt = package_graph::with_dependents(metadata, &all, is_earlier);

        let (used, hidden): (Vec<_>, Vec<_>) = self.course.path_crates().partition(|folder| {
            let manifest = self.workspace.join(folder).join("Cargo.toml");
            let mut packages = metadata.packages.iter();
            packages.any(|it| it.manifest_path == manifest && !rebuilt.contains(&&it.id))
        });
        if let Some(folder) = used.iter().find(|it| it.starts_with("reference/")) {
            return Err(KitError::NeedsReference((*folder).to_owned()));
        }

        for entry in hidden
            .iter()
            .flat_map(|it| WalkDir::new(self.workspace.join(it)))
        {
            let path = entry.map_err(io::Error::from)?.into_path();
            let is_used = used
                .iter()
                .any(|it| path.starts_with(self.workspace.join(it)));
            if path.is_file() && !is_used && !path.ends_with("Cargo.toml") {
                // This compiles as a library and as a build script.
                fs_err::write(path, "pub fn main() {}")?;
            }
        }
        Ok(())
    }

    /// Returns the `cargo build` command for the crates that submissions and tests may use. The
    /// command also builds the judge if the exercise has a judge, and otherwise the reference if
    /// the workspace contains the reference.
    fn build_command(&self, metadata: &Metadata) -> Command {
        let mut command = self.cargo();
        command.args(["build", "--profile", PROFILE, "--lib"]);
        command.arg("--message-format=json");

        // The Cargo packages `ID-allowed` and `ID-dev` have no code. They depend on the crates that
        // submissions and tests may use. `ID-checks` is the judge.
        let id = self.exercise;
        command.args(["-p", &format!("{id}-allowed")]);
        command.args(["-p", &format!("{id}-dev")]);
        if self.has_judge && self.confined.is_some() {
            command.args(["-p", &judge_build::protocol_package(id)]);
        } else if self.has_judge {
            command.args(["-p", &format!("{id}-checks")]);
            command.args(["-p", &judge_build::protocol_package(id)]);
            command.args(judge_build::proptest_args(metadata));
        } else if let Some(reference) = self.reference(metadata) {
            command.args(["-p", &reference.repr]);
        }

        // A program that is not named, such as `ID-offered`, only takes part in resolving features.
        command.args(["-p", &format!("{id}-offered")]);
        if self.product == Product::GeneralCrates {
            command.args(["-p", &format!("{id}-wanted")]);
        } else {
            for program in self.programs(metadata) {
                command.args(["--bin", program]);
            }
        }

        // In a quick build of the judge, only the packages whose speed can change a verdict stay
        // optimised, and proptest, whose random generator would take up to a third of a grading.
        if self.has_judge && self.confined.is_none() && self.judge_build == JudgeBuild::Unoptimised
        {
            let mut optimised = self.always_optimised(metadata);
            optimised.extend(judge_build::find_proptest(metadata).map(|it| &it.id));
            command.args(judge_build::unoptimised_args(metadata, &optimised));
        }

        // With an explicit target, the flags do not apply to build scripts and macros.
        command.args(["--target", self.toolchain.host()]);
        cargo::set_target_directory(&mut command, self.target);
        command
    }

    /// Returns the names of the programs of a plain kit: the judge, or else the programs of a
    /// reference whose build script must run.
    fn programs<'m>(&self, metadata: &'m Metadata) -> Vec<&'m str> {
        let checks = format!("{}-checks", self.exercise);
        let package = if self.has_judge {
            metadata.packages.iter().find(|it| *it.name == checks)
        } else {
            self.reference(metadata).map(|id| &metadata[id])
        };

        // Like `--bins`, leave out a program that needs further features.
        let targets = package.into_iter().flat_map(|it| &it.targets);
        targets
            .filter(|it| it.is_bin() && it.required_features.is_empty())
            .map(|it| it.name.as_str())
            .collect()
    }

    /// Returns a cargo command for the workspace. Its compiler flags also select the dependencies
    /// in tables such as `[target.'cfg(loom)'.dependencies]`.
    fn cargo(&self) -> Command {
        let mut flags = self.config.flags();
        if self.is_instrumented {
            flags.extend(COMPILER_FLAGS.map(str::to_owned));
            flags.push(LINKER_FLAG.to_owned());
        }
        cargo::command(self.workspace, self.toolchain, &flags)
    }

    /// Reads the JSON messages of `cargo build` until cargo closes `stdout`, and reports each
    /// compiled Cargo package to `observer`. Returns the files that were built, and the compiler's
    /// first error if there was any.
    fn read_messages(
        &self,
        stdout: impl Read,
        metadata: &Metadata,
        observer: &dyn Observer,
    ) -> (Artifacts, Option<Diagnostic>) {
        let mut artifacts = Artifacts::default();
        let mut first_error = None;
        // Progress is counted in packages, which may have several artifacts.
        let mut reported = BTreeSet::new();
        let total = self.count_packages(metadata);

        for message in Message::parse_stream(BufReader::new(stdout)).map_while(Result::ok) {
            match message {
                Message::BuildScriptExecuted(script) => {
                    artifacts.scripts.insert(script.package_id.clone(), script);
                }
                Message::CompilerArtifact(artifact) => {
                    // Report a package at its first artifact that is not a build script.
                    let mut packages = metadata.packages.iter();
                    if let Some(package) =
                        packages.find(|package| package.id == artifact.package_id)
                        && !artifact.target.is_custom_build()
                        && reported.insert(&package.id)
                    {
                        observer.on(Event::KitCompiled {
                            exercise: self.exercise.clone(),
                            package: package.name.to_string(),
                            done: reported.len(),
                            total,
                        });
                    }
                    artifacts.record(artifact);
                }
                Message::CompilerMessage(compiled)
                    if compiled.message.level == DiagnosticLevel::Error =>
                {
                    first_error.get_or_insert(compiled.message);
                }
                _ => {}
            }
        }
        (artifacts, first_error)
    }

    /// Returns the error for a failed run of cargo. `stderr` is cargo's output, and `first_error`
    /// is the compiler's first error, if there was any. The result tells whether the exercise's own
    /// code is at fault.
    fn failed(&self, stderr: &[u8], first_error: Option<&Diagnostic>) -> KitError {
        let exercise = self.exercise.clone();
        let mut log = cargo::end_of_log(stderr);

        // If the compiler has reported an error, show that error. Of cargo's own output, keep only
        // the line that names the crate.
        if let Some(error) = first_error {
            let error = first_error::describe(error, self.course, self.exercise);
            let summary = log.lines().find(|line| line.contains("could not compile"));
            log = format!("{error}\n{}", summary.unwrap_or_default());
        }

        // The protocol is compiled from a copy, so show the paths of the author's own files.
        let copy = format!("{}/", judge_build::protocol_folder(&exercise));
        let log = log.replace(&copy, &format!("exercises/{exercise}/"));

        // Cargo names the crate that failed. The exercise's own crates start with its ID.
        if log.contains(&format!("could not compile `{exercise}")) {
            KitError::Exercise { exercise, log }
        } else {
            KitError::Build { exercise, log }
        }
    }
}

impl Artifacts {
    /// Records a file that cargo has built, if the file is the judge or a library that a submission
    /// could be compiled with. Other artifacts are ignored.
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
            // Only build scripts, macros and the judge link unoptimized libraries.
            return;
        };

        let find = |extension| {
            let mut files = artifact.filenames.iter();
            files.find(|file| file.extension() == Some(extension))
        };
        let Some(library) = find(extension) else {
            return;
        };

        let id = artifact.package_id;

        // An rlib may hold only a stub of its metadata. The compiler then needs the `.rmeta` file
        // too.
        if extension == "rlib"
            && let Some(metadata) = find("rmeta")
        {
            self.metadata_files.insert(id.clone(), metadata.into());
        }
        self.libraries.insert(id.clone(), library.into());
        self.features.insert(id, artifact.features);
    }
}
