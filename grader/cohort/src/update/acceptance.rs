//! Accepts remarks, and takes acceptances back.

use std::collections::BTreeSet;
use std::str::FromStr;

use clap::ValueEnum;

use super::Update;
use crate::class::acceptance::Acceptance;
use crate::class::setting_change::{Change, REMARKS};
use crate::outputs::summary::Summaries;
use crate::scoring::entry::{Scorer, stream};
use crate::scoring::review;
use crate::{Class, CohortError, Concern, Row, Status, Student, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;

/// The remarks of one kind, either all of them or those on one student. Written as `unread` or
/// `unread:ada`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remarks {
    concern: Concern,
    student: Option<String>,
}

/// The error that a word is no kind of remark that can be accepted.
#[derive(Debug, thiserror::Error)]
#[error(
    "write one of these kinds, and optionally `:` and a student's ID: {}",
    list_kinds()
)]
pub struct UnknownKind;

fn list_kinds() -> String {
    let kinds = Vec::from_iter(Concern::value_variants().iter().map(Concern::to_string));
    kinds.join(", ")
}

impl FromStr for Remarks {
    type Err = UnknownKind;

    fn from_str(text: &str) -> Result<Self, UnknownKind> {
        let (kind, student) = match text.split_once(':') {
            Some((kind, id)) => (kind, Some(id.to_owned())),
            None => (text, None),
        };
        let concern = <Concern as ValueEnum>::from_str(kind, true).map_err(|_| UnknownKind)?;
        Ok(Self { concern, student })
    }
}

impl From<Concern> for Remarks {
    fn from(concern: Concern) -> Self {
        let student = None;
        Self { concern, student }
    }
}

impl Remarks {
    fn includes_student(&self, id: Option<&StudentId>) -> bool {
        self.student.is_none() || self.student.as_deref() == id.map(StudentId::as_str)
    }

    fn includes(&self, acceptance: &Acceptance) -> bool {
        acceptance.concern == self.concern && self.includes_student(acceptance.student.as_ref())
    }
}

impl Class {
    /// Returns an acceptance for each of `remarks` that the class has now.
    fn find_remarks(
        &self,
        remarks: &Remarks,
        catalog: &Catalog,
    ) -> Result<BTreeSet<Acceptance>, CohortError> {
        let state = &self.state;
        let scorer = Scorer::new(self, catalog)?;
        let summaries = Summaries::new(&scorer);
        let may_have_remark = |student: &Student| {
            let summary = summaries.read(student);
            summary.is_none_or(|it| may_have_had(&it.row, remarks.concern))
        };

        let mut found = BTreeSet::new();
        for remark in review::review_class(state, catalog) {
            found.insert(state.name_acceptance(None, &remark));
        }

        stream(
            &state.students,
            |student| {
                if !remarks.includes_student(Some(&student.id)) || !may_have_remark(student) {
                    return Ok((student, Vec::new()));
                }
                let entry = scorer.mark(student)?;
                Ok((student, review::collect(&scorer, &entry)?))
            },
            |reviewed: Result<_, CohortError>| -> Result<(), CohortError> {
                let (student, own_remarks) = reviewed?;
                for remark in own_remarks {
                    found.insert(state.name_acceptance(Some(student), &remark));
                }
                Ok(())
            },
        )?;

        found.retain(|acceptance| remarks.includes(acceptance));
        Ok(found)
    }

    /// Accepts all remarks of these `kinds` in memory, and returns the acceptances that are new.
    pub(crate) fn accept_kinds(
        &mut self,
        kinds: &[Concern],
        catalog: &Catalog,
    ) -> Result<BTreeSet<Acceptance>, CohortError> {
        let mut new = BTreeSet::new();
        for &kind in kinds {
            new.extend(self.find_remarks(&kind.into(), catalog)?);
        }
        new.retain(|acceptance| self.state.accepted.insert(acceptance.clone()));
        Ok(new)
    }

    /// Accepts all remarks of these `kinds` in this copy of the class alone, for a preview.
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be scored.
    pub fn assume_accepted(
        &mut self,
        kinds: &[Concern],
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        self.accept_kinds(kinds, catalog).map(drop)
    }
}

impl Update {
    /// Accepts the `remarks` that the class has now. Call this after [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if `remarks` names an unknown student, or if the class cannot be scored.
    pub fn accept(&mut self, remarks: &Remarks, catalog: &Catalog) -> Result<(), CohortError> {
        if let Some(id) = &remarks.student {
            self.class.state.position(id, "--accept")?;
        }

        let mut found = self.class.find_remarks(remarks, catalog)?;
        if found.is_empty() {
            let text = msg!(
                "remark-nothing-to-accept",
                kind = remarks.concern.to_string()
            );
            self.note(Concern::Ignored, text);
        }
        found.retain(|acceptance| self.class.state.accepted.insert(acceptance.clone()));
        self.changes.extend(describe(&found, LISTED, ACCEPTED));
        Ok(())
    }

    /// Takes back the acceptance of `remarks`. Call this after [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if `remarks` names an unknown student.
    pub fn unaccept(&mut self, remarks: &Remarks) -> Result<(), CohortError> {
        let state = &mut self.class.state;
        if let Some(id) = &remarks.student {
            state.position(id, "--unaccept")?;
        }

        let withdrawn = state.accepted.extract_if(.., |it| remarks.includes(it));
        let changes = describe(&withdrawn.collect(), ACCEPTED, LISTED);
        self.changes.extend(changes);
        Ok(())
    }

    /// Accepts all remarks of these `kinds`, if there are any.
    pub(super) fn accept_kinds(
        &mut self,
        kinds: &[Concern],
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        let new = self.class.accept_kinds(kinds, catalog)?;
        self.changes.extend(describe(&new, LISTED, ACCEPTED));
        Ok(())
    }
}

/// Returns whether the review that gave `row` may have found a remark of this `kind`.
fn may_have_had(row: &Row<'_>, kind: Concern) -> bool {
    // A doubt takes some remarks out of the row.
    let may_lack_remarks = matches!(row.status, Status::Held | Status::Failed);
    let is_listed = row.attention.iter().any(|remark| remark.concern == kind);
    may_lack_remarks || is_listed || row.accepted.contains(&kind)
}

const LISTED: &str = "listed";
const ACCEPTED: &str = "accepted";

/// Returns a change from `old` to `new` for each student and kind among `acceptances`.
fn describe(acceptances: &BTreeSet<Acceptance>, old: &str, new: &str) -> Vec<Change> {
    let mut changes = Vec::new();
    for acceptance in acceptances {
        let key = match &acceptance.student {
            Some(id) => format!("{id} {}", acceptance.concern),
            None => acceptance.concern.to_string(),
        };
        changes.push(Change {
            source: REMARKS.to_owned(),
            key,
            old: Some(old.to_owned()),
            new: Some(new.to_owned()),
        });
    }
    changes.dedup();
    changes
}
