//! The environment of hidden checks.

use std::ffi::OsString;
use std::path::Path;

use judge::Timeouts;
use sandbox::{Job, Limits, Network, Profile, Sandbox};

use moulinette_compile::kit::ExerciseKit;
use moulinette_compile::rustc::Program;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// The runner of a submission and the environment in which its checks run.
pub struct Checking<'a> {
    /// The compiled runner.
    pub program: &'a Program,
    /// The judge and its libraries.
    pub kit: &'a ExerciseKit,
    /// The sandbox for untrusted processes.
    pub sandbox: &'a dyn Sandbox,
    /// The runner's scratch directory.
    pub scratch: &'a Path,
    /// The judge's scratch directory.
    pub judge_scratch: &'a Path,
    /// The limits of one script.
    pub limits: Limits,
    /// The runner's network access.
    pub network: Network,
    /// Whether the runner may start programs.
    pub children: bool,
    /// The runner's environment variables.
    pub env: &'a [(OsString, OsString)],
    /// The seed of generated scripts.
    pub seed: u64,
    /// Whether failing scripts are shrunk.
    pub shrinks: bool,
}

impl Checking<'_> {
    pub(super) fn job(&self, arguments: &[&str]) -> Job {
        let mut job = Job::new(
            self.program.path.clone(),
            self.scratch,
            self.limits,
            Profile::Run,
        );
        job.args = arguments.iter().map(Into::into).collect();
        job.network = self.network;
        job.children = self.children;
        job.env = self.env.to_vec();
        job
    }
}

/// Converts sandbox limits to the timeouts of one script.
pub(super) fn timeouts(limits: &Limits) -> Timeouts {
    Timeouts {
        cpu_ms: limits.cpu.as_millis() as u64,
        idle_ms: limits.wall.as_millis() as u64,
    }
}

/// Creates a record with only a verdict and a message.
pub fn record(id: CheckId, verdict: Verdict, detail: &str) -> CheckRecord {
    CheckRecord {
        id,
        verdict,
        detail: detail.to_owned(),
        counterexample: None,
        resource: None,
        measurement: None,
        wall_ms: 0.0,
        cpu_ms: 0.0,
    }
}
