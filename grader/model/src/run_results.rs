//! The results of building and running one exercise, before scoring.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::diagram::Diagram;
use super::ids::CheckId;
use super::lint::LintFinding;
use super::message::Message;
use super::reason::{Location, Reason};
use super::repetition::Repetition;
use super::timeouts::PeakTime;
use super::verdict::{BROKEN_PROGRAM, Finding, Resource, Verdict};

/// The results for one exercise, by the phase that grading reached.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "state")]
pub enum RunResults {
    /// The submission has no such exercise.
    Missing,
    /// Not graded, because grading was stopped or the host cannot run the exercise.
    Unfinished {
        /// The cause and its remedy.
        reason: Message,
    },
    /// Submitted but rejected, for example for its size or by the policy.
    Refused {
        /// The reasons for the rejection.
        findings: Vec<Finding>,
    },
    /// The submission itself does not compile.
    BuildFailed {
        /// The compiler's errors in the student's own files, trimmed.
        errors: Vec<CompileError>,
        /// Non-fatal findings.
        findings: Vec<Finding>,
    },
    /// Built, at least in part, and checked.
    Graded {
        /// One record per check of the exercise, in the exercise's order.
        checks: Vec<CheckRecord>,
        /// Non-fatal findings.
        findings: Vec<Finding>,
        /// The submission's unwritten functions, in the order of the source.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        unwritten: Vec<UnwrittenFunction>,
        /// The compiler's errors in the code that was removed before the build.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        errors: Vec<CompileError>,
    },
}

/// A placeholder in a function: `todo!()` or `unimplemented!()`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnwrittenFunction {
    /// The name, as `Type::method` or `function`.
    pub name: String,
    /// The line of the placeholder.
    pub location: Location,
    /// Whether the function has other code too. Such a function has an entry for each placeholder.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_partial: bool,
}

/// A function of the student that a failed check has called. It displays as
/// `Stack::pop (src/lib.rs:7)`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema, derive_more::Display)]
#[display("{name} ({location})")]
pub struct CalledFunction {
    /// The name, as `Type::method` or `function`.
    pub name: String,
    /// The line of the function's name.
    pub location: Location,
}

impl RunResults {
    /// Creates graded results for scoring, which does not need the unwritten functions.
    pub fn graded(checks: Vec<CheckRecord>, findings: Vec<Finding>) -> Self {
        Self::Graded {
            checks,
            findings,
            unwritten: Vec::new(),
            errors: Vec::new(),
        }
    }

    /// Returns the compiler's errors in the submission, whether or not the rest was graded.
    pub fn errors(&self) -> &[CompileError] {
        match self {
            Self::BuildFailed { errors, .. } | Self::Graded { errors, .. } => errors,
            Self::Missing | Self::Unfinished { .. } | Self::Refused { .. } => &[],
        }
    }

    /// Returns whether the library or a program does not compile as it was submitted.
    pub fn has_broken_crate(&self) -> bool {
        let has_broken_program = match self {
            Self::Graded { findings, .. } => findings.iter().any(|it| it.rule == BROKEN_PROGRAM),
            _ => false,
        };
        has_broken_program || !self.errors().is_empty()
    }

    /// Returns whether the results are complete, with no inconclusive check.
    pub fn is_decided(&self) -> bool {
        match self {
            Self::Graded { checks, .. } => checks
                .iter()
                .all(|check| check.verdict != Verdict::Inconclusive),
            Self::Unfinished { .. } => false,
            Self::Missing | Self::Refused { .. } | Self::BuildFailed { .. } => true,
        }
    }
}

/// A compiler error, prepared for display.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CompileError {
    /// The file, relative to the exercise's folder.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
    /// The compiler's error code, such as `E0599`, or empty.
    pub code: String,
    /// The first line of the compiler's message.
    pub message: String,
    /// The compiler's message with its excerpt of the source. The text is limited in length, and
    /// has no control characters.
    pub rendered: String,
    /// Set if the error says that the manifest asks for a version of a crate that is incompatible
    /// with every offered version. Holds the name of the Cargo package, with `_` in place of `-`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incompatible_crate: Option<String>,
    /// The grader's release of the crate that the error concerns, as `NAME@VERSION`, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release: Option<String>,
    /// The file and the byte offset of the code at fault, in the text that the compiler has read.
    /// For an error inside a macro, this is the outermost call. Only the build needs this.
    #[serde(skip)]
    pub origin: Option<(String, usize)>,
}

/// The text that students get in place of the message of a secret test, which could quote the
/// test's source.
pub const SECRET_DETAIL: &str = "this test is secret, so its message is not shown";

/// One check and its outcome.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CheckRecord {
    /// The check ID.
    pub id: CheckId,
    /// The check's outcome.
    pub verdict: Verdict,
    /// One line for the student: the panic message, the violation, the compiler's message.
    pub detail: String,
    /// The explanation in the parts that reports show. Absent if `detail` says all that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<Reason>>,
    /// The functions that most likely have the mistake, the likeliest first. Empty if `reason` has
    /// the line of a panic.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub called: Vec<CalledFunction>,
    /// The end of the output of a failed test.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub printed: String,
    /// The input and the output of a case that did not pass. `printed` has its standard error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transcript: Option<Box<Transcript>>,
    /// Whether this test is a *stand-in*: it passed, but was given a failing verdict because code
    /// that no test runs does not compile. Scoring moves that verdict to the test whose failure
    /// costs least.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_stand_in: bool,
    /// The counterexample of a failed hidden check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counterexample: Option<Counterexample>,
    /// The places where the code breaks the rule of a lint, by file and line.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<LintFinding>,
    /// The exhausted resource, when the verdict is `exhausted`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Resource>,
    /// Whether a public test failed after a limit kept it from starting a thread. Only adoption
    /// needs this, so it is not stored.
    #[serde(skip)]
    pub was_refused_a_thread: bool,
    /// The figures of a budget. They vary from run to run, so a scorecard keeps them in its timing
    /// block.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measurement: Option<Measurement>,
    /// The earlier runs, if the check was repeated. A scorecard keeps them in its timing block.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repetitions: Vec<Repetition>,
    /// The most time that the test, or one script of the check, has used. Only `verify` needs this.
    #[serde(default, skip_serializing_if = "PeakTime::is_zero")]
    #[schemars(skip)]
    pub peak: PeakTime,
    /// The wall time of the check, in milliseconds. A scorecard keeps it in its timing block.
    pub wall_ms: f64,
    /// The CPU time of the submission's process, in milliseconds. A scorecard keeps it in its
    /// timing block.
    pub cpu_ms: f64,
}

impl CheckRecord {
    /// Returns all that a student may see of this result of a secret check: the verdict. All fields
    /// are listed, so that a new field needs a decision here.
    pub fn to_secret(&self) -> Self {
        let detail = if self.verdict.is_pass() {
            ""
        } else {
            SECRET_DETAIL
        };
        Self {
            id: self.id.clone(),
            verdict: self.verdict,
            detail: detail.to_owned(),
            reason: None,
            called: Vec::new(),
            printed: String::new(),
            transcript: None,
            is_stand_in: self.is_stand_in,
            counterexample: None,
            findings: Vec::new(),
            resource: None,
            was_refused_a_thread: false,
            peak: Default::default(),
            measurement: None,
            repetitions: Vec::new(),
            wall_ms: 0.0,
            cpu_ms: 0.0,
        }
    }
}

/// One run of a program, shortened for a report.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Transcript {
    /// The arguments, quoted for a shell.
    pub arguments: String,
    /// The start of standard input.
    pub input: String,
    /// An excerpt of the expected output, which starts just before the first difference from the
    /// actual output. Empty if the outputs do not differ.
    pub expected: String,
    /// The program's actual output, starting at the same line as `expected`.
    pub actual: String,
}

/// The shortest failing script found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Counterexample {
    /// The steps in order. The last one exposes the failure.
    pub steps: Vec<CounterexampleStep>,
    /// A description of the violated property.
    pub violation: String,
    /// How many scripts the check had run when it found the first failing one.
    pub found_after: u32,
    /// The events to draw, if the failure involves several nodes or clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diagram: Option<Diagram>,
    /// The script that the command `replay` runs. Absent if the script exceeds 64 KiB.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub script: Option<StoredScript>,
    /// The body of the test that `replay --write-test` writes, if there is a reliable one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<String>,
}

/// A failing script. It can be run again without the seed that generated it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoredScript {
    /// The zero-based index of the violated property, since a check may have several.
    pub property: u32,
    /// The steps, as the text of a JSON array. Text keeps 64-bit numbers exact in every reader.
    pub steps: String,
}

/// One step of a counterexample.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CounterexampleStep {
    /// The step as a line of Rust.
    pub call: String,
    /// The submission's response; empty if the step returns nothing.
    pub actual: String,
    /// The reference's response, if it differs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<String>,
}

/// The figures behind the verdict of a budget.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Measurement {
    /// The unit: `ratio`, `exponent`, `allocations`, or that of a count, such as `messages`.
    pub unit: String,
    /// The best estimate of the measured quantity.
    pub value: f64,
    /// The lower end of the measurement's confidence interval.
    pub low: f64,
    /// The upper end of the measurement's confidence interval.
    pub high: f64,
    /// The highest value that the budget allows.
    pub limit: f64,
    /// The same quantity for the reference solution. It is absent if the reference could not be
    /// measured. It never decides a verdict.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<f64>,
    /// The number of samples that were taken.
    pub samples: u32,
    /// The cost at each input size.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub points: Vec<MeasuredPoint>,
}

impl Measurement {
    /// Returns whether the measured quantity is a time or its growth, and not a count.
    pub fn is_of_time(&self) -> bool {
        matches!(self.unit.as_str(), "ratio" | "exponent")
    }
}

/// The cost of one operation at one input size. The cost is in CPU nanoseconds for the units
/// `ratio` and `exponent`, and is otherwise a count.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct MeasuredPoint {
    /// The input size.
    pub size: u64,
    /// The submission's cost.
    pub submission: f64,
    /// The reference's cost.
    pub reference: f64,
}

/// The result of running one check again, with the output of each step.
#[derive(Debug, Clone)]
pub struct Replayed {
    /// The new result of the check.
    pub record: CheckRecord,
    /// Every step that was started. A public test counts as one call.
    pub calls: Vec<judge_shared::ReplayedCall>,
}
