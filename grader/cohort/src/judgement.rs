//! The work that each human decision was made for.
//!
//! Points, comments, adjustments and choices of an attempt are all decisions. When one first
//! appears, the class records a [`Judgement`] from the [`View`] that its author had. The decision
//! then applies only to that work. For any other it waits, and the student is listed.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Class, ClassState, CohortError, Student, work};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

mod view;

pub(super) use view::View;

/// Stands for the key of an upload where a student has none.
pub(super) const NO_UPLOAD: &str = "none";

/// The judgements of a class, by the name of their decision, such as `ada ex00/design 12`. A name
/// includes the value, so that other points are another decision.
pub(super) type Judgements = BTreeMap<String, Judgement>;

/// The circumstances of one decision: who made it, on which work, and out of how many points.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Judgement {
    /// The person who made it, or else the file that it came from.
    pub author: String,
    /// The keys of the uploads that it is for. Empty if that is not known.
    pub uploads: Vec<String>,
    /// The number by which the author named the upload, if they did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<usize>,
    /// For points and adjustments, the full mark that the author had in mind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maximum: Option<Points>,
    /// Whether its row has a mistake. The points that replace it are then a correction.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_mistake: bool,
}

impl Judgement {
    /// Returns a judgement of the upload with this `key`.
    pub fn of(author: &str, key: &str) -> Self {
        Self {
            author: author.to_owned(),
            uploads: vec![key.to_owned()],
            ..Self::default()
        }
    }

    /// Returns whether the upload with this `key` is work that was judged: it has the same files
    /// for `exercise`, or else for all exercises of the class.
    pub fn covers(
        &self,
        class: &Class,
        exercise: Option<&ExerciseId>,
        key: &str,
    ) -> Result<bool, CohortError> {
        if self.uploads.iter().any(|judged| judged == key) {
            return Ok(true);
        }
        for judged in &self.uploads {
            if work::is_same(class, exercise, judged, key)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

impl ClassState {
    /// Returns the key of the student's attempt `number`, which the decision `name` is for.
    ///
    /// Returns `None` if that number does not stand for the upload that the author meant, as after
    /// a move to another team, or if there was no such attempt then.
    pub(super) fn named_upload(
        &self,
        name: &str,
        student: &Student,
        number: usize,
    ) -> Option<&str> {
        let upload = self.upload_of(student.attempts.get(number - 1)?);
        let is_meant = match self.judgements.get(&numbered(name, number)) {
            Some(judgement) => judgement.uploads.iter().any(|key| upload.has_key(key)),
            None => true,
        };
        is_meant.then_some(&upload.key)
    }
}

/// Collects the judgements of the decisions that a class has now.
pub(super) struct Recorder<'a> {
    earlier: &'a Judgements,
    pub current: Judgements,
}

impl<'a> Recorder<'a> {
    pub fn new(earlier: &'a Judgements) -> Self {
        Self {
            earlier,
            current: Judgements::new(),
        }
    }

    /// Returns the judgement that the decision `name` had before this run.
    pub fn earlier(&self, name: &str) -> Option<&'a Judgement> {
        self.earlier.get(name)
    }

    /// Returns the key of the upload that the decision `name` called attempt `number` before this run.
    pub fn earlier_upload(&self, name: &str, number: usize) -> Option<&'a str> {
        let judgement = self.earlier(&numbered(name, number))?;
        judgement.uploads.first().map(String::as_str)
    }

    /// Records the decision `name`. It gets the judgement `new`, unless it has one already.
    pub fn record(&mut self, name: String, new: Judgement) -> &mut Judgement {
        let judgement = self.earlier(&name).cloned().unwrap_or(new);
        self.current.entry(name).or_insert(judgement)
    }

    /// Records that the decision `name` calls the upload with this `key` attempt `number`. With
    /// [`NO_UPLOAD`], the number passes to no later upload.
    pub fn record_number(&mut self, name: &str, author: &str, number: usize, key: &str) {
        let name = numbered(name, number);
        let judgement = Judgement {
            attempt: Some(number),
            ..Judgement::of(author, key)
        };
        self.record(name, judgement);
    }

    /// Returns the judgements to keep.
    ///
    /// Those of withdrawn decisions stay, because an old copy of a file can bring them back. The
    /// number of an attempt does not, so that it can be given again for another upload.
    pub fn finish(self) -> Judgements {
        let mut judgements = self.earlier.clone();
        judgements.retain(|_, judgement| judgement.attempt.is_none());
        judgements.extend(self.current);
        judgements
    }
}

/// Returns the name under which the number in the decision `name` is recorded.
pub(super) fn numbered(name: &str, number: usize) -> String {
    format!("{name}, attempt {number}")
}
