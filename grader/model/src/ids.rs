//! Validated IDs of exercises, checks and criteria.

use std::str::FromStr;

use derive_more::{Display, Into};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The maximum length of an exercise ID, which is part of many file names.
pub const MAX_EXERCISE_CHARS: usize = 40;

/// The words that cannot be exercise IDs, separated by spaces. An ID names a crate, folders and a
/// rubric, so it cannot be a keyword of Rust, or a name that the grader uses for its own crates,
/// folders and files.
const RESERVED: &str = "abstract as async await become box break const continue crate do dyn else enum extern false \
    final fn for gen if impl in let loop macro match mod move mut override priv pub ref return self static struct \
    super trait true try type typeof unsafe unsized use virtual where while yield \
    alloc core std test bench driver judge proptest runner serde spec workload concepts course lib src target tests \
    en fr";

/// An exercise ID, such as `ex07` or `vector-clock`: a letter, then letters, digits, `-` and `_`.
#[derive(
    Debug,
    Clone,
    PartialEq,
    Eq,
    Hash,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    Display,
    Into,
)]
#[serde(try_from = "String", into = "String")]
pub struct ExerciseId(String);

/// A malformed ID.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdError {
    /// Not an exercise id.
    #[error(
        "invalid exercise ID `{0}`: start with a letter and use up to {MAX_EXERCISE_CHARS} letters, digits, `-` and `_`"
    )]
    Exercise(String),
    /// An exercise id that would clash with another name.
    #[error("invalid exercise ID `{0}`: Rust or the grader reserves this name; choose another")]
    Reserved(String),
    /// Not a check id.
    #[error(
        "invalid check ID `{0}`: write `spec/name`, `case/name`, `hidden/name`, `budget/name` or `lint/name`"
    )]
    Check(String),
    /// Not a criterion id.
    #[error(
        "invalid criterion ID `{0}`: write lower-case letters, digits and `-`, as in `causal-order`"
    )]
    Criterion(String),
}

impl ExerciseId {
    /// Returns the ID as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the name by which Rust code imports the exercise's library.
    pub fn crate_name(&self) -> String {
        self.0.replace('-', "_")
    }

    /// Returns the number in an ID that consists of `ex` and two digits, such as 7 for `ex07`.
    pub fn number(&self) -> Option<u8> {
        let digits = self.0.strip_prefix("ex")?;
        if digits.len() != 2 {
            return None;
        }
        digits.parse().ok()
    }

    /// Extracts a numbered ID from a folder name such as `ex07`, `EX07-tracing` or `ex07_tracing`.
    pub fn from_folder(name: &str) -> Option<Self> {
        // The ID is `ex` and two digits.
        let (start, rest) = name.split_at_checked(4)?;
        let id: Self = start.parse().ok()?;

        let ends_there = rest.is_empty() || rest.starts_with(['-', '_', ' ', '.']);
        let is_numbered = id.number().is_some();
        (is_numbered && ends_there).then_some(id)
    }
}

impl FromStr for ExerciseId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        let lower = text.to_ascii_lowercase();
        let is_slug = lower.len() <= MAX_EXERCISE_CHARS
            && lower.starts_with(|c: char| c.is_ascii_lowercase())
            && lower
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_');

        if !is_slug {
            Err(IdError::Exercise(text.to_owned()))
        } else if RESERVED.split(' ').any(|word| word == lower) {
            Err(IdError::Reserved(lower))
        } else {
            Ok(Self(lower))
        }
    }
}

impl TryFrom<String> for ExerciseId {
    type Error = IdError;

    fn try_from(text: String) -> Result<Self, IdError> {
        text.parse()
    }
}

/// The kind of a check, which determines how it is run.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum CheckKind {
    /// A public check: a test function that runs in the submission's process.
    Spec,
    /// A run of the submission's program, whose output and status the grader compares.
    Case,
    /// A hidden check: judged outside the submission's process.
    Hidden,
    /// A performance check: relative time, growth rate or allocation count.
    Budget,
    /// A check that reads the code: clippy, rustfmt, or a list of forbidden items.
    Lint,
}

impl CheckKind {
    /// Returns whether the check is a cargo test or a case. Students get these unless they are secret.
    pub fn is_test(self) -> bool {
        matches!(self, Self::Spec | Self::Case)
    }

    /// Returns whether the check shows that code works: a cargo test, a case or a hidden check.
    pub fn is_functional(self) -> bool {
        matches!(self, Self::Spec | Self::Case | Self::Hidden)
    }

    /// Returns the part of a check ID before the slash, such as `spec`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Spec => "spec",
            Self::Case => "case",
            Self::Hidden => "hidden",
            Self::Budget => "budget",
            Self::Lint => "lint",
        }
    }
}

/// A check ID, such as `spec/test_basic_tick` or `budget/merge-time`.
#[derive(
    Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, Display,
)]
#[display("{}/{name}", kind.as_str())]
#[serde(try_from = "String", into = "String")]
pub struct CheckId {
    kind: CheckKind,
    name: String,
}

impl CheckId {
    /// Creates an ID without validating `name`.
    pub fn new(kind: CheckKind, name: impl Into<String>) -> Self {
        Self {
            kind,
            name: name.into(),
        }
    }

    /// Returns the kind of the check.
    pub fn kind(&self) -> CheckKind {
        self.kind
    }

    /// Returns the part after the slash.
    pub fn name(&self) -> &str {
        &self.name
    }
}

impl FromStr for CheckId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        let kind = match text.split_once('/') {
            Some(("spec", _)) => CheckKind::Spec,
            Some(("case", _)) => CheckKind::Case,
            Some(("hidden", _)) => CheckKind::Hidden,
            Some(("budget", _)) => CheckKind::Budget,
            Some(("lint", _)) => CheckKind::Lint,
            _ => return Err(IdError::Check(text.to_owned())),
        };
        let name = &text[kind.as_str().len() + 1..];

        // Tests have paths such as `tests::r#match::case_1`.
        let is_allowed = |c: char| c.is_alphanumeric() || "_-:#".contains(c);
        if name.is_empty() || !name.chars().all(is_allowed) {
            return Err(IdError::Check(text.to_owned()));
        }
        Ok(Self::new(kind, name))
    }
}

impl TryFrom<String> for CheckId {
    type Error = IdError;

    fn try_from(text: String) -> Result<Self, IdError> {
        text.parse()
    }
}

impl From<CheckId> for String {
    fn from(id: CheckId) -> Self {
        id.to_string()
    }
}

/// A criterion ID, such as `causal-order`.
#[derive(
    Debug,
    Clone,
    PartialEq,
    Eq,
    Hash,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    Display,
    Into,
)]
#[serde(try_from = "String", into = "String")]
pub struct CriterionId(String);

impl FromStr for CriterionId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if text.is_empty() || !text.chars().all(is_allowed) {
            Err(IdError::Criterion(text.to_owned()))
        } else {
            Ok(Self(text.to_owned()))
        }
    }
}

impl TryFrom<String> for CriterionId {
    type Error = IdError;

    fn try_from(text: String) -> Result<Self, IdError> {
        text.parse()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exercise_ids_are_slugs_that_can_name_a_crate() {
        assert_eq!(
            "Vector-Clock2".parse::<ExerciseId>().unwrap().crate_name(),
            "vector_clock2"
        );
        for text in [
            "",
            "2pc",
            "a/b",
            "a.b",
            "é",
            "match",
            "course",
            &"a".repeat(41),
        ] {
            assert!(text.parse::<ExerciseId>().is_err(), "{text}");
        }
    }

    #[test]
    fn folders_of_a_submission_are_recognised_in_every_usual_spelling() {
        for name in [
            "ex07",
            "EX07",
            "ex07_tracing",
            "EX07-tracing",
            "Ex07 tracing",
            "ex07.old",
        ] {
            assert_eq!(
                ExerciseId::from_folder(name).map(String::from).as_deref(),
                Some("ex07"),
                "{name}"
            );
        }
        for name in ["ex7", "ex071", "exercise07", "x07", "é07", "ex0é"] {
            assert_eq!(ExerciseId::from_folder(name), None, "{name}");
        }
    }

    #[test]
    fn a_check_id_round_trips_through_text() {
        for text in ["spec/tests::merge", "hidden/compare", "budget/merge-time"] {
            assert_eq!(text.parse::<CheckId>().expect("an id").to_string(), text);
        }
        for text in ["merge", "spec/", "other/x", "spec/a b", "hidden/a/b"] {
            assert!(text.parse::<CheckId>().is_err(), "{text}");
        }
    }
}
