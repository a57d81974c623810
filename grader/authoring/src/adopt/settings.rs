//! The settings that a solution needs: guessed from its sources, then widened if it fails.
//!
//! Limits take one of two values, so that they rarely depend on a measurement.

use std::collections::BTreeSet;

use toml::{Table, Value};

use super::Files;
use super::crates::Crate;
use moulinette_model::exercise::{Module, ProcessLimits};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::{FindingKind, Resource, Verdict};
use moulinette_submission::policy::rules;

/// The usual and the highest limit on the CPU time of a test, in milliseconds.
const CPU_MS: [u64; 2] = [10_000, 60_000];
/// The usual limit is kept if a solution this many times slower would meet it.
const CPU_MARGIN: f64 = 10.0;
/// The limit for a solution that starts threads or processes, and for one that exceeds it.
const THREADS: [u64; 2] = [64, 2048];

/// The keys of exercise.toml that are off by default.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Settings {
    /// Whether the solution breaks a rule of the policy that no setting lifts.
    pub waives_policy: bool,
    /// The kinds of tests to grade, unless that is all of them.
    pub kinds: Vec<&'static str>,
    ignored: bool,
    allows: BTreeSet<&'static str>,
    network: bool,
    generated: bool,
    data: BTreeSet<String>,
    limits: ProcessLimits,
}

impl Settings {
    /// Returns the settings that the sources of the `reference` clearly need.
    pub fn guess(solution: &Crate, reference: &Files, template: &Files, ignored: bool) -> Self {
        let code = Code::of(reference);
        let mut settings = Self {
            ignored,
            network: code.has(&["TcpListener", "UdpSocket"]),
            generated: solution
                .package
                .targets
                .iter()
                .any(|target| target.is_custom_build()),
            ..Self::default()
        };
        settings.limits.cpu_ms = CPU_MS[0];
        if code.has(&["CARGO_BIN_EXE_", "cargo_bin"]) {
            settings.allow("std::process");
        }
        // The number that run at once varies, so a trial cannot be relied on to reach the limit.
        if code.has(&[
            "thread::spawn",
            "thread::scope",
            "thread::Builder",
            "spawn_blocking",
            "multi_thread",
            "rayon::",
        ]) {
            settings.limits.threads = THREADS[0];
        }
        // Students get the data, so a file that no code names stays private.
        for (path, bytes) in reference {
            let is_copied = path.starts_with("tests/") || template.get(path) == Some(bytes);
            if !is_copied && !path.ends_with(".rs") && !path.starts_with("Cargo.") {
                let ends = path
                    .match_indices('/')
                    .map(|(at, _)| at)
                    .chain([path.len()]);
                let mut parts = ends.map(|end| &path[..end]).filter(|part| *part != "src");
                settings
                    .data
                    .extend(parts.find(|part| code.names(part)).map(str::to_owned));
            }
        }
        settings
    }

    fn allow(&mut self, name: &'static str) {
        self.allows.insert(name);
        if name.ends_with("::process") {
            self.limits.threads = self.limits.threads.max(THREADS[0]);
        }
    }

    /// Allows what the policy objects to in `results`.
    pub fn allow_findings(&mut self, results: &RunResults) {
        let (RunResults::Graded { findings, .. } | RunResults::Refused { findings }) = results
        else {
            return;
        };
        for finding in findings
            .iter()
            .filter(|finding| finding.kind == FindingKind::Policy)
        {
            let mut modules = Module::NAMED.iter().map(|(name, _)| *name);
            match modules.find(|name| finding.message.text.starts_with(&format!("`{name}"))) {
                _ if finding.rule == rules::UNSAFE.id => self.allow("unsafe"),
                Some(name) if name.ends_with("::net") => self.network = true,
                Some(name) => self.allow(name),
                None => self.waives_policy |= finding.rule != rules::INCLUSION.id,
            }
        }
    }

    /// Allows unsafe code if the compiler's `errors` object to it.
    pub fn allow_unsafe_for(&mut self, errors: &str) {
        if errors.contains("unsafe-code")
            || errors.contains("`unsafe`")
            || errors.contains("unsafe code")
        {
            self.allow("unsafe");
        }
    }

    /// Widens the settings that may have made a test of the solution fail. `files` has its sources.
    pub fn widen(&mut self, results: &RunResults, files: &Files) {
        let RunResults::Graded { checks, .. } = results else {
            return;
        };
        let (before, code) = (self.clone(), Code::of(files));
        for failure in checks.iter().filter(|check| !check.verdict.earns()) {
            match failure.resource {
                Some(Resource::Memory) => self.limits.memory_mib = 4096,
                Some(Resource::Output) => self.limits.output_kib = 16_384,
                Some(Resource::Processes) => self.raise_threads(&before),
                // `EAGAIN`, from a thread or a process that could not be started.
                _ if ["os error 11", "code: 11,"]
                    .iter()
                    .any(|text| failure.detail.contains(text)) =>
                {
                    self.raise_threads(&before);
                }
                _ if failure.verdict == Verdict::TimedOut => self.limits.cpu_ms = CPU_MS[1],
                _ => {}
            }
        }
        // Each permission weakens the sandbox, so it is tried only if nothing else is left.
        if *self == before
            && code.has(&["127.0.0.1", "localhost", "LOCALHOST", "[::1]", "TcpStream"])
        {
            self.network = true;
        }
        if *self == before && code.has(&["Command::"]) {
            self.allow("std::process");
        }
    }

    fn raise_threads(&mut self, before: &Self) {
        self.limits.threads = THREADS[usize::from(before.limits.threads >= THREADS[0])];
    }

    /// Leaves room for solutions that are slower than the one that passed `checks`.
    pub fn add_margin(&mut self, checks: &[CheckRecord]) {
        if checks
            .iter()
            .any(|check| check.cpu_ms * CPU_MARGIN > CPU_MS[0] as f64)
        {
            self.limits.cpu_ms = CPU_MS[1];
        }
    }

    /// Returns each key that is not at its default, after the name of its table.
    fn keys(&self) -> Vec<(&'static str, String, Value)> {
        let keys = [
            (
                "",
                "allows",
                !self.allows.is_empty(),
                Vec::from_iter(self.allows.clone()).into(),
            ),
            ("", "network", self.network, "loopback".into()),
            ("", "generated", self.generated, true.into()),
            (
                "tests",
                "kinds",
                !self.kinds.is_empty(),
                self.kinds.clone().into(),
            ),
            ("tests", "ignored", self.ignored, true.into()),
            (
                "tests",
                "data",
                !self.data.is_empty(),
                Vec::from_iter(self.data.clone()).into(),
            ),
        ];
        let keys = keys.into_iter().filter(|(_, _, is_set, _)| *is_set);
        let [own, default] = [self.limits, ProcessLimits::default()]
            .map(|limits| Table::try_from(limits).unwrap_or_default());
        let limits = own
            .into_iter()
            .filter(|(key, value)| default.get(key) != Some(value));
        keys.map(|(table, key, _, value)| (table, key.to_owned(), value))
            .chain(limits.map(|(key, value)| ("limits", key, value)))
            .collect()
    }

    /// Returns the end of exercise.toml.
    pub fn to_toml(&self) -> String {
        let (mut text, mut current) = (String::new(), "");
        for (table, key, value) in self.keys() {
            if table != current {
                text += &format!("\n[{table}]\n");
                current = table;
            }
            text += &format!("{key} = {value}\n");
        }
        text
    }

    /// Describes each setting that not every adopted exercise has.
    pub fn describe(&self) -> Vec<String> {
        let mut lines =
            Vec::from_iter(self.waives_policy.then(|| "no `policy` penalty".to_owned()));
        for (table, key, value) in self.keys() {
            let dot = if table.is_empty() { "" } else { "." };
            match (key.as_str(), &value) {
                ("cpu_ms", _) if self.limits.cpu_ms == CPU_MS[0] => {}
                ("ignored" | "kinds", _) => {}
                ("allows", Value::Array(names)) => {
                    lines.extend(names.iter().map(|name| format!("allows = [{name}]")))
                }
                _ => lines.push(format!("{table}{dot}{key} = {value}")),
            }
        }
        lines
    }
}

/// The lines of Rust files, without those that are ordinary comments.
struct Code(String);

impl Code {
    fn of(files: &Files) -> Self {
        let rust = files.iter().filter(|(path, _)| path.ends_with(".rs"));
        let texts: Vec<_> = rust
            .map(|(_, bytes)| String::from_utf8_lossy(bytes))
            .collect();
        let lines = texts.iter().flat_map(|text| text.lines());
        Self(Vec::from_iter(lines.filter(|line| !line.trim_start().starts_with("// "))).join("\n"))
    }

    fn has(&self, texts: &[&str]) -> bool {
        texts.iter().any(|text| self.0.contains(text))
    }

    /// Returns whether the last name of `path` seems to be part of a path in a string.
    fn names(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        let is_whole = |at: usize| {
            self.0[..at].ends_with(['"', '/']) && self.0[at + name.len()..].starts_with(['"', '/'])
        };
        self.0.match_indices(name).any(|(at, _)| is_whole(at))
    }
}
