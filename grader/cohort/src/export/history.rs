//! Remembers the grades that were exported, to tell them from those that a teacher gave in the LMS.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::Dispute;
use crate::storage::{self, Format, Remedy};
use crate::{CohortError, sheet};

/// The exports of one class or term to one LMS.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct History {
    format: Format,
    /// By [`Shown::key`].
    lines: BTreeMap<String, Record>,
}

/// A student's grade as a downloaded sheet shows it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Shown {
    /// The LMS's number of the student in this assignment.
    #[serde(skip)]
    pub key: String,
    /// The text of the cell.
    pub grade: String,
    /// The last changes to the grade and to the work. Only Moodle gives them.
    pub graded_at: Option<Timestamp>,
    pub submitted_at: Option<Timestamp>,
    /// Whether the last change to the work was that Moodle opened a new attempt.
    pub is_reopened: bool,
    /// The group whose work it is, or empty.
    pub group: String,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Record {
    /// The newest line that a sheet has shown.
    seen: Option<Shown>,
    /// Whether its grade came from us.
    is_ours: bool,
    /// The grades that were exported and have not been seen in the LMS yet, oldest first.
    sent: Vec<f64>,
    /// Present while its grade keeps ours out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    dispute: Option<Dispute>,
}

/// The relation of a sheet's grade to the earlier exports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// There is none, or it came from us.
    Replaceable,
    /// Somebody else gave it.
    Foreign,
    /// A sheet that was given before showed a later one.
    Outdated,
}

impl Shown {
    pub fn number(&self) -> Option<f64> {
        sheet::number(&self.grade)
    }

    pub fn equals(&self, grade: f64) -> bool {
        self.number() == Some(grade)
    }

    /// Returns whether the LMS would show `grade` like this. It may be set to fewer decimals.
    fn may_stand_for(&self, grade: f64) -> bool {
        let tolerance = match self.grade.rsplit_once(['.', ',']) {
            None => 0.5,
            Some((_, decimals)) if decimals.len() == 1 => 0.05,
            Some(_) => 0.0,
        };
        self.number()
            .is_some_and(|shown| (shown - grade).abs() <= tolerance + 1e-9)
    }

    /// Returns whether `other` comes from a later download. A new attempt has no grade yet.
    fn is_older_than(&self, other: &Self) -> bool {
        let precedes_grade =
            self.graded_at < other.graded_at && self.submitted_at <= other.submitted_at;

        // A student who changes groups gets the time of the new group's work, which may be earlier.
        let precedes_reopening = other.is_reopened
            && self.group == other.group
            && self.submitted_at < other.submitted_at;
        precedes_grade || precedes_reopening
    }
}

impl History {
    /// Reads the history of the export `file` in `dir`, or returns `None` if there is none.
    pub(super) fn read(dir: &Path, file: &str) -> Result<Option<Self>, CohortError> {
        let path = dir.join(Self::name(file));
        Ok(storage::read_json(&path, Remedy::ForgetExports)?)
    }

    /// Stores this as the history of the export `file` in `dir`.
    pub fn save(&self, dir: &Path, file: &str) -> io::Result<()> {
        storage::write(&dir.join(Self::name(file)), &serde_json::to_vec(self)?)
    }

    fn name(file: &str) -> String {
        format!(".{file}.json")
    }

    pub(super) fn standing(&self, shown: &Shown) -> Standing {
        let record = self.lines.get(&shown.key);
        let seen = record.and_then(|record| record.seen.as_ref());
        if seen.is_some_and(|seen| shown.is_older_than(seen)) {
            return Standing::Outdated;
        }

        let is_ours = record.is_some_and(|record| record.accounts_for(shown));
        if shown.number().is_none() || is_ours {
            Standing::Replaceable
        } else {
            Standing::Foreign
        }
    }

    /// Returns the last grade that was exported for a line, unless the LMS has shown it since.
    pub(super) fn unconfirmed(&self, shown: &Shown) -> Option<f64> {
        self.lines.get(&shown.key)?.sent.last().copied()
    }

    /// Records a line of a sheet. `grade` is our grade for it, if it may be exported.
    pub(super) fn observe(&mut self, shown: &Shown, grade: Option<f64>) {
        if self.standing(shown) == Standing::Outdated {
            return;
        }
        let record = self.lines.entry(shown.key.clone()).or_default();

        // A grade that agrees with ours follows the mark from now on, whoever entered it.
        let agrees = grade.is_some_and(|grade| shown.equals(grade));
        record.is_ours = agrees || record.accounts_for(shown);
        record.seen = Some(shown.clone());
        record
            .dispute
            .take_if(|dispute| grade.is_some() || !shown.equals(dispute.grade));

        // If a grade that is older than an imported one comes back, a teacher has chosen it.
        if let Some(imported) = record
            .sent
            .iter()
            .rposition(|&sent| shown.may_stand_for(sent))
        {
            record.sent.drain(..=imported);
        }
        if let Some(grade) = grade
            && !agrees
        {
            self.add(&shown.key, grade);
        }
    }

    /// Records that the grade in `shown` keeps ours out.
    pub(super) fn add_dispute(&mut self, shown: &Shown, dispute: Dispute) {
        self.lines.entry(shown.key.clone()).or_default().dispute = Some(dispute);
    }

    pub(super) fn into_disputes(self) -> impl Iterator<Item = Dispute> {
        self.lines.into_values().filter_map(|record| record.dispute)
    }

    /// Returns the grade that an earlier sheet had for the same work, if `shown` has none.
    pub(super) fn cleared(&self, shown: &Shown) -> Option<f64> {
        let seen = self.lines.get(&shown.key)?.seen.as_ref()?;
        let is_cleared = shown.number().is_none() && seen.submitted_at == shown.submitted_at;
        seen.number().filter(|_| is_cleared)
    }

    /// Records that `grade` is exported for the line `key`.
    pub(super) fn add(&mut self, key: &str, grade: f64) {
        let sent = &mut self.lines.entry(key.to_owned()).or_default().sent;
        if sent.last() != Some(&grade) {
            sent.push(grade);
        }
    }
}

impl Record {
    /// Returns whether the grade in `shown` came from us.
    fn accounts_for(&self, shown: &Shown) -> bool {
        if self.sent.iter().any(|&sent| shown.may_stand_for(sent)) {
            return true;
        }
        let Some(seen) = &self.seen else {
            return false;
        };

        // A comment also changes the time. But after a later export, a new time with the old grade
        // may mean that a teacher took that export back.
        let may_be_restored = !self.sent.is_empty() && seen.graded_at != shown.graded_at;
        self.is_ours && seen.number() == shown.number() && !may_be_restored
    }
}
