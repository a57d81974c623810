//! The decisions that the instructor makes on the page. They are previewed by an update, and then saved
//! for the next one.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use serde::Deserialize;

use super::Update;
use crate::class::saved_answers::SavedAnswers;
use crate::decisions::adjustments::tables::{self, Edit};
use crate::decisions::marking::RequestError;
use crate::disk::storage;
use crate::{Class, ClassState, CohortError, StudentId};

/// Edits of `adjustments.toml`, and acceptances to give or to take back.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub struct Proposal {
    edits: Vec<Edit>,
    pub(super) answers: SavedAnswers,
    /// The [`digest_work`] that the page has shown, for each student whom the decisions are about.
    seen: BTreeMap<StudentId, String>,
}

impl Proposal {
    /// Returns `text`, the contents of `adjustments.toml`, after the edits. Their times are in `zone`.
    pub(super) fn edit(&self, mut text: String, zone: &TimeZone) -> Result<String, RequestError> {
        for mut edit in self.edits.iter().cloned() {
            if let Some(new) = &mut edit.new {
                new.add_offset(zone);
            }
            text = tables::edit(&text, &edit)?;
        }
        Ok(text)
    }

    /// Fails if a student has other work in `state` than the instructor has seen. A decision is taken to
    /// be for the work that the class had when it was written.
    fn require_seen_work(&self, state: &ClassState) -> Result<(), RequestError> {
        if self
            .seen
            .iter()
            .any(|(id, it)| *it != digest_work(state, id))
        {
            return Err(RequestError::OutdatedDecision);
        }
        Ok(())
    }
}

/// Returns a digest of the attempts that the student `id` has in `state`.
pub(super) fn digest_work(state: &ClassState, id: &StudentId) -> String {
    let student = state.position(id.as_str(), "").ok();
    let attempts = student.iter().flat_map(|&it| &state.students[it].attempts);
    storage::digest_json(&Vec::from_iter(
        attempts.map(|it| state.upload_of(it).version()),
    ))
}

impl Update {
    /// Begins a preview of `class` as it would be after `proposal`.
    ///
    /// # Errors
    ///
    /// Fails if the proposal is about work that has changed since.
    pub fn begin_proposal(class: Class, proposal: Proposal) -> Result<Self, CohortError> {
        proposal.require_seen_work(&class.state)?;
        Ok(Self {
            proposal: Some(proposal),
            ..Self::begin_preview(class)
        })
    }

    /// Saves the proposal of this preview. No mark moves before the next update. Call this after
    /// [`Self::prepare`], which validates the decisions.
    ///
    /// # Errors
    ///
    /// Fails if the work or `adjustments.toml` has changed meanwhile, or if a file cannot be written.
    pub fn save_proposal(&self) -> Result<(), CohortError> {
        let Some(proposal) = &self.proposal else {
            return Ok(());
        };
        let dir = &self.class.dir;
        proposal.require_seen_work(&Class::open(dir)?.state)?;

        if !proposal.edits.is_empty() {
            tables::replace_file(
                dir,
                &self.adjustments_on_disk,
                &self.class.state.adjustments,
            )?;
        }
        proposal.answers.save(dir)
    }
}
