//! The course-wide settings, from `rubrics/course.toml` and `rubrics/concepts.toml`.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::attempts::AttemptRule;
use super::concepts::Concepts;
use super::exact::Exact;
use super::ids::ExerciseId;
use super::language::Language;
use super::lint::Lint;
use super::points::{Points, Weight};
use super::rounding::Rounding;
use super::rubric::{Critical, Penalties};
use super::scale::Scale;

/// The settings of a whole course, most of which say how the marks of exercises become the mark of
/// a submission.
#[derive(Debug, Clone, PartialEq)]
pub struct CourseRules {
    /// The scale on which marks are shown.
    pub scale: Scale,
    /// The rounding of the overall mark, if that mark is coarser than two decimals.
    pub rounding: Option<Rounding>,
    /// The setting that says whether bonus points can raise a mark above the maximum.
    pub bonus_limit: BonusLimit,
    /// The lowest passing percentage.
    pub pass_mark: Points,
    /// The letter scale.
    pub letters: Letters,
    /// The late policy: that of the selected assignment, if it has its own.
    pub late: LatePolicy,
    /// The rule that selects the attempt that counts when a student of a class has several, if the
    /// course sets one.
    pub attempts: Option<AttemptRule>,
    /// Whether a commit counts as on time by its date, although no collection has seen it on time.
    pub trusts_commit_dates: bool,
    /// The time from which students see the results of hidden checks.
    pub hidden_results: HiddenResults,
    /// Weights of exercises in the mean. Other exercises weigh 1.
    pub weights: BTreeMap<ExerciseId, Weight>,
    /// All exercises of the course, including the exercises that this run does not grade.
    pub exercises: Vec<ExerciseId>,
    /// The exercises of the course that the handout lacks. Empty if the course is not read from a
    /// handout.
    pub unpublished: Vec<ExerciseId>,
    /// The concepts by code.
    pub concepts: Concepts,
    /// The languages of the course; never empty. The file `statement.md` is written in the first
    /// language.
    pub languages: Vec<Language>,
    /// The time zone in which late days are counted.
    pub time_zone: TimeZone,
    /// Whether course.toml names no time zone, so that `time_zone` is UTC only by default.
    pub lacks_time_zone: bool,
    /// Whether extension requirements are graded.
    pub extensions: bool,
    /// Whether the mark of work that lacks a completion is final. Only a class can set this.
    pub requires_completions: bool,
    /// Whether the mark is computed without caps. A class sets this to learn whom a cap fails, and
    /// publishes no such mark.
    pub ignores_caps: bool,
    /// The values of `--refuse-crate`. No mark waits for these crates.
    pub refused_crates: Vec<String>,
    /// The penalties that apply unless a rubric overrides them.
    pub penalties: Penalties,
    /// The lints of all exercises.
    pub lints: Vec<Lint>,
    /// The cap for failing a critical check, unless a rubric overrides it.
    pub critical_cap: Points,
    /// The assignments, in file order.
    pub assignments: Vec<Assignment>,
    /// The name of the assignment being graded, if one was selected.
    pub selected_assignment: Option<String>,
}

/// Selects which marks are limited to the maximum, so that bonus points cannot raise them above it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum BonusLimit {
    /// Any mark can exceed the maximum.
    #[default]
    None,
    /// The mark of each exercise is limited to the maximum, before the late policy applies. The
    /// overall mark is their mean, so it cannot exceed the maximum either.
    Exercise,
    /// Only the overall mark is limited to the maximum. A bonus in one exercise makes up for losses
    /// in others.
    Mark,
}

/// The time from which students see the results of hidden checks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HiddenResults {
    /// Students see the results as soon as their work is graded.
    #[default]
    Immediate,
    /// After the exercise's due date and the grace period.
    AfterDue,
}

/// A named group of exercises.
#[derive(Debug, Clone, PartialEq)]
pub struct Assignment {
    /// The name to pass to `--assignment`.
    pub name: String,
    /// The assignment's exercises; never empty.
    pub exercises: Vec<ExerciseId>,
    /// The files, modules or selectors whose tests count, for each exercise of which the assignment
    /// counts only a part.
    pub tests: BTreeMap<ExerciseId, Vec<String>>,
    /// The time from which the assignment's exercises are graded by default.
    pub release: Option<Timestamp>,
    /// The due date.
    pub due: Option<Timestamp>,
    /// The address of the assignment's page in Moodle.
    pub moodle: Option<String>,
    /// The assignment's own late policy.
    pub late: Option<LatePolicy>,
    /// The weight of the assignment in the total of a term.
    pub weight: Weight,
    /// The branch or the tag of a repository that counts.
    pub reference: Reference,
    /// The address of each student's repository, with the roster's columns in braces.
    pub repository: Option<String>,
}

/// A branch or a tag of a git repository.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reference {
    /// The branch that the server names as its default.
    #[default]
    DefaultBranch,
    /// The branch with this name.
    Branch(String),
    /// The tag with this name.
    Tag(String),
}

/// A letter scale in descending order, whose last letter starts at 0. Empty if the course gives no
/// letters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Letters(Vec<Letter>);

/// A letter and the mark from which it is given.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Letter {
    /// The letter, such as `A`.
    pub letter: String,
    /// The lowest percentage that gets this letter, whatever the course's scale.
    pub from: Points,
}

/// An inconsistency in a letter scale. Indices start at 0.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LettersError {
    /// A letter is listed twice.
    #[error("`{letter}` is given twice")]
    Duplicate {
        /// The index of the letter's second occurrence in the scale.
        at: usize,
        /// The name.
        letter: String,
    },
    /// A letter does not start below the previous one.
    #[error("the letter does not start below the previous one")]
    NotFalling {
        /// The index of the letter.
        at: usize,
    },
    /// Low marks have no letter.
    #[error("marks near zero have no letter: the last letter must be given from 0")]
    NoLast,
}

/// The deduction for late work.
///
/// After the grace period, a mark loses `percent_per_day` or `points_per_day` for each started
/// calendar day since the due date, but keeps at least `floor`.
#[derive(Debug, Clone, PartialEq)]
pub struct LatePolicy {
    /// Minutes after the due date that are not late.
    pub grace_minutes: u32,
    /// Percent of the mark lost for each started day, 0 to 100.
    pub percent_per_day: f64,
    /// Points out of 100 lost for each started day.
    pub points_per_day: Exact,
    /// The mark to which the deduction, `max_days` and `floor` apply.
    pub deduct_from: DeductFrom,
    /// Work that is more days late than this scores 0.
    pub max_days: u32,
    /// The smallest percentage of the mark that is kept by work that is at most `max_days` late.
    pub floor: f64,
    /// The due date of the exercises that have no date from an assignment.
    pub due: Option<Timestamp>,
    /// One student's due dates, by exercise. Only a class sets these, from its roster.
    pub personal_dues: BTreeMap<ExerciseId, Timestamp>,
}

/// Selects the mark from which late work loses its points.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DeductFrom {
    /// The mark of each late exercise, down to 0. An exercise without points thus loses nothing.
    #[default]
    Exercise,
    /// The overall mark, once. The marks of the exercises stay as they are.
    Mark,
}

impl CourseRules {
    /// Returns the letter of a mark on the course's scale, or `None` if the course has no letters.
    pub fn letter(&self, mark: Points) -> Option<&str> {
        let mut letters = self.letters.0.iter();
        let letter = letters.find(|letter| mark >= self.scale.threshold(letter.from))?;
        Some(&letter.letter)
    }

    /// Returns whether a mean of `percent` passes, once the mean is rounded to a mark.
    pub fn passes(&self, percent: &Exact) -> bool {
        let mark = match self.rounding {
            Some(rounding) => self.scale.mark(&rounding.apply(percent, self.scale)),
            None => self.scale.mark(percent),
        };
        mark >= self.scale.threshold(self.pass_mark)
    }

    /// Returns the assignment that `--assignment` has selected.
    pub fn selected(&self) -> Option<&Assignment> {
        self.assignment(self.selected_assignment.as_ref()?)
    }

    /// Returns the assignment that has this name.
    pub fn assignment(&self, name: &str) -> Option<&Assignment> {
        self.assignments
            .iter()
            .find(|assignment| assignment.name == name)
    }

    /// Makes `name` the assignment that is graded, with its own late policy if it has one.
    pub fn select_assignment(&mut self, name: &str) {
        self.selected_assignment = Some(name.to_owned());

        if let Some(own) = self.assignment(name).and_then(|it| it.late.clone()) {
            let due = self.late.due;
            self.late = LatePolicy { due, ..own };
        }
    }

    /// Returns the weight of an exercise in the mean.
    pub fn weight(&self, exercise: &ExerciseId) -> Weight {
        self.weights.get(exercise).copied().unwrap_or(Weight::ONE)
    }
}

impl Default for CourseRules {
    /// Returns the default rules: the pass mark is 50, the letters are `P` and `F`, and there is no
    /// due date.
    fn default() -> Self {
        let letter = |letter: &str, from| Letter {
            letter: letter.to_owned(),
            from: Points::rounded(from),
        };
        Self {
            scale: Scale::default(),
            rounding: None,
            bonus_limit: BonusLimit::default(),
            pass_mark: Points::rounded(50.0),
            letters: Letters(vec![letter("P", 50.0), letter("F", 0.0)]),
            late: LatePolicy::none(),
            attempts: None,
            trusts_commit_dates: false,
            hidden_results: HiddenResults::default(),
            weights: BTreeMap::new(),
            exercises: Vec::new(),
            unpublished: Vec::new(),
            concepts: Concepts::new(),
            languages: vec![Language::English],
            time_zone: TimeZone::UTC,
            lacks_time_zone: false,
            extensions: false,
            requires_completions: false,
            ignores_caps: false,
            refused_crates: Vec::new(),
            penalties: Penalties::default(),
            lints: Vec::new(),
            critical_cap: Critical::default().cap,
            assignments: Vec::new(),
            selected_assignment: None,
        }
    }
}

impl LatePolicy {
    /// Returns a policy without due dates. If a due date comes from elsewhere, such as from Moodle,
    /// late work loses nothing.
    pub fn none() -> Self {
        Self {
            grace_minutes: 0,
            percent_per_day: 0.0,
            points_per_day: Exact::ZERO,
            deduct_from: DeductFrom::default(),
            max_days: u32::MAX,
            floor: 0.0,
            due: None,
            personal_dues: BTreeMap::new(),
        }
    }

    /// Returns whether each late day costs points.
    pub fn deducts(&self) -> bool {
        self.percent_per_day > 0.0 || self.points_per_day > Exact::ZERO
    }

    /// Returns the last instant that still meets the `due` date, without any grace period. This is
    /// `due` itself, except that a due time such as 23:59:59, in the last second of a minute,
    /// includes that whole second.
    pub fn end_of_due_time(&self, due: Timestamp) -> Timestamp {
        let is_last_second = due.as_second().rem_euclid(60) == 59 && due.subsec_nanosecond() == 0;
        if !is_last_second {
            return due;
        }
        let rest_of_second = SignedDuration::from_nanos(999_999_999);
        due.checked_add(rest_of_second).unwrap_or(due)
    }
}

impl Letters {
    /// Creates a scale of letter grades. The `letters` must be distinct and ordered from best to
    /// worst, so the marks at which they start (`from`) must fall strictly, down to zero.
    ///
    /// # Errors
    ///
    /// Returns every inconsistency found.
    pub fn new(letters: Vec<Letter>) -> Result<Self, Vec<LettersError>> {
        let mut errors = Vec::new();
        for (at, letter) in letters.iter().enumerate() {
            let is_duplicate = letters[..at]
                .iter()
                .any(|earlier| earlier.letter == letter.letter);
            if is_duplicate {
                errors.push(LettersError::Duplicate {
                    at,
                    letter: letter.letter.clone(),
                });
            }

            if at > 0 && letters[at - 1].from <= letter.from {
                errors.push(LettersError::NotFalling { at });
            }
        }

        // If some marks have a letter then all do, so the last letter must start at zero.
        if letters.last().is_some_and(|last| last.from > Points::ZERO) {
            errors.push(LettersError::NoLast);
        }

        if errors.is_empty() {
            Ok(Self(letters))
        } else {
            Err(errors)
        }
    }
}
