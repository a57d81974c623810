//! Accepts remarks, and takes acceptances back.

use std::collections::BTreeSet;
use std::str::FromStr;

use clap::ValueEnum;

use super::Update;
use crate::class::acceptance::Acceptance;
use crate::class::saved_answers::SavedAnswers;
use crate::class::setting_change::{Change, REMARKS};
use crate::disk::layout::ADJUSTMENTS;
use crate::outputs::summary::Summaries;
use crate::scoring::entry::{Scorer, stream};
use crate::scoring::review;
use crate::{Class, CohortError, RemarkKind, Row, Status, Student, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;

/// The remarks of one kind, either all of them or those on some students. Written as `unread`,
/// `unread:ada` or `unread:ada,bob`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemarkFilter {
    concern: RemarkKind,
    /// The students' IDs, or none for all students.
    students: Vec<String>,
}

/// The error that a word is no kind of remark that can be accepted.
#[derive(Debug, thiserror::Error)]
#[error(
    "write one of these kinds, and optionally `:` and a student's ID: {}",
    list_kinds()
)]
pub struct UnknownKind;

fn list_kinds() -> String {
    let kinds = Vec::from_iter(
        RemarkKind::value_variants()
            .iter()
            .map(RemarkKind::to_string),
    );
    kinds.join(", ")
}

impl FromStr for RemarkFilter {
    type Err = UnknownKind;

    fn from_str(text: &str) -> Result<Self, UnknownKind> {
        let (kind, students) = match text.split_once(':') {
            Some((kind, ids)) => (kind, ids.split(',').map(str::to_owned).collect()),
            None => (text, Vec::new()),
        };
        let concern = <RemarkKind as ValueEnum>::from_str(kind, true).map_err(|_| UnknownKind)?;
        Ok(Self { concern, students })
    }
}

impl From<RemarkKind> for RemarkFilter {
    fn from(concern: RemarkKind) -> Self {
        let students = Vec::new();
        Self { concern, students }
    }
}

impl RemarkFilter {
    fn includes_student(&self, id: Option<&StudentId>) -> bool {
        let is_named = |id: &StudentId| self.students.iter().any(|it| it == id.as_str());
        self.students.is_empty() || id.is_some_and(is_named)
    }

    fn includes(&self, acceptance: &Acceptance) -> bool {
        acceptance.concern == self.concern && self.includes_student(acceptance.student.as_ref())
    }
}

impl Class {
    /// Returns an acceptance for each of `remarks` that the class has now.
    fn find_remarks(
        &self,
        remarks: &RemarkFilter,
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
                for finding in own_remarks {
                    found.insert(state.name_acceptance(Some(student), &finding.remark));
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
        kinds: &[RemarkKind],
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
        kinds: &[RemarkKind],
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
    pub fn accept(&mut self, remarks: &RemarkFilter, catalog: &Catalog) -> Result<(), CohortError> {
        for id in &remarks.students {
            self.class.state.position(id, "--accept")?;
        }

        let mut found = self.class.find_remarks(remarks, catalog)?;

        // A new `[[choice]]` or adjustment may have answered the question.
        let has_new_decision = self.changes.iter().any(|it| it.source == ADJUSTMENTS);
        if found.is_empty() && !has_new_decision {
            let text = msg!(
                "remark-nothing-to-accept",
                kind = remarks.concern.to_string()
            );
            self.note(RemarkKind::Ignored, text);
        }

        // The true time of one commit can raise a question about its parent, which nobody has seen yet.
        if remarks.concern == RemarkKind::Unverified {
            let mut answered = Vec::from_iter(&self.class.state.students);
            answered.retain(|student| {
                let mut edits = self.changes.iter().filter(|it| it.source == ADJUSTMENTS);
                student.attempts.iter().any(|it| it.has_chosen_time)
                    && edits.any(|it| it.concerns(student))
            });
            found.retain(|it| {
                answered
                    .iter()
                    .all(|student| it.student.as_ref() != Some(&student.id))
            });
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
    pub fn unaccept(&mut self, remarks: &RemarkFilter) -> Result<(), CohortError> {
        let state = &mut self.class.state;
        for id in &remarks.students {
            state.position(id, "--unaccept")?;
        }

        let withdrawn = state.accepted.extract_if(.., |it| remarks.includes(it));
        let changes = describe(&withdrawn.collect(), ACCEPTED, LISTED);
        self.changes.extend(changes);
        Ok(())
    }

    /// Takes over the answers that were saved on the page, and those of the proposal.
    pub(super) fn read_saved_answers(&mut self) -> Result<(), CohortError> {
        if self.is_restoring() {
            return Ok(());
        }

        self.answers = SavedAnswers::read(&self.class.dir)?;
        if let Some(proposal) = &self.proposal {
            self.answers.extend(&proposal.answers);
        }

        let accepted = &mut self.class.state.accepted;
        let new = self.answers.apply_to(accepted);
        self.changes
            .extend(describe(&(&new - accepted), LISTED, ACCEPTED));
        self.changes
            .extend(describe(&(&*accepted - &new), ACCEPTED, LISTED));
        *accepted = new;
        Ok(())
    }

    /// Accepts all remarks of these `kinds`, if there are any.
    pub(super) fn accept_kinds(
        &mut self,
        kinds: &[RemarkKind],
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        let new = self.class.accept_kinds(kinds, catalog)?;
        self.changes.extend(describe(&new, LISTED, ACCEPTED));
        Ok(())
    }
}

/// Returns whether the review that gave `row` may have found a remark of this `kind`.
fn may_have_had(row: &Row<'_>, kind: RemarkKind) -> bool {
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
