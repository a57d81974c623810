//! Decides which report each student should have, and sends the reports that differ.

use super::{Exchange, Round};
use crate::SyncError;
use crate::answers::Submission;
use crate::feedback::{self, Delivery, Report};
use crate::memory::{Memory, SentReport};
use crate::record::{RELEASED, Record};
use crate::snapshot::DEFAULT_GROUP;
use moulinette_cohort::export::SentGrades;
use moulinette_cohort::{Reports, Stamp, Student};

/// What the reports of one batch are made from.
struct Desk<'r> {
    reports: Reports<'r>,
    sent: SentGrades,
    memory: &'r mut Memory,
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
        let mut desk = Desk {
            reports: Reports::new(&round.class, &round.catalog)?,
            sent: SentGrades::open(&self.dir, self.moodle.settings.grade)?,
            memory: &mut round.memory,
        };

        let members = owners
            .iter()
            .flat_map(|owner| &self.snapshot.members[owner]);
        for user in Vec::from_iter(members.copied()) {
            if let Some(student) = desk.reports.student(user) {
                let result = self.send_report(&mut desk, user, student);
                self.excuse(student.id.as_str(), "the report is not sent", result)?;
            }
        }

        if *desk.memory != remembered {
            desk.memory.save(&self.dir)?;
        }
        Ok(())
    }

    /// Sends `student` the report on their last upload, unless they have that report already.
    fn send_report<'r>(
        &mut self,
        desk: &mut Desk<'r>,
        user: u64,
        student: &'r Student,
    ) -> Result<(), SyncError> {
        let lacks_group = self.snapshot.owner(user) == DEFAULT_GROUP;
        let stamp = match lacks_group {
            true => self.snapshot.submission(user).and_then(Submission::stamp),
            false => desk
                .reports
                .last_upload(student)
                .and_then(|it| it.stamp().cloned()),
        };
        let Some(stamp) = stamp.filter(|stamp| self.may_still_exist(user, stamp)) else {
            return Ok(());
        };

        // A final report is never taken back, and changes only along with the grade.
        let earlier = desk
            .memory
            .reports
            .get(&user)
            .filter(|it| it.upload == stamp.digest);
        let has_final = earlier.is_some_and(|earlier| earlier.is_final);
        let is_graded = !lacks_group && self.has_its_grade(desk, user, student, &stamp);
        if has_final && !is_graded {
            return Ok(());
        }
        let is_untouched = |earlier: &SentReport| {
            let grade = self.snapshot.grades.get(user, stamp.attempt);
            grade.is_none_or(|grade| earlier.saved == Some((grade.timemodified, grade.grader)))
        };
        let is_sent = |is_final: bool| {
            let inputs = desk.reports.digest_inputs(student, is_final);
            earlier.is_some_and(|it| it.inputs == inputs && is_untouched(it))
        };
        if has_final && is_sent(true) {
            return Ok(());
        }

        let is_final = is_graded && self.is_closed(user)?;
        if !is_final && (has_final || is_sent(false)) {
            return Ok(());
        }
        if let Some(reason) = self.find_known_obstacle(user) {
            self.say_once(student.id.as_str(), format!("no report is sent: {reason}"));
            return Ok(());
        }

        let html = if lacks_group {
            let time = self
                .snapshot
                .submission(user)
                .map_or(0, |it| it.timemodified);
            let time = jiff::Timestamp::from_second(time).unwrap_or_default();
            Some(desk.reports.render_missing_group(time))
        } else if is_final {
            desk.reports.render_final(student).map_err(hold_back)?
        } else {
            desk.reports.render_interim(student).map_err(hold_back)?
        };
        match html {
            Some(html) => self.deliver(desk, user, student, &stamp, &html, is_final),
            None => Ok(()),
        }
    }

    /// Sends `html`, the report on the upload `stamp`, and notes the result.
    fn deliver<'r>(
        &mut self,
        desk: &mut Desk<'r>,
        user: u64,
        student: &'r Student,
        stamp: &Stamp,
        html: &str,
        is_final: bool,
    ) -> Result<(), SyncError> {
        let workflow_state = self.snapshot.workflow_state(user).to_owned();
        let report = Report {
            user,
            stamp: Some(stamp),
            html,
            workflow_state: &workflow_state,
            dir: &self.dir,
        };

        let id = student.id.as_str();
        match feedback::send(&mut self.moodle, &mut self.snapshot.grades, &report)? {
            Delivery::Outdated => self.is_outdated = true,
            Delivery::Withheld(reason) => self.say_once(id, format!("no report is sent: {reason}")),
            Delivery::Done { is_new, grade } => {
                if is_new {
                    let kind = if is_final { "final" } else { "interim" };
                    (self.log)(&format!("{id}: sent the {kind} report"));
                }
                self.said.remove(id);

                let sent = SentReport {
                    upload: stamp.digest.clone(),
                    inputs: desk.reports.digest_inputs(student, is_final),
                    is_final,
                    saved: grade.map(|grade| (grade.timemodified, grade.grader)),
                };
                desk.memory.reports.insert(user, sent);
            }
        }
        Ok(())
    }

    /// Returns whether Moodle may still have the upload `stamp` for `user`: as the latest attempt,
    /// or as an earlier attempt.
    fn may_still_exist(&self, user: u64, stamp: &Stamp) -> bool {
        self.snapshot.submission(user).is_some_and(|latest| {
            latest.attemptnumber > stamp.attempt || latest.stamp().as_ref() == Some(stamp)
        })
    }

    /// Returns whether the instructor has sent the student's grade, and that grade is still both
    /// Moodle's and the class's.
    fn has_its_grade<'r>(
        &self,
        desk: &Desk<'r>,
        user: u64,
        student: &'r Student,
        stamp: &Stamp,
    ) -> bool {
        let latest = self.snapshot.submission(user).and_then(Submission::stamp);
        if !desk.memory.graded.contains(&user) || latest.as_ref() != Some(stamp) {
            return false;
        }

        // The list of grades lacks a student who joined a group after its upload.
        let listed = self.snapshot.grades.get(user, stamp.attempt);
        let in_moodle = match self.snapshot.gradebook.get(&user) {
            Some(entry) if entry.is_locked() || listed.is_none() => entry.graderaw,
            _ => listed.and_then(|grade| grade.number()),
        };

        let row = desk.reports.recorded_row(student);
        in_moodle.is_some() && in_moodle == row.and_then(|row| desk.sent.grade_of(&row))
    }

    /// Returns whether neither `user` nor a teammate can upload again.
    fn is_closed(&self, user: u64) -> Result<bool, SyncError> {
        // Asking takes a request for each student, so ask only if something could close the work.
        let settings = &self.moodle.settings;
        let now = self.moodle.client.time();
        let is_locked = self
            .snapshot
            .flags
            .get(&user)
            .is_some_and(|it| it.locked != 0)
            || self
                .snapshot
                .gradebook
                .get(&user)
                .is_some_and(|it| it.is_locked());
        let is_cut_off = settings.cutoffdate != 0 && settings.cutoffdate < now;
        if !is_locked && !is_cut_off && settings.submissiondrafts == 0 {
            return Ok(false);
        }

        let listed = self.snapshot.submission(user).and_then(Submission::stamp);
        for &member in &self.snapshot.members[&self.snapshot.owner(user)] {
            let record = Record::read_status(&self.moodle, &self.snapshot.grades, member)?;
            let is_as_listed = record.latest().and_then(Submission::stamp) == listed;
            if record.status.lastattempt.caneditowner || !is_as_listed {
                return Ok(false);
            }
        }
        Ok(true)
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
}

/// Turns the failure to render one student's report into a fault that holds back only that student.
fn hold_back(error: moulinette_cohort::CohortError) -> SyncError {
    SyncError::Answer(error.to_string())
}
