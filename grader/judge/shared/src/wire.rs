//! The protocol between the grader and a judge: one JSON request, answered by JSON lines. Both
//! sides are trusted.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::counterexample::Counterexample;
use crate::launcher::Launcher;
use crate::reason::Reason;
use crate::replay::{ReplayedCall, StoredScript};
use crate::termination::Termination;
use crate::timeouts::{PeakTime, Timeouts};

/// The request that a judge reads from standard input.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    /// Run hidden checks. The judge stops after a check that times out, so that the grader learns
    /// of a hang at once.
    Check {
        /// The command that starts the submission's runner.
        launcher: Launcher,
        /// The checks, by name, in the order to run them.
        checks: Vec<String>,
        /// The calls that each check needs.
        needs: Needs,
        /// The seed of generated scripts.
        seed: u64,
        /// Whether to shrink failing scripts. This affects speed but not verdicts.
        shrinks: bool,
        /// The full limits of one script. A check's `needs` may have shorter timeouts.
        timeouts: Timeouts,
    },
    /// Run stored scripts. Each is answered by an [`Event::Check`].
    Replay {
        /// The command that starts the submission's runner.
        launcher: Launcher,
        /// The command that starts the reference's runner, for scripts that are not trusted. If
        /// this is `None`, the reference runs in the judge's process.
        reference: Option<Launcher>,
        /// The scripts to replay, each with the name of the check that it failed.
        cases: Vec<(String, StoredScript)>,
        /// The calls that each check needs.
        needs: Needs,
        /// The full limits of one script. A check's `needs` may have shorter timeouts.
        timeouts: Timeouts,
        /// Whether the replay is detailed. The judge then sends [`Event::Calls`], and derives a
        /// Rust test from a failing script. It also runs a passing script several times, because a
        /// failure may depend on chance.
        detailed: bool,
    },
    /// Run the hidden checks of a `checks.rs` on the reference alone, with many more scripts than a
    /// grading has. Each check is answered by an [`Event::Study`].
    Study {
        /// The checks, by name.
        checks: Vec<String>,
    },
    /// Find the steps that hand-written checks take on the reference. Each check is answered by an
    /// [`Event::Survey`].
    Survey {
        /// The checks, by name.
        checks: Vec<String>,
    },
    /// Measure budgets.
    Measure {
        /// The command that starts the submission's bench.
        candidate: Launcher,
        /// The command that starts the reference's bench, compiled with the same flags.
        baseline: Launcher,
        /// The budgets.
        budgets: Vec<Budget>,
        /// The limits of one request to a bench.
        timeouts: Timeouts,
    },
}

/// The needs of each check, by the check's name. A check without an entry needs all its calls.
pub type Needs = BTreeMap<String, CheckNeeds>;

/// Says which calls of one check must return, and how soon.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct CheckNeeds {
    /// The functions whose steps the exercise lists. The check needs all other steps.
    pub operations: Vec<Operation>,
    /// Whether the check tests an invariant. A call that the reference refuses may then panic.
    pub tests_invariant: bool,
    /// The timeouts of each script of usual size. `None` stands for the full limits.
    pub timeouts: Option<Timeouts>,
}

/// A function of the exercise, as one check sees it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Operation {
    /// The name, as `Type::method` or `function`.
    pub name: String,
    /// The steps that call the function: `step`, `prefix*`, or `step:Variant` for the steps that have
    /// this variant of an enum among their arguments.
    pub steps: Vec<String>,
    /// Whether the check cannot be decided without the function.
    pub is_needed: bool,
    /// Whether the function's whole body is a placeholder in the submission.
    pub is_placeholder: bool,
}

/// One budget to measure.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Budget {
    /// The budget's ID.
    pub id: String,
    /// The workload.
    pub workload: String,
    /// The quantity and its limit.
    pub bound: Bound,
}

/// The quantity that a budget limits.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Bound {
    /// CPU time as a multiple of the reference's.
    Time {
        /// The workload size.
        size: u64,
        /// The highest allowed ratio of the submission's CPU time to the reference's.
        limit: f64,
    },
    /// The exponent k of a cost that grows as size to the k.
    Growth {
        /// The workload sizes, in ascending order.
        sizes: Vec<u64>,
        /// The largest exponent that is allowed.
        limit: f64,
    },
    /// A number that the workload returns, such as messages or rounds.
    Count {
        /// The workload size.
        size: u64,
        /// The largest number that the workload may return.
        limit: f64,
        /// A plural noun, for messages.
        unit: String,
    },
    /// Allocations of one operation.
    Allocations {
        /// The workload size.
        size: u64,
        /// The largest mean number of allocations.
        limit: f64,
    },
}

/// One line of a judge's output.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// The result of a hidden check.
    Check {
        /// The check's name.
        name: String,
        /// The verdict.
        verdict: Status,
        /// A one-line explanation; empty if the check passed.
        detail: String,
        /// The failing script, if any.
        counterexample: Option<Counterexample>,
        /// Scripts that the submission ran.
        runs: u32,
        /// Number of runner restarts.
        restarts: u32,
        /// How the runner ended, if the verdict is [`Status::Crashed`].
        crash: Option<Termination>,
        /// The crashes and hangs that did not recur when their script was repeated.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        unreproduced: Vec<Termination>,
        /// The most time that a script of usual size has used.
        #[serde(default)]
        peak: PeakTime,
        /// CPU time of the submission, in milliseconds.
        cpu_ms: f64,
        /// Elapsed time in milliseconds.
        wall_ms: f64,
    },
    /// The result of a budget.
    Budget {
        /// The budget's ID.
        name: String,
        /// The verdict.
        verdict: Status,
        /// A one-line explanation; empty if the budget passed.
        detail: String,
        /// The explanation in parts, if the workload panicked or gave a wrong result.
        #[serde(default)]
        reason: Option<Box<Reason>>,
        /// How the bench ended, if the verdict is [`Status::Crashed`].
        crash: Option<Termination>,
        /// The measurement, if one was completed.
        figures: Option<Figures>,
        /// CPU time of the submission, in milliseconds.
        cpu_ms: f64,
        /// Elapsed time in milliseconds.
        wall_ms: f64,
    },
    /// The steps of a detailed replay, sent before its result.
    Calls(Vec<ReplayedCall>),
    /// The result of running one check on the reference alone.
    Study(Study),
    /// The steps that one check takes.
    Survey(Survey),
    /// Marks the end of the output.
    Done,
    /// Ends the output instead of `Done` if a check or a budget has a bug. The judge then fails.
    Faulty {
        /// The name of the check, or the ID of the budget.
        name: String,
        /// A one-line explanation.
        reason: String,
    },
}

/// The result of running one check of a `checks.rs` on the reference alone.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Study {
    /// The check's name.
    pub name: String,
    /// The author's mistake, such as an input on which the reference panics.
    pub mistake: Option<String>,
    /// The answers of the check's own function, and then those of each operation. Empty if there is
    /// a mistake.
    pub answers: Vec<Answers>,
    /// Whether the reference is so slow that the study had too few scripts to find a rare panic.
    pub is_cut_short: bool,
}

/// The steps that one hand-written check takes on the reference.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Survey {
    /// The check's name.
    pub name: String,
    /// The check's strongest use of each step of the protocol, by the step's name.
    pub steps: BTreeMap<String, StepUse>,
}

/// The ways in which a check can take a step, from the weakest to the strongest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepUse {
    /// No script has the step.
    #[default]
    Unused,
    /// Only listed scripts have the step.
    Fixed,
    /// A generator or a search takes the step. A step that is a race or a whole burst counts too,
    /// because it has no place in a generated history.
    Generated,
}

/// Counts the reference's answers to the calls of one function.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Answers {
    /// The name of the check or the operation.
    pub function: String,
    /// Whether the function has arguments other than `self`.
    pub has_arguments: bool,
    /// The number of calls.
    pub calls: u32,
    /// The number of calls that returned `Ok`, `Some` or `true`. `None` for a function that returns
    /// no `Result`, `Option` or `bool`.
    pub successes: Option<u32>,
    /// The most frequent answer, as reports show it. Empty for `()`.
    pub commonest: String,
    /// The number of calls with that answer.
    pub commonest_count: u32,
}

/// The measured value of a budget, with its confidence interval.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    /// The estimate.
    pub value: f64,
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
    /// The number of samples.
    pub samples: u32,
    /// The cost at each size.
    pub points: Vec<Point>,
}

/// The cost of one operation of a workload at one size, for the submission and the reference. A
/// cost is CPU time in nanoseconds, or a count.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Point {
    /// The workload size.
    pub size: u64,
    /// The submission's cost.
    pub submission: f64,
    /// The reference's cost. It is 0 for a growth budget, whose reference the grader measures only
    /// once for all submissions.
    pub reference: f64,
}

/// The outcome of a check or a budget.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// No violation was found.
    Passed,
    /// The submission gave a wrong result, panicked or exceeded the budget.
    Failed,
    /// The submission deadlocked or exceeded a time limit.
    TimedOut,
    /// The submission's process died.
    Crashed,
    /// The submission exceeded the memory limit.
    OutOfMemory,
    /// The submission reached the disk limit.
    OutOfDisk,
    /// A required item is missing or does not compile.
    NotCompiled,
    /// The check needs a function that is unwritten.
    Unwritten,
    /// A search gave up, or a measurement is impossible or too close to the limit.
    Inconclusive,
}
