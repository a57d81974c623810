//! The one store of hand marks: the entries of the markers' files, and those of the sheet.

use std::sync::Arc;

use super::deductions::Deductions;
use super::standing::Standing;
use super::tally::Rules;
use crate::class::marker_files::MarkerFiles;
use crate::class::marker_files::entry::History;
use crate::decisions::hand_sheet::HandSheet;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::{Class, CohortError, Student};
use moulinette_course::catalog::Catalog;

/// All hand marks of a class. The sheet `hand-marks.csv` is one of the markers.
pub(crate) struct Store<'a> {
    class: &'a Class,
    files: &'a MarkerFiles,
    pub(crate) sheet: Arc<HandSheet>,
    pub(super) rules: Rules,
}

impl<'a> Store<'a> {
    /// Returns the hand marks that the state of `class` holds. Fails if the sheet is invalid.
    pub(crate) fn of(class: &'a Class, catalog: &Catalog) -> Result<Self, CohortError> {
        let sheet = Arc::new(HandSheet::of(class, catalog)?);
        Ok(Self::new(class, catalog, &class.state.marks_files, sheet))
    }

    /// Returns the hand marks in these `files` and this `sheet`, which may be newer than the last
    /// run on `class`.
    pub(super) fn new(
        class: &'a Class,
        catalog: &Catalog,
        files: &'a MarkerFiles,
        sheet: Arc<HandSheet>,
    ) -> Self {
        let criteria = ManualCriterion::list(catalog);
        let history = files.deduction_history();
        let rules = Rules {
            deductions: Deductions::new(history, &criteria, class.state.language),
            criteria,
        };
        Self {
            class,
            files,
            sheet,
            rules,
        }
    }

    /// Returns all markers' entries that count for `student`.
    pub(crate) fn history(&self, student: &Student) -> History {
        let of_sheet = self.sheet.history(&self.class.state, student);
        self.add_marker_files(of_sheet, student)
    }

    /// Returns the entries that `student` shares with their team. An edit on the marking page is
    /// for the whole team, so it must neither copy nor set aside the sheet's row for one member.
    pub(super) fn team_history(&self, student: &Student) -> History {
        let of_sheet = self.sheet.team_history(&self.class.state, student);
        self.add_marker_files(of_sheet, student)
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

    fn add_marker_files(&self, mut history: History, student: &Student) -> History {
        let of_files = self.files.history(student);
        history.entries.extend(of_files.entries);
        history.problems.extend(of_files.problems);
        history
    }
}
