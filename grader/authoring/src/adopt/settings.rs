//! The settings that a solution needs: narrow at first, and widened if it fails.
//!
//! Limits take one of a few values, so that they rarely depend on a measurement.

use std::collections::BTreeSet;

use cargo_metadata::Target;
use sandbox::{Clock, Termination};
use toml::{Table, Value};

use super::crates::Crate;
use moulinette_engine::run::public::THREAD_REFUSED;
use moulinette_model::cargo_config::CargoConfig;
use moulinette_model::exercise::{Module, ProcessLimits};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::{Finding, FindingKind, Resource, Verdict};
use moulinette_submission::policy::rules;

/// The usual limit on the CPU time of a test, in milliseconds.
const USUAL_CPU_MS: u64 = 10_000;
/// The limit for a solution that is too slow for the usual one.
const RAISED_CPU_MS: u64 = 60_000;
/// The usual limit is kept if a solution this many times slower would meet it.
const CPU_MARGIN: f64 = 10.0;
/// The usual limit on threads and processes. Students may start some even if the solution does not.
/// With a higher one, only a cgroup can limit the memory.
const USUAL_THREADS: u64 = 256;
/// The limit for a solution that exceeds the usual one.
const RAISED_THREADS: u64 = 2048;
/// The limit for a solution that runs out of memory, in MiB.
const RAISED_MEMORY_MIB: u64 = 4096;
/// The limit for a solution that prints too much, in KiB.
const RAISED_OUTPUT_KIB: u64 = 16_384;
/// The limit on a compiler run, in milliseconds. A build that does not end then costs a class about
/// as much as a test that hangs. A solution that needs more gets the default.
const USUAL_COMPILE_CPU_MS: u64 = 2 * USUAL_CPU_MS;
/// The highest limit for a solution that writes too much, in MiB.
const MAX_DISK_MIB: u64 = 4096;
/// The trial divides the limits on the disk and the compiler by this, to leave students a margin.
const TRIAL_DIVISOR: u64 = 4;

/// Permissions that tests may need. Each weakens the sandbox.
#[derive(Debug, Clone, Copy)]
pub(super) struct Permissions {
    processes: bool,
    network: bool,
}

impl Permissions {
    /// The combinations, in the order in which they are tried.
    pub const TO_TRY: [Self; 3] = [
        Self {
            processes: true,
            network: false,
        },
        Self {
            processes: false,
            network: true,
        },
        Self {
            processes: true,
            network: true,
        },
    ];
}

/// The keys of exercise.toml that are off by default.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Settings {
    /// Whether the solution breaks a rule of the policy that no setting lifts.
    pub waives_policy: bool,
    /// The kinds of tests to grade, unless that is all of them.
    pub kinds: Vec<&'static str>,
    /// The settings that were taken from `.cargo/config.toml`.
    pub cargo: CargoConfig,
    /// Whether tests with `#[ignore]` are graded.
    ignored: bool,
    allows: BTreeSet<&'static str>,
    network: bool,
    /// Whether the solution has a build script.
    generated: bool,
    limits: ProcessLimits,
    /// Whether the trial is over.
    is_final: bool,
}

/// One key of exercise.toml.
struct Key {
    /// The name of its table. Empty at the top level.
    table: &'static str,
    name: String,
    value: Value,
}

impl Key {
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
        settings.limits.threads = USUAL_THREADS;
        settings.limits.compile_cpu_ms = USUAL_COMPILE_CPU_MS;
        settings
    }

    /// Adds `name` to `allows`.
    fn allow(&mut self, name: &'static str) {
        self.allows.insert(name);
    }

    /// Allows what the policy objects to in `results`.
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

    /// Switches on the setting that lifts a finding of the policy. If there is none, waives the
    /// policy's penalty, except for file inclusion, which is refused and has no penalty.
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

    /// Allows unsafe code if the compiler's `errors` object to it.
    pub(crate) fn allow_unsafe_for(&mut self, errors: &str) {
        let signs = ["unsafe-code", "`unsafe`", "unsafe code"];
        if signs.iter().any(|sign| errors.contains(sign)) {
            self.allow("unsafe");
        }
    }

    /// Raises the limits that the `failures` ran into. Returns whether any has changed.
    pub(crate) fn raise_limits(&mut self, failures: &[&CheckRecord]) -> bool {
        let tried = self.limits;
        for failure in failures {
            self.raise_limit(failure, &tried);
        }

        let uncompiled = failures
            .iter()
            .filter(|it| it.verdict == Verdict::NotCompiled);
        let errors: Vec<&str> = uncompiled.map(|it| it.detail.as_str()).collect();
        self.raise_compiler_limits(&errors.join("\n"));
        self.limits != tried
    }

    /// Raises the limit that has ended the compiler, if its `errors` name one.
    pub(crate) fn raise_compiler_limits(&mut self, errors: &str) {
        let names = |termination: Termination| errors.contains(&termination.to_string());
        if names(Termination::TimedOut(Clock::Cpu)) {
            self.limits.compile_cpu_ms = ProcessLimits::default().compile_cpu_ms;
        }
        if names(Termination::Exhausted(Resource::Disk)) {
            self.limits.disk_mib = more_disk(&self.limits);
        }
    }

    /// Grants `permissions` and those of `narrow`, and no others. Returns whether that is new.
    pub(crate) fn try_permissions(&mut self, permissions: Permissions, narrow: &Self) -> bool {
        let mut widened = Self {
            allows: narrow.allows.clone(),
            network: narrow.network || permissions.network,
            ..self.clone()
        };
        if permissions.processes {
            widened.allow("std::process");
        }

        let is_like =
            |other: &Self| widened.allows == other.allows && widened.network == other.network;
        if is_like(narrow) || is_like(self) {
            return false;
        }
        *self = widened;
        true
    }

    /// Takes back the limits and permissions that were added to `narrow`.
    pub(crate) fn narrow_to(&mut self, narrow: &Self) {
        self.allows.clone_from(&narrow.allows);
        self.network = narrow.network;
        self.limits = narrow.limits;
    }

    /// Raises the limit that a `failure` ran into, if any. The test ran with the limits `tried`.
    fn raise_limit(&mut self, failure: &CheckRecord, tried: &ProcessLimits) {
        // A process that cannot be started gives `EAGAIN`.
        let signs = [THREAD_REFUSED, "os error 11", "code: 11,"];
        let could_not_spawn = signs.iter().any(|sign| failure.detail.contains(sign));

        match failure.resource {
            Some(Resource::Memory) => self.limits.memory_mib = RAISED_MEMORY_MIB,
            Some(Resource::Output) => self.limits.output_kib = RAISED_OUTPUT_KIB,
            Some(Resource::Disk) => self.limits.disk_mib = more_disk(tried),
            Some(Resource::Processes) => self.limits.threads = RAISED_THREADS,
            _ if could_not_spawn => self.limits.threads = RAISED_THREADS,
            _ if failure.verdict == Verdict::TimedOut => self.limits.cpu_ms = RAISED_CPU_MS,
            _ => {}
        }
    }

    /// Ends the trial, and leaves room for solutions that need more than the one that passed
    /// `checks`.
    pub(crate) fn add_margin(&mut self, checks: &[CheckRecord]) {
        self.is_final = true;

        let is_near_limit = checks
            .iter()
            .any(|check| check.cpu_ms * CPU_MARGIN > USUAL_CPU_MS as f64);
        if is_near_limit {
            self.limits.cpu_ms = RAISED_CPU_MS;
        }
    }

    /// Returns the limits for exercise.toml, which are tighter during the trial.
    fn written_limits(&self) -> ProcessLimits {
        let mut limits = self.limits;
        if !self.is_final {
            limits.disk_mib /= TRIAL_DIVISOR;
            if limits.compile_cpu_ms == USUAL_COMPILE_CPU_MS {
                limits.compile_cpu_ms /= TRIAL_DIVISOR;
            }
        }
        limits
    }

    /// Returns the entries of exercise.toml that are not at their defaults, table by table. Each
    /// has a table, a name and a value. The table `""` is the top level of the file.
    fn keys(&self) -> Vec<Key> {
        let mut keys = Vec::new();
        if !self.allows.is_empty() {
            keys.push(Key::new("", "allows", Vec::from_iter(self.allows.clone())));
        }
        if self.network {
            keys.push(Key::new("", "network", "loopback"));
        }
        if self.generated {
            keys.push(Key::new("", "generated", true));
        }

        if !self.kinds.is_empty() {
            keys.push(Key::new("tests", "kinds", self.kinds.clone()));
        }
        if self.ignored {
            keys.push(Key::new("tests", "ignored", true));
        }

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

    /// Returns the end of exercise.toml.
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

    /// Describes each setting that not every adopted exercise has, as in `limits.threads = 2048`.
    pub fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if self.waives_policy {
            lines.push("no `policy` penalty".to_owned());
        }

        for Key { table, name, value } in self.keys() {
            match name.as_str() {
                "cpu_ms" if self.limits.cpu_ms == USUAL_CPU_MS => {}
                // This key is written only with its usual value.
                "compile_cpu_ms" => {}
                "threads" if self.limits.threads == USUAL_THREADS => {}
                // These follow from the options of the command.
                "ignored" | "kinds" => {}
                // The summary groups exercises by line, so each permission gets its own.
                "allows" => {
                    for allowed in &self.allows {
                        lines.push(format!("allows = [{}]", Value::from(*allowed)));
                    }
                }
                _ if table.is_empty() => lines.push(format!("{name} = {value}")),
                _ => lines.push(format!("{table}.{name} = {value}")),
            }
        }
        lines
    }
}

/// Returns the disk limit to try after `tried`, in MiB.
fn more_disk(tried: &ProcessLimits) -> u64 {
    (tried.disk_mib * 4).min(MAX_DISK_MIB)
}

/// Returns the restricted module, such as `std::process`, whose use `finding` reports.
fn restricted_module(finding: &Finding) -> Option<&'static str> {
    Module::NAMED
        .iter()
        .map(|(name, _)| *name)
        .find(|name| finding.message.text.starts_with(&format!("`{name}")))
}
