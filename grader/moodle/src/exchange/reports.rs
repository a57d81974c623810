//! Decides which report each student should have, and sends the reports that differ.

use jiff::Timestamp;

use super::fetching::may_release_results;
use super::{Exchange, Round, closing};
use crate::SyncError;
use crate::answers::Submission;
use crate::feedback::{self, Delivery, Report};
use crate::memory::{Memory, SentReport};
use crate::record::RELEASED;
use crate::snapshot::DEFAULT_GROUP;
use moulinette_cohort::export::SentGrades;
use moulinette_cohort::{Reports, Stage, Stamp, Student};
use moulinette_course::catalog::Catalog;

/// The data from which the reports of one batch are made.
struct Batch<'r> {
    catalog: &'r Catalog,
    reports: Reports<'r>,
    sent_grades: SentGrades,
    memory: &'r mut Memory,
}

/// A student who has an upload, and so must have a report.
struct Recipient<'r> {
    user: u64,
    student: &'r Student,
    /// The upload that the report is about.
    stamp: Stamp,
    /// Whether the upload is that of the default group, which is never graded.
    lacks_group: bool,
}

/// The two kinds of report on an upload.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Interim,
    Final,
}

impl Exchange<'_> {
    /// Brings the reports of the students of `owners` up to date.
    pub(super) fn send_reports(
        &mut self,
        round: &mut Round,
        owners: &[String],
    ) -> Result<(), SyncError> {
        if owners.is_empty() {
            return Ok(());
        }

        let remembered = round.memory.clone();
        let mut batch = Batch {
            catalog: &round.catalog,
            reports: Reports::new(&round.class, &round.catalog)?,
            sent_grades: SentGrades::open(&self.dir, self.moodle.settings.grade)?,
            memory: &mut round.memory,
        };

        for owner in owners {
            for user in self.snapshot.members[owner].clone() {
                let Some(recipient) = self.find_recipient(&batch.reports, user) else {
                    continue;
                };
                let result = self.update_report(&mut batch, &recipient);
                let id = recipient.student.id.as_str();
                self.hold_back_on_fault(id, "the report is not sent", result)?;
            }
        }

        if *batch.memory != remembered {
            batch.memory.save(&self.dir)?;
        }
        Ok(())
    }

    /// Returns `user` with their last upload, or `None` if Moodle has no upload to report on.
    fn find_recipient<'r>(&self, reports: &Reports<'r>, user: u64) -> Option<Recipient<'r>> {
        let student = reports.student(user)?;
        let latest = self.snapshot.submission(user)?;
        let lacks_group = self.snapshot.owner(user) == DEFAULT_GROUP;
        let stamp = if lacks_group {
            latest.stamp()?
        } else {
            reports.last_upload(student)?.stamp()?.clone()
        };

        // Moodle keeps the uploads of earlier attempts, but not the earlier uploads of one attempt.
        let is_earlier_attempt = stamp.attempt < latest.attemptnumber;
        let still_exists = is_earlier_attempt || latest.stamp().as_ref() == Some(&stamp);
        still_exists.then_some(Recipient {
            user,
            student,
            stamp,
            lacks_group,
        })
    }

    /// Sends `recipient` the interim or the final report, unless they have that report already.
    fn update_report<'r>(
        &mut self,
        batch: &mut Batch<'r>,
        recipient: &Recipient<'r>,
    ) -> Result<(), SyncError> {
        let Some(kind) = self.choose_report(batch, recipient)? else {
            return Ok(());
        };
        let is_final = kind == Kind::Final;

        if let Some(reason) = self.find_known_obstacle(recipient.user) {
            let id = recipient.student.id.as_str();
            self.log_once(id, format!("no report is sent: {reason}"));
            return Ok(());
        }

        // Rendering looks at the clock, so the digest comes before it and the due date after it.
        let inputs = batch.reports.digest_inputs(recipient.student, is_final);
        let Some(html) = self.render(&batch.reports, recipient, is_final)? else {
            return Ok(());
        };
        if may_release_results(batch.catalog) && !self.knows_due_date(recipient) {
            return Ok(());
        }

        let sent = SentReport {
            upload: recipient.stamp.digest.clone(),
            inputs,
            is_final,
            saved: None,
        };
        self.deliver(batch.memory, recipient, &html, sent)
    }

    /// Returns the kind of report to send to `recipient`, or `None` if their report stays.
    fn choose_report<'r>(
        &mut self,
        batch: &Batch<'r>,
        recipient: &Recipient<'r>,
    ) -> Result<Option<Kind>, SyncError> {
        let sent = batch.memory.reports.get(&recipient.user);
        let sent = sent.filter(|report| report.upload == recipient.stamp.digest);

        // A final report is never taken back, and changes only along with the grade.
        if let Some(report) = sent.filter(|report| report.is_final) {
            if self.is_current(batch, recipient, report) {
                return Ok(None);
            }
            return Ok(self.may_get_final(batch, recipient)?.then_some(Kind::Final));
        }

        if self.may_get_final(batch, recipient)? {
            return Ok(Some(Kind::Final));
        }
        if sent.is_some_and(|report| self.is_current(batch, recipient, report)) {
            return Ok(None);
        }
        Ok(Some(Kind::Interim))
    }

    /// Returns whether `recipient` has their grade, and can upload no more.
    fn may_get_final<'r>(
        &mut self,
        batch: &Batch<'r>,
        recipient: &Recipient<'r>,
    ) -> Result<bool, SyncError> {
        Ok(self.has_its_grade(batch, recipient) && self.is_closed(recipient)?)
    }

    /// Returns whether the student's own due date was read. If it was not, arranges for another try.
    fn knows_due_date(&mut self, recipient: &Recipient<'_>) -> bool {
        match self.snapshot.due_dates.get(&recipient.user) {
            Some(Ok(_)) => return true,
            Some(Err(_)) => {
                let text = "no report is sent: it could show hidden results before the due date";
                self.log_once(recipient.student.id.as_str(), text.to_owned());
            }
            // The course's due date has passed during this round.
            None => self.is_outdated = true,
        }
        false
    }

    /// Returns whether the `sent` report would come out the same now, and must still be in Moodle.
    fn is_current<'r>(
        &self,
        batch: &Batch<'r>,
        recipient: &Recipient<'r>,
        sent: &SentReport,
    ) -> bool {
        let grades = &self.snapshot.grades;
        let grade = grades.get(recipient.user, recipient.stamp.attempt);
        let was_saved_since = grade.is_some_and(|grade| sent.saved != Some(grade.last_save()));

        let reports = &batch.reports;
        !was_saved_since && sent.inputs == reports.digest_inputs(recipient.student, sent.is_final)
    }

    /// Returns whether the instructor has sent the student's grade, and that grade is still both
    /// Moodle's and the class's.
    fn has_its_grade<'r>(&mut self, batch: &Batch<'r>, recipient: &Recipient<'r>) -> bool {
        let user = recipient.user;
        if recipient.lacks_group || !batch.memory.graded.contains(&user) {
            return false;
        }

        // The grade may have opened another attempt, which must hold no work.
        let latest = self.snapshot.submission(user);
        let is_latest = latest.and_then(Submission::stamp).as_ref() == Some(&recipient.stamp);
        let is_reopened = latest.map(Submission::stage) == Some(Stage::Reopened);
        if !is_latest && !is_reopened {
            return false;
        }

        // The gradebook counts if it overrides the grade. It also stands in for the list of grades,
        // which lacks earlier attempts and students who joined a group late.
        let listed = self.snapshot.grades.get(user, recipient.stamp.attempt);
        let in_moodle = match self.snapshot.gradebook.get(&user) {
            Some(entry) if entry.is_locked() || listed.is_none() => entry.graderaw,
            _ => listed.and_then(|grade| grade.number()),
        };

        let Some(row) = batch.reports.recorded_row(recipient.student) else {
            return false;
        };
        let in_class = batch.sent_grades.grade_of(&row);
        let (Some(in_moodle), Some(in_class)) = (in_moodle, in_class) else {
            return false;
        };

        if in_moodle != in_class {
            let text = if batch.sent_grades.has_sent_mark(&row) {
                format!("the grade was changed to {in_moodle} in Moodle; the mark gives {in_class}")
            } else {
                format!("the mark now gives {in_class}; Moodle still has the grade {in_moodle}")
            };
            self.log_once(recipient.student.id.as_str(), text);
        }
        in_moodle == in_class
    }

    /// Returns whether the work of `recipient` is closed. It counts as open if Moodle does not tell.
    fn is_closed(&mut self, recipient: &Recipient<'_>) -> Result<bool, SyncError> {
        match closing::is_closed(&self.moodle, &self.snapshot, recipient.user) {
            Err(SyncError::Answer(reason)) => {
                let id = recipient.student.id.as_str();
                self.log_once(id, format!("no final report is sent: {reason}"));
                Ok(false)
            }
            result => result,
        }
    }

    /// Returns the reason why Moodle would hide a report from `user`, if the lists show one.
    fn find_known_obstacle(&self, user: u64) -> Option<&'static str> {
        let has_workflow = self.moodle.settings.markingworkflow != 0;
        if has_workflow && self.snapshot.workflow_state(user) != RELEASED {
            return Some(feedback::UNRELEASED);
        }

        let entry = self.snapshot.gradebook.get(&user)?;
        (entry.gradeishidden == Some(true)).then_some(feedback::HIDDEN)
    }

    /// Returns the HTML of the report for `recipient`, or `None` if the upload is not graded yet.
    fn render<'r>(
        &self,
        reports: &Reports<'r>,
        recipient: &Recipient<'r>,
        is_final: bool,
    ) -> Result<Option<String>, SyncError> {
        if recipient.lacks_group {
            let submission = self.snapshot.submission(recipient.user);
            let seconds = submission.map_or(0, |submission| submission.timemodified);
            let submitted_at = Timestamp::from_second(seconds).unwrap_or_default();
            return Ok(Some(reports.render_missing_group(submitted_at)));
        }

        let html = if is_final {
            reports.render_final(recipient.student)
        } else {
            reports.render_interim(recipient.student)
        };

        // This kind of error holds back only the one student.
        html.map_err(|error| SyncError::Answer(error.to_string()))
    }

    /// Sends the report `html` to `recipient`, and then adds its description `sent` to `memory`.
    fn deliver(
        &mut self,
        memory: &mut Memory,
        recipient: &Recipient<'_>,
        html: &str,
        mut sent: SentReport,
    ) -> Result<(), SyncError> {
        let workflow_state = self.snapshot.workflow_state(recipient.user).to_owned();
        let report = Report {
            user: recipient.user,
            stamp: Some(&recipient.stamp),
            html,
            workflow_state: &workflow_state,
            dir: &self.dir,
        };

        let id = recipient.student.id.as_str();
        match feedback::send(&mut self.moodle, &mut self.snapshot.grades, &report)? {
            Delivery::Outdated => self.is_outdated = true,
            Delivery::Withheld(reason) => self.log_once(id, format!("no report is sent: {reason}")),
            Delivery::Done { is_new, grade } => {
                if is_new {
                    let kind = if sent.is_final { "final" } else { "interim" };
                    (self.log)(&format!("{id}: sent the {kind} report"));
                }
                self.logged.remove(id);

                sent.saved = grade.map(|grade| grade.last_save());
                memory.reports.insert(recipient.user, sent);
            }
        }
        Ok(())
    }
}
