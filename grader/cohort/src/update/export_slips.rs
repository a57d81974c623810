//! Stops an export that would give the LMS other grades than the instructor expects.

use super::Update;
use super::error::UpdateError;
use crate::decisions::adjustments;
use crate::disk::ledger::Ledger;
use crate::disk::sheet::{self, Sheet};
use crate::disk::storage;
use crate::export::Review;
use crate::outputs::GRADES;
use crate::uploads::roster::count_headings;
use crate::{CohortError, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::points::Points;

impl Update {
    /// Fails without `--confirm` if the export of `review` would fill in the column of another
    /// assignment, or would pass over a mark that was typed into `grades.csv`.
    pub(super) fn refuse_export_slips(
        &self,
        review: &Review,
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        let has_export = review.worksheet.is_some() || review.gradebook.is_some();
        if self.confirmed || !has_export {
            return Ok(());
        }

        if let Some(gradebook) = &review.gradebook
            && let Some(assignment) = &self.class.state.assignment
            && let Some((chosen, other)) = gradebook.find_better_column(assignment)
        {
            let (chosen, other) = (chosen.to_owned(), other.to_owned());
            return Err(UpdateError::OtherColumn { chosen, other }.into());
        }

        match self.find_typed_mark(catalog)? {
            Some(student) => Err(UpdateError::TypedMark { student }.into()),
            None => Ok(()),
        }
    }

    /// Returns a student whose mark was edited in `grades.csv`, and who has no adjustment.
    fn find_typed_mark(&self, catalog: &Catalog) -> Result<Option<StudentId>, CohortError> {
        let dir = &self.class.dir;
        let bytes = storage::read(&dir.join(GRADES))?.unwrap_or_default();
        if Ledger::read(dir).is_unedited(GRADES, &storage::digest(&bytes)) {
            return Ok(None);
        }
        let Ok(grades) = Sheet::parse(&bytes, count_headings) else {
            return Ok(None);
        };

        let decisions = adjustments::parse(&self.class, catalog.rules.scale)?;
        for line in &grades.lines {
            let id = StudentId::new(grades.cell(line, &["id"]));
            if let Some(typed) = sheet::number(grades.cell(line, &["mark"]))
                && let Some(outcome) = self.class.state.marks.get(&id)
                && outcome.marks.overall.map(Points::number) != Some(typed)
                && !decisions.adjustments.contains_key(id.as_str())
            {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }
}
