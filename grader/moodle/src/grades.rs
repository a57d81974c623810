//! Sends marks as grades, without replacing anything that a person entered.
//!
//! The grading form is used, because it keeps the files and the workflow state that it is not
//! given. Each grade is recorded before it is sent, so that it is known as ours after a crash. Each
//! write names its attempt, so that a repeated write opens no further attempt.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use crate::answers::{self, Submission};
use crate::record::Record;
use crate::snapshot::Snapshot;
use crate::{Connection, Log, SyncError, feedback};
use moulinette_cohort::export::{Decision, SentGrades, ShownGrade, Withheld};
use moulinette_cohort::synced::Participant;
use moulinette_cohort::{Row, StudentId};

/// The instructor's choices for sending grades.
#[derive(Debug, Clone, Default)]
pub struct Sending {
    /// Whether the grades are sent. Otherwise they are only listed.
    pub applies: bool,
    /// The kinds of marks that are sent although they are normally withheld.
    pub allowed: Vec<Withheld>,
}

/// Sends the marks of one class or term. Students are given by Moodle's ID of the user.
pub(crate) struct Sender<'a> {
    pub(crate) moodle: &'a mut Connection,
    pub(crate) snapshot: &'a mut Snapshot,
    pub(crate) dir: &'a Path,
    pub(crate) log: Log<'a>,
    pub(crate) sending: &'a Sending,
    pub(crate) participants: &'a BTreeMap<u64, Participant>,
    pub(crate) rows: BTreeMap<u64, &'a Row<'a>>,
}

/// The result of sending grades.
#[derive(Default)]
pub(crate) struct Outcome {
    /// The students whose grade in Moodle is their mark.
    pub(crate) graded: BTreeSet<u64>,
    /// The students who were graded along with their whole group.
    pub(crate) regrouped: Vec<u64>,
    /// The students whose grade in Moodle has begun or ceased to be disputed.
    pub(crate) concerned: BTreeSet<StudentId>,
    /// The last fault that kept a grade from being sent.
    pub(crate) fault: Option<SyncError>,
}

/// The students whom one write grades: one student, or a whole group.
struct Write {
    users: Vec<u64>,
    grade: f64,
    attempt: u32,
}

impl Sender<'_> {
    /// Logs what each student would get, and then sends the grades if the instructor said so.
    pub(crate) fn run(mut self) -> Result<Outcome, SyncError> {
        self.moodle.refuse_rubric()?;
        let mut sent = SentGrades::open(self.dir, self.moodle.settings.grade)?;
        let mut outcome = Outcome::default();

        let mut writes = Vec::new();
        for members in Vec::from_iter(self.snapshot.members.values().cloned()) {
            match self.plan(&members, &mut sent, &mut outcome) {
                Ok(planned) => writes.extend(planned),
                Err(error) => self.excuse(&members, error, &mut outcome)?,
            }
        }
        sent.save()?;

        self.announce(&writes, outcome.graded.len());
        if !self.sending.applies {
            return Ok(outcome);
        }

        let mut count = 0;
        for write in &writes {
            match self.send(write, &mut sent) {
                Ok(()) => {
                    count += write.users.len();
                    outcome.graded.extend(&write.users);
                    if write.users.len() > 1 {
                        outcome.regrouped.extend(&write.users);
                    }
                }
                Err(error) => self.excuse(&write.users, error, &mut outcome)?,
            }
        }
        sent.save()?;
        (self.log)(&format!("Grades sent: {count}."));
        Ok(outcome)
    }

    /// Logs `error` if it may concern only `users`. Otherwise returns it.
    fn excuse(
        &self,
        users: &[u64],
        error: SyncError,
        outcome: &mut Outcome,
    ) -> Result<(), SyncError> {
        if !matches!(error, SyncError::Answer(_) | SyncError::Unavailable(_)) {
            return Err(error);
        }

        // Two faults of the site in one run make a third likely.
        let is_down = |error: &SyncError| matches!(error, SyncError::Unavailable(_));
        if is_down(&error) && outcome.fault.as_ref().is_some_and(is_down) {
            return Err(error);
        }

        for &user in users {
            self.tell(user, &format!("no grade: {error}"));
        }
        outcome.fault = Some(error);
        Ok(())
    }

    fn tell(&self, user: u64, text: &str) {
        let participant = &self.participants[&user];
        let id = match self.rows.get(&user) {
            Some(row) => row.student.id.clone(),
            None => participant.new_id(),
        };
        match participant.name.as_str() {
            "" => (self.log)(&format!("{id}: {text}")),
            name => (self.log)(&format!("{id} ({name}): {text}")),
        }
    }

    /// Decides about the `members` of one owner, logs the decisions, and returns the writes.
    fn plan(
        &mut self,
        members: &[u64],
        sent: &mut SentGrades,
        outcome: &mut Outcome,
    ) -> Result<Vec<Write>, SyncError> {
        let mut decisions = Vec::new();
        for &user in members {
            let shown = self.snapshot.read_grade(self.moodle, user)?;
            if let Some(row) = self.rows.get(&user)
                && sent.observe(&row.student.id, &shown)
            {
                outcome.concerned.insert(row.student.id.clone());
            }
            decisions.push((user, self.decide(sent, &shown), shown));
        }

        // The first member's grade would open the group's next attempt, and the other members'
        // grades would then miss the gradebook.
        let attempt = self
            .snapshot
            .submission(members[0])
            .map_or(0, |it| it.attemptnumber);
        let is_joint = members.len() > 1 && self.moodle.settings.reopens_after(attempt);
        let joint_grade = common_grade(decisions.iter().map(|(_, decision, _)| decision));

        let mut writes: Vec<Write> = Vec::new();
        for (user, decision, shown) in decisions {
            let grade = match decision {
                Decision::Keep(_) => {
                    outcome.graded.insert(user);
                    continue;
                }
                Decision::Refuse(reason) => {
                    self.tell(user, &format!("no grade: {reason}"));
                    continue;
                }
                Decision::Send(_) if is_joint && joint_grade.is_none() => {
                    self.tell(
                        user,
                        &format!("no grade: {}", not_together("different marks")),
                    );
                    continue;
                }
                Decision::Send(grade) => grade,
            };

            let mut text = format!("{grade:.2}");
            if let Some(old) = shown.grade {
                text += &format!(", in place of {old:.2}");
            }
            let concerns = self.rows[&user].list_concerns();
            if !concerns.is_empty() {
                text += &format!("; needs attention: {concerns}");
            }
            self.tell(user, &text);

            if !is_joint || writes.is_empty() {
                let users = if is_joint {
                    members.to_vec()
                } else {
                    vec![user]
                };
                writes.push(Write {
                    users,
                    grade,
                    attempt,
                });
            }
        }
        Ok(writes)
    }

    fn decide(&self, sent: &SentGrades, shown: &ShownGrade) -> Decision {
        let Some(row) = self.rows.get(&shown.user) else {
            return Decision::Refuse("no student here is certainly this person".to_owned());
        };
        let participant = &self.participants[&shown.user];
        sent.decide(participant, row, shown, &self.sending.allowed)
    }

    /// Logs how many grades `writes` has, and what sending them does besides.
    fn announce(&self, writes: &[Write], unchanged: usize) {
        let settings = &self.moodle.settings;
        let count: usize = writes.iter().map(|write| write.users.len()).sum();
        (self.log)(&format!(
            "Grades to send, out of {}: {count}. Grades that Moodle has already: {unchanged}.",
            settings.grade
        ));
        if count == 0 {
            return;
        }

        let reopening = writes
            .iter()
            .filter(|it| settings.reopens_after(it.attempt))
            .count();
        if reopening > 0 {
            let which = match settings.attemptreopenmethod.as_str() {
                "untilpass" => "Each failing grade",
                _ => "Each grade",
            };
            (self.log)(&format!(
                "{which} reopens the attempt, so that up to {reopening} of these students or groups \
                 can upload again. To prevent that, set \"Grant attempts\" to \"Manually\" first."
            ));
        }
        if settings.markingworkflow != 0 {
            (self.log)("Grades reach the gradebook once you release them in the marking workflow.");
        }
        if settings.is_blind() {
            (self.log)("Grades reach the gradebook once you reveal the students' identities.");
        }
        if !self.sending.applies {
            (self.log)("No grade was sent. Add `--apply` to send these.");
        }
    }

    /// Makes one write, if what Moodle has just before still allows it, and reads it back.
    fn send(&mut self, write: &Write, sent: &mut SentGrades) -> Result<(), SyncError> {
        let planned_with = self.moodle.settings.clone();
        self.moodle.refresh()?;
        if self.moodle.settings != planned_with {
            let problem = "the assignment's settings have changed; run this again";
            return Err(SyncError::Refused(problem.to_owned()));
        }

        let mut checked = BTreeMap::new();
        if write.users.len() > 1 {
            checked = self.require_no_own_feedback(write)?;
        }

        let mut records = Vec::new();
        for &user in &write.users {
            let entry = self.moodle.read_entry(user)?;
            let record = Record::read(self.moodle, &mut self.snapshot.grades, user)?;
            if record.may_hide_grade(self.moodle) {
                let problem = "the student joined the group after its upload, so Moodle does not \
                               show whether there is a grade; enter the grade by hand";
                return Err(SyncError::Answer(problem.to_owned()));
            }
            let decision = self.decide(sent, &record.shown_grade(self.moodle, &entry));

            let listed = self.snapshot.submission(user);
            let is_as_planned = common_grade([&decision]) == Some(write.grade)
                && !entry.is_locked()
                && record.latest_attempt() == write.attempt
                && record.latest().and_then(Submission::stamp)
                    == listed.and_then(Submission::stamp)
                && record.status.lastattempt.extensionduedate.unwrap_or(0)
                    == self.snapshot.extension(user)
                && checked
                    .get(&user)
                    .is_none_or(|it| *it == record.given(write.attempt));
            if !is_as_planned {
                let problem =
                    "the student's work or grade has just changed in Moodle; run this again";
                return Err(SyncError::Answer(problem.to_owned()));
            }

            if decision == Decision::Send(write.grade) {
                sent.add(user, write.grade);
            }
            records.push(record);
        }
        sent.save()?;

        let mut form = format!(
            "attemptnumber={}&grade={}&applytoall={}&sendstudentnotifications={}",
            write.attempt,
            write.grade,
            u8::from(write.users.len() > 1),
            self.moodle.settings.sendstudentnotifications
        );

        // A comment that the form is not given is stored again after Moodle's cleaning of HTML,
        // which turns `Vec<u8>` into `Vec`. Without a draft area, its images stay as they are.
        let comment = answers::comment_of(records[0].plugins(write.attempt));
        if let Some(comment) = comment.filter(|comment| !comment.text.is_empty()) {
            let field = "assignfeedbackcomments_editor";
            let text: String = comment
                .text
                .bytes()
                .map(|it| format!("%{it:02X}"))
                .collect();
            let format = comment.format;
            form += &format!("&{field}[text]={text}&{field}[format]={format}&{field}[itemid]=0");
        }
        if !self.moodle.submit_form(write.users[0], &form)? {
            let problem = "Moodle's grading form refused the grade";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        records
            .iter()
            .try_for_each(|before| self.read_back(write, before))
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
    fn require_no_own_feedback(
        &self,
        write: &Write,
    ) -> Result<BTreeMap<u64, crate::record::Given>, SyncError> {
        let mut checked = BTreeMap::new();
        for &user in &write.users {
            let record = Record::read_status(self.moodle, &self.snapshot.grades, user)?;
            let given = record.given(write.attempt);

            let is_free = !record.is_unreleased(self.moodle)
                && given.comment.is_empty()
                && feedback::download_teachers_files(self.moodle, &given)?.is_empty();
            if !is_free {
                return Err(SyncError::Answer(not_together("feedback from a teacher")));
            }
            checked.insert(user, given);
        }

        // The write reaches whoever is in the group now.
        let people = self.moodle.client.list_people(self.moodle.settings.id)?;
        let group = self.snapshot.people[&write.users[0]].groupid;
        let members = people.values().filter(|person| person.groupid == group);
        if !members.map(|person| &person.id).eq(&write.users) {
            let problem = "the group has just changed in Moodle; run this again";
            return Err(SyncError::Answer(problem.to_owned()));
        }
        Ok(checked)
    }
}

/// Returns the grade that all `decisions` send or keep, if there is such a grade.
fn common_grade<'d>(decisions: impl IntoIterator<Item = &'d Decision>) -> Option<f64> {
    let mut common = None;
    for decision in decisions {
        let (Decision::Send(grade) | Decision::Keep(grade)) = *decision else {
            return None;
        };
        if common.replace(grade).is_some_and(|other| other != grade) {
            return None;
        }
    }
    common
}

/// Says why a group whose members have `difference` gets no grade.
fn not_together(difference: &str) -> String {
    format!(
        "a group whose attempts reopen automatically can only be graded as a whole, but its members \
         may have {difference}; set \"Grant attempts\" to \"Manually\""
    )
}
