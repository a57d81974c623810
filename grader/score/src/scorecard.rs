//! The scorecard: a mark, with the data needed to explain and reproduce it.
//!
//! Everything outside [`Scorecard::timing`] is determined by the submission, the course, the
//! options and the host's sandbox. It includes the course's translations, so it is the same in
//! every locale and can be rendered in any language.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::comment::Comment;
use moulinette_model::exact::Exact;
use moulinette_model::exercise::{Network, ProcessLimits};
use moulinette_model::gate::{GateOutcome, GateResult};
use moulinette_model::ids::{CheckId, CriterionId, ExerciseId};
use moulinette_model::language::Translations;
use moulinette_model::lint::{LintFinding, Tool};
use moulinette_model::locale::Phrases;
use moulinette_model::message::Message;
use moulinette_model::points::{Points, Weight};
use moulinette_model::reason::Reason;
use moulinette_model::result::{Digests, ExerciseDigests, SandboxReport};
use moulinette_model::rounding::Rounding;
use moulinette_model::rubric::Rule;
use moulinette_model::run_results::{
    CalledFunction, CompileError, Counterexample, UnwrittenFunction,
};
use moulinette_model::scale::Scale;
use moulinette_model::stage::WorkStage;
use moulinette_model::verdict::{Finding, FindingKind, Resource, Verdict};

mod compile_errors;
mod critical;
mod display;
mod lateness;
mod mean;
mod provisional;
mod redaction;
mod requirements;
mod secret;
mod timing;
mod translation;

pub(crate) use critical::triggers_cap;
pub use lateness::{LateDeduction, LateRule, Lateness};
pub(crate) use redaction::Visibility;
pub use requirements::{InvariantScore, RequirementScore};
pub use timing::{CheckTiming, ExerciseTiming, Timing};

/// The version of the scorecard's format. A reader refuses any other version.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Schema {
    /// Version 2.
    #[default]
    #[serde(rename = "moulinette.scorecard/2")]
    V2,
}

/// The outcome of grading one submission.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Scorecard {
    /// The format version.
    pub schema: Schema,
    /// The intended reader. Scorecards for students are redacted.
    pub audience: Audience,
    /// The assignment that was graded, if one was selected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
    /// The mark for full points. Marks and adjustments are on this scale; points are out of 100.
    pub scale: Scale,
    /// The step to which the mean was rounded, if the course has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rounding: Option<Rounding>,
    /// The weighted mean of the exercises, out of `scale`, after any `late_deduction`. Absent if
    /// grading is incomplete. A provisional mark is a lower bound: it counts inconclusive checks as
    /// failed.
    pub mark: Option<Points>,
    /// The upper bound of a provisional mark: it counts inconclusive checks as passed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mark_at_most: Option<Points>,
    /// The letter. Absent without letters or a mark, or if the mark's bounds have different letters.
    pub letter: Option<String>,
    /// The mark from which a submission passes.
    pub pass_mark: Points,
    /// Whether `mark` reaches the pass mark. If only `mark_at_most` reaches the pass mark, the
    /// outcome is still open.
    pub passed: bool,
    /// Whether a check was inconclusive or a completion is missing, so that the mark is a range.
    pub provisional: bool,
    /// Whether an exercise is in state `unfinished`. Such a scorecard is not a final result.
    pub incomplete: bool,
    /// Whether hand marks are awaited. Marks and `passed` then refer to the automatic part, rescaled
    /// to the maximum, and there is no letter.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub automatic_only: bool,
    /// Present if the results of hidden checks are withheld until this time (RFC 3339). The marks
    /// then count only the other checks, and are not final.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withheld_until: Option<String>,
    /// The scorecard that students get instead of this one, while results are withheld.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before_due: Option<Box<Scorecard>>,
    /// The gates that `grade` applied. They decide its exit status, regardless of `passed`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gates: Vec<GateResult>,
    /// The submission time in RFC 3339 format, if known.
    pub submitted_at: Option<String>,
    /// The exercises that were submitted late.
    pub late: Vec<ExerciseId>,
    /// The points that `mark` has lost for lateness. Present only if the course deducts from the
    /// overall mark. The late exercises then lose nothing themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_deduction: Option<LateDeduction>,
    /// Folders of the submission that belong to no exercise and were ignored.
    pub ignored: Vec<String>,
    /// Messages about the upload, which say for example which folder was chosen for an exercise, or
    /// that an archive could not be extracted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Message>,
    /// Manual adjustments. The mark and the percentages include them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub adjustments: Vec<AppliedAdjustment>,
    /// The scores of the exercises, sorted by ID.
    pub exercises: Vec<ExerciseScore>,
    /// Results of the submitted exercises by concept code, such as `5.4.4.k`.
    pub concepts: BTreeMap<String, ConceptScore>,
    /// Digests of the submission and the course.
    pub digests: Digests,
    /// The compiler's version, on one line.
    pub toolchain: String,
    /// The versions of the tools that lints need.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tools: BTreeMap<Tool, String>,
    /// The version of the program that graded.
    pub grader: String,
    /// The seed of generated scripts. A student's scorecard has only the public seed 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The sandbox layers that were in effect.
    pub sandbox: SandboxReport,
    /// Durations and measurements, which vary between runs.
    pub timing: Timing,
}

/// The intended reader of a scorecard or report.
///
/// Students see neither a private seed nor the points of hidden checks. Of a secret check they see
/// only the verdict. They do see every counterexample, finding and penalty.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Audience {
    /// The author of the submission.
    #[default]
    Student,
    /// The course staff.
    Instructor,
}

/// Points earned of points possible.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Score {
    /// Points earned.
    pub earned: Points,
    /// Points available.
    pub possible: Points,
}

/// The score of one exercise. A missing exercise lists no requirements, checks or automatic criteria.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ExerciseScore {
    /// The exercise ID.
    pub id: ExerciseId,
    /// The exercise's name.
    pub title: String,
    /// The `title` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub title_translations: Translations,
    /// The key to the notation of the exercise's diagrams, if the exercise has a key.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub notation: String,
    /// The `notation` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) notation_translations: Translations,
    /// The exercise's folder in the submission. Empty if the exercise is missing, or is at the
    /// submission's root.
    pub folder: String,
    /// The root file of the library.
    pub entry: String,
    /// The phase that grading reached.
    pub state: State,
    /// Why the exercise was not graded, and the remedy. Present in the state `unfinished`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Message>,
    /// The exercise's mark on the course's scale. Absent if grading is unfinished.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mark: Option<Points>,
    /// The exercise's result in percent: the points of the criteria, limited to `cap`, minus
    /// penalties and the late deduction. It is from 0 to 100, plus any bonus. Inconclusive checks
    /// count as failed.
    pub percentage: Points,
    /// The percentage if every inconclusive check passed. Present if `provisional` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percentage_at_most: Option<Points>,
    /// `percentage` before rounding. Marks are computed from this.
    pub exact: Exact,
    /// `percentage_at_most` before rounding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) exact_at_most: Option<Exact>,
    /// The upper bound for gates, if lower than `exact_at_most`: a missing completion or crate
    /// earns nothing. Gates apply only to new scorecards, so the bound is not stored.
    #[serde(skip)]
    pub(crate) gate_bound: Option<Exact>,
    /// How much the exercise counts in the mean.
    pub weight: Weight,
    /// Whether some check could not be decided.
    pub provisional: bool,
    /// The declarations that the submission must add to those of the course text, if it lacks them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_completion: Option<MissingCompletion>,
    /// The submission's first 500 placeholders, whether or not a check reaches them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unwritten: Vec<UnwrittenFunction>,
    /// The order of work, if the exercise has stages and a check did not pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stages: Vec<WorkStage>,
    /// The crates that the submission lacks, as `NAME@VERSION+FEATURE`, without the refused crates.
    /// The version may be `folder`, `other-source`, `excluded` or `edition`. Each entry makes the mark
    /// provisional, except a later release such as `either@1.15.0`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requested_crates: Vec<String>,
    /// The crates from `--allow-crate` that the submission was compiled with, as `NAME@VERSION`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_crates: Vec<String>,
    /// The criteria, in the rubric's order.
    pub criteria: Vec<CriterionScore>,
    /// The points, split by whether their checks are decided inside or outside the submission's
    /// process. Only instructors get this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust: Option<TrustScore>,
    /// The cap on the points. Present only if critical checks that did not pass lowered the points.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cap: Option<CapScore>,
    /// Deductions for findings.
    pub penalties: Vec<PenaltyScore>,
    /// The late deduction, if any.
    pub late: Option<Lateness>,
    /// The requirements of the statement.
    pub requirements: Vec<RequirementScore>,
    /// The invariants with a critical check that did not pass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invariants: Vec<InvariantScore>,
    /// The checks: public, hidden, budgets, lints.
    pub checks: Vec<CheckScore>,
    /// The IDs of the checks, if the exercise was not submitted. `checks` is then empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_checks: Vec<CheckId>,
    /// The checks that the rubric voids. They are not in `checks` and affect no mark.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub voided: Vec<VoidedCheck>,
    /// The compiler's errors. In the state `graded`, the findings of the kind `compile_error` name
    /// the functions and imports that were left out because of these errors.
    pub errors: Vec<CompileError>,
    /// Warnings and notes, sorted by file and line.
    pub findings: Vec<Finding>,
    /// The markers' comments and deductions. General comments come first, then comments on lines,
    /// sorted by file and line.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub comments: Vec<Comment>,
    /// The resource limits per process.
    pub(crate) limits: ProcessLimits,
    /// The network access that the checks had.
    pub(crate) network: Network,
    /// Digests of what this mark depends on.
    pub digests: ExerciseDigests,
}

/// Declarations that the course text and the submission lack, and that checks need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MissingCompletion {
    /// What the declarations must do, in Markdown.
    pub text: String,
    /// The `text` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub text_translations: Translations,
    /// The declarations, as code blocks of Markdown.
    pub declarations: String,
    /// The error that shows the completion to be missing.
    pub cause: String,
}

/// The cap on an exercise whose critical checks did not all pass.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CapScore {
    /// The most points that the exercise can earn under the cap, before penalties.
    pub limit: Points,
    /// The points that the criteria earned, out of 100.
    pub uncapped: Points,
    /// The same points out of `limit`, before penalties.
    pub scaled: Points,
    /// The critical checks that did not pass, in the exercise's order.
    pub checks: Vec<CheckId>,
}

/// The phase that grading reached.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Not submitted.
    Missing,
    /// Not graded: the reason says why.
    Unfinished,
    /// The submission was refused and cannot be graded. The findings say why.
    Refused,
    /// The submission does not compile: the errors say why.
    BuildFailed,
    /// Built, at least in part, and checked.
    Graded,
}

/// The points that an exercise earned for one criterion of its rubric.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CriterionScore {
    /// The criterion's name.
    pub id: CriterionId,
    /// The heading.
    pub title: String,
    /// The `title` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) title_translations: Translations,
    /// How passed checks become points.
    pub(crate) rule: Rule,
    /// The points that each finding of the criterion's lints costs, if the criterion deducts per
    /// finding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_finding: Option<Points>,
    /// Whether the criterion's points come on top of the 100.
    pub bonus: bool,
    /// Whether students see the criterion.
    pub(crate) visibility: Visibility,
    /// Whether the criterion is marked by hand.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub manual: bool,
    /// Whether the criterion's hand mark is awaited, so that it does not count yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaiting: bool,
    /// The instructor's comment on a hand mark.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub comment: String,
    /// The number of passed checks.
    pub(crate) passed: u32,
    /// The number of checks.
    pub(crate) total: u32,
    /// Points earned and available.
    pub points: Score,
}

/// The process that decides a verdict, and hence whether a submission could forge it.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum Trust {
    /// The submission's own process (public checks, allocation counts). Malicious code could forge
    /// the verdict.
    #[default]
    Inside,
    /// The verdict is decided by a trusted process, outside the submission's process. This is so
    /// for hidden checks, cases and CPU time.
    Outside,
}

/// The points of an exercise before caps and penalties, split by whether their checks are decided
/// inside or outside the submission's process.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrustScore {
    /// Points decided in the submission's process.
    pub inside: Score,
    /// Points decided by a trusted process.
    pub outside: Score,
}

/// The verdict of one check, with its details and points.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CheckScore {
    /// The check ID.
    pub id: CheckId,
    /// The IDs of the requirements that the check belongs to, such as `R1`.
    pub requirements: Vec<String>,
    /// A one-sentence description; may be empty.
    pub summary: String,
    /// The course's translations of this check's texts, by language and then by original text.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub translations: Phrases,
    /// Whether the exercise is capped unless this check passes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub critical: bool,
    /// Whether the check is a secret test or a secret case.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub secret: bool,
    /// The process that decided the verdict.
    #[serde(default)]
    pub trust: Trust,
    /// The check's outcome.
    pub verdict: Verdict,
    /// One line that explains the verdict to the student.
    pub detail: String,
    /// The explanation in the parts that reports show. Absent if `detail` says all that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<Reason>>,
    /// The functions that most likely have the mistake, the likeliest first. Empty if `reason` has
    /// the line of a panic.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub called: Vec<CalledFunction>,
    /// The end of the output of a failed test. Students do not get that of a secret test.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub printed: String,
    /// The input and the output of a public case that did not pass. `printed` has its standard error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transcript: Option<Box<moulinette_model::run_results::Transcript>>,
    /// The cargo command that runs a public test which did not pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The counterexample, if one was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counterexample: Option<Counterexample>,
    /// The places where the code breaks the rule of a lint, by file and line.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<LintFinding>,
    /// The exhausted resource, when the verdict is `exhausted`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Resource>,
    /// The check's criterion, unless redacted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub criterion: Option<CriterionId>,
    /// Points earned and available, unless redacted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub points: Option<Score>,
}

/// A check that the instructor has taken out of the rubric, so that it counts for nobody.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct VoidedCheck {
    /// The instructor's explanation.
    pub reason: String,
    /// The `reason` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) reason_translations: Translations,
    /// The check and its outcome.
    pub check: CheckScore,
}

/// The results of the checks that cover one concept of the course.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConceptScore {
    /// The name of the concept.
    pub title: String,
    /// The `title` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) title_translations: Translations,
    /// The number of passed checks that cover the concept.
    pub passed: u32,
    /// The number of checks that cover the concept.
    pub total: u32,
}

/// The deduction for one kind of finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PenaltyScore {
    /// The kind of finding.
    pub kind: FindingKind,
    /// The number of findings.
    pub count: u32,
    /// The points deducted.
    pub lost: Points,
    /// Whether the deduction reached its cap.
    pub capped: bool,
}

impl CheckScore {
    /// Creates the score of a check with nothing but its verdict.
    pub(crate) fn new(id: CheckId, verdict: Verdict, detail: &str) -> Self {
        Self {
            id,
            requirements: Vec::new(),
            summary: String::new(),
            translations: Phrases::new(),
            critical: false,
            secret: false,
            trust: Trust::default(),
            verdict,
            detail: detail.to_owned(),
            reason: None,
            command: None,
            printed: String::new(),
            transcript: None,
            called: Vec::new(),
            counterexample: None,
            findings: Vec::new(),
            resource: None,
            criterion: None,
            points: None,
        }
    }
}

impl ConceptScore {
    /// Returns whether every check that covers the concept passed.
    pub fn all_passed(&self) -> bool {
        self.passed == self.total
    }
}

impl Scorecard {
    /// Returns the worst outcome of the gates, if one failed or is undecided.
    pub fn unmet_gates(&self) -> Option<GateOutcome> {
        let worst = self.gates.iter().map(|result| result.outcome).max();
        worst.filter(|outcome| *outcome > GateOutcome::Met)
    }

    /// Returns the mark of `exercise` on the course's scale, and the mark's upper bound if the mark
    /// is provisional.
    pub fn marks_of(&self, exercise: &ExerciseScore) -> (Points, Option<Points>) {
        let mark = self.scale.mark(&exercise.exact);
        let at_most = exercise.exact_at_most.as_ref();
        (mark, at_most.map(|exact| self.scale.mark(exact)))
    }

    /// Returns the score of the exercise `id`.
    pub fn exercise(&self, id: &ExerciseId) -> Option<&ExerciseScore> {
        self.exercises.iter().find(|exercise| exercise.id == *id)
    }
}

impl ExerciseScore {
    /// Sets the percentage and its upper bound, both exact and rounded.
    pub fn set_percentage(&mut self, exact: Exact, at_most: Option<Exact>) {
        self.percentage = exact.round();
        self.percentage_at_most = at_most.as_ref().map(Exact::round);
        self.exact = exact;
        self.exact_at_most = at_most;
    }

    /// Derives `mark` from the percentage.
    pub(crate) fn update_mark(&mut self, scale: Scale) {
        self.mark = (self.state != State::Unfinished).then(|| scale.mark(&self.exact));
    }

    /// Returns the checks that did not pass, including inconclusive ones.
    pub fn open(&self) -> impl Iterator<Item = &CheckScore> {
        self.checks
            .iter()
            .filter(|check| check.verdict != Verdict::Passed)
    }

    /// Returns whether a critical check did not pass, even if the points are below the cap anyway.
    pub fn failed_critical(&self) -> bool {
        self.cap.is_some() || self.open().any(CheckScore::triggers_cap)
    }

    /// Returns the number of passed checks.
    pub fn passed(&self) -> usize {
        self.checks
            .iter()
            .filter(|check| check.verdict == Verdict::Passed)
            .count()
    }
}
