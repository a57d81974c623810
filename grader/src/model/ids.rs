//! Validated IDs of exercises, checks and criteria.

use std::str::FromStr;

use derive_more::{Display, Into};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An exercise ID, `ex00` to `ex99`.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, Display, Into)]
#[serde(try_from = "String", into = "String")]
pub struct ExerciseId(String);

/// A malformed ID.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdError {
    /// Not an exercise id.
    #[error("invalid exercise ID `{0}`: write `ex` and two digits, as in `ex07`")]
    Exercise(String),
    /// Not a check id.
    #[error("invalid check ID `{0}`: write `spec/name`, `hidden/name` or `budget/name`")]
    Check(String),
    /// Not a criterion id.
    #[error("invalid criterion ID `{0}`: write lower-case letters, digits and `-`, as in `causal-order`")]
    Criterion(String),
}

impl ExerciseId {
    /// The id as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Extracts the ID from a folder name such as `ex07`, `EX07-tracing` or `ex07_tracing`.
    pub fn from_folder(name: &str) -> Option<Self> {
        let lower = name.to_ascii_lowercase();
        let id = lower.get(..4)?.parse().ok()?;
        match lower.as_bytes().get(4) {
            None | Some(b'-' | b'_' | b' ' | b'.') => Some(id),
            Some(_) => None,
        }
    }
}

impl FromStr for ExerciseId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        let lower = text.to_ascii_lowercase();
        match lower.as_bytes() {
            [b'e', b'x', tens, ones] if tens.is_ascii_digit() && ones.is_ascii_digit() => Ok(Self(lower)),
            _ => Err(IdError::Exercise(text.to_owned())),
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
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum CheckKind {
    /// A public check: a test function that runs in the submission's process.
    Spec,
    /// A hidden check: judged outside the submission's process.
    Hidden,
    /// A performance check: relative time, growth rate or allocation count.
    Budget,
}

impl CheckKind {
    /// The part of a check id before the slash.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Spec => "spec",
            Self::Hidden => "hidden",
            Self::Budget => "budget",
        }
    }
}

/// A check ID, such as `spec/test_basic_tick` or `budget/merge-time`.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, Display)]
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
            Some(("hidden", _)) => CheckKind::Hidden,
            Some(("budget", _)) => CheckKind::Budget,
            _ => return Err(IdError::Check(text.to_owned())),
        };
        let name = &text[kind.as_str().len() + 1..];
        let plain = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
        if name.is_empty() || !name.chars().all(plain) {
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
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, Display, Into)]
#[serde(try_from = "String", into = "String")]
pub struct CriterionId(String);

impl FromStr for CriterionId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if text.is_empty() || !text.chars().all(plain) {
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
        for text in ["spec/test_merge", "hidden/compare", "budget/merge-time"] {
            assert_eq!(text.parse::<CheckId>().expect("an id").to_string(), text);
        }
        for text in ["merge", "spec/", "other/x", "spec/a b", "hidden/a/b"] {
            assert!(text.parse::<CheckId>().is_err(), "{text}");
        }
    }
}
