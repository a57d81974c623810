//! The hand marks of a class: the entries of the markers' files, with the rules that give points.

use super::deductions::Deductions;
use super::standing::Standing;
use super::tally::Rules;
use crate::class::marker_files::MarkerFiles;
use crate::class::marker_files::entry::History;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::{Class, CohortError, Student};
use moulinette_course::catalog::Catalog;

/// All hand marks of a class.
pub(crate) struct Store<'a> {
    class: &'a Class,
    files: &'a MarkerFiles,
    pub(super) rules: Rules,
}

impl<'a> Store<'a> {
    /// Returns the hand marks in these `files`, which may be newer than the last run on `class`.
    pub(crate) fn new(class: &'a Class, catalog: &Catalog, files: &'a MarkerFiles) -> Self {
        let criteria = ManualCriterion::list(catalog, class.state.language);
        let history = files.deduction_history();
        let rules = Rules {
            deductions: Deductions::new(history, &criteria, class.state.language),
            criteria,
        };
        Self {
            class,
            files,
            rules,
        }
    }

    /// Returns whether any criterion is marked by hand.
    pub(crate) fn has_criteria(&self) -> bool {
        !self.rules.criteria.is_empty()
    }

    /// Returns all markers' entries that count for `student`.
    pub(crate) fn history(&self, student: &Student) -> History {
        self.files.history(student)
    }

    /// Sorts `history`, all markers' entries about `student`, by the work that the entries are on.
    /// `version` is the [version](crate::uploads::work) of the upload that is to be marked.
    pub(crate) fn standing<'h>(
        &'h self,
        student: &Student,
        history: &'h History,
        version: &str,
    ) -> Result<Standing<'h>, CohortError> {
        Standing::new(self.class, &self.rules, student, history, version)
    }
}
