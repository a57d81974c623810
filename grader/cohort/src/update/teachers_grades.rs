//! Takes the facts that Moodle shows into an update, above all the grades that teachers have entered.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::Update;
use crate::class::facts::Fact;
use crate::class::state_diff;
use crate::class::teachers_grades::TeachersGrade;
use crate::decisions::adjustments;
use crate::disk::layout::ADJUSTMENTS;
use crate::export::{self, Dispute, Review};
use crate::{Class, CohortError, Roster, Row, StudentId};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Decisions;
use moulinette_model::rules::CourseRules;

impl Update {
    /// Gives the update the LMS's files to which the new marks will be exported. The teachers'
    /// grades in Moodle's worksheet become marks, and the remarks that `--export-anyway` names are
    /// accepted. Call this after [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if remarks are to be accepted, and the class cannot be scored.
    pub fn review_export(&mut self, review: Review, catalog: &Catalog) -> Result<(), CohortError> {
        // The grades that `sync` has sent would look like a teacher's.
        if !self.class.state.is_synced() {
            self.take_in_late_flags(&review, catalog)?;
            self.take_in_worksheet_grades(&review, &catalog.rules);
        }

        let kinds = Vec::from_iter(review.allowed.iter().filter_map(|kind| kind.concern()));
        self.accept_kinds(&kinds, catalog)?;
        self.export_review = Some(review);
        Ok(())
    }

    /// Records each student's last upload as late if it has no time, and Moodle's worksheet shows the
    /// work as late. That happens if the class was graded without the worksheet.
    fn take_in_late_flags(
        &mut self,
        review: &Review,
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        let state = &mut self.class.state;
        let students = Vec::from_iter(state.students.iter().filter(|it| !it.is_unmatched_author));

        let mut uploads = BTreeSet::new();
        for student in review.list_late(&students) {
            // Moodle's flag is for the latest submission, which the class may lack.
            if let Some(attempt) = student.last_attempt()
                && student.later_submission.is_none()
                && attempt.submitted_at.is_none()
                && !attempt.is_late_in_lms
            {
                uploads.insert(attempt.upload);
            }
        }
        if uploads.is_empty() {
            return Ok(());
        }

        for upload in uploads {
            state.facts.add(Fact::Late(upload));
        }
        state.derive();
        adjustments::grant_extensions(&mut self.class, &catalog.rules)?;
        self.give_chosen_times(catalog)
    }

    /// Takes in the teachers' grades that Moodle's worksheet shows.
    fn take_in_worksheet_grades(&mut self, review: &Review, rules: &CourseRules) {
        let state = &self.class.state;
        let students = Vec::from_iter(state.students.iter().filter(|it| !it.is_unmatched_author));
        let mut disputes = review.list_worksheet_disputes(&students);

        let roster_zone = state.roster.as_ref().and_then(Roster::time_zone);
        let zone = roster_zone.as_ref().unwrap_or(&rules.time_zone);
        let read_in_zone =
            |time: Timestamp| zone.to_timestamp(TimeZone::UTC.to_datetime(time)).ok();
        for dispute in disputes
            .iter_mut()
            .filter_map(|(_, dispute)| dispute.as_mut())
        {
            dispute.graded_at = dispute.graded_at.and_then(read_in_zone);
        }
        self.take_in_disputes(disputes, rules);
    }

    /// Takes in the teachers' grades that `sync` has last seen.
    pub(super) fn follow_online_grades(&mut self, rules: &CourseRules) -> Result<(), CohortError> {
        let mut found = export::read_online_disputes(&self.class.dir)?;
        let students = self.class.state.students.iter();
        let disputes = students
            .map(|it| (it.id.clone(), found.remove(&it.id)))
            .collect();
        self.take_in_disputes(disputes, rules);
        Ok(())
    }

    fn take_in_disputes(
        &mut self,
        disputes: Vec<(StudentId, Option<Dispute>)>,
        rules: &CourseRules,
    ) {
        // An adjustment that comes with this update is in no grade that a teacher has seen.
        let mut recorded = adjustments::parse(&self.class, rules.scale).unwrap_or_default();
        for student in &self.class.state.students {
            let mut edits = self.changes.iter().filter(|it| it.source == ADJUSTMENTS);
            if edits.any(|edit| edit.concerns(student)) {
                recorded.adjustments.remove(student.id.as_str());
            }
        }

        let before = self.class.state.teachers_grades.clone();
        self.class
            .take_in_teachers_grades(disputes, &recorded, rules);
        self.changes.extend(state_diff::in_teachers_grades(
            &before,
            &self.class.state.teachers_grades,
        ));
    }
}

impl Class {
    /// Replaces the teacher's grade of each student in `disputes`, which has what Moodle shows now.
    /// `recorded` has the adjustments with which the recorded marks were computed.
    fn take_in_teachers_grades(
        &mut self,
        disputes: Vec<(StudentId, Option<Dispute>)>,
        recorded: &Decisions,
        rules: &CourseRules,
    ) {
        for (id, dispute) in disputes {
            let entered = dispute.and_then(|it| self.read_teachers_grade(&it, recorded, rules));
            match entered {
                Some(grade) => self.state.teachers_grades.insert(id, grade),
                None => self.state.teachers_grades.remove(&id),
            };
        }
    }

    /// Returns the teacher's grade in `dispute`, if there is one whose work is known.
    fn read_teachers_grade(
        &self,
        dispute: &Dispute,
        recorded: &Decisions,
        rules: &CourseRules,
    ) -> Option<TeachersGrade> {
        let state = &self.state;
        let grade = dispute.teachers_grade()?;
        let maximum = dispute.maximum;
        let student = state.students.iter().find(|it| it.id == dispute.student)?;

        // A comment gives the grade a new time, but is no decision about newer work.
        let earlier = state.teachers_grades.get(&student.id);
        if let Some(earlier) = earlier.filter(|earlier| earlier.is_same(grade, maximum)) {
            return Some(TeachersGrade {
                grade,
                maximum,
                ..earlier.clone()
            });
        }

        // A new maximum that leaves the number as it is, as for an override, decides nothing.
        if earlier.is_some_and(|earlier| earlier.grade == grade) {
            return earlier.cloned();
        }
        if student.later_submission.is_some() {
            return None;
        }

        let mut versions = Vec::new();
        for attempt in &student.attempts {
            if dispute.graded_at.is_none() || attempt.submitted_at <= dispute.graded_at {
                versions.push(state.upload_of(attempt).version());
            }
        }

        // The teacher knew of the adjustments if Moodle had the mark that includes them.
        let replaced = earlier
            .map(|it| (it.grade, it.maximum))
            .or(dispute.last_sent);
        let mut known_adjustments = BTreeSet::new();
        if let Some(outcome) = state.marks.get(&student.id)
            && let Some((grade, maximum)) = replaced
            && Row::recorded(student, outcome, rules).has_grade(grade, maximum)
        {
            let own = adjustments::adjustments_of(student, recorded);
            known_adjustments.extend(own.iter().map(adjustments::describe));
        }

        Some(TeachersGrade {
            grade,
            maximum,
            versions,
            known_adjustments,
        })
    }
}
