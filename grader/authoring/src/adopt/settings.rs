//! The settings that a solution needs. They start narrow, and are widened when the solution fails.
//!
//! Each limit takes one of a few values, so that the result rarely depends on a measurement.

use std::collections::BTreeSet;

use cargo_metadata::Target;
use sandbox::{Clock, Termination};
use toml::{Table, Value};

use super::crates::Crate;

use moulinette_model::cargo_config::CargoConfig;
use moulinette_model::exercise::{Exercise, Module, Network, ProcessLimits};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::{Finding, FindingKind, Resource, Verdict};
use moulinette_submission::policy::rules;

/// The usual limit on the CPU time of a test, in milliseconds.
const USUAL_CPU_MS: u64 = 10_000;
/// The limit on the CPU time of a test if the solution is too slow for the usual limit, in
/// milliseconds.
const RAISED_CPU_MS: u64 = 60_000;
/// The usual CPU limit is kept only if code that is this many times slower than the solution would
/// stay within the limit.
const CPU_MARGIN: f64 = 10.0;
/// The usual limit on threads and processes. Students may start threads even if the solution does
/// not. With a higher limit, only a cgroup can limit the memory.
const USUAL_THREADS: u64 = 256;
/// The limit on threads and processes if the solution exceeds the usual limit.
const RAISED_THREADS: u64 = 2048;
/// The usual limit on memory, in MiB. The stacks of [`USUAL_THREADS`] threads take half of it.
const USUAL_MEMORY_MIB: u64 = 1024;
/// The limit on memory if the solution exceeds the usual limit, in MiB.
const RAISED_MEMORY_MIB: u64 = 4096;
/// The limit on output if the solution exceeds the default limit, in KiB.
const RAISED_OUTPUT_KIB: u64 = 16_384;
/// The usual limit on the CPU time of a compiler call, in milliseconds. With it, a build that never
/// ends costs about as much time as a test that hangs. A solution that needs more time gets the
/// grader's default limit.
const USUAL_COMPILE_CPU_MS: u64 = 2 * USUAL_CPU_MS;
/// The highest limit on disk space that a solution can get, in MiB.
const MAX_DISK_MIB: u64 = 4096;
/// During a trial, the limits on disk space and compile time are divided by this number. The final
/// limits thus leave students a margin over the solution.
const TRIAL_DIVISOR: u64 = 4;

/// A permission or a higher limit, without which the solution fails a test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    Processes,
    Network,
    Cpu,
    Memory,
    Output,
    Threads,
    /// A limit on disk space of this many MiB.
    Disk(u64),
}

/// The permissions and limits that one or several tests need.
pub(super) type Needs = BTreeSet<Need>;

impl Need {
    /// Raises one of the `limits` to meet this need. A permission changes no limit.
    fn raise(self, limits: &mut ProcessLimits) {
        let (limit, raised) = match self {
            Self::Processes | Self::Network => return,
            Self::Cpu => (&mut limits.cpu_ms, RAISED_CPU_MS),
            Self::Memory => (&mut limits.memory_mib, RAISED_MEMORY_MIB),
            Self::Output => (&mut limits.output_kib, RAISED_OUTPUT_KIB),
            Self::Threads => (&mut limits.threads, RAISED_THREADS),
            Self::Disk(mib) => (&mut limits.disk_mib, mib),
        };
        *limit = raised.max(*limit);
    }
}

/// The permissions, limits and test options that adoption writes into exercise.toml.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Settings {
    /// Whether the solution breaks a rule of the policy that no setting lifts. The rubric then has
    /// no penalty for the policy.
    pub(super) waives_policy: bool,
    /// The kinds of tests to grade. The list is empty if all kinds are graded.
    pub(super) kinds: Vec<&'static str>,
    /// The settings that were taken from `.cargo/config.toml`.
    pub(super) cargo: CargoConfig,
    /// The permissions and higher limits that the graded tests need. They are granted in addition
    /// to `allows`, `network` and `limits`.
    pub(super) needs: Needs,
    /// Whether tests with `#[ignore]` are graded.
    ignored: bool,
    /// The modules that the policy restricts and that the solution or the starter uses, such as
    /// `std::process`. Also has `unsafe` if either has unsafe code.
    allows: BTreeSet<&'static str>,
    /// Whether the solution or the starter uses sockets.
    network: bool,
    /// Whether the solution has a build script.
    generated: bool,
    limits: ProcessLimits,
    /// Whether the exercise has passed its last trial.
    is_final: bool,
}

/// One key of exercise.toml.
struct Key {
    /// The name of the key's table, which is empty at the top level of the file.
    table: &'static str,
    name: String,
    value: Value,
}

impl Key {
    /// Creates the key `name` in `table`. An empty `table` stands for the top level of the file.
    fn new(table: &'static str, name: &str, value: impl Into<Value>) -> Self {
        Self {
            table,
            name: name.to_owned(),
            value: value.into(),
        }
    }
}

impl Settings {
    /// Returns the settings with which the `solution` is first tried. `ignored` tells whether tests
    /// with `#[ignore]` are graded.
    pub(crate) fn new(solution: &Crate, ignored: bool) -> Self {
        let mut settings = Self {
            ignored,
            // A build script may generate code.
            generated: solution.package.targets.iter().any(Target::is_custom_build),
            ..Self::default()
        };

        settings.limits.cpu_ms = USUAL_CPU_MS;
        settings.limits.memory_mib = USUAL_MEMORY_MIB;
        settings.limits.threads = USUAL_THREADS;
        settings.limits.compile_cpu_ms = USUAL_COMPILE_CPU_MS;
        settings
    }

    /// Permits `name`, which is `unsafe` or a module that the policy restricts, such as
    /// `std::process`.
    fn allow(&mut self, name: &'static str) {
        self.allows.insert(name);
    }

    /// Changes the settings so that the policy no longer objects to the code that got these
    /// `results`.
    pub(crate) fn allow_findings(&mut self, results: &RunResults) {
        let (RunResults::Graded { findings, .. } | RunResults::Refused { findings }) = results
        else {
            return;
        };
        for finding in findings {
            if finding.kind == FindingKind::Policy {
                self.allow_finding(finding);
            }
        }
    }

    /// Switches on the setting that permits the code in a `finding` of the policy. If no setting
    /// does, waives the policy's penalty. Including an outside file is always refused, so that
    /// finding changes nothing.
    fn allow_finding(&mut self, finding: &Finding) {
        if finding.rule == rules::UNSAFE.id {
            self.allow("unsafe");
            return;
        }

        match restricted_module(finding) {
            Some(module) if module.ends_with("::net") => self.network = true,
            Some(module) => self.allow(module),
            None if finding.rule == rules::INCLUSION.id => {}
            None => self.waives_policy = true,
        }
    }

    /// Allows unsafe code if it is among the `refusals`, the findings for which the policy has
    /// refused the solution.
    pub(crate) fn allow_unsafe_if_refused(&mut self, refusals: &[Finding]) {
        let mut rules_broken = refusals.iter().map(|finding| &finding.rule);
        if rules_broken.any(|rule| rule == rules::UNSAFE.id) {
            self.allow("unsafe");
        }
    }

    /// Raises the limits on compile time and disk space, if they are among the limits that the
    /// compiler has `reached`.
    pub(crate) fn raise_compiler_limits(&mut self, reached: &[Termination]) {
        if reached.contains(&Termination::TimedOut(Clock::Cpu)) {
            self.limits.compile_cpu_ms = ProcessLimits::default().compile_cpu_ms;
        }
        if reached.contains(&Termination::Exhausted(Resource::Disk)) {
            self.limits.disk_mib = more_disk(&self.limits_with(&Needs::new()));
        }
    }

    /// Returns whether these settings already grant the permission or the higher limit `need`.
    pub(crate) fn grants(&self, need: Need) -> bool {
        match need {
            Need::Processes => self.all_allows().contains("std::process"),
            Need::Network => self.network || self.needs.contains(&need),
            _ => self.limits_with(&[need].into()) == self.limits_with(&Needs::new()),
        }
    }

    /// Returns the higher limit to try after the test of a `failure` reached a limit. The test ran
    /// with these settings plus the higher limits in `tried`. Returns `None` if the test has
    /// reached no limit, or if that limit cannot be raised further.
    pub(crate) fn find_raisable_limit(&self, failure: &CheckRecord, tried: &Needs) -> Option<Need> {
        // If a process cannot be started, the test's panic quotes the system's error `EAGAIN`.
        let quotes_eagain =
            failure.detail.contains("os error 11") || failure.detail.contains("code: 11,");
        let could_not_spawn = failure.was_refused_a_thread || quotes_eagain;

        let need = match failure.resource {
            Some(Resource::Memory) => Need::Memory,
            Some(Resource::Output) => Need::Output,
            Some(Resource::Disk) => Need::Disk(more_disk(&self.limits_with(tried))),
            Some(Resource::Processes) => Need::Threads,
            _ if could_not_spawn => Need::Threads,
            _ if failure.verdict == Verdict::TimedOut => Need::Cpu,
            _ => return None,
        };
        let is_new = !self.grants(need) && !tried.contains(&need);
        is_new.then_some(need)
    }

    /// Grants `exercise` the permissions and higher limits in `needs`, in memory, for a trial.
    pub(crate) fn widen(exercise: &mut Exercise, needs: &Needs) {
        for need in needs {
            match *need {
                Need::Processes => exercise.allows.push(Module::StdProcess),
                Need::Network => exercise.network = Network::Loopback,
                Need::Disk(mib) => Need::Disk(mib / TRIAL_DIVISOR).raise(&mut exercise.limits),
                limit => limit.raise(&mut exercise.limits),
            }
        }
    }

    /// Returns the limits after raising them as the graded tests require, and then as `more`
    /// requires.
    fn limits_with(&self, more: &Needs) -> ProcessLimits {
        let mut limits = self.limits;
        for need in self.needs.union(more) {
            need.raise(&mut limits);
        }
        limits
    }

    /// Returns the value of `allows` in exercise.toml: the restricted modules that the solution,
    /// the starter or a test needs.
    fn all_allows(&self) -> BTreeSet<&'static str> {
        let mut allows = self.allows.clone();
        if self.needs.contains(&Need::Processes) {
            allows.insert("std::process");
        }
        allows
    }

    /// Makes the settings final, after the solution has passed these `checks`.
    ///
    /// Raises the limit on CPU time if it leaves too little room for code that is slower than the
    /// solution.
    pub(crate) fn finish_trials(&mut self, checks: &[CheckRecord]) {
        self.is_final = true;

        let is_slow = |check: &CheckRecord| check.cpu_ms * CPU_MARGIN > USUAL_CPU_MS as f64;
        if checks.iter().any(is_slow) {
            self.limits.cpu_ms = RAISED_CPU_MS;
        }
    }

    /// Returns the limits to write into exercise.toml. Until the settings are final, the limits on
    /// disk space and compile time are tighter.
    fn written_limits(&self) -> ProcessLimits {
        let mut limits = self.limits_with(&Needs::new());
        if !self.is_final {
            limits.disk_mib /= TRIAL_DIVISOR;
            if limits.compile_cpu_ms == USUAL_COMPILE_CPU_MS {
                limits.compile_cpu_ms /= TRIAL_DIVISOR;
            }
        }
        limits
    }

    /// Returns the keys to write into exercise.toml for these settings, table by table. Keys that
    /// have their default values are left out. The table `""` is the top level of the file.
    fn keys(&self) -> Vec<Key> {
        let mut keys = Vec::new();

        let allows = self.all_allows();
        if !allows.is_empty() {
            keys.push(Key::new("", "allows", Vec::from_iter(allows)));
        }
        if self.grants(Need::Network) {
            keys.push(Key::new("", "network", "loopback"));
        }

        // The solution has a build script, which may generate code.
        if self.generated {
            keys.push(Key::new("", "generated", true));
        }

        if !self.kinds.is_empty() {
            keys.push(Key::new("tests", "kinds", self.kinds.clone()));
        }
        if self.ignored {
            keys.push(Key::new("tests", "ignored", true));
        }

        // These options and variables come from the crates' `.cargo/config.toml`.
        if !self.cargo.cfg.is_empty() {
            keys.push(Key::new("cargo", "cfg", self.cargo.cfg.clone()));
        }
        for (name, value) in Table::try_from(&self.cargo.env).unwrap_or_default() {
            keys.push(Key::new("cargo.env", &name, value));
        }

        let default_limits = Table::try_from(ProcessLimits::default()).unwrap_or_default();
        for (name, value) in Table::try_from(self.written_limits()).unwrap_or_default() {
            if default_limits.get(&name) != Some(&value) {
                keys.push(Key::new("limits", &name, value));
            }
        }
        keys
    }

    /// Returns the settings as TOML, to follow the ID and the description in exercise.toml.
    pub(crate) fn to_toml(&self) -> String {
        let mut text = String::new();
        let mut current_table = "";
        for Key { table, name, value } in self.keys() {
            if table != current_table {
                text += &format!("\n[{table}]\n");
                current_table = table;
            }
            // The name of a variable may need quotes.
            let is_bare = name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
            let key = if is_bare {
                name
            } else {
                Value::from(name).to_string()
            };
            text += &format!("{key} = {value}\n");
        }
        text
    }

    /// Returns a line for the summary of an adoption about each unusual setting, such as
    /// `limits.threads = 2048`.
    pub(super) fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if self.waives_policy {
            lines.push("no `policy` penalty".to_owned());
        }

        // Omit the limits that adoption gives to every exercise.
        let limits = self.written_limits();
        for Key { table, name, value } in self.keys() {
            match name.as_str() {
                "cpu_ms" if limits.cpu_ms == USUAL_CPU_MS => {}
                "memory_mib" if limits.memory_mib == USUAL_MEMORY_MIB => {}
                // This key is written only with its usual value.
                "compile_cpu_ms" => {}
                "threads" if limits.threads == USUAL_THREADS => {}
                // The instructor has chosen these two with the options of the command.
                "ignored" | "kinds" => {}
                // The summary lists the exercises that share each line, so each permission gets a
                // line of its own.
                "allows" => {
                    for allowed in self.all_allows() {
                        lines.push(format!("allows = [{}]", Value::from(allowed)));
                    }
                }
                _ if table.is_empty() => lines.push(format!("{name} = {value}")),
                _ => lines.push(format!("{table}.{name} = {value}")),
            }
        }
        lines
    }
}

/// Returns the next limit on disk space to try, in MiB: four times the `tried` limit, up to
/// [`MAX_DISK_MIB`].
fn more_disk(tried: &ProcessLimits) -> u64 {
    (tried.disk_mib * 4).min(MAX_DISK_MIB)
}

/// Returns the restricted module, such as `std::process`, whose use a `finding` reports.
fn restricted_module(finding: &Finding) -> Option<&'static str> {
    // A finding that lists further lines has the plain finding's message as an argument.
    let message = &finding.message;
    let plain_message = message.args.get("finding").unwrap_or(message);

    // The subject is the path of the restricted item, such as `std::process::exit`.
    let item = plain_message.args.get("subject")?.text.trim_matches('`');
    let mut modules = Module::NAMED.iter().map(|(name, _)| *name);
    modules.find(|module| item.starts_with(module))
}
