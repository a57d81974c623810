//! Records which work each new cell of `hand-marks.csv` is for.
//!
//! The marking page knows which upload it shows. A spreadsheet does not, so a new cell is taken to
//! be about the work that counted when the class wrote that copy of the sheet.

use super::owners::TEAM_PREFIX;
use super::{Cell, CellKind, HandSheet, Row};
use crate::class::ClassError;
use crate::class::history;
use crate::class::judgement::{Judgement, Judgements, Recorder, with_attempt};
use crate::class::work_comparison::WorkComparer;
use crate::decisions::target_uploads::View;
use crate::disk::layout::HAND_MARKS;
use crate::uploads::work::NO_UPLOAD;
use crate::{Class, ClassState, CohortError, Student};
use moulinette_model::points::Points;

impl HandSheet {
    /// Returns the judgements of `class`, with a judgement added for each new cell of this sheet,
    /// so that the cell stays with the work that its author could have seen. `saved` is the state
    /// of the class before this run.
    pub(crate) fn import(
        &self,
        class: &Class,
        saved: &ClassState,
    ) -> Result<Judgements, CohortError> {
        // The author saw the saved state, unless the sheet is an old copy that was written for an
        // earlier state.
        let state_of_old_copy = self.read_state_of_old_copy(class, saved)?;
        let mut importer = Importer {
            sheet: self,
            applied_sheet: self.parse_earlier(&saved.hand_marks, class),
            view: View {
                seen: state_of_old_copy.as_ref().unwrap_or(saved),
                saved,
                now: &class.state,
            },
            comparer: WorkComparer::new(class),
            recorder: Recorder::new(HAND_MARKS, &class.state.judgements),
        };

        // Rows with a mistake or an unknown owner are recorded too. They may count after a later
        // run, and must not pass for new rows then.
        for row in self.rows() {
            importer.record_row(row)?;
        }
        Ok(importer.recorder.finish())
    }

    /// Returns the earlier state of the class that this copy of the sheet was written for. Returns
    /// `None` if the work to mark has not changed since then, if the sheet names no state, or if
    /// that state is missing or damaged.
    fn read_state_of_old_copy(
        &self,
        class: &Class,
        saved: &ClassState,
    ) -> Result<Option<ClassState>, ClassError> {
        let Some(number) = self.state_number else {
            return Ok(None);
        };
        if number == saved.same_work_since {
            return Ok(None);
        }

        // Only new points need the old state, which tells the work that they were given for.
        let is_edited = class.state.hand_marks != saved.hand_marks;
        match history::read(&class.dir, number) {
            Err(CohortError::Class(ClassError::StateOfVersion1 { .. })) if is_edited => {
                Err(ClassError::SheetOfVersion1 { number })
            }
            state => Ok(state.ok()),
        }
    }
}

/// Records the judgements of the cells of one sheet.
struct Importer<'a> {
    sheet: &'a HandSheet,
    /// The version of `hand-marks.csv` that the previous run applied.
    applied_sheet: HandSheet,
    view: View<'a>,
    comparer: WorkComparer<'a>,
    recorder: Recorder<'a>,
}

/// The versions of the work that a newly filled cell of the sheet is for.
#[derive(Clone)]
struct MarkedWork {
    /// The versions of the work that the cell applies to if the cell's row gives no attempt number.
    versions: Vec<String>,
    /// The versions of the upload that the row's column `attempt` refers to. Empty if the row has
    /// no attempt number.
    numbered_versions: Vec<String>,
}

impl<'a> Importer<'a> {
    fn record_row(&mut self, row: &Row) -> Result<(), CohortError> {
        let work = self.find_marked_work(row);
        for cell in &row.filled_cells {
            match cell.kind {
                CellKind::Points { stated_maximum, .. } => {
                    self.record_points(row, cell, stated_maximum, work.clone())?;
                }
                CellKind::Comment => {
                    self.record(row, cell, work.clone(), None);
                }
            }
        }
        Ok(())
    }

    /// Records the judgement of the points in `cell`, which is in `row` of the sheet: the work and
    /// the maximum that the points are for.
    ///
    /// `work` has the versions that the row's author saw. The points are for that work, unless they
    /// only correct earlier points or convert them to another maximum. `stated_maximum` is the
    /// maximum in the heading of the cell's column, as in `(max 20)`.
    fn record_points(
        &mut self,
        row: &Row,
        cell: &Cell,
        stated_maximum: Option<Points>,
        mut work: MarkedWork,
    ) -> Result<(), CohortError> {
        let seen_version = work.versions[0].clone();

        // Without a maximum in the heading, use the maximum in the rubric that the author had.
        let mut maximum = stated_maximum.or_else(|| self.find_seen_maximum(row, cell));

        // The new points are a correction if the old row had a mistake, and a conversion if the
        // maximum differs. In both cases, the author is assumed not to have read any newer work. So
        // if the work has changed since, the new points are for no work, and do not count.
        if let Some((old_name, old)) = self.find_replaced_points(row, cell)
            && (old.has_mistake || old.maximum != maximum)
        {
            let exercise = Some(&cell.criterion.exercise);
            if !self
                .comparer
                .is_unchanged(exercise, &old.versions, &seen_version)?
            {
                work.versions.clear();
            }

            // The number in the row's column `attempt` keeps standing for the same upload.
            if let Some(numbered) = self.recorder.earlier(&with_attempt(&old_name, row.attempt)) {
                work.numbered_versions.clone_from(&numbered.versions);
            }

            // A correction is out of the same maximum, unless the heading says otherwise.
            if old.has_mistake && stated_maximum.is_none() {
                maximum = old.maximum;
            }
        }

        // Known points keep their judgement, but a maximum in the heading replaces its maximum. A
        // mistake is recorded so that a later run can recognise the correction.
        let rows_of_owner = self.sheet.rows_of(&row.owner);
        let is_ambiguous = self.repeats_points_of_other_work(row, cell, &seen_version)?;
        let judgement = self.record(row, cell, work, maximum);
        if is_ambiguous {
            judgement.versions.clear();
        }
        judgement.maximum = stated_maximum.or(judgement.maximum);
        judgement.has_mistake = rows_of_owner.iter().any(|row| !row.mistakes.is_empty());
        Ok(())
    }

    /// Returns whether `cell` has just returned to points that it once had for other work than
    /// `seen_version`, the work that its author could have seen.
    ///
    /// Such points may come from an old copy of the sheet, or may be a new mark that happens to be
    /// the same number. They count for neither piece of work until the row names an attempt.
    fn repeats_points_of_other_work(
        &mut self,
        row: &Row,
        cell: &Cell,
        seen_version: &str,
    ) -> Result<bool, CohortError> {
        let name = row.decision_name(cell);
        let Some(known) = self.recorder.earlier(&name) else {
            return Ok(false);
        };

        let had_row = !self.applied_sheet.rows_of(&row.owner).is_empty();
        let replaced = self.find_replaced_points(row, cell);
        let is_as_applied = replaced.is_some_and(|(old_name, _)| old_name == name);
        if !had_row || is_as_applied || row.attempt.is_some() {
            return Ok(false);
        }

        let exercise = Some(&cell.criterion.exercise);
        let is_same_work = self
            .comparer
            .is_unchanged(exercise, &known.versions, seen_version)?;
        Ok(!is_same_work)
    }

    /// Records that `cell` is for `work`, unless the class already knows the cell. Returns the
    /// cell's judgement.
    fn record(
        &mut self,
        row: &Row,
        cell: &Cell,
        work: MarkedWork,
        maximum: Option<Points>,
    ) -> &mut Judgement {
        let name = row.decision_name(cell);
        if let Some(number) = row.attempt {
            self.recorder
                .record_attempt(&name, number, work.numbered_versions);
        }
        self.recorder.record(name, work.versions, maximum)
    }

    /// Returns the most points that the criterion of `cell` could earn when the cell was filled in.
    /// The rubric may have changed since.
    fn find_seen_maximum(&self, row: &Row, cell: &Cell) -> Option<Points> {
        if let Some(known) = self.recorder.earlier(&row.decision_name(cell)) {
            return known.maximum;
        }

        let criterion = &cell.criterion;
        let seen_maximum = self
            .view
            .seen
            .rubrics
            .points(&criterion.exercise, &criterion.id);
        Some(seen_maximum.unwrap_or(criterion.maximum))
    }

    /// Returns the name and the judgement of the points that `cell` replaces: the points that the
    /// previous run found for the same owner, attempt and criterion. Returns `None` if there were
    /// no such points.
    fn find_replaced_points(&self, row: &Row, cell: &Cell) -> Option<(String, &'a Judgement)> {
        let old_rows = self.applied_sheet.rows_of(&row.owner);
        let new_rows = self.sheet.rows_of(&row.owner);

        // The old row is the one for the same attempt, or else a row whose attempt was edited.
        let has_same_attempt = |old: &&Row| old.attempt == row.attempt;
        let is_edited = |old: &&Row| new_rows.iter().all(|new| new.attempt != old.attempt);
        let same_row = old_rows.iter().find(has_same_attempt);
        let old_row = same_row.or_else(|| old_rows.iter().find(is_edited))?;

        let old_name = old_row.decision_name(old_row.points_cell(&cell.criterion)?);
        let old = self.recorder.earlier(&old_name)?;
        Some((old_name, old))
    }

    /// Returns the work that the author of `row` saw: the attempt that the row names, or else the
    /// attempt that counted. For a team, this is the work of the first member who had any.
    fn find_marked_work(&self, row: &Row) -> MarkedWork {
        let students = self.find_students(&row.owner);

        let numbered_version = row.attempt.and_then(|number| {
            let mut students = students.iter();
            students.find_map(|student| self.view.numbered_version(student, number))
        });
        let counted_version = students
            .iter()
            .map(|student| self.view.counted_version(student))
            .find(|version| version != NO_UPLOAD);

        let version = numbered_version.clone().or(counted_version);
        MarkedWork {
            versions: vec![version.unwrap_or_else(|| NO_UPLOAD.to_owned())],
            numbered_versions: Vec::from_iter(numbered_version),
        }
    }

    /// Returns the students of the class, as it is now, whom a row of the sheet is for. `owner` is
    /// a student's ID or `team NAME`. A team stands for the members that the row's author could
    /// have seen.
    fn find_students(&self, owner: &str) -> Vec<&'a Student> {
        let ids: Vec<&str> = match owner.strip_prefix(TEAM_PREFIX) {
            Some(team) => {
                let members = self.view.members(team).into_iter();
                members.map(|member| member.id.as_str()).collect()
            }
            None => vec![owner],
        };

        let everyone = self.view.now.everyone();
        everyone
            .filter(|student| ids.contains(&student.id.as_str()))
            .collect()
    }
}
