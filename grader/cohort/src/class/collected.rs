//! A class's record of the collections of its students' repositories.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{Attempt, ClassState, Student};
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::rules::Reference;

/// How far the repositories of one student were collected. The record has no time of a collection, so
/// a collection that finds nothing new changes no state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Collected {
    /// The settings with which commits were selected.
    pub(crate) scope: Scope,
    /// The period in which the last successful collection took place.
    pub(crate) period: Period,
    /// The number of collections that the commits were selected from.
    #[serde(default)]
    pub(crate) examined_count: usize,
    /// The commits that may count for the student, or that another branch or tag has.
    #[serde(default)]
    pub(crate) selected: Vec<Selected>,
    /// The addresses that the student had earlier, oldest first, each with the hash of the last work
    /// that was collected from it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) former: Vec<(String, String)>,
    /// Whether the repositories have the last work of the latest of those addresses.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_moved: bool,
    /// The reasons why a repository was not collected.
    pub(crate) failures: Vec<Message>,
    /// The reasons why a commit cannot be read.
    pub(crate) unreadable: Vec<Message>,
}

/// One commit, as it stands for one student. Teammates share its upload, but may have other due dates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Selected {
    /// The index of the upload in the class.
    pub(crate) upload: usize,
    /// Of the commits on time from one repository, only those with the highest rank can count.
    pub(crate) rank: Rank,
    /// The time of the push, as far as the collections and the commit's date tell.
    pub(crate) time: Timestamp,
    /// The time of the collection that found the push.
    pub(crate) found_at: Timestamp,
}

/// The place of the collection that found a commit, and the commit's place among those that it found.
pub(crate) type Rank = (usize, usize);

/// The settings that decide which commits of a student become attempts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Scope {
    pub(crate) addresses: BTreeSet<String>,
    pub(crate) exercises: Vec<ExerciseId>,
    pub(crate) due: Option<Timestamp>,
    /// The branch or the tag that counts.
    #[serde(default)]
    pub(crate) reference: Reference,
    /// The minutes of grace, and the time after which work earns nothing.
    #[serde(default)]
    pub(crate) late_period: (u64, Option<Timestamp>),
    /// Whether the course trusts the dates of commits.
    #[serde(default)]
    pub(crate) trusts_dates: bool,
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

impl Collected {
    /// Returns whether the commits were selected like the `earlier` ones, from the same repositories or
    /// from those that these have moved to.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        let mut scope = self.scope.clone();
        if self.has_moved {
            scope.addresses.clone_from(&earlier.scope.addresses);
        }
        scope == earlier.scope && (self.scope == scope || self.former != earlier.former)
    }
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

    /// Returns how the commit of `attempt` stands for `student`, if it was selected for the student.
    pub(crate) fn find_selected(&self, student: &Student, attempt: &Attempt) -> Option<&Selected> {
        let selected = &self.collected.get(&student.id)?.selected;
        selected.iter().find(|it| it.upload == attempt.upload)
    }

    /// Gives the collected attempts of `student` their times. Sets aside the attempts from other
    /// branches, and the commits that were not selected for the student.
    pub(super) fn apply_selection(&self, student: &mut Student) {
        for index in 0..student.attempts.len() {
            let selected = self.find_selected(student, &student.attempts[index]);
            let attempt = &mut student.attempts[index];
            let upload = self.upload_of(attempt);

            attempt.is_aside = upload.found.branch.is_some();
            match selected {
                Some(selected) => attempt.submitted_at = Some(selected.time),
                None if upload.commit().is_some() => {
                    attempt.is_aside = true;
                    attempt.is_withdrawn = true;
                }
                None => {}
            }
        }
    }

    /// Returns the period in which the repositories of `student` were last collected, if the class
    /// collects any for the student.
    pub(crate) fn period_of(&self, student: &Student) -> Option<Period> {
        self.collected.get(&student.id).map(|it| it.period)
    }
}
