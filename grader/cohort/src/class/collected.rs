//! A class's record of the collections of its students' repositories.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{ClassState, Student};
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;

/// How far the repositories of one student were collected. The record has no time of a collection, so
/// a collection that finds nothing new changes no state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Collected {
    /// The settings with which commits were selected.
    pub(crate) scope: Scope,
    /// The period in which the last successful collection took place.
    pub(crate) period: Period,
    /// The hashes of the commits that were looked at: the last on time, and the newest.
    pub(crate) examined: Vec<String>,
    /// The reasons why a repository was not collected.
    pub(crate) failures: Vec<Message>,
    /// The reasons why a commit cannot be read.
    pub(crate) unreadable: Vec<Message>,
}

/// The settings that decide which commits of a student become attempts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Scope {
    pub(crate) addresses: BTreeSet<String>,
    pub(crate) exercises: Vec<ExerciseId>,
    pub(crate) due: Option<Timestamp>,
}

/// A time, relative to a student's due date.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Period {
    /// A push would be on time.
    #[default]
    OnTime,
    /// A push could still earn points. An assignment without a due date has only this period.
    Open,
    /// A push would earn nothing.
    Closed,
}

impl ClassState {
    /// Returns whether a run without a download collects repositories: the class has done so before,
    /// or has addresses and no work yet.
    pub fn takes_repositories(&self) -> bool {
        self.has_collected() || (self.uploads.is_empty() && !self.list_repositories().is_empty())
    }

    /// Returns whether the class takes work from repositories.
    pub fn has_collected(&self) -> bool {
        !self.collected.is_empty()
    }

    /// Returns whether `student` has an attempt that was collected from a repository.
    pub(crate) fn has_commits(&self, student: &Student) -> bool {
        let mut attempts = student.attempts.iter();
        attempts.any(|attempt| self.upload_of(attempt).commit().is_some())
    }

    /// Returns the period in which the repositories of `student` were last collected, if the class
    /// collects any for the student.
    pub(crate) fn period_of(&self, student: &Student) -> Option<Period> {
        self.collected.get(&student.id).map(|it| it.period)
    }
}
