//! Chooses the student whom "Next unmarked" opens.
//!
//! The server chooses, because only the server knows the latest marks, and whom the other markers
//! have open.

use std::collections::HashSet;

use serde::Deserialize;

use crate::roster::Keys;
use moulinette_cohort::CohortError;
use moulinette_cohort::decisions::marking::{MarkersByStudent, Marking, Stage};

/// A page's request for the next student to mark. Students are named by their keys.
#[derive(Deserialize)]
pub(crate) struct Search {
    /// The student whom the marker is leaving, and who is therefore never chosen.
    after: Option<String>,
    /// The students in the order in which the marker wants them.
    order: Vec<String>,
    /// The name of the only criterion that the marker marks, or `None` for all criteria.
    criterion: Option<String>,
}

/// The result of a [`Search`].
#[derive(Default)]
pub(crate) struct Choice {
    /// The first student who needs marking, and whom no other marker has open.
    pub(crate) student: Option<String>,
    /// The number of students who need marking, but were skipped because they are open.
    pub(crate) skipped: usize,
}

impl Search {
    /// Chooses a student. `others` has the students whom other markers have open.
    pub(crate) fn run(
        &self,
        marking: &Marking,
        keys: &Keys,
        others: &MarkersByStudent,
    ) -> Result<Choice, CohortError> {
        let mut choice = Choice::default();
        for key in self.list_candidates(keys) {
            if !self.needs_marking(marking, keys, key)? {
                continue;
            }
            if others.contains_key(key) {
                choice.skipped += 1;
                continue;
            }
            choice.student = Some(key.to_owned());
            break;
        }
        Ok(choice)
    }

    /// Returns the keys to try. The class may have gained or lost students since the page read the
    /// list. New students come last.
    fn list_candidates<'a>(&'a self, keys: &'a Keys) -> Vec<&'a str> {
        let mut candidates = Vec::from_iter(self.order.iter().map(String::as_str));
        candidates.extend(keys.sorted());

        let mut seen: HashSet<&str> = self.after.as_deref().into_iter().collect();
        candidates.retain(|&key| keys.members(key).is_ok() && seen.insert(key));
        candidates
    }

    /// Returns whether the student or team with `key` needs a marker. In a class without manual
    /// criteria, markers only comment, so every student does who is not excused.
    fn needs_marking(
        &self,
        marking: &Marking,
        keys: &Keys,
        key: &str,
    ) -> Result<bool, CohortError> {
        for member in keys.members(key)? {
            if marking.is_excused(member) {
                continue;
            }
            if marking.criteria().is_empty() {
                return Ok(true);
            }

            let marks = marking.marks(member)?;
            if !marks.earlier.is_empty() {
                return Ok(true);
            }
            for (name, criterion) in &marks.criteria {
                let is_wanted = self.criterion.as_ref().is_none_or(|only| only == name);
                if is_wanted && !matches!(criterion.stage, Stage::Marked | Stage::Missing) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
