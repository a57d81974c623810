//! The contents of `exercise.toml`.

use std::collections::BTreeMap;
use std::time::Duration;

pub use sandbox::Network;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::cargo_config::CargoConfig;
use super::check::CheckInfo;
use super::comparison::CaseSettings;
use super::crates::GeneralCrate;
use super::ids::{CheckId, CheckKind, ExerciseId};
use super::language::{Language, Text, unwrap_lines};
use super::limits::Limits;
use super::lint::Lint;
use super::stage::WorkStage;
use super::starter::Starter;
use super::timeouts::TimeoutTable;

mod completion;

pub use completion::Completion;

/// One exercise of the course.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Exercise {
    /// The exercise ID, which is also its folder name.
    pub id: ExerciseId,
    /// The name, such as `VectorClock`.
    pub title: Text,
    /// A one-line description.
    pub summary: Text,
    /// The key to the short notation in the labels and states of diagrams, shown with each diagram.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notation: Option<Text>,
    /// The root file of the submitted library, such as `src/lib.rs`. Without a library, the root
    /// file of the first program.
    pub entry: String,
    /// The exercise's folder in a submission, if it is not named after the ID. The end of its path
    /// is enough, as in `week-2/lab`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// The crates of the course's Cargo.toml that a submission may use, besides the dependencies
    /// of the reference and of the starter.
    #[serde(default)]
    pub crates: Vec<String>,
    /// The crates that this exercise forbids, by the name of their package, whether they are general
    /// crates or a student adds them. `"*"` forbids all. The exercise's own crates stay, each in its
    /// one version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub excluded_crates: Vec<String>,
    /// The general crates of the course and the extra crates of the exercise, unless excluded.
    #[serde(skip)]
    pub general_crates: Vec<GeneralCrate>,
    /// The Cargo packages that the starter and the reference get, with `_` in place of `-`. Apart
    /// from earlier labs, these crates come from the course even if an upload has a copy.
    #[serde(skip)]
    pub supplied_crates: Vec<String>,
    /// Whether the exercise's processes may talk to each other over loopback.
    #[serde(default)]
    pub network: Network,
    /// Whether only submissions use the `network`, and the checks do not. A host without a private
    /// loopback network can then grade work that uses no sockets.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub network_optional: bool,
    /// Whether the exercise uses generated code. The reference's build script runs when the kit is
    /// built, and submissions include its output from `OUT_DIR`. The build scripts of submissions
    /// are ignored.
    #[serde(default)]
    pub generated: bool,
    /// Files or folders that students may get although they hold passages of the solution. Write
    /// each path as the command `verify` reports it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub may_publish: Vec<String>,
    /// The warnings of the command `verify` that the author accepts. Each key is the name of a
    /// warning, in which `*` stands for any text. The value is the reason. Students see neither.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub accepted_warnings: BTreeMap<String, String>,
    /// Whether the library of a submission, and of the reference, is compiled with `opt-level = 1`.
    /// An exercise with cases is compiled as by `cargo build --release` instead.
    #[serde(default)]
    pub optimised: bool,
    /// The modules, such as `std::fs`, that a submission may use although the policy refuses them
    /// by default. `network = "loopback"` implies `std::net` and `tokio::net`.
    #[serde(default)]
    pub allows: Vec<Module>,
    /// Compiler lints without a penalty, because the required API triggers them.
    #[serde(default)]
    pub allowed_lints: Vec<String>,
    /// The operations of the main subject, as `Type::method` or `function`.
    #[serde(default)]
    pub core: Vec<String>,
    /// The other functions that hidden checks call, by name. A student may leave these unwritten.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub side: BTreeMap<String, FunctionSteps>,
    /// The core operations, by name, that some hidden checks call but do not need, or whose checks
    /// the upper bound of a provisional mark leaves out.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub core_steps: BTreeMap<String, FunctionSteps>,
    /// Resource limits per process.
    #[serde(default)]
    pub limits: ProcessLimits,
    /// The timeouts of tests and scripts, where these are shorter than the `limits`.
    #[serde(default, skip_serializing_if = "TimeoutTable::is_empty")]
    pub timeouts: TimeoutTable,
    /// Selects the tests of the reference that are graded.
    #[serde(default)]
    pub tests: TestSettings,
    /// The comparison for all cases. The file `NAME.toml` of a case can set the same keys.
    #[serde(default, skip_serializing_if = "CaseSettings::is_empty")]
    pub cases: CaseSettings,
    /// The `--cfg` options and environment variables that a `.cargo/config.toml` would set.
    #[serde(default, skip_serializing_if = "CargoConfig::is_empty")]
    pub cargo: CargoConfig,
    /// The declarations that the course text lacks, and that the checks of the main subject need.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub completion: Option<Completion>,
    /// The order of work.
    #[serde(default, rename = "stage", skip_serializing_if = "Vec::is_empty")]
    pub stages: Vec<WorkStage>,
    /// The requirements, in statement order.
    #[serde(default, rename = "requirement")]
    pub requirements: Vec<Requirement>,
    /// The safety invariants, in statement order.
    #[serde(default, rename = "invariant")]
    pub invariants: Vec<Invariant>,
    /// The performance checks.
    #[serde(default, rename = "budget")]
    pub budgets: Vec<Budget>,
    /// The checks of the code's style. The lints of course.toml are added to this list.
    #[serde(default, rename = "lint", skip_serializing_if = "Vec::is_empty")]
    pub lints: Vec<Lint>,
    /// The contents of each `phrases.LANG.toml`.
    #[serde(skip)]
    pub phrases: super::locale::Phrases,
    /// The contents of shims.rs, if the exercise has one.
    #[serde(skip)]
    pub shims: Vec<super::shim::Shim>,
    /// The reference's programs.
    #[serde(skip)]
    pub programs: Vec<Program>,
    /// The crate that students begin with.
    #[serde(skip)]
    pub starter: Starter,
    /// The earlier labs that this exercise builds on. Each has the policy of this exercise, and no
    /// tests.
    #[serde(skip)]
    pub earlier: Vec<Exercise>,
}

/// A binary target of the reference.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Program {
    /// The program's name, which may contain `-`.
    pub name: String,
    /// The program's root file, such as `src/main.rs`.
    pub path: String,
}

/// The table `[tests]`. Paths are files or folders, relative to the reference's folder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct TestSettings {
    /// The kinds of tests that are graded. Tests of other kinds only test the reference.
    pub kinds: Vec<TestKind>,
    /// Whether tests with `#[ignore]` are graded too.
    pub ignored: bool,
    /// Integration tests and data that students never see.
    pub secret: Vec<String>,
    /// Files that students get, besides those that tests are seen to include or read.
    pub data: Vec<String>,
    /// The paths of the files that the solution itself opens at run time, and of the files that are
    /// the student's work. Tests see the submission's own copies of these files.
    #[serde(skip)]
    pub own_files: Vec<String>,
    /// The paths of the files of integration tests in which students write code.
    #[serde(skip)]
    pub work_files: Vec<String>,
    /// Whether the exercise has a folder of cases. Its programs may then call `std::process::exit`.
    #[serde(skip)]
    pub has_cases: bool,
    /// Whether a test can pass although it sets a field that the submission lacks. This applies
    /// only if the test gives the field an empty value, as in `parent: None`.
    ///
    /// With this setting, code that no test reaches need not compile either.
    pub optional_fields: bool,
    /// The tests that are neither run nor graded. Each key is a check ID, and its value is the
    /// reason, which students see.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub skip: BTreeMap<CheckId, Text>,
}

impl Default for TestSettings {
    fn default() -> Self {
        Self {
            kinds: vec![TestKind::Integration, TestKind::Unit, TestKind::Doc],
            ignored: false,
            secret: Vec::new(),
            data: Vec::new(),
            own_files: Vec::new(),
            work_files: Vec::new(),
            has_cases: false,
            optional_fields: false,
            skip: BTreeMap::new(),
        }
    }
}

/// A kind of test, as cargo knows them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TestKind {
    /// `spec.rs`, and the files in `tests/`.
    Integration,
    /// Tests in `src/`.
    Unit,
    /// Examples in documentation comments.
    Doc,
}

/// A module that an exercise can exempt from the policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Module {
    /// Spawning processes, and exiting.
    #[serde(rename = "std::process")]
    StdProcess,
    /// Files.
    #[serde(rename = "std::fs")]
    StdFs,
    /// Sockets.
    #[serde(rename = "std::net")]
    StdNet,
    /// Environment variables and arguments.
    #[serde(rename = "std::env")]
    StdEnv,
    /// Platform-specific interfaces.
    #[serde(rename = "std::os")]
    StdOs,
    /// Other processes.
    #[serde(rename = "tokio::process")]
    TokioProcess,
    /// Files.
    #[serde(rename = "tokio::fs")]
    TokioFs,
    /// Sockets.
    #[serde(rename = "tokio::net")]
    TokioNet,
    /// Unsafe code.
    #[serde(rename = "unsafe")]
    Unsafe,
}

impl Module {
    /// All modules with their paths. `Unsafe` is not listed, since it has no path.
    pub const NAMED: [(&str, Self); 8] = [
        ("std::process", Self::StdProcess),
        ("std::fs", Self::StdFs),
        ("std::net", Self::StdNet),
        ("std::env", Self::StdEnv),
        ("std::os", Self::StdOs),
        ("tokio::process", Self::TokioProcess),
        ("tokio::fs", Self::TokioFs),
        ("tokio::net", Self::TokioNet),
    ];

    /// Looks up a module by its path.
    pub fn named(name: &str) -> Option<Self> {
        Self::NAMED
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, module)| *module)
    }
}

impl Exercise {
    /// Returns whether the scripts of `check` leave out the side functions that are unwritten. The
    /// checks of extensions are for finished work, and leave out nothing.
    pub fn omits_unwritten_in(&self, check: &CheckInfo) -> bool {
        let is_extension = self.has_extension_among(&check.requirements);
        let lists_functions = self.listed_functions().next().is_some();
        lists_functions && check.id.kind() == CheckKind::Hidden && !is_extension
    }

    /// Returns the entries of `[side]` and `[core_steps]`.
    pub fn listed_functions(&self) -> impl Iterator<Item = (&String, &FunctionSteps)> {
        self.side.iter().chain(&self.core_steps)
    }

    /// Returns the settings for a library with the root file `entry` that this exercise depends on.
    #[must_use]
    pub fn for_dependency(&self, entry: &str) -> Self {
        Self {
            entry: entry.to_owned(),
            tests: TestSettings::default(),
            lints: Vec::new(),
            shims: Vec::new(),
            programs: Vec::new(),
            earlier: Vec::new(),
            ..self.clone()
        }
    }

    /// Returns the settings for a path crate of the student that is no earlier lab.
    #[must_use]
    pub fn for_added_crate(&self) -> Self {
        Self {
            starter: Default::default(),
            generated: false,
            ..self.for_dependency("src/lib.rs")
        }
    }

    /// Returns whether the Cargo package `package` is one of the `supplied_crates`.
    pub fn supplies_crate(&self, package: &str) -> bool {
        self.supplied_crates.contains(&package.replace('-', "_"))
    }

    /// Returns whether `excluded_crates` forbids the Cargo package `package`.
    pub fn excludes_crate(&self, package: &str) -> bool {
        let mut names = self.excluded_crates.iter();
        names.any(|name| name == "*" || name.replace('-', "_") == package.replace('-', "_"))
    }

    /// Returns the name that the entry file has as a module, such as `crdt` for `src/crdt.rs`.
    pub fn entry_module(&self) -> &str {
        let file_name = self.entry.rsplit('/').next().unwrap_or_default();
        file_name.trim_end_matches(".rs")
    }

    /// Whether any of the requirements with these `ids` is an extension.
    pub fn has_extension_among(&self, ids: &[String]) -> bool {
        let mut requirements = self.requirements.iter();
        requirements.any(|requirement| requirement.extension && ids.contains(&requirement.id))
    }

    /// Returns the paths and contents of the starter's `.proto` files, if the grader supplies the
    /// code that is generated from them.
    pub fn fixed_proto_files(&self) -> impl Iterator<Item = (&String, &Vec<u8>)> {
        let files = self.starter.files.iter();
        files.filter(|(path, _)| self.generated && path.ends_with(".proto"))
    }

    /// Whether `id` is the check that looks for the declarations of the completion.
    pub fn is_completion_check(&self, id: &CheckId) -> bool {
        self.completion
            .as_ref()
            .is_some_and(|it| it.check.as_ref() == Some(id))
    }

    /// Whether the exercise's tests and submissions may start programs.
    pub fn starts_programs(&self) -> bool {
        self.may_use(Module::StdProcess) || self.may_use(Module::TokioProcess)
    }

    /// Whether a submission may use a module.
    pub fn may_use(&self, module: Module) -> bool {
        let sockets = matches!(module, Module::StdNet | Module::TokioNet);
        self.allows.contains(&module) || sockets && self.network == Network::Loopback
    }
}

/// The limit on a check's waiting time, as a multiple of its limit on CPU time.
pub const WAIT_FACTOR: u32 = 5;

/// Resource limits for each process of an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct ProcessLimits {
    /// CPU time per check or script, in milliseconds.
    #[schemars(range(min = 10, max = 600_000))]
    pub cpu_ms: u64,
    /// Memory, MiB.
    #[schemars(range(min = 16, max = 4096))]
    pub memory_mib: u64,
    /// Output of a check, KiB.
    #[schemars(range(min = 1, max = 16_384))]
    pub output_kib: u64,
    /// The files that a check or script may write, MiB. Each file or folder counts as at least
    /// 4 KiB.
    #[schemars(range(min = 1, max = 16_384))]
    pub disk_mib: u64,
    /// Maximum number of concurrent threads.
    #[schemars(range(min = 1, max = 4096))]
    pub threads: u64,
    /// CPU time per compiler run, in milliseconds.
    #[schemars(range(min = 1000, max = 600_000))]
    pub compile_cpu_ms: u64,
}

impl Default for ProcessLimits {
    fn default() -> Self {
        Self {
            cpu_ms: 2000,
            memory_mib: 512,
            output_kib: 256,
            disk_mib: 64,
            threads: 8,
            compile_cpu_ms: 60_000,
        }
    }
}

impl ProcessLimits {
    /// Returns whether a process may have more than 256 threads. Only the used part of each
    /// thread's stack then counts as memory.
    pub fn has_many_threads(&self) -> bool {
        self.threads > 256
    }

    /// Returns the sandbox limits for a check. The wall-clock limit, which stops blocked processes,
    /// is five times the CPU limit.
    pub fn limits(&self) -> Limits {
        let cpu = Duration::from_millis(self.cpu_ms);
        // Rust's default stack of 2 MiB, a signal stack and a share of a malloc arena.
        let bytes_per_thread = 2304 << 10;
        let stacks = if self.has_many_threads() {
            self.threads * bytes_per_thread
        } else {
            0
        };

        Limits {
            cpu,
            wall: cpu * WAIT_FACTOR,
            memory: self.memory_mib << 20,
            stacks,
            output: self.output_kib << 10,
            disk: self.disk_mib << 20,
            tasks: self.threads + 4,
        }
    }

    /// Returns the sandbox limits for a compiler run. The wall-clock limit is three times the CPU
    /// limit. The disk limit is twice that of a check, but at least the default limit for
    /// compilers.
    pub fn compiling(&self) -> Limits {
        let cpu = Duration::from_millis(self.compile_cpu_ms);
        let usual = Limits::compile();
        Limits {
            cpu,
            wall: cpu * 3,
            disk: usual.disk.max(2 * (self.disk_mib << 20)),
            ..usual
        }
    }
}

/// The steps of a function. If these steps do not return, only the checks that need them are lost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct FunctionSteps {
    /// The steps that call the function: `step`, `prefix*`, or `step:Variant` for the steps that have
    /// this variant of an enum among their arguments. Without steps, no call is left out.
    #[serde(default)]
    pub steps: Vec<String>,
    /// The IDs of the checks that need the function. The ID of a requirement stands for the hidden
    /// checks that name this requirement first.
    pub needed_by: Vec<String>,
}

impl FunctionSteps {
    /// Returns whether `check` cannot be decided without this function.
    pub fn is_needed_by(&self, check: &CheckInfo) -> bool {
        self.needed_by.iter().any(|it| Self::selects(it, check))
    }

    /// Returns whether `entry`, an element of `needed_by`, stands for `check`.
    pub fn selects(entry: &str, check: &CheckInfo) -> bool {
        let is_hidden = check.id.kind() == CheckKind::Hidden;
        let is_first = check.requirements.first().is_some_and(|id| id == entry);
        (is_hidden && is_first) || check.id.to_string() == entry
    }
}

/// A numbered requirement of the statement.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Requirement {
    /// `R` and a number, such as `R1`.
    pub id: String,
    /// A heading of a few words, without a full stop.
    pub title: Option<Text>,
    /// The full wording: one paragraph of Markdown. Line breaks count as spaces.
    pub text: Text,
    /// The usual mistakes behind a failure, in a sentence or two. Never the solution.
    pub hint: Option<Text>,
    /// The IDs of the requirements to meet first. Reports start with the failures of those requirements.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub builds_on: Vec<String>,
    /// The codes of the concepts that the requirement covers, such as `5.4.4.k`.
    #[serde(default)]
    pub concepts: Vec<String>,
    /// Whether the requirement goes beyond the course text. The checks that name such a requirement
    /// count only with `extensions = true` in course.toml.
    #[serde(default)]
    pub extension: bool,
}

impl Requirement {
    /// Returns whether `text` has the form of a requirement ID.
    pub fn is_id(text: &str) -> bool {
        text.strip_prefix('R')
            .is_some_and(|digits| !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit()))
    }

    /// Returns the full wording on one line.
    pub fn paragraph(&self, language: Language) -> String {
        unwrap_lines(self.text.get(language))
    }

    /// Returns the title and the whole text of the requirement as one paragraph, for reports.
    pub fn summary(&self, language: Language) -> String {
        let text = self.paragraph(language);
        match &self.title {
            Some(title) => format!("{}. {text}", title.get(language)),
            None => text,
        }
    }
}

/// A safety invariant. A rubric that lists it under `critical` caps the marks of work that breaks it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Invariant {
    /// `I` and a number, such as `I1`.
    pub id: String,
    /// The wording: one paragraph of Markdown. Line breaks count as spaces.
    pub text: Text,
    /// The checks that fail only if the invariant is broken.
    pub checks: Vec<CheckId>,
}

/// A performance check: a workload and the cost to measure. The rubric has the limit.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Budget {
    /// The budget's name.
    pub id: String,
    /// The ID of the requirement that the budget belongs to.
    pub requirement: String,
    /// The name of the function in workload.rs that the budget measures.
    pub workload: String,
    /// The measured quantity.
    pub kind: BudgetUnit,
    /// The plural noun for the things that a `count` budget counts, such as `messages`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The input size of a time, count or allocation budget.
    #[serde(default)]
    #[schemars(range(min = 1, max = u32::MAX))]
    pub size: Option<u64>,
    /// The increasing input sizes of a growth budget.
    #[serde(default)]
    #[schemars(inner(range(min = 1, max = u32::MAX)))]
    pub sizes: Vec<u64>,
}

/// The quantity that a budget limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum BudgetUnit {
    /// CPU time, as a multiple of the reference's CPU time.
    Time,
    /// The exponent by which the cost grows with the size.
    Growth,
    /// The number of memory allocations of one operation.
    Allocations,
    /// A number that the workload returns, such as messages or rounds.
    Count,
}
