//! Sends one grade, and reads it back.
//!
//! The grading form is used, because it keeps the files and the workflow state that it is not
//! given. Each grade is recorded before it is sent, so that it is known as ours after a crash. Each
//! write names its attempt, so that a repeated write opens no further attempt.

use std::collections::BTreeMap;

use super::{Sender, Write, common_grade, explain_joint_grading};
use crate::answers::{self, Submission};
use crate::record::{Given, Record};
use crate::{SyncError, feedback};
use moulinette_cohort::export::{Decision, SentGrades};

impl Sender<'_> {
    /// Makes one write, if what Moodle has just before still allows it, and reads it back.
    pub(super) fn send(&mut self, write: &Write, sent: &mut SentGrades) -> Result<(), SyncError> {
        let planned_with = self.moodle.settings.clone();
        self.moodle.refresh()?;
        if self.moodle.settings != planned_with {
            let problem = "the assignment's settings have changed; run this again";
            return Err(SyncError::Refused(problem.to_owned()));
        }

        let mut checked_feedback = BTreeMap::new();
        if write.users.len() > 1 {
            checked_feedback = self.require_no_own_feedback(write)?;
        }

        let mut records = Vec::new();
        for &user in &write.users {
            records.push(self.confirm(write, user, checked_feedback.get(&user), sent)?);
        }
        sent.save()?;

        let form = self.fill_form(write, &records[0]);
        if !self.moodle.submit_form(write.users[0], &form)? {
            let problem = "Moodle's grading form refused the grade";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        for before in &records {
            self.read_back(write, before)?;
        }
        Ok(())
    }

    /// Reads the record of `user` again, and adds the grade of `write` to `sent`. Fails if anything
    /// has changed since the plan was made, or since the `checked_feedback` was read.
    fn confirm(
        &mut self,
        write: &Write,
        user: u64,
        checked_feedback: Option<&Given>,
        sent: &mut SentGrades,
    ) -> Result<Record, SyncError> {
        let entry = self.moodle.read_entry(user)?;
        let record = Record::read(self.moodle, &mut self.snapshot.grades, user)?;
        if record.may_hide_grade(self.moodle) {
            let problem = "the student joined the group after its upload, so Moodle does not \
                           show whether there is a grade; enter the grade by hand";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        if feedback::has_large_teachers_file(self.moodle, &record.given(write.attempt))? {
            let problem = format!("the report cannot follow: {}", feedback::LARGE_FILE);
            return Err(SyncError::Answer(problem));
        }

        let decision = self.decide(sent, &record.shown_grade(self.moodle, &entry));
        let has_same_grade = common_grade([&decision]) == Some(write.grade) && !entry.is_locked();

        let listed_upload = self.snapshot.submission(user).and_then(Submission::stamp);
        let upload = record.latest().and_then(Submission::stamp);
        let has_same_work = record.latest_attempt() == write.attempt && upload == listed_upload;

        let has_same_extension = record.extension() == self.snapshot.extension(user);
        let has_same_feedback =
            checked_feedback.is_none_or(|it| *it == record.given(write.attempt));

        if !(has_same_grade && has_same_work && has_same_extension && has_same_feedback) {
            let problem = "the student's work or grade has just changed in Moodle; run this again";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        if decision == Decision::Send(write.grade) {
            sent.add(user, write.attempt, write.grade);
        }
        Ok(record)
    }

    /// Returns the fields of the grading form for `write`, whose first student has this `record`.
    fn fill_form(&self, write: &Write, record: &Record) -> String {
        let mut form = format!(
            "attemptnumber={}&grade={}&applytoall={}&sendstudentnotifications={}",
            write.attempt,
            write.grade,
            u8::from(write.users.len() > 1),
            self.moodle.settings.sendstudentnotifications
        );

        // A comment that the form is not given is stored again after Moodle's cleaning of HTML,
        // which turns `Vec<u8>` into `Vec`. Without a draft area, its images stay as they are.
        if let Some(comment) = answers::comment_of(record.plugins(write.attempt))
            && !comment.text.is_empty()
        {
            let field = "assignfeedbackcomments_editor";
            let text = percent_encode(&comment.text);
            let format = comment.format;
            form += &format!("&{field}[text]={text}&{field}[format]={format}&{field}[itemid]=0");
        }
        form
    }

    /// Fails unless the student whose record was `before` now has the grade, and the same comment.
    fn read_back(&mut self, write: &Write, before: &Record) -> Result<(), SyncError> {
        let after = Record::read(self.moodle, &mut self.snapshot.grades, before.user)?;
        let stored = after.grade(write.attempt).and_then(|grade| grade.number());
        if stored != Some(write.grade) {
            let problem = "Moodle reported success, but has another grade now";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        let old_comment = before.given(write.attempt).comment;
        if !old_comment.is_empty() && after.given(write.attempt).comment != old_comment {
            return Err(SyncError::Answer(format!(
                "the grade is sent, but the comment has changed meanwhile; it was: {old_comment}"
            )));
        }
        Ok(())
    }

    /// Fails if a member of the group has feedback from a teacher, because a grade for the whole
    /// group gives everybody the first member's feedback. Returns the feedback that was checked.
    fn require_no_own_feedback(&self, write: &Write) -> Result<BTreeMap<u64, Given>, SyncError> {
        let mut checked = BTreeMap::new();
        for &user in &write.users {
            let record = Record::read_status(self.moodle, &self.snapshot.grades, user)?;
            let given = record.given(write.attempt);

            let is_free = !record.is_unreleased(self.moodle)
                && given.comment.is_empty()
                && feedback::download_teachers_files(self.moodle, &given)?.is_empty();
            if !is_free {
                return Err(SyncError::Answer(explain_joint_grading(
                    "feedback from a teacher",
                )));
            }
            checked.insert(user, given);
        }

        // The write reaches whoever is in the group now.
        let people = self.moodle.client.list_people(self.moodle.settings.id)?;
        let group = self.snapshot.people[&write.users[0]].groupid;
        let members = people.values().filter(|person| person.groupid == group);
        let member_ids: Vec<u64> = members.map(|person| person.id).collect();
        if member_ids != write.users {
            let problem = "the group has just changed in Moodle; run this again";
            return Err(SyncError::Answer(problem.to_owned()));
        }
        Ok(checked)
    }
}

fn percent_encode(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02X}")).collect()
}
