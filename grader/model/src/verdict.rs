//! The outcome of a check, and findings about a submission.

use std::fmt;

pub use sandbox::Resource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::message::Message;

/// The `rule` of a finding which says that a file was not graded, because another copy of the file
/// was graded instead.
pub const MISPLACED_ENTRY: &str = "entry-misplaced";

/// The ID of the message of a budget whose limit the reference misses too.
pub const LOW_LIMIT: &str = "budget-limit-too-low";

/// Like [`LOW_LIMIT`], for a reference that was measured below the limit, but inconclusively.
pub const CLOSE_LIMIT: &str = "budget-limit-too-close";

/// The `rule` of a finding which says that an exercise lacks its entry file, such as `src/lib.rs`.
pub const NO_ENTRY_FILE: &str = "no-entry-file";

/// The `rule` of a finding which says that a file of a partial upload has no place in the crate.
pub const UNPLACED_FILE: &str = "file-unplaced";

/// The `rule` of a finding which says that a file of a partial upload has several possible places in
/// the crate, or shares its place with another file.
pub const AMBIGUOUS_FILE: &str = "ambiguous-file";

/// The `rule` of a finding about a changed signature, by which a public item of the submission
/// could decide the outcome of the tests' comparisons.
pub const CHANGED_SIGNATURE: &str = "signature";

/// The rule of the finding that a program of the submission does not compile.
pub const BROKEN_PROGRAM: &str = "program-not-compiled";

/// The rule of the finding that work with which no test compiles is the starter.
pub const UNCHANGED_STARTER: &str = "unchanged-starter";

/// The rule of the finding that a function's body was replaced by a placeholder. The message has
/// the function as its argument `name`.
pub const REPLACED_FUNCTION: &str = "replaced-function";

/// The rule of the finding that a whole function or a `mod` line was left out. The message has the
/// item as its argument `name`.
pub const REMOVED_ITEM: &str = "removed-item";

/// The rule of the compiler's warning that a future, a `Result` or a similar value is not used.
pub const UNUSED_VALUE: &str = "unused_must_use";

/// The ID of the message of such a warning about a future.
pub const UNUSED_FUTURE: &str = "unused-future";

/// The outcome of one check.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// The check passed.
    Passed,
    /// The check ran and failed.
    Failed,
    /// The check used up its CPU time or wall time.
    TimedOut,
    /// The runner was killed by a signal, exited early or broke the protocol.
    Crashed,
    /// The check reached its limit on memory, output, processes or disk space.
    Exhausted,
    /// The part of the submission that the check needs is missing or does not compile.
    NotCompiled,
    /// The check needs a function that is absent or a placeholder.
    Unwritten,
    /// The check was not run; the detail says why.
    NotRun,
    /// The grader could not decide. The mark is provisional: a range from failing to passing.
    Inconclusive,
}

impl Verdict {
    /// Returns whether the check passed.
    pub fn is_pass(self) -> bool {
        self == Self::Passed
    }

    /// Returns whether the submission lacks code that the check needs.
    pub fn lacks_code(self) -> bool {
        matches!(self, Self::NotCompiled | Self::Unwritten)
    }

    /// Returns the name of the verdict as files store it, such as `timed_out`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
            Self::TimedOut => "timed_out",
            Self::Crashed => "crashed",
            Self::Exhausted => "exhausted",
            Self::NotCompiled => "not_compiled",
            Self::Unwritten => "unwritten",
            Self::NotRun => "not_run",
            Self::Inconclusive => "inconclusive",
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The category of a finding, which determines its penalty.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FindingKind {
    /// Code that does not compile, in an exercise that grades the rest of such work.
    CompileError,
    /// A problem with the layout or the files of the submission.
    Files,
    /// Something that a submission may not use.
    Policy,
    /// A warning of the compiler.
    Warning,
    /// A public item without documentation.
    MissingDocs,
}

/// A warning or note about a submission, with its location.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// The category.
    pub kind: FindingKind,
    /// A short, stable name for the kind of problem, such as `unsafe-code`.
    pub rule: String,
    /// The file, relative to the exercise's folder; empty if no single file is concerned.
    pub file: String,
    /// The line, from 1; 0 if the finding is about the whole file.
    pub line: u32,
    /// The column in characters, from 1; 0 if the finding is about the whole line.
    #[serde(default)]
    pub column: u32,
    /// The problem and its remedy.
    pub message: Message,
    /// For an unused future or `Result`, the functions whose calls may execute the line, as
    /// `Type::method` or `function`. Absent if they are unknown.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reached_from: Vec<String>,
}
