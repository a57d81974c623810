//! Decides which report each student should have, and sends the reports that differ.

use jiff::Timestamp;

use super::fetching::may_release_results;
use super::{Exchange, Round};
use crate::SyncError;
use crate::feedback::{self, Delivery, Report};
use crate::memory::{Memory, SentReport};
use crate::record::RELEASED;
use crate::snapshot::DEFAULT_GROUP;
use moulinette_cohort::export::ShownGrade;
use moulinette_cohort::{Reports, Stamp, Student};
use moulinette_course::catalog::Catalog;

/// The data from which the reports of one batch are made.
struct Batch<'r> {
    catalog: &'r Catalog,
    reports: Reports<'r>,
    memory: &'r mut Memory,
}

/// A student who may need a report.
struct Recipient<'r> {
    user: u64,
    student: &'r Student,
    /// The upload that the report is about, or `None` if Moodle has none. Such a student gets only
    /// the final report, on a mark that was given by hand.
    stamp: Option<Stamp>,
    /// Moodle's number of the attempt that has the upload, or else of the latest attempt.
    attempt: u32,
    /// Whether the upload is that of the default group, which is never graded.
    lacks_group: bool,
}

/// The kind of a report, and its place.
#[derive(Clone, Copy)]
struct Target {
    is_final: bool,
    /// Moodle's number of the attempt that gets the report.
    attempt: u32,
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

    /// Returns `user` with their last upload, or `None` if the class lacks the student or that upload.
    fn find_recipient<'r>(&self, reports: &Reports<'r>, user: u64) -> Option<Recipient<'r>> {
        let student = reports.student(user)?;
        let latest_attempt = self.snapshot.attempt(user);
        let in_moodle = self.snapshot.submission(user).and_then(|it| it.stamp());
        let lacks_group = self.snapshot.owner(user) == DEFAULT_GROUP;
        let stamp = if lacks_group {
            in_moodle.as_ref()
        } else {
            reports
                .last_upload(student)
                .and_then(|upload| upload.stamp())
        };

        // Moodle keeps the uploads of earlier attempts, but not the earlier uploads of one attempt.
        let stamp =
            stamp.filter(|it| it.attempt < latest_attempt || in_moodle.as_ref() == Some(it));
        if stamp.is_none() && in_moodle.is_some() {
            return None;
        }

        Some(Recipient {
            user,
            student,
            stamp: stamp.cloned(),
            attempt: stamp.map_or(latest_attempt, |stamp| stamp.attempt),
            lacks_group,
        })
    }

    /// Sends `recipient` the interim or the final report, unless they have that report already.
    fn update_report<'r>(
        &mut self,
        batch: &mut Batch<'r>,
        recipient: &Recipient<'r>,
    ) -> Result<(), SyncError> {
        // This kind of error holds back only the one student.
        let is_unaccepted = batch
            .reports
            .has_unaccepted_upload(recipient.student)
            .map_err(|error| SyncError::Answer(error.to_string()))?;
        let Some(target) = self.choose_report(batch, recipient, is_unaccepted) else {
            return Ok(());
        };
        let Target { is_final, attempt } = target;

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
        if !is_final && may_release_results(batch.catalog) && !self.knows_due_date(recipient) {
            return Ok(());
        }

        // The time is stored first, so that it holds even if the run is killed.
        if is_final && batch.memory.first_final_report.is_none() {
            batch.memory.first_final_report =
                Timestamp::from_second(self.moodle.client.time()).ok();
            batch.memory.save(&self.dir)?;
        }

        let sent = SentReport {
            upload: recipient.stamp.as_ref().map(|stamp| stamp.digest.clone()),
            is_unaccepted,
            attempt,
            inputs,
            is_final,
            saved: None,
        };
        self.deliver(batch.memory, recipient, &html, sent)
    }

    /// Returns the report to send to `recipient`, or `None` if their report stays.
    /// `is_unaccepted` says that their last upload lacks the instructor's acceptance.
    fn choose_report<'r>(
        &mut self,
        batch: &Batch<'r>,
        recipient: &Recipient<'r>,
        is_unaccepted: bool,
    ) -> Option<Target> {
        let graded_work = batch.memory.graded.get(&recipient.user);
        let is_released =
            graded_work.is_some_and(|it| *it == batch.reports.name_marked_work(recipient.student));

        let target = if is_released && let Some(shown) = self.read_agreeing_grade(batch, recipient)
        {
            Target {
                is_final: true,
                attempt: self.choose_final_attempt(recipient, &shown),
            }
        } else {
            Target {
                is_final: false,
                attempt: self.choose_interim_attempt(recipient)?,
            }
        };

        if let Some(sent) = batch.memory.reports.get(&recipient.user) {
            let upload = recipient.stamp.as_ref().map(|stamp| &stamp.digest);
            let is_same_upload = sent.upload.as_ref() == upload;

            // A final report changes only along with the grade, or for an upload that may count.
            let stays = if sent.is_final && !target.is_final {
                let was_accepted_since = sent.is_unaccepted && !is_unaccepted;
                let is_on_marked_work = is_released && sent.attempt >= recipient.attempt;
                is_on_marked_work || (is_same_upload && !was_accepted_since)
            } else {
                sent.is_final == target.is_final
                    && sent.attempt == target.attempt
                    && is_same_upload
                    && self.is_current(batch, recipient, sent)
            };
            if stays {
                return None;
            }
        }

        (target.is_final || recipient.stamp.is_some()).then_some(target)
    }

    /// Returns the attempt on which `recipient` sees a final report. Moodle has `shown` their grade.
    ///
    /// A student's page has the feedback of the latest attempt, but that of an earlier attempt only
    /// if the attempt has a grade.
    fn choose_final_attempt(&self, recipient: &Recipient<'_>, shown: &ShownGrade) -> u32 {
        let latest = self.snapshot.attempt(recipient.user);
        let has_latest_upload = recipient.stamp.is_some() && recipient.attempt == latest;
        let is_only_in_gradebook = shown.grade.is_none();
        if has_latest_upload || is_only_in_gradebook {
            latest
        } else {
            shown.attempt
        }
    }

    /// Returns the attempt on which `recipient` sees an interim report: the attempt of the upload if
    /// that attempt has a grade, and otherwise the latest. Returns `None` if the grade cannot be read.
    fn choose_interim_attempt(&mut self, recipient: &Recipient<'_>) -> Option<u32> {
        let latest = self.snapshot.attempt(recipient.user);
        if recipient.attempt == latest {
            return Some(latest);
        }

        let Ok(shown) = self.snapshot.read_grade(&self.moodle, recipient.user) else {
            self.is_outdated = true;
            return None;
        };
        let is_graded = shown.grade.is_some() && shown.attempt == recipient.attempt;
        Some(if is_graded { recipient.attempt } else { latest })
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
        let grade = grades.get(recipient.user, sent.attempt);
        let was_saved_since = grade.is_some_and(|grade| sent.saved != Some(grade.last_save()));

        let reports = &batch.reports;
        !was_saved_since && sent.inputs == reports.digest_inputs(recipient.student, sent.is_final)
    }

    /// Returns the student's grade in Moodle, if that grade is the mark that the class has.
    fn read_agreeing_grade<'r>(
        &mut self,
        batch: &Batch<'r>,
        recipient: &Recipient<'r>,
    ) -> Option<ShownGrade> {
        let Ok(shown) = self.snapshot.read_grade(&self.moodle, recipient.user) else {
            self.is_outdated = true;
            return None;
        };
        let grade = shown.counted()?;
        let row = batch.reports.recorded_row(recipient.student)?;

        let agrees = row.has_grade(grade, self.moodle.settings.grade);
        if !agrees {
            let text = format!("the mark no longer gives {grade}, which Moodle has as the grade");
            self.log_once(recipient.student.id.as_str(), text);
        }
        agrees.then_some(shown)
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
        if recipient.lacks_group && !is_final {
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
            stamp: recipient.stamp.as_ref(),
            attempt: sent.attempt,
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
