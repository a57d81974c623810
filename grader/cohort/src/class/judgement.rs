//! Remembers which work each decision in the instructor's files was made for.
//!
//! A *decision* is an adjustment or a choice in `adjustments.toml`. That file does not say which
//! work its author had read. So when a decision first appears, the class records a [`Judgement`]
//! that says so. The decision then applies only to that work.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use moulinette_model::points::Points;

/// The judgements of a class, by the name of their decision, such as `ada ex00 +5`. A name
/// includes the value, so changing the points makes a new decision.
pub(crate) type Judgements = BTreeMap<String, Judgement>;

/// The record of which work one decision is for, and which maximum its points are out of.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Judgement {
    /// The [versions](crate::uploads::work) of the uploads that the decision is for. The list is
    /// empty if the work is not known.
    #[serde(rename = "uploads")]
    pub(crate) versions: Vec<String>,
    /// The attempt number that the decision names. It is set only in an additional judgement, whose
    /// `versions` record which upload had that number. `None` in the decision's main judgement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) attempt: Option<usize>,
    /// The course's scale, if the decision is an adjustment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) maximum: Option<Points>,
}

/// Collects the judgements of the decisions that `adjustments.toml` has in this run.
pub(crate) struct Recorder<'a> {
    /// The judgements before this run.
    earlier: &'a Judgements,
    current: Judgements,
}

impl<'a> Recorder<'a> {
    pub(crate) fn new(earlier: &'a Judgements) -> Self {
        Self {
            earlier,
            current: Judgements::new(),
        }
    }

    /// Returns the judgement that the decision `name` had before this run.
    pub(crate) fn earlier(&self, name: &str) -> Option<&'a Judgement> {
        self.earlier.get(name)
    }

    /// Records the decision `name`, and returns its judgement. A decision that the class has seen
    /// before keeps its judgement. A new decision is for these `versions`, out of `maximum`.
    pub(crate) fn record(
        &mut self,
        name: String,
        versions: Vec<String>,
        maximum: Option<Points>,
    ) -> &mut Judgement {
        let judgement = match self.earlier(&name) {
            Some(earlier) => earlier.clone(),
            None => Judgement {
                versions,
                maximum,
                attempt: None,
            },
        };
        self.current.entry(name).or_insert(judgement)
    }

    /// Records which upload is meant when the decision `name` refers to attempt `number`.
    /// `versions` identify the work of that upload.
    ///
    /// The decision keeps referring to that work even if the attempts are renumbered, for example
    /// when the student moves to another team.
    pub(crate) fn record_attempt(&mut self, name: &str, number: usize, versions: Vec<String>) {
        let judgement = self.record(with_attempt(name, Some(number)), versions, None);
        judgement.attempt = Some(number);
    }

    /// Returns all judgements that the class keeps after this run.
    ///
    /// The judgement of a deleted decision is kept, because an old copy of the file can bring the
    /// decision back. The meaning of a deleted attempt number is forgotten, so that the instructor
    /// can write the number again for another upload.
    pub(crate) fn finish(self) -> Judgements {
        let mut judgements = self.earlier.clone();
        judgements.retain(|_, judgement| judgement.attempt.is_none());
        judgements.extend(self.current);
        judgements
    }
}

/// Returns the key in [`Judgements`] for the decision `name`. If the decision names an `attempt`,
/// the key ends with that number, as in `ada ex00 +5, attempt 2`.
pub(crate) fn with_attempt(name: &str, attempt: Option<usize>) -> String {
    match attempt {
        Some(number) => format!("{name}, attempt {number}"),
        None => name.to_owned(),
    }
}
